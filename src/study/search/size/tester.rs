//! Tests whether the objectives hold with some numbers, in all cases, with as few replications as that takes.

use super::containers::node_cores;
use super::{Survive, Trial};
use crate::StudyError;
use crate::measure::key::{Figure, Kind};
use crate::measure::objectives::{Judged, Judgement, Verdict};
use crate::search::bottleneck::{bottleneck, fullest};
use crate::search::catalogue::Losses;
use crate::search::conditions::Conditions;
use crate::search::losses::{gone, no_room, unaware};
use crate::trials::bench::{Bench, SEARCHING};
use crate::trials::loss::Loss;
use crate::trials::variant::Variant;
use itertools::Itertools;
use model::{Model, Place, ServiceId, Set};
use std::cmp::Ordering::Equal;
use std::collections::BTreeMap;

/// A quick test needs no certain verdict for an objective with a margin beyond these: half of what it allows is left, or
/// twice as much is used.
const WELL_MET: f64 = 0.5;
const FAR_MISSED: f64 = -1.0;
/// Fewer failures than these may be bad luck, however few requests there were.
const MANY_FAILURES: f64 = 5.0;
/// Of more than so many instances that may be lost, the hardest are lost alone, and all others together. They are split
/// only if that comes close to an objective. Not so on shared cores, where one loss may make up for another.
const MANY_LOSSES: usize = 12;
const HARDEST: usize = 3;
/// So many cases get their first look at the same time, whatever the number of threads.
const WAVE: usize = 4;
/// A frugal test repeats no case with this margin but the worst. It has its replications for runs of so many events, and
/// fewer for longer ones, down to a number.
const CLEAR_MARGIN: f64 = 0.2;
const EVENTS_PER_RUN: u64 = 300_000;
const MIN_REPLICATIONS: u32 = 4;
/// The runs that the progress expects after the current ones.
const RUNS_AHEAD: u64 = 30;

/// How hard a test looks.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Effort {
    /// With the replications of a search.
    Quick,
    /// With fresh ones.
    Thorough,
    /// Also with longer runs of the closest case.
    Long,
}

/// Runs the tests of a search.
pub(crate) struct Tester<'a> {
    pub(crate) bench: Bench<'a>,
    pub(crate) conditions: Conditions,
    pub(crate) survive: Option<Survive>,
    pub(crate) max_replications: u32,
    /// Whether the whole system is left out beside its losses, as it has a test of its own.
    pub(crate) only_losses: bool,
    /// The services of which no instance is lost.
    pub(crate) spared: Vec<ServiceId>,
    /// The share of their usual events that longer runs get.
    pub(crate) effort: f64,
    /// Whether only the worst case needs a certain verdict, and a loss is measured as soon as those whom it hits have reacted.
    pub(crate) is_frugal: bool,
    /// Only so many losses are tried: those that leave the others busiest.
    pub(crate) max_losses: usize,
}

/// The result of a test.
#[derive(Clone, Debug)]
pub(crate) struct Tested {
    pub(crate) trial: Trial,
    /// The smallest margin of an objective; below 0 if it is missed.
    pub(crate) margin: f64,
    /// The measured time in which that was seen.
    pub(crate) seconds: f64,
    /// How far all objectives together are from being met.
    pub(crate) shortfall: f64,
    /// That distance, but 0 only if they hold.
    pub(crate) harm: f64,
    pub(crate) demand: Demand,
}

/// What the work of a model needs.
#[derive(Clone, Debug, Default)]
pub(crate) struct Demand {
    /// By service: the instances that it keeps busy, the cores of nodes that it uses, and the share of the time in which a
    /// quota stops it.
    pub(crate) instances: Vec<f64>,
    pub(super) cores: Vec<f64>,
    pub(super) throttled: Vec<f64>,
    /// By zone: the nodes that are kept busy.
    pub(crate) nodes: Vec<f64>,
}

