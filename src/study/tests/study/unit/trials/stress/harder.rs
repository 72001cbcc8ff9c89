//! Tests of `trials::stress::harder`.

use itertools::{Itertools, chain};
use model::Set;
use model::schema_definitions;
use trials::stress::harder::*;

/// Each kind of fault with its settings, and what changes in them at twice the size.
const FAULTS: [(&str, &str, &[&str]); 12] = [
    ("crash", "{service: web}", &[]),
    ("stop", "{service: web}", &[]),
    ("drain", "{zone: a}", &[]),
    ("pause", "{service: web}", &[]),
    ("slow", "{service: web, factor: 4}", &["factor=7"]),
    (
        "slow_disk",
        "{service: web, factor: 3, add: 5ms}",
        &["add=10ms", "factor=5"],
    ),
    ("errors", "{service: web, ratio: 20%}", &["ratio=0.4"]),
    (
        "latency",
        "{to: web, add: {gamma: {mean: 30ms, cv: 0.5}}}",
        &["add.gamma.mean=60ms"],
    ),
    ("loss", "{to: web, ratio: 70%}", &["ratio=1"]),
    ("partition", "{groups: [[a], [b]]}", &[]),
    ("surge", "{workload: users, factor: 1.5}", &["factor=2"]),
    ("config", "{set: {services.web.workers: 1}}", &[]),
];

fn doubled(text: &str) -> Vec<String> {
    let loaded = model::read(text, "model.yaml", &(), &[]).unwrap();
    Vec::from_iter(triggers(&loaded, 2.0).iter().map(Set::to_string).sorted())
}

fn doubled_fault(fault: &str) -> Vec<String> {
    doubled(&format!(
        "
zones: {{a: {{nodes: 1, cores: 4}}, b: {{nodes: 1, cores: 4}}}}
services: {{web: {{instances: 2, endpoints: {{get: []}}}}}}
workloads: {{users: {{target: web.get, arrivals: {{poisson: {{rate: 10/s}}}}}}}}
faults: [{{{fault}}}]"
    ))
}

#[test]
fn every_kind_of_trigger_gets_harder() {
    for (kind, settings, changes) in FAULTS {
        let own = changes.iter().map(|set| format!("faults.0.{kind}.{set}"));
        let right = chain!(own, ["faults.0.for=4s".to_owned()]).sorted();
        let fault = format!("at: 1s, for: 2s, {kind}: {settings}");
        assert_eq!(doubled_fault(&fault), Vec::from_iter(right));
    }
}

#[test]
fn no_kind_of_fault_is_left_out() {
    let keys = schema_definitions()["FaultShape"]["properties"]
        .as_object()
        .unwrap();
    let when = ["at", "for", "mtbf", "mttr", "each"];
    let known = chain!(when, FAULTS.map(|(kind, ..)| kind)).sorted();
    assert_eq!(Vec::from_iter(keys.keys().sorted()), Vec::from_iter(known));
}

#[test]
fn a_recurring_fault_lasts_longer_and_comes_as_often() {
    let fault = "mtbf: 1m, mttr: {exponential: {mean: 3s}}, crash: {service: web}";
    assert_eq!(doubled_fault(fault), ["faults.0.mttr.exponential.mean=6s"]);
}

#[test]
fn releases_batches_and_steps_in_the_load_get_harder() {
    let text = "
services: {web: {startup: 3s, endpoints: {get: []}}}
workloads:
  step: {target: web.get, arrivals: {poisson: {rate: [{at: 0s, rate: 10/s}, {at: 5s, rate: 30/s}]}}}
  batch: {target: web.get, batch: {size: 7}}
  job: {target: web.get, batch: {size: 1}}
deployments: [{service: web, at: 9s, change: {errors: 60%, corrupt: 10%, slow: 2}}]";
    let right = [
        "deployments.0.change.corrupt=0.2",
        "deployments.0.change.errors=1",
        "deployments.0.change.slow=3",
        "services.web.startup=6s",
        "workloads.batch.batch.size=14",
        "workloads.step.arrivals.poisson.rate.1.rate=50/s",
    ];
    assert_eq!(doubled(text), right);
}
