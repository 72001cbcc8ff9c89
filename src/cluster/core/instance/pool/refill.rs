//! A pool with `connect` steps opens its `min_size` connections in the background, as HikariCP 7.1.0 does.
//!
//! It opens one at a time, and pauses after a failure (`PoolEntryCreator` in `HikariPool.java`).

use super::connections::Taken;
use crate::core::{Address, Core, NewJob, Origin, Pc, SlotId, Writes};
use crate::events::{Job, Timer};
use crate::span::JobTrigger;
use clock::{Duration, Instant};
use engine::Keyed;

/// HikariCP's pause after the first failure. It doubles with each further one.
const MIN_PAUSE: Duration = Duration::from_millis(10);
const MAX_PAUSE: Duration = Duration::from_secs(5);

/// Separates the draws of these jobs from the other draws of a pool.
const REFILL_DRAW: u64 = 0x7265_6669_6c6c_0000;

/// The background work of one pool.
#[derive(Debug)]
pub(super) struct Refill {
    steps: Pc,
    /// While a job opens a connection: the end of that one's lifetime.
    opening: Option<Instant>,
    jobs: u64,
    next_pause: Duration,
    paused_until: Instant,
    /// When its earliest timer is due.
    timer: Instant,
}

impl Refill {
    pub(super) fn new(steps: Pc) -> Self {
        Self {
            steps,
            opening: None,
            jobs: 0,
            next_pause: MIN_PAUSE,
            paused_until: Instant::ZERO,
            timer: Instant::NEVER,
        }
    }

    pub(super) fn forget_failures(&mut self) {
        self.next_pause = MIN_PAUSE;
        self.paused_until = Instant::ZERO;
    }
}

impl Core {
    /// The run begins, with connections whose lifetimes will end.
    pub(in crate::core) fn start_refills(&mut self) {
        for index in 0..self.pools.len() as u32 {
            self.refill_pool(index);
        }
    }

    /// Opens a connection if a pool lacks one, and otherwise looks again when it may.
    pub(crate) fn refill_pool(&mut self, index: u32) {
        let Some(refill) = &self.pools.list[index as usize].refill else {
            return;
        };
        if refill.opening.is_some() {
            return;
        }
        if self.now < refill.paused_until {
            return self.refill_at(index, refill.paused_until);
        }
        let Some(instance) = self.running_owner(index) else {
            return;
        };
        let connections = &mut self.pools.connections;
        match connections.take_missing(self.now, index as usize) {
            Some(Taken::New(retires)) => self.open_connection(index, instance, retires),
            Some(_) => self.connection_opened(index, false),
            None => {
                if let Some(at) = connections.next_retirement(index as usize) {
                    self.refill_at(index, at);
                }
            }
        }
    }

    /// The instance that works for a pool. Any will do for one that is shared.
    fn running_owner(&self, index: u32) -> Option<SlotId> {
        let pool = &self.pools.list[index as usize];
        let is_up = |id: &SlotId| self.instances[*id].is_up();
        match pool.instance {
            Some(owner) => Some(owner).filter(is_up),
            None => self.instances_of(pool.service).find(is_up),
        }
    }

    fn refill_mut(&mut self, index: u32) -> &mut Refill {
        let refill = self.pools.list[index as usize].refill.as_mut();
        refill.expect("the pool has `connect` steps")
    }

    fn refill_at(&mut self, index: u32, at: Instant) {
        let timer = self.refill_mut(index).timer;
        if at < timer || timer <= self.now {
            self.refill_mut(index).timer = at;
            let owner = self.pools.list[index as usize].instance;
            let owner = owner.map_or(Address::Nowhere, Address::Instance);
            self.set_timer(at, owner, Timer::Refill(index));
        }
    }

    fn open_connection(&mut self, index: u32, instance: SlotId, retires: Instant) {
        let key = self.pools.list[index as usize].key ^ REFILL_DRAW;
        let refill = self.refill_mut(index);
        refill.opening = Some(retires);
        refill.jobs += 1;
        let job = NewJob {
            job: Job::Refill(index),
            instance,
            entry: refill.steps,
            key: Keyed::child(key, refill.jobs),
            origin: Origin::NONE,
            cause: JobTrigger::Refresh,
            writes: Writes::Final,
        };
        self.run_job(job);
    }

    /// An attempt to open a connection has ended.
    pub(crate) fn connection_opened(&mut self, index: u32, is_open: bool) {
        let now = self.now;
        // Requests may have opened their own meanwhile.
        let size = self.pools.list[index as usize].size as usize;
        let is_kept = is_open && self.pools.connections.count(index as usize) <= size;
        let refill = self.refill_mut(index);
        let retires = refill.opening.take();
        if is_open {
            refill.forget_failures();
        } else {
            refill.paused_until = now + refill.next_pause;
            refill.next_pause = refill.next_pause.saturating_mul(2).min(MAX_PAUSE);
        }
        let open_until = if is_kept { retires } else { None };
        self.pools
            .connections
            .release(now, index as usize, open_until);
        self.refill_pool(index);
    }
}
