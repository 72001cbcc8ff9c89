//! The conditions of all runs of a review: none of the model's own faults, a steady load, and a length that suits the
//! size of the model. They are all sets, so that a command can repeat any run.

use super::ReviewPlan;
use super::autoscaling::Work;
use super::harms::{Harms, When};
use crate::advice::ModelFile;
use crate::bottleneck::{is_consumer, resources};
use crate::catalogue::{DEPLOYMENTS, Stage};
use crate::rounded;
use crate::saturation::derived_set;
use crate::shell::run_command;
use crate::size::{Demand, Survive, Tester};
use measure::exhausted::{NEARLY_ALL, SATURATED};
use measure::key::{Figure, Kind};
use measure::objectives::{Objective, objectives_of};
use model::{Dimension, Loaded, Model, Set, Template};
use record::RunRecord;
use record::bottleneck::Bottleneck;
use record::error::StudyError;
use record::unit::Unit;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use trials::baseline::KnownWarnings;
use trials::bench::Bench;
use trials::conditions::Conditions;
use trials::effort::{Depth, Effort};
use trials::load::Load;
use trials::loss::Loss;
use trials::outcome::Outcome;
use trials::peak::{scaled_out, steady_arrivals, with_room};
use trials::progress::Progress;
use trials::quantity::written;
use trials::times::{self, Times};
use trials::variant::Variant;

/// SLOs often allow messages minutes, where they take a fraction of a second. If a first run shows that they take less
/// than so many seconds, the runs are fitted to what they take. A backlog that grows is judged anyway.
const SHORT_DELAY: f64 = 12.0;
/// The longer runs of a review get at most this share of the events of those of `size`, which tests one load only.
const LONGER_RUNS: f64 = 0.5;
/// A run that is so many times as long shows a backlog that grows by a few percent of the load.
const FOR_BACKLOG: f64 = 10.0;
/// A changed model may take so many times the events of today, or of serving all requests.
const EXPLODES: u64 = 3;
/// A mix that saturates a resource is measured again at this share of the load, at most so many times.
const LOWERED_LOAD_SHARE: f64 = 0.4;
const MAX_LOWERINGS: usize = 5;
/// The highest utilization that counts as sustainable. The rest is for the error of its measurement.
const MAX_SUSTAINED_UTILIZATION: f64 = 0.99;
/// A system that loses less of its work than this share sheds no load.
const NO_SHEDDING: f64 = 0.01;

/// The parts of a review, in their order.
#[derive(Clone, Copy)]
pub(super) enum Part {
    Loads,
    Headroom,
    Plan,
    Dependencies,
    Overloads,
    Risks,
    AgainstOverload,
    AgainstOutages,
    AgainstOthers,
    Together,
    End,
}

impl Part {
    /// What each part before the end does.
    const STEPS: [&str; Self::End as usize] = [
        "testing the SLOs",
        "finding the capacity",
        "planning the months",
        "taking dependencies down",
        "simulating surges",
        "estimating the downtime",
        "seeking fixes for surges",
        "seeking fixes for outages",
        "seeking fixes for other faults",
        "testing the fixes together",
    ];

    /// How many runs a part takes depends on what it finds, so the progress gets no estimate.
    pub(super) fn announce(self, progress: &Progress, skips_risks: bool) {
        let count = if skips_risks {
            Self::Dependencies
        } else {
            Self::End
        } as usize;
        if let Some(what) = Self::STEPS.get(self as usize) {
            progress.begin_step(self as usize + 1, count, what);
        }
    }
}

