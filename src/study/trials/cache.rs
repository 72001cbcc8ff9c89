//! The latest replications of runs, for a host that asks about the same models again and again.

use crate::simulator::{Simulated, Simulator};
use cluster::Limits;
use measure::observed::Pooled;
use measure::schedule::Schedule;
use model::Model;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The most series over time of all replications together, one for each service and edge: some 100 MB.
const MAX_SERIES: usize = 4000;
/// The most replications.
const MAX_ENTRIES: usize = 128;

/// Keeps the latest replications of [`run`](crate::run), so that a longer run or a comparison of the same models only
/// simulates those that are new. Results are the same with and without it. Clones share their content.
///
/// Custom policies count as the same if their names and settings are: use one cache for one registry.
#[derive(Clone, Default)]
pub struct ReplicationCache(Arc<Mutex<Content>>);

#[derive(Default)]
struct Content {
    /// The oldest first.
    entries: VecDeque<Entry>,
    hits: u64,
}

struct Entry {
    key: Arc<Key>,
    series: usize,
    measured: (Simulated, Pooled),
}

/// All that a replication depends on, but its number.
#[derive(PartialEq)]
pub(super) struct Key {
    seed: u64,
    limits: Limits,
    schedule: Schedule,
    is_single: bool,
    model: Model,
}

impl Key {
    pub(super) fn of(simulator: &Simulator<'_>) -> Self {
        Self {
            seed: simulator.options.seed_for(simulator.model),
            limits: simulator.options.limits,
            schedule: simulator.schedule.clone(),
            is_single: simulator.single,
            model: Model {
                name: String::new(),
                ..simulator.model.clone()
            },
        }
    }
}

impl ReplicationCache {
    /// How many replications were taken from it.
    pub fn hits(&self) -> u64 {
        self.content().hits
    }

    pub(super) fn get(&self, key: &Key, number: u32) -> Option<(Simulated, Pooled)> {
        let mut content = self.content();
        let mut entries = content.entries.iter();
        let found = entries.find(|it| it.measured.0.number == number && *it.key == *key)?;
        let measured = found.measured.clone();
        content.hits += 1;
        Some(measured)
    }

    pub(super) fn put(&self, key: Key, measured: &(Simulated, Pooled)) {
        let entries = &mut self.content().entries;
        let known = entries.iter().rfind(|it| *it.key == key);
        let key = known.map_or_else(|| Arc::new(key), |it| Arc::clone(&it.key));
        let observed = &measured.0.observed;
        entries.push_back(Entry {
            key,
            series: observed.services.len() + observed.calls.len(),
            measured: measured.clone(),
        });
        let series = |entries: &VecDeque<Entry>| entries.iter().map(|it| it.series).sum::<usize>();
        while entries.len() > MAX_ENTRIES || series(entries) > MAX_SERIES {
            entries.pop_front();
        }
    }

    fn content(&self) -> MutexGuard<'_, Content> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
