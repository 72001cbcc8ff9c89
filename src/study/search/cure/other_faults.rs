//! The price of a fix under the standard faults of the services that it changes.

use crate::catalogue::{
    Level, Stage, double_load, faults_of_instance, faults_of_service, incoming_calls,
};
use itertools::{Itertools, chain};
use measure::key::Figure;
use measure::objectives::objectives_of;
use model::{Loaded, Model, ServiceId, Set};
use record::error::StudyError;
use std::collections::BTreeMap;
use std::collections::btree_map::Entry::{Occupied, Vacant};
use trials::bench::Bench;
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::outcome::Outcome;
use trials::regression::{Regression, Rules, Worse, broken_slos, regressions};

/// A fix for more services is tried at its first ones.
const MAX_SERVICES: usize = 2;
/// What one run shows to be worse is repeated up to so many runs, the fewest that give a verdict.
const RUNS_OF_A_PRICE: u32 = 3;
/// A price that the incident shows is named again if another fault makes it so many times as high. So much deeper is a miss
/// of an SLO that counts as harm.
const MUCH_WORSE: f64 = 2.0;

/// A short run with one fault.
#[derive(Clone)]
pub(super) struct StandardFault {
    pub(super) name: String,
    sets: Vec<Set>,
}

/// The worst of what a fix makes worse in any of these faults.
pub(super) struct FaultPrice {
    pub(super) fault: StandardFault,
    pub(super) words: String,
    /// Whether it misses an SLO that is met without it, or by far more, or does lasting harm.
    pub(super) does_harm: bool,
    /// By how much a share of the work rises.
    pub(super) rise: f64,
}

/// Tries fixes under faults, and keeps today's runs for the next one.
pub(super) struct OtherFaults<'a> {
    bench: Bench<'a>,
    today: Model,
    stage: Stage,
    /// By the name of a fault; `None` if today's model cannot be run with it.
    runs: BTreeMap<String, Option<Outcome<'a>>>,
}

impl<'a> OtherFaults<'a> {
    pub(super) fn new(bench: Bench<'a>, loaded: &Loaded) -> Self {
        Self {
            bench,
            today: loaded.model.clone(),
            stage: Stage::of(loaded, Level::Peak),
            runs: BTreeMap::new(),
        }
    }

    /// `None` if nothing gets worse beyond what is `known` from the incident.
    pub(super) fn price(
        &mut self,
        sets: &[Set],
        known: &[Regression],
    ) -> Result<Option<FaultPrice>, StudyError> {
        let mut found = Vec::new();
        for fault in self.faults(sets) {
            let today = match self.runs.entry(fault.name.clone()) {
                Occupied(runs) => runs.into_mut(),
                Vacant(place) => place.insert(run(&self.bench, &[], &fault, 1)?),
            };
            let Some(today) = today else { continue };
            let Some(mut changed) = run(&self.bench, sets, &fault, 1)? else {
                continue;
            };
            let mut slos = today.judgement.beside(&changed.judgement);
            let may_break = slos.any(|(old, new)| old.margin >= 0.0 && new.margin < 0.0);
            drop(slos);
            if may_break || worst(today, &changed, &fault, known).is_some() {
                self.bench
                    .extend([&mut *today, &mut changed], RUNS_OF_A_PRICE)?;
                found.extend(worst(today, &changed, &fault, known));
            }
        }
        let by_weight = |a: &FaultPrice, b: &FaultPrice| {
            (a.does_harm.cmp(&b.does_harm)).then(a.rise.total_cmp(&b.rise))
        };
        Ok(found.into_iter().max_by(by_weight))
    }

