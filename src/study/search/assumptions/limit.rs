//! The load at which a model first runs out of a resource, and how far its assumptions move that.
//!
//! One short run is enough for each combination of values, as every resource fills in proportion to the load (the
//! utilization law). The values go to their ends together, because few cores are harmless until much of the work needs one.

use super::tried::joined;
use super::{Assumed, Point, is_about_restart};
use crate::bottleneck::resources;
use itertools::{Itertools, chain};
use measure::key::Figure;
use measure::wanted::Wanted;
use model::{Assumption, Model, parse_quantity};
use record::bottleneck::Bottleneck;
use sorted::{Order, Ordered};
use std::collections::BTreeMap;
use trials::bench::ModelBench;
use trials::conditions::{Conditions, LoadLevel};
use trials::effort::Effort;
use trials::evaluate::fill;
use trials::load::Load;
use trials::peak::{at_peak, scaled_out};
use trials::progress::Progress;
use trials::times::Times;

/// The requests of a run. The most give a utilization to about 2 %, and the fewest to about 7 %.
const MIN_REQUESTS: f64 = 200.0;
const MAX_REQUESTS: f64 = 3_000.0;
/// Within these bounds, a run has about so many events.
const EVENTS_PER_RUN: f64 = 150_000.0;
/// Reading and measuring a service takes about as long as so many events.
const EVENTS_PER_SERVICE: u64 = 2_000;
/// The events for the effects of single values, which take a few seconds.
const EVENTS_OF_EFFECTS: u64 = 10_000_000;
/// Above this utilization a resource may be overloaded, which hides its demand. The next of these loads is then tried.
const MAX_UTILIZATION: f64 = 0.9;
const LOAD_FACTORS: [f64; 3] = [1.0, 0.25, 0.05];
/// The keys whose higher values carry more load, and those whose higher values carry less. Others are tried both ways.
/// That includes `cpu_share`: a high one needs more cores, but also gains more from a faster processor.
const SUPPLIES: [&str; 6] = [
    "cores",
    "workers",
    "instances",
    "nodes",
    "size",
    "max_concurrent",
];
const DEMANDS: [&str; 4] = ["work", "compute", "wait", "latency"];
/// The keys that decide whether the CPU is scarce.
const CPU_KEYS: [&str; 3] = ["cores", "nodes", "cpu_share"];

/// A short run of a model without its faults.
#[derive(Clone, Debug)]
pub struct FirstLimit {
    /// The resource that fills first.
    pub bottleneck: Bottleneck,
    /// The requests per second at which it is full.
    pub load: f64,
    /// The metrics of the run, by name.
    pub means: BTreeMap<String, f64>,
    /// The seconds in which they were measured.
    pub seconds: f64,
    /// The services, by falling utilization.
    busiest: Vec<String>,
    events: u64,
}

/// The first limit at the model's own load, with all metrics and whatever the time limit; `None` if it uses nothing.
pub fn first_limit(model: &Model, progress: &Progress) -> Option<FirstLimit> {
    let bench = bench(progress);
    progress.without_limit(|| {
        let requests = requests(model, &bench)?;
        measure(&bench.measuring(Wanted::ALL), model, 1.0, requests)
    })
}

/// The first limits of a model over its assumptions, with autoscalers at their maximum.
pub struct Limits<'a> {
    runner: Runner<'a>,
    as_assumed: FirstLimit,
    /// The pessimistic values and the optimistic ones.
    corners: [(Point, FirstLimit); 2],
}

impl<'a> Limits<'a> {
    /// Takes a few runs, which no time limit ends. `None` if the model has no rate or uses nothing, and after an interrupt.
    pub fn find(assumed: Assumed<'a>, progress: &'a Progress) -> Option<Self> {
        progress.without_limit(|| {
            let bench = bench(progress);
            let requests = requests(&assumed.at(&[], &Point::new())?, &bench)?;
            let runner = Runner {
                assumed,
                requests,
                bench,
            };
            let as_assumed = runner.run(&Point::new())?;
            let corners = [-1.0, 1.0].map(|direction| runner.corner(direction, &as_assumed));
            (!progress.is_stopped()).then_some(Self {
                runner,
                as_assumed,
                corners,
            })
        })
    }

    /// With the pessimistic values, the assumed ones, and the optimistic ones.
    pub fn all(&self) -> [&FirstLimit; 3] {
        [&self.corners[0].1, &self.as_assumed, &self.corners[1].1]
    }

