//! New values for a model, in the forms in which people apply them.

use model::Set;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;

/// Values of a model by their paths: numbers, or YAML as text.
pub type Settings = BTreeMap<String, Value>;

/// New values for a model.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Advice {
    /// The advised values by their paths, also those that stay as they are; empty if none were found.
    pub settings: Settings,
    /// The command that runs the model with them, as `--set` options; absent if nothing changes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
    /// A unified diff of the model file; absent if it stays as it is, or cannot be edited in place.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub patch: Option<String>,
    /// The same change in the files that the model was imported from, if they are at hand.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub export: Option<Export>,
    /// The changes of policies that use a preset, in the keys of that library.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub library: Vec<LibraryBlock>,
    #[serde(skip)]
    pub sets: Unsaved,
}

/// A change that a search offers.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Fix {
    /// In one sentence.
    #[serde(default)]
    pub change: String,
    /// Its values, and how to apply them.
    #[serde(flatten)]
    pub advice: Advice,
    /// What it makes worse, also under the standard faults of the services that it changes, and what it assumes.
    #[serde(default)]
    pub drawbacks: Vec<String>,
}

/// No part of a record: one that was saved and read again is the same without them.
#[derive(Clone, Debug, Default)]
pub struct Unsaved<T = Vec<Set>>(pub T);

impl<T> PartialEq for Unsaved<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Advice {
    /// The changes of its `command`, in their order; none after it was read from a file.
    pub fn sets(&self) -> &[Set] {
        &self.sets.0
    }
}

/// The change of a policy in the keys of a library or proxy.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct LibraryBlock {
    /// The name of the policy or queue in the model; empty for the settings of discovery.
    pub policy: String,
    /// `Resilience4j`, `Envoy`, `Istio`, `Kafka` or `Spring Cloud`.
    pub library: String,
    /// The keys that change, to be merged into its configuration; comments say where. It may be empty.
    pub yaml: String,
    /// The changes that are not in `yaml`.
    pub by_hand: Vec<ByHand>,
}

/// The values of a model, written into the files that it was imported from.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Export {
    /// A unified diff of the files; empty if none changes.
    pub diff: String,
    /// The command that applies it in the folder of the import, without the name of the diff.
    pub apply: String,
    /// What the diff changes.
    pub changes: Vec<FileChange>,
    /// The values that are not in the diff.
    pub by_hand: Vec<ByHand>,
    /// What else follows from the diff, and which files were not compared.
    pub notes: Vec<String>,
    /// The `transformers` of a kustomization, for manifests that Helm or kustomize has rendered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub kustomize: Option<String>,
}

/// A value that is changed in a file, or added to it.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct FileChange {
    /// Its path in the model.
    pub path: String,
    /// The file, from the folder of the import.
    pub file: String,
    /// The line before the change, counted from 1.
    pub line: usize,
    /// What the file calls the value.
    pub name: String,
    /// As the file has it; `None` if it is added.
    pub old: Option<String>,
    /// As the file will have it.
    pub new: String,
}

/// A value that cannot be written.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct ByHand {
    /// `PATH=VALUE` in the model, or the path of a larger part.
    pub value: String,
    /// Why, and what to do.
    pub why: String,
}
