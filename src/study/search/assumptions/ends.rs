//! The one loop over assumed values, for searches whose answer is more than a figure. They are tried one at a time, at
//! the ends of their ranges.

use crate::StudyError;
use crate::trials::bench::Bench;
use crate::trials::knob::bisect;
use crate::trials::quantity::number;
use model::{Alternatives, Assumption, Set};

/// An end of the range of an assumed value, or an alternative.
pub(crate) struct End<'a> {
    bench: &'a Bench<'a>,
    pub(crate) assumption: &'a Assumption,
    pub(crate) value: &'a str,
}

/// Tries the ends of each assumption, until that has taken a `budget` of events. Returns the warning about those that were
/// not tried; without a budget, these are all.
pub(crate) fn try_ends(
    bench: &Bench<'_>,
    assumptions: &[&Assumption],
    budget: Option<u64>,
    mut try_end: impl FnMut(&End<'_>) -> Result<(), StudyError>,
) -> Result<Option<String>, StudyError> {
    let before = bench.work();
    for (done, assumption) in assumptions.iter().enumerate() {
        if budget.is_none_or(|budget| bench.work() - before > budget) {
            let (count, all) = (assumptions.len() - done, assumptions.len());
            return Ok(Some(format!(
                "the answer may depend on assumed values that were not tried ({count} of {all})"
            )));
        }
        for value in assumption.ends() {
            let end = End {
                bench,
                assumption,
                value,
            };
            if end.allows(value) {
                try_end(&end)?;
            }
        }
    }
    Ok(None)
}

impl End<'_> {
    pub(crate) fn path(&self) -> String {
        self.assumption.path().to_owned()
    }

    pub(crate) fn sets(&self) -> Vec<Set> {
        self.assumption.sets(self.value).collect()
    }

    /// If the answer turns here: the value below which it does, or that above which. Neither for an alternative.
    pub(crate) fn threshold(
        &self,
        turns: impl Fn(Vec<Set>) -> Result<bool, StudyError>,
    ) -> Result<(Option<String>, Option<String>), StudyError> {
        if !matches!(self.assumption.range, Alternatives::Between(..)) {
            return Ok((None, None));
        }
        let mut outcome = Ok(());
        let ends = [self.assumption.assumed.clone(), self.value.to_owned()];
        let [same, _] = bisect(ends, |value| {
            let turns = self
                .allows(value)
                .then(|| turns(self.assumption.sets(value).collect()))?;
            turns.map_err(|error| outcome = Err(error)).ok()
        });
        let is_below = number(self.value) < number(&same);
        outcome.map(|()| {
            if is_below {
                (Some(same), None)
            } else {
                (None, Some(same))
            }
        })
    }

    fn allows(&self, value: &str) -> bool {
        self.bench
            .model(&Vec::from_iter(self.assumption.sets(value)))
            .is_some()
    }
}
