//! The questions about a run and about a comparison: figures of one or several settings, with the same random numbers.

use super::{Assumed, Claim, Figure, Measured, Point, Question, Ranges, Reading, WORK, distinct};
use clock::Duration;
use itertools::izip;
use measure::figures::times::Statistic;
use measure::key::{
    self,
    Figure::{Availability, Latency},
};
use measure::metrics::Unit;
use measure::objectives::{Objective, objectives_of};
use measure::sample::ERROR;
use measure::wanted::Wanted;
use model::{Assumption, Model, Occurrence, Set};
use record::RunRecord;
use record::replication::contributions;
use sorted::{SortedMap, SortedSet};
use trials::bench::ModelBench;
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::progress::Progress;
use trials::times::Times;
use trials::variant::Variant;

/// The figures of each workload that get a range.
const MAIN: [(key::Figure, Unit); 4] = [
    (Availability, Unit::Ratio),
    (Latency(Statistic::P50), Unit::Milliseconds),
    (Latency(Statistic::P95), Unit::Milliseconds),
    (Latency(Statistic::P99), Unit::Milliseconds),
];
/// The search may take this many times the work of the result itself, if that is more than [`WORK`].
const TIMES: u64 = 10;
/// Each model has up to so many replications, as far as the work lasts for about `USUAL` models.
const MAX_REPLICATIONS: u64 = 8;
const USUAL: u64 = 120;
/// A model gets no more than so many replications if these move no figure by this share of a change that matters.
const FIRST_LOOK: (u32, f64) = (2, 0.2);

/// How a figure is read from the runs of the settings.
pub(crate) enum Probe {
    Metric,
    /// A setting minus the first one.
    Difference(usize),
    /// By how much an objective is exceeded, whose target may be assumed, too.
    Margin(usize),
}

/// The settings, and what is asked about them.
pub(crate) struct Asked<'a> {
    models: &'a [Assumed<'a>],
    seed: Option<u64>,
    /// By setting: the warm-up that the result had, in seconds.
    warmups: Vec<f64>,
    probes: Vec<Probe>,
    figures: Vec<Figure>,
    pub(crate) claims: Vec<Claim>,
}

/// What the figures and verdicts of a run owe to the assumptions of its model; `None` if it has none.
pub fn of_run(assumed: &Assumed<'_>, record: &RunRecord, progress: &Progress) -> Option<Ranges> {
    let model = assumed.at(&[], &Point::new())?;
    let mut asked = Asked::new(std::slice::from_ref(assumed), None, vec![record.warmup_s]);
    asked.workloads(&model, |metric| record.metrics.get(metric)?.mean);
    for objective in &objectives_of(&model) {
        let mut all = record.slo.iter();
        let judged = all.find(|one| {
            (&one.workload, &one.objective) == (&objective.workload, &objective.objective)
        });
        let Some(judged) = judged else { continue };
        let workload = record.workloads.get(&objective.workload);
        if workload.is_none_or(|workload| workload.count("issued") > 0) {
            asked.objective(0, None, objective, judged.value, judged.met);
        }
    }
    asked.answer(record.events, record.replications, WORK, progress)
}

/// The assumptions of a model, ranked by how much they change the figures of its workloads at this multiple of its load,
/// with the ranges of those figures; `None` if it has none, or if its load cannot be scaled.
pub fn ranked(assumed: &Assumed<'_>, load: f64, progress: &Progress) -> Option<Ranges> {
    let mut assumed = [assumed.clone()];
    if load != 1.0 {
        let scaled = Set::new("run.load", format!("{load}x"));
        assumed[0].sets.push(scaled);
    }
    let model = assumed[0].at(&[], &Point::new())?;
    let bench = ModelBench::for_models(None, progress).measuring(Wanted::USERS);
    let variant = bench.test_as_is(model, Effort::ONCE).ok()?.variant;
    let mut asked = Asked::new(&assumed, None, vec![variant.warmup().as_secs_f64()]);
    asked.workloads(&variant.model, |_| None);
    asked.answer(variant.events(), 1, WORK, progress)
}

