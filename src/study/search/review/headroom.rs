//! How far the load can grow: the capacity, and the order in which resources fill.

use super::harms::{When, only_missed_harms};
use super::setup::Setup;
use super::{Case, Fill, Headroom, LoadRow, ReviewPlan};
use crate::assumptions::{Assumed, Ranges};
use crate::bottleneck::{is_consumer, resources};
use crate::capacity::question::CapacityQuestion;
use crate::capacity::{Bottleneck, Capacity, CapacityPlan, Limit, LoadRecord, Resource};
use crate::size::Demand;
use itertools::Itertools;
use model::{Model, is_stateful};
use record::Verdict;
use record::error::StudyError;
use sorted::Order;
use trials::effort::{Depth, Effort};
use trials::peak::{scaled_out, scaling};
use trials::quantity::significant;

/// The width of the interval of a capacity, as a share of it.
const WITHIN: f64 = 0.08;
/// The most replications of a load at the usual effort, and at a low one.
const MAX_REPLICATIONS: u32 = 32;
const MAX_REPLICATIONS_AT_LOW_EFFORT: u32 = 8;
/// The further loads of its curve.
const POINTS: u32 = 6;
/// Resources are measured at no more than this share of the capacity: beyond it, callers fill by waiting for others.
const CALM: f64 = 0.7;
/// A resource is left out if it lasts for this many times the peak.
const AMPLE: f64 = 100.0;
/// Runs are made as long as suits this multiple of the peak, at most.
const FURTHEST: f64 = 16.0;

/// The headroom of the model at its peak, whose SLOs were tested at the loads of these `rows`; what the peak keeps busy; and
/// what the capacity owes to assumed values.
pub(super) fn headroom(
    setup: &Setup<'_>,
    rows: &[LoadRow],
    peak: f64,
    review: &ReviewPlan,
    warnings: &mut Vec<String>,
) -> Result<(Headroom, Demand, Option<Ranges>), StudyError> {
    let (mut fills, mut usage) = fills(setup, peak, 1.0)?;
    let likely = fills
        .first()
        .map_or(FURTHEST, |first| CALM * first.full_at / peak);
    let mut timed = setup.timed(likely.clamp(1.0 / FURTHEST, FURTHEST));
    timed.extend(setup.scaled(likely.max(1.0), &[]));
    let most = Depth::BROAD.affordable(
        (setup.effort * f64::from(MAX_REPLICATIONS)) as u32,
        setup.events_at(likely.min(FURTHEST)),
    );
    let (bench, sets) = (&setup.bench, setup.sets(&timed));
    let question = CapacityQuestion {
        model: &scaled_out(setup.valid(&timed)?),
        plan: &CapacityPlan {
            workload: None,
            without: Vec::new(),
            seed: None,
            replications: 4,
            most: most.clamp(MAX_REPLICATIONS_AT_LOW_EFFORT, MAX_REPLICATIONS),
            within: WITHIN,
            points: POINTS,
        },
        bench: setup.allowing_harm(When::Always).without_file(),
        is_steady: true,
        held: None,
        derived: None,
    };
    let mut capacity = question.search()?;
    // The capacities after a loss or a change, with which this one is compared, are estimates, too.
    let case = &mut capacity.cases[0];
    case.capacity = case.estimate;
    if let Some((headroom, estimate)) = case.headroom.as_mut().zip(case.estimate) {
        headroom.value = estimate / capacity.own_load;
    }
    bench.progress.go_on()?;
    warnings.extend(missed_below(&capacity, rows, &setup.model));

    question.relieve(&mut capacity, bench.template, &sets)?;

    bench.count(0, capacity.violations);
    let limit = limit(&capacity);
    if let Some(factor) = limit.map(|limit| CALM * limit / peak)
        && factor < 1.0
    {
        (fills, usage) = self::fills(setup, peak, factor)?;
    }
    let by_law = fills.iter().find(|fill| fill.used.queue.is_none());
    let case = &mut capacity.cases[0];
    if let Some((found, fill)) = case.capacity.zip(by_law)
        && let Some(load) = setup.sustainable(found, fill.full_at, &[], None)?
    {
        (case.capacity, case.estimate) = (Some(load), Some(load));
        case.low = case.low.map(|low| low.min(load));
    }
    let limit = self::limit(&capacity);
    if let Some((found, limit)) = capacity.cases[0].bottleneck.as_mut().zip(limit) {
        look_behind_pool(found, &fills, limit);
    }
    let bottleneck = capacity.cases[0].bottleneck.as_ref();
    fills.order_by_key(|fill| !bottleneck.is_some_and(|found| is_same_resource(&fill.used, found)));
    // The busiest partition of a short run, and the depth of a queue, need not grow in proportion.
    let is_refuted = |fill: &mut Fill| {
        fill.used.queue.is_some()
            && Some(fill.full_at) < limit
            && !bottleneck.is_some_and(|found| is_same_resource(&fill.used, found))
    };
    for queue in fills
        .extract_if(.., is_refuted)
        .filter_map(|fill| fill.used.queue)
    {
        warnings.push(format!("queue `{queue}` looks nearly full, but kept up in these short runs; `capacity` tests it for longer"));
    }
    let months = |load: f64| review.months_until(load / peak);
    for fill in &mut fills {
        fill.months = months(fill.full_at);
    }
    let assumed = (!review.as_assumed).then(|| Assumed::new(bench.template, &sets, setup.own));
    let ranges = assumed.and_then(|assumed| question.ranges(&assumed, &capacity));
    let headroom = Headroom {
        capacity,
        months: limit.and_then(months),
        fills,
        after_loss: Vec::new(),
    };
    Ok((headroom, usage, ranges))
}

