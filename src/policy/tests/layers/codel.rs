//! Controlled delay.

use clock::{Duration, Instant};
use stormglass_policy::{Codel, config};

fn ms(n: u64) -> Duration {
    Duration::from_millis(n)
}

#[test]
fn one_short_wait_in_an_interval_is_enough_to_be_calm() {
    let mut codel = Codel::new(config::Codel::default());
    let mut now = Instant::ZERO;
    for wait in [90, 80, 5, 70] {
        now += ms(1);
        codel.observe(now, ms(wait));
    }
    assert!(
        codel.overloaded(),
        "as the waits before the first interval were"
    );
    now += ms(100);
    codel.observe(now, ms(90));
    assert!(!codel.overloaded(), "the least was the target itself");
}

#[test]
fn overloaded_it_drops_what_waited_more_than_twice_the_target() {
    let mut codel = Codel::new(config::Codel::default());
    let mut now = Instant::ZERO;
    codel.observe(now, ms(6));
    now += ms(1);
    assert!(
        !codel.observe(now, ms(50)),
        "the first of an interval is served"
    );
    assert!(codel.overloaded());
    assert!(!codel.observe(now, ms(10)));
    assert!(codel.observe(now, ms(11)));
}

#[test]
fn a_target_above_the_interval_is_the_interval() {
    let mut codel = Codel::new(config::Codel {
        target: ms(50),
        interval: ms(20),
    });
    codel.observe(Instant::ZERO, ms(21));
    codel.observe(Instant::ZERO + ms(1), ms(21));
    assert!(codel.overloaded());
    assert!(!codel.observe(Instant::ZERO + ms(1), ms(40)));
    assert!(codel.observe(Instant::ZERO + ms(1), ms(41)));
}

/// A permanent overload, as in folly: every request waits too long, and half of them are dropped. Then the
/// queue drains, and no request is dropped.
#[test]
fn sloughing_ends_with_the_first_interval_that_has_a_short_wait() {
    let mut codel = Codel::new(config::Codel::default());
    let mut dropped = [0; 4];
    for step in 0..40u64 {
        let now = Instant::ZERO + ms(100 + step * 10);
        // Waits alternate between 8 and 30 ms, except for one of 1 ms in the third interval.
        let wait = match step {
            25 => 1,
            _ if step % 2 == 0 => 8,
            _ => 30,
        };
        dropped[step as usize / 10] += u32::from(codel.observe(now, ms(wait)));
    }
    // An interval is judged by the first wait after it, which begins the next and is served: at
    // the steps 1, 12, 23 and 34, where that wait of 1 ms is found. In between every other is
    // dropped: 3 to 9; 11 to 19; 21, 27, 29; 31, 33.
    assert_eq!(dropped, [4, 5, 3, 2]);
    assert!(!codel.overloaded());
}

#[test]
fn an_interval_includes_its_last_moment() {
    let mut codel = Codel::new(config::Codel::default());
    codel.observe(Instant::ZERO, ms(0));
    codel.observe(Instant::ZERO + ms(1), ms(50));
    codel.observe(Instant::ZERO + ms(101), ms(50));
    assert!(!codel.overloaded());
    codel.observe(Instant::ZERO + ms(102), ms(50));
    assert!(codel.overloaded());
}
