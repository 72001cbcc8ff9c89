//! The short run on which a search tries its candidates: the incidents of a model, without the quiet time around them.

use super::leads::Leads;
use super::search::Outcome;
use super::trade_offs::{measured, wanted};
use crate::StudyError;
use crate::measure::explain::diagnosis::{Diagnosis, Reason, Symptom};
use crate::measure::explain::incidents::diagnose;
use crate::measure::key::MetricKey;
use crate::record::RunRecord;
use crate::trials::bench::{Bench, SEARCHING};
use crate::trials::variant::Variant;
use itertools::Itertools;
use model::internal::{Action, Event, EventId, has_action, timeline};
use model::{LatencyQuantile, Model, QuantileLimits, Set};
use std::ops::Range;

/// A run of so many events is short enough. A steady one is cut to that length, and a shorter one is repeated up to it.
const EVENTS_PER_TRIAL: f64 = 150_000.0;
/// The most seeds of a candidate; the second number if the first seeds miss a rare failure.
const MAX_SEEDS: (u32, u32) = (2, 16);
/// The seconds that are kept before an event and after an incident, so that queues and breakers are as they would be.
const MARGINS_S: (f64, f64) = (5.0, 5.0);
/// A steady run keeps at least so many seconds after its warm-up.
const MIN_STEADY_S: f64 = 20.0;
/// A run that would keep more than this share of its length is not cut.
const MAX_KEPT_SHARE: f64 = 0.7;

/// How a run is shortened.
#[derive(Clone, PartialEq, Debug, Default)]
struct Cut {
    sets: Vec<Set>,
    /// If quiet time is left out: the share of the measured time that is kept.
    kept: Option<f64>,
}

/// A short run, and today's results in it.
pub(super) struct Screen<'a> {
    bench: Bench<'a>,
    cut: Cut,
    seeds: Range<u32>,
    today: Option<Variant<'a>>,
    /// The metric of the SLO that is missed by most.
    metric: MetricKey<'a>,
    /// Whether today's run misses an SLO for a time.
    is_slow: bool,
}

impl<'a> Screen<'a> {
    /// The whole run, on at least so many seeds that show at least half of the `harm`.
    pub(super) fn whole(
        bench: &Bench<'a>,
        (metric, harm): (MetricKey<'a>, f64),
        seeds: u32,
    ) -> Result<Self, StudyError> {
        let mut screen = Self::new(bench, Cut::default(), metric);
        screen.choose_seeds(seeds, harm)?;
        Ok(screen)
    }

    /// The incidents of a run, if they have the same root cause without the rest of it; else the whole run.
    pub(super) fn of(
        bench: &Bench<'a>,
        model: &Model,
        (run, diagnosis): (&RunRecord, &Diagnosis),
        (metric, harm): (MetricKey<'a>, f64),
    ) -> Result<Self, StudyError> {
        let events = run.events as f64 / f64::from(run.replications.max(1));
        let seeds = ((EVENTS_PER_TRIAL / 2.0 / events) as u32).clamp(1, MAX_SEEDS.0);
        if let Some(cut) = cut(model, diagnosis, run.warmup_s, events) {
            let mut screen = Self::new(bench, cut, metric);
            screen.is_slow = (diagnosis.incidents.iter())
                .any(|incident| incident.symptom == Symptom::Slow && incident.misses_slo);
            let short = screen.record(&[])?.map(|record| diagnose(&record));
            if short.is_some_and(|short| {
                root_causes(diagnosis)
                    .take(1)
                    .all(|root| root_causes(&short).contains(&root))
            }) && screen.try_seeds(SEARCHING..SEARCHING + 1)? >= harm / 2.0
            {
                return Ok(screen);
            }
        }
        Self::whole(bench, (metric, harm), seeds)
    }

    fn new(bench: &Bench<'a>, cut: Cut, metric: MetricKey<'a>) -> Self {
        let mut bench = bench.clone();
        bench.baseline.left_out = cut.kept.map_or(0.0, |kept| 1.0 - kept);
        Self {
            bench,
            cut,
            seeds: 0..0,
            today: None,
            metric,
            is_slow: true,
        }
    }

    pub(super) fn seeds(&self) -> u32 {
        self.seeds.len() as u32
    }

    /// The events of one candidate at one amount.
    pub(super) fn events(&self) -> u64 {
        self.today.as_ref().map_or(0, Variant::events)
    }

    /// `None` if the model is not valid with these changes.
    pub(super) fn outcome(&self, sets: &[Set]) -> Result<Option<Outcome>, StudyError> {
        let changed = (!sets.is_empty())
            .then(|| self.run(sets, self.seeds.clone()))
            .transpose()?;
        let variant = changed.as_ref().unwrap_or(&self.today);
        Ok(variant
            .as_ref()
            .zip(self.today.as_ref())
            .map(|(variant, today)| Outcome {
                harm: self.bench.judge(variant).harm(),
                burden: measured(today, variant)
                    .iter()
                    .map(|trade_off| trade_off.burden)
                    .sum(),
                metric: variant.mean(self.metric),
            }))
    }

    pub(super) fn leads(&self, sets: &[Set]) -> Result<Option<Leads>, StudyError> {
        Ok(self.record(sets)?.map(|record| Leads::of(&record)))
    }

    /// The bench that judges its runs.
    pub(super) fn bench(&self) -> &Bench<'a> {
        &self.bench
    }

    pub(super) fn run(
        &self,
        sets: &[Set],
        seeds: Range<u32>,
    ) -> Result<Option<Variant<'a>>, StudyError> {
        let Some(model) = self.model(sets) else {
            return Ok(None);
        };
        let wanted = wanted(&model);
        let mut variant = self.bench.variant_of(model, seeds.start, wanted)?;
        self.bench.run([&mut variant], seeds.len() as u32, None)?;
        Ok(Some(variant))
    }

