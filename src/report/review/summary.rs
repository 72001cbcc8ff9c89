//! The answer of a review: its headline, its findings, and a few large numbers. All media show these same texts.

use super::dates;
use super::words::{self, amplified, load, resource, times, whole_percent};
use crate::style::Tone;
use crate::units::{joined, listed, only_if, quoted, significant};
use itertools::{Itertools, chain};
use study::objectives::Verdict;
use study::review::{Case, Cell, Concern, Headroom, Level, LoadRow, Review, ReviewOutcome};

/// A large number, and what it means.
pub(crate) struct Tile {
    pub(crate) name: &'static str,
    pub(crate) value: String,
    pub(crate) notes: Vec<String>,
    pub(crate) tone: Tone,
}

pub(crate) fn title(record: &Review) -> String {
    format!("Capacity review of {}", record.model)
}

/// Whether the SLOs are met, and the most urgent finding beside that.
pub(crate) fn headline(record: &Review) -> (Tone, String) {
    let at = record.peak().and_then(|row| row.load);
    let at = at.map_or(String::new(), |peak| format!(" at {}", load(peak)));
    let (meets, misses) = if record.has_objectives {
        ("meets its SLOs", "misses its SLOs")
    } else {
        ("keeps up", "does not keep up")
    };
    let baseline = record
        .peak()
        .and_then(|row| row.cells.first())
        .map(|cell| &cell.trial);
    let (tone, verdict) = match record.outcome {
        ReviewOutcome::Holds | ReviewOutcome::AtRisk
            if baseline.is_some_and(|trial| trial.verdict == Verdict::Unclear) =>
        {
            (Tone::Warning, format!("likely {meets}{at}"))
        }
        ReviewOutcome::Misses if baseline.is_some_and(crate::size::misses_only_limits) => (
            Tone::Bad,
            format!("{meets}{at} only by failing or degrading requests"),
        ),
        ReviewOutcome::Holds if record.calm_loss().is_none() => {
            (Tone::Good, format!("{meets}{at}"))
        }
        ReviewOutcome::Holds | ReviewOutcome::AtRisk => (Tone::Warning, format!("{meets}{at}")),
        ReviewOutcome::Misses => (Tone::Bad, format!("{misses}{at}")),
        ReviewOutcome::Unclear => (
            Tone::Warning,
            format!("it is unclear whether it {meets}{at}"),
        ),
        ReviewOutcome::Unfinished => {
            let text = "The review was stopped: it has only the parts that were finished";
            return (Tone::Warning, text.to_owned());
        }
    };
    let first = findings(record)
        .into_iter()
        .next()
        .or_else(|| lasts(record));
    let but =
        missed_goal(record).map(|case| format!(", but not with {}", words::any_lost(case.name())));
    let text = chain([verdict + &but.unwrap_or_default()], first).join("; ");
    (tone, crate::words::capital(&text))
}

/// The loss that was asked for, or else the smallest one, if the peak meets the SLOs only without it.
fn missed_goal(record: &Review) -> Option<Case> {
    let cells = &record.peak()?.cells;
    let cell = cells.iter().find(|cell| match record.survive {
        Some(asked) => cell.case.name() == asked.name(),
        None => cell.trial.without.is_some() && cell.trial.verdict == Verdict::Missed,
    })?;
    (cells[0].trial.holds && !cell.trial.holds && record.outcome != ReviewOutcome::Unclear)
        .then_some(cell.case)
}

/// What is wrong, apart from what the headline says.
pub(crate) fn concerns(record: &Review) -> Vec<String> {
    let in_headline = usize::from(record.outcome != ReviewOutcome::Unfinished);
    let others = findings(record).into_iter().skip(in_headline);
    others
        .map(|text| format!("{}.", crate::words::capital(&text)))
        .collect()
}

/// What was simulated to be wrong, the most urgent first.
fn findings(record: &Review) -> Vec<String> {
    let has = |concern| record.concerns.contains(&concern);
    let assumed = record.assumptions.iter().flat_map(|ranges| &ranges.depends);
    let assumed = assumed
        .flat_map(|verdict| &verdict.depends_on)
        .map(|value| &value.path);
    let assumed =
        quoted(assumed.unique(), 2).map(|paths| format!("that depends on the assumed {paths}"));
    let own_faults = has(Concern::OwnFaults)
        .then(|| "it misses its SLOs under the model's own faults".to_owned());
    let deployments =
        has(Concern::Deployments).then(|| "it misses its SLOs during deployments".to_owned());
    let ramp = record.day.as_ref().and_then(|day| day.ramp.as_ref());
    let lagging = ramp.filter(|ramp| ramp.keeps_up == Some(false));
    let all = [
        assumed,
        shortage(record).filter(|_| has(Concern::Capacity)),
        fails_without_faults(record),
        single_points(record).or_else(|| fatal_loss(record)),
        lagging.map(|ramp| format!("{} with the steepest ramp", words::keeps_up(ramp))),
        stays_down(record),
        own_faults,
        deployments,
        record.risks.as_ref().and_then(crate::weakest::loss),
        over_budget(record).filter(|_| has(Concern::Outages)),
    ];
    all.into_iter().flatten().collect()
}

