//! `stormglass validate`: simulated figures beside what theory, real servers or a user's own traces say.

use crate::args::{Format, Values, with_stdin};
use crate::exit::Exit;
use crate::{terminal, work};
use api::{Project, ValidateRequest};
use std::path::PathBuf;

/// The text above the figures in Markdown. Its links are relative to `docs/`.
const INTRODUCTION: &str = "\
# Validation

For the accuracy of an imported model, see [the manual](accuracy.md#imported-systems).

This page shows something narrower: that the engine is right. It compares with queueing theory and with single real
servers, using models written by hand from the true settings. They do not show that a model of your system is right; to
check one against traces, see [import](import.md#check-it-against-your-traces). Models, expected values and sources are
in [models/validation](../models/validation/README.md).

A metric agrees if it is within the tolerance (1 to 5 % for theory, 10 % for servers) or within the spread of the repeated
measurements. `±` is the half-width of a 95 % confidence interval of the mean.

`stormglass validate --format markdown` prints this page; without the option it prints a shorter table, and with
`--format json` the metrics as data. It exits with code 1 if a metric disagrees that is not a known miss.

";

/// Options of `validate`.
#[derive(clap::Args, Debug)]
#[command(mut_arg("against", |flag| flag.requires("model")))]
#[command(after_help = "\
Examples:
  stormglass validate
  stormglass validate shop.yaml --against traces.json
  stormglass validate shop.yaml --against k6.json")]
pub(crate) struct ValidateArgs {
    /// A model of your own; without it, the models that come with stormglass are run.
    #[arg(value_name = "MODEL", requires = "against")]
    model: Option<PathBuf>,

    #[command(flatten)]
    request: ValidateRequest,

    #[command(flatten)]
    values: Values,

    /// How to print the result.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
}

/// Compares, shows, and fails when a figure is out.
pub(crate) fn validate(args: ValidateArgs) -> Result<Exit, Exit> {
    let project = match &args.model {
        Some(model) => with_stdin(args.values.project(model)),
        None if args.values.sets().is_empty() => Project::default(),
        None => {
            return Err(Exit::bad_input(
                "`--set` and `--load` need a model, and `--against`",
            ));
        }
    };
    let answer = work::ask(&project, args.request)?;
    let found = &answer.result;
    if args.format == Format::Markdown && args.model.is_none() {
        terminal::print(INTRODUCTION);
    }
    args.format.print(found);
    match found.disagreeing() - found.known_misses.len() {
        out if out == 0 || answer.stopped => Ok(Exit::after(&answer)),
        out => Err(Exit::Failed(format!(
            "{out} of {} metrics are outside their tolerance",
            found.figures.len()
        ))),
    }
}