/// A pool that has ample room at the capacity only fills because its holders wait for what is nearly full then.
fn look_behind_pool(found: &mut Bottleneck, fills: &[Fill], capacity: f64) {
    let share = |fill: &Fill| capacity / fill.full_at;
    let has_room =
        (fills.iter()).any(|fill| is_same_resource(&fill.used, found) && share(fill) < 1.0 - CALM);
    let cause = (fills.iter()).find(|fill| fill.used.queue.is_none() && share(fill) > CALM);
    if let Some(cause) = cause.filter(|_| found.pool.is_some() && has_room) {
        *found = Bottleneck {
            busy: share(cause),
            relief: found.relief.take(),
            ..cause.used.clone()
        };
    }
}

/// The workers and the cores of a service are one resource.
pub(super) fn is_same_resource(a: &Bottleneck, b: &Bottleneck) -> bool {
    let limit = |of: &Bottleneck| of.limit.filter(|limit| *limit != Limit::Bursts);
    let [own, other] = [a, b].map(|of| {
        (
            &of.call,
            &of.pool,
            &of.queue,
            of.transaction
                .as_ref()
                .filter(|_| of.resource == Resource::Locks),
            of.node.is_some(),
            limit(of),
        )
    });
    own == other && (a.service == b.service || a.node.is_some())
}

/// The capacity. If none was found, the highest load that meets the SLOs on average; `None` if no load does.
pub(super) fn limit(found: &Capacity) -> Option<f64> {
    let case = found.cases.first()?;
    let meets = |point: &&LoadRecord| {
        let mut each = found.objectives.iter().zip(&point.objectives);
        point.verdict != Verdict::Missed
            && case.high.is_none_or(|high| point.load < high)
            && each.all(|(slo, at)| {
                at.verdict == Verdict::Met || at.value.mean.is_none_or(|mean| slo.is_met_by(mean))
            })
    };
    case.capacity
        .or_else(|| Some(case.loads.iter().rfind(meets)?.load))
}

