//! Tests of `trials::threshold`.

use proptest::prelude::*;
use trials::threshold::*;

const WIDTH: f64 = 1.0 / 64.0;

/// A search for a capacity, if loads within the share `blur` of it have no clear answer.
fn of_load(capacity: f64, blur: f64, start: f64) -> Threshold {
    let steps = Steps {
        start,
        lowest: 0.1,
        highest: 1600.0,
        factor: 2.0,
        max_factor: 2.0,
    };
    let mut search = Threshold::new(Scale::Load(0.01), steps);
    while let Some(load) = search.next() {
        let is_clear = (load / capacity - 1.0).abs() >= blur;
        search.tell(load, is_clear.then(|| side(load <= capacity)));
    }
    search
}

fn of_level(slope: Option<f64>, margin: fn(f64) -> f64) -> Threshold {
    let mut search = Threshold::between(Scale::Level(WIDTH), 0.0, 1.0);
    (search.slope, search.noise) = (slope, 0.15);
    search.tell(1.0, Some(margin(1.0)));
    search.run(|level| Ok::<_, ()>(margin(level))).unwrap();
    search
}

#[test]
fn a_threshold_out_of_range_has_an_open_end() {
    assert_eq!(of_load(1e9, 0.0, 100.0).bracket(), (Some(1600.0), None));
    assert_eq!(of_load(1e-9, 0.0, 100.0).bracket(), (None, Some(0.1)));
}

#[test]
fn a_higher_value_that_is_met_changes_nothing() {
    let mut search = Threshold::between(Scale::Load(0.01), 100.0, 200.0);
    search.tell(400.0, Some(1.0));
    assert_eq!(search.bracket(), (Some(100.0), Some(200.0)));
}

#[test]
fn a_line_takes_one_try_if_its_slope_is_known() {
    let search = of_level(Some(-7.0), |level| 7.0 * (0.3 - level));
    assert!((search.crossing().unwrap() - 0.3).abs() < 1e-9);
    assert_eq!(search.tried.len(), 2 + 1);
}

#[test]
fn a_step_is_found_by_halving_whatever_slope_was_expected() {
    for (slope, most) in [(None, 6), (Some(-7.0), 12)] {
        let search = of_level(slope, |level| if level > 0.3 { -1.0 } else { 1.0 });
        assert!((0.3..0.3 + WIDTH).contains(&search.bracket().1.unwrap()));
        assert!(search.tried.len() <= 2 + most, "{search:?}");
    }
}

#[test]
fn what_is_missed_at_any_level_ends_at_the_lowest() {
    for margin in [(|_| -0.05) as fn(f64) -> f64, |_| -3.0, |_| side(false)] {
        assert!(of_level(Some(-7.0), margin).bracket().1.unwrap() <= WIDTH);
    }
}

proptest! {
    #[test]
    fn the_threshold_is_between(capacity in 10.0..1000.0f64, start in 100.0..1000.0f64, blur in 0.0..0.05f64) {
        let search = of_load(capacity, blur, start);
        let [(low, _), (high, _)] = search.ends().unwrap();
        prop_assert!(low <= capacity && capacity <= high, "{low} {high}");
        // As narrow as requested, or as the uncertainty allows.
        prop_assert!(high - low <= 0.011 * capacity + 2.2 * blur * capacity, "{low} {high}");
        prop_assert!(search.tried.len() < 32);
    }
}
