//! The document of a capacity: the answer for the system as it is and for each loss, then the curves.

use super::chart;
use crate::sections::advice;
use media::chart::plot::ValueFormat;
use media::document::{Cell, Document, Media, Role, Table};
use media::style::{Tone, verdict_mark};
use media::units::interval::figure_within;
use media::units::{
    self, availability, figure, joined, load, load_between, load_so_far, objective_name, only_if,
    percent, quoted, rate, required, seconds, three_digits,
};
use media::words::capital;
use study::Unit;
use study::capacity::{Capacity, Case, LoadRecord, Outcome};
use study::objectives::{Objective, Verdict};
use study::record::Estimate;

/// Loads above this multiple of the capacity are not in a summary.
pub(crate) const FARTHEST: f64 = 1.25;
/// A smaller share of degraded answers is only in the table.
const MIN_DEGRADED: f64 = 0.01;
/// The largest number of warnings in a summary.
const MAX_WARNINGS: usize = 5;
/// The largest number of limits that get columns of their own, and that a sentence names.
const MAX_COLUMNS: usize = 2;
const MAX_NAMED: usize = 4;

/// The answers first, then the curve behind each, then how they were measured.
pub fn capacity_document(record: &Capacity) -> Document {
    Document::write(|doc| {
        doc.title(&format!(
            "Capacity of {} for {}",
            record.model,
            record.grown()
        ));
        crate::sections::assumptions::lead(record.assumptions.as_ref(), doc);
        for case in &record.cases {
            let media = Media::in_summary_if(!case.without.is_empty());
            doc.only(media, |doc| doc.heading(&capital(&name(case))));
            let ((tone, headline), details) = answer(record, case);
            let is_warning = tone == Tone::Warning && case.outcome != Outcome::Unfinished;
            let sign = if is_warning { "!" } else { tone.sign() };
            doc.text(Role::Verdict(sign), tone, 2, &headline);
            doc.items(4, &details);
        }
        crate::sections::assumptions::write(record.assumptions.as_ref(), doc);
        doc.violations(record.violations);
        doc.warnings(record.stopped.as_slice());
        let (shown, others) = record
            .warnings
            .split_at(MAX_WARNINGS.min(record.warnings.len()));
        doc.warnings(shown);
        doc.only(Media::HTML, |doc| doc.warnings(others));
        doc.more(others.len(), 0, "warnings in capacity.json");
        doc.html_section("curve", "Latency against load");
        doc.pictures(chart::pictures(record));
        doc.html_section("loads", "All loads");
        for (at, case) in record.cases.iter().enumerate() {
            doc.only(Media::in_summary_if(!misses_at_any_load(case)), |doc| {
                match case.without.as_str() {
                    "" => doc.heading("Latency against load"),
                    lost => doc.heading(&format!("Latency against load without {lost}")),
                }
                if let Some(largest) = record.mix.first() {
                    let (name, share) = (&largest.workload, percent(largest.share));
                    doc.note(&format!(
                        "the metrics are those of `{name}`, which is {share} of the load"
                    ));
                }
                curve(record, case).id(&format!("loads-{at}")).write(doc);
            });
        }
        method(record, doc);
    })
}

