//! Searches for settings with which a trigger no longer has its effect, or else costs far less.

use super::probe::{Case, Probe, ROLLOUT};
use super::record::{TippingEffect as Effect, TippingFix, TippingPoint, TippingRelief};
use super::suspect::{FRESH, Suspect};
use super::triggers::Nature;
use crate::record::advice::Advice;
use crate::record::error::StudyError;
use crate::search::advice::ModelFile;
use crate::search::catalogue::{DEPLOYMENTS, Kind};
use crate::search::choose::best_first;
use crate::search::cure::{Budget, Change, Leads, Lever, Outcome, Search};
use crate::search::is_within;
use crate::trials::bench::Bench;
use crate::trials::conditions::Conditions;
use crate::trials::effort::Effort;
use itertools::Itertools;
use model::Set;

/// A fix is sought for a trigger of so many times the tipping point, so that it does more than move that a little.
const HARDER: f64 = 2.0;

/// The most changes that are tried on fresh seeds, and the most amounts of each.
const MAX_CONFIRMED: usize = 3;
const MAX_AMOUNTS: usize = 3;

/// The harm of an effect, beside the seconds of work that it costs.
const MIN_HARM_S: f64 = 1.0;

/// A change that does not end the effect is shown if it saves this share of the work that is lost beyond the trigger.
const MIN_RELIEF: f64 = 0.5;

/// The sections that state the trigger and the load.
const STAGING: [&str; 4] = ["faults", "deployments", "config", "workloads"];

/// A change, with the hardware that it adds.
type Candidate = (Change, f64);

pub(super) struct Fixer<'a> {
    pub(super) probe: &'a Probe<'a>,
    pub(super) suspect: &'a Suspect<'a>,
    pub(super) file: ModelFile<'a>,
}

impl<'a> Fixer<'a> {
    /// Gives a point the change that holds at the largest size, and does best in the test of every fix.
    pub(super) fn fill(
        &self,
        point: &mut TippingPoint,
        leads: &Leads,
        events: u64,
    ) -> Result<(), StudyError> {
        let Self {
            probe,
            suspect,
            file,
        } = *self;
        let (largest, advice) = (suspect.largest, |change: &Change| {
            Advice::new(file, &self.for_model(&change.folded(&probe.bench)), |_| {
                true
            })
        });
        let harder = largest.min(HARDER * suspect.case.size);
        let (enough, helpful) = self.search(harder, leads, events)?;
        for size in [largest, harder].into_iter().dedup() {
            let holding: Vec<_> = enough
                .iter()
                .map(|found| self.holding(found, size))
                .flatten_ok()
                .try_collect()?;
            if let Some(change) = self.best(harder, holding)? {
                point.fix = Some(TippingFix {
                    change: change.words(),
                    advice: advice(&change),
                    holds_at: suspect.case.trigger.factor(size).unwrap_or(size),
                    is_partial: size < largest,
                    drawbacks: change.caveat_words(),
                });
                return self.measure(point, &change);
            }
        }
        if let Some(change) = self.best(harder, if enough.is_empty() { helpful } else { enough })? {
            let case = Case {
                replication: FRESH.start,
                ..self.case(harder)
            };
            let both = probe
                .damage(case, true)?
                .zip(self.fixed(&change.sets()).damage(case, true)?);
            let saves = both
                .map(|(today, changed)| 1.0 - changed.excess_s / today.excess_s)
                .filter(|share| *share >= MIN_RELIEF);
            point.relief = saves.map(|saves| TippingRelief {
                change: change.words(),
                advice: advice(&change),
                saves,
                drawbacks: change.caveat_words(),
            });
            if saves.is_some() {
                self.measure(point, &change)?;
            }
        }
        Ok(())
    }

    /// A change of the staged rollout belongs to its service, because the user's model does not have that deployment.
    fn for_model(&self, sets: &[Set]) -> Vec<Set> {
        let service = self.suspect.case.trigger.entry.service;
        let model = self
            .probe
            .bench
            .model(&[])
            .filter(|_| sets.iter().any(|set| is_within(&set.path, DEPLOYMENTS)));
        let name = model
            .zip(service)
            .map(|(model, id)| model.services[id].name.clone());
        Vec::from_iter(sets.iter().map(|set| match &name {
            Some(name) if is_within(&set.path, DEPLOYMENTS) => {
                Set::new(format!("services.{name}{ROLLOUT}"), &set.value)
            }
            _ => set.clone(),
        }))
    }

