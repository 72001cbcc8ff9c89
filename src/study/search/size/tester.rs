//! Tests whether the objectives hold with some numbers, in all cases, with as few replications as that takes.

use super::{Demand, Supply, Survive, Trial};
use crate::bottleneck::{bottleneck, fullest, most_utilized};
use crate::losses::{gone, no_room, unaware};
use clock::Duration;
use itertools::Itertools;
use measure::exhausted::{NEARLY_ALL, QUEUEING};
use measure::key::{Figure, Kind};
use measure::objectives::{Judged, Judgement, Verdict};
use model::{Model, Place, ServiceId, Set};
use record::error::StudyError;
use sorted::{Order, Ordered};
use std::cmp::Ordering::Equal;
use std::sync::Arc;
use trials::bench::Bench;
use trials::conditions::{Conditions, Lost};
use trials::effort::{Depth, Effort};
use trials::longer::is_cheap_to_lengthen;
use trials::loss::Loss;
use trials::outcome::Outcome;

/// A quick test needs no certain verdict for an objective with a margin beyond these: half of what it allows is left, or
/// twice as much is used.
const WELL_MET: f64 = 0.5;
const FAR_MISSED: f64 = -1.0;
/// Fewer failures than these may be bad luck, however few requests there were.
const MANY_FAILURES: f64 = 5.0;
/// Of many instances, so many are lost alone, and all others together. Those are split only if they come close to an SLO.
const HARDEST: usize = 3;
/// Of the losses that take a service away, so many are compared. Any of them decides the verdict.
const MAX_OUTAGES: usize = 8;
/// So many cases get their first look at the same time, whatever the number of threads.
const WAVE: usize = 4;
/// Consumers that are 80 % utilized have caught up after so many times the length of an outage.
const DRAINING: u64 = 5;

/// How hard a test looks.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) enum Rigor {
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
    /// If `bench` allows the harm that a loss does at its moment: a bench that does not, for the time after it.
    pub(crate) after_crash: Option<Bench<'a>>,
    /// For how long a load profile is held at its peak, if it is.
    pub(crate) held: Option<Duration>,
    pub(crate) survive: Option<Survive>,
    pub(crate) max_replications: u32,
    /// Whether the whole system is left out beside its losses, as it has a test of its own.
    pub(crate) only_losses: bool,
    /// The services of which no instance is lost.
    pub(crate) spared: Vec<ServiceId>,
    /// The share of their usual events that longer runs get.
    pub(crate) effort: f64,
    pub(crate) depth: Depth,
    /// Only so many losses are tried: those that leave the others busiest.
    pub(crate) max_losses: usize,
    /// Gives a model the instances that its autoscalers run at the load. Without it, a run starts as the model is written.
    pub(crate) settle: Option<Arc<dyn Fn(Model) -> Model + Send + Sync + 'a>>,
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
    /// The highest utilization of any resource.
    pub(super) busiest: f64,
    /// Those of the worst case.
    pub(super) conditions: Conditions,
}