/// The capacity in words, and what explains it.
pub(super) fn answer(record: &Capacity, case: &Case) -> ((Tone, String), Vec<String>) {
    let limits = listed(record, &case.limits).map(|objectives| format!("limited by: {objectives}"));
    let found = case.low.filter(|_| case.outcome == Outcome::Found);
    let degraded = found.and_then(|low| {
        let (share, load) = (degraded_at(case, low)?, load(low));
        Some(format!("{share} of the responses at {load} are degraded"))
    });
    let busiest = case
        .bottleneck
        .as_ref()
        .filter(|_| case.lost.is_empty() && (case.unaware.is_empty() || !misses_at_any_load(case)));
    let lost =
        quoted(&case.lost, usize::MAX).map(|names| format!("no instance of {names} is left"));
    let unaware = case.unaware.iter().filter(|name| !case.lost.contains(name));
    let unaware = quoted(unaware, usize::MAX).map(|names| {
        format!("callers send to instances of {names} that are down until `discovery` or `outlier_ejection` removes them")
    });
    let left = case.left.map(|span| {
        let [value, low, high] = [span.value, span.low, span.high].map(percent);
        format!("{value} ({low} to {high}) of the capacity remains")
    });
    let headroom = case.headroom.map(|span| {
        let (times, own) = (three_digits(span.value), load(record.own_load));
        format!("{times} times the model's load of {own}")
    });
    let knee = case.knee.map(|knee| {
        let load = load_between(knee.value, knee.low, knee.high);
        format!("knee at {load}: beyond it latency rises faster than throughput")
    });
    let relief = case.bottleneck.as_ref().and_then(|it| it.relief.as_ref());
    let relief = relief.map(|it| {
        format!(
            "enough for {}: {}",
            load(it.load),
            advice::with_price(&it.fix.change, &it.fix)
        )
    });
    let causes = [
        limits,
        shortfall(record, case),
        degraded,
        busiest.map(media::words::bottleneck::words),
        relief,
        lost,
        unaware,
    ];
    let details = causes
        .into_iter()
        .chain([remedy(case), left, headroom, knee]);
    (headline(record, case), details.flatten().collect())
}

/// `full system`, `without node:a-1`.
pub(crate) fn name(case: &Case) -> String {
    match case.without.as_str() {
        "" => "full system".to_owned(),
        lost => format!("without {lost}"),
    }
}

/// Whether the model's own load is known to miss an objective.
pub(crate) fn is_overloaded(record: &Capacity, case: &Case) -> bool {
    case.high.is_some_and(|high| high <= record.own_load)
}

/// Whether even the lowest load misses an objective. The latencies of such a system say nothing.
pub(crate) fn misses_at_any_load(case: &Case) -> bool {
    let lowest = case.loads.first();
    case.outcome == Outcome::Below && lowest.is_some_and(|point| point.verdict == Verdict::Missed)
}

/// How far such a system is from its worst objective: `availability is 44.4 % at 0.8333/s, and 0.59 % at 790/s`.
fn shortfall(record: &Capacity, case: &Case) -> Option<String> {
    let lowest = case.loads.first().filter(|_| misses_at_any_load(case))?;
    if let Some(reason) = &lowest.cut {
        return Some(reason.clone());
    }
    let limit = case.limits.first()?;
    let at = record.objectives.iter().position(|known| known == limit)?;
    let mut values = case.loads.iter().filter_map(|point| {
        let mean = point.objectives.get(at)?.value.mean?;
        let value = figure(mean, limit.unit, Some(limit.target));
        Some(format!("{value} at {}", load(point.load)))
    });
    let ends = [values.next()?, values.next_back().unwrap_or_default()];
    Some(format!(
        "{} is {}",
        measured(record, limit),
        joined(&ends, ", and ")
    ))
}

/// What to change if no load meets the objectives.
fn remedy(case: &Case) -> Option<String> {
    if !misses_at_any_load(case) {
        return None;
    }
    let is_unaware = case.unaware.iter().any(|name| !case.lost.contains(name));
    let discovery =
        is_unaware.then(|| "give these services a `discovery` with a `health_check`".to_owned());
    let instances = quoted(&case.lost, usize::MAX).map(|names| {
        if case.without.contains("service:") {
            format!("give the callers of {names} a `fallback`")
        } else {
            format!("give {names} more `instances` in other `zones` (a standby, if it is stateful), unless its callers have a `fallback`")
        }
    });
    let steps = Vec::from_iter(discovery.into_iter().chain(instances));
    Some(if steps.is_empty() {
        "less load does not help: `stormglass run` shows what fails or is slow, and `--calm` leaves out the model's faults".to_owned()
    } else {
        format!("to survive this, {}", steps.join("; and "))
    })
}

