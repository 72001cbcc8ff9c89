//! Reads traces in any of the common formats: what services did, and which services they called.
//!
//! Spans become requests with their calls, and those the [`Traces::add`]ed shape of the system. The times of its steps
//! are [`Traces::measure`]d after the configuration has been read, which may state the limits that requests waited for.
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

mod balancing;
mod broken;
mod clean;
mod failures;
pub mod handler;
mod holding;
mod irregular;
mod naming;
mod network;
mod notes;
mod outline;
mod outside;
pub mod parts;
mod placement;
mod pools;
mod processes;
pub mod quota;
mod redelivery;
pub mod requests;
mod sharing;
mod simulated;
mod software;
mod statistics;
mod steps;
mod times;
pub mod tree;
pub mod variant;
mod work;
mod workloads;

use handler::Retries;
use naming::Naming;
use parts::Part;
use processes::Processes;
use recordings::spans::{Name, Spans};
use requests::{EndpointId, Requests, Target};
use simulated::{Runs, Users};
use sorted::SortedMap;
use statistics::Statistics;
use system::{Client, System};

/// What traces show.
pub struct Traces {
    /// The names and resources; the spans themselves have become the requests.
    spans: Spans,
    requests: Requests,
    /// The workloads of simulated traces.
    users: Vec<Users>,
    stats: Statistics,
    naming: Naming,
    processes: SortedMap<Name, Processes>,
    /// The times of the steps that are `Step::Traced`.
    parts: Vec<Part>,
    /// For the calls of each endpoint.
    retries: Vec<(EndpointId, Target, Retries)>,
    /// That of all requests from outside.
    weight: f64,
    /// The share of all requests that the traces have.
    seen: f64,
}

impl Traces {
    /// Adds services, endpoints, queues and workloads. `rate` is that of all workloads, if the user has said it.
    pub fn add(mut spans: Spans, rate: Option<f64>, system: &mut System) -> Self {
        let users = simulated::take_users(&mut spans);
        let requests = Requests::from_spans(&mut spans);
        let mut stats = Statistics::new(&requests);
        stats.seconds = Runs::of(&users).map_or(stats.seconds, |runs| runs.seconds);
        let mut traces = Self {
            naming: Naming::new(&requests, &stats, &spans.names),
            processes: Processes::of_all(&requests, &stats),
            spans,
            requests,
            users,
            stats,
            parts: Vec::new(),
            retries: Vec::new(),
            weight: 0.0,
            seen: 1.0,
        };
        let outside = traces.outline(system);
        for (name, service) in &traces.naming.services {
            if software::uses_apache(*name, &traces.requests, &traces.spans)
                && system.find(service).is_some()
            {
                system.service(service).client.apache = Some(Client::traced_apache());
            }
        }
        traces.weight = outside
            .iter()
            .map(|arrivals| arrivals.weight)
            .sum::<f64>()
            .max(1.0);
        traces.seen = traces.share_seen(rate);
        system.is_sampled = traces.seen < 1.0;
        (system.traced.seconds, system.traced.share) = (traces.stats.seconds, traces.seen);
        traces.add_workloads(outside, rate, system);
        if system.measured.is_empty() {
            system
                .why_unmeasured
                .get_or_insert(if traces.requests.delivered.is_empty() {
                    "the traces show no request at its server"
                } else {
                    "the traces have only messages, no requests"
                });
        }
        traces
    }

    /// Adds times, limits, timeouts and retries, as far as the configuration leaves them open.
    pub fn measure(self, system: &mut System) {
        let work = self.work(system);
        let quotas = self.add_network(&work, system);
        let waits = self.add_pools(system);
        self.add_times(&work, &quotas, &waits, system);
        self.add_failure_handling(system);
        self.add_redelivery(system);
        self.add_balancers(system);
        self.add_notes(system);
    }

    /// The name in the spans of a service of the model.
    fn traced(&self, service: &str) -> Option<Name> {
        let found = self
            .naming
            .services
            .iter()
            .find(|(_, known)| *known == service);
        found.map(|(name, _)| *name)
    }
}
