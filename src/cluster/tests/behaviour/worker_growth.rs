//! Workers that are added one by one.

use super::log::run;

/// When requests of 250 ms end. Four arrive at 10 ms, and two at 2,010 ms.
fn ends(growth: &str, faults: &str) -> Vec<f64> {
    let log = run(&format!(
        "
services: {{app: {{workers: 3, worker_growth: {{min: 1, interval: 100ms{growth}}}, endpoints: {{e: [wait: 250ms]}}}}}}
workloads: {{w: {{target: app.e, AT(10 10 10 10 2010 2010)}}}}
faults: [{faults}]
"
    ));
    log.calls("w->app.e").into_iter().map(|it| it.1).collect()
}

#[test]
fn one_worker_is_added_in_each_interval_up_to_the_maximum() {
    assert_eq!(ends("", ""), [260.0, 350.0, 450.0, 510.0, 2260.0, 2260.0]);
}

#[test]
fn workers_are_lost_by_idling_and_by_a_restart() {
    assert_eq!(ends(", idle_timeout: 1s", "")[4..], [2260.0, 2350.0]);
    assert_eq!(ends(", idle_timeout: 2s", "")[4..], [2260.0, 2260.0]);
    assert_eq!(
        ends("", "{at: 1s, for: 1ms, crash: {service: app}}")[4..],
        [2260.0, 2350.0]
    );
}
