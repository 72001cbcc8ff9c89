//! Finds bursts of failures: windows in which clearly more requests failed than in quiet ones.
//!
//! A window of a workload belongs to a burst if two conditions hold. The share of its requests that failed is
//! above three times that of the quieter calm windows (their lower quartile), limited to 1 % to 5 %. And the number of
//! failures exceeds what this share would give by more than three times its square root, so that chance alone seldom makes
//! a burst of few requests. Windows with at most three quiet ones between them are one burst, and so are simultaneous ones
//! of several workloads. A burst also goes on through windows that are above the share only together.
//!
//! The calm windows are those before the first event, so that no later event changes an earlier burst. If they are too few,
//! all windows stand in for them.
//!
//! Failures that come at a steady rate in the calm windows are left out first, unless a later window has clearly more: their
//! ups and downs are chance. If they are over 20 % of the requests, the whole run is one burst.
//!
//! Only answers end a burst: it goes on through windows without any, and to the end of the run if most of its requests
//! are still waiting then.

use super::events::{Event, event_starts, measured};
use super::view::{MAX_QUIET_WINDOWS, View};
use super::witness::{mechanisms, ranked};
use itertools::Itertools;
use record::mechanism::{Mechanism, Role};
use record::{Cause, CauseCount, CauseKind, RunRecord, UNANSWERED};
use sorted::{Order, SortedMap};
use std::ops::Range;

/// Steady failures or degraded responses of a smaller share are an incident only if they miss an SLO.
pub(crate) const MIN_STEADY_SHARE: f64 = 0.001;
/// A smaller share of a burst is lost in the differences between two runs. The value is a choice.
pub(crate) const MIN_SHARE_OF_BURST: f64 = 0.05;
/// Failures are not chance if they exceed the expected number by this many of its standard deviations.
const CLEAR: f64 = 3.0;
/// Steady failures of a larger share of the requests are more than a background.
const MAX_STEADY: f64 = 0.2;

/// Fewer windows or requests before the first event cannot tell a background of a percent from none.
const MIN_CALM_WINDOWS: usize = 10;
const MIN_CALM_REQUESTS: u64 = 50;
/// Among many windows, some stand out by chance. What has no burst of its own needs so many requests more.
pub(crate) const MIN_REQUESTS: u64 = 5;

/// A workload stands still while a smaller share of its requests succeeds.
const STALLED: f64 = 0.1;