fn headline(record: &Capacity, case: &Case) -> (Tone, String) {
    let lowest = case.loads.first();
    match (case.outcome, case.capacity, case.low, case.high) {
        (Outcome::Found, Some(capacity), Some(low), Some(high)) => {
            let found = match case.estimate.filter(|_| capacity == low) {
                Some(limit) => format!(
                    "{} (the limit is about {}, and below {})",
                    load(low),
                    load(limit),
                    load(high)
                ),
                None => load_between(capacity, low, high),
            };
            let own = load(record.own_load);
            match crate::sections::assumptions::of_capacity(record, case) {
                Some(range) => (Tone::Warning, format!("{found} {range}")),
                None if is_overloaded(record, case) => (
                    Tone::Bad,
                    format!("{found}: less than the baseline of {own}"),
                ),
                None if low < record.own_load => (
                    Tone::Warning,
                    format!("{found}: perhaps less than the baseline of {own}"),
                ),
                None => (Tone::Good, found),
            }
        }
        (Outcome::Below, Some(capacity), ..) => (
            Tone::Warning,
            format!(
                "probably {}: the runs are too few or too short for 95 % confidence (`--max-replications`, `--set run.duration=…`)",
                load(capacity)
            ),
        ),
        (Outcome::Unfinished, _, low, high) => (Tone::Warning, load_so_far(low, high)),
        (Outcome::Above, _, Some(low), _) => {
            let (top, times) = (load(low), three_digits(low / record.own_load));
            let text =
                format!("above {top}: nothing limits the load up to {times} times the model's own");
            let but = |share| format!("{text}, but {share} of the responses there are degraded");
            let degraded = degraded_at(case, low).map(but);
            degraded.map_or((Tone::Good, text), |text| (Tone::Warning, text))
        }
        _ if lowest.is_some_and(|point| point.verdict == Verdict::Unclear) => {
            let text = "not known: even at low loads, the runs are too few or too short to tell whether the SLOs \
                        are met (`--max-replications`, `--set run.duration=…`)";
            (Tone::Warning, text.to_owned())
        }
        (.., high) => {
            let least = lowest.map(|point| point.load).or(high).map(load);
            let least = least.map_or_else(String::new, |least| format!(", not even {least}"));
            let text = format!("none: no tested load clearly meets the SLOs{least}");
            (Tone::Bad, text)
        }
    }
}

/// The first of some objectives in words, and the number of the others.
fn listed<'a>(
    record: &Capacity,
    objectives: impl IntoIterator<Item = &'a Objective>,
) -> Option<String> {
    let words = objectives
        .into_iter()
        .map(|objective| objective_text(record, objective));
    units::listed(words, MAX_NAMED, ", ")
}

/// The share of degraded answers at a load; `None` if it is negligible.
fn degraded_at(case: &Case, load: f64) -> Option<String> {
    let point = case.loads.iter().find(|point| point.load == load)?;
    let share = point.degraded.mean.filter(|share| *share >= MIN_DEGRADED);
    share.map(percent)
}

fn curve<'a>(record: &Capacity, case: &'a Case) -> Table<&'a LoadRecord> {
    let far = case.capacity.map_or(f64::INFINITY, |load| load * FARTHEST);
    let share = |format, value| Cell::estimate(format, ValueFormat::Share, value);
    let is_degraded = case.loads.iter().any(|it| it.degraded.mean > Some(0.0));
    let mut table = Table::of(&case.loads)
        .summary_rows(|_, point| point.load <= far)
        .column("load", |point| Cell::number(load, point.load))
        .detail("throughput", |point| {
            Cell::estimate(rate, ValueFormat::Rate, point.throughput)
        })
        .about("succeeded per second")
        .detail("mean", |point| latency(point.latency_ms.mean))
        .about("latency")
        .column("p50", |point| latency(point.latency_ms.p50))
        .column("p99", |point| latency(point.latency_ms.p99))
        .column("available", |point| share(availability, point.availability))
        .about("succeeded ÷ ended")
        .column_in(Media::in_summary_if(is_degraded), "degraded", |point| {
            share(percent, point.degraded)
        })
        .about("share of degraded responses");
    // What limits the load is a column, whatever it is.
    let usual = ["latency.p50", "latency.p99", "availability", "degraded"];
    let is_own = |objective: &Objective| objective.workload == record.workload;
    let limits: Vec<_> = (record.objectives.iter().enumerate())
        .filter(|(_, objective)| case.limits.contains(objective))
        .filter(|(_, objective)| !(is_own(objective) && usual.contains(&&*objective.objective)))
        .map(|(at, objective)| (at, measured(record, objective), objective.unit))
        .collect();
    let is_limit =
        |name: &str| (case.limits.iter()).any(|limit| is_own(limit) && limit.objective == name);
    let mut optional = vec!["runs"];
    optional.extend((!is_limit("latency.p50")).then_some("p50"));
    optional.extend((!is_limit("availability")).then_some("available"));
    optional.extend((!is_limit("degraded")).then_some("degraded"));
    for (at, heading, unit) in limits.iter().take(MAX_COLUMNS) {
        optional.push(heading);
        table = table.column(heading, |point| {
            let found = point.objectives.get(*at).map(|it| it.value);
            match unit {
                Unit::Ratio => share(percent, found.unwrap_or_default()),
                _ => latency(found.unwrap_or_default()),
            }
        });
    }
    table = table.column("SLOs", |point| verdict_mark(Some(point.verdict)));
    for (at, objective) in record.objectives.iter().enumerate() {
        table = table.detail(&objective_text(record, objective), |point| {
            verdict_mark(point.objectives.get(at).map(|found| found.verdict))
        });
    }
    table
        .column("runs", |point| {
            Cell::count(point.replications).toned(Tone::Faint)
        })
        .notes(|point| {
            let missed = (record.objectives.iter().zip(&point.objectives))
                .filter(|(objective, found)| !is_own(objective) && found.verdict == Verdict::Missed)
                .map(|(objective, _)| objective);
            let mut all = record.objectives.iter().zip(&point.objectives);
            let lacks_runs = point.verdict == Verdict::Unclear
                && all.all(|(slo, found)| found.value.mean.is_some_and(|mean| slo.is_met_by(mean)));
            let doubt = lacks_runs
                .then(|| "the means meet the SLOs, but these runs cannot prove it".to_owned());
            point.cut.clone().or(listed(record, missed)).or(doubt)
        })
        .optional(&optional)
}

