//! The conditions of a plan, which its decision slide states: the SLOs, the forecasts, the warnings, and what it gives up.

use super::plan::Plan;
use super::words::{self, load, times};
use crate::units::{listed, objective_name, required, three_digits};
use crate::words::{by_key, capital};
use itertools::{Itertools, chain};
use study::PurchasedUnit;
use study::review::Review;

/// The most workloads whose forecasts are named one by one.
const NAMED_WORKLOADS: usize = 4;

/// Workloads and queues with the same SLOs stand together.
pub(super) fn slos(record: &Review) -> Option<String> {
    let each = record.objectives.iter().map(|slo| {
        let text = format!("{} {}", objective_name(&slo.objective), required(slo));
        (words::subject(slo), text)
    });
    let by_subject = by_key(each).into_iter();
    let groups = by_key(by_subject.map(|(subject, slos)| (slos.join(", "), subject)));
    let groups = groups.into_iter().map(|(slos, subjects)| {
        format!(
            "{slos} for {}",
            listed(subjects, NAMED_WORKLOADS, ", ").unwrap_or_default()
        )
    });
    let kind = if record.has_objectives {
        "SLOs"
    } else {
        "Default SLOs"
    };
    listed(groups, usize::MAX, "; ").map(|all| format!("{kind}: {all}."))
}

/// All but those of the study of resilience.
pub(super) fn warnings(record: &Review) -> impl Iterator<Item = String> {
    let of_risks = record
        .timeline
        .as_ref()
        .map_or(&[][..], |it| &it.warnings_of_risks);
    let own = record
        .warnings
        .iter()
        .filter(|text| !of_risks.contains(text));
    own.map(|text| format!("Warning: {text}."))
}

/// How the demand is divided among several workloads.
pub(super) fn workloads(plan: &Plan<'_>) -> Option<String> {
    if plan.record.workloads.len() < 2 {
        return None;
    }
    let (own, others): (Vec<_>, Vec<_>) = plan
        .timeline
        .workloads
        .iter()
        .partition(|it| it.has_forecast);
    let course = |loads: &[f64]| {
        let loads = &loads[plan.months()];
        let (first, last) = (loads[0], loads[loads.len() - 1]);
        let highest = loads.iter().copied().fold(0.0, f64::max);
        let end = if highest > first { highest } else { last };
        if load(end) == load(first) {
            return format!("at {}", load(first));
        }
        format!("from {} to {}", three_digits(first), load(end))
    };
    let own = own
        .iter()
        .map(|it| format!("`{}` {}", it.name, course(&it.loads)));
    let Some(own) = listed(own, NAMED_WORKLOADS, ", ") else {
        return Some(
            "One figure is spread over all workloads: they are taken to grow alike.".to_owned(),
        );
    };
    let names = words::names_or_count(
        &Vec::from_iter(others.iter().map(|it| &it.name)),
        "other workload",
    );
    let others = match &others[..] {
        [] => String::new(),
        [only] if only.loads.iter().all_equal() => {
            format!(" {names} has none, and stays {}.", course(&only.loads))
        }
        [only] => format!(
            " {names} follows the rest of the forecast, {}.",
            course(&only.loads)
        ),
        all if all.iter().all(|it| it.loads.iter().all_equal()) => {
            format!(" {} have none, and stay as they are.", capital(&names))
        }
        _ => format!(" One figure is spread over {names}."),
    };
    Some(format!("Forecast by workload: {own}.{others}"))
}

/// Why the plan does not cover the loss of some services.
pub(super) fn spared(plan: &Plan<'_>) -> Option<String> {
    let spared = Vec::from_iter(&plan.timeline.spared);
    (!spared.is_empty() && plan.ends.survives.is_some()).then(|| {
        format!(
            "The plan leaves out the loss of {}, where spare instances alone do not help; `--survive instance` includes it.",
            words::names_or_count(&spared, "service")
        )
    })
}

/// The capacity without the savings and with them, and the surge that each carries.
pub(super) fn risk_of_saving(plan: &Plan<'_>) -> Option<String> {
    let (at, before) = plan.timeline.without_savings?;
    let month = &plan.timeline.months[at];
    let after = month
        .capacity
        .filter(|after| load(*after) != load(before) && *after < before);
    Some(match after {
        Some(after) => format!(
            "The savings lower the capacity{} from {} to {}. It then carries a surge to {} the demand of {}, instead of {}.",
            words::planned_loss(plan.record),
            three_digits(before),
            load(after),
            times(after / month.load),
            load(month.load),
            times(before / month.load)
        ),
        None => format!(
            "After the last saving ({}), the capacity{} is {} the demand, and no lower than without the savings.",
            plan.date(at),
            words::planned_loss(plan.record),
            times(month.capacity? / month.load)
        ),
    })
}

/// The autoscalers whose minimum the plan raises to their maximum.
pub(super) fn pinned(plan: &Plan<'_>) -> Option<String> {
    let (mut maximums, mut pinned) = (Vec::new(), Vec::new());
    for step in plan.steps() {
        let of_unit = |unit| {
            step.amounts
                .iter()
                .filter(move |amount| amount.unit == unit)
        };
        maximums
            .extend(of_unit(PurchasedUnit::AutoscalerMaximum).map(|it| (it.name.clone(), it.to)));
        for least in of_unit(PurchasedUnit::AutoscalerMinimum).filter(|it| it.to > it.from) {
            let planned = maximums.iter().rfind(|(name, _)| *name == least.name);
            let today = words::today(plan.record, &least.name).map(|size| f64::from(size.count));
            if Some(least.to) == planned.map(|(_, most)| *most).or(today) {
                pinned.push((least.name.clone(), step.month));
            }
        }
    }
    let each = pinned.into_iter().unique_by(|(name, _)| name.clone());
    let each = each.map(|(name, month)| format!("`{name}` ({})", plan.date(month)));
    listed(each, usize::MAX, ", ").map(|all| format!("The plan pins the autoscaler of {all}: its minimum is its maximum, so it no longer scales."))
}

/// What the terminal and the decision slide say of a plan, after its outcome.
pub(super) fn of_plan(plan: &Plan<'_>) -> impl Iterator<Item = String> {
    chain!(
        workloads(plan),
        risk_of_saving(plan),
        pinned(plan),
        spared(plan)
    )
}
