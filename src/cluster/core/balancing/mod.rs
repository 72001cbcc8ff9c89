//! What one caller instance knows of the instances of one service, and how it picks one of them.
//!
//! Balancing and ejection are done by the policies. This file provides the locations of the instances, and
//! reports to the policies how attempts ended.

mod custom;
mod max_per_instance;
mod pick;
mod shards;
mod slow_start;

use crate::core::instance::Instance;
use crate::core::network::location::Location;
use crate::core::{Core, InstanceId, NONE, ReplicaId};
use crate::observer::Reporter;
use clock::{Duration, Instant};
use engine::stream_key;
use max_per_instance::MaxPerInstance;
use model::{Discovery, Model, Reconnect};
use policy::balance::{Balancer, Connections, Zones};
use policy::config::{BalancerConfig, ConnectionConfig, ExtendedOutlier, PriorityLevels};
use policy::custom::balancer::{BalancerDriver, CustomBalancerConfig};
use policy::{Outcome, OutlierDetector, Usable};
use shards::Shards;
use slow_start::SlowStart;
use std::sync::Arc;

/// One caller instance towards one service.
#[derive(Debug)]
#[repr(C, align(64))] // in this order: each call needs what comes first
pub(crate) struct Peers {
    /// Whether some instances cannot be picked: there are connections or a detector, or the caller does not
    /// know all instances.
    is_filtered: bool,
    /// Whether anything here needs to know that an attempt ends.
    pub(crate) tracks_attempts: bool,
    /// Whether the connections or the detector need to know how attempts end.
    pub(crate) tracks_outcomes: bool,
    /// Whether attempts need a free slot at an instance: see `caller/from_zero.rs`.
    pub(crate) needs_slots: bool,
    /// The number of instances; a single one needs no balancing.
    pub(crate) instances: u32,
    /// The last known leader, if the service is replicated.
    pub(crate) leader: u32,
    pub(crate) service: u32,
    /// If the balancer hashes: the number of keys over which requests without a key are spread.
    hash_keys: Option<u64>,
    pub(crate) balancer: Balancer,
    /// If requests follow connections: these pick the instances, with a balancer of their own.
    connections: Option<Box<Connections>>,
    /// Whether the balancer is likely to pick the same instance if it is asked again at once.
    repeats: bool,
    /// Whether connections stay open although discovery no longer lists their instance.
    keeps_connections: bool,
    /// Whether they are closed when their instance refuses a write.
    closes_on_read_only: bool,
    closes_on_timeout: bool,
    /// Excludes failing instances.
    pub(crate) detector: Option<Box<OutlierDetector>>,
    /// The instances that it knows of and that are in the rotation, ascending, by their numbers in the
    /// service; `None`: all.
    candidates: Option<Vec<u32>>,
    /// Those that it knows of, and those in the rotation, of which `candidates` is the intersection.
    discovered: Option<Vec<u32>>,
    serving: Option<Vec<u32>>,
    /// The number of excluded instances, as last reported.
    ejected: u32,
    /// The calling instance; none for a workload's clients.
    pub(crate) caller: InstanceId,
    /// Sends fewer requests to new instances.
    slow_start: Option<Box<SlowStart>>,
    /// Passes over instances that have enough of its requests.
    max_per_instance: Option<Box<MaxPerInstance>>,
    /// Keeps each tenant at its own instances.
    shards: Option<Box<Shards>>,
    /// For each call between two attempts at the same instance: that instance.
    waiting: Vec<u32>,
    /// Differs between callers.
    pub(crate) salt: u64,
    /// Picks in place of `balancer`.
    custom: Option<Box<BalancerDriver>>,
}

/// How the callers of a service choose among its instances.
#[derive(Debug)]
pub(crate) struct BalancingConfig {
    balancer: BalancerConfig,
    connections: Option<ConnectionConfig>,
    reconnect: Reconnect,
    closes_on_timeout: bool,
    has_dns: bool,
    needs_slots: bool,
    priority: Option<PriorityLevels>,
    primaries: Option<u32>,
    hash_keys: Option<u64>,
    ejection: Option<ExtendedOutlier>,
    slow_start: Option<Duration>,
    max_per_instance: Option<u32>,
    shards: Option<Shards>,
    custom: Option<CustomBalancerConfig>,
    /// The names of the zones.
    zones: Arc<[Arc<str>]>,
}