fn shortage(record: &Review) -> Option<String> {
    let baseline = &record.peak()?.cells.first()?.trial;
    let headroom = record.headroom.as_ref();
    match headroom.and_then(Headroom::limit) {
        Some(limit)
            if record
                .loads
                .iter()
                .any(|row| !row.cells[0].trial.holds && row.load < Some(limit)) =>
        {
            Some("its autoscalers keep too few instances".to_owned())
        }
        Some(_) if baseline.holds => lasts(record),
        Some(limit) => Some(format!("its capacity is only {}", load(limit))),
        None => baseline
            .objectives
            .first()
            .map(crate::words::search::measured),
    }
}

/// How far the capacity reaches.
fn lasts(record: &Review) -> Option<String> {
    let headroom = record.headroom.as_ref()?;
    let factor = times(headroom.limit()? / headroom.capacity.own_load);
    Some(match headroom.months {
        _ if headroom.is_open() => format!("no limit was found up to {factor} that load"),
        Some(left) => format!("capacity runs out {}", dates::when(record, left)),
        None => format!("its capacity is {factor} that load"),
    })
}

/// No fault costs as much as what fails all year.
fn fails_without_faults(record: &Review) -> Option<String> {
    let (workload, share) = record.calm_loss()?;
    Some(format!(
        "{} of the requests of `{workload}` fail without any fault",
        whole_percent(share)
    ))
}

/// `` `db` is a single point of failure ``.
pub(crate) fn single_points(record: &Review) -> Option<String> {
    match &record.single_points_of_failure[..] {
        [] => None,
        [one] => Some(format!("`{one}` is a single point of failure")),
        [one, other] => Some(format!(
            "`{one}` and `{other}` are single points of failure"
        )),
        many => Some(format!(
            "{} services are single points of failure",
            many.len()
        )),
    }
}

/// The smallest loss with which the SLOs are missed.
fn fatal_loss(record: &Review) -> Option<String> {
    let (baseline, others) = record.peak()?.cells.split_first()?;
    let mut missed = others
        .iter()
        .filter(|cell| baseline.trial.holds && cell.trial.verdict == Verdict::Missed);
    let Cell { case, trial, .. } = missed.find(|cell| cell.trial.without.is_some())?;
    if trial.would_dilute() && trial.lost.is_empty() {
        return Some(format!("callers do not notice a lost {}", case.name()));
    }
    (missed_goal(record) != Some(*case))
        .then(|| format!("it misses its SLOs with {}", words::any_lost(case.name())))
}

/// Also if that takes more load than is expected.
fn stays_down(record: &Review) -> Option<String> {
    let at = record
        .overloads
        .iter()
        .position(|surge| !surge.comes_back())?;
    let surge = &record.overloads[at];
    let retries = only_if(amplified(surge).next().is_some(), ", which retries amplify");
    Some(match at {
        0 => format!("it does not recover from a short overload{retries}"),
        _ => format!(
            "at {} it would not recover from a short overload{retries}",
            load(surge.load)
        ),
    })
}

/// Only if the model states its failure rates.
fn over_budget(record: &Review) -> Option<String> {
    let risks = record
        .risks
        .as_ref()
        .filter(|risks| !crate::weakest::has_assumed_rates(risks))?;
    (risks.bad_minutes_per_year > risks.budget_minutes_per_year?)
        .then(|| "faults exceed its error budget".to_owned())
}

/// Whether it holds, up to which load, until when, and what runs out first; as far as the review has got.
pub(crate) fn tiles(record: &Review) -> Vec<Tile> {
    let parts = [baseline, capacity, runway, bottleneck];
    parts.iter().filter_map(|tile| tile(record)).collect()
}

