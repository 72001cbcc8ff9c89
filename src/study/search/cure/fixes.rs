//! The fixes of a model that misses its SLOs as it is written: sought on a screen of its incidents, and confirmed on fresh seeds.
//!
//! The checks with slower work and with other assumed values may cover only the incident, and not the whole run.

use super::change::{Lever, Standing};
use super::choose::choose;
use super::decision::Decision;
use super::fixer::Fixer;
use super::found::Found;
use super::ladder::HELPS;
use super::leads::Leads;
use super::screen::Screen;
use super::search::{Budget, Search};
use super::shortlist::{MAX_FIXES, Shortlist};
use super::trial::{Entry, Trial};
use super::{blame, outage, reruns, table};
use crate::advice::{ModelFile, settings};
use clock::Duration;
use diagnosis::content::diagnosis::Diagnosis;
use diagnosis::content::fix_table::FixTable;
use diagnosis::diagnose;
use diagnosis::{Cure, CureOutcome, CureSearch, NoHelp};
use measure::key::Figure;
use measure::lost_work::default_limits;
use measure::objectives::{Objective, objectives_of};
use measure::wanted::Wanted;
use model::{Loaded, Set, Template};
use record::RunRecord;
use record::error::StudyError;
use trials::baseline::{KnownWarnings, percent};
use trials::bench::Bench;
use trials::effort::Effort;
use trials::incident::{RunCost, affordable_reruns, search_budgets};
use trials::progress::Progress;
use trials::stress::StressTest;
use trials::stress::harder;

/// The finalists that the search proposes. If their runs are long, it proposes only one for each row.
const MAX_FINALISTS: usize = 5;
/// The events with which undecided finalists get more runs.
const EVENTS_TO_DECIDE: u64 = 4_000_000;

/// The settings of a search for cures.
#[derive(Clone, Debug, Default)]
pub struct CurePlan {
    /// Does not try other values than the assumed ones.
    pub as_assumed: bool,
    /// Tries only the changes with these ids, so that a test can confirm one candidate.
    pub only_ids: Option<Vec<String>>,
    /// Also finds up to which load the system holds, which takes about fifty further runs.
    pub has_border: bool,
    /// The changes that the user wants in the table, by their names.
    pub given: Vec<(String, Vec<Set>)>,
}

/// Diagnoses a `run` of the model that a template has `loaded` with the sets of `file`, confirms its triggers, and searches
/// for cures. Without a decision, it makes one.
///
/// The result is the same for any number of threads. If `progress` requests a stop, it has the cures that were confirmed.
///
/// # Errors
/// Only those of any run.
pub fn diagnose_and_cure(
    template: &Template,
    loaded: &Loaded,
    file: ModelFile<'_>,
    (run, decision): (&RunRecord, Option<Decision<'_>>),
    plan: &CurePlan,
    progress: &Progress,
) -> Result<(Diagnosis, (Vec<Cure>, CureSearch)), StudyError> {
    let known = decision.as_ref().map(|decision| decision.bench.clone());
    let bench = known.unwrap_or_else(|| Bench::new(template, file.sets, None, progress));
    let decide = || Decision::on(bench.clone(), &loaded.model, run, false);
    let (mut diagnosis, mut record, mut shortlist) =
        (diagnose(run), CureSearch::default(), Shortlist::default());
    let mut roots = diagnosis
        .incidents
        .iter()
        .take(1)
        .flat_map(|incident| &incident.root_causes);
    if let Some(root) = roots.next() {
        progress.tell("root cause", root.words.clone());
    }
    let question = Question {
        loaded,
        file,
        run,
        plan,
    };
    let searched = reruns::leave_out(
        &mut diagnosis,
        &mut record,
        (&bench, loaded),
        run,
        affordable_reruns(run),
    )
    .and_then(|()| decision.map_or_else(decide, Ok))
    .and_then(|decision| question.answer(decision, &mut diagnosis, &mut shortlist, &mut record));
    let cures = shortlist.write(&mut record);
    match searched {
        Ok(true) => {}
        Ok(false) => record.outcome = CureOutcome::NotNeeded,
        Err(StudyError::Stopped) => {
            record.outcome = CureOutcome::Unfinished;
            record.warnings.push(progress.why_stopped());
        }
        Err(error) => return Err(error),
    }
    progress.reserve_at_most(Duration::ZERO);
    (record.runs, record.violations) = (bench.runs(), bench.violations());
    Ok((diagnosis, (cures, record)))
}

/// What is asked.
#[derive(Clone, Copy)]
struct Question<'a> {
    loaded: &'a Loaded,
    file: ModelFile<'a>,
    run: &'a RunRecord,
    plan: &'a CurePlan,
}

