//! Connections: requests use them in turn, and an instance is only chosen when a connection is opened.

use clock::{Duration, Instant};
use stormglass_policy::balance::Connections;
use stormglass_policy::config::{BalancerConfig, ConnectionConfig};
use stormglass_policy::{Balancer, Usable};

const SECOND: Duration = Duration::from_secs(1);

/// Connections to `instances` instances, which are used in turn, beginning at one that `salt` decides.
fn connections(config: &ConnectionConfig, instances: u32, salt: u64) -> Connections {
    let balancer = Balancer::new(&BalancerConfig::RoundRobin, instances, salt);
    Connections::new(config, balancer)
}

fn kept(connections: u32) -> ConnectionConfig {
    ConnectionConfig {
        connections,
        ..ConnectionConfig::default()
    }
}

fn dice(seed: u64) -> impl FnMut() -> u64 {
    let mut x = seed | 1;
    move || {
        x ^= x << 13;
        x ^= x >> 7;
        x ^= x << 17;
        x
    }
}

#[test]
fn requests_take_turns_on_the_connections() {
    let (mut few, mut dice) = (connections(&kept(2), 5, 3), dice(1));
    let mut pick = || {
        few.pick(Instant::ZERO, Usable::All, Usable::All, &[], &mut dice)
            .unwrap()
    };
    let picked: Vec<u32> = (0..6).map(|_| pick()).collect();
    assert_eq!(picked[1], (picked[0] + 1) % 5);
    assert_eq!(picked, [picked[0], picked[1]].repeat(3));
}

#[test]
fn an_instance_that_is_not_usable_loses_its_connection_for_good() {
    let (mut one, mut dice) = (connections(&kept(1), 2, 3), dice(1));
    let mut pick = |usable| one.pick(Instant::ZERO, usable, usable, &[], &mut dice);
    let first = pick(Usable::All).unwrap();
    let (other, others) = (1 - first, [1 - first]);
    assert_eq!(pick(Usable::Some(&others)), Some(other));
    assert_eq!(pick(Usable::All), Some(other));
    assert_eq!(pick(Usable::Some(&[])), None);
}

#[test]
fn a_closed_connection_is_made_anew() {
    let (mut one, mut dice) = (connections(&kept(1), 2, 3), dice(1));
    let first = one
        .pick(Instant::ZERO, Usable::All, Usable::All, &[], &mut dice)
        .unwrap();
    one.close(Instant::ZERO, 1 - first);
    let still = one.pick(Instant::ZERO, Usable::All, Usable::All, &[], &mut dice);
    assert_eq!(still, Some(first));
    one.close(Instant::ZERO, first);
    let next = one.pick(Instant::ZERO, Usable::All, Usable::All, &[], &mut dice);
    assert_eq!(next, Some(1 - first));
}

#[test]
fn a_second_copy_takes_another_connection_if_there_is_one() {
    for (count, moves) in [(1, false), (2, true)] {
        let (mut few, mut dice) = (connections(&kept(count), 2, 3), dice(1));
        let first = few
            .pick(Instant::ZERO, Usable::All, Usable::All, &[], &mut dice)
            .unwrap();
        // The turn of the first connection again, so that it has to look for another one.
        if moves {
            few.pick(Instant::ZERO, Usable::All, Usable::All, &[], &mut dice);
        }
        let second = few.pick(Instant::ZERO, Usable::All, Usable::All, &[first], &mut dice);
        assert_eq!(second != Some(first), moves);
    }
}

#[test]
fn least_requests_counts_connections() {
    let least = BalancerConfig::LeastRequests {
        choices: None,
        with_replacement: false,
    };
    let mut dice = dice(1);
    let mut few = Connections::new(&kept(3), Balancer::new(&least, 3, 0));
    let mut pick = || few.pick(Instant::ZERO, Usable::All, Usable::All, &[], &mut dice);
    let mut picked = [pick(), pick(), pick()];
    picked.sort_unstable();
    assert_eq!(picked, [Some(0), Some(1), Some(2)]);
}

/// Lifetimes are uniform between 90 % and 110 %, as in grpc-go.
#[test]
fn lifetimes_are_spread_by_a_tenth() {
    let config = ConnectionConfig {
        lifetime: Some(SECOND.saturating_mul(1000)),
        ..ConnectionConfig::default()
    };
    let mut dice = dice(7);
    let ages = (0..1000).map(|salt| {
        let mut one = connections(&config, 2, salt);
        let mut at = |second| {
            let now = Instant::ZERO + SECOND.saturating_mul(second);
            one.pick(now, Usable::All, Usable::All, &[], &mut dice)
                .unwrap()
        };
        let first = at(0);
        assert_eq!(at(899), first);
        let age = (900..=1101).find(|&second| at(second) != first);
        age.expect("it ends by 1100 s")
    });
    let ages: Vec<u64> = ages.collect();
    // 200 s wide: a standard deviation of 57.7 s, and of 1.83 s for the mean of a thousand. A change is seen half a
    // second late.
    let mean = ages.iter().sum::<u64>() as f64 / 1000.0;
    assert!((mean - 1000.5).abs() < 5.0 * 1.83, "{mean}");
    assert!(ages.iter().any(|&age| age < 910) && ages.iter().any(|&age| age > 1090));
}
