//! Computes the curve of the tested loads, the point where the margin crosses zero, and the knee.

use super::CapacityPlan;
use super::crossing::balance;
use super::record::{Bounded, Latencies, LoadRecord, ObjectiveAtLoad};
use super::runner::{LoadRunner, MeasuredLoad};
use crate::rounded;
use itertools::Itertools;
use measure::figures::times::Statistic;
use measure::key::{Figure, Kind};
use measure::objectives::{Judgement, Objective, Verdict, WORST};
use record::Estimate;
use record::error::StudyError;
use record::replication::summary;
use record::unit::Unit;

/// A mean latency is precise enough for the curve if the width of its interval is below this share of it.
const NARROW: f64 = 0.1;
/// A verdict contradicts the search if the probability that it is wrong is below this.
const CONTRADICTS: f64 = 0.0005;

/// Measures loads at even steps up to `far`, where the search has tested none. A quarter of the replications
/// often suffices; further ones are only run where the noise is stronger.
pub(super) fn draw<'a>(
    runner: &LoadRunner<'a>,
    plan: &CapacityPlan,
    far: f64,
    tested: &mut Vec<MeasuredLoad<'a>>,
) -> Result<(), StudyError> {
    let (step, first) = (far / f64::from(plan.points.max(1)), tested.len());
    for load in (1..=plan.points).map(|n| rounded(step * f64::from(n))) {
        let is_near = |point: &MeasuredLoad| (point.load - load).abs() < step / 2.0;
        if load > 0.0 && !tested[..first].iter().any(is_near) {
            tested.push(runner.prepare(load)?);
        }
    }
    for eighths in [2, 3, 4, 6, 8] {
        let count = plan.replications.saturating_mul(eighths).div_ceil(8).max(2);
        let is_open = |point: &&mut MeasuredLoad| !is_known(point, runner);
        let open = tested[first..].iter_mut().filter(is_open);
        runner.run(&mut Vec::from_iter(open.map(|point| (point, count))))?;
    }
    Ok(())
}

/// Whether a load clearly misses the objectives, or clearly meets them with a latency that is precise enough.
fn is_known(point: &MeasuredLoad, runner: &LoadRunner<'_>) -> bool {
    let key = Kind::Workload.key(runner.load.name(), Figure::Latency(Statistic::Mean));
    let variant = &point.outcome.variant;
    let latency = variant.keyed().position(key).is_none_or(|at| {
        let values = summary(&variant.runs, at);
        let both = values.half_width(0.95).zip(values.mean());
        both.is_some_and(|(half, mean)| 2.0 * half <= NARROW * mean)
    });
    let verdict = point.outcome.judgement.verdict;
    verdict == Verdict::Missed || verdict == Verdict::Met && latency
}

/// A warning if a higher load meets what a lower one misses.
pub(super) fn non_monotonic(tested: &[MeasuredLoad], runner: &LoadRunner<'_>) -> Option<String> {
    let of = |wanted: Verdict| {
        let sure = move |point: &&MeasuredLoad| {
            if point.searched {
                point.outcome.judgement.verdict == wanted
            } else {
                runner.judge(point, CONTRADICTS).verdict == wanted
            }
        };
        tested.iter().filter(sure).map(|point| point.load)
    };
    let missed = of(Verdict::Missed).reduce(f64::min)?;
    let met = of(Verdict::Met).reduce(f64::max)?;
    (met > missed).then(|| {
        format!(
            "{missed}/s misses the SLOs and {met}/s meets them: the reported capacity is one of several boundaries"
        )
    })
}

/// Why the load with the most replications between these two could not be judged.
pub(super) fn doubt(
    tested: &[MeasuredLoad],
    low: Option<f64>,
    high: Option<f64>,
) -> Option<String> {
    let between = low.unwrap_or(0.0)..high.unwrap_or(f64::INFINITY);
    let open = tested.iter().filter(|point| {
        point.searched
            && point.outcome.judgement.verdict == Verdict::Unclear
            && between.contains(&point.load)
    });
    let point = open.min_by_key(|point| std::cmp::Reverse(point.outcome.variant.runs.len()))?;
    let (load, mut each) = (
        point.load,
        point.outcome.judgement.each.iter().map(|it| &it.one),
    );
    let (metric, doubt) =
        each.find_map(|one| Some((one.objective.metric(), one.doubt.as_ref()?)))?;
    Some(format!("at {load}/s, `{metric}` is unclear: {doubt}"))
}

