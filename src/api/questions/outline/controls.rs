//! The values that a page offers to change: of services, calls and faults.

use crate::questions::edit::{Document, NEW_FAULT, Policies, Setting};
use clock::Duration;
use model::{Abandoned, Loaded, Policy, Service, Warmup};
use policy::config::{LayerConfig, Role};
use schemars::JsonSchema;
use serde::Serialize;

/// A value that can be changed.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(super) struct Control {
    /// Its id in the request `edit`.
    id: String,
    label: &'static str,
    kind: Kind,
    /// Empty if there is none; a switch is `on` or empty.
    value: String,
    /// The values of a choice.
    options: &'static [&'static str],
    /// Whether it may be empty.
    optional: bool,
    /// If it is assumed: what else it may be.
    assumed: Option<String>,
    line: Option<usize>,
}

#[derive(Clone, Copy, Debug, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum Kind {
    Count,
    Duration,
    Switch,
    Choice,
}

/// A change for the request `edit`, with a name.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(super) struct Action {
    label: &'static str,
    id: &'static str,
    value: String,
}

/// A model, as it is read and as it is written.
pub(super) struct Controls<'a> {
    pub(super) loaded: &'a Loaded,
    pub(super) document: &'a Document,
}

impl Controls<'_> {
    pub(super) fn line(&self, path: &str) -> Option<usize> {
        self.loaded.sources.locate(path).map(|at| at.line)
    }

    /// Of the value at a path; it is optional if it has no default.
    fn control(
        &self,
        label: &'static str,
        kind: Kind,
        path: String,
        default: Option<String>,
    ) -> Control {
        let sources = &self.loaded.sources;
        let written = self.document.get(&path);
        let is_here = |at: &String| {
            let rest = path.strip_prefix(at);
            let both = self.document.get(at).zip(written.as_ref());
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
                || both.is_some_and(|(a, b)| std::rc::Rc::ptr_eq(&a, b))
        };
        let mut assumptions = sources.assumptions().iter();
        let assumption = assumptions.find(|it| it.paths.iter().any(is_here));
        Control {
            label,
            kind,
            optional: default.is_none(),
            value: sources.value(&path).or(default).unwrap_or_default(),
            options: &[],
            assumed: assumption.map(|it| it.range.to_string()),
            line: self.line(&path),
            id: path,
        }
    }

    pub(super) fn of_service(&self, service: &Service) -> Vec<Control> {
        let path = |key| format!("services.{}.{key}", service.name);
        let count = |label, key, now: Option<u32>| {
            self.control(label, Kind::Count, path(key), now.map(|it| it.to_string()))
        };
        let abandoned = match service.abandoned {
            Abandoned::Serve => "serve",
            Abandoned::DropQueued => "drop_queued",
            Abandoned::Cancel => "cancel",
        };
        let (path, now) = (path("abandoned"), Some(abandoned.to_owned()));
        let mut abandoned = self.control("abandoned requests", Kind::Choice, path, now);
        abandoned.options = &["serve", "drop_queued", "cancel"];
        vec![
            count("instances", "instances", Some(service.instances)),
            count("workers", "workers", Some(service.workers)),
            count("queue capacity", "queue.capacity", None),
            abandoned,
        ]
    }

    /// Faults that start after a third of the measured time, and last a tenth of it.
    pub(super) fn actions(&self, service: &Service) -> Vec<Action> {
        let run = &self.loaded.model.run;
        let warmup = match run.warmup {
            Warmup::Fixed(warmup) => warmup,
            Warmup::Auto => Duration::ZERO,
        };
        let measured = run.duration.saturating_sub(warmup).as_nanos();
        let at = warmup.saturating_add(round(measured / 3));
        let (lasts, name) = (round(measured / 10), &service.name);
        let action = |label, fault: String| Action {
            label,
            id: NEW_FAULT,
            value: format!("{{at: {at}, for: {lasts}, {fault}}}"),
        };
        let all = format!("crash: {{service: {name}}}");
        let slow = action(
            "Slow down",
            format!("slow: {{service: {name}, factor: 10}}"),
        );
        if service.instances <= 1 {
            return vec![action("Crash", all), slow];
        }
        let one = action("Crash one", format!("crash: {{instance: {name}-1}}"));
        vec![one, action("Crash all", all), slow]
    }

    pub(super) fn of_fault(&self, path: &str) -> Vec<Control> {
        let control = |label, kind, key| {
            self.control(label, kind, format!("{path}.{key}"), Some(String::new()))
        };
        let mut controls = vec![
            control("starts at", Kind::Duration, "at"),
            control("factor", Kind::Count, "slow.factor"),
            control("factor", Kind::Count, "surge.factor"),
        ];
        controls.retain(|control| !control.value.is_empty());
        if self.line(&format!("{path}.at")).is_some() {
            let lasts = self.control("lasts", Kind::Duration, format!("{path}.for"), None);
            controls.insert(1, lasts);
        }
        controls
    }

    /// `None` for a setting that the policy has from a preset or a layer of another crate.
    pub(super) fn of_call(
        &self,
        call: &str,
        policy: Option<&Policy>,
        setting: Setting,
    ) -> Option<Control> {
        let (label, kind) = match setting {
            Setting::Timeout => ("timeout", Kind::Duration),
            Setting::Attempts => ("attempts", Kind::Count),
            Setting::Breaker => ("circuit breaker", Kind::Switch),
        };
        let owner = match policy {
            Some(policy) => format!("policies.{}", policy.name),
            None => format!("calls.{call}"),
        };
        let layers = policy.iter().flat_map(|policy| &policy.config.layers);
        let now = layers.rev().find_map(|it| value_in(&it.config, setting));
        let layer = policy.and_then(|policy| self.document.layer_of(&policy.name, setting));
        if now.is_some() && layer.is_none() {
            return None;
        }
        let (place, key) = (layer.as_ref().unwrap_or(&owner), setting.path());
        let mut control = self.control(label, kind, format!("{place}.{key}"), None);
        match setting {
            Setting::Timeout => {}
            Setting::Attempts => {
                (control.value, control.optional) = (now.unwrap_or("1".to_owned()), false)
            }
            Setting::Breaker => control.value = now.unwrap_or_default(),
        }
        (control.id, control.line) = (format!("{owner}.{key}"), self.line(place));
        Some(control)
    }
}

/// `None` if the layer is of another kind; a timeout, which may be a distribution, has no value here.
fn value_in(layer: &LayerConfig, setting: Setting) -> Option<String> {
    let role = match layer {
        LayerConfig::Timeout(_) => return (setting == Setting::Timeout).then(String::new),
        LayerConfig::Retry(retry) => Role::Retry(retry.clone()),
        LayerConfig::CircuitBreaker(breaker) => Role::CircuitBreaker(*breaker),
        LayerConfig::Custom(custom) => custom.role.clone(),
        _ => return None,
    };
    match (role, setting) {
        (Role::Retry(retry), Setting::Attempts) => Some(retry.attempts.to_string()),
        (Role::CircuitBreaker(_), Setting::Breaker) => Some("on".to_owned()),
        _ => None,
    }
}

/// Whole hours, whole minutes, or else one digit; rounded down.
fn round(nanoseconds: u64) -> Duration {
    let nanoseconds = nanoseconds.max(1);
    let mut clock = [3_600_000_000_000, 60_000_000_000].into_iter();
    let step = clock.find(|step| nanoseconds >= *step);
    let step = step.unwrap_or(10_u64.pow(nanoseconds.ilog10()));
    Duration::from_nanos(nanoseconds / step * step)
}