/// Makes the models of a review.
pub(super) struct Setup<'a> {
    /// The model as it is written, and a bench with it.
    pub(super) own: &'a Loaded,
    pub(super) bench: Bench<'a>,
    pub(super) file: ModelFile<'a>,
    /// What makes the model calm and steady.
    pub(super) steady: Vec<Set>,
    /// The calm and steady model, at its peak.
    pub(super) model: Model,
    /// The requests per second of the peak; `None` if no workload has a rate.
    pub(super) peak: Option<f64>,
    /// Whether the objectives are not the model's own.
    pub(super) is_derived: bool,
    /// What the peak needs, and what autoscalers see of it.
    pub(super) demand: Demand,
    pub(super) work: Work,
    /// By workload with a rate: its share of the peak, as a multiple of today's. Empty for today's mix.
    pub(super) mix: Vec<f64>,
    /// With a mix: the utilization of each resource at the peak.
    pub(super) busy: Vec<Bottleneck>,
    /// What no purchase prevents.
    pub(super) harms: Harms,
    /// The seconds up to which the limit of an SLO makes runs longer.
    pub(super) max_limit: f64,
    /// The events in a simulated second at the peak.
    pub(super) events: f64,
    pub(super) warmup_s: f64,
    /// The times of runs with a fault that lasts.
    pub(super) stage: Stage,
    /// Multiplies the length of the runs.
    pub(super) effort: f64,
    /// The loss that was asked for.
    pub(super) survive: Option<Survive>,
    pub(super) skips_risks: bool,
    /// The number of parts that have begun.
    parts: AtomicUsize,
}

impl<'a> Setup<'a> {
    /// Runs the model once, to see how much work a run is.
    pub(super) fn new(
        template: &'a Template,
        own: &'a Loaded,
        file: ModelFile<'a>,
        plan: &ReviewPlan,
        progress: &'a Progress,
    ) -> Result<Self, StudyError> {
        let (stage, effort) = (Stage::brisk(own, f64::INFINITY), plan.effort.unwrap_or(1.0));
        let mut steady = stage.calm.clone();
        // The objectives keep their period, and each run says which deployments it has.
        steady.retain(|set| set.path != "slo.period" && set.path != DEPLOYMENTS);
        let mut setup = Self {
            own,
            bench: Bench::new(template, file.sets, None, progress),
            file,
            steady,
            model: own.model.clone(),
            peak: None,
            is_derived: false,
            demand: Demand::default(),
            work: Work::default(),
            mix: Vec::new(),
            busy: Vec::new(),
            harms: Harms::default(),
            max_limit: f64::INFINITY,
            events: f64::INFINITY,
            warmup_s: stage.onset.as_secs_f64(),
            stage,
            effort,
            survive: plan.survive,
            skips_risks: plan.skips_risks,
            parts: 0.into(),
        };
        setup.model = setup.valid(&[])?;
        setup.peak = Load::of(&setup.model, None).ok().map(|load| load.own());
        setup.measure()?;
        let today = setup.valid(&setup.at(1.0, &[]))?;
        setup.bench.measure_baseline(&today, &today, false)?;
        if let Some(objectives) = derived_set(&own.model, &setup.bench)? {
            setup.bench.sets.push(objectives);
            (setup.model, setup.is_derived) = (setup.valid(&[])?, true);
        }

        Ok(setup)
    }

    /// The same peak with other shares of the workloads, whose arrivals must be Poisson or deterministic. Its demand is still unknown.
    pub(super) fn with_mix(&self, mix: Vec<f64>) -> Result<Self, StudyError> {
        let workloads = self.model.workloads.iter();
        let rated = workloads.filter_map(|it| Some((it, it.source.rate()?)));
        let mut steady = self.steady.clone();
        for ((workload, rate), share) in rated.zip(&mix) {
            let rate = written(Dimension::Rate, rate * share, 6);
            steady.push(steady_arrivals(workload, &rate));
        }
        // These rates already have the model's own `load`.
        if let Some((peak, _)) = self.peak.zip(self.own.sources.value("run.load")) {
            steady.push(Set::new("run.load", written(Dimension::Rate, peak, 6)));
        }
        let mut setup = Self {
            bench: self.bench.clone(),
            steady,
            model: self.model.clone(),
            demand: Demand::default(),
            work: Work::default(),
            mix,
            busy: Vec::new(),
            harms: self.harms.clone(),
            stage: self.stage.clone(),
            parts: 0.into(),
            ..*self
        };
        setup.model = setup.valid(&[])?;
        Ok(setup)
    }

