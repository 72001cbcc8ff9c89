//! A short run in which entries are tried: under a steady load, without the model's own faults.
//!
//! Faults begin after a lead-in. The run is measured from when callers and autoscalers have had time to react, which is
//! also when entries begin that pass by themselves. All of it is said as sets, so that users can run the same.

use super::entry::{DEPLOYMENTS, Entry, FAULTS, Hit, Kind, PUSHES, Scope};
use super::yaml;
use clock::{Duration, Instant};
use itertools::Itertools;
use model::{
    Dimension, Loaded, Model, RateProfile, RateSegment, Set, Source, parse_quantity, without_faults,
};
use serde_json::Value;
use std::ops::Deref;
use std::sync::Arc;
use trials::conditions::Conditions;
use trials::load::Load;
use trials::peak::steady_arrivals;
use trials::phases::Phases;
use trials::quantity::significant;
use trials::scales::Scales;
use trials::times::Times;

/// A pause that recurs begins again after so many times its length.
const PAUSE_PERIODS: u64 = 8;

/// The rate at which a load that varies is held.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Level {
    Peak,
    Mean,
}

/// A calm model, and the phases of its runs.
#[derive(Clone, Debug)]
pub(crate) struct Stage {
    phases: Phases,
    pub(crate) scales: Arc<Scales>,
    /// Whether a load that varies is held at one rate.
    pub(crate) is_held: bool,
    /// What makes the model calm and steady.
    pub(crate) calm: Vec<Set>,
    /// Whether all faults get these phases, as at a glance, or if a batch is timed by them.
    is_fixed: bool,
    /// The `max_limit` of a [brisk](Self::brisk) stage.
    brisk: Option<f64>,
}

impl Deref for Stage {
    type Target = Phases;

    fn deref(&self) -> &Phases {
        &self.phases
    }
}

impl Stage {
    pub(crate) fn of(loaded: &Loaded, level: Level) -> Self {
        Self::new(loaded, level, None)
    }

    /// A stage at the peak that only waits for the services that a fault hits. Its lead-in is too short for autoscalers,
    /// so runs must start with the instances that these want. SLOs lengthen it as if none allowed over `max_limit` seconds.
    pub(crate) fn brisk(loaded: &Loaded, max_limit: f64) -> Self {
        Self::new(loaded, Level::Peak, Some(max_limit))
    }

    /// The same kind of stage at the mean load.
    pub(crate) fn at_mean(&self, loaded: &Loaded) -> Self {
        Self::new(loaded, Level::Mean, self.brisk)
    }

    fn new(loaded: &Loaded, level: Level, brisk: Option<f64>) -> Self {
        let Loaded { model, sources } = loaded;
        let rates = model.workloads.iter();
        let rates = Vec::from_iter(rates.map(|it| rate(&it.source, model.run.duration, level)));
        let rate = rates.iter().sum::<f64>().max(1e-9);
        let mut scales = Scales::of(model, &rates);
        let timers = scales.timers(|_| [true; 3]);
        let mut phases = scales.phases(timers, true);
        if let Some(max_limit) = brisk {
            scales = scales.brisk(model, max_limit);
            phases = phases.with_onset(scales.phases(timers, true).onset);
        }
        let (Phases { onset, settled, .. }, mut is_fixed) = (phases, false);
        // A ramp that lets caches fill stays.
        let varies = |RateProfile(parts): &RateProfile| {
            (parts.last()).is_some_and(|last| last.at + last.ramp > Instant::ZERO + onset)
        };

        let mut calm = without_faults(model);
        // The error budget of a period would hide what a short run misses.
        calm.extend(model.slo.period.map(|_| Set::new("slo.period", "1s")));
        let load = sources.value("run.load");
        let scale = match load.as_deref().and_then(parse_quantity) {
            Some((Dimension::Factor, factor)) => factor,
            _ => 1.0,
        };
        let (mut is_held, is_steady) = (false, rates.iter().any(|rate| *rate > 0.0));
        for (workload, rate) in model.workloads.iter().zip(rates) {
            let path = format!("workloads.{}", workload.name);
            match &workload.source {
                Source::Poisson(profile) | Source::Deterministic(profile) if varies(profile) => {}
                Source::Times(_) => {}
                // A batch is a part of the peak only.
                Source::Batch { .. } if level == Level::Mean => {
                    let none = "{availability: none, latency: none, degraded: none}";
                    calm.push(Set::new(format!("slo.{path}"), none));
                    calm.push(Set::new(path + ".batch.at", "365d"));
                    continue;
                }
                Source::Batch { .. } => {
                    calm.push(Set::new(path + ".batch.at", settled.to_string()));
                    is_fixed = true;
                    is_held |= is_steady;
                    continue;
                }
                _ => continue,
            }
            let rate = significant(rate / scale, 4);
            calm.push(steady_arrivals(workload, &format!("{rate}/s")));
            is_held = true;
        }
        // A load that is a total rate would lift mean rates to it.
        if level == Level::Mean && load.is_some_and(|load| load.contains('/')) {
            calm.push(Set::new("run.load", format!("{}/s", significant(rate, 4))));
        }
        Self {
            phases,
            scales: Arc::new(scales),
            is_held,
            calm,
            is_fixed,
            brisk,
        }
    }

