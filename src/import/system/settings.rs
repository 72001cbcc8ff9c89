//! The policy of a caller for calls to a service, as configured: its layers.

use super::System;
use super::origin::{Origin, Sourced};
use crate::notation::FlowMap;

/// The position of a layer in a policy, the outermost first. The order is that of Envoy, and of Resilience4j's
/// annotations: `Retry ( CircuitBreaker ( RateLimiter ( TimeLimiter ( Bulkhead ( Function ) ) ) ) )`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Slot {
    Fallback,
    /// What a proxy lets in, before any attempt.
    Admission,
    /// A limit on concurrent calls, each with all its attempts.
    OuterBulkhead,
    /// For the call with all its attempts.
    Timeout,
    /// A breaker with its time limit around all attempts.
    OuterBreaker,
    OuterRateLimit,
    OuterTimeLimit,
    Retry,
    Breaker,
    RateLimit,
    TimeLimit,
    Bulkhead,
    /// What the client does below the application's own layers.
    BalancerRetry,
    ClientRetry,
    ClientPool,
    /// For each attempt.
    AttemptTimeout,
    /// What Envoy does with each attempt of the application beside which it runs, or on its own.
    ProxyTimeout,
    ProxyRetry,
    ProxyLimit,
    ProxyAttemptTimeout,
    /// The limit of the callee's own sidecar.
    CalleeLimit,
}

impl Slot {
    pub const COUNT: usize = Self::CalleeLimit as usize + 1;

    /// The position of the same layer if it is around the retry.
    pub fn around_retries(self) -> Self {
        match self {
            Self::Breaker => Self::OuterBreaker,
            Self::RateLimit => Self::OuterRateLimit,
            Self::TimeLimit => Self::OuterTimeLimit,
            Self::Bulkhead => Self::OuterBulkhead,
            other => other,
        }
    }
}

/// No name of a service begins like this.
const USERS_OF: &str = "users of ";

/// The users of a workload as a caller.
pub fn users_of(workload: &str) -> String {
    format!("{USERS_OF}{workload}")
}

/// The settings of calls to a service.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct CallSettings {
    /// The caller; any if the file does not say it. It is empty for all users, and [`users_of`] one workload.
    pub from: Option<String>,
    pub to: String,
    /// The called endpoint; any if the file does not say it.
    pub endpoint: Option<String>,
    /// Layers as the model language writes them, such as `timeout: 5s`.
    pub layers: Vec<(Slot, Sourced<String>)>,
    /// Of such settings, only the most specific apply to a call: they do not add to each other.
    pub is_exclusive: bool,
    /// A hedge that only the clients in some languages carry out: its copies, and its other keys.
    pub grpc_hedge: Option<Sourced<(u32, FlowMap)>>,
}

impl System {
    /// Adds the settings of an application. A call has one layer of each kind, so a second one becomes a doubt.
    pub fn add_settings(&mut self, settings: CallSettings) {
        let same = self
            .settings
            .iter()
            .filter(|known| (&known.from, &known.to) == (&settings.from, &settings.to));
        let known = Vec::from_iter(same.flat_map(|known| known.layers.clone()));
        for (slot, layer) in &settings.layers {
            let is_rival = |(other, own): &(Slot, Sourced<String>)| {
                other == slot && own.value != layer.value && !own.origin.is_assumed()
            };
            if let (Origin::Declared(location), true) = (&layer.origin, known.iter().any(is_rival))
            {
                let text = format!(
                    "is left out, as other settings give the calls to {} a layer of this kind",
                    settings.to
                );
                self.doubt(location, text);
            }
        }
        self.settings.push(settings);
    }
}

impl CallSettings {
    /// For the calls of any caller.
    pub fn to(to: &str) -> Self {
        Self {
            to: to.to_owned(),
            ..Self::default()
        }
    }

    pub fn between(from: &str, to: &str) -> Self {
        Self {
            from: Some(from.to_owned()),
            ..Self::to(to)
        }
    }

    /// The layer at this position.
    pub fn layer(&self, slot: Slot) -> Option<&Sourced<String>> {
        let layer = self.layers.iter().find(|(known, _)| *known == slot);
        layer.map(|(_, layer)| layer)
    }

    /// Adds a layer.
    pub fn add(&mut self, slot: Slot, text: impl Into<String>, origin: Origin) {
        self.layers.push((slot, Sourced::new(text.into(), origin)));
    }

    /// Adds a timeout, if there is one.
    pub fn timeout(&mut self, slot: Slot, time: Option<String>, origin: Origin) {
        if let Some(time) = time {
            self.add(slot, format!("timeout: {time}"), origin);
        }
    }

    /// Adds what this software does for a layer that its settings have not set.
    pub fn or_default(&mut self, slot: Slot, text: &str, software: &str) {
        if self.layer(slot).is_none() {
            self.add(slot, text, Origin::Default(software.into()));
        }
    }

    /// Whether these settings apply to a call, and how specific they are.
    pub fn fits(&self, from: &str, to: &str, endpoint: &str) -> Option<u8> {
        let other =
            |own: &Option<String>, name: &str| own.as_deref().is_some_and(|own| own != name);
        let is_of_all_users = self.from.as_deref() == Some("") && from.starts_with(USERS_OF);
        let is_its_caller = is_of_all_users || !other(&self.from, from);
        let fits = self.to == to && is_its_caller && !other(&self.endpoint, endpoint);
        fits.then(|| 2 * u8::from(self.endpoint.is_some()) + u8::from(self.from.is_some()))
    }
}
