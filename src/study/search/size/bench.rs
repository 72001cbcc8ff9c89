//! Tests whether the objectives hold with some numbers, in all cases, with as few replications as that takes.

use super::cases::{Case, cases};
use super::conditions::Conditions;
use super::{ModelWith, Survive, Trial};
use crate::StudyError;
use crate::measure::metrics::find_metric;
use crate::measure::objectives::{ObjectiveVerdict, Objectives, Verdict};
use crate::measure::wanted::Wanted;
use crate::record::replication::violations;
use crate::search::capacity::{Period, bottleneck, gone, unaware};
use crate::trials::loss::Loss;
use crate::trials::progress::Progress;
use crate::trials::run::Options;
use crate::trials::variant::Variant;
use model::{Model, Set};
use std::borrow::Cow;
use std::cell::Cell;

/// The probability of a wrong verdict at one look.
const ERROR: f64 = 0.025;
/// A quick test needs no certain verdict for an objective with a margin beyond these: half of what it allows is left, or
/// twice as much is used.
const WELL_MET: f64 = 0.5;
const FAR_MISSED: f64 = -1.0;
/// Fewer failures than these may be bad luck, however few requests there were.
const MANY_FAILURES: f64 = 5.0;
/// The margin of an objective of which nothing was measured because no request was answered.
const WORST: f64 = -1e6;
/// The runs that the progress expects after the current ones.
const RUNS_AHEAD: u64 = 30;

/// How hard a test looks. The two use different replications, so that a thorough test is not led by the luck that a
/// search has picked.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) enum Effort {
    Quick,
    Thorough,
}

/// Runs the tests of a search.
pub(super) struct Bench<'a> {
    pub(super) model_with: &'a ModelWith<'a>,
    pub(super) conditions: Conditions,
    pub(super) survive: Option<Survive>,
    pub(super) max_replications: u32,
    pub(super) options: Options,
    pub(super) progress: &'a Progress,
    pub(super) violations: Cell<u64>,
}

/// The result of a test.
#[derive(Clone, Debug)]
pub(super) struct Tested {
    pub(super) trial: Trial,
    /// The smallest margin of an objective; below 0 if it is missed.
    pub(super) margin: f64,
    /// The measured time in which that was seen.
    pub(super) seconds: f64,
    /// How far all objectives together are from being met.
    pub(super) shortfall: f64,
    /// By service: the number of instances that it keeps busy.
    pub(super) demand: Vec<f64>,
}

impl Bench<'_> {
    /// `None` if the model is not valid with these changes. `demand` tells which case is likely to fail first.
    pub(super) fn test(
        &self,
        sets: &[Set],
        effort: Effort,
        demand: &[f64],
    ) -> Result<Option<Tested>, StudyError> {
        let Some(model) = (self.model_with)(sets) else {
            return Ok(None);
        };
        let model = match effort {
            Effort::Quick => self.conditions.apply_quickly(model),
            Effort::Thorough => self.conditions.apply(model),
        };
        (self.progress).reserve_at_least(model.run.duration.saturating_mul(RUNS_AHEAD));
        let mut hardest = cases(model, self.survive, demand)?;
        let others = hardest.split_off(1);
        let mut all = self.run(hardest, effort, 2)?;
        if all[0].trial.holds {
            let first = if effort == Effort::Quick { 1 } else { 2 };
            all.extend(self.run(others, effort, first)?);
        }
        let verdict = Verdict::weakest(all.iter().map(|tested| tested.trial.verdict));
        let order = |tested: &Tested| (tested.trial.holds, tested.margin);
        let worst = all.into_iter().reduce(|worst, next| {
            if order(&next) < order(&worst) {
                next
            } else {
                worst
            }
        });
        Ok(worst.zip(verdict).map(|(mut worst, verdict)| {
            worst.trial.verdict = verdict;
            worst
        }))
    }

    /// Doubles the replications of the cases until each is decided, or one fails. Returns the decided ones.
    ///
    /// Beyond the replications of a quick test the cases go one by one. Once one stays unclear, so does the whole test,
    /// and it is enough that the others hold on average.
    fn run(&self, cases: Vec<Case>, effort: Effort, first: u32) -> Result<Vec<Tested>, StudyError> {
        let few = (self.max_replications / 4).max(2);
        let (first_replication, most) = match effort {
            Effort::Quick => (1 << 31, few),
            Effort::Thorough => (0, self.max_replications),
        };
        let mut open = Vec::new();
        for case in cases {
            let mut variant = Variant::of(
                Cow::Owned(case.model),
                Wanted::RESOURCES,
                &self.options,
                self.progress,
            )?;
            variant.first = first_replication;
            open.push((case.without, variant));
        }
        let mut decided = Vec::<Tested>::new();
        while !open.is_empty() && decided.iter().all(|tested| tested.trial.holds) {
            let done = open[0].1.runs.len() as u32;
            let count = (2 * done).clamp(first, most);
            let going = if done < few { open.len() } else { 1 };
            // Cases with a loss have the same times; the whole system is the last case.
            for alike in open[..going].chunk_by_mut(|a, b| a.0.is_some() == b.0.is_some()) {
                let period = Period::of(&alike[0].1.model, || alike[0].1.metrics());
                let wanted = alike.iter_mut().map(|(_, variant)| (variant, count));
                Period::run(period.as_ref(), wanted.collect())?;
            }
            for (without, variant) in std::mem::take(&mut open) {
                let (judged, done) = (self.judge(&variant), variant.runs.len() as u32);
                let is_unclear = (decided.iter()).any(|it| it.trial.verdict == Verdict::Unclear);
                let is_enough = is_unclear && done >= few && judged.margin() >= 0.0;
                if done >= most || is_enough || judged.is_clear(effort) {
                    let found = violations(&variant.runs);
                    self.violations.set(self.violations.get() + found);
                    decided.push(judged.tested(without.as_ref(), &variant)?);
                } else {
                    open.push((without, variant));
                }
            }
        }
        Ok(decided)
    }

    fn judge(&self, variant: &Variant<'_>) -> Judged {
        let objectives = Objectives::lasting(&variant.model, variant.metrics());
        let sample = variant.sample();
        let judgement = objectives.judge(&sample, variant.is_finished(), ERROR);
        let mut each = Vec::from_iter(judgement.margins.into_iter().zip(judgement.each));
        each.retain(|(_, one)| {
            let mut added = self.conditions.degraded.iter();
            let is_added = one.objective.objective == "degraded"
                && added.any(|(name, _)| *name == one.objective.workload);
            let has_no_requests = one.value.mean.is_none() && one.verdict == Verdict::Unclear;
            !(has_no_requests || is_added && one.value.mean.unwrap_or(0.0) == 0.0)
        });
        each.sort_by(|a, b| a.0.total_cmp(&b.0));
        let verdict = match judgement.verdict {
            Verdict::Unclear => Verdict::weakest(each.iter().map(|(_, one)| one.verdict)),
            certain => Some(certain),
        };
        let verdict = verdict.unwrap_or(Verdict::Unclear);
        let is_far_missed = each.iter().any(|(margin, one)| {
            let is_bad_luck = || {
                let at = find_metric(variant.metrics(), &one.objective.metric())?;
                let failures = (1.0 - one.value.mean?) * sample.tally.trials(at) as f64;
                Some(one.objective.is_least() && failures < MANY_FAILURES)
            };
            *margin <= FAR_MISSED && is_bad_luck() != Some(true)
        });
        Judged {
            verdict,
            each,
            is_far_missed,
        }
    }
}

