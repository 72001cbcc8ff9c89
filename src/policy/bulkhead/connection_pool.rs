//! Envoy's pools of HTTP/1.1 connections (`source/common/conn_pool/conn_pool_base.cc`).
//!
//! Each instance has a pool, which is a bulkhead whose places are its open connections. Idle connections stay open,
//! and count towards the limit that all pools share. Opening one takes no time.

use super::{Bulkhead, BulkheadAdmission, BulkheadLayer};
use crate::driver::{Action, Env, Sink, Token};

/// The most connections that Envoy opens for one event.
const MAX_OPENED_AT_ONCE: u32 = 3;

/// The limits of all pools together.
#[derive(Clone, Copy, Debug)]
pub(super) struct PoolLimits {
    /// `max_connections`. An instance without a connection gets one all the same.
    pub(super) connections: u32,
    /// `max_pending_requests`. A request is pending until its connection is open, so 0 refuses everything.
    pub(super) pending: u32,
}

impl PoolLimits {
    /// One instance may have reached the limit before each of the others gets its first connection.
    pub(super) fn most_connections(self, instances: u32) -> u32 {
        self.connections.saturating_add(instances.saturating_sub(1))
    }
}

impl Bulkhead {
    pub(super) fn without_connections() -> Self {
        Self::new(0, u32::MAX)
    }

    fn idle_connections(&self) -> u32 {
        self.max_concurrent - self.running
    }
}

impl BulkheadLayer {
    /// Gives a call an idle connection to its instance, or a new one, or lets it wait for one.
    pub(super) fn take_connection(
        &mut self,
        limits: PoolLimits,
        instance: u32,
        token: Token,
        env: &mut impl Env,
        out: &mut impl Sink,
    ) -> BulkheadAdmission {
        if self.bulkheads.get(instance).idle_connections() == 0 {
            if self.counts.waiting >= limits.pending {
                return BulkheadAdmission::Rejected;
            }
            if self.open >= limits.connections {
                self.close_unusable(env);
            }
            let opened = self.connect_waiting(limits, instance, out);
            if opened < MAX_OPENED_AT_ONCE && self.may_open(limits, instance) {
                self.bulkheads.get(instance).max_concurrent += 1;
                self.open += 1;
            }
        }
        self.at(instance, |pool| pool.admit(token))
    }

    /// Closes a connection that a call has held.
    pub(super) fn close_connection(
        &mut self,
        limits: PoolLimits,
        instance: u32,
        out: &mut impl Sink,
    ) {
        self.at(instance, |pool| {
            pool.max_concurrent -= 1;
            pool.running -= 1;
        });
        self.open -= 1;
        self.connect_waiting(limits, instance, out);
    }

    fn may_open(&mut self, limits: PoolLimits, instance: u32) -> bool {
        self.open < limits.connections || self.bulkheads.get(instance).max_concurrent == 0
    }

    /// Opens connections for the calls that have waited longest for an instance. Returns how many.
    fn connect_waiting(&mut self, limits: PoolLimits, instance: u32, out: &mut impl Sink) -> u32 {
        let mut opened = 0;
        while opened < MAX_OPENED_AT_ONCE
            && self.bulkheads.get(instance).waiting > 0
            && self.may_open(limits, instance)
        {
            let next = self.at(instance, |pool| {
                pool.max_concurrent += 1;
                pool.running += 1;
                pool.release()
            });
            out.push(Action::Wake(next.expect("a call waits")));
            self.open += 1;
            opened += 1;
        }
        opened
    }

    /// Envoy drains the pool of an instance that is ejected or unhealthy. That matters only once the limit is reached.
    fn close_unusable(&mut self, env: &mut impl Env) {
        for (instance, pool) in (0..).zip(self.bulkheads.iter_mut()) {
            let idle = pool.idle_connections();
            if idle > 0 && !env.is_usable(instance) {
                pool.max_concurrent -= idle;
                self.open -= idle;
            }
        }
    }
}
