//! The core of the simulated world: the path of a request, faults, and the engine that drives them.
//!
//! A request starts in a [`workload`]. Its [`caller`] asks a policy and picks an instance ([`balancing`]). The
//! [`network`] takes it to that [`instance`], whose [`handler`] computes, uses [`data`] and makes further calls.
//! Instances may share [`nodes`].
//! [`faults`] disturb all of this, [`causes`] explains failed requests, and [`audit`] checks the state. [`fast`] and
//! [`compact`] are faster event loops with the same results; [`paths`] decides when they are used.
//!
//! Features that only some models use are in the stations, which use the core through its [`interface`]. The core
//! does not know them.

mod audit;
mod balancing;
mod caller;
mod causes;
mod compact;
pub mod data;
pub mod event;
mod fast;
mod faults;
mod handler;
pub mod id;
mod in_flight;
pub mod instance;
mod interface;
mod network;
pub mod nodes;
mod paths;
mod readings;
mod rounding;
pub(crate) mod sampler;
mod slab;
pub mod slot_set;
mod table;
mod wait_queue;
pub mod workload;

use crate::counters::Counters;
use crate::limits::{Limits, Violation};
use crate::observer::Reporter;
use balancing::Peers;
use caller::call_graph::CallGraph;
use caller::state::{Call, Channel, Site};
use causes::CauseTracker;
use clock::Instant;
use data::Data;
use engine::{Engine, Stamp, stream_key};
use faults::Fault;
use handler::task::{Fork, Task, TaskState};
use handler::variables::Variables;
use id::{ChannelId, ForkId, JobId, SiteId};
use instance::ServiceState;
use instance::admission::Permits;
use instance::batching::Batches;
use instance::context::Contexts;
pub(crate) use instance::context::UserRequest;
use instance::deadline::Deadlines;
use instance::held::Held;
use instance::identity::Identity;
use instance::pool::Pools;
use instance::pushes::Pushes;
use instance::revision::Revisions;
use interface::attempts::StationCalls;
use interface::detectors::Detectors;
use interface::forward::Forwarded;
use interface::jobs::RunningJob;
use interface::messages::Messages;
use model::Model;
use network::Network;
use network::tcp::Retransmissions;
use nodes::Nodes;
use paths::Paths;
use policy::{Action, Frame, Pushback, Unavailability};
use protocol::ordered_map::OrderedMap;
use slot_set::SlotSet;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use workload::Workload;

// All that the stations and the world can name.
pub(crate) use balancing::{Caller, Connectivity, Subchannel};
pub(crate) use caller::broken::OpenAttempt;
pub(crate) use causes::{Obstacle, Sampled, Snapshot};
pub use causes::{ProfilePlan, ProfileSums, Subject};
pub(crate) use compact::Compact;
pub(crate) use data::dirty_keys::DirtyWrite;
pub(crate) use data::orders::Effect;
pub(crate) use data::read_replicas::Found;
pub use data::store::Record;
pub(crate) use data::writes::ReplicatedWrite;
pub(crate) use event::{Event, Rare, SLOT_BITS};
pub(crate) use fast::Exit;
pub(crate) use handler::program::{Op, Pc, Program};
pub(crate) use handler::task::{NO_KEY, Origin};
pub(crate) use id::{CacheKey, InstanceId, MessageId, PeersId, ReplicaId, StepId, TimerId};
pub use id::{OrderId, SlotId};
pub(crate) use in_flight::InFlightAlarm;
pub(crate) use instance::Instance;
pub(crate) use instance::Kill;
pub(crate) use instance::identity::{DrawNumbers, Succession};
pub(crate) use interface::calls::{CallEvent, StationCall, TaskRef};
pub(crate) use interface::detectors::WatchTarget;
pub(crate) use interface::jobs::{NewJob, Writes};
pub(crate) use interface::messages::{Address, Fate, TimerHandle};
pub(crate) use interface::notice::{Notice, QueueControl};
pub(crate) use network::reach::Reach;
pub(crate) use network::signals::Signal;
pub(crate) use nodes::{PARTS, UNNEEDED_TIME};
pub(crate) use slab::{NONE, Slab};
pub use table::Table;
pub(crate) use workload::keys::Keys;

pub use caller::state::Edge;
pub use data::orders::{OrderState, PlacedOrder};
pub use id::{CallId, TaskId};

