//! The limits, timers and events of a model, as a diagnosis needs them.

use model::Conflict;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::sync::OnceLock;

/// Where the value of a key comes from.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Origin {
    /// The file and line of the key, such as `shop.yaml:12`; for a default, of the block around it. Null after `--set`.
    pub location: Option<String>,
    /// Whether the model leaves it to a default or a preset.
    pub is_default: bool,
    /// The preset of its block.
    pub preset: Option<String>,
    /// The file and line from which it was imported.
    pub declared_at: Option<String>,
}

/// A limit or a timer at one place in a model.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub(crate) struct Limit {
    /// As `--set` takes it.
    pub(crate) path: String,
    /// The path below its service, policy or queue.
    pub(crate) key: String,
    /// The key of its block and its own: `lease.expiry`.
    pub(crate) id: String,
    /// As YAML.
    pub(crate) value: String,
    /// Its value as a number, and that of the language's default. Times are milliseconds.
    pub(crate) amount: Option<f64>,
    pub(crate) usual: Option<f64>,
    /// Where it acts, named as in chains of causes.
    pub(crate) places: Vec<String>,
    /// The path of the deployment or the config change that brings it.
    pub(crate) event: Option<String>,
    pub(crate) origin: Origin,
    /// What `check` says if it conflicts with the pools of callers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) conflict: Option<String>,
}

impl Limit {
    /// Whether it is a switch that is on.
    pub(crate) fn is_on(&self) -> bool {
        self.value == "true"
    }
}

/// A fault, a change, or a change of the load.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub(crate) struct WrittenEvent {
    /// As in chains of causes.
    pub(crate) label: String,
    pub(crate) path: String,
    /// What happens, as a clause.
    pub(crate) words: String,
    pub(crate) location: Option<String>,
    /// `None` if it strikes at random times.
    pub(crate) start_s: Option<f64>,
    /// For a drain: the services that no disruption budget protects, and that have all their instances there.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) evicted: Vec<String>,
}

/// A service, a policy, a queue or a section of a model: its path, the places at which it acts, and its keys.
pub(crate) type Owner = (String, Vec<String>, Option<serde_json::Value>);

/// The limits of a run. Finding them takes as long as thousands of requests, so it waits until they are needed.
#[derive(Default)]
pub(crate) struct Limits {
    /// Absent in a record that was read from a folder.
    pub(crate) written: Option<(model::Sources, Vec<Owner>, Vec<Conflict>)>,
    pub(crate) found: OnceLock<Vec<Limit>>,
    /// By their start.
    pub(crate) events: Vec<WrittenEvent>,
}

/// Without the text of the model, which a folder keeps in a file of its own.
impl std::fmt::Debug for Limits {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.found.fmt(f)
    }
}

/// A place without its folder: `shop.yaml:12`. `None` for a `--set`.
pub(crate) fn short_location(place: &model::Location) -> Option<String> {
    (place.file != "--set").then(|| format!("{}:{}", file_name(&place.file), place.line))
}

pub(crate) fn file_name(path: &str) -> String {
    path.rsplit(['/', '\\'])
        .next()
        .unwrap_or_default()
        .to_owned()
}
