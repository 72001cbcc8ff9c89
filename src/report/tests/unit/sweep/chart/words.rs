//! Tests of `sweep::chart::words`.

use stormglass_report::sweep::chart::words::*;

#[test]
fn paths_become_words_that_stay_distinct() {
    let paths = [
        ("workloads.users.arrivals.poisson.rate", "offered load"),
        ("policies.p.retry.attempts", "retry attempts"),
        ("services.db.workers", "workers of db"),
        ("services.db.shutdown.pre_stop", "pre_stop of db"),
        (
            "services.db.endpoints.get.0.compute.exponential.mean",
            "mean compute of db.get",
        ),
        ("policies.a.timeout", "timeout of a"),
        ("policies.b.timeout", "timeout of b"),
        ("faults.0.for", "faults.0.for"),
        ("faults.1.for", "faults.1.for"),
    ];
    assert_eq!(factors(&paths.map(|pair| pair.0)), paths.map(|pair| pair.1));
    assert_eq!(heading("pre_stop of db"), "pre_stop of db");
}

#[test]
fn metrics_become_words() {
    for (name, several_workloads, expected) in [
        ("users.latency.p99_9", false, "p99.9 latency"),
        ("users.availability", true, "Availability of users"),
        ("queues.mail.delay.p99", false, "p99 delay of mail"),
        (
            "calls.web->db.get.amplification",
            false,
            "Amplification of web → db.get",
        ),
    ] {
        assert_eq!(heading(&metric(name, several_workloads)), expected);
    }
}