pub use paths::{Path, PathCounts};
pub use workload::key_counts::KeyCounts;

/// Work that remains at the current instant.
#[derive(Clone, Copy, Debug)]
pub(crate) enum AgendaItem {
    /// A request reaches its instance.
    Deliver(TaskId),
    /// An answer reaches its caller.
    Answer(TaskId),
    /// A task continues.
    Resume(TaskId),
}

/// The state of the core at the current instant.
pub(crate) struct Core {
    // The event loop.
    /// The current instant.
    pub(crate) now: Instant,
    pub(crate) reporter: Reporter,
    pub(crate) engine: Engine<Event>,
    /// The work that remains at this instant, the last first.
    pub(crate) agenda: Vec<AgendaItem>,
    /// The nesting depth of what follows from the current event.
    depth: u32,
    /// How many more events and entries of the agenda this instant may have.
    pub(crate) steps_left: u64,
    /// Whether less frequent work comes first: `urgent_work` is not empty.
    pub(crate) urgent: bool,
    pub(crate) urgent_work: UrgentWork,
    pub(crate) paths: Paths,

    // Workloads and callers.
    pub(crate) workloads: Vec<Workload>,
    pub(crate) edges: Vec<Edge>,
    /// Those of the workloads, then those of the program.
    pub(crate) sites: Table<SiteId, Site>,
    pub(crate) channels: Table<ChannelId, Channel>,
    pub(crate) peers: Table<PeersId, Peers>,
    pub(crate) calls: Slab<CallId, Call>,
    /// By workload: the calls of its requests, from which the profiler samples.
    open_requests: Vec<SlotSet>,
    /// By call × stride: the state of the call in its policy, and its timers.
    frames: Vec<Frame>,
    timers: Vec<Stamp>,
    pub(crate) stride: usize,
    /// Whether any policy is more than a constant timeout.
    has_pipelines: bool,
    fallbacks: caller::state::Fallbacks,
    /// The calls that go on after a timeout, each with the timer of that.
    detached: BTreeSet<CallId>,
    /// As `timers`: when each is due. Only kept for calls that have a deadline, or may be detached.
    timers_due: Vec<Instant>,
    /// The distributions of the policies.
    pub(crate) policy_samplers: caller::decision::PolicySamplers,
    /// The pushback in the refusal that is about to be reported to a policy.
    pushback: Pushback,
    /// How the last attempt that was reported to a policy as unavailable came to that.
    unavailability: Unavailability,
    refusals: caller::unavailable::Refusals,
    proxy_connections: caller::connect::ProxyConnections,
    /// The less frequent actions of a policy; empty between events.
    extra_actions: Vec<Action>,
    /// The instances for which a policy has just begun or ended a wait.
    waits_for: Vec<(u32, bool)>,
    /// The instances with attempts of a hedged call in flight, by their numbers in the service.
    attempted: Vec<u32>,
    call_graph: CallGraph,

    // Instances and their handlers.
    pub(crate) services: Vec<ServiceState>,
    pub(crate) instances: Table<SlotId, Instance>,
    /// All instances so far, also those that were replaced.
    identities: Table<InstanceId, Identity>,
    /// By service: its instance 0.
    pub(crate) first_instances: Vec<SlotId>,
    pub(crate) revisions: Revisions,
    pub(crate) pushes: Pushes,
    pools: Pools,
    nodes: Nodes,
    /// Only of instances that compute in batches.
    batches: BTreeMap<SlotId, Batches>,
    /// What guarded instances store with requests.
    permits: Permits,
    held: Held,
    deadlines: Deadlines,
    contexts: Contexts,
    /// The steps that stations have ended while their instances are paused.
    ended_steps: Vec<(StepId, policy::Outcome)>,
    variables: Variables,
    pub(crate) program: Program,
    pub(crate) tasks: Slab<TaskId, Task>,
    forks: Slab<ForkId, Fork>,
    /// By root: tasks that wait for the worker of their request.
    siblings: OrderedMap<TaskId, VecDeque<TaskId>>,
    /// Branches whose outcome no longer matters: (root, task).
    detached_branches: BTreeSet<(TaskId, TaskId)>,
    first_keys: handler::first_attempt::FirstKeys,
    custom_draws: caller::state::CustomDraws,
    pub(crate) data: Data,

