//! A run over time in a few lines: load, availability and p99 of each workload, the backlog of each message
//! queue, concurrency limits that change, and where the faults were.

use crate::media::chart::round::availability_floor;
use crate::media::document::Document;
use crate::media::page::Page;
use crate::media::sparkline::{fold, line, mark};
use crate::run::availability;
use crate::style::{Style, Tone};
use crate::units::{amount, availability, clock, milliseconds, only_if, rate, seconds};
use crate::words::by_key;
use crate::words::shorten::shorten;
use study::record::{FaultSpan, MAX_FAULT_SPANS, RunRecord, WorkloadSeries};
use unicode_width::UnicodeWidthStr;

/// If there are more workloads than this, only the worst are shown; the files have all.
const MAX_WORKLOADS: usize = 5;
/// If there are more message queues than this, only those with the longest backlogs are shown; the files have
/// all.
const MAX_QUEUES: usize = 5;
/// If more concurrency limits change than this, the others are only in the files.
const MAX_LIMITS: usize = 5;
/// If there are more faults than this, the others are only counted.
const MAX_FAULTS: usize = 8;
/// The width of `    availability `.
const LABELS: usize = 17;
/// The width of `  99.5 … 100 %`, `  none succeeded`, and the beginning of a fault's label.
const RANGES: usize = 20;
/// With fewer columns than this, labels and ranges are on lines of their own, and sparklines use the whole
/// width.
const NARROW: usize = 60;

/// Where sparklines begin, and how long they are.
#[derive(Clone, Copy)]
struct Layout {
    left: usize,
    columns: usize,
    narrow: bool,
}

impl Layout {
    fn of(style: &Style, windows: usize) -> Self {
        let narrow = style.columns() < NARROW;
        let left = if narrow { 4 } else { LABELS };
        let right = if narrow { 0 } else { RANGES };
        Self {
            left,
            columns: (style.columns() - left - right).min(windows),
            narrow,
        }
    }

    /// A sparkline or a mark, with a label before it and a remark after it.
    fn row(self, label: &str, drawn: &str, remark: &str, page: &mut Page) {
        let (style, remark) = (page.style, page.style.printable(remark));
        if self.narrow {
            let words = format!("{label} {remark}");
            let words = shorten(words.trim_start(), style.columns() - 4, &style);
            page.line(Tone::Plain, 4, drawn);
            page.line(Tone::Faint, 4, &words);
        } else {
            let remark = style.paint(Tone::Faint, &remark);
            page.line(Tone::Plain, 4, &format!("{label:<13}{drawn}  {remark}"));
        }
    }

    /// A sparkline from 0 to the highest value.
    fn sparkline(self, label: &str, values: &[f64], format: fn(f64) -> String, page: &mut Page) {
        let (top, folded) = (highest(values), fold(values, self.columns, f64::max));
        let range = if top.is_finite() {
            format!("0 … {}", format(top))
        } else {
            "none succeeded".into()
        };
        self.row(label, &line(&folded, (0.0, top), &page.style), &range, page);
    }
}

pub(super) fn write(record: &RunRecord, style: &Style, doc: &mut Document) {
    let series = &record.series;
    let windows = series.workloads.values().map(|w| w.goodput.len()).max();
    let Some(windows) = windows.filter(|n| *n > 1 && series.window_s > 0.0) else {
        return;
    };
    doc.heading("Over time");
    doc.drawing(style, |page| draw(record, windows, page));
}

fn draw(record: &RunRecord, windows: usize, page: &mut Page) {
    let series = &record.series;
    let total = windows as f64 * series.window_s;
    let layout = Layout::of(&page.style, windows);
    let ruler = format!(
        "0 s {:>1$}",
        seconds(total),
        layout.columns.saturating_sub(4)
    );
    page.line(Tone::Faint, layout.left, &ruler);
    let mut names: Vec<&String> = series.workloads.keys().collect();
    // The worst first if not all can be shown; otherwise in their order.
    if names.len() > MAX_WORKLOADS {
        let share = |name: &String| {
            let workload = record.workloads.get(name);
            let mean = workload.and_then(|w| w.mean("availability"));
            mean.unwrap_or(f64::INFINITY)
        };
        names.sort_by(|a, b| share(a).total_cmp(&share(b)).then(a.cmp(b)));
    }
    for name in names.iter().take(MAX_WORKLOADS) {
        title(name, page);
        workload(&series.workloads[*name], layout, page);
    }
    queues(record, layout, page);
    limits(record, layout, page);
    faults(record, total, layout, page);
    page.more(names.len(), MAX_WORKLOADS, "in timeseries.csv");
}

fn title(name: &str, page: &mut Page) {
    let name = shorten(name, page.style.columns() - 4, &page.style);
    page.line(Tone::Plain, 2, &name);
}

/// The number of messages in each queue.
fn queues(record: &RunRecord, layout: Layout, page: &mut Page) {
    let queues = record.series.queues.iter();
    let mut longest: Vec<(f64, &String, &[f64])> = queues
        .map(|(name, series)| (highest(&series.depth), name, &*series.depth))
        .filter(|(longest, ..)| *longest > 0.0)
        .collect();
    longest.sort_by(|a, b| b.0.total_cmp(&a.0).then(a.1.cmp(b.1)));
    for (_, name, depth) in longest.into_iter().take(MAX_QUEUES) {
        title(&format!("queue {name}"), page);
        layout.sparkline("backlog", depth, amount, page);
    }
}