    /// The first limit if the CPU is plentiful and all else is scarce, which neither corner shows.
    pub fn beside_cpu(&self) -> Option<FirstLimit> {
        let (runner, [(pessimistic, _), (optimistic, _)]) = (&self.runner, &self.corners);
        let mut cpu = optimistic.clone();
        cpu.retain(|(at, _)| CPU_KEYS.contains(&key(&runner.assumed.assumptions[*at])));
        runner.run_in_any_case(&joined(&cpu, pessimistic))
    }

    /// The lowest and the highest load that remain if the values of a key turn out as assumed.
    pub fn knowing(&self, known: &str) -> [f64; 2] {
        let runner = &self.runner;
        self.corners.each_ref().map(|(corner, limit)| {
            let mut rest = corner.clone();
            rest.retain(|(at, _)| key(&runner.assumed.assumptions[*at]) != known);
            let other = (rest != *corner).then(|| runner.run_in_any_case(&rest));
            other.flatten().map_or(limit.load, |other| other.load)
        })
    }

    /// The loads between which each value moves the limit. The other values are as assumed, or
    /// pessimistic if it matters more then. The values of the busiest services are tried first, as far as work and time last.
    pub fn effects(&self) -> Vec<(&Assumption, [f64; 2])> {
        let (runner, (corner, lowest)) = (&self.runner, &self.corners[0]);
        let rank = |assumption: &Assumption| {
            let service = assumption
                .first_path()
                .strip_prefix("services.")?
                .split('.')
                .next()?;
            let place = |limit: &FirstLimit| limit.busiest.iter().position(|name| name == service);
            place(lowest).min(place(&self.as_assumed))
        };
        let cost = lowest.events + EVENTS_PER_SERVICE * lowest.busiest.len() as u64;
        let (mut done, mut effects) = (BTreeMap::new(), Vec::new());
        for (at, assumption) in runner
            .varied()
            .ordered_by_cached_key(|(_, assumption)| rank(assumption))
        {
            let ends = assumption.ends().into_iter();
            let alone = Vec::from_iter(ends.map(|end| vec![(at, end.to_owned())]));
            let released = [Point::from_iter(
                corner.iter().filter(|(other, _)| *other != at).cloned(),
            )];
            let points = [&alone[..], &released].concat();
            let load = |point: &Point| Ok(runner.run(point).map(|limit| limit.load));
            if done.len() as u64 * cost > EVENTS_OF_EFFECTS
                || fill(&mut done, &points, runner.bench.progress, load).is_err()
            {
                break;
            }
            let span = |points: &[Point], from: f64| {
                let loads = points.iter().filter_map(|point| done[point]);
                loads.fold([from; 2], |[low, high], load| {
                    [low.min(load), high.max(load)]
                })
            };
            let (alone, together) = (
                span(&alone, self.as_assumed.load),
                span(&released, lowest.load),
            );
            effects.push((
                assumption,
                if width(together) > width(alone) {
                    together
                } else {
                    alone
                },
            ));
        }
        effects
    }
}

fn width([low, high]: [f64; 2]) -> f64 {
    high / low
}

fn key(assumption: &Assumption) -> &str {
    assumption
        .first_path()
        .rsplit('.')
        .next()
        .unwrap_or_default()
}

/// Runs a model with other values, always with the same random numbers.
struct Runner<'a> {
    assumed: Assumed<'a>,
    requests: f64,
    bench: ModelBench<'a>,
}

