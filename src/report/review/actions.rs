//! What to do, when, and at what cost: the two steps of the plan, then the other recommendations.

use super::costs::{self, HORIZON, NOW, Stage, TODAY};
use super::words::{self, benefit, hardware, load};
use super::{dates, slides};
use crate::units::{joined, only_if, plural};
use itertools::{Itertools, chain};
use study::review::{Case, Concern, Headroom, Plan, Recommendation, Review, ReviewOutcome};

/// A decision takes in no more actions.
pub(super) const MAX_ACTIONS: usize = 3;
pub(super) const AT_ONCE: &str = "now";
pub(super) const ANY_TIME: &str = "any time";
/// The letters of an action that fit on two lines of a slide.
const MAX_LENGTH: usize = 160;

pub(super) struct Action {
    /// `now`, `from Mar 2027`.
    pub(super) when: String,
    /// Its steps, or a summary of them.
    pub(super) change: String,
    /// Each change, and what it is for.
    pub(super) steps: Vec<(String, String)>,
    /// The benefit, and any trade-offs.
    pub(super) effect: String,
    /// `+400 EUR`, on top of the actions before it; the hardware if that has no price.
    pub(super) cost: String,
}

impl Action {
    pub(super) fn of(record: &Review, fix: &Recommendation) -> Self {
        let today = record.headroom.as_ref().and_then(Headroom::limit);
        let lower = today.zip(fix.lowers_capacity_to);
        let lower = lower.map(|(before, after)| words::capacity_change(before, after));
        let trade_offs = chain(lower, fix.drawback.clone()).join("; ");
        let trade_offs = only_if(!trade_offs.is_empty(), format!("Trade-off: {trade_offs}"));
        let effect = joined(&[benefit(record, fix), trade_offs], ". ");
        Self {
            when: if fix.against != Concern::Capacity
                && fix.against != Concern::Outages
                && record.concerns.contains(&fix.against)
            {
                AT_ONCE
            } else {
                ANY_TIME
            }
            .to_owned(),
            change: fix.change.clone(),
            steps: vec![(fix.change.clone(), effect.clone())],
            effect,
            cost: match fix.added_cost.or(fix.cost).filter(|cost| *cost > 0.0) {
                Some(cost) => costs::difference(record, cost),
                None => hardware(fix.instances, fix.nodes, fix.cores),
            },
        }
    }

    /// `Now: scale …`.
    pub(super) fn line(&self) -> String {
        let when = only_if(self.when != ANY_TIME, self.when.as_str());
        crate::words::capital(&joined(&[when, &self.change], ": "))
    }

    pub(super) fn is_abridged(&self) -> bool {
        self.change != self.steps.iter().map(|(change, _)| change).join("; ")
    }
}

/// Whether its cost is in the `needs`, and so in a step of the plan.
pub(super) fn is_purchase(fix: &Recommendation) -> bool {
    fix.against == Concern::Capacity
        || fix.instances + fix.nodes > 0
        || fix.cores > 0.0
        || fix.added_cost > Some(0.0)
}

/// The recommendations in the order of a decision: what is bought or adds capacity, then other simulated gains, then
/// estimated ones, and last what costs capacity. Purchases keep their order, on which their costs depend.
pub(super) fn ranked(record: &Review) -> impl Iterator<Item = &Recommendation> {
    record
        .recommendations
        .iter()
        .sorted_by_key(|fix| match fix.against {
            _ if is_purchase(fix) => 0,
            _ if fix.lowers_capacity_to.is_some() => 3,
            Concern::Outages if words::is_estimate(record) => 2,
            _ => 1,
        })
}

pub(super) fn all(record: &Review) -> Vec<Action> {
    let steps = record
        .plan
        .iter()
        .flat_map(|plan| chain(now(record, plan), later(record, plan)));
    let others = ranked(record).filter(|fix| record.plan.is_none() || !is_purchase(fix));
    chain(steps, others.map(|fix| Action::of(record, fix))).collect()
}