impl<'a> Asked<'a> {
    pub(crate) fn new(models: &'a [Assumed<'a>], seed: Option<u64>, warmups: Vec<f64>) -> Self {
        Self {
            models,
            seed,
            warmups,
            probes: Vec::new(),
            figures: Vec::new(),
            claims: Vec::new(),
        }
    }

    pub(crate) fn add(&mut self, probe: Probe, figure: Figure) -> usize {
        self.probes.push(probe);
        self.figures.push(figure);
        self.figures.len() - 1
    }

    fn workloads(&mut self, model: &Model, value: impl Fn(&str) -> Option<f64>) {
        for workload in &model.workloads {
            for (figure, unit) in MAIN {
                let metric = figure.of(workload).to_string();
                let figure = Figure::new(&metric, None, unit, value(&metric));
                self.add(Probe::Metric, figure);
            }
        }
    }

    pub(crate) fn objective(
        &mut self,
        setting: usize,
        name: Option<&str>,
        objective: &Objective,
        value: Option<f64>,
        holds: bool,
    ) {
        // The value of a run is not that of a period.
        let margin = margin(objective, value).filter(|_| objective.period_s.is_none());
        let figure = Figure {
            is_shown: false,
            ..Figure::new(&objective.metric(), name, objective.unit, margin)
        };

        let figure = self.add(Probe::Margin(setting), figure);
        self.claims
            .push(Claim::at_least(figure, 0.0, holds, ["met", "missed"]));
    }

    /// The result took these events for these replications. The search may take at least `min_work`.
    pub(crate) fn answer(
        self,
        events: u64,
        replications: u32,
        min_work: u64,
        progress: &Progress,
    ) -> Option<Ranges> {
        let assumptions = distinct(self.models);
        if assumptions.is_empty() {
            return None;
        }
        progress.begin_open_part("trying other values than the assumed ones");
        let work = min_work.max(events.saturating_mul(TIMES));
        let once = (events / u64::from(replications.max(1))).max(1);
        let replications = (work / once / USUAL).clamp(1, MAX_REPLICATIONS) as u32;
        // A second replication tells chance from change, which is worth more than further models.
        let replications = replications.max(if work / once >= USUAL / 2 { 2 } else { 1 });
        let measure =
            |point: &Point, known| self.measure(&assumptions, point, known, replications, progress);
        let as_assumed = measure(&Point::new(), None);
        let question = Question {
            assumptions: &assumptions,
            figures: &self.figures,
            claims: &self.claims,
            replications,
            work,
            as_assumed: as_assumed.as_ref(),
            measure: &|point| measure(point, as_assumed.as_ref()),
        };
        Some(question.answer(progress))
    }

    /// A point that makes no difference at the first look has the figures of the model `as_assumed`.
    fn measure(
        &self,
        all: &[Assumption],
        point: &Point,
        as_assumed: Option<&Measured>,
        replications: u32,
        progress: &Progress,
    ) -> Option<Measured> {
        let wanted =
            SortedSet::from_iter(self.figures.iter().map(|figure| &*figure.subject.metric));
        let metrics = Wanted::USERS.and(wanted.iter().copied());
        let bench = ModelBench::for_models(self.seed, progress).measuring(metrics);
        let mut outcomes = Vec::new();
        for (assumed, warmup_s) in self.models.iter().zip(&self.warmups) {
            let model = assumed.at(all, point)?;
            let times = Times::with_found_warmup(&model, Duration::from_secs_f64(*warmup_s));
            let conditions = Conditions::default().lasting(times);
            outcomes.push(bench.prepare(model, &conditions, Effort::ONCE).ok()?);
        }
        // A random fault may spare the first replications.
        let has_random_faults = outcomes
            .iter()
            .flat_map(|outcome| &outcome.variant.model.faults)
            .any(|it| matches!(it.when, Occurrence::Renewal { .. }));
        let mut up_to = |count| {
            bench.extend(&mut outcomes, count).ok()?;
            let settings = outcomes
                .iter()
                .map(|outcome| Runs::of(&outcome.variant, &wanted));
            Some(self.read(&Vec::from_iter(settings), count))
        };
        match as_assumed.filter(|_| replications > FIRST_LOOK.0 && !has_random_faults) {
            Some(known) if self.is_alike(known, &up_to(FIRST_LOOK.0)?) => Some(known.clone()),
            _ => up_to(replications),
        }
    }

    /// Whether all figures are nearly the same in each replication that both have.
    fn is_alike(&self, known: &Measured, new: &Measured) -> bool {
        izip!(&self.figures, &known.readings, &new.readings).all(|(figure, known, new)| {
            let leeway = FIRST_LOOK.1 * figure.tolerance(known.value.unwrap_or(0.0));
            known
                .each
                .iter()
                .zip(&new.each)
                .all(|(a, b)| a.zip(*b).map_or(a == b, |(a, b)| (a - b).abs() <= leeway))
        })
    }

    fn read(&self, settings: &[Runs], replications: u32) -> Measured {
        let read = |probe: &Probe, figure: &Figure, r: Option<usize>| {
            let metric = &*figure.subject.metric;
            let value = |at: usize| {
                let reading = settings[at].readings.get(metric)?;
                r.map_or(reading.value, |r| reading.each[r])
            };
            match *probe {
                Probe::Metric => value(0),
                Probe::Difference(at) => Some(value(at)? - value(0)?),
                Probe::Margin(at) => {
                    let (objective, over_period) = settings[at].objectives.get(metric)?;
                    margin(objective, over_period.or(value(at)))
                }
            }
        };
        let reading = |(probe, figure)| Reading {
            value: read(probe, figure, None),
            each: (0..replications as usize)
                .map(|r| read(probe, figure, Some(r)))
                .collect(),
        };
        Measured {
            readings: self.probes.iter().zip(&self.figures).map(reading).collect(),
            events: settings.iter().map(|setting| setting.events).sum(),
        }
    }
}

/// At least 0 if the objective is met; `None` if nothing was measured.
fn margin(objective: &Objective, value: Option<f64>) -> Option<f64> {
    let above = value? - objective.target;
    Some(if objective.is_least() { above } else { -above })
}

/// The figures of one setting, by the names of their metrics.
struct Runs {
    readings: SortedMap<String, Reading>,
    /// Each with its value over its period, if that is not the value of the runs.
    objectives: SortedMap<String, (Objective, Option<f64>)>,
    events: u64,
}

impl Runs {
    fn of(variant: &Variant<'_>, wanted: &SortedSet<&str>) -> Self {
        let (metrics, sample) = (variant.keyed(), variant.sample());
        let wanted = (0..metrics.len()).filter(|at| wanted.contains(&*metrics[*at].name));
        let reading = |at: usize| Reading {
            value: sample.record(at).mean,
            each: contributions(&variant.runs, at),
        };
        let objectives = objectives_of(&variant.model).into_iter().map(|slo| {
            let period = metrics.position(slo.key()).zip(slo.period_s);
            let bounds = period.and_then(|(at, period_s)| sample.over_period(at, period_s, ERROR));
            (slo.metric(), (slo, bounds.map(|bounds| bounds.value)))
        });
        Self {
            readings: wanted
                .map(|at| (metrics[at].name.clone(), reading(at)))
                .collect(),
            objectives: objectives.collect(),
            events: variant.events(),
        }
    }
}
