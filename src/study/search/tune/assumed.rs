//! The assumed values with which the answer would be another.

use super::confirm::{Confirmed, beats, confirm, decide};
use super::explore::{FIRST, explore};
use super::field::Field;
use super::problem::Problem;
use super::space::Point;
use super::{Dependence, TuneOutcome};
use crate::StudyError;
use crate::search::assumptions::try_ends;
use model::{Assumption, Set};

/// The events for all assumptions.
const BUDGET: u64 = 150_000_000;
/// The number of ends for which the model is tuned again.
const MAX_TUNED: usize = 3;

/// Adds what the answer depends on. Returns the warning about assumptions that were not tried.
pub(super) fn depends(
    confirmed: &Confirmed<'_>,
    assumptions: &[&Assumption],
    found: &mut Vec<Dependence>,
) -> Result<Option<String>, StudyError> {
    let problem = confirmed.field.problem;
    let budget = (!problem.plan.as_assumed && !assumptions.is_empty()).then_some(BUDGET);
    let mut rivals = problem.space.around(&confirmed.answer);
    rivals.extend([confirmed.best.clone(), problem.today.clone()]);
    if budget.is_some() {
        // Those that win with the assumed values, too, say nothing about an assumption.
        let winning = challenge(confirmed, Vec::new(), &rivals)?.unwrap_or_default();
        rivals.retain(|rival| !winning.contains(rival));
    }
    let turns =
        |assumed| Ok(challenge(confirmed, assumed, &rivals)?.is_none_or(|it| !it.is_empty()));
    let bench = problem.bench.with(problem.file.sets);
    try_ends(&bench, assumptions, budget, |end| {
        if !turns(end.sets())? {
            return Ok(());
        }
        let (mut outcome, mut other) = (TuneOutcome::Unfinished, Vec::new());
        if found.len() < MAX_TUNED {
            (outcome, other) = tuned(problem, end.sets())?;
            let own = problem.stated(&confirmed.answer);
            let (held, holds) = (confirmed.holds(), outcome != TuneOutcome::NothingMeets);
            other.retain(|set| holds && !(held && own.contains(set)));
            if held == holds && other.is_empty() {
                return Ok(());
            }
        }
        found.push(end.other_answer(turns, (outcome, other))?);
        Ok(())
    })
}

/// The rivals that surely meet the objectives and beat the answer, with other assumed values. `None` if the answer itself
/// no longer holds, or now does.
fn challenge(
    confirmed: &Confirmed<'_>,
    assumed: Vec<Set>,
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

/// The outcome and the answer with other assumed values.
fn tuned(problem: &Problem<'_>, assumed: Vec<Set>) -> Result<(TuneOutcome, Vec<Set>), StudyError> {
    let Some(mut field) = Field::new(problem, assumed)? else {
        return Ok((TuneOutcome::NothingMeets, Vec::new()));
    };
    explore(&mut field)?;
    if field.ranked().is_empty() {
        return Ok((TuneOutcome::NothingMeets, Vec::new()));
    }
    let confirmed = confirm(&mut field)?;
    Ok((confirmed.outcome, problem.stated(&confirmed.answer)))
}