/// Tests one model thoroughly. Returns also the smallest margin, and the number of violations.
pub(crate) fn test(
    model: &Model,
    survive: Option<Survive>,
    max_replications: u32,
    progress: &Progress,
) -> Result<(Trial, f64, u64), StudyError> {
    let bench = Bench {
        model_with: &|_| Some(model.clone()),
        conditions: Conditions::default(),
        survive,
        max_replications,
        options: Options::default(),
        progress,
        violations: 0.into(),
    };
    let tested = bench.test(&[], Effort::Thorough, &[])?;
    let tested = tested.expect("there is a model, and so a case");
    Ok((tested.trial, tested.margin, bench.violations.get()))
}

/// The objectives of a case with their margins, the smallest first.
struct Judged {
    verdict: Verdict,
    each: Vec<(f64, ObjectiveVerdict)>,
    is_far_missed: bool,
}

impl Judged {
    fn is_clear(&self, effort: Effort) -> bool {
        let is_well_met = |(margin, one): &(f64, ObjectiveVerdict)| {
            one.verdict == Verdict::Met || *margin >= WELL_MET
        };
        let is_far = self.is_far_missed || self.each.iter().all(is_well_met);
        self.verdict != Verdict::Unclear || effort == Effort::Quick && is_far
    }

    fn margin(&self) -> f64 {
        self.each
            .first()
            .map_or(0.0, |(margin, _)| margin.max(WORST))
    }

    fn tested(self, without: Option<&Loss>, variant: &Variant<'_>) -> Result<Tested, StudyError> {
        let (model, metrics, runs) = (&*variant.model, variant.metrics(), &variant.runs);
        let demand = model.services.iter().map(|service| {
            let mean = |figure: &str| variant.mean(&format!("services.{}.{figure}", service.name));
            let instances = mean("instances.mean").unwrap_or(service.instances.into());
            mean("utilization").unwrap_or(0.0) * instances
        });
        let cut = runs.iter().find_map(|run| run.cut.clone());
        let margins = self.each.iter().map(|(margin, _)| *margin);
        let margins = margins.chain(cut.as_ref().map(|_| WORST));
        let margin = self.margin();
        let lost = without.map(|loss| gone(model, loss)).transpose()?;
        Ok(Tested {
            margin,
            seconds: variant.measured_seconds() * runs.len() as f64,
            shortfall: margins.map(|it| libm::log1p(-it.clamp(WORST, 0.0))).sum(),
            demand: demand.collect(),
            trial: Trial {
                holds: self.verdict != Verdict::Missed && margin >= 0.0,
                verdict: self.verdict,
                without: without.map(Loss::to_string),
                replications: runs.len() as u32,
                objectives: self.each.into_iter().map(|(_, one)| one).collect(),
                cut,
                bottleneck: bottleneck(model, metrics, runs),
                lost: lost.unwrap_or_default(),
                unaware: unaware(runs, metrics),
            },
        })
    }
}
