//! A capacity review: whether a model holds, how far its load can grow, what will hurt it, and what to change.
//!
//! All parts share one `setup`. `loads`, `headroom` and `risks` ask the searches of `size`, `capacity` and `weakest`;
//! `after_loss`, `day`, `ramp`, `dependencies` and `overload` have runs of their own. The `planner` has the search of `size` meet the
//! `forecast` in the `mix` of each month, `outlook` dates what runs out, `savings` finds what can be given back, and `purchases` and `steps` make a `timeline` of both. `recommend` takes the `safeguards`, and has a `proposal` sought for each other concern; the `chooser` measures
//! and confirms them with the `gauges`. `needs` sums up the hardware, and `gaps` says what is left open.

mod after_loss;
mod autoscaling;
mod chooser;
mod day;
mod dependencies;
pub mod forecast;
mod gaps;
mod gauges;
pub mod growth;
mod harms;
mod headroom;
mod loads;
pub mod mix;
pub mod month;
mod needs;
mod outlook;
mod overload;
mod plan;
mod planned_capacity;
mod planner;
mod profile;
mod proposal;
mod purchases;
mod ramp;
mod recommend;
mod recommendation;
mod record;
mod risks;
pub mod safeguards;
mod savings;
mod setup;
mod steps;
pub mod timeline;

pub use after_loss::CapacityAfterLoss;
pub use day::{Day, Hour};
pub use dependencies::SLOWER;
pub use growth::Growth;
pub use month::Month;
pub use needs::{Footprint, Need};
pub use overload::SURGE;
pub use plan::{Milestone, Plan, Saving};
pub use ramp::Ramp;
pub use recommendation::*;
pub use record::*;

use crate::advice::ModelFile;
use crate::assumptions::untried_ranges;
use crate::assumptions::{Assumed, of_run};
use crate::size::Demand;
use crate::size::Survive;
use ::record::error::StudyError;
use diagnosis::explain;
use gauges::OfCapacity;
use itertools::Itertools;
use measure::figures::times::Statistic;
use measure::key::{Figure, Kind, MetricKey};
use measure::objectives::{Verdict, objectives_of};
use mix::MonthLoad;
use model::{Loaded, Set, Template};
use overload::Surge;
use planner::Planner;
use recommend::Adviser;
use setup::{Part, Setup};
use sorted::Ordered;
use std::cmp::Reverse;
use trials::progress::Progress;
use trials::quantity::significant;
use trials::variant::Variant;

/// Changes are tried against the model's own faults if its run has at most this many events.
const MAX_OWN_EVENTS: f64 = 5e6;
/// The replications with everything up, against which each fix is compared.
const CALM_RUNS: u32 = 4;
/// An overloaded system is studied at this share of its capacity, at which requests hardly queue.
const CARRIED: f64 = 0.7;
/// An unclear verdict with a smaller margin makes that of the review unclear.
const CLOSE: f64 = 0.1;

/// The settings of a review.
#[derive(Clone, Debug, Default)]
pub struct ReviewPlan {
    /// Multiplies the length of the runs; 1 without one.
    pub effort: Option<f64>,
    /// How fast the load grows, and how that was written.
    pub growth: Option<(Growth, String)>,
    /// The month in which the model has its load.
    pub start: Option<Month>,
    /// The loss to plan for.
    pub survive: Option<Survive>,
    /// The traces from which the host adds [`Review::measurements`].
    pub against: Vec<String>,
    /// Does not try other values than the assumed ones.
    pub as_assumed: bool,
    /// What is known of the demand besides `growth`.
    pub forecast: forecast::Forecast,
    /// Leaves out deployments, dependencies, surges, downtime and their fixes.
    pub skips_risks: bool,
}

