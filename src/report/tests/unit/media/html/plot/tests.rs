//! Tests of `media::html::plot`.

use media::chart::plot::{Axis, Color, Curve, ValueFormat};
use media::chart::plot::{Band, CurveKind, Plot, Shade};
use media::html::plot::*;

pub(crate) fn plot(curves: Vec<Curve>) -> Plot {
    Plot {
        title: "Rates".into(),
        about: String::new(),
        group: "time",
        window: 1.0,
        x: Axis::linear(ValueFormat::Seconds, 0.0, 4.0),
        y: Axis::linear(ValueFormat::Rate, 0.0, 10.0),
        curves,
        bands: Vec::new(),
        rules: Vec::new(),
        lane: false,
    }
}

#[test]
fn names_are_escaped_in_the_chart_and_in_its_data() {
    let name = "</script><b onclick=\"x\">";
    let mut plot = plot(vec![Curve::new(
        name,
        Color::Blue,
        CurveKind::Line,
        vec![1.0],
    )]);
    plot.title = name.into();
    plot.bands = vec![Band {
        label: name.into(),
        from: 0.0,
        to: 1.0,
        what: Shade::Fault,
    }];
    let mut plots = Plots::default();
    let text = plots.draw(&plot).into_string() + &plots.data();
    assert!(
        !text.contains("<b ") && !text.contains("</script"),
        "{text}"
    );
}

#[test]
fn labels_of_bands_do_not_lie_on_each_other() {
    let mut plot = plot(Vec::new());
    let band = |label: &str, from: f64| Band {
        label: label.into(),
        from,
        to: from + 0.1,
        what: Shade::Fault,
    };
    plot.bands = vec![band("payment slow x8", 1.0), band("node a-1 crash", 1.1)];
    let rows = |plot: &Plot| labels(plot).iter().map(|label| label.3).collect::<Vec<_>>();
    // The first label moves up, since a line may lead down to its band.
    assert_eq!(rows(&plot), [Some(1), Some(0)]);
    // Spans without a name stay without one.
    plot.bands = vec![band("", 1.0), band("", 2.0)];
    assert!(labels(&plot).is_empty());
    // At the right edge, a label is to the left of its band.
    plot.bands = vec![band("payment slow x8", 3.95)];
    assert!(labels(&plot)[0].2 < 0.95);
}