    fn record(&self, sets: &[Set]) -> Result<Option<RunRecord>, StudyError> {
        self.model(sets)
            .map(|model| self.bench.record(&model, Some(1)))
            .transpose()
    }

    /// The short model, with SLOs that allow as many bad requests as those of the whole run do.
    fn model(&self, sets: &[Set]) -> Option<Model> {
        let mut model = self.bench.model(&[&self.cut.sets, sets].concat())?;
        if let Some(kept) = self.cut.kept {
            let slo = &mut model.slo;
            let own = slo
                .workloads
                .iter_mut()
                .map(|(_, own)| (&mut own.availability, &mut own.degraded));
            for (availability, degraded) in own.chain([(&mut slo.availability, &mut slo.degraded)])
            {
                *availability = availability.map(|target| 1.0 - (1.0 - target) / kept);
                *degraded = degraded.map(|target| target / kept);
            }
            let of_workloads = slo.workloads.iter_mut().map(|(_, own)| &mut own.latency);
            let of_queues = slo.queues.iter_mut().map(|(_, limits)| limits);
            for limits in of_workloads
                .chain(of_queues)
                .chain([&mut slo.latency, &mut slo.completion])
            {
                *limits = concentrated(limits, kept, self.is_slow);
            }
        }
        Some(model)
    }

    /// Returns today's harm on these seeds.
    fn try_seeds(&mut self, seeds: Range<u32>) -> Result<f64, StudyError> {
        (self.today, self.seeds) = (self.run(&[], seeds.clone())?, seeds);
        Ok(self
            .today
            .as_ref()
            .map_or(0.0, |today| self.bench.judge(today).harm()))
    }

    /// Takes more seeds if failures are rare. From four on any harm will do, as every candidate runs on all of them.
    fn choose_seeds(&mut self, mut count: u32, harm: f64) -> Result<(), StudyError> {
        loop {
            for first in (0..4).map(|block| SEARCHING + block * count) {
                let own = self.try_seeds(first..first + count)?;
                if own >= harm / 2.0 || count >= 4 && own > 0.0 || count >= MAX_SEEDS.1 {
                    return Ok(());
                }
            }
            count *= 4;
        }
    }
}

fn root_causes(diagnosis: &Diagnosis) -> impl Iterator<Item = Reason> {
    let roots = diagnosis
        .incidents
        .iter()
        .flat_map(|incident| &incident.root_causes);
    roots.map(|root| Reason {
        mechanism: root.mechanism,
        at: root.at.clone(),
    })
}

/// The limits for a share of a run that has all of its slow requests. The p99 of the whole is the p90 of a tenth; a quantile
/// that no model can state becomes the next stricter one if the run `is_slow`, and else the next laxer one.
/// One that falls below the median is left to the confirmation.
fn concentrated(limits: &QuantileLimits, kept: f64, is_slow: bool) -> QuantileLimits {
    let moved = limits.iter().filter_map(|(quantile, limit)| {
        let probability = Some(1.0 - (1.0 - quantile.probability()) / kept)
            .filter(|probability| *probability >= 0.5)?;
        let mut all = LatencyQuantile::ALL.into_iter();
        let next = if is_slow {
            all.find(|next| next.probability() >= probability - 1e-9)
        } else {
            all.rfind(|next| next.probability() <= probability + 1e-9)
        };
        Some((next?, *limit))
    });
    moved.dedup_by(|a, b| a.0 == b.0).collect()
}

/// Whether something builds up over a run, so that the time before an event matters.
fn has_slow_state(model: &Model) -> bool {
    let builds_up = |step: &Action<'_>| match step {
        Action::Cache { .. } | Action::Allocate { leaks: true, .. } => true,
        Action::Hold { options, .. } => options.leak > 0.0 || options.leaks_on_failure,
        _ => false,
    };
    let mut services = model.services.iter().enumerate();
    !model.variables().is_empty()
        || services.any(|(id, service)| {
            let options = model.service_options(id);
            service.autoscale.is_some()
                || options.recycle.is_some()
                || !options.periodic.is_empty()
                || has_action(model, id, builds_up)
        })
}

