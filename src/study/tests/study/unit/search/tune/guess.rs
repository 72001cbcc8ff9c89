//! Tests of `search::tune::guess`.

use search::tune::guess::*;

/// Of two values ±1 with covariance c, a point with covariances p and q has the mean (p - q) / (1 + NOISE - c).
#[test]
fn a_guess_between_two_settings() {
    let guesser = Guesser::new(2, |_, _| 0.5);
    let untried = guesser.untried([0.9, 0.6].into_iter());
    let guess = guesser.figure(&[11.0, 9.0]).at(&untried);
    assert!((guess.mean - (10.0 + 0.3 / 0.502)).abs() < 1e-12);
}

/// From a table of the normal distribution: Φ(1) = 0.84134, and φ(1) = 0.24197.
#[test]
fn probability_and_gain_are_those_of_a_normal_distribution() {
    let (mean, deviation) = (3.0, 2.0);
    let guess = Guess { mean, deviation };
    assert!((guess.below(5.0) - 0.84134).abs() < 1e-5);
    assert!((guess.gain(5.0) - 2.0 * (0.84134 + 0.24197)).abs() < 1e-4);
}
