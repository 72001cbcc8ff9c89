//! Tests of `measure::figures::deployment`.

use crate::unit::testing::value_of;
use clock::Duration;
use clock::Instant;
use cluster::DeploymentFact;
use measure::figures::deployment::*;
use measure::observed::Observed;

fn value(change: Deployment, key: &str) -> Option<f64> {
    let observed = Observed {
        deployments: vec![change],
        ..Observed::default()
    };
    value_of(&kind(), &observed, key)
}

#[test]
fn the_times_of_a_rollback_add_up() {
    let mut change = Deployment::default();
    let at = |s| Instant::ZERO + Duration::from_secs(s);
    let none = || 0;
    change.count(at(10), DeploymentFact::Began, none);
    assert_eq!(value(change, "detect_s"), None);
    change.count(at(13), DeploymentFact::Alarm { harmless: false }, none);
    change.count(at(20), DeploymentFact::RollbackBegan, none);
    let (undone, wrong) = (7, 3);
    for _ in 0..5 {
        change.count(at(20), DeploymentFact::CorruptWrite, none);
    }
    change.count(at(21), DeploymentFact::Restored { undone, wrong }, none);
    change.count(at(25), DeploymentFact::Reverted, none);
    change.count(at(31), DeploymentFact::RolledBack { verified: true }, none);
    let value = |key| value(change, key);
    let parts = ["detect_s", "react_s", "execute_s", "verify_s"].map(value);
    assert_eq!(parts, [3e3, 7e3, 5e3, 6e3].map(Some));
    assert_eq!(value("total_s"), Some(21e3));
    assert_eq!(value("lost_writes"), Some(4.0));
    assert_eq!(value("wrong_writes_left"), Some(2.0));
}

#[test]
fn failed_requests_count_until_the_change_is_through() {
    let at = |s| Instant::ZERO + Duration::from_secs(s);
    let mut through = Deployment::default();
    through.count(at(10), DeploymentFact::Began, || 3);
    through.count(at(25), DeploymentFact::RolledOut, || 5);
    through.count(at(30), DeploymentFact::Settled, || 10);
    through.finish(90);
    assert_eq!(value(through, "rollout_s"), Some(15e3));
    assert_eq!(value(through, "failed_requests"), Some(7.0));
    // Its rollback is still in progress when the run ends.
    through.count(at(40), DeploymentFact::RollbackBegan, || 20);
    through.finish(90);
    assert_eq!(value(through, "failed_requests"), Some(87.0));
    // Its rollout is.
    let mut under_way = Deployment::default();
    under_way.count(at(10), DeploymentFact::Began, || 3);
    under_way.finish(90);
    assert_eq!(value(under_way, "rollout_s"), None);
    assert_eq!(value(under_way, "failed_requests"), Some(87.0));
}
