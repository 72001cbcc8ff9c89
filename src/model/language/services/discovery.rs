//! `discovery`: how callers learn which instances are available.

use super::ServiceShape;
use super::lifecycle::{ProbeShape, probed_endpoint, resolve_probe};
use crate::language::names::Names;
use crate::language::quantity::{Count, PositiveDuration, Ratio};
use crate::language::reader::{NamedMap, OptionalKey, Reader, Spanned};
use crate::language::shape::{choice, record};
use crate::types::{Discovery, Distribution, Gossip, HealthCheck, Kubernetes, Lease, ServiceId};
use clock::Duration;

/// A kube-proxy applies changes once a second.
const DEFAULT_PROPAGATION: Distribution = Distribution::Uniform {
    low: 0.0,
    high: 1e9,
};

choice! {
    /// How callers learn which instances are available.
    "a discovery mode": DiscoveryShape {
        /// Callers know all instances; one that is down stays in the list.
        "static" => Static,
        /// Each caller instance probes each instance.
        "health_check" => HealthCheck(HealthCheckShape),
        /// Instances renew a lease at a registry, and callers fetch its list (Eureka).
        "lease" => Lease(LeaseShape),
        /// Instances and callers probe each other and spread what they find (SWIM, memberlist).
        "gossip" => Gossip(GossipShape),
        /// A control plane knows which instances are ready, and tells each caller.
        "kubernetes" => Kubernetes(KubernetesShape),
        /// Callers look up a name, and keep the response for a while; their open connections stay.
        "dns" => Dns(DnsShape),
    }
}

record! {
    /// Active health checks; the defaults are HAProxy's.
    HealthCheckShape {
        /// The time from the start of one probe to the start of the next; from its end if callers are Envoys.
        #[role(Threshold)]
        default interval: PositiveDuration = "2s",
        /// How long a response may take; `interval` when absent.
        #[role(Tuning)]
        optional timeout: PositiveDuration,
        /// The number of failures in a row after which an instance is not used.
        #[role(Tuning)]
        default unhealthy: Count<1, 1_000_000> = "3",
        /// The number of successes in a row after which it is used again.
        default healthy: Count<1, 1_000_000> = "2",
        /// With a smaller share of healthy instances, a caller uses all of them; 50 % when absent if callers are Envoys.
        #[role(Tuning)]
        optional panic_threshold: Ratio = "0%",
        /// The endpoint that a probe runs like a request; when absent, the instance responds at once.
        optional endpoint: String,
    }
}

record! {
    /// Leases at a registry; the defaults are Eureka's.
    LeaseShape {
        /// The service that is the registry; when absent a registry that never fails.
        optional registry: String,
        /// The time between two renewals of an instance.
        #[role(Threshold)]
        default heartbeat: PositiveDuration = "30s",
        /// The length of a lease. As in Eureka, a renewed lease lasts twice as long.
        #[role(Threshold)]
        default expiry: PositiveDuration = "90s",
        /// The time between two removals of expired leases.
        #[role(Threshold)]
        default eviction: PositiveDuration = "60s",
        /// How often a registry updates the list that callers get; `0s`: at once.
        #[role(Threshold)]
        default response_cache: Duration = "30s",
        /// The time between two fetches of a caller.
        #[role(Threshold)]
        default refresh: PositiveDuration = "30s",
        /// The share of expected renewals below which no lease expires; with 0 leases always expire.
        #[role(Tuning)]
        default self_preservation: Ratio = "85%",
    }
}

record! {
    /// Gossip; the defaults are memberlist's for a local network.
    GossipShape {
        /// The time between two probes; each goes to another member.
        #[role(Threshold)]
        default probe_interval: PositiveDuration = "1s",
        /// How long a direct response may take before others are asked to probe.
        #[role(Tuning)]
        default probe_timeout: PositiveDuration = "500ms",
        /// The number of others that are asked.
        default indirect_probes: Count<1, 1_000> = "3",
        /// How long a suspected member has to refute the suspicion before it is declared down; when absent 4 × max(1,
        /// log₁₀ members) probe intervals.
        #[role(Tuning)]
        optional suspect_for: PositiveDuration,
    }
}

record! {
    /// The endpoints of a Kubernetes service.
    KubernetesShape {
        /// How long it takes until one caller acts on a change; when absent up to a second.
        #[role(Cost)]
        optional propagation: Distribution,
        /// The readiness probe; when absent a running instance is always ready.
        optional readiness: ProbeShape,
        /// How long the machine of an instance may be unresponsive before callers leave the instance out.
        #[role(Threshold)]
        default node_timeout: PositiveDuration = "50s",
    }
}

record! {
    /// A name that stands for the instances that are up, or for the primary of a `standby`.
    DnsShape {
        /// How long a caller keeps a response.
        #[role(Threshold)]
        required ttl: Duration,
    }
}

