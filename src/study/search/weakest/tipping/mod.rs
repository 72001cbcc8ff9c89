//! Tipping points: the smallest triggers that cost more work than they must.
//!
//! The `probe` runs each of the `faults` and `operations`. Its `damage` is what it loses beyond the `normal` and the
//! `unavoidable`, and ranks each `suspect`. The first with each `cause` is narrowed to its size, and gets a `fix`.

mod cause;
mod damage;
mod faults;
mod fix;
mod normal;
mod operations;
mod probe;
mod record;
mod suspect;
mod triggers;
mod unavoidable;

pub(super) use cause::as_written;
pub use record::{
    AsWritten, BlamedSetting, Tipping, TippingEffect, TippingFix, TippingPoint, TippingRelief,
};

use super::staged::Staged;
use super::{Weakest, WeakestPlan};
use crate::advice::ModelFile;
use crate::catalogue::{Entry, FAULTS};
use ::record::error::StudyError;
use TippingEffect as Effect;
use cause::Cause;
use model::{Loaded, Model};
use probe::Probe;
use sorted::Order;
use std::collections::BTreeMap;
use suspect::{FRESH, Screened, Suspect, screen};

/// The events for trying all triggers, for confirming those that do harm, and for each fix.
const SCREENING: f64 = 80e6;
const CONFIRMING: f64 = 30e6;
const FIXING: f64 = 5e6;

/// So many different tipping points get a search for a fix. Further ones do while all have taken less than one may.
const ALWAYS_FIXED: usize = 3;

/// The size of a trigger that only repeats a known cause is narrowed to this factor.
const ROUGH_SIZE: f64 = 1.4;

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
    let Some((probe, calm)) =
        Probe::new(staged, &loaded.model)?.zip(staged.bench.loaded(&staged.stage.calm))
    else {
        record.warnings.push(
            "no tipping point was measured, because a longer run explodes even without faults"
                .to_owned(),
        );
        return Ok(());
    };
    record.warnings.extend(blind_spots(&probe, &loaded.model));
    let mut triggers = operations::operations(&calm, catalogue, &probe);
    triggers.extend(faults::faults(&loaded.model, catalogue, &probe));
    triggers.retain(|trigger| {
        plan.includes(trigger.entry.kind, trigger.entry.scope) && trigger.may_happen(loaded)
    });
    let tipping = record.tipping.insert(Tipping {
        load: probe.normal.load,
        faults: triggers.len() as u32,
        longest_s: probe.longest.as_secs_f64(),
        awaited_s: probe.awaited.as_secs_f64(),
        ..Tipping::default()
    });
    let (mut screened, numbers) = (BTreeMap::new(), Vec::from_iter(0..triggers.len()));
    let outcome = staged.within((SCREENING, 8), &mut screened, &numbers, |number| {
        screen(&probe, &triggers[*number])
    });
    let mut suspects = Vec::new();
    for (number, found) in screened {
        tipping.tried += u32::from(!matches!(found, Screened::Unmeasured));
        match found {
            Screened::Unmeasured => tipping.unmeasured.push(triggers[number].name.clone()),
            Screened::Harmless => {}
            Screened::Harmful(suspect) => suspects.push(*suspect),
        }
    }
    suspects.order_by(|a, b| b.excess_s.total_cmp(&a.excess_s));
    tipping.unconfirmed = suspects
        .iter()
        .map(|suspect| suspect.case.trigger.name.clone())
        .collect();
    outcome?;
    Search {
        probe,
        staged,
        loaded,
        file,
    }
    .examine(suspects, tipping)
}

/// A warning for each workload and queue of which the runs can show little or nothing.
fn blind_spots(probe: &Probe<'_>, model: &Model) -> Vec<String> {
    Vec::from_iter(
        probe
            .normal
            .subjects
            .iter()
            .enumerate()
            .filter_map(|(subject, usual)| {
                let name = subject_name(model, subject);
                if !usual.is_healthy {
                    return Some(format!(
                        "`{name}` is unhealthy at times even without faults, so its tipping points were not measured"
                    ));
                }
                if normal::is_batch(model, subject) {
                    return Some(format!(
                        "`{name}` is a batch, so what a short fault does to it was not measured"
                    ));
                }
                let is_rare = usual.rate * probe.longest.as_secs_f64() < damage::MIN_COUNT;
                is_rare.then(|| {
                    format!("`{name}` has too little traffic to measure what a short fault does to it")
                })
            }),
    )
}

