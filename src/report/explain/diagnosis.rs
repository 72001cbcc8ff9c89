//! The diagnosis of a run on one screen: the SLOs that it misses, then each incident with its trigger and its cause.

use super::incident::{event, heading, reruns, tail, told, verb};
use super::rows::{Rows, per_run};
use super::{cures, details};
use itertools::Itertools;
use media::document::{Cell, Document, Role, Table};
use media::style::Tone;
use media::units::{listed, milliseconds, only_if, plural};
use media::words::capital;
use media::words::doubts::by_kind;
use media::words::slo::{harm, label, measured, target};
use sorted::Ordered;
use study::explain::{Explanation, FindingKind};
use study::objectives::{Harm, Verdict};
use study::record::ObjectiveRecord;
use study::{Diagnosis, Kind, MetricKey, Story, Symptom, Tail, TailPart, Unit, When, holds};

/// The lines of the diagnosis on a terminal of 80 columns. With the list of files, that fills the 25 rows of a small window.
const MAX_LINES: usize = 21;
/// Those of the diagnosis and the fixes together, which makes 35 with the list of files.
const MAX_LINES_WITH_FIXES: usize = 30;
const MAX_MISSED_SLOS: usize = 3;
const MAX_TAIL_PARTS: usize = 3;
const MAX_OTHER_EVENTS: usize = 2;

/// A part of a tail is shown if it has this share of a slow request's time.
const MIN_PART_SHARE: f64 = 0.03;

/// What `stormglass explain` prints. Unless it is `verbose`, it fits one screen.
pub fn diagnosis_document(
    explanation: &Explanation,
    diagnosis: &Diagnosis,
    verbose: bool,
) -> Document {
    let doubts = explanation
        .findings
        .iter()
        .filter(|finding| finding.kind == FindingKind::Doubt);
    let doubts = Vec::from_iter(doubts.map(|finding| finding.words.clone()));
    let layout = |room: StoryRoom| {
        Document::write(|doc| {
            headline(
                explanation,
                diagnosis,
                if verbose { usize::MAX } else { MAX_MISSED_SLOS },
                doc,
            );
            for doubt in if verbose {
                doubts.clone()
            } else {
                by_kind(&doubts)
            } {
                doc.warning(&doubt);
            }
            write_stories(diagnosis, explanation.replications, room, doc);
            remarks(explanation, diagnosis, room.stories, doc);
            if verbose {
                doc.warnings(&diagnosis.notes);
                doc.gap();
                details::details(explanation, doc);
            } else if let Some(search) = &explanation.search {
                cures::write_short(&explanation.cures, search, doc);
            }
        })
    };
    if verbose {
        return layout(StoryRoom::ALL);
    }
    // Further incidents give way to the table of fixes. Where slow requests wait is a part of the cause, and stays.
    let has_fixes = explanation.search.is_some();
    let rooms =
        [(4, true), (3, true), (3, false), (2, false), (1, false)].map(|(stories, has_remarks)| {
            StoryRoom {
                stories,
                has_tails: true,
                has_remarks,
            }
        });
    let lines = if has_fixes {
        MAX_LINES_WITH_FIXES
    } else {
        MAX_LINES
    };
    Document::first_within(lines, rooms.into_iter().map(layout))
}

/// The SLOs that are missed, the clearest first. Without a clear miss, those that are not clearly met.
fn open_slos(slos: &[ObjectiveRecord]) -> Vec<&ObjectiveRecord> {
    let open = slos
        .iter()
        .filter(|slo| slo.value.is_some() && (!slo.met || slo.verdict != Verdict::Met));
    let is_missed = |slo: &ObjectiveRecord| slo.verdict == Verdict::Missed;
    let has_miss = open.clone().any(is_missed);
    let open = open.filter(|slo| !has_miss || is_missed(slo));
    Vec::from_iter(open.ordered_by_key(|slo| (slo.met, slo.verdict.strength())))
}

