//! The fewest instances and nodes, or the cheapest, with which a model meets its objectives, also while any one place is lost.
//!
//! `knobs` are the numbers, and `search` decides which to try. The `tester` tests them in
//! all cases. `containers` has other requests and limits, which may save `nodes`.
//! Its `ascent` follows the `demand` for each `supply`. `review` runs the same search on the knobs of `offers`.
//! If no number is enough, `remedy` searches for a cure; `assumed` tries other assumed values.

mod ascent;
mod assumed;
mod containers;
mod demand;
mod knobs;
mod nodes;
mod offers;
mod record;
mod remedy;
mod search;
mod supply;
mod tester;

pub use crate::catalogue::Survive;
pub(crate) use demand::Demand;
pub(crate) use knobs::SizedKnob;
pub use knobs::Varied;
pub(crate) use offers::{Running, instances, zones_in_use};
pub use record::{
    Container, Cores, Dependence, Fewer, Remedy, Size, SizeOutcome, SizedValue, Totals, Trial,
};
pub(crate) use remedy::{other_change, redundancy};
pub(crate) use supply::{Supply, Unit, scales_out};
pub(crate) use tester::{Rigor, Tested, Tester};

use crate::advice::advise;
use crate::advice::{Advice, Fix, ModelFile};
use crate::{assumed_stateless, saturation};
use ::record::Harm;
use ::record::error::StudyError;
use knobs::{Kind, Point, sets};
use measure::objectives::{Objective, Verdict};
use model::{Loaded, Set, Template};
pub(crate) use search::Search;
use trials::bench::Bench;
use trials::conditions::Conditions;
use trials::effort::Depth;
use trials::load::Load;
use trials::progress::Progress;

/// The runs that the progress expects of a search for each of its numbers, and the most numbers that need any.
const USUAL_RUNS: u64 = 15;
/// Losses below this share come in spells, not from steady overload.
const FEW_LOSSES: f64 = 0.02;
/// The parts of a search, in their order.
const PARTS: [&str; 2] = [
    "the lowest numbers and their confirmation",
    "any assumed values",
];

/// The settings of a search for the fewest instances.
#[derive(Clone, Debug)]
pub struct SizePlan {
    /// The numbers to size instead of the instances of all services.
    pub vary: Vec<Varied>,
    /// What may be lost.
    pub survive: Option<Survive>,
    /// Replaces the seed of the model.
    pub seed: Option<u64>,
    /// The maximum number of replications of a case; at least 2 are run.
    pub max_replications: u32,
    /// Never holds a load profile at its peak.
    pub whole_run: bool,
    /// Does not try other values than the assumed ones.
    pub as_assumed: bool,
}

/// Sizes the model that a template has `loaded` with the sets of `file`.
///
/// The record is the same for any number of threads. If `progress` requests a stop, it has what was found so far.
///
/// # Errors
/// [`StudyError::Stopped`] when it was stopped before today's numbers were tested; [`StudyError::NoObjective`] for a
/// model without `slo` that answers nothing;
/// [`StudyError::NoSize`] if there is no number to size.
pub fn size(
    template: &Template,
    loaded: &Loaded,
    file: ModelFile<'_>,
    plan: &SizePlan,
    progress: &Progress,
) -> Result<Size, StudyError> {
    let model = &loaded.model;
    let mut bench = Bench::new(template, file.sets, plan.seed, progress);
    let mut warnings = Vec::new();
    let knobs = knobs::knobs(loaded, &plan.vary, &bench, &mut warnings)?;
    if knobs.is_empty() {
        let example = knobs::stateful(model, &knobs).into_iter().next();
        let example = example.map(|name| format!(", such as `services.{name}.workers`"));
        let why = format!(
            "all services are external, replicated or stateful, so none can get more instances; name the numbers to vary{}",
            example.unwrap_or_default()
        );
        return Err(StudyError::NoSize { why });
    }
    let is_load = |set: &&Set| set.path == "run.load" || set.path.contains(".arrivals");
    let unloaded = Vec::from_iter(file.sets.iter().filter(|set| !is_load(set)).cloned());
    let unloaded = template.assuming(&unloaded);
    let own = unloaded.as_ref().unwrap_or(model);
    if let Some(objectives) = saturation::derived_set(own, &bench)? {
        bench.sets.push(objectives);
        warnings.push(saturation::JUDGED.to_owned());
    }
    let held = bench.measure_baseline(model, own, !plan.whole_run)?;
    warnings.extend(bench.baseline.notes(model));
    let duration = Conditions::peak_or_whole(model, held)
        .apply(model.clone())?
        .run
        .duration;
    progress.reserve(duration.saturating_mul(USUAL_RUNS * (knobs.len() as u64).min(USUAL_RUNS)));
    let held_at = held.and_then(|_| Load::of(model, None).ok());
    let tester = Tester {
        bench,
        held,
        survive: plan.survive,
        max_replications: plan.max_replications.max(2),
        after_crash: None,
        only_losses: false,
        spared: Vec::new(),
        effort: 1.0,
        depth: Depth::FULL,
        max_losses: usize::MAX,
        settle: None,
    };
    let today = tester.test(&[], Rigor::Long, &[])?;
    let mut record = Size {
        outcome: SizeOutcome::Unfinished,
        advice: Advice::default(),
        model: model.name.clone(),
        load: loaded.sources.value("run.load"),
        survive: plan.survive,
        values: Vec::new(),
        instances: None,
        nodes: None,
        cores: None,
        containers: Vec::new(),
        cost: None,
        today: today.ok_or_else(too_large)?.trial,
        best: None,
        remedy: None,
        stateful: knobs::stateful(model, &knobs),
        assumed_stateless: Vec::new(),
        depends: Vec::new(),
        assumptions: None,
        seed: plan.seed.unwrap_or(model.run.seed),
        runs: 0,
        simulated_s: duration.as_secs_f64(),
        held_at: held_at.map(|load| load.own()),
        warnings,
        violations: 0,
    };
    let sizing = Sizing {
        tester: &tester,
        knobs: &knobs,
        loaded,
        file,
    };
    let result = sizing.fill(&mut record, plan);
    let open = &PARTS[usize::from(record.outcome != SizeOutcome::Unfinished)..];
    record.warnings.extend(progress.end_search(result, open)?);
    record.runs = tester.bench.runs();
    record.violations = tester.bench.violations();
    Ok(record)
}

