//! The answer of a review: its headline, its findings, and a few large numbers. All media show these same texts.

use super::limit::{self, Limit};
use super::plan::{Bought, Plan, Spend};
use super::words::{self, amplified, load, resource, whole_percent};
use super::{bottlenecks, conditions, costs, dates};
use crate::sections::assumptions::{open_bottleneck, wide_capacity};
use itertools::{Itertools, chain};
use media::style::Tone;
use media::units::{listed, only_if, plural, quoted, series, significant};
use media::words::capital;
use study::PurchasedUnit;
use study::objectives::Verdict;
use study::review::{Case, Concern, LoadRow, Review, ReviewOutcome};

/// A large number, and what it means.
pub(crate) struct Tile {
    pub(crate) name: String,
    pub(crate) value: String,
    /// The decision slide has room only for the first.
    pub(crate) notes: Vec<String>,
    pub(crate) tone: Tone,
}

pub(crate) fn title(record: &Review) -> String {
    format!("Capacity review of {}", record.model)
}

/// Whether the SLOs are met, for how long, and what the plan costs.
pub(crate) fn headline(record: &Review) -> (Tone, String) {
    verdict(record, false)
}

/// The headline of the decision slide. It leaves out the loss and the cost if the plan below it has them.
pub(super) fn short_headline(record: &Review) -> String {
    let has_plan =
        Plan::advised(record).is_some_and(|plan| plan.holds() && !plan.steps().is_empty());
    verdict(record, has_plan).1
}

