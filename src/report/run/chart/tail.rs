//! The tail of the latency, in two charts of the same values with logarithmic axes, on which the slowest
//! thousandth has as much room as the fastest nine tenths. A bend in the curve usually has a cause of its own.

use super::over_time;
use super::workloads::{ColoredWorkload, colored_workloads, remark, title_suffix};
use media::chart::picture::Picture;
use media::chart::plot::axis::plottable;
use media::chart::plot::{Axis, Color, Curve, CurveKind, Plot, Rule, ValueFormat, places, values};
use media::units::three_digits;
use study::record::{ObjectiveRecord, RunRecord};
use study::{Figure, MetricKey, Statistic};

/// Smaller shares are not drawn.
const MIN_SHARE: f64 = 1e-5;

/// The share of answers that were slower than a latency.
pub(super) fn ccdf(record: &RunRecord) -> Option<Picture> {
    let workloads = colored_workloads(record);
    let curves = curves(record, &workloads, |latency, share| (latency, share));
    let x = Axis::of_latencies(places(&curves));
    let decades = decades(values(&curves));
    let marks = (0..=decades).map(|decade| {
        let share = 10f64.powi(-decade);
        let percent = format!("{} %", three_digits(share * 100.0));
        let text = match decade {
            0 => percent,
            _ => format!("{} · {percent}", ValueFormat::Quantile.text(1.0 / share)),
        };
        (share, text)
    });
    let y = Axis::log(ValueFormat::Share, 10f64.powi(-decades), 1.0)
        .named("share of responses that were slower, log scale")
        .marked(marks.collect());
    let (what, remark) = (counted(record), remark(&workloads));
    let about = format!("share of {what} slower than a latency, after the warm-up{remark}");
    let title = format!("Latency tail {}", title_suffix(&workloads));
    let plot = Plot::new(title, x, y, curves).about(about);
    over_time::column("ccdf", record, vec![plot])
}

/// Latency by percentile, in the form that is usual for HDR histograms.
pub(super) fn percentiles(record: &RunRecord) -> Option<Picture> {
    let plot = by_percentile(record, &colored_workloads(record));
    over_time::column("percentiles", record, vec![plot])
}

/// Latency by percentile, where each further nine takes the same space: the x value is 1 for all answers, 10
/// for the slowest tenth, 100 for the slowest hundredth.
pub fn by_percentile(record: &RunRecord, workloads: &[ColoredWorkload<'_>]) -> Plot {
    let curves = curves(record, workloads, |latency, share| (1.0 / share, latency));
    let decades = decades(places(&curves).map(|rank| 1.0 / rank));
    let ranks = std::iter::once(2.0).chain((1..=decades).map(|nines| 10f64.powi(nines)));
    let marks = ranks.map(|rank| (rank, ValueFormat::Quantile.text(rank)));
    let x = Axis::log(ValueFormat::Quantile, 1.0, 10f64.powi(decades))
        .named("percentile, log scale")
        .marked(marks.collect());
    let y = Axis::of_latencies(values(&curves));
    let title = format!("Latency by percentile {}", title_suffix(workloads));
    let (what, remark) = (counted(record), remark(workloads));
    Plot::new(title, x, y, curves).about(format!("of all {what} after the warm-up{remark}"))
}

/// What the distribution is of.
fn counted(record: &RunRecord) -> &'static str {
    let mut workloads = record.workloads.values();
    if workloads.any(|w| w.count("unanswered") > 0) {
        "successes, and of unanswered requests by their age,"
    } else {
        "successes"
    }
}

/// The power of ten down to which the shares reach.
fn decades(shares: impl Iterator<Item = f64>) -> i32 {
    let least = shares
        .filter(|s| *s > 0.0)
        .fold(1e-2, f64::min)
        .max(MIN_SHARE);
    (-least.log10() - 1e-9).ceil() as i32
}

/// A curve for each workload, and a cross for each objective; `place` converts a latency and the share of
/// slower answers to a point.
fn curves(
    record: &RunRecord,
    workloads: &[ColoredWorkload<'_>],
    place: impl Fn(f64, f64) -> (f64, f64),
) -> Vec<Curve> {
    let curve = |name: &str, color, kind, points: Vec<(f64, f64)>| {
        let points = points
            .into_iter()
            .map(|(latency, share)| place(latency, share));
        let (x, y) = points.unzip();
        Curve::new(name, color, kind, y).at(x)
    };
    let lines = workloads.iter();
    let lines = lines.map(|a| curve(a.name, a.color, CurveKind::Line, tail(&a.series.ccdf)));
    let of_them = |o: &&ObjectiveRecord| workloads.iter().any(|colored| colored.name == o.workload);
    let objectives = record.slo.iter().filter(of_them).filter_map(objective);
    let mut curves: Vec<Curve> = lines.collect();
    for (name, latency, share) in objectives {
        if !curves.iter().any(|known| known.name == name) {
            let point = vec![(latency, share)];
            curves.push(curve(&name, Color::Black, CurveKind::Cross, point));
        }
    }
    curves
}

/// What an objective allows: the latency, and the share of answers that may be slower.
fn objective(objective: &ObjectiveRecord) -> Option<(String, f64, f64)> {
    let Figure::Latency(Statistic::Quantile(quantile)) = MetricKey::from(objective).figure else {
        return None;
    };
    let target = objective.target;
    let name = Rule::of(&objective.objective, target).label;
    // Rounded, as 1 - 0.999 is not exactly 0.001.
    let share = ((1.0 - quantile.probability()) * 1e9).round() / 1e9;
    (target.is_finite() && target > 0.0 && share > 0.0).then_some((name, target, share))
}

/// Latencies with the share of slower answers, down to [`MIN_SHARE`]. The slowest answer is left out: its share is
/// 0, which a log axis cannot show.
pub fn tail(ccdf: &[(f64, f64)]) -> Vec<(f64, f64)> {
    let known = ccdf.iter().copied();
    let known = known.filter(|(ms, share)| ms.is_finite() && *ms > 0.0 && *share >= MIN_SHARE);
    let known = known.map(|(ms, share)| (plottable(ms), share.min(1.0)));
    let mut tail: Vec<(f64, f64)> = known.collect();
    if let Some((fastest, share)) = tail.first().copied()
        && share < 1.0
    {
        tail.insert(0, (fastest, 1.0));
    }
    tail
}
