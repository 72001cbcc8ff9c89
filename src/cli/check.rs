//! `stormglass check`: mistakes in model files.

use crate::args::{Format, Values, input_file};
use crate::exit::Exit;
use crate::messages::{draw, warn};
use crate::terminal;
use api::{CheckRequest, CheckResult, Progress};
use schemars::JsonSchema;
use serde::Serialize;
use std::path::PathBuf;

/// Options of `check`.
#[derive(clap::Args, Debug)]
#[command(
    after_help = "Examples:\n  stormglass check models/checkout.yaml\n  stormglass check --strict models/*.yaml"
)]
pub(crate) struct CheckArgs {
    /// Treat warnings as errors, except those about risks: exit with code 2.
    #[arg(long)]
    strict: bool,

    #[command(flatten)]
    request: CheckRequest,

    #[command(flatten)]
    values: Values,

    /// What to print; `json` also lists the errors and warnings.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,

    /// The model or experiment files; `-` is standard input.
    #[arg(required = true, value_name = "FILE", value_parser = input_file())]
    files: Vec<PathBuf>,
}

/// What `check` has found.
#[derive(Default, Serialize, JsonSchema)]
pub(crate) struct Checked {
    /// In the order of the command line.
    files: Vec<CheckResult>,
}

/// Reads every file, also after one with errors.
pub(crate) fn check(args: CheckArgs) -> Result<Exit, Exit> {
    let mut checked = Checked::default();
    let (mut mistakes, mut has_failed) = (String::new(), false);
    for file in &args.files {
        let project = args.values.project(file);
        let answer = project.ask(args.request.clone(), &Progress::new())?;
        let mut found = answer.result;
        let is_advisory = |warning: &api::Diagnostic| {
            warning.origin().is_some_and(model::Diagnostic::is_advisory)
        };
        let fails_strictly = args.strict && !found.warnings.iter().all(is_advisory);
        has_failed |= !found.valid || fails_strictly;
        if args.format == Format::Json {
            found.warnings.extend(answer.warnings);
            checked.files.push(found);
            continue;
        }
        warn(&answer.warnings);
        mistakes += &draw(&found.errors);
        if found.valid {
            args.format.print(&found);
        }
        if fails_strictly {
            mistakes += &draw(&found.warnings);
        } else {
            terminal::eprint(&draw(&found.warnings));
        }
    }
    if args.format == Format::Json {
        terminal::print_json(&study::to_json(&checked));
    }
    if has_failed {
        Err(Exit::BadInput(mistakes))
    } else {
        Ok(Exit::Done)
    }
}
