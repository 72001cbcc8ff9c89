//! Tests of `media::sparkline`.

use media::sparkline::*;
use media::style::Style;

#[test]
fn values_lie_between_bottom_and_top() {
    let style = Style::default();
    assert_eq!(line(&[0.0, 4.0, 8.0, f64::NAN], (0.0, 8.0), &style), "▁▄█ ");
    assert_eq!(line(&[0.9, 0.95, 1.0], (0.9, 1.0), &style), "▁▄█");
    assert_eq!(line(&[0.0, 0.0], (0.0, 0.0), &style), "▁▁");
    assert_eq!(line(&[f64::NAN], (0.0, f64::NAN), &style), " ");
    assert_eq!(line(&[], (0.0, 1.0), &style), "");
}

#[test]
fn windows_share_columns() {
    let series = [1.0, 3.0, f64::NAN, 5.0, f64::NAN, f64::NAN];
    assert_eq!(fold(&series, 3, f64::min)[..2], [1.0, 5.0]);
    assert_eq!(fold(&series, 3, f64::max)[..2], [3.0, 5.0]);
    assert!(fold(&series, 3, f64::min)[2].is_nan());
    assert!(fold(&series, 3, f64::max)[2].is_nan());
    assert_eq!(fold(&series, 80, f64::min).len(), 6);
}

#[test]
fn a_mark_covers_its_span() {
    let style = Style::default();
    assert_eq!(mark(2.0, 4.0, 10.0, 10, &style), "  ━━      ");
    assert_eq!(mark(2.0, 2.0, 10.0, 10, &style), "  ━       ");
    assert_eq!(mark(10.0, 10.0, 10.0, 10, &style), "         ━");
    assert_eq!(mark(0.0, 99.0, 10.0, 4, &style), "━━━━");
}
