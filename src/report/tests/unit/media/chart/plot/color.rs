//! Tests of `media::chart::plot::color`.

use media::chart::plot::color::*;
use media::chart::plot::measure;
use media::chart::plot::measure::Measure;
use paint::color::Rgb;

/// Matrices that simulate normal vision and the lack of each kind of cones, on linear RGB. G. Machado, M.
/// Oliveira, L. Fernandes: A Physiologically-based Model for Simulation of Color Vision Deficiency, 2009,
/// severity 1.0.
const EYES: [[[f64; 3]; 3]; 4] = [
    [[1.0, 0.0, 0.0], [0.0, 1.0, 0.0], [0.0, 0.0, 1.0]],
    [
        [0.152_286, 1.052_583, -0.204_868],
        [0.114_503, 0.786_281, 0.099_216],
        [-0.003_882, -0.048_116, 1.051_998],
    ],
    [
        [0.367_322, 0.860_646, -0.227_968],
        [0.280_085, 0.672_501, 0.047_413],
        [-0.011_820, 0.042_940, 0.968_881],
    ],
    [
        [1.255_528, -0.076_749, -0.178_779],
        [-0.078_411, 0.930_809, 0.147_602],
        [0.004_733, 0.691_367, 0.303_900],
    ],
];

/// The CIE L*a*b* value (D65) of a colour as seen with this kind of vision.
fn seen(shade: u32, eye: &[[f64; 3]; 3]) -> [f64; 3] {
    let Rgb(red, green, blue) = rgb(shade);
    let linear = [red, green, blue].map(|channel| {
        let share = f64::from(channel) / 255.0;
        if share <= 0.040_45 {
            share / 12.92
        } else {
            ((share + 0.055) / 1.055).powf(2.4)
        }
    });
    let dot = |row: &[f64; 3], of: &[f64; 3]| -> f64 {
        row.iter().zip(of).map(|(a, b)| a * b).sum::<f64>()
    };
    let rgb = eye.map(|row| dot(&row, &linear).clamp(0.0, 1.0));
    let root = |t: f64| {
        if t > 0.008_856 {
            t.cbrt()
        } else {
            7.787 * t + 16.0 / 116.0
        }
    };
    let x = root(dot(&[0.4124, 0.3576, 0.1805], &rgb) / 0.950_47);
    let y = root(dot(&[0.2126, 0.7152, 0.0722], &rgb));
    let z = root(dot(&[0.0193, 0.1192, 0.9505], &rgb) / 1.088_83);
    [116.0 * y - 16.0, 500.0 * (x - y), 200.0 * (y - z)]
}

/// Asserts that colours of one chart differ by at least `least` for every kind of vision, on white and on
/// the dark page. A difference of 2.3 is barely visible.
fn told_apart(colors: &[Color], least: f64) {
    for (at, a) in colors.iter().enumerate() {
        for b in &colors[..at] {
            let (a_shades, b_shades) = (a.shades(), b.shades());
            for (x, y) in [(a_shades.0, b_shades.0), (a_shades.1, b_shades.1)] {
                for eye in &EYES {
                    let (x, y) = (seen(x, eye), seen(y, eye));
                    let square = x.iter().zip(y).map(|(x, y)| (x - y).powi(2));
                    let distance = square.sum::<f64>().sqrt();
                    assert!(distance > least, "{a:?} and {b:?}: {distance:.1}");
                }
            }
        }
    }
}

#[test]
fn colours_of_one_chart_are_told_apart_with_any_colour_vision() {
    told_apart(&Color::OWN, 15.0);
    let colors = |all: &[Measure]| -> Vec<Color> { all.iter().map(|one| one.color).collect() };
    told_apart(&colors(&measure::FAILURES), 15.0);
    told_apart(
        &colors(&[measure::SUCCEEDED, measure::DEGRADED, measure::FAILED]),
        15.0,
    );
    // Percentiles may be more similar, as their order is known: a higher one is never below a lower one.
    told_apart(
        &colors(&[
            measure::P50,
            measure::P90,
            measure::P95,
            measure::P99,
            measure::P99_9,
        ]),
        10.0,
    );
}

#[test]
fn failures_are_warm_and_success_is_not() {
    let warm = |color: Color| {
        let Rgb(red, green, blue) = color.rgb();
        red > green && red > blue
    };
    for kind in measure::FAILURES {
        assert!(warm(kind.color), "{}", kind.name);
    }
    assert!(warm(measure::FAILED.color));
    assert!(!warm(measure::SUCCEEDED.color) && !warm(measure::DEGRADED.color));
}

#[test]
fn numbers_rise_from_the_first_step_to_the_last() {
    assert_eq!(
        (Color::step(0, 3), Color::step(2, 3)),
        (Color::Step0, Color::Step7)
    );
    assert_eq!(Color::step(0, 1), Color::Step0);
    let mut all: Vec<String> = (0..8).map(|at| Color::step(at, 8).class()).collect();
    all.dedup();
    assert_eq!(all.len(), 8, "a colour for each line of a slide");
    assert!(Color::style_sheet().contains(".ink-Blue{color:light-dark(#0b4f9e,#4a90e2)}"));
}
