//! What one caller instance knows of the instances of one service, and how it picks one of them.
//!
//! [`hosts`] says which instances are usable, and a balancer of `policy` picks among them. This file provides the
//! locations of the instances, and reports to both how attempts ended.

mod callers;
mod config;
mod custom;
mod hosts;
mod in_flight;
mod pick;
mod shards;
mod slow_start;

use crate::core::instance::Instance;
use crate::core::network::location::Location;
use crate::core::{Address, InstanceId, NONE, ReplicaId, SlotId};
use crate::observer::Reporter;
pub(crate) use callers::Caller;
use clock::{Duration, Instant};
pub(crate) use config::BalancingConfig;
use hosts::Hosts;
pub(crate) use hosts::{Connectivity, Subchannel};
use in_flight::InFlight;
use policy::balance::{Balancer, Connections, Zones};
use policy::config::BalancerConfig;
use policy::custom::balancer::BalancerDriver;
use policy::{Outcome, OutlierDetector, Usable};
use shards::KnownShards;
use slow_start::SlowStart;
use std::collections::BTreeMap;

/// The share of calls that go to canaries, and by instance whether it is one.
pub(crate) type Canaries = (f64, Vec<bool>);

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
    /// Whether the balancer has priority levels.
    has_levels: bool,
    /// Which instances are usable.
    pub(crate) hosts: Hosts,
    /// The number of excluded instances, as last reported.
    ejected: u32,
    /// The calling instance; none for a workload's clients.
    pub(crate) caller: SlotId,
    pub(crate) address: Address,
    /// By slot: the instance that the caller believes there, where that has been replaced.
    pub(crate) predecessors: BTreeMap<u32, InstanceId>,
    /// Sends fewer requests to new instances.
    slow_start: Option<Box<SlowStart>>,
    /// An instance with so many of its requests is passed over, as with `maxconn` of a server in HAProxy.
    in_flight: Option<Box<InFlight>>,
    canaries: Option<Box<Canaries>>,
    /// Keeps each tenant at its own instances.
    shards: Option<Box<KnownShards>>,
    /// For each call between two attempts at the same instance: that instance.
    waiting: Vec<u32>,
    /// For draws: see [`crate::core::DrawNumbers`].
    pub(crate) number: u64,
    /// Differs between callers.
    pub(crate) salt: u64,
    /// Picks in place of `balancer`.
    custom: Option<Box<BalancerDriver>>,
}

