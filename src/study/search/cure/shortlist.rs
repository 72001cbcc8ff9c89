//! Proposes the finalists among what a search has found, and picks the rows of the table from their ranking.

use super::change::{Change, Id, Lever, Prior};
use super::found::Found;
use super::screen::Screen;
use super::trial::{Entry, Trial};
use diagnosis::{Cure, CureOutcome, CureSearch, Effort};
use itertools::{Itertools, chain};
use record::error::StudyError;
use sorted::{Order, Ordered, SortedSet};
use trials::ranking::Criterion;

/// The rows that the search may fill.
pub(super) const MAX_FIXES: usize = 3;
/// The topics under which fixes appear as they are confirmed.
const TOPICS: [&str; MAX_FIXES] = ["fix 1", "fix 2", "fix 3"];
/// So many proposals may be refused before the rest of their kind is given up.
const MAX_REFUSED: usize = 3;
/// A change with so many more points than a finalist is not proposed beside it.
const MAX_EXTRA_POINTS: f64 = 3.5;
/// The same if that finalist has no price, and meets the SLOs under every condition. Another one could only win by a trifle.
const MAX_EXTRA_POINTS_OF_A_RIVAL: f64 = 1.5;
/// Hardware helps against any overload, and would otherwise fill the table.
const MAX_WITH_HARDWARE: usize = 2;

/// The blocks whose recipes are forms of one mechanism.
const ONE_MECHANISM: [&str; 4] = ["retry", "fallback", "shutdown", "rollback"];

/// What has been tested so far.
#[derive(Default)]
pub(super) struct Shortlist<'a> {
    /// Those that have passed the test; after the choice, the best first.
    pub(super) finalists: Vec<Entry<'a>>,
    /// The settings that may decide the incident, the likeliest first.
    pub(super) suspects: Vec<Found>,
    /// The words of all changes.
    examined: SortedSet<String>,
    /// Those that were enough on the screen but have not passed, each with the reason.
    rejected: Vec<String>,
}

