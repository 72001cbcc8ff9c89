//! The scales of a model: its slowest job, its rarest arrivals and its timers. The lengths of runs follow from them.

use clock::Duration;
use measure::topology::{has_cache, steps};
use model::{
    CacheContent, Discovery, Model, Service, ServiceId, Sharing, Source, Step, Warmup,
    balancer_cache, timeline,
};
use policy::config::LayerConfig;

/// A run is measured for so many times its slowest job, so that most jobs which begin in it also end in it.
pub(super) const JOBS_PER_RUN: f64 = 3.0;
/// Longer timeouts than so many seconds count as none.
const MAX_TIMEOUT: f64 = 30.0;

/// The scales of a model under a steady load. All times are in seconds.
#[derive(Clone, Debug)]
pub struct Scales {
    /// The requests per second of all workloads, and of the rarest one.
    pub(super) rate: f64,
    pub(super) rarest_rate: f64,
    /// The [`slowest_job`].
    pub(super) job: f64,
    /// The highest limit of a latency or a delay, and the highest availability, that an SLO asks for.
    pub(super) limit: f64,
    pub(super) availability: f64,
    pub(super) timeout: f64,
    /// The longest time after which a liveness probe restarts an instance.
    pub(super) liveness: f64,
    /// The time in which caches fill, groups elect their leaders, and autoscalers find their numbers.
    pub(super) warming: f64,
    /// See [`filling`].
    pub(super) filling: Option<f64>,
    /// The length of the model's own run.
    pub(super) duration: f64,
    services: Vec<Timers>,
}

/// The seconds that a system takes to get over a fault of a service.
#[derive(Clone, Copy, Debug, Default)]
pub struct Timers {
    /// Until callers and queues have reacted to an instance that refuses connections, and to a silent one.
    pub reaction: f64,
    pub(super) silence: f64,
    pub(super) scaling: f64,
    pub(super) startup: f64,
    pub(super) reconnecting: f64,
}

impl Scales {
    /// `rates` has the requests per second of each workload.
    pub fn of(model: &Model, rates: &[f64]) -> Self {
        let rate = rates.iter().sum::<f64>().max(1e-9);
        let targets = (0..rates.len()).filter_map(|id| model.slo.of_workload(id).availability);
        let warming = lead_in(model, has_cache(model));
        Self {
            rate,
            rarest_rate: rates.iter().copied().fold(rate, f64::min),
            job: slowest_job(model),
            limit: highest_limit(model),
            availability: targets.fold(0.0, f64::max),
            timeout: timeout(model),
            liveness: model
                .services
                .iter()
                .filter_map(|service| service.lifecycle.liveness)
                .map(|probe| probe.interval.as_secs_f64() * f64::from(probe.failures + 1))
                .fold(0.0, f64::max),
            warming: model.services.iter().map(scaling).fold(warming, f64::max),
            filling: filling(model),
            duration: model.run.duration.as_secs_f64(),
            services: (0..model.services.len())
                .map(|id| Timers::of(model, id))
                .collect(),
        }
    }

    /// The scales of runs that start with the instances which autoscalers want. SLOs count up to `max_limit` seconds.
    pub fn brisk(self, model: &Model, max_limit: f64) -> Self {
        let fills = model.services.iter().flat_map(steps).any(|step| {
            matches!(step, Step::Cache(cache) if !matches!(cache.content, CacheContent::HitRatio { warm_after: 0, .. }))
        });
        Self {
            warming: lead_in(model, fills),
            limit: self.limit.min(max_limit),
            ..self
        }
    }

    /// The longest timers, if a run `awaits` that a service is noticed, that it has scaled, and that it has started.
    pub fn timers(&self, awaits: impl Fn(ServiceId) -> [bool; 3]) -> Timers {
        let mut longest = Timers::default();
        for (id, own) in self.services.iter().enumerate() {
            let [noticed, scaled, started] = awaits(id).map(f64::from);
            longest.reaction = longest.reaction.max(noticed * own.reaction);
            longest.silence = longest.silence.max(noticed * own.silence);
            longest.scaling = longest.scaling.max(scaled * own.scaling);
            longest.startup = longest.startup.max(started * own.startup);
            longest.reconnecting = longest.reconnecting.max(started * own.reconnecting);
        }
        longest
    }
}

impl Timers {
    pub fn of(model: &Model, id: ServiceId) -> Self {
        let service = &model.services[id];
        let mut reaction = reaction(service) + balancer_cache(model, id).as_secs_f64();
        let serves = |queue: &model::MessageQueue| {
            queue.broker == Some(id) || queue.consumers.iter().any(|target| target.service == id)
        };
        if model.queues.iter().any(serves) {
            let polls = model.queues.iter().filter_map(|queue| queue.poll_every);
            reaction = polls
                .map(Duration::as_secs_f64)
                .fold(reaction.max(rebalance(model)), f64::max);
        }
        Self {
            reaction,
            silence: silence(service),
            scaling: scaling(service),
            startup: startup(service),
            reconnecting: reconnecting(service),
        }
    }
}

