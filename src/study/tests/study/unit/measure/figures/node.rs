//! Tests of `measure::figures::node`.

use crate::unit::testing;
use stormglass_study::{Options, Progress, run};

/// `web` has 100 ms of work and three times the weight: it gets three quarters of the core, and is done after 133 ms.
/// `batch` has done 33 of its 400 ms by then, and ends after 500.
#[test]
fn who_waited_for_a_core_and_who_took_it() {
    let model = testing::model(
        "
run: {duration: 1s, warmup: 0s}
zones: {a: {cores: 1, memory: 4GiB}}
services:
  web: {requests: {cpu: 0.6, memory: 1GiB}, endpoints: {e: [{compute: 100ms}]}}
  batch: {instances: 3, balancer: round_robin, requests: {cpu: 0.2}, endpoints: {e: [{compute: 400ms}]}}
workloads:
  users: {target: web.e, batch: {size: 1, at: 100ms}}
  jobs: {target: batch.e, batch: {size: 1, at: 100ms}}
",
    );
    let record = run(&model, &Options::default(), &Progress::new()).unwrap();
    let (node, [web, batch]) = (
        &record.nodes["a-1"],
        ["web", "batch"].map(|it| &record.services[it]),
    );
    let both = 0.4 / 3.0;
    for (entry, key, right) in [
        (node, "utilization", 0.5),
        (node, "full", both),
        (node, "waiting", both),
        (node, "requested.cpu", 1.0),
        (node, "requested.memory", 0.25),
        (node, "largest.share", 0.8),
        (web, "cpu.used", 0.1),
        (web, "cpu.wait", 0.25),
        (batch, "cpu.wait", 0.2),
        (batch, "unplaced", 1.0),
    ] {
        let value = entry.mean(key).unwrap();
        assert!((value - right).abs() < 1e-6, "{key}: {value}");
    }
    assert_eq!(
        [node.word("largest.name"), web.word("cpu.neighbour")],
        ["batch"; 2]
    );
}
