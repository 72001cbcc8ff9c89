//! The page of a capacity: the answer for the system as it is and for each loss, then the curves.

use crate::Style;
use crate::compare::words::Amount;
use crate::style::Ink;
use crate::table::Table;
use crate::units::{
    NOTHING, availability, milliseconds, percent, period, rate, target, three_digits,
};
use study::Unit;
use study::capacity::{
    Bottleneck, Capacity, Case, Goal, LoadRecord, Outcome, Resource, Span, Verdict,
};
use study::record::Estimate;

/// Loads above this multiple of the capacity are only in the files.
const FARTHEST: f64 = 1.25;
/// A smaller share of degraded answers is only in the table.
const LEAST_DEGRADED: f64 = 0.01;
/// A service is called full from this share of busy workers on.
const FULL: f64 = 0.7;
/// The largest number of warnings on the page.
const MOST_WARNINGS: usize = 5;

/// The page: the answers first, then the curve behind each, then how they were measured.
pub fn capacity_page(record: &Capacity, style: &Style) -> String {
    let mut out = String::new();
    for case in &record.cases {
        answer(record, case, style, &mut out);
        out.push('\n');
    }
    if let Some(stopped) = &record.stopped {
        style.lines(&format!("! {stopped}"), Ink::Warning, 0, &mut out);
        out.push('\n');
    }
    for warning in record.warnings.iter().take(MOST_WARNINGS) {
        style.lines(&format!("! {warning}"), Ink::Warning, 0, &mut out);
    }
    if record.warnings.len() > MOST_WARNINGS {
        let more = record.warnings.len() - MOST_WARNINGS;
        let text = format!("… and {more} more warnings in capacity.json");
        style.lines(&text, Ink::Faint, 2, &mut out);
    }
    if !record.warnings.is_empty() {
        out.push('\n');
    }
    for case in &record.cases {
        let head = match case.without.as_str() {
            "" => "Latency against load".to_owned(),
            lost => format!("Latency against load without {lost}"),
        };
        style.lines(&head, Ink::Heading, 0, &mut out);
        curve(record, case, style, &mut out);
        out.push('\n');
    }
    method(record, style, &mut out);
    out
}

fn answer(record: &Capacity, case: &Case, style: &Style, out: &mut String) {
    let head = match case.without.as_str() {
        "" => format!("Capacity of {} for {}", record.model, record.workload),
        lost => format!("Without {lost}"),
    };
    style.lines(&head, Ink::Heading, 0, out);
    for (at, (ink, text)) in said(record, case).into_iter().enumerate() {
        match (at, case.outcome) {
            (0, _) if ink == Ink::Warning && case.outcome != Outcome::Unfinished => {
                style.lines(&format!("! {text}"), ink, 2, out);
            }
            (0, Outcome::Below) => style.lines(&format!("✗ {text}"), ink, 2, out),
            (0, Outcome::Unfinished) => style.lines(&format!("· {text}"), ink, 2, out),
            (0, _) => style.lines(&format!("✓ {text}"), ink, 2, out),
            _ => style.lines(&text, ink, 4, out),
        }
    }
}

