//! The page that a run prints: the verdict first, then what explains it. It has only what is most important;
//! everything else is in the files.

mod cascade;
mod columns;
mod components;
mod deployments;
mod exhausted;
pub(crate) mod orders;
mod replay;
mod timeline;
pub(crate) mod verdict;
mod workloads;

use crate::media::document::{Document, WIDE};
use crate::media::page::Page;
use crate::style::{Style, Tone};
use crate::units::{count, only_if, plural, seconds};
use crate::words::by_key;
use itertools::Itertools;
use study::record::{RunRecord, Violation, Withheld};

/// Whether a delay in a queue is that of a lost message.
fn is_delay_of_lost(queue: &study::record::Entry, delay: Option<f64>) -> bool {
    delay > queue.mean("time_ms.max")
        && ["dead_lettered", "dropped", "expired"]
            .iter()
            .any(|key| queue.count(key) > 0)
}

pub use replay::{replay, replay_document};

/// If there are more broken invariants than this, the others are only counted.
const MAX_VIOLATIONS: usize = 5;

/// The page: verdict, why requests failed, workloads, time, services, transactions, troubled calls, discovery, and what
/// was run.
pub fn page(record: &RunRecord, style: &Style) -> String {
    page_in(record, None, style)
}

/// [`page`] for a run whose files are written to a folder, which is shown as a shell accepts it.
pub fn page_in(record: &RunRecord, folder: Option<&str>, style: &Style) -> String {
    layout(record, folder, style).page(style)
}

/// What [`page`] shows, as a document.
pub fn document(record: &RunRecord) -> Document {
    document_in(record, None)
}

/// What [`page_in`] shows, as a document.
pub fn document_in(record: &RunRecord, folder: Option<&str>) -> Document {
    layout(record, folder, &WIDE)
}

/// The style is for the sparklines, and for the length of names in the verdict.
fn layout(record: &RunRecord, folder: Option<&str>, style: &Style) -> Document {
    Document::write(|doc| {
        verdict::write(record, style, doc);
        warnings(record, doc);
        crate::sections::assumptions::write(record.assumptions.as_ref(), doc);
        crate::explain::details::write(record, folder, doc);
        workloads::write(record, doc);
        timeline::write(record, style, doc);
        cascade::write(record, doc);
        components::services(&record.services, doc);
        exhausted::write(record, doc);
        components::nodes(&record.nodes, doc);
        components::stores(&record.stores, doc);
        orders::write(record.orders.as_ref(), doc);
        components::queues(&record.queues, doc);
        components::queue_workloads(&record.queue_workloads, doc);
        components::transactions(&record.transactions, doc);
        components::groups(&record.groups, doc);
        deployments::write_instances(&record.services, doc);
        deployments::write(&record.deployments, doc);
        components::calls(&record.calls, doc);
        components::bulkheads(&record.calls, doc);
        components::pools(&record.pools, doc);
        components::discovery(&record.discovery, doc);
        facts(record, doc);
    })
}

/// The list of a run's files: the folder as it is to be shown, and their names. Names that differ only in their
/// ending are shown as one: `latency.{svg,png}`. Beside a deck, its slides and the steps of its plan are shown as patterns.
pub fn files(folder: &str, names: &[String], style: &Style) -> String {
    let parts = names
        .iter()
        .map(|it| it.rsplit_once('.').unwrap_or((it, "")));
    let has_deck = parts.clone().any(|(_, ending)| ending == "pptx");
    let parts = parts.map(|(stem, ending)| match ending {
        "svg" | "png" if has_deck => ("*", ending),
        _ if has_deck && stem.starts_with("plan-") => ("plan-*", ending),
        _ => (stem, ending),
    });
    let stems = by_key(parts.unique()).into_iter();
    let mut shown = stems.map(|(stem, endings)| match &endings[..] {
        [""] => stem.to_owned(),
        [ending] => format!("{stem}.{ending}"),
        several => format!("{stem}.{{{}}}", several.join(",")),
    });
    Page::write(style, |page| {
        page.blank();
        page.line(Tone::Heading, 0, "Files");
        // A path must stay usable for copying: it is neither wrapped nor shortened.
        page.line(Tone::Plain, 2, folder);
        page.paragraph(Tone::Faint, 4, &shown.join(" "));
    })
}

fn warnings(record: &RunRecord, doc: &mut Document) {
    if let Some(reason) = &record.stopped {
        doc.warning(&format!(
            "cut short: {reason}; the results below are partial"
        ));
    }
    let broken = &record.violations;
    for one in broken.iter().take(MAX_VIOLATIONS) {
        doc.item(Tone::Bad, 0, &violation(one));
    }
    doc.more(broken.len(), MAX_VIOLATIONS, "broken invariants");
    record.warnings.iter().for_each(|text| doc.warning(text));
    for (name, workload) in &record.workloads {
        if workload.count("issued") == 0 {
            doc.warning(&format!("{name} issued no request in the measured time"));
        }
    }
}

pub(crate) fn violation(violation: &Violation) -> String {
    format!(
        "✗ broken invariant ({}): {} (at {}, replication {}, event {})",
        violation.checker,
        violation.what,
        seconds(violation.at_s),
        violation.replication,
        count(violation.event),
    )
}

fn facts(record: &RunRecord, doc: &mut Document) {
    doc.heading("Run");
    let times = plural(record.replications.into(), "replication");
    let warmup = format!(" (warm-up {})", seconds(record.warmup_s));
    let warmup = only_if(record.warmup_s > 0.0, warmup);
    let text = format!(
        "{} · seed {} · {times} of {}{warmup} · {} events in {} · fingerprint {}",
        record.model,
        record.seed,
        seconds(record.simulated_s),
        count(record.events),
        seconds(record.wall_s),
        record.fingerprint,
    );
    doc.paragraph(Tone::Plain, 2, &text);
    let text = match &record.within_run {
        _ if record.replications > 1 => {
            "counts are summed over replications, and peaks are averaged; intervals have 95 % confidence; an SLO is \
             unclear when its interval includes its target"
                .to_owned()
        }
        Some(within) => format!(
            "the 95 % intervals are within this run, from the means of {} batches of {}; metrics without one \
             need --replications",
            within.batches,
            seconds(within.batch_s)
        ),
        None => return,
    };
    doc.paragraph(Tone::Faint, 2, &text);
    let is_withheld = |why| record.metrics.values().any(|it| it.withheld == Some(why));
    if is_withheld(Withheld::FewRequests) {
        let text = "a percentile has no interval if too few requests are above it";
        doc.paragraph(Tone::Faint, 2, text);
    }
    if is_withheld(Withheld::RareFault) {
        let text = "a metric has no interval if a fault that affects it occurred too rarely";
        doc.paragraph(Tone::Faint, 2, text);
    }
}

#[cfg(test)]
mod tests;
