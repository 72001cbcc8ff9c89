//! The assumed values with which the answer would be another.

use super::knobs::{Point, SizedKnob, sets};
use super::search::Search;
use super::tester::{Rigor, Tester};
use super::{Dependence, SizeOutcome};
use crate::StudyError;
use crate::search::assumptions::try_ends;
use model::{Assumption, Set};

/// The events for all assumptions.
const BUDGET: u64 = 80_000_000;
/// The number of ends for which the model is sized again.
const MAX_SIZED: usize = 3;

/// Adds what the answer `best`, which `held` or not, depends on. Returns the warning about untried assumptions.
pub(super) fn depends(
    tester: &Tester<'_>,
    knobs: &[SizedKnob],
    (best, held): (&Point, bool),
    (assumptions, as_assumed): (&[&Assumption], bool),
    found: &mut Vec<Dependence>,
) -> Result<Option<String>, StudyError> {
    let numbers = sets(knobs, best);
    let differs = |assumed: Vec<Set>, rigor| {
        let tested = tester.test(&[assumed, numbers.clone()].concat(), rigor, &[])?;
        Ok(tested.is_some_and(|tested| tested.trial.holds != held))
    };
    let budget = (!as_assumed).then_some(BUDGET);
    try_ends(&tester.bench, assumptions, budget, |end| {
        if !(differs(end.sets(), Rigor::Quick)? && differs(end.sets(), Rigor::Long)?) {
            return Ok(());
        }
        let (mut outcome, mut other) = (SizeOutcome::Unfinished, Vec::new());
        if found.len() < MAX_SIZED {
            let mut search = Search::new(tester, knobs, end.sets());
            let point = search.solve()?;
            outcome = SizeOutcome::NoNumberIsEnough;
            if search.result(&point).is_some_and(|it| it.trial.holds) {
                (outcome, other) = (SizeOutcome::Found, sets(knobs, &point));
                other.retain(|set| !held || !numbers.contains(set));
            }
        }
        found.push(end.other_answer(|sets| differs(sets, Rigor::Quick), (outcome, other))?);
        Ok(())
    })
}
