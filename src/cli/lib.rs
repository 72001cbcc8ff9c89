//! The program `stormglass`: reads arguments, asks `api`, prints, and ends with an exit code.
//! This crate is a part of the program, and not meant for other programs: use `stormglass-api`.

mod args;
mod check;
mod commands;
mod compare;
mod exit;
mod explain;
mod export;
mod files;
mod fit;
#[cfg(test)]
mod generated;
mod help;
mod host;
mod import;
mod interrupt;
mod manual;
mod merge;
mod messages;
mod new;
mod plugins;
mod program;
mod progress;
mod prometheus;
mod report;
mod run;
mod schema;
mod search;
mod shard;
mod sweep;
mod terminal;
mod threads;
mod trace;
mod ui;
mod validate;
mod work;

pub use host::Host;
pub use program::program_in;

use clap::error::{ContextKind, ContextValue};
use commands::Args;
use std::ffi::OsString;
use std::path::Path;
use study::shell_line;

/// Runs a command line, whose first word is the program, and returns its exit code. It takes over the signals of the
/// process and may end it.
pub fn main(words: Vec<OsString>) -> u8 {
    let matches = help::command().try_get_matches_from(words);
    let matches = matches.unwrap_or_else(|error| with_hint(error).exit());
    let args = Args::of(&matches).unwrap_or_else(|error| error.exit());
    interrupt::survive_file_size_limit();
    let command = || args.command.run().unwrap_or_else(|exit| exit);
    plugins::around(|| threads::run_on(threads::count(&matches), command)).report()
}

/// A file in the place of a command was probably meant to be run.
fn with_hint(mut error: clap::Error) -> clap::Error {
    let word = error.get(ContextKind::InvalidSubcommand);
    if let Some(ContextValue::String(word)) = word
        && Path::new(word).is_file()
    {
        let run = shell_line(["stormglass", "run", word]);
        let hint = format!("to run a model: {run}").into();
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(vec![hint]));
    }
    error
}
