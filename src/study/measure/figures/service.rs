//! Services, over all their instances.

use super::times::{Statistic, Times};
use super::{ComponentKind, ModelParts, Table, busiest, limit, named};
use crate::counters::counters;
use crate::exhausted::Owner;
use crate::metrics::Better::{Less, Neither};
use crate::metrics::Unit::{Count, PerSecond, Ratio};
use crate::observed::per;
use clock::Instant;
use cluster::ServiceCounters;
use model::{Memory, Model, Scheduling};
use record::Resource;
use stats::Gauge;

counters! {
    /// The work of a service, up to a time or between two.
    ServiceTotals {
        arrived: u64,
        completed: u64,
        refused: u64,
        abandoned: u64,
        /// Optional steps that were skipped.
        skipped: u64,
        /// How often a caller ejected an instance.
        ejections: u64,
        /// Waiting requests × nanoseconds.
        queue: u128,
        /// Busy workers × nanoseconds.
        busy: u128,
        /// Busy workers × nanoseconds, without the work of start-up steps.
        serving: u128,
        /// What these two lack in thousandths of a nanosecond, where an instance has a fraction of a core.
        busy_rest: i64,
        serving_rest: i64,
        /// With a quota: the cores that work has asked for × nanoseconds, also beyond that quota. Otherwise 0.
        asked: u128,
        /// Workers busy with requests that were given up or dropped × nanoseconds, after warm-up.
        wasted: u128,
        /// Workers that hold a request × nanoseconds; 0 unless work shares cores.
        held: u128,
        /// Instances whose work is stopped because their CPU quota is used up × nanoseconds.
        throttled: u128,
        /// Periods of the quotas with work, and those in which one was used up.
        quota_periods: u64,
        quota_used_up: u64,
        /// Instances that are up × nanoseconds.
        up: u128,
        /// Instances that are not, and hold slots of their pools or bulkheads × nanoseconds.
        other_holders: u128,
        /// The workers that pushes and versions add to these × nanoseconds, and those that they remove.
        more_workers: u128,
        fewer_workers: u128,
        /// Instances that an autoscaler requests × nanoseconds; 0 without one.
        instances: u128,
        /// How often an autoscaler added instances.
        scaled_up: u64,
        scaled_down: u64,
        /// How often an instance restarted, as it had failed its liveness probe or run out of memory.
        restarts: u64,
        memory_kills: u64,
        /// Attempts that waited for the first instance.
        awaited_instance: u64,
        /// Instances that run their start-up steps × nanoseconds, and how often these failed.
        starting: u128,
        failed_starts: u64,
        /// Nanoseconds of the cores of nodes: used, and waited for.
        core_time: u128,
        core_wait: u128,
        /// Instances that wait for room × nanoseconds, and the nodes that were added for its instances.
        unplaced: u128,
        nodes_added: u64,
    }
}

impl ServiceTotals {
    /// The workers that pushes and versions add × nanoseconds; below 0 if they remove more.
    pub(crate) fn added_workers(&self) -> f64 {
        self.more_workers as f64 - self.fewer_workers as f64
    }

    /// A part of `busy` with its share of the rest, which matters if the instances were up only for a moment.
    pub(crate) fn with_rest(&self, busy: u128) -> f64 {
        let share = per(busy as f64, self.busy as f64).unwrap_or(0.0);
        busy as f64 + share * self.busy_rest as f64 / 1e3
    }

    /// The part of `busy` that was wasted. Where cores are counted, that also has the time in which they waited for their node.
    pub(crate) fn busy_in_vain(&self) -> u128 {
        if self.held == 0 || self.core_wait + self.asked == 0 {
            return self.wasted;
        }
        let waits = per(self.core_wait as f64, self.core_time as f64).unwrap_or(0.0);
        let counted = per(self.busy as f64, self.asked as f64);
        (self.wasted as f64 * (1.0 + waits) * counted.unwrap_or(1.0)) as u128
    }

