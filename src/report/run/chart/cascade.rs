//! How a failure spread: the spans in which more than a twentieth of the calls to each service failed. Users
//! are at the top, the services that they call below; an arrow shows that a callee failed before its caller. A service that
//! is down behind a fallback has another colour, as its calls do not fail.

use super::graph::{Graph, Part, crossings};
use super::over_time::{self, per_window, total};
use itertools::{Itertools, chain};
use media::chart::picture::{Body, Group, Picture, Strips};
use media::chart::plot::{Axis, Curve, CurveKind, FAILING, Plot, highest, measure};
use media::units::{joined, only_if, seconds};
use sorted::{Order, Ordered};
use study::falls_short;
use study::record::{RunRecord, Series};

/// More strips would be too low for their scale.
pub const MAX_ROWS: usize = 8;

/// A service or workload that failed.
pub struct Row<'a> {
    /// Its index in the graph.
    pub part: usize,
    pub name: &'a str,
    pub failing: &'a [f64],
    /// The spans in which it failed, as window numbers.
    pub spans: Vec<(usize, usize)>,
    masked: &'a [f64],
}

/// `None` if no service or workload exceeded the threshold.
pub(super) fn picture(record: &RunRecord) -> Option<Picture> {
    let graph = Graph::of(record);
    let mut rows = rows(&graph, &record.series);
    // If several failed first in the same window, the deepest callee is taken.
    let failed = rows.iter().filter(|row| !row.spans.is_empty());
    let order = |row: &&Row<'_>| (row.spans[0].0, usize::MAX - graph.parts[row.part].depth);
    let first = failed.clone().min_by_key(order).or(rows.first())?;
    let title = match failed.count() {
        0 => format!("Outage of {} over time", first.name),
        1 => format!("Failure of {} over time", first.name),
        _ => format!("How failures spread: {} first", first.name),
    };
    let (series, first) = (&record.series, first.part);
    let left_out = keep_worst(&graph, &mut rows, first);
    let began = |row: usize| (row, rows[row].spans[0].0 as f64 * series.window_s);
    let arrows = arrows(&graph, &rows).into_iter();
    let arrows = Vec::from_iter(arrows.map(|(callee, caller)| [callee, caller].map(began)));
    let x = around(&rows, series);
    let groups = rows.iter().map(|row| Group {
        name: row.name.to_owned(),
        is_quiet: false,
        strips: vec![row.strip(series, &x)],
    });
    let (groups, window) = (groups.collect(), per_window("", record));
    let has_masked = rows.iter().any(|row| highest(row.masked) > 0.0);
    let about = if has_masked {
        format!("failed calls {window} · blue: down, with fallback")
    } else {
        format!("failed calls, where over 5 % and more than usual · {window}")
    };
    let about = about + &only_if(left_out > 0, format!(" · {left_out} more, less affected"));
    let body = Body::Strips(Strips { groups, arrows });
    Some(Picture::new("cascade", &title, &about, body).with_source(&record.model))
}

/// Keeps the part that failed `first`, and those with the most calls that fail or get a fallback. Returns the number of the others.
pub fn keep_worst(graph: &Graph<'_>, rows: &mut Vec<Row<'_>>, first: usize) -> usize {
    let weights = rows.iter().map(|row| {
        let ended = &graph.parts[row.part].ended;
        let harmed = chain(row.failing.iter().zip(ended), row.masked.iter().zip(ended));
        let calls = harmed
            .map(|(share, ended)| share * ended)
            .filter(|calls| calls.is_finite());
        (row.part, calls.sum::<f64>() as u64)
    });
    let worst = weights.k_largest_by_key(MAX_ROWS, |(part, calls)| (*part == first, *calls));
    let (worst, all) = (Vec::from_iter(worst.map(|(part, _)| part)), rows.len());
    rows.retain(|row| worst.contains(&row.part));
    all - rows.len()
}

