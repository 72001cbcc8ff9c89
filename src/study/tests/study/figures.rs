//! Every figure of `result.json` must also be a metric, with a unit, and with a name that follows from its
//! place in the file. Then everything that a page shows can be compared, swept and searched for.

use model::{Set, load, read};
use serde_json::Value;
use std::collections::BTreeSet;
use std::path::Path;
use stormglass_study::record::RunRecord;
use stormglass_study::{Options, Progress, Unit, run, to_json};

/// Figures that are not metrics, with the reason.
const EXCEPTIONS: [(&str, &str); 12] = [
    ("seed", "it was given"),
    ("replications", "it was given"),
    ("simulated_s", "it was given"),
    ("warmup_s", "it is the same for all replications"),
    ("events", "it is about the simulator"),
    ("wall_s", "it is about the simulator"),
    (
        "slo",
        "targets were given, and values are metrics by the names of the objectives",
    ),
    (
        "within_run",
        "it has the metrics themselves, with other intervals",
    ),
    ("metrics", "these are they"),
    (
        "deployments",
        "it is a list of events; their times and counts are metrics with names of their own",
    ),
    ("violations", "they are about the simulator"),
    ("places", "of bulkheads: it was given"),
];

/// Counts whose metrics are shares of the calls that ended, of the attempts, or of the transactions.
const SHARES: [&str; 4] = ["conflicts", "degraded", "failed", "sent_to_dead"];

/// Features that no model of this project uses: a connection pool, replicas that are read, shared cores,
/// instances that are added and removed.
const POOLS: &str = "
name: pools
run: {duration: 20s, warmup: 1s}
slo: {availability: 99%}
policies: {pool: [{bulkhead: {max_concurrent: 1, queue: 5}}]}
stores: {stock: {owner: db, replicas: 2, lag: 10ms}}
services:
  web:
    workers: 8
    scheduling: processor_sharing
    cores: 2
    autoscale: {min: 1, max: 4, utilization: 60%}
    degrade: {queue_length: 3, recover_after: 1s}
    endpoints: {get: [{compute: 5ms}, {call: db.get, policy: pool}, {call: db.put, optional: true}]}
  db:
    instances: 2
    outlier_ejection: {consecutive: 5}
    endpoints: {get: [{compute: 3ms}, {read: stock.items}], put: [{write: stock.items}]}
workloads: {users: {target: web.get, arrivals: {poisson: {rate: 150/s}}}}
";

/// One replication, so that counts are not sums.
fn record(model: &str, duration: &str) -> RunRecord {
    let sets = [
        Set::new("run.replications", "1"),
        Set::new("run.duration", duration),
        Set::new("run.warmup", "2s"),
    ];
    let path = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("../../models")
        .join(model);
    let loaded = match model {
        "" => read(POOLS, "pools.yaml", &(), &sets),
        _ => load(&path, &sets),
    };
    let loaded = loaded.unwrap_or_else(|report| panic!("{report}"));
    run(&loaded.model, &Options::default(), &Progress::default()).expect("it is not stopped")
}

/// Finds the metric of each figure below `value`, which is at `path`.
fn walk(record: &RunRecord, path: &str, value: &Value, seen: &mut BTreeSet<String>) {
    let figure = match value {
        Value::Object(map) if map.contains_key("low") => map["mean"].as_f64(),
        Value::Object(map) => {
            for (key, value) in map {
                if EXCEPTIONS.iter().any(|(name, _)| name == key) {
                    continue;
                }
                // The unit of a time is in its key, but not in the name of the metric.
                let key = key.strip_suffix("_ms").unwrap_or(key);
                let path = match path {
                    "" | "workloads" => key.to_owned(),
                    path => format!("{path}.{key}"),
                };
                // This name is older than the rule.
                let path = path.replace(".instances.scaled_", ".scaled_");
                // The worst of a single run is the metric itself.
                let path = path.replace(".worst_run", "");
                walk(record, &path, value, seen);
            }
            return;
        }
        Value::Number(number) => number.as_f64(),
        Value::Null => None,
        _ => return,
    };
    let metric = record.metrics.get(path);
    let metric = metric.unwrap_or_else(|| panic!("`{path}` of result.json is no metric"));
    let unit = metric
        .unit
        .unwrap_or_else(|| panic!("`{path}` has no unit"));
    seen.insert(path.to_owned());
    let share = path.split('.').any(|word| SHARES.contains(&word)) && unit == Unit::Ratio;
    if let (Some(figure), false) = (figure, share) {
        let found = metric
            .mean
            .unwrap_or_else(|| panic!("`{path}` was not measured"));
        let near = (found - figure).abs() <= figure.abs() * 1e-9;
        assert!(near, "`{path}` is {figure} there, and {found} as a metric");
    }
}

#[test]
fn each_figure_of_a_run_is_a_metric() {
    let mut seen = BTreeSet::new();
    for (model, duration) in [
        ("", "20s"),
        ("checkout.yaml", "40s"),
        ("order_rollback.yaml", "40s"),
        ("failover_raft.yaml", "40s"),
        ("discovery_lease_vs_gossip.yaml", "40s"),
        ("saga.yaml", "20s"),
    ] {
        let record = record(model, duration);
        let json: Value = serde_json::from_str(&to_json(&record)).unwrap();
        let before = seen.len();
        walk(&record, "", &json, &mut seen);
        assert!(seen.len() > before + 30, "{model} has too few figures");
    }
    for part in [
        "services.web.workers_held",
        "services.web.exhausted.cores",
        "calls.web->db.get.bulkhead.exhausted",
        "services.web.instances.mean",
        "calls.web->db.get.bulkhead.wait",
        "stores.stock.staleness.max",
        "queues.",
        "groups.",
        "discovery.",
        "transactions.",
        "orders.",
    ] {
        let found = seen.iter().any(|path| path.starts_with(part));
        assert!(found, "none of these models has {part}");
    }
}
