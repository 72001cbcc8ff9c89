//! The load at which a model first runs out of a resource, and how its assumptions move that.
//!
//! One run at the model's own load is enough for each value, as every resource fills in proportion to the load (the
//! utilization law). A value that changes the latency at that load contradicts the recording, and does not count.

use super::ends::narrow;
use super::{Assumed, Point};
use crate::measure::key;
use crate::measure::wanted::Wanted;
use crate::record::bottleneck::Bottleneck;
use crate::search::bottleneck::resources;
use crate::trials::bench::ModelBench;
use crate::trials::conditions::Conditions;
use crate::trials::effort::Effort;
use crate::trials::outcome::Outcome;
use crate::trials::progress::Progress;
use crate::trials::times::Times;
use model::{Assumption, Model};
use std::collections::BTreeMap;

/// The events of all runs together, which take a few seconds.
const BUDGET: f64 = 8e6;
/// An assumption takes about so many runs: its two ends, and some values between.
const RUNS_PER_ASSUMPTION: f64 = 4.0;
/// The first run, which shows the events per second, is this share of the model's.
const PILOT: f64 = 1.0 / 16.0;
/// With fewer requests in a run, a utilization is too noisy.
const MIN_REQUESTS: f64 = 200.0;
/// Recorded latencies allow a model to differ by this share, as in `validate --against`.
const TOLERANCE: f64 = 0.1;

/// A run of a model at its own load.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct FirstLimit {
    /// The resource that fills first.
    pub bottleneck: Bottleneck,
    /// The requests per second at which it is full.
    pub load: f64,
    /// The metrics of the run, by name.
    pub means: BTreeMap<String, f64>,
    /// The seconds in which they were measured.
    pub seconds: f64,
    /// Each assumption with the lowest and the highest `load` that it allows, the widest range first.
    pub ranges: Vec<(Assumption, [f64; 2])>,
}

/// `None` if that takes too long, or if the model uses nothing.
pub fn first_limit(assumed: &Assumed<'_>, progress: &Progress) -> Option<FirstLimit> {
    let all = assumed.assumptions();
    let model = assumed.at(all, &Point::new())?;
    let (_, events) = measure(model.clone(), PILOT, progress);
    let runs = 1.0 + RUNS_PER_ASSUMPTION * all.len() as f64;
    let share = (BUDGET / runs / (events as f64 / PILOT)).min(1.0);
    let mut base = measure(model.clone(), share, progress).0?;
    let latencies = Vec::from_iter(model.workloads.iter().flat_map(|workload| {
        ["p50", "p95"].map(|quantile| format!("{}.latency.{quantile}", workload.name))
    }));
    if base.load * base.bottleneck.busy * base.seconds < MIN_REQUESTS {
        return None;
    }
    for (at, assumption) in all.iter().enumerate() {
        let mut range = [base.load; 2];
        // Whether the recording contradicts a value.
        let mut contradicts = |value: &str| {
            let model = assumed.at(all, &vec![(at, value.to_owned())])?;
            let other = measure(model, share, progress).0?;
            let differs = |metric: &String| {
                let both = base.means.get(metric).zip(other.means.get(metric));
                both.is_some_and(|(own, other)| (other / own - 1.0).abs() > TOLERANCE)
            };
            let is_contradicted = latencies.iter().any(differs);
            if !is_contradicted {
                range = [range[0].min(other.load), range[1].max(other.load)];
            }
            Some(is_contradicted)
        };
        for end in assumption.ends() {
            if contradicts(end) == Some(true) {
                narrow(
                    [assumption.assumed.clone(), end.to_string()],
                    &mut contradicts,
                );
            }
        }
        base.ranges.push((assumption.clone(), range));
    }
    let width = |(_, [low, high]): &(Assumption, [f64; 2])| high / low;
    base.ranges.sort_by(|a, b| width(b).total_cmp(&width(a)));
    (!progress.is_stopped()).then_some(base)
}

/// Runs this share of a model's duration. Returns the number of events, too.
fn measure(model: Model, share: f64, progress: &Progress) -> (Option<FirstLimit>, u64) {
    let bench = ModelBench::for_models(None, progress).measuring(Wanted::ALL);
    let conditions = Conditions::default().lasting(Times::share(&model, share));
    let Ok(Outcome { variant, .. }) = bench.test_model(model, &conditions, Effort::ONCE) else {
        return (None, 0);
    };
    let (model, seconds) = (&variant.model, variant.measured_seconds());
    let values = variant.metrics().iter().zip(&variant.runs[0].values);
    let means = values.filter_map(|(metric, value)| Some((metric.name.clone(), (*value)?)));
    let rates = model
        .workloads
        .iter()
        .filter_map(|workload| variant.mean(key::Figure::Throughput.of(workload)));
    let rate: f64 = rates.sum();
    let fullest = resources(&variant)
        .into_iter()
        .max_by(|a, b| a.busy.total_cmp(&b.busy));
    let limit = fullest
        .filter(|used| used.busy > 0.0 && rate > 0.0)
        .map(|bottleneck| FirstLimit {
            load: rate / bottleneck.busy,
            bottleneck,
            means: means.collect(),
            seconds,
            ranges: Vec::new(),
        });
    (limit, variant.events())
}
