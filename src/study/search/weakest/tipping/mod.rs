//! Tipping points: the smallest faults whose damage spreads or outlasts them.
//!
//! The `probe` runs each of the `triggers` at its largest size. Those that cascade are narrowed roughly, ranked, and
//! get their `cause`. The first with each root cause is narrowed further, and may get a `fix`.

mod cause;
mod fix;
mod probe;
mod record;
mod triggers;

pub use record::{Tipping, TippingEffect, TippingFix, TippingPoint};

use super::staged::Staged;
use super::{Weakest, WeakestPlan};
use crate::record::error::StudyError;
use crate::search::advice::ModelFile;
use crate::search::catalogue::Entry;
use crate::trials::threshold::{Scale, Threshold, side};
use TippingEffect as Effect;
use cause::Cause;
use model::{Loaded, Model};
use probe::{Case, Damage, Probe};
use std::collections::BTreeMap;
use std::ops::Range;
use triggers::Trigger;

/// The events for trying all faults, for confirming those that cascade, and for each fix.
const SCREENING: f64 = 60e6;
const CONFIRMING: f64 = 30e6;
const FIXING: f64 = 5e6;
const SIZES: Scale = Scale::Quantity { is_whole: false };
/// So many bisections narrow a size to a factor of about 2.
const ROUGH_STEPS: usize = 3;
/// So many different tipping points get a fix.
const MAX_FIXED: usize = 3;
/// The search has replication 0, so that `run` shows the same. These confirm it.
const FRESH: Range<u32> = 1..3;
/// Damage that does not end ranks like that of a fault which is so many times smaller.
const LASTING_WEIGHT: f64 = 4.0;

/// A fault that cascades, and what is known of the size from which it does.
#[derive(Clone)]
struct Suspect<'t> {
    trigger: &'t Trigger,
    effect: Effect,
    threshold: Threshold,
    /// At the smallest size that is known to cascade.
    damage: Damage,
}

struct Search<'a> {
    probe: Probe<'a>,
    staged: &'a Staged<'a>,
    loaded: &'a Loaded,
    file: ModelFile<'a>,
}