/// The objective that a trial misses only now and then: in longer runs alone, or by a few losses. Runs of the same length
/// cannot show that one more is free of that. A backlog that certainly grows is no such case: it ends at a certain number.
fn rare_failure(trial: &Trial) -> Option<&Objective> {
    let worst = trial.objectives.first().filter(|_| !trial.holds)?;
    let is_rare = match worst.objective.harm() {
        Some(Harm::Wrong | Harm::Lost | Harm::LostWrites) => {
            worst.objective.target == 0.0 && worst.value.mean? < FEW_LOSSES
        }
        Some(Harm::Hanging) => trial.longer_s.is_some(),
        _ => trial.longer_s.is_some() && worst.objective.is_least(),
    };
    let grows = trial
        .objectives
        .iter()
        .any(|it| it.objective.harm() == Some(Harm::Growth) && it.verdict == Verdict::Missed);
    (is_rare && !grows).then_some(&worst.objective)
}

/// Whether the answer is none, or has cores to spare for a node fewer.
fn may_save_a_node(record: &Size) -> bool {
    let used = record
        .containers
        .iter()
        .map(|it| it.used * f64::from(it.instances))
        .sum::<f64>();
    let totals = record.nodes.zip(record.cores);
    totals.is_none_or(|(nodes, cores)| used < cores.best * (1.0 - 1.0 / nodes.best))
}

fn too_large() -> StudyError {
    let why = "there is not enough memory for the model".to_owned();
    StudyError::NoSize { why }
}

/// Turns searches into a record.
struct Sizing<'a> {
    tester: &'a Tester<'a>,
    knobs: &'a [SizedKnob],
    loaded: &'a Loaded,
    file: ModelFile<'a>,
}