impl BalancingConfig {
    /// By service.
    pub(crate) fn of(model: &Model, seed: u64, replication: u32) -> Vec<Self> {
        let zones: Arc<[_]> = model
            .zones
            .iter()
            .map(|it| it.name.as_str().into())
            .collect();
        let services = model.services.iter().enumerate().map(|(id, service)| Self {
            custom: model.custom_balancer(id).cloned(),
            zones: Arc::clone(&zones),
            balancer: with_every_key(&service.balancer),
            connections: service.connections,
            reconnect: service.reconnect,
            closes_on_timeout: model.service_options(id).closes_on_timeout,
            has_dns: matches!(service.discovery, Discovery::Dns { .. }),
            needs_slots: service.request_slots().is_some(),
            priority: service.priority,
            primaries: model.service_options(id).primaries,
            hash_keys: hashed(&service.balancer),
            slow_start: service.slow_start,
            max_per_instance: (service.max_per_instance)
                .or(model.custom_balancer(id).map(|_| u32::MAX)),
            shards: service.shard_size.map(|size| Shards {
                size,
                key: stream_key(seed, replication, &service.name, "shards"),
            }),
            // The only instance is never ejected.
            ejection: (service.outlier_ejection).filter(|_| service.max_instances() > 1),
        });
        services.collect()
    }
}

/// Whether a retry would not find another instance by asking the balancer again.
fn repeats(balancer: &BalancerConfig) -> bool {
    match balancer {
        // An instance that fails at once wins every comparison. Draws with replacement can leave it out.
        BalancerConfig::LeastRequests {
            choices,
            with_replacement,
        } => choices.is_none() || !with_replacement,
        BalancerConfig::PeakEwma { .. } => true,
        // A spare with less than 1 % of the weight.
        BalancerConfig::Weighted { weights } => {
            let sum: u64 = weights.iter().copied().map(u64::from).sum();
            (weights.iter()).any(|weight| *weight > 0 && u64::from(*weight) * 100 < sum)
        }
        BalancerConfig::ZoneAware { within, .. } => repeats(within),
        BalancerConfig::Random
        | BalancerConfig::RoundRobin
        | BalancerConfig::ConsistentHash { .. }
        | BalancerConfig::Maglev { .. } => false,
    }
}

impl Peers {
    /// Not yet configured by the service's [`BalancingConfig`]: see [`Self::reset`].
    pub(crate) fn new(service: u32, instances: u32, caller: InstanceId) -> Self {
        Self {
            balancer: Balancer::new(&BalancerConfig::Random, instances, 0),
            connections: None,
            keeps_connections: false,
            closes_on_read_only: false,
            closes_on_timeout: false,
            detector: None,
            tracks_attempts: false,
            tracks_outcomes: false,
            needs_slots: false,
            candidates: None,
            discovered: None,
            serving: None,
            is_filtered: false,
            ejected: 0,
            hash_keys: None,
            instances,
            service,
            caller,
            slow_start: None,
            repeats: false,
            max_per_instance: None,
            shards: None,
            waiting: Vec::new(),
            salt: 0,
            custom: None,
            leader: NONE,
        }
    }

