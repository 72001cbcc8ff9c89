//! The caches of instances.
//!
//! Each `cache` step has its own cache at each instance, which a crash empties and a push of configuration does not. A
//! lookup takes no time; the model says what a miss costs. With `grace`, an expired entry is still a hit while a job
//! refreshes it.
//!
//! An entry keeps the mark of a degraded response, so its hits are degraded. A cache with only a hit ratio has no entries,
//! but also remembers which records the last miss of each key has read.

use super::cached_reads::CachedRecord;
use crate::core::{Keys, Origin, Pc, Program, SlotId, TaskId, sampler};
use clock::{Duration, Instant};
use engine::{Bits, Keyed, Sampler};
use model::{CacheContent, CacheStart, Model};
use protocol::ordered_map::OrderedMap;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// Separates the draw of the key from the draw of a hit.
const LOOKUP: u64 = 0x6c6f_6f6b_7570_0000;

/// All caches of a world.
#[derive(Debug, Default)]
pub(crate) struct Caches {
    steps: Vec<CacheConfig>,
    /// By step × instances + instance.
    contents: Vec<Contents>,
    instances: usize,
    /// By instance: its number for random draws.
    draws: Vec<u64>,
    /// The key from which the lifetimes of entries are drawn.
    key: u64,
    /// By task and lookup: the key of a task that was degraded before its miss. Only the steps of the miss mark an entry.
    pub(super) degraded_before: BTreeMap<(TaskId, Pc), u64>,
}

/// What a step's caches have in common.
#[derive(Debug)]
struct CacheConfig {
    /// The step whose entries it uses.
    home: u32,
    content: Content,
    ttl: Duration,
    /// The lifetimes of entries, where they differ from `ttl`.
    lifetimes: Option<Sampler>,
    grace: Duration,
    starts: CacheStart,
    /// A shared cache is stored in the slot of instance 0.
    is_shared: bool,
    flush_at: Instant,
}

/// The result of a lookup.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Lookup {
    Hit {
        /// It is the first hit since the entry has expired, which is to be refreshed.
        has_expired: bool,
        is_degraded: bool,
    },
    Miss,
}

#[derive(Debug)]
enum Content {
    HitRatio {
        ratio: f64,
        warm_after: u32,
    },
    Keys {
        drawn: Option<Keys>,
        capacity: usize,
    },
}

/// What one cache holds.
#[derive(Debug, Default)]
pub struct Contents {
    /// Lookups since the start.
    lookups: u32,
    was_flushed: bool,
    entries: OrderedMap<u32, CacheEntry>,
    /// By key: what its entry holds, if any cache of the model holds records.
    records: OrderedMap<u32, Vec<CachedRecord>>,
    /// The numbers of uses with their keys, the oldest first. Only the last use of an entry counts.
    pub used: VecDeque<(u64, u32)>,
    uses: u64,
    /// The keys below this one were there when the run began. Each gets an entry when it is first used; until then they
    /// are the least recently used, the highest first.
    initial: u32,
    /// The initial keys that have been used.
    touched: BTreeSet<u32>,
}

#[derive(Debug)]
struct CacheEntry {
    /// The number of its last use.
    used: u64,
    /// When it was stored. A push may change how long it stays.
    stored: Instant,
    /// How long it stays, as a multiple of the `ttl` of its step.
    lifetime: f32,
    is_refreshing: bool,
    /// Whether it holds a degraded response.
    is_degraded: bool,
}

impl Caches {
    pub(crate) fn new(program: &Program, model: &Model, draws: Vec<u64>, key: u64) -> Self {
        let instances = draws.len();
        let steps = program.caches.iter().zip(&program.cache_homes);
        let steps = steps.map(|(cache, &home)| CacheConfig {
            home,
            content: match cache.content {
                CacheContent::HitRatio { ratio, warm_after } => {
                    Content::HitRatio { ratio, warm_after }
                }
                CacheContent::Keys { drawn, capacity } => Content::Keys {
                    drawn: drawn.map(Keys::new),
                    capacity: capacity.map_or(usize::MAX, |capacity| capacity as usize),
                },
            },
            ttl: cache.typical_ttl(),
            lifetimes: (cache.ttl.as_ref())
                .filter(|ttl| !matches!(ttl, model::Distribution::Constant(_)))
                .map(sampler::lower),
            grace: cache.grace,
            starts: cache.starts,
            is_shared: cache.is_shared,
            flush_at: cache
                .flush_at
                .map_or(Instant::NEVER, |it| Instant::ZERO + it),
        });
        let steps: Vec<_> = steps.collect();
        let mut contents = Vec::new();
        contents.resize_with(steps.len() * instances, Contents::default);
        let mut caches = Self {
            steps,
            contents,
            instances,
            draws,
            key,
            degraded_before: BTreeMap::new(),
        };
        caches.fill(model);
        caches
    }