/// The concurrency limits that change.
fn limits(record: &RunRecord, layout: Layout, page: &mut Page) {
    let limits = record.series.limits.iter();
    let changing = limits.filter(|(_, series)| series.range().is_some());
    for (name, series) in changing.take(MAX_LIMITS) {
        title(&format!("concurrency limit of {name}"), page);
        layout.sparkline("limit", &series.limit, amount, page);
    }
}

fn highest(values: &[f64]) -> f64 {
    values.iter().copied().fold(f64::NAN, f64::max)
}

fn workload(series: &WorkloadSeries, layout: Layout, page: &mut Page) {
    layout.sparkline("load", &series.issued, rate, page);
    let shares = fold(&availability::by_window(series), layout.columns, f64::min);
    let lowest = shares.iter().copied().fold(f64::NAN, f64::min);
    let floor = availability_floor(lowest);
    let range = if lowest.is_finite() {
        availability(floor).replace('%', "… 100 %")
    } else {
        "none ended".into()
    };
    let drawn = line(&shares, (floor, 1.0), &page.style);
    layout.row("availability", &drawn, &range, page);
    // Unlike the table, the windows cannot count the requests that are still waiting.
    let name = if series.failed.contains_key(study::record::UNANSWERED) {
        "p99 completed"
    } else {
        "p99"
    };
    layout.sparkline(name, &series.p99_ms, milliseconds, page);
}

fn faults(record: &RunRecord, total: f64, layout: Layout, page: &mut Page) {
    let (series, style) = (&record.series, &{ page.style });
    let mark = |from, to| mark(from, to, total, layout.columns, style);
    if series.warmup_s > 0.0 {
        let marks = mark(0.0, series.warmup_s.min(total));
        layout.row("", &style.paint(Tone::Faint, &marks), "warm-up", page);
    }
    let faults = by_key(series.faults.iter().map(|span| (&span.label, span)));
    for (label, spans) in faults.iter().take(MAX_FAULTS) {
        let marks = spans.iter().map(|it| mark(it.from_s, it.to_s));
        let marks = marks.reduce(overlaid).unwrap_or_default();
        let label = style.printable(label);
        if spans.len() > 1 {
            // Its marks leave no room for so many words.
            let left = layout.left;
            page.line(Tone::Warning, left, marks.trim_end());
            page.paragraph(Tone::Plain, left, &recurring(spans, &series.faults));
        } else if layout.narrow {
            layout.row("", &style.paint(Tone::Warning, &marks), &label, page);
        } else {
            let line = beside(&marks, &label, style.columns() - layout.left, style);
            page.line(Tone::Plain, layout.left, &line);
        }
    }
    page.more(faults.len(), MAX_FAULTS, "faults");
}

fn overlaid(marks: String, more: String) -> String {
    let columns = marks.chars().zip(more.chars());
    columns.map(|(a, b)| if a == ' ' { b } else { a }).collect()
}

/// `db crash: 3 spells, 45 s in all`. Time in which spans overlap counts once.
fn recurring(spans: &[&FaultSpan], all: &[FaultSpan]) -> String {
    let mut spans = spans.to_vec();
    spans.sort_by(|a, b| a.from_s.total_cmp(&b.from_s));
    let (mut active, mut end) = (0.0, 0.0);
    for span in &spans {
        active += (span.to_s - span.from_s.max(end)).max(0.0);
        end = span.to_s.max(end);
    }
    let until = format!(" until {}; later ones are not recorded", clock(end.ceil()));
    let until = only_if(all.len() >= MAX_FAULT_SPANS, until);
    let (label, times) = (&spans[0].label, spans.len());
    format!(
        "{label}: {times} periods, {} in all{until}",
        seconds(active)
    )
}

/// A mark with its label. The label is at the end of the line if there is room, otherwise directly after or
/// before the mark. It is shortened only if it fits nowhere.
fn beside(marks: &str, label: &str, columns: usize, style: &Style) -> String {
    let mark = marks.trim();
    let before = marks.width() - marks.trim_start().width();
    let after = columns.saturating_sub(before + mark.width() + 2);
    let painted = style.paint(Tone::Warning, mark);
    let wide = label.width();
    if marks.width() + 2 + wide <= columns {
        let rest = " ".repeat(marks.width() - before - mark.width());
        return format!("{}{painted}{rest}  {label}", " ".repeat(before));
    }
    if wide > after && before > after + 2 {
        let label = shorten(label, before - 2, style);
        let free = " ".repeat(before - 2 - label.width());
        return format!("{free}{label}  {painted}");
    }
    let label = shorten(label, after, style);
    format!("{}{painted}  {label}", " ".repeat(before))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_label_is_shortened_only_where_there_is_no_room() {
        let style = Style::default();
        let line = |from: usize, label: &str| {
            let marks = format!("{}━━{}", " ".repeat(from), " ".repeat(40 - from - 2));
            beside(&marks, label, 60, &style)
        };
        let label = "provider crash, unnoticed";
        assert_eq!(
            line(30, "short"),
            format!("{}━━{}short", " ".repeat(30), " ".repeat(10))
        );
        assert_eq!(line(5, label), format!("     ━━  {label}"));
        assert_eq!(line(38, label), format!("{}{label}  ━━", " ".repeat(11)));
        let long = "x".repeat(80);
        for from in [0, 20, 38] {
            let line = line(from, &long);
            assert!(line.contains('…') && line.width() <= 60, "{line}");
        }
    }
}
