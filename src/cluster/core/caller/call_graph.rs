//! The call graph: for each call site the caller's policies and its view of the service that it calls.

use super::state::{CallMode, Channel, Site};
use crate::core::balancing::{BalancingConfig, Peers};
use crate::core::id::{ChannelId, SiteId};
use crate::core::network::PathId;
use crate::core::network::location::Location;
use crate::core::{Address, Core, DrawNumbers, Edge, NONE, PeersId, Program, SlotId};
use crate::facts::BulkheadFact;
use engine::stream_key;
use model::{Model, PolicyId, Target, has_failover};
use policy::config::PolicyConfig;
use policy::{BulkheadCounts, Pipeline};
use protocol::ordered_map::OrderedMap;
use std::collections::BTreeMap;

/// What is needed to find the channels and peers of an instance, and to create them again after a crash.
pub(crate) struct CallGraph {
    pub(super) policies: Vec<PolicyConfig>,
    /// For each shared layer: the channel that has its state, and its position there.
    pub(super) holders: Vec<(ChannelId, usize)>,
    pub(in crate::core) balancing: Vec<BalancingConfig>,
    /// By calling and called service: the peers of the caller's first instance; those of the others follow.
    peers_between: OrderedMap<(u32, u32), PeersId>,
    /// By service: the channels and the peers of its first instance; those of the others follow.
    pub(super) callers: Vec<CallerState>,
    /// By calling service, endpoint and policy.
    pub(super) participant_sites: BTreeMap<(usize, Target, Option<PolicyId>), SiteId>,
}

/// What the instances of a service use to call others: the numbers of the first instance's.
#[derive(Clone, Debug, Default)]
pub(super) struct CallerState {
    pub(super) channels: Vec<ChannelId>,
    peers: Vec<PeersId>,
}

impl CallGraph {
    pub(crate) fn new(model: &Model, program: &Program, seed: u64, replication: u32) -> Self {
        let own = model.policies.iter().map(|policy| &policy.config);
        Self {
            policies: own.chain(&program.revision_policies).cloned().collect(),
            balancing: BalancingConfig::of(model, seed, replication),
            holders: Vec::new(),
            peers_between: OrderedMap::new(),
            callers: vec![CallerState::default(); model.services.len()],
            participant_sites: BTreeMap::new(),
        }
    }
}

#[derive(Clone, Copy)]
pub(super) enum Caller {
    Workload(usize),
    Service(usize),
}

impl Caller {
    /// A unique number for each caller.
    fn number(self) -> u32 {
        match self {
            Self::Workload(w) => w as u32 * 2,
            Self::Service(s) => s as u32 * 2 + 1,
        }
    }
}

/// What exists already, by the number of the caller and the called service.
#[derive(Default)]
pub(super) struct Existing {
    /// Also by endpoint.
    edges: OrderedMap<(u32, u32, u32), u32>,
    peers: OrderedMap<(u32, u32), PeersId>,
    /// Also by policy; 0 is none.
    channels: OrderedMap<(u32, u32, u32), ChannelId>,
    /// By edge: the places in the bulkheads of the model's own policies.
    written_places: BTreeMap<u32, u32>,
}

impl Core {
    /// Sites, edges, channels and peers.
    pub(in crate::core) fn build_call_graph(&mut self, model: &Model, seed: u64, replication: u32) {
        let mut existing = Existing::default();
        let workloads = model.workloads.iter().enumerate();
        let workloads = workloads.map(|(w, it)| {
            (
                Caller::Workload(w),
                model.with_fallbacks(&model.policies, it.target, it.policy),
            )
        });
        let steps = self
            .program
            .sites
            .iter()
            .map(|it| (Caller::Service(it.caller), it.calls.clone()));
        let sites = Vec::from_iter(workloads.chain(steps));
        for (caller, calls) in &sites {
            self.add_site(model, &mut existing, *caller, calls[0]);
        }
        for (site, step) in self
            .sites
            .iter_mut()
            .skip(model.workloads.len())
            .zip(&self.program.sites)
        {
            site.instance = step.instance;
        }
        for (mut site, (caller, calls)) in (0..).map(SiteId::new).zip(sites) {
            for &call in &calls[1..] {
                self.sites[site].fallback = self.sites.next_id();
                site = self.sites[site].fallback;
                self.add_site(model, &mut existing, caller, call);
            }
        }
        self.add_participants(model, &mut existing);
        self.share_layers();
        let mut numbers = DrawNumbers::default();
        for peers in self.peers.iter_mut() {
            let number = numbers.next(
                self.instances.get(peers.caller.index()),
                peers.service.into(),
            );
            peers.salt = stream_key(seed, replication, &number.to_string(), "balancer");
            peers.number = number;
            peers.reset(
                &self.call_graph.balancing[peers.service as usize],
                &self.instances,
            );
        }
        self.has_pipelines = self
            .channels
            .iter()
            .any(|channel| channel.mode == CallMode::Pipeline);
        self.stride = self
            .channels
            .iter()
            .map(|c| c.pipeline.frames())
            .max()
            .unwrap_or(1);
    }