/// What today's peak needs, and whatever else is bought.
fn now(record: &Review, plan: &Plan) -> Option<Action> {
    let ramp = record.day.as_ref().and_then(|day| day.ramp.as_ref());
    let lagging = ramp.and_then(|ramp| ramp.lagging.as_ref());
    let is_for_ramp = lagging.is_some_and(|service| {
        plan.now
            .settings
            .contains_key(&format!("services.{service}.autoscale.min"))
    });
    let purpose = purpose(record, plan.now.holds, plan.now.load, "today")
        + only_if(is_for_ramp, ", and has more instances ready for the ramp");
    let sized = plan
        .now
        .changes
        .iter()
        .map(|change| (change.clone(), purpose.clone()));
    let bought = ranked(record).filter(|fix| is_purchase(fix) && fix.against != Concern::Capacity);
    let steps = chain(sized, bought.flat_map(|fix| Action::of(record, fix).steps));
    step(
        record,
        AT_ONCE.to_owned(),
        steps.collect(),
        &Vec::from_iter(plan.now.settings.keys()),
        [TODAY, NOW],
    )
}

/// What the horizon needs beyond that. It begins when the capacity after the first step runs out.
fn later(record: &Review, plan: &Plan) -> Option<Action> {
    let purpose = purpose(
        record,
        reaches_goal(record),
        plan.horizon.load,
        &dates::horizon(record),
    );
    let new = plan
        .horizon
        .changes
        .iter()
        .filter(|change| !plan.now.changes.contains(change));
    let today = match plan.survives {
        Some(_) => words::main_loss(record).map(|loss| loss.capacity),
        None => record.headroom.as_ref().and_then(Headroom::limit),
    };
    let capacity = plan
        .now
        .capacity
        .or(today)
        .filter(|capacity| *capacity >= plan.now.load);
    let when = match capacity.and_then(|capacity| dates::months_until(record, capacity)) {
        Some(left @ 1.0..) => {
            let by = if record.start.is_some() {
                "from"
            } else {
                "after"
            };
            format!("{by} {}", dates::date(record, left.min(dates::HORIZON)))
        }
        Some(_) => "within a month".to_owned(),
        None => "as load grows".to_owned(),
    };
    let changed = plan
        .horizon
        .settings
        .iter()
        .filter(|(path, value)| plan.now.settings.get(*path) != Some(*value));
    let paths = Vec::from_iter(changed.map(|(path, _)| path));
    let mut action = step(
        record,
        when,
        new.map(|change| (change.clone(), purpose.clone()))
            .collect(),
        &paths,
        [NOW, HORIZON],
    )?;
    // The changes start from today's values, which would confuse below a first step that has moved them.
    if action.steps.len() > 1
        && paths
            .iter()
            .any(|path| plan.now.settings.contains_key(*path))
    {
        action.change = abridged(record, action.steps.len(), &paths, [NOW, HORIZON]);
    }
    action.effect.extend(
        capacity.map(|capacity| format!("; start before the peak reaches {}", load(capacity))),
    );
    Some(action)
}

fn purpose(record: &Review, holds: bool, rate: f64, when: &str) -> String {
    let lead = if holds {
        "carries"
    } else {
        "helps, but does not carry"
    };
    format!(
        "{lead} {} {when}{}",
        load(rate),
        words::planned_loss(record)
    )
}

fn step(
    record: &Review,
    when: String,
    steps: Vec<(String, String)>,
    paths: &[&String],
    [from, to]: [Stage; 2],
) -> Option<Action> {
    steps.first()?;
    let whole = steps.iter().map(|(change, _)| change).join("; ");
    let change = if steps.len() == 1 || fits(&whole) {
        whole
    } else {
        abridged(record, steps.len(), paths, [from, to])
    };
    Some(Action {
        when,
        change,
        effect: steps.iter().map(|(_, purpose)| purpose).unique().join("; "),
        cost: costs::purchase(record, from, to).unwrap_or_else(|| {
            if record.nodes.is_empty() {
                hardware(0, 0, 0.0)
            } else {
                "no new nodes".to_owned()
            }
        }),
        steps,
    })
}

fn fits(text: &str) -> bool {
    words::plain(text).chars().count() <= MAX_LENGTH
}

