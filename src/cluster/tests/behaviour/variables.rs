//! Variables, and the `pause` step.

use super::log::run;

/// The milliseconds that requests take, in the order of their arrivals. Two instances get them in turn.
fn times(variable: &str, steps: &str, arrivals: &str, faults: &str) -> Vec<f64> {
    let log = run(&format!(
        "
variables: {{x: {{{variable}}}}}
services: {{app: {{instances: 2, balancer: round_robin, workers: 2, endpoints: {{e: [{steps}]}}}}}}
workloads: {{w: {{target: app.e, AT({arrivals})}}}}
faults: [{faults}]
"
    ));
    let mut calls = log.calls("w->app.e");
    calls.sort_by(|a, b| a.0.total_cmp(&b.0));
    calls
        .into_iter()
        .map(|(start, end, _)| end - start)
        .collect()
}

#[test]
fn work_grows_with_a_variable() {
    for step in [
        "compute: 1ms, per: x",
        "wait: 1ms, per: x",
        "pause: 1ms, per: x",
        "repeat: {times: 1, per: x, steps: [wait: 1ms]}",
    ] {
        let steps = format!("{{{step}}}, {{increase: x, by: 2}}");
        assert_eq!(
            times("max: 5", &steps, "0 10 20 30", ""),
            [0.0, 2.0, 4.0, 5.0],
            "{step}"
        );
    }
}

#[test]
fn an_instance_has_its_own_value_until_it_restarts() {
    let crash = "{at: 40ms, for: 1ms, crash: {service: app}}";
    let with = |scope| {
        times(
            scope,
            "increase: x, {wait: 1ms, per: x}",
            "0 10 20 30 50",
            crash,
        )
    };
    assert_eq!(with("scope: instance"), [1.0, 1.0, 2.0, 2.0, 1.0]);
    assert_eq!(with("scope: model"), [1.0, 2.0, 3.0, 4.0, 5.0]);
}

#[test]
fn credits_run_out_and_come_back() {
    let steps = "{if: x, below: 1, then: [wait: 5ms], else: [decrease: x]}";
    let found = times(
        "start: 2, max: 2, rises: 10/s",
        steps,
        "0 10 20 500 510 520",
        "",
    );
    assert_eq!(found, [0.0, 0.0, 5.0, 0.0, 0.0, 5.0]);
}

#[test]
fn a_pause_stops_the_other_requests_of_its_instance() {
    let steps = "increase: x, {if: x, above: 2, then: [reset: x, pause: 20ms]}, compute: 10ms";
    assert_eq!(
        times("", steps, "0 1 2 3 4", ""),
        [30.0, 10.0, 30.0, 10.0, 36.0]
    );
}

#[test]
fn a_variable_follows_a_service() {
    let with = |figure: &str, arrivals| {
        times(
            &format!("of: app, follows: {figure}"),
            "{wait: 10ms, per: x}",
            arrivals,
            "",
        )
    };
    assert_eq!(with("busy_workers", "0 1 2"), [10.0, 20.0, 30.0]);
    assert_eq!(
        with("busy_workers, scope: instance", "0 1 2"),
        [10.0, 10.0, 20.0]
    );
    assert_eq!(with("instances_up", "0"), [20.0]);
    let steps = "compute: 10ms, {wait: 1ms, per: x}";
    assert_eq!(
        times("of: app, follows: queue_length", steps, "0 1 2 3 4 5", "")[0],
        12.0
    );
}

#[test]
fn a_persistent_value_outlives_a_restart() {
    let (steps, crash) = (
        "{wait: 1ms, per: x}, {increase: x}",
        "{at: 15ms, for: 1ms, crash: {service: app}}",
    );
    assert_eq!(
        times(
            "scope: instance, persistent: true",
            steps,
            "0 10 20 30",
            crash
        ),
        [0.0, 0.0, 1.0, 1.0]
    );
}