/// How the callers of `service` learn which instances are available.
pub(super) fn resolve_discovery(
    shape: &DiscoveryShape,
    service: ServiceId,
    names: &Names,
    cx: &mut Reader<'_>,
) -> Discovery {
    match shape {
        DiscoveryShape::Static => Discovery::Static,
        DiscoveryShape::Dns(dns) => Discovery::Dns { ttl: *dns.ttl },
        DiscoveryShape::HealthCheck(check) => {
            Discovery::HealthCheck(health_check(check, service, names, cx))
        }
        DiscoveryShape::Lease(lease) => Discovery::Lease(resolve_lease(lease, names, cx)),
        DiscoveryShape::Gossip(gossip) => Discovery::Gossip(resolve_gossip(gossip, cx)),
        DiscoveryShape::Kubernetes(endpoints) => {
            let readiness = endpoints.readiness.as_ref();
            Discovery::Kubernetes(Kubernetes {
                propagation: match &endpoints.propagation {
                    Some(propagation) => propagation.value.clone(),
                    None => DEFAULT_PROPAGATION,
                },
                readiness: readiness.map(|probe| resolve_probe(probe, service, names, cx)),
                node_timeout: endpoints.node_timeout.0,
            })
        }
    }
}

fn health_check(
    shape: &HealthCheckShape,
    service: ServiceId,
    names: &Names,
    cx: &mut Reader<'_>,
) -> HealthCheck {
    let interval = shape.interval.0;
    let timeout = shape.timeout.as_ref();
    let is_envoy = cx.service.balancer.is_envoy();
    if let Some(timeout) = timeout.filter(|timeout| timeout.0 > interval && !is_envoy) {
        let message = format!("`timeout` is longer than `interval`, which is {interval}");
        cx.problem(timeout.span, message)
            .help("there is one probe at a time: shorten `timeout`, or make `interval` longer");
    }
    HealthCheck {
        interval,
        timeout: timeout.map_or(interval, |timeout| timeout.0),
        unhealthy: shape.unhealthy.0,
        healthy: shape.healthy.0,
        panic_threshold: (shape.panic_threshold.plain()).unwrap_or(if is_envoy {
            0.5
        } else {
            0.0
        }),
        endpoint: probed_endpoint(shape.endpoint.as_ref(), service, names, cx),
    }
}

fn resolve_lease(shape: &LeaseShape, names: &Names, cx: &mut Reader<'_>) -> Lease {
    if shape.expiry.0 <= shape.heartbeat.0 {
        let message =
            "`expiry` must be longer than `heartbeat`: a lease would end before its renewal";
        cx.problem(shape.expiry.span, message)
            .help("Eureka's defaults are `heartbeat: 30s, expiry: 90s`");
    }
    let registry = shape.registry.as_ref().and_then(|word| {
        let service = names.service(word, cx)?;
        if names.is_autoscaled(service) {
            let message = "a registry cannot be autoscaled: its clients must know its instances";
            cx.problem(word.span, message)
                .help("name a service without `autoscale`");
        }
        Some(service)
    });
    Lease {
        registry,
        heartbeat: shape.heartbeat.0,
        expiry: shape.expiry.0,
        eviction: shape.eviction.0,
        response_cache: shape.response_cache.value,
        refresh: shape.refresh.0,
        self_preservation: shape.self_preservation.0,
    }
}

fn resolve_gossip(shape: &GossipShape, cx: &mut Reader<'_>) -> Gossip {
    if shape.probe_timeout.0 >= shape.probe_interval.0 {
        let message = "`probe_timeout` must be shorter than `probe_interval`: indirect probes need the remaining time";
        cx.problem(shape.probe_timeout.span, message)
            .help("memberlist's defaults are `probe_interval: 1s, probe_timeout: 500ms`");
    }
    Gossip {
        probe_interval: shape.probe_interval.0,
        probe_timeout: shape.probe_timeout.0,
        indirect_probes: shape.indirect_probes.0,
        suspect_for: shape.suspect_for.map(|time| time.0),
    }
}

/// Reports services that use the same registry with different settings of it.
pub(super) fn check_shared_registries(
    services: &NamedMap<ServiceShape, 1>,
    names: &Names,
    cx: &mut Reader<'_>,
) {
    let mut first: Vec<(Option<ServiceId>, &Spanned<LeaseShape>)> = Vec::new();
    let shapes = services.0.iter().filter_map(|(_, shape)| shape.as_ref());
    for shape in shapes {
        let DiscoveryShape::Lease(lease) = &shape.discovery.value else {
            continue;
        };
        let registry = match &lease.registry {
            None => None,
            Some(name) => match names.find_service(name) {
                // It is reported elsewhere that there is no such service.
                None => continue,
                found => found,
            },
        };
        let Some((_, other)) = first.iter().find(|(known, _)| *known == registry) else {
            first.push((registry, lease));
            continue;
        };
        let (own, theirs) = (&lease.self_preservation, &other.self_preservation);
        let preservation = ("self_preservation", own.0 == theirs.0, own.span);
        let (own, theirs) = (&lease.response_cache, &other.response_cache);
        let cache = ("response_cache", own.value == theirs.value, own.span);
        let (own, theirs) = (&lease.eviction, &other.eviction);
        let eviction = ("eviction", own.0 == theirs.0, own.span);
        for (key, agrees, span) in [preservation, eviction, cache] {
            if !agrees {
                let message = format!("services that share a registry need the same `{key}`");
                cx.problem(span, message)
                    .help("use the same value for all of them, or separate registries")
                    .note(other.span, "the first service with this registry is here");
            }
        }
    }
}
