//! The page of traces in the terminal: for each request a headline, where its time went, and the
//! waterfall.

use super::bars::{TimeAxis, letter};
use super::rows::{Activity, Row, folded, rows};
use super::summary::{chosen_from, headline, ms, where_it_went};
use media::document::{Document, WIDE};
use media::page::Page;
use media::style::{Style, Tone};
use media::units::count;
use media::words::shorten::shorten;
use study::trace::record::{Chosen, Trace, Traces};
use unicode_width::UnicodeWidthStr;

/// The largest number of rows of a waterfall.
const MAX_ROWS: usize = 40;
const INDENT: usize = 2;
/// The largest width of labels, in percent of the page.
const LABEL_SHARE: usize = 40;

/// The page: how the requests were chosen, then each request.
pub fn trace_page(traces: &Traces, style: &Style) -> String {
    Document::write(|doc| write(traces, style, doc)).page(style)
}

/// What [`trace_page`] shows, as a document.
pub fn trace_document(traces: &Traces) -> Document {
    Document::write(|doc| write(traces, &WIDE, doc))
}

/// The style is for the waterfalls.
fn write(traces: &Traces, style: &Style, doc: &mut Document) {
    let title = format!(
        "{} · seed {}, replication {} · fingerprint {}",
        traces.model, traces.seed, traces.replication, traces.fingerprint
    );
    doc.title(&title);
    if let Some(stopped) = &traces.stopped {
        doc.warning(stopped);
    }
    for line in chosen_from(traces) {
        doc.paragraph(Tone::Plain, INDENT, &line);
    }
    if traces.traces.is_empty() {
        let none = "there is no request to show: none ended after warm-up, or none was requested";
        doc.paragraph(Tone::Warning, INDENT, none);
        return;
    }
    let (mut slowest, mut failed) = (0, 0);
    for trace in &traces.traces {
        let rank = match trace.chosen {
            Chosen::Slowest => &mut slowest,
            Chosen::Failed => &mut failed,
        };
        *rank += 1;
        doc.heading(&headline(trace, *rank));
        doc.paragraph(Tone::Plain, INDENT, &where_it_went(trace));
        doc.drawing(style, |page| waterfall(trace, page));
    }
    doc.gap();
    doc.drawing(style, |page| {
        for line in legend(traces, style) {
            page.line(Tone::Faint, INDENT, &line);
        }
    });
}

fn waterfall(trace: &Trace, page: &mut Page) {
    let (rows, style) = (rows(trace), &{ page.style });
    let (shown, hidden) = folded(&rows, MAX_ROWS);
    let most = |width: &dyn Fn(&Row) -> usize| shown.iter().map(|&row| width(&rows[row])).max();
    let room = style.columns() - INDENT;
    let labels = most(&|row| 2 * row.depth + row.label.width()).unwrap_or(0);
    let labels = labels.min(room * LABEL_SHARE / 100);
    let times = most(&|row| style.printable(&ms(row.to - row.from)).width()).unwrap_or(0);
    let ends = most(&|row| row.end.as_ref().map_or(0, |end| end.width() + 1)).unwrap_or(0);
    let ends = ends.min(room * 20 / 100);
    let axis = axis(trace, &rows, room - labels - 1 - times - ends - 1);
    let blank = " ".repeat(INDENT + labels + 1 + times + ends + 1);
    let marks = format!("{blank}{}", style.printable(&axis.labels()));
    page.line(Tone::Faint, 0, marks.trim_end());
    for &index in &shown {
        let row = &rows[index];
        let label = format!("{}{}", "  ".repeat(row.depth), row.label);
        let label = shorten(&label, labels, style);
        let time = style.printable(&ms(row.to - row.from));
        let end = shorten(
            row.end.as_deref().unwrap_or(""),
            ends.saturating_sub(1),
            style,
        );
        let tone = if row.failed { Tone::Bad } else { Tone::Plain };
        let bar = axis.bar((row.from, row.to, row.until), &row.activities, style);
        let mut line = " ".repeat(INDENT) + &label;
        line.push_str(&" ".repeat(labels - label.width() + 1 + times - time.width()));
        line.push_str(&time);
        if ends > 0 {
            line.push(' ');
            line.push_str(&style.paint(tone, &end));
            line.push_str(&" ".repeat(ends - 1 - end.width()));
        }
        line.push(' ');
        line.push_str(&style.printable(&bar));
        page.line(Tone::Plain, 0, line.trim_end());
        if let Some((_, number)) = hidden.iter().find(|(behind, _)| *behind == index) {
            // The note is indented like the first of the hidden rows, which follows this one.
            let depth = "  ".repeat(rows[index + 1].depth);
            let text =
                style.printable(&format!("{depth}… {} more, shorter", count(*number as u64)));
            page.line(Tone::Faint, INDENT, &text);
        }
    }
    if trace.dropped > 0 {
        let dropped = format!("… and {} spans that did not fit", count(trace.dropped));
        page.paragraph(Tone::Faint, INDENT, &dropped);
    }
}

/// The axis from the beginning of a request to its end. It is extended to the end of work that continues after
/// the request, unless that is much later.
fn axis(trace: &Trace, rows: &[Row], columns: usize) -> TimeAxis {
    let from = trace.start_ns;
    let answered = from + trace.latency_ns;
    let all = rows.iter().map(|row| row.until).max().unwrap_or(answered);
    let to = if trace.latency_ns == 0 {
        all
    } else {
        all.min(answered + trace.latency_ns / 2)
    };
    TimeAxis { from, to, columns }
}

/// The meaning of the characters that occur in the bars.
fn legend(traces: &Traces, style: &Style) -> Vec<String> {
    let all = [
        (Activity::Work, "work"),
        (Activity::Queue, "queue"),
        (Activity::Wait, "wait"),
        (Activity::Below, "waits for its calls"),
        (Activity::Network, "network"),
        (Activity::Rest, "held back by a policy"),
        (Activity::Wasted, "caller gave up"),
    ];
    let rows: Vec<Row> = traces.traces.iter().flat_map(rows).collect();
    let used = |activity: Activity| match activity {
        Activity::Below => true,
        Activity::Wasted => rows.iter().any(|row| row.until > row.to),
        _ => {
            let mut activities = rows.iter().flat_map(|row| &row.activities);
            activities.any(|(_, _, used)| *used == activity)
        }
    };
    let named = all.iter().filter(|(activity, _)| used(*activity));
    let named: Vec<String> = named
        .map(|(activity, name)| format!("{} {name}", letter(*activity, style)))
        .collect();
    // Lines are not broken within an entry.
    let mut lines: Vec<String> = Vec::new();
    for entry in named {
        match lines.last_mut() {
            Some(line) if line.width() + 3 + entry.width() <= style.columns() - INDENT => {
                line.push_str("   ");
                line.push_str(&entry);
            }
            _ => lines.push(entry),
        }
    }
    lines
}