/// The mean seconds that the slowest endpoint takes by itself. What outlasts the model's own run, as a session may, is no
/// job that anyone waits for.
pub fn slowest_job(model: &Model) -> f64 {
    let endpoints = model.services.iter().flat_map(|service| &service.endpoints);
    let jobs = endpoints.map(|endpoint| self_time(&endpoint.steps));
    jobs.filter(|job| *job < model.run.duration.as_secs_f64())
        .fold(0.0, f64::max)
}

/// The mean seconds of some steps, without their calls and queueing delays.
fn self_time(steps: &[Step]) -> f64 {
    let time = |step: &Step| match step {
        Step::Compute(time, _) | Step::Wait(time, _) | Step::Pause(time) => time.mean_ns() / 1e9,
        Step::Hold { steps, .. } | Step::Try { steps, .. } => self_time(steps),
        Step::Repeat { times, steps } => f64::from(*times) * self_time(steps),
        Step::Choose(all, _) => {
            let weighted = all.iter().map(|(weight, steps)| weight * self_time(steps));
            weighted.sum::<f64>() / all.iter().map(|(weight, _)| weight).sum::<f64>()
        }
        // Only a run shows the values of variables, so an `if` takes its slower branch, and `per` counts once.
        other => other.inner().into_iter().map(self_time).fold(0.0, f64::max),
    };
    steps.iter().map(time).sum()
}

/// Seconds in which a model fills with requests, and its groups elect their leaders. `None` if it has state that
/// fills, drains or swings by the clock, so that a short run says little of a long one.
fn filling(model: &Model) -> Option<f64> {
    let is_quick = |it: &Service| {
        it.autoscale.is_none()
            && it.lifecycle.liveness.is_none()
            && it.server.memory.is_none()
            && it.balancing.outlier_ejection.is_none()
            && it.balancing.connections.is_none()
            && it.standby.is_none()
            && it.lifecycle.warm_up.is_none()
            && it.admission.layers.is_empty()
            && it.lifecycle.recycle.is_none()
            && it.server.connection_rules.is_none()
            && it.admission.refuse.is_none()
            && it.admission.custom.is_none()
            && it.periodic.is_empty()
    };
    let mut layers = model.policies.iter().flat_map(|it| &it.config.layers);
    let mut sources = model.workloads.iter().map(|it| &it.source);
    let is_quick = model.services.iter().all(is_quick)
        && !(0..model.services.len()).any(|at| model.has_step(at, may_change_later_requests))
        && model.queues.is_empty()
        && model.orders.is_none()
        && !has_cache(model)
        && !layers.any(|it| matches!(it, LayerConfig::RateLimit(_) | LayerConfig::Custom(_)))
        && !sources.any(|it| {
            matches!(
                it,
                Source::Batch { .. } | Source::Mmpp(_) | Source::Closed { .. }
            )
        });
    is_quick.then(|| elections(model).max(highest_limit(model)).max(1.0))
}

/// Whether a step can leave a state behind, or depends on one or on the clock, so that later requests fare differently.
fn may_change_later_requests(step: &Step) -> bool {
    step.is_special_hold()
        || step.is_bookkeeping()
        || matches!(
            step,
            Step::Call {
                instance: Some(_),
                ..
            } | Step::Pause(_)
                | Step::Try { .. }
                | Step::If { .. }
                | Step::Per { .. }
                | Step::Crash(_)
        )
}

/// Seconds in which all groups elect their leaders, even after a split vote.
fn elections(model: &Model) -> f64 {
    model.services.iter().map(election).fold(0.0, f64::max)
}

fn election(service: &Service) -> f64 {
    service
        .replication
        .as_ref()
        .map_or(0.0, |group| 4.0 * group.election_timeout.mean_ns() / 1e9)
}

/// Seconds until a service has a new primary.
pub fn failover(service: &Service) -> f64 {
    promotion(service).max(election(service))
}

/// Seconds in which caches fill and groups elect a leader: as many as the model gives them, unless fewer are known to do.
fn lead_in(model: &Model, has_cache: bool) -> f64 {
    if model.replicated().next().is_none() && !has_cache {
        return 0.0;
    }
    let mut faults = timeline(model)
        .into_iter()
        .filter(|event| !event.id.is_load());
    let first = faults.find_map(|event| event.start);
    let given = match (model.run.warmup, first) {
        (Warmup::Fixed(length), _) if !length.is_zero() => length.as_secs_f64(),
        (_, Some(first)) => first.as_secs_f64(),
        (_, None) => model.run.duration.as_secs_f64() / 10.0,
    };
    if has_cache {
        given
    } else {
        given.min(elections(model))
    }
}