    /// Finds what the peak keeps busy in this mix.
    pub(super) fn measure_mix(&mut self) -> Result<(), StudyError> {
        let mut factor = 1.0;
        for _ in 0..MAX_LOWERINGS {
            let runs = self.runs(self.scaled_out(factor, &[])?, Effort::exactly(4))?;
            self.demand = Demand::of(&runs).times(1.0 / factor);
            self.work = Work::of(&runs).times(1.0 / factor);
            self.busy = resources(&runs);
            let is_saturated = self.busy.iter().any(|used| used.busy > SATURATED);
            self.busy.iter_mut().for_each(|used| used.busy /= factor);
            if !is_saturated {
                break;
            }
            factor *= LOWERED_LOAD_SHARE;
        }
        Ok(())
    }

    /// The limit of the utilization law, if short runs have `found` a capacity beyond it. The law lets the first resource be
    /// `full_at` some load, and runs just below that must confirm that an excess would pile up.
    pub(super) fn sustainable(
        &self,
        found: f64,
        full_at: f64,
        changes: &[Set],
        loss: Option<&Loss>,
    ) -> Result<Option<f64>, StudyError> {
        let limit = rounded(MAX_SUSTAINED_UTILIZATION * full_at);
        if found <= limit {
            return Ok(None);
        }
        let model = self.without(loss, limit / self.peak.unwrap_or(1.0), changes)?;
        // A batch or a closed workload may keep a resource full at any load.
        if model.workloads.iter().any(|it| it.source.rate().is_none()) {
            return Ok(None);
        }
        let runs = self.runs(model, Effort::ESTIMATE)?;
        let is_full = resources(&runs).iter().any(|used| used.busy >= SATURATED);
        Ok((is_full && runs.share(Figure::LostWork) < Some(NO_SHEDDING)).then_some(limit))
    }

    /// Finds what the peak needs, and how long runs have to be.
    fn measure(&mut self) -> Result<(), StudyError> {
        let run =
            |setup: &Self| setup.runs(scaled_out(setup.valid(&setup.timed(1.0))?), Effort::ONCE);
        let latency = self.limit(|slo| slo.key().kind == Kind::Workload);
        self.max_limit = latency.max(SHORT_DELAY);
        let mut pilot = run(self)?;
        let events = |run: &Variant<'_>| run.events() as f64 / run.model.run.duration.as_secs_f64();

        let delays = self
            .time_slos()
            .filter(|slo| slo.key().kind != Kind::Workload);
        let taken = delays.map(|slo| pilot.mean(slo.key()).unwrap_or(slo.target) / 1e3);
        let taken = taken.fold(0.0, f64::max);
        if taken < SHORT_DELAY {
            self.max_limit = latency.max(taken);
            self.stage = Stage::brisk(self.own, self.max_limit);
        } else {
            self.max_limit = f64::INFINITY;
            if self.seconds(1.0) > pilot.measured_seconds() {
                pilot = run(self)?;
            }
        }
        (self.events, self.demand, self.work) =
            (events(&pilot), Demand::of(&pilot), Work::of(&pilot));
        Ok(())
    }

