//! Measured figures to compare a model with, from traces and load tests.

mod agreement;
mod load;
mod names;
mod steps;

pub use agreement::Agreement;
pub(crate) use agreement::ENOUGH;
pub(crate) use load::REQUESTS;
pub(crate) use steps::{Step, Steps};

use crate::questions::import::read;
use crate::{Error, Project};
use model::{Model, Workload};
use std::path::PathBuf;
use study::validation::KnownAnswer;

/// How far a simulated figure may be off.
pub(crate) const TOLERANCE: f64 = 0.1;
const QUANTILES: [(&str, f64); 3] = [("p50", 0.5), ("p95", 0.95), ("p99", 0.99)];
/// How often the end of a 95 % interval is beyond the true value.
const BEYOND: f64 = 0.025;

/// The latencies of the requests that the workloads of a model stand for, as traces show them.
pub(crate) struct Traced {
    pub(crate) workload: String,
    pub(crate) requests: usize,
    pub(crate) failed: usize,
    /// The first service that has spans.
    pub(crate) service: String,
    /// In the order of arrival.
    pub(crate) latency_ms: Vec<f64>,
}

/// Finds the workloads of the project's model in traces, and in steps of load.
pub(crate) fn measurements(
    model: &Model,
    project: &Project,
    files: &[PathBuf],
) -> Result<(Vec<Traced>, Steps), Error> {
    let (imported, findings) = read(
        project,
        files,
        &Default::default(),
        &[],
        &Default::default(),
    )?;
    let mut found = findings.steps;
    found.steps.retain(|step| !step.is_traced);
    let has_tests = !found.steps.is_empty() || !found.notes.is_empty();
    let measured = match imported {
        Err(_) if has_tests => Vec::new(),
        imported => imported?.measured,
    };
    let (traced, mut steps) = (of_workloads(model, &measured), Steps::of(model, found));
    if traced.is_empty() && (!measured.is_empty() || !has_tests) {
        let targets: Vec<&str> = measured.iter().map(|measured| &*measured.target).collect();
        let (file, targets) = (project.file.display(), targets.join(", "));
        let why = format!("no workload of `{file}` targets an endpoint in the traces");
        steps.notes.insert(0, (why, targets));
    }
    if traced.is_empty() && steps.all.is_empty() {
        return Err(Error::input(steps.lines().join("\n")));
    }
    Ok((traced, steps))
}

/// The measurements that belong to workloads of a model.
pub(crate) fn of_workloads(model: &Model, measured: &[import::Measured]) -> Vec<Traced> {
    let targets = Vec::from_iter(measured.iter().map(|one| &*one.target));
    let traced = |workload: &Workload| {
        let measured = &measured[target_of(model, workload, &targets)?];
        Some(Traced {
            workload: workload.name.clone(),
            requests: measured.requests,
            failed: measured.failed,
            service: first_at_work(model, workload.target).to_owned(),
            latency_ms: measured.latency_ms.clone(),
        })
    };
    model.workloads.iter().filter_map(traced).collect()
}

/// The position of the `SERVICE.ENDPOINT` that a workload stands for, among those that were measured.
fn target_of(model: &Model, workload: &Workload, targets: &[&str]) -> Option<usize> {
    let service = &model.services[workload.target.service];
    let endpoint = &service.endpoints[workload.target.endpoint].name;
    let target = format!("{}.{endpoint}", service.name);
    // `import` names the endpoints of a proxy that no trace shows after those behind it.
    let prefix = format!("{}.", service.name);
    let is_traced = targets.iter().any(|one| one.starts_with(&prefix));
    let is_behind = |traced: &&str| {
        traced.split_once('.').is_some_and(|(behind, name)| {
            let is_known = model.services.iter().any(|one| one.name == behind);
            !is_traced && is_known && (name == endpoint || format!("{behind}_{name}") == *endpoint)
        })
    };
    let own = targets.iter().position(|one| *one == target);
    own.or_else(|| targets.iter().position(is_behind))
}