impl Demand {
    pub(crate) fn of(variant: &Variant<'_>) -> Self {
        let (model, mut it) = (&*variant.model, Self::default());
        for (at, service) in model.services.iter().enumerate() {
            let mean = |figure: Figure| variant.mean(figure.of(service));
            // Without a quota nothing is throttled, and without limited nodes none of their cores is used.
            let [busy, waits, cores] = [Figure::Utilization, Figure::CpuWait, Figure::CpuUsed]
                .map(|figure| mean(figure).unwrap_or(0.0));
            let throttled = mean(Figure::ThrottledTime).unwrap_or(0.0);
            let instances = mean(Figure::MeanInstances).unwrap_or(service.instances.into());
            // An instance uses no more than one node.
            let nodes = node_cores(model, at).map_or(0.0, |node| cores / node);
            // With a quota, the utilization has only a part of the wait for cores.
            let used = match service.quota {
                Some(_) if waits > 0.0 => cores / model.cpu_share(at) / service.cores(),
                _ => busy * (1.0 - waits) * instances,
            };
            it.instances.push(used.max(nodes));
            it.cores.push(cores);
            it.throttled.push(throttled);
        }
        it.nodes = vec![0.0; model.zones.len()];
        for node in model.limited_nodes() {
            let busy = variant.mean(Kind::Node.key(&model.node_name(node), Figure::Utilization));
            it.nodes[node.0] += busy.unwrap_or(0.0);
        }
        it
    }
}