    /// The runs of a fix in a fault, for a table. `None` if it does not fit the model with that fault.
    pub(super) fn outcome(
        &self,
        sets: &[Set],
        fault: &StandardFault,
    ) -> Result<Option<Outcome<'a>>, StudyError> {
        run(&self.bench, sets, fault, RUNS_OF_A_PRICE)
    }

    fn faults(&self, sets: &[Set]) -> Vec<StandardFault> {
        let (model, stage) = (&self.today, &self.stage);
        let changed = self.bench.model(sets);
        let services = changed.map_or(Vec::new(), |new| changed_services(model, &new));
        let entries = services.into_iter().take(MAX_SERVICES).flat_map(|service| {
            let has_several = model.services[service].instances > 1;
            let of_instance = faults_of_instance(model, service).into_iter();
            chain(
                of_instance.filter(move |_| has_several),
                faults_of_service(model, service),
            )
        });
        Vec::from_iter(entries.chain(double_load(model)).map(|entry| {
            let length = stage.brief(model, Some(&entry));
            StandardFault {
                name: entry.label(),
                sets: stage.passing(Some(&entry), stage.onset, length).sets(),
            }
        }))
    }
}

/// First those whose callers have other policies, and then those with other settings or other queues.
fn changed_services(old: &Model, new: &Model) -> Vec<ServiceId> {
    let [old_calls, new_calls] = [old, new].map(incoming_calls);
    let all = 0..old.services.len().min(new.services.len());
    let called = all.clone().filter(|id| old_calls[*id] != new_calls[*id]);
    let own = all.filter(|id| old.services[*id] != new.services[*id]);
    let queues = old.queues.iter().zip(&new.queues).filter(|(a, b)| a != b);
    let of_queues = queues.flat_map(|(queue, _)| {
        let consumers = queue.consumers.iter().map(|target| target.service);
        consumers.chain(queue.broker)
    });
    chain!(called, own, of_queues).unique().collect()
}

/// `None` if the fix does not fit the model with that fault, or a run explodes.
fn run<'a>(
    bench: &Bench<'a>,
    fix: &[Set],
    fault: &StandardFault,
    runs: u32,
) -> Result<Option<Outcome<'a>>, StudyError> {
    let sets = [fix, &fault.sets].concat();
    let outcome = bench.test(&sets, &Conditions::default(), Effort::exactly(runs))?;
    Ok(outcome.filter(|outcome| outcome.variant.is_finished()))
}

fn worst(
    today: &Outcome<'_>,
    changed: &Outcome<'_>,
    fault: &StandardFault,
    known: &[Regression],
) -> Option<FaultPrice> {
    let broken = broken_slos(&today.variant, &changed.variant);
    let is_known = |worse: &Regression| {
        known.iter().any(|it| {
            (it.kind, &it.subject) == (worse.kind, &worse.subject)
                && MUCH_WORSE * it.after > worse.after
        })
    };
    let mut all = regressions(&today.variant, &changed.variant, Rules::AS_WRITTEN);
    all.retain(|worse| !worse.is_offset && (!broken.is_empty() || !is_known(worse)));
    let is_lasting = |it: &Regression| matches!(it.kind, Worse::LostMessages | Worse::WrongOrders);
    let slos = objectives_of(&changed.variant.model);
    let deepens_a_miss = |it: &Regression| {
        let mut own = slos.iter().filter(|slo| slo.workload == it.subject);
        it.kind == Worse::Failures
            && it.after > MUCH_WORSE * it.before
            && own
                .any(|slo| slo.key().figure == Figure::Availability && 1.0 - it.after < slo.target)
    };
    let rise = |it: &Regression| it.after - it.before;
    let largest = all
        .iter()
        .max_by(|a, b| (is_lasting(a).cmp(&is_lasting(b))).then(rise(a).total_cmp(&rise(b))));
    // A share says more than that an SLO is missed.
    let shown = largest.or(broken.first())?;
    Some(FaultPrice {
        fault: fault.clone(),
        words: format!("in `{}`, {shown}", fault.name),
        does_harm: !broken.is_empty() || is_lasting(shown) || all.iter().any(deepens_a_miss),
        rise: largest.map_or(0.0, rise),
    })
}