fn verdict(record: &Review, is_short: bool) -> (Tone, String) {
    let at = record.peak().and_then(|row| row.load);
    let at = at.map_or(String::new(), |peak| format!(" at {}", load(peak)));
    let slos = format!("{}SLOs", only_if(!record.has_objectives, "default "));
    let baseline = record.peak().and_then(|row| row.cells.first());
    let range = wide_capacity(record.assumptions.as_ref());
    let is_met = matches!(record.outcome, ReviewOutcome::Holds | ReviewOutcome::AtRisk);
    let saving = Plan::advised(record)
        .filter(|_| is_met && range.is_none())
        .and_then(|plan| saving(&plan));
    let state = match record.outcome {
        ReviewOutcome::Unfinished => {
            "the review was stopped: it has only the parts that were finished".to_owned()
        }
        _ if record.studied_at.is_some() => format!(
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
        _ if let Some(case) = limit::lacks_instances(record) => {
            format!(
                "{slos} are met today, but too few instances run to lose one {}",
                case.name()
            )
        }
        _ if let Some(case) = missed_goal(record) => format!(
            "{slos} are met today, but not with {}",
            words::any_lost(case.name())
        ),
        _ if let (Some(limit), None, None) = (Limit::planned(record), &range, &saving) => {
            let and = if limit.runs_out(record) { "but" } else { "and" };
            let lasts = if is_short {
                limit.reach(record)
            } else {
                limit.lasts(record)
            };
            format!("{slos} are met today, {and} {lasts}")
        }
        _ => format!("{slos} are met today"),
    };
    let purchases =
        Plan::of(record).map(|plan| match open_bottleneck(record.assumptions.as_ref()) {
            Some(_) => "measure it before you buy hardware".to_owned(),
            None => expense(&plan) + only_if(range.is_some(), " as assumed"),
        });
    let is_sure = record
        .peak()
        .is_none_or(|peak| peak.cells[0].trial.verdict == Verdict::Met);
    let tone = match record.outcome {
        ReviewOutcome::Holds if is_sure && record.calm_loss().is_none() => Tone::Good,
        ReviewOutcome::Misses => Tone::Bad,
        _ => Tone::Warning,
    };
    let text = match saving {
        Some(saving) => format!("{saving}; {state}"),
        None => chain!(range, [state], purchases.filter(|_| !is_short)).join("; "),
    };
    (tone, capital(&text))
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

/// What can be given back, if the plan pays for nothing else.
fn saving(plan: &Plan<'_>) -> Option<String> {
    let buys = plan.timeline.purchases.iter().any(|purchase| {
        plan.months().contains(&purchase.first)
            && (purchase.cost != Some(0.0) || plan.ends.cost_today.is_none())
    });
    let last = plan.timeline.months[plan.months()]
        .last()
        .filter(|_| !buys)?;
    let sum = match plan.spend(plan.months()) {
        Some(spend) if spend.savings > 0.0 => format!(
            "{} over {}",
            costs::sum(plan.record, spend.savings),
            plural(plan.months().len() as u64, "month")
        ),
        None if last.saved > 0.0 => costs::money(plan.record, last.saved),
        _ if plan.ends.cost_today.is_some() => return None,
        _ => {
            let amounts = Vec::from_iter(plan.steps().into_iter().flat_map(|step| step.amounts));
            let fewer = |is_nodes: bool| {
                let own = amounts
                    .iter()
                    .filter(|amount| (amount.unit == PurchasedUnit::Nodes) == is_nodes);
                own.map(|amount| amount.from - amount.to).sum::<f64>() as u32
            };
            let counts = words::counts(
                [false, true]
                    .map(|is_nodes| (is_nodes, fewer(is_nodes)))
                    .into_iter(),
            );
            return (!counts.is_empty()).then(|| format!("{counts} can be given back"));
        }
    };
    Some(format!("giving back unused capacity saves {sum}"))
}

/// `the plan adds 5,900 USD over 12 months`.
pub(super) fn expense(plan: &Plan<'_>) -> String {
    if let Some(month) = plan
        .months()
        .find(|month| !plan.timeline.months[*month].holds)
    {
        return format!(
            "no plan was found for {}",
            load(plan.timeline.months[month].load)
        );
    }
    let bought = plan
        .months()
        .filter(|month| !plan.active(*month).is_empty())
        .map(|month| (month, plan.bought_for(month)));
    let size = |bought: &Bought| (bought.cost, bought.instances + bought.nodes + bought.cores);
    let most = bought.reduce(|most, next| {
        if size(&next.1) > size(&most.1) {
            next
        } else {
            most
        }
    });
    let months = plural(plan.months().len() as u64, "month");
    match (most, plan.spend(plan.months()).map(Spend::added)) {
        (None, _) => "nothing needs to be bought".to_owned(),
        (_, Some(0.0)) => "the plan costs nothing extra".to_owned(),
        (_, Some(added)) => {
            let verb = if added > 0.0 { "adds" } else { "saves" };
            format!(
                "the plan {verb} {} over {months}",
                costs::sum(plan.record, added.abs())
            )
        }
        (Some((month, bought)), None) => {
            let need = match plan.ends.cost_today.zip(plan.timeline.months[month].cost) {
                Some((today, cost)) if cost > today => {
                    format!("adds {}", costs::money(plan.record, cost - today))
                }
                Some(_) => return "the plan fits into today's budget".to_owned(),
                None if bought.instances + bought.nodes > 0.0 => format!(
                    "needs {}",
                    words::hardware(bought.instances as u32, bought.nodes as u32, 0.0)
                ),
                None if bought.cores > 0.0 => "needs larger machines".to_owned(),
                None => return "the plan needs no more instances, but other changes".to_owned(),
            };
            format!(
                "the plan {need} {}{}",
                only_if(plan.timeline.is_dated, "by "),
                plan.date(month)
            )
        }
    }
}

/// What the plan achieves, and what it leaves open.
pub(super) fn conclusions(record: &Review) -> Vec<String> {
    let workloads = Plan::advised(record).and_then(|plan| conditions::workloads(&plan));
    chain!(outcome(record), doubts(record), workloads, limits(record)).collect()
}

pub(super) fn outcome(record: &Review) -> Option<String> {
    let outcome = Plan::advised(record).as_ref().map(Plan::outcome);
    outcome.or(open_bottleneck(record.assumptions.as_ref()).map(|why| capital(&why) + "."))
}

/// What was found that could change the plan, besides the warnings of the record.
pub(super) fn doubts(record: &Review) -> Vec<String> {
    let risks = chain(fails_without_faults(record), assumed(record));
    chain!(
        Plan::advised(record).and_then(|plan| plan.second_test()),
        listed(risks, usize::MAX, "; ").map(|risks| format!("Open risk: {risks}.")),
        super::slides::capacity::default_limit(record)
    )
    .collect()
}

/// What the plan gives up or leaves out.
pub(super) fn limits(record: &Review) -> Vec<String> {
    let Some(plan) = &Plan::advised(record) else {
        return Vec::from_iter(limit::transition(record));
    };
    chain!(
        conditions::risk_of_saving(plan),
        conditions::pinned(plan),
        conditions::spared(plan),
        costs::trend(plan).filter(|_| plan.spend(plan.months()).is_none()),
        plan.partitions(),
        limit::transition(record),
        plan.not_sized()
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
        words::single_points(&Vec::from_iter(words::single_points_left(record))),
        stays_down(record),
        has(Concern::OwnFaults)
            .then(|| "it misses its SLOs under the model's own faults".to_owned()),
        has(Concern::Deployments).then(|| "it misses its SLOs during deployments".to_owned()),
        record.risks.as_ref().and_then(crate::weakest::loss),
        over_budget(record).filter(|_| has(Concern::Outages)),
    );
    all.map(|text| capital(&text) + ".").collect()
}

/// No fault costs as much as what fails all year.
fn fails_without_faults(record: &Review) -> Option<String> {
    let (workload, share) = record.calm_loss().filter(|_| record.studied_at.is_none())?;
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
    chain!(
        baseline(record),
        capacity(record),
        plan.as_ref().and_then(|plan| spend(plan).or(demand(plan)))
    )
    .collect()
}

/// The highest load that the plan is for.
fn demand(plan: &Plan<'_>) -> Option<Tile> {
    let (highest, when) = dates::busiest(plan.record)?;
    Some(Tile {
        name: "Highest demand".to_owned(),
        value: load(highest),
        notes: vec![when],
        tone: Tone::Plain,
    })
}

/// `with one node or zone lost`: the losses of a row with which the SLOs hold, or do not.
pub(crate) fn losses(row: &LoadRow, holds: bool) -> Option<String> {
    let cells = row.cells.iter().filter(|cell| {
        !matches!(cell.case, Case::AllUp | Case::Deployment) && cell.trial.holds == holds
    });
    let places = Vec::from_iter(cells.map(|cell| cell.case.name()));
    (!places.is_empty()).then(|| format!("with one {} lost", series(&places, "or")))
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
        name: row.load.map_or("SLOs today".to_owned(), |peak| {
            format!("SLOs at today's {}", load(peak))
        }),
        value: value.to_owned(),
        notes: Vec::from_iter(detail),
        tone,
    })
}

