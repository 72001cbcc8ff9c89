//! Instances and their resources.
//!
//! A request [arrives](arrival), passes [admission], waits for one of the [workers], and is [answered](answer) or
//! [cancelled](cancel). Its work may need cores ([`processor_sharing`], [`quota`]) and connections ([`pool`]), or
//! be done in [batches](batching).

pub(super) mod admission;
mod answer;
mod arrival;
pub(crate) mod assembly;
pub(super) mod batching;
mod cancel;
mod capacity;
pub(super) mod context;
mod custom_admission;
pub(super) mod deadline;
pub(super) mod held;
pub(super) mod identity;
pub(super) mod meter;
pub(super) mod pool;
pub mod processor_sharing;
pub(super) mod pushes;
mod quota;
mod read_only;
pub(super) mod revision;
mod shared_work;
pub(super) mod workers;
mod write_log;

use crate::cause::RootCause;
use crate::core::balancing::Canaries;
use crate::core::id::RevisionId;
use crate::core::network::location::{Location, contains};
use crate::core::{Event, InstanceId, ReplicaId, Table, TaskRef};
use crate::core::{NONE, SlotId, TaskId, paths, sampler};
use crate::span::InstanceRef;
use admission::Guard;
use capacity::Counted;
use clock::{Duration, Instant};
use engine::{Sampler, Stamp};
use meter::Meter;
use model::{Abandoned, CrashMode, Discovery, Model, Placed, Threading, ZoneId};
use policy::Queue;
use processor_sharing::ProcessorSharing;
use protocol::ordered_map::OrderedMap;
use stats::Gauge;
use write_log::WriteLog;

