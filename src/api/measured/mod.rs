//! Measured figures to compare a model with, from traces and load tests.

mod agreement;
mod load;
pub mod names;
pub mod steps;

pub use agreement::Agreement;
pub(crate) use agreement::ENOUGH;
pub(crate) use load::REQUESTS;
pub(crate) use steps::{Step, Steps};

use crate::questions::import::read;
use crate::{Error, Project};
use model::{Model, Workload};
use sorted::Order;
use stats::student_t_quantile;
use std::collections::BTreeMap;
use std::path::PathBuf;
use study::validation::KnownAnswer;

/// How far a simulated figure may be off.
pub(crate) const TOLERANCE: f64 = 0.1;
const QUANTILES: [(&str, f64); 3] = [("p50", 0.5), ("p95", 0.95), ("p99", 0.99)];
/// How often the end of a 95 % interval is beyond the true value.
pub(crate) const TAIL_PROBABILITY: f64 = 0.025;

/// The latencies of the requests that the workloads of a model stand for, as traces show them.
pub(crate) struct Traced {
    pub(crate) workload: String,
    pub(crate) requests: usize,
    pub(crate) failed: usize,
    /// The service in front of which requests wait before their first span begins. Simulated traces have no such wait.
    pub(crate) service: Option<String>,
    /// Of successful requests, in the order of arrival. Those that are missing were faster.
    pub(crate) latency_ms: Vec<f64>,
}

/// Finds the workloads of the project's model in traces, and in steps of load.
pub(crate) fn measurements(
    model: &Model,
    project: &Project,
    files: &[PathBuf],
) -> Result<(Vec<Traced>, Steps), Error> {
    let (imported, findings) = read(project, files, &Default::default())?;
    let found = findings.steps;
    let has_tests = found.steps.iter().any(|step| !step.is_traced) || !found.notes.is_empty();
    let measured = match imported {
        Err(_) if has_tests => Vec::new(),
        imported => imported?.measured,
    };
    let traced = of_workloads(model, &measured, &findings.measured_names);
    let mut steps = Steps::untraced(model, found);
    if let Some(why) = findings.why_unmeasured {
        steps
            .notes
            .insert(0, ("latency cannot be compared".into(), why.into()));
    } else if traced.is_empty() && (!measured.is_empty() || !has_tests) {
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

/// The measurements that belong to workloads of a model. Some have the `names` of their workloads, by their positions.
pub(crate) fn of_workloads(
    model: &Model,
    measured: &[import::Measured],
    names: &BTreeMap<usize, String>,
) -> Vec<Traced> {
    let is_taken = |position: &usize| {
        let mut workloads = model.workloads.iter();
        workloads.any(|workload| names.get(position) == Some(&workload.name))
    };
    // Workloads with one target may have different policies, so a name decides first.
    let others = Vec::from_iter((0..measured.len()).filter(|position| !is_taken(position)));
    let targets = Vec::from_iter(others.iter().map(|position| &*measured[*position].target));
    let traced = |workload: &Workload| {
        let position = match names.iter().find(|(_, name)| **name == workload.name) {
            Some((position, _)) => *position,
            None => others[target_of(model, workload, &targets)?],
        };
        let measured = &measured[position];
        let is_at_server = !names.contains_key(&position);
        Some(Traced {
            workload: workload.name.clone(),
            requests: measured.requests,
            failed: measured.failed,
            service: is_at_server.then(|| first_at_work(model, workload.target).to_owned()),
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
    /// The number of successful requests that have no trace, because only slower ones were kept.
    pub(crate) fn left_out(&self) -> usize {
        self.requests - self.failed - self.latency_ms.len()
    }

    /// Why some of its quantiles are unknown, if requests were left out.
    pub(crate) fn gap(&self) -> Option<String> {
        let (workload, kept) = (&self.workload, self.latency_ms.len());
        (self.left_out() > 0).then(|| {
            format!(
                "{workload}: the traces have only the {kept} slowest of {} successful requests; raise `--slowest` of \
                 `trace`, or shorten its run",
                kept + self.left_out()
            )
        })
    }

    /// The median, p95 and p99 of some of its latencies, by the closest rank, as in the results of runs, with the
    /// interval that so many requests allow; each of its ends is wrong with the probability `tail`. Those that fewer than
    /// `beyond` requests exceed are left out, and so are those whose interval reaches requests without a trace.
    pub(crate) fn quantiles(&self, latency_ms: &[f64], beyond: usize, tail: f64) -> Vec<Quantile> {
        let mut sorted = latency_ms.to_vec();
        sorted.order_by(f64::total_cmp);
        let count = (self.left_out() + sorted.len()) as f64;
        // The product may be a little less than the whole number that it stands for.
        let enough = |share: f64| count * (1.0 - share) + 1e-9 >= beyond as f64;
        let quantiles = QUANTILES.into_iter().filter(|(_, share)| enough(*share));
        let known = quantiles.filter_map(|(name, share)| {
            let (expected, low, high) = quantile(self.left_out(), &sorted, share, tail)?;
            let known = KnownAnswer {
                group: "trace".into(),
                what: format!("{} {name}", self.workload),
                metric: format!("{}.latency.{name}", self.workload),
                expected,
                spread: (high.unwrap_or(expected) - low) / 2.0,
                tolerance: TOLERANCE,
                source: format!("{} requests", self.requests),
            };
            Some(Quantile { known, low, high })
        });
        known.collect()
    }
}

/// A quantile and the ends of its interval, of some `unknown` values and the larger `sorted` ones. `None` if it or the
/// lower end is among the former.
fn quantile(
    unknown: usize,
    sorted: &[f64],
    share: f64,
    tail: f64,
) -> Option<(f64, f64, Option<f64>)> {
    let count = unknown + sorted.len();
    let at = |rank: usize| {
        sorted
            .get(rank.min(count).checked_sub(unknown + 1)?)
            .copied()
    };
    let (low, high) = ranks(count, share, tail);
    let value = at((share * count as f64).ceil() as usize)?;
    Some((value, low.map_or(Some(0.0), at)?, high.and_then(at)))
}

/// The ranks of the values between which a quantile of the distribution is, but for the probability `tail` on each side,
/// from the binomial distribution of the number of values above it. `None` where no value bounds it.
pub fn ranks(count: usize, share: f64, tail: f64) -> (Option<usize>, Option<usize>) {
    let above = 1.0 - share;
    let mean = count as f64 * above;
    // Where the normal distribution is as good.
    if mean > 100.0 {
        let half = student_t_quantile(1.0 - tail, count as f64) * (mean * share).sqrt();
        let rank = |above: f64| (count as f64 - above).ceil().clamp(1.0, count as f64) as usize;
        return (Some(rank(mean + half)), Some(rank(mean - half)));
    }
    let mut probability = libm::pow(share, count as f64);
    let mut up_to = 0.0;
    let (mut low, mut high) = (None, None);
    for number in 0..=count {
        // At least so many values are above the quantile.
        if 1.0 - up_to <= tail {
            low = Some(count + 1 - number);
            break;
        }
        up_to += probability;
        if up_to <= tail {
            high = Some(count - number);
        }
        probability *= (count - number) as f64 / (number + 1) as f64 * above / share;
    }
    (low, high)
}
