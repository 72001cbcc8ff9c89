//! A run over time in a few lines: load, availability and p99 of each workload, the backlog of each message
//! queue, concurrency limits that change, and where the faults were.

use super::highlights::backlogs;
use super::workloads::worst_first;
use crate::run::availability;
use media::chart::round::availability_floor;
use media::document::Document;
use media::page::Page;
use media::sparkline::{fold, line, mark};
use media::style::{Style, Tone};
use media::units::{
    amount, availability, clock, count, milliseconds, only_if, request_rate, seconds,
};
use media::words::by_key;
use sorted::Order;
use study::record::{FaultSpan, MAX_FAULT_SPANS, RunRecord, WorkloadSeries};
use unicode_width::UnicodeWidthStr;

/// The most workloads and queues of the verbose page, the worst first; the files have all.
const MAX_SUBJECTS: usize = 5;
/// If more concurrency limits change than this, the others are only in the files.
const MAX_LIMITS: usize = 5;
/// If there are more faults than this, the others are only counted.
const MAX_FAULTS: usize = 8;
const MAX_FAULTS_ON_A_SCREEN: usize = 3;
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
            page.line(Tone::Plain, 4, drawn);
            page.paragraph(Tone::Faint, 4, &format!("{label} {remark}"));
        } else {
            let remark = style.paint(Tone::Faint, &remark);
            page.line(Tone::Plain, 4, &format!("{label:<13}{drawn}  {remark}"));
        }
    }

    /// A sparkline from 0 to a `top`, or to the highest value.
    fn sparkline(
        self,
        label: &str,
        values: &[f64],
        top: Option<f64>,
        format: fn(f64) -> String,
        page: &mut Page,
    ) {
        let top = top.unwrap_or_else(|| values.iter().copied().fold(f64::NAN, f64::max));
        let folded = fold(values, self.columns, f64::max);
        let range = if top.is_finite() {
            format!("0 to {}", format(top))
        } else {
            "none succeeded".into()
        };
        self.row(label, &line(&folded, (0.0, top), &page.style), &range, page);
    }
}

/// Unless it `is_verbose`, only the worst workload and the longest queue.
pub(super) fn write(record: &RunRecord, is_verbose: bool, style: &Style, doc: &mut Document) {
    let series = &record.series;
    let windows = series.workloads.values().map(|w| w.goodput.len()).max();
    let Some(windows) = windows.filter(|n| *n > 1 && series.window_s > 0.0) else {
        return;
    };
    doc.gap();
    doc.drawing(style, |page| draw(record, windows, is_verbose, page));
}

fn draw(record: &RunRecord, windows: usize, is_verbose: bool, page: &mut Page) {
    let series = &record.series;
    let total = windows as f64 * series.window_s;
    let layout = Layout::of(&page.style, windows);
    let end = clock(total.min(record.simulated_s));
    page.line(
        Tone::Faint,
        layout.left,
        &format!("0:00 {end:>0$}", layout.columns.saturating_sub(5)),
    );
    let most = if is_verbose { MAX_SUBJECTS } else { 1 };
    let workloads = worst_first(record)
        .into_iter()
        .filter_map(|(name, _)| series.workloads.get_key_value(name));
    for (name, own) in workloads.take(most) {
        if series.workloads.len() + series.queues.len() > 1 {
            page.paragraph(Tone::Plain, 2, name);
        }
        if is_verbose {
            layout.sparkline("load", &own.issued, None, request_rate, page);
        }
        workload(own, layout, page);
    }
    let queues = backlogs(record)
        .into_iter()
        .filter_map(|(name, _)| series.queues.get_key_value(name));
    for (name, own) in queues.take(most) {
        page.paragraph(Tone::Plain, 2, name);
        // The means of windows are below the peak that the other lines name.
        let peak = record.queues[name].mean("depth.max");
        layout.sparkline(
            "backlog",
            &own.depth,
            peak,
            |peak| count(peak.round() as u64),
            page,
        );
    }
    let limits = series
        .limits
        .iter()
        .filter(|(_, own)| is_verbose && own.range().is_some());
    for (name, own) in limits.take(MAX_LIMITS) {
        page.paragraph(Tone::Plain, 2, &format!("concurrency limit of {name}"));
        layout.sparkline("limit", &own.limit, None, amount, page);
    }
    faults(
        record,
        total,
        layout,
        if is_verbose {
            MAX_FAULTS
        } else {
            MAX_FAULTS_ON_A_SCREEN
        },
        page,
    );
    if is_verbose {
        page.more(series.workloads.len(), most, "in timeseries.csv");
    }
}

fn workload(series: &WorkloadSeries, layout: Layout, page: &mut Page) {
    let shares = fold(&availability::by_window(series), layout.columns, f64::min);
    let lowest = shares.iter().copied().fold(f64::NAN, f64::min);
    let floor = availability_floor(lowest);
    let range = if lowest.is_finite() {
        availability(floor).replace('%', "to 100 %")
    } else {
        "none ended".into()
    };
    let drawn = line(&shares, (floor, 1.0), &page.style);
    layout.row("availability", &drawn, &range, page);
    // Unlike the table, the windows cannot count the requests that are still waiting.
    let name = if series.failed.contains_key(study::record::UNANSWERED) {
        "answered p99"
    } else {
        "p99"
    };
    layout.sparkline(name, &series.p99_ms, None, milliseconds, page);
}

fn faults(record: &RunRecord, total: f64, layout: Layout, most: usize, page: &mut Page) {
    let (series, style) = (&record.series, page.style);
    let faults = by_key(series.faults.iter().map(|span| (&span.label, span)));
    for (label, spans) in faults.iter().take(most) {
        let marks = spans
            .iter()
            .map(|span| mark(span.from_s, span.to_s, total, layout.columns, &style));
        let marks = marks.reduce(overlaid).unwrap_or_default();
        let label = if spans.len() > 1 {
            recurring(spans, &series.faults)
        } else {
            (*label).clone()
        };
        let (marks, label) = (marks.trim_end(), style.printable(&label));
        let painted = style.paint(Tone::Warning, marks);
        if layout.left + marks.width() + 1 + label.width() <= style.columns() {
            page.line(Tone::Plain, layout.left, &format!("{painted} {label}"));
        } else {
            page.line(Tone::Plain, layout.left, &painted);
            page.paragraph(Tone::Plain, layout.left, &label);
        }
    }
    page.more(faults.len(), most, "faults");
}

fn overlaid(marks: String, more: String) -> String {
    let columns = marks.chars().zip(more.chars());
    columns.map(|(a, b)| if a == ' ' { b } else { a }).collect()
}

/// `db crash: 3 spells, 45 s in all`. Time in which spans overlap counts once.
fn recurring(spans: &[&FaultSpan], all: &[FaultSpan]) -> String {
    let mut spans = spans.to_vec();
    spans.order_by(|a, b| a.from_s.total_cmp(&b.from_s));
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
