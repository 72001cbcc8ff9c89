//! What the settings of a Spring application say about Eureka, and the keys that `preset: eureka` has for them.

use super::{Origin, Sourced};

/// An application that is a client or a server of Eureka.
#[derive(Clone, PartialEq, Debug)]
pub struct Eureka {
    pub origin: Origin,
    pub registers: bool,
    pub fetches: bool,
    /// Whether its own settings or its name suggest that it is a server.
    pub seems_server: bool,
    /// The services that its `service-url` names.
    pub servers: Vec<String>,
    /// The values that it states, by their keys in the model.
    pub values: Vec<(&'static str, Sourced<String>)>,
}

impl Eureka {
    pub fn value(&self, key: &str) -> Option<&Sourced<String>> {
        let found = self.values.iter().find(|(own, _)| *own == key);
        found.map(|(_, value)| value)
    }
}

/// Whose files have a setting of a service's discovery.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Party {
    Instance,
    Caller,
    Server,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Unit {
    Seconds,
    Millis,
    /// With a unit, or else in milliseconds.
    Time,
    Fraction,
    Flag,
}

#[derive(Debug)]
pub struct Setting {
    /// Its key in the model, and its default as the model writes it.
    pub key: &'static str,
    pub default: &'static str,
    pub party: Party,
    pub property: &'static str,
    pub unit: Unit,
}

pub const RENEWAL: &str = "lease_renewal_interval";
pub const EXPIRATION: &str = "lease_expiration_duration";
const BALANCER_CACHE: &str = "loadbalancer_cache_ttl";
const RESPONSE_CACHE: &str = "response_cache_update_interval";

/// Those of Spring Cloud 2025.0.
#[rustfmt::skip]
pub const SETTINGS: [Setting; 9] = {
    use {Party::*, Unit::*};
    const fn setting(key: &'static str, default: &'static str, party: Party, property: &'static str, unit: Unit) -> Setting {
        Setting { key, default, party, property, unit }
    }
    [
        setting(RENEWAL, "30s", Instance, "eureka.instance.lease-renewal-interval-in-seconds", Seconds),
        setting(EXPIRATION, "90s", Instance, "eureka.instance.lease-expiration-duration-in-seconds", Seconds),
        setting("registry_fetch_interval", "30s", Caller, "eureka.client.registry-fetch-interval-seconds", Seconds),
        setting(BALANCER_CACHE, "35s", Caller, "spring.cloud.loadbalancer.cache.ttl", Time),
        setting("eviction_interval", "60s", Server, "eureka.server.eviction-interval-timer-in-ms", Millis),
        setting(RESPONSE_CACHE, "30s", Server, "eureka.server.response-cache-update-interval-ms", Millis),
        setting("enable_self_preservation", "true", Server, "eureka.server.enable-self-preservation", Flag),
        setting("renewal_percent_threshold", "85%", Server, "eureka.server.renewal-percent-threshold", Fraction),
        setting("expected_client_renewal_interval", "30s", Server, "eureka.server.expected-client-renewal-interval-seconds", Seconds),
    ]
};

impl Setting {
    /// Its path within a service of the model.
    pub fn path(&self) -> String {
        format!("discovery.{}", self.key)
    }

    /// The property with a placeholder for its number, as in [`Site::text`](super::Site::text); `None` for a flag.
    pub fn template(&self) -> Option<String> {
        let placeholder = match self.unit {
            Unit::Seconds => "{s}",
            Unit::Millis => "{}",
            Unit::Time => "{time}",
            Unit::Fraction => "{fraction}",
            Unit::Flag => return None,
        };
        Some(format!("{}: {placeholder}", self.property))
    }

    /// The property of a cache whose `false` is the model's `0s`.
    pub fn switch(&self) -> Option<&'static str> {
        match self.key {
            BALANCER_CACHE => Some("spring.cloud.loadbalancer.cache.enabled"),
            RESPONSE_CACHE => Some("eureka.server.use-read-only-response-cache"),
            _ => None,
        }
    }
}