impl Tester<'_> {
    /// `None` if the model is not valid with these changes.
    pub(crate) fn model(&self, sets: &[Set]) -> Option<Model> {
        let model = self.bench.model(sets)?;
        Some(
            self.settle
                .iter()
                .fold(model, |model, settle| settle(model)),
        )
    }

    /// A loss, unless a supply is spared.
    pub(super) fn loss_of(&self, supply: Supply, loss: Option<Survive>) -> Option<Survive> {
        loss.filter(|_| !self.spared.contains(&supply.service))
    }

    /// `None` if the model is not valid with these changes. `demand` tells which case is likely to fail first.
    pub(crate) fn test(
        &self,
        sets: &[Set],
        rigor: Rigor,
        demand: &[f64],
    ) -> Result<Option<Tested>, StudyError> {
        let model = self.model(sets);
        model
            .map(|model| self.test_model(model, rigor, demand))
            .transpose()
    }

    /// The losses to try, of which the last may be of many instances.
    fn losses(
        &self,
        model: &Model,
        kind: Survive,
        demand: &[f64],
    ) -> Result<Vec<Loss>, StudyError> {
        let is_spared = |place: Place| matches!(place, Place::Instance(service, _) if self.spared.contains(&service));
        let hardest_first = |demand: &[f64]| {
            let mut losses = kind.losses(model, demand);
            losses.retain(|loss| {
                self.spared.is_empty() || !loss.places(model).into_iter().flatten().any(is_spared)
            });
            losses
        };
        let mut losses = hardest_first(demand);
        losses.truncate(self.max_losses);
        let (usual, on_shared_cores) = self.depth.max_single_losses;
        let many = if model.has_limited_nodes() {
            on_shared_cores
        } else {
            usual
        };
        if losses.len() > many && kind == Survive::Instance {
            if demand.is_empty() {
                let conditions = Conditions::peak_or_whole(model, self.held);
                let intact = self
                    .bench
                    .test_model(model.clone(), &conditions, Effort::ONCE)?;
                let demand = Demand::of(&intact.variant);
                losses = hardest_first(&demand.instances);
            }
            // Those of single instances come first, and each takes a service away.
            let single = losses
                .iter()
                .take(MAX_OUTAGES)
                .take_while(|loss| self.only_losses && is_outage(model, loss))
                .count();
            let others = losses.split_off(HARDEST.max(single));
            losses.extend(others.first().map(|_| Loss::together(&others)));
        }
        Ok(losses)
    }

    /// Of the losses that take a whole service away, the worst is that with which most requests fail.
    fn put_largest_outage_first(
        &self,
        model: &Model,
        cases: &mut [Outcome<'_>],
    ) -> Result<(), StudyError> {
        let count = cases
            .iter()
            .take(MAX_OUTAGES)
            .take_while(|case| without(case).is_some_and(|loss| is_outage(model, loss)))
            .count();
        self.bench.extend(&mut cases[..count], 1)?;
        let served = |case: &Outcome<'_>| case.variant.share(Figure::Availability).unwrap_or(1.0);
        cases[..count].order_by(|a, b| served(a).total_cmp(&served(b)));
        Ok(())
    }

    /// Looks at the hardest case, then at a few at a time, until one seems to fail. If that is confirmed, the others need
    /// no further replications.
    fn put_failing_first(
        &self,
        cases: &mut [Outcome<'_>],
        replications: impl Fn(usize) -> u32,
        passes: impl Fn(&Judgement) -> bool,
    ) -> Result<(), StudyError> {
        let mut wave = 0..1;
        while !wave.is_empty() {
            self.bench
                .extend(&mut cases[wave.clone()], replications(wave.start))?;
            if let Some(at) = wave.clone().find(|at| !passes(&cases[*at].judgement)) {
                cases[..=at].rotate_right(1);
                break;
            }
            wave = wave.end..cases.len().min(wave.end + WAVE);
        }
        Ok(())
    }

    /// The losses, the hardest first, and then the whole system; none has been run yet.
    fn cases(
        &self,
        model: &Model,
        rigor: Rigor,
        demand: &[f64],
    ) -> Result<Vec<Outcome<'_>>, StudyError> {
        let lost = self
            .survive
            .map_or(Ok(Vec::new()), |kind| self.losses(model, kind, demand))?;
        let whole = (lost.is_empty() || !self.only_losses).then_some(None);
        let all = lost.into_iter().map(Some).chain(whole);
        all.map(|loss| self.case(model, rigor, loss)).collect()
    }

    fn case(
        &self,
        model: &Model,
        rigor: Rigor,
        loss: Option<Loss>,
    ) -> Result<Outcome<'_>, StudyError> {
        let (held, effort) = match rigor {
            Rigor::Quick => (self.held.map(|held| held.mul_f64(0.5)), Effort::SCREEN),
            _ => (self.held, Effort::ONCE),
        };
        let mut conditions = Conditions::peak_or_whole(model, held);
        conditions.loss = loss
            .map(|loss| Lost::under_load(model, loss, self.depth.awaits_all_services))
            .transpose()?;
        self.bench.prepare(model.clone(), &conditions, effort)
    }

    /// The messages that pile up during a failover may fill all of a short run. If only their delay is missed, the case is
    /// measured again later.
    fn after_draining(
        &self,
        model: &Model,
        case: &Outcome<'_>,
        most: u32,
    ) -> Result<Option<Outcome<'_>>, StudyError> {
        let others = case.judgement.only(|judged| {
            judged.one.objective.key().kind != Kind::Queue || judged.one.objective.harm().is_some()
        });
        let mut later = case.conditions.clone();
        let reaction = later.loss.as_mut().and_then(|lost| lost.reaction.as_mut());
        let Some(reaction) = reaction.filter(|_| !case.judgement.holds() && others.holds()) else {
            return Ok(None);
        };
        *reaction = reaction.saturating_mul(DRAINING);
        self.bench
            .test_model(model.clone(), &later, Effort::ESTIMATE.up_to(most))
            .map(Some)
    }

    /// The case with its place down from the start, if that has harm. It then comes from what is left, and not from the crash.
    fn lasting_harm(
        &self,
        model: &Model,
        case: &Outcome<'_>,
    ) -> Result<Option<Outcome<'_>>, StudyError> {
        let lost = without(case).filter(|_| case.judgement.holds());
        let Some((bench, loss)) = self.after_crash.as_ref().zip(lost) else {
            return Ok(None);
        };
        let conditions = Conditions {
            loss: Conditions::without(Some(loss)).loss,
            ..case.conditions.clone()
        };
        let later = bench.test_model(model.clone(), &conditions, Effort::ESTIMATE)?;
        let harms = later.judgement.only(|it| it.one.objective.harm().is_some());
        Ok((!harms.holds()).then_some(later))
    }

    /// Decides case after case, until one fails. Returns the worst.
    pub(crate) fn test_model(
        &self,
        model: Model,
        rigor: Rigor,
        demand: &[f64],
    ) -> Result<Tested, StudyError> {
        let (bench, few) = (&self.bench, (self.max_replications / 4).max(2));
        let mut cases = self.cases(&model, rigor, demand)?;
        let duration = cases[0].variant.model.run.duration;
        bench.progress.reserve_more_runs(duration);
        // An outage is worse than degraded answers, so a review looks further for one.
        let answers = |all: &Judgement| {
            all.only(|judged| judged.one.objective.key().figure != Figure::Degraded)
                .holds()
        };
        let goes_on = |all: &Judgement| all.holds() || rigor == Rigor::Thorough && answers(all);
        let (is_quick, clear_margin) = (rigor == Rigor::Quick, self.depth.clear_margin);
        let only_worst = clear_margin.is_some();
        let is_clear = |case: &Outcome<'_>| {
            let (all, count) = (&case.judgement, f64::from(case.replications()));
            clear_margin
                .is_some_and(|margin| all.holds() && all.is_met_or_has(margin / count.sqrt()))
        };
        let first_look = |at: usize| {
            if is_quick && at > 0 || only_worst {
                1
            } else {
                2
            }
        };
        if self.only_losses && !is_quick {
            self.put_largest_outage_first(&model, &mut cases)?;
        }
        self.put_failing_first(&mut cases, first_look, goes_on)?;
        let most = if is_quick { few } else { self.max_replications };
        let most = self.depth.affordable(most, cases[0].events_per_run());
        let times = f64::from(most) / -libm::log(bench.error);
        let mut at = 0;
        while let (decided, [case, ..]) = cases.split_at_mut(at)
            && decided.iter().all(|case| goes_on(&case.judgement))
        {
            bench.decide(case, Effort::between(first_look(at), most), |case| {
                let (judgement, done) = (&case.judgement, case.replications());
                // Once a case stays unclear, so does the whole test, and it is enough that all hold on average.
                let is_unclear = decided.iter().any(|other| !other.judgement.is_met())
                    || has_too_few(case, times);
                is_clear(case)
                    || is_unclear && done >= few && judgement.holds()
                    || is_quick && is_far(case)
            })?;
            if only_worst && let Some(later) = self.after_draining(&model, case, most)? {
                *case = later;
            }
            if let Some(later) = self.lasting_harm(&model, case)? {
                *case = later;
            }
            let found = &case.judgement;
            let is_close = !found.is_met() && !is_clear(case) && found.margin() < WELL_MET;
            if is_close && let Some(halves) = without(case).and_then(Loss::halves) {
                let [one, other] = halves.map(|half| self.case(&model, rigor, Some(half)));
                cases.splice(at..=at, [one?, other?]);
            } else {
                at += 1;
            }
        }
        cases.truncate(at);
        // A short run may end before a slight overload shows, or a collapse. Only the first is worth any cost.
        let may_fall_behind = |case: &Outcome<'_>| {
            let least = if is_cheap_to_lengthen(case, self.effort) {
                QUEUEING
            } else {
                NEARLY_ALL
            };
            only_worst && case.judgement.holds() && busiest(case) >= least
        };
        let order = |at: &usize| {
            let found = &cases[*at].judgement;
            (
                answers(found),
                found.holds(),
                !may_fall_behind(&cases[*at]),
                found.margin(),
            )
        };
        let single = cases
            .iter()
            .positions(|case| without(case).and_then(Loss::halves).is_none());
        let worst = single.min_by(|a, b| order(a).partial_cmp(&order(b)).unwrap_or(Equal));
        let mut worst = cases.swap_remove(worst.expect("the first case is single"));
        if !is_quick && only_worst && worst.judgement.holds() {
            bench.decide(&mut worst, Effort::between(2, most), |case| {
                is_clear(case) && has_too_few(case, times)
            })?;
        }
        let mut longer_s = None;
        if (rigor == Rigor::Long || may_fall_behind(&worst))
            && let Some(longer) = bench.test_longer(&worst, self.effort)?
        {
            worst = longer;
            longer_s = Some(worst.variant.model.run.duration.as_secs_f64());
        }
        let mut tested = tested(&worst)?;
        tested.trial.longer_s = longer_s;
        if !is_quick && !tested.trial.holds && !tested.trial.fails_at_any_load() {
            tested.trial.bottleneck = bottleneck(&worst)?;
        }
        let close = cases.iter().filter(|case| !is_clear(case));
        let verdicts = close.chain([&worst]).map(|case| case.judgement.verdict);
        tested.trial.verdict = Verdict::weakest(verdicts).unwrap_or(Verdict::Unclear);
        Ok(tested)
    }
}