/// The objectives that the load which meets all others has too few requests to judge.
pub(super) fn left_out(tested: &[MeasuredLoad], low: Option<f64>) -> Vec<String> {
    let met = tested.iter().filter(|point| Some(point.load) == low);
    let each = met.flat_map(|point| &point.outcome.judgement.each);
    let unclear = each.filter(|it| it.one.verdict == Verdict::Unclear);
    let warning = |metric| format!("`{metric}` has too few requests to be judged, and is left out");
    unclear
        .map(|it| warning(it.one.objective.metric()))
        .collect()
}

/// Where the margin of the worst objective crosses zero between two tested loads: on the straight line between
/// the last load above zero and the next one below.
pub(super) fn crossing(tested: &[MeasuredLoad], low: f64, high: f64) -> f64 {
    let margins = tested
        .iter()
        .map(|it| (it.load, it.outcome.judgement.margin()));
    let inside = margins.filter(|(load, _)| (low..=high).contains(load));
    let pairs = inside.tuple_windows();
    match pairs.filter(|(a, b)| a.1 >= 0.0 && b.1 < 0.0).last() {
        Some(((a, above), (b, below))) if below > WORST => {
            a + (b - a) * balance(above) / (balance(above) - balance(below))
        }
        // Nothing was answered at the higher load, so nothing can be interpolated.
        Some(((a, _), (b, _))) => f64::midpoint(a, b),
        None => f64::midpoint(low, high),
    }
}

/// The objectives that are missed in a judgement, the worst first.
pub(super) fn missed_objectives(judgement: &Judgement) -> Vec<Objective> {
    let missed = judgement.only(|it| it.margin < 0.0).shown();
    missed.into_iter().map(|one| one.objective).collect()
}

/// The record of one load.
pub(super) fn recorded(tested: &MeasuredLoad, runner: &LoadRunner<'_>) -> LoadRecord {
    let (variant, judgement) = (&tested.outcome.variant, &tested.outcome.judgement);
    let (workload, metrics, sample) = (runner.load.name(), variant.keyed(), variant.sample());
    let of = |figure| match metrics.position(Kind::Workload.key(workload, figure)) {
        Some(at) => sample.record(at).estimate(),
        None => Estimate::default(),
    };
    let measured = judgement.each.iter().map(|judged| ObjectiveAtLoad {
        value: judged.one.value,
        verdict: judged.one.verdict,
    });
    LoadRecord {
        load: tested.load,
        replications: tested.outcome.replications(),
        searched: tested.searched,
        verdict: judgement.verdict,
        cut: variant.cut(),
        throughput: Estimate::of(&runner.throughput(variant), Unit::PerSecond),
        availability: of(Figure::Availability),
        degraded: of(Figure::Degraded),
        latency_ms: Latencies {
            mean: of(Figure::Latency(Statistic::Mean)),
            p50: of(Figure::Latency(Statistic::P50)),
            p99: of(Figure::Latency(Statistic::P99)),
        },
        objectives: measured.collect(),
    }
}

/// The load with the most throughput for its latency (L. Kleinrock, "Power and deterministic rules of
/// thumb for probabilistic problems in computer communications", ICC 1979: power, throughput over mean
/// delay, is highest at the knee, where a ray from the origin touches the curve). It lies between the
/// loads on both sides of the best one; `None` where the best is the lowest or the highest that was
/// tried.
pub(super) fn knee(loads: &[LoadRecord]) -> Option<Bounded> {
    let power = |point: &LoadRecord| Some(point.throughput.mean? / point.latency_ms.mean.mean?);
    let powers = loads
        .iter()
        .filter_map(|it| Some((it.load, power(it).filter(|p| p.is_finite())?)));
    let (loads, powers): (Vec<f64>, Vec<f64>) = powers.unzip();
    let best = powers.into_iter().position_max_by(f64::total_cmp)?;
    Some(Bounded {
        value: loads[best],
        low: loads[best.checked_sub(1)?],
        high: *loads.get(best + 1)?,
    })
}
