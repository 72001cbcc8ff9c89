//! The short run on which a search tries its candidates: the incidents of a model, without the quiet time around them.

use super::change::Change;
use super::found;
use super::leads::Leads;
use clock::Duration;
use diagnosis::content::diagnosis::{Diagnosis, Reason, Symptom};
use diagnosis::content::fix_table::Stress;
use diagnosis::diagnose;
use itertools::Itertools;
use measure::key::MetricKey;
use measure::observed::per;
use model::{Event, EventId, LatencyQuantile, Model, QuantileLimits, Set, Step, timeline};
use record::RunRecord;
use record::error::StudyError;
use trials::bench::Bench;
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::incident::{RunCost, screen_efforts};
use trials::outcome::Outcome;
use trials::ranking::UNNOTICED;
use trials::stress::{self, loss};
use trials::times::Times;

/// The seconds that are kept before an event and after an incident, so that queues and breakers are as they would be.
const MARGINS_S: (f64, f64) = (5.0, 5.0);
/// A run that would keep more than this share of its length is not cut.
const MAX_KEPT_SHARE: f64 = 0.7;

/// How a run is shortened.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Cut {
    pub conditions: Conditions,
    /// If quiet time is left out: the share of the measured time that is kept.
    pub kept: Option<f64>,
    /// Whether today's run misses an SLO for a time.
    is_slow: bool,
}

/// A short run, and today's results in it.
pub(super) struct Screen<'a> {
    bench: Bench<'a>,
    cut: Cut,
    effort: Effort,
    pub(super) today: Outcome<'a>,
    /// The metric of the SLO that is missed by most.
    metric: MetricKey<'a>,
}

impl<'a> Screen<'a> {
    /// The whole run, on at least so many seeds that show at least half of the `harm`.
    pub(super) fn whole(
        bench: &Bench<'a>,
        model: &Model,
        (metric, harm): (MetricKey<'a>, f64),
        seeds: u32,
    ) -> Result<Self, StudyError> {
        let mut efforts = screen_efforts(seeds).peekable();
        loop {
            let (effort, accepts_any) = efforts.next().expect("the last effort is accepted");
            let screen = Self::new(bench, (Cut::default(), model.clone()), effort, metric)?;
            let own = screen.today.judgement.harm();
            if own >= harm / 2.0 || accepts_any && own > 0.0 || efforts.peek().is_none() {
                return Ok(screen);
            }
        }
    }

    /// The incidents of a run, if they have the same root cause without the rest of it; else the whole run.
    pub(super) fn of(
        bench: &Bench<'a>,
        model: &Model,
        (run, diagnosis): (&RunRecord, &Diagnosis),
        (metric, harm): (MetricKey<'a>, f64),
    ) -> Result<Self, StudyError> {
        let cost = RunCost::of(run);
        if let Some(cut) = cut(model, diagnosis, run.warmup_s, cost)
            && let Some(short) = cut.model(bench, &[])
        {
            let own = diagnose(&bench.record(&short, Some(1))?);
            if root_causes(diagnosis)
                .take(1)
                .all(|root| root_causes(&own).contains(&root))
            {
                let screen = Self::new(bench, (cut, short), Effort::SCREEN, metric)?;
                if screen.today.judgement.harm() >= harm / 2.0 {
                    return Ok(screen);
                }
            }
        }
        Self::whole(bench, model, (metric, harm), cost.screen_seeds())
    }

    fn new(
        bench: &Bench<'a>,
        (cut, model): (Cut, Model),
        effort: Effort,
        metric: MetricKey<'a>,
    ) -> Result<Self, StudyError> {
        let mut bench = bench.clone();
        bench.baseline.left_out = cut.kept.map_or(0.0, |kept| 1.0 - kept);
        Ok(Self {
            today: bench.test_model(model, &cut.conditions, effort)?,
            bench,
            cut,
            effort,
            metric,
        })
    }

    /// `None` if the model is not valid with these changes.
    pub(super) fn outcome(&self, sets: &[Set]) -> Result<Option<found::Outcome>, StudyError> {
        let score = |changed: &Outcome<'_>| {
            let loss = per(loss(&changed.variant), loss(&self.today.variant)).unwrap_or(1.0);
            found::Outcome {
                // The distance from a strict SLO hardly shows that half of the failures are gone.
                harm: changed.judgement.harm() * f64::midpoint(1.0, loss.min(1.0)),
                loss,
                metric: changed.variant.mean(self.metric),
            }
        };
        if sets.is_empty() {
            return Ok(Some(score(&self.today)));
        }
        Ok(self.test(sets, self.effort)?.as_ref().map(score))
    }

    /// Sizes a change under the harder conditions: the round amount beyond which lost work stops falling.
    pub(super) fn with_room(
        &self,
        mut change: Change,
        is_allowed: impl Fn(&Change) -> bool,
    ) -> Result<Change, StudyError> {
        let next = |change: &Change| change.doubled().filter(&is_allowed);
        if next(&change).is_none() {
            return Ok(change);
        }
        let bench = self.bench.with(&self.cut.conditions.sets());
        // More of a resource would only outgrow the harder trigger of the test, and then fail at the next size.
        let triggers =
            (!change.levers().any(|lever| lever.is_resource)).then_some(Stress::HarderTriggers);
        let conditions = Vec::from_iter(
            triggers
                .into_iter()
                .chain([Stress::MoreLoad])
                .filter_map(|harder| stress::conditions(&bench, harder)),
        );
        let measure = |change: &Change| {
            let sets = change.sets_without_luck();
            let harder = conditions
                .iter()
                .map(|harder| bench.test(&sets, harder, Effort::SCREEN));
            harder
                .map_ok(|outcome| outcome.map_or(0.0, |outcome| loss(&outcome.variant)))
                .sum::<Result<f64, _>>()
        };
        let harm = |change: &Change| {
            self.outcome(&change.sets_without_luck())
                .map(|outcome| outcome.map_or(f64::INFINITY, |outcome| outcome.harm))
        };
        let (mut lost, today) = (
            measure(&change)?,
            conditions.len() as f64 * loss(&self.today.variant),
        );
        while let Some(larger) = next(&change).filter(|_| lost > UNNOTICED * today) {
            let own = measure(&larger)?;
            if lost - own <= UNNOTICED * lost.max(today) || harm(&larger)? > 0.0 {
                break;
            }
            (change, lost) = (larger, own);
        }
        Ok(change)
    }

    pub(super) fn leads(&self, sets: &[Set]) -> Result<Option<Leads>, StudyError> {
        let leads = |model| Ok(Leads::of(&self.bench.record(&model, Some(1))?));
        self.cut.model(&self.bench, sets).map(leads).transpose()
    }

    pub(super) fn test(
        &self,
        sets: &[Set],
        effort: Effort,
    ) -> Result<Option<Outcome<'a>>, StudyError> {
        let test = |model| self.bench.test_model(model, &self.cut.conditions, effort);
        self.cut.model(&self.bench, sets).map(test).transpose()
    }
}

