//! Replicated services: each is a group of replicas that share one log.
//!
//! The protocols are the same code as in a live service, behind `protocol::replication::Replica`. This station
//! provides messages, timers, a disk and a link. `routing` decides which replica serves a request, `steps` does
//! the replicated steps of a handler, `member` and `drive` run one replica, `log` knows the meaning of entries,
//! and `lead` determines the leader from outside.

mod drive;
pub(crate) mod events;
mod lead;
mod log;
mod member;
mod routing;
mod steps;

use crate::core::Core;
use crate::core::id::{InstanceId, StepId};
use crate::core::messages::{Address, TimerHandle};
use crate::core::sampler;
use crate::core::slab::NONE;
use crate::stations::Station;
use clock::{Duration, Instant};
use drive::Input;
use engine::{Sampler, Stream, stream_key};
use events::{Message, Timer};
use lead::Leadership;
use log::Log;
use member::{Member, Setting};
use model::{FailoverBuffer, Model};
use protocol::ordered_map::OrderedMap;
use protocol::replication::{Action, Checker, GroupConfig, Node, Replica};

/// All groups.
#[derive(Debug, Default)]
pub(crate) struct Groups {
    groups: Vec<Group>,
    /// Those of the first group, then those of the second, …
    members: Vec<Member>,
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
    first_instance: InstanceId,
    first_member: u32,
    size: u32,
    buffer: FailoverBuffer,
    staleness: Option<Duration>,
    force: Sampler,
    send: Sampler,
    catch_up: Sampler,
    log: Log,
    lead: Leadership,
    checker: Checker,
    /// The number of the checker's violations that were reported.
    reported: usize,
}

/// What a step is waiting for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Wait {
    member: u32,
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

impl Groups {
    pub(crate) fn new(model: &Model, seed: u64, replication: u32) -> Self {
        let mut groups = Self::default();
        let mut first_instance = InstanceId::from(0);
        for (number, service) in model.services.iter().enumerate() {
            if let Some(settings) = &service.replication {
                let first_member = groups.members.len() as u32;
                let least = settings.election_timeout.least_ns();
                let config = GroupConfig {
                    size: service.instances,
                    heartbeat: settings.heartbeat,
                    least_election_timeout: Duration::from_nanos_f64(least),
                };
                for node in 0..service.instances {
                    let path = format!("services.{}.{node}", service.name);
                    let stream = |of| Stream::new(stream_key(seed, replication, &path, of));
                    groups.members.push(Member::new(Setting {
                        group: groups.groups.len() as u32,
                        node: Node(node),
                        protocol: settings.protocol,
                        pre_vote: settings.pre_vote,
                        config,
                        timeout: sampler::lower(&settings.election_timeout),
                        streams: [stream("election"), stream("replication")],
                    }));
                }
                groups.groups.push(Group {
                    service: number as u32,
                    name: service.name.clone(),
                    first_instance,
                    first_member,
                    size: service.instances,
                    buffer: settings.failover_buffer,
                    staleness: settings.staleness,
                    force: sampler::lower(&settings.force),
                    send: sampler::lower(&settings.send),
                    catch_up: sampler::lower(&settings.catch_up),
                    log: Log::default(),
                    lead: Leadership::default(),
                    // Staleness is checked by record, which this checker does not know.
                    checker: Checker::new(service.instances, None),
                    reported: 0,
                });
            }
            first_instance = first_instance + model.slots(number);
        }
        groups
    }

    fn group(&self, member: u32) -> &Group {
        &self.groups[self.members[member as usize].group as usize]
    }

    /// The instance of a replica.
    fn instance(&self, member: u32) -> InstanceId {
        let group = self.group(member);
        group.first_instance + (member - group.first_member)
    }
}

impl Groups {
    pub(crate) fn message(&mut self, core: &mut Core, way: (Address, Address), message: Message) {
        if let (Address::Instance(from), Address::Instance(to)) = way {
            let from = Node(core.instances[from].local);
            let member = core.instances[to].replica;
            self.tell_replica(core, member, Input::Message(from, message.0));
        }
    }

    pub(crate) fn timer(&mut self, core: &mut Core, owner: Address, timer: Timer) {
        let Address::Instance(instance) = owner else {
            return;
        };
        let member = core.instances[instance].replica;
        match timer {
            Timer::Start => self.tell_replica(core, member, Input::Start),
            Timer::Protocol(timer) => {
                self.members[member as usize].timers.take(timer);
                self.tell_replica(core, member, Input::Timer(timer));
            }
            Timer::Disk => self.forced(core, member),
            Timer::Link => self.link_free(core, member),
            Timer::CaughtUp => self.caught_up(core, member),
            Timer::BufferTimeout(step) => self.buffer_timeout(core, step),
        }
    }

    /// See [`crate::World::replace_replicas`].
    pub(crate) fn replace(&mut self, make: impl Fn(Node) -> Box<dyn Replica>) {
        for member in &mut self.members {
            member.replica = make(member.node);
        }
    }

    /// A step waits no longer: drops what it was waiting for.
    fn forget(&mut self, core: &mut Core, step: StepId) {
        let Some(Wait { member, on, .. }) = self.waits.remove(&step) else {
            return;
        };
        let member = &mut self.members[member as usize];
        match on {
            WaitsFor::Leader(timer) => {
                member.buffer.retain(|held| *held != step);
                core.cancel_timer(timer);
            }
            WaitsFor::Entry(entry) => drop(member.proposed.remove(&entry)),
        }
    }
}

impl Station for Groups {
    /// Every replica starts with the first event.
    fn start(&mut self, core: &mut Core) {
        for member in 0..self.members.len() as u32 {
            let instance = Address::Instance(self.instance(member));
            let timer = crate::events::Timer::Group(Timer::Start);
            core.set_timer(Instant::ZERO, instance, timer);
        }
    }

    /// A replica keeps what it has forced to its disk, and nothing else.
    fn crashed(&mut self, core: &mut Core, id: InstanceId) {
        let member = core.instances[id].replica;
        // It may have crashed again while it was starting.
        if member == NONE || !self.members[member as usize].running {
            return;
        }
        for timer in self.members[member as usize].crash() {
            core.cancel_timer(timer);
        }
        let replica = &self.members[member as usize];
        let group = &mut self.groups[replica.group as usize];
        group.checker.crashed(replica.node);
        self.find_leader(core, member);
    }

    fn started(&mut self, core: &mut Core, id: InstanceId) {
        let member = core.instances[id].replica;
        if member == NONE {
            return;
        }
        let log = &self.group(member).log;
        let (applied, committed) = (log.base().clone(), log.last());
        self.members[member as usize].begin_again(applied, committed);
        self.tell_replica(core, member, Input::Start);
    }

    /// A paused replica does not lead.
    fn paused(&mut self, core: &mut Core, id: InstanceId) {
        let member = core.instances[id].replica;
        if member != NONE {
            self.find_leader(core, member);
        }
    }

    fn step_stopped(&mut self, core: &mut Core, step: StepId) {
        self.forget(core, step);
    }

    fn knows(&self, step: StepId) -> bool {
        self.waits.get(&step).is_some_and(|known| {
            let member = &self.members[known.member as usize];
            match known.on {
                WaitsFor::Leader(_) => member.buffer.contains(&step),
                WaitsFor::Entry(entry) => member.proposed.get(&entry) == Some(&step),
            }
        })
    }
}