/// Many changes by the services that they enlarge or whose `paths` they set, the costliest first.
fn abridged(record: &Review, changes: usize, paths: &[&String], [from, to]: [Stage; 2]) -> String {
    let added = |need| costs::added(&[need], from, to).unwrap_or(0.0);
    let grown = record
        .needs
        .iter()
        .filter(|need| {
            let own = format!("services.{}.", need.name);
            (from(need).count, from(need).cores) != (to(need).count, to(need).cores)
                || paths.iter().any(|path| path.starts_with(&own))
        })
        .sorted_by(|a, b| added(b).total_cmp(&added(a)));
    let (zones, services): (Vec<_>, Vec<_>) = grown.partition(|need| need.is_zone);
    let names = |most| words::names(services.iter().take(most).map(|need| &need.name));
    let changes = plural(changes as u64, "change");
    let nodes = if zones.iter().any(|zone| to(zone).count > from(zone).count) {
        "add nodes, and "
    } else {
        only_if(!zones.is_empty(), "enlarge nodes, and ")
    };
    match format!("{nodes}scale or tune {}", names(usize::MAX)) {
        _ if services.is_empty() => format!("make {changes}"),
        text if fits(&text) => format!("{changes} to {text}"),
        _ => format!(
            "{changes} to {nodes}scale or tune {} services, above all {}",
            services.len(),
            names(3)
        ),
    }
}

/// Whether the SLOs are met at the horizon, after the loss that the plan is for. The run of the whole patch has the last word.
pub(super) fn reaches_goal(record: &Review) -> bool {
    record.plan.as_ref().is_some_and(|plan| match &plan.check {
        Some(row) => row
            .cells
            .iter()
            .filter(|cell| {
                cell.case == Case::AllUp
                    || plan
                        .survives
                        .is_some_and(|loss| loss.name() == cell.case.name())
            })
            .all(|cell| cell.trial.holds),
        None => plan.horizon.holds,
    })
}

/// That in a sentence, with the obstacle.
pub(super) fn outcome(record: &Review) -> Option<String> {
    let plan = record.plan.as_ref()?;
    let goal = format!(
        "{} {}{}",
        load(plan.horizon.load),
        dates::horizon(record),
        words::planned_loss(record)
    );
    if reaches_goal(record) {
        return Some(format!("The plan meets the SLOs for {goal}."));
    }
    let checked = plan
        .check
        .iter()
        .flat_map(|row| &row.cells)
        .map(|cell| &cell.trial);
    let obstacle = chain(checked, &plan.horizon.obstacle).find(|trial| !trial.holds);
    let why = obstacle.map(|trial| words::cause(trial).unwrap_or_else(|| crate::size::what(trial)));
    Some(format!(
        "{}.",
        chain([format!("No plan was found for {goal}")], why).join(": ")
    ))
}

/// Why there is no action.
pub(super) fn none(record: &Review) -> &'static str {
    match record.outcome {
        ReviewOutcome::Holds => "No change is needed.",
        ReviewOutcome::Unfinished => "No fix was confirmed before the review was stopped.",
        _ => "None of the fixes that were tried helps.",
    }
}

/// The sentences below so many `shown` actions: what all of them cost and achieve, and what can be saved.
pub(super) fn totals(record: &Review, shown: usize) -> Vec<String> {
    let (actions, needs) = (all(record), Vec::from_iter(&record.needs));
    let cost = match [TODAY, HORIZON].map(|stage| costs::total(&needs, stage)) {
        [Some(today), Some(later)] if today != later => Some(format!(
            "cost {} → {}",
            costs::digits(today),
            costs::money(record, later)
        )),
        [today, _] => costs::purchase(record, TODAY, HORIZON)
            .or(today.map(|cost| format!("cost stays at {}", costs::money(record, cost)))),
    };
    let capacities = words::planned_capacities(record);
    let mut each = capacities
        .iter()
        .map(|(capacity, case)| format!("{} with {case}", load(*capacity)));
    let capacity = (!capacities.is_empty()).then(|| format!("capacity {}", each.join(", ")));
    let hidden: usize = actions
        .iter()
        .skip(shown)
        .map(|action| action.steps.len())
        .sum();
    let hidden = only_if(
        hidden > 0,
        format!(" (and {} not shown here)", plural(hidden as u64, "change")),
    );
    let total = match chain(cost, capacity).join("; ") {
        _ if actions.is_empty() => Some(none(record).to_owned()),
        effects if effects.is_empty() => None,
        effects => Some(format!("All together{hidden}: {effects}.")),
    };
    let saved = slides::needs::saved(record).map(|saved| format!("Optional: {saved}."));
    let left = record
        .together
        .as_ref()
        .and_then(|all| super::summary::cases(&all.peak, false));
    let left = left.map(|cases| format!("The SLOs are then still missed {cases}."));
    chain!(
        total,
        outcome(record).filter(|_| !reaches_goal(record)).or(left),
        saved
    )
    .collect()
}
