//! Tests of `metrics::regression`.

use metrics::regression::*;

#[test]
fn a_changing_mix_shows_what_each_kind_adds() {
    let mut random = fastrand::Rng::with_seed(1);
    let mut counts = || Vec::from_iter((0..30).map(|_| f64::from(random.u32(80..120))));
    let (a, b, c) = (counts(), counts(), counts());
    let totals = Vec::from_iter((0..30).map(|at| 3.0 * a[at] + 0.5 * c[at]));
    let each = divide(&totals, &[&a, &b, &c], &[1.0; 3], 1.0).each;
    let errors = each
        .iter()
        .zip([3.0, 0.0, 0.5])
        .map(|(found, right)| (found - right).abs());
    assert!(errors.fold(0.0, f64::max) < 0.01, "{each:?}");
}

#[test]
fn kinds_that_rise_together_keep_the_guess() {
    let a = Vec::from_iter((1..30).map(f64::from));
    let twice = Vec::from_iter(a.iter().map(|count| 2.0 * count));
    let totals = Vec::from_iter(a.iter().map(|count| 10.0 * count));
    let found = divide(&totals, &[&a, &twice], &[1.0, 2.0], 1.0);
    assert!(
        (found.each[0] - 2.0).abs() < 1e-6 && (found.each[1] - 4.0).abs() < 1e-6,
        "{:?}",
        found.each
    );
    assert!(found.errors.iter().all(|error| *error > 100.0));
}