    // The network and faults.
    pub(crate) network: Network,
    retransmissions: Retransmissions,
    faults: Vec<Fault>,
    /// The number of paused instances.
    paused: u32,
    /// The number of instances that are down or starting.
    down: u32,
    startup_key: u64,
    /// When the last fault ended, or the last instance had started.
    pub(crate) healthy_since: Instant,

    // What is kept for the stations.
    pub(crate) messages: Messages,
    jobs: Slab<JobId, RunningJob>,
    station_calls: StationCalls,
    /// The number of steps that have waited for a station.
    station_waits: u32,
    forwarded: Vec<Forwarded>,
    pub(crate) detectors: Detectors,

    // Limits and diagnostics.
    pub(crate) limits: Limits,
    /// The number of requests or calls in flight at which to check the limit, or to call the callback of
    /// [`InFlightAlarm`].
    pub(crate) in_flight_check_at: usize,
    pub(crate) in_flight_alarm: Option<InFlightAlarm>,
    /// Violations that the checkers of protocols have found.
    pub(crate) violations: Vec<Violation>,
    /// Why requests fail; only if an observer asks for it.
    causes: Option<Box<CauseTracker>>,
}

/// Work at the current instant that comes before the agenda.
#[derive(Default)]
pub(crate) struct UrgentWork {
    /// Notices that the stations have not got yet.
    pub(crate) notices: VecDeque<Notice>,
    /// Calls whose callers are gone.
    orphaned_calls: Vec<CallId>,
    /// Calls that were admitted because another one has ended.
    woken: VecDeque<CallId>,
    /// Events that a paused instance has missed, the last first.
    pub(crate) deferred_events: Vec<(Event, Stamp)>,
}

impl Core {
    /// The initial core of `model`, for one replication (counted from 0), on no faster path than `limit`.
    pub(crate) fn new(model: &Model, seed: u64, replication: u32, limit: Path) -> Self {
        let program = Program::compile(model);
        let placed = model.placed();
        let mut instances = instance::instances(model, &placed);
        let data = Data::new(model, &program, &instances, seed, replication);
        instance::held::track_participants(&program, &data.compensations, &mut instances);
        let workloads: Vec<_> = (0..model.workloads.len())
            .map(|number| Workload::new(model, number, seed, replication))
            .collect();

        let messages = Messages::new(
            &instances,
            workloads.len(),
            stream_key(seed, replication, "network", "post"),
        );
        let mut core = Self {
            now: Instant::ZERO,
            reporter: Reporter::default(),
            engine: Engine::new(),
            agenda: Vec::new(),
            urgent: false,
            urgent_work: UrgentWork::default(),
            paths: Paths::new(model, limit),
            depth: 0,
            steps_left: 0,
            has_pipelines: false,
            calls: Slab::new(),
            open_requests: workloads.iter().map(|_| SlotSet::default()).collect(),
            tasks: Slab::new(),
            forks: Slab::new(),
            frames: Vec::new(),
            timers: Vec::new(),
            stride: 1,
            services: instance::services(model),
            faults: faults::faults(model, &instances, seed, replication),
            pushes: Pushes::new(model, instances.len()),
            revisions: Revisions::new(model, instances.len()),
            down: instances.iter().filter(|i| !i.is_up()).count() as u32,
            pools: Pools::new(model, &program, &instances, seed, replication),
            nodes: Nodes::new(model, placed, &instances),
            held: Held::new(model, &instances),
            variables: Variables::new(model),
            batches: Batches::all(model, &instances),
            identities: instances.ids().map(Identity::at).collect(),
            deadlines: Deadlines::new(model),
            contexts: Contexts::new(model, &program.entries),
            ended_steps: Vec::new(),
            instances,
            workloads,
            sites: Table::new(),
            channels: Table::new(),
            peers: Table::new(),
            data,
            call_graph: CallGraph::new(model, &program, seed, replication),
            program,
            messages,
            jobs: Slab::new(),
            station_calls: StationCalls::default(),
            station_waits: 0,
            forwarded: Vec::new(),
            detectors: Detectors::default(),
            permits: Permits::default(),
            pushback: Pushback::None,
            unavailability: Unavailability::Broken,
            refusals: Default::default(),
            proxy_connections: Default::default(),
            fallbacks: Default::default(),
            detached: Default::default(),
            timers_due: Vec::new(),
            policy_samplers: caller::decision::PolicySamplers::new(model),
            network: Network::new(model),
            retransmissions: Retransmissions::new(),
            paused: 0,
            startup_key: stream_key(seed, replication, "services", "startup"),
            violations: Vec::new(),
            limits: Limits::default(),
            healthy_since: Instant::ZERO,
            in_flight_check_at: 0,
            in_flight_alarm: None,
            causes: None,
            extra_actions: Vec::new(),
            waits_for: Vec::new(),
            attempted: Vec::new(),
            siblings: OrderedMap::new(),
            detached_branches: BTreeSet::new(),
            first_keys: Default::default(),
            custom_draws: Default::default(),
            edges: Vec::new(),
            first_instances: instance::first_instances(model),
        };
        core.build_call_graph(model, seed, replication);
        core.reporter.counters = core.counters(model);
        core
    }

