//! The settings and events of a model, as a diagnosis needs them.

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

impl Origin {
    /// Of the key at a path, whose block has this `preset`.
    pub fn of(sources: &model::Sources, path: &str, preset: Option<String>) -> Self {
        let paths = std::iter::successors(Some(path), |path| Some(path.rsplit_once('.')?.0));
        let nearest = paths
            .enumerate()
            .find_map(|(levels, path)| Some((levels, sources.locate(path)?)));
        let is_default = nearest.as_ref().is_none_or(|(levels, _)| *levels > 0);
        let place = nearest
            .map(|(_, place)| place)
            .filter(|place| place.file != "--set");
        let line = place
            .as_ref()
            .and_then(|place| sources.text().lines().nth(place.line - 1));
        let declared = line.and_then(|line| line.split_once("# declared: ")?.1.split(';').next());
        Self {
            location: place.as_ref().and_then(short_location),
            is_default,
            preset,
            declared_at: declared.map(file_name),
        }
    }
}

/// A setting at one place in a model.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct Limit {
    /// As `--set` takes it.
    pub path: String,
    /// The key of its block and its own: `lease.expiry`.
    pub id: String,
    /// As YAML.
    pub value: String,
    /// Its value as a number. Times are milliseconds.
    pub amount: Option<f64>,
    /// Where it acts, named as in chains of causes.
    pub places: Vec<String>,
}

impl Limit {
    /// Whether it is a switch that is on.
    pub fn is_on(&self) -> bool {
        self.value == "true"
    }
}

/// A fault, a change, or a change of the load.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize)]
pub struct WrittenEvent {
    /// As in chains of causes.
    pub label: String,
    pub path: String,
    /// What happens, as a clause.
    pub words: String,
    pub location: Option<String>,
    /// `None` if it strikes at random times.
    pub start_s: Option<f64>,
    /// For a drain: the services that no disruption budget protects, and that have all their instances there.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub evicted: Vec<String>,
}

/// A service, a policy or a queue: its path, the places at which it acts, and its keys.
pub(crate) type Owner = (String, Vec<String>, Option<serde_json::Value>);

/// The limits of a run. Finding them takes as long as thousands of requests, so it waits until they are needed.
#[derive(Default)]
pub struct Limits {
    /// Absent in a record that was read from a folder.
    pub written: Option<Vec<Owner>>,
    pub found: OnceLock<Vec<Limit>>,
    /// By their start.
    pub events: Vec<WrittenEvent>,
}

impl std::fmt::Debug for Limits {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.found.fmt(f)
    }
}

/// A place without its folder: `shop.yaml:12`. `None` for a `--set`.
pub fn short_location(place: &model::Location) -> Option<String> {
    (place.file != "--set").then(|| format!("{}:{}", file_name(&place.file), place.line))
}

fn file_name(path: &str) -> String {
    path.rsplit(['/', '\\'])
        .next()
        .unwrap_or_default()
        .to_owned()
}