/// Reviews the model that a template has `loaded` with the sets of `file`.
///
/// The record is the same for any number of threads. If `progress` requests a stop, it has the parts that were finished.
///
/// # Errors
/// [`StudyError::Stopped`] when it was stopped before the first part; [`StudyError::NoObjective`] for a model without
/// `slo` that answers nothing.
pub fn review(
    template: &Template,
    loaded: &Loaded,
    file: ModelFile<'_>,
    plan: &ReviewPlan,
    progress: &Progress,
) -> Result<Review, StudyError> {
    Part::Loads.announce(progress, plan.skips_risks);
    let setup = Setup::new(template, loaded, file, plan, progress)?;
    let calm = setup.calm(&[], CALM_RUNS)?;
    let run = setup.bench.record(&calm.model, Some(1))?;
    let mut record = Review {
        model: loaded.model.name.clone(),
        growth: plan.growth.as_ref().map(|(_, text)| text.clone()),
        start: plan.start,
        currency: loaded
            .sources
            .json("currency")
            .and_then(|unit| Some(unit.as_str()?.to_owned())),
        survive: plan.survive,
        objectives: objectives_of(&setup.model),
        has_objectives: !setup.is_derived,
        workloads: workloads(&calm)?,
        nodes: nodes(&calm),
        needs: setup.needs([(MonthLoad::today(&setup), &[]); 2]),
        system: run.topology.clone(),
        assumptions: untried_ranges(&[Assumed::new(template, file.sets, loaded)]),
        seed: loaded.model.run.seed,
        skipped_risks: plan.skips_risks,
        ..Review::default()
    };
    let result = fill(&mut record, &setup, plan, calm);
    if let Some(stopped) = progress.end_search(result, setup.open_parts())? {
        record.concerns = concerns(&record);
        record.warnings.push(stopped);
    } else {
        record.outcome = outcome(&record);
    }
    record.lacks = gaps::lacks(loaded, &record, plan);
    record.warnings.extend(setup.harms.sentences());
    record
        .warnings
        .extend(setup.bench.baseline.notes(&setup.model));
    record.commands = gaps::commands(file, loaded, &record, plan);
    record.runs = setup.bench.runs();
    record.violations = setup.bench.violations();
    Ok(record)
}

