//! Finds the pools whose waits are within the spans of statements, as with Go's `database/sql`. They look like a slow store.
//!
//! The statements are replayed with each size of a pool. With the right one, those that had to wait take their usual time from
//! the moment at which a connection became free. On shared cores they would have made progress meanwhile, so a pool must
//! also explain the times better than cores do.

use super::limits::LOCK_TOLERANCE;
use super::{Requests, Target};
use recordings::contention::{Dependence, Piece, by_slowdown};
use recordings::occupancy::{Occupancy, Stay};
use recordings::quantiles::median;
use recordings::spans::{Name, Place, Role};
use sorted::{Order, SortedMap, SortedSet};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// The largest pool that is tried, and the uses of each process with which it is. These only bound the time.
const MAX_POOL_SIZE: usize = 64;
const MAX_REPLAYED_USES: usize = 20_000;
/// With fewer waits, a fit may be chance.
const MIN_WAITS: f64 = 10.0;
/// The share of the waiting statements that may have ended before a connection was free, as clocks are not exact.
const MAX_IMPOSSIBLE_SHARE: f64 = 0.02;

/// The use of a connection: by a transaction, or by a statement outside of one.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Use {
    asked: u64,
    /// The end of its first statement, and of its last.
    answered: u64,
    released: u64,
    /// The position and the target of its first call.
    call: usize,
    target: Target,
}

/// A use, and when it got its connection.
type Grant<'a> = (&'a Use, u64);

/// The uses of each process, in the order in which they asked.
type Uses = SortedMap<Place, Vec<Use>>;

impl Requests {
    /// Gives statements their waits for a connection, and takes these out of their times.
    pub(super) fn find_pools_within_statements(&mut self) {
        for (pair, places) in self.uses_of_connections() {
            let all = places.values().flatten();
            let mut times = SortedMap::<Target, Vec<u64>>::new();
            for one in all {
                (times.entry(one.target).or_default()).push(one.answered - one.asked);
            }
            let usual = times
                .into_iter()
                .map(|(to, all)| (to, median(all.into_iter())));
            let usual = SortedMap::from_iter(usual);
            let Some(size) = best_size(&places, &usual) else {
                continue;
            };
            for uses in places.values() {
                for (one, got) in uses.iter().zip(replay(uses, size, &usual)) {
                    let call = &mut self.calls[one.call];
                    call.start = got.unwrap_or(one.asked);
                    call.connect = Some([one.asked, call.start]);
                }
            }
            if self.most_at_store(pair.1) as usize <= size {
                self.doubtful_pools.insert(pair);
            }
        }
    }

    /// By service and store, unless it is known already where their calls wait.
    fn uses_of_connections(&self) -> SortedMap<(Name, Name), Uses> {
        let (mut all, mut known) = (SortedMap::<_, Uses>::new(), SortedSet::new());
        for request in &self.all {
            // By store: the position of the transaction that is open.
            let mut open = SortedMap::new();
            for (at, call) in request.calls_at().zip(self.calls(request)) {
                let Some(store) = self.store_of(call) else {
                    continue;
                };
                let pair = (self.service_of(request.endpoint), store);
                known.extend((call.connect.is_some() || call.callee.is_some()).then_some(pair));
                let uses = all
                    .entry(pair)
                    .or_default()
                    .entry(request.place)
                    .or_default();
                let position = open.get(&store).copied().unwrap_or(uses.len());
                match uses.get_mut(position) {
                    Some(transaction) => transaction.released = transaction.released.max(call.end),
                    None => uses.push(Use {
                        asked: call.start,
                        answered: call.end,
                        released: call.end,
                        call: at,
                        target: call.target,
                    }),
                }
                match call.role {
                    Role::StartOfTransaction => open.insert(store, position),
                    Role::EndOfTransaction => open.remove(&store),
                    _ => None,
                };
            }
        }
        all.retain(|pair, _| !known.contains(pair) && !self.limits.contains_key(pair));
        let lists = all.values_mut().flat_map(Uses::values_mut);
        lists.for_each(|uses| uses.order());
        all
    }

    /// The most statements of all callers that a store had at a time.
    fn most_at_store(&self, store: Name) -> u32 {
        let own = self
            .calls
            .iter()
            .filter(|it| self.store_of(it) == Some(store));
        Occupancy::new(own.map(|it| Stay::new(it.start, it.end, 0)).collect(), 0).peak()
    }
}

