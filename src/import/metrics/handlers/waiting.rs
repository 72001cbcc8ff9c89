//! The part of an operation's own time in which it waits, and whether it holds a connection then.

use super::{Evidence, Handler};
use crate::calls::Call;
use crate::series::seconds;
use crate::timeline::merged;
use system::notation::digits;
use system::{CpuShare, GapKind, Origin, Pool, System};

/// Up to this share of a service's own time is a `wait`. That keeps the CPU time of each route, which one `cpu_share`
/// cannot, and a `slow` fault still has most of its effect.
const MAX_WAITING: f64 = 0.25;
/// Beyond this share of waiting in its own time, a limit that no metric shows may more than halve a service's capacity.
const MOSTLY_WAITING: f64 = 0.5;
/// Waiting that would keep a larger share of a pool busy is partly for other things, or for a free connection.
const MAX_POOL_UTILIZATION: f64 = 0.8;
/// Some of a handler's own time is always work.
const MAX_IN_DATABASE: f64 = 0.9;

impl Evidence<'_> {
    /// The own time of an operation that is neither its work nor what the model adds to its callees.
    pub(super) fn waiting(&self, at: usize, handlers: &[Handler], system: &System) -> f64 {
        let (all, handler, calls) = (&self.operations.all, &handlers[at], &self.calls.of[at]);
        let operation = &all[at];
        let linked = |call: &Call| {
            system
                .links
                .iter()
                .any(|(from, to, _)| *from == operation.service && *to == all[call.to].service)
        };
        let unlinked = calls.iter().filter(|call| {
            !all[call.to].is_job() && handlers[call.to].outside() > 0.0 && !linked(call)
        });
        let of_callees: f64 = unlinked
            .map(|call| call.each * handlers[call.to].outside())
            .sum();
        handler.work.map_or(0.0, |_| {
            (handler.own.mean - handler.stretched - of_callees).max(0.0)
        })
    }

    /// Whether metrics count the calls of these operations to a database.
    fn calls_database(&self, own: &[usize], system: &System) -> bool {
        let mut calls = own.iter().flat_map(|at| &self.calls.of[*at]);
        calls.any(|call| {
            system
                .find(&self.operations.all[call.to].service)
                .is_some_and(|callee| callee.is_database())
        })
    }

    /// A service waits for its database at most as long as it holds connections. Without CPU metrics, it is taken to do so.
    pub(super) fn bound_waiting(
        &self,
        service: &str,
        own: &[usize],
        handlers: &mut [Handler],
        system: &System,
    ) {
        let held = system
            .find(service)
            .and_then(|service| service.load.in_use.held());
        let Some(held) = held.filter(|_| !self.calls_database(own, system)) else {
            return;
        };
        let available = |handler: &Handler| match handler.work {
            Some(_) => handler.waiting,
            None => MAX_IN_DATABASE * handler.own.mean,
        };
        let counts = || {
            own.iter()
                .map(|at| (self.operations.all[*at].count, &handlers[*at]))
        };
        let all: f64 = counts()
            .map(|(count, handler)| count * available(handler))
            .sum();
        let share = (held * counts().map(|(count, _)| count).sum::<f64>() / all).min(1.0);
        for at in own {
            let handler = &mut handlers[*at];
            match handler.work {
                Some(_) => handler.unheld = (1.0 - share) * handler.waiting,
                None => handler.waiting = share * available(handler),
            }
        }
    }

    /// Gives a service that waits much a `cpu_share`, with which its requests use as much CPU time together.
    pub(super) fn join_waiting(
        &self,
        service: &str,
        own: &[usize],
        handlers: &mut [Handler],
        system: &mut System,
    ) {
        let total = |handlers: &[Handler], time: fn(&Handler) -> f64| {
            own.iter()
                .map(|at| self.operations.all[*at].count * time(&handlers[*at]))
                .sum::<f64>()
        };
        let work = total(handlers, |handler| handler.work.unwrap_or(0.0));
        let waiting = total(handlers, |handler| handler.waiting);
        let has_cpu = own.iter().any(|at| handlers[*at].work.is_some());
        let is_timed_by_itself = self.operations.all[own[0]].seen_by.is_none();
        let mostly_waits = work > 0.0 && waiting > MOSTLY_WAITING * (work + waiting);
        let is_measured = system.service(service).load.in_use.connections.is_some();
        let holds_pool =
            (mostly_waits || is_measured) && self.assume_pool(service, own, handlers, system);
        own.iter()
            .for_each(|at| handlers[*at].holds_pool = holds_pool);
        system.service(service).load.may_hide_limit =
            mostly_waits && !holds_pool || is_timed_by_itself && !has_cpu;
        if work <= 0.0 || waiting <= MAX_WAITING * (work + waiting) {
            return;
        }
        // The lower the share, the less of the wait for a core does the simulation add.
        let unsimulated = waiting / (work + waiting);
        for at in own {
            let Handler {
                work,
                stretched,
                waiting,
                joined,
                ..
            } = &mut handlers[*at];
            *joined = work.map(|work| work + unsimulated * (*stretched - work) + *waiting);
        }
        let share = work / total(handlers, |handler| handler.joined.unwrap_or(0.0));
        let service = system.service(service);
        service.cpu = CpuShare::All;
        let share = format!("{}%", digits(100.0 * share.clamp(1e-4, 1.0)));
        service.set("cpu_share", share, Origin::Recorded("its CPU usage".into()));
    }

    /// Whether the waiting of a service is taken to hold a pool that its files state, and whose store no call shows.
    fn assume_pool(
        &self,
        name: &str,
        own: &[usize],
        handlers: &[Handler],
        system: &mut System,
    ) -> bool {
        let (all, busy) = (&self.operations.all, merged(&self.timeline.busy));
        if self.calls_database(own, system) {
            return false;
        }
        let service = system.service(name);
        if let Some(count) = &service.load.in_use.connections {
            let peak = count.value / f64::from(service.instance_count());
            service
                .load
                .connections
                .insert(Pool::UNSEEN_STORE.into(), peak.ceil() as u32);
            return true;
        }
        let processes =
            f64::from(service.instance_count()) * f64::from(service.runtime.process_count());
        let mut pools = service
            .runtime
            .pools
            .iter_mut()
            .filter(|pool| pool.to.is_none());
        let Some((size, pool)) = pools.find_map(|pool| Some((pool.size.as_ref()?.value, pool)))
        else {
            return false;
        };
        // Little's law.
        let waited: f64 = own
            .iter()
            .map(|at| handlers[*at].waiting * all[*at].tally.count(&busy))
            .sum();
        let held = self.sampling * waited / 1e9 / seconds(&busy) / processes;
        let fits = held <= MAX_POOL_UTILIZATION * f64::from(size);
        let text = if fits {
            pool.to = Some(Pool::UNSEEN_STORE.into());
            service
                .load
                .connections
                .insert(Pool::UNSEEN_STORE.into(), held.ceil() as u32);
            format!(
                "no call shows the store of its pool of {size}: its waiting is assumed to hold a connection"
            )
        } else {
            format!(
                "its pool of {size} is left out, as {} requests wait at a time: it may be nearly full",
                digits(held)
            )
        };
        system.gap(
            GapKind::Capacity,
            name,
            text + ". Import traces, metrics of its database client, or a load test up to overload",
        );
        fits
    }
}
