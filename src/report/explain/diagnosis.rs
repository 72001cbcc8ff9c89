//! The diagnosis of a run on one screen: the SLOs that it misses, then each incident with its trigger and its root cause.

use super::{cures, details};
use crate::media::document::{Cell, Document, Role, Table};
use crate::style::{Style, Tone};
use crate::units::{availability, clock, count, listed, milliseconds, percent, plural, seconds};
use crate::words::slo::{measured, name, target};
use itertools::Itertools;
use study::explain::{Explanation, FindingKind};
use study::internal::{
    Diagnosis, Factor, Figure, FiredLimit, Incident, Kind, Symptom, Tail, TailPart, Trigger,
};
use study::objectives::Verdict;
use study::record::ObjectiveRecord;

/// The lines of the diagnosis on a terminal of 80 columns. With the list of files, that fills the 25 rows of a small window.
const MAX_LINES: usize = 21;
/// Those of the diagnosis and the fixes together, which makes 35 with the list of files.
const MAX_LINES_WITH_FIXES: usize = 30;
/// The columns that are left there for the text of an entry, and for that of a title, after wrapping at words.
const ENTRY_COLUMNS: usize = 62;
const TITLE_COLUMNS: usize = 76;
const MAX_MISSED_SLOS: usize = 3;
const MAX_TAIL_PARTS: usize = 3;
const MAX_FIXES: usize = 3;
const MAX_TRIGGERS: usize = 2;
const MAX_LIMITS: usize = 3;
/// A part of a tail is shown if it has this share of a slow request's time.
const MIN_PART_SHARE: f64 = 0.03;
/// An incident outlasts its trigger if it ends this much later; less is within the length of windows and timeouts.
const MIN_AFTERMATH_S: f64 = 10.0;

/// An incident as it is shown.
pub(crate) struct Summary<'a> {
    pub(crate) heading: String,
    /// Texts with their names; one without a name continues the one before it.
    pub(crate) entries: Vec<(&'static str, String)>,
    pub(crate) tail: Option<&'a Tail>,
}

impl Summary<'_> {
    /// With the empty line before it.
    fn lines(&self) -> usize {
        let page = Document::write(|doc| write(self, doc)).page(&Style::default());
        1 + page.trim().lines().count()
    }

    /// Leaves out details until it fits: the table, what made it worse, further triggers and root causes, and all but so many
    /// lines of `settings`.
    fn shorten(&mut self, room: usize, settings: usize) {
        if self.lines() > room && !self.entries.is_empty() {
            self.tail = None;
        }
        for (row, kept) in [
            ("Made worse", 0),
            ("Trigger", 1),
            ("Root cause", 1),
            ("Recovery", 0),
            ("Settings", settings),
        ] {
            while self.lines() > room
                && let Some(first) = self.entries.iter().position(|(name, _)| *name == row)
            {
                let further = self.entries[first + 1..]
                    .iter()
                    .take_while(|(name, _)| name.is_empty())
                    .count();
                if further < kept {
                    break;
                }
                self.entries.remove(first + further);
            }
        }
    }
}

/// What `stormglass explain` prints. Unless it is `verbose`, it fits one screen.
pub fn diagnosis_document(
    explanation: &Explanation,
    diagnosis: &Diagnosis,
    verbose: bool,
) -> Document {
    Document::write(|doc| {
        let mut lines = headline(explanation, diagnosis, doc);
        if explanation.replications > 1 && !diagnosis.incidents.is_empty() {
            let count = explanation.replications;
            doc.note(&format!("The counts are totals of {count} replications."));
            lines += 1;
        }
        let doubts = explanation
            .findings
            .iter()
            .filter(|finding| finding.kind == FindingKind::Doubt);
        for doubt in doubts {
            doc.warning(&doubt.words);
            lines += doubt.words.len().div_ceil(ENTRY_COLUMNS);
        }
        if verbose {
            write_incidents(explanation, diagnosis, usize::MAX, doc);
            doc.warnings(&diagnosis.notes);
            doc.gap();
            return details::details(explanation, doc);
        }
        let write_body = |(fixes, room), doc: &mut Document| {
            write_incidents(explanation, diagnosis, room, doc);
            if let Some(search) = &explanation.search {
                cures::write_short(&explanation.cures, search, fixes, doc);
            }
        };
        let fits = |size: &(usize, usize)| {
            let page = Document::write(|doc| write_body(*size, doc)).page(&Style::default());
            lines + page.trim().lines().count() < MAX_LINES_WITH_FIXES
        };
        // Details of the incidents go first, and then the last fixes. If neither helps, as beside a long diff, all fixes stay.
        let rooms = (0..=MAX_LINES.saturating_sub(lines)).rev();
        let size = (1..=MAX_FIXES).rev().cartesian_product(rooms).find(fits);
        write_body(size.unwrap_or((MAX_FIXES, 0)), doc);
    })
}

