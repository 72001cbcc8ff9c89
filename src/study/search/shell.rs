//! Quotes commands for a shell.

use model::Set;
use std::sync::OnceLock;

/// Gives the flags of this process without which its models do not run, quoted, each after a space. Only printed commands
/// depend on them.
static KEPT_FLAGS: OnceLock<fn() -> String> = OnceLock::new();

/// Lets every command that this process suggests end with these flags. Only the first call counts.
pub fn keep_in_commands(flags: fn() -> String) {
    KEPT_FLAGS.get_or_init(|| flags);
}

/// What a suggested command ends with.
pub fn kept_flags() -> String {
    KEPT_FLAGS.get().map(|flags| flags()).unwrap_or_default()
}

/// The flag for a plugin in a result, which leaves its command to a variable: `--plugin=gate="${PLUGIN_GATE:?v1}"`. Commands
/// may have tokens in them, and results are passed on. If the variable is not set, the shell prints the version.
pub fn plugin_flag(name: &str, version: &str) -> String {
    let is_foreign = |c: char| !c.is_ascii_alphanumeric();
    let plain = |text: &str| text.replace(|c| is_foreign(c) && !"._+".contains(c), "-");
    let variable = name.replace(is_foreign, "_").to_ascii_uppercase();
    let value = format!("${{PLUGIN_{variable}:?{}}}", plain(version));
    format!("{}\"{value}\"", quoted(&format!("--plugin={name}=")))
}

/// A command of stormglass with these arguments.
pub fn command_line<'w>(arguments: impl IntoIterator<Item = &'w str>) -> String {
    format!("stormglass {}{}", shell_line(arguments), kept_flags())
}

/// The command that runs a model file with these changes, followed by options with numbers.
pub fn run_command(file: &str, sets: &[Set], options: &[(&str, u64)]) -> String {
    bare_run_command(file, sets, options) + &kept_flags()
}

/// The same without the kept flags, which a sweep stores by itself.
pub(crate) fn bare_run_command(file: &str, sets: &[Set], options: &[(&str, u64)]) -> String {
    let mut line = shell_line(["stormglass", "run", file]);
    for set in sets {
        line += &format!(" --set {}", quoted(&set.to_string()));
    }
    for (option, value) in options {
        line += &format!(" {option} {value}");
    }
    line
}

/// A command for a POSIX shell, whatever characters its words have.
pub fn shell_line<'w>(words: impl IntoIterator<Item = &'w str>) -> String {
    /// Flags whose value begins with what the user has chosen.
    const WITH_TEXT: [&str; 6] = [
        "--scenario",
        "--setting",
        "--with",
        "--metric",
        "--growth",
        "--out",
    ];
    let (mut line, mut previous) = (String::new(), "");
    for word in words {
        // As a word of its own, such a value would be taken for a flag.
        if WITH_TEXT.contains(&previous) && word.starts_with('-') {
            line.push('=');
        } else if !line.is_empty() {
            line.push(' ');
        }
        line += &quoted(word);
        previous = word;
    }
    line
}

fn quoted(word: &str) -> String {
    let safe = |c: char| c.is_ascii_alphanumeric() || "_-./:=,%+@".contains(c);
    if !word.is_empty() && word.chars().all(safe) {
        return word.to_owned();
    }
    if !word.chars().any(char::is_control) {
        return format!("'{}'", word.replace('\'', r"'\''"));
    }
    // Control characters are written as numbers.
    let mut quoted = "$'".to_owned();
    for letter in word.chars() {
        match letter {
            '\'' | '\\' => quoted.extend(['\\', letter]),
            letter if letter.is_control() => {
                let bytes = letter.to_string().into_bytes();
                quoted.extend(bytes.iter().map(|byte| format!("\\{byte:03o}")));
            }
            letter => quoted.push(letter),
        }
    }
    quoted + "'"
}