/// The capacity in words, then what explains it.
pub(crate) fn said(record: &Capacity, case: &Case) -> Vec<(Ink, String)> {
    let mut said = Vec::new();
    said.push(match (case.outcome, case.capacity, case.low, case.high) {
        (Outcome::Found, Some(capacity), Some(low), Some(high)) => (
            Ink::Good,
            format!(
                "{} (between {} and {})",
                load(capacity),
                load(low),
                load(high)
            ),
        ),
        (Outcome::Unfinished, ..) => (Ink::Warning, unfinished(case)),
        (Outcome::Above, _, Some(low), _) => {
            let text = format!(
                "above {}: nothing limits the load up to {} times the model's own",
                load(low),
                three_digits(low / record.own_load)
            );
            match degraded_at(case, low) {
                Some(share) => (
                    Ink::Warning,
                    format!(
                        "{text}, but {} of the answers there are degraded",
                        percent(share)
                    ),
                ),
                None => (Ink::Good, text),
            }
        }
        _ if case.loads.first().is_some_and(|one| one.verdict == Verdict::Unclear) => (
            Ink::Warning,
            "not known: even at low loads, the runs are too few or too short to tell whether the objectives are met \
             (`--max-replications`, `--set run.duration=…`)"
                .to_owned(),
        ),
        (.., high) => {
            let least = case.loads.first().map(|one| one.load).or(high);
            let least =
                least.map_or_else(String::new, |least| format!(", {} included", load(least)));
            (
                Ink::Bad,
                format!("none: no tested load clearly meets the objectives{least}"),
            )
        }
    });
    if !case.limits.is_empty() {
        let limits: Vec<String> = case.limits.iter().map(|goal| words(record, goal)).collect();
        said.push((Ink::Plain, format!("limited by: {}", limits.join(", "))));
    }
    if let (Outcome::Found, Some(low)) = (case.outcome, case.low)
        && let Some(share) = degraded_at(case, low)
    {
        let text = format!(
            "{} of the answers at {} are degraded",
            percent(share),
            load(low)
        );
        said.push((Ink::Warning, text));
    }
    let fills = case.bottleneck.as_ref().filter(|_| case.lost.is_empty());
    said.extend(fills.map(|one| (Ink::Plain, fills_up(one))));
    said.extend(reasons(case).into_iter().map(|text| (Ink::Plain, text)));
    if let Some(span) = case.left {
        said.push((
            Ink::Plain,
            format!("{} of the capacity remains", shares(span)),
        ));
    }
    if let Some(span) = case.headroom {
        let text = format!(
            "{} times the model's own load of {}",
            three_digits(span.value),
            load(record.own_load)
        );
        said.push((Ink::Plain, text));
    }
    if let Some(knee) = case.knee {
        let text = format!(
            "knee at {} (between {} and {}): beyond it latency rises faster than throughput",
            load(knee.value),
            load(knee.low),
            load(knee.high)
        );
        said.push((Ink::Plain, text));
    }
    said
}

/// The share of degraded answers at a load; `None` if it is negligible.
fn degraded_at(case: &Case, load: f64) -> Option<f64> {
    let one = case.loads.iter().find(|one| one.load == load)?;
    one.degraded.mean.filter(|share| *share >= LEAST_DEGRADED)
}

/// Which service reaches its limit at the capacity, and which of its resources is used up.
fn fills_up(one: &Bottleneck) -> String {
    let what = match one.resource {
        Resource::Workers => "workers",
        Resource::Cores => "cores",
        Resource::Connections => "connections",
    };
    let busy = percent(one.busy);
    if let Some(call) = &one.call {
        return format!("the connections of `{call}` are the bottleneck: {busy} are in use");
    }
    let text = match one.waiting {
        waiting if waiting >= 1.0 && one.busy < 0.5 => format!(
            "`{}` runs out of {what}: {busy} compute, the others wait for answers",
            one.service
        ),
        _ if one.busy >= FULL || one.is_full => format!(
            "`{}` is the bottleneck: {busy} of its {what} are busy",
            one.service
        ),
        _ => format!(
            "no service is saturated: `{}` is the busiest, with {busy} of its {what}",
            one.service
        ),
    };
    match one.is_full {
        true => format!("{text}, and its queue is full"),
        false => text,
    }
}

/// What is missing from the answer because the search was stopped.
fn unfinished(case: &Case) -> String {
    let known = match (case.low, case.high) {
        (Some(low), _) => format!(": at least {}", load(low)),
        (None, Some(high)) => format!(": less than {}", load(high)),
        (None, None) => String::new(),
    };
    format!("not known yet{known}")
}

/// Effects of a loss other than less capacity.
fn reasons(case: &Case) -> Vec<String> {
    let names = |services: &[String]| {
        let names: Vec<String> = services.iter().map(|name| format!("`{name}`")).collect();
        names.join(", ")
    };
    let mut reasons = Vec::new();
    if !case.lost.is_empty() {
        reasons.push(format!("no instance of {} is left", names(&case.lost)));
    }
    let unaware: Vec<String> = case
        .unaware
        .iter()
        .filter(|one| !case.lost.contains(one))
        .cloned()
        .collect();
    if !unaware.is_empty() {
        reasons.push(format!(
            "callers send to instances of {} that are down until `discovery` or `outlier_ejection` removes them",
            names(&unaware)
        ));
    }
    reasons
}