/// Windows of bursts, in order and apart.
pub(crate) fn find(record: &RunRecord) -> Vec<Range<usize>> {
    let failed = failed(record);
    let mut in_burst = vec![false; record.causes.windows()];
    let first = (record.series.warmup_s / record.series.window_s).ceil() as usize;
    for (workload, ended) in &record.causes.ended {
        let Some(chains) = failed.get(workload.as_str()) else {
            continue;
        };
        let total = sum(chains.values(), ended.len());
        let calm = calm_windows(record, ended);
        let steady =
            Vec::from_iter(chains.iter().filter_map(|(kind, own)| {
                kind.and_then(|_| steady_part(own, &total, ended, &calm))
            }));
        let steady = sum(steady.iter(), ended.len());
        if fails_throughout(&steady, ended) {
            let from = total.iter().position(|n| *n > 0).unwrap_or(0);
            let to = ended.iter().rposition(|n| *n > 0).unwrap_or(0);
            in_burst[from..=to].fill(true);
        }
        let failed_in = |w: usize| total[w] - steady[w];
        let share = |w: usize| match ended[w] {
            0 => 0.0,
            n => failed_in(w) as f64 / n as f64,
        };
        let shares = (first.max(calm.start)..calm.end).map(share);
        let most = threshold(lower_quartile(shares.collect()));
        let own = View::at(record, 0).edge_of(workload);
        let waiting = own.map_or(&[][..], |edge| &record.series.edges[edge].in_flight);
        // The last window of a burst, if no request has been answered since.
        let mut last = None;
        for w in 0..ended.len() {
            let is_waiting = last.is_some() && waiting.get(w).is_some_and(|n| *n > 0.0);
            let has_answers = ended[w] > total[w];
            if is_burst(failed_in(w), ended[w], most) || is_waiting && !has_answers {
                in_burst[last.unwrap_or(w)..=w].fill(true);
                last = Some(w);
            } else if has_answers {
                last = None;
            }
        }
        // Failures that go on may be too few for each single window to stand out.
        let sums = |windows: Range<usize>| {
            let (failed, all) = (windows.clone().map(failed_in), windows.map(|w| ended[w]));
            (failed.sum::<u64>() as f64, all.sum::<u64>() as f64)
        };
        let goes_on = |(failed, all): (f64, f64)| failed > most * all;
        // Single windows stand out by luck, so those that are joined may be joined again.
        let mut found = Vec::new();
        while found != join(&in_burst) {
            found = join(&in_burst);
            for (at, burst) in found.iter().enumerate() {
                let next = found.get(at + 1);
                let (from, to) = (burst.end, next.map_or(ended.len(), |it| it.start));
                // A stretch between two must have clearly fewer failures than they.
                let is_chance = next.is_some_and(|next| {
                    let [(a, of_a), (b, of_b)] = [burst, next].map(|it| sums(it.clone()));
                    let (share, (failed, all)) = ((a + b) / (of_a + of_b), sums(from..to));
                    let noise = CLEAR * (all * share * (1.0 - share)).sqrt();
                    most < share && share * all - failed < noise
                });
                if is_chance || goes_on(sums(from..to)) && goes_on(sums(from.midpoint(to)..to)) {
                    in_burst[from..to].fill(true);
                }
            }
        }
        // The last few windows may have too few requests to stand out, and still fail as many.
        let tail = in_burst.iter().rposition(|it| *it).map_or(0, |w| w + 1)..ended.len();
        let (failed, all) = sums(tail.clone());
        let still_fails = failed > CLEAR * most * all;
        // Or their requests pile up, and have not had the time to fail.
        let series = record.series.workloads.get(workload);
        let count =
            |rates: &[f64]| rates.iter().skip(tail.start).sum::<f64>() * record.series.window_s;
        let pile_up = 5 * tail.len() <= ended.len()
            && total
                .iter()
                .take(tail.start)
                .rev()
                .take(MAX_QUIET_WINDOWS)
                .any(|n| *n > 0)
            && series
                .is_some_and(|it| count(&it.issued) > 2.0 * count(&it.goodput) + CLEAR * CLEAR);
        if tail.start > 0 && tail.len() <= MAX_QUIET_WINDOWS && still_fails || pile_up {
            in_burst[tail].fill(true);
        }
    }
    let mut bursts = join(&in_burst);
    let is_open = |range: &Range<usize>| {
        let rows = record.causes.counts.iter();
        are_waiting(
            record,
            rows.filter(|row| range.contains(&(row.window as usize))),
        )
    };
    if let Some(at) = bursts.iter().position(is_open) {
        bursts[at].end = in_burst.len();
        bursts.truncate(at + 1);
    }
    bursts.retain(|range| record.replications == 1 || !is_at_random_times(record, range));
    bursts
}

/// Whether most failures in some windows are those of a recurring fault. It strikes at other times in each run, so in the sum of
/// several runs it has no bursts.
fn is_at_random_times(record: &RunRecord, range: &Range<usize>) -> bool {
    let recurs =
        |link: &Cause| Event::of_link(record, link, 0.0).is_some_and(|event| event.recurs(record));
    let by_chain =
        Vec::from_iter((record.causes.chains.iter()).map(|links| links.iter().any(recurs)));
    let rows = unintended(record).filter(|row| range.contains(&(row.window as usize)));
    let by_kind = rows.map(|row| (by_chain[row.chain as usize], row.count as f64));
    ranked(by_kind)
        .first()
        .is_some_and(|(is_recurring, _)| *is_recurring)
}

/// Whether these failures are what a limit is there for: it rejects a workload that has no SLO, while others have one.
pub(crate) fn is_intended(record: &RunRecord, row: &CauseCount) -> bool {
    let mut links = record.causes.chains[row.chain as usize].iter();
    let is_rejected = matches!(
        links.find_map(Cause::mechanism),
        Some(Mechanism::RateLimit | Mechanism::LoadShedding | Mechanism::Blocked)
    );
    is_rejected
        && !has_slo(record, &row.workload)
        && record.workloads.keys().any(|other| has_slo(record, other))
}

