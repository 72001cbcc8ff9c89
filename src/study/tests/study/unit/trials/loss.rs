//! Tests of `trials::loss`.

use crate::unit::testing;
use model::{Fault, FaultKind, Place};
use stormglass_study::StudyError;
use trials::loss::*;

#[test]
fn losses_are_read_and_written() {
    for text in ["node:a-1", "zone:a", "instance:pay-2,service:mail"] {
        assert_eq!(text.parse::<Loss>().unwrap().to_string(), text);
    }
    for wrong in ["", "a-1", "node:", "disk:a", "node:a-1,,"] {
        let error = wrong.parse::<Loss>().unwrap_err();
        assert!(error.contains("zone:NAME"), "{error}");
    }
}

#[test]
fn a_loss_is_a_crash_of_an_existing_place() {
    let model = testing::model(
        "zones: {a: {nodes: 2}, b: {nodes: 1}}\n\
         services: {pay: {instances: 3, endpoints: {e: []}}}\n\
         workloads: {users: {target: pay.e, arrivals: {poisson: {rate: 1/s}}}}\n",
    );
    let places = |text: &str| -> Result<Vec<Place>, StudyError> {
        let left = text.parse::<Loss>().unwrap().from(&model)?;
        let place = |fault: &Fault| match fault.kind {
            FaultKind::Crash { place, .. } => place,
            _ => panic!("{fault:?}"),
        };
        Ok(left.faults.iter().map(place).collect())
    };
    assert_eq!(places("node:a-2").unwrap(), [Place::Node(0, 1)]);
    let two = places("zone:b,instance:pay-3").unwrap();
    assert_eq!(two, [Place::Zone(1), Place::Instance(0, 2)]);
    assert_eq!(places("service:pay").unwrap(), [Place::Service(0)]);
    let error = places("node:a-3").unwrap_err().to_string();
    assert!(error.contains("`a-1`, `a-2`, `b-1`"), "{error}");
}