    /// Judges a multiple of the peak that is near the capacity. A saturated consumer gets a longer run, because its backlog
    /// grows slowly.
    pub(super) fn near_capacity(
        &self,
        factor: f64,
        changes: &[Set],
        loss: Option<&Loss>,
    ) -> Result<Outcome<'a>, StudyError> {
        let model = self.without(loss, factor, changes)?;
        let bench = self.allowing_harm(loss.map_or(When::Always, |_| When::AfterLoss));
        let outcome = bench.test_as_is(model.clone(), Effort::ESTIMATE)?;
        let is_full = resources(&outcome.variant)
            .iter()
            .any(|used| used.busy >= NEARLY_ALL && is_consumer(&model, &used.service));
        if !is_full || !outcome.judgement.holds() {
            return Ok(outcome);
        }
        let longer = Conditions::default().lasting(Times::of(&model).longer(FOR_BACKLOG));
        bench.test_model(model, &longer, Effort::ONCE)
    }

    /// The replications of a model that has its load and its times.
    pub(super) fn runs(&self, model: Model, effort: Effort) -> Result<Variant<'a>, StudyError> {
        Ok(self.bench.test_as_is(model, effort)?.variant)
    }

    /// A warning of `check` that the model has only with these changes.
    pub(super) fn added_warning(&self, changes: &[Set]) -> Option<String> {
        KnownWarnings::of(&self.bench.loaded(&[])?).added_in(&self.bench.loaded(changes)?)
    }

    /// The stage for the faults of a model that was `loaded` with these changes.
    pub(super) fn stage_of(&self, loaded: &Loaded, changes: &[Set]) -> Stage {
        let mut stage = Stage::brisk(loaded, self.max_limit);
        stage.calm.extend(self.loaded(1.0, changes));
        stage
    }

    /// So many replications at the peak with these changes, and with everything up.
    pub(super) fn calm(&self, changes: &[Set], count: u32) -> Result<Variant<'a>, StudyError> {
        let model = self.valid(&self.at(1.0, changes))?;
        self.runs(model, Effort::exactly(count))
    }

    /// A bench for changes of the model of this run. It ends those that explode, as retries at every tier may.
    pub(super) fn capped(&self, run: &RunRecord) -> Bench<'a> {
        let rates = run.series.workloads.values().flat_map(|it| &it.issued);
        let requests = rates.sum::<f64>() * run.series.window_s;
        let if_all_served = self.peak.map_or(self.events * run.simulated_s, |peak| {
            self.events / peak * requests
        });
        self.bench
            .capped(EXPLODES * run.events.max(if_all_served as u64))
    }

    /// All sets of a run with these changes.
    pub(super) fn sets(&self, changes: &[Set]) -> Vec<Set> {
        [&self.bench.sets, &self.steady, changes].concat()
    }

    /// The steady model with these changes; `None` if it is not valid with them.
    pub(super) fn model(&self, changes: &[Set]) -> Option<Model> {
        self.bench.model(&[&self.steady, changes].concat())
    }

    /// The steady model with changes that every model allows.
    pub(super) fn valid(&self, changes: &[Set]) -> Result<Model, StudyError> {
        self.model(changes).ok_or_else(|| StudyError::NoReview {
            why: format!("the model is not valid in `{}`", self.command(changes)),
        })
    }

    pub(super) fn command(&self, changes: &[Set]) -> String {
        run_command(self.file.name, &self.sets(changes), &[])
    }

    /// The changes of a run at this multiple of the peak.
    pub(super) fn at(&self, factor: f64, changes: &[Set]) -> Vec<Set> {
        [changes, &self.timed(factor), &self.loaded(factor, changes)].concat()
    }

    /// This multiple of the peak, with the instances that autoscalers then want and have room for.
    pub(super) fn loaded(&self, factor: f64, changes: &[Set]) -> Vec<Set> {
        [self.load(factor), self.scaled(factor, changes)].concat()
    }

    pub(super) fn load(&self, factor: f64) -> Vec<Set> {
        let load = self.peak.filter(|_| factor != 1.0);
        let load = load.map(|peak| written(Dimension::Rate, factor * peak, 4));
        Vec::from_iter(load.map(|load| Set::new("run.load", load)))
    }

    /// The model with the instances that autoscalers want at this multiple of the peak, as far as they have room.
    pub(super) fn settled(&self, mut model: Model, factor: f64) -> Model {
        let wanted = model.services.iter().enumerate().map(|(id, service)| {
            // Under a steady load, the model's own number is what runs today.
            let least = if self.stage.is_held {
                0
            } else {
                service.instances
            };
            self.work.instances(id, service, factor).max(least)
        });
        let counts = with_room(&model, wanted.collect());
        model
            .services
            .iter_mut()
            .zip(counts)
            .for_each(|(service, count)| service.instances = count);
        model
    }

    /// The same as further changes of the model.
    pub(super) fn scaled(&self, factor: f64, changes: &[Set]) -> Vec<Set> {
        let changed = changes.first().and_then(|_| self.model(changes));
        let model = changed.as_ref().unwrap_or(&self.model);
        let both = self
            .settled(model.clone(), factor)
            .services
            .into_iter()
            .zip(&model.services);
        let new = both.filter(|(running, written)| running.instances != written.instances);
        new.map(|(service, _)| {
            Set::new(
                format!("services.{}.instances", service.name),
                service.instances.to_string(),
            )
        })
        .collect()
    }

    /// The length of a run at this multiple of the peak.
    pub(super) fn timed(&self, factor: f64) -> Vec<Set> {
        self.lasting(self.seconds(factor))
    }

    /// A run without deployments that is measured for so many seconds.
    pub(super) fn lasting(&self, seconds: f64) -> Vec<Set> {
        let times = Times::written(&time(self.warmup_s), &time(self.warmup_s + seconds));
        [Set::new(DEPLOYMENTS, "[]")]
            .into_iter()
            .chain(times)
            .collect()
    }

    /// How long a run at this multiple of the peak is measured.
    pub(super) fn seconds(&self, factor: f64) -> f64 {
        match times::for_batches(&self.own.model) {
            Some(seconds) => seconds + self.stage.length().as_secs_f64(),
            None => times::brief(
                &self.model,
                self.events * factor,
                self.limit(|_| true),
                self.effort,
            ),
        }
    }

    /// The longest time that some objectives allow, in seconds.
    pub(super) fn limit(&self, counts: fn(&Objective) -> bool) -> f64 {
        let limits = self.time_slos().filter(counts).map(|slo| slo.target / 1e3);
        limits.fold(0.0, f64::max).min(self.max_limit)
    }

    /// The objectives for latencies and delays.
    fn time_slos(&self) -> impl Iterator<Item = Objective> {
        let all = objectives_of(&self.model).into_iter();
        all.filter(|slo| slo.unit == Unit::Milliseconds)
    }

    /// The events of a run at this multiple of the peak.
    pub(super) fn events_at(&self, factor: f64) -> u64 {
        (self.events * factor * (self.warmup_s + self.seconds(factor))) as u64
    }

    /// The model with these changes at a multiple of the peak, as `capacity` tests it.
    pub(super) fn scaled_out(&self, factor: f64, changes: &[Set]) -> Result<Model, StudyError> {
        // Where room is short, it goes first to those who need it at the peak.
        let first = self.scaled(factor.max(1.0), changes);
        self.valid(&[changes, &self.timed(factor), &self.load(factor), &first].concat())
            .map(scaled_out)
    }

    /// The same as `capacity --without` tests it.
    fn without(&self, loss: Option<&Loss>, factor: f64, sets: &[Set]) -> Result<Model, StudyError> {
        Conditions::without(loss).apply(self.scaled_out(factor, sets)?)
    }

    /// Tests the SLOs on the bench for each kind of harm as `size` does, with at most so many replications.
    pub(super) fn tester(
        &self,
        bench: impl Fn(When) -> Bench<'a>,
        survive: Option<Survive>,
        max_replications: u32,
    ) -> Tester<'a> {
        Tester {
            bench: bench(survive.map_or(When::Always, |_| When::AtLoss)),
            after_crash: self.harms.has(When::AtLoss).then(|| bench(When::AfterLoss)),
            held: None,
            survive,
            max_replications,
            only_losses: true,
            spared: Vec::new(),
            effort: self.effort.min(LONGER_RUNS),
            depth: Depth::BROAD,
            settle: None,
            max_losses: usize::MAX,
        }
    }

    pub(super) fn begin(&self, part: Part) {
        self.parts.store(part as usize + 1, Relaxed);
        part.announce(self.bench.progress, self.skips_risks);
    }

    /// The parts that are not finished, in words.
    pub(super) fn open_parts(&self) -> &'static [&'static str] {
        let names = &[
            "loads",
            "headroom",
            "the plan",
            "dependencies",
            "overloads",
            "risks",
            "recommendations",
        ];
        let current = self.parts.load(Relaxed).saturating_sub(1);
        match current {
            _ if self.skips_risks => &names[current..Part::Dependencies as usize],
            _ if current >= Part::Together as usize => {
                &["what the recommendations cost in capacity, and their joint effect"]
            }
            _ => &names[current.min(Part::AgainstOverload as usize)..],
        }
    }
}

/// Seconds as a model writes them.
pub(super) fn time(seconds: f64) -> String {
    written(Dimension::Duration, seconds * 1e3, 6)
}
