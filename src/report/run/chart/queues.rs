//! The backlog of message queues over time: how many messages wait, how old the oldest one is, when none was
//! acknowledged, and how long it took to drain the queue.

use super::graph::crossings;
use super::over_time::{self, per_window};
use crate::run::text::highlights::backlogs;
use media::chart::picture::Picture;
use media::chart::plot::{
    Axis, Band, Color, Curve, CurveKind, Plot, Shade, ValueFormat, highest, values,
};
use media::units::seconds;
use sorted::{Order, Ordered};
use std::cmp::Reverse;
use study::record::{QueueSeries, RunRecord, Series};

/// After this many windows without an acknowledgement, consumers count as stopped, not just slow.
const STILL: usize = 3;

/// The longest time in which messages waited and none was acknowledged.
pub fn standstill(queue: &QueueSeries, window: f64) -> Option<(f64, f64)> {
    let windows = queue.depth.iter().zip(&queue.acknowledged);
    let still = windows.map(|(depth, acknowledged)| *depth >= 1.0 && *acknowledged <= 0.0);
    let spans = crossings(&Vec::from_iter(still.map(f64::from)), 0.0, 0).into_iter();
    let (from, to) = spans.min_by_key(|(from, to)| Reverse(to - from))?;
    (to - from >= STILL).then_some((from as f64 * window, to as f64 * window))
}

/// `None` if no queue ever held a message.
pub(super) fn picture(record: &RunRecord) -> Option<Picture> {
    let series = &record.series;
    let mut queues = series.queues.values();
    if !queues.any(|queue| highest(&queue.depth) > 0.0) {
        return None;
    }
    let about = per_window("messages waiting and the age of the oldest,", record);
    let mut plots = vec![backlog(series).about(about)];
    plots.extend(oldest(series));
    let picture = over_time::column("queues", record, plots)?;
    let title = backlogs(record)
        .first()
        .map_or("Messages in queues".to_owned(), |(_, words)| {
            format!("The queue {}", words.replace('`', ""))
        });
    Some(Picture { title, ..picture })
}

/// Each queue with its colour. If there are more queues than colours, the largest get one, and are drawn on
/// top.
fn colored(series: &Series) -> Vec<(&str, &QueueSeries, Color)> {
    let mut all: Vec<(&String, &QueueSeries)> = series.queues.iter().collect();
    all.order_by(|a, b| highest(&b.1.depth).total_cmp(&highest(&a.1.depth)));
    let largest = all.iter().take(Color::OWN.len());
    let chosen = Vec::from_iter(largest.map(|queue| queue.0).ordered());
    let color = |name| Color::among(&chosen, name);
    let all = all.into_iter().rev();
    all.map(|(name, queue)| (name.as_str(), queue, color(name)))
        .collect()
}

/// The number of messages in each queue.
pub(crate) fn backlog(series: &Series) -> Plot {
    let kind = match series.queues.len() {
        1 => CurveKind::Area,
        _ => CurveKind::Line,
    };
    let curves = colored(series).into_iter();
    let curves =
        curves.map(|(name, queue, color)| Curve::new(name, color, kind, queue.depth.clone()));
    let plot = over_time::counts(series, "Backlog", "messages waiting", curves.collect());
    with_standstills(series, plot)
}

/// The age of the oldest message in each queue; `None` if it was not measured.
fn oldest(series: &Series) -> Option<Plot> {
    let known = colored(series).into_iter();
    let known = known.filter(|(_, queue, _)| !queue.oldest_s.is_empty());
    let curves = known.map(|(name, queue, color)| {
        Curve::new(name, color, CurveKind::Line, queue.oldest_s.clone())
    });
    let curves: Vec<Curve> = curves.collect();
    if curves.is_empty() {
        return None;
    }
    let y =
        Axis::from_zero(ValueFormat::Seconds, values(&curves)).named("age of the oldest message");
    let plot = over_time::plot(series, "Oldest message", y, curves);
    Some(with_standstills(series, plot))
}

/// Puts the spans without an acknowledgement before other bands: of two bands that begin at the same time, the
/// label of the first is nearer to the data.
fn with_standstills(series: &Series, mut plot: Plot) -> Plot {
    let bands = series.queues.iter().filter_map(|(name, queue)| {
        let (from, to) = standstill(queue, series.window_s)?;
        let label = format!("{name}: none acknowledged for {}", seconds(to - from));
        Some(Band::new(&label, [from, to], Shade::Standstill))
    });
    plot.bands.splice(0..0, bands);
    plot
}