/// `with one node or zone lost, and in deployments`: the cases of a row in which the SLOs hold, or do not.
pub(crate) fn cases(row: &LoadRow, holds: bool) -> Option<String> {
    let has = |case: &Case| {
        row.cells
            .iter()
            .any(|cell| cell.case == *case && cell.trial.holds == holds)
    };
    let places = Vec::from_iter(
        [Case::Instance, Case::Node, Case::Zone]
            .into_iter()
            .filter(has)
            .map(Case::name),
    );
    let losses = places.split_last().map(|(last, others)| {
        format!(
            "with one {} lost",
            joined(&[&*others.join(", "), last], " or ")
        )
    });
    let deployments = has(&Case::Deployment).then(|| "in deployments".to_owned());
    listed(chain(losses, deployments), usize::MAX, ", and ")
}

fn baseline(record: &Review) -> Option<Tile> {
    let row = record.peak()?;
    let trial = &row.cells.first()?.trial;
    let (value, tone) = match record.outcome {
        ReviewOutcome::Unclear => ("unclear", Tone::Warning),
        _ => words::verdict(trial),
    };
    let detail = if trial.holds {
        let missed = cases(row, false).map(|cases| format!("missed {cases}"));
        missed.or(cases(row, true).map(|cases| format!("also {cases}")))
    } else {
        trial.objectives.first().map(crate::words::search::measured)
    };
    let name = match row.level {
        _ if !record.has_objectives => "Default SLOs",
        Level::Peak => "SLOs at peak",
        _ => "SLOs today",
    };
    Some(Tile {
        name,
        value: value.to_owned(),
        notes: chain(row.load.map(|peak| format!("at {}", load(peak))), detail).collect(),
        tone,
    })
}

fn capacity_tone(record: &Review) -> Tone {
    if record.concerns.contains(&Concern::Capacity) {
        Tone::Bad
    } else {
        Tone::Plain
    }
}

fn capacity(record: &Review) -> Option<Tile> {
    let headroom = record.headroom.as_ref()?;
    let Some(limit) = headroom.limit() else {
        return Some(Tile {
            name: "Capacity",
            value: "none".to_owned(),
            notes: vec!["no load meets the SLOs".to_owned()],
            tone: Tone::Bad,
        });
    };
    let mut ranges = record.assumptions.iter().flat_map(|ranges| &ranges.figures);
    let range = ranges
        .find(|range| range.matters)
        .and_then(|range| range.low.zip(range.high));
    let range = range.map(|(low, high)| {
        format!(
            "{} to {} with other assumed values",
            significant(low, 3),
            load(high)
        )
    });
    let reduced = words::main_loss(record).map(|loss| {
        let capacity = if loss.capacity > 0.0 {
            load(loss.capacity)
        } else {
            "none".to_owned()
        };
        format!("{capacity} with {}", words::any_lost(loss.case.name()))
    });
    let factor = format!("{} today's peak", times(limit / headroom.capacity.own_load));
    Some(Tile {
        name: "Capacity",
        value: format!("{}{}", only_if(headroom.is_open(), "over "), load(limit)),
        notes: chain!([factor], reduced, range).collect(),
        tone: capacity_tone(record),
    })
}

fn runway(record: &Review) -> Option<Tile> {
    let headroom = record.headroom.as_ref()?;
    let factor = headroom.limit()? / headroom.capacity.own_load;
    let over = only_if(headroom.is_open(), "over ");
    let Some((left, growth)) = headroom.months.zip(record.growth.as_ref()) else {
        return Some(Tile {
            name: "Headroom",
            value: match factor {
                ..1.0 => "none".to_owned(),
                _ => format!("{over}+{} load", whole_percent(factor - 1.0)),
            },
            notes: vec![match factor {
                ..1.0 => "the load exceeds the capacity".to_owned(),
                _ => "no date, as no growth rate was given".to_owned(),
            }],
            tone: capacity_tone(record),
        });
    };
    let reduced = dates::after_loss(record, headroom);
    Some(Tile {
        name: "Runs out",
        value: dates::runs_out(record, headroom, left),
        notes: chain([format!("at {growth} growth")], reduced).collect(),
        tone: capacity_tone(record),
    })
}

fn bottleneck(record: &Review) -> Option<Tile> {
    let first = record.headroom.as_ref()?.fills.first()?;
    let (owner, kind) = resource(&first.used);
    Some(Tile {
        name: "Bottleneck",
        value: owner,
        notes: vec![format!(
            "{kind} {} utilized at today's peak",
            whole_percent(first.used.busy)
        )],
        tone: Tone::Plain,
    })
}

/// What is missing, in a line.
pub(crate) fn lacks(record: &Review) -> Option<String> {
    let names = record.lacks.iter().filter_map(|line| line.split_once(':'));
    let names = listed(names.map(|(name, _)| name), usize::MAX, ", ")?;
    Some(format!("this review lacks {names}"))
}