/// Seconds after which callers know of an instance that refuses or fails.
fn reaction(service: &Service) -> f64 {
    let probes = match &service.discovery {
        Discovery::Kubernetes(endpoints) => endpoints.readiness,
        _ => None,
    };
    let probes = probes.map_or(0.0, |it| {
        it.interval.as_secs_f64() * f64::from(it.failures + 1)
    });
    let outliers = service.balancing.outlier_ejection.as_ref();
    let outliers = outliers.map_or(0.0, |it| 2.0 * it.interval.as_secs_f64());
    (promotion(service) + noticing(&service.discovery) + probes).max(outliers)
}

/// Seconds until a standby has taken over; the most, if they are a range.
pub fn promotion(service: &Service) -> f64 {
    match service.standby.as_ref().map(|standby| &standby.promotion) {
        Some(model::Distribution::Uniform { high, .. }) => high / 1e9,
        Some(time) => time.mean_ns() / 1e9,
        None => 0.0,
    }
}

/// Seconds after which no connection is left on an old primary.
fn reconnecting(service: &Service) -> f64 {
    let lifetime = service
        .standby
        .as_ref()
        .and(service.balancing.connections.as_ref());
    let lifetime = lifetime.and_then(|connections| connections.lifetime);
    lifetime.map_or(0.0, |time| reaction(service) + 1.5 * time.as_secs_f64())
}

/// Seconds after which callers know of a silent instance, if that takes longer.
fn silence(service: &Service) -> f64 {
    match &service.discovery {
        Discovery::Kubernetes(it) => it.node_timeout.as_secs_f64() + noticing(&service.discovery),
        _ => 0.0,
    }
}

/// The seconds of the longest timeout, up to a limit.
fn timeout(model: &Model) -> f64 {
    let layers = model.policies.iter().flat_map(|it| &it.config.layers);
    let times = layers.filter_map(|layer| Some(layer.constant_timeout()?.as_secs_f64()));
    times.fold(0.0, f64::max).min(MAX_TIMEOUT)
}

/// The seconds of the highest limit of a latency or a delay.
fn highest_limit(model: &Model) -> f64 {
    let latencies = (0..model.workloads.len()).flat_map(|at| model.slo.of_workload(at).latency);
    let delays = model.slo.queues.iter().flat_map(|it| it.1.clone());
    let highest = latencies
        .chain(delays)
        .chain(model.slo.completion.clone())
        .map(|(_, limit)| limit)
        .max();
    highest.map_or(0.0, Duration::as_secs_f64)
}

/// Seconds for two rounds of an autoscaler.
pub fn scaling(service: &Service) -> f64 {
    let scale = service.autoscale.as_ref();
    scale.map_or(0.0, |scale| {
        2.0 * (scale.interval.as_secs_f64() + startup(service))
    })
}

pub fn startup(service: &Service) -> f64 {
    service.lifecycle.startup.mean_ns() / 1e9
}

/// Seconds after which the partitions of a lost consumer or broker have moved.
pub(super) fn rebalance(model: &Model) -> f64 {
    let times = model.queues.iter().map(|queue| match queue.sharing {
        Sharing::Exclusive { rebalance, session } => {
            rebalance.saturating_add(session).as_secs_f64()
        }
        Sharing::Competing => 0.0,
    });
    let replicas = model.queues.iter().map(|queue| queue.replicas);
    let failovers = replicas
        .filter(|replicas| replicas.count > 1)
        .map(|replicas| replicas.session.as_secs_f64());
    times.chain(failovers).fold(0.0, f64::max)
}

/// Seconds after which all callers know of an instance that refuses connections.
fn noticing(discovery: &Discovery) -> f64 {
    let seconds = Duration::as_secs_f64;
    match discovery {
        Discovery::Static => 0.0,
        Discovery::Dns { ttl } => seconds(*ttl),
        Discovery::HealthCheck(check) => seconds(check.interval) * f64::from(check.unhealthy + 1),
        Discovery::Lease(lease) => {
            let delays = [lease.eviction, lease.response_cache, lease.refresh];
            2.0 * seconds(lease.expiry) + delays.map(seconds).iter().sum::<f64>()
        }
        // Enough rounds to suspect a member and to spread that, in a group of thousands.
        Discovery::Gossip(gossip) => {
            30.0 * seconds(gossip.probe_interval) + gossip.suspect_for.map_or(0.0, seconds)
        }
        Discovery::Kubernetes(endpoints) => 5.0 * endpoints.propagation.mean_ns() / 1e9,
    }
}
