//! Tests of `types::moments`.

use clock::Duration;
use std::f64::consts::PI;
use stormglass_model::types::Distribution;

/// The integral over 0..1, by the midpoint rule in `steps` steps.
fn integrated(f: impl Fn(f64) -> f64, steps: u32) -> f64 {
    let step = 1.0 / f64::from(steps);
    (0..steps)
        .map(|i| f((f64::from(i) + 0.5) * step) * step)
        .sum()
}

fn close(distribution: &Distribution, expected: f64, relative: f64) {
    let mean = distribution.mean_ns();
    assert!(
        (mean - expected).abs() <= relative * expected,
        "{distribution:?}: {mean}, expected {expected}"
    );
}

#[test]
fn a_bounded_pareto_is_the_integral_of_its_density() {
    for shape in [0.3, 0.999_999_9, 1.0, 1.000_000_1, 1.5, 4.0] {
        let (minimum, maximum): (f64, f64) = (2.0, 50.0);
        let beyond = (minimum / maximum).powf(shape);
        // x f(x) dx with x = minimum e^(t u), u even on 0..1.
        let t = (maximum / minimum).ln();
        let integrand = |u: f64| {
            let x = minimum * (t * u).exp();
            t * x * shape * (minimum / x).powf(shape) / (1.0 - beyond)
        };
        let distribution = Distribution::Pareto {
            minimum,
            shape,
            maximum: Some(maximum),
        };
        close(&distribution, integrated(integrand, 10_000), 1e-6);
    }
}

#[test]
fn a_pareto_without_a_maximum_has_a_mean_only_above_shape_1() {
    let pareto = |shape| Distribution::Pareto {
        minimum: 3.0,
        shape,
        maximum: None,
    };
    close(&pareto(1.5), 9.0, 1e-15);
    assert_eq!(pareto(1.0).mean_ns(), f64::INFINITY);
    assert_eq!(pareto(1.0).typical_ns(), 6.0);
    let mixed = Distribution::Mixture(vec![
        (1.0, pareto(0.5)),
        (3.0, Distribution::Constant(Duration::from_nanos(8))),
    ]);
    assert_eq!(mixed.mean_ns(), f64::INFINITY);
    assert_eq!(mixed.typical_ns(), 9.0);
    assert_eq!(mixed.min_ns(), 3.0);
}

#[test]
fn textbook_means() {
    // Half a normal at mean 0 is sd sqrt(2/pi); far from 0 nothing is cut off.
    close(
        &Distribution::Normal { mean: 0.0, sd: 5.0 },
        5.0 * (2.0 / PI).sqrt(),
        1e-14,
    );
    close(
        &Distribution::Normal {
            mean: 90.0,
            sd: 1.0,
        },
        90.0,
        1e-14,
    );
    close(&Distribution::Normal { mean: 7.0, sd: 0.0 }, 7.0, 0.0);
    // A Weibull of shape 2 is a Rayleigh, of shape 1 an exponential.
    let weibull = |shape| Distribution::Weibull { scale: 4.0, shape };
    close(&weibull(2.0), 4.0 * PI.sqrt() / 2.0, 1e-14);
    close(&weibull(1.0), 4.0, 1e-14);
    close(
        &Distribution::Lognormal {
            mu: 1.0,
            sigma: 2.0,
        },
        1f64.exp().powi(3),
        1e-14,
    );
    close(
        &Distribution::Gamma {
            shape: 0.25,
            scale: 8.0,
        },
        2.0,
        0.0,
    );
    close(
        &Distribution::Uniform {
            low: 2.0,
            high: 5.0,
        },
        3.5,
        0.0,
    );
}

#[test]
fn an_empirical_mean_is_the_integral_of_its_quantiles() {
    let values = vec![1.0, 2.0, 4.0, 40.0];
    let quantile = |u: f64| {
        let place = u * 3.0;
        let i = place as usize;
        values[i] + (values[i + 1] - values[i]) * (place - i as f64)
    };
    let expected = integrated(quantile, 3_000);
    close(&Distribution::Empirical(values.clone()), expected, 1e-12);
    close(&Distribution::Empirical(vec![6.0]), 6.0, 0.0);
    assert_eq!(Distribution::Empirical(values).min_ns(), 1.0);
}
