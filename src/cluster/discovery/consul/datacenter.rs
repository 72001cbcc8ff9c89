//! Whether the servers have a leader, and what it knows of the agents of one service.

use super::{TimerKind, deadline, part_of, runs, serf};
use crate::core::{Address, Core, SlotId};
use clock::{Duration, Instant};
use engine::{Keyed, Stream};
use model::Datacenter as Settings;
use model::{FaultKind, Model, Place};

/// A connection between agents is pinged at this interval, and closed if no response comes in time (yamux's defaults).
const KEEPALIVE_INTERVAL: Duration = Duration::from_secs(30);
const KEEPALIVE_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Debug)]
pub(super) struct Datacenter {
    pub(super) service: u32,
    settings: Settings,
    members: u32,
    /// The numbers of the faults that take whole machines, each with what it does to their agents.
    machine_faults: Vec<(usize, Process)>,
    leader: Option<SlotId>,
    /// A leader that has become unresponsive, and until when the queries that it had are waited for.
    hung: Option<(SlotId, Instant)>,
    /// By instance.
    agents: Vec<Agent>,
    /// By instance: the draws of its agent.
    streams: Vec<Stream>,
    key: u64,
}

/// The state of an agent's process, from the best to the worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Process {
    Running,
    Leaving,
    Frozen,
    Down,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Agent {
    /// The instance that it is, if the model names one.
    instance: Option<SlotId>,
    pub(super) process: Process,
    /// Its `serfHealth` in the catalog.
    pub(super) is_alive: bool,
    /// When gossip tells the leader that `is_alive` is wrong, if it is.
    news_at: Option<Instant>,
}

impl Datacenter {
    pub(super) fn new(
        model: &Model,
        core: &Core,
        service: u32,
        settings: Settings,
        key: u64,
    ) -> Self {
        let is_machine = |place: Place| place.part().is_some_and(|part| part.service.is_none());
        let faults = model.faults.iter().enumerate();
        let machine_faults = faults.filter_map(|(number, fault)| match fault.kind {
            FaultKind::Crash { place, .. } if is_machine(place) => Some((number, Process::Down)),
            FaultKind::Pause { place } if is_machine(place) => Some((number, Process::Frozen)),
            _ => None,
        });
        let agent = |local: u32| Agent {
            instance: (settings.agents).map(|agents| {
                core.first_instances[agents] + local % model.services[agents].instances
            }),
            process: Process::Running,
            is_alive: true,
            news_at: None,
        };
        let machines = (0..model.services.len()).filter(|other| Some(*other) != settings.agents);
        let machines: u32 = machines.map(|other| model.services[other].instances).sum();
        Self {
            service,
            settings,
            members: settings.members.unwrap_or(machines).max(2),
            machine_faults: machine_faults.collect(),
            leader: None,
            hung: None,
            agents: (0..core.services[service as usize].instances)
                .map(agent)
                .collect(),
            streams: (0..core.services[service as usize].instances)
                .map(|local| Stream::new(Keyed::child(key, local.into())))
                .collect(),
            key,
        }
    }

    pub(super) fn agent(&self, core: &Core, id: SlotId) -> Agent {
        self.agents[core.instances[id].local as usize]
    }

    pub(super) fn stream(&mut self, core: &Core, id: SlotId) -> &mut Stream {
        &mut self.streams[core.instances[id].local as usize]
    }

    /// How long a change takes from the agent of an instance to the leader.
    pub(super) fn time_to_leader(&self, core: &Core, id: SlotId) -> Duration {
        let key = Keyed::child(!self.key, core.instances[id].place_key());
        let time = |leader| core.keyed_latency(Address::Instance(id), leader, key);
        self.linked_leader(core, Address::Instance(id))
            .map_or(Duration::ZERO, time)
    }

    /// How long a response takes from the leader to the caller whose draws have a number.
    pub(super) fn time_from_leader(&self, core: &Core, to: Address, number: u64) -> Duration {
        let key = Keyed::child(self.key.rotate_left(1), number);
        let time = |leader| core.keyed_latency(leader, to, key);
        self.linked_leader(core, to).map_or(Duration::ZERO, time)
    }

    /// The leader, or another server that forwards to it.
    fn linked_leader(&self, core: &Core, from: Address) -> Option<Address> {
        let Some(servers) = self.settings.servers else {
            return self
                .reaches_servers(core, from)
                .then(|| core.built_in_registry());
        };
        let mut servers = self
            .leader
            .into_iter()
            .chain(core.instances_of(servers as u32));
        let linked = servers.find(|&server| !core.is_cut(from, server));
        linked.map(Address::Instance)
    }

    pub(super) fn has_leader(&self) -> bool {
        self.settings.servers.is_none() || self.leader.is_some()
    }

    /// Whether the agent of an instance can write to the servers.
    pub(super) fn takes_writes(&self, core: &Core, id: SlotId) -> bool {
        self.agent(core, id).process == Process::Running
            && self.has_leader()
            && self.reaches_servers(core, Address::Instance(id))
    }

    /// Whether a blocking query from there returns when its result changes.
    pub(super) fn answers_watch(&self, core: &Core, from: Address) -> bool {
        self.has_leader() && self.hung.is_none() && self.reaches_servers(core, from)
    }

