//! Stability: whether a system that a trigger has overloaded recovers once the trigger is over, for each load,
//! for triggers of several lengths and several settings.
//!
//! A load is *stable* if it is served again after every tested trigger. It is *vulnerable* if it is served
//! without a trigger, but some trigger leads to a failure that outlives it, the *metastable* failure (N.
//! Bronson, A. Aghayev, A. Charapko, T. Zhu, "Metastable failures in distributed systems", HotOS 2021). The
//! boundary between the two is the hidden capacity (L. Huang et al., "Metastable failures in the wild", OSDI
//! 2022): above it, the load that the system can serve depends on what has happened before.

mod partial;
mod record;
pub mod runner;
pub mod trigger;

pub use record::{Boundary, Cell, Outcome, SettingRecord, Stability, State, TriggerRecord};

use crate::rounded;
use ::record::error::StudyError;
use clock::{Duration, Instant};
use itertools::izip;
use measure::recovery::Health;
use measure::schedule::Schedule;
use model::Model;
use runner::{Baseline, MapRunner};
use sorted::Order;
use trials::bench::ModelBench;
use trials::load::Load;
use trials::progress::Progress;
use trigger::Triggered;

/// If no loads are given, the map extends to this multiple of the capacity without a trigger.
pub const BEYOND: f64 = 1.1;

/// The settings of a stability study.
#[derive(Clone, Debug)]
pub struct StabilityPlan {
    /// The workload whose load is varied; otherwise all that have a rate.
    pub workload: Option<String>,
    /// The loads of the map, above 0. Without any there are `points` loads, evenly up to a little above the
    /// capacity.
    pub loads: Vec<f64>,
    /// The number of loads in the map if none are given.
    pub points: u32,
    /// The durations of the trigger; without any, that in the model.
    pub triggers: Vec<Duration>,
    /// The path that is varied by the settings; for the record.
    pub vary: Option<String>,
    /// The replications of every cell; at least 1.
    pub replications: u32,
    /// Replaces the seed of the model.
    pub seed: Option<u64>,
    /// The minimum share of requests that a healthy system answers, 0..=1.
    pub healthy: f64,
    /// The desired width of the boundaries' intervals, as a share of the load; above 0.
    pub within: f64,
}

/// Computes the map. A setting is a value and the model with that value.
///
/// The record is the same, byte for byte, for any number of threads. If `progress` requests a stop, it has the
/// loads that were finished.
///
/// # Errors
///
/// [`StudyError::Stopped`] if there is none; [`StudyError::NoTrigger`] if the faults of a model are no trigger;
/// those of [`Load::of`].
pub fn stability(
    settings: &[(String, Model)],
    plan: &StabilityPlan,
    progress: &Progress,
) -> Result<Stability, StudyError> {
    let first = &settings[0].1;
    // Wrong settings are reported before anything is simulated.
    let (mut own_loads, mut triggered) = (Vec::new(), Vec::new());
    for (_, model) in settings {
        own_loads.push(Load::of(model, plan.workload.as_deref())?.own());
        triggered.push(Triggered::all(model, &plan.triggers)?);
    }
    let all = triggered.iter().map(Vec::len).sum();
    let load = Load::of(first, plan.workload.as_deref())?;
    let limits = load
        .workloads()
        .iter()
        .filter_map(|at| Health::of(first, *at).slowest);
    let slowest = limits.max();
    let runner = MapRunner {
        workloads: load.workloads(),
        plan,
        bench: ModelBench::for_models(plan.seed, progress),
    };
    runner.reserve(first, all);

    let each = settings.iter().zip(own_loads);
    let mut found = Vec::from_iter(each.map(|((_, model), own)| runner.capacity(model, own)));
    if found[0].cells.is_empty() {
        return Err(StudyError::Stopped);
    }
    let mut loads = map_loads(plan, &found, load.own());
    let mut records = Vec::new();
    for ((setting, model), baseline, triggered) in izip!(settings, &mut found, &triggered) {
        runner.measure_baseline(model, &loads, baseline);
        let triggers = Vec::from_iter(
            triggered
                .iter()
                .map(|it| runner.trigger(it, baseline, &loads)),
        );
        records.push(SettingRecord {
            setting: setting.clone(),
            capacity: baseline.boundary,
            hidden_capacity: least(&triggers),
            states: Vec::new(),
            triggers,
        });
    }
    let stopped = progress.is_stopped().then(|| {
        let finished = partial::cut(&mut records, &mut loads, all);
        format!("{}: {finished}", progress.why_stopped())
    });
    for record in &mut records {
        if !record.triggers.is_empty() {
            record.states = states(&loads, &record.triggers);
        }
    }
    let warnings = recovery_warnings(&triggered, &records);
    let window = Schedule::of(first, Duration::ZERO).window;
    Ok(Stability {
        stopped,
        model: first.name.clone(),
        workload: load.name().to_owned(),
        mix: load.mix(),
        seed: plan.seed.unwrap_or(first.run.seed),
        replications: plan.replications,
        simulated_s: first.run.duration.as_secs_f64(),
        window_s: window.as_secs_f64(),
        own_load: load.own(),
        healthy: plan.healthy,
        slowest_ms: slowest.map(Duration::as_millis_f64),
        within: plan.within,
        trigger: trigger::labels(first),
        begins_s: triggered[0][0].times.begins.as_secs_f64(),
        vary: plan.vary.clone(),
        loads,
        settings: records,
        warnings,
        violations: runner.bench.violations(),
    })
}