/// When each use got its connection from a pool of this size; `None` if it was answered before one was free.
///
/// Few pools are fair, so a free connection goes to the waiting statement whose end shows that it began first.
fn replay(uses: &[Use], size: usize, usual: &SortedMap<Target, u64>) -> Vec<Option<u64>> {
    let mut got = vec![None; uses.len()];
    let (mut held, mut waiting) = (BinaryHeap::new(), BinaryHeap::new());
    let mut next = 0;
    loop {
        let release = held.peek().map(|Reverse(time)| *time);
        let coming = uses
            .get(next)
            .filter(|it| release.is_none_or(|time| it.asked < time));
        let now = match (coming, release) {
            (Some(one), _) => {
                let began = one.answered.saturating_sub(usual[&one.target]);
                waiting.push(Reverse((began, next)));
                next += 1;
                one.asked
            }
            (None, Some(time)) => {
                held.pop();
                time
            }
            (None, None) => return got,
        };
        while held.len() < size
            && let Some(Reverse((_, at))) = waiting.pop()
        {
            if now <= uses[at].answered {
                got[at] = Some(now);
                held.push(Reverse(uses[at].released));
            }
        }
    }
}

/// The size whose waits explain the times best, if any does. A pool of one is a lock, which has been sought already.
fn best_size(places: &Uses, usual: &SortedMap<Target, u64>) -> Option<usize> {
    let places = places.values();
    let places = Vec::from_iter(places.map(|uses| &uses[..uses.len().min(MAX_REPLAYED_USES)]));
    let mut best: Option<(f64, usize, Vec<Grant<'_>>)> = None;
    for size in 2..=MAX_POOL_SIZE {
        let (mut grants, mut impossible) = (Vec::new(), 0.0);
        for uses in &places {
            for (one, got) in uses.iter().zip(replay(uses, size, usual)) {
                impossible += f64::from(got.is_none());
                grants.push((one, got.unwrap_or(one.asked)));
            }
        }
        let waits = grants.iter().filter(|(one, got)| *got > one.asked).count() as f64;
        if waits + impossible < MIN_WAITS {
            break;
        }
        let unexplained = unexplained_share(&grants);
        let fits = waits >= MIN_WAITS && impossible <= MAX_IMPOSSIBLE_SHARE * waits;
        if fits && unexplained < best.as_ref().map_or(LOCK_TOLERANCE, |it| it.0) {
            best = Some((unexplained, size, grants));
        }
    }
    let (_, size, grants) = best?;
    is_no_crowd(&places, &grants, size).then_some(size)
}

/// By how much statements took longer or shorter after a wait than without one, as a share of their time or of their wait.
fn unexplained_share(grants: &[Grant<'_>]) -> f64 {
    let mut prompt = SortedMap::<Target, (f64, f64)>::new();
    for (one, _) in grants.iter().filter(|(one, got)| *got == one.asked) {
        let (time, count) = prompt.entry(one.target).or_default();
        (*time, *count) = (*time + (one.answered - one.asked) as f64, *count + 1.0);
    }
    let [mut usual, mut served, mut waited] = [0.0; 3];
    for (one, got) in grants.iter().filter(|(one, got)| *got > one.asked) {
        if let Some((time, count)) = prompt.get(&one.target) {
            usual += time / count;
            served += (one.answered - got) as f64;
            waited += (got - one.asked) as f64;
        }
    }
    (served - usual).abs() / usual.min(waited)
}

/// Whether the times vary less without their waits than without what they would have lost on about as many shared cores.
fn is_no_crowd(places: &[&[Use]], grants: &[Grant<'_>], size: usize) -> bool {
    let targets = SortedSet::from_iter(grants.iter().map(|(one, _)| one.target));
    let step = |one: &Use| targets.range(..one.target).count();
    let points = grants.iter().map(|(one, got)| {
        let [work, time] = [*got, one.asked].map(|start| (one.answered - start) as f64);
        Dependence::point(step(one), 1.0, work, time)
    });
    let spread = Dependence::of(points.collect()).spread();
    let piece = |one: &Use| Piece {
        stay: Stay::new(one.asked, one.answered, 0),
        step: Some(step(one)),
    };
    let pieces = Vec::from_iter(places.iter().map(|uses| uses.iter().map(piece).collect()));
    [size - 1, size]
        .iter()
        .all(|cores| spread < by_slowdown(&pieces, *cores as u32).1)
}
