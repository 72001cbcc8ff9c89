//! Whether the objectives hold at today's load, at the peak and after growth, in each case of a loss or a deployment.

use super::setup::Setup;
use super::{Case, Cell, DeploymentCause, Growth, Level, LoadRow};
use crate::StudyError;
use crate::measure::explain::explain_and_diagnose;
use crate::record::{Verdict, edge};
use crate::search::catalogue::{self, DEPLOYMENTS, Kind, Stage, catalogue, yaml};
use crate::search::rounded;
use crate::search::size::{Rigor, Survive, Tested};
use crate::trials::load::Load;
use crate::trials::quantity::significant;
use clock::Duration;
use itertools::Itertools;
use model::internal::is_stateful;
use model::{Model, Set};
use std::cmp::Reverse;

/// The months ahead that a review looks.
const MONTHS: f64 = 12.0;
/// Without a growth, it looks at this multiple of the peak.
const MORE: f64 = 1.5;
/// The mean load has a row of its own below this share of the peak.
const LOWER: f64 = 0.9;
/// The most replications of a case; and of one without a loss that is still unclear, although its closest SLO is further
/// than this share from its target. Closer than that, further replications seldom decide.
const USUAL_REPLICATIONS: u32 = 16;
const MAX_REPLICATIONS: u32 = 64;
const DECIDABLE_MARGIN: f64 = 0.2;
/// With the recommendations, and for a large model at a load beyond the forecast, it is
/// enough to know whether the SLOs are met on average.
const REPLICATIONS_WITH_CHANGES: u32 = 4;
/// A large model loses only so many of its nodes, unless it is to survive that.
const MAX_NODES: usize = 4;

/// The loads of the table, as multiples of the peak.
pub(super) fn levels(setup: &Setup<'_>, growth: Option<Growth>) -> Vec<(Level, f64)> {
    let Some(peak) = setup.peak else {
        return vec![(Level::Today, 1.0)];
    };
    let mean = setup.model(&Stage::of(setup.own, catalogue::Level::Mean).calm);
    let mean = mean.and_then(|model| Load::of(&model, None).ok());
    let mean = mean.map_or(1.0, |load| load.own() / peak);
    let mut levels = if mean < LOWER {
        vec![(Level::Mean, mean), (Level::Peak, 1.0)]
    } else {
        vec![(Level::Today, 1.0)]
    };
    let grown = |growth: Growth| (Level::Grown, rounded(growth.after(MONTHS)));
    levels.push(growth.map_or((Level::More, MORE), grown));
    levels
}

/// The cases that differ in a model. Without nodes, each instance has its own.
fn cases(model: &Model, survive: Option<Survive>) -> Vec<Case> {
    let has_nodes =
        survive == Some(Survive::Node) || model.zones.iter().any(|zone| zone.nodes.is_some());
    let has_places = model.places().iter().flatten().any(Option::is_some);
    let cases = [
        Some(Case::AllUp),
        has_places.then_some(Case::Instance),
        has_nodes.then_some(Case::Node),
        (model.zones.len() > 1).then_some(Case::Zone),
        Some(Case::Deployment),
    ];
    cases.into_iter().flatten().collect()
}

/// Tests the model with these changes at a multiple of the peak.
pub(super) fn row(
    setup: &Setup<'_>,
    (level, factor): (Level, f64),
    changes: &[Set],
) -> Result<LoadRow, StudyError> {
    let sets = setup.at(factor, changes);
    let model = setup.valid(&sets)?;
    let mut cells = Vec::new();
    // A system that survives a larger loss seldom fails on a part of it, so a large one only tries the hardest part.
    let mut survives_more = false;
    for case in cases(&model, setup.survive).into_iter().rev() {
        let deployed =
            (case == Case::Deployment).then(|| setup.model(&deploying(setup, factor, changes)));
        let model = match &deployed {
            Some(Some(deployed)) if !deployed.deployments.is_empty() => deployed,
            Some(_) => continue,
            None => &model,
        };
        let survive = match case {
            Case::Instance => Some(Survive::Instance),
            Case::Node => Some(Survive::Node),
            Case::Zone => Some(Survive::Zone),
            Case::AllUp | Case::Deployment => None,
        };
        let test = |effort, replications| {
            let mut tester = setup.tester(&[], survive, replications);
            if setup.is_large && survive != setup.survive {
                tester.max_losses = match case {
                    _ if survives_more => 1,
                    Case::Node => MAX_NODES,
                    _ => usize::MAX,
                };
            }
            tester.test_model(model.clone(), effort, &setup.demand.instances)
        };
        let tested = match case {
            _ if !changes.is_empty() || setup.is_large && level == Level::More => {
                test(Rigor::Thorough, REPLICATIONS_WITH_CHANGES)?
            }
            // Long runs would only add calm time to a loss or a deployment.
            Case::AllUp if factor == 1.0 || level != Level::Mean && !setup.is_large => {
                test(Rigor::Long, MAX_REPLICATIONS)?
            }
            _ => match test(Rigor::Thorough, USUAL_REPLICATIONS)? {
                Tested { trial, margin, .. }
                    if survive.is_none()
                        && !setup.is_large
                        && trial.verdict == Verdict::Unclear
                        && margin.abs() > DECIDABLE_MARGIN =>
                {
                    test(Rigor::Thorough, MAX_REPLICATIONS)?
                }
                tested => tested,
            },
        };
        survives_more = survive.is_some() && tested.trial.holds;
        cells.insert(0, Cell::of(case, tested));
    }
    let load = setup.peak.map(|peak| significant(factor * peak, 4));
    Ok(LoadRow { level, load, cells })
}

