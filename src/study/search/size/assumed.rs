//! The assumed values with which the answer would be another. They are tried one at a time, at the ends of their ranges.

use super::bench::{Bench, Effort};
use super::dials::{Dial, Point, sets};
use super::search::Search;
use super::{SizeOutcome, Turn};
use crate::StudyError;
use crate::search::advice::settings;
use crate::trials::knob::threshold;
use model::Assumption;

/// No further assumption is tried after this many replications.
const MAX_RUNS: u32 = 600;
/// The number of ends for which the model is sized again.
const MAX_SIZED: usize = 3;

/// Adds the turns of the answer `best`, which `held` or not. Returns the number of assumptions that were not tried.
pub(super) fn turns(
    bench: &Bench<'_>,
    dials: &[Dial],
    (best, held): (&Point, bool),
    assumptions: &[&Assumption],
    turns: &mut Vec<Turn>,
) -> Result<usize, StudyError> {
    let (numbers, before) = (sets(dials, best), bench.progress.finished());
    for (done, assumption) in assumptions.iter().enumerate() {
        if bench.progress.finished() - before > MAX_RUNS {
            return Ok(assumptions.len() - done);
        }
        let turns_at = |value: &str, effort| {
            let sets = Vec::from_iter(assumption.sets(value).chain(numbers.clone()));
            let tested = bench.test(&sets, effort, &[])?;
            Ok::<_, StudyError>(tested.map(|tested| tested.trial.holds != held))
        };
        for end in assumption.ends() {
            let turns_there = |effort| turns_at(end, effort).map(|it| it == Some(true));
            if !(turns_there(Effort::Quick)? && turns_there(Effort::Thorough)?) {
                continue;
            }
            // The threshold must be a value that the model allows, so not 1.1 workers.
            let is_beyond = |value: &str| Ok(turns_at(value, Effort::Quick)?.unwrap_or(true));
            let (below, above) = threshold(assumption, end, &is_beyond)?;
            let mut turn = Turn {
                path: assumption.path().to_owned(),
                below,
                above,
                at: end.to_owned(),
                outcome: SizeOutcome::Unfinished,
                settings: settings(&[]),
            };
            if turns.len() < MAX_SIZED {
                let mut search = Search::new(bench, dials, assumption.sets(end).collect());
                let point = search.solve()?;
                turn.outcome = SizeOutcome::NoNumberIsEnough;
                if search.result(&point).is_some_and(|it| it.trial.holds) {
                    let mut other = sets(dials, &point);
                    other.retain(|set| !held || !numbers.contains(set));
                    (turn.outcome, turn.settings) = (SizeOutcome::Found, settings(&other));
                }
            }
            turns.push(turn);
        }
    }
    Ok(0)
}