/// Whether the model states an SLO for a workload.
pub(crate) fn has_slo(record: &RunRecord, workload: &str) -> bool {
    (record.slo.iter()).any(|slo| slo.workload == workload && slo.implied().is_none())
}

/// The failures of which incidents are made.
pub fn unintended(record: &RunRecord) -> impl Iterator<Item = &CauseCount> {
    (record.causes.counts.iter()).filter(|row| !is_intended(record, row))
}

/// The windows by which the others are judged.
fn calm_windows(record: &RunRecord, ended: &[u64]) -> Range<usize> {
    let measured = measured(record);
    let first_event = event_starts(record)
        .into_iter()
        .find(|start| *start >= measured.start);
    let calm = first_event.map(|start| measured.start..start.min(ended.len()));
    let is_enough = |calm: &Range<usize>| {
        calm.len() >= MIN_CALM_WINDOWS
            && ended[calm.clone()].iter().sum::<u64>() >= MIN_CALM_REQUESTS
    };
    calm.filter(is_enough).unwrap_or(0..ended.len())
}

/// By window: those of the `own` failures of one kind that are as usual. `None` if they are not steady in the calm windows.
fn steady_part(
    own: &[u64],
    failed: &[u64],
    ended: &[u64],
    calm: &Range<usize>,
) -> Option<Vec<u64>> {
    let [own_calm, failed_calm, ended_calm] =
        [own, failed, ended].map(|counts| &counts[calm.clone()]);
    let [count, all] = [own_calm, ended_calm].map(|counts| counts.iter().sum::<u64>() as f64);
    if count == 0.0 || !is_steady(own_calm, failed_calm, ended_calm) {
        return None;
    }
    let usual = count / all;
    let windows = own
        .iter()
        .zip(ended)
        .enumerate()
        .map(|(window, (&own, &ended))| {
            let is_more = window >= calm.end && is_burst(own, ended, usual + threshold(usual));
            if is_more {
                (usual * ended as f64) as u64
            } else {
                own
            }
        });
    Some(windows.collect())
}

/// Whether steady failures are more than a background. Those of a rare workload look steady whenever they come, so the
/// first and the last third of its requests must have some.
fn fails_throughout(steady: &[u64], ended: &[u64]) -> bool {
    let all: u64 = ended.iter().sum();
    let is_calm = |(failed, _): &(&u64, &u64)| **failed == 0;
    let windows = || steady.iter().zip(ended);
    let before: u64 = windows().take_while(is_calm).map(|(_, n)| n).sum();
    let after: u64 = windows().rev().take_while(is_calm).map(|(_, n)| n).sum();
    steady.iter().sum::<u64>() as f64 > MAX_STEADY * all as f64 && 3 * before.max(after) < all
}

/// Whether most of these failures are requests that could still be answered when the run ended.
pub(crate) fn are_waiting<'a>(
    record: &RunRecord,
    rows: impl IntoIterator<Item = &'a CauseCount>,
) -> bool {
    // A request that is lost will never be answered, however well the system has recovered.
    let is_lost = |links: &[Cause]| {
        let is_dead_end = |link: &Cause| matches!(link.what, CauseKind::Lost | CauseKind::Down);
        let goes_on = |link: &Cause| {
            link.mechanism().is_some_and(|mechanism| {
                mechanism.role() == Role::Resource || mechanism == Mechanism::Backoff
            })
        };
        links.last().is_some_and(is_dead_end) && !links.iter().any(goes_on)
    };
    let (mut waiting, mut all) = (0, 0);
    for row in rows {
        all += row.count;
        if row.outcome == UNANSWERED && !is_lost(&record.causes.chains[row.chain as usize]) {
            waiting += row.count;
        }
    }
    2 * waiting > all
}

/// Whether a request of one of these workloads was answered in this window or a later one.
pub(crate) fn is_answered_from<'a>(
    record: &RunRecord,
    workloads: impl Iterator<Item = &'a String>,
    window: usize,
) -> bool {
    let series = workloads.filter_map(|name| record.series.workloads.get(name));
    let mut later = series.flat_map(|series| series.goodput.iter().skip(window));
    later.any(|answers| *answers > 0.0)
}

