use media::chart::Picture;
use media::chart::plot::{Axis, Color, Curve, CurveKind, Pattern, ValueFormat};
use media::chart::slide::frame::Frame;
use media::chart::slide::labels::Area;
use media::chart::slide::sheet::{Sheet, stroke};
use media::chart::slide::theme::{HEIGHT, TEXT, WIDTH};
use paint::canvas::{Canvas, Label};

/// The text on the slide of a chart, after checking that all of it is on the sheet and none lies on other text.
pub(crate) fn labels(picture: &Picture, alarm: &str) -> Vec<Label> {
    apart(picture.name, &media::chart::slide::canvas(picture, alarm))
}

/// The same for any slide.
pub(crate) fn apart(name: &str, canvas: &Canvas) -> Vec<Label> {
    let labels = canvas.labels().to_vec();
    let overlap = |a: (f64, f64), b: (f64, f64)| a.0 < b.1 && b.0 < a.1;
    for (at, label) in labels.iter().enumerate() {
        let (across, down) = (label.across, label.down);
        let is_inside = across.0 >= 0.0 && across.1 <= WIDTH && down.0 >= 0.0 && down.1 <= HEIGHT;
        assert!(is_inside, "{name}: {label:?} leaves the sheet");
        assert!(!label.text.contains("NaN"), "{name}: {label:?}");
        for other in &labels[..at] {
            // Neighbours in a line are at least a space apart.
            let collides = overlap((across.0 - 5.0, across.1 + 5.0), other.across)
                && overlap(down, other.down);
            assert!(!collides, "{name}: {label:?} lies on {other:?}");
        }
    }
    labels
}

/// Whether the slide of a chart has this line of text.
pub(crate) fn says(picture: &Picture, text: &str) -> bool {
    labels(picture, "").iter().any(|label| label.text == text)
}

fn frame<'a>(sheet: &Sheet<'a>) -> Frame<'a> {
    let x = Axis::linear(ValueFormat::Count, 0.0, 10.0);
    let y = Axis::log(ValueFormat::Count, 1.0, 100.0);
    let place = Area {
        left: 100.0,
        top: 200.0,
        right: 1100.0,
        bottom: 600.0,
    };
    Frame::new(sheet, &x, &y, place)
}

#[test]
fn values_are_placed_within_a_quarter_of_a_pixel_and_stay_inside() {
    let mut canvas = Canvas::default();
    let frame = frame(&Sheet::on(&mut canvas));
    for (values, (x, y)) in [
        ((0.0, 1.0), (100.0, 600.0)),
        ((2.5, 10.0), (350.0, 400.0)),
        ((0.005, 100.0), (100.5, 200.0)),
        ((f64::INFINITY, 0.0), (1100.0, 600.0)),
        ((-1.0, f64::MAX), (100.0, 200.0)),
    ] {
        let at = frame.at(values);
        assert!(
            (at.0 - x).abs() <= 0.25 && (at.1 - y).abs() <= 0.25,
            "{values:?} at {at:?}"
        );
    }
}

#[test]
fn a_line_with_markers_leaves_the_dashes_to_the_slo() {
    let dashes = |points: usize| {
        let mut curve = Curve::new("a", Color::Blue, CurveKind::Line, vec![1.0; points]);
        curve.pattern = Some(Pattern(1));
        media::chart::slide::curves::dashes(&curve.at(vec![0.0; points]))
    };
    assert_eq!([dashes(4), dashes(100)], [None, Pattern(1).dashes()]);
}

/// So every test that draws a chart notices a place that is not a number.
#[test]
fn nothing_is_drawn_at_nan() {
    let fails = |draw: fn(&Sheet<'_>)| {
        std::panic::catch_unwind(|| draw(&Sheet::on(&mut Canvas::default()))).is_err()
    };
    assert!(fails(
        |sheet| sheet.line([(0.0, 0.0), (f64::NAN, 1.0)], stroke(TEXT, 1.0))
    ));
    assert!(fails(
        |sheet| frame(sheet).dashes(vec![(0.0, 1.0), (1.0, f64::NAN)], stroke(TEXT, 1.0))
    ));
    assert!(!fails(
        |sheet| frame(sheet).dashes(vec![(0.0, 1.0), (1.0, 2.0)], stroke(TEXT, 1.0))
    ));
}