impl<'a> Question<'a> {
    /// False if no fix is needed. After an error, the shortlist has what was confirmed until then.
    fn answer(
        &self,
        Decision { bench, today }: Decision<'a>,
        diagnosis: &mut Diagnosis,
        shortlist: &mut Shortlist<'a>,
        record: &mut CureSearch,
    ) -> Result<bool, StudyError> {
        let Self {
            loaded,
            file,
            run,
            plan,
        } = *self;
        let (model, cost, judgement) = (&loaded.model, RunCost::of(run), &today.judgement);
        record.replications = today.replications();
        record.has_objectives = !objectives_of(model).is_empty();
        let Some(worst) = judgement
            .shown()
            .into_iter()
            .next()
            .filter(|_| !judgement.holds())
        else {
            return Ok(false);
        };
        let (capped, aim) = (
            bench.capped(RunCost::cap(run)),
            (worst.objective.key(), judgement.harm()),
        );
        let whole = capped.measuring(Wanted::RESOURCES.with_cascade(true));
        let stress = StressTest::beside(
            whole.clone(),
            loaded.clone(),
            today,
            Effort::TABLE.at_cost(cost.0),
        )?;
        record.warnings.extend(stress.left_out());
        record.table = Some(FixTable {
            today: stress.results(&stress.today),
            replications: stress.replications(),
            subjects: model.workloads.len() + model.queues.len(),
            default_limits_ms: default_limits(model)
                .iter()
                .map(|limit| limit.as_millis_f64())
                .collect(),
            doubled: harder::doubled(loaded),
            event_names: harder::event_names(loaded),
            ..FixTable::default()
        });
        let mut trial = Trial {
            bench: whole,
            loaded,
            file,
            fixer: Fixer::with(stress),
            warnings: KnownWarnings::of(loaded),
            cost,
        };
        for (name, sets) in &plan.given {
            match trial.examine(name, sets)? {
                Ok(entry) => shortlist.finalists.push(entry),
                Err(declined) => record.declined.push(*declined),
            }
        }

        let leads = Leads::of_diagnosis(diagnosis, run);
        let mut screen = Screen::of(&capped, model, (run, diagnosis), aim)?;
        if screen.today.judgement.holds() {
            record.warnings.push(format!(
                "the harm is too rare to test a change: none of {} further runs has it",
                screen.today.replications()
            ));
        }
        let mut found = self.search(
            (&trial, &screen),
            &leads,
            &worst.objective,
            shortlist,
            record,
        )?;
        // The screen has promised what fresh seeds do not keep.
        if !shortlist.has_fix() && found.iter().any(Found::is_full_fix) {
            let seeds = cost.more_screen_seeds(screen.today.replications());
            screen = Screen::whole(&capped, model, aim, seeds)?;
            found = self.search(
                (&trial, &screen),
                &leads,
                &worst.objective,
                shortlist,
                record,
            )?;
        }
        complete(&found, (&trial, &screen), shortlist, record)?;

        let finalists = &mut shortlist.finalists;
        let chosen = choose(&trial.fixer.stress, finalists, EVENTS_TO_DECIDE).and_then(|()| {
            let mut each = finalists.iter_mut();
            each.try_for_each(|entry| trial.fixer.add_price(entry))
        });
        finalists.iter_mut().for_each(|entry| trial.describe(entry));
        chosen?;
        shortlist.demote_harmful();
        blame::name_settings(
            diagnosis,
            (&trial.bench, loaded),
            (trial.today(), cost),
            &shortlist.suspects,
            Some(&shortlist.rows()),
        )?;
        if !shortlist.has_fix() && model.slo.period.is_none() {
            let lasting = lasting_trigger(diagnosis, run, &worst.objective);
            record.warnings.extend(lasting);
        }
        for at in shortlist.shown() {
            let fix = &mut shortlist.finalists[at];
            if fix.cure().holds {
                let warning = trial.vary_inputs(fix, &screen, plan.as_assumed)?;
                record
                    .warnings
                    .extend(warning.filter(|warning| !record.warnings.contains(warning)));
            }
        }
        table::fill(
            record.table.get_or_insert_default(),
            &trial,
            &shortlist.rows(),
            plan.has_border,
        )?;
        if cost.is_cheap() {
            record.recoveries = outage::recoveries(&trial, run, &leads)?;
        }
        Ok(true)
    }

