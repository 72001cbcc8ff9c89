//! The decisions and the scenarios of a model, as a page lists them.

use crate::Diagnostic;
use crate::error::diagnostics;
use crate::questions::edit::Document;
use model::{Loaded, Template, VariantName, WrittenValue};
use schemars::JsonSchema;
use serde::Serialize;

/// A scenario or an option.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(super) struct VariantPart {
    name: String,
    /// The decision of an option.
    decision: Option<String>,
    /// How often a scenario happens, or empty.
    frequency: String,
    /// The changes with which it is run, as `PATH=VALUE`.
    set: Vec<String>,
    /// Why it does not apply to the model.
    error: Option<String>,
}

impl VariantPart {
    pub(super) fn has_frequency(&self) -> bool {
        !self.frequency.is_empty()
    }
}

/// A decision, without its options.
#[derive(Clone, Debug, Serialize, JsonSchema)]
pub(super) struct DecisionPart {
    name: String,
    question: String,
    /// The name of the unchanged model, or empty.
    today: String,
    /// `None` stands for all.
    scenarios: Option<Vec<String>>,
}

/// The scenarios and then the options; and their errors.
pub(super) fn variants(
    template: &Template,
    loaded: &Loaded,
    document: &Document,
) -> (Vec<VariantPart>, Vec<Diagnostic>) {
    let mut errors = Vec::new();
    let part = |(variant, read): (VariantName, Result<model::Scenario, model::Report>)| {
        let frequency = document
            .get(&variant.path())
            .map(|it| word(&it, "frequency"));
        let (set, error) = match read {
            Ok(scenario) => {
                let sets = scenario.sets.iter().filter(|set| set.path != "name");
                (sets.map(ToString::to_string).collect(), None)
            }
            Err(report) => {
                let own = diagnostics(report.diagnostics());
                let error = own.first().map(|it| it.message.clone());
                errors.extend(own);
                (Vec::new(), error)
            }
        };
        let (decision, name) = match variant {
            VariantName::Scenario(name) => (None, name),
            VariantName::Option(decision, name) => (Some(decision), name),
        };
        VariantPart {
            name,
            decision,
            frequency: frequency.unwrap_or_default(),
            set,
            error,
        }
    };
    let all = document.variant_names().into_iter();
    let parts = all.zip(template.each_scenario(loaded)).map(part).collect();
    errors.extend(
        model::decisions(&loaded.sources)
            .err()
            .iter()
            .flat_map(|it| diagnostics(it.diagnostics())),
    );
    (parts, errors)
}

pub(super) fn decisions(document: &Document) -> Vec<DecisionPart> {
    let all = document.get("decisions").map(|it| it.children());
    let part = |(name, decision): (String, std::rc::Rc<WrittenValue>)| DecisionPart {
        name,
        question: word(&decision, "question"),
        today: word(&decision, "today"),
        scenarios: decision.get("scenarios").map(|list| {
            let names = list.children().into_iter();
            names.map(|(_, it)| it.word().to_owned()).collect()
        }),
    };
    all.into_iter().flatten().map(part).collect()
}

fn word(map: &WrittenValue, key: &str) -> String {
    map.get(key)
        .map(|it| it.word().to_owned())
        .unwrap_or_default()
}
