//! What a loss leaves: the capacity without an instance, a node or a zone, and how long users suffer from it.

use super::setup::Setup;
use super::timeline::OutageAfterLoss;
use super::{Case, Cell, Headroom, LoadRow, ReviewPlan};
use crate::capacity::estimate;
use crate::losses::{moving, unaware};
use crate::size::{Demand, Survive};
use clock::{Duration, Instant};
use itertools::Itertools;
use measure::cascade::windows_before;
use measure::exhausted::SATURATED;
use measure::history::{History, all_recovered};
use model::{Model, Place, ServiceId, Set};
use record::error::StudyError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::follow::Following;
use trials::loss::Loss;
use trials::times::Times;

/// An outage is watched for at most so long, in windows of the second time.
const MAX_WATCHED: Duration = Duration::from_secs(20 * 60);
const WINDOW: Duration = Duration::from_secs(5);
/// The most losses of one kind whose outages are compared, the hardest first.
const MAX_OUTAGES: usize = 8;
/// If no load was too much with everything up, a loss gets a capacity only if the utilization law expects one below this multiple
/// of the highest load that was tried.
const BEYOND_OPEN_CAPACITY: f64 = 2.0;

/// The capacity while an instance or a zone is down.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct CapacityAfterLoss {
    /// The kind of loss.
    pub case: Case,
    /// What is lost, such as `instance:db-1` or `zone:a`.
    pub without: String,
    /// The highest load that meets the SLOs on average, with autoscalers at their maximum; 0 if no load does.
    pub capacity: f64,
    /// The months until the growth reaches it.
    pub months: Option<f64>,
    /// If no load meets the SLOs: the services whose callers still send to instances that are down.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unaware: Vec<String>,
}

/// The capacity after the worst loss of each kind. If a single instance cannot be lost at any load, that of the busiest service
/// with several instances is added: it tells when these become too few.
pub(super) fn capacities(
    setup: &Setup<'_>,
    peak: &LoadRow,
    (headroom, usage): (&Headroom, &Demand),
    plan: &ReviewPlan,
) -> Result<Vec<CapacityAfterLoss>, StudyError> {
    let (Some(limit), mut found) = (headroom.limit(), Vec::new()) else {
        return Ok(Vec::new());
    };
    let (model, own_load) = (
        setup.scaled_out(headroom.factor(), &[])?,
        headroom.capacity.own_load,
    );
    let node = setup.survive.filter(|place| *place == Survive::Node);
    for place in [Some(Survive::Instance), node, Some(Survive::Zone)]
        .into_iter()
        .flatten()
    {
        let case = Case::of(place);
        let Some(trial) = peak.cell(case).map(|cell| &cell.trial) else {
            continue;
        };
        let mut add = |without, (capacity, unaware): (f64, Vec<String>)| {
            found.push(CapacityAfterLoss {
                case,
                without,
                capacity,
                months: plan.months_until(capacity / own_load),
                unaware,
            })
        };
        let by_law = expected_capacity(setup, usage, &model, Some(place));
        let expected = by_law.min(limit);
        let fatal = trial
            .without
            .as_ref()
            .filter(|_| !trial.holds && trial.fails_at_any_load());
        let fatal = fatal
            .and_then(|loss| loss.parse::<Loss>().ok())
            .filter(|loss| loss.places(&model).is_ok());
        if let Some(loss) = fatal
            && let left @ (0.0, _) =
                capacity_without(setup, &[], Some(&loss), [expected.min(own_load), by_law])?
        {
            add(loss.to_string(), left);
            if place != Survive::Instance || trial.lost.is_empty() {
                continue;
            }
        }
        let has_limit = !headroom.is_open() || by_law < BEYOND_OPEN_CAPACITY * limit;
        if let Some(loss) = hardest(&model, place, usage, &[]).filter(|_| has_limit) {
            add(
                loss.to_string(),
                capacity_without(setup, &[], Some(&loss), [expected, by_law])?,
            );
        }
    }
    Ok(found)
}

/// Today's capacity after the loss that the plan is for.
pub(super) fn planned_for(loss: Option<Survive>, headroom: &Headroom) -> Option<f64> {
    let Some(case) = loss.map(Case::of) else {
        return headroom.limit();
    };
    let mut all = headroom.after_loss.iter();
    all.find(|loss| loss.case == case && loss.capacity > 0.0)
        .map(|loss| loss.capacity)
}

/// The load at which the fullest resource is saturated by the utilization law. A search for a capacity begins there.
pub(super) fn expected_capacity(
    setup: &Setup<'_>,
    usage: &Demand,
    model: &Model,
    loss: Option<Survive>,
) -> f64 {
    let shares = usage
        .busy
        .iter()
        .filter_map(|(supply, _)| usage.utilization(model, *supply, loss));
    setup.peak.unwrap_or(1.0)
        * shares
            .reduce(f64::max)
            .map_or(1.0, |share| SATURATED / share)
}

