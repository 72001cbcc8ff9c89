//! `stormglass review`: a capacity review in one HTML file.

use crate::args::{Assumptions, Changes, Output, Threads, input_file};
use crate::exit::Exit;
use api::{ReviewRequest, Written};
use std::path::PathBuf;
use study::review::Growth;

/// Options of `review`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass review shop.yaml --growth 5%/month
  stormglass review shop.yaml --against traces.json")]
pub(crate) struct ReviewArgs {
    /// The model file. `-` is standard input.
    #[arg(value_parser = input_file())]
    file: PathBuf,

    /// How fast the load grows: a share per `week`, `month`, `quarter` or `year`, such as `5%/month`.
    #[arg(long, value_name = "SHARE/PERIOD", allow_hyphen_values = true)]
    growth: Option<Written<Growth>>,

    /// Traces of the real system, to show how well the model agrees with it.
    #[arg(long, value_name = "TRACES", num_args = 1..)]
    against: Vec<PathBuf>,

    /// Multiplies the length of the runs [default: 1].
    #[arg(long, value_name = "FACTOR")]
    effort: Option<f64>,

    #[command(flatten)]
    changes: Changes,

    #[command(flatten)]
    assumptions: Assumptions,

    #[command(flatten)]
    threads: Threads,

    #[command(flatten)]
    output: Output,
}

/// Reads the model, reviews it, prints the summary and saves the review.
pub(crate) fn review(args: ReviewArgs) -> Result<Exit, Exit> {
    let mut request = ReviewRequest::default();
    request.growth = args.growth;
    request.against = args.against;
    request.effort = args.effort;
    request.seed = args.changes.seed;
    request.as_assumed = args.assumptions.as_assumed;
    let project = args.changes.values.project(&args.file);
    args.output.deliver(&project, request, args.threads.threads)
}
