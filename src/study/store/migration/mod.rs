//! Brings what earlier releases have stored into today's form, as it is read.
//!
//! A key that was only added needs nothing here: its field has a default.

pub(super) mod format_1;

use crate::output::signature::CommentSyntax;
use record::RunRecord;
use regex_lite::{Captures, Regex};
use search::shell::plugin_flag;

/// The text of a stored JSON file as this release would have written it.
pub fn migrated(json: String) -> String {
    with_verdicts(without_plugin_commands(json))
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
