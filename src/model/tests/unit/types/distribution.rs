//! Tests of `types::distribution`.

use clock::Duration;
use stormglass_model::types::distribution::Distribution as D;

#[test]
fn a_factor_multiplies_the_mean() {
    let all = vec![
        D::Constant(Duration::from_millis(3)),
        D::Exponential { mean: 5.0 },
        D::Uniform {
            low: 1.0,
            high: 4.0,
        },
        D::Normal { mean: 3.0, sd: 2.0 },
        D::Lognormal {
            mu: 2.0,
            sigma: 0.5,
        },
        D::Gamma {
            shape: 2.0,
            scale: 3.0,
        },
        D::Erlang { k: 3, mean: 7.0 },
        D::Weibull {
            scale: 2.0,
            shape: 0.7,
        },
        D::Pareto {
            minimum: 1.0,
            shape: 1.5,
            maximum: Some(90.0),
        },
        D::Hyperexponential {
            p: 0.3,
            mean1: 1.0,
            mean2: 9.0,
        },
        D::Empirical(vec![1.0, 2.0, 8.0]),
    ];
    let mixture = D::Mixture(all[1..].iter().map(|it| (1.0, it.clone())).collect());
    for one in all.into_iter().chain([mixture]) {
        let ratio = one.clone().times(1.5).mean_ns() / one.mean_ns();
        assert!((ratio - 1.5).abs() < 1e-6, "{one:?}: {ratio}");
    }
}
