//! Shares of failures without the noise of single windows: one failure among five requests is no incident.

use media::chart::plot::add;
use std::collections::BTreeMap;
use std::ops::Range;
use study::record::{Keyword, RunRecord};

/// Two stretches differ if the statistic of the G-test is above this. For one pair, chance exceeds it once in 20,000 times.
const DIFFERENT: f64 = 16.5;
/// The same at the start or the end of a fault, where a difference is expected: once in a hundred times.
const DIFFERENT_AT_A_FAULT: f64 = 6.6;

/// The run, with one share of failures for windows that differ only by chance. Totals stay as they are.
pub(super) fn without_noise(record: &RunRecord) -> RunRecord {
    let mut record = record.clone();
    let series = &mut record.series;
    let seconds = series.window_s * f64::from(record.replications);
    // Each end of a fault has a window to itself.
    let times = series.faults.iter().flat_map(|it| [it.from_s, it.to_s]);
    let windows = times.map(|time| time / series.window_s);
    let cuts = Vec::from_iter(windows.flat_map(|at| [at.floor() as usize, at.ceil() as usize]));
    for own in series.workloads.values_mut() {
        pool(&mut own.goodput, &mut own.failed, seconds, &cuts);
    }
    for own in series.edges.values_mut() {
        pool(&mut own.succeeded, &mut own.failed, seconds, &cuts);
    }
    record
}

/// Windows, with the numbers of their requests.
struct Stretch {
    windows: Range<usize>,
    failed: f64,
    ended: f64,
}

/// The rates are per second, and a window has so many `seconds` in all replications together.
pub fn pool(
    succeeded: &mut [f64],
    kinds: &mut BTreeMap<Keyword, Vec<f64>>,
    seconds: f64,
    cuts: &[usize],
) {
    let mut failed = Vec::new();
    kinds.values().for_each(|rates| add(&mut failed, rates));
    let ended = Vec::from_iter(succeeded.iter().zip(&failed).map(|(a, b)| a + b));
    let single = |at: usize| Stretch {
        windows: at..at + 1,
        failed: failed[at] * seconds,
        ended: ended[at] * seconds,
    };
    let within = joined((0..ended.len()).map(single).collect(), cuts, DIFFERENT);
    for Stretch { windows, .. } in joined(within, &[], DIFFERENT_AT_A_FAULT) {
        let ended = &ended[windows.clone()];
        let all = ended.iter().sum::<f64>().max(f64::MIN_POSITIVE);
        let lists = kinds
            .values_mut()
            .map(Vec::as_mut_slice)
            .chain([&mut *succeeded]);
        for rates in lists.filter_map(|rates| rates.get_mut(windows.clone())) {
            let share = rates.iter().sum::<f64>() / all;
            (rates.iter_mut().zip(ended)).for_each(|(rate, ended)| *rate = share * ended);
        }
    }
}

/// Joins the most similar neighbours until no distance is below `least`. Never joins across a cut.
fn joined(mut all: Vec<Stretch>, cuts: &[usize], least: f64) -> Vec<Stretch> {
    let likelihood = |failed: f64, ended: f64| {
        let term = |part: f64| {
            if part > 0.0 {
                part * (part / ended).ln()
            } else {
                0.0
            }
        };
        term(failed) + term(ended - failed)
    };
    let distance = |a: &Stretch, b: &Stretch| {
        if cuts.contains(&b.windows.start) {
            return f64::INFINITY;
        }
        let apart = likelihood(a.failed, a.ended) + likelihood(b.failed, b.ended);
        2.0 * (apart - likelihood(a.failed + b.failed, a.ended + b.ended))
    };
    let mut distances = Vec::from_iter(all.windows(2).map(|pair| distance(&pair[0], &pair[1])));
    // Most distances are zero, so looking for a zero first saves a full scan.
    let nearest = |all: &[f64]| {
        let least = || (0..all.len()).min_by(|a, b| all[*a].total_cmp(&all[*b]));
        all.iter().position(|it| *it == 0.0).or_else(least)
    };
    while let Some(at) = nearest(&distances).filter(|at| distances[*at] < least) {
        let next = all.remove(at + 1);
        distances.remove(at);
        all[at].windows.end = next.windows.end;
        all[at].failed += next.failed;
        all[at].ended += next.ended;
        for left in at.saturating_sub(1)..distances.len().min(at + 1) {
            distances[left] = distance(&all[left], &all[left + 1]);
        }
    }
    all
}
