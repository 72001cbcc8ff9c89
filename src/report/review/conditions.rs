//! The conditions of a plan, in words: the forecast of each workload, and what the plan gives up.

use super::dates;
use super::plan::Plan;
use super::words::{self, load, times};
use itertools::{Itertools, chain};
use media::units::{listed, three_digits};
use media::words::capital;
use study::{PlannedWorkload, PurchasedUnit};

/// The most workloads whose forecasts are named one by one.
const NAMED_WORKLOADS: usize = 4;

/// `from 40 to 68.4 req/s`: the first load of a workload, and its highest or else its last.
pub(super) fn course(loads: &[f64]) -> String {
    let (first, last) = (loads[0], loads[loads.len() - 1]);
    let highest = loads.iter().copied().fold(0.0, f64::max);
    let end = if highest > first { highest } else { last };
    if load(end) == load(first) {
        return format!("at {}", load(first));
    }
    format!("from {} to {}", three_digits(first), load(end))
}

/// The name and the demand of each workload, with where that comes from. Folders of older versions may have only the total.
pub(super) fn forecasts(plan: &Plan<'_>) -> Vec<(String, String)> {
    let total = PlannedWorkload {
        name: "all workloads".to_owned(),
        has_forecast: false,
        column: None,
        loads: plan
            .timeline
            .months
            .iter()
            .map(|month| month.load)
            .collect(),
    };
    let all = match &plan.timeline.workloads[..] {
        [] => &[total][..],
        all => all,
    };
    let each = all.iter().map(|workload| {
        let origin = chain([origin(plan, workload)], dates::peaks(plan.record)).join(", ");
        let course = course(&workload.loads[plan.months()]);
        (workload.name.clone(), format!("{course}: {origin}"))
    });
    each.collect()
}

fn origin(plan: &Plan<'_>, workload: &PlannedWorkload) -> String {
    let timeline = &plan.timeline;
    let rate_of = |name| dates::growth_rates(plan.record).find(|(own, _)| *own == name);
    if let Some((_, rate)) = rate_of(Some(&*workload.name)).or(rate_of(None)) {
        return format!("growth of {rate}");
    }
    let others = || {
        timeline
            .workloads
            .iter()
            .filter(|it| it.name != workload.name)
    };
    let others_have_own = others().any(|it| it.has_forecast);
    let has_total = timeline.demand_total.is_some()
        || !others_have_own
        || others().all(|it| it.column.is_none()) && !workload.loads.iter().all_equal();
    match dates::place(
        timeline,
        workload.column.as_ref().or(timeline.demand_total.as_ref()),
    ) {
        Some(place) if workload.has_forecast || others().count() == 0 => place,
        Some(place) if has_total && others_have_own => {
            format!("its share of what the other forecasts leave of {place}")
        }
        Some(place) if has_total => format!("its share of {place}"),
        _ if timeline.is_dated => "today's peak, as it has no forecast".to_owned(),
        _ => "today's peak and 50 % more, as it has no forecast".to_owned(),
    }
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
    let course = |loads: &[f64]| course(&loads[plan.months()]);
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
