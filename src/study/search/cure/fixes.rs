//! The fixes of a model that misses its SLOs as it is written: sought on a screen of its incidents, and confirmed on fresh seeds.

use super::change::{Lever, Standing};
use super::common_cases::CommonCases;
use super::decision::Decision;
use super::ladder::HELPS;
use super::leads::Leads;
use super::ranking::{MAX_FIXES, Ranking};
use super::screen::Screen;
use super::search::{Budget, Found, Search};
use super::trial::{Dropped, Fix, Trial, WARNED_OF};
use super::{outage, reruns};
use crate::StudyError;
use crate::measure::explain::diagnosis::Diagnosis;
use crate::measure::explain::incidents::diagnose;
use crate::measure::explain::{Cure, CureOutcome, CureSearch, NoHelp};
use crate::measure::objectives::{Objective, objectives_of};
use crate::record::RunRecord;
use crate::search::advice::{ModelFile, settings};
use crate::trials::baseline::KnownWarnings;
use crate::trials::bench::Bench;
use crate::trials::incident::{RunCost, affordable_reruns, search_budgets};
use crate::trials::progress::Progress;
use clock::Duration;
use model::{Loaded, Set, Template};

/// The most changes that are confirmed after each widening of a search.
const MAX_CONFIRMED: usize = 6;
/// The same for the policies that are not enough, of which one is shown beside fixes that add capacity.
const MAX_POLICIES: usize = 2;
/// The topics under which fixes appear as they are confirmed.
const TOPICS: [&str; MAX_FIXES] = ["fix 1", "fix 2", "fix 3"];

/// The settings of a search for cures.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct CurePlan {
    /// Does not try other values than the assumed ones.
    pub as_assumed: bool,
    /// Tries only the changes with these ids, so that a test can confirm one candidate.
    pub(super) only_ids: Option<Vec<String>>,
}

/// Searches for cures of the model that a template has `loaded` with the sets of `file`, and of which `run` is a run.
///
/// The result is the same for any number of threads. If `progress` requests a stop, it has the cures that were confirmed.
///
/// # Errors
/// Only those of any run.
pub fn cure(
    template: &Template,
    loaded: &Loaded,
    file: ModelFile<'_>,
    run: &RunRecord,
    plan: &CurePlan,
    progress: &Progress,
) -> Result<(Vec<Cure>, CureSearch), StudyError> {
    diagnose_and_cure(template, loaded, file, (run, None), plan, progress).map(|(_, found)| found)
}

/// The same, after the diagnosis of the run with its confirmed triggers. Without a decision, it makes one.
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
    let (mut diagnosis, mut record, mut ranking) =
        (diagnose(run), CureSearch::default(), Ranking::default());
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
    .and_then(|decision| question.answer(decision, &diagnosis, &mut ranking, &mut record));
    let cures = ranking.write(&mut record);
    let helpful = ranking
        .shown()
        .into_iter()
        .flat_map(|fix| fix.change.levers());
    diagnosis.put_first(&Vec::from_iter(helpful.flat_map(Lever::paths)));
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