/// Why a row clearly misses the SLOs at a load that has met them in the search.
fn missed_below(capacity: &Capacity, rows: &[LoadRow], model: &Model) -> Option<String> {
    let missed = rows
        .iter()
        .find(|row| row.cells[0].trial.verdict == Verdict::Missed)
        .filter(|row| only_missed_harms(&row.cells[0].trial).is_empty())?;
    let [load, met] = [missed.load?, capacity.cases[0].low?].map(|load| significant(load, 3));
    let names = scaling(model).join("`, `");
    let why = if missed.cells[0].trial.longer_s.is_some() || names.is_empty() {
        "in short runs only, so the system may collapse at random; `stability` finds the load that is safe".to_owned()
    } else {
        format!(
            "only with `{names}` at `autoscale.max`; raise `autoscale.min`, or lower the autoscaler's target"
        )
    };
    (load < met)
        .then(|| format!("the SLOs are missed at {load} req/s; {met} req/s meet them {why}"))
}

/// The capacities and the table have runs of their own. If a verdict contradicts a capacity, this says so.
pub(super) fn contradiction(
    headroom: &Headroom,
    rows: &[LoadRow],
    model: &Model,
) -> Option<String> {
    let mut cells = rows
        .iter()
        .flat_map(|row| row.cells.iter().map(|cell| (row.load, cell)));
    cells.find_map(|(load, cell)| {
  let (capacity, case) = match cell.case {
    Case::AllUp => (headroom.limit().filter(|_| !headroom.is_open())?, "everything up".to_owned()),
    case => (headroom.after_loss.iter().find(|loss| loss.case == case)?.capacity, format!("one {} lost", case.name())),
  };
  // Autoscalers that are below their maximum explain a miss, and so does a harm that the capacity allows.
  let is_explained = !cell.trial.holds && scaling(model).next().is_some() || !only_missed_harms(&cell.trial).is_empty();
  let verdict = if cell.trial.holds { "meet" } else { "miss" };
  let [rate, limit] = [load?, capacity].map(|rate| significant(rate, 3));
  (cell.trial.holds != (load? <= capacity) && !is_explained).then(|| format!("with {case}, {rate} req/s {verdict} the SLOs, but other runs gave a capacity of {limit} req/s; a higher `--effort` may settle that"))
})
}

/// Measures all resources at a multiple of the peak. Each fills in proportion to the load (the utilization law).
fn fills(setup: &Setup<'_>, peak: f64, factor: f64) -> Result<(Vec<Fill>, Demand), StudyError> {
    let model = setup.scaled_out(factor, &[])?;
    let variant = setup.runs(model, Effort::exactly(4))?;
    let all = resources(&variant).into_iter();
    let fills = all.filter(|it| it.busy * AMPLE > factor).map(|used| Fill {
        full_at: factor * peak / used.busy,
        months: None,
        instances: variant
            .model
            .services
            .iter()
            .find(|service| service.name == used.service)
            .map(|service| service.instances),
        fixed: fixed(&variant.model, &used),
        used: Bottleneck {
            busy: used.busy / factor,
            ..used
        },
    });
    let mut fills = Vec::from_iter(fills);
    fills.order_by(|a, b| a.full_at.total_cmp(&b.full_at));
    Ok((fills, Demand::of(&variant).times(1.0 / factor)))
}

/// Why more instances do not add to a resource.
fn fixed(model: &Model, used: &Bottleneck) -> Option<String> {
    let at = model
        .services
        .iter()
        .position(|it| it.name == used.service)?;
    let why = match used.resource {
        _ if used.node.is_some() => "instances share them, so only more or larger nodes help",
        _ if used.limit == Some(Limit::Contention) && model.services[at].instances == 1 => {
            "requests slow each other down"
        }
        Resource::Locks => "transactions wait for the same keys",
        Resource::Partition if used.share.is_some() => "one partition gets most messages",
        Resource::Partition => "a partition has one consumer at a time",
        _ if model.is_external(at) => "it is external",
        _ if model.services[at].has_leader() => "all writes go through one leader",
        _ if is_stateful(model, at) == Some(true) => "it holds data, so it needs a larger machine",
        // Further consumers take over some of the partitions.
        _ if used.busy_of_all.is_some() && !is_consumer(model, &used.service) => {
            "one instance gets more than the others"
        }
        _ => return None,
    };
    Some(why.to_owned())
}
