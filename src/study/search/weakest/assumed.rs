//! The assumed values with which other sets hurt, or the total is another. They are tried on
//! the sets that are closest to an SLO.

use super::examiner::{Effect, effect_of};
use super::minutes::{Ledger, total_of};
use super::search::{Faults, Search};
use super::staged::{Staged, Tested};
use super::{Dependence, Weakest, WeakestPlan, name};
use crate::assumptions::{End, left_open, try_ends};
use crate::catalogue::{Entry, SECTION};
use model::{Alternatives, Assumption, Loaded, Set};
use record::error::StudyError;
use sorted::Order;
use std::collections::BTreeMap;
use trials::effort::FAR_MISSED;
use trials::evaluate::fill;

/// The events for all assumptions.
const BUDGET: f64 = 60e6;
/// At least so many sets are tried at each end.
const MIN_SETS: usize = 4;

/// Adds what the result depends on, and warnings about what was not tried.
pub(super) fn depends(
    search: &Search<'_>,
    loaded: &Loaded,
    plan: &WeakestPlan,
    record: &mut Weakest,
) -> Result<(), StudyError> {
    let assumptions = left_open(loaded, Some(&loaded.model), |_| false);
    let staged = &search.examiner.staged;
    let ends: usize = assumptions.iter().map(|one| one.ends().len()).sum();
    let tolerated = search.distinct_tolerated().map(|at| vec![at]);
    let hurting = search.minimal(Effect::Hurts);
    let mut sets = Vec::from_iter(tolerated.chain(hurting.iter().map(|group| group[0].clone())));
    // As a ratio to what the objective allows.
    let distance = |set: &Faults| {
        let used = search.tested(set).map(|it| (1.0 - it.margin()).max(0.01));
        used.map_or(f64::MAX, |used| libm::log(used).abs())
    };
    sets.order_by(|a, b| distance(a).total_cmp(&distance(b)));
    let runs = staged.budget(BUDGET) / staged.usual.events.max(1);
    let count = (runs as usize / ends.max(1)).max(MIN_SETS).min(sets.len());
    let mut retry = Retry {
        search,
        plan,
        sets: &sets[..count],
        workload: record.workload.clone(),
        idle: Vec::new(),
    };
    let budget = (!plan.as_assumed).then(|| staged.budget(2.0 * BUDGET));
    if budget.is_some() && ends > 0 && count < sets.len() {
        record.warnings.push(format!(
            "assumed values were tried on the {count} of {} sets that are closest to an SLO",
            sets.len()
        ));
    }
    if budget.is_some() {
        retry.idle = vec![retry.idle(&assumptions, 0)?, retry.idle(&assumptions, 1)?];
    }
    let untried = try_ends(&staged.bench, &assumptions, budget, |end| {
        record.depends.extend(retry.dependence(end)?);
        Ok(())
    })?;
    record.warnings.extend(untried);
    Ok(())
}

struct Retry<'a> {
    search: &'a Search<'a>,
    plan: &'a WeakestPlan,
    sets: &'a [Faults],
    /// The workload or queue whose total is given.
    workload: String,
    /// Those of the low ends, and of the high ones.
    idle: Vec<Idle>,
}

/// Ends of ranges that change nothing at all without faults, such as limits that are not reached.
#[derive(Default)]
struct Idle {
    ends: Vec<Set>,
    /// The sets on which all of them together change anything. Only there are they tried alone.
    felt: Vec<Faults>,
}

impl<'a> Retry<'a> {
    /// The tests with another value; if that is about faults, also the model and its catalogue.
    fn with(&self, assumed: &[Set]) -> (Staged<'a>, Option<(Vec<Entry>, Loaded)>) {
        let examiner = &self.search.examiner;
        let mut staged = examiner.staged.clone();
        staged.bench = staged.bench.with(assumed);
        let loaded = is_about_faults(&assumed[0])
            .then(|| staged.bench.loaded(&[]))
            .flatten();
        let other = loaded.map(|loaded| (self.plan.catalogue(&loaded), loaded));
        let other = other.filter(|(entries, _)| entries.len() == examiner.entries.len());
        (staged, other)
    }

