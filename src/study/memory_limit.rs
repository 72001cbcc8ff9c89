//! Limits the memory of replications that run in parallel: together they use about as much as a single one may,
//! whatever the number of threads.
//!
//! Each replication has a share of the requests in flight. One that needs more waits until no other exceeds its
//! share, and can then use everything that its limits allow. Waiting changes nothing in a world, so results do
//! not depend on threads or timing.

use cluster::{Limits, World};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Arc, Condvar, Mutex, PoisonError};

/// Whether a replication of this process exceeds its share.
static LARGE: Mutex<bool> = Mutex::new(false);
static ROOM: Condvar = Condvar::new();

/// The share of one replication. Must be dropped after its world.
#[derive(Debug, Default)]
pub(crate) struct InFlightShare {
    is_large: Arc<AtomicBool>,
}

impl InFlightShare {
    /// Makes a world wait before it exceeds its share.
    pub(crate) fn bound(&self, world: &mut World, limits: &Limits) {
        let threads = rayon::current_num_threads();
        if threads > 1 {
            let is_large = Arc::clone(&self.is_large);
            world.alarm_at_in_flight(limits.in_flight / threads, move || {
                wait_for_room();
                is_large.store(true, Relaxed);
            });
        }
    }
}

fn wait_for_room() {
    let large = LARGE.lock().unwrap_or_else(PoisonError::into_inner);
    let mut large = ROOM
        .wait_while(large, |large| *large)
        .unwrap_or_else(PoisonError::into_inner);
    *large = true;
}

impl Drop for InFlightShare {
    fn drop(&mut self) {
        if self.is_large.load(Relaxed) {
            *LARGE.lock().unwrap_or_else(PoisonError::into_inner) = false;
            ROOM.notify_one();
        }
    }
}
