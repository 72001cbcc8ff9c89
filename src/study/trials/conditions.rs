//! What happens to a system in a test, as opposed to what its owner chooses: faults, load, a loss, and for how long.

use crate::load::Load;
use crate::loss::Loss;
use crate::peak::at_peak;
use crate::times::Times;
use clock::{Duration, Instant};
use model::{Model, Occurrence, RateSegment, Set, Source};
use record::error::StudyError;

/// A place is lost under load, and so not earlier than this.
const MIN_TIME_BEFORE_LOSS: Duration = Duration::from_secs(5);

/// The conditions of a test. The default is the model as it is written.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Conditions {
    /// The faults and other events, as changes of the model file. They come after those of a choice.
    pub scenario: Vec<Set>,
    pub load: LoadLevel,
    pub loss: Option<Lost>,
    /// Replaces the model's own warm-up and duration.
    pub times: Option<Times>,
}

/// The load of a test.
#[derive(Clone, PartialEq, Debug, Default)]
pub enum LoadLevel {
    #[default]
    AsWritten,
    /// Each rate is held at its peak.
    Peak,
    /// All rates are multiplied by this.
    Factor(f64),
    /// The requests per second of a workload, or else of all together.
    Rate(Option<String>, f64),
    /// Each workload has another source.
    Sources(Vec<Source>),
}

/// Places that are down until the end of a test.
#[derive(Clone, PartialEq, Debug)]
pub struct Lost {
    pub places: Loss,
    /// With a time, they are lost after the warm-up, the run is measured from so much later, and autoscalers do not help.
    /// Otherwise they are down from the start, and the warm-up lasts at least until callers have noticed that. The load waits for a rebalance.
    pub reaction: Option<Duration>,
}

impl Conditions {
    /// The model with these faults, or other changes of its world.
    pub fn of(scenario: Vec<Set>) -> Self {
        Self {
            scenario,
            ..Self::default()
        }
    }

    /// The model with some places down from the start, or with everything up.
    pub fn without(loss: Option<&Loss>) -> Self {
        let reaction = None;
        Self {
            loss: loss.cloned().map(|places| Lost { places, reaction }),
            ..Self::default()
        }
    }

    /// These conditions under another load.
    pub fn at(self, load: LoadLevel) -> Self {
        Self { load, ..self }
    }

    /// These conditions in a run of another length.
    pub fn lasting(self, times: Times) -> Self {
        Self {
            times: Some(times),
            ..self
        }
    }

    /// The scenario and the times as changes of the model file, with which a user can repeat a run.
    pub fn sets(&self) -> Vec<Set> {
        let times = self.times.into_iter().flat_map(Times::sets);
        self.scenario.iter().cloned().chain(times).collect()
    }

    /// Applies the load, the times and the loss to a model that has the scenario.
    pub fn apply(&self, mut model: Model) -> Result<Model, StudyError> {
        let sources = model
            .workloads
            .iter_mut()
            .map(|workload| &mut workload.source);
        match &self.load {
            LoadLevel::AsWritten => {}
            LoadLevel::Peak => model = at_peak(&model).unwrap_or(model),
            LoadLevel::Factor(factor) => sources.for_each(|source| source.scale(*factor)),
            LoadLevel::Rate(workload, rate) => {
                model = Load::of(&model, workload.as_deref())?.at(&model, *rate)
            }
            LoadLevel::Sources(others) => sources
                .zip(others)
                .for_each(|(own, other)| own.clone_from(other)),
        }
        if let Some(times) = self.times {
            times.apply(&mut model);
        }
        match &self.loss {
            Some(lost) => lost.apply(model),
            None => Ok(model),
        }
    }
}

impl Lost {
    fn apply(&self, mut model: Model) -> Result<Model, StudyError> {
        let own = Times::of(&model);
        // A consumer near its capacity would work off the backlog of a rebalance for much longer than a run.
        let rebalance = Self::rebalance(&model, &self.places)?;
        let (at, warmup) = match self.reaction {
            Some(reaction) => {
                model
                    .services
                    .iter_mut()
                    .for_each(|service| service.autoscale = None);
                let at = own.warmup.max(MIN_TIME_BEFORE_LOSS);
                (at, at.saturating_add(reaction))
            }
            None => match Self::reaction(&model, &self.places, false)? {
                [noticing, _] if noticing <= own.warmup => {
                    pause(&mut model, rebalance);
                    return self.places.from(&model);
                }
                [noticing, settling] => (Duration::ZERO, noticing.saturating_add(settling)),
            },
        };
        let times = Times::measuring(warmup, own.measured());
        times.apply(&mut model);
        postpone(&mut model, times.warmup.saturating_sub(own.warmup));
        if self.reaction.is_none() {
            pause(&mut model, rebalance);
        }
        self.places.at(&model, Instant::ZERO + at)
    }
}

/// Lets the workloads that have a rate begin only after some time, which ends before their rate first changes.
fn pause(model: &mut Model, time: Duration) {
    for workload in model.workloads.iter_mut().filter(|_| !time.is_zero()) {
        if let Source::Poisson(profile) | Source::Deterministic(profile) = &mut workload.source {
            let (first, at) = (profile.0[0], Instant::ZERO + time);
            if first.ramp.is_zero() && profile.0.get(1).is_none_or(|next| next.at > at) {
                profile.0.splice(
                    ..1,
                    [
                        RateSegment { rate: 0.0, ..first },
                        RateSegment { at, ..first },
                    ],
                );
            }
        }
    }
}

/// Lets the faults of a model and the changes of its rates come later.
fn postpone(model: &mut Model, later: Duration) {
    for fault in &mut model.faults {
        if let Occurrence::Once { at, .. } = &mut fault.when {
            *at += later;
        }
    }
    for workload in &mut model.workloads {
        match &mut workload.source {
            Source::Poisson(profile) | Source::Deterministic(profile) => {
                (profile.0.iter_mut().skip(1)).for_each(|part| part.at += later);
            }
            Source::Times(times) => times.iter_mut().for_each(|at| *at += later),
            Source::Batch { at, .. } => *at += later,
            _ => {}
        }
    }
}