impl Cut {
    /// The short model, with SLOs that allow as many bad requests as those of the whole run do.
    fn model(&self, bench: &Bench<'_>, sets: &[Set]) -> Option<Model> {
        let mut model = bench.model(&[&self.conditions.sets(), sets].concat())?;
        if let Some(kept) = self.kept {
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
pub fn concentrated(limits: &QuantileLimits, kept: f64, is_slow: bool) -> QuantileLimits {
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
    let builds_up = |step: &Step| match step {
        Step::Cache(_) | Step::Leak(_) => true,
        Step::Hold { usage, .. } => usage.leak > 0.0 || usage.leaks_on_failure,
        _ => false,
    };
    let mut services = model.services.iter().enumerate();
    !model.variables.is_empty()
        || services.any(|(id, service)| {
            service.autoscale.is_some()
                || service.lifecycle.recycle.is_some()
                || !service.periodic.is_empty()
                || model.has_step(id, builds_up)
        })
}

/// `None` if the run is short enough, or little of it can be left out.
pub fn cut(model: &Model, diagnosis: &Diagnosis, warmup_s: f64, cost: RunCost) -> Option<Cut> {
    let (whole_s, timeline) = (model.run.duration.as_secs_f64(), timeline(model));
    let time = |seconds: f64| Duration::from_millis((seconds * 1e3).round() as u64);
    let is_slow = (diagnosis.incidents.iter())
        .any(|incident| incident.symptom == Symptom::Slow && incident.misses_slo);
    let to = |times: Times, moved, kept| {
        let saves_enough = times.duration <= model.run.duration.mul_f64(MAX_KEPT_SHARE);
        (saves_enough && times.warmup < times.duration).then(|| Cut {
            conditions: Conditions::of(moved).lasting(times),
            kept,
            is_slow,
        })
    };
    if cost.fits_a_screen() {
        return None;
    }
    if timeline.is_empty() {
        return to(cost.steady_screen(model, time(warmup_s)), Vec::new(), None);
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
            time(start_s - removed_s).to_string(),
        ));
    }
    let ends = incidents
        .iter()
        .map(|[_, to]| *to)
        .chain(timeline.iter().map(end_of));
    let end_s = (ends.fold(0.0, f64::max) + MARGINS_S.1).min(whole_s) - removed_s;
    let kept = Some((end_s - short_warmup_s) / (whole_s - warmup_s));
    to(Times::given(time(short_warmup_s), time(end_s)), sets, kept)
}
