//! Stability: whether a system that a trigger has overloaded recovers once the trigger is over, for each load,
//! for triggers of several lengths and several settings.
//!
//! A load is *stable* if it is served again after every tested trigger. It is *vulnerable* if it is served
//! without a trigger, but some trigger leads to a failure that outlives it, the *metastable* failure (N.
//! Bronson, A. Aghayev, A. Charapko, T. Zhu, "Metastable failures in distributed systems", HotOS 2021). The
//! boundary between the two is the hidden capacity (L. Huang et al., "Metastable failures in the wild", OSDI
//! 2022): above it, the load that the system can serve depends on what has happened before.

mod health;
mod partial;
mod record;
mod trigger;

pub use record::{Boundary, Cell, Outcome, SettingRecord, Stability, State, TriggerRecord};

use crate::StudyError;
use crate::capacity::Verdict;
use crate::load::Load;
use crate::plan::Plan;
use crate::progress::Progress;
use crate::record::Estimate;
use crate::run::{Options, Study};
use crate::search::{Bracket, Search, rounded};
use clock::{Duration, Instant};
use cluster::{Limits, Reason};
use health::{Degraded, Health};
use model::Model;
use rayon::prelude::*;
use stats::Summary;
use trigger::{Times, lasting, times, without};

/// If no loads are given, the map extends to this multiple of the capacity without a trigger.
const BEYOND: f64 = 1.1;

/// A boundary above this multiple of the highest given load is not searched.
const FAR: f64 = 4.0;

/// The settings of a stability study.
#[derive(Clone, Debug)]
pub struct StabilityPlan {
    /// The workload whose load is varied; not needed if only one has a rate.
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
    /// For each replication.
    pub limits: Limits,
}

/// Computes the map on the current rayon pool. A setting is a value and the model with that value.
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
    let lengths: Vec<Option<Duration>> = match &plan.triggers[..] {
        [] => vec![None],
        some => some.iter().copied().map(Some).collect(),
    };
    // Wrong settings are reported before anything is simulated.
    for (_, model) in settings {
        Load::of(model, plan.workload.as_deref())?;
        for length in &lengths {
            times(&lasting(model, *length))?;
        }
    }
    let load = Load::of(first, plan.workload.as_deref())?;
    let slowest = first.slo.latency.iter().map(|(_, limit)| *limit).max();
    let runner = TrialRunner {
        workload: load.workload(),
        options: Options {
            seed: plan.seed,
            replications: None,
            limits: plan.limits,
        },
        health: Health {
            share: plan.healthy,
            slowest,
        },
        plan,
        progress,
    };
    runner.foresee(first, settings.len() * lengths.len());

    let mut violations = 0;
    let mut found: Vec<Baseline> = Vec::new();
    for (_, model) in settings {
        let load = Load::of(model, plan.workload.as_deref())?;
        found.push(runner.capacity(model, &load));
    }
    if found[0].tried.is_empty() {
        return Err(StudyError::Stopped);
    }
    let mut loads = map_loads(plan, &found, load.own());
    let mut records = Vec::new();
    for ((setting, model), calm) in settings.iter().zip(&mut found) {
        let load = Load::of(model, plan.workload.as_deref())?;
        runner.measure_calm(model, &load, &loads, calm);
        let mut triggers = Vec::new();
        for length in &lengths {
            let triggered = lasting(model, *length);
            let times = times(&triggered)?;
            let one = runner.trigger(&triggered, &load, times, calm, &loads);
            violations += one.violations;
            triggers.push(one.record);
        }
        violations += calm.violations;
        records.push(SettingRecord {
            setting: setting.clone(),
            capacity: calm.boundary,
            hidden_capacity: least(&triggers),
            states: Vec::new(),
            triggers,
        });
    }
    let stopped = progress
        .is_stopped()
        .then(|| partial::cut(&mut records, &mut loads, settings.len() * lengths.len()));
    for record in &mut records {
        if !record.triggers.is_empty() {
            record.states = states(&loads, &record.triggers);
        }
    }
    let begins = times(&lasting(first, lengths[0]))?.begins;
    let warnings = about_time(settings, &lengths, &records)?;
    Ok(Stability {
        stopped,
        model: first.name.clone(),
        workload: load.name().to_owned(),
        seed: plan.seed.unwrap_or(first.run.seed),
        replications: plan.replications,
        simulated_s: first.run.duration.as_secs_f64(),
        window_s: Plan::new(first.run.duration, Duration::ZERO)
            .window
            .as_secs_f64(),
        own_load: load.own(),
        healthy: plan.healthy,
        slowest_ms: slowest.map(Duration::as_millis_f64),
        within: plan.within,
        trigger: trigger::words(first),
        begins_s: begins.as_secs_f64(),
        vary: plan.vary.clone(),
        loads,
        settings: records,
        warnings,
        violations,
    })
}

