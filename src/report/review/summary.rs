//! The answer of a review: its headline, its findings, and a few large numbers. All media show these same texts.

use super::plan::Plan;
use super::words::{self, amplified, load, resource, times, whole_percent};
use super::{costs, dates, fixes};
use crate::sections::assumptions::{open_bottleneck, wide_capacity};
use crate::style::Tone;
use crate::units::{joined, listed, only_if, plural, quoted, significant};
use crate::words::capital;
use itertools::{Itertools, chain};
use study::internal::studied_at;
use study::review::{Case, Concern, Headroom, LoadRow, Review, ReviewOutcome};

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

/// Whether the SLOs are met, for how long, and what the plan costs.
pub(crate) fn headline(record: &Review) -> (Tone, String) {
    let at = record.peak().and_then(|row| row.load);
    let at = at.map_or(String::new(), |peak| format!(" at {}", load(peak)));
    let slos = format!("{}SLOs", only_if(!record.has_objectives, "default "));
    let baseline = record.peak().and_then(|row| row.cells.first());
    let range = wide_capacity(record.assumptions.as_ref());
    let state = match record.outcome {
        ReviewOutcome::Unfinished => {
            "the review was stopped: it has only the parts that were finished".to_owned()
        }
        _ if studied_at(record).is_some() => format!(
            "{}the system is overloaded{at}",
            only_if(range.is_some(), "as assumed, ")
        ),
        ReviewOutcome::Unclear => format!("it is unclear whether the {slos} are met{at}"),
        ReviewOutcome::Misses
            if baseline.is_some_and(|cell| crate::size::misses_only_limits(&cell.trial)) =>
        {
            format!("{slos} are met{at} only by failing or degrading requests")
        }
        ReviewOutcome::Misses => format!("{slos} are missed{at}"),
        _ if let Some(case) = missed_goal(record) => format!(
            "{slos} are met today, but not with {}",
            words::any_lost(case.name())
        ),
        _ if let Some((lost, left)) = runs_out_after_loss(record) => format!(
            "{slos} are met today, but with {lost} capacity runs out {}",
            dates::when(record, left)
        ),
        _ if let (Some(headroom), None) = (&record.headroom, &range) => {
            let and = if runs_out(record, headroom) {
                "but"
            } else {
                "and"
            };
            format!("{slos} are met today, {and} {}", lasts(record, headroom))
        }
        _ => format!("{slos} are met today"),
    };
    let purchases =
        Plan::of(record).map(|plan| match open_bottleneck(record.assumptions.as_ref()) {
            Some(_) => "measure it before you buy hardware".to_owned(),
            None => expense(&plan) + only_if(range.is_some(), " as assumed"),
        });
    let tone = match record.outcome {
        ReviewOutcome::Holds if record.calm_loss().is_none() => Tone::Good,
        ReviewOutcome::Misses => Tone::Bad,
        _ => Tone::Warning,
    };
    (tone, capital(&chain!(range, [state], purchases).join("; ")))
}

/// The loss that was asked for, or that the plan buys for at once, if today's peak misses the SLOs with it.
fn missed_goal(record: &Review) -> Option<Case> {
    let urgent = Plan::of(record).filter(|plan| !plan.active(0).is_empty());
    let goal = record
        .survive
        .or(urgent.and_then(|plan| plan.ends.survives))?;
    let cell = record
        .peak()?
        .cells
        .iter()
        .find(|cell| cell.case.name() == goal.name())?;
    (!cell.trial.holds).then_some(cell.case)
}

/// The loss for which the plan buys, and the months that are left with it, if these are fewer than with everything up.
fn runs_out_after_loss(record: &Review) -> Option<(String, f64)> {
    let ((loss, lost), plan) = (words::main_loss(record)?, Plan::of(record)?);
    let (left, all_up) = (loss.months?, record.headroom.as_ref()?.months);
    let buys = plan.ends.survives.is_some() && !plan.timeline.purchases.is_empty();
    (buys && all_up.is_none_or(|all_up| left.ceil() < all_up.ceil())).then_some((lost, left))
}

/// `the plan adds 5,900 USD over 12 months`.
pub(super) fn expense(plan: &Plan<'_>) -> String {
    let subject = if plan.holds() {
        "the plan"
    } else {
        "a partial plan"
    };
    let each = plan.months().map(|month| (month, plan.bought_for(month)));
    let most = each
        .filter(|(_, bought)| !bought.purchases.is_empty())
        .min_by(|a, b| b.1.weight().total_cmp(&a.1.weight()));
    match (most, plan.spend(plan.budgeted())) {
        (None, _) if plan.holds() => "nothing needs to be bought".to_owned(),
        (None, _) => "no purchase was found that is enough".to_owned(),
        (_, Some(spend)) if spend.added() > 0.0 => {
            let months = plural(plan.budgeted().len() as u64, "month");
            format!(
                "{subject} adds {} over {months}",
                costs::sum(plan.record, spend.added())
            )
        }
        (_, Some(_)) => format!("{subject} fits into today's budget"),
        (Some((month, bought)), None) => {
            let by = only_if(month > 0 && plan.timeline.is_dated, "by ");
            format!("{subject} needs {} {by}{}", bought.cost(), plan.date(month))
        }
    }
}

