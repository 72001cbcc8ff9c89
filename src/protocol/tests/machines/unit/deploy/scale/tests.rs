//! Tests of `deploy::scale`.

use clock::{Duration, Instant};
use proptest::prelude::*;
use stormglass_protocol::deploy::scale::*;

#[derive(Clone, Copy)]
struct AutoscalerConfig {
    min: u32,
    max: u32,
    target: f64,
    cooldown: Duration,
}

/// A stabilizer that follows a single metric.
struct Autoscaler {
    target: f64,
    stabilizer: Stabilizer,
}

impl Autoscaler {
    fn new(now: Instant, config: AutoscalerConfig, instances: u32) -> Self {
        let bounds = config.min..=config.max;
        Self {
            target: config.target,
            stabilizer: Stabilizer::new(now, bounds, config.cooldown, instances),
        }
    }

    fn evaluate(&mut self, now: Instant, load: &Load) -> u32 {
        let desired = load.desired(load.instances(), self.target, Tolerance::default());
        self.stabilizer.stabilize(now, load.instances(), desired)
    }
}

const CONFIG: AutoscalerConfig = AutoscalerConfig {
    min: 1,
    max: 100,
    target: 0.5,
    cooldown: Duration::from_secs(300),
};

fn at(seconds: u64) -> Instant {
    Instant::ZERO + Duration::from_secs(seconds)
}

fn ready(ready: u32, each: f64) -> Load {
    Load {
        ready,
        total: each * f64::from(ready),
        ..Load::default()
    }
}

fn once(config: AutoscalerConfig, load: &Load) -> u32 {
    Autoscaler::new(at(0), config, load.instances()).evaluate(at(15), load)
}

/// The examples of the autoscaler's documentation: twice the target doubles, half of it halves.
#[test]
fn wanted_is_the_ratio_times_the_instances_rounded_up() {
    assert_eq!(once(CONFIG, &ready(2, 1.0)), 4);
    assert_eq!(once(CONFIG, &ready(3, 0.7)), 5); // 4.2
    let quick = AutoscalerConfig {
        cooldown: Duration::ZERO,
        ..CONFIG
    };
    assert_eq!(once(quick, &ready(2, 0.25)), 1);
    assert_eq!(once(quick, &ready(10, 0.0)), 1);
}

#[test]
fn a_tenth_around_the_target_is_near_enough() {
    for near in [0.45, 0.5, 0.55] {
        assert_eq!(once(CONFIG, &ready(10, near)), 10);
    }
    assert_eq!(once(CONFIG, &ready(10, 0.56)), 12); // 11.2
}

#[test]
fn one_evaluation_doubles_the_instances_or_makes_four() {
    assert_eq!(once(CONFIG, &ready(1, 50.0)), 4);
    assert_eq!(once(CONFIG, &ready(10, 50.0)), 20);
    assert_eq!(once(CONFIG, &ready(60, 50.0)), 100);
}

/// A surge of one interval needed ten: they come although it is over.
#[test]
fn the_highest_number_of_the_window_counts_upwards_too() {
    let mut scaler = Autoscaler::new(at(0), CONFIG, 1);
    assert_eq!(scaler.evaluate(at(15), &ready(1, 5.0)), 4);
    assert_eq!(scaler.evaluate(at(30), &ready(4, 0.1)), 8);
    assert_eq!(scaler.evaluate(at(45), &ready(8, 0.1)), 10);
    assert_eq!(scaler.evaluate(at(315), &ready(10, 0.1)), 10);
    assert_eq!(scaler.evaluate(at(316), &ready(10, 0.1)), 2);
}

#[test]
fn fewer_instances_need_a_whole_window_without_a_higher_demand() {
    let mut scaler = Autoscaler::new(at(0), CONFIG, 4);
    assert_eq!(scaler.evaluate(at(100), &ready(4, 0.3)), 4); // wants 3
    assert_eq!(scaler.evaluate(at(300), &ready(4, 0.1)), 4); // wants 1
    // The number at the start has left the window; at 100, three were desired.
    assert_eq!(scaler.evaluate(at(301), &ready(4, 0.1)), 3);
    assert_eq!(scaler.evaluate(at(400), &ready(3, 0.1)), 3);
    assert_eq!(scaler.evaluate(at(401), &ready(3, 0.1)), 1);
}

#[test]
fn instances_that_are_not_ready_are_idle_when_scaling_up_and_left_out_when_scaling_down() {
    let load = |unready, total| Load {
        ready: 4,
        unready,
        total,
        ..Load::default()
    };
    // 7.2 are needed: four are too few, the four that start will do.
    assert_eq!(once(CONFIG, &load(0, 3.6)), 8);
    assert_eq!(once(CONFIG, &load(4, 3.6)), 8);
    let quick = AutoscalerConfig {
        cooldown: Duration::ZERO,
        ..CONFIG
    };
    assert_eq!(once(quick, &load(0, 1.0)), 2);
    assert_eq!(once(quick, &load(4, 1.0)), 2);
    // There is no instance to measure.
    let none = Load {
        unready: 3,
        ..Load::default()
    };
    assert_eq!(once(quick, &none), 3);
}

proptest! {
    /// The highest of all that was desired in the window, looked up in a plain list, within the limits.
    #[test]
    fn it_follows_the_highest_number_of_the_window(
        looks in prop::collection::vec((0u64..200, 0u32..6, 0u32..3, 0.0f64..2.0), 1..60),
    ) {
        let config = AutoscalerConfig { min: 2, max: 9, ..CONFIG };
        let mut scaler = Autoscaler::new(at(0), config, 4);
        let (mut now, mut there) = (0, 4u32);
        let mut history = vec![(0, 4)];
        for (later, down, start, each) in looks {
            now += later;
            let unready = down.min(there).max(start.min(there));
            let ready = there - unready;
            let load = Load { ready, unready, total: each * f64::from(ready), ..Load::default() };
            history.push((now, load.desired(load.instances(), 0.5, Tolerance::default())));
            let most = history.iter().filter(|(at, _)| at + 300 >= now);
            let most = most.map(|(_, wanted)| *wanted).max().unwrap_or(0);
            let next = scaler.evaluate(at(now), &load);
            prop_assert!((2..=9).contains(&next));
            prop_assert_eq!(next, most.min((2 * there).max(4)).clamp(2, 9));
            there = next;
        }
    }

    /// A steady load is answered once: the number that it needs is not left again.
    #[test]
    fn a_steady_load_comes_to_rest(load in 0.01f64..40.0, first in 1u32..40) {
        let mut scaler = Autoscaler::new(at(0), CONFIG, first);
        let mut there = first;
        let mut seen = Vec::new();
        for look in 1..80 {
            let load = Load { ready: there, total: load, ..Load::default() };
            there = scaler.evaluate(at(15 * look), &load);
            seen.push(there);
        }
        let last = seen[seen.len() - 1];
        prop_assert!(seen[60..].iter().all(|there| *there == last));
        let ratio = load / 0.5 / f64::from(last);
        prop_assert!(ratio <= 1.1 + 1e-9, "{} instances for {}", last, load);
    }
}
