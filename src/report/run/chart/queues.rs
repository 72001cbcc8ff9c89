//! The backlog of message queues over time: how many messages wait, how old the oldest one is, when none was
//! acknowledged, and how long it took to drain the queue.

use super::graph::crossings;
use super::over_time::{self, per_window};
use crate::media::chart::picture::Picture;
use crate::media::chart::plot::{
    Axis, Band, Color, Curve, CurveKind, Plot, Shade, ValueFormat, highest, values,
};
use crate::units::{seconds, three_digits};
use itertools::Itertools;
use std::cmp::Reverse;
use study::record::{QueueSeries, RunRecord, Series};

/// A smaller backlog is part of normal operation.
const MIN_PEAK: f64 = 10.0;
/// A queue is drained when this share of its peak is left, or about as much as usual.
const DRAINED: f64 = 0.01;
/// After this many windows without an acknowledgement, consumers count as stopped, not just slow.
const STILL: usize = 3;

/// The largest backlog of a queue, and how it ended.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct PeakBacklog {
    /// The number of waiting messages, mean of a window.
    pub(crate) peak: f64,
    /// The time from the end of that window until it was drained; `None` if it was not.
    pub(crate) drained_after_s: Option<f64>,
    /// The longest time in which messages waited and none was acknowledged: start and end.
    pub(crate) still: Option<(f64, f64)>,
}

impl PeakBacklog {
    /// `None` if there was never a considerable backlog.
    pub(crate) fn of(queue: &QueueSeries, window: f64) -> Option<Self> {
        let peak = highest(&queue.depth);
        let at = queue.depth.iter().position(|depth| *depth == peak)?;
        if peak < MIN_PEAK || peak < 3.0 * usual(&queue.depth) {
            return None;
        }
        let left = (peak * DRAINED).max(2.0 * usual(&queue.depth)).max(1.0);
        let after = queue.depth[at..].iter().position(|depth| *depth <= left);
        Some(Self {
            peak,
            drained_after_s: after.map(|windows| (windows.max(2) - 1) as f64 * window),
            still: standstill(queue, window),
        })
    }

    /// `up to 60,000 messages waited, drained 9.5 min after the peak`.
    pub(crate) fn words(&self) -> String {
        let peak = three_digits(self.peak);
        match self.drained_after_s {
            Some(after) => format!(
                "up to {peak} messages waited, drained {} after the peak",
                seconds(after)
            ),
            None => format!("up to {peak} messages waited, not drained when the run ended"),
        }
    }
}

/// The usual depth of a queue: the 10th percentile over time, as an outage may take most of a run.
fn usual(depth: &[f64]) -> f64 {
    let mut sorted: Vec<f64> = depth.iter().copied().filter(|v| v.is_finite()).collect();
    sorted.sort_by(f64::total_cmp);
    sorted.get(sorted.len() / 10).copied().unwrap_or(0.0)
}

/// The longest time in which messages waited and none was acknowledged.
fn standstill(queue: &QueueSeries, window: f64) -> Option<(f64, f64)> {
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
    let title = match peak_backlogs(series).first() {
        Some((name, peak_backlog)) => format!("{name}: {}", peak_backlog.words()),
        None => "Messages in queues".to_owned(),
    };
    Some(Picture { title, ..picture })
}

/// Queues that had a backlog, the largest first.
pub(crate) fn peak_backlogs(series: &Series) -> Vec<(&str, PeakBacklog)> {
    let queues = series.queues.iter();
    let mut backlogs: Vec<(&str, PeakBacklog)> = queues
        .filter_map(|(name, queue)| Some((name.as_str(), PeakBacklog::of(queue, series.window_s)?)))
        .collect();
    backlogs.sort_by(|a, b| b.1.peak.total_cmp(&a.1.peak).then(a.0.cmp(b.0)));
    backlogs
}

/// Each queue with its colour. If there are more queues than colours, the largest get one, and are drawn on
/// top.
fn colored(series: &Series) -> Vec<(&str, &QueueSeries, Color)> {
    let mut all: Vec<(&String, &QueueSeries)> = series.queues.iter().collect();
    all.sort_by(|a, b| highest(&b.1.depth).total_cmp(&highest(&a.1.depth)));
    let largest = all.iter().take(Color::OWN.len());
    let chosen = Vec::from_iter(largest.map(|queue| queue.0).sorted());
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
    let backlogs = peak_backlogs(series).into_iter();
    let bands = backlogs.filter_map(|(name, backlog)| {
        let (from, to) = backlog.still?;
        let label = format!("{name}: none acknowledged for {}", seconds(to - from));
        Some(Band::new(&label, [from, to], Shade::Standstill))
    });
    plot.bands.splice(0..0, bands);
    plot
}

#[cfg(test)]
mod tests {
    use super::*;

    /// 100 messages a second arrive. None is consumed from 10 s to 20 s, then 200 a second until the queue is empty.
    fn outage() -> QueueSeries {
        let mut queue = QueueSeries::default();
        let mut depth = 0.0;
        for second in 0..40 {
            let acknowledged = match second {
                10..20 => 0.0,
                _ => f64::min(200.0, 100.0 + depth),
            };
            let before = depth;
            depth += 100.0 - acknowledged;
            queue.published.push(100.0);
            queue.acknowledged.push(acknowledged);
            queue.depth.push((before + depth) / 2.0);
        }
        queue
    }

    #[test]
    fn dead_consumers_and_the_time_to_drain_are_seen() {
        let peak_backlog = PeakBacklog::of(&outage(), 1.0).unwrap();
        // A backlog of 1000 messages shrinks by 100 a second: 10 s.
        assert_eq!(peak_backlog.still, Some((10.0, 20.0)));
        assert_eq!(
            (peak_backlog.peak, peak_backlog.drained_after_s),
            (950.0, Some(10.0))
        );
        let mut cut = outage();
        cut.depth.truncate(25);
        assert_eq!(PeakBacklog::of(&cut, 1.0).unwrap().drained_after_s, None);
        // Consumers that never work.
        let dead = QueueSeries {
            depth: (0..600).map(f64::from).collect(),
            acknowledged: vec![0.0; 600],
            ..QueueSeries::default()
        };
        assert_eq!(
            PeakBacklog::of(&dead, 1.0).unwrap().still,
            Some((1.0, 600.0))
        );
    }

    #[test]
    fn normal_traffic_is_no_backlog() {
        let queue = QueueSeries {
            depth: vec![18.0, 25.0, 21.0, 30.0],
            acknowledged: vec![9.0; 4],
            ..QueueSeries::default()
        };
        assert_eq!(PeakBacklog::of(&queue, 1.0), None);
        assert_eq!(PeakBacklog::of(&QueueSeries::default(), 1.0), None);
    }
}
