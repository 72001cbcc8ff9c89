//! Custom policies: the interface of their implementations, and a registry of them by name.
//!
//! A custom layer is called like the built-in ones. It keeps the state that all calls share, and 64 bits for
//! each call.

use crate::breaker::BreakerState;
use crate::config::CustomConfig;
use crate::outcome::Outcome;
use balancer::{BalancerMaker, CustomBalancerConfig, MakeBalancer};
use clock::{Duration, Instant};
use core::fmt;
use std::collections::BTreeMap;
use std::panic::RefUnwindSafe;
use std::sync::Arc;

pub mod balancer;
#[cfg(test)]
pub(crate) mod erratic;
mod layer;
mod request;

pub(crate) use layer::CustomLayer;
pub use request::Request;

/// The implementation of a custom layer, for the calls of one caller instance to one target service.
///
/// `call` is the layer's own 64-bit state of each call, 0 before `admit`. Time and randomness (`random`) are
/// arguments: an implementation that uses another clock or generator is not reproducible.
pub trait Custom: fmt::Debug + Send {
    /// Describes the call for which [`admit`](Self::admit) is called next.
    fn arrives(&mut self, _request: &Request<'_>) {}

    /// At a server: how long a request has waited for a worker. [`record`](Self::record) or
    /// [`release`](Self::release) is called for it next.
    fn waited(&mut self, _call: &mut u64, _time: Duration) {}

    /// Whether a call can pass.
    fn admit(&mut self, now: Instant, call: &mut u64, random: &mut dyn FnMut() -> u64) -> Admit;

    /// An admitted call has ended inside of the layer. After [`Record::Again`], called once more without
    /// another `admit`.
    fn record(
        &mut self,
        now: Instant,
        call: &mut u64,
        outcome: Outcome,
        random: &mut dyn FnMut() -> u64,
    ) -> Record;

    /// An admitted call was given up without an outcome, inside of the layer or while it waited here. No other
    /// method is called for it afterwards.
    fn release(&mut self, _now: Instant, _call: &mut u64) {}

    /// For circuit breakers: the state after the last call of a method.
    fn breaker_state(&self) -> Option<BreakerState> {
        None
    }

    /// Copies the layer with its state. Pipelines copy a layer only before its first use, for each target
    /// instance; an implementation that cannot be copied later can return one in its initial state.
    fn boxed_clone(&self) -> Box<dyn Custom>;
}

/// The decision of a custom layer on a call on its way in.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Admit {
    /// It may go on.
    Pass,
    /// It may go on after this long.
    Wait(Duration),
    /// It is `rejected`; the layer holds nothing for it.
    Refuse,
}

/// The decision of a custom layer on an outcome on its way out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Record {
    /// The layer is done with the call, and passes this outcome outwards.
    End(Outcome),
    /// Repeats the inner call after this time. If the call has used all of its 256 attempts or runs, it is released
    /// instead, and the outcome is passed outwards.
    Again(Duration),
}

impl Clone for Box<dyn Custom> {
    fn clone(&self) -> Self {
        self.boxed_clone()
    }
}

/// Settings that only one implementation knows, by name, in the order of the file.
///
/// A list or a map is the text [`LIST`](Self::LIST) or [`MAP`](Self::MAP), followed by its values under names such as
/// `weights.0`; [`within`](Self::within) reads them.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Settings(pub Vec<(String, Setting)>);

/// A setting.
#[derive(Clone, PartialEq, Debug)]
pub enum Setting {
    /// `true` or `false`.
    Flag(bool),
    /// A number; a ratio written `20%` is 0.2, a rate is per second.
    Number(f64),
    /// A duration.
    Duration(Duration),
    /// Anything else.
    Text(String),
}

impl Settings {
    /// Stands for a list.
    pub const LIST: &str = "[…]";
    /// Stands for a map.
    pub const MAP: &str = "{…}";

    /// The values of a map, or those of a list under the names `0`, `1` and so on; `None` if the setting is neither.
    pub fn within(&self, name: &str) -> Option<Self> {
        let inner = self.0.iter().filter_map(|(key, value)| {
            let key = key.strip_prefix(name)?.strip_prefix('.')?;
            Some((key.to_owned(), value.clone()))
        });
        self.is_nested(name).then(|| Self(inner.collect()))
    }

    /// The settings, without the values within their lists and maps.
    pub fn outermost(&self) -> impl Iterator<Item = &(String, Setting)> {
        let is_inner = |key: &str| {
            key.match_indices('.')
                .any(|(at, _)| self.is_nested(&key[..at]))
        };
        self.0.iter().filter(move |(key, _)| !is_inner(key))
    }

    fn is_nested(&self, name: &str) -> bool {
        matches!(self.get(name), Some(Setting::Text(text)) if text == Self::LIST || text == Self::MAP)
    }

