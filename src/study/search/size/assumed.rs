//! The assumed values with which the answer would be another.

use super::knobs::{Point, sets};
use super::search::Search;
use super::tester::Rigor;
use super::{Size, SizeOutcome, Sizing};
use crate::assumptions::{left_open, try_ends};
use model::Set;
use record::error::StudyError;

/// The events for all assumptions.
const BUDGET: u64 = 80_000_000;

impl Sizing<'_> {
    /// Adds what the answer `best` depends on, and a warning about assumptions that were not tried.
    pub(super) fn depends(
        &self,
        record: &mut Size,
        best: &Point,
        as_assumed: bool,
    ) -> Result<(), StudyError> {
        let Self { tester, knobs, .. } = *self;
        let (numbers, held) = (sets(knobs, best), record.outcome == SizeOutcome::Found);
        let differs = |assumed: &[Set], rigor| {
            let tested = tester.test(&[assumed, &numbers].concat(), rigor, &[])?;
            Ok(tested.is_some_and(|tested| tested.trial.holds != held))
        };
        let turns = |assumed: &[Set]| differs(assumed, Rigor::Quick);
        let size_again = |assumed: &[Set]| {
            let mut search = Search::new(tester, knobs, assumed.to_vec());
            let point = search.solve()?;
            if !search.result(&point).is_some_and(|it| it.trial.holds) {
                return Ok(Some((SizeOutcome::NoNumberIsEnough, Vec::new())));
            }
            let mut other = sets(knobs, &point);
            other.retain(|set| !held || !numbers.contains(set));
            Ok(Some((SizeOutcome::Found, other)))
        };
        let is_sized = |path: &str| knobs.iter().any(|knob| knob.path == path);
        let assumptions = left_open(self.loaded, None, is_sized);
        let (budget, found) = ((!as_assumed).then_some(BUDGET), &mut record.depends);
        let untried = try_ends(&tester.bench, &assumptions, budget, |end| {
            if turns(&end.sets())? && differs(&end.sets(), Rigor::Long)? {
                end.add_other_answer(found, turns, size_again, SizeOutcome::Unfinished)?;
            }
            Ok(())
        })?;
        record.warnings.extend(untried);
        Ok(())
    }
}
