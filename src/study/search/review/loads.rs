//! Whether the objectives hold at today's load, at the peak and after growth, in each case of a loss or a deployment.

use super::setup::Setup;
use super::{Case, Cell, Growth, Level, LoadRow};
use crate::StudyError;
use crate::record::Verdict;
use crate::search::catalogue::{self, DEPLOYMENTS, Kind, Stage, catalogue, yaml};
use crate::search::rounded;
use crate::search::size::{Effort, Survive};
use crate::trials::load::Load;
use crate::trials::quantity::significant;
use clock::Duration;
use model::{Model, Set};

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
/// With the recommendations, it is enough to know whether the SLOs are met on average.
const REPLICATIONS_WITH_CHANGES: u32 = 4;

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
fn cases(model: &Model) -> Vec<Case> {
    let has_nodes = model.zones.iter().any(|zone| zone.nodes.is_some());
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
    for case in cases(&model) {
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
            let tester = setup.tester(&[], survive, replications);
            let tested = tester.test_model(model.clone(), effort, &[]);
            tested.map(|tested| (tested.trial, tested.margin))
        };
        let (mut trial, margin) = match case {
            _ if !changes.is_empty() => test(Effort::Thorough, REPLICATIONS_WITH_CHANGES)?,
            // Long runs would only add calm time to a loss or a deployment.
            Case::AllUp if level != Level::Mean => test(Effort::Long, MAX_REPLICATIONS)?,
            _ => match test(Effort::Thorough, USUAL_REPLICATIONS)? {
                (trial, margin)
                    if survive.is_none()
                        && trial.verdict == Verdict::Unclear
                        && margin.abs() > DECIDABLE_MARGIN =>
                {
                    test(Effort::Thorough, MAX_REPLICATIONS)?
                }
                tested => tested,
            },
        };
        // If no request is answered, the availability says more than a latency without a value.
        trial.objectives.sort_by_key(|it| it.value.mean.is_none());
        cells.push(Cell {
            case,
            margin,
            trial,
        });
    }
    let load = setup.peak.map(|peak| significant(factor * peak, 4));
    Ok(LoadRow { level, load, cells })
}

/// The changes of a run in which each service is restarted once, one after the other.
pub(super) fn deploying(setup: &Setup<'_>, factor: f64, changes: &[Set]) -> Vec<Set> {
    let changed = setup.bench.loaded(changes);
    let is_restart = |kind, _| kind == Kind::Restart;
    let restarts = catalogue(changed.as_ref().unwrap_or(setup.own), &is_restart);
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