/// The SLOs that are missed, the clearest first. Without a clear miss, also those that are not clearly met.
pub(crate) fn open_slos(diagnosis: &Diagnosis) -> Vec<&ObjectiveRecord> {
    let open = diagnosis
        .slo
        .iter()
        .filter(|slo| slo.value.is_some() && (!slo.met || slo.verdict() != Verdict::Met));
    let is_missed = |slo: &ObjectiveRecord| slo.verdict() == Verdict::Missed;
    let has_miss = open.clone().any(is_missed);
    let open = open.filter(|slo| !(has_miss && slo.met));
    Vec::from_iter(open.sorted_by_key(|slo| (slo.met, slo.verdict().strength())))
}

/// Returns the number of its lines.
fn headline(explanation: &Explanation, diagnosis: &Diagnosis, doc: &mut Document) -> usize {
    let (open, model) = (open_slos(diagnosis), &explanation.model);
    let mut lines = usize::from(open.len() > MAX_MISSED_SLOS);
    for slo in open.iter().take(MAX_MISSED_SLOS) {
        let is_missed = slo.verdict() == Verdict::Missed;
        let (tone, verb) = if is_missed {
            (Tone::Bad, "misses")
        } else if slo.met {
            (Tone::Warning, "probably meets")
        } else {
            (Tone::Warning, "may miss")
        };
        let (subject, metric, value) = (&slo.workload, name(slo), measured(slo));
        let text = match slo.implied() {
            Some(_) => format!("{subject} has a problem that needs no SLO: {metric} is {value}"),
            None => format!(
                "{subject} {verb} its {metric} SLO: {value} (target {})",
                target(slo)
            ),
        };
        doc.text(Role::Title, tone, 0, &format!("{} {text}", tone.sign()));
        lines += text.chars().count().div_ceil(TITLE_COLUMNS);
    }
    let more = if open.len() == MAX_MISSED_SLOS + 1 {
        "SLO"
    } else {
        "SLOs"
    };
    doc.more(open.len(), MAX_MISSED_SLOS, more);
    let (tone, text) = match diagnosis
        .slo
        .iter()
        .filter(|slo| slo.value.is_some())
        .count()
    {
        _ if !open.is_empty() => return lines,
        0 => (Tone::Heading, "has no SLO to judge"),
        _ => (Tone::Good, "meets its SLOs"),
    };
    doc.text(
        Role::Title,
        tone,
        0,
        &format!("{} {model} {text}", tone.sign()),
    );
    1
}

/// The incidents that fit into so many lines, and then the problems that none of them names.
fn write_incidents(
    explanation: &Explanation,
    diagnosis: &Diagnosis,
    mut room: usize,
    doc: &mut Document,
) {
    let mut all = summaries(diagnosis);
    let (total, mut shown) = (all.len(), 0);
    for summary in &mut all {
        // Two lines are kept for the number of the others.
        let left = room.saturating_sub(2 * usize::from(shown + 1 < total));
        summary.shorten(left, usize::from(shown == 0));
        if shown > 0 && summary.lines() > left {
            break;
        }
        (room, shown) = (room.saturating_sub(summary.lines()), shown + 1);
        write(summary, doc);
    }
    let mut notes = Vec::from_iter((shown < all.len()).then(|| {
        format!(
            "… and {} (see --verbose)",
            plural((all.len() - shown) as u64, "more incident")
        )
    }));
    let is_explained = |slo: &&ObjectiveRecord| {
        slo.met
            || diagnosis
                .incidents
                .iter()
                .any(|incident| incident.subject == slo.workload)
            || (explanation.bursts.iter()).any(|burst| burst.workloads.contains_key(&slo.workload))
            || slo.is_least() && explanation.background.failed > 0
    };
    let unexplained = open_slos(diagnosis)
        .into_iter()
        .filter(|slo| !is_explained(slo));
    notes.extend(
        listed(
            unexplained.map(|slo| format!("{} {}", slo.workload, name(slo))),
            2,
            ", ",
        )
        .map(|slos| format!("No root cause was found for {slos}.")),
    );
    if diagnosis.incidents.is_empty() {
        notes.extend(
            details::remarks(explanation)
                .into_iter()
                .take(1)
                .map(|(_, text)| text),
        );
    }
    let problems = other_problems(explanation, diagnosis).map(|words| format!("! {words}"));
    for (number, text) in notes.into_iter().chain(problems).enumerate() {
        let lines = text.len().div_ceil(ENTRY_COLUMNS);
        if number == 0 {
            doc.gap();
        }
        if number == 0 || lines + 1 < room {
            room = room.saturating_sub(lines);
            doc.item(Tone::Plain, 2, &text);
        }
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
        !is_incident
            && finding.kind != FindingKind::Doubt
            && roots.all(|root| root.at != finding.at)
    });
    others.map(|finding| &*finding.words)
}

