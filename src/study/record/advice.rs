//! New values for a model, in the forms in which people apply them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;

/// Values of a model by their paths: numbers, or YAML as text.
pub type Settings = BTreeMap<String, Value>;

/// New values for a model.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Advice {
    /// The advised values by their paths, also those that stay as they are; empty without an answer.
    pub settings: Settings,
    /// The command that runs the model with them, as `--set` options; absent if nothing changes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
    /// A unified diff of the model file; absent if it stays as it is, or cannot be edited in place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub patch: Option<String>,
}
