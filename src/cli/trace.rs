//! `stormglass trace`: single requests of one replication, step by step.

use crate::args::{Output, Values, input_file};
use crate::exit::Exit;
use api::TraceRequest;
use std::path::PathBuf;

/// Options of `trace`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass trace shop.yaml
  stormglass trace shop.yaml --slowest 1 --failed 0
  stormglass trace shop.yaml --workload shoppers --set policies.pay.retry.attempts=1")]
pub(crate) struct TraceArgs {
    /// The model file; `-` is standard input.
    #[arg(value_parser = input_file())]
    file: PathBuf,

    #[command(flatten)]
    request: TraceRequest,

    #[command(flatten)]
    values: Values,

    #[command(flatten)]
    output: Output,
}

/// Reads the model, follows the requests, prints and saves their traces.
pub(crate) fn trace(args: TraceArgs) -> Result<Exit, Exit> {
    let project = args.values.project(&args.file);
    args.output.deliver(&project, args.request)
}