impl Row<'_> {
    /// The share that failed, and for how long that was above the threshold: `29 s · up to 87 %`.
    fn strip(&self, series: &Series, x: &Axis) -> Plot {
        let windows: usize = self.spans.iter().map(|(from, to)| to - from).sum();
        let time = |windows: usize| windows as f64 * series.window_s;
        let mut plot = over_time::strip(series, measure::CALLS_FAILING, self.failing, 1.0);
        // Its time axis differs from that of the other charts.
        (plot.group, plot.x) = ("cascade", x.clone());
        let (length, peak) = (seconds(time(windows)), highest(self.failing) * 100.0);
        let failed = only_if(windows > 0, format!("{length} · up to {peak:.0} %"));
        let down = self.masked.iter().filter(|masked| **masked > 0.0).count();
        if down > 0 {
            let curve = Curve::of(measure::MASKED, CurveKind::Area, self.masked.to_vec());
            plot.curves.insert(0, curve);
        }
        let down = only_if(down > 0, format!("{} down", seconds(time(down))));
        plot.about(joined(&[failed, down], " · "))
    }

    /// The spans in which it failed, then those in which it was down behind a fallback.
    pub fn outages(&self) -> impl Iterator<Item = (usize, usize)> {
        chain(self.spans.clone(), crossings(self.masked, 0.0, 0))
    }
}

/// The time from shortly before the first failure until shortly after the last recovery. The order of the
/// failures is visible only at this scale.
fn around(rows: &[Row<'_>], series: &Series) -> Axis {
    let spans = || rows.iter().flat_map(Row::outages);
    let from = spans().map(|span| span.0).min().unwrap_or(0) as f64 * series.window_s;
    let to = spans().map(|span| span.1).max().unwrap_or(1) as f64 * series.window_s;
    let padding = ((to - from) * 0.25).max(2.0 * series.window_s);
    Axis {
        low: (from - padding).max(0.0),
        high: (to + padding).min(total(series)).max(from + padding),
        ..over_time::axis(series)
    }
}

/// Workloads first, then by depth in the call graph, then by the time of their failure.
pub fn rows<'a>(graph: &'a Graph<'_>, series: &Series) -> Vec<Row<'a>> {
    let first_fault_s = series
        .faults
        .iter()
        .map(|fault| fault.from_s)
        .reduce(f64::min);
    let before = (first_fault_s.unwrap_or(0.0) / series.window_s) as usize;
    let parts = graph
        .parts
        .iter()
        .enumerate()
        .filter(|(_, part)| !part.is_shielded);
    let parts = parts.map(|(number, part)| Row {
        part: number,
        name: part.name,
        failing: &part.failing,
        masked: &part.masked,
        spans: crossings(
            &beyond_noise(part, before),
            FAILING,
            (part.failing.len() / 100).max(2),
        ),
    });
    let mut rows: Vec<Row<'a>> = parts.filter(|row| row.outages().next().is_some()).collect();
    rows.order_by_key(|row| (graph.parts[row.part].depth, row.outages().min()));
    rows
}

/// The failed shares of a part; 0 where chance explains them, given the share of so many windows `before` the first fault.
fn beyond_noise(part: &Part<'_>, before: usize) -> Vec<f64> {
    let windows = || part.failing.iter().zip(&part.ended);
    let known = windows()
        .take(before)
        .filter(|(share, _)| share.is_finite());
    let (failed, all) = known.fold((0.0, 0.0), |(failed, all), (share, ended)| {
        (failed + share * ended, all + ended)
    });
    let usual = if all > 0.0 { failed / all } else { 0.0 };
    Vec::from_iter(windows().map(|(share, ended)| {
        if falls_short((1.0 - share) * ended, *ended, 1.0 - usual) {
            *share
        } else {
            0.0
        }
    }))
}

/// Pairs of rows, callee and caller, in which the callee was failing when its caller began to fail.
pub fn arrows(graph: &Graph<'_>, rows: &[Row<'_>]) -> Vec<(usize, usize)> {
    let row = |part: usize| rows.iter().position(|row| row.part == part);
    let arrows = graph.calls.iter().filter_map(|(from, to)| {
        let (caller, callee) = (row(*from)?, row(*to)?);
        let &(began, _) = rows[caller].spans.first()?;
        let &(first, last) = rows[callee].spans.first()?;
        (first <= began && began <= last && caller != callee).then_some((callee, caller))
    });
    arrows.ordered().dedup().collect()
}
