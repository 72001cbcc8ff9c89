//! The assumed values with which other sets hurt, or the total is another. They are tried one at a time, at the ends of
//! their ranges, on the sets that are closest to an objective.

use super::bench::Bench;
use super::minutes::Ledger;
use super::search::{Faults, Harm, Search, harm_of};
use super::{Turn, WeakestPlan, name};
use crate::StudyError;
use crate::search::catalogue::{Entry, SECTION};
use crate::trials::knob::threshold;
use model::{Assumption, Loaded};
use std::collections::BTreeMap;

/// The events for all assumptions.
const BUDGET: f64 = 60e6;
/// At least so many sets are tried at each end.
const MIN_SETS: usize = 4;

/// Adds the turns, and warnings about what was not tried.
pub(super) fn turns(
    search: &Search<'_>,
    loaded: &Loaded,
    plan: &WeakestPlan,
    (turns, warnings): (&mut Vec<Turn>, &mut Vec<String>),
) -> Result<(), StudyError> {
    let (assumptions, bench) = (loaded.sources.assumptions(), &search.examiner.bench);
    let ends = assumptions
        .iter()
        .flat_map(|one| one.ends().into_iter().map(move |end| (one, end)));
    let ends = Vec::from_iter(ends);
    let mut sets = Vec::from_iter(search.distinct_tolerated().into_iter().map(|at| vec![at]));
    sets.extend(
        search
            .minimal(Harm::Hurts)
            .iter()
            .map(|group| group[0].clone()),
    );
    let judged = |set: &Faults| search.finding(set).and_then(|it| it.judged.as_ref());
    // As a ratio to what the objective allows.
    let distance = |set| {
        judged(set).map_or(f64::MAX, |it| {
            libm::log((1.0 - it.margin()).max(0.01)).abs()
        })
    };
    let mut sets = Vec::from_iter(&sets);
    sets.sort_by(|a, b| distance(a).total_cmp(&distance(b)));
    let runs = bench.budget(BUDGET) / bench.usual_events.max(1);
    let count = (runs as usize / ends.len().max(1))
        .max(MIN_SETS)
        .min(sets.len());
    let retry = Retry {
        search,
        plan,
        sets: &sets[..count],
    };
    let wanted = Vec::from_iter((0..ends.len()).filter(|_| !plan.as_assumed));
    let (mut found, work) = (BTreeMap::new(), (2.0 * BUDGET, count as u64 + 1));
    let outcome = bench.within(work, &mut found, &wanted, |at| {
        retry.turn(ends[*at].0, ends[*at].1)
    });
    if found.len() < ends.len() {
        let untried = ends.len() - found.len();
        warnings.push(format!(
            "the result may depend on assumed values: {untried} of the {} ends of their ranges were not tried",
            ends.len()
        ));
    }
    if !found.is_empty() && count < sets.len() {
        warnings.push(format!(
            "assumed values were tried on the {count} of {} sets that are closest to an objective",
            sets.len()
        ));
    }
    turns.extend(found.into_values().flatten());
    outcome
}

struct Retry<'a> {
    search: &'a Search<'a>,
    plan: &'a WeakestPlan,
    sets: &'a [&'a Faults],
}

impl<'a> Retry<'a> {
    /// The bench with another value; if that is about faults, also the model and its catalogue.
    fn with(
        &self,
        assumption: &Assumption,
        value: &str,
    ) -> (Bench<'a>, Option<(Loaded, Vec<Entry>)>) {
        let examiner = &self.search.examiner;
        let mut bench = examiner.bench.clone();
        bench.sets.extend(assumption.sets(value));
        let sections = [SECTION, "faults", "deployments", "config"];
        let is_about_faults = sections.iter().any(|it| assumption.path().starts_with(it));
        let loaded = is_about_faults
            .then(|| bench.template.loaded(&bench.sets).ok())
            .flatten();
        let other = loaded.map(|loaded| {
            let entries = self.plan.catalogue(&loaded);
            (loaded, entries)
        });
        (
            bench,
            other.filter(|(_, entries)| entries.len() == examiner.entries.len()),
        )
    }

    /// Whether a set is a weakness with one value and not with the other. The empty set stands for no faults.
    fn flips(
        &self,
        assumption: &Assumption,
        value: &str,
        set: &[usize],
        must_confirm: bool,
    ) -> Result<bool, StudyError> {
        let (bench, other) = self.with(assumption, value);
        let all = other
            .as_ref()
            .map_or(&self.search.examiner.entries, |(_, entries)| entries);
        let entries = Vec::from_iter(set.iter().map(|at| &all[*at]));
        let judged = self.search.finding(set).and_then(|it| it.judged.as_ref());
        let missed = judged.is_some_and(|it| it.margin() < 0.0);
        if bench
            .screen(&entries, 1)?
            .is_none_or(|it| (it.margin() < 0.0) == missed)
        {
            return Ok(false);
        }
        if !must_confirm {
            return Ok(true);
        }
        let other_harm = if missed { Harm::None } else { Harm::Hurts };
        Ok(bench
            .confirm(&entries, 2)?
            .is_some_and(|it| harm_of(&it) == other_harm))
    }

    fn turn(&self, assumption: &Assumption, end: &str) -> Result<Option<Turn>, StudyError> {
        let mut turn = Turn {
            path: assumption.path().to_owned(),
            at: end.to_owned(),
            ..Turn::default()
        };
        let is_rate = turn
            .path
            .split('.')
            .any(|key| ["mtbf", "mttr", "manual_recovery"].contains(&key));
        if is_rate && let (_, Some((loaded, entries))) = self.with(assumption, end) {
            let ledger = Ledger::new(self.search, &entries, &loaded.sources, 1.0);
            turn.bad_minutes_per_year = Some(ledger.total().mean);
            return Ok(Some(turn));
        }
        turn.missed_without_faults = self.flips(assumption, end, &[], true)?;
        let mut first = turn.missed_without_faults.then_some(&[][..]);
        for set in self.sets.iter().filter(|_| !turn.missed_without_faults) {
            if self.flips(assumption, end, set, true)? {
                let hurts = self
                    .search
                    .finding(set)
                    .is_some_and(|it| it.harm == Harm::Hurts);
                let names = if hurts {
                    &mut turn.removes
                } else {
                    &mut turn.adds
                };
                names.push(name(self.search.examiner.entries(set)));
                first.get_or_insert(set);
            }
        }
        let Some(first) = first else {
            return Ok(None);
        };
        // The threshold must be a value that the model allows, so not 1.5 workers.
        let is_invalid = |value: &str| self.with(assumption, value).0.model(&[]).is_none();
        let flips =
            |value: &str| Ok(is_invalid(value) || self.flips(assumption, value, first, false)?);
        (turn.below, turn.above) = threshold(assumption, end, &flips)?;
        Ok(Some(turn))
    }
}
