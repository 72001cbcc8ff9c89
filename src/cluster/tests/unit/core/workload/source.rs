//! Tests of `core::workload::source`.

use clock::{Duration, Instant, SECOND};
use engine::Stream;
use model::RateProfile;
use model::RateSegment;
use stormglass_cluster::core::workload::source::*;

fn profile(segments: &[(u64, f64, u64)]) -> RateProfile {
    let second = |s: u64| Instant::from_nanos(s * SECOND);
    RateProfile(
        segments
            .iter()
            .map(|&(at, rate, ramp)| RateSegment {
                at: second(at),
                rate,
                ramp: Duration::from_secs(ramp),
            })
            .collect(),
    )
}

fn even(segments: &[(u64, f64, u64)], until_s: u64) -> Vec<f64> {
    let mut process = RateProcess::new(profile(segments), true);
    let mut stream = Stream::new(1);
    let mut now = Instant::ZERO;
    let mut times = Vec::new();
    while let Some(at) = process.next(now, 1.0, &mut stream) {
        if at > Instant::from_nanos(until_s * SECOND) {
            break;
        }
        times.push(at.as_secs_f64());
        now = at;
    }
    times
}

#[test]
fn even_arrivals_follow_a_jump_of_the_rate_within_a_gap() {
    // 1/s until 2.5 s, then 2/s: the third request has half its work left at the jump.
    let times = even(&[(0, 1.0, 0)], 3);
    assert_eq!(times, [1.0, 2.0, 3.0]);
    let mut process = RateProcess::new(profile(&[(0, 1.0, 0)]), true);
    let mut stream = Stream::new(1);
    let at = process.next(Instant::from_nanos(2 * SECOND), 1.0, &mut stream);
    assert_eq!(at, Some(Instant::from_nanos(3 * SECOND)));
    let half = Instant::from_nanos(2 * SECOND + SECOND / 2);
    process.advance(half, 1.0);
    assert_eq!(
        process.due(2.0),
        Some(Instant::from_nanos(2 * SECOND + 3 * SECOND / 4))
    );
    assert_eq!(process.due(0.0), None);
}

#[test]
fn a_ramp_holds_the_area_under_its_line() {
    // From 0 to 10/s over 10 s: 50 requests by 10 s, then ten a second.
    let times = even(&[(0, 10.0, 10)], 12);
    let by = |t: f64| times.iter().filter(|&&x| x <= t + 1e-6).count();
    assert_eq!(by(10.0), 50);
    assert_eq!(by(5.0), 12); // 12.5
    assert_eq!(by(12.0), 70);
}

#[test]
fn a_rate_of_zero_ends_the_arrivals_and_a_later_one_begins_them_again() {
    assert_eq!(even(&[(0, 1.0, 0), (2, 0.0, 0)], 100), [1.0, 2.0]);
    assert_eq!(even(&[(0, 0.0, 0), (5, 1.0, 0)], 6), [6.0]);
}