    /// The totals of a service until now.
    pub(crate) fn of(service: &ServiceCounters, now: Instant) -> Self {
        let until_now = |gauge: &Gauge| gauge.integral(now.as_nanos());
        let [(busy, busy_rest), (serving, serving_rest)] = service.busy_times(now);
        Self {
            arrived: service.arrived,
            completed: service.completed,
            refused: service.refused,
            abandoned: service.abandoned,
            skipped: service.skipped,
            ejections: service.ejections,
            queue: until_now(&service.queue),
            busy,
            serving,
            busy_rest: busy_rest.into(),
            serving_rest: serving_rest.into(),
            asked: match &service.quotas[..] {
                [] => 0,
                _ => until_now(&service.busy) / u128::from(service.core_parts.max(1)),
            },
            wasted: service.wasted,
            held: until_now(&service.held),
            throttled: until_now(&service.throttled),
            quota_periods: service.quota_periods,
            quota_used_up: service.quota_used_up,
            more_workers: until_now(&service.more_workers),
            fewer_workers: until_now(&service.fewer_workers),
            up: until_now(&service.up),
            other_holders: until_now(&service.other_holders),
            instances: until_now(&service.instances),
            scaled_up: service.scaled_up,
            scaled_down: service.scaled_down,
            restarts: service.restarts,
            memory_kills: service.memory_kills,
            awaited_instance: service.awaited_instance,
            starting: until_now(&service.starting),
            failed_starts: service.failed_starts,
            core_time: service.core_time,
            core_wait: service.core_wait,
            unplaced: until_now(&service.unplaced),
            nodes_added: service.nodes_added,
        }
    }
}

/// A service in one replication, or in a part of it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Service {
    pub seconds: f64,
    pub(crate) capacity: ServiceSize,
    pub totals: ServiceTotals,
    /// A part of a replication has none.
    pub extremes: Option<Extremes>,
}

/// What cannot be added over replications.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Extremes {
    pub queue: u64,
    /// The workers that requests held.
    pub held: u64,
    pub(crate) instances: u64,
    /// The bytes that one instance used beyond its base, if it has a memory limit.
    pub(crate) most_memory: u64,
    /// Until the first work of a request began.
    pub wait: Option<Times>,
    /// The utilization of the instances that are up, in the busiest part of the time.
    pub(crate) busiest: Option<f64>,
    /// The highest rate of arrivals in such a part.
    pub(crate) peak_arrivals: Option<f64>,
}

/// The capacity of a service.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct ServiceSize {
    /// Workers, or cores if workers share them.
    pub(crate) busy: WorkerCount,
    /// Workers in any case.
    pub(crate) workers: WorkerCount,
    /// The memory of one instance.
    memory: Option<Memory>,
}

/// Workers or cores of a service.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct WorkerCount {
    /// In one instance, as the model states them.
    pub each: f64,
    /// The number of instances, up or not; `None` with an autoscaler.
    pub instances: Option<f64>,
    /// Whether it counts workers, which a push can change, and not cores.
    pub are_workers: bool,
}

/// The workers of an instance or, if they share cores, as many of those as the most workers of any revision can use.
pub(crate) fn usable_cores(model: &Model, s: usize) -> f64 {
    let own = &model.services[s];
    let revisions = model.revisions.iter();
    let revisions =
        revisions.filter(|it| it.service == s && own.server.scheduling != Scheduling::Fcfs);
    revisions
        .map(|it| it.settings.cores())
        .fold(own.cores(), f64::max)
}

impl ServiceSize {
    pub(crate) fn of(model: &Model, s: usize) -> Self {
        let service = &model.services[s];
        let instances = service
            .autoscale
            .is_none()
            .then_some(service.instances.into());
        let count = |each, are_workers| WorkerCount {
            each,
            instances,
            are_workers,
        };
        Self {
            busy: count(
                usable_cores(model, s),
                service.server.scheduling == Scheduling::Fcfs,
            ),
            workers: count(service.workers.into(), true),
            memory: service.server.memory,
        }
    }

    /// The utilization of the instances that were up; `None` if none was.
    pub(crate) fn share_of_up(self, totals: &ServiceTotals) -> Option<f64> {
        let serving = totals.serving as f64 + totals.serving_rest as f64 / 1e3;
        per(serving, self.capacity_of_up(totals) as f64)
    }

    /// Their workers or cores × nanoseconds. Work is counted in whole nanoseconds, so one that has begun counts here.
    pub(crate) fn capacity_of_up(self, totals: &ServiceTotals) -> u128 {
        (totals.up as f64 * self.busy.each + self.busy.added(totals)).ceil() as u128
    }
}

impl WorkerCount {
    /// The share of these places that was in use, by the time in use × nanoseconds. It is of the instances that could work.
    pub(crate) fn share(self, time: f64, totals: &ServiceTotals) -> Option<f64> {
        let working = (totals.up + totals.starting) as f64;
        per(time, self.each * working + self.added(totals))
    }

    fn added(self, totals: &ServiceTotals) -> f64 {
        if self.are_workers {
            totals.added_workers()
        } else {
            0.0
        }
    }
}

impl Service {
    /// The mean over time, from a sum × nanoseconds.
    pub(super) fn over_time(&self, sum: u128) -> Option<f64> {
        per(sum as f64 / 1e9, self.seconds)
    }