/// What the plan achieves and costs, and what it leaves open.
pub(super) fn conclusions(record: &Review) -> Vec<String> {
    let plan = Plan::advised(record);
    let outcome = plan
        .as_ref()
        .map(Plan::outcome)
        .or(open_bottleneck(record.assumptions.as_ref()).map(|why| capital(&why) + "."))
        .or(record
            .recommendations
            .is_empty()
            .then(|| fixes::none(record).to_owned()));
    let left = words::single_points(&Vec::from_iter(words::single_points_left(record)));
    let risks = listed(
        chain!(left, fails_without_faults(record), assumed(record)),
        usize::MAX,
        "; ",
    );
    chain!(
        outcome,
        plan.as_ref().and_then(costs::trend),
        risks.map(|risks| format!("Open risk: {risks}.")),
        super::slides::capacity::default_limit(record)
    )
    .collect()
}

fn assumed(record: &Review) -> Option<String> {
    let verdicts = record.assumptions.iter().flat_map(|ranges| &ranges.depends);
    verdicts
        .flat_map(|verdict| &verdict.depends_on)
        .next()
        .map(|_| "the verdict depends on values that were assumed, not measured".to_owned())
}

/// What else was simulated to be wrong, the most urgent first. The slide of the decision leaves these out.
pub(crate) fn concerns(record: &Review) -> Vec<String> {
    let has = |concern| record.concerns.contains(&concern);
    let verdicts = record.assumptions.iter().flat_map(|ranges| &ranges.depends);
    let paths = verdicts
        .flat_map(|verdict| &verdict.depends_on)
        .map(|value| &value.path);
    let ramp = record.day.as_ref().and_then(|day| day.ramp.as_ref());
    let lagging = ramp.filter(|ramp| ramp.keeps_up == Some(false));
    let all = chain!(
        quoted(paths.unique(), 2).map(|paths| format!("that depends on the assumed {paths}")),
        lagging.map(|ramp| format!("{} with the steepest ramp", words::keeps_up(ramp))),
        stays_down(record),
        has(Concern::OwnFaults)
            .then(|| "it misses its SLOs under the model's own faults".to_owned()),
        has(Concern::Deployments).then(|| "it misses its SLOs during deployments".to_owned()),
        record.risks.as_ref().and_then(crate::weakest::loss),
        over_budget(record).filter(|_| has(Concern::Outages)),
    );
    all.map(|text| capital(&text) + ".").collect()
}

/// Whether the demand exceeds the capacity before the forecast ends.
fn runs_out(record: &Review, headroom: &Headroom) -> bool {
    let loads = dates::demand(record).unwrap_or(vec![headroom.capacity.own_load]);
    !headroom.is_open() && loads.iter().any(|rate| Some(*rate) > headroom.limit())
}

/// How far the capacity reaches.
pub(super) fn lasts(record: &Review, headroom: &Headroom) -> String {
    let Some(limit) = headroom.limit() else {
        return "no load meets the SLOs".to_owned();
    };
    let factor = times(limit / headroom.capacity.own_load);
    match (headroom.months, dates::demand(record)) {
        _ if headroom.is_open() => format!("capacity is over {factor} today's peak"),
        (Some(..=0.0), _) => "demand already exceeds the capacity".to_owned(),
        (_, Some(loads)) if !runs_out(record, headroom) => format!(
            "capacity lasts at least to {}",
            dates::month(record, loads.len() - 1)
        ),
        (Some(left), _) => format!("capacity runs out {}", dates::when(record, left)),
        (None, _) => format!("capacity is {factor} today's peak"),
    }
}

