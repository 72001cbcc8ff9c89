//! The time before the first trigger of a run, and the episodes of slow or degraded work after it.

use super::bursts::{MIN_REQUESTS, is_burst, join, threshold};
use super::events::{event_ends, event_starts, measured, window_at};
use itertools::{Itertools, chain};
use record::RunRecord;
use sorted::{Order, Ordered};
use std::ops::Range;

/// So many times the usual share is a rise, however large that share is.
pub(crate) const MIN_RISE: f64 = 1.5;
/// An episode leaves out the stretches that have less than this part of the requests of its largest one.
const MIN_SHARE_OF_STRETCH: f64 = 0.1;

/// From the end of the warm-up to the first event or burst. If trouble reaches out of the warm-up, it begins with the run.
pub(crate) fn before(record: &RunRecord, bursts: &[Range<usize>]) -> Range<usize> {
    let (measured, events) = (measured(record), event_starts(record));
    let burst = bursts.iter().find(|burst| burst.end > measured.start);
    let burst = burst.map_or(measured.end, |burst| burst.start);
    let first_from = |window: usize| {
        let event = events.iter().find(|start| **start >= window);
        event.map_or(burst, |start| burst.min(*start))
    };
    match first_from(measured.start) {
        end if end > measured.start => measured.start..end,
        _ => 0..first_from(0),
    }
}

/// The stretches after the time `before` in which clearly more requests of a workload had some fate; `rates` are per second.
pub(crate) fn of_requests(
    record: &RunRecord,
    workload: &str,
    rates: &[f64],
    before: &Range<usize>,
) -> Vec<Range<usize>> {
    let Some(ended) = record.causes.ended.get(workload) else {
        return Vec::new();
    };
    let per_window = record.series.window_s * f64::from(record.replications);
    let counts = Vec::from_iter(rates.iter().map(|rate| (rate * per_window).round() as u64));
    let sums = |windows: &Range<usize>| {
        [&counts, ended].map(|own| {
            own.iter()
                .take(windows.end)
                .skip(windows.start)
                .sum::<u64>()
        })
    };
    let [usual, all] = sums(before);
    let usual = usual as f64 / all.max(1) as f64;
    let most = threshold(usual).max(MIN_RISE * usual);
    let windows = counts.iter().zip(ended).enumerate();
    let is_high =
        windows.map(|(window, (count, all))| window >= before.end && is_burst(*count, *all, most));
    let mut stretches = join(&Vec::from_iter(is_high));
    stretches.retain(|stretch| {
        let [count, all] = sums(stretch);
        is_burst(count.saturating_sub(MIN_REQUESTS), all, most)
    });
    let eras = by_event(record, stretches)
        .into_iter()
        .filter_map(|mut own| {
            let largest = own.iter().map(|stretch| sums(stretch)[0]).max()? as f64;
            own.retain(|stretch| sums(stretch)[0] as f64 >= MIN_SHARE_OF_STRETCH * largest);
            Some(own.first()?.start..own.last()?.end)
        });
    eras.collect()
}

/// The same for a queue: from the publication of the first message that takes longer than a limit until the last one is handled.
pub(crate) fn of_messages(
    record: &RunRecord,
    queue: &str,
    limit_s: f64,
    before: &Range<usize>,
) -> Vec<Range<usize>> {
    let ages = record
        .series
        .queues
        .get(queue)
        .map_or(&[][..], |own| &own.oldest_s);
    let is_late = Vec::from_iter(ages.iter().map(|age| *age > limit_s));
    let stretches = join(&is_late).into_iter().map(|stretch| {
        let published_s = record.span_s(&(0..stretch.start + 1))[1] - ages[stretch.start];
        window_at(record, published_s.max(0.0))..stretch.end
    });
    // Messages that were published just before an event may be late through it. Earlier ones are late without it.
    let stretches = stretches.filter(|stretch| stretch.start + 1 >= before.end);
    let stretches = stretches.map(|stretch| stretch.start.max(before.end)..stretch.end);
    let eras = by_event(record, stretches.collect()).into_iter();
    Vec::from_iter(eras.filter_map(|own| Some(own.first()?.start..own.last()?.end)))
}

/// The same episodes of several workloads, joined where they follow the same event.
pub(crate) fn joined(record: &RunRecord, mut episodes: Vec<Range<usize>>) -> Vec<Range<usize>> {
    episodes.order_by_key(|episode| episode.start);
    let eras = by_event(record, episodes)
        .into_iter()
        .filter_map(|own| Some(own.first()?.start..own.iter().map(|episode| episode.end).max()?));
    eras.collect()
}

/// The windows after the time `before` that lie in no episode, divided where an event begins.
pub(crate) fn gaps(
    record: &RunRecord,
    before: &Range<usize>,
    episodes: &[Range<usize>],
) -> Vec<Range<usize>> {
    let all = before.end.max(measured(record).start)..record.causes.windows();
    let borders = episodes.iter().flat_map(|range| [range.start, range.end]);
    let borders = borders
        .chain(event_starts(record))
        .filter(|window| all.contains(window));
    let borders = borders.chain([all.start, all.end]).ordered().dedup();
    let gaps = borders.tuple_windows().map(|(start, end)| start..end);
    Vec::from_iter(gaps.filter(|gap| episodes.iter().all(|range| !range.contains(&gap.start))))
}

/// Stretches in the order of time, grouped by the last start or end of an event before them.
fn by_event(record: &RunRecord, stretches: Vec<Range<usize>>) -> Vec<Vec<Range<usize>>> {
    let events = Vec::from_iter(chain(event_starts(record), event_ends(record)).ordered());
    let eras = (stretches.into_iter())
        .chunk_by(|stretch| events.partition_point(|start| *start <= stretch.start));
    Vec::from_iter(eras.into_iter().map(|(_, own)| own.collect()))
}
