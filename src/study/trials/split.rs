//! A long run in parts that are simulated at the same time.
//!
//! Every part starts anew: empty queues, healthy instances, cold caches. Parts only add up to the whole run if the system
//! soon forgets how it started. What the model says about that is checked before they run, the rest afterwards.

use clock::Duration;
use itertools::chain;
use measure::topology::steps;
use measure::within_run::is_steady;
use model::{Distribution, Model, Occurrence, Set, Source, Step, Warmup};
use record::RunRecord;
use record::error::StudyError;
use stats::Summary;
use std::iter::repeat;

/// A part is at least this many times as long as what it starts anew, so that its start matters little.
const CYCLES: f64 = 20.0;

/// A service that is busier than this does not work off its queue.
const SATURATED: f64 = 0.98;

/// The number of stretches of the measured time that are compared.
const STRETCHES: usize = 8;
/// Stretches that differ by less than this share are alike.
const ALIKE: f64 = 0.1;
/// The first stretch is unlike the others if it is this many of their standard deviations away: by chance once in 1,000.
const APART: f64 = 6.4;

/// The settings with which a run consists of `parts` times as many replications. Together they measure for as long as
/// before, and each has a warm-up of its own.
///
/// # Errors
/// If a part would not show what the whole run shows.
pub fn split(model: &Model, parts: u32) -> Result<[Set; 2], StudyError> {
    let refuse = |why: &str| Err(StudyError::NoParts { why: why.into() });
    let is_replayed = |workload: &model::Workload| matches!(workload.source, Source::Times(_));
    if !is_steady(model) || model.workloads.iter().any(is_replayed) {
        return refuse(
            "something in the model happens at a set time, such as a fault, a deployment, a trace or a change of the load, and \
             would be missing in other parts; use `--replications` to simulate all of it several times",
        );
    }
    let warmup = match model.run.warmup {
        Warmup::Fixed(warmup) if warmup > Duration::ZERO => warmup,
        _ => {
            return refuse(
                "every part begins with an empty system, so it needs a fixed warm-up; set one with `--warmup`",
            );
        }
    };
    let measured = model.run.duration.saturating_sub(warmup).as_nanos();
    let part = Duration::from_nanos(measured.div_ceil(parts.into()));
    let slowest = clocks(model).max_by(|a, b| a.1.total_cmp(&b.1));
    if let Some((what, length)) = slowest
        && parts > 1
        && (part.as_nanos() as f64) < CYCLES * length
    {
        let remedy = match (measured as f64 / (CYCLES * length)) as u32 {
            0 | 1 => "leave out `--split`".to_owned(),
            most => format!("use `--split {most}` at most"),
        };
        return refuse(&format!(
            "every part would start {what} anew, and a part of {part} is too short for that not to matter; {remedy}"
        ));
    }
    let replications = model.run.replications.saturating_mul(parts);
    Ok([
        Set::new("run.duration", warmup.saturating_add(part).to_string()),
        Set::new("run.replications", replications.to_string()),
    ])
}

/// What takes time to come round, and its mean length in nanoseconds.
fn clocks(model: &Model) -> impl Iterator<Item = (String, f64)> {
    let mut clocks = Vec::new();
    for fault in &model.faults {
        if let Occurrence::Renewal { mtbf, mttr, .. } = &fault.when {
            let what = format!("the clock of the fault `{}`", fault.kind.label(model));
            clocks.push((what, memory(mtbf) + mttr.mean_ns()));
        }
    }
    for workload in &model.workloads {
        let length = match &workload.source {
            Source::Mmpp(states) => states.iter().map(|state| state.hold.mean_ns()).sum(),
            Source::Renewal(gaps) | Source::Closed { think: gaps, .. } => memory(gaps),
            Source::Batch {
                every: Some(every), ..
            } => every.as_nanos() as f64,
            _ => 0.0,
        };
        clocks.push((format!("the arrivals of `{}`", workload.name), length));
    }
    for service in &model.services {
        for step in steps(service) {
            if let Step::Cache(cache) = step
                && cache.typical_ttl() < model.run.duration
            {
                let what = format!("the expiry of the cache in `{}`", service.name);
                clocks.push((what, cache.typical_ttl().as_nanos() as f64));
            }
        }
    }
    clocks.into_iter()
}

/// For how long the start of a wait matters: an exponential one is the same whenever it began.
fn memory(wait: &Distribution) -> f64 {
    match wait {
        Distribution::Exponential { .. } => 0.0,
        _ => wait.mean_ns(),
    }
}

/// Why the parts of a split run do not stand for the whole: the system had not settled in them. `None` if it had.
pub fn unsettled(parts: &RunRecord) -> Option<String> {
    let is_saturated = |(_, service): &(&String, &record::Entry)| {
        let is_full = service.mean("utilization").is_some_and(|it| it > SATURATED);
        is_full && service.mean("queue_length.mean").is_some_and(|it| it > 1.0)
    };
    if let Some((name, _)) = parts.services.iter().find(is_saturated) {
        return Some(format!("`{name}` never worked off its queue"));
    }
    let series = &parts.series;
    let first = (series.warmup_s / series.window_s).ceil() as usize;
    // The last window may be shorter than the others.
    let drifts = |all: &[f64]| drifts(all.get(first..all.len().saturating_sub(1)).unwrap_or(&[]));
    let calls = series.edges.iter().map(|(name, it)| (name, &it.in_flight));
    let answers = series
        .workloads
        .iter()
        .map(|(name, it)| (name, &it.goodput));
    let queues = series.queues.iter().map(|(name, it)| (name, &it.depth));
    let services = series
        .services
        .iter()
        .map(|(name, it)| (name, &it.instances));
    let mut all = chain!(
        calls.zip(repeat("the number of calls in flight on")),
        answers.zip(repeat("the throughput of")),
        queues.zip(repeat("the depth of the queue")),
        services.zip(repeat("the number of instances of")),
    );
    let ((name, _), what) = all.find(|((_, values), _)| drifts(values))?;
    Some(format!(
        "{what} `{name}` was still changing after the warm-up"
    ))
}

/// Whether a series rises or falls throughout, or begins unlike it goes on.
pub fn drifts(windows: &[f64]) -> bool {
    let stretches = windows.chunks_exact((windows.len() / STRETCHES).max(1));
    let mean = |stretch: &[f64]| stretch.iter().sum::<f64>() / stretch.len() as f64;
    let means: Vec<f64> = stretches.map(mean).take(STRETCHES).collect();
    let [first, later @ ..] = &*means else {
        return false;
    };
    let rest: Summary = later.iter().copied().collect();
    let Some((usual, variance)) = rest.mean().zip(rest.variance()) else {
        return false;
    };
    let steps = || means.windows(2).map(|pair| pair[1] - pair[0]);
    let is_trend = steps().all(|step| step > 0.0) || steps().all(|step| step < 0.0);
    let apart = (first - usual).abs();
    apart > ALIKE * usual && (is_trend || apart > APART * variance.sqrt())
}
