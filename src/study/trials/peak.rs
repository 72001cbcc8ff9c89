//! A load profile at its peak and autoscalers at their maximum, as `capacity`, `size` and `review` test a model.

use crate::baseline::Baseline;
use crate::bench::Bench;
use crate::conditions::{Conditions, LoadLevel};
use crate::effort::Effort;
use crate::load::Load;
use crate::pilot::fixed_warmup;
use crate::times::Times;
use crate::variant::Variant;
use clock::{Duration, Instant};
use itertools::Itertools;
use measure::key::{Figure, Kind};
use measure::objectives::objectives_of;
use measure::wanted::Wanted;
use model::{EventId, Model, RateProfile, RateSegment, Set, Source, Workload, timeline};
use record::error::StudyError;
use sorted::Ordered;

/// A peak is held for the requests of the model's own run, but for no more events, and for no less time than this.
const MAX_EVENTS_AT_PEAK: f64 = 7e5;
const MIN_SECONDS_AT_PEAK: f64 = 60.0;
/// A low load is so many times lower. It gets as many replications, so that it has as many requests.
const LOW_LOAD_DIVISOR: u32 = 8;
/// The load is lowered so often, as long as fewer requests fail.
const MAX_LOWERINGS: u32 = 3;

impl Conditions {
    /// The peak of a model, if that is `held` for some time. A model whose autoscalers can act keeps its profile, which
    /// shows whether they keep up.
    pub fn peak(model: &Model, held: Option<Duration>) -> Option<Self> {
        let held = held.filter(|_| scaling(model).next().is_none() && at_peak(model).is_some())?;
        Some(
            Self::default()
                .at(LoadLevel::Peak)
                .lasting(Times::steady(model, held)),
        )
    }

    /// The peak, or else the whole run with a fixed warm-up, so that all choices are measured over the same time.
    pub fn peak_or_whole(model: &Model, held: Option<Duration>) -> Self {
        Self::peak(model, held).unwrap_or_else(|| Self::default().lasting(Times::of(model)))
    }
}

impl Variant<'_> {
    /// One replication at the peak of its load; `None` if that is steady.
    pub fn at_peak(&self) -> Result<Option<Self>, StudyError> {
        at_peak(&self.model)
            .map(|model| self.rerun(model))
            .transpose()
    }
}

impl<T: Clone> Bench<'_, T> {
    /// Measures the baseline on `today`, which is the model at its own load. Returns for how long the peak is held, if the
    /// question `may_hold` it and it stands for the whole run.
    ///
    /// Requests that are shed today are no part of the baseline: a system does not carry a load that it rejects.
    pub fn measure_baseline(
        &mut self,
        model: &Model,
        today: &Model,
        may_hold: bool,
    ) -> Result<Option<Duration>, StudyError> {
        let bench = self.apart().measuring(Wanted::USERS);
        let run = |model: Model, held| {
            let conditions = Conditions::peak_or_whole(&model, held);
            bench.test_model(model, &conditions, Effort::ONCE)
        };
        let (mut variant, mut held) = (run(today.clone(), None)?.variant, None);
        if may_hold
            && only_load_varies(model)
            && let (Ok(load), Ok(own)) = (Load::of(model, None), Load::of(today, None))
        {
            let requests = own
                .names()
                .map(|name| variant.count(Kind::Workload.key(name, Figure::Issued)))
                .sum::<Result<f64, _>>()?;
            let affordable = MAX_EVENTS_AT_PEAK * requests / variant.events() as f64 / load.own();
            let seconds = affordable
                .min(requests / own.own())
                .max(MIN_SECONDS_AT_PEAK);
            let seconds = seconds.min(variant.measured_seconds());
            held = Some(Duration::from_secs_f64(seconds.ceil()));
            variant = run(scaled_out(today.clone()), held)?.variant;
        }
        self.baseline = Baseline::of(&variant);
        // Such a model gets SLOs for all workloads that have enough requests.
        if objectives_of(today).is_empty() {
            self.baseline.lift(today, |limit| limit.is_least());
        }
        let lower = Conditions::default().at(LoadLevel::Factor(1.0 / f64::from(LOW_LOAD_DIVISOR)));
        for _ in 0..MAX_LOWERINGS {
            if !self.baseline.has_unlimited_failures(today) {
                break;
            }
            let (model, effort) = (
                variant.model.into_owned(),
                Effort::exactly(LOW_LOAD_DIVISOR),
            );
            variant = bench.test_model(model, &lower, effort)?.variant;
            if !self.baseline.keep_failures_of(&variant) {
                break;
            }
        }
        Ok(held)
    }
}

