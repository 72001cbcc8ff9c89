//! Config changes that overlap: each instance has exactly those that have reached it, and were not rolled back.

use super::log::{measure, run_for};
use clock::Instant;
use policy::Outcome;
use stormglass_cluster::{EndReason, Limits, World};

/// A canary that is watched until after the run.
fn canary(second: usize, percent: usize, set: &str) -> String {
    format!(
        "{{at: {second}s, set: {{{set}}}, strategy: {{canary: {{share: {percent}%, for: 1h}}}}}}"
    )
}

#[test]
fn a_canary_stays_on_its_share_however_many_changes_came_before() {
    let rolling = |n| {
        format!(
            "{{at: {n}s, set: {{services.web.workers: {}}}, strategy: {{rolling: {{batch: 10}}}}}}",
            50 + n
        )
    };
    let mut pushes = Vec::from_iter((1..=30).map(rolling));
    pushes.push(canary(31, 10, "services.web.endpoints.get.0.fail: 100%"));
    pushes.push(canary(32, 10, "services.web.queue.capacity: 99"));
    pushes.push("{at: 33s, set: {services.web.workers: 99}}".to_owned());
    let metric = measure(&format!(
        "run: {{duration: 60s, warmup: 40s}}
services: {{web: {{instances: 10, workers: 50, balancer: round_robin, endpoints: {{get: [fail: 0%]}}}}}}
workloads: {{users: {{target: web.get, arrivals: {{deterministic: {{rate: 100/s}}}}}}}}
config: {{pushes: [{}]}}", pushes.join(", ")));
    let [_, availability, _] = metric("users.availability");
    assert!((availability - 0.9).abs() < 1e-3, "{availability}");
}

/// Twenty endpoints each get a new time on some instances, and twenty policies a new timeout, in 40 canaries at once.
#[test]
fn canaries_of_different_endpoints_and_policies_are_independent() {
    let all = |line: &dyn Fn(usize) -> String| Vec::from_iter((0..20).map(line)).join(", ");
    // Of ten instances, so many get a slow step, and so many a timeout that is too short.
    let (slowed, hasty) = (|n: usize| 1 + n % 9, |n: usize| 1 + n % 4);
    let log = run_for(
        "60s",
        &format!(
            "policies: {{{}}}
services:
  web: {{instances: 10, workers: 99, balancer: round_robin, endpoints: {{{}}}}}
  db: {{workers: 999, endpoints: {{get: [wait: 10ms]}}}}
workloads: {{{}}}
config: {{pushes: [{}, {}]}}",
            all(&|n| format!("p{n}: [timeout: 1s]")),
            all(&|n| format!("e{n}: [wait: 1ms, {{call: db.get, policy: p{n}}}]")),
            all(&|n| format!("w{n}: {{target: web.e{n}, batch: {{size: 10, at: 50s}}}}")),
            all(&|n| canary(
                1 + n,
                10 * slowed(n),
                &format!("services.web.endpoints.e{n}.0.wait: 100ms")
            )),
            all(&|n| canary(
                21 + n,
                10 * hasty(n),
                &format!("policies.p{n}.timeout: 5ms")
            )),
        ),
    );
    for n in 0..20 {
        let edge = format!("w{n}->web.e{n}");
        let slow = log
            .calls(&edge)
            .into_iter()
            .filter(|(from, to, _)| to - from > 100.0);
        assert_eq!(
            (slow.count(), log.count(&edge, Outcome::Error)),
            (slowed(n), hasty(n)),
            "{edge}"
        );
    }
}

/// Twelve steps of one endpoint are changed, and the canaries of the odd ones reach half of the instances only.
#[test]
fn a_run_ends_rather_than_giving_an_instance_the_wrong_values() {
    let steps = ["wait: 1ms"; 12].join(", ");
    let pushes = (0..12).map(|n| {
        canary(
            1 + n,
            if n % 2 == 0 { 100 } else { 50 },
            &format!("services.web.endpoints.get.{n}.wait: 2ms"),
        )
    });
    let text = format!(
        "services: {{web: {{instances: 2, endpoints: {{get: [{steps}]}}}}}}
workloads: {{users: {{target: web.get, batch: {{size: 1}}}}}}
config: {{pushes: [{}]}}",
        Vec::from_iter(pushes).join(", ")
    );
    let model = model::read(&text, "test.yaml", &(), &[]).unwrap().model;
    let end = Instant::ZERO + model.run.duration;
    let ended = World::new(&model, 1, 0).run(&mut (), end, &Limits::default());
    assert!(
        matches!(ended.reason, EndReason::Limit(_)),
        "{:?}",
        ended.reason
    );
}

#[test]
fn a_limit_that_a_change_adds_counts_the_requests_in_flight() {
    let log = run_for(
        "1s",
        "
services: {s: {workers: 9, endpoints: {e: [wait: 100ms]}}}
workloads: {w: {target: s.e, AT(0 10 60 105 106)}}
config: {pushes: [{at: 50ms, set: {services.s.admission: {concurrency_limit: {fixed: 2}}}}]}",
    );
    assert_eq!(log.refused("s"), [60.0, 106.0]);
}

#[test]
fn a_change_outlasts_the_bad_configuration_that_it_overlaps() {
    let log = run_for(
        "1s",
        "
services: {s: {workers: 9, endpoints: {a: [wait: 1ms], b: [wait: 1ms]}}}
workloads: {a: {target: s.a, AT(0 150 250 350)}, b: {target: s.b, AT(0 150 250 350)}}
config: {pushes: [{at: 200ms, set: {services.s.endpoints.b: [wait: 5ms]}}]}
faults: [{at: 100ms, for: 200ms, config: {set: {services.s.endpoints.a: [wait: 9ms]}}}]",
    );
    assert_eq!(log.ends("a->s.a"), [1.0, 159.0, 259.0, 351.0]);
    assert_eq!(log.ends("b->s.b"), [1.0, 151.0, 255.0, 355.0]);
}
