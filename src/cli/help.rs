//! The command line with its help: the first page, which lists the commands in groups, and the wording of options.

use crate::commands::{Args, GROUPS};
use clap::{Arg, ArgAction, Command, CommandFactory};

/// The command line.
pub(crate) fn command() -> Command {
    let program = Args::command().mut_subcommands(|command| command.mut_args(worded));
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

/// Ends the help of a flag with whether it can be repeated, and with its default. The comment of a request's key has that
/// after "; by default".
fn worded(flag: Arg) -> Arg {
    let help = flag.get_help().map(ToString::to_string).unwrap_or_default();
    let (what, default) = match help.split_once("; by default ") {
        Some((what, default)) => (what, format!(" [default: {default}]")),
        None => (&*help, String::new()),
    };
    let takes_one = flag.get_num_args().is_none() && flag.get_value_delimiter().is_none();
    let repeated = match flag.get_action() {
        ArgAction::Append if takes_one => "; can be repeated",
        _ => "",
    };
    flag.help(format!("{what}{repeated}{default}"))
}
