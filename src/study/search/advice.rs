//! What a search advises: its command and its patch.

use super::shell::run_command;
use itertools::Itertools;
use model::{Loaded, Set};
use record::advice::Unsaved;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Number, Value};
use similar::TextDiff;

pub use record::advice::{Advice, ByHand, Export, FileChange, Fix, LibraryBlock, Settings};

/// An assumed value with which the answer would be another.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct OtherAnswer<Outcome> {
    /// The assumption.
    pub path: String,
    /// The answer changes below this value.
    pub below: Option<String>,
    /// The answer changes above this value.
    pub above: Option<String>,
    /// The end of its range, or the alternative, that was tried.
    pub at: String,
    /// The outcome there; `unfinished` if the search was not repeated.
    pub outcome: Outcome,
    /// The values that are different there.
    pub settings: Settings,
}

/// The file that advice is about.
#[derive(Clone, Copy, Debug)]
pub struct ModelFile<'a> {
    /// Its path.
    pub name: &'a str,
    /// Its text.
    pub text: &'a str,
    /// The changes with which the question was asked.
    pub sets: &'a [Set],
}

impl<'a> ModelFile<'a> {
    /// The file from which a model was `loaded` with these sets.
    pub fn new(name: &'a str, loaded: &'a Loaded, sets: &'a [Set]) -> Self {
        let text = loaded.sources.text();
        Self { name, text, sets }
    }
}

/// `is_new` tells the settings that differ from those with which the question was asked.
pub(crate) fn advise(file: ModelFile<'_>, all: &[Set], is_new: impl Fn(&Set) -> bool) -> Advice {
    // The file itself does not have what was only set for the question.
    let was_set = |set: &Set| file.sets.iter().any(|own| own.path == set.path);
    let changes = latest(all.iter().filter(|set| is_new(set) || was_set(set)));
    let kept = file.sets.iter();
    let kept = kept.filter(|own| changes.iter().all(|set| set.path != own.path));
    let sets = Vec::from_iter(kept.chain(&changes).cloned());
    // A set that replaces a whole map would take its comments with it.
    let is_within = |set: &Set| {
        let mut maps = all.iter().map(|map| format!("{}.", map.path));
        maps.any(|map| set.path.starts_with(&map))
    };
    let edited = model::edited(file.text, &changes)
        .filter(|text| text != file.text && !all.iter().any(is_within));
    Advice {
        settings: settings(all),
        command: (!changes.is_empty()).then(|| run_command(file.name, &sets, &[])),
        patch: edited.map(|text| diff(file, &text)),
        export: None,
        library: Vec::new(),
        sets: Unsaved(sets),
    }
}

/// Keeps only the last set of each path, in its place.
pub(crate) fn latest<'s>(sets: impl DoubleEndedIterator<Item = &'s Set>) -> Vec<Set> {
    let mut kept = Vec::from_iter(sets.rev().unique_by(|set| &set.path).cloned());
    kept.reverse();
    kept
}

/// The patch that gives a file this text.
pub fn diff(file: ModelFile<'_>, text: &str) -> String {
    let diff = TextDiff::from_lines(file.text, text);
    diff.unified_diff().header(file.name, file.name).to_string()
}

/// Later sets win.
pub(crate) fn settings(sets: &[Set]) -> Settings {
    let entry = |set: &Set| {
        let number = set.value.parse::<Number>().map(Value::Number);
        let value = number.unwrap_or_else(|_| set.value.as_str().into());
        (set.path.clone(), value)
    };
    sets.iter().map(entry).collect()
}
