//! Confirms the setting that an incident is blamed on: repeats its run, on the same seed, with another value.

use super::change::{Edit, Id, Lever, Standing, Step};
use super::changes::{Recipe, levers};
use super::leads::Leads;
use super::trial::Fix;
use crate::StudyError;
use crate::diagnosis::content::diagnosis::{
    Diagnosis, FiredLimit, Incident, LimitRerun, Side, Symptom, Tail,
};
use crate::diagnosis::limits::MAX_LIMITS;
use crate::diagnosis::reruns::compare_setting;
use crate::record::RunRecord;
use crate::search::overlap;
use crate::trials::bench::Bench;
use crate::trials::incident::{RunCost, setting_reruns};
use crate::trials::ranking::RESOURCES;
use itertools::Itertools;
use model::Loaded;
use std::cell::LazyCell;

/// Tries the limits of each incident until one is confirmed, beginning with those that `fixes` move.
pub(super) fn confirm(
    diagnosis: &mut Diagnosis,
    (bench, loaded): (&Bench<'_>, &Loaded),
    run: &RunRecord,
    fixes: &[&Fix],
) -> Result<(), StudyError> {
    let leads = Leads::of_diagnosis(diagnosis, run);
    let levers = LazyCell::new(|| levers(loaded, &leads));
    let mut reruns = Reruns {
        bench: bench.capped(RunCost::cap(run)),
        run,
        most: 0,
        done: Vec::new(),
    };
    reruns.bench.options.seed = Some(run.seed);
    // More hardware helps against any overload, so it is blamed last, and not at all if the first fix does without.
    let free = fixes
        .first()
        .filter(|first| first.hardware == 0.0 && first.cure.holds);
    let is_beside_the_point = |limit: &FiredLimit| {
        RESOURCES.contains(&&*limit.key)
            && free
                .is_some_and(|first| !first.change.levers().any(|lever| moves(lever, &limit.path)))
    };
    let by_blame = fixes
        .iter()
        .sorted_by_key(|fix| (!fix.cure.holds, fix.hardware > 0.0));
    let steps = Vec::from_iter(by_blame.flat_map(|fix| &fix.change.0));
    let of_fix = |limit: &FiredLimit| {
        steps
            .iter()
            .position(|step| moves(&step.lever, &limit.path))
    };
    for (number, incident) in diagnosis
        .incidents
        .iter_mut()
        .filter(|incident| incident.symptom != Symptom::RolledBack)
        .enumerate()
    {
        let tail = diagnosis
            .tails
            .iter()
            .find(|tail| tail.subject == incident.subject);
        reruns.most = setting_reruns(run, number == 0 && incident.misses_slo);
        let mut limits = incident.limits.clone();
        // A setting may have acted before the requests that it hurts.
        for step in steps
            .iter()
            .filter(|step| number == 0 && step.lever.is_stated)
        {
            if let Some(mut limit) = unseen(run, step).filter(|new| {
                limits.iter().all(|known| known.path != new.path) && !is_beside_the_point(new)
            }) {
                reruns.judge(&mut limit, [step.edit()], incident, tail)?;
                limits.extend(Some(limit).filter(|limit| limit.confirmed == Some(true)));
            }
        }
        limits.sort_by_key(|limit| of_fix(limit).unwrap_or(usize::MAX));
        for limit in limits
            .iter_mut()
            .filter(|limit| !is_beside_the_point(limit))
        {
            let edits = of_fix(limit)
                .map_or_else(|| amounts(&levers, limit), |step| vec![steps[step].edit()]);
            reruns.judge(limit, edits, incident, tail)?;
            if limit.confirmed == Some(true) {
                break;
            }
        }
        limits.sort_by_key(|limit| {
            (
                limit.confirmed != Some(true),
                limit.confirmed == Some(false),
            )
        });
        limits.truncate(MAX_LIMITS);
        incident.limits = limits;
    }
    Ok(())
}

/// The reruns so far, which all incidents share.
struct Reruns<'a> {
    bench: Bench<'a>,
    run: &'a RunRecord,
    most: usize,
    done: Vec<(&'a Edit, RunRecord)>,
}

impl<'a> Reruns<'a> {
    /// Confirms a limit by the first edit that helps. It is cleared only if the last one was run, too.
    fn judge(
        &mut self,
        limit: &mut FiredLimit,
        edits: impl IntoIterator<Item = &'a Edit>,
        incident: &Incident,
        tail: Option<&Tail>,
    ) -> Result<(), StudyError> {
        for edit in edits {
            if self.done.len() < self.most
                && self.done.iter().all(|(known, _)| *known != edit)
                && let Some(model) = self.bench.model(&edit.sets)
            {
                self.done.push((
                    edit,
                    self.bench.record(&model, Some(self.run.replications))?,
                ));
            }
            let rerun = self
                .done
                .iter()
                .find(|(known, rerun)| *known == edit && rerun.stopped.is_none());
            let compared =
                rerun.and_then(|(_, rerun)| compare_setting([self.run, rerun], incident, tail));
            limit.confirmed = compared.as_ref().map(|(.., is_better)| *is_better);
            if let Some((metric, result, true)) = compared {
                let value = self
                    .bench
                    .loaded(&edit.sets)
                    .and_then(|changed| changed.sources.value(&limit.path));
                let value = value
                    .or_else(|| Some(edit.sets[0].value.clone()))
                    .filter(|value| value != "null");
                limit.rerun = Some(LimitRerun {
                    value,
                    result,
                    metric,
                });
                break;
            }
        }
        Ok(())
    }
}

/// The limit that a step of a fix moves.
fn unseen(run: &RunRecord, step: &Step) -> Option<FiredLimit> {
    let limit = run
        .limits()
        .iter()
        .find(|limit| step.lever.paths().contains(&&*limit.path))?;
    Some(FiredLimit::unseen(
        limit,
        if step.lever.worsens(Side::Low) {
            Side::High
        } else {
            Side::Low
        },
    ))
}

/// A moderate and an extreme value for a limit, away from the side on which it errs.
fn amounts<'l>(levers: &'l [Lever], limit: &FiredLimit) -> Vec<&'l Edit> {
    let lever = levers.iter().find(|lever| {
        moves(lever, &limit.path)
            && !lever.worsens(limit.side)
            && lever.standing() != Standing::Guess
    });
    lever
        .into_iter()
        .flat_map(|lever| [lever.rungs.get(lever.probe), lever.rungs.last()])
        .flatten()
        .dedup()
        .collect()
}

/// Whether a lever gives a limit another value, and does nothing else.
fn moves(lever: &Lever, limit: &str) -> bool {
    use Recipe::{Drain, MinInstances, PushedValue, RedeliveryBackoff, Scale};
    let is_a_value = match lever.id {
        Id::Apply(recipe) => matches!(
            recipe,
            Drain | MinInstances | PushedValue | RedeliveryBackoff | Scale
        ),
        Id::Set(_) => lever.paths().contains(&limit),
        _ => true,
    };
    is_a_value && lever.paths().take(1).any(|path| overlap(path, limit))
}

impl Lever {
    /// Whether it moves a value further to the side on which that errs.
    pub(super) fn worsens(&self, side: Side) -> bool {
        matches!(
            (&self.id, side),
            (Id::Raise(_), Side::High) | (Id::Lower(_), Side::Low)
        )
    }
}
