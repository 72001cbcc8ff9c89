//! Takes from a model what explanations need to know of it.

use super::event_label;
use super::profile::needs_profile;
use crate::combine::Combined;
use itertools::Itertools;
use model::{
    CallSite, Caller, Discovery, Model, Scheduling, Service, Sharing, Step, call_sites, timeline,
};
use policy::Outcome;
use policy::config::{BalancerConfig, LayerConfig, Role};
use record::{CallSettings, Feature, QueueSettings, ServiceSettings, Settings};
use std::collections::BTreeMap;

impl Combined<'_> {
    pub(super) fn settings(&self) -> Settings {
        let model = self.parts.model;
        let mut windows = self.pooled.windows.edges.iter().flatten();
        let has_failures = !self.pooled.causes.chains.is_empty()
            || windows.any(|row| {
                Outcome::FAILURES
                    .iter()
                    .any(|it| row.ended[*it as usize] > 0)
            });
        let services = model.services.iter().enumerate();
        let services = services.map(|(s, it)| (it.name.clone(), service(model, s)));
        let queues = model.queues.iter().map(|queue| {
            let consumers = queue.consumers.iter();
            let mut consumers = consumers.map(|it| &model.services[it.service]);
            let settings = QueueSettings {
                consumers: consumers.clone().map(|it| it.name.clone()).collect(),
                partitions: (queue.sharing != Sharing::Competing).then_some(queue.partitions),
                is_prefetch_low: consumers.any(|it| queue.prefetch < it.max_computing()),
                is_fair: queue.is_fair,
                has_weight: queue.weight.is_some(),
            };
            (queue.name.clone(), settings)
        });
        Settings {
            events: events(model),
            // They are most of it in a large model.
            calls: if has_failures || !model.queues.is_empty() || needs_profile(model) {
                calls(model)
            } else {
                BTreeMap::new()
            },
            services: services.collect(),
            queues: queues.collect(),
        }
    }
}

/// See [`Settings::key_of`].
fn events(model: &Model) -> BTreeMap<String, String> {
    let mut events = BTreeMap::new();
    for event in timeline(model) {
        let label = event_label(model, event.id);
        let later = event.start.filter(|_| events.contains_key(&label));
        let later = later.map(|start| Settings::timed(&label, start.as_secs_f64()));
        events.entry(later.unwrap_or(label)).or_insert(event.path);
    }
    events
}

/// By `caller->service.endpoint`.
pub fn calls(model: &Model) -> BTreeMap<String, CallSettings> {
    let mut calls: BTreeMap<String, CallSettings> = BTreeMap::new();
    let mut sites = call_sites(model);
    sites.retain(|site| site.kind.queue().is_none());
    for site in sites {
        let (caller, target) = (site.caller.name(model), model.target_name(site.target));
        let known = calls.entry(format!("{caller}->{target}"));
        let settings = known.or_insert_with(|| call(model, &site));
        settings.is_at_startup |= matches!(site.caller, Caller::Startup(_));
    }
    calls
}

fn call(model: &Model, site: &CallSite) -> CallSettings {
    let policy = site.policy_in(model);
    let layers = policy.iter().flat_map(|policy| &policy.config.layers);
    CallSettings {
        key: match site.caller {
            Caller::Workload(_) => format!("{}.policy", site.path),
            handler => handler.path(model),
        },
        policy: policy.map(|policy| policy.name.clone()),
        layers: layers
            .flat_map(|layer| [Some(layer_name(layer).to_owned()), implementation(layer)])
            .flatten()
            .collect(),
        is_at_startup: false,
        retries_same_instance: policy.is_some_and(|policy| {
            retries_same_instance(&policy.config.layers, &model.services[site.target.service])
        }),
    }
}

fn retries_same_instance(layers: &[LayerConfig], callee: &Service) -> bool {
    let mut retries = layers
        .iter()
        .filter_map(|layer| match layer {
            LayerConfig::Retry(retry) if retry.attempts > 1 => Some(retry),
            _ => None,
        })
        .peekable();
    callee.max_replicas() > 1
        && retries.peek().is_some()
        && retries.all(|retry| retry.same_instance || retry.repicks == 0 && hashes_keys(callee))
}

/// See [`ServiceSettings::failing_fast`].
fn failing_fast(model: &Model, service: usize) -> Option<u32> {
    let counts = model.faults.iter().filter_map(|fault| match fault.kind {
        model::FaultKind::Errors {
            place,
            is_before_work: true,
            ..
        } => {
            let hit = model.instances_at(place).into_iter();
            Some(hit.filter(|(own, ..)| *own == service).count() as u32)
        }
        _ => None,
    });
    counts.filter(|count| *count > 0).max()
}

