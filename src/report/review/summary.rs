//! The answer of a review: its headline, a few large numbers, and the first actions. All media show these same texts.

use super::words::{
    self, amplified, benefit, extra_cost, hardware, load, lost, months, resource, times,
    whole_percent,
};
use crate::style::Tone;
use crate::units::{amount, joined, listed, only_if, quoted, significant};
use itertools::{Itertools, chain};
use study::objectives::Verdict;
use study::review::{
    Case, Cell, Concern, Headroom, Level, LoadRow, Recommendation, Review, ReviewOutcome,
};

/// A decision takes in no more actions.
pub(crate) const MAX_ACTIONS: usize = 3;

/// A large number, and what it means.
pub(crate) struct Tile {
    pub(crate) name: &'static str,
    pub(crate) value: String,
    pub(crate) notes: Vec<String>,
    pub(crate) tone: Tone,
}

/// A recommendation in words.
pub(crate) struct Action {
    pub(crate) change: String,
    /// The benefit, and any trade-offs.
    pub(crate) effect: String,
    /// `+400`; `None` without prices, or if it is free.
    pub(crate) cost: Option<String>,
    /// `2 more instances`.
    pub(crate) hardware: String,
}

impl Action {
    pub(crate) fn of(record: &Review, fix: &Recommendation) -> Self {
        let today = record.headroom.as_ref().and_then(Headroom::limit);
        let lower = today.zip(fix.lowers_capacity_to);
        let lower = lower.map(|(before, after)| words::capacity_change(before, after));
        let trade_offs = chain(lower, fix.drawback.clone()).join("; ");
        let trade_offs = only_if(!trade_offs.is_empty(), format!("Trade-off: {trade_offs}"));
        Self {
            change: fix.change.clone(),
            effect: joined(&[benefit(record, fix), trade_offs], ". "),
            cost: extra_cost(fix.added_cost.or(fix.cost)),
            hardware: hardware(fix.instances, fix.nodes, fix.cores),
        }
    }

    /// `+400 (1 more instance)`.
    pub(crate) fn price(&self) -> String {
        match &self.cost {
            Some(cost) => format!("{cost} ({})", self.hardware),
            None => self.hardware.clone(),
        }
    }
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
    let text = chain([verdict], first).join("; ");
    (tone, crate::html::capital(&text))
}

/// What is wrong, apart from what the headline says.
pub(crate) fn concerns(record: &Review) -> Vec<String> {
    let in_headline = usize::from(record.outcome != ReviewOutcome::Unfinished);
    let others = findings(record).into_iter().skip(in_headline);
    others
        .map(|text| format!("{}.", crate::html::capital(&text)))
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
    let all = [
        assumed,
        shortage(record).filter(|_| has(Concern::Capacity)),
        fails_without_faults(record),
        single_points(record).or_else(|| fatal_loss(record)),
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
        Some(_) if baseline.holds => {
            Some(format!("capacity runs out {}", months(headroom?.months?)))
        }
        Some(limit) => Some(format!("its capacity is only {}", load(limit))),
        None => baseline.objectives.first().map(crate::size::measured),
    }
}