    /// Fills the caches that do not start empty, at the instances that run from the start.
    fn fill(&mut self, model: &Model) {
        let by_step = self.contents.chunks_mut(self.instances.max(1));
        for (step, all) in self
            .steps
            .iter()
            .zip(by_step)
            .filter(|(it, _)| it.starts != CacheStart::Empty)
        {
            let services = model.services.iter().enumerate();
            let runs = services.flat_map(|(s, it)| {
                (0..model.slots(s)).map(|number| number < it.initial_instances())
            });
            for (contents, _) in all
                .iter_mut()
                .zip(runs)
                .filter(|(_, runs)| *runs || step.is_shared)
            {
                match step.content {
                    Content::HitRatio { warm_after, .. } => contents.lookups = warm_after,
                    Content::Keys { capacity, .. } => {
                        contents.initial = capacity.try_into().unwrap_or(u32::MAX)
                    }
                }
            }
        }
    }

    /// Draws the lifetime of an entry, as a multiple of the `ttl`. `stored` is `None` for an initial entry.
    fn lifetime(&self, step: u32, instance: SlotId, key: u32, stored: Option<Instant>) -> f32 {
        let config = &self.steps[step as usize];
        let is_aged = stored.is_none() && config.starts == CacheStart::Aged;
        if config.ttl == Duration::MAX || config.lifetimes.is_none() && !is_aged {
            return 1.0;
        }
        let parts = [
            config.home.into(),
            self.draws[instance.index()],
            key.into(),
            stored.map_or(0, Instant::as_nanos),
        ];
        let mut bits = Keyed::new(parts.into_iter().fold(self.key, Keyed::child));
        let whole = (config.lifetimes.as_ref()).map_or(config.ttl, |it| it.sample(&mut bits));
        let left = if is_aged { bits.unit() } else { 1.0 };
        (left * whole.as_nanos() as f64 / config.ttl.as_nanos().max(1) as f64) as f32
    }

    fn contents(&mut self, step: u32, instance: SlotId) -> &mut Contents {
        let CacheConfig {
            home, is_shared, ..
        } = self.steps[step as usize];
        &mut self.contents
            [home as usize * self.instances + if is_shared { 0 } else { instance.index() }]
    }

    /// The records in a cache, by key.
    pub(super) fn records(
        &mut self,
        step: u32,
        instance: SlotId,
    ) -> &mut OrderedMap<u32, Vec<CachedRecord>> {
        &mut self.contents(step, instance).records
    }

    /// Whether a cache has entries, and not only a hit ratio.
    pub(super) fn has_keys(&self, step: u32) -> bool {
        matches!(self.steps[step as usize].content, Content::Keys { .. })
    }

    /// What is looked up; `bits` belong to the lookup.
    pub(in crate::core) fn key(&self, step: u32, bits: u64, origin: Origin) -> u32 {
        match &self.steps[step as usize].content {
            Content::Keys {
                drawn: Some(keys), ..
            } => keys.draw(&mut Keyed::new(bits ^ LOOKUP)),
            _ => origin.record(),
        }
    }

    /// Empties a cache at its first use from `flush_at` on.
    pub(super) fn flush_if_due(&mut self, now: Instant, step: u32, instance: SlotId) {
        if now >= self.steps[step as usize].flush_at && !self.contents(step, instance).was_flushed {
            *self.contents(step, instance) = Contents {
                was_flushed: true,
                ..Contents::default()
            };
        }
    }

    /// Looks up a key; `bits` are the random bits of this lookup.
    pub(super) fn look_up(
        &mut self,
        now: Instant,
        step: u32,
        instance: SlotId,
        bits: u64,
        origin: Origin,
    ) -> Lookup {
        self.flush_if_due(now, step, instance);
        let key = self.key(step, bits, origin);
        let config = &self.steps[step as usize];
        let (ttl, grace) = (config.ttl, config.grace);
        match config.content {
            Content::HitRatio { ratio, warm_after } => {
                let contents = self.contents(step, instance);
                contents.lookups = contents.lookups.saturating_add(1);
                let warm = match warm_after {
                    0 => 1.0,
                    after => (f64::from(contents.lookups - 1) / f64::from(after)).min(1.0),
                };
                if Keyed::new(bits).unit() >= ratio * warm {
                    return Lookup::Miss;
                }
                Lookup::Hit {
                    has_expired: false,
                    is_degraded: false,
                }
            }
            Content::Keys { capacity, .. } => {
                let contents = self.contents(step, instance);
                // A push may have lowered the capacity.
                contents.evict(capacity);
                if key < contents.initial && contents.touched.insert(key) {
                    let lifetime = self.lifetime(step, instance, key, None);
                    self.contents(step, instance).put(
                        key,
                        Instant::ZERO,
                        lifetime,
                        capacity,
                        false,
                    );
                }
                self.contents(step, instance).find(now, key, ttl, grace)
            }
        }
    }