/// No fault costs as much as what fails all year.
fn fails_without_faults(record: &Review) -> Option<String> {
    let (workload, share) = record
        .calm_loss()
        .filter(|_| studied_at(record).is_none())?;
    Some(format!(
        "{} of the requests of `{workload}` fail today without any fault",
        whole_percent(share)
    ))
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

/// Whether it holds, up to which load, and what that takes; as far as the review has got.
pub(crate) fn tiles(record: &Review) -> Vec<Tile> {
    let plan = Plan::advised(record);
    let money = plan
        .iter()
        .flat_map(|plan| chain(spend(plan), largest(plan)));
    chain!(baseline(record), capacity(record), money).collect()
}

/// `with one node or zone lost`: the losses of a row with which the SLOs hold, or do not.
pub(crate) fn losses(row: &LoadRow, holds: bool) -> Option<String> {
    let cells = row.cells.iter().filter(|cell| {
        !matches!(cell.case, Case::AllUp | Case::Deployment) && cell.trial.holds == holds
    });
    let places = Vec::from_iter(cells.map(|cell| cell.case.name()));
    let (last, others) = places.split_last()?;
    Some(format!(
        "with one {} lost",
        joined(&[&*others.join(", "), last], " or ")
    ))
}

fn baseline(record: &Review) -> Option<Tile> {
    let row = record.peak()?;
    let cell = row.cells.first()?;
    let (value, tone) = match record.outcome {
        ReviewOutcome::Unclear => ("unclear", Tone::Warning),
        _ => words::verdict(cell),
    };
    let detail = if cell.trial.holds {
        let missed = losses(row, false).map(|cases| format!("missed {cases}"));
        missed.or(losses(row, true).map(|cases| format!("also {cases}")))
    } else {
        Some(words::cause(&cell.trial))
    };
    Some(Tile {
        name: "SLOs at today's peak",
        value: value.to_owned(),
        notes: chain(
            row.load
                .map(|peak| format!("at {} with everything up", load(peak))),
            detail,
        )
        .collect(),
        tone,
    })
}

pub(super) fn capacity(record: &Review) -> Option<Tile> {
    let headroom = record.headroom.as_ref()?;
    let mut ranges = record.assumptions.iter().flat_map(|ranges| &ranges.figures);
    let range = ranges.find(|range| range.matters).and_then(|range| {
        Some(format!(
            "{} to {} with other assumed values",
            significant(range.low?, 3),
            load(range.high?)
        ))
    });
    let case = format!(
        "with everything up{}",
        only_if(words::has_autoscalers(record), " and fully scaled out")
    );
    let is_found = headroom.limit().is_some() && !headroom.is_open();
    let first = headroom
        .fills
        .first()
        .filter(|_| is_found)
        .map(|fill| resource(&fill.used));
    let date = headroom
        .months
        .filter(|_| is_found)
        .map(|left| format!("exceeded {}", dates::when(record, left)));
    Some(Tile {
        name: "Capacity today",
        value: headroom.limit().map_or("none".to_owned(), |limit| {
            format!("{}{}", only_if(headroom.is_open(), "over "), load(limit))
        }),
        notes: chain!(
            [case],
            first.map(|(owner, kind)| format!("limited by `{owner}` {kind}")),
            date,
            range
        )
        .collect(),
        tone: if runs_out(record, headroom) {
            Tone::Bad
        } else {
            Tone::Plain
        },
    })
}

pub(super) fn spend(plan: &Plan<'_>) -> Option<Tile> {
    let (record, spend) = (plan.record, plan.spend(plan.budgeted())?);
    let period = format!(
        "for {}, on top of {}",
        dates::span(record, plan.budgeted()),
        costs::sum(record, spend.today)
    );
    let scaled = (spend.autoscaling != 0.0).then(|| {
        format!(
            "includes {} from autoscaling",
            costs::digits(spend.autoscaling)
        )
    });
    Some(Tile {
        name: "Added spend",
        value: costs::sum(record, spend.added()),
        notes: chain([period], scaled).collect(),
        tone: Tone::Plain,
    })
}

fn largest(plan: &Plan<'_>) -> Option<Tile> {
    let step = plan.largest()?;
    let is_later =
        step.purchases[0].first >= plan.budgeted().end && plan.spend(plan.budgeted()).is_some();
    let is_lasting = plan.timeline.is_dated
        && matches!(
            (step.purchases[0].first, step.purchases[0].last),
            (1.., None)
        );
    let when = only_if(is_lasting, "from ".to_owned())
        + &step.when()
        + only_if(is_later, ", after the 12 months that are summed");
    Some(Tile {
        name: if plan.ends.cost_today.is_some() {
            "Highest-priced purchase"
        } else {
            "Largest purchase"
        },
        value: step.cost(),
        notes: vec![format!("{}, {when}", step.what(3))],
        tone: Tone::Plain,
    })
}

/// What is missing, in a line.
pub(crate) fn lacks(record: &Review) -> Option<String> {
    let names = record.lacks.iter().filter_map(|line| line.split_once(':'));
    let names = listed(names.map(|(name, _)| name), usize::MAX, ", ")?;
    Some(format!("this review lacks {names}"))
}
