//! Brings what earlier releases have stored into today's form, as it is read.
//!
//! A key that was only added needs nothing here: its field has a default.

pub(super) mod format_1;

use crate::output::signature::CommentSyntax;
use record::RunRecord;
use regex_lite::{Captures, Regex};
use search::shell::plugin_flag;
use serde_json::Value;

/// The text of a stored JSON file as this release would have written it.
pub fn migrated(json: String) -> String {
    let json = with_verdicts(without_plugin_commands(json));
    let json = with_key_derived(json, "doubt_kind", "doubt", kind_of_doubt);
    with_key_derived(json, "default_limits", "warnings", default_limits)
}

/// Before 0.5.0, the commands in a result had those of its plugins, which must not reach a new report.
fn without_plugin_commands(json: String) -> String {
    /// `--plugin=NAME=COMMAND` as one word of a shell, with or without quotes, within a string of JSON.
    const FLAG: &str = r#"'--plugin=([^=\s]+)=(?:'\\\\''|[^'])+'|--plugin=([^=\s']+)=[^\s"'`\\]+"#;
    if !json.contains("--plugin=") {
        return json;
    }
    let without_command = |found: &Captures<'_>| {
        let name = found.get(1).or(found.get(2)).map_or("", |it| it.as_str());
        plugin_flag(name, "").replace('"', "\\\"")
    };
    let flag = Regex::new(FLAG).expect("the expression is valid");
    flag.replace_all(&json, without_command).into_owned()
}

/// The SLOs of the first runs had no `verdict`, only `met` and `confidence`.
fn with_verdicts(json: String) -> String {
    const OUTCOME: &str = r#"("value":[^,]+,\s*)("met":\s*(\w+),\s*"confidence":\s*"(\w+)")"#;
    if !json.contains(r#""met":"#) || json.contains(r#""verdict": ""#) {
        return json;
    }
    let with_verdict = |found: &Captures<'_>| {
        let verdict = match (&found[3], &found[4]) {
            (_, "unclear") => "unclear",
            ("true", _) => "met",
            _ => "missed",
        };
        format!(r#"{}"verdict": "{verdict}", {}"#, &found[1], &found[2])
    };
    let outcome = Regex::new(OUTCOME).expect("the expression is valid");
    outcome.replace_all(&json, with_verdict).into_owned()
}

/// Adds the key `new` beside each key `old` from whose value one can be derived, unless the text already has it anywhere.
///
/// This edits the text because a [`Value`] of the whole would sort the figures of a record, whose order matters.
fn with_key_derived(
    json: String,
    new: &str,
    old: &str,
    derive: fn(&Value) -> Option<Value>,
) -> String {
    let old_key = format!(r#""{old}":"#);
    let new_key = format!(r#""{new}":"#);
    if !json.contains(&old_key) || json.contains(&new_key) {
        return json;
    }
    let mut pieces = json.split(&old_key);
    let mut edited = pieces.next().unwrap_or_default().to_owned();
    for after_key in pieces {
        let mut values = serde_json::Deserializer::from_str(after_key).into_iter::<Value>();
        if let Some(Ok(value)) = values.next()
            && let Some(derived) = derive(&value)
        {
            edited += &format!("{new_key} {derived}, ");
        }
        edited += &old_key;
        edited += after_key;
    }
    edited
}

/// Up to 0.5.0, only its sentence told what a doubt was about. `None` if the default kind is right.
fn kind_of_doubt(doubt: &Value) -> Option<Value> {
    let sentence = doubt.as_str()?;
    if sentence.starts_with("depends on ") {
        Some("assumed".into())
    } else if sentence.starts_with("harm even without an objective") {
        Some("implied".into())
    } else if metric_with_default_limit(sentence).is_some() {
        Some("default_limit".into())
    } else {
        None
    }
}

/// Up to 0.5.0, only the warnings of a capacity told which limits the search had set itself.
fn default_limits(warnings: &Value) -> Option<Value> {
    let sentences = warnings.as_array()?.iter().filter_map(Value::as_str);
    let metrics: Vec<&str> = sentences.filter_map(metric_with_default_limit).collect();
    (!metrics.is_empty()).then(|| metrics.into())
}

fn metric_with_default_limit(sentence: &str) -> Option<&str> {
    let (metric, _) = sentence
        .strip_prefix('`')?
        .split_once("` has no SLO, so the search keeps it within ")?;
    Some(metric)
}

/// Runs once kept the causes of degraded responses in the warm-up, which their figures do not count.
pub(super) fn drop_degraded_of_warm_up(record: &mut RunRecord) {
    let first = (record.series.warmup_s / record.series.window_s) as usize;
    (record.causes.degraded).retain(|row| row.window as usize >= first);
}

/// Whether stormglass wrote this file before its files had signatures.
pub(super) fn is_own_unsigned(text: &[u8], syntax: CommentSyntax) -> bool {
    const HEAD: usize = 4096;
    let mark = match syntax {
        CommentSyntax::Html => "<meta name=\"generator\" content=\"stormglass ",
        CommentSyntax::Roff => ".TH stormglass",
    };
    String::from_utf8_lossy(&text[..text.len().min(HEAD)]).contains(mark)
}
