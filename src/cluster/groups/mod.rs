//! Replicated services: each is a group of replicas that share one log.
//!
//! The protocols are the same code as in a live service, behind `protocol::replication::Replica`. This station
//! provides messages, timers, a disk and a link. `routing` decides which replica serves a request, `steps` does
//! the replicated steps of a handler, `replica` and `driver` run one replica, `log` knows the meaning of entries,
//! and `leadership` determines the leader from outside.

mod driver;
pub(crate) mod events;
mod leadership;
pub mod log;
mod replica;
mod routing;
mod steps;

use crate::core::{Address, Core, ReplicaId, SlotId, StepId, Table, TimerHandle, sampler};
use crate::stations::Station;
use clock::{Duration, Instant};
use driver::Input;
use engine::{Sampler, Stream, stream_key};
use events::{Message, Timer};
use leadership::Leadership;
use log::GroupLog;
use model::{FailoverBuffer, Model};
use protocol::ordered_map::OrderedMap;
use protocol::replication::{Action, Checker, Node, Replica};
use replica::ReplicaState;

/// All groups.
#[derive(Debug, Default)]
pub(crate) struct Groups {
    groups: Vec<Group>,
    /// Those of the first group, then those of the second, …
    replicas: Table<ReplicaId, ReplicaState>,
    /// What steps are waiting for.
    waits: OrderedMap<StepId, Wait>,
    /// A buffer, empty between events.
    out: Vec<Action>,
}

/// A replicated service.
#[derive(Debug)]
struct Group {
    service: u32,
    name: String,
    /// The world's number of its instance 0.
    first_instance: SlotId,
    first_replica: ReplicaId,
    size: u32,
    buffer: FailoverBuffer,
    staleness: Option<Duration>,
    force: Sampler,
    send: Sampler,
    catch_up: Sampler,
    log: GroupLog,
    leadership: Leadership,
    checker: Checker,
    /// The number of the checker's violations that were reported.
    reported: usize,
}

/// What a step is waiting for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Wait {
    replica: ReplicaId,
    on: WaitsFor,
    since: Instant,
    /// The last acknowledged index when it began to wait.
    floor: u64,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum WaitsFor {
    /// Any leader.
    Leader(TimerHandle),
    /// The commitment of an entry.
    Entry(u64),
}

impl Group {
    fn replicas(&self) -> impl Iterator<Item = ReplicaId> + use<> {
        let first = self.first_replica;
        (0..self.size).map(move |node| first + node)
    }
}

impl Groups {
    pub(crate) fn new(model: &Model, core: &Core, seed: u64, replication: u32) -> Self {
        let mut groups = Self::default();

        for (number, service) in model.services.iter().enumerate() {
            if let Some(settings) = &service.replication {
                let first_replica = groups.replicas.next_id();
                let (group, size) = (groups.groups.len() as u32, service.instances);
                let is_consul = model.services[number]
                    .replication
                    .as_ref()
                    .is_some_and(|it| it.is_consul);
                for node in 0..size {
                    let path = format!("services.{}.{node}", service.name);
                    let stream = |of| Stream::new(stream_key(seed, replication, &path, of));
                    let streams = [stream("election"), stream("replication")];
                    let replica =
                        ReplicaState::new(group, Node(node), size, settings, is_consul, streams);
                    groups.replicas.push(replica);
                }
                groups.groups.push(Group {
                    service: number as u32,
                    name: service.name.clone(),
                    first_instance: core.first_instances[number],
                    first_replica,
                    size,
                    buffer: settings.failover_buffer,
                    staleness: settings.staleness,
                    force: sampler::lower(&settings.force),
                    send: sampler::lower(&settings.send),
                    catch_up: sampler::lower(&settings.catch_up),
                    log: GroupLog::default(),
                    leadership: Leadership::default(),
                    // Staleness is checked by record, which this checker does not know.
                    checker: Checker::new(size),
                    reported: 0,
                });
            }
        }
        groups
    }

    fn group(&self, id: ReplicaId) -> &Group {
        &self.groups[self.replicas[id].group as usize]
    }