/// A running copy of a service, and the slot that it is in.
#[derive(Debug)]
#[repr(C, align(64))] // in this order: each request needs what comes first, in two cache lines
pub(crate) struct Instance {
    /// Whether it is up, not paused, and has nothing that checks requests first: see [`Self::update_flags`].
    pub(crate) open: bool,
    /// Whether the fast path may serve its requests: see [`paths`].
    pub(crate) plain: bool,
    /// Whether a request keeps its worker while it waits.
    pub(crate) blocking: bool,
    pub(crate) abandoned: Abandoned,
    pub(crate) service: u32,
    pub(crate) workers: u32,
    /// The number of busy workers.
    pub(crate) busy: u32,
    /// The number of live tasks in the queue; zombies are removed later.
    pub(crate) waiting: u32,
    pub(crate) queue_capacity: u32,
    /// If it has admission control or degradation.
    pub(crate) guard: Option<Box<Guard>>,
    /// If its load is measured apart from that of the other instances.
    pub(crate) meter: Option<Box<Meter>>,
    /// Present where the speed of work depends on other work: it shares cores, its own or those of a node, or there is
    /// contention.
    pub(crate) sharing: Option<Box<ProcessorSharing>>,
    /// The product of the current factors.
    pub(crate) slowdown: f64,
    /// The share of requests that fail in addition to failures of their handlers.
    pub(crate) error_ratio: f64,
    pub(crate) queue: Queue,
    /// Whether what it adds to the [`capacity`] of its service changes with its busy workers.
    pub(crate) counts_while_busy: bool,
    counted: Counted,
    /// The slots in use at its pools and bulkheads.
    slots: u32,
    pub(crate) location: Location,
    /// Whether it drops cancelled requests, or may after a change.
    pub(crate) may_drop: bool,
    /// So many further requests of its long queue have been read into the processor's cache.
    pub(crate) read_ahead: u8,
    /// Its number among the instances of its service, from 0.
    pub(crate) local: u32,
    /// Its number among all replicas, where its service is replicated; else none.
    pub(crate) replica: ReplicaId,
    /// The number of requests that wait to be accepted: for the end of a pause, or for a leader.
    pub(crate) unaccepted: u32,
    /// The next event of its work on shared cores, and its time.
    pub(crate) sharing_event: Option<(Stamp, Instant)>,
    /// Whether it serves requests, or will once it is ready; otherwise it is on standby, or about to replace
    /// others.
    pub(crate) is_current: bool,
    /// Whether it is in the set of a blue-green service that gets no work. It counts as up only while it is busy.
    pub(crate) is_reserve: bool,
    /// Whether it is in a place that its service has `drained`.
    pub(crate) is_drained: bool,
    /// The deployment that is replacing it.
    pub(crate) replaced_by: Option<u32>,
    /// Whether it has begun to stop, and still runs.
    pub(crate) terminating: bool,
    /// Why it restarts, until it has started.
    pub(crate) killed: Option<Kill>,
    /// Whether it looks at each request: see [`held`].
    pub(crate) is_tracked: bool,
    /// It was stopped on purpose, which counts as one crash.
    pub(crate) is_standby: bool,
    /// It was replaced as the primary, and takes writes since it does not know that.
    pub(crate) is_old_primary: bool,
    /// Whether the settings of its service allow it to be `plain`.
    pub(crate) is_plain_service: bool,
    /// The number of crashes that keep it down, and how callers find out.
    pub(crate) crashes: u32,
    pub(crate) crash_mode: CrashMode,
    /// The event that ends its start-up; [`Stamp::NONE`] when it is ready.
    pub(crate) starting: Stamp,
    /// The time that it takes to boot, after any wait for a node or a back-off. A pause postpones what is left of it.
    pub(crate) boot: std::ops::Range<Instant>,
    /// When it last came up.
    pub(crate) up_since: Instant,
    /// When its reconciler first found it ready after that; [`Instant::NEVER`] until then.
    pub(crate) first_ready: Instant,
    /// It is up and runs its start-up steps, but serves no request yet.
    pub(crate) initializing: bool,
    /// The number of faults that pause it.
    pub(crate) pauses: u32,
    /// Of the faults that pause it, those that a restart has ended before their time.
    pub(crate) pauses_ended_early: u32,
    /// While the requests that have waited for the end of a pause pass its admission control.
    pub(in crate::core) is_resuming: bool,
    /// Events that have reached it while it was paused.
    pub(crate) deferred: Vec<(Event, Stamp)>,
    /// Work that a pause has stopped, by task, and how much of it is left.
    pub(crate) frozen: OrderedMap<TaskId, Duration>,
    /// It is about to stop, and refuses what is sent to it after this time.
    pub(crate) refuses_since: Instant,
    /// One of the factors of `slowdown`: how much longer work takes because the instance has just started.
    pub(crate) cold_slowdown: f64,
    /// The revision that it runs; none for the model's own.
    pub(crate) revision: RevisionId,
    /// The `workers` of that revision.
    pub(crate) max_workers: u32,
    /// How many more workers it has than the model states.
    pub(crate) added_workers: i32,
    /// The workers that were busy when their number last changed. They finish their requests even if there are fewer now.
    pub(crate) busy_at_resize: u32,
    pub(crate) id: InstanceId,
    /// The zone and the node of the slot, if nothing speaks against them.
    pub(in crate::core) usual_place: Option<(ZoneId, u32)>,
    /// Whether the slot is empty when the run begins.
    pub(crate) is_spare: bool,
    /// If the next process in the slot is a successor.
    succession: Option<identity::Succession>,
    /// The number of callers that take a predecessor for the instance in the slot.
    stale_callers: u32,
    /// The requests that were on their way to a predecessor when it started.
    strays: Vec<(TaskRef, InstanceId)>,
    pub(in crate::core) startup_draws: u64,
}

/// Why an instance is killed by its own machine.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Kill {
    /// It has failed its liveness probe.
    Unhealthy,
    OutOfMemory,
    /// A handler has crashed it.
    Crash,
    /// It has served the requests of its `recycle`.
    Recycled,
}

impl From<Kill> for RootCause {
    fn from(kill: Kill) -> Self {
        match kill {
            Kill::Unhealthy => Self::Unhealthy,
            Kill::OutOfMemory => Self::Memory,
            Kill::Crash => Self::HandlerCrash,
            Kill::Recycled => Self::Recycled,
        }
    }
}

impl Instance {
    /// Its name in reports.
    pub(crate) fn at(&self) -> InstanceRef {
        InstanceRef {
            service: self.service,
            instance: self.local,
        }
    }

