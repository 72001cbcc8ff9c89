//! The driver of all fixes. It puts the changes that a search has found to the one test, ranks them, and finds their price.

use super::change::Change;
use super::choose::{Finalist, choose};
use super::found::Found;
use super::other_faults::OtherFaults;
use super::price::Hardware;
use super::trade_offs::{lost_or_degraded, measured};
use itertools::{Itertools, chain};
use model::Loaded;
use record::error::StudyError;
use trials::bench::Bench;
use trials::conditions::Conditions;
use trials::effort::Effort;
use trials::stress::{Row, StressTest, of_slos};

/// So many kinds of change are confirmed on fresh seeds, each at so many amounts.
const MAX_CONFIRMED: usize = 3;
const MAX_AMOUNTS: usize = 3;
/// The events for undecided finalists, where the choice is only a part of another answer.
const EVENTS_OF_A_SIDE_CHOICE: u64 = 1_000_000;

/// Tests changes against what happens to the model of a bench.
pub(crate) struct Fixer<'a> {
    pub(super) stress: StressTest<'a>,
    pub(super) faults: OtherFaults<'a>,
}

impl<'a> Fixer<'a> {
    /// `None` if the model is not valid. The `conditions` have a load or a loss; a scenario belongs into the bench.
    pub(crate) fn under(
        bench: &Bench<'a>,
        conditions: &Conditions,
        effort: Effort,
    ) -> Result<Option<Self>, StudyError> {
        Ok(StressTest::under(bench, conditions, effort)?.map(Self::with))
    }

    pub(super) fn with(stress: StressTest<'a>) -> Self {
        let faults = OtherFaults::new(stress.bench.clone(), &stress.loaded);
        Self { stress, faults }
    }

    /// The best of what a search has `found`, at the least amount that fresh seeds `confirm`, and with its price.
    pub(crate) fn best<'f>(
        (bench, conditions): (&Bench<'a>, &Conditions),
        found: impl IntoIterator<Item = &'f Found>,
        confirm: impl Fn(&Change) -> Result<bool, StudyError>,
    ) -> Result<Option<Change>, StudyError> {
        let mut confirmed = Vec::new();
        let kinds = found.into_iter().unique_by(|found| found.change.kind());
        for found in kinds.take(MAX_CONFIRMED) {
            // Hardware costs money, so it gets only what the search has needed.
            let count = if found.hardware == 0.0 {
                MAX_AMOUNTS
            } else {
                1
            };
            let amounts = std::iter::successors(Some(found.change.clone()), Change::stronger);
            for change in amounts.take(count) {
                if confirm(&change)? {
                    confirmed.push(change);
                    break;
                }
            }
        }
        let ranked = Self::best_first((bench, conditions), confirmed, 1)?;
        Ok(ranked.into_iter().next().map(|(_, change)| change))
    }

    /// The changes that pass the test, each with its position among those given and with its price. The best are first, and those
    /// with a risk, or that skip a write, are last. The list ends after so many `wanted` ones without.
    pub(crate) fn best_first(
        (bench, conditions): (&Bench<'a>, &Conditions),
        changes: Vec<Change>,
        wanted: usize,
    ) -> Result<Vec<(usize, Change)>, StudyError> {
        if changes.is_empty() {
            return Ok(Vec::new());
        }
        let Some(mut fixer) = Self::under(bench, conditions, Effort::ONCE)? else {
            return Ok(changes.into_iter().enumerate().collect());
        };
        let (mut harmless, mut harmful) = (Vec::new(), Vec::new());
        for mut finalist in fixer.ranked(changes)? {
            if harmless.len() == wanted {
                break;
            }
            fixer.add_price(&mut finalist)?;
            let is_last = finalist.risk() > 0.0 || finalist.change.skips_a_write().is_some();
            let list = if is_last { &mut harmful } else { &mut harmless };
            list.push((finalist.known, finalist.change));
        }
        Ok(chain(harmless, harmful).collect())
    }

    /// The position of the change that the ranking puts first, among those that pass the test.
    pub(crate) fn first(&self, changes: Vec<Change>) -> Result<Option<usize>, StudyError> {
        Ok(self.ranked(changes)?.first().map(|first| first.known))
    }

    /// Why a change is no fix; `None` if it passes the test.
    pub(crate) fn objection(&self, change: &Change) -> Result<Option<String>, StudyError> {
        Ok(self.stress.row(&change.sets(), None)?.objection)
    }

    /// What is wrong with a change that is taken in any case: its objection, its price, and where it is not enough.
    pub(crate) fn drawbacks(&mut self, change: Change) -> Result<Vec<String>, StudyError> {
        let row = self.stress.row(&change.sets(), None)?;
        if let Some(objection) = row.objection {
            return Ok(vec![objection]);
        }
        let case = row.fails_if(|outcome| of_slos(outcome).holds());
        let mut finalist = self.finalist(change, (), row);
        self.add_price(&mut finalist)?;
        let harder = case.map(|case| format!("an SLO is missed if {case}"));
        Ok(chain(finalist.change.price, harder).collect())
    }

    fn ranked(&self, changes: Vec<Change>) -> Result<Vec<Finalist<'a, usize>>, StudyError> {
        let mut finalists = Vec::new();
        for (position, change) in changes.into_iter().enumerate() {
            let row = self.stress.row(&change.sets(), None)?;
            if row.objection.is_none() {
                finalists.push(self.finalist(change, position, row));
            }
        }
        if finalists.len() > 1 {
            choose(&self.stress, &mut finalists, EVENTS_OF_A_SIDE_CHOICE)?;
        }
        Ok(finalists)
    }

    pub(super) fn finalist<T>(&self, change: Change, known: T, row: Row<'a>) -> Finalist<'a, T> {
        let hardware = Hardware::between(self.today(), &row.as_written().variant.model).size;
        Finalist::new(change, known, row, hardware)
    }

    fn today(&self) -> &Loaded {
        &self.stress.loaded
    }

    /// Gives a change what it makes worse: under the standard faults, in the incident, and without any fault.
    pub(super) fn add_price<T>(
        &mut self,
        finalist: &mut Finalist<'a, T>,
    ) -> Result<(), StudyError> {
        let today = &self.stress.today.as_written().variant;
        let changed = &finalist.row.as_written().variant;
        // More hardware makes no fault worse.
        if finalist.hardware == 0.0 {
            let known = lost_or_degraded(today, changed);
            finalist.price = self.faults.price(&finalist.change.sets(), &known)?;
        }
        finalist.change.price = Vec::from_iter(chain!(
            finalist.price.iter().map(|price| price.words.clone()),
            measured(today, changed),
            finalist.row.daily_price.clone()
        ));
        Ok(())
    }
}
