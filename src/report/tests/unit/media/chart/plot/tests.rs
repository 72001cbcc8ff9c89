//! Tests of `media::chart::plot`.

use media::chart::plot::color::Color;
use media::chart::plot::*;

#[test]
fn stacked_curves_add_up() {
    let stack = |y: [f64; 2]| Curve::new("a", Color::Blue, CurveKind::Stack, y.to_vec());
    let line = Curve::new("b", Color::Blue, CurveKind::Line, vec![9.0, 9.0]);
    let curves = [stack([1.0, 2.0]), line, stack([3.0, f64::NAN])];
    assert_eq!(stacked(&curves), [4.0, 2.0]);
    assert!(values(&curves).any(|value| value == 4.0));
}