    /// A shorter stage, if these entries are noticed sooner than a silent instance.
    pub(crate) fn fitted(&self, entries: &[&Entry]) -> Self {
        let mut stage = self.clone();
        if !self.is_fixed {
            let is_silent = entries
                .iter()
                .any(|entry| matches!(entry.kind, Kind::Silent | Kind::Own));
            let awaits = |id, part: usize| {
                self.brisk.is_none() || entries.iter().any(|entry| awaited(entry, id)[part])
            };
            let timers = self
                .scales
                .timers(|id| [0, 1, 2].map(|part| awaits(id, part)));
            stage.phases = self.scales.phases(timers, is_silent);
            stage.phases.awaited = self.awaited;
        }
        stage
    }

    /// The same stage with more time to react.
    pub(crate) fn delayed(mut self, time: Duration) -> Self {
        self.phases.settled = self.settled.saturating_add(time);
        self.phases.end = self.end.saturating_add(time);
        Self {
            is_fixed: true,
            ..self
        }
    }

    /// The stage of a [glance](Scales::glance) at these entries; `None` if they take their own time.
    pub(crate) fn glance(&self, entries: &[&Entry]) -> Option<Self> {
        let whole = self.fitted(entries);
        let phases = self.scales.glance(whole.phases)?;
        let last = entries
            .iter()
            .all(|entry| entry.passes.is_none() && entry.has_length());
        last.then_some(Self {
            phases,
            is_fixed: true,
            ..whole
        })
    }

    /// These entries happen, and last to the end of the run unless they pass.
    pub(crate) fn lasting(&self, entries: &[&Entry]) -> Conditions {
        self.with(self.times(Duration::ZERO), |list| {
            self.elements(entries, list, None)
        })
    }

    /// These entries end with the measured part after a `length`, unless they pass. The run goes on for a `wait`.
    pub(crate) fn ending(
        &self,
        entries: &[&Entry],
        length: Duration,
        wait: Duration,
    ) -> Conditions {
        self.with(self.times(wait), |list| {
            self.elements(entries, list, Some(length))
        })
    }

