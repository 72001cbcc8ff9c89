//! Tests of `search::sweep::check`.

use model::Template;
use policy::custom::Registry;
use search::sweep::check::*;
use std::path::Path;

const MODEL: &str = "
run: {duration: 5s}
policies:
  p: [{retry: {attempts: 2}}, {timeout: 100ms}]
  q: [{timeout: 100ms}]
services:
  a: {instances: 2, workers: 3, cores: 2, quota: {node_cores: 4}, endpoints: {e: [{call: b.e, policy: p}]}}
  b: {workers: 3, endpoints: {e: [{compute: 1ms}]}}
queues: {jobs: {consumer: b.e}}
workloads: {u: {target: a.e, policy: q, arrivals: {poisson: {rate: 60/s}}}}
faults: [{at: 1s, for: 1s, crash: {instance: a-2}}]
";

/// Checks an experiment, and compares the parts with those of each model. Returns how many cells were read, and the
/// numbers of the invalid ones.
fn checked(vary: &str) -> (usize, Vec<usize>) {
    let template = Template::of_text(MODEL.to_owned(), Path::new("m.yaml"), &Registry::new());
    let template = template.unwrap();
    let text = format!("model: m.yaml\nvary: {vary}");
    let experiment = model::read_experiment(&text, "e.yaml").unwrap_or_else(|e| panic!("{e:?}"));
    let points = search::points::points(&experiment, 1).unwrap();
    let checker = Checker::new(&experiment, &template, &points);
    let (mut read, mut invalid) = (0, Vec::new());
    for (cell, values) in points.iter().enumerate() {
        read += usize::from(checker.composed(cell).is_none());
        let expected = checker.read(values).map(|it| checker.hashes(it));
        match (checker.parts(cell), expected) {
            (Ok(found), Ok(expected)) => assert_eq!(found, expected, "{values:?}"),
            (Err(found), Err(expected)) => {
                assert_eq!(found.render(80, false), expected.render(80, false));
                invalid.push(cell);
            }
            (found, expected) => panic!("{values:?}: {found:?} for {expected:?}"),
        }
    }
    (read, invalid)
}

#[test]
fn independent_values_are_checked_once() {
    let (read, invalid) = checked(
        "{policies.p.timeout: [50ms, 80ms, 90ms], policies.q.timeout: [1s, 2s, 3s], \
         services.a.workers: [1, 2, 3], run.seed: [1, 2]}",
    );
    assert_eq!((read, invalid), (0, Vec::new()));
}

/// The workers of a consumer are part of the usual settings of its queue.
#[test]
fn referenced_values_are_checked_in_each_cell() {
    let (read, invalid) = checked(
        "{policies.p.timeout: [50ms, 80ms, 90ms, 95ms], services.b.workers: [3, 5, 6, 7], \
         policies.q.timeout: [1s, 2s]}",
    );
    assert_eq!((read, invalid), (3 * 8, Vec::new()));
}

/// A service cannot have more cores than its machine; and the fault names the second instance.
#[test]
fn invalid_combinations_are_still_refused() {
    let (read, invalid) = checked(
        "{services.a.cores: [2, 6], services.a.quota.node_cores: [4, 8], \
         policies.q.timeout: [1s, 2s, 3s, 4s, 5s, 6s, 7s, 8s]}",
    );
    assert_eq!((read, invalid), (8, (16..24).collect()));
    let (_, invalid) = checked(
        "{services.a.instances: [2, 1], policies.p.timeout: [1s, 2s, 3s], policies.q.timeout: [1s, 2s, 3s]}",
    );
    assert_eq!(invalid, (9..18).collect::<Vec<_>>());
}