fn write(summary: &Summary<'_>, doc: &mut Document) {
    doc.heading(&summary.heading);
    for (name, text) in &summary.entries {
        doc.entry(name, Tone::Plain, text);
    }
    if let Some(tail) = summary.tail {
        tail_table(tail).write(doc);
    }
}

/// The incidents, with those that repeat an earlier one counted there. Without any, the tail of the largest workload.
pub(crate) fn summaries(diagnosis: &Diagnosis) -> Vec<Summary<'_>> {
    let cause = |incident: &Incident| {
        let root = incident
            .root_causes
            .first()
            .map(|root| (root.mechanism, root.at.clone()));
        (
            root,
            Vec::from_iter(
                incident
                    .triggers
                    .iter()
                    .map(|trigger| (trigger.label.clone(), trigger.confirmed)),
            ),
        )
    };
    let groups = crate::words::by_key(diagnosis.incidents.iter().map(|incident| {
        let subject = (incident.symptom != Symptom::Failed).then_some(&incident.subject);
        (
            (
                incident.symptom,
                subject,
                incident.span_s.is_some(),
                cause(incident),
            ),
            incident,
        )
    }));
    let mut all = Vec::new();
    for (position, (key, own)) in groups.iter().enumerate() {
        let worst = own
            .iter()
            .max_by_key(|incident| incident.affected)
            .expect("a group has an incident");
        let tail = diagnosis
            .tails
            .iter()
            .find(|tail| worst.symptom == Symptom::Slow && tail.subject == worst.subject);
        let is_repeated = key.3.0.is_some()
            && groups[..position]
                .iter()
                .any(|(earlier, _)| earlier.3 == key.3);
        let entries = match worst.root_causes.first().filter(|_| is_repeated) {
            Some(root) => vec![("Root cause", format!("the same as above, at {}", root.at))],
            None => entries(worst, own, diagnosis),
        };
        all.push(Summary {
            heading: heading(own, tail),
            entries,
            tail,
        });
    }
    let healthy = diagnosis
        .tails
        .first()
        .filter(|_| all.is_empty())
        .map(|tail| Summary {
            heading: format!(
                "The slowest 1 % of {} take over {}",
                tail.subject,
                milliseconds(tail.limit_ms)
            ),
            entries: Vec::new(),

            tail: Some(tail),
        });
    all.into_iter().chain(healthy).collect()
}

/// `2:00–2:30 · 3,387 requests failed (56.5 %)`, of one incident or of several with the same cause.
fn heading(incidents: &[&Incident], tail: Option<&Tail>) -> String {
    let whole_seconds = |[from, to]: [f64; 2]| [from.floor(), to.ceil()];
    let time = match (incidents.len(), incidents[0].span_s.map(whole_seconds)) {
        (_, None) => "Throughout".to_owned(),
        (1, Some([from, to])) => format!("{}–{}", clock(from), clock(to)),
        (times, Some([from, _])) => format!("{times} times from {}", clock(from)),
    };
    format!("{time} · {}", symptom(incidents, tail))
}