    /// A key is there from now on.
    pub(super) fn put(
        &mut self,
        now: Instant,
        step: u32,
        instance: SlotId,
        key: u32,
        is_degraded: bool,
    ) {
        if let Content::Keys { capacity, .. } = self.steps[step as usize].content {
            self.flush_if_due(now, step, instance);
            let lifetime = self.lifetime(step, instance, key, Some(now));
            self.contents(step, instance)
                .put(key, now, lifetime, capacity, is_degraded);
        }
    }

    /// The job that was to refresh an entry has ended. If it has failed, the next lookup begins another.
    pub(super) fn refreshed(&mut self, step: u32, instance: SlotId, key: u32) {
        let contents = self.contents(step, instance);
        if let Some(entry) = contents.entries.get_mut(&key) {
            entry.is_refreshing = false;
        }
    }

    /// Removes a key, or all keys.
    pub(super) fn remove(&mut self, step: u32, instance: SlotId, key: Option<u32>) {
        let contents = self.contents(step, instance);
        match key {
            Some(key) => {
                contents.remove(key);
                contents
                    .touched
                    .extend((key < contents.initial).then_some(key));
            }
            None => *contents = Contents::default(),
        }
    }

    /// Empties the caches of an instance, apart from shared ones.
    pub(crate) fn clear(&mut self, instance: SlotId) {
        for step in 0..self.steps.len() as u32 {
            if !self.steps[step as usize].is_shared {
                self.remove(step, instance, None);
            }
        }
    }
}

impl Contents {
    #[inline]
    fn remove(&mut self, key: u32) {
        self.entries.remove(&key);
        if !self.records.is_empty() {
            self.records.remove(&key);
        }
    }

    pub fn find(&mut self, now: Instant, key: u32, ttl: Duration, grace: Duration) -> Lookup {
        let Some(entry) = self.entries.get_mut(&key) else {
            return Lookup::Miss;
        };
        let stays = if entry.lifetime == 1.0 {
            ttl
        } else {
            ttl.mul_f64(entry.lifetime.into())
        };
        let until = entry.stored + stays;
        if now >= until + grace {
            self.remove(key);
            return Lookup::Miss;
        }
        entry.used = self.uses;
        let hit = Lookup::Hit {
            has_expired: now >= until && !std::mem::replace(&mut entry.is_refreshing, true),
            is_degraded: entry.is_degraded,
        };
        self.record_use(key);
        hit
    }

    pub fn put(
        &mut self,
        key: u32,
        stored: Instant,
        lifetime: f32,
        capacity: usize,
        is_degraded: bool,
    ) {
        let entry = CacheEntry {
            used: self.uses,
            stored,
            lifetime,
            is_refreshing: false,
            is_degraded,
        };
        self.entries.insert(key, entry);
        self.record_use(key);
        self.evict(capacity);
    }

    /// Removes the least recently used entries beyond a capacity.
    #[inline]
    fn evict(&mut self, capacity: usize) {
        while let untouched @ 1.. = self.initial as usize - self.touched.len()
            && let excess @ 1.. =
                untouched.saturating_sub(capacity.saturating_sub(self.entries.len()))
        {
            self.initial -= excess as u32;
            while self.touched.last().is_some_and(|key| *key >= self.initial) {
                self.touched.pop_last();
            }
        }
        while self.entries.len() > capacity
            && let Some((used, oldest)) = self.used.pop_front()
        {
            if self
                .entries
                .get(&oldest)
                .is_some_and(|entry| entry.used == used)
            {
                self.remove(oldest);
            }
        }
    }

    /// Appends the next use. Uses that no longer count are dropped when they are three quarters of all.
    fn record_use(&mut self, key: u32) {
        self.used.push_back((self.uses, key));
        self.uses += 1;
        if self.used.len() > 4 * self.entries.len() {
            let entries = &self.entries;
            (self.used)
                .retain(|(used, key)| entries.get(key).is_some_and(|entry| entry.used == *used));
        }
    }
}
