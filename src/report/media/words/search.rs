//! What a search has measured and what its answer assumes, in words.

use crate::units::{figure, objective_name, only_if, quoted, required};
use serde_json::Value;
use study::objectives::{Harm, Objective, ObjectiveVerdict};

pub fn measured(one: &ObjectiveVerdict) -> String {
    let objective = &one.objective;
    let (unit, target) = (objective.unit, objective.target);
    let value = figure(one.value.mean.unwrap_or(f64::NAN), unit, Some(target));
    let bound = required(objective);
    match (objective.harm(), one.value.mean) {
        (Some(Harm::Growth), _) => format!("the backlog of {} keeps growing", objective.workload),
        (_, None) => format!("{}: nothing measured", metric(objective)),
        _ if is_default_limit(one) => {
            format!("{} {value} (default limit {bound})", metric(objective))
        }
        _ => format!("{} {value} (target {bound})", metric(objective)),
    }
}

/// Whether the search has set this target, and not the user.
pub fn is_default_limit(one: &ObjectiveVerdict) -> bool {
    matches!(&one.doubt, Some(doubt) if doubt.kind == study::record::DoubtKind::DefaultLimit)
}

/// `shoppers p99`.
pub fn metric(objective: &Objective) -> String {
    let name = objective_name(&objective.objective);
    format!("{} {name}", objective.workload)
}

/// The caveat of an answer that multiplies these single instances.
pub fn assumed_stateless(names: &[String]) -> Option<String> {
    let verb = if names.len() == 1 { "is" } else { "are" };
    let names = quoted(names, 3)?;
    Some(format!(
        "this assumes that {names} {verb} stateless; set `stateful: true` on a service that holds data"
    ))
}

/// `timeout 60ms`.
pub fn setting(name: &str, value: &Value) -> String {
    match value {
        Value::String(text) => format!("{name} {text}"),
        _ => format!("{name} {value}"),
    }
}

/// The answer on one `side` of an assumed value, which was `found` for the value `at`.
pub fn other_answer(
    answer: Option<String>,
    path: &str,
    side: Option<String>,
    found: &str,
    at: &str,
) -> String {
    let found = only_if(answer.is_some(), format!(" ({found} for {at})"));
    let value = side.map_or(at.to_owned(), |side| side + &found);
    let answer = answer.as_deref().unwrap_or("a different result");
    format!("or {answer} if `{path}` is {value}")
}
