//! The timeout, the attempts, the breaker and the fallback of a call: where they are in its policy, and where a missing one belongs.

use super::find;
use model::{Document, WrittenValue};
use std::rc::Rc;

/// A new breaker. It reacts sooner than the default, which needs 100 calls and then stays open for a minute.
const BREAKER: &str = "{window: {count: 20}, minimum_calls: 20, failure_rate: 50%, open_for: 5s}";

/// What can be changed in a policy, whether it has the layer or not.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Setting {
    Timeout,
    Attempts,
    Breaker,
    Fallback,
}

impl Setting {
    const ALL: [Self; 4] = [Self::Timeout, Self::Attempts, Self::Breaker, Self::Fallback];

    /// Its path within a policy.
    pub(crate) fn path(self) -> &'static str {
        match self {
            Self::Timeout => "timeout",
            Self::Attempts => "retry.attempts",
            Self::Breaker => "circuit_breaker",
            Self::Fallback => "fallback",
        }
    }

    /// The key of its layer.
    fn layer(self) -> &'static str {
        self.path().split('.').next().unwrap_or_default()
    }

    /// The name between `group.` and the path of a setting, and that setting.
    pub(super) fn of<'a>(id: &'a str, group: &str) -> Option<(&'a str, Self)> {
        let id = id.strip_prefix(group)?.strip_prefix('.')?;
        let name =
            |setting: Self| Some((id.strip_suffix(setting.path())?.strip_suffix('.')?, setting));
        Self::ALL.into_iter().find_map(name)
    }
}

/// The policies in the text of a model.
pub(crate) trait Policies: Sized {
    /// The keys of the layers of a policy, outermost first.
    fn layers(&self, policy: &str) -> Option<Vec<String>>;

    /// The path of the layer that has a setting; of several, the innermost.
    fn layer_of(&self, policy: &str, setting: Setting) -> Option<String>;

    /// Changes, adds or, with an empty value, removes a setting of a policy. A breaker may be just `on`.
    fn with_setting(self, policy: &str, setting: Setting, value: &str) -> Option<Self>;

    /// A retry goes inside of fallbacks, and a breaker around the timeouts that it is to count.
    fn with_layer(self, policy: &str, setting: Setting, value: &str) -> Option<Self>;

    /// Gives the calls `caller->service.endpoint` that have no policy a new, empty one; and returns its name.
    fn with_policy_for(self, call: &str) -> Option<(Self, String)>;
}

impl Policies for Document {
    fn layers(&self, policy: &str) -> Option<Vec<String>> {
        let key = |(_, layer): (String, Rc<WrittenValue>)| match layer
            .children()
            .into_iter()
            .find(|(key, _)| key != model::CANCELS)
        {
            Some((key, _)) => key,
            None => layer.word().to_owned(),
        };
        let layers = self.root().get("policies")?.get(policy)?.children();
        Some(layers.into_iter().map(key).collect())
    }

    fn layer_of(&self, policy: &str, setting: Setting) -> Option<String> {
        let layers = self.layers(policy)?;
        let at = layers.iter().rposition(|key| key == setting.layer())?;
        Some(format!("policies.{policy}.{at}"))
    }

    fn with_setting(self, policy: &str, setting: Setting, value: &str) -> Option<Self> {
        match (self.layer_of(policy, setting), setting, value) {
            (Some(layer), _, "") => self.remove(&layer),
            (None, _, "")
            | (None, Setting::Attempts, "1")
            | (Some(_), Setting::Breaker | Setting::Fallback, "on") => Some(self),
            (Some(layer), Setting::Breaker, _) => {
                self.set(&layer, &format!("{{circuit_breaker: {value}}}"))
            }
            (Some(layer), ..) => self.set(&format!("{layer}.{}", setting.path()), value),
            (None, ..) => self.with_layer(policy, setting, value),
        }
    }

    fn with_layer(self, policy: &str, setting: Setting, value: &str) -> Option<Self> {
        let layers = self.layers(policy)?;
        let (at, value) = match setting {
            Setting::Fallback => (0, if value == "on" { "{}" } else { value }.to_owned()),
            Setting::Timeout => (layers.len(), value.to_owned()),
            Setting::Attempts => (
                layers
                    .iter()
                    .take_while(|key| *key == "fallback" || *key == "deadline")
                    .count(),
                format!("{{attempts: {value}, backoff: 100ms, jitter: full}}"),
            ),
            Setting::Breaker => {
                let is_outer = |key: &String| key != "timeout" && key != "preset";
                let outer = layers.iter().rposition(is_outer);
                let value = if value == "on" { BREAKER } else { value };
                (outer.map_or(0, |at| at + 1), value.to_owned())
            }
        };
        let layer = format!("{}: {value}", setting.layer());
        self.insert(&format!("policies.{policy}"), at, &layer)
    }

    fn with_policy_for(self, call: &str) -> Option<(Self, String)> {
        let (caller, target) = call.split_once("->")?;
        let mut places = Vec::new();
        for (path, key) in [
            (format!("workloads.{caller}"), "target"),
            (format!("services.{caller}.endpoints"), "call"),
        ] {
            let is_bare = |node: &WrittenValue| {
                node.get(key).is_some_and(|it| it.word() == target) && node.get("policy").is_none()
            };
            places.extend(find(&self, &path, &is_bare));
        }
        places.first()?;
        // Options and scenarios add policies, too, so two calls must never get one name.
        let (service, _) = target.split_once('.')?;
        let stem = match self
            .get(&format!("services.{service}.endpoints"))?
            .children()
            .len()
        {
            1 => format!("{caller}_to_{service}"),
            _ => format!("{caller}_to_{}", target.replace('.', "_")),
        };
        let numbered = (2..).map(|number| format!("{stem}_{number}"));
        let mut names = std::iter::once(stem.clone()).chain(numbered);
        let name = names.find(|name| self.layers(name).is_none())?;
        let new = self.set(&format!("policies.{name}"), "[]")?;
        let named = |new: Self, place: &String| new.set(&format!("{place}.policy"), &name);
        Some((places.iter().try_fold(new, named)?, name))
    }
}
