//! Tests of `deploy::scale::stabilizer`.

use clock::{Duration, Instant};
use stormglass_protocol::deploy::scale::behavior::ScalingBehavior;
use stormglass_protocol::deploy::scale::behavior::{
    ScalingChange, ScalingPolicy, ScalingRules, SelectPolicy,
};
use stormglass_protocol::deploy::scale::stabilizer::*;

fn at(seconds: u64) -> Instant {
    Instant::ZERO + Duration::from_secs(seconds)
}

fn policy(change: ScalingChange, period: u64) -> ScalingPolicy {
    ScalingPolicy {
        change,
        period: Duration::from_secs(period),
    }
}

fn rules(window: u64, policies: &[ScalingPolicy], select: SelectPolicy) -> ScalingRules {
    ScalingRules {
        window: Duration::from_secs(window),
        policies: policies.to_vec(),
        select,
    }
}

/// The numbers of instances, evaluated every so many seconds, from a number on, where `desired` are needed.
fn course(behavior: ScalingBehavior, from: u32, desired: u32, every: u64) -> Vec<u32> {
    let cooldown = Duration::ZERO;
    let mut stabilizer = Stabilizer::new(at(0), 1..=1000, cooldown, from);
    stabilizer = stabilizer.with_behavior(behavior);
    let mut current = from;
    let next = |n| {
        let now = at(n * every);
        let next = stabilizer.stabilize(now, current, desired);
        stabilizer.scaled(now, current, next);
        current = next;
        next
    };
    (1..14).map(next).collect()
}

/// The default in Kubernetes' documentation: up at once by 100 % or four pods, whichever is more, every 15 s.
#[test]
fn by_default_instances_double_or_become_four_more() {
    let up = course(ScalingBehavior::default(), 1, 100, 15);
    assert_eq!(up[..7], [5, 10, 20, 40, 80, 100, 100]);
    // Down to the highest number of 300 s: that of the start counts until then.
    let down = course(ScalingBehavior::default(), 80, 10, 100);
    assert_eq!(down[..4], [80, 80, 10, 10]);
}

/// An example of Kubernetes' documentation: at most 4 pods or 10 % a minute, whichever is more. "If there are
/// 80 replicas and the target has to be scaled down to 10 replicas then during the first step 8 replicas will
/// be reduced. In the next iteration when the number of replicas is 72, 10% of the pods is 7.2 but the number
/// is rounded up to 8", and below 40 replicas it is 4 at a time.
#[test]
fn the_policy_of_the_larger_change_applies_going_down() {
    let policies = [
        policy(ScalingChange::Instances(4), 60),
        policy(ScalingChange::Percent(10), 60),
    ];
    let slow = |select| ScalingBehavior {
        down: rules(0, &policies, select),
        ..ScalingBehavior::default()
    };
    let down = course(slow(SelectPolicy::Max), 80, 10, 60);
    assert_eq!(down, [72, 64, 57, 51, 45, 40, 36, 32, 28, 24, 20, 16, 12]);
    // Within the minute the 8 that are gone count: nothing more goes.
    let often = course(slow(SelectPolicy::Max), 80, 10, 20);
    assert_eq!(often[..7], [72, 72, 72, 64, 64, 64, 57]);
    let least = course(slow(SelectPolicy::Min), 80, 10, 60);
    assert_eq!(least[..3], [76, 72, 68]);
    let none = course(slow(SelectPolicy::Disabled), 80, 10, 60);
    assert_eq!(none, [80; 13]);
}

/// Examples of Kubernetes' enhancement proposal 853, "configurable scale velocity": 900 % every minute, and one
/// pod every minute.
#[test]
fn velocity_is_configurable_going_up() {
    let with = |change| ScalingBehavior {
        up: rules(0, &[policy(change, 60)], SelectPolicy::Max),
        ..ScalingBehavior::default()
    };
    let fast = course(with(ScalingChange::Percent(900)), 1, 1000, 60);
    assert_eq!(fast[..4], [10, 100, 1000, 1000]);
    let slow = course(with(ScalingChange::Instances(1)), 1, 1000, 60);
    assert_eq!(slow[..4], [2, 3, 4, 5]);
}

#[test]
fn going_up_follows_the_lowest_number_of_its_window() {
    let behavior = ScalingBehavior {
        up: ScalingRules {
            window: Duration::from_secs(60),
            ..ScalingBehavior::default().up
        },
        ..ScalingBehavior::default()
    };
    let mut stabilizer = Stabilizer::new(at(0), 1..=100, Duration::ZERO, 2);
    stabilizer = stabilizer.with_behavior(behavior);
    let desired = [(15, 6), (30, 3), (45, 6), (60, 6), (75, 5), (90, 6)];
    let got = desired.map(|(now, desired)| stabilizer.stabilize(at(now), 2, desired));
    // The two of the start count until 60, the three of 30 until 90.
    assert_eq!(got, [2, 2, 2, 3, 3, 5]);
}
