//! How far the load can grow: the capacity, and the order in which resources fill.

use super::bench::{Bench, MAX_REPLICATIONS, scaled_out};
use super::{Fill, Growth, Headroom};
use crate::StudyError;
use crate::search::assumptions::{Assumed, Ranges};
use crate::search::capacity::{
    Bottleneck, Capacity, CapacityPlan, Resource, capacity, ranges, resources,
};
use model::{Loaded, Model, Set};

/// The width of the interval of a capacity, as a share of it.
const WITHIN: f64 = 0.08;
/// The further loads of its curve.
const POINTS: u32 = 6;
/// Resources are measured at no more than this share of the capacity: beyond it, callers fill by waiting for others.
const CALM: f64 = 0.7;
/// A resource is left out if it lasts for this many times the peak.
const AMPLE: f64 = 100.0;
/// Runs are made as long as suits this multiple of the peak, at most.
const FURTHEST: f64 = 16.0;

/// The headroom of the model at its peak.
pub(super) fn headroom(
    bench: &Bench<'_>,
    peak: f64,
    growth: Option<Growth>,
) -> Result<Headroom, StudyError> {
    let mut fills = fills(bench, peak, 1.0)?;
    let likely = fills.first().map_or(FURTHEST, |first| first.full_at / peak);
    let sets = conditions(bench, likely, &[]);
    let capacity = search(bench, &bench.valid(&sets)?, POINTS)?;
    let mut headroom = Headroom {
        capacity,
        months: None,
        fills: Vec::new(),
    };
    let limit = headroom.limit();
    if let Some(factor) = limit
        .map(|limit| CALM * limit / peak)
        .filter(|it| *it < 1.0)
    {
        fills = self::fills(bench, peak, factor)?;
    }
    let months = |load: f64| growth.map(|growth| growth.months_until(load / peak));
    fills
        .iter_mut()
        .for_each(|fill| fill.months = months(fill.full_at));
    (headroom.months, headroom.fills) = (limit.and_then(months), fills);
    Ok(headroom)
}

/// The capacity, or else the highest load that met the objectives; `None` if none did.
pub(super) fn limit(found: &Capacity) -> Option<f64> {
    let case = found.cases.first()?;
    case.capacity.or(case.low)
}

/// Tries the ranges of the assumed values on the capacity.
pub(super) fn over_assumptions(
    bench: &Bench<'_>,
    own: &Loaded,
    headroom: &Headroom,
) -> Option<Ranges> {
    let likely = headroom
        .limit()
        .map_or(1.0, |limit| limit / headroom.capacity.own_load);
    let sets = bench.sets(&conditions(bench, likely, &[]));
    let assumed = Assumed::new(bench.template, &sets, own);
    ranges(&assumed, &plan(0), &headroom.capacity, bench.progress)
}

/// The capacity with changes, which is likely to be this multiple of the peak; `None` if they are not valid.
pub(super) fn with(
    bench: &Bench<'_>,
    likely: f64,
    changes: &[Set],
) -> Result<Option<Capacity>, StudyError> {
    let model = bench.model(&conditions(bench, likely, changes));
    model.map(|model| search(bench, &model, 0)).transpose()
}

/// Autoscalers have had time to reach their maximum.
fn conditions(bench: &Bench<'_>, likely: f64, changes: &[Set]) -> Vec<Set> {
    let most = bench.model(changes).map(|model| scaled_out(&model));
    let timed = bench.timed(likely.clamp(1.0 / FURTHEST, FURTHEST));
    [changes, &timed, &most.unwrap_or_default()].concat()
}

fn plan(points: u32) -> CapacityPlan {
    CapacityPlan {
        workload: None,
        without: Vec::new(),
        seed: None,
        replications: 4,
        most: MAX_REPLICATIONS,
        within: WITHIN,
        points,
    }
}

fn search(bench: &Bench<'_>, model: &Model, points: u32) -> Result<Capacity, StudyError> {
    let found = capacity(model, &plan(points), bench.progress)?;
    bench.count(found.violations);
    bench.goes_on().map(|()| found)
}

/// Measures all resources at a multiple of the peak. Each fills in proportion to the load (the utilization law).
fn fills(bench: &Bench<'_>, peak: f64, factor: f64) -> Result<Vec<Fill>, StudyError> {
    let model = bench.valid(&[bench.at(factor, &[]), scaled_out(&bench.model)].concat())?;
    let variant = bench.run(model, 0..4)?;
    let all = resources(&variant.model, variant.metrics(), &variant.runs).into_iter();
    let fills = all.filter(|it| it.busy * AMPLE > factor).map(|used| Fill {
        full_at: factor * peak / used.busy,
        months: None,
        fixed: fixed(&variant.model, &used),
        used: Bottleneck {
            busy: used.busy / factor,
            ..used
        },
    });
    let mut fills = Vec::from_iter(fills);
    fills.sort_by(|a, b| a.full_at.total_cmp(&b.full_at));
    Ok(fills)
}

/// Why more instances do not add to a resource.
fn fixed(model: &Model, used: &Bottleneck) -> Option<String> {
    let at = model
        .services
        .iter()
        .position(|it| it.name == used.service)?;
    let why = match used.resource {
        Resource::Locks => "transactions wait for the same keys",
        Resource::Partition if used.share.is_some() => "one partition gets most messages",
        Resource::Partition => "a partition has one consumer at a time",
        _ if model.is_external(at) => "it is external",
        _ if model.services[at].has_leader() => "all writes go through one leader",
        _ if used.busy_of_all.is_some() => "one instance gets more than the others",
        _ => return None,
    };
    Some(why.to_owned())
}