/// The rows of each burst, and those outside of all.
pub(crate) fn divide<'a>(
    record: &'a RunRecord,
    bursts: &[Range<usize>],
) -> (Vec<Vec<&'a CauseCount>>, Vec<&'a CauseCount>) {
    let (mut inside, mut outside) = (vec![Vec::new(); bursts.len()], Vec::new());
    for row in &record.causes.counts {
        let burst = bursts
            .iter()
            .position(|range| range.contains(&(row.window as usize)));
        burst
            .filter(|_| !is_intended(record, row))
            .map_or(&mut outside, |burst| &mut inside[burst])
            .push(row);
    }
    (inside, outside)
}

/// Failures of one event may be too thin to stand out all the time. Those `outside` of bursts join the nearest burst of their
/// event if they border on it, or if together they would be an incident of their own.
pub(crate) fn add_stragglers<'a>(
    record: &RunRecord,
    ranges: &mut [Range<usize>],
    inside: &mut [Vec<&'a CauseCount>],
    outside: &mut Vec<&'a CauseCount>,
) {
    let causes = &record.causes;
    let event = |row: &CauseCount| {
        let mut links = causes.chains[row.chain as usize].iter().rev();
        links.find_map(|link| Event::of_link(record, link, row.first_s))
    };
    let events = Vec::from_iter(inside.iter().map(|rows| {
        let main = ranked(rows.iter().map(|row| (event(row), row.count as f64)));
        main.first()?.0.filter(|main| !main.recurs(record))
    }));
    let homes = Vec::from_iter(outside.iter().map(|row| {
        let own = event(row)?;
        let own = events.iter().positions(|main| *main == Some(own));
        own.min_by_key(|&burst| {
            let (Range { start, end }, window) = (&ranges[burst], row.window as usize);
            start.abs_diff(window).min(end.abs_diff(window))
        })
    }));
    let are_many = Vec::from_iter(ranges.iter().enumerate().map(|(burst, range)| {
        let own = outside
            .iter()
            .zip(&homes)
            .filter(|(_, home)| **home == Some(burst));
        let moved: u64 = own.clone().map(|(row, _)| row.count).sum();
        let (first, last) = own
            .map(|(row, _)| row.window as usize)
            .minmax()
            .into_option()
            .unwrap_or_default();
        let quiet =
            causes.ended_in(|window| (first..=last).contains(&window) && !range.contains(&window));
        moved >= MIN_REQUESTS && moved as f64 >= MIN_STEADY_SHARE * quiet as f64
    }));
    let borders =
        Vec::from_iter(ranges.iter().map(|range| {
            range.start.saturating_sub(MAX_QUIET_WINDOWS)..range.end + MAX_QUIET_WINDOWS
        }));
    for (row, home) in std::mem::take(outside).into_iter().zip(homes) {
        let window = row.window as usize;
        let Some(burst) = home.filter(|&burst| are_many[burst] || borders[burst].contains(&window))
        else {
            outside.push(row);
            continue;
        };
        ranges[burst] = ranges[burst].start.min(window)..ranges[burst].end.max(window + 1);
        inside[burst].push(row);
    }
}

/// Failures count when they end, which long timeouts delay. This is the window since which a workload has stood still before one.
pub(crate) fn stalled_since(record: &RunRecord, workload: &str, window: usize) -> usize {
    let Some(series) = record.series.workloads.get(workload) else {
        return window;
    };
    let before = series.goodput.iter().zip(&series.issued).take(window).rev();
    window
        - before
            .take_while(|(good, issued)| **good < STALLED * **issued)
            .count()
}

/// The first mechanism in a chain, and its place. Failures of events and requests without a response have none.
type Kind<'a> = Option<(Mechanism, &'a str)>;

