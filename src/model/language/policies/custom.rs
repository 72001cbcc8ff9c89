//! Layers and balancers from other crates, found by name, with settings of their own. What a setting means is left
//! to the implementation.

use crate::language::defs::Defs;
use crate::language::reader::{Reader, Spanned, Value, WithKeySpans};
use crate::language::shape::record;
use crate::syntax::problem::Span;
use crate::syntax::quantity::{parse_duration, parse_number, parse_percent, parse_rate};
use crate::syntax::suggest::did_you_mean;
use crate::syntax::tree::{Node, NodeKind, Scalar, truncated};
use policy::config::{CustomConfig, LayerConfig, Role};
use policy::custom::balancer::{BalancerDriver, CustomBalancerConfig};
use policy::custom::{Setting, Settings};
use serde_json::Value as Json;

record! {
    /// Code from another crate, from Python, or from a plugin.
    CustomShape {
        /// The name of the implementation.
        required implementation: String,
        /// Its settings.
        optional with: WithKeySpans<SettingsShape>,
    }
}

/// Settings of an implementation: names and values.
pub(crate) struct SettingsShape(Settings);

impl Value for SettingsShape {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let NodeKind::Map(entries) = &node.kind else {
            cx.expected("a map of settings", node);
            return None;
        };
        let mut settings = Settings::default();
        for (key, value) in entries.iter() {
            add_setting(&mut settings, &key.text, value, cx);
        }
        Some(Self(settings))
    }

    fn schema(defs: &mut Defs) -> Json {
        let text = r#"{
            "description": "Settings of an implementation: durations, rates, ratios, numbers, booleans, strings, and lists and maps of these.",
            "type": "object",
            "additionalProperties": {"type": ["string", "number", "boolean", "array", "object"]}
        }"#;
        defs.literal("Settings", text)
    }
}

/// Adds a value, and after a list or a map the values in it.
fn add_setting(settings: &mut Settings, name: &str, node: &Node, cx: &mut Reader<'_>) {
    let setting = match &node.kind {
        NodeKind::Scalar(scalar) => read_setting(scalar),
        NodeKind::List(_) => Setting::Text(Settings::LIST.to_owned()),
        NodeKind::Map(_) => Setting::Text(Settings::MAP.to_owned()),
        NodeKind::Null | NodeKind::Refused => {
            cx.expected("a value", node)
                .help("leave the setting out to get its default");
            return;
        }
    };
    settings.0.push((name.to_owned(), setting));
    for (at, item) in node.items().iter().enumerate() {
        add_setting(settings, &format!("{name}.{at}"), item, cx);
    }
    for (key, value) in node.entries() {
        add_setting(settings, &format!("{name}.{}", key.text), value, cx);
    }
}

/// A single value, of the type that it looks like; in quotes it is a text.
fn read_setting(scalar: &Scalar) -> Setting {
    let text = scalar.text.as_str();
    let known = || match text {
        "true" => Some(Setting::Flag(true)),
        "false" => Some(Setting::Flag(false)),
        _ => parse_number(text)
            .or_else(|| parse_percent(text))
            .or_else(|| parse_rate(text).ok())
            .map(Setting::Number)
            .or_else(|| parse_duration(text).ok().map(Setting::Duration)),
    };
    let known = if scalar.plain { known() } else { None };
    known.unwrap_or_else(|| Setting::Text(text.to_owned()))
}

/// The layer of this name, which the implementation has accepted. It is offered the `roles` in order:
/// all have what the model sets, and differ in what the model leaves open.
pub(super) fn resolve_custom(
    implementation: &Spanned<String>,
    with: Option<Spanned<WithKeySpans<SettingsShape>>>,
    roles: impl Into<Vec<Role>>,
    keys: &[(String, Span)],
    cx: &mut Reader<'_>,
) -> Option<LayerConfig> {
    let Some(maker) = cx.registry.get(implementation) else {
        let names: Vec<&str> = cx.registry.names().collect();
        let none = "this program has none built in";
        let known = did_you_mean(implementation, &names, "this program has", none);
        let help = format!("{known}. A plugin needs `--plugin NAME=COMMAND`");
        let message = format!("there is no implementation `{}`", truncated(implementation));
        cx.problem(implementation.span, message).help(help);
        return None;
    };
    let (settings, own) = match with {
        Some(with) => (with.value.value.0, with.value.keys),
        None => (Settings::default(), Vec::new()),
    };
    let mut refusal: Option<(String, Option<Span>)> = None;
    for role in roles.into() {
        let config = CustomConfig {
            role,
            settings: settings.clone(),
            maker: maker.clone(),
        };
        let Err(why) = maker.make(&config) else {
            return Some(LayerConfig::Custom(config));
        };
        // Of several reasons, the first that names a setting of the model is reported, at its place.
        let at = place_of(&why, &[&own[..], keys].concat());
        let is_better = |(_, known): &(String, Option<Span>)| known.is_none() && at.is_some();
        if refusal.as_ref().is_none_or(is_better) {
            refusal = Some((why, at));
        }
    }
    let (why, at) = refusal?;
    let message = format!("`{}` does not support this: {why}", maker.name());
    cx.problem(at.unwrap_or(implementation.span), message);
    None
}

impl CustomShape {
    /// The layer of this name, which has accepted the settings, as a server's admission control.
    pub(crate) fn admission(self, cx: &mut Reader<'_>) -> Option<CustomConfig> {
        match resolve_custom(&self.implementation, self.with, [Role::Other], &[], cx)? {
            LayerConfig::Custom(config) => Some(config),
            _ => None,
        }
    }

    /// The balancer of this name, which has accepted the settings.
    pub(crate) fn balancer(self, cx: &mut Reader<'_>) -> Option<CustomBalancerConfig> {
        let Spanned { value: name, span } = self.implementation;
        let with = self.with.map(|with| (with.value.value.0, with.value.keys));
        let (settings, keys) = with.unwrap_or_default();
        let Some(config) = cx.registry.balancer(&name, settings) else {
            let names = Vec::from_iter(cx.registry.balancers());
            let none = "pass `--plugin NAME=COMMAND`, give a subclass of `Balancer` to `policies=` in Python, or use `Registry::with_balancer` in Rust";
            let help = did_you_mean(&name, &names, "this program has", none);
            let message = format!("there is no custom balancer `{}`", truncated(&name));
            cx.problem(span, message).help(help);
            return None;
        };
        if let Err(why) = BalancerDriver::new(&config, 0) {
            let message = format!("`{name}` does not support this: {why}");
            cx.problem(place_of(&why, &keys).unwrap_or(span), message);
        }
        Some(config)
    }
}

/// The place of the first setting that a reason names in backquotes.
fn place_of(why: &str, keys: &[(String, Span)]) -> Option<Span> {
    let mut named = why.split('`').skip(1).step_by(2);
    named.find_map(|name| Some(keys.iter().find(|(key, _)| key == name)?.1))
}