impl Runner<'_> {
    /// The assumptions about the running system, as opposed to its load and its restarts.
    fn varied(&self) -> impl Iterator<Item = (usize, &Assumption)> {
        let all = self.assumed.assumptions.iter().enumerate();
        all.filter(|(_, assumption)| !assumption.first_path().starts_with("workloads."))
            .filter(|(_, assumption)| !is_about_restart(assumption))
    }

    fn run(&self, point: &Point) -> Option<FirstLimit> {
        let model = scaled_out(self.assumed.at(&self.assumed.assumptions, point)?);
        let at = |factor: &f64| measure(&self.bench, &model, *factor, self.requests);
        LOAD_FACTORS
            .iter()
            .map_while(at)
            .find_or_last(|limit| limit.bottleneck.busy < MAX_UTILIZATION)
    }

    /// The same whatever the time limit is.
    fn run_in_any_case(&self, point: &Point) -> Option<FirstLimit> {
        self.bench.progress.without_limit(|| self.run(point))
    }

    /// The values that together move the limit furthest down (-1) or up (1).
    fn corner(&self, direction: f64, as_assumed: &FirstLimit) -> (Point, FirstLimit) {
        let (mut directed, mut open) = (BTreeMap::<_, Point>::new(), BTreeMap::<_, Point>::new());
        for (at, assumption) in self.varied() {
            let key = key(assumption);
            if let Some(end) = furthest(assumption, direction) {
                directed.entry(key).or_default().push((at, end.to_owned()));
                continue;
            }
            // The same word, or else the same end, is tried for all values of a key at once.
            for (place, end) in assumption.ends().into_iter().enumerate() {
                let is_word = end.chars().all(char::is_alphabetic);
                let choice = if is_word { (end, 0) } else { ("", place) };
                open.entry((key, choice))
                    .or_default()
                    .push((at, end.to_owned()));
            }
        }
        let mut best = (Point::new(), as_assumed.clone());
        let mut add = |values: &Point| {
            let point = joined(values, &best.0);
            let limit = self
                .run(&point)
                .filter(|limit| direction * (limit.load - best.1.load) >= 0.0);
            limit.map(|limit| best = (point, limit)).is_some()
        };
        // If some values exclude each other, the keys are added one by one.
        if add(&directed.values().flatten().cloned().collect()) {
            directed.clear();
        }
        for values in chain(directed.values(), open.values()) {
            add(values);
        }
        best
    }
}

/// The value that moves the limit furthest in a direction, if its key tells that.
fn furthest(assumption: &Assumption, direction: f64) -> Option<&str> {
    let sign = match key(assumption) {
        key if SUPPLIES.contains(&key) => direction,
        key if DEMANDS.contains(&key) => -direction,
        _ => return None,
    };
    let values = chain([&*assumption.assumed], assumption.ends());
    let gains: Option<Vec<_>> = values
        .map(|value| Some((value, sign * parse_quantity(value)?.1)))
        .collect();
    Some(gains?.into_iter().max_by(|a, b| a.1.total_cmp(&b.1))?.0)
}

/// Its seed is fixed, so that every command finds the same range.
fn bench(progress: &Progress) -> ModelBench<'_> {
    ModelBench::for_models(Some(1), progress)
}

/// The number of requests that a run of this model can afford.
fn requests(model: &Model, bench: &ModelBench<'_>) -> Option<f64> {
    let pilot = measure(bench, model, 1.0, MIN_REQUESTS)?;
    Some((MIN_REQUESTS * EVENTS_PER_RUN / pilot.events as f64).clamp(MIN_REQUESTS, MAX_REQUESTS))
}

/// Runs so many requests at this multiple of the model's peak load.
fn measure(
    bench: &ModelBench<'_>,
    model: &Model,
    factor: f64,
    requests: f64,
) -> Option<FirstLimit> {
    let mut model = model.clone();
    model.faults.clear();
    let model = at_peak(&model).unwrap_or(model);
    let offered = factor * Load::of(&model, None).ok()?.own() * model.run.duration.as_secs_f64();
    let times = Times::share(&model, requests / offered.max(1.0));
    let conditions = Conditions::default()
        .at(LoadLevel::Factor(factor))
        .lasting(times);
    let outcome = bench.test_model(model, &conditions, Effort::ONCE);
    let variant = outcome.ok()?.variant;
    let values = variant.metrics().iter().zip(&variant.runs[0].values);
    let means = values.filter_map(|(metric, value)| Some((metric.name.clone(), (*value)?)));
    let workloads = variant.model.workloads.iter();
    let issued: f64 = workloads
        .filter_map(|workload| variant.mean(Figure::Issued.of(workload)))
        .sum();
    let (mut used, seconds) = (resources(&variant), variant.measured_seconds());
    used.order_by(|a, b| a.busy.total_cmp(&b.busy));
    let busiest = used
        .iter()
        .rev()
        .map(|used| used.service.clone())
        .unique()
        .collect();
    let bottleneck = used.pop().filter(|used| used.busy > 0.0 && issued > 0.0)?;
    Some(FirstLimit {
        load: issued / seconds / bottleneck.busy,
        bottleneck,
        means: means.collect(),
        seconds,
        busiest,
        events: variant.events(),
    })
}