/// The service behind the proxies that only pass a request on.
fn first_at_work(model: &Model, mut target: model::Target) -> &str {
    for _ in &model.services {
        match &*model.services[target.service].endpoints[target.endpoint].steps {
            [model::Step::Call { target: next, .. }] => target = *next,
            _ => break,
        }
    }
    &model.services[target.service].name
}

/// A quantile of measured latencies, and its 95 % interval.
pub(crate) struct Quantile {
    pub(crate) known: KnownAnswer,
    pub(crate) low: f64,
    /// `None` if there are too few requests: even the slowest one may well be below the true quantile.
    pub(crate) high: Option<f64>,
}

impl Traced {
    /// The median, p95 and p99 of some of its latencies, by the closest rank, as in the results of runs, with the
    /// interval that so many requests allow. Those that fewer than `beyond` requests exceed are left out.
    pub(crate) fn quantiles(&self, latency_ms: &[f64], beyond: usize) -> Vec<Quantile> {
        let mut sorted = latency_ms.to_vec();
        sorted.sort_by(f64::total_cmp);
        let count = sorted.len() as f64;
        // The product may be a little less than the whole number that it stands for.
        let enough = |share: f64| count * (1.0 - share) + 1e-9 >= beyond as f64;
        let quantiles = QUANTILES.into_iter().filter(|(_, share)| enough(*share));
        let known = quantiles.map(|(name, share)| {
            let (expected, low, high) = quantile(&sorted, share);
            let known = KnownAnswer {
                group: "trace".into(),
                what: format!("{} {name}", self.workload),
                metric: format!("{}.latency.{name}", self.workload),
                expected,
                spread: (high.unwrap_or(expected) - low) / 2.0,
                tolerance: TOLERANCE,
                source: format!("{} requests", self.requests),
            };
            Quantile { known, low, high }
        });
        known.collect()
    }
}

/// A quantile of at least one sorted value, and the ends of its interval.
fn quantile(sorted: &[f64], share: f64) -> (f64, f64, Option<f64>) {
    let rank = (share * sorted.len() as f64).ceil() as usize;
    let (low, high) = ranks(sorted.len(), share);
    let at = |rank: usize| sorted[rank.clamp(1, sorted.len()) - 1];
    (at(rank), low.map_or(0.0, at), high.map(at))
}

/// The ranks of the values between which a quantile of the distribution is with a probability of 95 %, from the
/// binomial distribution of the number of values above it. `None` where no value bounds it.
fn ranks(count: usize, share: f64) -> (Option<usize>, Option<usize>) {
    let above = 1.0 - share;
    let mean = count as f64 * above;
    // Where the normal distribution is as good.
    if mean > 100.0 {
        let half = 1.96 * (mean * share).sqrt();
        let rank = |above: f64| (count as f64 - above).ceil().clamp(1.0, count as f64) as usize;
        return (Some(rank(mean + half)), Some(rank(mean - half)));
    }
    let mut probability = libm::pow(share, count as f64);
    let mut up_to = 0.0;
    let (mut low, mut high) = (None, None);
    for number in 0..=count {
        // At least so many values are above the quantile.
        if 1.0 - up_to <= BEYOND {
            low = Some(count + 1 - number);
            break;
        }
        up_to += probability;
        if up_to <= BEYOND {
            high = Some(count - number);
        }
        probability *= (count - number) as f64 / (number + 1) as f64 * above / share;
    }
    (low, high)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn few_requests_do_not_bound_a_high_quantile() {
        // The intervals of the median are those of the sign test.
        assert_eq!(ranks(10, 0.5), (Some(2), Some(9)));
        assert_eq!(ranks(20, 0.5), (Some(6), Some(15)));
        assert_eq!(ranks(5, 0.5), (None, None));
        // 0.99^367 > 2.5 % > 0.99^368, and 0.95^71 > 2.5 % > 0.95^72.
        let bounded = |count, share| ranks(count, share).1.is_some();
        assert_eq!([367, 368].map(|count| bounded(count, 0.99)), [false, true]);
        assert_eq!([71, 72].map(|count| bounded(count, 0.95)), [false, true]);
    }
}
