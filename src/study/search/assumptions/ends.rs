//! Tries assumed values one at a time, at the ends of their ranges, for searches whose answer is more than a figure.

use super::Threshold;
use super::turns::threshold;
use crate::advice::{OtherAnswer, settings};
use model::{Assumption, Loaded, Model, Set};
use record::error::StudyError;
use std::borrow::Borrow;
use trials::bench::Bench;

/// The number of ends for which a whole search is repeated.
const MAX_REPEATED_SEARCHES: usize = 3;

/// An end of the range of an assumed value, or an alternative.
pub(crate) struct End<'a> {
    bench: &'a Bench<'a>,
    assumption: &'a Assumption,
    pub(crate) value: &'a str,
}

/// The assumptions of a model at the paths that no answer has `chosen`, and the one on which the hedges and retries of the
/// `answer` [rest](Loaded::redrawn_work).
pub(crate) fn left_open(
    loaded: &Loaded,
    answer: Option<&Model>,
    is_chosen: impl Fn(&str) -> bool,
) -> Vec<Assumption> {
    let mut all = loaded.sources.assumptions().to_vec();
    all.extend(loaded.redrawn_work(&loaded.model, answer));
    all.retain(|assumption| !is_chosen(assumption.first_path()));
    all
}

/// Tries the ends of each assumption, until that has taken a `budget` of events. Returns the warning about those that were
/// not tried; without a budget, these are all.
pub(crate) fn try_ends(
    bench: &Bench<'_>,
    assumptions: &[impl Borrow<Assumption>],
    budget: Option<u64>,
    mut try_end: impl FnMut(&End<'_>) -> Result<(), StudyError>,
) -> Result<Option<String>, StudyError> {
    let left = bench.allowance(budget.unwrap_or(0));
    for (done, assumption) in assumptions.iter().map(Borrow::borrow).enumerate() {
        if left() == 0 {
            let (count, all) = (assumptions.len() - done, assumptions.len());
            return Ok(Some(format!(
                "the result may depend on assumed values that were not tried ({count} of {all})"
            )));
        }
        for value in assumption.ends() {
            let end = End {
                bench,
                assumption,
                value,
            };
            if end.allowed(value).is_some() {
                try_end(&end)?;
            }
        }
    }
    Ok(None)
}

impl End<'_> {
    pub(crate) fn path(&self) -> String {
        self.assumption.first_path().to_owned()
    }

    pub(crate) fn sets(&self) -> Vec<Set> {
        self.assumption.sets(self.value).collect()
    }

    /// Where an answer that `turns` at this end begins to do so.
    pub(crate) fn threshold(
        &self,
        turns: impl Fn(&[Set]) -> Result<bool, StudyError>,
    ) -> Result<Threshold, StudyError> {
        let mut outcome = Ok(());
        let found = threshold(self.assumption, self.value, |value| {
            let sets = self.allowed(value)?;
            turns(&sets).map_err(|error| outcome = Err(error)).ok()
        });
        outcome.map(|()| found)
    }

    /// Adds what becomes of an answer that `turns` here. The first few ends get a `search` of their own, which returns
    /// its outcome and the values that differ, or `None` if the answer is the same after all. Further ones stay `unfinished`.
    pub(crate) fn add_other_answer<O>(
        &self,
        found: &mut Vec<OtherAnswer<O>>,
        turns: impl Fn(&[Set]) -> Result<bool, StudyError>,
        search: impl Fn(&[Set]) -> Result<Option<(O, Vec<Set>)>, StudyError>,
        unfinished: O,
    ) -> Result<(), StudyError> {
        let mut other = Some((unfinished, Vec::new()));
        if found.len() < MAX_REPEATED_SEARCHES {
            other = search(&self.sets())?;
        }
        if let Some((outcome, sets)) = other {
            let threshold = self.threshold(turns)?;
            found.push(OtherAnswer {
                path: threshold.path,
                below: threshold.below,
                above: threshold.above,
                at: self.value.to_owned(),
                outcome,
                settings: settings(&sets),
            });
        }
        Ok(())
    }

    /// The changes for a value; `None` if the model is not valid with it.
    fn allowed(&self, value: &str) -> Option<Vec<Set>> {
        let sets = Vec::from_iter(self.assumption.sets(value));
        self.bench.model(&sets).map(|_| sets)
    }
}