/// Adds part after part.
fn fill(
    record: &mut Review,
    setup: &Setup<'_>,
    plan: &ReviewPlan,
    calm: Variant<'_>,
) -> Result<(), StudyError> {
    let progress = setup.bench.progress;
    setup.begin(Part::Loads);
    let mixes = mix::setups(setup, plan)?;
    let demand = MonthLoad::all(setup, &mixes, plan);
    for level in loads::levels(setup, plan) {
        let horizon = demand.last().filter(|_| level.0 == Level::Grown);
        record.loads.push(loads::row(
            horizon.map_or(setup, |load| load.setup),
            level,
            &[],
        )?);
        if let Some(peak) = record.peak() {
            let verdict = if peak.cells[0].trial.holds {
                "are met"
            } else {
                "are missed"
            };
            progress.tell("with everything up", format!("the SLOs {verdict}"));
        }
    }
    setup.begin(Part::Headroom);
    let mut measured = None;
    if let Some(peak) = setup.peak {
        // A capacity says nothing of another mix.
        let rows = record
            .loads
            .iter()
            .filter(|row| mixes.is_empty() || row.level != Level::Grown);
        let (found, usage, ranges) = headroom::headroom(
            setup,
            &Vec::from_iter(rows.cloned()),
            peak,
            plan,
            &mut record.warnings,
        )?;
        record.assumptions = ranges.or(record.assumptions.take());
        let row = record.peak().cloned();
        let found = record.headroom.insert(found);
        if let Some(limit) = found.limit().filter(|_| !found.is_open()) {
            progress.tell("capacity", format!("about {}/s", significant(limit, 2)));
        }
        if let Some(row) = &row {
            found.after_loss = after_loss::capacities(setup, row, (found, &usage), plan)?;
            record.outages = after_loss::outages(setup, row)?;
        }
        record.day = day::day(setup, found)?;
        measured = Some((usage, OfCapacity::new(setup, found)));
    } else if record.assumptions.is_some() && !plan.as_assumed {
        let assumed = Assumed::new(
            setup.bench.template,
            &setup.sets(&setup.at(1.0, &[])),
            setup.own,
        );
        let run = setup.bench.record(&calm.model, None)?;
        record.assumptions = of_run(&assumed, &run, progress).or(record.assumptions.take());
    }
    progress.go_on()?;
    setup.begin(Part::Plan);
    let planner = measured
        .as_ref()
        .map(|(usage, gauge)| add_plan(record, setup, plan, (usage, &demand), gauge))
        .transpose()?;
    if let Some(found) = &record.headroom {
        let busiest = record
            .timeline
            .iter()
            .flat_map(|timeline| &timeline.busiest)
            .flat_map(|month| &month.today);
        let mut rows = Vec::from_iter(record.loads.iter().chain(busiest).cloned());
        rows.retain(|row| mixes.is_empty() || row.level != Level::Grown);
        record
            .warnings
            .extend(headroom::contradiction(found, &rows, &setup.model));
    }
    let planned = planner
        .as_ref()
        .zip(measured.as_ref().map(|(_, gauge)| gauge));

    // The figures of an overloaded system would only tell how long its runs are.
    let misses = record.peak().is_some_and(|row| !row.holds(None));
    let limit = record
        .headroom
        .as_ref()
        .and_then(Headroom::limit)
        .filter(|limit| misses && Some(*limit) < setup.peak);
    record.studied_at = limit.map(|limit| significant(CARRIED * limit, 2));
    if plan.skips_risks {
        record.not_covered = gaps::not_covered(setup, 0, true);
        record.concerns = concerns(record);
        return Ok(());
    }
    let Some(load) = record.studied_at else {
        return add_studies(record, [setup; 2], plan, planned, &calm);
    };
    let (template, mut sets) = (setup.bench.template, setup.bench.sets.clone());
    sets.push(Set::new("run.load", format!("{load}/s")));
    let loaded = template.loaded(&sets).map_err(StudyError::InvalidModel)?;
    let mut file = setup.file;
    file.sets = &sets;
    let mut lower = Setup::new(template, &loaded, file, plan, progress)?;
    lower.is_derived = setup.is_derived;
    let calm = lower.calm(&[], CALM_RUNS)?;
    let result = add_studies(record, [setup, &lower], plan, planned, &calm);
    setup.bench.count(0, lower.bench.violations());
    result
}

fn add_plan<'a>(
    record: &mut Review,
    setup: &'a Setup<'a>,
    plan: &ReviewPlan,
    (usage, demand): (&'a Demand, &[MonthLoad<'a>]),
    gauge: &OfCapacity<'_>,
) -> Result<Planner<'a>, StudyError> {
    let planner = Planner::new(setup, (usage, demand), plan, record)?;
    let (last, horizon) = (planner.demand.len() - 1, planner.horizon());
    let gauge = record
        .headroom
        .iter()
        .any(|today| {
            !today.is_open() || planner.loss.is_some() && today.without_instance().is_some()
        })
        .then_some(gauge);
    let mut summary = planner.summary(gauge)?;
    if let Some(row) = record
        .loads
        .last()
        .filter(|_| !plan.skips_risks && !planner.system(last).is_empty())
    {
        summary.check = Some(loads::row(
            horizon.setup,
            (row.level, horizon.factor),
            &planner.system(last),
        )?);
    }
    if let Some(headroom) = record.headroom.as_mut().filter(|_| planner.is_mixed()) {
        planner.date_by_mix(headroom, plan)?;
    }
    let mut timeline = planner.timeline(plan, record)?;
    timeline.busiest = Some(loads::busiest(
        &planner,
        timeline.budgeted(),
        record,
        &summary,
    )?);
    let after_loss = record
        .peak()
        .zip(planner.loss)
        .and_then(|(peak, loss)| peak.cell(Case::of(loss)));
    if let Some(cell) = after_loss.filter(|cell| cell.trial.holds) {
        timeline.recovery = after_loss::outage(setup, cell, &planner.spared)?;
    }
    if let Some((gauge, today)) = gauge.zip(record.headroom.as_ref()) {
        let today = after_loss::planned_for(planner.loss, today);
        planner.add_capacities(&mut timeline, gauge, today)?;
    }
    (record.plan, record.timeline) = (Some(summary), Some(timeline));
    record.needs = planner.setup.needs([
        (planner.demand[0], &planner.system(0)),
        (horizon, &planner.system(last)),
    ]);
    record.advice = proposal::advice(
        setup.file,
        &planner.setup.with_prices(&planner.sets_of(|_| true)),
    );
    if let Some(day) = &mut record.day {
        day.ramp_with_plan.clone_from(&planner.ramp);
    }
    Ok(planner)
}

