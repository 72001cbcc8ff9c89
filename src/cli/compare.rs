//! `stormglass compare`: several settings under the same random numbers, and what differs.

use crate::args::{Format, Output, Values, input_file, print_latex};
use crate::exit::Exit;
use api::{CompareRequest, CompareResult};
use std::path::PathBuf;
use study::change::ChangeOutcome;

/// Options of `compare`.
#[derive(clap::Args, Debug)]
#[command(mut_arg("format", Format::with_latex))]
#[command(after_help = "\
Examples:
  stormglass compare orders.yaml --decision retries --format markdown
  stormglass compare shop.yaml shop-with-hedges.yaml
  stormglass compare shop.yaml --setting saga --setting xa --scenario 'bank down' --format markdown
  stormglass compare old.yaml new.yaml --under-faults --format markdown
  stormglass compare shop.yaml --with policies.pay.retry.attempts=1 --scenario all
  stormglass compare shop.yaml --with 'none: policies.pay.retry.attempts=1' \\
      --with 'many: policies.pay.retry.attempts=5; policies.pay.timeout=1s'")]
pub(crate) struct CompareArgs {
    /// The model files; the others are compared with the first.
    #[arg(required = true, value_name = "FILE", value_parser = input_file())]
    files: Vec<PathBuf>,

    #[command(flatten)]
    request: CompareRequest,

    #[command(flatten)]
    values: Values,

    #[command(flatten)]
    output: Output,
}

/// Reads the models, compares them, prints and saves the result.
pub(crate) fn compare(args: CompareArgs) -> Result<Exit, Exit> {
    let (mut request, output) = (args.request, args.output);
    if request.under_faults && output.format == Format::Latex {
        let why = "`--format latex` is for a table of settings; leave out `--under-faults`, or use `--format markdown`";
        return Err(Exit::bad_input(why));
    }
    request.others = args.files[1..].to_vec();
    let print = |result: &CompareResult| match (output.format, result) {
        (Format::Latex, CompareResult::Ranked(ranked)) => print_latex(&ranked.latex()),
        (format, _) => format.print(result),
    };
    let project = args.values.project(&args.files[0]);
    let answer = output.answer(&project, request, print)?;
    let is_worse = matches!(&answer.result, CompareResult::UnderFaults(change) if change.outcome == ChangeOutcome::Worse);
    Ok(match Exit::after(&answer) {
        Exit::Done if is_worse => Exit::ObjectiveMissed,
        other => other,
    })
}