/// After an error, the record has what was found until then.
pub(super) fn search(
    staged: &Staged<'_>,
    (loaded, file): (&Loaded, ModelFile<'_>),
    (plan, catalogue): (&WeakestPlan, &[Entry]),
    record: &mut Weakest,
) -> Result<(), StudyError> {
    let probe = Probe::new(staged)?;
    record.warnings.extend(probe.unhealthy().map(|subject| {
        format!(
            "`{}` is unhealthy at times even without faults, so it has no tipping points",
            subject_name(&loaded.model, subject)
        )
    }));
    let mut triggers = Trigger::all(loaded, catalogue, probe.longest_s);
    triggers.retain(|trigger| plan.includes(trigger.entry.kind, trigger.entry.scope));
    let tipping = record.tipping.insert(Tipping {
        load: probe.load,
        faults: triggers.len() as u32,
        longest_s: probe.longest_s,
        awaited_s: probe.awaited.as_secs_f64(),
        ..Tipping::default()
    });
    let search = Search {
        probe,
        staged,
        loaded,
        file,
    };

    let (mut screened, numbers) = (BTreeMap::new(), Vec::from_iter(0..triggers.len()));
    let outcome = staged.within((SCREENING, 8), &mut screened, &numbers, |number| {
        search.screen(&triggers[*number])
    });
    tipping.tried = screened.values().flatten().count() as u32;
    let mut suspects = Vec::from_iter(screened.into_values().flatten().flatten());
    suspects.sort_by(|a, b| a.rank().total_cmp(&b.rank()));
    tipping.unconfirmed = suspects
        .iter()
        .map(|suspect| suspect.trigger.name.clone())
        .collect();
    outcome?;
    search.examine(suspects, tipping)
}

impl<'t> Suspect<'t> {
    /// At the smallest size that is known to cascade.
    fn case(&self) -> Case<'t> {
        let size = self
            .threshold
            .bracket()
            .1
            .expect("it cascades at some size");
        Case {
            trigger: self.trigger,
            size,
            replication: 0,
        }
    }

    /// The workload or queue that suffers most.
    fn subject(&self) -> usize {
        let spread = self
            .damage
            .spread
            .filter(|_| self.effect == Effect::Spreads)
            .map(|spread| spread.workload);
        spread
            .or(self.damage.lasting.map(|(subject, _)| subject))
            .expect("its damage has its effect")
    }

    fn rank(&self) -> f64 {
        let weight = if self.effect == Effect::NoRecovery {
            LASTING_WEIGHT
        } else {
            1.0
        };
        self.trigger.magnitude(self.case().size) / weight
    }

    fn tell(&mut self, size: f64, damage: Option<Damage>) {
        self.threshold
            .tell(size, damage.map(|damage| side(!damage.has(self.effect))));
        self.damage = damage
            .filter(|damage| damage.has(self.effect))
            .unwrap_or(self.damage);
    }

    /// Tells a slow recovery from none, at its size and at twice that. `None` if it is no longer than the fault.
    fn await_recovery(self, probe: &Probe<'_>) -> Result<Option<Self>, StudyError> {
        let case = self.case();
        let mut lasting = Self {
            effect: Effect::NoRecovery,
            ..self.clone()
        };
        let mut slow = None;
        for size in [case.size, 2.0 * case.size]
            .into_iter()
            .filter(|size| case.trigger.sizes.contains(size))
        {
            let damage = probe.damage(Case { size, ..case }, true)?;
            lasting.tell(size, damage);
            match damage.and_then(|damage| damage.lasting) {
                Some((_, None)) => return Ok(Some(lasting)),
                Some((_, Some(time)))
                    if size == case.size && time > case.trigger.duration(size) =>
                {
                    slow = damage
                }
                _ => {}
            }
            lasting.threshold = Threshold::between(SIZES, size, 2.0 * size);
        }
        Ok(slow.map(|damage| Self { damage, ..self }))
    }

    fn narrow(&mut self, probe: &Probe<'_>, steps: usize) -> Result<(), StudyError> {
        for _ in 0..steps {
            let Some(size) = self.threshold.next() else {
                break;
            };
            self.tell(
                size,
                probe.damage_for(
                    Case {
                        size,
                        ..self.case()
                    },
                    self.effect,
                )?,
            );
        }
        Ok(())
    }
}

