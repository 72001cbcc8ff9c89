//! A layer that only hides harm does not lower its measure.
//!
//! A layer that answers earlier also changes the load. So each law puts it where nothing waits for the response.

use super::laws::run_of;
use super::rewritings::{open_workload, side_by_side, with_first_step, with_outer_layers};
use super::seeds::{Check, for_each_model};
use super::tree::{flow, names, parse, patched, text_of};
use serde_json::Value;
use study::record::RunRecord;

/// Shares are quotients of sums, each of which is rounded.
const MAX_ROUNDING_ERROR: f64 = 1e-9;

/// Compares a measure without the layer and with it. `None` if there is no harm to hide, or no valid model.
fn is_not_lower(
    name: &str,
    ways: &[Value; 2],
    measure: impl Fn(&RunRecord) -> Option<f64>,
) -> Check {
    // An automatic warm-up would count other requests in each.
    let texts = ways
        .each_ref()
        .map(|it| text_of(&patched(it, "run+: {warmup: 0s}")));
    let open = measure(&run_of(&texts[0])?).filter(|harm| *harm > 0.0)?;
    let hidden = measure(&run_of(&texts[1])?).unwrap_or(0.0);
    if hidden >= open - MAX_ROUNDING_ERROR {
        return Some(Ok(()));
    }
    let both = side_by_side(&texts);
    Some(Err(format!("{name}: {open} falls to {hidden}\n{both}")))
}

/// A copy with a service that no fault of the model reaches, and with a workload that calls it.
fn with_front(model: &Value, keys: &str, step: &str) -> Value {
    let changes = format!(
        "services+: {{front: {{external: true, workers: 10000, {keys} endpoints: {{e: [{step}]}}}}}}
workloads+: {{visitors: {{target: front.e, keys: {{count: 2}}, arrivals: {{poisson: {{rate: 100/s}}}}}}}}"
    );
    patched(model, &changes)
}

/// Failed and degraded requests.
fn incomplete(record: &RunRecord, workload: &str) -> Option<f64> {
    let entry = &record.workloads[workload];
    Some((entry.count("issued") - entry.count("succeeded") + entry.count("degraded")) as f64)
}

#[test]
fn a_cache_does_not_make_data_fresher() {
    for_each_model(|text, rng| {
        // A read that is delayed on its way can miss a write that an earlier hit does not.
        let mut model = patched(&parse(text), "network: null");
        if let Some(faults) = model.get_mut("faults").and_then(Value::as_array_mut) {
            faults.retain(|it| {
                ["latency", "loss", "partition"]
                    .iter()
                    .all(|kind| it.get(kind).is_none())
            });
        }
        let workload = rng.choice(names(&model["workloads"]))?;
        let (lag, ttl) = (
            rng.choice(["5ms", "50ms"])?,
            rng.choice(["3ms", "30ms", "1h"])?,
        );
        let changes = format!(
            "stores+: {{copied: {{owner: writer, replicas: 1, lag: {lag}}}}}
services+: {{writer: {{external: true, workers: 10000, endpoints: {{e: [write: copied.t]}}}}}}
workloads+: {{{workload}+: {{keys: {{count: 2}}}}}}"
        );
        let model = with_first_step(&patched(&model, &changes), &workload, "call: writer.e");
        let more = rng.choice([
            "",
            "coalesce: true,",
            "shared: true,",
            "coalesce: true, grace: 20ms,",
        ])?;
        let caches = [
            "hit_ratio: 0,".into(),
            format!("keys: {{}}, ttl: {ttl}, {more}"),
        ];
        let step = |cache| format!("{{choose: [{cache}]}}");
        let ways = [[1, 0], [0, 1]].map(|weights| {
            let both = [0, 1].map(|at| {
                let cache = format!("cache: {{{} miss: [read: copied.t]}}", caches[at]);
                format!("{{weight: {}, steps: [{cache}]}}", weights[at])
            });
            with_front(&model, "", &step(both.join(", ")))
        });
        is_not_lower("stale reads", &ways, |record| {
            Some(record.stores["copied"].count("stale_reads") as f64)
        })
    });
}

#[test]
fn a_lower_require_saves_no_memory() {
    for_each_model(|text, rng| {
        let model = parse(text);
        let workload = rng.choice(names(&model["workloads"]))?;
        let target = flow(&model["workloads"][&workload]["target"]);
        let slow = rng.choice([
            format!("allocate: 1MiB, call: {target}, wait: 20ms"),
            format!("wait: 2ms, allocate: 1MiB, wait: 20ms, call: {target}"),
        ])?;
        let ways = [2, 1].map(|require| {
            let step = format!("{{parallel: [[wait: 1ms], [{slow}]], require: {require}}}");
            with_front(&model, "memory: {limit: 1TiB},", &step)
        });
        is_not_lower("memory", &ways, |record| {
            record.services["front"]
                .mean("memory.peak")
                .map(|share| share * 1e6)
        })
    });
}

#[test]
fn a_fallback_makes_no_response_complete() {
    for_each_model(|text, rng| {
        let model = patched(
            &parse(text),
            "policies+: {bare: [], substitute: [fallback]}",
        );
        let workload = rng.choice(names(&model["workloads"]))?;
        let target = flow(&model["workloads"][&workload]["target"]);
        let plain = format!("{{call: {target}, policy: bare}}");
        let steps = rng.choice([
            [
                plain.clone(),
                format!("{{call: {target}, policy: substitute}}"),
            ],
            [
                plain.clone(),
                format!("{{call: {target}, policy: bare, optional: true}}"),
            ],
            ["[fail: 100%]", "[fail: 0%]"].map(|it| format!("{{try: [{plain}], fallback: {it}}}")),
        ])?;
        let ways = steps.map(|step| with_front(&model, "", &step));
        is_not_lower("incomplete responses", &ways, |record| {
            incomplete(record, "visitors")
        })
    });
}

#[test]
fn a_client_that_stops_waiting_loses_no_less_work() {
    for_each_model(|text, rng| {
        let model = patched(&parse(text), "slo: {latency: {p99: 10ms}}");
        // An alert sees the timeouts, and its rollback changes what the service does.
        if text.contains("detect:") {
            return None;
        }
        let workload = open_workload(&model, rng)?;
        let time = rng.choice(["503us", "5003us", "50003us"])?;
        let ways = ["1h", time].map(|time| {
            with_outer_layers(
                &model,
                &workload,
                &format!("[{{timeout: {time}, cancels: false}}]"),
            )
        });
        is_not_lower("lost work", &ways, |record| {
            record.workloads[&workload].mean("lost_work")
        })
    });
}