/// What users notice.
pub(crate) fn symptom(incidents: &[&Incident], tail: Option<&Tail>) -> String {
    let [affected, total] = [
        |incident: &&Incident| incident.affected,
        |incident: &&Incident| incident.total,
    ]
    .map(|of| incidents.iter().map(of).sum::<u64>());
    let (subject, share) = (
        &incidents[0].subject,
        percent(affected as f64 / total.max(1) as f64),
    );
    let requests = plural(affected, "request");
    let own = match Kind::of_subject(subject) {
        (Kind::Queue, queue) => format!("{} of {queue}", plural(affected, "message")),
        _ => format!("{requests} of {subject}"),
    };
    let of_subject = incidents
        .iter()
        .filter(|incident| incident.subject == *subject)
        .filter_map(|incident| incident.of_subject);
    let is_whole = incidents[0].burst.is_some() || incidents[0].span_s.is_none();
    // A share of all workloads would hide how hard one of them is hit.
    if let Some([hit, all]) = of_subject
        .reduce(|[hit, all], [more, of]| [hit + more, all + of])
        .filter(|_| is_whole || incidents[0].symptom == Symptom::Degraded)
    {
        let what = if incidents[0].symptom == Symptom::Failed {
            "failed"
        } else {
            "got a degraded response"
        };
        let share = percent(hit as f64 / all.max(1) as f64);
        return if hit == affected {
            format!("{own} {what} ({share})")
        } else {
            format!("{requests} {what}, including {share} of those of {subject}")
        };
    }
    match incidents[0].symptom {
        Symptom::Failed if is_whole => {
            format!("{requests} failed ({share})")
        }
        Symptom::Failed => format!("{requests} failed ({share} of those outside of incidents)"),
        Symptom::Degraded => format!("{requests} got a degraded response ({share} of all)"),
        Symptom::DeadLetters => format!("{own} became dead letters ({share})"),
        Symptom::Lost => format!("{own} were lost ({share})"),
        Symptom::WrongOrders => format!("{} ended wrong ({share})", plural(affected, "order")),
        Symptom::Stuck => format!(
            "{} of {} got stuck ({share})",
            plural(affected, "transaction"),
            subject.trim_start_matches("transactions.")
        ),
        Symptom::RolledBack => format!("a change of {subject} was rolled back"),
        Symptom::Slow => match tail.map(|tail| milliseconds(tail.limit_ms)) {
            Some(limit) => format!("{own} took over {limit} ({share} of all)"),
            None => format!("{own} were slow ({share} of all)"),
        },
    }
}

/// The entries of an incident that stands for `all` with the same cause.
fn entries(
    incident: &Incident,
    all: &[&Incident],
    diagnosis: &Diagnosis,
) -> Vec<(&'static str, String)> {
    let mut roots =
        Vec::from_iter(
            incident
                .root_causes
                .iter()
                .map(|root| match incident.root_causes.len() {
                    1 => root.words.clone(),
                    _ => format!("{} ({} of this incident)", root.words, percent(root.share)),
                }),
        );
    if roots.is_empty() {
        roots.push("no single cause stands out".to_owned());
    }
    let assumed = incident
        .root_causes
        .iter()
        .take(1)
        .flat_map(|root| &root.assumed);
    let assumed =
        listed(assumed, 2, ", ").map(|paths| format!("this rests on the assumed {paths}"));
    let shown = &incident.limits[..incident.limits.len().min(MAX_LIMITS)];
    let worse = incident
        .made_worse
        .iter()
        .filter(|worse| {
            shown
                .iter()
                .all(|limit| (limit.mechanism, &limit.at) != (Some(worse.mechanism), &worse.at))
        })
        .map(|Factor { words, .. }| words.clone());
    let mut paths = all
        .iter()
        .map(|other| other.triggers.first().map(|trigger| &trigger.path));
    let rows = [
        ("Trigger", triggers(incident, paths.all_equal())),
        ("Root cause", roots),
        ("Settings", limits(shown, all)),
        ("Assumed", Vec::from_iter(assumed)),
        ("Made worse", worse.collect()),
        ("Recovery", Vec::from_iter(recovery(incident, diagnosis))),
    ];
    let named = |(name, texts): (_, Vec<String>)| {
        std::iter::once(name)
            .chain(std::iter::repeat(""))
            .zip(texts)
    };
    rows.into_iter().flat_map(named).collect()
}

/// `` `ack_timeout` is 20s (max.poll.interval.ms, shop.yaml:9) ``.
pub(crate) fn setting(limit: &FiredLimit) -> String {
    let origin = &limit.origin;
    let imported = origin
        .declared_at
        .as_ref()
        .map(|place| format!("from {place}"));
    let notes = [
        limit.known_as.as_ref(),
        origin.location.as_ref(),
        imported.as_ref(),
    ];
    let notes =
        listed(notes.into_iter().flatten(), notes.len(), ", ").map(|notes| format!(" ({notes})"));
    let default = if origin.is_default { " by default" } else { "" };
    format!(
        "`{}` is {}{default}{}",
        limit.key,
        limit.value,
        notes.unwrap_or_default()
    )
}

