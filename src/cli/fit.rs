//! `stormglass fit`: finds unknown values of a model from measured figures.

use crate::args::{Format, Values, input_file, with_stdin};
use crate::exit::Exit;
use crate::{messages, terminal, work};
use api::{FitRequest, FitResult};
use std::path::PathBuf;

/// Options of `fit`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass fit shop.yaml --to traces.json
  stormglass fit shop.yaml --to traces.json --unknown services.db.workers=1..64
  stormglass fit shop.yaml --to outage.csv --unknown services.db.workers=1..64 \\
      --unknown network.within_zone.latency=100us..10ms

A CSV file has the columns `metric` (as in experiments, such as `shoppers.latency.p95`) and `value`, and optionally `spread` (half of the value's 95 % interval), `from` and `to` (the part of the run, such as `5m` and `6m`).")]
pub(crate) struct FitArgs {
    /// The model file; `-` is standard input.
    #[arg(value_name = "MODEL", value_parser = input_file())]
    model: PathBuf,

    #[command(flatten)]
    request: FitRequest,

    #[command(flatten)]
    values: Values,

    /// What to print.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
}

/// Finds the values, and prints them with the figures.
pub(crate) fn fit(args: FitArgs) -> Result<Exit, Exit> {
    let has_unknowns = !args.request.unknowns.is_empty();
    let project = with_stdin(args.values.project(&args.model));
    let result = work::ask(&project, args.request)?.result;
    let FitResult { fit, assumed, .. } = &result;
    if !has_unknowns && fit.found.len() < *assumed {
        messages::note(&format!(
            "fitting {} of {assumed} assumed values, those that matter most; the others stay as assumed",
            fit.found.len()
        ));
    }
    match args.format {
        Format::Json => terminal::print_json(&study::to_json(fit)),
        format => format.print(&result),
    }
    if fit.stopped.is_some() {
        return Ok(if crate::interrupt::has_come() {
            Exit::Interrupted(None)
        } else {
            Exit::Imprecise
        });
    }
    if fit.fits {
        return Ok(Exit::Done);
    }
    let advice = if has_unknowns && *assumed > 0 {
        "leave out `--unknown` to fit what the model assumes"
    } else {
        "widen the ranges, or check what else differs, such as `threading`, timeouts, the load and the faults"
    };
    Err(Exit::Failed(format!(
        "no value fits the measurements: {advice}"
    )))
}
