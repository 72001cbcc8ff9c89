//! A short run in which entries are tried: under a steady load, without the model's own faults.
//!
//! Faults begin after a lead-in. The run is measured from when callers and autoscalers have had time to react, which is
//! also when entries begin that pass by themselves. All of it is said as sets, so that users can run the same.

use super::entry::{DEPLOYMENTS, Entry, FAULTS, PUSHES};
use super::yaml;
use crate::search::size::noticing;
use crate::trials::quantity::significant;
use clock::{Duration, Instant};
use model::{
    Dimension, Discovery, Loaded, Model, Occurrence, RateProfile, Service, Set, Sharing, Source,
    Step, Warmup, parse_quantity,
};
use serde_json::Value;

/// The measured part has enough requests for this many to fail within the objective, within these bounds.
const ALLOWED_FAILURES: f64 = 3.0;
const REQUESTS: (f64, f64) = (2_000.0, 20_000.0);
/// No part of a run has more seconds.
const MAX_SECONDS: f64 = 600.0;
/// Recovery is awaited for about so many requests.
const AWAITED_REQUESTS: f64 = 30_000.0;

/// The rate at which a load that varies is held.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Level {
    Peak,
    Mean,
}

/// The times of a run, from its start.
#[derive(Clone, Debug)]
pub(crate) struct Stage {
    /// Faults begin.
    pub(crate) onset: Duration,
    /// The measured part begins.
    pub(crate) settled: Duration,
    /// It ends.
    pub(crate) end: Duration,
    /// How long after that instances may still be starting.
    pub(crate) starting: Duration,
    /// How long after that recovery is awaited.
    pub(crate) awaited: Duration,
    /// Whether a load that varies is held at one rate.
    pub(crate) is_held: bool,
    /// What makes the model calm and steady.
    pub(crate) calm: Vec<Set>,
}

impl Stage {
    pub(crate) fn of(loaded: &Loaded, level: Level) -> Self {
        let Loaded { model, sources } = loaded;
        let rates = model.workloads.iter();
        let rates = Vec::from_iter(rates.map(|it| rate(&it.source, model.run.duration, level)));
        let rate = rates.iter().sum::<f64>().max(1e-9);
        // Heavy loads settle in fewer seconds, which cost more.
        let step = (20_000.0 / rate).clamp(2.0, 5.0);
        let longest =
            |time: fn(&Service) -> f64| model.services.iter().map(time).fold(0.0, f64::max);
        let reaction = longest(reaction).max(rebalance(model)) + step;
        let starting = longest(startup);
        let seconds = |seconds: f64| Duration::from_secs_f64(seconds.min(MAX_SECONDS).ceil());
        let onset = seconds(lead_in(model).max(longest(scaling)).max(step));
        let settled = onset.saturating_add(seconds(reaction));
        let measured = (requests(model) / rate).max(3.0 * step);
        let awaited = (AWAITED_REQUESTS / rate).max(60.0);

        let stated = [FAULTS, DEPLOYMENTS, PUSHES].into_iter();
        let stated = stated.filter(|list| sources.value(list).is_some());
        let mut calm = Vec::from_iter(stated.map(|list| Set::new(list, "[]")));
        // The error budget of a period would hide what a short run misses.
        calm.extend(model.slo.period.map(|_| Set::new("slo.period", "1s")));
        let load = sources.value("run.load");
        let scale = match load.as_deref().and_then(parse_quantity) {
            Some((Dimension::Factor, factor)) => factor,
            _ => 1.0,
        };
        let mut is_held = false;
        for (workload, rate) in model.workloads.iter().zip(rates) {
            let path = format!("workloads.{}", workload.name);
            let process = match &workload.source {
                Source::Poisson(profile) if profile.0.len() > 1 => "poisson",
                Source::Deterministic(profile) if profile.0.len() > 1 => "deterministic",
                Source::Times(_) => "poisson",
                Source::Batch { .. } => {
                    calm.push(Set::new(path + ".batch.at", settled.to_string()));
                    continue;
                }
                _ => continue,
            };
            let rate = significant(rate / scale, 4);
            let arrivals = format!("{{{process}: {{rate: {rate}/s}}}}");
            calm.push(Set::new(path + ".arrivals", arrivals));
            is_held = true;
        }
        // A load that is a total rate would lift mean rates to it.
        if level == Level::Mean && load.is_some_and(|load| load.contains('/')) {
            calm.push(Set::new("run.load", format!("{}/s", significant(rate, 4))));
        }
        Self {
            onset,
            settled,
            end: settled.saturating_add(seconds(measured)),
            starting: seconds(starting),
            awaited: seconds(awaited.max(2.0 * (reaction + starting))),
            is_held,
            calm,
        }
    }

