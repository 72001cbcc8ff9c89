//! A trigger that has done harm: how much, and from which size on.

use super::damage::Damage;
use super::probe::{Case, Probe};
use super::record::TippingEffect as Effect;
use super::triggers::Trigger;
use record::error::StudyError;
use std::ops::Range;
use trials::threshold::{Scale, Threshold, side};

const SIZES: Scale = Scale::Quantity { is_whole: false };

/// The replications that confirm what the search has found.
pub(super) const FRESH: Range<u32> = 1..3;

/// No smaller size is tried of a trigger that costs fewer seconds of work.
const UNFELT_S: f64 = 2.0;

/// What the first runs of a trigger show.
pub(super) enum Screened<'t> {
    /// The model is not valid with it, or its run explodes.
    Unmeasured,
    Harmless,
    Harmful(Box<Suspect<'t>>),
}

pub(super) struct Suspect<'t> {
    /// At the smallest size that is known to have the effect.
    pub(super) case: Case<'t>,
    pub(super) damage: Damage,
    pub(super) effect: Effect,
    /// The mean of the work that is lost beyond the trigger at each of its ranked sizes that can be run.
    pub(super) excess_s: f64,
    /// The largest size that is known to have the effect.
    pub(super) largest: f64,
    /// The largest size that is not known to have the effect.
    harmless: f64,
}

/// Runs a trigger at smaller and smaller sizes, until one does no harm.
pub(super) fn screen<'t>(
    probe: &Probe<'_>,
    trigger: &'t Trigger,
) -> Result<Screened<'t>, StudyError> {
    let (sizes, mut harmful, mut otherwise) =
        (trigger.ranked_sizes(), Vec::new(), Screened::Harmless);
    let (mut total_s, mut known) = (0.0, sizes.len());
    for &size in &sizes {
        let Some(damage) = probe.damage(Case::of(trigger, size), true)? else {
            otherwise = Screened::Unmeasured;
            known -= 1;
            continue;
        };
        total_s += damage.excess_s;
        harmful.extend(
            damage
                .gravest()
                .map(|effect| (size, damage.clone(), effect)),
        );
        // Where a heavy fault must cost everything, a lighter one may still do so without need.
        let felt_s = if trigger.length.is_some() {
            damage.lost_s
        } else {
            damage.excess_s
        };
        if damage.gravest().is_none() && felt_s < UNFELT_S {
            break;
        }
    }
    let steps = 1 + usize::from(harmful.last().is_some_and(|(.., effect)| effect.is_mild()));
    let gravest = harmful
        .iter()
        .rev()
        .take(steps)
        .min_by_key(|(.., effect)| Effect::BY_GRAVITY.iter().position(|other| other == effect));
    let Some((size, damage, effect)) = gravest.cloned() else {
        return Ok(otherwise);
    };
    let has_effect = |size: f64| {
        harmful
            .iter()
            .any(|(own, damage, _)| *own == size && damage.has(effect))
    };
    Ok(Screened::Harmful(Box::new(Suspect {
        case: Case::of(trigger, size),
        damage,
        effect,
        excess_s: total_s / known as f64,
        largest: sizes
            .iter()
            .copied()
            .find(|size| has_effect(*size))
            .unwrap_or(size),
        harmless: sizes
            .iter()
            .copied()
            .find(|smaller| *smaller < size && !has_effect(*smaller))
            .unwrap_or(*trigger.sizes.start()),
    })))
}

impl Suspect<'_> {
    /// The workload or queue that suffers most.
    pub(super) fn subject(&self) -> usize {
        self.damage
            .subject(self.effect)
            .expect("its damage has its effect")
    }

    /// Whether a changed model still has its effect. A spread that has only become a little smaller has not ended.
    pub(super) fn persists_in(&self, damage: &Damage) -> bool {
        damage.has(self.effect)
            || self.effect == Effect::Spreads
                && damage.subject(Effect::LosesWork) == Some(self.subject())
    }

    /// The requests or messages of its subject that a run loses beyond what the trigger must cost.
    pub(super) fn avoidable_in(&self, damage: &Damage) -> f64 {
        damage
            .avoidable
            .get(&self.subject())
            .copied()
            .unwrap_or(0.0)
    }

    /// Bisects until its size is known to this factor.
    pub(super) fn narrow(&mut self, probe: &Probe<'_>, factor: f64) -> Result<(), StudyError> {
        let mut threshold = Threshold::between(SIZES, self.harmless, self.case.size);
        while self.case.size > factor * self.harmless
            && let Some(size) = threshold.next()
        {
            let case = Case { size, ..self.case };
            let damage = probe.damage(case, self.effect.needs_whole_run())?;
            threshold.tell(
                size,
                damage.as_ref().map(|damage| side(!damage.has(self.effect))),
            );
            match damage {
                Some(damage) if damage.has(self.effect) => {
                    (self.case, self.damage) = (case, damage)
                }
                Some(_) => self.harmless = size,
                None => {}
            }
        }
        Ok(())
    }

    /// Whether half of its size has the effect, too, on any of so many fresh seeds. `None` unless all fail at twice its size.
    pub(super) fn confirm(
        &self,
        probe: &Probe<'_>,
        seeds: usize,
    ) -> Result<Option<bool>, StudyError> {
        let (has_size, mut also_at_half) = (self.case.trigger.has_size(), false);
        for replication in FRESH.take(seeds) {
            let case = |times: f64| Case {
                size: times * self.case.size,
                replication,
                ..self.case
            };
            let twice = probe.damage(
                case(if has_size { 2.0 } else { 1.0 }),
                self.effect.needs_whole_run(),
            )?;
            // A mild effect is measured against its trigger, which can outgrow it. It must then come back at the size that has shown it.
            let is_outgrown = has_size
                && self.effect.is_mild()
                && twice
                    .as_ref()
                    .is_some_and(|twice| twice.lost_s > self.damage.lost_s);
            if !(twice.is_some_and(|twice| twice.has(self.effect))
                || is_outgrown
                    && probe.shows(
                        Case {
                            size: self.largest,
                            ..case(1.0)
                        },
                        self.effect,
                    )? == Some(true))
            {
                return Ok(None);
            }
            also_at_half =
                also_at_half || has_size && probe.shows(case(0.5), self.effect)? != Some(false);
        }
        Ok(Some(also_at_half))
    }
}