fn headline(explanation: &Explanation, diagnosis: &Diagnosis, most: usize, doc: &mut Document) {
    // The table of fixes has the mean of more runs than the diagnosis, and one quantity gets one value.
    let table = explanation
        .search
        .as_ref()
        .and_then(|it| it.table.as_ref()?.today.first());
    let mut slos = diagnosis.slo.clone();
    for slo in &mut slos {
        let mut all = table.into_iter().flat_map(|cell| &cell.slos);
        if let Some(same) =
            all.find(|it| it.objective.metric() == MetricKey::from(&*slo).to_string())
        {
            (slo.value, slo.verdict) = (same.value.mean, same.verdict);
            slo.met = holds(&same.objective, same.verdict, same.value.mean);
        }
    }
    let open = open_slos(&slos).into_iter().map(|slo| {
        let text = match slo.implied() {
            Some(kind) => harm(kind, &slo.workload),
            None => format!(
                "{}{} {} {} (SLO {})",
                only_if(slo.unit() == Unit::Milliseconds, "the "),
                label(slo),
                verb(slo),
                measured(slo),
                target(slo)
            ),
        };
        (slo.verdict == Verdict::Missed, capital(&text))
    });
    let lost = diagnosis.incidents.iter().filter(|incident| {
        incident.symptom == Symptom::LostWrites
            && diagnosis
                .slo
                .iter()
                .all(|slo| slo.workload != incident.subject)
    });
    let lines = Vec::from_iter(
        lost.map(|incident| (true, harm(Harm::LostWrites, &incident.subject)))
            .chain(open),
    );
    for (is_missed, text) in lines.iter().take(most) {
        if *is_missed {
            doc.text(Role::Title, Tone::Bad, 0, &format!("✗ {text}"));
        } else {
            doc.text(
                Role::Title,
                Tone::Warning,
                0,
                &format!("? {text}, which may be a miss"),
            );
        }
    }
    doc.more(lines.len(), most, "like these");
    if lines.is_empty() && diagnosis.slo.iter().any(|slo| slo.value.is_some()) {
        doc.text(
            Role::Title,
            Tone::Good,
            0,
            &format!("✓ {} meets its SLOs", explanation.model),
        );
    } else if lines.is_empty() {
        doc.title(&format!("{} has no SLO to judge", explanation.model));
    }
}

/// How much of the stories an output shows.
#[derive(Clone, Copy)]
pub(crate) struct StoryRoom {
    pub(crate) stories: usize,
    /// Where slow requests spend their time.
    pub(crate) has_tails: bool,
    /// What no story has: other faults and other failures.
    pub(crate) has_remarks: bool,
}

impl StoryRoom {
    const ALL: Self = Self {
        stories: usize::MAX,
        has_tails: true,
        has_remarks: true,
    };
}

/// So many of the worst stories, in the order of time.
pub(crate) fn in_order(diagnosis: &Diagnosis, most: usize) -> Vec<&Story> {
    let worst = diagnosis.stories.iter().take(most);
    Vec::from_iter(worst.ordered_by(|a, b| a.when.partial_cmp(&b.when).expect("times are numbers")))
}

pub(crate) fn write_stories(diagnosis: &Diagnosis, runs: u32, room: StoryRoom, doc: &mut Document) {
    let stories = in_order(diagnosis, room.stories);
    let rows = Rows::of(&stories, runs);
    let first = stories.iter().position(|story| !story.rows.is_empty());
    let mut tails = Vec::new();
    if !stories.is_empty() {
        doc.gap();
    }
    for (position, story) in stories.iter().enumerate() {
        doc.text(
            Role::Entry(heading(story)),
            Tone::Plain,
            0,
            &told(diagnosis, story),
        );
        rows.write(story, Some(position) == first, doc);
        let reruns = reruns(diagnosis, story, runs);
        doc.text(Role::Entry(String::new()), Tone::Plain, 0, &reruns);
        tails.extend(tail(diagnosis, story).filter(|_| room.has_tails));
    }
    let besides = besides(diagnosis, runs, room.has_remarks);
    if stories.is_empty() && !besides.is_empty() {
        doc.gap();
    }
    doc.text(Role::Entry("Besides".to_owned()), Tone::Plain, 0, &besides);
    if runs > 1
        && stories
            .iter()
            .any(|story| matches!(story.when, When::During(..)))
    {
        doc.note(&format!(
            "Times span from the first start to the last end in {runs} runs."
        ));
    }
    if let left_out @ 1.. = diagnosis.stories.len() - stories.len() {
        doc.note(&format!(
            "… and {} (see --verbose)",
            plural(left_out as u64, "more incident")
        ));
    }
    for tail in tails.into_iter().unique_by(|tail| &tail.subject) {
        doc.gap();
        tail_table(tail).write(doc);
    }
}

