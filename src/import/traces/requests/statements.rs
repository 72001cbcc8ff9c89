//! Finds the pools whose waits are within the spans of statements, as with Go's `database/sql`. They look like a slow store.
//!
//! The statements are replayed with each size of a pool. With the right one, those that had to wait take their usual time from
//! the moment at which a connection became free. On shared cores they would have made progress meanwhile, and those that
//! did not wait would be slower in a crowd.

use super::{Requests, Target};
use recordings::occupancy::{Occupancy, Stay};
use recordings::quantiles::median;
use recordings::spans::{Name, Place, Role};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

/// The largest pool that is tried, and the uses of each process with which it is. These only bound the time.
const MAX_POOL_SIZE: usize = 64;
const MAX_REPLAYED_USES: usize = 20_000;
/// With fewer waits, a fit may be chance.
const MIN_WAITS: f64 = 10.0;
/// The share of the waiting statements that may have ended before a connection was free, as clocks are not exact.
const MAX_IMPOSSIBLE_SHARE: f64 = 0.02;
/// How far the time after a wait may differ from the usual one, as a share of the wait. It is that of a lock.
const MAX_UNEXPLAINED_SHARE: f64 = super::limits::LOCK_TOLERANCE;
/// How much slower the statement with the last free connection may be than those in a half-empty pool. It is chosen, not measured.
const MAX_SLOWDOWN: f64 = 1.15;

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

/// When a use got its connection, and how many others were held then.
#[derive(Clone, Copy)]
struct Grant {
    at: u64,
    others: usize,
}

/// The uses of each process, in the order in which they asked.
type Uses = BTreeMap<Place, Vec<Use>>;

impl Requests {
    /// Gives statements their waits for a connection, and takes these out of their times.
    pub(super) fn find_pools_within_statements(&mut self) {
        for (pair, places) in self.uses_of_connections() {
            let all = places.values().flatten();
            let mut times = BTreeMap::<Target, Vec<u64>>::new();
            for one in all {
                (times.entry(one.target).or_default()).push(one.answered - one.asked);
            }
            let usual = times
                .into_iter()
                .map(|(to, all)| (to, median(all.into_iter())));
            let usual = BTreeMap::from_iter(usual);
            let Some(size) = best_size(&places, &usual) else {
                continue;
            };
            for uses in places.values() {
                for (one, got) in uses.iter().zip(replay(uses, size, &usual)) {
                    let call = &mut self.calls[one.call];
                    call.start = got.map_or(one.asked, |it| it.at);
                    call.connect = Some([one.asked, call.start]);
                }
            }
            if self.most_at_store(pair.1) as usize <= size {
                self.doubtful_pools.insert(pair);
            }
        }
    }

    /// By service and store, unless it is known already where their calls wait.
    fn uses_of_connections(&self) -> BTreeMap<(Name, Name), Uses> {
        let (mut all, mut known) = (BTreeMap::<_, Uses>::new(), BTreeSet::new());
        for request in &self.all {
            // By store: the position of the transaction that is open.
            let mut open = BTreeMap::new();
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
        lists.for_each(|uses| uses.sort_unstable());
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
fn replay(uses: &[Use], size: usize, usual: &BTreeMap<Target, u64>) -> Vec<Option<Grant>> {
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
                let others = held.len();
                got[at] = Some(Grant { at: now, others });
                held.push(Reverse(uses[at].released));
            }
        }
    }
}

/// The size whose waits explain the times best, if any does. A pool of one is a lock, which has been sought already.
fn best_size(places: &Uses, usual: &BTreeMap<Target, u64>) -> Option<usize> {
    let mut best: Option<(f64, usize)> = None;
    for size in 2..=MAX_POOL_SIZE {
        let (mut prompt, mut late, mut impossible) = (Vec::new(), Vec::new(), 0.0);
        for uses in places.values() {
            let uses = &uses[..uses.len().min(MAX_REPLAYED_USES)];
            for (one, got) in uses.iter().zip(replay(uses, size, usual)) {
                match got {
                    None => impossible += 1.0,
                    Some(got) if got.at > one.asked => late.push((one, got.at)),
                    Some(got) => prompt.push((one, got.others)),
                }
            }
        }
        let waits = late.len() as f64;
        if waits + impossible < MIN_WAITS {
            break;
        }
        // The time of some statements that did not wait, as a multiple of the usual one.
        let pace = |counts: &dyn Fn(usize) -> bool| {
            let own = prompt.iter().filter(|(_, others)| counts(*others));
            let time: u64 = own.clone().map(|(it, _)| it.answered - it.asked).sum();
            time as f64 / own.map(|(it, _)| usual[&it.target]).sum::<u64>() as f64
        };
        let slowdown = pace(&|others| others + 1 == size) / pace(&|others| 2 * others < size);
        let unexplained = unexplained_share(&prompt, &late);
        let fits = waits >= MIN_WAITS
            && impossible <= MAX_IMPOSSIBLE_SHARE * waits
            && slowdown <= MAX_SLOWDOWN;
        if fits && unexplained < best.map_or(MAX_UNEXPLAINED_SHARE, |(least, _)| least) {
            best = Some((unexplained, size));
        }
    }
    best.map(|(_, size)| size)
}

/// By how much the `late` statements took longer or shorter after their wait than the `prompt` ones, as a share of that wait.
fn unexplained_share(prompt: &[(&Use, usize)], late: &[(&Use, u64)]) -> f64 {
    let mut by_target = BTreeMap::<Target, (f64, f64)>::new();
    for (one, _) in prompt {
        let (time, count) = by_target.entry(one.target).or_default();
        (*time, *count) = (*time + (one.answered - one.asked) as f64, *count + 1.0);
    }
    let (mut excess, mut waited) = (0.0, 0.0);
    for (one, got) in late {
        if let Some((time, count)) = by_target.get(&one.target) {
            excess += (one.answered - got) as f64 - time / count;
            waited += (got - one.asked) as f64;
        }
    }
    excess.abs() / waited
}