/// For a headline without any concern.
fn lasts(record: &Review) -> Option<String> {
    let headroom = record.headroom.as_ref()?;
    let factor = times(headroom.limit()? / headroom.capacity.own_load);
    Some(match headroom.months {
        _ if headroom.is_open() => format!("no limit was found up to {factor} that load"),
        Some(left) => format!("capacity runs out {}", months(left)),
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
    missed.find_map(|Cell { case, trial, .. }| {
        let without = trial.without.as_ref()?;
        Some(if trial.would_dilute() && trial.lost.is_empty() {
            format!("callers do not notice a lost {}", case.name())
        } else {
            format!("it misses them with {}", lost(without))
        })
    })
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

/// `instance or zone loss, and deployments`: the cases of a row with this verdict, apart from the baseline.
pub(crate) fn cases_with(row: &LoadRow, verdict: Verdict) -> Option<String> {
    let has = |case: &Case| {
        row.cells
            .iter()
            .any(|cell| cell.case == *case && cell.trial.verdict == verdict)
    };
    let places = Vec::from_iter(
        [Case::Instance, Case::Node, Case::Zone]
            .into_iter()
            .filter(has)
            .map(Case::name),
    );
    let losses = places
        .split_last()
        .map(|(last, others)| format!("{} loss", joined(&[&*others.join(", "), last], " or ")));
    let deployments = has(&Case::Deployment).then(|| "deployments".to_owned());
    listed(chain(losses, deployments), usize::MAX, ", and ")
}

fn baseline(record: &Review) -> Option<Tile> {
    let row = record.peak()?;
    let trial = &row.cells.first()?.trial;
    let (value, tone) = match trial.verdict {
        _ if record.outcome == ReviewOutcome::Unclear => ("unclear", Tone::Warning),
        Verdict::Met => ("met", Tone::Good),
        Verdict::Unclear if trial.holds => ("likely met", Tone::Good),
        Verdict::Unclear => ("likely missed", Tone::Bad),
        Verdict::Missed => ("missed", Tone::Bad),
    };
    let detail = if trial.holds {
        let missed = cases_with(row, Verdict::Missed).map(|cases| format!("missed under {cases}"));
        missed.or(cases_with(row, Verdict::Met).map(|cases| format!("also under {cases}")))
    } else {
        trial.objectives.first().map(crate::size::measured)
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
    let is_dated = headroom.months > Some(0.0);
    let reduced = headroom
        .after_loss
        .iter()
        .find(|loss| loss.capacity > 0.0 && !is_dated);
    let reduced =
        reduced.map(|loss| format!("{} with {}", load(loss.capacity), lost(&loss.without)));
    let factor = format!(
        "{} the current load",
        times(limit / headroom.capacity.own_load)
    );
    Some(Tile {
        name: "Capacity",
        value: format!("{}{}", only_if(headroom.is_open(), "over "), load(limit)),
        notes: chain([factor], range.or(reduced)).collect(),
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
                _ => format!("{over}{}", whole_percent(factor - 1.0)),
            },
            notes: vec![match factor {
                ..1.0 => "the load exceeds the capacity".to_owned(),
                _ => "no date, as no growth rate was given".to_owned(),
            }],
            tone: capacity_tone(record),
        });
    };
    let reduced = words::runway_after_loss(headroom);
    Some(Tile {
        name: "Runs out",
        value: words::capacity_months(headroom, left),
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
        notes: vec![
            format!("{kind} {} utilized", whole_percent(first.used.busy)),
            format!("full at {}", load(first.full_at)),
        ],
        tone: Tone::Plain,
    })
}

/// The recommendations in the order of a decision: what is bought or adds capacity, then other simulated gains, then
/// estimated ones, and last what costs capacity. Purchases keep their order, on which their costs depend.
pub(crate) fn ranked(record: &Review) -> impl Iterator<Item = &Recommendation> {
    record.recommendations.iter().sorted_by_key(|fix| {
        let is_bought =
            fix.instances + fix.nodes > 0 || fix.cores > 0.0 || fix.added_cost > Some(0.0);
        match fix.against {
            _ if is_bought => 0,
            Concern::Capacity => 0,
            _ if fix.lowers_capacity_to.is_some() => 3,
            Concern::Outages if words::is_estimate(record) => 2,
            _ => 1,
        }
    })
}

pub(crate) fn actions(record: &Review) -> Vec<Action> {
    let first = ranked(record).take(MAX_ACTIONS);
    first.map(|fix| Action::of(record, fix)).collect()
}

/// Why there is no action.
pub(crate) fn no_action(record: &Review) -> &'static str {
    match record.outcome {
        ReviewOutcome::Holds => "No change is needed.",
        ReviewOutcome::Unfinished => "No fix was confirmed before the review was stopped.",
        _ => "None of the fixes that were tried helps.",
    }
}

/// What all recommendations cost and achieve together, below so many `shown` actions.
pub(crate) fn total(record: &Review, shown: usize) -> Option<String> {
    let (all, count) = (record.together.as_ref()?, record.recommendations.len());
    let which = match count {
        1 => "With this change".to_owned(),
        _ if count <= shown => format!("With all {count} changes"),
        _ => format!("With all {count} changes in the report"),
    };
    let cost = match (
        extra_cost(all.cost),
        words::total_cost(record, |need| &need.today).zip(all.cost),
    ) {
        (Some(extra), Some((today, added))) => format!(
            "cost {extra} ({} → {})",
            amount(today),
            amount(today + added)
        ),
        (Some(extra), None) => format!("cost {extra}"),
        (None, _) => words::total_hardware(all),
    };
    let capacity = all
        .capacity
        .map(|capacity| match words::months_until(record, capacity) {
            Some(left) => format!(
                "capacity {}, which runs out {}",
                load(capacity),
                months(left)
            ),
            None => format!("capacity {}", load(capacity)),
        });
    Some(format!("{which}: {}.", chain([cost], capacity).join("; ")))
}

/// What is missing, in a line.
pub(crate) fn lacks(record: &Review) -> Option<String> {
    let names = record.lacks.iter().filter_map(|line| line.split_once(':'));
    let names = listed(names.map(|(name, _)| name), usize::MAX, ", ")?;
    Some(format!("this review lacks {names}"))
}
