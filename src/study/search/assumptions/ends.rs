//! The one loop over assumed values, for searches whose answer is more than a figure. They are tried one at a time, at
//! the ends of their ranges.

use crate::StudyError;
use crate::search::advice::{OtherAnswer, settings};
use crate::trials::bench::Bench;
use crate::trials::quantity::{number, significant, written};
use crate::trials::threshold::{Scale, Threshold, side};
use model::{Alternatives, Assumption, Dimension, Set, parse_quantity};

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
        let [same, _] = narrow(ends, |value| {
            let sets = self.allowed(value)?;
            turns(sets).map_err(|error| outcome = Err(error)).ok()
        });
        outcome.map(|()| sides(same, self.value))
    }

    /// What an answer that `turns` here becomes: an outcome, with these values.
    pub(crate) fn other_answer<O>(
        &self,
        turns: impl Fn(Vec<Set>) -> Result<bool, StudyError>,
        (outcome, sets): (O, Vec<Set>),
    ) -> Result<OtherAnswer<O>, StudyError> {
        let (below, above) = self.threshold(turns)?;
        Ok(OtherAnswer {
            path: self.path(),
            below,
            above,
            at: self.value.to_owned(),
            outcome,
            settings: settings(&sets),
        })
    }

    /// The changes for a value; `None` if the model is not valid with it.
    fn allowed(&self, value: &str) -> Option<Vec<Set>> {
        let sets = Vec::from_iter(self.assumption.sets(value));
        self.bench.model(&sets).map(|_| sets)
    }
}

/// The value at which an answer still `holds`, as the one below which it turns, or as that above which.
pub(super) fn sides(holds: String, turns: &str) -> (Option<String>, Option<String>) {
    if number(turns) < number(&holds) {
        (Some(holds), None)
    } else {
        (None, Some(holds))
    }
}

/// Narrows the way from a value with which an answer is the `same` to one with which it is another. `turns` gives `None`
/// for a value that cannot be tried, such as 1.5 workers, which ends the search.
pub(super) fn narrow(
    [mut same, mut other]: [String; 2],
    mut turns: impl FnMut(&str) -> Option<bool>,
) -> [String; 2] {
    let Some(((dimension, from), (_, to))) = parse_quantity(&same).zip(parse_quantity(&other))
    else {
        return [same, other];
    };
    let is_whole = same.parse::<u64>().and(other.parse::<u64>()).is_ok();
    let is_percent =
        dimension == Dimension::Number && (same.ends_with('%') || other.ends_with('%'));
    let mut search = Threshold::between(Scale::Quantity { is_whole }, from.min(to), from.max(to));
    while let Some(value) = search.next() {
        let text = if is_percent {
            format!("{}%", significant(100.0 * value, 2))
        } else {
            written(dimension, value, 4)
        };
        let Some(has_turned) = turns(&text) else {
            break;
        };
        search.tell(value, Some(side(has_turned == (to < from))));
        *(if has_turned { &mut other } else { &mut same }) = text;
    }
    [same, other]
}