impl<'a> Shortlist<'a> {
    /// Tests these changes in their order, until so many more are finalists.
    pub(super) fn propose<'f>(
        &mut self,
        (trial, screen): (&Trial<'a>, &Screen<'_>),
        changes: impl Iterator<Item = &'f Found>,
        count: usize,
    ) -> Result<(), StudyError> {
        let (most, mut refused) = (self.finalists.len() + count, 0);
        let mut max_burden = f64::INFINITY;
        for found in changes {
            if self.finalists.len() >= most || refused >= MAX_REFUSED || found.burden() > max_burden
            {
                break;
            }
            if self.is_covered(found) || !self.examined.insert(found.change.words()) {
                continue;
            }
            match trial.confirm(found, screen)? {
                Ok(entry) => {
                    if let Some(topic) = TOPICS.get(self.found().count()) {
                        trial.bench.progress.tell(topic, entry.change.words());
                    }
                    let fix = &entry;
                    let is_complete = fix.is_enough()
                        && fix.hardware == 0.0
                        && fix.cure().fails_if.is_none()
                        && fix.cure().fix.drawbacks.is_empty();
                    let margin = if is_complete {
                        MAX_EXTRA_POINTS_OF_A_RIVAL
                    } else {
                        MAX_EXTRA_POINTS
                    };
                    max_burden = max_burden.min(found.burden() + margin);
                    self.finalists.push(entry);
                }
                Err(why) => {
                    self.reject(found, &why);
                    refused += 1;
                }
            }
        }
        Ok(())
    }

    /// Whether finalists that are as good already do what a change does.
    fn is_covered(&self, found: &Found) -> bool {
        let sets = found.change.sets();
        let mut rivals = self
            .found()
            .filter(|fix| fix.cure().holds || !found.holds());
        let hardware = rivals.clone().filter(|fix| fix.hardware > 0.0).count();
        found.hardware > 0.0 && hardware >= MAX_WITH_HARDWARE
            || rivals.any(|fix| repeats(&found.change, &fix.change))
            || self
                .finalists
                .iter()
                .any(|entry| entry.change.sets() == sets)
    }

    pub(super) fn reject(&mut self, found: &Found, why: &str) {
        let words = format!("{}, because {why}", found.change.words());
        if found.outcome.harm == 0.0 && !self.rejected.contains(&words) {
            self.rejected.push(words);
        }
    }

    /// The finalists that the search has found, and not the user.
    pub(super) fn found(&self) -> impl Iterator<Item = &Entry<'a>> + Clone {
        self.finalists.iter().filter(|fix| !fix.is_given())
    }

    /// Whether the search has found a sound change that meets the SLOs without hiding failures.
    pub(super) fn has_fix(&self) -> bool {
        self.found().any(Entry::is_enough)
    }

    /// How far a change is from the mistake in the model: the suspects in their order, and then the nearest to the root cause.
    pub(super) fn distance(&self, change: &Change, irrelevance: f64) -> (usize, u64) {
        let position = self.suspects.iter().position(|it| it.moves_as(change));
        (position.unwrap_or(usize::MAX), irrelevance.abs().to_bits())
    }

    /// The positions of the finalists that get a row: the user's own, and the best of the others. Those include the best
    /// setting, which scripts apply, and the change that is nearest to the root cause.
    pub(super) fn shown(&self) -> Vec<usize> {
        let fix = |at: &usize| &self.finalists[*at];
        let (given, mut found): (Vec<_>, Vec<_>) =
            (0..self.finalists.len()).partition(|at| fix(at).is_given());
        found.retain(|at| self.twin_of(*at).is_none());
        let mut enough = found.iter().filter(|at| fix(at).is_enough());
        let irrelevance = |at: &usize| fix(at).known.irrelevance;
        let nearest =
            (enough.clone()).min_by_key(|at| self.distance(&fix(at).change, irrelevance(at)));
        // Beside a fix that is sure to meet the SLOs, one that may miss them is no help.
        let sureness = |at: &usize| (fix(at).cure().holds, fix(at).cure().is_sure);
        let least = enough.clone().chain(&given).map(sureness).max();
        let rest = found.iter().filter(|at| Some(sureness(at)) >= least);
        let setting = enough.find(|at| fix(at).cure().effort == Effort::Setting);
        // A further row goes to a fix without drawbacks, and near the cause.
        let has_drawbacks = |at: &usize| !fix(at).cure().fix.drawbacks.is_empty();
        let further = rest.clone().ordered_by(|a, b| {
            let by_drawbacks = has_drawbacks(a).cmp(&has_drawbacks(b));
            by_drawbacks.then(irrelevance(a).total_cmp(&irrelevance(b)))
        });
        let best = chain!(rest.take(1), setting, nearest, further);
        let rows = best.unique().take(MAX_FIXES).chain(&given);
        rows.copied().ordered().collect()
    }

    /// The first finalist before this one with which the incident takes the same course.
    fn twin_of(&self, at: usize) -> Option<usize> {
        let mut better = self.finalists[..at].iter();
        better.position(|other| other.has_same_effect(&self.finalists[at]))
    }

    /// The best policy that helps the SLO at stake without harm, if it is not enough and all fixes need hardware or code.
    fn partial(&self) -> Option<usize> {
        let mut all = self.finalists.iter();
        let best = all.position(|fix| {
            fix.is_policy() && !fix.cure().holds && fix.helps() && !fix.does_harm()
        })?;
        let shown = self.shown();
        let has_free = shown.iter().any(|at| self.finalists[*at].is_free());
        (!has_free && !shown.contains(&best)).then_some(best)
    }

    /// The rows of the table.
    pub(super) fn rows(&self) -> Vec<&Entry<'a>> {
        let all = self.shown().into_iter().chain(self.partial());
        all.map(|at| &self.finalists[at]).collect()
    }

    /// Lets the fixes that meet the SLOs go first unless they have a risk. One that needs a faster platform is the last of those
    /// without a risk, if another one has no price at all. Of tied fixes, one that makes a standard fault worse is the later.
    pub(super) fn demote_harmful(&mut self) {
        let count = self.finalists.iter().rposition(Entry::is_enough);
        let leading = &mut self.finalists[..count.map_or(0, |last| last + 1)];
        let has_better = leading.iter().any(|fix| {
            fix.is_enough() && !fix.change.is_cut() && fix.cure().fix.drawbacks.is_empty()
        });
        for mut at in 1..leading.len() {
            while let [.., before, fix] = &leading[..=at]
                && before.price.is_some()
                && (fix.is_enough() && fix.hardware == 0.0 && fix.change.price.is_empty())
                && fix.is_tied_with(before)
            {
                leading.swap(at, at - 1);
                at -= 1;
            }
        }
        leading.order_by_key(|fix| has_better && fix.change.is_cut());
        leading.order_by(|a, b| a.risk().total_cmp(&b.risk()));
    }

    /// Fills the lists of a record, and returns the fixes that only change settings.
    pub(super) fn write(&self, record: &mut CureSearch) -> Vec<Cure> {
        let shown = self.shown();
        let others = Vec::from_iter((0..self.finalists.len()).filter(|at| !shown.contains(at)));
        let (mut cures, mut tie, mut unnamed) =
            (Vec::new(), Vec::<&Entry<'_>>::new(), others.clone());
        for (rank, &at) in (1..).zip(&shown) {
            let entry = &self.finalists[at];
            let mut cure = Cure {
                rank: Some(rank),
                ..entry.cure().clone()
            };
            // A finalist without a row may have set it back, which says nothing about the rows above it.
            cure.row.is_tied = tie.iter().any(|above| entry.is_tied_with(above));
            if !cure.row.is_tied {
                cure.row.behind = tie.last().and_then(|above| entry.behind(above)).cloned();
                let criterion = cure.row.behind.as_ref().map(|lead| &lead.criterion);
                cure.row.loses_more_work = criterion == Some(&Criterion::LostWork);
                tie.clear();
            }
            tie.push(entry);
            let ties = unnamed.extract_if(.., |other| {
                let own = &self.finalists[*other];
                let is_twin = self.twin_of(*other) == Some(at) && !own.does_harm();
                is_twin || own.cure().holds == cure.holds && own.is_tied_with(entry)
            });
            cure.row.ties = ties.map(|at| self.finalists[at].change.words()).collect();
            match cure.effort {
                Effort::Setting => cures.push(cure),
                _ => record.reworks.push(cure),
            }
        }
        let others = others.iter().map(|at| &self.finalists[*at]);
        let settings = others.filter(|fix| fix.is_enough() && fix.cure().effort == Effort::Setting);
        record.others = settings.map(|fix| fix.cure().clone()).collect();
        let partial = self.partial().map(|at| self.finalists[at].cure());
        record.partial.extend(partial.cloned());
        record.outcome = match &cures[..] {
            _ if cures.iter().any(|cure| cure.holds && !cure.hides) => CureOutcome::Found,
            [] => CureOutcome::NothingHelps,
            _ => CureOutcome::NotEnough,
        };
        if let Some(table) = &mut record.table {
            table.rejected.clone_from(&self.rejected);
        }
        cures
    }
}

/// Whether a change moves all mechanisms that a `better` one moves, and at the same places. A value that the file states may be
/// the wrong one, so only a change of the same value repeats that. Nor does an amount repeat a switch.
fn repeats(change: &Change, better: &Change) -> bool {
    let is_recipe = |lever: &Lever| matches!(lever.id, Id::Apply(_));
    let is_same = |own: &Lever, other: &Lever| {
        own.id.block() == other.id.block()
            && (own.id == other.id
                || !is_recipe(own) && !is_recipe(other)
                || ONE_MECHANISM.contains(&own.id.block()))
            && (own.id == other.id || !matches!(own.id, Id::Set(_)))
            && (own.owner == other.owner
                || own.places.iter().any(|place| other.places.contains(place)))
            && (own.prior > Prior::Stated || other.paths().any(|path| own.paths().contains(&path)))
    };
    better.caveats().count() <= change.caveats().count()
        && better
            .levers()
            .all(|other| change.levers().any(|own| is_same(own, other)))
}
