//! What a reader of a decision needs beside its figures: the question, the system, the keys of each setting, and the scenarios.

use diagnosis::settings::events;
use diagnosis::units::{count, duration, figure};
use measure::topology::topology;
use model::{EventId, FaultKind, Loaded, Model, Set, Source, Workload, lint, peak_offered_rate};
use record::Topology;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use trials::changed::changed_values;

/// What a comparison is about.
#[derive(Clone, PartialEq, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct DecisionContext {
    /// The name of the decision in the model; absent if flags have named the settings.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub decision: Option<String>,
    /// Its question.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub question: Option<String>,
    /// The parts of the first model.
    pub topology: Topology,
    /// A sentence for each of its workloads.
    pub load: Vec<String>,
    /// In the order of the comparison.
    pub settings: Vec<Described>,
    /// In the order of the table.
    pub scenarios: Vec<Described>,
    /// Sentences on the settings and scenarios that were added without being named.
    pub added: Vec<String>,
    /// Other values than the assumed ones, with which another setting is clearly first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub other_choices: Vec<OtherChoice>,
    /// Whether the search for such values has ended early, at a stop or at its limit of work.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_untried_values: bool,
    /// The command that repeats the comparison; null if no command can.
    pub command: Option<String>,
}

/// The setting that ranks first with other values than the assumed ones.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct OtherChoice {
    /// These values, as PATH=VALUE.
    pub sets: Vec<String>,
    /// The name of the setting.
    pub first: String,
}

/// A setting or a scenario.
#[derive(Clone, PartialEq, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Described {
    /// Its name in the comparison.
    pub name: String,
    /// For a scenario, what happens; for a setting, its `changes`.
    pub words: String,
    /// Its file if that is another one, and its changes as PATH=VALUE.
    pub keys: Vec<String>,
    /// The values that it changes, each as `PATH: OLD → NEW` or `PATH: NEW`.
    #[serde(default)]
    pub changes: Vec<String>,
    /// For a setting: what `check` says about the model with it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
}

impl DecisionContext {
    /// It has no settings and scenarios yet.
    pub fn of(model: &Model) -> Self {
        Self {
            topology: topology(model),
            load: Vec::from_iter(model.workloads.iter().map(|own| load(model, own))),
            ..Self::default()
        }
    }
}

impl Described {
    /// A setting: what `new` has in place of `old`, after these `sets`.
    pub fn setting(name: &str, models: [&Loaded; 2], sets: &[Set]) -> Self {
        let changes = if models[0].sources.text() == models[1].sources.text() {
            Vec::from_iter(
                sets.iter()
                    .filter(|set| set.path != "name")
                    .map(|set| as_change(models[0], set)),
            )
        } else {
            changed_values(models, sets.iter())
        };
        let warnings = lint(models[1]).into_iter();
        Self {
            name: name.to_owned(),
            words: changes.join("; "),
            keys: sets.iter().map(Set::to_string).collect(),
            changes,
            warnings: warnings
                .map(|it| in_words(it.key(), it.message()))
                .collect(),
        }
    }

    /// A scenario: all that happens in `new`, and what else it has in place of `old`.
    pub fn scenario(name: &str, models: [&Loaded; 2], sets: &[Set]) -> Self {
        let mut changes = changed_values(models, sets.iter());
        changes.retain(|change| !change.starts_with("faults"));
        let words = happenings(&models[1].model).join(" ");
        Self {
            name: name.to_owned(),
            words: if words.is_empty() {
                "No fault is injected.".to_owned()
            } else {
                words
            },
            keys: sets.iter().map(Set::to_string).collect(),
            changes,
            warnings: Vec::new(),
        }
    }
}

/// A warning that names no part of the model gets its key.
fn in_words(key: &str, message: &str) -> String {
    if message.contains(['`', '→']) {
        message.to_owned()
    } else {
        format!("`{key}`: {message}")
    }
}

/// `PATH: OLD → NEW`, or only `PATH: NEW` where the model has no single value.
fn as_change(old: &Loaded, Set { path, value }: &Set) -> String {
    match old
        .sources
        .value(path)
        .filter(|it| !it.starts_with(['{', '[']))
    {
        Some(old) => format!("{path}: {old} → {value}"),
        None => format!("{path}: {value}"),
    }
}

fn load(model: &Model, Workload { name, source, .. }: &Workload) -> String {
    let most = match source {
        Source::Poisson(rates) | Source::Deterministic(rates) if rates.0.len() > 1 => "up to ",
        _ => "",
    };
    match (source, peak_offered_rate(source, model.run.duration)) {
        (Source::Closed { users, .. }, _) => {
            format!("`{name}` has {} users.", count((*users).into()))
        }
        (_, Some(rate)) => format!("`{name}` sends {most}{} req/s.", figure(rate)),
        (_, None) => format!("`{name}` sends one batch."),
    }
}

/// A sentence for each fault or change of a model.
fn happenings(model: &Model) -> Vec<String> {
    let all = events::events(model, 0.0).filter(|event| !event.id.is_load());
    Vec::from_iter(all.map(|event| {
        let when = match event.start.map(|start| start.as_secs_f64()) {
            Some(0.0) => "From the start".to_owned(),
            Some(start_s) => format!("After {}", duration(1e3 * start_s)),
            None => "Repeatedly".to_owned(),
        };
        let remark = match event.id {
            EventId::Fault(at) if matches!(model.faults[at].kind, FaultKind::Errors { .. }) => {
                ", after doing their work"
            }
            _ => "",
        };
        format!("{when}, {}{remark}.", events::words(model, &event))
    }))
}
