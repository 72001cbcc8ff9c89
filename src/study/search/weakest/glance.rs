//! Most faults do far too much harm or none at all, and a fraction of a run shows which. Such a *glance* counts only if
//! its margins are wide; otherwise the whole run follows. Budgets are charged for the whole run, so that they cover the
//! same sets either way.

use super::staged::{Staged, Tested};
use crate::bottleneck::resources;
use crate::catalogue::{Entry, Hit, Stage};
use clock::Duration;
use itertools::izip;
use measure::key::Figure;
use measure::objectives::{Judged, Verdict, WORST};
use policy::config::LayerConfig::{CircuitBreaker, ClientThrottle, ConcurrencyLimit};
use record::error::StudyError;
use sorted::SortedMap;
use trials::baseline::Baseline;
use trials::bench::OVERHEAD;
use trials::effort::{Effort, FAR_MISSED};
use trials::outcome::Outcome;
use trials::variant::Variant;

/// A glance is its own confirmation if it misses an objective by this margin, and errs with this probability at most.
const OBVIOUS: (f64, f64) = (-20.0, 1e-6);
/// With this margin it is met, and also if it has lost less than the second number.
const WELL_MET: (f64, f64) = (0.4, 0.05);
/// From this utilization on, a backlog may build up slowly.
const BUSY: f64 = 0.7;
/// With so many more attempts per call, a budget of retries may run out later.
const RETRIES: f64 = 0.1;
/// A service needs so many requests to show what its fault does.
const REQUESTS: f64 = 20.0;

/// What runs without faults show.
#[derive(Clone, Default)]
pub(super) struct Usual {
    /// The events of one.
    pub(super) events: u64,
    /// The shares of degraded answers. More of them are no weakness, but are told.
    pub(super) baseline: Baseline,
    margins: Vec<f64>,
    /// The margins at a glance, by when its measured part begins. A glance at faults has the same requests.
    glanced: SortedMap<Duration, Vec<f64>>,
    attempts: f64,
    /// Whether policies may open and close while calls fail, so that a loss has to be measured for longer.
    pub(super) swings: bool,
    /// By service: its requests per second.
    pub(super) rates: Vec<f64>,
    /// By service: the mean number of its instances, and of those that its work keeps busy.
    pub(super) instances: Vec<f64>,
    pub(super) busy: Vec<f64>,
}

impl Usual {
    pub(super) fn of(outcome: &Outcome<'_>) -> Result<Self, StudyError> {
        let (calm, judgement) = (&outcome.variant, &outcome.judgement);
        let (mut rates, mut instances, mut busy) = (Vec::new(), Vec::new(), Vec::new());
        for service in &calm.model.services {
            rates.push(calm.count(Figure::Arrivals.of(service))? / calm.measured_seconds());
            let mean = calm.mean(Figure::MeanInstances.of(service));
            instances.push(mean.unwrap_or(service.instances.into()));
            busy.push(calm.in_instances(Figure::Utilization, service));
        }
        let mut layers = calm.model.policies.iter().flat_map(|it| &it.config.layers);
        Ok(Self {
            events: outcome.events_per_run(),
            baseline: Baseline::of(calm),
            instances,
            busy,
            swings: layers.any(|it| {
                matches!(
                    it,
                    CircuitBreaker(_) | ConcurrencyLimit(_) | ClientThrottle(_)
                )
            }),
            margins: judgement.each.iter().map(|it| it.margin).collect(),
            glanced: SortedMap::new(),
            attempts: most_attempts(calm),
            rates,
        })
    }
}