/// The range of the capacity, if the assumed values matter to it.
pub(super) fn capacity_range(record: &Review) -> Option<String> {
    let mut ranges = record.assumptions.iter().flat_map(|ranges| &ranges.figures);
    let range = ranges.find(|range| range.matters)?;
    Some(format!(
        "{} to {} with other assumed values",
        significant(range.low?, 3),
        load(range.high?)
    ))
}

pub(super) fn capacity(record: &Review) -> Option<Tile> {
    record.headroom.as_ref()?;
    let (planned, all_up) = (Limit::planned(record), Limit::all_up(record));
    let case = planned
        .as_ref()
        .map(|limit| format!(" with {}", limit.case()));
    let most = planned.as_ref().and_then(|limit| limit.scaled_out);
    let scaled = words::has_autoscalers(record) && most.is_none();
    let scaled = scaled.then(|| "fully scaled out".to_owned());
    let months = planned.as_ref().and_then(|limit| limit.months);
    let date = months.map(|left| dates::runs_out(record, left));
    let then = months.and_then(|left| {
        let month = record.timeline.as_ref()?.months.get(left as usize)?;
        let name = dates::month(record, left as usize);
        let then = load(month.capacity_today?);
        match most {
            None => Some(format!("{then} in {name}'s mix")),
            Some(_) if planned.as_ref()?.text() == then => None,
            Some(_) => Some(format!("{then} with {name}'s instances")),
        }
    });
    let first = bottlenecks::of_capacity(record);
    let bottleneck = first
        .filter(|_| all_up.as_ref().is_some_and(|limit| !limit.is_open))
        .filter(|first| first.months == months)
        .map(|first| resource(&first.fill.used))
        .map(|(owner, kind)| format!("limited by `{owner}` {kind}"));
    let higher = all_up.filter(|all_up| {
        planned
            .as_ref()
            .is_some_and(|limit| limit.text() != all_up.text())
    });
    let higher = higher.map(|limit| {
        let is_lower = planned
            .as_ref()
            .is_some_and(|after| after.load > limit.load);
        format!(
            "{} with everything up{}",
            limit.text(),
            only_if(is_lower && !limit.is_open, ", in other runs")
        )
    });
    let mix =
        (bottlenecks::is_mixed(record) && then.is_none()).then(|| "in today's mix".to_owned());
    let basis = listed(chain(mix, scaled), 2, ", ").filter(|_| planned.is_some());
    Some(Tile {
        name: format!("Capacity today{}", case.unwrap_or_default()),
        value: planned.as_ref().map_or("none".to_owned(), Limit::text),
        notes: chain!(
            then,
            most.map(|most| format!("{} fully scaled out", load(most))),
            bottleneck,
            basis,
            date,
            higher,
            capacity_range(record)
        )
        .collect(),
        tone: if planned.is_none_or(|limit| limit.runs_out(record)) {
            Tone::Bad
        } else {
            Tone::Plain
        },
    })
}

/// `None` if nothing is bought, given back or scaled.
pub(super) fn spend(plan: &Plan<'_>) -> Option<Tile> {
    let (record, spend) = (plan.record, plan.spend(plan.months())?);
    let parts = [
        (spend.purchases, "for purchases"),
        (-spend.savings, "given back"),
        (spend.autoscaling, "from autoscaling"),
    ];
    let parts = Vec::from_iter(
        parts
            .into_iter()
            .filter(|(sum, _)| *sum != 0.0)
            .map(|(sum, name)| format!("{} {name}", costs::digits(sum))),
    );
    parts.first()?;
    let period = format!("over {}", plural(plan.months().len() as u64, "month"));
    let today = format!(
        "against {} at today's rate",
        costs::sum(record, spend.today)
    );
    Some(Tile {
        name: if spend.added() < 0.0 {
            "Lower spend"
        } else {
            "Added spend"
        }
        .to_owned(),
        value: costs::sum(record, spend.added().abs()),
        notes: chain(
            [period, today],
            (parts.len() > 1 || spend.autoscaling != 0.0).then(|| parts.join(", ")),
        )
        .collect(),
        tone: Tone::Plain,
    })
}

/// What is missing, in a line.
pub(crate) fn lacks(record: &Review) -> Option<String> {
    let names = record.lacks.iter().filter_map(|line| line.split_once(':'));
    let names = listed(names.map(|(name, _)| name), usize::MAX, ", ")?;
    Some(format!("this review lacks {names}"))
}
