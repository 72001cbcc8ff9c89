//! The list of everything that a model schedules.

use super::SHELF;
use clock::Instant;
use proptest::prelude::*;
use stormglass_model::{
    Event, EventId, Loaded, Model, Set, Source, has_disturbances, read, timeline, without_faults,
};

const SYSTEM: &str = "
run: {duration: 200s}
services:
  web:
    endpoints:
      get:
        - parallel: {times: 3, steps: [{try: [{wait: 1ms}], kill_at: 41s}]}
        - cache: {keys: {count: 5}, flush_at: 42s, miss: [{publish: jobs}]}
      flush_at: []
  mail:
    startup: {steps: [{try: [{wait: 1ms}], kill_at: 43s}]}
    endpoints: {send: [{compute: 1ms}]}
queues: {jobs: {consumer: mail.send, purge_at: 44s}}
workloads:
  users: {target: web.get, arrivals: {poisson: {rate: [{at: 0s, rate: 5/s}, {at: 45s, rate: 9/s}, {at: 50s, rate: 5/s, ramp: 2s}]}}}
  import: {target: web.get, batch: {size: 3, at: 46s, jitter: 1s}}
  recorded: {target: web.get, arrivals: {trace: {file: counts.csv, column: count, unit: per_minute}}}
";
const FAULTS: [&str; 3] = [
    "{at: 5s, for: 1s, crash: {service: mail}}",
    "{at: 12s, for: 2s, config: {set: {services.web.workers: 7}}}",
    "{mtbf: 50s, mttr: 1s, surge: {workload: users, factor: 2}}",
];
const DEPLOYMENTS: [&str; 3] = [
    "{service: web, at: 30s, change: {errors: 50%}}",
    "{service: mail, at: 11s}",
    "{service: web, at: 21s}",
];
const PUSHES: [&str; 3] = [
    "{at: 20s, set: {services.mail.workers: 5}}",
    "{at: 10s, set: {services.web.workers: 2, services.mail.workers: 3}}",
    "{at: 25s, back_to: 3}",
];

fn text([faults, deployments, pushes]: [&[&str]; 3]) -> String {
    let [faults, deployments, pushes] = [faults, deployments, pushes].map(|list| list.join(", "));
    format!(
        "{SYSTEM}faults: [{faults}]\ndeployments: [{deployments}]\nconfig: {{pushes: [{pushes}]}}"
    )
}

fn loaded(text: &str, sets: &[Set]) -> Loaded {
    read(text, "model.yaml", &SHELF, sets).unwrap_or_else(|report| panic!("{sets:?}: {report}"))
}

fn seconds(time: Option<Instant>) -> Option<u32> {
    time.map(|time| time.as_secs_f64() as u32)
}

/// The starts of the events within the run, which differ in this model.
fn starts(model: &Model) -> Vec<Option<u32>> {
    let starts = timeline(model)
        .into_iter()
        .map(|event| seconds(event.start));
    starts.filter(|start| *start < Some(200)).collect()
}

#[test]
fn every_kind_of_event_has_its_times_and_its_path() {
    let model = loaded(&text([&FAULTS, &DEPLOYMENTS, &PUSHES]), &[]).model;
    let events = timeline(&model);
    let found = events.iter().map(|event| {
        let (start, end) = (seconds(event.start), seconds(event.end));
        (event.id, event.target, start, end, &*event.path)
    });
    let (web, mail) = (Some(0), Some(1));
    #[rustfmt::skip]
    let expected = [
        (EventId::Fault(2), None, None, None, "faults.2"),
        (EventId::Fault(0), mail, Some(5), Some(6), "faults.0"),
        (EventId::Push(0), None, Some(10), None, "config.pushes.1"),
        (EventId::Deployment(0), mail, Some(11), None, "deployments.1"),
        (EventId::Fault(1), web, Some(12), Some(14), "faults.1"),
        (EventId::Push(2), mail, Some(20), None, "config.pushes.0"),
        (EventId::Deployment(1), web, Some(21), None, "deployments.2"),
        (EventId::Push(3), None, Some(25), None, "config.pushes.2"),
        (EventId::Deployment(2), web, Some(30), None, "deployments.0"),
        (EventId::Kill(0), web, Some(41), Some(41), "services.web.endpoints.get.0.parallel.steps.0.kill_at"),
        (EventId::Flush(0), web, Some(42), Some(42), "services.web.endpoints.get.1.cache.flush_at"),
        (EventId::Kill(1), mail, Some(43), Some(43), "services.mail.startup.steps.0.kill_at"),
        (EventId::Purge(0), None, Some(44), Some(44), "queues.jobs.purge_at"),
        (EventId::RateChange(0), None, Some(45), Some(52), "workloads.users.arrivals.poisson.rate"),
        (EventId::Batch(1), None, Some(46), Some(47), "workloads.import.batch"),
        (EventId::RateChange(2), None, Some(120), None, "workloads.recorded.arrivals.trace"),
    ];
    assert_eq!(Vec::from_iter(found), expected);
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 6,
        rng_seed: prop::test_runner::RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn a_removal_leaves_out_exactly_its_event_in_any_order_of_the_file(
        faults in Just(FAULTS).prop_shuffle(),
        deployments in Just(DEPLOYMENTS).prop_shuffle(),
        pushes in Just(PUSHES).prop_shuffle(),
    ) {
        let text = text([&faults, &deployments, &pushes]);
        let Loaded { model, sources } = loaded(&text, &[]);
        for event in timeline(&model) {
            prop_assert!(sources.value(&event.path).is_some(), "{}", event.path);
            let mut others = starts(&model);
            others.retain(|start| *start != seconds(event.start));
            prop_assert_eq!(starts(&loaded(&text, &event.removals()).model), others);
        }
    }
}

#[test]
fn a_push_that_goes_back_keeps_its_meaning_without_another() {
    let pushes = [PUSHES[0], PUSHES[1], "{at: 25s, back_to: 1}"];
    let text = text([&[], &[], &pushes]);
    let back_to = |event: &Event| {
        let model = loaded(&text, std::slice::from_ref(&event.removal)).model;
        model.config.unwrap().pushes[1].config
    };
    let events = timeline(&loaded(&text, &[]).model);
    assert_eq!([back_to(&events[0]), back_to(&events[1])], [0, 1]);
}

#[test]
fn the_first_rate_stays_as_it_is_under_any_load() {
    let text = text([&[], &[], &[]]);
    for load in ["1x", "3x", "110/s"] {
        let first_rates = |model: &Model| {
            [0, 2].map(|workload| match &model.workloads[workload].source {
                Source::Poisson(profile) => profile.0[0].rate,
                other => panic!("{other:?}"),
            })
        };
        let load = Set::new("run.load", load);
        let model = loaded(&text, std::slice::from_ref(&load)).model;
        for event in timeline(&model) {
            let without = loaded(&text, &[load.clone(), event.removal]).model;
            assert_eq!(first_rates(&without), first_rates(&model), "{load}");
        }
    }
}

#[test]
fn without_faults_only_the_load_is_left() {
    let text = text([&FAULTS, &DEPLOYMENTS, &PUSHES]);
    let model = loaded(&text, &[]).model;
    let calm = loaded(&text, &without_faults(&model)).model;
    assert_eq!(starts(&calm), [45, 46, 120].map(Some));
    assert!(has_disturbances(&model) && !has_disturbances(&calm));
}