    /// Searches on a screen, and proposes what meets the SLOs there. Returns all changes that help.
    fn search(
        &self,
        (trial, screen): (&Trial<'a>, &Screen<'_>),
        leads: &Leads,
        worst: &Objective,
        shortlist: &mut Shortlist<'a>,
        record: &mut CureSearch,
    ) -> Result<Vec<Found>, StudyError> {
        let (measure, diagnose) = (
            |sets: &[Set]| screen.outcome(sets),
            |sets: &[Set]| screen.leads(sets),
        );
        let allows = |lever: &Lever| {
            self.plan
                .only_ids
                .iter()
                .all(|ids| ids.contains(&lever.id.to_string()))
        };
        let [usual, most] = search_budgets(&screen.today);
        let mut search = Search::new(
            (&trial.bench, self.loaded),
            leads,
            &measure,
            Budget { usual, most },
        );
        (search.allows, search.diagnose) = (&allows, &diagnose);
        let count = if trial.cost.fits_a_screen() {
            MAX_FINALISTS
        } else {
            MAX_FIXES
        };
        // Every change on the paths of the harmed requests gets its run before any is proposed.
        let searched = search.exhaust().and_then(|()| blame::suspects(&mut search));
        let table = record.table.get_or_insert_default();
        (table.tried).extend(search.tried.iter().map(|found| search.as_tried(found)));
        (record.tried, record.untried) = (table.tried.len() as u32, search.untried() as u32);
        shortlist.suspects = searched?;
        let found = search.found();
        let full = found.iter().filter(|found| found.is_full_fix());
        shortlist.propose((trial, screen), full.clone(), count)?;
        // The change that may name the deciding setting is tested however far-fetched it is.
        let nearest = full.min_by_key(|it| shortlist.distance(&it.change, it.irrelevance));
        let nearest = nearest.into_iter().filter(|_| trial.cost.fits_a_screen());
        shortlist.propose((trial, screen), nearest, 1)?;
        for found in search.tried.iter().filter(|found| found.is_warned_of) {
            shortlist.reject(found, "`check` has a new warning");
        }
        record.no_help = no_help(&search, &found, worst);
        Ok(found)
    }
}

/// Proposes what stands beside the fixes, or in their place, and tests the best mitigation.
fn complete<'a>(
    found: &[Found],
    (trial, screen): (&Trial<'a>, &Screen<'_>),
    shortlist: &mut Shortlist<'a>,
    record: &mut CureSearch,
) -> Result<(), StudyError> {
    let of = |standing| {
        found
            .iter()
            .filter(move |found| found.change.standing() == standing)
    };
    let closer = of(Standing::Sound).filter(|found| !found.holds() && !found.change.hides());
    if !shortlist.has_fix() {
        shortlist.propose((trial, screen), closer.clone(), MAX_FIXES)?;
    }
    if !shortlist.found().any(Entry::is_free) {
        shortlist.propose((trial, screen), closer.filter(|found| found.is_policy()), 1)?;
    }
    // A fallback meets any SLO, and would come first although a storm goes on behind it.
    if !shortlist.has_fix() && !shortlist.found().any(|fix| fix.cure().ends_cascade) {
        let hiding = of(Standing::Sound).filter(|found| found.change.hides());
        shortlist.propose((trial, screen), hiding, 1)?;
    }
    if shortlist.found().next().is_none() {
        shortlist.propose((trial, screen), of(Standing::Guess), 1)?;
    }
    if let Some(best) = of(Standing::Mitigation).find(|found| found.holds())
        && let Ok(mut mitigation) = trial.confirm(best, screen)?
    {
        if mitigation.cure().holds {
            trial.vary_inputs(&mut mitigation, screen, true)?;
        }
        mitigation.known.cure.row.results.clear();
        record.mitigations.push(mitigation.known.cure);
    }
    Ok(())
}

/// Says so if the trigger of the first incident alone lasts longer than an SLO for availability allows.
fn lasting_trigger(diagnosis: &Diagnosis, run: &RunRecord, slo: &Objective) -> Option<String> {
    let trigger = diagnosis.incidents.first()?.triggers.first()?;
    let share = (trigger.ended_s? - trigger.start_s?) / (run.simulated_s - run.warmup_s);
    (slo.key().figure == Figure::Availability && share > 1.0 - slo.target).then(|| {
        format!(
            "`{}` itself lasts {} % of the measured time, and the SLO lets {} % of the requests fail",
            trigger.label,
            percent(share),
            percent(1.0 - slo.target)
        )
    })
}

/// The first resources that were raised to no avail, and are no part of a change that helps.
fn no_help(search: &Search<'_>, helpful: &[Found], worst: &Objective) -> Vec<NoHelp> {
    let useless = search.tried.iter().filter(|found| {
        found.outcome.harm >= HELPS * search.baseline.harm
            && matches!(&found.change.steps[..], [step] if step.lever.is_resource)
            && !helpful
                .iter()
                .any(|other| other.change.includes(&found.change))
    });
    let described = useless.take(MAX_FIXES).map(|found| NoHelp {
        change: found.change.words(),
        settings: settings(&found.change.sets()),
        objective: worst.clone(),
        before: search.baseline.metric,
        after: found.outcome.metric,
    });
    described.collect()
}
