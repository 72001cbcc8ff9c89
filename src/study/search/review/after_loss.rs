//! What a loss leaves: the capacity without an instance or a zone, and the services that have only one instance to lose.

use super::setup::Setup;
use super::supply::Usage;
use super::{Case, Dependency, Growth, Headroom, LoadRow, Trouble};
use crate::StudyError;
use crate::record::Verdict;
use crate::search::capacity::estimate;
use crate::search::catalogue::Survive;
use crate::search::losses::unaware;
use crate::trials::conditions::Lost;
use crate::trials::loss::Loss;
use crate::trials::peak::scaled_out;
use model::{Model, Set};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// A single instance is a point of failure if this share of a workload's requests fails without it.
const FAILED_SHARE: f64 = 0.01;

/// The capacity while an instance or a zone is down.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct CapacityAfterLoss {
    /// The kind of loss.
    pub case: Case,
    /// What is lost, such as `instance:db-1` or `zone:a`.
    pub without: String,
    /// The highest load that meets the SLOs on average; 0 if no load does.
    pub capacity: f64,
    /// The months until the growth reaches it.
    pub months: Option<f64>,
    /// If no load meets the SLOs: the services whose callers still send to instances that are down.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unaware: Vec<String>,
}

/// The capacity after the worst loss of an instance, and of a zone. If an instance cannot be lost at any load, that of the
/// busiest service with several instances is added: it tells when these become too few.
pub(super) fn capacities(
    setup: &Setup<'_>,
    rows: &[LoadRow],
    headroom: &Headroom,
    growth: Option<Growth>,
) -> Result<Vec<CapacityAfterLoss>, StudyError> {
    let Some(limit) = headroom.limit() else {
        return Ok(Vec::new());
    };
    let peak = headroom.capacity.own_load;
    let busiest = busiest_instance(&setup.model, |service| headroom.utilization(service));
    let usage = Usage::of(setup, headroom);
    let mut found = Vec::<CapacityAfterLoss>::new();
    let node = setup.survive.filter(|place| *place == Survive::Node);
    for place in [Some(Survive::Instance), node, Some(Survive::Zone)]
        .into_iter()
        .flatten()
    {
        let case = Case::of(place);
        let expected = usage
            .capacity(&scaled_out(setup.model.clone()), Some(place))
            .min(limit);
        let cells = rows.iter().filter_map(|row| row.load.zip(row.cell(case)));
        let cells = Vec::from_iter(cells);
        let missed = cells.iter().find(|(_, cell)| !cell.trial.holds);
        let met = cells.iter().take_while(|(_, cell)| cell.trial.holds);
        let low = met.last().map_or(0.0, |(load, _)| load.min(limit));
        let worst = missed.or(cells.last());
        let worst = worst.and_then(|(_, cell)| cell.trial.without.as_ref()?.parse::<Loss>().ok());
        let busiest = busiest.clone().filter(|_| case == Case::Instance);
        let busiest = busiest.map(|(loss, _)| loss);
        let mut add = |loss: &Loss, (capacity, unaware): (f64, Vec<String>)| {
            // A larger loss includes a smaller one, so only noise makes it leave more.
            let smaller = found
                .iter()
                .filter(|other| other.case != case && other.capacity > 0.0);
            let capacity = smaller.map(|other| other.capacity).fold(capacity, f64::min);
            found.push(CapacityAfterLoss {
                case,
                without: loss.to_string(),
                capacity,
                months: growth.map(|growth| growth.months_until(capacity / peak)),
                unaware,
            })
        };
        if let Some(((load, cell), loss)) = missed.zip(worst.as_ref()) {
            let (capacity, unaware) = if low == 0.0 && cell.trial.fails_at_any_load() {
                (0.0, cell.trial.unaware.clone())
            } else {
                capacity_without(setup, &[], loss, low..load.min(limit), expected)?
            };
            add(loss, (capacity, unaware));
            if capacity > 0.0 || cell.trial.lost.is_empty() {
                continue;
            }
        }
        let other = busiest.or(worst.filter(|_| missed.is_none()));
        if let Some(loss) = other.filter(|_| !headroom.is_open()) {
            add(
                &loss,
                capacity_without(setup, &[], &loss, low..limit, expected)?,
            );
        }
    }
    Ok(found)
}

/// The instance whose loss leaves the others of its service busiest, and their utilization then.
fn busiest_instance(model: &Model, utilization: impl Fn(&str) -> f64) -> Option<(Loss, f64)> {
    let services = model.services.iter().enumerate();
    let shared = services.filter(|(id, service)| {
        service.instances > 1 && !service.has_leader() && !model.is_external(*id)
    });
    let each = shared.map(|(_, service)| {
        let count = f64::from(service.max_instances());
        let loss = Loss::of("instance", format!("{}-1", service.name));
        (loss, utilization(&service.name) * count / (count - 1.0))
    });
    each.filter(|(_, busy)| *busy > 0.0)
        .max_by(|a, b| a.1.total_cmp(&b.1))
}

/// The capacity between a load that is `known` to meet the SLOs, or 0, and one that misses them. If there is none,
/// also the services whose lost instances are still called.
pub(super) fn capacity_without(
    setup: &Setup<'_>,
    changes: &[Set],
    loss: &Loss,
    known: Range<f64>,
    expected: f64,
) -> Result<(f64, Vec<String>), StudyError> {
    let peak = setup.peak.unwrap_or(1.0);
    let mut still_called = Vec::new();
    let judge_at = |load: f64| {
        let model = setup.valid(&setup.at(load / peak, changes))?;
        // An autoscaler may not run that instance at this load.
        let lost = |places| Lost::under_load(&model, places, false);
        let lost = lost(loss.clone()).or_else(|_| lost(loss.of_first_instances()))?;
        let (runs, judgement) = setup.on_average(lost.apply(model)?)?;
        still_called = unaware(&runs);
        Ok(judgement)
    };
    let capacity = estimate(expected, known, judge_at)?.value;
    still_called.retain(|_| capacity == 0.0);
    Ok((capacity, still_called))
}

/// The services of one instance without which requests fail, or the SLOs are missed at the `peak`.
pub(super) fn single_points(
    model: &Model,
    peak: Option<&LoadRow>,
    dependencies: &[Dependency],
) -> Vec<String> {
    let trial = |case| Some(&peak?.cell(case)?.trial);
    let holds = trial(Case::AllUp).is_some_and(|baseline| baseline.holds);
    let missed = trial(Case::Instance).filter(|loss| holds && loss.verdict == Verdict::Missed);
    let is_needed = |id: usize, name: &String| {
        let own = dependencies.iter().filter(|other| other.service == *name);
        let mut effects = own.flat_map(|dependency| &dependency.effects);
        model
            .workloads
            .iter()
            .any(|workload| workload.target.service == id)
            || missed.is_some_and(|loss| loss.lost.contains(name))
            || effects
                .any(|effect| effect.trouble == Trouble::Down && effect.failed >= FAILED_SHARE)
    };
    let services = model.services.iter().enumerate();
    let single = services.filter(|(id, service)| {
        service.instances == 1 && !model.is_external(*id) && is_needed(*id, &service.name)
    });
    single.map(|(_, service)| service.name.clone()).collect()
}