impl Sizing<'_> {
    /// After an error, the record has what was found until then.
    fn fill(&self, record: &mut Size, plan: &SizePlan) -> Result<(), StudyError> {
        let mut search = Search::new(self.tester, self.knobs, Vec::new());
        search.is_told = true;
        let solved = search.solve();
        let shown = solved.as_ref().ok().cloned().or_else(|| search.cheapest());
        self.describe(record, &search, shown.as_ref());
        let mut best = solved?;
        let now = search.result(&best).filter(|_| plan.vary.is_empty());
        let others = now.map(|now| {
            containers::alternatives(self.loaded, self.knobs, &search.demand, &now.demand)
        });
        let (others, mut knobs) = (others.unwrap_or_default(), self.knobs);
        for other in &others {
            if !may_save_a_node(record) {
                break;
            }
            let mut rival = Search::new(self.tester, other, Vec::new());
            let point = rival.solve()?;
            if rival.cost_of_nodes(&point) < search.cost_of_nodes(&best) {
                (search, best, knobs) = (rival, point, other);
                Sizing { knobs, ..*self }.describe(record, &search, Some(&best));
            }
        }
        Sizing { knobs, ..*self }.conclude(record, &search, &best, plan.as_assumed)
    }

    /// Adds the advice or a remedy, and what the answer depends on.
    fn conclude(
        &self,
        record: &mut Size,
        search: &Search<'_>,
        best: &Point,
        as_assumed: bool,
    ) -> Result<(), StudyError> {
        let tested = search.result(best);
        let holds = tested.is_some_and(|tested| tested.trial.holds);
        if holds {
            record.outcome = SizeOutcome::Found;
            record.advice = self.advice(&sets(self.knobs, best));
        } else {
            if let Some(found) = remedy::remedy(search, self.loaded)? {
                if found.holds {
                    record.assumed_stateless = self.assumed_stateless(&found.sets);
                }
                let value = |knob: &SizedKnob| {
                    Some(
                        found
                            .sets
                            .iter()
                            .rfind(|set| set.path == knob.path)?
                            .value
                            .clone(),
                    )
                };
                record.remedy = Some(Remedy {
                    helps: found.holds,
                    fix: Fix {
                        change: found.clauses.join(", and "),
                        advice: self.advice(&found.sets),
                        drawbacks: found.drawbacks.clone(),
                    },
                    values: self.knobs.iter().filter_map(value).collect(),
                    changes: found.clauses,
                });
            }
            record.outcome = SizeOutcome::NoNumberIsEnough;
        }
        self.depends(record, best, as_assumed)
    }

    fn describe(&self, record: &mut Size, search: &Search<'_>, best: Option<&Point>) {
        let trial = |point: &Point| Some(search.result(point)?.trial.clone());
        record.best = best.and_then(trial);
        let holds = record.best.as_ref().is_some_and(|trial| trial.holds);
        let value = |(at, knob): (usize, &SizedKnob)| {
            let fewer = best.filter(|_| holds).and_then(|best| {
                let point = search.fewer(best, at)?;
                let (value, trial) = (knob.text(point[at]), trial(&point)?);
                Some(Fewer { value, trial })
            });
            SizedValue {
                path: knob.path.clone(),
                today: knob.today.clone(),
                best: best.map(|best| knob.text(best[at])),
                highest: search.highest(at).map(|count| knob.text(count)),
                fewer,
            }
        };
        record.values = self.knobs.iter().enumerate().map(value).collect();
        let mut fewer = record.values.iter().filter_map(|it| it.fewer.as_ref());
        if let Some(rare) = fewer.find_map(|it| rare_failure(&it.trial))
            && let Some(best) = record.best.as_mut().filter(|it| it.verdict == Verdict::Met)
        {
            best.verdict = Verdict::Unclear;
            record.warnings.push(format!(
                "with one fewer, `{}` is missed in rare episodes; still rarer ones may affect this size too, so leave some headroom",
                rare.metric()
            ));
        }
        if let Some(best) = best.filter(|_| holds) {
            record.assumed_stateless = self.assumed_stateless(&sets(self.knobs, best));
            let (model, has_nodes) = (&self.loaded.model, !search.node_knobs().is_empty());
            let of_nodes = |of: &dyn Fn(usize) -> Option<f64>| {
                self.totals(best, |knob| match knob.kind {
                    Kind::Nodes(zone) => of(zone),
                    _ => Some(0.0),
                })
            };
            record.instances = self.totals(best, |knob| {
                Some(f64::from(matches!(knob.kind, Kind::Instances(_))))
            });
            record.nodes = of_nodes(&|_| Some(1.0));
            record.cores = of_nodes(&|zone| model.zones[zone].node_size.cores);
            let is_free = |knob: &SizedKnob| has_nodes && matches!(knob.kind, Kind::Instances(_));
            record.cost = self.totals(best, |knob| knob.price.or(is_free(knob).then_some(0.0)));
            let found = self.tester.bench.loaded(&sets(self.knobs, best));
            if let Some((found, tested)) = found.zip(search.result(best)) {
                record.containers = containers::describe(self.loaded, &found, &tested.demand);
            }
        }
    }

    /// `None` unless all knobs are about instances or nodes and have a weight, and the sum is above 0.
    fn totals(&self, point: &Point, weight: impl Fn(&SizedKnob) -> Option<f64>) -> Option<Totals> {
        let (mut today, mut best) = (0.0, 0.0);
        for (knob, count) in self.knobs.iter().zip(point) {
            match knob.kind {
                Kind::Instances(_) | Kind::Nodes(_) => {
                    today += weight(knob)? * knob.today()?;
                    best += weight(knob)? * f64::from(*count);
                }
                Kind::Minimum { .. } => {}
                Kind::Size(_) | Kind::Other => return None,
            }
        }
        (best > 0.0).then_some(Totals { today, best })
    }

    fn assumed_stateless(&self, sets: &[Set]) -> Vec<String> {
        assumed_stateless(&self.loaded.model, self.tester.bench.model(sets))
    }

    fn advice(&self, sets: &[Set]) -> Advice {
        advise(self.file, sets, |set| {
            let knob = self.knobs.iter().find(|knob| knob.path == set.path);
            let today = knob.and_then(|knob| knob.today.clone());
            today
                .or_else(|| self.loaded.sources.value(&set.path))
                .as_ref()
                != Some(&set.value)
        })
    }
}
