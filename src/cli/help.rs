//! The first page of the help, which lists the commands by the question that they answer.

use crate::commands::Args;
use clap::{Command, CommandFactory};

/// Commands that are not named here come last.
const GROUPS: [(&str, &[&str]); 6] = [
    ("Describe a system", &["new", "import", "check", "fit"]),
    (
        "What happens, and why?",
        &["run", "ui", "explain", "trace", "report"],
    ),
    (
        "Which setting is better?",
        &["compare", "tune", "sweep", "merge"],
    ),
    ("How much is needed?", &["capacity", "size", "review"]),
    ("What breaks first?", &["weakest", "stability"]),
    ("Are the figures right?", &["validate"]),
];

/// The command line with that page.
pub(crate) fn command() -> Command {
    let program = Args::command();
    let is_named = |name: &&str| GROUPS.iter().any(|(_, names)| names.contains(name));
    let all = || program.get_subcommands().map(Command::get_name);
    let others = Vec::from_iter(all().filter(|name| !is_named(name)));
    let width = all().map(str::len).max().unwrap_or_default();
    let styles = program.get_styles();
    let (header, literal) = (styles.get_header(), styles.get_literal());
    let mut page = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    for (heading, names) in GROUPS.into_iter().chain([("Other", &*others)]) {
        page += &format!("\n{header}{heading}{header:#}\n");
        for command in names.iter().filter_map(|it| program.find_subcommand(it)) {
            let (name, about) = (command.get_name(), command.get_about());
            let about = about.map(ToString::to_string).unwrap_or_default();
            page += &format!("  {literal}{name:width$}{literal:#}  {about}\n");
        }
    }
    page += &format!("\n{header}Options{header:#}\n{{options}}{{after-help}}");
    program.help_template(page)
}
