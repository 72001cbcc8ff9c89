//! Which services and workloads a burst affected, and its worst window.

use crate::content::explanation::{Impact, Peak};
use crate::evidence::bursts::are_waiting;
use crate::evidence::view::{MAX_QUIET_WINDOWS, View, mean};
use measure::observed::per;
use record::edge;
use record::{CauseCount, RunRecord, UNANSWERED};
use sorted::{Order, SortedMap};
use std::ops::Range;

/// A service or workload is affected from this share of failures on.
const AFFECTED: f64 = 0.05;
/// The worst share is computed from at least this many requests, if the burst has them.
const ENOUGH: f64 = 20.0;

/// The affected services and workloads, in the order in which that began.
pub(super) fn affected(record: &RunRecord, range: &Range<usize>) -> Vec<Impact> {
    // By service: its requests and the failed ones among them, per second and window.
    let mut all: SortedMap<(bool, &str), Vec<(f64, f64)>> = SortedMap::new();
    let mut add = |name, succeeded: &[f64], failed: &[&Vec<f64>]| {
        let sums = all.entry(name).or_insert(vec![(0.0, 0.0); range.len()]);
        for (sum, w) in sums.iter_mut().zip(range.clone()) {
            let at = |values: &[f64]| values.get(w).copied().unwrap_or(0.0);
            let failed: f64 = failed.iter().map(|values| at(values)).sum();
            *sum = (sum.0 + at(succeeded) + failed, sum.1 + failed);
        }
    };
    for (name, series) in &record.series.edges {
        let failed = Vec::from_iter(series.failed.values());
        add((false, edge::callee(name)), &series.succeeded, &failed);
        if record.workloads.contains_key(edge::caller(name))
            && View::at(record, 0).edge_of(edge::caller(name)) == Some(name)
        {
            add((true, edge::caller(name)), &series.succeeded, &failed);
        }
    }
    for (name, series) in &record.series.workloads {
        if let Some(unanswered) = series.failed.get(UNANSWERED) {
            add((true, name), &[], &[unanswered]);
        }
    }
    let mut affected: Vec<Impact> = all
        .into_iter()
        .filter_map(|((workload, name), windows)| {
            let share = |(all, failed): &(f64, f64)| if *all > 0.0 { failed / all } else { 0.0 };
            let first = windows.iter().position(|window| share(window) > AFFECTED)?;
            Some(Impact {
                name: name.to_owned(),
                workload,
                from_s: (range.start + first) as f64 * record.series.window_s,
                worst: worst_share(
                    &windows,
                    ENOUGH / (record.series.window_s * f64::from(record.replications)),
                ),
            })
        })
        .collect();
    // The sort is stable: what began in the same window is in the order of names, services first.
    affected.order_by(|a, b| a.from_s.total_cmp(&b.from_s));
    affected
}

/// The highest share of failures in windows that follow each other, and together have `enough` requests.
pub fn worst_share(windows: &[(f64, f64)], enough: f64) -> f64 {
    let enough = enough.min(windows.iter().map(|it| it.0).sum());
    let from = |start: usize| {
        let (mut all, mut failed) = (0.0, 0.0);
        windows[start..].iter().find_map(|window| {
            (all, failed) = (all + window.0, failed + window.1);
            (all >= enough).then(|| failed / all)
        })
    };
    let (all, failed) = windows
        .iter()
        .fold((0.0, 0.0), |sum, it| (sum.0 + it.0, sum.1 + it.1));
    (0..windows.len())
        .filter_map(from)
        .fold(per(failed, all).unwrap_or(0.0), f64::max)
}

/// The window with the most failures, among those whose failure rate is at least that of the burst.
pub(super) fn peak(record: &RunRecord, range: &Range<usize>, rows: &[&CauseCount]) -> Peak {
    let mut failed = vec![0; range.len()];
    for row in rows {
        failed[row.window as usize - range.start] += row.count;
    }
    let ended = |at: usize| -> u64 {
        record
            .causes
            .ended
            .values()
            .filter_map(|it| it.get(at))
            .sum()
    };
    let share = per(
        failed.iter().sum::<u64>() as f64,
        range.clone().map(ended).sum::<u64>() as f64,
    );
    // The first of the worst.
    let windows = range.clone().zip(failed).rev();
    let worst =
        windows.max_by_key(|&(at, failed)| (per(failed as f64, ended(at) as f64) >= share, failed));
    let (at, most) = worst.unwrap_or((range.start, 0));
    let ended = ended(at);
    // Requests without an answer count when they were issued, and their retries come later.
    let are_waiting = are_waiting(record, rows.iter().copied());
    let until = if are_waiting { range.end } else { at + 1 };
    let value = |values: &[f64]| mean(values, at..until).unwrap_or(0.0);
    let (mut attempts, mut again) = (0.0, 0.0);
    for (name, edge) in &record.series.edges {
        let own = value(&record.series.attempts_of_calls(name));
        attempts += own;
        again += (own - value(&edge.calls)).max(0.0);
    }
    Peak {
        at_s: at as f64 * record.series.window_s,
        failed: per(most as f64, ended as f64).unwrap_or(0.0),
        retries: (attempts > 0.0).then(|| again / attempts),
        wasted: wasted(record, range),
        until_s: are_waiting.then_some(record.simulated_s),
    }
}

/// The wasted share of the work of the service that is busiest in a burst. Work counts as wasted only when it ends or its
/// caller gives up, so a single window would show too much or too little.
fn wasted(record: &RunRecord, range: &Range<usize>) -> Option<f64> {
    let of = |values: &[f64]| mean(values, range.clone()).unwrap_or(0.0);
    // Some services count workers and others cores, so their shares cannot be added up.
    let services = record.series.services.iter();
    let (name, series) =
        services.max_by(|a, b| of(&a.1.utilization).total_cmp(&of(&b.1.utilization)))?;
    // An autoscaler changes what the shares are of.
    let sum = |shares: &[f64], windows: Range<usize>| -> f64 {
        let each =
            windows.filter_map(|w| Some(shares.get(w)? * series.instances.get(w).unwrap_or(&1.0)));
        each.sum()
    };
    // Work that is unfinished at the end is in no window, but in the figure of the whole run.
    let first = (record.series.warmup_s / record.series.window_s) as usize;
    let measured = |shares: &[f64]| sum(shares, first..shares.len());
    let whole = record.services.get(name).and_then(|it| it.mean("wasted"));
    let whole = whole
        .filter(|_| range.end + MAX_QUIET_WINDOWS >= record.causes.windows())
        .unwrap_or(0.0);
    let unfinished = (whole * measured(&series.utilization) - measured(&series.wasted)).max(0.0);
    let [wasted, busy] = [&series.wasted, &series.utilization].map(|it| sum(it, range.clone()));
    Some(per(wasted + unfinished, busy)?.min(1.0))
}