fn hashes_keys(service: &Service) -> bool {
    matches!(
        service.balancing.balancer,
        BalancerConfig::Maglev { .. } | BalancerConfig::ConsistentHash { .. }
    )
}

/// Whether the steps of a service depend on a variable that they increase.
fn counts(model: &Model, service: usize) -> bool {
    model.has_step(service, |step| {
        let read = match step {
            Step::If { condition, .. } => condition.variable,
            Step::Per { variable, .. } => *variable,
            _ => return false,
        };
        model.has_step(
            service,
            |other| matches!(other, Step::Increase(variable, _) if *variable == read),
        )
    })
}

fn implementation(layer: &LayerConfig) -> Option<String> {
    match layer {
        LayerConfig::Custom(custom) if custom.role == Role::Other => {
            Some([CallSettings::IMPLEMENTATION, custom.maker.name()].concat())
        }
        _ => None,
    }
}

fn layer_name(layer: &LayerConfig) -> &'static str {
    match layer {
        LayerConfig::Fallback(_) => "fallback",
        LayerConfig::Retry(_) => "retry",
        LayerConfig::Hedge(_) => "hedge",
        LayerConfig::CircuitBreaker(_) => "circuit_breaker",
        LayerConfig::RateLimit(_) => "rate_limit",
        LayerConfig::Bulkhead(_) => "bulkhead",
        LayerConfig::ConcurrencyLimit(_) => "concurrency_limit",
        LayerConfig::ClientThrottle(_) => "client_throttle",
        LayerConfig::Timeout(_) => "timeout",
        LayerConfig::Custom(custom) => match custom.role {
            Role::CircuitBreaker(_) => "circuit_breaker",
            Role::RateLimit(_) => "rate_limit",
            Role::Retry(_) => "retry",
            Role::Other => "custom",
        },
    }
}

fn service(model: &Model, s: usize) -> ServiceSettings {
    use Feature as F;
    let it = &model.services[s];
    let mut exclusive = model
        .queues
        .iter()
        .filter(|queue| queue.sharing != Sharing::Competing);
    let has_partitions = exclusive.any(|queue| queue.consumers.iter().any(|c| c.service == s));
    // The share of the expected renewals that is left after one crash.
    let left = |registry| {
        let phantoms =
            model::eureka(model, s).map_or(0, |_| model::phantom_clients(model, registry));
        1.0 - f64::from(1 + phantoms) / f64::from(it.instances.max(1) + phantoms)
    };
    let preserves = matches!(&it.discovery, Discovery::Lease(lease) if lease.self_preservation > left(lease.registry));
    let refuse = model.services[s].admission.refuse.as_ref();
    let is_rule = |own: &model::Refuse| {
        let is_alone = it.admission.layers.is_empty() || own.concurrency.is_none();
        is_alone && !own.workloads.is_empty() && own.queue_length.is_none()
    };
    let is_resized =
        (model.revisions.iter()).any(|new| new.service == s && new.settings.workers != it.workers);
    let picking = match &it.balancing.balancer {
        BalancerConfig::ZoneAware { within, .. } => within,
        other => other,
    };
    let features = [
        (
            F::VaryingWorkers,
            is_resized || model.services[s].server.worker_growth.is_some(),
        ),
        (F::Refuses, refuse.is_some_and(is_rule)),
        (F::Cores, it.server.scheduling != Scheduling::Fcfs),
        (
            F::SpareCores,
            matches!(it.server.scheduling, Scheduling::ProcessorSharing { cores } if cores > it.cores()),
        ),
        (F::Partitions, has_partitions),
        (F::Replication, it.has_leader()),
        (F::Standby, it.standby.is_some()),
        (F::Discovery, it.discovery != Discovery::Static),
        (F::Connections, it.balancing.connections.is_some()),
        (
            F::Weights,
            matches!(&it.balancing.balancer, BalancerConfig::Weighted { weights } if !weights.iter().all_equal()),
        ),
        (F::Hashing, hashes_keys(it)),
        (
            F::LeastRequests,
            matches!(picking, BalancerConfig::LeastRequests { .. }),
        ),
        (
            F::PeakEwma,
            matches!(picking, BalancerConfig::PeakEwma { .. }),
        ),
        (F::Counts, counts(model, s)),
        (F::Shards, it.balancing.shard_size.is_some()),
        (F::SelfPreservation, preserves),
    ];
    let used = features.into_iter().filter(|(_, is_used)| *is_used);
    ServiceSettings {
        instances: it.max_replicas(),
        failing_fast: failing_fast(model, s),
        features: used.map(|(feature, _)| feature).collect(),
        jobs: (it.periodic.iter())
            .map(|job| format!("{}.{}", it.name, it.endpoints[job.endpoint].name))
            .collect(),
    }
}
