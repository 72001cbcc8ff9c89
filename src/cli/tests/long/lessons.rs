//! Each shipped model shows what its comment says, on the one screen of `run`.

use Lesson::{Cause, Figure, Worse};
use serde_json::json;
use std::ops::Range;
use std::path::{Path, PathBuf};
use study::{Factor, Options, Progress, explain_and_diagnose};

#[derive(Debug)]
enum Lesson {
    /// A root cause: its mechanism, its place, and who holds the resource.
    Cause(&'static str, &'static str, Option<&'static str>),
    /// A mechanism that makes an incident worse.
    Worse(&'static str),
    /// A figure of the JSON, and a word by which the page tells of it.
    Figure(&'static str, Range<f64>, &'static str),
}

macro_rules! lessons {
    ($($model:ident: $lessons:expr,)*) => {
        const MODELS: &[&str] = &[$(stringify!($model)),*];
        $(#[test]
        fn $model() {
            check(stringify!($model), &$lessons);
        })*
    };
}

// The ranges follow from the models' comments.
lessons! {
    bad_config: [Cause("workers", "catalogue", Some("catalogue.search")), Figure("/deployments/0/rolled_back", 1.0..2.0, "rolled back")],
    bad_tenant: [Cause("hot_instance", "api", Some("api.export")), Figure("/workloads/customers/keys/hurt/mean", 0.03..0.042, "tenants")],
    bookshop: [Figure("/workloads/readers/availability/mean", 0.995..1.1, "availability")],
    checkout: [Cause("workers", "payment", Some("payment.charge")), Worse("circuit_breaker"), Cause("down", "shipping", None)],
    cold_cache: [Cause("workers", "db", Some("db.read")), Worse("abandoned_work")],
    cold_jvms: [Cause("workers", "api", Some("api.get")), Figure("/workloads/users/availability/mean", 0.89..0.91, "warm up"), Figure("/deployments/0/rollout_s/mean", 39.0..41.0, "rollout")],
    connection_pool: [Cause("contention", "db", None), Figure("/workloads/customers/availability/mean", 0.9..1.0, "availability")],
    cpu_limits: [Cause("cpu_throttling", "reports", None), Figure("/workloads/readers/latency_ms/p99/mean", 85.0..95.0, "p99"), Figure("/workloads/readers/latency_ms/p50/mean", 9.9..10.1, "p50")],
    discovery_lease_vs_gossip: [Figure("/discovery/catalogue/down_detected_ms/max/mean", 6e4..6e5, "lease"), Figure("/discovery/recommend/down_detected_ms/max/mean", 1e3..2e4, "gossip")],
    dns_failover: [Cause("read_only", "db", None), Figure("/groups/db/leaderless_ms/max", 29e3..31e3, "primary")],
    failover_paxos: [Figure("/groups/ledger/leaderless_ms/max", 100.0..200.0, "leader")],
    failover_raft: [Figure("/groups/ledger/leaderless_ms/count", 2.0..3.0, "leader"), Figure("/groups/ledger/leaderless_ms/mean", 200.0..500.0, "leader"), Figure("/groups/ledger/staleness_ms/max", 19e3..21e3, "stale")],
    grpc_connections: [Cause("hot_instance", "prices", Some("prices.get"))],
    metastable: [Cause("workers", "db", Some("db.query")), Worse("retries"), Worse("abandoned_work")],
    mm1: [Figure("/workloads/customers/latency_ms/mean/mean", 4.85..5.15, "mean"), Figure("/workloads/customers/latency_ms/p99/mean", 22.0..24.0, "p99")],
    online_boutique: [Figure("/workloads/index/availability/mean", 0.995..1.1, "index")],
    order_rollback: [Figure("/deployments/0/rolled_back", 1.0..2.0, "rolled back"), Figure("/orders/wrong", 0.0..1.0, "orders")],
    orders: [Figure("/workloads/buyers/availability/mean", 0.999..1.1, "availability")],
    poison_message: [Cause("poison", "shipments", None)],
    proxy_memory: [Cause("out_of_memory", "proxy", None)],
    queue_backlog: [Cause("workers", "mailer", None), Figure("/queues/mails/drain/time_ms/mean", 66e4..78e4, "drained")],
    rate_limit: [Figure("/workloads/crawler/availability/mean", 0.6..0.7, "limits reject"), Figure("/workloads/buyers/availability/mean", 0.999..1.1, "buyers")],
    registries: [Cause("stale_endpoints", "stock", None), Figure("/discovery/stock/down_detected_ms/max/mean", 18e4..335e3, "eureka")],
    rolling_update: [Cause("stale_endpoints", "shop", None), Figure("/discovery/shop/down_detected_ms/max/mean", 100.0..2e3, "kubernetes")],
    saga: [Figure("/transactions/order.create/anomalies", 1.0..f64::MAX, "undo"), Figure("/transactions/order.create/left_half_done", 1.0..f64::MAX, "half done")],
    shrinking_autoscaler: [Cause("workers", "api", Some("api.buy")), Figure("/workloads/shoppers/availability/mean", 0.48..0.5, "autoscaler")],
    social_network: [Cause("workers", "post-storage-mongodb", Some("post-storage-mongodb.find")), Figure("/workloads/compose_post/latency_ms/p99/mean", 2e3..1e4, "compose_post")],
    sock_shop: [Cause("no_endpoints", "user-db", None), Figure("/workloads/browse/availability/mean", 0.999..1.1, "browse")],
    storm: [Cause("workers", "db", Some("db.query")), Worse("abandoned_work"), Worse("circuit_breaker")],
    three_tier: [Figure("/workloads/clients/latency_ms/mean/mean", 5.82..5.94, "mean"), Figure("/workloads/clients/latency_ms/p99/mean", 16.0..16.5, "p99")],
    thundering_herd: [Cause("workers", "renderer", Some("renderer.render")), Figure("/workloads/readers/availability/mean", 0.9..0.99, "cache misses")],
    train_ticket: [Cause("deadlock", "ts-seat-service", None)],
    two_phase_commit: [Cause("in_doubt", "inventory", None), Figure("/transactions/order.create/longest_in_doubt_ms/mean", 59e3..61e3, "in doubt")],
    which_breaker: [Worse("circuit_breaker"), Figure("/workloads/bystanders/availability/mean", 0.999..1.1, "bystanders")],
}

fn models() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../models")
}

fn check(name: &str, lessons: &[Lesson]) {
    let file = models().join(name).with_extension("yaml");
    let model = model::load(&file, &[]).ok().unwrap().model;
    let record = study::run(&model, &Options::default(), &Progress::new()).unwrap();
    let page = report::run_page(&record, None, &report::Style::default());
    // One more line names the folder.
    assert!(page.lines().count() < 40, "{page}");
    // `run` makes more runs for a ✓, but the lessons are about one.
    let options = Options {
        replications: study::replications_for_intervals(&record),
        ..Options::default()
    };
    let repeated = options
        .replications
        .filter(|_| page.starts_with('?'))
        .map(|_| study::run(&model, &options, &Progress::new()).unwrap());
    let verdict = report::run_page(
        repeated.as_ref().unwrap_or(&record),
        None,
        &report::Style::default(),
    );
    assert!(!verdict.starts_with('?'), "{verdict}");
    let words = Vec::from_iter(page.split_whitespace())
        .join(" ")
        .to_lowercase();
    let is_shown = |factor: &Factor| {
        words.contains(
            &factor
                .words
                .split([':', ','])
                .next()
                .unwrap()
                .to_lowercase(),
        )
    };
    let (json, (_, diagnosis)) = (json!(record), explain_and_diagnose(&record));
    let incidents = diagnosis.incidents.iter();
    for lesson in lessons {
        let holds = match lesson {
            Cause(mechanism, at, holder) => incidents
                .clone()
                .flat_map(|incident| &incident.root_causes)
                .any(|root| {
                    json!(root.mechanism) == *mechanism
                        && root.at.contains(at)
                        && holder.is_none_or(|_| root.holder.as_deref() == *holder)
                        && is_shown(root)
                }),
            Worse(mechanism) => incidents
                .clone()
                .flat_map(|incident| &incident.made_worse)
                .any(|worse| json!(worse.mechanism) == *mechanism && is_shown(worse)),
            Figure(pointer, range, word) => {
                let value = json.pointer(pointer).and_then(|value| value.as_f64());
                value.is_some_and(|value| range.contains(&value)) && words.contains(word)
            }
        };
        assert!(holds, "{lesson:?}\n{page}");
    }
}

#[test]
fn each_model_has_a_lesson() {
    let files = crate::support::names(&models());
    let names = files.iter().filter_map(|name| name.strip_suffix(".yaml"));
    assert_eq!(Vec::from_iter(names), MODELS);
}
