//! The shipped models take the paths that they should, and give the same results on all of them.

use clock::Instant;
use model::{Model, Set};
use policy::Outcome;
use stormglass_cluster::{Counters, Ended, Limits, Observer, Path, PathCounts, Tick, World};

/// Those that are only workers, queues and timeouts.
const COMPACT: [&str; 2] = ["mm1", "three_tier"];

/// Those whose requests mostly compute and call, at plain instances and under common policies.
const FAST: [&str; 5] = [
    "checkout",
    "online_boutique",
    "social_network",
    "sock_shop",
    "train_ticket",
];

/// One whose instances share their cores.
const GENERAL: &str = "cpu_limits";

/// Wants what `stormglass run` wants.
struct Causes;

impl Observer for Causes {
    fn tick(&mut self, _: Instant, _: &mut Counters) -> Tick {
        Tick::At(Instant::NEVER)
    }

    fn wants_details(&self) -> bool {
        false
    }

    fn wants_causes(&self) -> bool {
        true
    }
}

fn shipped() -> Vec<(String, Model)> {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../models");
    let files = std::fs::read_dir(folder)
        .unwrap()
        .map(|entry| entry.unwrap().path());
    let models = files.filter(|file| file.extension().is_some_and(|ending| ending == "yaml"));
    let load = |file: std::path::PathBuf| {
        let loaded = model::load(&file, &[]).unwrap_or_else(|report| panic!("{report}"));
        (
            file.file_stem().unwrap().to_string_lossy().into_owned(),
            loaded.model,
        )
    };
    models.map(load).collect()
}

fn run(model: &Model, path: Path, events: u64) -> (World, Ended) {
    let mut world = World::on_path(model, 1, 0, path);
    let limits = Limits {
        events,
        ..Limits::default()
    };
    let ended = world.run(&mut Causes, Instant::ZERO + model.run.duration, &limits);
    (world, ended)
}

#[test]
fn shipped_models_take_the_expected_paths() {
    let mut found = 0;
    for (name, model) in shipped() {
        let (world, ended) = run(&model, Path::Compact, 20_000);
        let counts = world.path_counts();
        if COMPACT.contains(&name.as_str()) {
            let only_compact = PathCounts {
                compact: ended.events,
                ..PathCounts::default()
            };
            assert_eq!(counts, only_compact, "{name}");
            found += 1;
            continue;
        }
        assert_eq!(counts.compact, 0, "{name}");
        if FAST.contains(&name.as_str()) {
            // The general code begins `repeat` and `parallel`, and handles the few requests that fail.
            let others = counts.general + counts.policy_decisions;
            assert!(others * 10 < ended.events, "{name}: {counts:?}");
            found += 1;
        } else if name == GENERAL {
            assert_eq!(counts.general, ended.events);
            found += 1;
        }
    }
    assert_eq!(found, COMPACT.len() + FAST.len() + 1);
}

#[test]
fn a_try_leaves_other_services_on_the_fast_path() {
    let text = "
network: {within_zone: {latency: 1ms}}
services:
  web: {workers: 50, endpoints: {get: [compute: 1ms, call: db.get]}}
  db: {workers: 8, endpoints: {get: [compute: {exponential: {mean: 2ms}}]}}
  idle: {endpoints: {get: [{try: [compute: 1ms], timeout: 1s}]}}
workloads: {users: {target: web.get, arrivals: {poisson: {rate: 1000/s}}}}";
    let counts = |sets: &[Set]| {
        let loaded = model::read(text, "model.yaml", &(), sets).unwrap();
        run(&loaded.model, Path::Compact, 5_000).0.path_counts()
    };
    let without = counts(&[Set::new("services.idle.endpoints.get", "[]")]);
    assert!(without.fast > 4_000, "{without:?}");
    assert_eq!(counts(&[]), without);
}

/// A caller and a callee are paused in turn. The queue of `db` then holds thousands of requests, many of them given up.
#[test]
fn a_pause_leaves_other_instances_on_the_fast_path() {
    let text = "
run: {duration: 8s}
policies: {client: [timeout: 2s]}
services:
  web: {instances: 8, threading: async, endpoints: {get: [compute: 1ms, {call: db.get, policy: client}]}}
  db: {workers: 8, endpoints: {get: [compute: {exponential: {mean: 2ms}}]}}
  cdn: {workers: 40, endpoints: {get: [compute: 1ms]}}
workloads:
  users: {target: web.get, arrivals: {poisson: {rate: 2000/s}}}
  files: {target: cdn.get, arrivals: {poisson: {rate: 20000/s}}}
faults: [{at: 100ms, for: 3s, pause: {instance: web-1}}, {at: 3s, for: 3s, pause: {service: db}}]";
    for latency in ["0s", "1ms"] {
        let sets = [Set::new("network.within_zone.latency", latency)];
        let model = model::read(text, "model.yaml", &(), &sets).unwrap().model;
        let [(general, expected), (fast, ended)] =
            [Path::General, Path::Fast].map(|path| run(&model, path, u64::MAX));
        assert_eq!(ended, expected, "{latency}");
        assert!(fast.counters == general.counters, "{latency}");
        // Without a network, the general code takes every answer while an instance is paused.
        let counts = fast.path_counts();
        assert!(2 * counts.fast > ended.events, "{latency}: {counts:?}");
    }
}

/// `storm`, with its fault from the start.
fn storm() -> Model {
    let file = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../models/storm.yaml");
    let loaded = model::load(&file, &[Set::new("faults.0.at", "0s")]);
    loaded.unwrap_or_else(|report| panic!("{report}")).model
}

#[test]
fn no_failure_of_a_storm_needs_a_whole_pipeline() {
    let (world, _) = run(&storm(), Path::Fast, 100_000);
    let [outermost, _, innermost] = &world.counters.calls[..] else {
        panic!("there are three tiers");
    };
    for outcome in [Outcome::Timeout, Outcome::Rejected] {
        assert!(outermost.ended_in_all()[outcome as usize] > 0, "{outcome}");
    }
    assert!(innermost.attempts[1] > innermost.started);
    assert_eq!(world.path_counts().policy_decisions, 0);
}

#[test]
fn shipped_models_give_the_same_results_on_all_paths() {
    const EVENTS: u64 = 80_000;
    let storm = ("storm from the start".to_owned(), storm());
    for (name, model) in shipped().into_iter().chain([storm]) {
        let (general, expected) = run(&model, Path::General, EVENTS);
        assert_eq!(general.path_counts().general, expected.events, "{name}");
        for path in [Path::Fast, Path::Compact] {
            if path == Path::Compact && !COMPACT.contains(&name.as_str()) {
                continue;
            }
            let (world, ended) = run(&model, path, EVENTS);
            let counts = world.path_counts();
            assert_eq!(counts.compact > 0, path == Path::Compact, "{name}");
            assert_eq!(ended, expected, "{name} on {path:?}");
            assert!(world.counters == general.counters, "{name} on {path:?}");
            let causes = |world: &World| format!("{:?}", world.chains());
            assert!(causes(&world) == causes(&general), "{name} on {path:?}");
        }
    }
}