/// A latency with its interval.
fn latency(value: Estimate) -> Cell {
    Cell::from(figure_within(value, Unit::Milliseconds, None)).sorted_by(value.mean)
}

/// `p99 ≤ 150 ms`, `robots: availability ≥ 99.9 % over 30 days`.
pub(crate) fn objective_text(record: &Capacity, objective: &Objective) -> String {
    let is_default = record.default_limits.contains(&objective.metric());
    format!("{} {}", measured(record, objective), required(objective))
        + only_if(is_default, " (default limit)")
}

/// `p99`, `robots: availability`.
fn measured(record: &Capacity, objective: &Objective) -> String {
    let is_own = |objective: &Objective| objective.workload == record.workload;
    let has_others = !record.objectives.iter().all(is_own);
    only_if(has_others, format!("{}: ", objective.workload)) + &objective_name(&objective.objective)
}

/// How the figures were measured, and how certain they are.
fn method(record: &Capacity, doc: &mut Document) {
    let (runs, time, seed) = (runs(record), seconds(record.simulated_s), record.seed);
    let text = format!(
        "{runs} replications of {time} simulated time, all loads with the same random numbers · seed {seed}"
    );
    let confidence = format!(
        "with {} confidence, the SLOs are met at the lower end of each capacity's interval and missed at the \
         upper end; single metrics have 95 % intervals",
        percent(record.confidence)
    );
    doc.method(&text, &[confidence]);
    let imprecision = imprecision(record);
    doc.only(Media::SUMMARY, |doc| {
        doc.note(imprecision.as_deref().unwrap_or_default())
    });
    doc.only(Media::HTML, |doc| {
        let objectives = listed(record, &record.objectives).unwrap_or_default();
        doc.facts(&format!(
            "own load {} · SLOs {objectives}",
            load(record.own_load)
        ));
        doc.warnings(imprecision.as_slice());
    });
}

/// The number of replications of all loads.
fn runs(record: &Capacity) -> u64 {
    let loads = record.cases.iter().flat_map(|case| &case.loads);
    loads.map(|point| u64::from(point.replications)).sum()
}

fn imprecision(record: &Capacity) -> Option<String> {
    let is_found = |case: &Case| case.outcome == Outcome::Found;
    let text = format!(
        "an interval is wider than {} of its load: more replications or longer runs narrow it \
         (`--max-replications`, `--set run.duration=…`)",
        percent(record.within)
    );
    (!record.precise && record.cases.iter().any(is_found)).then_some(text)
}
