//! Searches for settings with which a trigger no longer has its effect, or else costs far less.

use super::probe::{Case, Probe, ROLLOUT};
use super::record::{
    BlamedSetting, TippingEffect as Effect, TippingFix, TippingPoint, TippingRelief,
};
use super::suspect::{FRESH, Suspect};
use super::triggers::Nature;
use crate::advice::ModelFile;
use crate::advice::advise;
use crate::catalogue::{DEPLOYMENTS, Kind};
use crate::cure::{Budget, Change, Fixer, Found, Leads, Lever, Outcome, Search};
use crate::is_within;
use itertools::Itertools;
use model::Set;
use record::error::StudyError;
use record::limits::Origin;
use trials::bench::Bench;
use trials::conditions::Conditions;

/// A fix is sought for a trigger of so many times the tipping point, so that it does more than move that a little.
const HARDER: f64 = 2.0;

/// The harm of an effect, beside the seconds of work that it costs.
const MIN_HARM_S: f64 = 1.0;

/// A change that does not end the effect is shown if it saves this share of the work that is lost beyond the trigger.
const MIN_RELIEF: f64 = 0.5;

/// The sections that state the trigger and the load.
const STAGING: [&str; 4] = ["faults", "deployments", "config", "workloads"];

/// A tipping point that is to get a fix.
pub(super) struct Tipped<'a> {
    pub(super) probe: &'a Probe<'a>,
    pub(super) suspect: &'a Suspect<'a>,
    pub(super) file: ModelFile<'a>,
}

impl<'a> Tipped<'a> {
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
        let fix = |change: &Change| {
            let sets = self.for_model(&change.folded(&probe.bench));
            change.fix(advise(file, &sets, |_| true))
        };
        let (largest, harder) = (
            suspect.largest,
            suspect.largest.min(HARDER * suspect.case.size),
        );
        let incident = (&self.incident(harder), &Conditions::default());
        let (enough, helpful): (Vec<_>, Vec<_>) =
            (self.search(harder, leads, events)?.into_iter()).partition(Found::holds);
        for size in [largest, harder].into_iter().dedup() {
            if let Some(change) = Fixer::best(incident, &enough, |it| self.ends_effect(it, size))? {
                point.fix = Some(TippingFix {
                    fix: fix(&change),
                    holds_at: suspect.case.trigger.factor(size).unwrap_or(size),
                    is_partial: size < largest,
                });
                return self.measure(point, &change);
            }
        }
        let closest = if enough.is_empty() { helpful } else { enough };
        if let Some(change) = Fixer::best(incident, &closest, |_| Ok(true))? {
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
                fix: fix(&change),
                saves,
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

    /// The changes that end or lessen the effect on the seed of the search.
    fn search(&self, size: f64, leads: &Leads, events: u64) -> Result<Vec<Found>, StudyError> {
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
        search.run()
    }

    /// Whether fresh seeds show no effect with a change, at this size and at the tipping point.
    fn ends_effect(&self, change: &Change, size: f64) -> Result<bool, StudyError> {
        let fixed = self.fixed(&change.sets());
        for (replication, size) in FRESH.zip([size, self.suspect.case.size]) {
            let case = Case {
                replication,
                ..self.case(size)
            };
            let damage = fixed.damage(case, self.suspect.effect.needs_whole_run())?;
            if damage.is_none_or(|damage| self.suspect.persists_in(&damage)) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Adds the setting that a change moves, and what is avoidable at the tipping point without and with it, on the same seed.
    fn measure(&self, point: &mut TippingPoint, change: &Change) -> Result<(), StudyError> {
        let avoidable = |probe: &Probe<'_>| {
            let damage = probe.damage(self.suspect.case, true)?;
            Ok(damage.map(|damage| self.suspect.avoidable_in(&damage).round() as u64))
        };
        let setting = change.setting().zip(self.probe.bench.loaded(&[]));
        point.setting = setting.map(|(moved, loaded)| BlamedSetting {
            path: moved.path.clone(),
            key: moved.key.clone(),
            value: moved.value.clone(),
            location: Origin::of(&loaded.sources, &moved.path, None).location,
        });
        point.avoidable = avoidable(self.probe)?;
        point.avoidable_with_fix = avoidable(&self.fixed(&change.sets()))?;
        Ok(())
    }
}