    /// An extreme; `None` if no time was measured.
    fn extreme(&self, of: fn(&Extremes) -> u64) -> Option<f64> {
        let extremes = self.extremes.as_ref().filter(|_| self.seconds > 0.0);
        extremes.map(|extremes| of(extremes) as f64)
    }
}

pub(super) fn kind() -> ComponentKind {
    let mut t = Table::<Service>::new(|observed, s| observed.services.get(s));
    t.mean("utilization", Ratio, Neither, |s| {
        s.capacity.busy.share(s.totals.with_rest(s.totals.busy), &s.totals)
    })
    .help(
        "Busy worker time ÷ (workers × time); with `processor_sharing` busy core time ÷ (cores × \
         time), where a burst counts at the rate of its `quota`. It is of the instances that were up, or ran start-up steps",
    );
    t.mean("utilization_peak", Ratio, Neither, |s| {
        s.extremes?.busiest
    })
    .help("Utilization of the instances that were up, in the busiest twenty-fourth of the run, such as the \
         peak hour of a day");
    t.mean("arrivals_peak", PerSecond, Neither, |s| {
        s.extremes?.peak_arrivals
    })
    .help("Requests that arrived per second, in the twenty-fourth of the run with the most");
    t.mean("workers_held", Ratio, Neither, |s| {
        s.capacity
            .workers
            .share(s.totals.held as f64, &s.totals)
    })
    .help(
        "Workers that held a request ÷ workers, over time; a worker that waits for a response still holds its request",
    )
    .only("with `processor_sharing`", |parts, s| {
        matches!(
            parts.model.services[s].server.scheduling,
            Scheduling::ProcessorSharing { .. }
        )
    });
    t.time("service_time_ms", |s| {
        per(s.totals.serving as f64 / 1e6, s.totals.completed as f64)
    })
    .help(
        "Busy time without start-up steps ÷ handlers that ended: how long a request keeps a worker busy on average, or a core with \
         `processor_sharing`",
    );
    t.sum("arrivals", Neither, |s| s.totals.arrived).help(
        "Requests that reached an instance that was up (in a replicated service: the one that serves them)",
    );
    t.sum("completed", Neither, |s| s.totals.completed)
        .help("Handlers that ended, successfully or not");
    t.sum("refused", Less, |s| s.totals.refused)
        .help("Requests refused by admission, a full queue, or CoDel");
    t.sum("abandoned", Less, |s| s.totals.abandoned).help(
        "Requests whose caller gave up while they waited or were served; nginx logs them with status \
         499",
    );
    t.sum("skipped", Less, |s| s.totals.skipped)
        .help("Optional steps that degraded instances left out")
        .only("with `degrade`", |parts, s| {
            parts.model.services[s].admission.degrade.is_some()
        });
    t.sum("ejections", Neither, |s| s.totals.ejections)
        .help("How often a caller instance ejected an instance")
        .only("with `outlier_ejection`", |parts, s| {
            parts.model.services[s].balancing.outlier_ejection.is_some()
        });
    quota(&mut t);
    restarts(&mut t);
    t.sum("failed_starts", Less, |s| s.totals.failed_starts)
        .help("How often the start-up steps of an instance failed")
        .only("with `startup.steps`", |parts, s| {
            parts.model.services[s].lifecycle.startup_steps.is_some()
        });
    t.mean("instances_up", Count, Neither, |s| s.over_time(s.totals.up))
        .help("Mean number of instances that were up")
        .only("where their number can change", |parts, s| {
            parts.can_crash || model::has_instance_turnover(parts.model, s)
        });
    instances(&mut t);
    t.mean("queue_length.mean", Count, Less, |s| {
        s.over_time(s.totals.queue)
    })
    .help("Mean number of waiting requests, over all instances");
    t.mean("queue_length.max", Count, Less, |s| s.extreme(|e| e.queue))
        .help("Peak number of waiting requests");
    t.times("wait_ms", &[Statistic::Mean, Statistic::P99], |s| s.extremes?.wait)
        .help("Time until the first work of a request began. Requests that are in a queue at the end count \
         with the time until then");
    t.mean("wasted", Ratio, Less, |s| {
        s.extremes?;
        // It counts when it turns out to be wasted, so a little of it may be from the warm-up.
        per(
            s.totals.busy_in_vain().min(s.totals.busy) as f64,
            s.totals.busy as f64,
        )
    })
    .help(
        "Share of busy time spent on requests whose caller gave up before the response, or that were \
         dropped half done. All their work at the service counts",
    );
    exhausted(&mut t);
    t.mean("utilization_up", Ratio, Neither, |s| {
        s.capacity.share_of_up(&s.totals)
    })
    .help("Utilization of the instances that were up, to compare the busiest one with")
    .only(busiest::MAY_DIFFER, busiest::has_instance);
    super::node::of_services(&mut t);
    t.extend(busiest::of_services());
    t.extend(limit::of_services());
    t.extend(super::batch::of_services());
    t.extend(super::census::of_services());
    ComponentKind {
        key: "services",
        singular: "service",
        about: "A service after the warm-up, over all its instances",
        rows: t.finish(),
        names: |parts| named(parts.model.services.iter().map(|s| &s.name)),
    }
}