    /// Resets them to their initial state; returns how many instances were excluded before.
    pub(crate) fn reset(&mut self, choice: &BalancingConfig, all_instances: &[Instance]) -> u32 {
        self.leader = NONE;
        self.waiting.clear();
        self.hash_keys = choice.hash_keys;
        let (config, instances, salt) = (&choice.balancer, self.instances, self.salt);
        self.balancer = match (&choice.priority, config) {
            (Some(priority), _) => self.by_zone(all_instances, &|zones| {
                // Primaries count as the caller's own zone, and their backups as another.
                let levels =
                    |first| Vec::from_iter((0..instances).map(|at| u16::from(at >= first)));
                let levels = choice.primaries.map(levels);
                let zones = Zones {
                    own: choice.primaries.map(|_| 0).or(zones.own),
                    instances: levels.as_deref().unwrap_or(zones.instances),
                    callers: zones.callers,
                };
                Balancer::with_priority(priority, config, instances, salt, &zones)
            }),
            (None, BalancerConfig::ZoneAware { .. }) => self.by_zone(all_instances, &|zones| {
                Balancer::with_zones(config, instances, salt, zones)
            }),
            _ => Balancer::new(config, instances, salt),
        };
        // Each priority level has its own panic mode, so the detector needs none.
        let has_levels =
            choice.priority.is_some() && matches!(self.balancer, Balancer::ZoneAware(_));
        self.detector = choice.ejection.map(|mut config| {
            if has_levels {
                config.options.panic_threshold = 0.0;
            }
            Box::new(OutlierDetector::extended(&config, instances))
        });
        self.connections = choice.connections.as_ref().map(|config| {
            // Requests on a connection do not count for the balancer that chose its instance.
            let idle = Balancer::new(&BalancerConfig::Random, self.instances, 0);
            let balancer = std::mem::replace(&mut self.balancer, idle);
            let connections = Connections::new(config, balancer);
            Box::new(match choice.reconnect.jitter {
                Some(jitter) => connections.with_jitter(jitter),
                None => connections,
            })
        });
        self.keeps_connections = choice.has_dns;
        self.closes_on_read_only = choice.reconnect.on_read_only;
        self.closes_on_timeout = choice.closes_on_timeout;
        self.custom = choice.custom.as_ref().map(|config| {
            let driver = BalancerDriver::new(config, instances);
            Box::new(driver.expect("the balancer has accepted these settings before"))
        });
        self.locate(choice, all_instances);
        self.repeats = repeats(&choice.balancer) || self.custom.is_some();
        let max = choice.max_per_instance;
        self.max_per_instance = max.map(|max| Box::new(MaxPerInstance::new(max, instances)));
        self.tracks_outcomes = self.detector.is_some()
            || self.connections.is_some()
            || self.max_per_instance.is_some();
        let first = all_instances.partition_point(|instance| instance.service < self.service);
        let has_leader = all_instances
            .get(first)
            .is_some_and(|first| first.replica != ReplicaId::NONE);
        self.tracks_attempts = self.tracks_outcomes || self.balancer.watches() || has_leader;
        self.needs_slots = choice.needs_slots;
        self.tracks_attempts |= self.needs_slots;
        self.slow_start = choice
            .slow_start
            .map(|window| Box::new(SlowStart::new(window, &choice.balancer, self.instances)));
        self.shards = choice.shards.map(Box::new);
        self.update_is_filtered();
        self.set_members();
        std::mem::take(&mut self.ejected)
    }

    /// The caller knows only these instances from now on, by their numbers in the service, ascending; `None`:
    /// all.
    pub(crate) fn set_discovered(&mut self, now: Instant, known: Option<Vec<u32>>) {
        self.discovered = known;
        self.update_candidates(now);
    }

    /// From now on these instances are in the rotation; `None`: all.
    pub(crate) fn set_rotation(&mut self, now: Instant, serving: Option<Vec<u32>>) {
        self.serving = serving;
        self.set_members();
        self.update_candidates(now);
    }

    pub(crate) fn is_in_rotation(&self, local: u32) -> bool {
        self.serving.as_ref().is_none_or(|it| it.contains(&local))
    }

    fn set_members(&mut self) {
        let members = self.serving.as_deref().map_or(Usable::All, Usable::Some);
        match &mut self.connections {
            Some(connections) => connections.set_members(members),
            None => self.balancer.set_members(members),
        }
    }

    fn update_candidates(&mut self, now: Instant) {
        let known = match (&self.discovered, &self.serving) {
            (Some(discovered), Some(serving)) => {
                let both = discovered.iter().filter(|local| serving.contains(local));
                Some(both.copied().collect())
            }
            (one, other) => one.as_ref().or(other.as_ref()).cloned(),
        };
        if known
            .as_ref()
            .is_some_and(|known| !known.contains(&self.leader))
        {
            self.leader = NONE;
        }
        if let Some(slow_start) = &mut self.slow_start {
            slow_start.learn(now, self.candidates.as_deref(), known.as_deref());
        }
        self.candidates = known;
        self.update_is_filtered();
    }