/// The loss that leaves the other instances of a service busiest. Single instances, primaries and the `spared` do not count.
pub(super) fn hardest(
    model: &Model,
    place: Survive,
    usage: &Demand,
    spared: &[ServiceId],
) -> Option<Loss> {
    let shares_work = |id: ServiceId| {
        model.services[id].instances > 1
            && !model.services[id].has_leader()
            && !spared.contains(&id)
    };
    let busy = Vec::from_iter(
        usage
            .instances
            .iter()
            .enumerate()
            .map(|(id, busy)| busy * f64::from(shares_work(id))),
    );
    let counts = |place| !matches!(place, Place::Instance(id, _) if !shares_work(id));
    place
        .losses(model, &busy)
        .into_iter()
        .find(|loss| loss.places(model).into_iter().flatten().all(counts))
}

/// The capacity under the conditions of `capacity --without`. If there is none, also the services whose lost instances are
/// still called. The search begins at `expected`; `by_law` is the [`expected_capacity`].
pub(super) fn capacity_without(
    setup: &Setup<'_>,
    changes: &[Set],
    loss: Option<&Loss>,
    [expected, by_law]: [f64; 2],
) -> Result<(f64, Vec<String>), StudyError> {
    let (peak, mut still_called) = (setup.peak.unwrap_or(1.0), Vec::new());
    let found = estimate(expected, |load| {
        let outcome = setup.near_capacity(load / peak, changes, loss)?;
        still_called = unaware(&outcome.variant);
        Ok(outcome.judgement)
    })?;
    let lower = setup.sustainable(found.value, by_law / SATURATED, changes, loss)?;
    let capacity = lower.unwrap_or(found.value);
    still_called.retain(|_| capacity == 0.0);
    Ok((capacity, still_called))
}

/// How long each loss hurts with which the SLOs are missed at the `peak`, if they are met with everything up.
pub(super) fn outages(
    setup: &Setup<'_>,
    peak: &LoadRow,
) -> Result<Vec<OutageAfterLoss>, StudyError> {
    let missed = peak
        .cells
        .iter()
        .filter(|cell| !cell.trial.holds && peak.holds(None));
    missed
        .filter_map(|cell| outage(setup, cell, &[]).transpose())
        .collect()
}

/// How long the worst loss of a cell's kind hurts at the peak; `None` if none does. The `spared` lose no single instance.
pub(super) fn outage(
    setup: &Setup<'_>,
    cell: &Cell,
    spared: &[ServiceId],
) -> Result<Option<OutageAfterLoss>, StudyError> {
    let Some(own) = cell
        .trial
        .without
        .as_ref()
        .and_then(|loss| loss.parse::<Loss>().ok())
    else {
        return Ok(None);
    };
    let model = setup.valid(&setup.at(1.0, &[]))?;
    let kind = cell.case.loss().into_iter();
    let others = kind.flat_map(|kind| kind.losses(&model, &setup.demand.instances));
    let is_spared = |place| matches!(place, Place::Instance(id, _) if spared.contains(&id));
    let losses = [own].into_iter().chain(others).unique_by(Loss::to_string);
    let mut worst: Option<OutageAfterLoss> = None;
    for loss in losses
        .filter(|loss| !loss.places(&model).into_iter().flatten().any(is_spared))
        .take(MAX_OUTAGES)
    {
        let length = |it: &Option<OutageAfterLoss>| {
            it.as_ref().map(|it| it.lasts_s.unwrap_or(f64::INFINITY))
        };
        let found = outage_of(setup, &model, (cell.case, &loss))?;
        if length(&found) > length(&worst) {
            worst = found;
        }
        if length(&worst) == Some(f64::INFINITY) {
            break;
        }
    }
    Ok(worst)
}

fn outage_of(
    setup: &Setup<'_>,
    model: &Model,
    (case, loss): (Case, &Loss),
) -> Result<Option<OutageAfterLoss>, StudyError> {
    let (lead_in, reaction) = (setup.stage.onset.max(WINDOW), setup.stage.length());
    let moved = moving(model, &loss.places(model)?)
        .unwrap_or_default()
        .min(MAX_WATCHED);
    let watched = moved
        .saturating_add(reaction)
        .saturating_add(setup.stage.awaited)
        .min(MAX_WATCHED);
    let (times, onset) = (
        Times::around_fault(lead_in, watched, Duration::ZERO),
        Instant::ZERO + lead_in,
    );
    let recovery = |run: History<'_>| {
        all_recovered(run.recoveries(&windows_before(onset, run.schedule), onset, None))
    };
    let is_over = |run: History<'_>| {
        run.end() > onset + reaction
            && recovery(run).is_some_and(|time| run.end() > onset + time + setup.stage.measured())
    };
    let following = Following {
        window: Some(WINDOW),
        is_over: Some(&is_over),
        ..Following::default()
    };
    let lasts = setup.bench.follow(
        loss.at(model, onset)?,
        &Conditions::default().lasting(times),
        Effort::ONCE,
        following,
        recovery,
    )?[0];
    // An SLO can be missed without any outage, as by a slow tail or degraded responses.
    Ok((lasts != Some(Duration::ZERO)).then(|| OutageAfterLoss {
        case,
        without: loss.to_string(),
        lasts_s: lasts.map(Duration::as_secs_f64),
        watched_s: watched.as_secs_f64(),
    }))
}