impl Staged<'_> {
    /// The same tests on the stage of a glance, outside of all budgets.
    pub(super) fn on(&self, stage: Stage) -> Self {
        Self {
            stage,
            bench: self.bench.apart(),
            ..self.clone()
        }
    }

    /// The tests on the stage on which these entries were `tested`.
    pub(super) fn as_tested(&self, entries: &[&Entry], tested: &Tested) -> Self {
        let glance = self.stage.glance(entries).filter(|_| tested.is_glance);
        glance.map_or_else(|| self.clone(), |stage| self.on(stage))
    }

    /// Glances at the model without faults, on each stage that these entries need.
    pub(super) fn glance_at_calm(&mut self, entries: &[Entry]) -> Result<(), StudyError> {
        // The objectives have been lowered since.
        if self.usual.margins.iter().any(|it| *it < 0.0) {
            return Ok(());
        }
        let stages = entries.iter().filter_map(|it| self.stage.glance(&[it]));
        for (settled, stage) in SortedMap::from_iter(stages.map(|it| (it.settled, it))) {
            if let Some(calm) = self.on(stage).test(&[], Effort::ONCE)? {
                let margins = calm.judgement.each.iter().map(|it| it.margin);
                self.usual.glanced.insert(settled, margins.collect());
            }
        }
        Ok(())
    }

    /// What `look` finds at a glance, if there is such a stage and `look` is sure.
    pub(super) fn at_a_glance<T>(
        &self,
        entries: &[&Entry],
        look: impl FnOnce(&Self) -> Result<Option<T>, StudyError>,
    ) -> Result<Option<T>, StudyError> {
        let Some(stage) = self.stage.glance(entries) else {
            return Ok(None);
        };
        let is_rare = |hit: &Hit| match hit {
            Hit::Instance(service, _) => {
                self.usual.rates[*service] * stage.measured().as_secs_f64() < REQUESTS
            }
            Hit::Workload(_) => false,
        };
        if self.usual.rates.is_empty() || entries.iter().flat_map(|it| &it.hits).any(is_rare) {
            return Ok(None);
        }
        let times = self.stage.fitted(entries).end.as_secs_f64() / stage.end.as_secs_f64();
        let brief = self.on(stage);
        let found = look(&brief)?;
        if found.is_some() {
            let events = brief.bench.work().saturating_sub(OVERHEAD);
            self.bench.count((times * events as f64) as u64, 0);
        }
        Ok(found)
    }

    /// As [`Self::screen`], after a glance if it `may_be_clear`.
    pub(super) fn screen_quickly(
        &self,
        entries: &[&Entry],
        may_be_clear: bool,
    ) -> Result<Option<Tested>, StudyError> {
        let glance = || self.at_a_glance(entries, |brief| brief.screen_if_clear(entries));
        let found = (may_be_clear && !self.usual.glanced.is_empty())
            .then(glance)
            .transpose()?
            .flatten();
        found.map_or_else(|| self.screen(entries), |it| Ok(Some(it)))
    }

    /// On the stage of a glance. The margins of a harmless set are the usual ones, less what its faults have taken.
    fn screen_if_clear(&self, entries: &[&Entry]) -> Result<Option<Tested>, StudyError> {
        let calm = self.usual.glanced.get(&self.stage.settled);
        let Some((mut outcome, calm)) = self.test(entries, Effort::ONCE)?.zip(calm) else {
            return Ok(None);
        };
        let (run, judgement) = (&outcome.variant, &mut outcome.judgement);
        let (mut is_far, mut is_harmless) = (false, run.is_finished());
        for (it, usual, calm) in izip!(&mut judgement.each, &self.usual.margins, calm) {
            it.margin = usual + (it.margin - calm).min(0.0);
            // A harm such as growth needs a whole run to be told from a passing backlog.
            is_far |=
                !it.is_implied && it.one.verdict == Verdict::Missed && it.margin <= FAR_MISSED;
            is_harmless &=
                !it.is_idle() && it.margin >= (usual - WELL_MET.1).clamp(0.0, WELL_MET.0);
        }
        let has_reserves = || {
            most_attempts(run) < self.usual.attempts + RETRIES
                && resources(run).iter().all(|it| it.busy < BUSY)
        };
        let is_clear = is_far || is_harmless && has_reserves();
        let is_obvious = |it: &Judged| {
            !it.is_implied
                && it.one.verdict == Verdict::Missed
                && it.margin > WORST
                && it.margin <= OBVIOUS.0
        };
        let strictly = || run.judge(&self.bench.baseline.limits(run), OBVIOUS.1).each;
        let is_confirmed = is_far && strictly().iter().any(is_obvious);
        let tested = is_clear.then(|| self.tested(outcome)).transpose()?;
        Ok(tested.map(|tested| Tested {
            is_glance: true,
            is_confirmed,
            ..tested
        }))
    }
}

/// The most attempts per call on any edge, in the first replication.
fn most_attempts(variant: &Variant<'_>) -> f64 {
    let values = variant.metrics().iter().zip(&variant.runs[0].values);
    let attempts = values.filter(|(metric, _)| metric.key().figure == Figure::Amplification);
    attempts.filter_map(|(_, value)| *value).fold(1.0, f64::max)
}