impl Search<'_> {
    /// The first effect of a fault with a rough size, if it has any. `None` if it cannot be run.
    fn screen<'t>(&self, trigger: &'t Trigger) -> Result<Option<Option<Suspect<'t>>>, StudyError> {
        let (smallest, size) = trigger.sizes.clone().into_inner();
        let Some(damage) = self.probe.damage(
            Case {
                trigger,
                size,
                replication: 0,
            },
            false,
        )?
        else {
            return Ok(None);
        };
        let narrowed = |effect| {
            let mut suspect = Suspect {
                trigger,
                effect,
                threshold: Threshold::between(SIZES, smallest, size),
                damage,
            };
            damage
                .has(effect)
                .then(|| suspect.narrow(&self.probe, ROUGH_STEPS).map(|()| suspect))
                .transpose()
        };
        let lasting = narrowed(Effect::SlowRecovery)?
            .map_or(Ok(None), |suspect| suspect.await_recovery(&self.probe))?;
        if lasting
            .as_ref()
            .is_some_and(|suspect| suspect.effect == Effect::NoRecovery)
        {
            return Ok(Some(lasting));
        }
        Ok(Some(
            lasting
                .into_iter()
                .chain(narrowed(Effect::Spreads)?)
                .min_by(|a, b| a.rank().total_cmp(&b.rank())),
        ))
    }

    /// Confirms the suspects in their order, as far as the budget goes, and then searches for fixes.
    fn examine(&self, suspects: Vec<Suspect<'_>>, tipping: &mut Tipping) -> Result<(), StudyError> {
        let Self { probe, staged, .. } = self;
        let limit = probe.bench.work().saturating_add(staged.budget(CONFIRMING));
        let mut distinct: Vec<(usize, Suspect<'_>, Cause)> = Vec::new();
        for mut suspect in suspects {
            if probe.bench.work() > limit {
                break;
            }
            let cause = Cause::of(
                probe,
                suspect.case(),
                suspect.effect,
                &subject_name(&self.loaded.model, suspect.subject()),
            )?;
            let is_alike = |(_, other, known): &&(_, Suspect<'_>, Cause)| {
                other.effect == suspect.effect
                    && (cause.root.is_some() && known.root == cause.root
                        || other.trigger.stalls_as(suspect.trigger))
            };
            let like = distinct
                .iter()
                .find(is_alike)
                .map(|(position, ..)| *position);
            // At its very threshold, every slow recovery would take the same time.
            if like.is_none() && suspect.effect != Effect::SlowRecovery {
                suspect.narrow(probe, usize::MAX)?;
            }
            let Some(point) =
                self.confirm(&suspect, if like.is_none() { FRESH.len() } else { 1 })?
            else {
                continue;
            };
            tipping.unconfirmed.retain(|name| *name != point.name);
            tipping.points.push(TippingPoint {
                like,
                mechanism: cause.words.clone(),
                ..point
            });
            distinct.extend(
                like.is_none()
                    .then(|| (tipping.points.len() - 1, suspect, cause)),
            );
        }
        for (position, suspect, cause) in distinct.iter().take(MAX_FIXED) {
            let point = &mut tipping.points[*position];
            point.fix = fix::fix(
                probe,
                (self.loaded, self.file),
                (suspect.case(), suspect.effect),
                &cause.leads,
                staged.budget(FIXING),
            )?;
            point.is_fix_searched = true;
        }
        Ok(())
    }

    /// `None` unless so many fresh seeds hold at half the size, and cascade at twice the size.
    fn confirm(
        &self,
        suspect: &Suspect<'_>,
        seeds: usize,
    ) -> Result<Option<TippingPoint>, StudyError> {
        let (
            Self { probe, .. },
            Suspect {
                trigger, effect, ..
            },
            case,
        ) = (self, suspect.clone(), suspect.case());
        let is_smallest = suspect.threshold.bracket().0 == Some(*trigger.sizes.start());
        let mut at_any_size = false;
        for replication in FRESH.take(seeds) {
            let [half, twice] = [0.5, 2.0].map(|times| Case {
                size: times * case.size,
                replication,
                trigger,
            });
            at_any_size |= probe.shows(half, effect)? != Some(false);
            if at_any_size && !is_smallest
                || !probe
                    .damage(twice, effect == Effect::NoRecovery)?
                    .is_some_and(|damage| damage.has(effect))
            {
                return Ok(None);
            }
        }
        let is_whole = effect != Effect::Spreads;
        let damage = suspect.damage;
        let (lasting, spread) = (
            damage.lasting.filter(|_| is_whole),
            damage.spread.filter(|_| !is_whole),
        );

        Ok(Some(TippingPoint {
            name: trigger.name.clone(),
            kind: trigger.entry.kind,
            duration_s: trigger.duration(case.size).as_secs_f64(),
            factor: trigger.factor(case.size),
            at_any_size,
            effect,
            workload: subject_name(&self.loaded.model, suspect.subject()),
            recovery_s: lasting
                .and_then(|(_, time)| time)
                .map(clock::Duration::as_secs_f64),
            loss: spread.map(|spread| spread.loss),
            exposed: spread.map(|spread| spread.exposed),
            mechanism: Vec::new(),
            like: None,
            is_fix_searched: false,
            fix: None,
            faults: trigger.faults(case.size, probe.onset),
            command: super::scenarios::scenario(
                self.staged,
                self.file,
                (&trigger.name, 0),
                probe.conditions(case, is_whole).sets(),
                1,
            )
            .command,
        }))
    }
}

/// Workloads come first, and then queues.
fn subject_name(model: &Model, subject: usize) -> String {
    match subject.checked_sub(model.workloads.len()) {
        Some(queue) => format!("queues.{}", model.queues[queue].name),
        None => model.workloads[subject].name.clone(),
    }
}