impl Search<'_> {
    /// Confirms the suspects as far as the budget goes, those with a new cause first, and then searches for fixes.
    fn examine(&self, suspects: Vec<Suspect<'_>>, tipping: &mut Tipping) -> Result<(), StudyError> {
        let Self {
            probe,
            staged,
            loaded,
            file,
        } = self;
        let (mut distinct, mut repeated) = (Vec::<(Suspect<'_>, Cause)>::new(), Vec::new());
        let left = probe.bench.allowance(staged.budget(CONFIRMING));
        for mut suspect in suspects.into_iter().take_while(|_| left() > 0) {
            let cause = Cause::of(
                probe,
                &suspect,
                &subject_name(&loaded.model, suspect.subject()),
            )?;
            match distinct.iter().position(|(other, known)| {
                cause::is_same(&loaded.model, (&suspect, &cause), (other, known))
            }) {
                Some(like) => repeated.push((suspect, cause, like)),
                None if self.confirm(&mut suspect, &cause, None, tipping)? => {
                    distinct.push((suspect, cause))
                }
                None => {}
            }
        }
        for (mut suspect, cause, like) in repeated.into_iter().take_while(|_| left() > 0) {
            self.confirm(&mut suspect, &cause, Some(like), tipping)?;
        }
        let left = probe.bench.allowance(staged.budget(FIXING));
        for (position, (suspect, cause)) in distinct.iter().enumerate() {
            if tipping.points[..position]
                .iter()
                .filter(|point| point.like.is_none())
                .count()
                >= ALWAYS_FIXED
                && left() == 0
            {
                break;
            }
            let point = &mut tipping.points[position];
            fix::Tipped {
                probe,
                suspect,
                file: *file,
            }
            .fill(point, &cause.leads, staged.budget(FIXING))?;
            point.is_fix_searched = true;
            join_by_fix(&mut tipping.points, position);
        }
        Ok(())
    }

    /// Finds the size of a suspect, and adds it to the points if fresh seeds confirm it.
    fn confirm(
        &self,
        suspect: &mut Suspect<'_>,
        cause: &Cause,
        like: Option<usize>,
        tipping: &mut Tipping,
    ) -> Result<bool, StudyError> {
        let probe = &self.probe;
        let (precision, seeds) = if like.is_none() {
            (1.0, FRESH.len())
        } else {
            (ROUGH_SIZE, 1)
        };
        suspect.narrow(probe, precision)?;
        let Some(at_any_size) = suspect.confirm(probe, seeds)? else {
            return Ok(false);
        };
        let Suspect {
            case,
            ref damage,
            effect,
            excess_s,
            ..
        } = *suspect;
        let (trigger, spread) = (
            case.trigger,
            damage.spread.filter(|_| effect == Effect::Spreads),
        );
        let sets = probe.conditions(case, effect.needs_whole_run()).sets();
        tipping.unconfirmed.retain(|name| *name != trigger.name);
        tipping.points.push(TippingPoint {
            name: trigger.name.clone(),
            kind: trigger.entry.kind,
            duration_s: trigger.duration(case.size).as_secs_f64(),
            factor: trigger.factor(case.size),
            at_any_size,
            effect,
            workload: subject_name(&self.loaded.model, suspect.subject()),
            recovery_s: damage
                .lasting
                .filter(|_| effect == Effect::SlowRecovery)
                .and_then(|(_, time)| time)
                .map(clock::Duration::as_secs_f64),
            loss: spread.map(|spread| spread.loss),
            exposed: spread.map(|spread| spread.exposed),
            mechanism: cause.words.clone(),
            like,
            is_fix_searched: false,
            fix: None,
            faults: trigger.elements(FAULTS, case.size, probe.onset),
            command: super::scenarios::scenario(
                self.staged,
                self.file,
                (&trigger.name, 0),
                sets,
                1,
            )
            .command,
            ratio: trigger.ratio(case.size),
            has_no_size: !trigger.has_size(),
            excess_s: Some(excess_s),
            lost: match effect {
                Effect::LosesMessages => damage.messages,
                _ => damage.excess.filter(|_| effect == Effect::LosesWork),
            }
            .map(|(_, count)| count.round() as u64),
            location: cause.location(self.loaded),
            avoidable: None,
            avoidable_with_fix: None,
            setting: None,
            relief: None,
        });
        Ok(true)
    }
}

/// A point that has the fix of an earlier one shows the same weakness.
fn join_by_fix(points: &mut [TippingPoint], position: usize) {
    let settings =
        |point: &TippingPoint| point.fix.as_ref().map(|it| it.fix.advice.settings.clone());
    let own = settings(&points[position]);
    if let Some(earlier) = points[..position]
        .iter()
        .position(|point| own.is_some() && settings(point) == own)
    {
        points[position].like = Some(earlier);
        points
            .iter_mut()
            .filter(|point| point.like == Some(position))
            .for_each(|point| point.like = Some(earlier));
    }
}

/// Workloads come first, and then queues.
fn subject_name(model: &Model, subject: usize) -> String {
    match subject.checked_sub(model.workloads.len()) {
        Some(queue) => format!("queues.{}", model.queues[queue].name),
        None => model.workloads[subject].name.clone(),
    }
}
