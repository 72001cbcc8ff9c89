//! Discovery: when callers notice changes, to the millisecond if the protocol has no random delays.

use super::log::{Log, run_for};
use policy::Outcome::{Success, Unavailable};
use stormglass_cluster::{Limits, World};

/// Two instances of `s`, of which `s-1` is down from 10 s to 40 s. A client calls `web` ten times a second,
/// which calls `s`.
fn crash_for(duration: &str, discovery: &str, mode: &str) -> Log {
    run_for(
        duration,
        &format!(
            "
network: {{within_zone: {{latency: 1ms}}}}
policies: {{short: [timeout: 50ms]}}
services:
  web: {{workers: 9, endpoints: {{e: [{{call: s.e, policy: short}}]}}}}
  s:
    instances: 2
    workers: 9
    balancer: round_robin
    discovery: {discovery}
    endpoints: {{e: [compute: 1ms]}}
  r: {{instances: 2, endpoints: {{e: []}}}}
workloads: {{w: {{target: web.e, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
faults: [{{at: 10s, for: 30s, crash: {{instance: s-1, mode: {mode}}}}}]
"
        ),
    )
}

/// Asserts that the only caller noticed the crash at 10 s at this time.
#[track_caller]
fn noticed_at(log: &Log, out: f64) {
    let noticed = log.noticed("s");
    assert_eq!(noticed.len(), 1);
    assert!((noticed[0] - (out - 10_000.0)).abs() < 1e-6, "{noticed:?}");
}

#[test]
fn callers_with_a_static_list_call_dead_instances() {
    let log = crash_for("50s", "static", "refuse");
    // Every second call for 30 s.
    assert_eq!(log.sent_to_dead("web->s.e").len(), 150);
    assert_eq!(log.count("web->s.e", Unavailable), 150);
    assert_eq!(log.left_out("s"), []);
}

const CHECK: &str = "{health_check: {interval: 2s, timeout: 1s, unhealthy: 3, healthy: 2}}";

/// The time of the first probe, below 2 s, is random. Everything else follows from it.
#[test]
fn a_crash_is_noticed_by_the_third_refused_probe() {
    let log = crash_for("50s", CHECK, "refuse");
    let &[(out, 1), (back, -1)] = &log.left_out("s")[..] else {
        panic!("{:?}", log.left_out("s"));
    };
    // Three probes refused, each 2 ms after it was sent, the first of them at most 2 s after the
    // crash (1 ms earlier, as it is under way); three of 2 s, less what the first one waited.
    assert!((14_001.0..16_002.0).contains(&out), "{out}");
    // After the second successful probe: probes are sent at out − 2 ms + n · 2 s.
    let phase = (out - 2.0) % 2000.0;
    let first_good = (40_000.0 - 1.0 - phase).div_euclid(2000.0) * 2000.0 + 2000.0 + phase;
    assert!((back - (first_good + 2000.0 + 2.0)).abs() < 1e-6);
    noticed_at(&log, out);
    let dead = log.sent_to_dead("web->s.e");
    assert!(dead.iter().all(|at| (10_000.0..out).contains(at)));
    assert_eq!(dead.len(), log.count("web->s.e", Unavailable));
}

#[test]
fn a_blackholed_instance_is_noticed_by_probe_timeouts() {
    let [refused, vanished] = ["refuse", "blackhole"].map(|mode| crash_for("50s", CHECK, mode));
    // The same probes; the third one is not refused after 2 ms, but not answered within 1 s.
    let later = vanished.left_out("s")[0].0 - refused.left_out("s")[0].0;
    assert!((later - 998.0).abs() < 1e-6, "{later}");
}

#[test]
fn below_the_panic_threshold_callers_use_unhealthy_instances() {
    let dead = |threshold: &str| {
        let check = CHECK.replace("}}", &format!(", panic_threshold: {threshold}}}}}"));
        let log = crash_for("50s", &check, "refuse");
        log.sent_to_dead("web->s.e").len()
    };
    // Every second call for 30 s, or only for the 6 s that the probes need at most.
    assert_eq!(dead("51%"), 150);
    assert!(dead("50%") <= 30);
}

#[test]
fn a_check_with_an_endpoint_removes_an_instance_that_fails_or_is_slow() {
    let left_out = |keys: &str, fault: &str| {
        let check = CHECK.replace("}}", &format!("{keys}}}}}"));
        let model = format!(
            "
services: {{s: {{instances: 2, workers: 99, discovery: {check}, endpoints: {{e: [compute: 1ms]}}}}}}
workloads: {{w: {{target: s.e, arrivals: {{deterministic: {{rate: 1/s}}}}}}}}
faults: [{{at: 10s, for: 30s, {fault}}}]
"
        );
        run_for("50s", &model).left_out("s")
    };
    // The first bad probe starts within 2 s, and the third 4 s later. It fails after 1 ms, or times out after 1 s.
    for (fault, fails_after) in [
        ("errors: {instance: s-1, ratio: 100%}", 1.0),
        ("slow: {instance: s-1, factor: 1500}", 1000.0),
    ] {
        assert_eq!(left_out("", fault), []);
        let changes = left_out(", endpoint: e", fault);
        let &[(out, 1), (back, -1)] = &changes[..] else {
            panic!("{changes:?}");
        };
        assert!((13_999.0..16_000.0).contains(&(out - fails_after)), "{out}");
        // Two good probes bring it back. The first may be one that is still running when the fault ends at 40 s.
        let earliest = 42_000.0 - fails_after;
        assert!((earliest..44_002.0).contains(&back), "{back}");
    }
}

const LEASE: &str = "{lease: {registry: r, heartbeat: 2s, expiry: 5s, eviction: 3s, refresh: 1s, \
                     response_cache: 0s, self_preservation: 0}}";

#[test]
fn a_lease_ends_twice_its_expiry_after_the_last_renewal() {
    let log = crash_for("50s", LEASE, "refuse");
    let &[(out, 1), (back, -1)] = &log.left_out("s")[..] else {
        panic!("{:?}", log.left_out("s"));
    };
    // The last renewal is sent in (8, 10] s and is valid for 10 s; the eviction follows within 3 s, the next
    // fetch within 1 s more, and the list arrives 2 ms later.
    assert!((18_001.0..24_003.0).contains(&out), "{out}");
    // It registers at 40 s, and is in the first list fetched after 40 001 ms.
    assert!((40_002.0..41_003.0).contains(&back), "{back}");
    noticed_at(&log, out);
}

#[test]
fn callers_get_the_list_of_a_registry_from_its_cache() {
    let lease = LEASE.replace("response_cache: 0s", "response_cache: 10s");
    let log = crash_for("60s", &lease, "refuse");
    let &[(out, 1), (back, -1)] = &log.left_out("s")[..] else {
        panic!("{:?}", log.left_out("s"));
    };
    // As without a cache, plus up to 10 s until its next update.
    assert!((18_001.0..34_003.0).contains(&out), "{out}");
    assert!((40_002.0..51_003.0).contains(&back), "{back}");
    // Both are fetched equally long after an update.
    let updates = (back - out) / 10_000.0;
    assert!((updates - updates.round()).abs() < 1e-6, "{out} {back}");
}

#[test]
fn self_preservation_keeps_the_dead_in_the_list() {
    let lease = LEASE.replace("self_preservation: 0", "self_preservation: 85%");
    let log = crash_for("500s", &lease, "refuse");
    assert_eq!(log.left_out("s"), []);
}

#[test]
fn without_a_registry_of_its_own_a_service_has_one_that_never_fails() {
    let ideal = LEASE.replace("registry: r, ", "");
    let log = crash_for("50s", &ideal, "refuse");
    let &[(out, 1), (back, -1)] = &log.left_out("s")[..] else {
        panic!("{:?}", log.left_out("s"));
    };
    assert!((18_000.0..=24_000.0).contains(&out), "{out}");
    assert!((40_000.0..=41_000.0).contains(&back), "{back}");
}

/// Runs two instances of `s` with registries under these faults.
fn registries(faults: &str) -> Log {
    run_for(
        "100s",
        &format!(
            "
services:
  web: {{workers: 9, endpoints: {{e: [{{call: s.e}}]}}}}
  s: {{instances: 2, discovery: {LEASE}, endpoints: {{e: []}}}}
  r: {{instances: 2, endpoints: {{e: []}}}}
workloads: {{w: {{target: web.e, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
faults: [{faults}]
"
        ),
    )
}

#[test]
fn callers_keep_their_list_when_all_registries_are_down_and_while_new_ones_are_silent() {
    let log = registries("{at: 10s, for: 30s, crash: {service: r}}");
    assert_eq!(log.left_out("s"), []);
    assert_eq!(log.count("web->s.e", Success), log.calls("web->s.e").len());
}

#[test]
fn callers_ask_the_next_registry_when_one_is_down() {
    for mode in ["refuse", "blackhole"] {
        let log = registries(&format!(
            "{{at: 10s, crash: {{instance: r-1, mode: {mode}}}}}, \
             {{at: 20s, crash: {{instance: s-2}}}}"
        ));
        let &[(out, 1)] = &log.left_out("s")[..] else {
            panic!("{:?}", log.left_out("s"));
        };
        assert!((28_000.0..=35_000.0).contains(&out), "{mode}: {out}");
    }
}

#[test]
fn a_returning_instance_finds_its_lease_forgotten() {
    // The registries restart at 20 s without entries, and answer from 40 s. By then, all instances have tried
    // to renew, were unknown, and have registered.
    let log = registries("{at: 10s, for: 10s, crash: {service: r}}");
    assert_eq!(log.left_out("s"), []);
    assert!(log.sent_to_dead("web->s.e").is_empty());
}

const GOSSIP: &str = "{gossip: {probe_interval: 1s, probe_timeout: 500ms, suspect_for: 4s}}";

#[test]
fn gossip_notices_after_a_probe_and_a_suspicion() {
    for mode in ["refuse", "blackhole"] {
        let log = crash_for("60s", GOSSIP, mode);
        let &[(out, 1), (back, -1)] = &log.left_out("s")[..] else {
            panic!("{:?}", log.left_out("s"));
        };
        // Of three members, two probe the third, each within 2 · 2 − 1 intervals. The first one notices at the
        // end of its probe (which may have begun 1 ms before the crash), and suspects it for 4 s; the other
        // member gets both messages.
        assert!((14_998.0..=18_002.0).contains(&out), "{out}");
        // It contacts a seed at 40 s.
        assert!((40_000.0..=41_500.0).contains(&back), "{back}");
    }
}

#[test]
fn a_pause_is_taken_for_a_crash_by_gossip_and_undone() {
    let log = run_for(
        "60s",
        &format!(
            "
services:
  web: {{workers: 9, endpoints: {{e: [{{call: s.e}}]}}}}
  s: {{instances: 3, discovery: {GOSSIP}, endpoints: {{e: []}}}}
workloads: {{w: {{target: web.e, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
faults: [{{at: 10s, for: 20s, pause: {{instance: s-1}}}}]
"
        ),
    );
    let &[(out, 1), (back, -1)] = &log.left_out("s")[..] else {
        panic!("{:?}", log.left_out("s"));
    };
    // Of three others, each probes it within 2 · 3 − 1 intervals.
    assert!((15_000.0..=20_000.0).contains(&out), "{out}");
    assert!((30_000.0..33_000.0).contains(&back), "{back}");
    assert_eq!(log.false_alarms("s"), 1);
    assert!(log.noticed("s").is_empty());
}

#[test]
fn a_short_pause_makes_probes_late_but_excludes_no_instance() {
    let log = run_for(
        "60s",
        &format!(
            "
services: {{s: {{instances: 2, discovery: {CHECK}, endpoints: {{e: []}}}}}}
workloads: {{w: {{target: s.e, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
faults: [{{at: 10s, for: 3s, pause: {{instance: s-1}}}}]
"
        ),
    );
    assert_eq!(log.left_out("s"), []);
}

#[test]
fn without_a_known_instance_a_call_fails_at_once() {
    let log = run_for(
        "60s",
        &format!(
            "
network: {{within_zone: {{latency: 1ms}}}}
services: {{s: {{instances: 1, discovery: {CHECK}, endpoints: {{e: []}}}}}}
workloads: {{w: {{target: s.e, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
faults: [{{at: 10s, for: 30s, crash: {{service: s}}}}]
"
        ),
    );
    let &[(out, 1), (back, -1)] = &log.left_out("s")[..] else {
        panic!("{:?}", log.left_out("s"));
    };
    let calls = log.calls("w->s.e");
    let between: Vec<_> = calls
        .iter()
        .filter(|(began, ..)| (out..back).contains(began))
        .collect();
    assert!(between.len() > 200);
    assert!(
        between
            .iter()
            .all(|(began, ended, outcome)| { began == ended && *outcome == Unavailable })
    );
    let started = log.started("w->s.e").len();
    assert_eq!(log.attempts("w->s.e").len() + between.len(), started);
}

#[test]
fn views_diverge_in_a_partition_and_converge_after_it() {
    let text = |discovery: &str| {
        format!(
            "
zones: {{a: {{}}, b: {{}}}}
services:
  web: {{instances: 2, workers: 9, endpoints: {{e: [{{call: s.e}}]}}}}
  s: {{instances: 2, discovery: {discovery}, endpoints: {{e: []}}}}
workloads: {{w: {{target: web.e, arrivals: {{deterministic: {{rate: 10/s}}}}}}}}
faults: [{{at: 10s, for: 20s, partition: {{groups: [[a], [b]]}}}}]
"
        )
    };
    for discovery in [CHECK, GOSSIP] {
        let log = run_for("400s", &text(discovery));
        let changes = log.left_out("s");
        // Each of the two callers loses the instance on the other side, and finds it again.
        let lost: Vec<_> = changes.iter().filter(|(_, change)| *change == 1).collect();
        assert_eq!(lost.len(), 2, "{discovery}: {changes:?}");
        assert_eq!(changes.len(), 4, "{discovery}: {changes:?}");
        assert_eq!(log.false_alarms("s"), 2);
        assert!(changes.iter().all(|(at, _)| *at < 130_000.0), "{changes:?}");
    }
}

#[test]
fn room_for_more_instances_causes_no_panic() {
    let log = super::log::run_for(
        "60s",
        "
services:
  s:
    instances: 4
    autoscale: {max: 40, metrics: []}
    discovery: {health_check: {panic_threshold: 50%}}
    endpoints: {e: []}
workloads: {w: {target: s.e, batch: {size: 100, at: 50s}}}
config: {pushes: [{at: 1s, set: {services.s.instances: 1}}]}
",
    );
    assert_eq!(log.count("w->s.e", policy::Outcome::Success), 100);
}

#[test]
fn an_instance_that_starts_within_the_first_probe_interval_causes_no_gossip_storm() {
    let text = "
run: {duration: 30s}
network: {within_zone: {latency: 1ms}}
services:
  api:
    instances: 0
    autoscale: {min: 0, max: 4, utilization: 50%}
    discovery: {gossip: {}}
    endpoints: {get: [compute: 5ms]}
workloads: {users: {target: api.get, arrivals: {deterministic: {rate: 5/s}}}}
";
    let model = model::read(text, "test.yaml", &(), &[]).unwrap().model;
    let end = clock::Instant::ZERO + model.run.duration;
    for seed in 1..=8 {
        let ended = World::new(&model, seed, 0).run(&mut (), end, &Limits::default());
        // Five requests and two members' probes need tens of events a second. A storm has a message every millisecond or two.
        assert!(ended.events < 30 * 100, "seed {seed}: {}", ended.events);
    }
}

#[test]
fn tcp_resends_health_checks_but_no_gossip() {
    let left_out = |discovery: &str, retransmit: bool| {
        let model = format!(
            "
services:
  web: {{endpoints: {{e: [call: s.e]}}}}
  s: {{instances: 3, discovery: {discovery}, endpoints: {{e: []}}}}
workloads: {{w: {{target: web.e, AT(0)}}}}
faults: [{{at: 10s, for: 12800ms, loss: {{to: s-1, ratio: 100%, retransmit: {retransmit}}}}}]
"
        );
        run_for("90s", &model).left_out("s")
    };
    // A check that falls into the gap is delayed by at most 12.8 s.
    let checks = "{health_check: {interval: 13s, timeout: 13s, unhealthy: 1}}";
    assert_ne!(left_out(checks, false), []);
    assert_eq!(left_out(checks, true), []);
    assert_ne!(left_out(GOSSIP, false), []);
    assert_eq!(left_out(GOSSIP, true), left_out(GOSSIP, false));
}