/// Adds what is no question of capacity. It is studied at the load of the second setup, at which the `calm` runs were made.
fn add_studies<'a>(
    record: &mut Review,
    [at_peak, setup]: [&'a Setup<'a>; 2],
    plan: &ReviewPlan,
    planned: Option<(&'a Planner<'a>, &'a OfCapacity<'a>)>,
    calm: &'a Variant<'a>,
) -> Result<(), StudyError> {
    at_peak.begin(Part::Dependencies);
    let mut repeats_own = true;
    if model::has_disturbances(&setup.own.model) {
        let (found, events) = own_faults(setup)?;
        (record.own_faults, repeats_own) = (found, events as f64 <= MAX_OWN_EVENTS * setup.effort);
    }
    let untried = dependencies::fill(setup, record)?;
    record.not_covered = gaps::not_covered(setup, untried, repeats_own);

    at_peak.begin(Part::Overloads);
    let surges = Vec::from_iter(
        record
            .headroom
            .iter()
            .flat_map(|headroom| Surge::all(setup, headroom)),
    );
    for surge in &surges {
        record.overloads.extend(surge.overload(setup, &[])?);
    }

    at_peak.begin(Part::Risks);
    let known = record.warnings.len();
    record.risks = risks::risks(setup, &mut record.warnings)?;
    if let Some(timeline) = &mut record.timeline {
        timeline.warnings_of_risks = record.warnings[known..].to_vec();
    }
    record.concerns = concerns(record);
    if record.concerns.contains(&Concern::Deployments) {
        record.deployment_causes = loads::deployment_causes(setup)?;
    }
    let (surge, as_assumed) = (surges.last().copied(), plan.as_assumed);
    Adviser {
        at_peak,
        setup,
        planned,
        surge,
        repeats_own,
        as_assumed,
        calm,
    }
    .fill(record)?;
    at_peak.begin(Part::End);
    Ok(())
}

fn workloads(variant: &Variant<'_>) -> Result<Vec<WorkloadAtPeak>, StudyError> {
    let each = variant.model.workloads.iter().map(|workload| {
        let issued = variant.count(Figure::Issued.of(workload))? / variant.measured_seconds();
        Ok(WorkloadAtPeak {
            name: workload.name.clone(),
            load: workload.source.rate().unwrap_or(issued),
            availability: variant.mean(Figure::Availability.of(workload)),
            p50: variant.mean(Figure::Latency(Statistic::P50).of(workload)),
            p99: variant.mean(Figure::Latency(Statistic::P99).of(workload)),
        })
    });
    each.collect()
}

fn nodes(variant: &Variant<'_>) -> Vec<NodesAtPeak> {
    let model = &variant.model;
    let nodes = model.limited_nodes().collect_vec();
    let zones = nodes.chunk_by(|a, b| a.0 == b.0).map(|own| {
        let (size, count) = (model.zones[own[0].0].node_size, own.len() as u32);
        let busy = own.iter().filter_map(|node| {
            variant.mean(Kind::Node.key(&model.node_name(*node), Figure::Utilization))
        });
        NodesAtPeak {
            zone: model.zones[own[0].0].name.clone(),
            count,
            cores: size.cores,
            memory: size.memory,
            price: size.price,
            utilization: size
                .cores
                .map(|_| busy.clone().sum::<f64>() / f64::from(count)),
            busiest: busy.reduce(f64::max),
        }
    });
    zones.collect()
}