    /// The changes of a model with which these entries happen, and last to the end of the run unless they pass.
    pub(crate) fn sets(&self, entries: &[&Entry]) -> Vec<Set> {
        self.sets_for(entries, None, self.end)
    }

    /// The same for a run of any `duration`, in which all faults end after a `length`, if they do not pass before.
    pub(crate) fn sets_for(
        &self,
        entries: &[&Entry],
        length: Option<Duration>,
        duration: Duration,
    ) -> Vec<Set> {
        let mut sets = self.calm.clone();
        sets.push(Set::new("run.duration", duration.to_string()));
        sets.push(Set::new("run.warmup", self.settled.to_string()));
        for list in [FAULTS, DEPLOYMENTS, PUSHES] {
            let elements = self.elements(entries, list, length);
            if !elements.is_empty() {
                sets.retain(|set| set.path != list);
                sets.push(Set::new(list, yaml(&Value::Array(elements))));
            }
        }
        sets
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
                let lasts = length
                    .filter(|it| *it < self.length())
                    .unwrap_or(own)
                    .min(own);
                entry.elements(list, self.settled, Some(lasts))
            }
            None => {
                let at = length.map_or(self.onset, |length| self.end.saturating_sub(length));
                entry.elements(list, at, length)
            }
        };
        entries.iter().flat_map(elements).collect()
    }

    /// From the onset to the end of the measured part.
    pub(crate) fn length(&self) -> Duration {
        self.end.saturating_sub(self.onset)
    }

    /// The length of the measured part.
    pub(crate) fn measured(&self) -> Duration {
        self.end.saturating_sub(self.settled)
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
    let starts = parts
        .iter()
        .map(|it| (it.at.as_secs_f64() + it.ramp.as_secs_f64() / 2.0).min(end));
    let starts = Vec::from_iter(starts.chain([end]));
    let spans = starts.windows(2).zip(parts);
    spans
        .map(|(span, part)| (span[1] - span[0]) * part.rate)
        .sum::<f64>()
        / end
}

/// The number of requests in which the strictest availability can be judged.
fn requests(model: &Model) -> f64 {
    let targets =
        (0..model.workloads.len()).filter_map(|at| model.slo.of_workload(at).availability);
    (ALLOWED_FAILURES / (1.0 - targets.fold(0.0, f64::max))).clamp(REQUESTS.0, REQUESTS.1)
}

/// Seconds in which caches fill and groups elect a leader: as many as the model gives them.
fn lead_in(model: &Model) -> f64 {
    let mut has_state = model.replicated().next().is_some();
    for endpoint in model.services.iter().flat_map(|service| &service.endpoints) {
        Step::walk(&endpoint.steps, &mut |step| {
            has_state |= matches!(step, Step::Cache(_));
        });
    }
    if !has_state {
        return 0.0;
    }
    let faults = model.faults.iter().filter_map(|fault| match fault.when {
        Occurrence::Once { at, .. } => Some(at),
        Occurrence::Renewal { .. } => None,
    });
    let first = faults.chain(model.deployments.iter().map(|it| it.at)).min();
    match model.run.warmup {
        Warmup::Fixed(length) if !length.is_zero() => length.as_secs_f64(),
        _ => first.map_or(
            model.run.duration.as_secs_f64() / 10.0,
            Instant::as_secs_f64,
        ),
    }
}

/// Seconds after which callers know of a refusing or silent instance, and its autoscaler has reacted.
fn reaction(service: &Service) -> f64 {
    let silent = match &service.discovery {
        Discovery::Kubernetes(endpoints) => {
            let probes = endpoints
                .readiness
                .map(|it| it.interval.as_secs_f64() * f64::from(it.failures + 1));
            endpoints
                .node_timeout
                .as_secs_f64()
                .max(probes.unwrap_or(0.0))
        }
        _ => 0.0,
    };
    (noticing(&service.discovery) + silent).max(scaling(service))
}

/// Seconds for two rounds of an autoscaler.
fn scaling(service: &Service) -> f64 {
    let scale = service.autoscale.as_ref();
    scale.map_or(0.0, |scale| {
        2.0 * (scale.interval.as_secs_f64() + startup(service))
    })
}

fn startup(service: &Service) -> f64 {
    service.startup.mean_ns() / 1e9
}

/// Seconds after which the partitions of a lost consumer have moved.
fn rebalance(model: &Model) -> f64 {
    let times = model.queues.iter().map(|queue| match queue.sharing {
        Sharing::Exclusive { rebalance, session } => {
            rebalance.saturating_add(session).as_secs_f64()
        }
        Sharing::Competing => 0.0,
    });
    times.fold(0.0, f64::max)
}