    fn update_is_filtered(&mut self) {
        self.is_filtered = self.tracks_outcomes
            || self.candidates.is_some()
            || self.slow_start.is_some()
            || self.shards.is_some();
    }

    /// Whether the caller knows an instance, and it is in the rotation.
    pub(crate) fn is_candidate(&self, instance: u32) -> bool {
        (self.candidates.as_ref()).is_none_or(|known| known.binary_search(&instance).is_ok())
    }

    /// The calling instance; none for a workload's clients.
    pub(crate) fn caller(&self) -> InstanceId {
        self.caller
    }

    /// A balancer that knows the zones.
    fn by_zone(
        &self,
        all_instances: &[Instance],
        make: &dyn Fn(&Zones<'_>) -> Balancer,
    ) -> Balancer {
        // Instances are in the order of their services.
        let zones_of = |service: u32| {
            let first = all_instances.partition_point(|i| i.service < service);
            let own_instances = all_instances[first..].iter();
            let own_instances = own_instances.take_while(move |i| i.service == service);
            own_instances.map(|instance| zone(instance.location))
        };
        // Instances outside all zones count as one more zone.
        let instances = zones_of(self.service).map(|zone| zone.unwrap_or(u16::MAX));
        let instances: Vec<u16> = instances.collect();
        let mut callers = Vec::new();
        let mut own = None;
        if self.caller != InstanceId::NONE {
            let caller = &all_instances[self.caller.index()];
            own = zone(caller.location);
            for zone in zones_of(caller.service).flatten() {
                let zone = usize::from(zone);
                callers.resize(callers.len().max(zone + 1), 0);
                callers[zone] += 1;
            }
        }
        make(&Zones {
            own,
            instances: &instances,
            callers: &callers,
        })
    }

    /// An attempt sets out to an instance.
    #[inline]
    pub(crate) fn sent(&mut self, now: Instant, instance: u32) {
        self.balancer.sent(now, instance);
        if self.tracks_outcomes {
            if let Some(max_per_instance) = &mut self.max_per_instance {
                max_per_instance.sent(instance);
                if let Some(custom) = &mut self.custom {
                    custom.sent(instance);
                }
            }
            if let Some(detector) = &mut self.detector {
                detector.sent(now, instance);
            }
        }
    }

    /// A call begins or ends a wait for its next attempt at an instance, and counts as a request there meanwhile.
    #[cold]
    pub(crate) fn count_waiting(&mut self, now: Instant, instance: u32, begins: bool) {
        let counts = matches!(self.balancer, Balancer::LeastRequests(_));
        if begins && instance < self.instances {
            self.waiting.push(instance);
            if counts {
                self.balancer.sent(now, instance);
            }
            if let Some(max_per_instance) = &mut self.max_per_instance {
                max_per_instance.sent(instance);
            }
        } else if let Some(at) = self.waiting.iter().position(|known| *known == instance) {
            self.waiting.swap_remove(at);
            if counts {
                (self.balancer).ended(now, instance, Duration::ZERO, Outcome::Unavailable);
            }
            if let Some(max_per_instance) = &mut self.max_per_instance {
                max_per_instance.ended(instance);
            }
        }
    }

    /// An answer that only a leader gives has come from `answered`, after `asked` was asked, or has not come.
    /// An instance that does not answer is no longer considered the leader.
    pub(crate) fn update_leader(&mut self, asked: u32, answered: u32, outcome: Outcome) {
        match outcome {
            Outcome::Unavailable | Outcome::Timeout if self.leader == asked => self.leader = NONE,
            Outcome::Unavailable | Outcome::Timeout => {}
            _ => self.leader = answered,
        }
    }

    /// An instance has closed its connections, and this caller learns of it.
    fn disconnect(&mut self, now: Instant, instance: u32) {
        if let Some(connections) = &mut self.connections {
            connections.close(now, instance);
        }
    }

    /// An instance has refused a write, as it is read-only.
    pub(crate) fn write_refused(&mut self, now: Instant, instance: u32) {
        if self.closes_on_read_only {
            self.disconnect(now, instance);
        }
    }

    /// An attempt has ended for its caller. If that counts for or against the instance (`is_conclusive`), the
    /// connections and the outlier detector learn how.
    #[inline(never)]
    pub(crate) fn ended(
        &mut self,
        reporter: &mut Reporter,
        instance: u32,
        outcome: Outcome,
        is_conclusive: bool,
    ) {
        if !is_conclusive {
            return;
        }
        if outcome == Outcome::Unavailable || outcome == Outcome::Timeout && self.closes_on_timeout
        {
            self.disconnect(reporter.now, instance);
        }
        let Some(detector) = &mut self.detector else {
            return;
        };
        detector.record(reporter.now, instance, outcome);
        let before = std::mem::replace(&mut self.ejected, detector.ejected());
        if before != self.ejected {
            reporter.ejected(self.service as usize, before, self.ejected);
        }
    }
}

impl Core {
    /// Whether all callers of a service consider these instances of it alive, as far as callers and instances
    /// are up.
    pub(crate) fn are_known(&self, service: u32, instances: &[InstanceId]) -> bool {
        let listed = instances.iter().filter(|&&id| !self.is_read_only(id));
        let up = listed.map(|&id| &self.instances[id]);
        let up: Vec<u32> = up.filter(|i| i.has_started()).map(|i| i.local).collect();
        self.running_callers(service).all(|peers| {
            let discovered = peers.discovered.as_ref();
            discovered.is_none_or(|known| up.iter().all(|local| known.contains(local)))
        })
    }

