//! Tests of `trials::variant`.

use crate::unit::testing;
use measure::figures::times::Statistic;
use measure::key::Kind;
use measure::key::{Figure, MetricKey};
use measure::metrics::Metrics;
use measure::wanted::Wanted;
use std::borrow::Cow;
use stormglass_study::StudyError;
use trials::progress::Progress;
use trials::run::Options;
use trials::variant::*;

const MODEL: &str = "
run: {duration: 1s}
services: {s: {endpoints: {e: [{compute: {exponential: {mean: 1ms}}}]}}}
workloads: {u: {target: s.e, arrivals: {poisson: {rate: 100/s}}}}
";

#[test]
fn only_missing_replications_are_run() {
    let (model, progress) = (testing::model(MODEL), Progress::new());
    let new = || Variant::new(&model, &Options::default(), &progress).unwrap();
    let (mut early, mut late) = (new(), new());
    early.run_up_to(2).unwrap();
    late.first = 2;
    run_variants(vec![(&mut early, 4), (&mut late, 2)], None).unwrap();
    early.run_up_to(3).unwrap();
    assert_eq!((progress.finished(), progress.fraction()), (6, 1.0));
    assert_eq!(early.runs[2..], late.runs);
    assert_eq!(early.runs[1], new().run(1).unwrap());
    assert_eq!(early.sample().tally.replications, 4);
}

/// Has figures of every kind that needs windows, and a warm-up that ends within a window.
const SHOP: &str = "
run: {duration: 4s, warmup: 510ms}
policies:
  few: [{bulkhead: {max_concurrent: 2, queue: 5}}, {timeout: 200ms}]
  limited: [{concurrency_limit: {aimd: {}}}]
services:
  app:
    instances: 2
    workers: 8
    queue: {capacity: 4}
    balancer: {consistent_hash: {}}
    pools: {db: {size: 3, max_wait: 50ms}}
    endpoints: {get: [{hold: db, steps: [{call: db.get, policy: few}]}, {publish: jobs}]}
  db: {workers: 8, scheduling: processor_sharing, cores: 1, endpoints: {get: [{compute: {exponential: {mean: 4ms}}}]}}
  mail: {endpoints: {send: [{compute: 1ms}]}}
queues: {jobs: {consumer: mail.send}}
workloads: {u: {target: app.get, policy: limited, keys: {count: 20}, arrivals: {poisson: {rate: 100/s}}}}
faults: [{at: 1s, for: 2s, slow: {service: db, factor: 20}}, {at: 3s, for: 500ms, crash: {instance: app-1}}]
";

#[test]
fn a_metric_has_the_same_value_whichever_others_are_wanted() {
    let (model, progress) = (testing::model(SHOP), Progress::new());
    let values = |wanted: Wanted, read: Option<&Reader<'_>>| {
        let model = Cow::Borrowed(&model);
        let mut variant = Variant::of(model, wanted, &Options::default(), &progress).unwrap();
        run_variants(vec![(&mut variant, 1)], read).unwrap();
        let names = variant.metrics().iter().map(|it| it.name.clone());
        Vec::from_iter(names.zip(variant.runs[0].values.clone()))
    };
    let all = values(Wanted::ALL, Some(&|_, _| {}));
    assert_eq!(values(Wanted::ALL, None), all);
    for name in [
        "services.db.utilization_peak",
        "services.db.exhausted.cores",
        "services.app.wait.mean",
        "services.app.busiest_instance.utilization",
        "pools.app.db.exhausted",
        "calls.app->db.get.bulkhead.exhausted",
        "calls.u->app.get.concurrency_limit.min",
    ] {
        let found = all.iter().find(|(other, _)| other == name);
        assert!(
            found.is_some_and(|it| it.1 > Some(0.0)),
            "{name}: {found:?}"
        );
    }
    let [users, resources] = [Wanted::USERS, Wanted::RESOURCES].map(|it| values(it, None));
    assert!(users.len() < resources.len() && resources.len() < all.len() / 2 + users.len());
    assert!(resources.iter().all(|it| all.contains(it)), "{resources:?}");
    let is_of_cascade = |name| MetricKey::parse(name).unwrap().row().unwrap().is_of_cascade;
    for one in &all {
        let expected = all.iter().filter(|it| {
            *it == one || users.contains(it) || is_of_cascade(&one.0) && is_of_cascade(&it.0)
        });
        let found = values(Wanted::USERS.and([&*one.0]), None);
        assert_eq!(found, Vec::from_iter(expected.cloned()), "{}", one.0);
    }
}

