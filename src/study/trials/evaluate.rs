//! The one loop over variants and replications, and the only code that spreads work over threads.
//!
//! Work runs on the current rayon pool. It begins in its order and its results are in that order, so they do not depend
//! on the number of threads, and a stop leaves the first ones.

use crate::progress::Progress;
use crate::simulator::{Simulated, Simulator};
use itertools::Itertools;
use measure::observed::Pooled;
use rayon::prelude::*;
use record::error::StudyError;
use sorted::Order;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard};

/// Simulates a range of replications of each variant. `read` gets the position of the variant and what a replication
/// has measured, even one that was stopped half-way. Returns what it has kept, by variant and in order.
pub(crate) fn evaluate<T: Send>(
    variants: &[(Simulator<'_>, Range<u32>)],
    read: &(dyn Fn(usize, Simulated, Pooled) -> Option<T> + Sync),
) -> Vec<Vec<T>> {
    for (simulator, replications) in variants {
        let once = simulator.model.run.duration;
        let time = once.saturating_mul(replications.len() as u64);
        simulator.progress.claim(time);
    }
    let Some((Simulator { progress, .. }, _)) = variants.first() else {
        return Vec::new();
    };
    // Only runs that have happened take memory, however many are asked for.
    let trials = Mutex::new(in_turns(variants).take_while(|_| !progress.is_stopped()));
    let results = Mutex::new(Vec::new());
    let take = || locked(&trials).next();
    let work = || {
        for (replication, at) in std::iter::from_fn(take) {
            let measured = variants[at].0.measure(replication);
            let result = measured.and_then(|(simulated, own)| read(at, simulated, own));
            locked(&results).extend(result.map(|it| (replication, at, Box::new(it))));
        }
    };
    let count = variants.iter().map(|(_, range)| range.len()).sum();
    let mut kept: Vec<Vec<T>> = variants.iter().map(|_| Vec::new()).collect();
    if progress.step(|| on_threads(count, &work)).is_some() {
        let mut results = std::mem::take(&mut *locked(&results));
        results.order_by_key(|(replication, ..)| *replication);
        for (_, at, result) in results {
            kept[at].push(*result);
        }
    }
    kept
}

/// Each replication with the position of its variant. Variants take turns, so that a stop leaves pairs.
fn in_turns(variants: &[(Simulator<'_>, Range<u32>)]) -> impl Iterator<Item = (u32, usize)> {
    let of_variants = variants.iter().enumerate();
    let of_variants = of_variants.map(|(at, (_, range))| range.clone().zip(std::iter::repeat(at)));
    of_variants.kmerge()
}

fn locked<T>(shared: &Mutex<T>) -> MutexGuard<'_, T> {
    shared.lock().expect("no one panics with the lock")
}

/// How many replications of one model are worth starting together: enough that few threads wait for the last one, and few
/// enough to be added up at once after a stop.
pub(crate) fn batch_size() -> u32 {
    const RUNS_PER_THREAD: u32 = 32;
    RUNS_PER_THREAD * rayon::current_num_threads() as u32
}

/// The points that a cache does not have, each once and in their order.
pub fn missing<K: Ord + Clone, V>(cache: &BTreeMap<K, V>, points: &[K]) -> Vec<K> {
    let mut seen = BTreeSet::new();
    let new = points.iter().filter(|point| !cache.contains_key(point));
    new.filter(|point| seen.insert(*point)).cloned().collect()
}

/// Measures the points of a search that its cache does not have, and adds them.
///
/// # Errors
/// The first of `measure`, or else [`StudyError::Stopped`]. The cache then has all that was finished.
pub fn fill<K: Ord + Clone + Sync, V: Send>(
    cache: &mut BTreeMap<K, V>,
    points: &[K],
    progress: &Progress,
    measure: impl Fn(&K) -> Result<V, StudyError> + Sync,
) -> Result<(), StudyError> {
    let points = missing(cache, points);
    let run = |point| progress.go_on().and_then(|()| measure(point));
    let results = progress
        .step(|| each(&points, run))
        .ok_or(StudyError::Stopped)?;
    let mut outcome = Ok(());
    for (point, result) in points.into_iter().zip(results) {
        match (result, &outcome) {
            (Ok(value), _) => drop(cache.insert(point, value)),
            (Err(error), Ok(()) | Err(StudyError::Stopped)) => outcome = Err(error),
            (Err(_), Err(_)) => {}
        }
    }
    outcome
}

/// Does the work for each item; for a single one on this thread. The runs of a search must be in a [`Progress::step`].
pub fn each<'i, I: Sync, T: Send>(items: &'i [I], work: impl Fn(&'i I) -> T + Sync) -> Vec<T> {
    collect_in_parallel(items.len(), &|at| work(&items[at]))
}

fn collect_in_parallel<T: Send>(count: usize, work: &(dyn Fn(usize) -> T + Sync)) -> Vec<T> {
    let slots: Vec<_> = (0..count).map(|_| Mutex::new(None)).collect();
    let next = AtomicUsize::new(0);
    let take = || Some(next.fetch_add(1, Relaxed)).filter(|at| *at < count);
    on_threads(count, &|| {
        for at in std::iter::from_fn(take) {
            let result = work(at);
            *locked(&slots[at]) = Some(result);
        }
    });
    let result = |slot: Mutex<_>| slot.into_inner().ok().flatten().expect("all work is done");
    slots.into_iter().map(result).collect()
}

/// Starts a worker on as many threads as this many items can use. Each worker takes the next item as long as there is one,
/// so that all finish together. Not generic, so that rayon's code is compiled once for all kinds of work.
fn on_threads(items: usize, worker: &(dyn Fn() + Sync)) {
    if items == 1 {
        return worker();
    }
    let threads = rayon::current_num_threads().min(items);
    let threads = (0..threads).into_par_iter().with_max_len(1);
    threads.for_each(|_| worker());
}