/// A line for each observation: its settings, what was seen, and how often in `all` incidents of this cause.
fn limits(shown: &[FiredLimit], all: &[&Incident]) -> Vec<String> {
    let groups = crate::words::by_key(shown.iter().map(|limit| (&limit.observed, limit)));
    let lines = groups.iter().map(|(observed, own)| {
        let mut settings = own.iter().enumerate().map(|(position, &limit)| {
            // Keys on one line of the model share its number.
            let mut limit = limit.clone();
            if own
                .get(position + 1)
                .is_some_and(|next| next.origin.location == limit.origin.location)
            {
                (limit.origin.location, limit.origin.declared_at) = (None, None);
            }
            setting(&limit)
        });
        let same = all
            .iter()
            .flat_map(|incident| &incident.limits)
            .filter(|limit| limit.path == own[0].path);
        let extent = match same.map(|limit| limit.count).sum::<Option<u64>>() {
            Some(1) => "once".to_owned(),
            Some(times) => format!("{} affected", count(times)),
            None => format!("{} of the delay", percent(own[0].share)),
        };
        format!("{}: {observed} ({extent})", settings.join(", "))
    });
    lines.collect()
}

/// Those that a rerun has confirmed or not checked, each on a line; then those that it has cleared.
fn triggers(incident: &Incident, has_one_place: bool) -> Vec<String> {
    let (cleared, open): (Vec<_>, Vec<_>) = incident
        .triggers
        .iter()
        .partition(|trigger| trigger.confirmed == Some(false));
    let line = |trigger: &&Trigger| {
        let place = trigger.location.as_ref().or(trigger.path.as_ref());
        let name = place
            .filter(|_| has_one_place)
            .map_or(trigger.label.clone(), |place| {
                format!("{} ({place})", trigger.label)
            });
        match (
            trigger.without,
            trigger.metric.as_deref().and_then(Figure::of_metric),
        ) {
            (None, _) if incident.symptom == Symptom::RolledBack => name,
            (None, _) => format!("{name}, not checked by a rerun"),
            _ if trigger.confirmed.is_none() => {
                format!("perhaps {name}; too few requests failed to tell")
            }
            (Some(0.0), None) => format!("{name}; without it, none fail"),
            (Some(failed), None) => format!("{name}; without it, {} fail", count(failed as u64)),
            (Some(share), Some(Figure::Availability)) => format!(
                "{name}; without it, availability is {}",
                availability(share)
            ),
            (
                Some(ms),
                Some(
                    Figure::Latency(statistic)
                    | Figure::Delay(statistic)
                    | Figure::Completion(statistic),
                ),
            ) => format!(
                "{name}; without it, {} is {}",
                statistic.name().replace('_', "."),
                milliseconds(ms)
            ),
            (Some(share), Some(figure)) => {
                format!("{name}; without it, {} are {figure}", percent(share))
            }
        }
    };
    let mut lines = Vec::from_iter(open.iter().take(MAX_TRIGGERS).map(line));
    let cleared = match cleared.iter().find(|trigger| trigger.path.is_none()) {
        Some(_) => Some("any fault or change".to_owned()),
        None => listed(
            cleared.iter().map(|trigger| &trigger.label),
            MAX_TRIGGERS,
            ", ",
        ),
    };
    lines.extend(
        cleared
            .filter(|_| open.is_empty())
            .map(|labels| format!("none confirmed; it also happens without {labels}")),
    );
    lines
}

/// The recovery of an incident's subject, if it is long. It is that of the whole run, so it stands at the incident that goes on
/// longest after its triggers.
fn recovery(incident: &Incident, diagnosis: &Diagnosis) -> Option<String> {
    let aftermath = |incident: &Incident| {
        let triggers = incident
            .triggers
            .iter()
            .filter(|trigger| trigger.confirmed != Some(false));
        let ended = triggers
            .map(|trigger| trigger.ended_s)
            .collect::<Option<Vec<_>>>()?;
        Some(incident.span_s?[1] - ended.into_iter().reduce(f64::max)?)
    };
    let own = aftermath(incident).filter(|seconds| *seconds >= MIN_AFTERMATH_S)?;
    let mut alike = diagnosis
        .incidents
        .iter()
        .filter(|other| (&other.subject, other.symptom) == (&incident.subject, incident.symptom));
    let recovered = diagnosis
        .recovery
        .get(&incident.subject)
        .filter(|recovered| recovered.share < 1.0 || recovered.time_ms > Some(0.0));
    Some(
        match recovered.filter(|_| alike.all(|other| aftermath(other) <= Some(own))) {
            Some(recovered) => format!(
                "{} {}",
                incident.subject,
                crate::words::slo::recovery(recovered)
            ),
            None => incident.burst.map(|_| {
                format!(
                    "failures go on for at least {} after the trigger has ended",
                    seconds(own)
                )
            })?,
        },
    )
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
        .column("mean time spent on", |(words, ..)| words)
        .column("slow", |(_, ms, _)| Cell::number(milliseconds, ms))
        .column("others", |(.., ms)| {
            Cell::number(milliseconds, ordinary(ms))
        })
}