    /// Schedules the first events of faults and workloads, after those of the stations. What `start_protocols` schedules
    /// at the start meets a fault at the start.
    pub(crate) fn schedule_all(&mut self, model: &Model, start_protocols: impl FnOnce(&mut Self)) {
        self.start_nodes();
        self.schedule_faults();
        start_protocols(self);
        self.start_refills();
        self.start_workloads(model);
    }

    /// The initial counters, with the instances that exist.
    fn counters(&self, model: &Model) -> Counters {
        let (workloads, edges) = (model.workloads.len(), self.edges.len());
        let mut counters = Counters::new(workloads, edges, model.services.len());
        counters.pools = model.pools().map(|_| Default::default()).collect();
        for (counters, service) in counters.services.iter_mut().zip(&model.services) {
            let instances = service.initial_instances().into();
            counters.up.set(0, instances);
            counters.core_parts = service.core_parts();
            if service.autoscale.is_some() {
                counters.instances.set(0, instances);
            }
        }
        self.prepare_readings(model, &mut counters);
        counters
    }

    /// By edge: calls that have not ended, counted from the calls themselves, as a check of the counters.
    pub(crate) fn in_flight(&self) -> Vec<u64> {
        let mut in_flight = vec![0; self.edges.len()];
        for call in self.live_calls() {
            in_flight[self.sites[self.calls[call].site].edge as usize] += 1;
        }
        in_flight
    }

    /// See [`crate::World::queued_requests`].
    pub(crate) fn queued_requests(&self) -> Vec<(usize, Instant)> {
        let mut since = vec![Instant::NEVER; self.tasks.slots()];
        for instance in self.instances.iter().filter(|one| one.waiting > 0) {
            for (at, task) in instance.queue.clone().drain() {
                since[task as usize] = at;
            }
        }
        // By root: several branches of a request may be waiting.
        let mut earliest = vec![Instant::NEVER; self.tasks.slots()];
        for id in self.tasks.ids() {
            let task = &self.tasks[id];
            let (root, since) = match task.state {
                TaskState::Queued => (task.root, since[id.index()]),
                TaskState::Unaccepted | TaskState::AtStation(_) if task.accept_delayed => {
                    (id, task.since)
                }
                _ => continue,
            };
            if !self.tasks[root].admitted {
                earliest[root.index()] = earliest[root.index()].min(since);
            }
        }
        let roots = self
            .tasks
            .ids()
            .zip(earliest)
            .filter(|(_, since)| *since != Instant::NEVER);
        let service = |root| self.instances[self.tasks[root].instance].service as usize;
        roots.map(|(root, since)| (service(root), since)).collect()
    }

    /// The instances of a service, including those on standby.
    pub(crate) fn instances_of(
        &self,
        service: u32,
    ) -> impl Iterator<Item = SlotId> + Clone + use<> {
        let first = self.first_instances[service as usize];
        (0..self.services[service as usize].instances).map(move |local| first + local)
    }

    /// The calls for which a task or a workload waits.
    pub(crate) fn live_calls(&self) -> impl Iterator<Item = CallId> {
        let mut live = vec![true; self.calls.slots()];
        // A limit may have stopped the run before the calls were removed whose callers are gone.
        for &slot in self
            .calls
            .free_slots()
            .iter()
            .chain(&self.urgent_work.orphaned_calls)
            .chain(self.detached.iter())
        {
            live[slot.index()] = false;
        }
        self.calls.ids().filter(move |&call| live[call.index()])
    }
}
