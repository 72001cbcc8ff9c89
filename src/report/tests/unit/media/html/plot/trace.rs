//! Tests of `media::html::plot::trace`.

use crate::unit::media::html::plot::tests::plot;
use media::chart::plot::Color;
use media::chart::plot::{Curve, CurveKind};
use media::html::plot::trace::*;

#[test]
fn a_line_breaks_where_nothing_was_measured() {
    let curve = Curve::new(
        "a",
        Color::Blue,
        CurveKind::Line,
        vec![0.0, 5.0, f64::NAN, 10.0],
    );
    let plot = plot(vec![curve]);
    let path = line(&plot, &plot.curves[0]);
    // Windows of a second on an axis of four: their middles are at 1/8, 3/8, 7/8.
    assert_eq!(path, "M500 1000h0L1500 500M3500 0h0");
}

#[test]
fn areas_are_stacked_steps() {
    let stack = |y: [f64; 2]| Curve::new("a", Color::Blue, CurveKind::Stack, y.to_vec());
    let plot = plot(vec![
        stack([1.0, 2.0]),
        stack([3.0, f64::NAN]),
        stack([1.0, 1.0]),
    ]);
    assert_eq!(below(&plot, 2), [4.0, 2.0]);
    let path = area(&plot, &plot.curves[0], &[5.0, 10.0], &[0.0, 0.0]);
    assert_eq!(path, "M0 500H1000V0H2000V1000H1000H0Z");
}
