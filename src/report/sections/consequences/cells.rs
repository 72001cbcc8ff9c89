//! What a row of consequences is called, and how its values are written.

use itertools::Itertools;
use media::units::{self, NOTHING, figure, only_if, percent};
use media::words::metric::metric;
use study::{Consequence, Consequences, Effect, Figure, Kind, MetricKey, Subject, Unit};

/// `p99 of shoppers`. A workload or a transaction is named only if the table has several.
pub(super) fn label(table: &Consequences, row: &Consequence) -> String {
    if row.scenario.is_none() && row.subject == Subject::Cost {
        let parts = row
            .metric
            .split_once('.')
            .and_then(|(_, rest)| rest.split_once('.'));
        return parts.map_or(row.metric.clone(), |(owner, resource)| {
            format!("{resource} of {owner}")
        });
    }
    let Some(key) = MetricKey::parse(&row.metric) else {
        return row.metric.clone();
    };
    let keys = table
        .rows
        .iter()
        .filter_map(|it| MetricKey::parse(&it.metric));
    let several = table.has_several_workloads && key.kind == Kind::Workload
        || !keys
            .filter(|it| it.kind == key.kind)
            .map(|it| it.component)
            .all_equal();
    let of = only_if(several, format!(" of {}", key.component));
    match (row.subject, key.figure) {
        (Subject::Budget, Figure::Degraded) => format!("budget of degraded responses{of} used"),
        (Subject::Budget, _) => format!("error budget{of} used"),
        (_, Figure::Availability) if is_counted(row) => format!("failed requests{of}"),
        _ => metric(&row.metric, several),
    }
}

/// The scenario of a row, or else the time that it is about. It is empty where that needs no name.
pub(super) fn place(table: &Consequences, row: &Consequence) -> String {
    match (row.scenario, row.period_s) {
        (Some(at), _) if table.scenarios.len() > 1 => match &*table.scenarios[at] {
            "" => "as written".to_owned(),
            name => name.to_owned(),
        },
        (None, Some(period_s)) => units::period(period_s),
        (None, None) => only_if(table.scenarios.len() > 1, "always".to_owned()),
        _ => String::new(),
    }
}

pub(super) fn is_counted(row: &Consequence) -> bool {
    row.cells.iter().all(|it| it.count.is_some())
}

/// Values have the digits that tell them from the SLO, or else from that of the first setting.
pub(super) fn value(row: &Consequence, of: &Effect) -> String {
    if let Some(worst) = of.worst {
        let (count, all) = (worst.runs.count, worst.runs.of);
        let runs = only_if(count < all, format!(" in {count} of {all} runs"));
        return figure(worst.value, row.unit, None) + &runs;
    }
    let first = row.cells[0]
        .value
        .filter(|first| Some(*first) != of.value && row.unit == Unit::Ratio);
    let text = match of.count.filter(|_| is_counted(row)) {
        Some(count) => Some(figure(count, Unit::Count, None)),
        None => of
            .value
            .map(|value| figure(value, row.unit, row.target.or(first))),
    };
    match (text, of.recovered) {
        (None, None) => NOTHING.to_owned(),
        (None, Some(_)) => "not in the run".to_owned(),
        (Some(used), Some(..1.0)) if row.subject == Subject::Budget => format!("at least {used}"),
        (Some(time), Some(share)) if share < 1.0 => format!("{time} in {} of runs", percent(share)),
        (Some(text), _) => text,
    }
}