    pub(super) fn add_site(
        &mut self,
        model: &Model,
        existing: &mut Existing,
        caller: Caller,
        (target, policy): (Target, Option<PolicyId>),
    ) {
        let edge = (
            caller.number(),
            target.service as u32,
            target.endpoint as u32,
        );
        let edge = *existing.edges.get_or_insert_with(edge, || {
            self.edges.push(Edge {
                caller: match caller {
                    Caller::Workload(w) => model.workloads[w].name.clone(),
                    Caller::Service(s) => model.services[s].name.clone(),
                },
                target: model.target_name(target),
                workload: matches!(caller, Caller::Workload(_)),
                has_breaker: false,
                bulkhead_places: 0,
            });
            self.edges.len() as u32 - 1
        });
        let callers = match caller {
            Caller::Workload(_) => 1,
            Caller::Service(s) => model.slots(s),
        };
        let peers = self.add_peers(existing, caller, callers, target.service);
        let policy_key = policy.map_or(0, |policy| policy as u32 + 1);
        let key = (caller.number(), target.service as u32, policy_key);
        let channels = match existing.channels.get(&key) {
            Some(&channels) => channels,
            None => {
                let first = self.channels.next_id();
                for number in 0..callers {
                    let channel = self.channel(target.service, policy, peers + number, edge);
                    self.channels.push(channel);
                }
                if let Caller::Service(s) = caller {
                    self.call_graph.callers[s].channels.push(first);
                }
                existing.channels.insert(key, first);
                let places = self.channels[first].pipeline.bulkhead_places();
                let written = existing.written_places.entry(edge).or_default();
                // The policy of a revision replaces one of the model's.
                if policy < Some(model.policies.len()) {
                    *written = written.saturating_add(places);
                }
                let all = &mut self.edges[edge as usize].bulkhead_places;
                *all = places.max(*written).max(*all);
                first
            }
        };
        self.edges[edge as usize].has_breaker |= self.channels[channels].has_breakers;
        let entry = self.program.entries[target.service][target.endpoint];
        let [request_path, answer_path] = self.network_paths(caller, target.service);
        self.sites.push(Site {
            edge,
            first_instance: self.first_instances[target.service],
            needs_leader: self.program.needs_leader(entry),
            is_of_station: false,
            entry,
            channels,
            request_path,
            answer_path,
            fallback: SiteId::NONE,
            has_failover: policy
                .is_some_and(|policy| has_failover(model, &self.call_graph.policies[policy])),
            instance: crate::core::NONE,
        });
    }

    /// The paths from the callers to a service, and back.
    fn network_paths(&self, caller: Caller, service: usize) -> [PathId; 2] {
        let all = |service| -> Vec<_> {
            let instances = self.instances_of(service as u32);
            let mut all = Vec::from_iter(instances.map(|id| self.instances[id].location));
            if self.nodes.needs_room(service as u32) {
                // Its instances may move to any of its zones.
                let (first, zones) = (all[0], self.nodes.zones_of(service));
                all = Vec::from_iter(zones.iter().map(|&zone| first.moved(Some((zone, 0)))));
            }
            all
        };
        let callers = match caller {
            Caller::Workload(w) => vec![Location::Client(w as u32)],
            // An instance may call itself, which takes no time.
            Caller::Service(s) if s == service => return [NONE; 2],
            Caller::Service(s) => all(s),
        };
        let called = all(service);
        [
            self.network.common_path(&callers, &called),
            self.network.common_path(&called, &callers),
        ]
    }

