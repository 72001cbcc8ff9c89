//! Tries one change at a time along the paths of the harmed requests, and follows the bottleneck that those leave which are not enough.

use super::candidate::{Candidate, against_a_storm, bundles, twins};
use super::change::{Change, Id, Lever, Prior, Standing, Step};
use super::changes::levers;
use super::estimate::HURDLE;
use super::found::{Found, Outcome, bases};
use super::ladder::{HELPS, Ladder};
use super::leads::Leads;
use super::price::Hardware;
use crate::overlap;
use diagnosis::content::fix_table::{Screened, TriedChange};
use itertools::{Itertools, chain};
use model::{Loaded, Set};
use record::error::StudyError;
use sorted::{Order, Ordered};
use std::collections::BTreeMap;
use std::sync::Arc;
use trials::baseline::KnownWarnings;
use trials::bench::Bench;
use trials::evaluate::fill;

/// So many candidates are tried at a time, whatever the number of threads. The budget is checked between waves.
const WAVE: usize = 4;
/// The candidates that are tried at the start whatever the budget, and the most that are added to a change.
const MIN_SINGLES: usize = 8;
const MAX_FOLLOWERS: usize = 8;
/// A round ends at the first candidate with less than this share of the relevance with which it began.
const ROUND_SHARE: f64 = 0.33;
/// The bottleneck is followed from so many changes, through so many levers in a row.
const BASES: usize = 3;
const MAX_STEPS: usize = 4;
/// From this relevance on, a candidate whose first amount does nothing is also tried at its largest. The values are chosen, not
/// measured: the first admits a default in a block that made the incident worse (0.6 × 0.8), and the second a stated value
/// in any block at the root cause (0.85 × 0.3).
const MIN_RELEVANCE_FOR_LARGEST: f64 = 0.45;
const MIN_STATED_RELEVANCE_FOR_LARGEST: f64 = 0.2;

/// Of a longer change, the steps that it does not need are not looked for.
const MAX_TRIMMED_STEPS: usize = 6;
/// The burden of each halving of the relevance. It is chosen, not measured.
const BURDEN_PER_HALVED_RELEVANCE: f64 = 1.2;

/// The work that a search may take, in events.
#[derive(Clone, Copy)]
pub(crate) struct Budget {
    /// Once a fix is known.
    pub(crate) usual: u64,
    pub(crate) most: u64,
}

/// Runs a model with changes; `None` if it is not valid with them.
type OfChanges<'a, T> = dyn Fn(&[Set]) -> Result<Option<T>, StudyError> + Sync + 'a;

/// A search for changes of one model.
pub(crate) struct Search<'a> {
    /// With the model as it is today.
    bench: &'a Bench<'a>,
    today: &'a Loaded,
    warnings: KnownWarnings,
    leads: &'a Leads,
    measure: &'a OfChanges<'a, Outcome>,
    budget: Budget,
    /// The levers that may be moved.
    pub(crate) allows: &'a (dyn Fn(&Lever) -> bool + Sync),
    /// The leads of a changed model. Where it has none, today's are followed.
    pub(crate) diagnose: &'a OfChanges<'a, Leads>,
    /// Whether levers may be added to a change that is not enough.
    pub(crate) combines: bool,
    /// The single candidates that are left, the most relevant first; `None` before the first round.
    open: Option<Vec<Candidate>>,
    pub(super) baseline: Outcome,
    /// All changes that were tried.
    pub(super) tried: Vec<Found>,
    /// The work of the bench at the start.
    start: u64,
}