    /// Asks for a review of the service, and returns its time.
    pub(super) fn deadline(&self, core: &mut Core, after: Duration) -> Instant {
        deadline(
            core,
            after,
            TimerKind::Consul {
                service: self.service,
            },
        )
    }

    /// An instance stops cleanly. If it is an agent, it tells the others.
    pub(super) fn leave(&mut self, core: &mut Core, id: SlotId) {
        for local in 0..self.agents.len() {
            if self.agents[local].instance == Some(id) {
                let time = serf::leave(&self.settings, self.members, &mut self.streams[local]);
                self.agents[local].news_at = Some(self.deadline(core, time));
            }
        }
    }

    /// Returns whether the servers have a new leader. A slot that `is_vacant` has no agent, and its next instance gets a new one.
    pub(super) fn review(
        &mut self,
        core: &mut Core,
        is_vacant: impl Fn(&Core, SlotId) -> bool,
    ) -> bool {
        let before = self.leader;
        self.review_leader(core);
        for id in core.instances_of(self.service) {
            if is_vacant(core, id) {
                let agent = &mut self.agents[core.instances[id].local as usize];
                (agent.process, agent.is_alive, agent.news_at) = (Process::Running, true, None);
            } else {
                self.review_agent(core, id);
            }
        }
        self.leader.is_some() && self.leader != before
    }

    fn review_leader(&mut self, core: &mut Core) {
        let Some(servers) = self.settings.servers else {
            return;
        };
        let leader = core.services[servers].leader.filter(|&leader| {
            let votes =
                |server| runs(core, server) && !core.is_cut(Address::Instance(leader), server);
            runs(core, leader) && is_majority(core, servers, votes)
        });
        let before = std::mem::replace(&mut self.leader, leader);
        if let Some(old) = before.filter(|&old| self.is_unresponsive(core, old)) {
            let bits = &mut Keyed::new(self.key ^ core.now.as_nanos());
            let wait = part_of(KEEPALIVE_INTERVAL, bits).saturating_add(KEEPALIVE_TIMEOUT);
            self.hung = Some((old, self.deadline(core, wait)));
        }
        self.hung =
            (self.hung).filter(|&(old, until)| core.now < until && self.is_unresponsive(core, old));
    }

    fn review_agent(&mut self, core: &mut Core, id: SlotId) {
        let mut agent = self.agent(core, id);
        let machine = self.machine(core, id);
        agent.process = agent
            .instance
            .map_or(machine, |own| machine.max(process(core, own)));
        let answers = agent.process == Process::Running
            && self.reaches_servers_in(core, Address::Instance(id), self.settings.probe_interval);
        match agent.news_at {
            _ if answers == agent.is_alive => agent.news_at = None,
            None => {
                let (settings, stream) = (
                    &self.settings,
                    &mut self.streams[core.instances[id].local as usize],
                );
                let time = if answers {
                    serf::news(settings, stream)
                } else {
                    serf::failure(settings, self.members, stream)
                };
                agent.news_at = Some(self.deadline(core, time));
            }
            Some(at) if at <= core.now && self.has_leader() => {
                (agent.is_alive, agent.news_at) = (answers, None)
            }
            Some(_) => {}
        }
        self.agents[core.instances[id].local as usize] = agent;
    }

    /// What the machine of an instance lets its agent do.
    fn machine(&self, core: &Core, id: SlotId) -> Process {
        let hits = |number: usize| core.faults_at(id).any(|fault| fault == number);
        let faults = self
            .machine_faults
            .iter()
            .filter(|(number, _)| hits(*number));
        let states = faults
            .map(|(_, process)| *process)
            .chain(core.has_vanished(id).then_some(Process::Down));
        states.max().unwrap_or(Process::Running)
    }

    /// Whether a server neither answers nor closes its connections.
    fn is_unresponsive(&self, core: &Core, server: SlotId) -> bool {
        process(core, server) == Process::Frozen
            || core.has_vanished(server)
            || !self.reaches_servers(core, Address::Instance(server))
    }

    pub(super) fn reaches_servers(&self, core: &Core, from: Address) -> bool {
        self.reaches_servers_in(core, from, Duration::MAX)
    }

    fn reaches_servers_in(&self, core: &Core, from: Address, patience: Duration) -> bool {
        match self.settings.servers {
            Some(servers) => is_majority(core, servers, |server| {
                core.is_linked(from, server, patience)
            }),
            None => core.are_linked(from, core.built_in_registry(), patience),
        }
    }
}

fn is_majority(core: &Core, servers: usize, counts: impl Fn(SlotId) -> bool) -> bool {
    let counted = core
        .instances_of(servers as u32)
        .filter(|server| counts(*server));
    counted.count() as u32 > core.services[servers].instances / 2
}

fn process(core: &Core, id: SlotId) -> Process {
    let instance = &core.instances[id];
    if !instance.has_started() {
        Process::Down
    } else if instance.pauses > 0 {
        Process::Frozen
    } else if instance.terminating {
        Process::Leaving
    } else {
        Process::Running
    }
}