/// The effects of a CPU quota. The names are those of the kernel's statistics.
fn quota(t: &mut Table<Service>) {
    let first = t.len();
    t.sum("quota.periods", Neither, |s| s.totals.quota_periods)
        .help("Periods in which an instance computed");
    t.share("quota.throttled", Less, |s| {
        // A period that begins in the warm-up can be used up after it.
        let used_up = s.totals.quota_used_up;
        (used_up, s.totals.quota_periods.max(used_up))
    })
    .help("Periods in which an instance used up its quota");
    t.mean("quota.throttled_time", Ratio, Less, |s| {
        let running = s.totals.up + s.totals.starting;
        per(s.totals.throttled as f64, running as f64)
    })
    .help("Share of the time in which an instance was throttled");
    let has_quota =
        |parts: &ModelParts<'_>, s: usize| parts.model.services[s].server.quota.is_some();
    t.from(first).only("with `quota`", has_quota);
}

/// What the page reports as "ran out of …". For a quota that is `quota.throttled_time`.
fn exhausted(t: &mut Table<Service>) {
    t.exhausted("exhausted.workers", Owner::Service, Resource::Workers)
        .help("Share of the time in which the service ran out of workers, but not of cores");
    t.exhausted("exhausted.cores", Owner::Service, Resource::Cores)
        .help("Share of the time in which the service ran out of cores")
        .only("with `processor_sharing` and no `quota`", |parts, s| {
            let service = &parts.model.services[s];
            service.server.scheduling != Scheduling::Fcfs && service.server.quota.is_none()
        });
    t.exhausted("exhausted.queue", Owner::Service, Resource::Queue)
        .help("Share of the time in which the queue of the service was full")
        .only("with `queue.capacity`", |parts, s| {
            parts.model.services[s].queue_capacity > Some(0)
        });
}

/// Liveness probes and memory limits that kill.
fn restarts(t: &mut Table<Service>) {
    t.sum("restarts", Less, |s| s.totals.restarts)
        .help("How often an instance restarted without a fault or a deployment")
        .only("if it can", |parts, s| parts.model.may_restart(s));
    let first = t.len();
    t.sum("memory.kills", Less, |s| s.totals.memory_kills)
        .help("How often an instance was killed because it had run out of memory");
    t.mean("memory.peak", Ratio, Less, |s| {
        let memory = s.capacity.memory?;
        // An instance is killed when it has filled its memory, and asks for more.
        let held = s.extremes?.most_memory;
        let used = match s.totals.memory_kills {
            0 => memory.base + held,
            _ => memory.limit,
        };
        Some(used as f64 / memory.limit as f64)
    })
    .help("The most memory that one instance used, as a share of its limit");
    t.from(first).only("if requests take `memory`", |parts, s| {
        parts.model.may_run_out_of_memory(s)
    });
}

/// The number that an autoscaler has requested: instances that are starting count, those that are stopping do
/// not.
fn instances(t: &mut Table<Service>) {
    let first = t.len();
    t.mean("instances.mean", Count, Less, |s| {
        s.over_time(s.totals.instances)
    })
    .help("Mean number of instances, including starting but not stopping ones");
    t.mean("instances.max", Count, Less, |s| s.extreme(|e| e.instances))
        .help("Peak number of instances that the autoscaler wanted; a rollout may run more");
    t.sum("instances.scaled_up", Neither, |s| s.totals.scaled_up)
        .help("How often the service scaled up")
        .named("scaled_up");
    t.sum("instances.scaled_down", Neither, |s| s.totals.scaled_down)
        .help("How often the service scaled down")
        .named("scaled_down");
    let is_scaled = |parts: &ModelParts<'_>, s: usize| parts.model.services[s].autoscale.is_some();
    t.from(first).only("with `autoscale`", is_scaled);
    t.sum("instances.awaited", Less, |s| s.totals.awaited_instance)
        .help("Requests that had to wait because the service had no instance")
        .only("with `autoscale.min: 0`", |parts, s| {
            let autoscale = parts.model.services[s].autoscale.as_ref();
            autoscale.is_some_and(|it| it.min == 0)
        });
}