impl<'a> Search<'a> {
    pub(crate) fn new(
        (bench, today): (&'a Bench<'a>, &'a Loaded),
        leads: &'a Leads,
        measure: &'a OfChanges<'a, Outcome>,
        budget: Budget,
    ) -> Self {
        Self {
            bench,
            today,
            warnings: KnownWarnings::of(today),
            leads,
            measure,
            budget,
            allows: &|_| true,
            diagnose: &|_| Ok(None),
            combines: true,
            open: None,
            baseline: Outcome::default(),
            tried: Vec::new(),
            start: bench.work(),
        }
    }

    /// Searches until a change is enough, or the budget is spent. Returns [`Self::found`].
    pub(crate) fn run(&mut self) -> Result<Vec<Found>, StudyError> {
        while !self.tried.iter().any(Found::holds) && self.widen()? {}
        Ok(self.found())
    }

    /// Searches until all candidates are tried, or the budget is spent.
    pub(super) fn exhaust(&mut self) -> Result<(), StudyError> {
        while self.widen()? {}
        Ok(())
    }

    /// Tries the open candidates that move one setting, with so many more events, until a change `is_wanted`.
    pub(super) fn try_settings(
        &mut self,
        events: u64,
        is_wanted: impl Fn(&Found) -> bool,
    ) -> Result<(), StudyError> {
        let (root, end) = (self.begin()?, self.bench.work() + events);
        while root.outcome.harm > 0.0
            && self.bench.work() < end
            && !self.tried.iter().any(&is_wanted)
        {
            let open = self.open.get_or_insert_default();
            let settings = open.extract_if(.., |it| it.levers[0].moves.is_some());
            let wave = Vec::from_iter(settings.take(WAVE));
            if wave.is_empty() {
                break;
            }
            let found = self.wave(&root, &wave)?;
            self.tried.extend(found);
        }
        Ok(())
    }

    /// The model without a change, from which single candidates start.
    fn begin(&mut self) -> Result<Found, StudyError> {
        if self.open.is_none() {
            self.baseline = (self.measure)(&[])?.unwrap_or_default();
            self.open = Some(self.candidates(self.today, self.leads, &Change::default()));
        }
        Ok(Found {
            outcome: self.baseline,
            ..Found::default()
        })
    }

    /// The changes that help, the best first; none includes a better one that is enough.
    pub(super) fn found(&self) -> Vec<Found> {
        let helpful = self
            .tried
            .iter()
            .filter(|found| !found.is_warned_of && found.outcome.harm < HELPS * self.baseline.harm);
        let mut distinct = Vec::<Found>::new();
        for found in helpful.cloned().ordered_by(Found::order) {
            let covers = |better: &Found| {
                found.change.includes(&better.change)
                    && (better.holds() || better.change.includes(&found.change))
            };
            distinct.extend((!distinct.iter().any(covers)).then_some(found));
        }
        distinct
    }

    /// A change for the list of all that were tried.
    pub(super) fn as_tried(&self, found: &Found) -> TriedChange {
        let result = match found.outcome.harm {
            0.0 => Screened::Meets,
            harm if harm < HELPS * self.baseline.harm => Screened::Helps,
            _ => Screened::NoHelp,
        };
        TriedChange {
            change: found.change.words(),
            result,
        }
    }

    /// The number of single changes that were not tried.
    pub(super) fn untried(&self) -> usize {
        self.open.as_ref().map_or(0, Vec::len)
    }

    /// Tries the next candidates that are about as relevant as each other, and follows the bottlenecks that they leave. False if
    /// there are none, or the budget is spent.
    fn widen(&mut self) -> Result<bool, StudyError> {
        let (root, first) = (self.begin()?, self.tried.len());
        let next = self.open.iter().flatten().next();
        let least = next.map_or(0.0, |candidate| ROUND_SHARE * candidate.relevance);
        let mut count = 0;
        // Until there is a fix, a part of the budget is kept for following the bottleneck.
        while root.outcome.harm > 0.0
            && (first == 0 && count < MIN_SINGLES || self.left() > self.reserve())
        {
            let open = self.open.get_or_insert_default();
            let wave = open.iter().take(WAVE);
            let size = wave.take_while(|it| it.relevance >= least).count();
            if size == 0 {
                break;
            }
            let wave = Vec::from_iter(open.drain(..size));
            let found = self.wave(&root, &wave)?;
            self.tried.extend(found);
            count += size;
        }
        if first == 0 && self.lacks_a_policy() {
            let pair =
                against_a_storm(&self.candidates(self.today, self.leads, &Change::default()));
            self.tried.extend(self.wave(&root, pair.as_slice())?);
        }
        if self.combines {
            for base in bases(&self.tried[first..], root.outcome.harm, BASES) {
                self.follow(base)?;
            }
        }
        Ok(count > 0)
    }

    fn reserve(&self) -> u64 {
        u64::from(!self.tried.iter().any(Found::is_free_fix)) * self.budget.usual / 3
    }

    /// Diagnoses the model with a change that is not enough, and adds a change against what is left, until the SLOs are met.
    fn follow(&mut self, mut base: Found) -> Result<(), StudyError> {
        for _ in 1..MAX_STEPS {
            let is_lighter = |found: &Found| {
                found.is_free_fix()
                    || found.is_plain_fix() && found.burden() <= base.burden() + HURDLE
            };
            if self.left() == 0 || self.tried.iter().any(is_lighter) {
                break;
            }
            let Some(loaded) = self.bench.loaded(&base.change.sets()) else {
                break;
            };
            let leads = (self.diagnose)(&base.change.sets_without_luck())?;
            let mut candidates =
                self.candidates(&loaded, leads.as_ref().unwrap_or(self.leads), &base.change);
            // A second lever must not be a last resort if there is a fix without one.
            let has_fix = self.tried.iter().any(Found::is_full_fix);
            candidates.retain(|Candidate { levers, .. }| {
                levers[0].standing() == Standing::Sound && (!has_fix || levers[0].is_plain())
            });
            candidates.truncate(MAX_FOLLOWERS);
            let mut found = Vec::<Found>::new();
            for wave in candidates.chunks(WAVE) {
                if found.is_empty() || self.left() > 0 && !found.iter().any(Found::is_free_fix) {
                    found.extend(self.wave(&base, wave)?);
                }
            }
            let next = bases(&found, base.outcome.harm, 1).pop();
            // Each lever has the least amount that helps at its turn, and together they may need more.
            if let Some(next) = next.as_ref().filter(|_| !found.iter().any(Found::holds))
                && let Some(change) =
                    std::iter::successors(next.change.stronger(), Change::stronger)
                        .take(2)
                        .last()
                && let Some(outcome) = (self.measure)(&change.sets_without_luck())?
            {
                found.push(self.priced(change, outcome, next.irrelevance));
            }
            let enough = found
                .into_iter()
                .filter(Found::holds)
                .ordered_by(Found::order);
            let enough = Vec::from_iter(enough.take(2));
            for found in &enough {
                self.tried.push(self.trimmed(found.clone())?);
            }
            let Some(next) = next.filter(|_| !enough.iter().any(Found::is_free_fix)) else {
                break;
            };
            self.tried
                .extend((next.outcome.harm < HELPS * base.outcome.harm).then(|| next.clone()));
            base = next;
        }
        Ok(())
    }

    /// Whether only capacity has helped so far. Other searches than that of `explain` measure no loss.
    fn lacks_a_policy(&self) -> bool {
        let helps =
            |found: &Found| found.is_policy() && found.outcome.harm < HELPS * self.baseline.harm;
        self.baseline.loss > 0.0 && !self.tried.iter().any(helps)
    }

    fn left(&self) -> u64 {
        let budget = if self.tried.iter().any(Found::is_plain_fix) {
            self.budget.usual
        } else {
            self.budget.most
        };
        budget.saturating_sub(self.bench.work() - self.start)
    }

    /// What can be added to a change, with which the model is `loaded`; the most relevant first.
    fn candidates(&self, loaded: &Loaded, leads: &Leads, base: &Change) -> Vec<Candidate> {
        let moved = base.sets();
        let is_new = |lever: &Lever| {
            let mut paths = lever.paths();
            !paths.any(|path| moved.iter().any(|set| overlap(path, &set.path)))
        };
        let mut allowed = levers(loaded, leads);
        allowed.retain(|lever| (self.allows)(lever) && is_new(lever));
        let mut all = Vec::from_iter(allowed.into_iter().map(|lever| Candidate {
            is_near: leads.is_near(&lever),
            relevance: leads.relevance(&lever),
            levers: vec![Arc::new(lever)],
        }));
        let by_relevance = |a: &Candidate, b: &Candidate| b.relevance.total_cmp(&a.relevance);
        all.order_by(by_relevance);
        all.extend(chain(bundles(&all), twins(&all)).collect_vec());
        all.order_by(by_relevance);
        all
    }

    /// Adds each candidate to a base, and finds its amount.
    fn wave(&self, base: &Found, candidates: &[Candidate]) -> Result<Vec<Found>, StudyError> {
        let progress = self.bench.progress;
        progress.reserve_ahead(
            self.today
                .model
                .run
                .duration
                .saturating_mul(3 * WAVE as u64),
        );
        let (mut results, numbers) = (BTreeMap::new(), Vec::from_iter(0..candidates.len()));
        fill(&mut results, &numbers, progress, |number| {
            self.climb(base, &candidates[*number])
        })?;
        Ok(results.into_values().flatten().collect())
    }

    fn climb(
        &self,
        base: &Found,
        Candidate {
            levers, relevance, ..
        }: &Candidate,
    ) -> Result<Option<Found>, StudyError> {
        let is_valid = |lever: &Lever| {
            let own = lever.rungs[lever.probe].sets.clone();
            self.bench
                .model(&[base.change.sets(), own].concat())
                .is_some()
        };
        let levers = Vec::from_iter(levers.iter().map(|lever| {
            lever
                .in_step
                .as_ref()
                .filter(|_| !is_valid(lever))
                .unwrap_or(lever)
        }));
        let change = |rung: usize| {
            let steps = levers.iter().map(|lever| Step {
                lever: Arc::clone(lever),
                rung: rung.min(lever.rungs.len() - 1),
            });
            Change::from_iter(base.change.steps.iter().cloned().chain(steps))
        };
        let mut outcomes = BTreeMap::new();
        let ladder = Ladder::new(|rung| {
            let outcome = (self.measure)(&change(rung).sets_without_luck())?;
            outcomes.extend(outcome.map(|outcome| (rung, outcome)));
            Ok(outcome.map_or(f64::INFINITY, |outcome| outcome.harm))
        });
        let mut ends = [levers[0].probe, levers[0].rungs.len() - 1];
        // The language may allow only a modest amount, as Patroni has a least `ttl`.
        let is_allowed = |rung: &usize| self.bench.model(&change(*rung).sets()).is_some();
        if let Some(most) = (0..=ends[0]).rfind(is_allowed).filter(|it| *it < ends[0]) {
            ends = [most; 2];
        }
        let is_likely = *relevance
            >= if levers[0].prior <= Prior::Stated {
                MIN_STATED_RELEVANCE_FOR_LARGEST
            } else {
                MIN_RELEVANCE_FOR_LARGEST
            };
        let rung = ladder.climb(ends, base.outcome.harm, is_likely)?;
        let own = -BURDEN_PER_HALVED_RELEVANCE * libm::log2(*relevance);
        let irrelevance = if base.change.steps.is_empty() {
            own
        } else {
            f64::midpoint(own, base.irrelevance)
        };
        let is_bundle = levers.len() > 1 && base.change.steps.is_empty();
        let found = outcomes
            .get(&rung)
            .map(|outcome| self.priced(change(rung), *outcome, irrelevance));
        found
            .map(|found| {
                if is_bundle && found.holds() {
                    self.trimmed(found)
                } else if found.is_warned_of && levers[0].adds_attempts() {
                    self.with_shorter_timeout(found, &levers[0].owner)
                } else {
                    Ok(found)
                }
            })
            .transpose()
    }

    /// More attempts of a policy may outlast the patience of its callers. Shortens them until `check` no longer warns.
    fn with_shorter_timeout(&self, found: Found, policy: &str) -> Result<Found, StudyError> {
        let shorter = levers(self.today, self.leads).into_iter().rfind(|lever| {
            lever.owner == policy && matches!(&lever.id, Id::Lower(key) if key == "timeout")
        });
        let Some(lever) = shorter
            .filter(|lever| {
                found
                    .change
                    .sets()
                    .iter()
                    .all(|set| !lever.paths().contains(&&*set.path))
            })
            .map(Arc::new)
        else {
            return Ok(found);
        };
        for rung in 0..lever.rungs.len() {
            let (mut change, lever) = (found.change.clone(), Arc::clone(&lever));
            change.steps.push(Step { lever, rung });
            if let Some(changed) = self.bench.loaded(&change.sets())
                && self.warnings.added_in(&changed).is_none()
                && let Some(outcome) = (self.measure)(&change.sets_without_luck())?
            {
                return Ok(self.priced(change, outcome, found.irrelevance));
            }
        }
        Ok(found)
    }

    fn priced(&self, change: Change, outcome: Outcome, irrelevance: f64) -> Found {
        let changed = self.bench.loaded(&change.sets());
        let hardware = changed.as_ref().map_or(0.0, |changed| {
            Hardware::between(self.today, &changed.model).size
        });
        let is_warned_of = outcome.harm < HELPS * self.baseline.harm
            && changed.is_some_and(|changed| self.warnings.added_in(&changed).is_some());
        Found {
            change,
            outcome,
            hardware,
            irrelevance,
            is_warned_of,
        }
    }

    /// A change that is enough, without the steps that it does not need, and with no more of each than it needs.
    fn trimmed(
        &self,
        Found {
            mut change,
            mut outcome,
            irrelevance,
            ..
        }: Found,
    ) -> Result<Found, StudyError> {
        let mut harm = |change: &Change| {
            let measured = (self.measure)(&change.sets_without_luck())?;
            outcome = measured
                .filter(|measured| measured.harm == 0.0)
                .unwrap_or(outcome);
            Ok(measured.map_or(f64::INFINITY, |measured| measured.harm))
        };
        let count = change.steps.len();
        // The last step has its amount.
        for index in (0..count - 1).rev().filter(|_| count <= MAX_TRIMMED_STEPS) {
            let mut other = change.clone();
            let step = other.steps.remove(index);
            if harm(&other)? == 0.0 {
                change = other;
                continue;
            }
            let ladder = Ladder::new(|rung| {
                let mut other = change.clone();
                other.steps[index].rung = rung;
                harm(&other)
            });
            change.steps[index].rung = ladder.lowest(step.rung)?;
        }
        // The others may have grown since the last step was added.
        let others = Change::from_iter(change.steps[..change.steps.len() - 1].to_vec());
        if !others.steps.is_empty() && harm(&others)? == 0.0 {
            change = others;
        }
        Ok(self.priced(change, outcome, irrelevance))
    }
}
