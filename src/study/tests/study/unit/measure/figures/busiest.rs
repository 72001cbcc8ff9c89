//! Tests of `measure::figures::busiest`.

use crate::unit::testing;
use stormglass_study::{Options, Progress, run};

/// The one of four instances that is not drained gets all 50 requests a second, of 10 ms each.
#[test]
fn drained_instances_do_not_hide_the_busy_one() {
    let model = testing::model(
        "
run: {duration: 100s}
services: {s: {instances: 4, drained: [s-1, s-2, s-4], endpoints: {e: [compute: 10ms]}}}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 50/s}}}}
",
    );
    let record = run(&model, &Options::default(), &Progress::new()).unwrap();
    let service = &record.services["s"];
    assert_eq!(service.word("busiest_instance.name"), "s-3");
    let busy = service.mean("busiest_instance.utilization").unwrap();
    assert!((busy - 0.5).abs() < 0.001, "{busy}");
}

/// Each instance is busy for half of the time in which it is up, give or take one request of 10 ms.
#[test]
fn an_instance_is_measured_over_the_time_in_which_it_was_up() {
    for (warmup, event) in [
        (
            "0s",
            "deployments: [{service: s, at: 50s, strategy: {rolling: {max_surge: 1, max_unavailable: 0}}}]",
        ),
        ("0s", "faults: [{at: 20s, for: 60s, crash: {service: s}}]"),
        ("30s", "faults: [{at: 20s, for: 60s, crash: {service: s}}]"),
    ] {
        let model = testing::model(&format!(
            "
run: {{duration: 100s, warmup: {warmup}}}
services: {{s: {{autoscale: {{min: 1, max: 2, utilization: 80%}}, endpoints: {{e: [compute: 10ms]}}}}}}
workloads: {{w: {{target: s.e, arrivals: {{deterministic: {{rate: 50/s}}}}}}}}
{event}
"
        ));
        let record = run(&model, &Options::default(), &Progress::new()).unwrap();
        let busiest = record.services["s"].mean("busiest_instance.utilization");
        assert!(
            (busiest.unwrap() - 0.5).abs() < 0.001,
            "{event}: {busiest:?}"
        );
    }
}
