//! The list of call sites, and the mean times of endpoints.

use super::*;
use stormglass_model::{
    CallKind, Caller, call_sites, calls_behind, rough_idle_time_ns, written_calls,
};

const SHOP: &str = "
policies: {step: [timeout: 1s], spare: [fallback: {call: db.spare}]}
queues:
  jobs: {consumer: db.job, max_deliveries: 2, dead_letter: lost}
  lost: {consumer: db.lost}
services:
  web:
    startup: {steps: [call: db.boot]}
    endpoints:
      get:
        - {call: db.get, policy: spare}
        - transaction: {protocol: saga, participants: [{work: db.put, undo: db.undo, policy: step}]}
        - publish: jobs
  db:
    instances: 2
    endpoints: {get: [wait: 10ms], put: [wait: 30ms], undo: [], spare: [], job: [wait: 1s], lost: [], boot: [], next: []}
workloads: {users: {target: web.get, batch: {size: 1}}}
deployments: [{service: web, at: 1s, change: {set: {services.web.endpoints.get: [call: db.next]}}}]";

fn with_steps(steps: &str) -> Loaded {
    let set = Set::new("services.web.endpoints.get", steps);
    read(SHOP, "shop.yaml", &(), &[set]).unwrap()
}

#[test]
fn every_way_to_reach_an_endpoint_is_listed() {
    use CallKind::*;
    let model = model(SHOP);
    let sites = call_sites(&model).into_iter();
    let sites = sites.map(|site| {
        (
            model.target_name(site.target),
            (site.kind, site.policy, site.revision),
        )
    });
    let expected = [
        ("web.get", (Direct, None, None)),
        ("db.get", (Direct, Some(1), None)),
        ("db.spare", (Fallback, None, None)),
        ("db.put", (Participant, Some(0), None)),
        ("db.undo", (Completion, None, None)),
        ("db.job", (Delivery(0), None, None)),
        ("db.lost", (DeadLetter(1), None, None)),
        ("db.boot", (Direct, None, None)),
        ("db.next", (Direct, None, Some(0))),
        ("db.boot", (Direct, None, Some(0))),
    ];
    assert_eq!(
        Vec::from_iter(sites),
        expected.map(|(name, how)| (name.to_owned(), how))
    );
    // All but those at startup.
    assert_eq!(calls_behind(&model, [Caller::Workload(0)]).len(), 8);
}

#[test]
fn written_calls_are_at_their_paths() {
    let loaded = with_steps("[{call: db.get, to_all: true}, parallel: {times: 3, steps: [call: db.put]}, parallel: [[call: db.get], [call: db.put]],
          {try: [repeat: {times: 2, steps: [call: db.get]}], fallback: [cache: {hit_ratio: 5%, miss: [call: db.put]}]}]");
    let calls = written_calls(&loaded);
    assert_eq!(calls.len(), 8);
    for call in &calls[1..] {
        let written = loaded.sources.value(&format!("{}.call", call.path));
        assert_eq!(written, Some(loaded.model.target_name(call.target)));
    }
}

#[test]
fn a_mean_time_follows_the_structure_of_the_steps() {
    for (steps, milliseconds) in [
        ("repeat: {times: 50, steps: [wait: 2ms]}", 100.0),
        ("parallel: [[call: db.get], [call: db.put]]", 30.0),
        (
            "{parallel: [[call: db.get], [call: db.put]], require: 1}",
            10.0,
        ),
        (
            "choose: [{weight: 3, steps: [call: db.get]}, {weight: 1, steps: [call: db.put]}]",
            15.0,
        ),
        (
            "transaction: {protocol: saga, participants: [db.put]}, publish: jobs",
            30.0,
        ),
        ("wait: 1ms, fail: 50%, call: web.get", 1.0),
    ] {
        let model = with_steps(&format!("[{steps}]")).model;
        let time = rough_idle_time_ns(&model, model.workloads[0].target);
        assert_eq!(time, milliseconds * 1e6, "{steps}");
    }
}
