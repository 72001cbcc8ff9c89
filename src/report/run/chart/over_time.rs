//! Common parts of all charts over the time of a run: the axis and the shaded spans.

use media::chart::picture::{Body, Picture};
use media::chart::plot::{Axis, Band, Curve, CurveKind, Measure, Plot, Shade, ValueFormat, values};
use media::units::seconds;
use study::record::{FaultSpan, RunRecord, Series};

/// The group of charts over time, which are zoomed together.
const TIME: &str = "time";

/// A chart over the whole run.
pub(crate) fn plot(series: &Series, title: impl Into<String>, y: Axis, curves: Vec<Curve>) -> Plot {
    let x = axis(series);
    Plot {
        group: TIME,
        window: series.window_s,
        bands: bands(series),
        ..Plot::new(title, x, y, curves)
    }
}

/// A chart of counts from zero up, with the name of what is counted.
pub(super) fn counts(series: &Series, title: &str, what: &str, curves: Vec<Curve>) -> Plot {
    let y = Axis::from_zero(ValueFormat::Count, values(&curves)).named(what);
    plot(series, title, y, curves)
}

/// A low strip of one measure, on a fixed scale up to `most`.
pub(super) fn strip(series: &Series, what: Measure, values: &[f64], most: f64) -> Plot {
    let curves = vec![Curve::of(what, CurveKind::Area, values.to_vec())];
    let y = Axis::linear(what.format, 0.0, most);
    let mut strip = plot(series, what.name, y, curves);
    (strip.lane, strip.y.fixed) = (true, true);
    strip
}

/// The time of the whole run.
pub(super) fn axis(series: &Series) -> Axis {
    Axis::linear(ValueFormat::Clock, 0.0, total(series)).named("simulated time")
}

/// The number of windows that the run reached.
pub(crate) fn windows(series: &Series) -> usize {
    let workloads = series.workloads.values();
    let workloads = workloads.map(|w| w.issued.len().max(w.goodput.len()));
    let services = series.services.values().map(|s| s.arrivals.len());
    workloads.chain(services).max().unwrap_or(0)
}

/// Seconds from the start to the end of the last window; 1 if there are no windows.
pub(crate) fn total(series: &Series) -> f64 {
    let total = windows(series) as f64 * series.window_s;
    if total.is_finite() && total > 0.0 {
        total
    } else {
        1.0
    }
}

/// Spans for the warm-up, faults, changes and times without a leader.
pub(crate) fn bands(series: &Series) -> Vec<Band> {
    let warmup = Band::new("warm-up", [0.0, series.warmup_s], Shade::Warmup);
    let band = |span: &FaultSpan, what| Band::new(&span.label, [span.from_s, span.to_s], what);
    let faults = series.faults.iter().map(|span| band(span, Shade::Fault));
    let leaderless = series.leaderless.iter();
    let leaderless = leaderless.map(|span| band(span, Shade::Leaderless));
    let warmup = (series.warmup_s > 0.0).then_some(warmup).into_iter();
    warmup.chain(faults).chain(leaderless).collect()
}

/// A chart of plots above each other; the first one is the subject and gives the title.
pub(crate) fn column(name: &'static str, record: &RunRecord, plots: Vec<Plot>) -> Option<Picture> {
    let subject = plots.first()?;
    let (title, about) = (subject.title.clone(), subject.about.clone());
    Some(Picture::new(name, &title, &about, Body::Column(plots)).with_source(&record.model))
}

/// `p99 per window of 1 s · over 8 runs`.
pub(super) fn per_window(what: &str, record: &RunRecord) -> String {
    let replications = match record.replications {
        0 | 1 => String::new(),
        n => format!(" · over {n} runs"),
    };
    let window = seconds(record.series.window_s);
    format!("{what} per window of {window}{replications}")
        .trim_start()
        .to_owned()
}