impl Peers {
    /// Not yet configured by the service's [`BalancingConfig`]: see [`Self::reset`].
    pub(crate) fn new(service: u32, instances: u32, address: Address) -> Self {
        Self {
            balancer: Balancer::new(&BalancerConfig::Random, instances, 0),
            connections: None,
            keeps_connections: false,
            closes_on_read_only: false,
            closes_on_timeout: false,
            has_levels: false,
            hosts: Hosts::new(instances),
            tracks_attempts: false,
            tracks_outcomes: false,
            needs_slots: false,
            is_filtered: false,
            ejected: 0,
            hash_keys: None,
            instances,
            service,
            caller: match address {
                Address::Instance(caller) => caller,
                _ => SlotId::NONE,
            },
            address,
            predecessors: BTreeMap::new(),
            number: 0,
            slow_start: None,
            repeats: false,
            in_flight: None,
            canaries: None,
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
        self.balancer.start_among(choice.initial_instances, salt);
        // Each priority level has its own panic mode, so the detector needs none.
        let has_levels =
            choice.priority.is_some() && matches!(self.balancer, Balancer::ZoneAware(_));
        let detector = choice.ejection.map(|mut config| {
            if has_levels {
                config.panic_threshold = 0.0;
            }
            OutlierDetector::new(&config, instances)
        });
        self.has_levels = has_levels;
        self.hosts
            .reset(choice.rules(has_levels), detector, choice.phase(salt));
        if let Some(weights) = &choice.weights {
            self.balancer.set_weights(weights);
        }
        if choice.is_envoy() {
            self.balancer.spread_in_total_panic();
        }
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
        self.repeats = config::repeats(&choice.balancer) || self.custom.is_some();
        self.in_flight =
            (choice.max_per_instance).map(|max| Box::new(InFlight::new(max, instances)));
        self.tracks_outcomes =
            self.hosts.tracks_outcomes() || self.connections.is_some() || self.counts_attempts();
        let first = all_instances.partition_point(|instance| instance.service < self.service);
        let has_leader = all_instances
            .get(first)
            .is_some_and(|first| first.replica != ReplicaId::NONE);
        self.tracks_attempts = self.tracks_outcomes || self.balancer.watches() || has_leader;
        self.needs_slots = choice.needs_slots;
        self.tracks_attempts |= self.needs_slots;
        self.slow_start = SlowStart::of(choice).map(Box::new);
        self.shards = choice.shards.map(|it| Box::new(KnownShards::new(it)));
        self.hosts_changed();
        std::mem::take(&mut self.ejected)
    }

    /// Discovery or the rotation has changed.
    fn hosts_changed(&mut self) {
        if self.leader != NONE && !self.hosts.is_candidate(self.leader) {
            self.leader = NONE;
        }
        if let Some(shards) = &mut self.shards {
            shards.forget();
        }
        if self.has_levels {
            let members = self.hosts.members();
            match &mut self.connections {
                Some(connections) => connections.set_members(Usable::Some(&members)),
                None => self.balancer.set_members(Usable::Some(&members)),
            }
        }
        self.is_filtered = self.tracks_outcomes
            || self.hosts.may_leave_out()
            || self.slow_start.is_some()
            || self.canaries.is_some()
            || self.shards.is_some();
    }

    /// A balancer that knows the zones.
    fn by_zone(
        &self,
        all_instances: &[Instance],
        make: &dyn Fn(&Zones<'_>) -> Balancer,
    ) -> Balancer {
        // Instances are in the order of their services.
        let slots_of = |service: u32| {
            let first = all_instances.partition_point(|i| i.service < service);
            let own_instances = all_instances[first..].iter();
            own_instances.take_while(move |i| i.service == service)
        };
        // Instances outside all zones count as one more zone.
        let instances = slots_of(self.service).map(|it| zone(it.location).unwrap_or(u16::MAX));
        let instances: Vec<u16> = instances.collect();
        let mut callers = Vec::new();
        let mut own = None;
        if self.caller != SlotId::NONE {
            let caller = &all_instances[self.caller.index()];
            own = zone(caller.location);
            let existing =
                slots_of(caller.service).filter(|it| !it.is_standby || it.id == caller.id);
            for zone in existing.filter_map(|it| zone(it.location)) {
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

    /// An attempt sets out to an instance. Returns whether a ping of gRPC has been waiting for that.
    #[inline]
    pub(crate) fn sent(&mut self, now: Instant, instance: u32) -> bool {
        self.balancer.sent(now, instance);
        if self.tracks_outcomes {
            if self.counts_attempts() {
                self.add_in_flight(instance, 1);
                if let Some(custom) = &mut self.custom {
                    custom.sent(instance);
                }
            }
            return self.hosts.sent(now, instance);
        }
        false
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
            self.add_in_flight(instance, 1);
        } else if let Some(at) = self.waiting.iter().position(|known| *known == instance) {
            self.waiting.swap_remove(at);
            if counts {
                (self.balancer).ended(now, instance, Duration::ZERO, Outcome::Unavailable);
            }
            self.add_in_flight(instance, -1);
        }
    }

    fn add_in_flight(&mut self, instance: u32, more: i32) {
        if let Some(in_flight) = &mut self.in_flight {
            in_flight.add(instance, more);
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
    pub(in crate::core) fn disconnect(&mut self, now: Instant, instance: u32) {
        if let Some(connections) = &mut self.connections {
            connections.close(now, instance);
        }
    }

    /// Another instance has taken a slot.
    pub(in crate::core) fn replace(&mut self, reporter: &mut Reporter, slot: u32) {
        self.disconnect(reporter.now, slot);
        self.hosts.replaced(reporter.now, slot);
        self.report_ejected(reporter);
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
        self.hosts.record(reporter.now, instance, outcome);
        self.report_ejected(reporter);
    }

    /// An instance has passed a health check.
    pub(crate) fn check_passed(&mut self, reporter: &mut Reporter, instance: u32) {
        if self.hosts.check_passed(reporter.now, instance) {
            self.report_ejected(reporter);
        }
    }

    fn report_ejected(&mut self, reporter: &mut Reporter) {
        let before = std::mem::replace(&mut self.ejected, self.hosts.ejected());
        if before != self.ejected {
            reporter.ejected(self.service as usize, before, self.ejected);
        }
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