fn curve(record: &Capacity, case: &Case, style: &Style, out: &mut String) {
    let mut all = vec![Shown::P50, Shown::P99, Shown::Available];
    if (case.loads.iter()).any(|one| one.degraded.mean.is_some_and(|share| share > 0.0)) {
        all.push(Shown::Degraded);
    }
    // What limits the load is a column, whatever it is.
    let has_column = |goal: &Goal| {
        let known = ["latency.p50", "latency.p99", "availability", "degraded"];
        goal.workload == record.workload && known.contains(&&*goal.objective)
    };
    let limits = case.limits.iter().filter(|goal| !has_column(goal));
    let limits = limits.filter_map(|goal| record.objectives.iter().position(|one| one == goal));
    all.extend(limits.take(MOST_LIMITS).map(Shown::Objective));
    let without = |left_out: &[Shown]| -> Vec<Shown> {
        let kept = all.iter().filter(|column| !left_out.contains(column));
        kept.copied().chain([Shown::Verdict]).collect()
    };
    let widest = all.iter().copied().chain([Shown::Verdict, Shown::Runs]);
    let columns = [
        widest.collect(),
        without(&[]),
        without(&[Shown::P50]),
        without(&[Shown::P50, Shown::Available]),
        vec![Shown::P99, Shown::Verdict],
    ];
    // The widest table that fits; the files have all columns.
    let tables = columns.iter().map(|columns| table(record, case, columns));
    let fits = |table: &Table| table.least_width(style) <= style.columns();
    if let Some(table) = tables.reduce(|best, next| if fits(&best) { best } else { next }) {
        table.render(style, out);
    }
}

/// The largest number of columns for limits that have none yet.
const MOST_LIMITS: usize = 2;

/// A column beside the loads.
#[derive(Clone, Copy, PartialEq)]
enum Shown {
    P50,
    P99,
    Available,
    Degraded,
    /// By its number in the record.
    Objective(usize),
    Verdict,
    Runs,
}

impl Shown {
    fn head(self, record: &Capacity) -> String {
        let head = match self {
            Self::P50 => "p50",
            Self::P99 => "p99",
            Self::Available => "available",
            Self::Degraded => "degraded",
            Self::Objective(at) => return measured(record, &record.objectives[at]),
            Self::Verdict => "objectives",
            Self::Runs => "runs",
        };
        head.to_owned()
    }

    fn cell(self, one: &LoadRecord, record: &Capacity) -> (String, Ink) {
        match self {
            Self::Degraded => {
                let share = one.degraded.mean.map_or(NOTHING.into(), percent);
                (share, Ink::Plain)
            }
            Self::Objective(at) => {
                let value = one
                    .objectives
                    .get(at)
                    .map(|one| one.value)
                    .unwrap_or_default();
                let text = match record.objectives[at].unit {
                    Unit::Ratio => value.mean.map_or(NOTHING.into(), percent),
                    _ => amount(value),
                };
                (text, Ink::Plain)
            }
            Self::P50 => (amount(one.latency_ms.p50), Ink::Plain),
            Self::P99 => (amount(one.latency_ms.p99), Ink::Plain),
            Self::Available => (share(one.availability), Ink::Plain),
            Self::Verdict => {
                let (word, ink) = verdict(one);
                (word.to_owned(), ink)
            }
            Self::Runs => (one.replications.to_string(), Ink::Faint),
        }
    }
}

fn table(record: &Capacity, case: &Case, columns: &[Shown]) -> Table {
    let heads = columns.iter().map(|column| column.head(record));
    let heads: Vec<String> = std::iter::once("load".to_owned()).chain(heads).collect();
    let heads: Vec<&str> = heads.iter().map(String::as_str).collect();
    let mut table = Table::new(&heads);
    let far = case.capacity.map_or(f64::INFINITY, |load| load * FARTHEST);
    for one in case.loads.iter().filter(|one| one.load <= far) {
        let cells = columns.iter().map(|column| column.cell(one, record));
        let first = std::iter::once((load(one.load), Ink::Plain));
        table.row(first.chain(cells).collect());
        let missed: Vec<String> = (record.objectives.iter().zip(&one.objectives))
            .filter(|(goal, _)| goal.workload != record.workload)
            .filter(|(_, found)| found.verdict == Verdict::Missed)
            .map(|(goal, _)| words(record, goal))
            .collect();
        let missed = missed.join(", ");
        let note = one.cut.clone().or((!missed.is_empty()).then_some(missed));
        if let Some(note) = note {
            table.note(note);
        }
    }
    table
}