/// The names of the services whose autoscalers have a choice.
pub fn scaling(model: &Model) -> impl Iterator<Item = &String> {
    model.services.iter().filter_map(|service| {
        let scale = service.autoscale.as_ref()?;
        (scale.min < scale.max).then_some(&service.name)
    })
}

/// The model with each autoscaler at its maximum, or as close to that as the nodes have room for.
pub fn scaled_out(mut model: Model) -> Model {
    let most = Vec::from_iter(model.services.iter().map(|service| service.max_replicas()));
    let fitting = with_room(&model, most.clone());
    let revised = model
        .revisions
        .iter_mut()
        .map(|revision| (revision.service, &mut revision.settings));
    for (id, service) in model.services.iter_mut().enumerate().chain(revised) {
        if let Some(scale) = &mut service.autoscale {
            if fitting[id] < most[id] {
                scale.max = scale.max.min(fitting[id]);
            }
            (service.instances, scale.min) = (scale.max, scale.max);
        }
    }
    model
}

/// By service: as many of the `wanted` instances as find room. If a run started with more, they would take the places of
/// other instances, or crowd those into one zone, which an autoscaler never does.
pub fn with_room(model: &Model, wanted: Vec<u32>) -> Vec<u32> {
    let mut scales = model.services.iter().flat_map(|service| &service.autoscale);
    if !model.has_limited_nodes() || scales.any(|scale| scale.nodes.is_some()) {
        return wanted;
    }
    let own = model.services.iter().zip(&wanted);
    let running = Vec::from_iter(own.map(|(service, wanted)| service.instances.min(*wanted)));
    let mut trial = model.clone();
    // The instances without a place, and by service the most of its running ones that share a zone.
    let mut strain = |counts: &[u32]| {
        for (service, count) in trial.services.iter_mut().zip(counts) {
            service.instances = *count;
        }
        let placed = trial.placed();
        let crowds = placed.places.iter().zip(&running).map(|(places, count)| {
            let zones = places.iter().take(*count as usize).flatten().map(|it| it.0);
            zones
                .ordered()
                .dedup_with_count()
                .map(|it| it.0)
                .max()
                .unwrap_or(0)
        });
        Vec::from_iter(crowds.chain([placed.waiting.len()]))
    };
    let (usual, mut counts) = (strain(&running), running.clone());
    let mut has_room = |counts: &[u32]| {
        strain(counts)
            .iter()
            .zip(&usual)
            .all(|(own, most)| own <= most)
    };
    if has_room(&wanted) {
        return wanted;
    }
    let mut open = Vec::from_iter(0..counts.len());
    while !open.is_empty() {
        open.retain(|&id| {
            counts[id] += 1;
            let fits = counts[id] <= wanted[id] && has_room(&counts);
            counts[id] -= u32::from(!fits);
            fits
        });
    }
    counts
}

/// The model with each rate at its peak; `None` if none changes after the warm-up.
pub fn at_peak(model: &Model) -> Option<Model> {
    let (measured_from, mut held) = (Instant::ZERO + fixed_warmup(model), None);
    for (id, workload) in model.workloads.iter().enumerate() {
        if let Source::Poisson(profile) | Source::Deterministic(profile) = &workload.source
            && profile
                .0
                .iter()
                .any(|part| part.at + part.ramp > measured_from)
            && let Source::Poisson(profile) | Source::Deterministic(profile) =
                &mut held.get_or_insert_with(|| model.clone()).workloads[id].source
        {
            let (at, rate, ramp) = (Instant::ZERO, workload.source.rate()?, Duration::ZERO);
            *profile = RateProfile(vec![RateSegment { at, rate, ramp }]);
        }
    }
    held
}

/// The change that holds a workload at one rate, which is written as in a model.
pub fn steady_arrivals(workload: &Workload, rate: &str) -> Set {
    let process = match workload.source {
        Source::Deterministic(_) => "deterministic",
        _ => "poisson",
    };
    let path = format!("workloads.{}.arrivals", workload.name);
    Set::new(path, format!("{{{process}: {{rate: {rate}}}}}"))
}

/// Whether a rate changes over time, and nothing else does, so that the peak is the hardest part of a run.
fn only_load_varies(model: &Model) -> bool {
    let mut sources = model.workloads.iter().map(|workload| &workload.source);
    timeline(model)
        .iter()
        .all(|event| matches!(event.id, EventId::RateChange(_)))
        && !sources.any(|source| matches!(source, Source::Times(_)))
        && at_peak(model).is_some()
}