/// The loads of the map, rising, each once.
fn map_loads(plan: &StabilityPlan, found: &[Baseline], own: f64) -> Vec<f64> {
    let mut loads: Vec<f64> = if plan.loads.is_empty() {
        let known = found.iter().filter_map(|calm| {
            let Boundary { value, low, high } = calm.boundary;
            value.or(low).or(high)
        });
        let far = known.fold(0.0, f64::max);
        let far = if far > 0.0 { far } else { own } * BEYOND;
        let points = plan.points.max(1);
        (1..=points)
            .map(|n| rounded(far * f64::from(n) / f64::from(points)))
            .collect()
    } else {
        plan.loads.clone()
    };
    loads.sort_by(f64::total_cmp);
    loads.dedup();
    loads
}

/// The lowest of the boundaries: below it, the system recovers from every trigger.
fn least(triggers: &[TriggerRecord]) -> Boundary {
    let all = triggers.iter().map(|trigger| trigger.hidden_capacity);
    let missing = all.clone().any(|boundary| boundary.low.is_none());
    let low = all.clone().filter_map(|b| b.low).reduce(f64::min);
    let high = all.filter_map(|b| b.high).reduce(f64::min);
    boundary(low.filter(|_| !missing), high)
}

fn boundary(low: Option<f64>, high: Option<f64>) -> Boundary {
    Boundary {
        value: low.zip(high).map(|(low, high)| f64::midpoint(low, high)),
        low,
        high,
    }
}

fn states(loads: &[f64], triggers: &[TriggerRecord]) -> Vec<State> {
    let outcomes = |load: f64| {
        let cells = triggers.iter().flat_map(|trigger| &trigger.cells);
        cells
            .filter(move |cell| cell.load == load)
            .map(|c| c.outcome)
    };
    let state = |load: &f64| {
        if outcomes(*load).any(|outcome| outcome == Outcome::Overloaded) {
            State::Overloaded
        } else if outcomes(*load).all(|outcome| outcome == Outcome::Recovers) {
            State::Stable
        } else {
            State::Vulnerable
        }
    };
    loads.iter().map(state).collect()
}