/// What no story has. Without room for all, only the rejections, which may be most of the failures.
pub(crate) fn besides(diagnosis: &Diagnosis, runs: u32, has_room: bool) -> String {
    let each = only_if(runs > 1, " per run");
    let mut sentences = Vec::from_iter(diagnosis.rejections.iter().map(|(workload, rejected)| {
        format!(
            "Limits reject requests of `{workload}`, which has no SLO: {}{each}.",
            per_run(*rejected)
        )
    }));
    let is_timed = |story: &Story| matches!(story.when, When::During(..));
    if has_room && diagnosis.stories.iter().any(is_timed) {
        let others = Some(diagnosis.other_failures).filter(|failed| *failed > 0.0);
        sentences.extend(
            others.map(|failed| format!("Failures at other times: {}{each}.", per_run(failed))),
        );
        let events = listed(
            diagnosis.other_events.iter().map(|own| event(own, None)),
            MAX_OTHER_EVENTS,
            "; ",
        );
        sentences.extend(events.map(|events| format!("Not named as a trigger: {events}.")));
    }
    sentences.join(" ")
}

/// What no incident explains. Without any, the tail of the largest workload.
fn remarks(explanation: &Explanation, diagnosis: &Diagnosis, most: usize, doc: &mut Document) {
    let is_explained = |slo: &&ObjectiveRecord| {
        slo.met
            || diagnosis.incidents.iter().any(|incident| {
                incident.subject == slo.workload || incident.workloads.contains(&slo.workload)
            })
            || slo.is_least() && explanation.background.failed > 0
    };
    let unexplained = open_slos(&diagnosis.slo)
        .into_iter()
        .filter(|slo| !is_explained(slo))
        .map(label);
    let mut notes = Vec::from_iter(
        listed(unexplained, 2, ", ").map(|slos| format!("The cause is not known for: {slos}.")),
    );
    if diagnosis.stories.is_empty() {
        if let Some(tail) = diagnosis.tails.first() {
            doc.heading(&tail_heading(tail));
            tail_table(tail).write(doc);
        }
        notes.extend(
            details::remarks(explanation)
                .into_iter()
                .take(1)
                .map(|(_, text)| text),
        );
    }
    notes.extend(
        other_problems(explanation, diagnosis)
            .take(most)
            .map(|words| capital(words) + "."),
    );
    if !notes.is_empty() {
        doc.gap();
    }
    doc.items(0, &notes);
}

fn tail_heading(tail: &Tail) -> String {
    let (subject, limit) = (&tail.subject, milliseconds(tail.limit_ms));
    if tail.has_default_limit {
        format!("Many of `{subject}` take over {limit}, which counts as late")
    } else {
        format!("The slowest 1 % of `{subject}` take over {limit}")
    }
}

/// The findings at places that no incident is about.
pub(crate) fn other_problems<'a>(
    explanation: &'a Explanation,
    diagnosis: &'a Diagnosis,
) -> impl Iterator<Item = &'a str> {
    let others = explanation.findings.iter().filter(|finding| {
        let mut roots = diagnosis
            .incidents
            .iter()
            .flat_map(|incident| &incident.root_causes);
        let is_incident = matches!(
            finding.kind,
            FindingKind::Late
                | FindingKind::Stuck
                | FindingKind::Backlog
                | FindingKind::HotPartition
        );
        let is_on_a_route = finding.kind == FindingKind::Startup
            && diagnosis
                .incidents
                .iter()
                .any(|incident| incident.route.contains(&finding.at));
        !is_incident
            && !is_on_a_route
            && finding.kind != FindingKind::Doubt
            && roots.all(|root| root.at != finding.at)
    });
    others.map(|finding| &*finding.words)
}

/// The parts that make most of the difference.
pub(crate) fn main_parts(tail: &Tail) -> impl Iterator<Item = &TailPart> {
    let parts = tail
        .parts
        .iter()
        .filter(|part| part.slow_ms >= MIN_PART_SHARE * tail.slow.mean_ms);
    parts.take(MAX_TAIL_PARTS)
}

pub(crate) fn tail_table(tail: &Tail) -> Table<(&str, f64, f64)> {
    let parts = main_parts(tail).map(|part| (&*part.words, part.slow_ms, part.ordinary_ms));
    let ordinary = |ms| (tail.ordinary.count > 0).then_some(ms);
    Table::of(parts.chain([("in all", tail.slow.mean_ms, tail.ordinary.mean_ms)]))
        .with_whole_names()
        .column(
            &format!(
                "mean time of {} in the whole run",
                Kind::of_subject(&tail.subject).1
            ),
            |(words, ..)| words,
        )
        .column("slow", |(_, ms, _)| Cell::number(milliseconds, ms))
        .column("others", |(.., ms)| {
            Cell::number(milliseconds, ordinary(ms))
        })
}