fn verdict(one: &LoadRecord) -> (&'static str, Ink) {
    match one.verdict {
        Verdict::Met => ("✓ met", Ink::Good),
        Verdict::Missed => ("✗ missed", Ink::Bad),
        Verdict::Unclear => ("· unclear", Ink::Plain),
    }
}

/// A latency with the half-width of its interval.
fn amount(value: Estimate) -> String {
    let Some(mean) = value.mean else {
        return NOTHING.into();
    };
    let half = value
        .low
        .zip(value.high)
        .map(|(low, high)| (high - low) / 2.0);
    match half {
        Some(half) if half > 0.0 => Amount::of(Unit::Milliseconds, mean, Some(half)).size(),
        _ => milliseconds(mean),
    }
}

fn share(value: Estimate) -> String {
    value.mean.map_or(NOTHING.into(), availability)
}

/// A load as it was tried, with four digits.
pub(crate) fn load(per_second: f64) -> String {
    if per_second >= 1e4 {
        return rate(per_second);
    }
    let magnitude = per_second.abs().max(1e-6).log10().floor() as i32;
    let decimals = (3 - magnitude).max(0) as usize;
    let digits = format!("{per_second:.decimals$}");
    let digits = if digits.contains('.') {
        digits.trim_end_matches('0').trim_end_matches('.')
    } else {
        &digits
    };
    format!("{digits}/s")
}

fn shares(span: Span) -> String {
    let [value, low, high] = [span.value, span.low, span.high].map(percent);
    format!("{value} ({low} to {high})")
}

/// `p99 ≤ 150 ms`, `robots: availability ≥ 99.9 % over 30 days`.
pub(crate) fn words(record: &Capacity, goal: &Goal) -> String {
    let bound = if goal.is_least() { "≥" } else { "≤" };
    let target = target(goal.target, goal.unit);
    let time = goal.period_s.map(|s| format!(" over {}", period(s)));
    format!(
        "{} {bound} {target}{}",
        measured(record, goal),
        time.unwrap_or_default()
    )
}

/// `p99`, `robots: availability`.
fn measured(record: &Capacity, goal: &Goal) -> String {
    let whose = if record
        .objectives
        .iter()
        .all(|o| o.workload == record.workload)
    {
        String::new()
    } else {
        format!("{}: ", goal.workload)
    };
    let what = goal.objective.replace("latency.", "").replace('_', ".");
    let what = what.replace("delay.", "delay ");
    format!("{whose}{what}")
}

/// How the figures were measured, and how certain they are.
fn method(record: &Capacity, style: &Style, out: &mut String) {
    let runs: u64 = (record.cases.iter().flat_map(|case| &case.loads))
        .map(|one| u64::from(one.replications))
        .sum();
    let text = format!(
        "{runs} replications of {} simulated time, all loads with the same random numbers · seed {}",
        crate::units::seconds(record.simulated_s),
        record.seed
    );
    style.lines(&text, Ink::Plain, 2, out);
    let text = format!(
        "with {} confidence, the objectives are met at the lower end of each capacity's interval and missed at the \
         upper end; ± are 95 % intervals of single figures",
        percent(record.confidence)
    );
    style.lines(&text, Ink::Faint, 2, out);
    let found = record
        .cases
        .iter()
        .any(|case| case.outcome == Outcome::Found);
    if !record.precise && found {
        let text = format!(
            "an interval is wider than {} of its load: more replications or longer runs narrow it \
             (`--max-replications`, `--set run.duration=…`)",
            percent(record.within)
        );
        style.lines(&text, Ink::Faint, 2, out);
    }
}
