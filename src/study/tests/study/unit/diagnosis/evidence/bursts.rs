//! Tests of `diagnosis::evidence::bursts`.

use diagnosis::evidence::bursts::*;

#[test]
fn five_percent_are_a_burst_and_one_is_not() {
    assert_eq!(threshold(lower_quartile(vec![0.0; 8])), 0.01);
    assert_eq!(threshold(lower_quartile(vec![0.3; 8])), 0.05);
    assert_eq!(threshold(lower_quartile(vec![0.01, 0.01, 0.01, 0.5])), 0.03);
    assert_eq!(threshold(lower_quartile(Vec::new())), 0.01);
}

#[test]
fn few_failures_of_few_requests_are_chance() {
    // One in a hundred is expected, and four are not clearly more.
    assert!(!is_burst(4, 100, 0.01) && is_burst(5, 100, 0.01));
    assert!(!is_burst(130, 10_000, 0.01) && is_burst(131, 10_000, 0.01));
    assert!(!is_burst(0, 0, 0.01));
}

#[test]
fn short_pauses_do_not_split_a_burst() {
    let windows = |text: &str| text.chars().map(|c| c == '#').collect::<Vec<_>>();
    assert_eq!(join(&windows(".##...#....#")), [1..7, 11..12]);
    assert_eq!(join(&windows("....")), []);
}
