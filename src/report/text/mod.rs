//! The page that a run prints: the verdict first, then what explains it. It has only what is most important;
//! everything else is in the files.

mod columns;
mod components;
pub(crate) mod cures;
mod deployments;
mod exhausted;
pub(crate) mod explain;
pub(crate) mod orders;
mod replay;
mod timeline;
pub(crate) mod verdict;
mod workloads;

use crate::page::Page;
use crate::style::{Style, Tone};
use crate::units::{count, plural, seconds};
use study::record::{RunRecord, Violation, Withheld};

pub use cures::cure_files;
pub use explain::explanation;
pub use replay::replay;

/// If there are more broken invariants than this, the others are only counted.
const MAX_VIOLATIONS: usize = 5;

/// The page: verdict, why requests failed, workloads, time, services, transactions, troubled calls, discovery, and what
/// was run.
pub fn page(record: &RunRecord, style: &Style) -> String {
    page_in(record, None, style)
}

/// [`page`] for a run whose files are written to a folder, which is shown as a shell accepts it.
pub fn page_in(record: &RunRecord, folder: Option<&str>, style: &Style) -> String {
    Page::write(style, |page| {
        verdict::write(record, page);
        warnings(record, page);
        crate::assumptions::write(record.assumptions.as_ref(), page);
        explain::write(&study::explain::explain(record), folder, page);
        workloads::write(record, page);
        timeline::write(record, page);
        components::services(&record.services, page);
        exhausted::write(record, page);
        components::nodes(&record.nodes, page);
        components::stores(&record.stores, page);
        orders::write(record.orders.as_ref(), page);
        components::queues(&record.queues, page);
        components::queue_workloads(&record.queue_workloads, page);
        components::transactions(&record.transactions, page);
        components::groups(&record.groups, page);
        deployments::write(&record.deployments, page);
        components::calls(&record.calls, page);
        components::bulkheads(&record.calls, page);
        components::pools(&record.pools, page);
        components::discovery(&record.discovery, page);
        facts(record, page);
    })
}

/// The list of a run's files: the folder as it is to be shown, and their names. Names that differ only in their
/// ending are shown as one: `latency.{svg,png}`.
pub fn files(folder: &str, names: &[String], style: &Style) -> String {
    let mut endings: Vec<(&str, Vec<&str>)> = Vec::new();
    for name in names {
        let (stem, ending) = name.rsplit_once('.').unwrap_or((name, ""));
        match endings.iter_mut().find(|(known, _)| *known == stem) {
            Some((_, list)) => list.push(ending),
            None => endings.push((stem, vec![ending])),
        }
    }
    let shown: Vec<String> = endings
        .iter()
        .map(|(stem, list)| match list.as_slice() {
            [""] => (*stem).to_owned(),
            [ending] => format!("{stem}.{ending}"),
            several => format!("{stem}.{{{}}}", several.join(",")),
        })
        .collect();
    Page::write(style, |page| {
        page.blank();
        page.line(Tone::Heading, 0, "Files");
        // A path must stay usable for copying: it is neither wrapped nor shortened.
        page.line(Tone::Plain, 2, folder);
        page.paragraph(Tone::Faint, 4, &shown.join(" "));
    })
}

fn warnings(record: &RunRecord, page: &mut Page) {
    if let Some(reason) = &record.stopped {
        page.warning(&format!(
            "cut short: {reason}; the results below are partial"
        ));
    }
    let broken = &record.violations;
    for one in broken.iter().take(MAX_VIOLATIONS) {
        page.item(Tone::Bad, 0, &violation(one));
    }
    page.more(broken.len(), MAX_VIOLATIONS, "broken invariants");
    record.warnings.iter().for_each(|text| page.warning(text));
    for (name, workload) in &record.workloads {
        if workload.count("issued") == 0 {
            page.warning(&format!("{name} issued no request after the warm-up"));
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

fn facts(record: &RunRecord, page: &mut Page) {
    page.heading("Run");
    let times = plural(record.replications.into(), "replication");
    let warmup = if record.warmup_s > 0.0 {
        format!(" (warm-up {})", seconds(record.warmup_s))
    } else {
        String::new()
    };
    let text = format!(
        "{} · seed {} · {times} of {}{warmup} · {} events in {} · fingerprint {}",
        record.model,
        record.seed,
        seconds(record.simulated_s),
        count(record.events),
        seconds(record.wall_s),
        record.fingerprint,
    );
    page.paragraph(Tone::Plain, 2, &text);
    let text = match &record.within_run {
        _ if record.replications > 1 => {
            "± is half of the 95 % interval over replications; an objective is unclear when the \
             interval spans its target"
                .to_owned()
        }
        Some(within) => format!(
            "± is half of the 95 % interval within this run, from the means of {} batches of {}; figures without it \
             need --replications",
            within.batches,
            seconds(within.batch_s)
        ),
        None => return,
    };
    page.paragraph(Tone::Faint, 2, &text);
    let is_withheld = |why| {
        record
            .metrics
            .values()
            .any(|metric| metric.withheld == Some(why))
    };
    if is_withheld(Withheld::FewRequests) {
        page.paragraph(
            Tone::Faint,
            2,
            "a percentile has no ± if too few requests are above it",
        );
    }
    if is_withheld(Withheld::RareFault) {
        page.paragraph(
            Tone::Faint,
            2,
            "a figure has no ± if a fault that changes it struck too seldom",
        );
    }
}

#[cfg(test)]
mod tests;
