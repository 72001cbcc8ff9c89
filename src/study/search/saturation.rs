//! Objectives for a model without any: its capacity is where it saturates.
//!
//! They are taken from a run at a low load. In an M/M/1 queue every quantile of the latency is 20 times its lowest value
//! at a utilization of 95 %, and more servers come closer still. A system with timeouts fails instead of getting so slow.

use clock::Duration;
use itertools::Itertools;
use measure::figures::times::Statistic;
use measure::key::Figure;
use measure::objectives::objectives_of;
use measure::wanted::Wanted;
use model::{LatencyQuantile, Model, Set, Slo, WorkloadSlo};
use record::error::StudyError;
use trials::bench::Bench;
use trials::conditions::{Conditions, LoadLevel};
use trials::effort::Effort;
use trials::quantity::significant;
use trials::times::Times;

/// The low load is the model's own, divided by this; the run is as many times longer.
const CALM: f64 = 8.0;
/// How much availability may be lost, and how many times slower than the slowest workload any may become.
const LOST: f64 = 0.05;
const SLOWER: f64 = 20.0;
/// A backlog needs time to grow: the limit is at most this share of the run, as long as that is `MIN_SLOWER` times
/// the latency.
const OF_RUN: f64 = 1.0 / 15.0;
const MIN_SLOWER: f64 = 3.0;
/// A workload with a smaller share of the requests of the largest one has too few of them to be judged.
const RARE: f64 = 0.05;

/// What the result says of these objectives.
pub(crate) const NOTE: &str = "the model has no SLOs, so this is the load at which it saturates: requests fail 5 percentage points more often than at a low load, or take up to 20 times as long; set your own with \
                               `slo`";

/// What questions other than the capacity say of these objectives.
pub(crate) const JUDGED: &str = "the model has no SLOs, so it only has to keep up: requests may fail 5 percentage points more often than at a low load, and take up to 20 times as long; set your own with `slo`";

/// The objectives of the workloads that get answers at a low load; `None` if the model has its own.
pub(crate) fn derived(
    model: &Model,
    bench: &Bench<'_, impl Clone>,
) -> Result<Option<Slo>, StudyError> {
    if !objectives_of(model).is_empty() {
        return Ok(None);
    }
    let mut calm = model.clone();
    calm.faults.clear();
    let low = Conditions::default().at(LoadLevel::Factor(1.0 / CALM));
    let low = low.lasting(Times::of(model).longer(CALM));
    let bench = bench.apart().measuring(Wanted::USERS);
    let variant = bench.test_model(calm, &low, Effort::ONCE)?.variant;
    let figures = (model.workloads.iter().enumerate()).filter_map(|(at, workload)| {
        let of = |figure: Figure| variant.mean(figure.of(workload));
        let p95 = of(Figure::Latency(Statistic::P95))?;
        Some((at, of(Figure::Issued)?, of(Figure::Availability)?, p95))
    });
    let mut figures: Vec<(usize, f64, f64, f64)> = figures.collect();
    let most = figures.iter().map(|one| one.1).fold(0.0, f64::max);
    figures.retain(|one| one.1 >= RARE * most);
    if figures.is_empty() {
        return Err(StudyError::NoObjective);
    }
    let slowest = figures.iter().map(|one| one.3).fold(0.0, f64::max);
    let of_run = OF_RUN * model.run.duration.as_millis_f64();
    let limit = (SLOWER * slowest).min(of_run.max(MIN_SLOWER * slowest));
    // Requests that only publish may take no time, but an objective cannot be 0.
    let limit = if limit > 0.0 {
        significant(limit, 2)
    } else {
        1.0
    };
    let own = |(at, _, availability, _): (usize, f64, f64, f64)| {
        let slo = WorkloadSlo {
            availability: Some((100.0 * (availability - LOST)).round().max(1.0) / 100.0),
            degraded: None,
            latency: vec![(LatencyQuantile::P95, Duration::from_nanos_f64(limit * 1e6))],
        };
        (at, slo)
    };
    Ok(Some(Slo {
        workloads: figures.into_iter().map(own).collect(),
        ..Slo::default()
    }))
}

/// The derived objectives as a change of the model.
pub(crate) fn derived_set(model: &Model, bench: &Bench<'_>) -> Result<Option<Set>, StudyError> {
    let slo = derived(model, bench)?;
    Ok(slo.map(|slo| objectives(model, &slo)))
}

fn objectives(model: &Model, slo: &Slo) -> Set {
    let mut each = slo.workloads.iter().map(|(at, own)| {
        let percent = significant(100.0 * own.availability.unwrap_or(1.0), 4);
        let limit =
            |(quantile, limit): &(LatencyQuantile, _)| format!("{}: {limit}", quantile.name());
        let limits = own.latency.iter().map(limit).join(", ");
        let name = &model.workloads[*at].name;
        format!("{name}: {{availability: {percent}%, latency: {{{limits}}}}}")
    });
    Set::new("slo", format!("{{workloads: {{{}}}}}", each.join(", ")))
}