/// `None` if the run is short enough, or little of it can be left out.
fn cut(model: &Model, diagnosis: &Diagnosis, warmup_s: f64, events: f64) -> Option<Cut> {
    let (whole_s, timeline) = (model.run.duration.as_secs_f64(), timeline(model));
    let seconds = |time: f64| format!("{}s", (time * 1e3).round() / 1e3);
    let run = |warmup_s: f64, end_s: f64| {
        [
            Set::new("run.warmup", seconds(warmup_s)),
            Set::new("run.duration", seconds(end_s)),
        ]
    };
    if events <= EVENTS_PER_TRIAL {
        return None;
    }
    if timeline.is_empty() {
        let end_s = (warmup_s + (whole_s * EVENTS_PER_TRIAL / events).max(MIN_STEADY_S)).ceil();
        return (end_s <= MAX_KEPT_SHARE * whole_s).then(|| Cut {
            sets: run(warmup_s, end_s).to_vec(),
            kept: None,
        });
    }
    let missing = diagnosis
        .incidents
        .iter()
        .filter(|incident| incident.misses_slo || diagnosis.slo.is_empty());
    let incidents: Vec<_> = missing
        .map(|incident| incident.span_s)
        .collect::<Option<_>>()?;
    // An error budget is judged by the quiet time.
    if incidents.is_empty()
        || model.slo.period.is_some()
        || timeline.iter().any(|event| event.start.is_none())
    {
        return None;
    }
    let end_of = |event: &Event| {
        event
            .end
            .or(event.start)
            .map_or(0.0, |end| end.as_secs_f64())
    };
    let starts = timeline.iter().map(|event| {
        let can_move = matches!(
            event.id,
            EventId::Fault(_) | EventId::Deployment(_) | EventId::Push(_)
        );
        event
            .start
            .filter(|_| can_move)
            .map(|start| start.as_secs_f64())
    });
    let starts = starts
        .collect::<Option<Vec<_>>>()
        .filter(|_| !has_slow_state(model));
    let (mut sets, mut removed_s, mut short_warmup_s) = (Vec::new(), 0.0, warmup_s);
    // The end of the events so far, and of their incidents.
    let mut busy_until_s = 0.0_f64;
    for (event, start_s) in timeline.iter().zip(starts.into_iter().flatten()) {
        // An incident of this event may begin earlier in the same window.
        let earlier = incidents
            .iter()
            .filter(|[from, _]| *from < start_s - MARGINS_S.0);
        busy_until_s = earlier
            .map(|[_, to]| to + MARGINS_S.1)
            .fold(busy_until_s, f64::max);
        removed_s += (start_s - MARGINS_S.0 - busy_until_s).floor().max(0.0);
        busy_until_s = busy_until_s.max(end_of(event) + MARGINS_S.1);
        if sets.is_empty() {
            short_warmup_s = warmup_s.min(start_s - removed_s);
        }
        sets.push(Set::new(
            format!("{}.at", event.path),
            seconds(start_s - removed_s),
        ));
    }
    let ends = incidents
        .iter()
        .map(|[_, to]| *to)
        .chain(timeline.iter().map(end_of));
    let end_s = (ends.fold(0.0, f64::max) + MARGINS_S.1).min(whole_s) - removed_s;
    sets.extend(run(short_warmup_s, end_s));
    let kept = Some((end_s - short_warmup_s) / (whole_s - warmup_s));
    (short_warmup_s < end_s && end_s <= MAX_KEPT_SHARE * whole_s).then_some(Cut { sets, kept })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Options, Progress};

    /// Requests fail from 60 to 70 s and from 200 to 210 s. Margins of 5 s leave 40 s of the 300.
    #[test]
    fn quiet_time_is_left_out() {
        let model = crate::testing::model(
            "
run: {duration: 300s, warmup: 20s}
slo: {availability: 99%}
services: {app: {endpoints: {get: []}}}
workloads: {users: {target: app.get, arrivals: {deterministic: {rate: 10/s}}}}
faults: [{at: 200s, for: 10s, errors: {service: app, ratio: 100%}}, {at: 60s, for: 10s, errors: {service: app, ratio: 100%}}]",
        );
        let diagnosis =
            diagnose(&crate::run(&model, &Options::default(), &Progress::new()).unwrap());
        let Cut { sets, kept } = cut(&model, &diagnosis, 20.0, 1e6).unwrap();
        let expected = [
            "faults.1.at=5s",
            "faults.0.at=25s",
            "run.warmup=5s",
            "run.duration=40s",
        ];
        assert_eq!(Vec::from_iter(sets.iter().map(Set::to_string)), expected);
        assert_eq!(kept, Some(35.0 / 280.0));
    }

    #[test]
    fn quantiles_allow_as_many_slow_requests_as_in_the_whole_run() {
        use LatencyQuantile::{P50, P90, P95, P99};
        let limit = clock::Duration::from_secs(1);
        let limits = vec![(P50, limit), (P99, limit)];
        assert_eq!(concentrated(&limits, 0.1, true), [(P90, limit)]);
        assert_eq!(concentrated(&limits, 0.13, true), [(P95, limit)]);
        assert_eq!(concentrated(&limits, 0.13, false), [(P90, limit)]);
        assert_eq!(concentrated(&limits, 1.0, true), limits);
    }
}