    /// Adds the peers of `callers` callers towards a service; returns the first.
    pub(super) fn add_peers(
        &mut self,
        existing: &mut Existing,
        caller: Caller,
        callers: u32,
        service: usize,
    ) -> PeersId {
        let key = (caller.number(), service as u32);
        *existing.peers.get_or_insert_with(key, || {
            let first = self.peers.next_id();
            let instances = self.services[service].instances;
            for local in 0..callers {
                let address = match caller {
                    Caller::Workload(w) => Address::Clients(w as u32),
                    Caller::Service(s) => Address::Instance(self.first_instances[s] + local),
                };
                self.peers
                    .push(Peers::new(service as u32, instances, address));
            }
            if let Caller::Service(s) = caller {
                self.call_graph.callers[s].peers.push(first);
                let between = (s as u32, service as u32);
                self.call_graph.peers_between.insert(between, first);
            }
            first
        })
    }

    fn channel(
        &mut self,
        service: usize,
        policy: Option<PolicyId>,
        peers: PeersId,
        edge: u32,
    ) -> Channel {
        let config = policy.map_or(PolicyConfig::default(), |p| {
            self.call_graph.policies[p].clone()
        });
        let pipeline = Pipeline::new(&config, self.services[service].instances);
        let timers = (0..pipeline.slots())
            .map(|slot| pipeline.is_constant_timeout(slot as u8))
            .map(|timeout| timeout.map(|timeout| self.engine.timer_class(timeout)));
        let timers: Box<[_]> = timers.collect();
        let detaches = config.layers.iter().any(|layer| layer.detaches());
        let shares_connections = self.call_graph.balancing[service].shares_connections();
        let connect_timeout = config.connect_timeout().filter(|_| !shares_connections);
        self.proxy_connections.are_used |= connect_timeout.is_some();
        let (mode, shortcut) = if detaches || connect_timeout.is_some() {
            (CallMode::Pipeline, None)
        } else {
            self.paths.for_calls(&pipeline, &timers)
        };
        Channel {
            detaches,
            connect_timeout,
            shared: Vec::new(),
            shortcut,
            timers,
            has_breakers: pipeline.breaker_state().is_some(),
            has_bulkheads: pipeline.bulkhead_counts().is_some(),
            deadline_timers: pipeline.deadline_timers().into(),
            hedged: pipeline.is_hedged(),
            reported_breakers: (0, 0),
            reported_bulkheads: BulkheadCounts::default(),
            mode,
            single_instance: self.services[service].instances == 1
                && !self.services[service].is_discovered,
            pipeline,
            peers,
            policy: policy.map(|p| p as u32),
            edge,
        }
    }

    /// The peers towards a service of an instance of another one.
    pub(crate) fn peers_of(&self, instance: SlotId, service: u32) -> PeersId {
        let caller = &self.instances[instance];
        let first = self
            .call_graph
            .peers_between
            .get(&(caller.service, service));
        *first.expect("every pair of caller and service has peers") + caller.local
    }

    /// The peers of an instance towards all services.
    pub(in crate::core) fn peers_at(&self, caller: SlotId) -> Vec<PeersId> {
        let caller = &self.instances[caller];
        let firsts = self.call_graph.callers[caller.service as usize]
            .peers
            .iter();
        firsts.map(|&first| first + caller.local).collect()
    }

    /// An instance has lost its memory: resets its policies and balancers.
    pub(in crate::core) fn reset_caller_state(&mut self, id: SlotId) {
        self.forget_connections(id);
        let (service, local) = (self.instances[id].service, self.instances[id].local);
        let memory = &self.call_graph.callers[service as usize];
        for &first in &memory.channels {
            let channel = &mut self.channels[first + local];
            let service = self.peers[channel.peers].service as usize;
            if let Some(policy) = channel.policy {
                let config = &self.call_graph.policies[policy as usize];
                channel.pipeline = Pipeline::new(config, self.services[service].instances);
            }
            if channel.reported_breakers != (0, 0) {
                self.reporter
                    .breakers(channel.edge as usize, channel.reported_breakers, (0, 0));
                channel.reported_breakers = (0, 0);
            }
            let held = std::mem::take(&mut channel.reported_bulkheads);
            if (held.running, held.waiting) != (0, 0) {
                let fact = BulkheadFact {
                    running: (held.running, 0),
                    waiting: (held.waiting, 0),
                    ..BulkheadFact::default()
                };
                self.reporter.bulkheads(channel.edge as usize, fact);
                self.instances[id].slots_changed(&mut self.reporter, fact.running);
            }
        }
        for &first in &memory.peers {
            let peers = &mut self.peers[first + local];
            let service = peers.service as usize;
            let ejected = peers.reset(&self.call_graph.balancing[service], &self.instances);
            if ejected != 0 {
                self.reporter.ejected(service, ejected, 0);
            }
        }
    }
}
