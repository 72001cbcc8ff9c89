//! Memory: when an instance is killed, when it is back, and where its load goes.

use super::log::{Log, run, run_for};
use policy::Outcome::{Success, Unavailable};
use stormglass_cluster::{Link, RootCause};

/// Three requests fit.
const MEMORY: &str = "memory: {limit: 10MiB, base: 7MiB, per_request: 1MiB}";

fn limited(keys: &str, load: &str) -> Log {
    run_for(
        "30m",
        &format!(
            "
services: {{s: {{{MEMORY}, startup: 100ms, endpoints: {{e: [compute: 1s]}}, {keys}}}}}
workloads: {{w: {{target: s.e, {load}}}}}
"
        ),
    )
}

#[test]
fn the_first_request_that_does_not_fit_kills_the_instance() {
    // Waiting requests count. The first has left when the fourth comes.
    let log = limited("workers: 1", "AT(0 1 2 1001)");
    assert_eq!((log.count("w->s.e", Success), log.up("s")), (4, vec![]));
    let log = limited("workers: 1", "AT(0 1 2 999)");
    assert_eq!(log.count("w->s.e", Unavailable), 4);
    assert_eq!(log.up("s"), [(999.0, -1), (1099.0, 1)]);
}

#[test]
fn refused_requests_take_no_memory() {
    for keys in [
        "admission: {concurrency_limit: {fixed: 3}}",
        "queue: {capacity: 2}",
    ] {
        let log = limited(keys, "AT(0 1 2 3 4 5)");
        assert_eq!(
            (log.count("w->s.e", Success), log.up("s")),
            (3, vec![]),
            "{keys}"
        );
    }
}

#[test]
fn restarts_back_off_as_the_kubelets() {
    let log = limited("workers: 9", "arrivals: {deterministic: {rate: 10/s}}");
    let up = log.up("s");
    let waits = up
        .as_chunks::<2>()
        .0
        .iter()
        .map(|pair| (pair[1].0 - pair[0].0 - 100.0) / 1e3);
    let expected = [
        0.0, 10.0, 20.0, 40.0, 80.0, 160.0, 300.0, 300.0, 300.0, 300.0,
    ];
    assert_eq!(Vec::from_iter(waits), expected);
}

#[test]
fn ten_minutes_after_the_last_restart_reset_the_back_off() {
    let last_wait = |at: u32| {
        let kills = [0, 1_000, at]
            .map(|at| format!("{at} {at} {at} {at}"))
            .join(" ");
        let up = limited("workers: 9", &format!("AT({kills})")).up("s");
        up[5].0 - up[4].0 - 100.0
    };
    // The second restart is at 11 s.
    assert_eq!([610_000, 612_000].map(last_wait), [20_000.0, 0.0]);
}

#[test]
fn its_load_goes_to_the_others() {
    // In turn, the seventh request is the fourth of one instance. The other has room for the two after 1.1 s.
    let log = run(&format!(
        "
services:
  s: {{{MEMORY}, instances: 2, workers: 9, balancer: round_robin, discovery: {{kubernetes: {{propagation: 0s}}}},
    startup: 5s, endpoints: {{e: [compute: 1s]}}}}
workloads: {{w: {{target: s.e, AT(0 1 2 3 4 5 6 1100 1101)}}}}
"
    ));
    assert_eq!(log.up("s"), [(6.0, -1), (5006.0, 1)]);
    assert_eq!(
        [Success, Unavailable].map(|it| log.count("w->s.e", it)),
        [5, 4]
    );
}

#[test]
fn the_cause_leads_to_what_held_the_requests() {
    let log = run(&format!(
        "
services:
  proxy: {{{MEMORY}, threading: async, startup: 1s, endpoints: {{e: [call: up.e]}}}}
  up: {{endpoints: {{e: [compute: 1ms]}}}}
workloads: {{w: {{target: proxy.e, AT(1 2 3 4 5)}}}}
faults: [{{at: 0s, pause: {{service: up}}}}]
"
    ));
    let why = RootCause::Fault(0);
    let chain = [
        Link::OutOfMemory { service: 0 },
        Link::Waiting { edge: 1 },
        Link::Paused { service: 1, why },
    ];
    assert_eq!(log.causes.len(), 5);
    assert!(
        log.causes.iter().all(|(_, links)| *links == chain),
        "{:?}",
        log.causes
    );
}

#[test]
fn work_slows_down_linearly_near_the_limit() {
    let log = run("
services: {s: {memory: {limit: 4MB, pressure: {above: 50%, slow: 5}}, endpoints: {e: [leak: 1MB, compute: 10ms]}}}
workloads: {w: {target: s.e, AT(0 100 200 300)}}
");
    assert_eq!(log.ends("w->s.e"), [10.0, 110.0, 230.0, 350.0]);
}

#[test]
fn an_instance_takes_no_request_after_the_one_that_kills_it() {
    let log = run("
services: {s: {memory: {limit: 3MB, per_request: 1MB}, startup: 1s, endpoints: {e: [compute: 10ms]}}}
workloads: {w: {target: s.e, batch: {size: 50}}}
");
    assert_eq!(
        (log.arrived("s").len(), log.count("w->s.e", Unavailable)),
        (4, 50)
    );
}

#[test]
fn callers_with_a_static_list_do_not_learn_of_a_kill() {
    let log = super::log::run_for(
        "20s",
        "
services:
  s:
    instances: 2
    balancer: round_robin
    startup: 10s
    memory: {limit: 1GiB}
    endpoints: {e: [], big: [allocate: 2GiB, compute: 1ms]}
workloads: {w: {target: s.e, arrivals: {deterministic: {rate: 10/s}}}, v: {target: s.big, AT(5050)}}
",
    );
    // Every other request fails while the instance starts.
    assert_eq!(log.count("w->s.e", policy::Outcome::Unavailable), 50);
}

/// Each branch holds 4 MiB for a second, so the third one does not fit unless the first has ended.
#[test]
fn a_branch_that_outlasts_its_request_takes_memory_until_it_ends() {
    for steps in [
        "wait: 5ms, allocate: 4MiB, wait: 995ms",
        "allocate: 4MiB, wait: 1s",
    ] {
        let kills = |third| {
            let log = run(&format!("
services: {{s: {{workers: 9, memory: {{limit: 10MiB}}, endpoints: {{e: [{{parallel: [[wait: 1ms], [{steps}]], require: 1}}]}}}}}}
workloads: {{w: {{target: s.e, AT(0 100 {third})}}}}"));
            log.up("s").iter().filter(|change| change.1 < 0).count()
        };
        assert_eq!([900, 1001].map(kills), [1, 0], "{steps}");
    }
}