impl Tester<'_> {
    /// `None` if the model is not valid with these changes. `demand` tells which case is likely to fail first.
    pub(crate) fn test(
        &self,
        sets: &[Set],
        effort: Effort,
        demand: &[f64],
    ) -> Result<Option<Tested>, StudyError> {
        let model = self.bench.model(sets);
        model
            .map(|model| self.test_model(model, effort, demand))
            .transpose()
    }

    /// The losses to try, of which the last may be of many instances.
    fn losses(&self, model: &Model, kind: Survive, demand: &[f64]) -> Result<Losses, StudyError> {
        let is_spared = |place: Place| matches!(place, Place::Instance(service, _) if self.spared.contains(&service));
        let hardest_first = |demand: &[f64]| {
            let mut losses = Losses::of(model, kind, demand);
            losses.all.retain(|loss| {
                self.spared.is_empty() || !loss.places(model).into_iter().flatten().any(is_spared)
            });
            losses
        };
        let mut losses = hardest_first(demand);
        losses.all.truncate(self.max_losses);
        let many = if self.is_frugal {
            HARDEST + 1
        } else {
            MANY_LOSSES
        };
        if losses.all.len() > many
            && kind == Survive::Instance
            && (self.is_frugal || !model.has_limited_nodes())
        {
            if demand.is_empty() {
                let demand = Demand::of(&self.bench.screen(model.clone(), 0..1)?);
                losses = hardest_first(&demand.instances);
            }
            let others = Loss::together(&losses.all.split_off(HARDEST));
            losses.all.push(others);
        }
        Ok(losses)
    }

    /// Looks at the hardest case, then at a few at a time, until one seems to fail. If that is confirmed, the others need
    /// no further replications.
    fn put_failing_first(
        &self,
        cases: &mut [(Option<Loss>, Variant<'_>)],
        replications: impl Fn(usize) -> u32,
        passes: impl Fn(&Judgement) -> bool,
    ) -> Result<(), StudyError> {
        let mut wave = 0..1;
        while !wave.is_empty() {
            let variants = cases[wave.clone()].iter_mut().map(|(_, it)| it);
            self.bench.run(variants, replications(wave.start), None)?;
            if let Some(at) = wave
                .clone()
                .find(|at| !passes(&self.bench.judge(&cases[*at].1)))
            {
                cases[..=at].rotate_right(1);
                break;
            }
            wave = wave.end..cases.len().min(wave.end + WAVE);
        }
        Ok(())
    }

    /// The most replications of cases that are as long as this one.
    fn affordable(&self, most: u32, case: &Variant<'_>) -> u32 {
        if !self.is_frugal {
            return most;
        }
        let events = (case.events() / case.runs.len() as u64).max(EVENTS_PER_RUN);
        let count = u64::from(most) * EVENTS_PER_RUN / events;
        (count as u32).max(MIN_REPLICATIONS).min(most)
    }

    /// Decides case after case, until one fails. Returns the worst.
    pub(crate) fn test_model(
        &self,
        model: Model,
        effort: Effort,
        demand: &[f64],
    ) -> Result<Tested, StudyError> {
        let (bench, few) = (&self.bench, (self.max_replications / 4).max(2));
        let half = self.conditions.peak.map(|held| held.mul_f64(0.5));
        let (model, first, most) = match effort {
            Effort::Quick => (Conditions { peak: half }.apply(model), SEARCHING, few),
            _ => (self.conditions.apply(model), 0, self.max_replications),
        };
        (bench.progress).reserve_ahead(model.run.duration.saturating_mul(RUNS_AHEAD));
        let losses = self
            .survive
            .map(|kind| self.losses(&model, kind, demand))
            .transpose()?;
        let lost = losses.as_ref().map_or(Vec::new(), |it| it.all.clone());
        let case = |without: Option<Loss>| {
            let left = losses.as_ref().zip(without.as_ref()).map(|(all, loss)| {
                if self.is_frugal {
                    Losses::brisk(&model, loss)
                } else {
                    all.model(loss)
                }
            });
            let left = left.unwrap_or_else(|| Ok(model.clone()))?;
            Ok::<_, StudyError>((without, bench.variant(left, first)?))
        };
        let whole = (lost.is_empty() || !self.only_losses).then_some(None);
        let mut cases: Vec<_> = lost
            .into_iter()
            .map(Some)
            .chain(whole)
            .map(case)
            .try_collect()?;
        let mut decided = Vec::<Judgement>::new();
        // An outage is worse than degraded answers, so a review looks further for one.
        let answers = |it: &Judgement| {
            it.only(|judged| judged.one.objective.key().figure != Figure::Degraded)
                .holds()
        };
        let goes_on = |it: &Judgement| it.holds() || effort == Effort::Thorough && answers(it);
        let is_quick = effort == Effort::Quick;
        let is_frugal = self.is_frugal && self.survive.is_some();
        let is_clear = |judgement: &Judgement| {
            is_frugal && judgement.holds() && judgement.is_met_or_has(CLEAR_MARGIN)
        };
        let first_look = |at: usize| {
            if is_quick && at > 0 || is_frugal {
                1
            } else {
                2
            }
        };
        self.put_failing_first(&mut cases, first_look, goes_on)?;
        let most = self.affordable(most, &cases[0].1);
        while decided.len() < cases.len() && decided.iter().all(goes_on) {
            let (at, count) = (decided.len(), first_look(decided.len()));
            let variant = &mut cases[at].1;
            bench.run([&mut *variant], count, None)?;
            let requests = requests(variant);
            let judgement = bench.confirm(variant, (count, most), |judgement, done| {
                // Once a case stays unclear, so does the whole test, and it is enough that all hold on average.
                let is_unclear = decided.iter().any(|it| !it.is_met())
                    || has_too_few(
                        judgement,
                        &requests,
                        f64::from(most) / -libm::log(bench.error),
                    );
                is_clear(judgement)
                    || is_frugal && at > 0 && done >= 2 && judgement.holds()
                    || is_unclear && done >= few && judgement.holds()
                    || is_quick && is_far(judgement, &requests, done)
            })?;
            match cases[at].0.as_ref().and_then(Loss::halves).filter(|_| {
                !judgement.is_met() && !is_clear(&judgement) && judgement.margin() < WELL_MET
            }) {
                Some([one, other]) => {
                    drop(cases.splice(at..=at, [case(Some(one))?, case(Some(other))?]))
                }
                None => decided.push(judgement),
            }
        }
        let order = |it: &Judgement| (answers(it), it.holds(), it.margin());
        let single =
            (0..decided.len()).filter(|at| cases[*at].0.as_ref().and_then(Loss::halves).is_none());
        let worst = single.min_by(|a, b| {
            order(&decided[*a])
                .partial_cmp(&order(&decided[*b]))
                .unwrap_or(Equal)
        });
        let worst = worst.expect("the first case is single");
        let (without, mut variant) = cases.swap_remove(worst);
        if !is_quick && is_frugal && decided[worst].holds() {
            let (requests, done) = (requests(&variant), variant.runs.len() as u32);
            let times = f64::from(most) / -libm::log(bench.error);
            decided[worst] = bench.confirm(&mut variant, (done.max(2), most), |judgement, _| {
                is_clear(judgement) && has_too_few(judgement, &requests, times)
            })?;
        }
        let mut longer_s = None;
        if effort == Effort::Long
            && let Some(longer) = bench.prolong_within(&variant, &decided[worst], self.effort)?
        {
            (variant, decided[worst]) = longer;
            longer_s = Some(variant.model.run.duration.as_secs_f64());
        }
        let mut tested = tested(&decided[worst], without.as_ref(), &variant)?;
        tested.trial.longer_s = longer_s;
        if !is_quick && !tested.trial.holds && !tested.trial.fails_at_any_load() {
            tested.trial.bottleneck = bottleneck(&variant, &decided[worst])?;
        }
        let close = decided.iter().filter(|case| !is_clear(case));
        let verdicts = close.chain([&decided[worst]]).map(|case| case.verdict);
        tested.trial.verdict = Verdict::weakest(verdicts).unwrap_or(Verdict::Unclear);
        Ok(tested)
    }
}

/// The requests of each workload in a replication.
fn requests(variant: &Variant<'_>) -> BTreeMap<String, f64> {
    let issued = variant.keyed().keys(Kind::Workload, Figure::Issued);
    issued
        .filter_map(|key| Some((key.subject(), variant.mean(key)?)))
        .collect()
}

/// Whether an availability cannot be shown even without a failure: that takes a number of failures which it allows. The
/// `requests` of a replication are multiplied by the replications for each of these.
fn has_too_few(judgement: &Judgement, requests: &BTreeMap<String, f64>, times: f64) -> bool {
    let mut each = judgement.each.iter().map(|it| &it.one.objective);
    each.any(|it| {
        let requests = requests.get(&it.workload).filter(|_| it.is_least());
        requests.is_some_and(|count| count * times * (1.0 - it.target) < 1.0)
    })
}

/// Whether so many replications are far from the limits of all objectives, or far beyond one.
fn is_far(judgement: &Judgement, requests: &BTreeMap<String, f64>, replications: u32) -> bool {
    let is_far_missed = |Judged { one, margin, .. }: &Judged| {
        let requests =
            requests.get(&one.objective.workload).unwrap_or(&0.0) * f64::from(replications);
        let failures = (1.0 - one.value.mean.unwrap_or(0.0)) * requests;
        *margin <= FAR_MISSED && (!one.objective.is_least() || failures >= MANY_FAILURES)
    };
    judgement.each.iter().any(is_far_missed) || judgement.is_met_or_has(WELL_MET)
}

fn tested(
    judgement: &Judgement,
    without: Option<&Loss>,
    variant: &Variant<'_>,
) -> Result<Tested, StudyError> {
    let (model, runs) = (&*variant.model, &variant.runs);
    let [lost, no_majority] = without
        .map(|loss| gone(model, loss))
        .transpose()?
        .unwrap_or_default();
    Ok(Tested {
        margin: judgement.margin(),
        seconds: variant.measured_seconds() * runs.len() as f64,
        shortfall: judgement.shortfall(),
        harm: judgement.harm(),
        demand: Demand::of(variant),
        trial: Trial {
            holds: judgement.holds(),
            verdict: judgement.verdict,
            without: without.map(Loss::to_string),
            replications: runs.len() as u32,
            longer_s: None,
            objectives: judgement.shown(),
            cut: variant.cut(),
            bottleneck: fullest(variant, judgement),
            lost,
            no_majority,
            unaware: unaware(variant),
            no_room: no_room(model),
        },
    })
}