impl Question<'_> {
    /// False if no fix is needed. After an error, the ranking has what was confirmed until then.
    fn answer(
        &self,
        Decision { bench, today }: Decision<'_>,
        diagnosis: &Diagnosis,
        ranking: &mut Ranking,
        record: &mut CureSearch,
    ) -> Result<bool, StudyError> {
        let (
            Self {
                loaded, file, run, ..
            },
            model,
        ) = (*self, &self.loaded.model);
        let (cost, judgement) = (RunCost::of(run), &today.judgement);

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
        let (capped, metric, harm) = (
            bench.capped(cost.cap()),
            worst.objective.key(),
            judgement.harm(),
        );
        let trial = Trial {
            bench: &capped,
            loaded,
            file,
            today,
            warnings: KnownWarnings::of(loaded),
            cost,
        };
        let (leads, mut cases) = (
            Leads::of_diagnosis(diagnosis, run),
            CommonCases::new(&bench, loaded),
        );
        let mut screen = Screen::of(&capped, model, (run, diagnosis), (metric, harm))?;
        let mut found = self.search(
            (&trial, &screen, &mut cases),
            &leads,
            &worst.objective,
            ranking,
            record,
        )?;
        // The screen has promised what fresh seeds do not keep.
        if !ranking.has_fix()
            && found.iter().any(|found| {
                found.holds() && !found.change.hides() && found.change.standing() == Standing::Sound
            })
        {
            screen = Screen::whole(
                &capped,
                model,
                (metric, harm),
                cost.more_screen_seeds(screen.today.replications()),
            )?;
            found = self.search(
                (&trial, &screen, &mut cases),
                &leads,
                &worst.objective,
                ranking,
                record,
            )?;
        }
        complete(&found, ranking, record, |found| {
            trial.confirm(found, &screen, &mut cases)
        })?;
        if cost.is_cheap() {
            record.recoveries = outage::recoveries(&trial, run, &leads)?;
        } else if !run.causes.events.is_empty() {
            record.warnings.push(
                "the run is too long to be repeated with actions during the outage".to_owned(),
            );
        }
        Ok(true)
    }

    /// Searches on a screen, and confirms what it finds, until a setting is among the fixes. Returns all changes that help there.
    fn search(
        &self,
        (trial, screen, cases): (&Trial<'_>, &Screen<'_>, &mut CommonCases<'_>),
        leads: &Leads,
        worst: &Objective,
        ranking: &mut Ranking,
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
            (trial.bench, self.loaded),
            leads,
            &measure,
            Budget { usual, most },
        );
        (search.allows, search.diagnose) = (&allows, &diagnose);
        let before = record.tried;
        while !ranking.has_setting() {
            let widened = search.widen();
            (record.tried, record.untried) =
                (before + search.tried.len() as u32, search.untried() as u32);
            if !widened? {
                break;
            }
            let (found, examined) = (search.found(), ranking.examined());
            while let Some(next) = ranking
                .next(&found)
                .filter(|_| ranking.examined() < examined + MAX_CONFIRMED)
            {
                let mut confirmed = trial.confirm(next, screen, cases)?;
                if let Some(fix) = confirmed.as_mut().ok().filter(|fix| fix.cure.holds) {
                    let (not_if, warning) =
                        trial.not_if(&fix.change, screen, self.plan.as_assumed)?;
                    fix.cure.not_if = not_if;
                    record
                        .warnings
                        .extend(warning.filter(|warning| !record.warnings.contains(warning)));
                }
                ranking.add(next, confirmed);
                for (topic, (fix, _)) in TOPICS.into_iter().zip(ranking.best()) {
                    trial.bench.progress.tell(topic, fix.cure.change.clone());
                }
            }
            // Settings at places without a lead would only lengthen the list.
            if ranking.has_fix() && search.is_beyond_leads() {
                break;
            }
        }
        for found in search.tried.iter().filter(|found| found.is_warned_of) {
            ranking.add(found, Err(WARNED_OF));
        }
        let found = search.found();
        record.no_help = no_help(&search, &found, worst);
        Ok(found)
    }
}

/// Adds what stands beside the fixes, or in their place: the changes that come closest, a guess, and a mitigation.
fn complete(
    found: &[Found],
    ranking: &mut Ranking,
    record: &mut CureSearch,
    mut confirm: impl FnMut(&Found) -> Result<Result<Fix, Dropped>, StudyError>,
) -> Result<(), StudyError> {
    let of = |standing| {
        found
            .iter()
            .filter(move |found| found.change.standing() == standing)
    };
    let closer = of(Standing::Sound).filter(|found| !found.holds());
    let guess = of(Standing::Guess).find(|found| found.holds() || ranking.best().is_empty());
    if ranking.best().is_empty() {
        let most = ranking.examined() + MAX_FIXES - usize::from(guess.is_some_and(Found::holds));
        for found in closer.clone() {
            if ranking.examined() < most && ranking.is_open(found) {
                ranking.add(found, confirm(found)?);
            }
        }
    }
    let has_policy = ranking.shown().iter().any(|fix| fix.is_policy());
    let policies = closer.filter(|found| !has_policy && found.is_policy());
    for found in policies.take(MAX_POLICIES) {
        if ranking.best_policy().is_none() && ranking.is_open(found) {
            ranking.add(found, confirm(found)?);
        }
    }
    let partial = ranking
        .best_policy()
        .filter(|_| !ranking.shown().iter().any(|fix| fix.is_policy()));
    record.partial.extend(partial.map(|fix| fix.cure.clone()));
    let has_enough =
        ranking.has_fix() && ranking.best_policy().is_some() || ranking.shown().len() == MAX_FIXES;
    if let Some(guess) = guess.filter(|_| !has_enough) {
        ranking.add(guess, confirm(guess)?);
    }
    if let Some(best) = of(Standing::Mitigation).find(|found| found.holds()) {
        record
            .mitigations
            .extend(confirm(best)?.map(|fix| fix.cure));
    }
    Ok(())
}

/// The first resources that were raised to no avail, and are no part of a change that helps.
fn no_help(search: &Search<'_>, helpful: &[Found], worst: &Objective) -> Vec<NoHelp> {
    let useless = search.tried.iter().filter(|found| {
        found.outcome.harm >= HELPS * search.baseline.harm
            && matches!(&found.change.0[..], [step] if step.lever.is_resource)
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