/// Whether an availability cannot be shown even without a failure: that takes a number of failures which it allows. The
/// `requests` of a replication are multiplied by the replications for each of these.
fn has_too_few(case: &Outcome<'_>, times: f64) -> bool {
    let objectives = case.judgement.each.iter().map(|it| &it.one.objective);
    objectives.filter(|it| it.is_least()).any(|it| {
        let requests = case.requests(it);
        requests.is_some_and(|count| count * times * (1.0 - it.target) < 1.0)
    })
}

/// Whether a case is far from the limits of all objectives, or far beyond one.
fn is_far(case: &Outcome<'_>) -> bool {
    let is_far_missed = |Judged { one, margin, .. }: &Judged| {
        let requests =
            case.requests(&one.objective).unwrap_or(0.0) * f64::from(case.replications());
        let failures = (1.0 - one.value.mean.unwrap_or(0.0)) * requests;
        *margin <= FAR_MISSED && (!one.objective.is_least() || failures >= MANY_FAILURES)
    };
    case.judgement.each.iter().any(is_far_missed) || case.judgement.is_met_or_has(WELL_MET)
}

fn busiest(case: &Outcome<'_>) -> f64 {
    most_utilized(&case.variant).map_or(0.0, |used| used.busy)
}

/// Whether a loss has all instances of some service.
fn is_outage(model: &Model, loss: &Loss) -> bool {
    let lost = loss
        .places(model)
        .into_iter()
        .flatten()
        .flat_map(|place| model.instances_at(place));
    let mut counts = lost
        .map(|(service, ..)| service)
        .ordered()
        .dedup_with_count();
    counts.any(|(count, service)| count >= model.services[service].instances as usize)
}

fn without<'o>(case: &'o Outcome<'_>) -> Option<&'o Loss> {
    case.conditions.loss.as_ref().map(|lost| &lost.places)
}

fn tested(case: &Outcome<'_>) -> Result<Tested, StudyError> {
    let (variant, judgement, without) = (&case.variant, &case.judgement, without(case));
    let (model, runs) = (&*variant.model, &variant.runs);
    let [lost, no_majority] = without
        .map(|loss| gone(model, loss))
        .transpose()?
        .unwrap_or_default();
    Ok(Tested {
        margin: judgement.margin(),
        seconds: variant.measured_seconds() * runs.len() as f64,
        shortfall: judgement.gap(),
        harm: judgement.harm(),
        demand: Demand::of(variant),
        busiest: busiest(case),
        conditions: case.conditions.clone(),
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