/// A release of the applications does not restart their databases, unless the model says so.
pub(super) fn is_deployed(model: &Model, id: usize) -> bool {
    is_stateful(model, id) != Some(true) || model.deployments.iter().any(|own| own.service == id)
}

/// The changes of a run in which each such service is restarted once, one after the other.
pub(super) fn deploying(setup: &Setup<'_>, factor: f64, changes: &[Set]) -> Vec<Set> {
    let changed = setup.bench.loaded(changes);
    let is_restart = |kind, _| kind == Kind::Restart;
    let mut restarts = catalogue(changed.as_ref().unwrap_or(setup.own), &is_restart);
    restarts.retain(|restart| {
        restart
            .service
            .is_none_or(|id| is_deployed(&setup.own.model, id))
    });
    let gap = setup.seconds(factor) / (restarts.len() + 1) as f64;
    let each = restarts.iter().zip(0..).flat_map(|(restart, turn)| {
        let at = significant(setup.warmup_s + gap * (f64::from(turn) + 0.5), 4);
        restart.elements(DEPLOYMENTS, Duration::from_secs_f64(at), None)
    });
    let deployments = Set::new(DEPLOYMENTS, yaml(&each.collect()));
    // Deployments recur, so no error budget pays for them as for a single incident.
    let period = Vec::from_iter(
        setup
            .model
            .slo
            .period
            .map(|_| Set::new("slo.period", "null")),
    );
    [setup.at(factor, changes), vec![deployments], period].concat()
}

/// The root causes of what goes wrong in such a run at the peak, one for each service.
pub(super) fn deployment_causes(setup: &Setup<'_>) -> Result<Vec<DeploymentCause>, StudyError> {
    let run = setup
        .bench
        .record(&setup.valid(&deploying(setup, 1.0, &[]))?, Some(1))?;
    let incidents = explain_and_diagnose(&run).1.incidents.into_iter();
    let worst_first =
        incidents.sorted_by_key(|incident| Reverse((incident.misses_slo, incident.affected)));
    // A queue suffers from the release of its consumer.
    let deployed = |place: &str| {
        let queue = setup.model.queues.iter().find(|queue| queue.name == place);
        let consumer = queue.and_then(|queue| queue.consumers.first());
        consumer
            .map_or(place, |target| &setup.model.services[target.service].name)
            .to_owned()
    };
    let causes = worst_first
        .flat_map(|incident| incident.root_causes)
        .map(|factor| DeploymentCause {
            service: deployed(edge::callee(&factor.at)),
            cause: factor.words,
        });
    Ok(causes.unique_by(|cause| cause.service.clone()).collect())
}

impl Case {
    pub(super) fn of(loss: Survive) -> Self {
        match loss {
            Survive::Instance => Self::Instance,
            Survive::Node => Self::Node,
            Survive::Zone => Self::Zone,
        }
    }
}

impl Cell {
    pub(super) fn of(
        case: Case,
        Tested {
            mut trial, margin, ..
        }: Tested,
    ) -> Self {
        // If no request is answered, the availability says more than a latency without a value. A certain miss comes first.
        trial
            .objectives
            .sort_by_key(|slo| (slo.value.mean.is_none(), slo.verdict != Verdict::Missed));
        Self {
            case,
            margin,
            trial,
        }
    }
}