/// Runs the model as it is written; with the number of events.
fn own_faults(setup: &Setup<'_>) -> Result<(Option<OwnFaults>, u64), StudyError> {
    let Some(model) = setup.bench.model(&[]) else {
        return Ok((None, 0));
    };
    let paid = MAX_OWN_EVENTS / (setup.events * model.run.duration.as_secs_f64());
    let record = setup
        .bench
        .record(&model, Some(model.run.replications.min(paid as u32).max(1)))?;
    let bursts = explain(&record).bursts.into_iter();
    let roots = bursts.filter_map(|it| it.roots.into_iter().next());
    let roots = roots.ordered_by_key(|root| Reverse(root.failed));
    let causes = roots.map(|root| root.label).unique().collect();
    let missed = record.slo.iter().filter(|it| it.verdict == Verdict::Missed);
    let missed = Vec::from_iter(missed.map(|slo| MetricKey::from(slo).to_string()));
    let events = record.events / u64::from(record.replications);
    Ok((Some(OwnFaults { missed, causes }), events))
}

fn concerns(record: &Review) -> Vec<Concern> {
    let misses = |row: &LoadRow| !row.cells[0].trial.holds;
    let mut expected = record.loads.iter().filter(|row| row.level != Level::More);
    // A peak may lie between the loads of the table.
    let mut months = record
        .timeline
        .iter()
        .filter(|plan| plan.is_dated)
        .flat_map(|plan| &plan.months);
    let capacity = record
        .headroom
        .as_ref()
        .filter(|today| !today.is_open())
        .and_then(|today| {
            let after_loss = today
                .after_loss
                .iter()
                .find(|loss| Some(loss.case) == record.survive.map(Case::of));
            after_loss.map(|loss| loss.capacity).or(today.limit())
        });
    let is_short = expected.any(|row| !row.holds(record.survive))
        || record.lags()
        || months.any(|month| {
            month
                .capacity_today
                .or(capacity)
                .is_some_and(|capacity| month.load > capacity)
        });
    let holds = record.peak().filter(|row| !misses(row));
    let misses_only = |case| {
        let cell = holds.and_then(|row| row.cell(case));
        cell.is_some_and(|cell| cell.trial.verdict == Verdict::Missed)
    };
    let risks = record.risks.as_ref();
    // Default failure rates are guesses, and decide nothing.
    let stated = risks.filter(|risks| risks.rates.iter().all(|rate| !rate.assumed));
    let left =
        stated.and_then(|risks| Some(risks.budget_minutes_per_year? - risks.bad_minutes_per_year));
    let has_outages = left.map_or(misses_only(Case::Instance), |left| left < 0.0)
        || risks.is_some_and(|risks| risks.worst_loss().is_some());
    let is_stuck = |it: &Overload| it.load <= record.highest_load() && !it.comes_back();
    let is_hurt = record.own_faults.iter().any(|it| !it.missed.is_empty());
    let stays_down = record.overloads.iter().any(is_stuck);
    let all = [
        is_short.then_some(Concern::Capacity),
        has_outages.then_some(Concern::Outages),
        stays_down.then_some(Concern::Overload),
        (holds.is_some() && is_hurt).then_some(Concern::OwnFaults),
        misses_only(Case::Deployment).then_some(Concern::Deployments),
    ];
    all.into_iter().flatten().collect()
}

fn outcome(record: &Review) -> ReviewOutcome {
    let Some(calm) = record.peak().and_then(|row| row.cells.first()) else {
        return ReviewOutcome::Unfinished;
    };
    let depends = record.assumptions.iter().any(|it| !it.depends.is_empty());
    if depends || calm.trial.verdict == Verdict::Unclear && calm.margin < CLOSE {
        ReviewOutcome::Unclear
    } else if !calm.trial.holds {
        ReviewOutcome::Misses
    } else if record.concerns.is_empty() {
        ReviewOutcome::Holds
    } else {
        ReviewOutcome::AtRisk
    }
}
