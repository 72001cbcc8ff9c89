//! The page that a run prints. Its answer fits one screen; the verbose page, which is also its Markdown, adds all tables.

mod columns;
pub mod components;
pub mod deployments;
pub(crate) mod highlights;
pub mod orders;
pub mod replay;
mod timeline;
pub(crate) mod verdict;
mod workloads;

use crate::explain::diagnosis::{StoryRoom, other_problems, write_stories};
use crate::sections::assumptions;
use itertools::Itertools;
use media::document::{Document, Role, WIDE};
use media::page::Page;
use media::style::{Style, Tone};
use media::units::{count, plural, seconds};
use media::words::doubts::by_kind;
use media::words::{by_key, capital};
use study::explain::Explanation;
use study::record::{Entry, RunRecord, Violation, Withheld};
use study::{Diagnosis, explain_and_diagnose, kept_flags};

/// Whether a delay in a queue is that of a lost message.
fn is_delay_of_lost(queue: &Entry, delay: Option<f64>) -> bool {
    delay > queue.mean("time_ms.max")
        && ["dead_lettered", "dropped", "expired"]
            .iter()
            .any(|key| queue.count(key) > 0)
}

pub use replay::replay_document;

/// The lines of the answer. With the one that names the folder, they are 40.
const MAX_LINES: usize = 39;

/// How much a layout shows of each kind.
#[derive(Clone, Copy)]
struct Room {
    /// SLOs, workloads, warnings and highlights.
    rows: usize,
    incidents: usize,
    has_timeline: bool,
}

impl Room {
    const ALL: Self = Self::new(usize::MAX, usize::MAX, true);
    /// Ever smaller layouts.
    const OF_A_SCREEN: [Self; 7] = [
        Self::new(8, 4, true),
        Self::new(4, 3, true),
        Self::new(4, 3, false),
        Self::new(3, 3, false),
        Self::new(3, 2, false),
        Self::new(2, 1, false),
        Self::new(1, 1, false),
    ];

    const fn new(rows: usize, incidents: usize, has_timeline: bool) -> Self {
        Self {
            rows,
            incidents,
            has_timeline,
        }
    }

    const fn is_verbose(self) -> bool {
        self.rows == usize::MAX
    }
}

/// The answer in at most 40 lines: the SLOs, the workloads, and what went wrong. The `folder` of its files is given as a
/// shell accepts it.
pub fn run_page(record: &RunRecord, folder: Option<&str>, style: &Style) -> String {
    let found = explain_and_diagnose(record);
    let pages = Room::OF_A_SCREEN
        .into_iter()
        .map(|room| layout(record, &found, folder, room, style).page(style));
    pages
        .find_or_last(|page| page.lines().count() <= MAX_LINES)
        .unwrap_or_default()
}

/// [`run_page`] without any cut, and with all tables.
pub fn verbose_run_page(record: &RunRecord, folder: Option<&str>, style: &Style) -> String {
    layout(
        record,
        &explain_and_diagnose(record),
        folder,
        Room::ALL,
        style,
    )
    .page(style)
}

/// The same as a document.
pub fn run_document(record: &RunRecord) -> Document {
    layout(
        record,
        &explain_and_diagnose(record),
        None,
        Room::ALL,
        &WIDE,
    )
}

