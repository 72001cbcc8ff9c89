//! Tests of `measure::growth`.

use measure::growth::*;

fn share(level: fn(u64) -> u64, arrived: fn(u64) -> u64) -> f64 {
    let mut growth = Growth::default();
    (0..=32).for_each(|at| growth.read(level(at), arrived(at)));
    growth.share()
}

#[test]
fn a_backlog_grows_by_the_share_of_arrivals_that_is_not_served() {
    assert_eq!(share(|at| 100 * at, |at| 1000 * at), 0.1);
}

#[test]
fn a_step_a_spike_a_drain_and_a_rising_load_are_no_growth() {
    let even = |at| 1000 * at;
    assert_eq!(share(|at| if at > 22 { 900 } else { 5 }, even), 0.0);
    assert_eq!(share(|at| if at == 32 { 900 } else { 5 }, even), 0.0);
    assert_eq!(
        share(|at| if at > 26 { 100 * (40 - at) } else { 5 }, even),
        0.0
    );
    assert_eq!(share(|at| 100 * at, |at| 50 * at * at), 0.0);
}
