//! Brings the JSON that earlier releases have stored into today's form, as it is read.

use crate::search::shell::plugin_flag;
use regex_lite::{Captures, Regex};

/// Before 0.5.0, the commands in a result had those of its plugins, which must not reach a new report.
pub fn migrated(json: String) -> String {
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

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_commands_of_plugins_become_variables() {
        let old = r"run m.yaml '--plugin=a=TOKEN='\''x y'\'' a.py' --plugin=b=./b --seed 1";
        let new = r#"run m.yaml --plugin=a="${PLUGIN_A:?}" --plugin=b="${PLUGIN_B:?}" --seed 1"#;
        let [old, new] = [old, new].map(|command| json!({"command": command}).to_string());
        assert_eq!(migrated(old), new);
        assert_eq!(migrated(new.clone()), new);
    }
}
