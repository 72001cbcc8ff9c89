//! Layers from other crates, found by name, with settings of their own. What a setting means is left
//! to the implementation.

use crate::language::defs::Defs;
use crate::language::reader::{Reader, Spanned, Value, WithKeySpans};
use crate::language::shape::record;
use crate::syntax::problem::Span;
use crate::syntax::quantity::{parse_duration, parse_number, parse_percent, parse_rate};
use crate::syntax::suggest::did_you_mean;
use crate::syntax::tree::{Node, NodeKind, truncated};
use policy::config::{CustomConfig, LayerConfig, Role};
use policy::custom::{Setting, Settings};
use serde_json::Value as Json;

record! {
    /// A layer from another crate.
    CustomShape {
        /// The name of the implementation.
        required implementation: String,
        /// Its settings.
        optional with: WithKeySpans<SettingsShape>,
    }
}

/// Settings of an implementation: names and single values.
pub(crate) struct SettingsShape(Settings);

impl Value for SettingsShape {
    fn read(node: &Node, cx: &mut Reader<'_>) -> Option<Self> {
        let NodeKind::Map(entries) = &node.kind else {
            cx.expected("a map of settings", node);
            return None;
        };
        let setting = |(key, value): &(crate::syntax::tree::Key, Node)| {
            let setting = read_setting(value, cx)?;
            Some((key.text.clone(), setting))
        };
        Some(Self(Settings(entries.iter().filter_map(setting).collect())))
    }

    fn schema(defs: &mut Defs) -> Json {
        let text = r#"{
            "description": "Settings of an implementation: durations, rates, ratios, numbers, booleans and strings.",
            "type": "object",
            "additionalProperties": {"type": ["string", "number", "boolean"]}
        }"#;
        defs.literal("Settings", text)
    }
}

/// A single value, of the type that it looks like; in quotes it is a text.
fn read_setting(node: &Node, cx: &mut Reader<'_>) -> Option<Setting> {
    let NodeKind::Scalar(scalar) = &node.kind else {
        cx.expected("a single value", node).help(
            "a setting is a duration, a rate, a ratio, a number, `true`, `false` or a string",
        );
        return None;
    };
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
    Some(known.unwrap_or_else(|| Setting::Text(text.to_owned())))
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
        let help = did_you_mean(implementation, &names, "this program has", none);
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
        // The reason names the setting in backquotes. Of several reasons, the first that names a setting
        // of the model is reported, at its place.
        let mut named = why.split('`').skip(1).step_by(2);
        let at = named.find_map(|name| {
            let mut keys = own.iter().chain(keys);
            keys.find(|(key, _)| key == name).map(|(_, span)| *span)
        });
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