    /// Its cores, where those at work are counted, and not the workers.
    pub(crate) fn cores(&self) -> Option<&ProcessorSharing> {
        self.sharing
            .as_deref()
            .filter(|sharing| sharing.counts_cores())
    }

    /// Whether its process runs.
    pub(crate) fn is_up(&self) -> bool {
        self.crashes == 0 && self.starting == Stamp::NONE
    }

    /// Whether its start is over, too, so that it accepts requests.
    pub(crate) fn has_started(&self) -> bool {
        self.is_up() && !self.initializing
    }
}

/// What the instances of a service have in common.
#[derive(Debug)]
pub(crate) struct ServiceState {
    pub(crate) instances: u32,
    pub(crate) startup: Sampler,
    /// Whether callers may know fewer than all of its instances.
    pub(crate) is_discovered: bool,
    /// Whether they have the address of a successor as soon as it starts, without any discovery.
    pub(crate) announces_successors: bool,
    /// Whether an instance that stops tells its clients, and serves what they have sent until then.
    pub(crate) sends_goaway: bool,
    /// Whether its handlers fail with the outcome of a failed call, rather than with an error.
    pub(crate) passes_on_failures: bool,
    /// The instance that leads, where it is replicated, as an observer of all replicas sees it.
    pub(crate) leader: Option<SlotId>,
    /// How callers divide their calls while a canary has a share of the traffic.
    pub(crate) canaries: Option<Canaries>,
    /// By endpoint: whether only the primary serves it; empty without a standby.
    pub(crate) writes: Vec<bool>,
    pub(crate) write_log: WriteLog,
    /// Whether attempts wait while there is no instance, and those that do.
    pub(crate) scales_to_zero: bool,
    pub(crate) awaiting: Queue,
    /// The time after which an instance that is still starting is killed.
    pub(crate) startup_timeout: Option<clock::Duration>,
    /// By instance: how many more attempts it may be sent; empty without [`model::Service::request_slots`].
    pub(crate) free_slots: Vec<u32>,
    /// If its instances are tracked: the calls that they hold or that wait for one, and when that last changed.
    pub(crate) demand: Gauge,
    pub(crate) last_demand: Instant,
}

/// All instances, with their locations.
pub(super) fn instances(model: &Model, placed: &Placed) -> Table<SlotId, Instance> {
    let mut instances = Table::new();
    let mut replicas = 0;

    for (number, service) in model.services.iter().enumerate() {
        let is_plain_service = paths::is_plain_service(model, number);
        let is_guarded = Guard::is_needed(model, number);
        let has_meters = meter::is_needed(model, number);
        let (needs_room, shares_cores) = (model.needs_room(number), model.may_share_cores(number));
        let revisions = model.revisions.iter().filter(|it| it.service == number);
        let mut versions = revisions.map(|it| &it.settings).chain([service]);
        let may_drop = versions.any(|it| it.server.abandoned != Abandoned::Serve);
        for local in 0..model.slots(number) {
            let is_standby = local >= service.initial_instances();
            let places = &placed.places[number];
            // An instance that can replace another one is at the same place.
            let place = places[local as usize % places.len()];
            let (zone, node) = place.map_or((NONE, NONE), |(zone, node)| (zone as u32, node));
            let is_waiting = placed.waiting.binary_search(&(number, local)).is_ok();
            let node = if needs_room && (is_standby || is_waiting) {
                NONE
            } else {
                node
            };
            let id = instances.next_id();
            let service_id = number as u32;
            let location = Location::Instance {
                id,
                service: service_id,
                local,
                zone,
                node,
                has_left: false,
            };
            let replica = match service.replication {
                Some(_) => ReplicaId::from(replicas),
                None => ReplicaId::NONE,
            };
            replicas += u32::from(service.replication.is_some());
            instances.push(Instance {
                location,
                service: service_id,
                local,
                replica,
                workers: service.workers,
                busy: 0,
                queue: queue_of(service),
                waiting: 0,
                unaccepted: 0,
                sharing: ProcessorSharing::of(service, shares_cores),
                sharing_event: None,
                blocking: service.threading == Threading::Blocking,
                queue_capacity: service.queue_capacity.unwrap_or(u32::MAX),
                read_ahead: 0,
                abandoned: service.server.abandoned,
                killed: None,
                is_tracked: held::is_tracked(model, number),
                is_standby,
                is_old_primary: false,
                is_plain_service,
                crashes: u32::from(is_standby),
                crash_mode: model::CrashMode::Refuse,
                starting: Stamp::NONE,
                boot: Instant::ZERO..Instant::ZERO,
                up_since: Instant::ZERO,
                first_ready: if is_standby {
                    Instant::NEVER
                } else {
                    Instant::ZERO
                },
                initializing: false,
                pauses: 0,
                pauses_ended_early: 0,
                is_resuming: false,
                deferred: Vec::new(),
                frozen: OrderedMap::new(),
                terminating: false,
                refuses_since: Instant::NEVER,
                is_current: !is_standby,
                is_reserve: false,
                is_drained: (model.services[number].balancing.drained.iter())
                    .any(|place| contains(*place, location)),
                replaced_by: None,
                slowdown: 1.0,
                cold_slowdown: 1.0,
                error_ratio: 0.0,
                revision: RevisionId::NONE,
                max_workers: service.workers,
                added_workers: 0,
                busy_at_resize: 0,
                may_drop,
                id: InstanceId::new(id.into()),
                usual_place: place,
                is_spare: is_standby,
                succession: None,
                stale_callers: 0,
                strays: Vec::new(),
                startup_draws: 0,
                counts_while_busy: false,
                counted: Counted {
                    is_up: !is_standby,
                    ..Counted::default()
                },
                slots: 0,
                guard: is_guarded.then(|| Box::new(Guard::new(service))),
                meter: has_meters.then(Box::default),
                open: false,
                plain: false,
            });
            instances[id].update_flags();
        }
    }
    instances
}

