//! The first lines of the page: whether the SLOs are met. The verdicts themselves come from the record.

use super::orders;
use itertools::Itertools;
use media::document::{Document, Role, Table};
use media::style::Tone;
use media::units::{availability, count, joined, only_if, percent, plural, seconds, three_digits};
use media::words::doubts::is_incomplete;
use media::words::slo::{LOST_MESSAGES, harm, label, measured, target};
use sorted::Ordered;
use study::objectives::Verdict;
use study::record::{Budget, Harm, ObjectiveRecord, RunRecord};
use study::{Figure, Kind, MetricKey, Unit};

/// A sign and its colour.
pub(crate) type Mark = (&'static str, Tone);

/// If a smaller share of requests succeeds, a good latency says little.
const MIN_SUCCEEDED: f64 = 0.9;

const MET: Mark = ("✓", Tone::Good);
const MISSED: Mark = ("✗", Tone::Bad);
const TOO_CLOSE: Mark = ("?", Tone::Warning);

/// With at `most` so many harms and so many SLOs, the weakest first.
pub(super) fn write(record: &RunRecord, most: usize, doc: &mut Document) {
    let (words, tone) = headline(record);
    let sign = [MET, MISSED, TOO_CLOSE]
        .into_iter()
        .find(|mark| mark.1 == tone)
        .map_or("", |mark| mark.0);
    let runs = format!(
        "({} of {}, seed {})",
        plural(record.replications.into(), "run"),
        seconds(record.simulated_s),
        record.seed
    );
    doc.text(Role::Title, tone, 0, &joined(&[sign, &words, &runs], " "));
    let harms = harms(record);
    for ((sign, tone), text) in harms.iter().take(most) {
        doc.item(*tone, 2, &format!("{sign} {text}"));
    }
    doc.more(harms.len(), most, "such harms");

    let all = Vec::from_iter(
        stated(record).ordered_by_key(|slo| (slo.verdict.strength(), slo.value.is_none())),
    );
    let (shown, others) = all.split_at(most.min(all.len()));
    let remarks = Vec::from_iter(shown.iter().map(|slo| remarks(record, slo)));
    let table = Table::of(shown.iter().copied().enumerate())
        .with_whole_names()
        .column("", |(_, slo)| {
            (format!("{} {}", mark(slo).0, label(slo)), mark(slo).1)
        })
        .about("metric")
        .column("", |(_, slo)| measured(slo))
        .about("value")
        .column("", |(_, slo)| format!("SLO {}", target(slo)))
        .about("SLO")
        // Rows with the same remarks share them, below the last.
        .notes(|(row, _)| {
            remarks[row]
                .clone()
                .into_iter()
                .filter(|_| remarks.get(row + 1) != Some(&remarks[row]))
                .collect_vec()
        });
    if !shown.is_empty() {
        table.write(doc);
    }
    let by_verdict = others.iter().map(|slo| slo.verdict).dedup_with_count();
    let mut counts = by_verdict.map(|(number, verdict)| match verdict {
        Verdict::Missed => format!("{number} missed"),
        Verdict::Unclear => format!("{number} unclear"),
        Verdict::Met => format!("{number} met"),
    });
    doc.more(all.len(), most, &format!("SLOs: {}", counts.join(", ")));
}

/// The SLOs that the model states. One that allows everything is left out, unless it is used to allow a loss.
pub(crate) fn stated(record: &RunRecord) -> impl Iterator<Item = &ObjectiveRecord> + Clone {
    let is_trivial = |slo: &ObjectiveRecord| {
        let has_no_loss = slo
            .value
            .is_none_or(|value| value == f64::from(slo.is_least()));
        slo.unit() == Unit::Ratio && slo.target == f64::from(!slo.is_least()) && has_no_loss
    };
    record
        .slo
        .iter()
        .filter(move |slo| slo.implied().is_none() && !is_trivial(slo))
}

/// The harms that no SLO allows, each with its extent.
pub(crate) fn harms(record: &RunRecord) -> Vec<(Mark, String)> {
    let implied = record.slo.iter().filter_map(|slo| {
        let (name, share) = (Kind::of_subject(&slo.workload).1, percent(slo.value?));
        let text = match slo.implied()? {
            Harm::Wrong => format!(
                "{}; `slo.orders.wrong` can allow a share",
                orders::wrong(record.orders.as_ref()?)?
            ),
            Harm::Lost => {
                let lost = plural(record.queues.get(name)?.count("lost"), "message");
                format!("`{name}` loses {lost}; `slo.queues.{name}.lost` can allow a share")
            }
            // These are counted below, also in results that have no implicit SLO for them.
            Harm::LostWrites => return None,
            Harm::Hanging => format!("{share} of the users of `{name}` hang"),
            other if slo.verdict == Verdict::Unclear => {
                format!("in some runs, {}", harm(other, &slo.workload))
            }
            other => harm(other, &slo.workload),
        };
        Some((mark(slo), text))
    });
    let lost_writes = record.groups.iter().filter_map(|(name, group)| {
        let lost = match [
            group.count("lost_writes.count"),
            group.count("lost_writes.at_least"),
        ] {
            [0, 0] => return None,
            [0, least] => format!("at least {}", plural(least, "acknowledged write")),
            [lost, _] => plural(lost, "acknowledged write"),
        };
        let key = Kind::Group.key(name, Figure::LostWrites);
        let slo = record.slo.iter().find(|slo| MetricKey::from(*slo) == key);
        let hint = only_if(
            group.get("lost_writes.count").is_some(),
            format!("; `slo.groups.{name}.lost_writes` can allow a share"),
        );
        slo.is_none_or(|slo| slo.implied().is_some()).then(|| {
            (
                slo.map_or(MISSED, mark),
                format!("`{name}` loses {lost}{hint}"),
            )
        })
    });
    lost_writes.chain(implied).collect()
}

/// The weakest verdict, and how many SLOs have it. Nothing is called met beside a harm.
pub(crate) fn headline(record: &RunRecord) -> (String, Tone) {
    let (model, all) = (&record.model, stated(record).count());
    let judged = stated(record).filter(|slo| !is_without_data(record, slo));
    let with = |verdict| judged.clone().filter(|slo| slo.verdict == verdict).count();
    let [met, missed, unclear] = [Verdict::Met, Verdict::Missed, Verdict::Unclear].map(with);
    let some = |number: usize| match (number, all) {
        (_, 1) => "its SLO".to_owned(),
        (2, 2) => "both SLOs".to_owned(),
        _ if number == all => format!("all {all} SLOs"),
        _ => format!("{number} of {all} SLOs"),
    };
    let harms = harms(record);
    let does_harm = harms.iter().any(|(mark, _)| *mark == MISSED);
    let (words, tone) = if record.stopped.is_some() {
        (
            "has no verdict, as the run did not finish".to_owned(),
            Tone::Warning,
        )
    } else if missed > 0 {
        (
            format!(
                "misses {}{}",
                some(missed),
                only_if(does_harm, ", and does lasting harm")
            ),
            Tone::Bad,
        )
    } else if does_harm {
        ("does lasting harm".to_owned(), Tone::Bad)
    } else if record.warnings.iter().any(|warning| is_incomplete(warning)) {
        (
            "is incomplete, and has no verdict".to_owned(),
            Tone::Heading,
        )
    } else if !harms.is_empty() {
        ("may do lasting harm".to_owned(), Tone::Warning)
    } else if unclear > 0 && judged.filter(|slo| slo.depends()).count() == unclear {
        (
            format!("may miss {}, depending on assumed values", some(unclear)),
            Tone::Warning,
        )
    } else if unclear > 0 {
        (format!("may miss {}", some(unclear)), Tone::Warning)
    } else if all == 0 {
        ("has no SLO".to_owned(), Tone::Heading)
    } else if met < all {
        (
            format!("has no data for {}", some(all - met)),
            Tone::Warning,
        )
    } else {
        (format!("meets {}", some(met)), Tone::Good)
    };
    (format!("{model} {words}"), tone)
}

/// The SLOs that are missed.
pub(crate) fn missed(record: &RunRecord) -> impl Iterator<Item = &ObjectiveRecord> {
    stated(record).filter(|slo| slo.verdict == Verdict::Missed)
}

/// Whether an SLO is about a workload without requests.
pub(crate) fn is_without_data(record: &RunRecord, objective: &ObjectiveRecord) -> bool {
    let workload = record.workloads.get(&objective.workload);
    objective.verdict != Verdict::Missed
        && objective.value.is_none()
        && workload.is_some_and(|workload| workload.count("issued") == 0)
}

pub(crate) fn mark(objective: &ObjectiveRecord) -> Mark {
    match objective.verdict {
        Verdict::Met => MET,
        Verdict::Missed => MISSED,
        Verdict::Unclear => TOO_CLOSE,
    }
}

/// What readers must know to take the value of an SLO for what it is.
pub(crate) fn remarks(record: &RunRecord, slo: &ObjectiveRecord) -> Vec<String> {
    let key = MetricKey::from(slo);
    let extent = match key.figure {
        Figure::Latency(_) if slo.verdict == Verdict::Met => {
            let succeeded = record
                .workloads
                .get(key.component)
                .and_then(|workload| workload.mean("availability"));
            let succeeded = succeeded.filter(|share| *share < MIN_SUCCEEDED);
            succeeded.map(|share| {
                format!(
                    "this covers only the {} of the requests that succeed",
                    availability(share)
                )
            })
        }
        Figure::Delay(_) => {
            let queue = record.queues.get(key.component);
            queue
                .filter(|queue| super::is_delay_of_lost(queue, slo.value))
                .map(|_| LOST_MESSAGES.to_owned())
        }
        _ => None,
    };
    let doubt = slo.doubt.as_ref().filter(|_| record.stopped.is_none());
    [
        extent,
        doubt.map(ToString::to_string),
        slo.budget.as_ref().map(spent),
    ]
    .into_iter()
    .flatten()
    .collect()
}

/// `this run uses 0.16 % of the error budget of 43.2 min, or 518,000 requests`.
fn spent(budget: &Budget) -> String {
    let (time, requests) = (
        seconds(budget.allowed_s),
        three_digits(budget.allowed_requests),
    );
    match budget.used {
        Some(share) => format!(
            "this run uses {} of the error budget of {time}, or {requests} requests",
            percent(share)
        ),
        None => format!(
            "there is no error budget, and {} requests would need one",
            count(budget.used_requests.round() as u64)
        ),
    }
}