/// By workload and kind: the failures of each window.
fn failed(record: &RunRecord) -> SortedMap<&str, SortedMap<Kind<'_>, Vec<u64>>> {
    let kinds = Vec::from_iter(record.causes.chains.iter().map(|links| {
        let first = mechanisms(&Vec::from_iter(links)).first().copied();
        let first = first.map_or((Mechanism::Unknown, ""), |(mechanism, position)| {
            (mechanism, &*links[position].at)
        });
        links
            .iter()
            .all(|link| link.event().is_none())
            .then_some(first)
    }));
    let mut all: SortedMap<&str, SortedMap<_, Vec<u64>>> = SortedMap::new();
    for row in unintended(record) {
        let kind = kinds[row.chain as usize].filter(|_| row.outcome != UNANSWERED);
        let counts = all
            .entry(&row.workload)
            .or_default()
            .entry(kind)
            .or_default();
        let window = row.window as usize;
        counts.resize(counts.len().max(window + 1).max(record.causes.windows()), 0);
        counts[window] += row.count;
    }
    all
}

fn sum<'a>(series: impl Iterator<Item = &'a Vec<u64>>, windows: usize) -> Vec<u64> {
    let mut sums = vec![0; windows];
    for one in series {
        sums.iter_mut().zip(one).for_each(|(sum, n)| *sum += n);
    }
    sums
}

/// Whether `own` failures are, but for chance, the same share in every window of the requests that did not fail otherwise.
/// Pearson's χ² finds spikes, here from five of its standard deviations on; Kuiper's statistic finds longer stretches,
/// and exceeds 2.3 by chance once in a thousand runs (Stephens 1970).
fn is_steady(own: &[u64], failed: &[u64], ended: &[u64]) -> bool {
    let windows = (0..ended.len()).map(|w| (own[w], own[w] + ended[w].saturating_sub(failed[w])));
    let windows = windows
        .filter(|(_, n)| *n > 0)
        .map(|(own, n)| (own as f64, n as f64));
    let (count, all) = windows
        .clone()
        .fold((0.0, 0.0), |sum, (own, n)| (sum.0 + own, sum.1 + n));
    let share = count / all;
    // Failures at a full limit or queue come in clumps, so windows vary more than by independent draws. Differences between
    // neighbours show by how much. Without the largest tenth, which may be spikes, normal ones keep 0.62 of their mean square.
    let neighbours = windows.clone().tuple_windows();
    let mut steps = Vec::from_iter(
        neighbours.map(|(a, b)| (a.0 / a.1 - b.0 / b.1).powi(2) / (1.0 / a.1 + 1.0 / b.1)),
    );
    steps.order_by(f64::total_cmp);
    steps.truncate(steps.len() * 9 / 10);
    let noise = steps.iter().sum::<f64>() / steps.len().max(1) as f64 / 0.62;
    let (mut squares, mut ahead, mut least, mut most, mut freedom) = (0.0, 0.0, 0.0, 0.0, -1.0);
    for (own, n) in windows {
        squares += (own - share * n).powi(2) / n;
        ahead += own - share * n;
        (least, most, freedom) = (f64::min(least, ahead), f64::max(most, ahead), freedom + 1.0);
    }
    let variance = (share * (1.0 - share)).max(noise);
    squares <= variance * (freedom + 5.0 * f64::sqrt(2.0 * freedom))
        && most - least <= 2.3 * (variance * all).sqrt()
}

/// Whether so many of the requests that ended are clearly more than the share `most`.
pub fn is_burst(failed: u64, ended: u64, most: f64) -> bool {
    let expected = ended as f64 * most;
    failed as f64 > expected + CLEAR * expected.sqrt()
}

pub fn lower_quartile(mut shares: Vec<f64>) -> f64 {
    shares.order_by(f64::total_cmp);
    shares.get(shares.len() / 4).copied().unwrap_or(0.0)
}

/// The share above which a window stands out from quiet ones.
pub fn threshold(quiet: f64) -> f64 {
    (3.0 * quiet).clamp(0.01, 0.05)
}

pub fn join(in_burst: &[bool]) -> Vec<Range<usize>> {
    let mut bursts: Vec<Range<usize>> = Vec::new();
    for w in in_burst.iter().positions(|is_in_burst| *is_in_burst) {
        match bursts.last_mut() {
            Some(last) if w <= last.end + MAX_QUIET_WINDOWS => last.end = w + 1,
            _ => bursts.push(w..w + 1),
        }
    }
    bursts
}