    /// The instance of a replica.
    fn instance(&self, id: ReplicaId) -> SlotId {
        self.group(id).first_instance + self.replicas[id].node.0
    }

    pub(crate) fn message(&mut self, core: &mut Core, route: (Address, Address), message: Message) {
        if let (Address::Instance(from), Address::Instance(to)) = route {
            let from = Node(core.instances[from].local);
            let id = core.instances[to].replica;
            self.handle_input(core, id, Input::Message(from, message.0));
        }
    }

    pub(crate) fn timer(&mut self, core: &mut Core, owner: Address, timer: Timer) {
        let Address::Instance(instance) = owner else {
            return;
        };
        let id = core.instances[instance].replica;
        match timer {
            Timer::Start => self.handle_input(core, id, Input::Start),
            Timer::Protocol(timer) => {
                self.replicas[id].timers.take(timer);
                self.handle_input(core, id, Input::Timer(timer));
            }
            Timer::Disk => self.forced(core, id),
            Timer::Outbox => self.link_free(core, id),
            Timer::CaughtUp => self.caught_up(core, id),
            Timer::BufferTimeout(step) => self.buffer_timeout(core, step),
        }
    }

    /// See [`crate::World::replace_replicas`].
    pub(crate) fn replace(&mut self, make: impl Fn(Node) -> Box<dyn Replica>) {
        for state in self.replicas.iter_mut() {
            state.machine = make(state.node);
        }
    }

    /// A step waits no longer: drops what it was waiting for.
    fn cancel_wait(&mut self, core: &mut Core, step: StepId) {
        let Some(Wait {
            replica: id, on, ..
        }) = self.waits.remove(&step)
        else {
            return;
        };
        let state = &mut self.replicas[id];
        match on {
            WaitsFor::Leader(timer) => {
                state.buffer.retain(|held| *held != step);
                core.cancel_timer(timer);
            }
            WaitsFor::Entry(entry) => drop(state.proposed.remove(&entry)),
        }
    }

    /// Every replica starts with the first event.
    pub(crate) fn start_replicas(&self, core: &mut Core) {
        for id in self.replicas.ids() {
            let instance = Address::Instance(self.instance(id));
            let timer = crate::events::Timer::Group(Timer::Start);
            core.set_timer(Instant::ZERO, instance, timer);
        }
    }
}

impl Station for Groups {
    /// A replica keeps what it has forced to its disk, and nothing else.
    fn crashed(&mut self, core: &mut Core, instance: SlotId) {
        let id = core.instances[instance].replica;
        // It may have crashed again while it was starting.
        if id == ReplicaId::NONE || !self.replicas[id].running {
            return;
        }
        for timer in self.replicas[id].crash() {
            core.cancel_timer(timer);
        }
        let replica = &self.replicas[id];
        let group = &mut self.groups[replica.group as usize];
        group.checker.crashed(replica.node);
        self.find_leader(core, id);
    }

    fn started(&mut self, core: &mut Core, instance: SlotId) {
        let id = core.instances[instance].replica;
        if id == ReplicaId::NONE {
            return;
        }
        let log = &self.group(id).log;
        let (applied, committed) = (log.base(), log.last());
        self.replicas[id].restart(applied, committed);
        self.handle_input(core, id, Input::Start);
    }

    /// A paused replica does not lead.
    fn pause_changed(&mut self, core: &mut Core, instance: SlotId) {
        let id = core.instances[instance].replica;
        if id != ReplicaId::NONE {
            self.find_leader(core, id);
        }
    }

    fn step_stopped(&mut self, core: &mut Core, step: StepId) {
        self.cancel_wait(core, step);
    }

    fn owns_step(&self, step: StepId) -> bool {
        self.waits.get(&step).is_some_and(|known| {
            let state = &self.replicas[known.replica];
            match known.on {
                WaitsFor::Leader(_) => state.buffer.contains(&step),
                WaitsFor::Entry(entry) => state.proposed.get(&entry) == Some(&step),
            }
        })
    }
}
