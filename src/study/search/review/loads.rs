//! Whether the objectives hold at today's load, at the peak and after growth, in each case of a loss or a deployment.

use super::planner::Planner;
use super::setup::Setup;
use super::timeline::BusiestMonth;
use super::{Case, Cell, DeploymentCause, Level, LoadRow, Plan, Review, ReviewPlan};
use crate::catalogue::{self, DEPLOYMENTS, Kind, Stage, catalogue, yaml};
use diagnosis::explain_and_diagnose;
use record::error::StudyError;
use record::{Verdict, edge};
use sorted::{Order, Ordered};

use crate::size::{Rigor, Survive, Tested};
use clock::Duration;
use itertools::Itertools;
use model::{Model, Set, is_stateful};
use std::cmp::Reverse;
use trials::load::Load;
use trials::quantity::significant;

/// The mean load has a row of its own below this share of the peak.
const LOWER: f64 = 0.9;
/// The most replications of a case after a loss or in a deployment, and with everything up.
const USUAL_REPLICATIONS: u32 = 8;
const MAX_REPLICATIONS: u32 = 64;

/// The loads of the table, as multiples of the peak.
pub(super) fn levels(setup: &Setup<'_>, plan: &ReviewPlan) -> Vec<(Level, f64)> {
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
    // The deck has the busiest month instead, so only the full study needs the horizon.
    let horizon = plan.demand().pop().filter(|factor| {
        (*factor != 1.0 || !plan.forecast.workloads.is_empty())
            && !(plan.skips_risks && plan.is_dated())
    });
    levels.extend(horizon.map(|factor| {
        (
            if plan.is_dated() {
                Level::Grown
            } else {
                Level::More
            },
            factor,
        )
    }));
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
    level: (Level, f64),
    changes: &[Set],
) -> Result<LoadRow, StudyError> {
    row_of(setup, level, changes, |case| {
        case != Case::Deployment || !setup.skips_risks
    })
}

/// The SLOs in the month of the highest demand. Rows that the `record` or the `plan` has are not run again.
pub(super) fn busiest(
    planner: &Planner<'_>,
    months: usize,
    record: &Review,
    plan: &Plan,
) -> Result<BusiestMonth, StudyError> {
    let month = planner.busiest(months);
    let (load, system) = (planner.demand[month], planner.system(month));
    let is_horizon =
        load == planner.horizon() && system == planner.system(planner.demand.len() - 1);
    let row = |known: Option<&LoadRow>, changes: &[Set]| match known.filter(|_| is_horizon) {
        Some(known) => Ok(known.clone()),
        None => row_of(load.setup, (Level::Grown, load.factor), changes, |case| {
            case != Case::Deployment
        }),
    };
    Ok(BusiestMonth {
        month,
        today: (!load.le(&planner.today()))
            .then(|| {
                row(
                    record
                        .loads
                        .last()
                        .filter(|row| matches!(row.level, Level::Grown | Level::More)),
                    &[],
                )
            })
            .transpose()?,
        planned: (!system.is_empty())
            .then(|| row(plan.check.as_ref(), &system))
            .transpose()?,
    })
}

fn row_of(
    setup: &Setup<'_>,
    (level, factor): (Level, f64),
    changes: &[Set],
    is_wanted: impl Fn(Case) -> bool,
) -> Result<LoadRow, StudyError> {
    let sets = setup.at(factor, changes);
    let model = setup.valid(&sets)?;
    let mut cells = Vec::new();
    // A system that survives a larger loss seldom fails on a part of it, so only the hardest part is tried.
    let mut survives_more = false;
    for case in cases(&model, setup.survive)
        .into_iter()
        .rev()
        .filter(|case| is_wanted(*case))
    {
        let deployed =
            (case == Case::Deployment).then(|| setup.model(&deploying(setup, factor, changes)));
        let model = match &deployed {
            Some(Some(deployed)) if !deployed.deployments.is_empty() => deployed,
            Some(_) => continue,
            None => &model,
        };
        let survive = case.loss();
        // The verdict of the review rests on this case. Long runs would only add calm time to a loss or a deployment.
        let decides = case == Case::AllUp && factor == 1.0 && changes.is_empty();
        let (rigor, replications) = if decides {
            (Rigor::Long, MAX_REPLICATIONS)
        } else {
            (Rigor::Thorough, USUAL_REPLICATIONS)
        };
        let bench = |when| setup.for_verdicts(when).with(&setup.steady);
        let mut tester = setup.tester(bench, survive, replications);
        if survives_more && survive != setup.survive {
            tester.max_losses = 1;
        }
        let mut tested = tester.test_model(model.clone(), rigor, &setup.demand.instances)?;
        // A miss is a finding, so it must not be one of chance.
        if !decides && !tested.trial.holds && tested.trial.verdict == Verdict::Unclear {
            tester.max_replications = MAX_REPLICATIONS;
            tested = tester.test_model(model.clone(), rigor, &setup.demand.instances)?;
        }
        survives_more = survive.is_some() && tested.trial.holds;
        cells.insert(0, Cell::of(case, tested));
    }
    // The case with everything up comes first, so that its harm is not put down to a loss.
    for cell in cells.iter().filter(|cell| cell.case != Case::Deployment) {
        if setup.examine_harm(&cell.trial, &model)? && cell.case != Case::AllUp {
            return row_of(setup, (level, factor), changes, is_wanted);
        }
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
    // Over a period, what has not ended halfway through the rest of the run would count as lasting.
    let longest = restarts
        .iter()
        .filter_map(|restart| restart.passes)
        .max()
        .filter(|_| setup.model.slo.period.is_some());
    let lasting =
        setup.lasting(setup.seconds(factor) + 2.0 * longest.map_or(0.0, Duration::as_secs_f64));
    [
        changes,
        &lasting,
        &setup.loaded(factor, changes),
        &[deployments],
    ]
    .concat()
}

/// The root causes of what goes wrong in such a run at the peak, one for each service.
pub(super) fn deployment_causes(setup: &Setup<'_>) -> Result<Vec<DeploymentCause>, StudyError> {
    let run = setup
        .bench
        .record(&setup.valid(&deploying(setup, 1.0, &[]))?, Some(1))?;
    let incidents = explain_and_diagnose(&run).1.incidents.into_iter();
    let worst_first =
        incidents.ordered_by_key(|incident| Reverse((incident.misses_slo, incident.affected)));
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

    /// The kind of place that is lost in it.
    pub(super) fn loss(self) -> Option<Survive> {
        match self {
            Self::Instance => Some(Survive::Instance),
            Self::Node => Some(Survive::Node),
            Self::Zone => Some(Survive::Zone),
            Self::AllUp | Self::Deployment => None,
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
            .order_by_key(|slo| (slo.value.mean.is_none(), slo.verdict != Verdict::Missed));
        Self {
            case,
            margin,
            trial,
        }
    }
}
