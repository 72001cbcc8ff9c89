//! The assumed values with which the answer would be another. They are tried one at a time, at the ends of their ranges.

use super::bench::Bench;
use super::confirm::{Confirmed, beats, confirm, decide};
use super::explore::{FIRST, explore};
use super::problem::Problem;
use super::space::Point;
use super::{Dependence, TuneOutcome};
use crate::StudyError;
use crate::search::advice::settings;
use crate::trials::knob::threshold;
use model::{Assumption, Set};

/// No further assumption is tried after this many replications.
const MAX_RUNS: u32 = 1500;
/// The number of ends for which the model is tuned again.
const MAX_TUNED: usize = 3;

/// Adds what the answer depends on. Returns the number of assumptions that were not tried.
pub(super) fn depends(
    confirmed: &Confirmed<'_>,
    assumptions: &[&Assumption],
    found: &mut Vec<Dependence>,
) -> Result<usize, StudyError> {
    let problem = confirmed.bench.problem;
    let before = problem.progress.finished();
    let mut rivals = problem.space.around(&confirmed.answer);
    rivals.extend([confirmed.best.clone(), problem.today.clone()]);
    // Those that win with the assumed values, too, say nothing about an assumption.
    let winning = challenge(confirmed, Vec::new(), &rivals)?.unwrap_or_default();
    rivals.retain(|rival| !winning.contains(rival));
    for (done, assumption) in assumptions.iter().enumerate() {
        if problem.progress.finished() - before > MAX_RUNS {
            return Ok(assumptions.len() - done);
        }
        let turns_at = |value: &str| {
            let winning = challenge(confirmed, assumption.sets(value).collect(), &rivals)?;
            Ok(winning.is_none_or(|winning| !winning.is_empty()))
        };
        for end in assumption.ends() {
            if !turns_at(end)? {
                continue;
            }
            let (mut outcome, mut other) = (TuneOutcome::Unfinished, Vec::new());
            if found.len() < MAX_TUNED {
                (outcome, other) = tuned(problem, assumption.sets(end).collect())?;
                let own = problem.stated(&confirmed.answer);
                let [held, holds] =
                    [confirmed.outcome, outcome].map(|it| it != TuneOutcome::NothingMeets);
                other.retain(|set| holds && !(held && own.contains(set)));
                if held == holds && other.is_empty() {
                    continue;
                }
            }
            let (below, above) = threshold(assumption, end, &turns_at)?;
            let (path, at, settings) = (
                assumption.path().to_owned(),
                end.to_owned(),
                settings(&other),
            );
            found.push(Dependence {
                path,
                below,
                above,
                at,
                outcome,
                settings,
            });
        }
    }
    Ok(0)
}

/// The rivals that surely meet the objectives and beat the answer, with other assumed values. `None` if the answer itself
/// no longer holds, or now does.
fn challenge(
    confirmed: &Confirmed<'_>,
    assumed: Vec<Set>,
    rivals: &[Point],
) -> Result<Option<Vec<Point>>, StudyError> {
    let (answer, held) = (
        &confirmed.answer,
        confirmed.outcome != TuneOutcome::NothingMeets,
    );
    let Some(mut bench) = Bench::new(confirmed.bench.problem, assumed)? else {
        return Ok(Some(Vec::new()));
    };
    decide(&mut bench, std::slice::from_ref(answer))?;
    if bench.found.get(answer).map(|it| it.tested.holds) != Some(held) {
        return Ok(None);
    }
    bench.measure(rivals, FIRST)?;
    let may_win = |rival: &&Point| {
        bench.found.get(*rival).is_some_and(|found| {
            let mut losses = found.losses.iter().zip(&bench.found[answer].losses);
            found.tested.holds && (!held || losses.any(|(own, other)| own < other))
        })
    };
    let mut winning = Vec::from_iter(rivals.iter().filter(may_win).cloned());
    bench.measure(&winning, bench.problem.replications)?;
    winning.retain(|it| {
        bench.found[it].tested.holds
            && bench.margins(it).is_met()
            && (!held || beats(&bench, it, answer))
    });
    Ok(Some(winning))
}

/// The outcome and the answer with other assumed values.
fn tuned(problem: &Problem<'_>, assumed: Vec<Set>) -> Result<(TuneOutcome, Vec<Set>), StudyError> {
    let Some(mut bench) = Bench::new(problem, assumed)? else {
        return Ok((TuneOutcome::NothingMeets, Vec::new()));
    };
    explore(&mut bench)?;
    if bench.ranked().is_empty() {
        return Ok((TuneOutcome::NothingMeets, Vec::new()));
    }
    let confirmed = confirm(&mut bench)?;
    Ok((confirmed.outcome, problem.stated(&confirmed.answer)))
}
