//! The program `stormglass`: reads arguments, asks `api`, prints, and ends with an exit code.

mod args;
mod capacity;
mod check;
mod commands;
mod compare;
mod exit;
mod explain;
mod files;
mod fit;
mod help;
mod host;
mod import;
mod interrupt;
mod manual;
mod merge;
mod messages;
mod new;
mod program;
mod progress;
mod report;
mod review;
mod run;
mod shard;
mod size;
mod stability;
mod sweep;
mod terminal;
mod trace;
mod tune;
mod ui;
mod validate;
mod weakest;
mod work;

pub use host::Host;
pub use program::program_in;

use clap::FromArgMatches;
use clap::error::{ContextKind, ContextValue};
use commands::{Args, Command, SchemaOf};
use exit::Exit;
use std::ffi::OsString;
use std::path::Path;
use study::shell_line;

/// Runs a command line, whose first word is the program, and returns its exit code. It takes over the signals of the
/// process and may end it.
pub fn main(words: Vec<OsString>) -> u8 {
    let matches = help::command().try_get_matches_from(words);
    let args = matches.and_then(|matches| Args::from_arg_matches(&matches));
    let args = args.unwrap_or_else(|error| with_hint(error).exit());
    let exit = match args.command {
        Command::New(args) => new::new(args),
        Command::Import(args) => import::import(args),
        Command::Run(args) => run::run(args),
        Command::Check(args) => check::check(args),
        Command::Explain(args) => explain::explain(args),
        Command::Report(args) => report::report(args),
        Command::Ui(args) => ui::ui(&args),
        Command::Trace(args) => trace::trace(args),
        Command::Compare(args) => compare::compare(&args),
        Command::Sweep(args) => sweep::sweep(args),
        Command::Merge(args) => merge::merge(args),
        Command::Capacity(args) => capacity::capacity(args),
        Command::Size(args) => size::size(args),
        Command::Tune(args) => tune::tune(args),
        Command::Weakest(args) => weakest::weakest(args),
        Command::Review(args) => review::review(args),
        Command::Stability(args) => stability::stability(args),
        Command::Validate(args) => validate::validate(&args),
        Command::Fit(args) => fit::fit(args),
        Command::Schema { of } => schema(of),
        Command::Completions { shell } => manual::completions(shell),
        Command::Man { out } => manual::man(out.as_deref()),
    };
    exit.unwrap_or_else(|exit| exit).report()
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

fn schema(of: SchemaOf) -> Result<Exit, Exit> {
    let schema = match of {
        SchemaOf::Model => model::schema(),
        SchemaOf::Experiment => model::experiment_schema(),
        SchemaOf::Results => study::results_schema(),
        SchemaOf::Comparison => study::schema_of::<study::compare::Comparison>(),
        SchemaOf::Change => study::schema_of::<study::change::Change>(),
        SchemaOf::Capacity => study::schema_of::<study::capacity::Capacity>(),
        SchemaOf::Size => study::schema_of::<study::size::Size>(),
        SchemaOf::Tune => study::schema_of::<study::tune::Tune>(),
        SchemaOf::Weakest => study::schema_of::<study::weakest::Weakest>(),
        SchemaOf::Review => study::schema_of::<study::review::Review>(),
        SchemaOf::Stability => study::schema_of::<study::stability::Stability>(),
        SchemaOf::Trace => study::schema_of::<study::trace::record::Traces>(),
        SchemaOf::Fit => study::schema_of::<study::fit::Fit>(),
        SchemaOf::Explanation => study::schema_of::<study::explain::Explanation>(),
        SchemaOf::Plan => study::sweep::plan_schema(),
        SchemaOf::Manifest => study::sweep::manifest_schema(),
        SchemaOf::Check => study::schema_of::<check::Checked>(),
        SchemaOf::Validation => study::schema_of::<api::Agreement>(),
        SchemaOf::Message => api::message_schema(),
        SchemaOf::Reply => api::reply_schema(),
    };
    terminal::print_json(schema.trim_end());
    Ok(Exit::Done)
}