/// The style is for the sparklines.
fn layout(
    record: &RunRecord,
    (explanation, diagnosis): &(Explanation, Diagnosis),
    folder: Option<&str>,
    room: Room,
    style: &Style,
) -> Document {
    Document::write(|doc| {
        verdict::write(record, room.rows, doc);
        warnings(record, room, doc);
        if room.is_verbose() {
            assumptions::write(record.assumptions.as_ref(), doc);
        } else {
            assumptions::write_brief(record.assumptions.as_ref(), room.incidents, doc);
        }
        let problems = other_problems(explanation, diagnosis).map(str::to_owned);
        let lines = Vec::from_iter(highlights::all(record).into_iter().chain(problems));
        for (number, line) in lines.iter().take(room.rows).enumerate() {
            if number == 0 {
                doc.gap();
            }
            doc.item(Tone::Plain, 0, &(capital(line) + "."));
        }
        doc.more(lines.len(), room.rows, "(see --verbose)");
        workloads::summary(record, room.rows, doc);
        if room.has_timeline {
            timeline::write(record, room.is_verbose(), style, doc);
        }
        let stories = StoryRoom {
            stories: room.incidents,
            has_tails: false,
            has_remarks: room.rows > 1,
        };
        write_stories(diagnosis, record.replications, stories, doc);
        if room.is_verbose() {
            tables(record, doc);
        }
        doc.gap();
        if !room.is_verbose() {
            doc.item(Tone::Plain, 0, &components::busiest(record));
        }
        if !diagnosis.stories.is_empty() {
            let command = format!(
                "stormglass explain {}{}",
                folder.unwrap_or("DIR"),
                kept_flags()
            );
            doc.text(
                Role::Command,
                Tone::Plain,
                0,
                &format!("For fixes: {command}"),
            );
        }
    })
}

fn tables(record: &RunRecord, doc: &mut Document) {
    workloads::write(record, doc);
    workloads::recovery(record, doc);
    components::services(&record.services, doc);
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
}

/// The list of a run's files: the folder as it is to be shown, and their names. Names that differ only in their
/// ending are shown as one: `latency.{svg,png}`. Beside a deck, its slides and the steps of its plan are shown as patterns.
pub fn file_list(folder: &str, names: &[String], style: &Style) -> String {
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

fn warnings(record: &RunRecord, room: Room, doc: &mut Document) {
    if let Some(reason) = &record.stopped {
        doc.warning(&format!(
            "cut short: {reason}; the results below are partial"
        ));
    }
    let (broken, most) = (&record.violations, room.rows.min(Room::OF_A_SCREEN[0].rows));
    for one in broken.iter().take(most) {
        doc.item(Tone::Bad, 0, &violation(one));
    }
    doc.more(broken.len(), most, "broken invariants");
    let mut all = if room.is_verbose() {
        record.warnings.clone()
    } else {
        by_kind(&record.warnings)
    };
    let idle = record
        .workloads
        .iter()
        .filter(|(_, workload)| workload.count("issued") == 0);
    all.extend(idle.map(|(name, _)| format!("`{name}` issued no request in the measured time")));
    let most = room.rows.saturating_mul(2);
    all.iter().take(most).for_each(|text| doc.warning(text));
    doc.more(all.len(), most, "warnings (see --verbose)");
}

pub(crate) fn violation(violation: &Violation) -> String {
    format!(
        "✗ broken invariant ({}): {} (at {}, run {}, event {})",
        violation.checker,
        violation.what,
        seconds(violation.at_s),
        violation.replication,
        count(violation.event),
    )
}

fn facts(record: &RunRecord, doc: &mut Document) {
    doc.heading("Run");
    let events = plural(record.events, "event");
    doc.say(&format!(
        "{events} in {} · fingerprint {}",
        seconds(record.wall_s),
        record.fingerprint
    ));
    let text = match &record.within_run {
        _ if record.replications > 1 => {
            "peaks are means over the runs, and intervals have 95 % confidence".to_owned()
        }
        Some(within) => format!(
            "the 95 % intervals are within this run, from the means of {} batches of {}; metrics without one \
             need --replications",
            within.batches,
            seconds(within.batch_s)
        ),
        None => "this run has no confidence intervals; add --replications".to_owned(),
    };
    doc.paragraph(Tone::Faint, 2, &text);
    let withheld = record.metrics.values().filter_map(|it| it.withheld);
    for why in withheld.unique_by(|why| why.name()) {
        let text = match why {
            Withheld::FewRequests => {
                "a percentile has no interval if too few requests are above it"
            }
            Withheld::RareFault => {
                "a metric has no interval if a fault that affects it occurred too rarely"
            }
            Withheld::HeavyTail => {
                "a mean has no interval if it depends on the far tail of a step's time"
            }
            Withheld::Collapse => {
                "a percentile has no interval if the system may collapse in other runs"
            }
            Withheld::Unsent => {
                "a percentile has no interval if closed users stopped sending while they waited"
            }
        };
        doc.paragraph(Tone::Faint, 2, text);
    }
}