/// The loads of the map, rising, each once.
fn map_loads(plan: &StabilityPlan, found: &[Baseline], own: f64) -> Vec<f64> {
    let mut loads = plan.loads.clone();
    if loads.is_empty() {
        let known = found.iter().map(|baseline| baseline.boundary);
        let known = known.filter_map(|it| it.value.or(it.low).or(it.high));
        let far = known.fold(0.0, f64::max);
        let far = if far > 0.0 { far } else { own } * BEYOND;
        let points = plan.points.max(1);
        loads.extend((1..=points).map(|n| rounded(far * f64::from(n) / f64::from(points))));
    }
    loads.order_by(f64::total_cmp);
    loads.dedup();
    loads
}

/// The lowest of the boundaries: below it, the system recovers from every trigger.
fn least(triggers: &[TriggerRecord]) -> Boundary {
    let all = triggers.iter().map(|trigger| trigger.hidden_capacity);
    let missing = all.clone().any(|boundary| boundary.low.is_none());
    let low = all.clone().filter_map(|b| b.low).reduce(f64::min);
    let high = all.filter_map(|b| b.high).reduce(f64::min);
    boundary((low.filter(|_| !missing), high))
}

fn boundary((low, high): (Option<f64>, Option<f64>)) -> Boundary {
    Boundary {
        value: low.zip(high).map(|(low, high)| f64::midpoint(low, high)),
        low,
        high,
    }
}

fn states(loads: &[f64], triggers: &[TriggerRecord]) -> Vec<State> {
    let state = |load: &f64| {
        let cells = triggers.iter().flat_map(|trigger| &trigger.cells);
        let mut cells = cells.filter(|cell| cell.load == *load);
        if cells.clone().any(|it| it.outcome == Outcome::Overloaded) {
            State::Overloaded
        } else if cells.all(|it| it.outcome == Outcome::Recovers) {
            State::Stable
        } else {
            State::Vulnerable
        }
    };
    loads.iter().map(state).collect()
}

/// Close to the boundary, recovery takes longer and longer. If the longest one took half of the available time,
/// others may only have been cut off.
fn recovery_warnings(triggered: &[Vec<Triggered>], records: &[SettingRecord]) -> Vec<String> {
    let mut warnings = Vec::new();
    for (triggered, record) in triggered.iter().zip(records) {
        for (Triggered { model, times }, trigger) in triggered.iter().zip(&record.triggers) {
            let ends = times.ends.since(Instant::ZERO);
            let left = model.run.duration.saturating_sub(ends).as_secs_f64();
            let cells = trigger.cells.iter().filter_map(|cell| cell.longest_s);
            let longest = cells.fold(0.0, f64::max);
            if longest > left / 2.0 {
                let of = match record.setting.as_str() {
                    "" => String::new(),
                    setting => format!("{setting}: "),
                };
                warnings.push(format!(
                    "{of}recovery took up to {longest:.0} s of the {left:.0} s after the trigger: a longer run may find \
                     a higher hidden capacity"
                ));
                break;
            }
        }
    }
    warnings
}