    /// The setting of this name.
    pub fn get(&self, name: &str) -> Option<&Setting> {
        self.0
            .iter()
            .find_map(|(key, value)| (key == name).then_some(value))
    }

    /// The number of this name, or `default` where there is none.
    ///
    /// # Errors
    /// When it is something else.
    pub fn number(&self, name: &str, default: f64) -> Result<f64, String> {
        match self.get(name) {
            None => Ok(default),
            Some(Setting::Number(number)) => Ok(*number),
            Some(_) => Err(format!("`{name}` is a number")),
        }
    }

    /// The duration of this name, or `default` where there is none.
    ///
    /// # Errors
    /// When it is something else.
    pub fn duration(&self, name: &str, default: Duration) -> Result<Duration, String> {
        match self.get(name) {
            None => Ok(default),
            Some(Setting::Duration(duration)) => Ok(*duration),
            Some(_) => Err(format!("`{name}` is a duration, such as `250ms`")),
        }
    }

    /// Refuses names that are not among `known`.
    ///
    /// # Errors
    /// Says which, and what is known.
    pub fn only(&self, known: &[&str]) -> Result<(), String> {
        match self
            .outermost()
            .find(|(name, _)| !known.contains(&name.as_str()))
        {
            None => Ok(()),
            Some((name, _)) if known.is_empty() => {
                Err(format!("there is no setting `{name}`; it has none"))
            }
            Some((name, _)) => Err(format!(
                "there is no setting `{name}`; there are `{}`",
                known.join("`, `")
            )),
        }
    }
}

/// Creates layers of one implementation. The error for an invalid configuration names the
/// setting; the reader of the model adds file and line.
#[derive(Clone)]
pub struct Maker {
    name: Arc<str>,
    make: Arc<MakeWithState>,
}

type MakeWithState =
    dyn Fn(&CustomConfig) -> Result<Box<dyn Custom>, String> + Send + Sync + RefUnwindSafe;

/// A function that makes a layer in its first state, or says why it cannot do what the
/// configuration asks for.
pub type Make = fn(&CustomConfig) -> Result<Box<dyn Custom>, String>;

impl Maker {
    /// The name of the implementation.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// A layer in its first state.
    ///
    /// # Errors
    /// When the implementation cannot do what the configuration asks for.
    pub fn make(&self, config: &CustomConfig) -> Result<Box<dyn Custom>, String> {
        (self.make)(config)
    }
}

impl PartialEq for Maker {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl fmt::Debug for Maker {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

/// The implementations that models may name.
#[derive(Clone, Debug, Default)]
pub struct Registry {
    makers: BTreeMap<String, Maker>,
    balancers: BTreeMap<String, BalancerMaker>,
}

impl Registry {
    /// An empty registry.
    pub fn new() -> Self {
        Self::default()
    }

    /// Adds an implementation under a name; one of the same name is replaced.
    #[must_use]
    pub fn with(self, name: &str, make: Make) -> Self {
        self.with_closure(name, make)
    }

    /// The same for an implementation that needs more than its configuration.
    #[must_use]
    pub fn with_closure(
        mut self,
        name: &str,
        make: impl Fn(&CustomConfig) -> Result<Box<dyn Custom>, String>
        + Send
        + Sync
        + RefUnwindSafe
        + 'static,
    ) -> Self {
        let maker = Maker {
            name: name.into(),
            make: Arc::new(make),
        };
        self.makers.insert(name.to_owned(), maker);
        self
    }

    /// The implementation of this name.
    pub fn get(&self, name: &str) -> Option<&Maker> {
        self.makers.get(name)
    }

    /// Adds a load balancer under a name; one of the same name is replaced.
    #[must_use]
    pub fn with_balancer(self, name: &str, make: MakeBalancer) -> Self {
        self.with_balancer_closure(name, make)
    }

    /// The same for a balancer that needs more than its configuration.
    #[must_use]
    pub fn with_balancer_closure(
        mut self,
        name: &str,
        make: impl Fn(&CustomBalancerConfig) -> Result<Box<dyn balancer::CustomBalancer>, String>
        + Send
        + Sync
        + RefUnwindSafe
        + 'static,
    ) -> Self {
        let maker = BalancerMaker(Arc::new(make));
        self.balancers.insert(name.to_owned(), maker);
        self
    }

    /// The load balancer of this name, with settings that it has not checked yet.
    pub fn balancer(&self, name: &str, settings: Settings) -> Option<CustomBalancerConfig> {
        let (make, name) = (self.balancers.get(name)?.clone(), name.to_owned());
        Some(CustomBalancerConfig {
            name,
            settings,
            make,
        })
    }

    /// The names of the load balancers, in alphabetical order.
    pub fn balancers(&self) -> impl Iterator<Item = &str> {
        self.balancers.keys().map(String::as_str)
    }

    /// The names of the layers, in alphabetical order.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.makers.keys().map(String::as_str)
    }
}