pub(super) fn services(model: &Model) -> Vec<ServiceState> {
    let services = model.services.iter().enumerate();
    let services = services.map(|(number, service)| ServiceState {
        instances: model.slots(number),
        startup: sampler::lower(&service.lifecycle.startup),
        is_discovered: service.discovery != Discovery::Static
            || model.services[number].balancing.grpc().is_some()
            || model.services[number].balancing.is_envoy()
                && service.balancing.outlier_ejection.is_some()
            || model.is_ever_drained(number)
            || service.autoscale.is_some()
            || model.needs_room(number)
            || model.services[number].lifecycle.recycle.is_some()
            || model::disruptions_of(model, number).next().is_some()
            || model.deployments.iter().any(|d| d.service == number),
        announces_successors: service.has_leader()
            || matches!(
                service.discovery,
                Discovery::Static | Discovery::HealthCheck(_)
            ) && model.services[number].discovery_preset.is_none(),
        sends_goaway: model.services[number].balancing.grpc().is_some(),
        leader: None,
        passes_on_failures: model.services[number].server.passes_on_failures,
        canaries: None,
        writes: (service.standby.as_ref()).map_or_else(Vec::new, |it| it.writes.clone()),
        write_log: (service.standby.as_ref()).map_or_else(WriteLog::default, |_| {
            let lag = model.services[number].standby_lag();
            WriteLog::new(model.slots(number), lag, service.failover_agent().is_some())
        }),
        scales_to_zero: service.autoscale.as_ref().is_some_and(|it| it.min == 0),
        awaiting: match service.request_slots() {
            Some(_) => queue_of(service),
            None => Queue::new(policy::config::Discipline::Fifo),
        },
        startup_timeout: model.services[number].lifecycle.startup_timeout,
        free_slots: (service.request_slots())
            .map_or_else(Vec::new, |slots| vec![slots; model.slots(number) as usize]),
        demand: Gauge::default(),
        last_demand: Instant::ZERO,
    });
    services.collect()
}

/// By service, the number of its first instance.
pub(super) fn first_instances(model: &Model) -> Vec<SlotId> {
    let firsts = (0..model.services.len()).scan(SlotId::from(0), |next, service| {
        let first = *next;
        *next = first + model.slots(service);
        Some(first)
    });
    firsts.collect()
}

fn queue_of(service: &model::Service) -> Queue {
    if service.server.is_fair {
        Queue::fair()
    } else {
        Queue::new(service.server.discipline)
    }
}
