//! The assumed values with which the answer would be another.

use super::confirm::{Confirmed, beats, confirm, decide};
use super::explore::{FIRST, explore};
use super::field::Field;
use super::space::Point;
use super::{Tune, TuneOutcome};
use crate::assumptions::{left_open, try_ends};
use model::Set;
use record::error::StudyError;

/// The events for all assumptions.
const BUDGET: u64 = 150_000_000;

/// Adds what the answer depends on, and a warning about assumptions that were not tried.
pub(super) fn depends(confirmed: &Confirmed<'_>, record: &mut Tune) -> Result<(), StudyError> {
    let problem = confirmed.field.problem;
    let answer = problem.bench.model(&problem.stated(&confirmed.answer));
    let is_chosen = |path: &str| problem.is_chosen(path);
    let assumptions = left_open(problem.loaded, answer.as_ref(), is_chosen);
    let budget = (!problem.plan.as_assumed && !assumptions.is_empty()).then_some(BUDGET);
    let mut rivals = problem.space.around(&confirmed.answer);
    rivals.extend([confirmed.best.clone(), problem.today.clone()]);
    if budget.is_some() {
        // Those that win with the assumed values, too, say nothing about an assumption.
        let winning = challenge(confirmed, &[], &rivals)?.unwrap_or_default();
        rivals.retain(|rival| !winning.contains(rival));
    }
    let turns = |assumed: &[Set]| {
        Ok(challenge(confirmed, assumed, &rivals)?.is_none_or(|it| !it.is_empty()))
    };
    let tune_again = |assumed: &[Set]| other_answer(confirmed, assumed);
    let (bench, found) = (problem.bench.with(problem.file.sets), &mut record.depends);
    let untried = try_ends(&bench, &assumptions, budget, |end| {
        if turns(&end.sets())? {
            end.add_other_answer(found, turns, tune_again, TuneOutcome::Unfinished)?;
        }
        Ok(())
    })?;
    record.warnings.extend(untried);
    Ok(())
}

/// The rivals that surely meet the objectives and beat the answer, with other assumed values. `None` if the answer itself
/// no longer holds, or now does.
fn challenge(
    confirmed: &Confirmed<'_>,
    assumed: &[Set],
    rivals: &[Point],
) -> Result<Option<Vec<Point>>, StudyError> {
    let (answer, held) = (&confirmed.answer, confirmed.holds());
    let Some(mut field) = Field::new(confirmed.field.problem, assumed)? else {
        return Ok(Some(Vec::new()));
    };
    decide(&mut field, std::slice::from_ref(answer))?;
    if field.found.get(answer).map(|it| it.tested.holds) != Some(held) {
        return Ok(None);
    }
    field.measure(rivals, FIRST)?;
    let may_win = |rival: &&Point| {
        field.found.get(*rival).is_some_and(|found| {
            let mut losses = found.losses.iter().zip(&field.found[answer].losses);
            found.tested.holds && (!held || losses.any(|(own, other)| own < other))
        })
    };
    let mut winning = Vec::from_iter(rivals.iter().filter(may_win).cloned());
    field.measure(&winning, field.problem.replications)?;
    winning.retain(|it| {
        field.holds(it) && field.judgement(it).is_met() && (!held || beats(&field, it, answer))
    });
    Ok(Some(winning))
}

/// The outcome with other assumed values, and the values that are different there; `None` if the answer stays.
fn other_answer(
    confirmed: &Confirmed<'_>,
    assumed: &[Set],
) -> Result<Option<(TuneOutcome, Vec<Set>)>, StudyError> {
    let problem = confirmed.field.problem;
    let (mut outcome, mut other) = (TuneOutcome::NothingMeets, Vec::new());
    if let Some(mut field) = Field::new(problem, assumed)? {
        explore(&mut field)?;
        if !field.ranked().is_empty() {
            let found = confirm(&mut field)?;
            (outcome, other) = (found.outcome, problem.stated(&found.answer));
        }
    }
    let own = problem.stated(&confirmed.answer);
    let (held, holds) = (confirmed.holds(), outcome != TuneOutcome::NothingMeets);
    other.retain(|set| holds && !(held && own.contains(set)));
    Ok((held != holds || !other.is_empty()).then_some((outcome, other)))
}