    /// Those of one `side` of the ranges.
    fn idle(&self, assumptions: &[Assumption], side: usize) -> Result<Idle, StudyError> {
        let (examiner, mut idle) = (&self.search.examiner, Idle::default());
        for one in assumptions {
            if let Alternatives::Between(low, high) = &one.range
                && let end = [low, high][side]
                && let sets = Vec::from_iter(one.sets(end))
                && *end != one.assumed
                && !is_about_faults(&sets[0])
                && let Some(calm) = self.with(&sets).0.screen(&[])?
                && calm.judgement == examiner.calm.judgement
            {
                idle.ends.extend(sets);
            }
        }
        let sets = if idle.ends.is_empty() { &[] } else { self.sets };
        let mut same = BTreeMap::new();
        fill(&mut same, sets, examiner.staged.bench.progress, |set| {
            let screened = self.screen(&self.with(&idle.ends).0, &examiner.entries(set), set)?;
            let both = self.search.finding(set).zip(screened);
            Ok(both.is_some_and(|(found, screened)| found.was_screened_as(&screened)))
        })?;
        idle.felt = sets.iter().filter(|set| !same[*set]).cloned().collect();
        Ok(idle)
    }

    /// At a glance, if that was enough with the assumed values.
    fn screen(
        &self,
        staged: &Staged<'_>,
        entries: &[&Entry],
        set: &[usize],
    ) -> Result<Option<Tested>, StudyError> {
        let tested = self.search.tested(set);
        let was_clear = tested.is_some_and(|it| it.is_glance || it.margin() <= FAR_MISSED);
        staged.screen_quickly(entries, was_clear)
    }

    /// Whether a set is a weakness with one value and not with the other. The empty set stands for no faults.
    fn flips(
        &self,
        assumed: &[Set],
        set: &[usize],
        must_confirm: bool,
    ) -> Result<bool, StudyError> {
        let (staged, other) = self.with(assumed);
        let own = &self.search.examiner.entries;
        let all = other.as_ref().map_or(own, |(entries, _)| entries);
        let entries = Vec::from_iter(set.iter().map(|at| &all[*at]));
        let missed = self.search.tested(set).is_some_and(|it| it.margin() < 0.0);
        let screened = self.screen(&staged, &entries, set)?;
        let flips = screened.is_some_and(|it| (it.margin() < 0.0) != missed);
        if !(flips && must_confirm) {
            return Ok(flips);
        }
        let other_harm = if missed { Effect::None } else { Effect::Hurts };
        let confirmed = staged.confirm(&entries, 2)?;
        Ok(confirmed.is_some_and(|it| effect_of(&it) == other_harm))
    }

    fn dependence(&self, end: &End<'_>) -> Result<Option<Dependence>, StudyError> {
        let (assumed, at) = (end.sets(), end.value.to_owned());
        let mut found = Dependence {
            path: end.path(),
            at,
            ..Dependence::default()
        };
        let is_rate = |key| ["mtbf", "mttr", "manual_recovery"].contains(&key);
        if found.path.split('.').any(is_rate)
            && let (_, Some((entries, loaded))) = self.with(&assumed)
        {
            let ledgers = Ledger::all(self.search, &entries, &loaded.sources, 1.0);
            found.bad_minutes_per_year = Some(total_of(&ledgers, &self.workload));
            return Ok(Some(found));
        }
        let idle = self.idle.iter().find(|it| it.ends.contains(&assumed[0]));
        found.missed_without_faults = idle.is_none() && self.flips(&assumed, &[], true)?;
        let mut first = found.missed_without_faults.then_some(&[][..]);
        let sets = idle.map_or(self.sets, |it| &it.felt);
        let sets = if first.is_some() { &[] } else { sets };
        let (mut flips, progress) = (BTreeMap::new(), self.search.examiner.staged.bench.progress);
        fill(&mut flips, sets, progress, |set| {
            self.flips(&assumed, set, true)
        })?;
        for set in sets {
            if flips[set] {
                let name = name(self.search.examiner.entries(set));
                match self.search.effect(set) {
                    Some(Effect::Hurts) => found.removes.push(name),
                    _ => found.adds.push(name),
                }
                first.get_or_insert(set);
            }
        }
        let Some(first) = first else {
            return Ok(None);
        };
        let threshold = end.threshold(|assumed| self.flips(assumed, first, false))?;
        (found.below, found.above) = (threshold.below, threshold.above);
        Ok(Some(found))
    }
}

fn is_about_faults(set: &Set) -> bool {
    let sections = [SECTION, "faults", "deployments", "config"];
    sections.iter().any(|it| set.path.starts_with(it))
}