#[test]
fn each_metric_is_found_by_the_key_that_its_name_gives() {
    let metrics = Metrics::of(&testing::model(SHOP), &Wanted::ALL);
    for (at, metric) in metrics.iter().enumerate() {
        assert_eq!(MetricKey::parse(&metric.name), Some(metric.key()));
        assert_eq!(metrics.position(metric.key()), Some(at));
    }
}

#[test]
fn a_missing_count_is_an_error_and_an_unmeasured_time_has_no_value() {
    let mut model = testing::model(MODEL);
    model.workloads[0].source.scale(1e-9);
    let progress = Progress::new();
    let mut variant = Variant::new(&model, &Options::default(), &progress).unwrap();
    variant.run_up_to(1).unwrap();
    let issued = Figure::Issued.of(&model.workloads[0]);
    assert_eq!(variant.count(issued).unwrap(), 0.0);
    let latency = issued.with(Figure::Latency(Statistic::P99));
    assert!(variant.keyed().position(latency).is_some() && variant.mean(latency).is_none());
    // Only closed workloads can hang.
    assert_eq!(variant.keyed().position(issued.with(Figure::Hanging)), None);
    let missing = variant.count(Kind::Workload.key("nobody", Figure::Issued));
    assert!(matches!(missing, Err(StudyError::NoMetric { .. })));
}

#[test]
#[should_panic = "services.s.utilization"]
fn a_search_cannot_read_a_metric_that_it_has_not_asked_for() {
    let model = testing::model(MODEL);
    Metrics::of(&model, &Wanted::USERS).position(Figure::Utilization.of(&model.services[0]));
}

#[test]
fn only_the_windows_that_are_read_are_recorded() {
    let (model, progress) = (testing::model(SHOP), Progress::new());
    let rows = |wanted: Wanted, requests: bool| {
        let model = Cow::Borrowed(&model);
        let variant = Variant::of(model, wanted, &Options::default(), &progress).unwrap();
        let windows = variant.simulator(requests).measure(0).unwrap().1.windows;
        (windows.workloads[0].len(), windows.services[0].len())
    };
    assert_eq!(rows(Wanted::RESOURCES, false), (0, 0));
    assert_eq!(rows(Wanted::RESOURCES, true), (200, 0));
    assert_eq!(rows(Wanted::ALL.with_cascade(false), false), (0, 200));
    assert_eq!(rows(Wanted::ALL, false), (200, 200));
    let named = |name| rows(Wanted::USERS.and([name]), false);
    assert_eq!(named("services.db.utilization"), (0, 0));
    assert_eq!(named("services.db.utilization_peak"), (0, 200));
}

/// On one thread, which is all that a browser has.
#[test]
fn a_stop_leaves_the_first_replications_of_all_variants() {
    let model = testing::model(MODEL);
    let progress = testing::stopping(|progress| progress.finished() == 4);
    let new = || Variant::new(&model, &Options::default(), &progress).unwrap();
    let (mut a, mut b) = (new(), new());
    let both = || run_variants(vec![(&mut a, 9), (&mut b, 9)], None);
    let result = testing::on_threads(1, both);
    assert!(matches!(result, Err(StudyError::Stopped)));
    assert_eq!((a.runs.len(), b.runs.len()), (2, 2));
}
