//! The shipped models, each with the question that it answers.

use serde::Serialize;
use std::collections::BTreeMap;

/// An example to start from.
#[derive(Serialize)]
pub(crate) struct Example {
    name: &'static str,
    question: &'static str,
    text: &'static str,
    files: BTreeMap<&'static str, &'static str>,
}

macro_rules! shipped {
    ($($part:literal),*) => { include_str!(concat!(env!("MODELS"), "/", $($part),*)) };
}

macro_rules! examples {
    ($($name:literal: $question:literal $(with $file:literal)?,)*) => {
        vec![$(Example {
            name: concat!($name, ".yaml"),
            question: $question,
            text: shipped!($name, ".yaml"),
            files: BTreeMap::from([$(($file, shipped!($file)))?]),
        }),*]
    };
}

/// The best ones to start with come first.
pub(crate) fn gallery() -> Vec<Example> {
    examples! {
        "metastable": "Why does it stay down after the fault is over?",
        "checkout": "Do retries and breakers carry a shop through a slow payment service?",
        "which_breaker": "Which circuit breaker protects the caller best?",
        "thundering_herd": "What happens when all readers miss the cache at once?",
        "dns_failover": "Which DNS TTL and connection lifetime after a database failover?",
        "bad_tenant": "How many customers does one bad tenant hurt?",
        "proxy_memory": "When does a stalled upstream kill a proxy by memory?",
        "cold_cache": "Can the database cope when all caches are empty?",
        "connection_pool": "How many connections should a service hold to its database?",
        "cpu_limits": "Why is a container slow at 40 % of its CPU limit?",
        "shrinking_autoscaler": "Why does the autoscaler remove instances when more are needed?",
        "grpc_connections": "Do new instances get any load from long-lived gRPC connections?",
        "cold_jvms": "Can cold JVMs take the load after a deployment?",
        "rolling_update": "How long must an old instance keep serving in a rolling update?",
        "bad_config": "How far does a bad configuration spread?",
        "order_rollback": "What does a faulty version do to orders before it is rolled back?",
        "queue_backlog": "How long does a queue take to work off a burst?",
        "poison_message": "What does one poison message do to an ordered queue?",
        "two_phase_commit": "What is blocked while the coordinator of a transaction is down?",
        "saga": "Does a saga do better when its coordinator crashes?",
        "failover_raft": "How long is a Raft group down when its leader crashes?",
        "failover_paxos": "How does Omni-Paxos handle the same faults?",
        "discovery_lease_vs_gossip": "Which notices a lost machine sooner: leases or gossip?",
        "online_boutique": "Does Online Boutique hold up under the traffic of a football match?" with "data/worldcup98_hour.csv",
        "social_network": "How does one slow database spread through a social network?",
        "sock_shop": "What happens to Sock Shop when its user database crashes?",
        "train_ticket": "Why do 37 services lock up when tickets go on sale?",
        "storm": "How little gets through when three tiers retry against a slow database?",
        "three_tier": "How do three tiers with timeouts behave under high load?",
        "mm1": "Does a single queue agree with the textbook?",
    }
}
