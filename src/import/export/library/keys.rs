//! Where each library has the settings of a policy. The keys are those that its reader lets an export add.

use super::layers::Part;
use config::keys::{Rows, envoy, istio, resilience4j};

/// A library or proxy whose keys are known.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Library {
    Resilience4j,
    Envoy,
    Istio,
}

/// A map in a library's configuration. `{service}` stands for the service that is called.
pub(super) struct Place {
    /// How to find it.
    pub(super) title: &'static str,
    /// The keys that lead to it.
    pub(super) start: &'static [&'static str],
}

/// The keys that a place has for one part of a policy.
pub(super) type Section = (Part, Place, Rows<'static>);

impl Library {
    pub(super) const ALL: [Self; 3] = [Self::Resilience4j, Self::Envoy, Self::Istio];

    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Resilience4j => "Resilience4j",
            Self::Envoy => "Envoy",
            Self::Istio => "Istio",
        }
    }

    /// The name of its presets in a model.
    pub(super) fn preset(self) -> &'static str {
        match self {
            Self::Resilience4j => "resilience4j",
            Self::Envoy => "envoy",
            Self::Istio => "istio",
        }
    }

    pub(super) fn sections(self) -> &'static [Section] {
        match self {
            Self::Resilience4j => RESILIENCE4J,
            Self::Envoy => ENVOY,
            Self::Istio => ISTIO,
        }
    }
}

const fn module(start: &'static [&'static str]) -> Place {
    let title = "application.yml";
    Place { title, start }
}

const RETRY: Place = module(&["resilience4j.retry.instances.{service}"]);
const BREAKER: Place = module(&["resilience4j.circuitbreaker.instances.{service}"]);
const RATE_LIMITER: Place = module(&["resilience4j.ratelimiter.instances.{service}"]);
const TIME_LIMITER: Place = module(&["resilience4j.timelimiter.instances.{service}"]);
const BULKHEAD: Place = module(&["resilience4j.bulkhead.instances.{service}"]);
const THREAD_POOL: Place = module(&["resilience4j.thread-pool-bulkhead.instances.{service}"]);

const RESILIENCE4J: &[Section] = &[
    (Part::Retry, RETRY, resilience4j::RETRY),
    (Part::Retry, RETRY, resilience4j::RETRY_MODES),
    (Part::Breaker, BREAKER, resilience4j::CIRCUIT_BREAKER),
    (Part::Breaker, BREAKER, resilience4j::TIME_WINDOW),
    (Part::Breaker, BREAKER, resilience4j::BREAKER_MODES),
    (Part::RateLimit, RATE_LIMITER, resilience4j::RATE_LIMIT),
    (Part::AttemptTimeout, TIME_LIMITER, resilience4j::TIME_LIMIT),
    (Part::Bulkhead, BULKHEAD, resilience4j::BULKHEAD),
    (
        Part::QueueingBulkhead,
        THREAD_POOL,
        resilience4j::THREAD_POOL,
    ),
    (Part::QueueingBulkhead, THREAD_POOL, resilience4j::THREADS),
];

const ROUTE: Place = Place {
    title: "in each route to the cluster {service}",
    start: &["route"],
};
pub(super) const RETRY_POLICY: Place = Place {
    start: &["route", "retry_policy"],
    ..ROUTE
};
const THRESHOLDS: Place = Place {
    title: "in the cluster {service}",
    start: &["circuit_breakers", "thresholds[]"],
};

const ENVOY: &[Section] = &[
    (Part::Timeout, ROUTE, envoy::TIMEOUT),
    (Part::Retry, RETRY_POLICY, &envoy::RETRY),
    (Part::AttemptTimeout, RETRY_POLICY, &envoy::RETRY),
    (Part::Retry, THRESHOLDS, &envoy::LIMITS),
    (Part::Bulkhead, THRESHOLDS, &[envoy::MAX_REQUESTS]),
    (Part::QueueingBulkhead, THRESHOLDS, &envoy::LIMITS),
];

const HTTP_ROUTE: Place = Place {
    title: "in the VirtualService of {service}, in each route of spec.http",
    start: &[],
};
const POOL: Place = Place {
    title: "in the DestinationRule of {service}",
    start: &["spec", "trafficPolicy", "connectionPool"],
};

const ISTIO: &[Section] = &[
    (Part::Timeout, HTTP_ROUTE, &[istio::TIMEOUT]),
    (Part::Retry, HTTP_ROUTE, &[istio::ATTEMPTS, istio::BACKOFF]),
    (Part::AttemptTimeout, HTTP_ROUTE, &[istio::ATTEMPT_TIMEOUT]),
    (Part::Retry, POOL, &istio::POOL),
    (Part::Bulkhead, POOL, &[istio::MAX_REQUESTS]),
    (Part::QueueingBulkhead, POOL, &istio::POOL),
];