    /// The callers of a service that are up.
    pub(crate) fn running_callers(&self, service: u32) -> impl Iterator<Item = &Peers> {
        self.peers.iter().filter(move |peers| {
            peers.service == service
                && (peers.caller == InstanceId::NONE || self.instances[peers.caller].is_up())
        })
    }

    /// An instance closes its connections; callers open new ones when they need them.
    pub(crate) fn disconnect(&mut self, id: InstanceId) {
        let instance = &self.instances[id];
        let (service, local) = (instance.service, instance.local);
        let callers = self.peers.iter_mut();
        for peers in callers.filter(|peers| peers.service == service) {
            peers.disconnect(self.now, local);
        }
    }

    /// All callers of a service can choose among these instances, by their numbers in it; `None`: all.
    pub(crate) fn set_rotation(&mut self, service: u32, serving: Option<&Vec<u32>>) {
        let callers = self.peers.iter_mut();
        for peers in callers.filter(|peers| peers.service == service) {
            peers.set_rotation(self.now, serving.cloned());
        }
        self.send_awaiting(service);
    }
}

/// `None` outside of all zones.
fn zone(location: Location) -> Option<u16> {
    match location {
        Location::Client(_) => unreachable!("an instance is no client"),
        Location::Instance { zone: NONE, .. } => None,
        Location::Instance { zone, .. } => Some(zone as u16),
    }
}

/// The number of keys over which a balancer that hashes spreads the requests without a key.
fn hashed(config: &BalancerConfig) -> Option<u64> {
    match config {
        BalancerConfig::ConsistentHash { keys } | BalancerConfig::Maglev { keys, .. } => {
            Some((*keys).max(1))
        }
        BalancerConfig::ZoneAware { within, .. } => hashed(within),
        _ => None,
    }
}

/// The same balancer for any number of keys, as it gets the keys of requests unchanged.
fn with_every_key(config: &BalancerConfig) -> BalancerConfig {
    let mut config = config.clone();
    let mut inner = &mut config;
    while let BalancerConfig::ZoneAware { within, .. } = inner {
        inner = within;
    }
    if let BalancerConfig::ConsistentHash { keys } | BalancerConfig::Maglev { keys, .. } = inner {
        *keys = u64::MAX;
    }
    config
}
