//! Custom load balancers: their interface, and what a caller knows of the instances.

use super::Settings;
use crate::outcome::Outcome;
use clock::{Duration, Instant};
use core::fmt;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

/// How one caller instance chooses among the instances of one service.
///
/// An implementation that uses another clock or generator than those in its arguments is not reproducible.
pub trait CustomBalancer: fmt::Debug + Send {
    /// Chooses the instance for an attempt. There is at least one candidate, and they are in the order of their
    /// numbers. `random` gives 64 uniform bits.
    ///
    /// A policy may turn the choice down, so that nothing is sent: use [`Instance::in_flight`] instead of counting picks.
    fn pick<'a>(
        &mut self,
        request: &Request<'_>,
        candidates: &[&'a Instance],
        random: &mut dyn FnMut() -> u64,
    ) -> &'a Instance;

    /// An attempt has ended, and no longer counts as in flight.
    fn record(&mut self, _instance: &Instance, _attempt: &Attempt) {}
}

/// A request that needs an instance.
#[derive(Debug)]
#[non_exhaustive]
pub struct Request<'a> {
    /// The time.
    pub now: Instant,
    /// Its key, such as a customer; `None` if its workload has no keys.
    pub key: Option<u64>,
    /// The caller's zone; `None` outside of all zones.
    pub zone: Option<&'a str>,
}

/// An instance, as one caller knows it. It cannot be built or cloned, so a balancer can only pick a candidate.
#[derive(Debug)]
#[non_exhaustive]
pub struct Instance {
    /// Its number in the service, from 0.
    pub number: u32,
    /// Its zone; `None` outside of all zones.
    pub zone: Option<Arc<str>>,
    /// The attempts that this caller has sent there, and still waits for.
    pub in_flight: u32,
    /// Its busy workers and the requests of all callers that wait for one, when it last was a candidate. A real caller cannot know
    /// this, so a study derives from it what the caller does know, such as an old report.
    pub load: u32,
}

/// An attempt that has ended.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Attempt {
    /// The time of its end.
    pub now: Instant,
    /// How long the caller has waited.
    pub latency: Duration,
    /// `None` if it was no longer needed, such as the loser of a hedge.
    pub outcome: Option<Outcome>,
    /// The requests of all callers that wait at the instance, as a server would report them; only with a `success`
    /// or `degraded` answer to a call.
    pub queued: Option<u32>,
}

impl Attempt {
    /// An attempt without a report from the instance.
    pub fn new(now: Instant, latency: Duration, outcome: Option<Outcome>) -> Self {
        Self {
            now,
            latency,
            outcome,
            queued: None,
        }
    }
}

/// Makes a balancer in its first state, or says why the settings are wrong, with their names in backquotes. It must
/// always accept settings that it has accepted once.
pub type MakeBalancer = fn(&CustomBalancerConfig) -> Result<Box<dyn CustomBalancer>, String>;

/// A [`MakeBalancer`] that may have state.
#[derive(Clone)]
pub(super) struct BalancerMaker(pub(super) Arc<MakeWithState>);

type MakeWithState = dyn Fn(&CustomBalancerConfig) -> Result<Box<dyn CustomBalancer>, String>
    + Send
    + Sync
    + RefUnwindSafe;

impl fmt::Debug for BalancerMaker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("BalancerMaker").finish_non_exhaustive()
    }
}

/// A custom balancer with its settings, from [`Registry::balancer`](super::Registry::balancer).
#[derive(Clone)]
pub struct CustomBalancerConfig {
    /// The name of the implementation.
    pub name: String,
    /// What the model has under `with`.
    pub settings: Settings,
    pub(super) make: BalancerMaker,
}

impl PartialEq for CustomBalancerConfig {
    fn eq(&self, other: &Self) -> bool {
        (&self.name, &self.settings) == (&other.name, &other.settings)
    }
}

/// Without the address of the function, as sweeps hash this text.
impl fmt::Debug for CustomBalancerConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple(&self.name).field(&self.settings).finish()
    }
}

/// Runs a custom balancer for one caller, and counts the attempts in flight. Instances are named by their numbers.
#[derive(Debug)]
pub struct BalancerDriver {
    balancer: Box<dyn CustomBalancer>,
    zone: Option<Arc<str>>,
    instances: Vec<Instance>,
}

impl BalancerDriver {
    /// For the instances `0..instances`, which are in no zone yet.
    ///
    /// # Errors
    /// The implementation refuses the settings.
    pub fn new(config: &CustomBalancerConfig, instances: u32) -> Result<Self, String> {
        let instance = |number| Instance {
            number,
            zone: None,
            in_flight: 0,
            load: 0,
        };
        Ok(Self {
            balancer: (config.make.0)(config)?,
            zone: None,
            instances: (0..instances).map(instance).collect(),
        })
    }

    /// Sets the zone of the caller, and that of each instance.
    pub fn locate(&mut self, own: Option<Arc<str>>, zones: impl Iterator<Item = Option<Arc<str>>>) {
        self.zone = own;
        for (instance, zone) in self.instances.iter_mut().zip(zones) {
            instance.zone = zone;
        }
    }

    /// One of the `usable` instances, which are ascending; `None` if there is none.
    pub fn pick(
        &mut self,
        now: Instant,
        usable: &[u32],
        key: Option<u64>,
        random: &mut dyn FnMut() -> u64,
    ) -> Option<u32> {
        let candidates = Vec::from_iter(usable.iter().map(|at| &self.instances[*at as usize]));
        let zone = self.zone.as_deref();
        let request = Request { now, key, zone };
        (!usable.is_empty()).then(|| self.balancer.pick(&request, &candidates, random).number)
    }

    /// An attempt was sent.
    pub fn sent(&mut self, instance: u32) {
        self.instances[instance as usize].in_flight += 1;
    }

    /// An attempt has ended.
    pub fn ended(&mut self, instance: u32, attempt: &Attempt) {
        let instance = &mut self.instances[instance as usize];
        // It may have been sent before the caller restarted.
        if let Some(left) = instance.in_flight.checked_sub(1) {
            instance.in_flight = left;
            self.balancer.record(instance, attempt);
        }
    }

    /// Sets the [`load`](Instance::load) of an instance.
    pub fn set_load(&mut self, instance: u32, load: u32) {
        self.instances[instance as usize].load = load;
    }
}
