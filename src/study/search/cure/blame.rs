//! Names the settings that decide an incident: those with whose other value its reruns end it.

use super::change::{Change, Id, Lever, Prior, Standing};
use super::found::Found;
use super::leads::Leads;
use super::screen::Screen;
use super::search::{Budget, Search};
use super::trade_offs::lost_or_degraded;
use super::trial::Entry;
use crate::overlap;
use diagnosis::content::diagnosis::{Diagnosis, FiredLimit, Incident, LimitRerun, Side, Symptom};
use itertools::Itertools;
use measure::objectives::Objective;
use measure::objectives::compliance::at_stake;
use model::{Loaded, Set};
use record::error::StudyError;
use record::limits::Origin;
use record::{RunRecord, edge};
use sorted::Order;
use std::cmp::Ordering;
use trials::baseline::Baseline;
use trials::bench::Bench;
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::incident::RunCost;
use trials::outcome::Outcome;
use trials::stress::of_slos;

/// A setting that does not meet the SLOs still decides if its other value leaves less than this share of the gap to the SLO.
const MAX_GAP_LEFT: f64 = 0.2;
/// The most settings for which the whole run is repeated, beside those in the table of fixes.
const MAX_REPEATED: usize = 3;
/// The events of the short runs that look for a setting, beyond those of a search for fixes.
const EXTRA_EVENTS: u64 = 3_000_000;

/// What the whole runs with a change have shown of the SLO at stake.
struct Rerun<'a> {
    change: &'a Change,
    slo: &'a Objective,
    value: f64,
    /// As a share of today's gap to the SLO.
    gap_left: f64,
    /// Whether all SLOs are met on average.
    holds: bool,
    gives_up_work: bool,
    needs_hardware: bool,
    /// Whether a row of the table has it, alone or with other changes.
    has_row: bool,
    /// Whether its own row shows a price or more instances; `None` without such a row.
    has_price: Option<bool>,
}

impl Rerun<'_> {
    fn ends_it(&self) -> bool {
        self.gap_left < MAX_GAP_LEFT && (self.holds || !self.gives_up_work)
    }
}

/// The settings whose other value ends the incident in the short runs of a search, the likeliest mistake first. The search goes on
/// with the settings that it has not tried, until one that the model states is enough.
pub(super) fn suspects(search: &mut Search<'_>) -> Result<Vec<Found>, StudyError> {
    let is_stated = |it: &Found| it.change.levers().all(|lever| lever.prior <= Prior::Stated);
    // More hardware, or a faster platform, helps against any overload.
    let is_bought = |it: &Found| it.hardware > 0.0 || it.change.is_cut();
    let is_enough = |it: &Found| it.change.setting().is_some() && it.holds() && !is_bought(it);
    search.try_settings(EXTRA_EVENTS, |it| is_enough(it) && is_stated(it))?;
    let mut singles = search.tried.iter().filter(|it| it.change.kind().len() == 1);
    let has_free_fix = singles.any(|it| it.is_full_fix() && !is_bought(it));
    let needs_hardware = !has_free_fix && !search.tried.iter().any(is_enough);
    let mut all = search.tried.clone();
    all.retain(|it| {
        it.change.setting().is_some()
            && it.change.standing() != Standing::Mitigation
            && !it.is_warned_of
            && it.outcome.harm < MAX_GAP_LEFT * search.baseline.harm
            && (it.hardware == 0.0 || needs_hardware)
    });
    let class = |it: &Found| {
        let still_loses_work = it.outcome.loss >= MAX_GAP_LEFT;
        (
            !it.holds(),
            is_bought(it),
            still_loses_work,
            it.holds() && !is_stated(it),
        )
    };
    // Within a class, the one that comes closest is first. Of those that are enough, the incident depends most on the value
    // that has to change least.
    let degree = |it: &Found| {
        (
            it.outcome.harm,
            it.change.steps[0].edit().reach,
            it.outcome.loss,
        )
    };
    all.order_by(|a, b| {
        let by_degree = degree(a).partial_cmp(&degree(b)).unwrap_or(Ordering::Equal);
        class(a).cmp(&class(b)).then(by_degree)
    });
    let path = |found: &Found| found.change.setting().map(|moved| moved.path.clone());
    Ok(all.into_iter().unique_by(path).collect())
}