    /// A calm run with the elements that are `added` to each list.
    pub(crate) fn with(
        &self,
        times: Times,
        added: impl Fn(&'static str) -> Vec<Value>,
    ) -> Conditions {
        let mut sets = self.calm.clone();
        for list in [FAULTS, DEPLOYMENTS, PUSHES] {
            let elements = added(list);
            if !elements.is_empty() {
                sets.retain(|set| set.path != list);
                sets.push(Set::new(list, yaml(&Value::Array(elements))));
            }
        }
        Conditions::of(sets).lasting(times)
    }

    /// A short run, of which a fault of this length takes the first two thirds: the rest shows whether the system recovers.
    pub(crate) fn passing(
        &self,
        entry: Option<&Entry>,
        onset: Duration,
        length: Duration,
    ) -> Conditions {
        let passes = entry.and_then(|it| it.passes);
        let longest = length.max(passes.unwrap_or_default());
        let times = Times::around_fault(onset, longest, longest.mul_f64(0.5));
        // A single short pause would hit too few requests to show.
        let recurs = entry.is_some_and(|it| it.kind == Kind::Paused);
        let gap = passes
            .filter(|_| recurs)
            .map(|it| it.saturating_mul(PAUSE_PERIODS));
        let starts = std::iter::successors(Some(onset), |at| Some(at.saturating_add(gap?)));
        let starts = starts.take_while(|at| *at <= onset.saturating_add(length));
        self.with(times, |list| {
            let each = entry.into_iter().cartesian_product(starts.clone());
            let lasts = Some(passes.unwrap_or(length));
            each.flat_map(|(it, at)| it.elements(list, at, lasts))
                .collect()
        })
    }

    /// How long such a fault lasts: briefly, if nothing has to react to it.
    pub(crate) fn brief(&self, model: &Model, entry: Option<&Entry>) -> Duration {
        let is_whole =
            entry.is_none_or(|it| it.kind == Kind::Surge || it.scope == Some(Scope::Dependency));
        let is_fixed = model.services.iter().all(|it| it.autoscale.is_none());
        let load = Load::of(model, None).ok().filter(|_| is_whole && is_fixed);
        load.map_or(Duration::MAX, |load| self.scales.brief_fault(load.own()))
            .min(self.length())
    }

    /// What these entries add to a list of the model. With a `length`, faults that do not pass end with the measured part.
    pub(crate) fn elements(
        &self,
        entries: &[&Entry],
        list: &str,
        length: Option<Duration>,
    ) -> Vec<Value> {
        let elements = |entry: &&Entry| match entry.passes {
            Some(own) => {
                let shorter = length.filter(|it| *it < self.length());
                entry.elements(list, self.settled, Some(shorter.unwrap_or(own).min(own)))
            }
            None => {
                let at = length.map_or(self.onset, |length| self.end.saturating_sub(length));
                entry.elements(list, at, length)
            }
        };
        entries.iter().flat_map(elements).collect()
    }
}

/// Whether a run with this fault has to wait until callers of a service notice it, until the service has scaled, and until
/// its instances have started again.
fn awaited(entry: &Entry, service: usize) -> [bool; 3] {
    let is_own = |hit: &Hit| matches!(hit, Hit::Instance(own, _) if *own == service);
    let is_whole = entry.scope == Some(Scope::Dependency);
    match entry.kind {
        Kind::Own => [true; 3],
        Kind::Surge => [false, true, false],
        _ if entry.service != Some(service) && !entry.hits.iter().any(is_own) => [false; 3],
        // These begin only with the measured part.
        _ if entry.passes.is_some() => [false, false, true],
        // No instance is better than another.
        Kind::BadPush => [false; 3],
        Kind::Failing => [!is_whole, !is_whole, false],
        Kind::Slow => [!is_whole, true, false],
        Kind::Refusing => [!is_whole, !is_whole, true],
        _ => [true, !is_whole, true],
    }
}

/// Requests per second; a guess for users who wait for their answers.
fn rate(source: &Source, duration: Duration, level: Level) -> f64 {
    match source {
        Source::Poisson(profile) | Source::Deterministic(profile) if level == Level::Mean => {
            mean(profile, duration)
        }
        Source::Times(times) => {
            let end = Instant::ZERO + duration;
            let count = times.partition_point(|at| *at <= end);
            let last = times[..count].last().map_or(0.0, |at| at.as_secs_f64());
            count as f64 / last.max(1.0)
        }
        Source::Closed { users, think } => f64::from(*users) / (think.mean_ns() / 1e9 + 0.05),
        other => other.rate().unwrap_or(0.0),
    }
}

fn mean(RateProfile(parts): &RateProfile, duration: Duration) -> f64 {
    let end = duration.as_secs_f64();
    // A ramp counts as a step in its middle.
    let middle = |it: &RateSegment| (it.at.as_secs_f64() + it.ramp.as_secs_f64() / 2.0).min(end);
    let spans = parts.iter().map(middle).chain([end]).tuple_windows();
    let requests = spans
        .zip(parts)
        .map(|((from, to), part)| (to - from) * part.rate);
    requests.sum::<f64>() / end
}
