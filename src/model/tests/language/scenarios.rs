//! Scenarios: the models that they make, and the places of mistakes.

use super::{SHELF, complaint};
use policy::custom::Registry;
use stormglass_model::{Loaded, Scenario, Set, read, read_scenarios};

const SHOP: &str = "\
name: shop
zones: {a: {nodes: 1}, b: {nodes: 1}}
services: {db: {instances: 2, endpoints: {query: []}}}
workloads: {w: {target: db.query, batch: {size: 1}}}
faults:
  - {at: 1s, pause: {instance: db-2}}
scenarios:
  outage: {set: {services.db.workers: 3, run.duration: 30s}}
  \"zone a lost\":
    faults: [{at: 5s, for: 10s, crash: {zone: a}}]
";

fn loaded(text: &str, sets: &[&str]) -> Loaded {
    let sets: Vec<Set> = sets.iter().map(|set| set.parse().expect("a set")).collect();
    read(text, "model.yaml", &SHELF, &sets).unwrap_or_else(|report| panic!("{report}"))
}

fn scenarios(text: &str, sets: &[&str]) -> Result<Vec<Scenario>, String> {
    read_scenarios(&loaded(text, sets), &SHELF, &Registry::new())
        .map_err(|report| report.to_string())
}

#[test]
fn a_scenario_is_the_changed_model() {
    let base = loaded(SHOP, &[]).model;
    assert_eq!((base.services[0].workers, base.faults.len()), (1, 1));
    let all = scenarios(SHOP, &[]).expect("scenarios");
    let names: Vec<_> = all
        .iter()
        .map(|s| (s.name.as_str(), s.model.name.as_str()))
        .collect();
    assert_eq!(
        names,
        [
            ("outage", "shop, outage"),
            ("zone a lost", "shop, zone a lost")
        ]
    );
    let (outage, lost) = (&all[0].model, &all[1].model);
    assert_eq!((outage.services[0].workers, outage.faults.len()), (3, 1));
    assert_eq!(outage.run.duration, clock::Duration::from_secs(30));
    assert_eq!((lost.services[0].workers, lost.faults.len()), (1, 2));
    assert_eq!(lost.faults[0], base.faults[0]);
}

/// The same changes by `--set` make the same model.
#[test]
fn sets_of_a_scenario_make_the_same_model() {
    for scenario in scenarios(SHOP, &[]).expect("scenarios") {
        let again = read(SHOP, "model.yaml", &SHELF, &scenario.sets);
        let again = again.unwrap_or_else(|report| panic!("{report}"));
        assert_eq!(again.model, scenario.model, "{}", scenario.name);
    }
}

#[test]
fn the_command_line_overrides_scenarios() {
    let all = scenarios(SHOP, &["services.db.workers=7"]).expect("scenarios");
    assert_eq!(all[0].model.services[0].workers, 7);
    assert_eq!(all[1].model.services[0].workers, 7);
}

#[test]
fn mistakes_are_reported_at_their_place() {
    let message = |part: &str, other: &str| {
        assert!(SHOP.contains(part), "{part}");
        scenarios(&SHOP.replace(part, other), &[]).expect_err("a mistake")
    };
    let many = message("services.db.workers: 3", "services.db.workers: many");
    assert!(
        many.starts_with(
            "model.yaml:8:39: scenarios.outage.set.services.db.workers: expected a whole"
        ),
        "{many}"
    );
    let nowhere = message("services.db.workers", "services.bd.workers");
    assert!(nowhere.starts_with("model.yaml:8:"), "{nowhere}");
    assert!(
        nowhere.contains("`services` has no `bd` (did you mean `db`?)"),
        "{nowhere}"
    );
    let zone = message("crash: {zone: a}", "crash: {zone: c}");
    assert!(
        zone.contains("model.yaml:10:") && zone.contains("there is no zone `c`"),
        "{zone}"
    );
    // The scenario makes the model's own fault invalid.
    let gone = message("services.db.workers: 3", "services.db.instances: 1");
    assert!(
        gone.contains("model.yaml:6:")
            && gone.contains("with the scenario `outage`: there is no instance"),
        "{gone}"
    );
}

#[test]
fn scenarios_are_checked_with_the_model() {
    for (part, other, cause) in [
        ("outage:", "all:", "`all` stands for all scenarios"),
        ("{set: {", "{sets: {", "did you mean `set`?"),
        ("at: 5s, for", "for", "one of `at`, `mtbf` is required"),
    ] {
        let message = complaint(&SHOP.replace(part, other));
        assert!(message.contains(cause), "{other}: {message}");
    }
}

#[test]
fn a_scenario_adds_and_removes_as_a_set_does() {
    let text = "
policies: {p: [timeout: 1s]}
services: {s: {queue: {capacity: 1}, endpoints: {e: []}}}
workloads: {w: {target: s.e, policy: p, batch: {size: 1}}}
scenarios: {other: {set: {services.s.queue: null, policies.p.retry: {attempts: 2}}}}
";
    let model = &scenarios(text, &[]).unwrap()[0].model;
    assert_eq!(model.services[0].queue_capacity, None);
    assert_eq!(model.policies[0].max_attempts(1), 2);
}