/// Repeats the whole run with the first suspects, and gives the incident of the SLO at stake those that end it. If there is a table
/// of fixes, the first setting is that of one of its `rows`, where its price stands, and keeps the amount and the runs of that row.
pub(super) fn name_settings(
    diagnosis: &mut Diagnosis,
    (bench, loaded): (&Bench<'_>, &Loaded),
    (today, cost): (&Outcome<'_>, RunCost),
    suspects: &[Found],
    rows: Option<&[&Entry<'_>]>,
) -> Result<(), StudyError> {
    let shown = today.judgement.shown();
    let Some((slo, before)) = at_stake(&shown).and_then(|it| Some((&it.objective, it.value.mean?)))
    else {
        return Ok(());
    };
    let further = of_rows(rows.unwrap_or_default(), suspects);
    let mut reruns = Vec::new();
    for (position, suspect) in suspects.iter().chain(&further).enumerate() {
        let own;
        let mut fixes = rows.into_iter().flatten();
        let fix = fixes.find(|fix| suspect.moves_as(&fix.change));
        let (change, outcome) = match fix {
            Some(fix) => (&fix.change, fix.row.as_written()),
            None if position >= MAX_REPEATED || !reruns.is_empty() && !cost.is_cheap() => continue,
            None => {
                let effort = Effort::exactly(today.replications());
                let sets = suspect.change.sets_without_luck();
                own = bench.test(&sets, &Conditions::default(), effort)?;
                let Some(own) = &own else { continue };
                (&suspect.change, own)
            }
        };
        let rerun = outcome.variant.mean(slo.key()).map(|value| Rerun {
            change,
            slo,
            value,
            gap_left: (value - slo.target) / (before - slo.target),
            holds: of_slos(outcome).holds(),
            gives_up_work: !lost_or_degraded(&today.variant, &outcome.variant).is_empty(),
            needs_hardware: suspect.hardware > 0.0,
            has_row: fix.is_some()
                || rows
                    .into_iter()
                    .flatten()
                    .any(|row| row.change.includes(change)),
            has_price: fix
                .map(|fix| !fix.change.price.is_empty() || fix.cure().price.instances > 0),
        });
        reruns.extend(rerun.filter(Rerun::ends_it));
    }
    // A change that rests on a guess gets no row, but may still show the cause.
    let has_fix = reruns.iter().any(|it| it.holds && it.has_row);
    reruns.retain(|it| {
        rows.is_none() || has_fix || it.has_row || it.change.standing() == Standing::Guess
    });
    // A setting that only trades the harm for another one is less likely to have caused it.
    let has_free = reruns.iter().any(|it| it.has_price == Some(false));
    reruns.order_by_key(|it| {
        let is_worse = has_free && it.has_price == Some(true);
        (
            !it.has_row,
            !it.holds,
            it.needs_hardware,
            it.gives_up_work || is_worse,
        )
    });
    let incident = diagnosis.incidents.iter_mut().min_by_key(|incident| {
        let is_own = incident.workloads.contains(&slo.workload);
        (!incident.misses_slo, !is_own)
    });
    if let Some(incident) = incident {
        let limits = reruns
            .iter()
            .map(|it| setting(it, incident, (bench, loaded)));
        incident.limits = limits.flatten().collect();
    }
    Ok(())
}

/// The settings in the table that the short runs have not made suspects. Hardware counts only if no row is enough without any.
fn of_rows(rows: &[&Entry<'_>], suspects: &[Found]) -> Vec<Found> {
    let needs_hardware = !rows
        .iter()
        .any(|row| row.is_enough() && row.hardware == 0.0);
    let further = rows.iter().filter(|row| {
        row.change.setting().is_some()
            && (row.hardware == 0.0 || needs_hardware)
            && !suspects.iter().any(|it| it.moves_as(&row.change))
    });
    Vec::from_iter(further.map(|row| Found {
        change: row.change.clone(),
        hardware: row.hardware,
        ..Found::default()
    }))
}

/// Names the settings without a search for fixes.
pub(super) fn find_setting(
    diagnosis: &mut Diagnosis,
    (bench, loaded): (&Bench<'_>, &Loaded),
    run: &RunRecord,
) -> Result<(), StudyError> {
    let is_met = !run.slo.is_empty() && run.slo.iter().all(|slo| slo.met);
    if is_met || diagnosis.incidents.is_empty() {
        return Ok(());
    }
    let mut bench = bench.capped(RunCost::cap(run));
    bench.options.seed = Some(run.seed);
    let mut today = bench.test_as_is(loaded.model.clone(), Effort::exactly(run.replications))?;
    bench.baseline = Baseline::for_fixes(&today.variant);
    today.judgement = bench.judge(&today.variant);
    let shown = today.judgement.shown();
    let Some(stake) = at_stake(&shown).filter(|_| !today.judgement.holds()) else {
        return Ok(());
    };
    let aim = (stake.objective.key(), today.judgement.harm());
    let screen = Screen::of(&bench, &loaded.model, (run, diagnosis), aim)?;
    let leads = Leads::of_diagnosis(diagnosis, run);
    let measure = |sets: &[Set]| screen.outcome(sets);
    let budget = Budget { usual: 0, most: 0 };
    let suspects = suspects(&mut Search::new((&bench, loaded), &leads, &measure, budget))?;
    let today = (&today, RunCost::of(run));
    name_settings(diagnosis, (&bench, loaded), today, &suspects, None)
}

/// `None` unless the change gives one setting another value.
fn setting(
    fix: &Rerun<'_>,
    incident: &Incident,
    (bench, loaded): (&Bench<'_>, &Loaded),
) -> Option<FiredLimit> {
    let moved = fix.change.setting()?;
    let lever = fix.change.levers().last()?;
    let value = bench.loaded(&fix.change.sets())?.sources.value(&moved.path);
    let others = fix.change.sets().into_iter().map(|set| set.path);
    let mut roots = incident.root_causes.iter();
    let root = roots.find(|root| lever.places.iter().any(|it| it == edge::callee(&root.at)));
    Some(FiredLimit {
        path: moved.path.clone(),
        key: moved.key.clone(),
        value: moved.value.clone(),
        side: side(lever, &moved.value),
        origin: Origin::of(&loaded.sources, &moved.path, moved.preset.clone()),
        known_as: None,
        at: root
            .map(|root| &root.at)
            .or(lever.places.first())
            .unwrap_or(&lever.owner)
            .clone(),
        mechanism: root.map(|root| root.mechanism),
        observed: fix.change.words(),
        count: (incident.symptom != Symptom::Slow).then_some(incident.affected),
        share: 1.0 - fix.gap_left.max(0.0),
        confirmed: fix.holds,
        rerun: LimitRerun {
            value: value.filter(|value| value != "null"),
            result: fix.value,
            gives_up_work: fix.gives_up_work,
            metric: fix.slo.metric(),
            along_with: others.filter(|path| !overlap(path, &moved.path)).collect(),
        },
    })
}

fn side(lever: &Lever, today: &str) -> Side {
    match lever.id {
        Id::Lower(_) | Id::Cut(_) | Id::Mend(_) => Side::High,
        Id::Set(_) if today == "true" => Side::High,
        _ => Side::Low,
    }
}