/// Close to the boundary, recovery takes longer and longer. If the longest one took half of the available time,
/// others may only have been cut off.
fn about_time(
    settings: &[(String, Model)],
    lengths: &[Option<Duration>],
    records: &[SettingRecord],
) -> Result<Vec<String>, StudyError> {
    let mut warnings = Vec::new();
    for ((_, model), record) in settings.iter().zip(records) {
        for (length, trigger) in lengths.iter().zip(&record.triggers) {
            let ends = times(&lasting(model, *length))?.ends;
            let left = (Instant::ZERO + model.run.duration)
                .since(ends)
                .as_secs_f64();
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
    Ok(warnings)
}

/// What the runs of a study have in common.
struct TrialRunner<'a> {
    workload: usize,
    options: Options,
    health: Health,
    plan: &'a StabilityPlan,
    progress: &'a Progress,
}

/// A setting without a trigger.
struct Baseline {
    boundary: Boundary,
    /// The tested loads, and whether all replications were healthy.
    tried: Vec<(f64, bool)>,
    violations: u64,
}

struct Triggered {
    record: TriggerRecord,
    violations: u64,
}

/// The results of the replications of a load.
struct Runs {
    load: f64,
    /// Seconds, by replication; `None` if it was not healthy at the end.
    recoveries: Vec<Option<f64>>,
    /// At the end, over all replications.
    degraded: Degraded,
    violations: u64,
}

impl Runs {
    fn verdict(&self) -> Verdict {
        let well = self.recoveries.iter().flatten().count();
        match well {
            0 => Verdict::Missed,
            n if n == self.recoveries.len() => Verdict::Met,
            _ => Verdict::Unclear,
        }
    }
}

impl TrialRunner<'_> {
    /// An estimate of the total time, so that the progress bar does not stand at its end.
    fn foresee(&self, model: &Model, rows: usize) {
        let searched = 3.0 + (0.5 / self.plan.within).log2().max(0.0);
        let loads = self.plan.loads.len().max(self.plan.points as usize) as f64;
        let cells = ((searched + loads) * (rows + 1) as f64) as u64;
        let runs = cells.saturating_mul(self.plan.replications.into());
        self.progress
            .foresee(model.run.duration.saturating_mul(runs));
    }

    /// If loads are given, a boundary far above all of them is not searched.
    fn wanted(&self, search: Search) -> Search {
        match self.plan.loads.iter().copied().reduce(f64::max) {
            Some(highest) => search.up_to(FAR * highest),
            None => search,
        }
    }

    /// The highest load that is served without a trigger.
    fn capacity(&self, model: &Model, load: &Load) -> Baseline {
        let model = without(model);
        let mut search = self.wanted(Search::new(load.own(), self.plan.within));
        let mut calm = Baseline {
            boundary: boundary(None, None),
            tried: Vec::new(),
            violations: 0,
        };
        while let Some(next) = search.next() {
            let runs = self.run(&model, load, &[next], Instant::ZERO);
            let Some(runs) = runs.first() else {
                break;
            };
            search.tell(runs.load, runs.verdict());
            calm.tried.push((runs.load, runs.verdict() == Verdict::Met));
            calm.violations += runs.violations;
        }
        let Bracket { low, high } = search.bracket();
        calm.boundary = boundary(low, high);
        calm
    }

    /// Whether loads of the map are served without a trigger, if that is not known yet.
    fn measure_calm(&self, model: &Model, load: &Load, loads: &[f64], calm: &mut Baseline) {
        let Boundary { low, high, .. } = calm.boundary;
        let mut open = Vec::new();
        for load in loads {
            // Loads below one that is served are served, and loads above one that is not are not.
            if low.is_some_and(|low| *load <= low) {
                calm.tried.push((*load, true));
            } else if high.is_some_and(|high| *load >= high) {
                calm.tried.push((*load, false));
            } else {
                open.push(*load);
            }
        }
        for runs in self.run(&without(model), load, &open, Instant::ZERO) {
            calm.tried.push((runs.load, runs.verdict() == Verdict::Met));
            calm.violations += runs.violations;
        }
    }

    /// The boundary for one trigger, and the cells of the map.
    fn trigger(
        &self,
        model: &Model,
        load: &Load,
        times: Times,
        calm: &Baseline,
        loads: &[f64],
    ) -> Triggered {
        let overloaded = |load: f64| {
            let known = calm.tried.iter().find(|(tried, _)| *tried == load);
            known.map_or_else(
                || calm.boundary.high.is_some_and(|high| load >= high),
                |(_, well)| !well,
            )
        };
        let mut cells: Vec<Cell> = Vec::new();
        let mut violations = 0;
        let open: Vec<f64> = loads.iter().copied().filter(|l| !overloaded(*l)).collect();
        let first = calm.boundary.low.unwrap_or(load.own());
        let mut search = self.wanted(Search::new(first, self.plan.within));
        if calm.boundary.high.is_none() {
            // Higher loads were not tested without a trigger either.
            search = search.up_to(first);
        }
        let measured = self.run(model, load, &open, times.ends);
        let missing = loads.iter().filter(|l| overloaded(**l));
        cells.extend(missing.map(|load| nothing(*load)));
        for runs in &measured {
            search.know(runs.load, runs.verdict());
            violations += runs.violations;
            cells.push(cell(runs, false));
        }
        while let Some(next) = search.next() {
            if overloaded(next) {
                search.tell(next, Verdict::Missed);
                continue;
            }
            let runs = self.run(model, load, &[next], times.ends);
            let Some(runs) = runs.first() else {
                break;
            };
            search.tell(next, runs.verdict());
            violations += runs.violations;
            cells.push(cell(runs, true));
        }
        cells.sort_by(|a, b| a.load.total_cmp(&b.load));
        let Bracket { low, high } = search.bracket();
        Triggered {
            record: TriggerRecord {
                lasts_s: times.ends.since(times.begins).as_secs_f64(),
                hidden_capacity: boundary(low, high),
                cells,
            },
            violations,
        }
    }

    /// Runs all replications of some loads. They are healthy if they are so from some time after `from` on.
    /// Loads that a stop has interrupted are left out.
    fn run(&self, model: &Model, load: &Load, loads: &[f64], from: Instant) -> Vec<Runs> {
        let replications = self.plan.replications.max(1);
        let count = u64::from(replications) * loads.len() as u64;
        self.progress
            .expect_foreseen(model.run.duration.saturating_mul(count));
        let models: Vec<Model> = loads.iter().map(|rate| load.at(model, *rate)).collect();
        let studies: Vec<Study<'_>> = models
            .iter()
            .map(|model| Study::new(model, &self.options, self.progress))
            .collect();
        let plan = Plan::new(model.run.duration, Duration::ZERO);
        let jobs: Vec<(usize, u32)> = (0..loads.len())
            .flat_map(|at| (0..replications).map(move |replication| (at, replication)))
            .collect();
        let all: Vec<Option<(Option<f64>, Degraded, u64)>> = jobs
            .into_par_iter()
            .map(|(at, replication)| {
                let (one, pooled) = studies[at].measure(replication, &plan)?;
                if one.ended.reason == Reason::Stopped {
                    return None;
                }
                let span = (from, plan.end);
                let time = self
                    .health
                    .recovery(&pooled.windows, self.workload, plan.window, span);
                let cut = matches!(one.ended.reason, Reason::Limit(_));
                let time = time.filter(|_| !cut).map(Duration::as_secs_f64);
                let degraded = Degraded::at_end(&pooled.windows, self.workload, plan.window, span);
                Some((time, degraded, one.violations.len() as u64))
            })
            .collect();
        let runs = loads.iter().zip(all.chunks(replications as usize));
        let runs = runs.filter_map(|(load, own)| {
            let own: Vec<_> = own.iter().copied().collect::<Option<_>>()?;
            Some(Runs {
                load: *load,
                recoveries: own.iter().map(|(time, ..)| *time).collect(),
                degraded: own.iter().map(|(_, degraded, _)| *degraded).sum(),
                violations: own.iter().map(|(.., violations)| violations).sum(),
            })
        });
        runs.collect()
    }
}

fn cell(runs: &Runs, searched: bool) -> Cell {
    let times: Summary = runs.recoveries.iter().flatten().copied().collect();
    Cell {
        load: runs.load,
        searched,
        outcome: match runs.verdict() {
            Verdict::Met => Outcome::Recovers,
            Verdict::Missed => Outcome::Metastable,
            Verdict::Unclear => Outcome::Sometimes,
        },
        recovered: times.count() as u32,
        replications: runs.recoveries.len() as u32,
        degraded: runs.degraded.share(),
        time_to_recover_s: Estimate::of(&times, crate::Unit::Count),
        longest_s: runs.recoveries.iter().flatten().copied().reduce(f64::max),
    }
}

/// A load that is not served even without a trigger.
fn nothing(load: f64) -> Cell {
    let none = Runs {
        load,
        recoveries: Vec::new(),
        degraded: Degraded::default(),
        violations: 0,
    };
    Cell {
        outcome: Outcome::Overloaded,
        ..cell(&none, false)
    }
}

#[cfg(test)]
mod tests;