    fn fixed(&self, sets: &[Set]) -> Probe<'a> {
        self.probe.with(&self.for_model(sets))
    }

    fn case(&self, size: f64) -> Case<'a> {
        Case {
            size,
            ..self.suspect.case
        }
    }

    /// The model with the trigger written into it.
    fn incident(&self, size: f64) -> Bench<'a> {
        let conditions = self.probe.conditions(self.case(size), false);
        self.probe.bench.with(&conditions.sets())
    }

    /// The changes that end the effect on the seed of the search, and those that only lessen it.
    fn search(
        &self,
        size: f64,
        leads: &Leads,
        events: u64,
    ) -> Result<(Vec<Candidate>, Vec<Candidate>), StudyError> {
        let (
            &Suspect {
                case: Case { trigger, .. },
                effect,
                ..
            },
            bench,
        ) = (self.suspect, self.incident(size));
        let Some(loaded) = bench.loaded(&[]) else {
            return Ok(Default::default());
        };
        let measure = |sets: &[Set]| {
            let damage = self.fixed(sets).damage(
                self.case(size),
                !matches!(effect, Effect::NoRecovery | Effect::Spreads),
            )?;
            Ok(damage.map(|damage| {
                Outcome::of(if self.suspect.persists_in(&damage) {
                    MIN_HARM_S + damage.excess_s
                } else {
                    0.0
                })
            }))
        };
        // Against a fault, more of a resource only moves the tipping point. It may be what more load or a backlog needs.
        let is_load = trigger.entry.kind == Kind::Surge
            || matches!(trigger.nature, Nature::Batch { .. })
            || self.suspect.subject() >= loaded.model.workloads.len();
        let allows = |lever: &Lever| {
            (lever.is_protection() || is_load && lever.is_resource && lever.is_plain())
                && STAGING
                    .iter()
                    .all(|section| !is_within(&lever.owner, section))
        };
        let mut search = Search::new(
            (&bench, &loaded),
            leads,
            &measure,
            Budget {
                usual: 0,
                most: events,
            },
        );
        search.allows = &allows;
        let found = search.run()?;
        let best = found
            .iter()
            .unique_by(|found| found.change.kind())
            .take(MAX_CONFIRMED);
        Ok([true, false]
            .map(|holds| {
                best.clone()
                    .filter(|found| found.holds() == holds)
                    .map(|found| (found.change.clone(), found.hardware))
                    .collect()
            })
            .into())
    }

    /// The least amount of a change with which fresh seeds show no effect, at this size and at the tipping point.
    fn holding(
        &self,
        (change, hardware): &Candidate,
        size: f64,
    ) -> Result<Option<Candidate>, StudyError> {
        let amounts = if *hardware == 0.0 { MAX_AMOUNTS } else { 1 };
        'amounts: for change in
            std::iter::successors(Some(change.clone()), Change::stronger).take(amounts)
        {
            let fixed = self.fixed(&change.sets());
            for (replication, size) in FRESH.zip([size, self.suspect.case.size]) {
                let damage = fixed.damage(
                    Case {
                        replication,
                        ..self.case(size)
                    },
                    self.suspect.effect.needs_whole_run(),
                )?;
                if damage.is_none_or(|damage| self.suspect.persists_in(&damage)) {
                    continue 'amounts;
                }
            }
            return Ok(Some((change, *hardware)));
        }
        Ok(None)
    }

    /// The first of those that pass the test of every fix.
    fn best(&self, size: f64, changes: Vec<Candidate>) -> Result<Option<Change>, StudyError> {
        let sets = |(change, _): &Candidate| change.sets();
        let ranked = best_first(
            &self.incident(size),
            &Conditions::default(),
            Effort::ONCE,
            changes,
            sets,
        )?;
        let changes = ranked.into_iter().map(|(change, _)| change);
        Ok(changes.min_by_key(|change| change.skips_a_write().is_some()))
    }

    /// Adds what is avoidable at the tipping point without and with a change, on the same seed.
    fn measure(&self, point: &mut TippingPoint, change: &Change) -> Result<(), StudyError> {
        let avoidable = |probe: &Probe<'_>| {
            let damage = probe.damage(self.suspect.case, true)?;
            Ok(damage.map(|damage| self.suspect.avoidable_in(&damage).round() as u64))
        };
        point.avoidable = avoidable(self.probe)?;
        point.avoidable_with_fix = avoidable(&self.fixed(&change.sets()))?;
        Ok(())
    }
}
