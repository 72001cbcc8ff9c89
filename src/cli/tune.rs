//! `stormglass tune`: the best setting of an experiment that meets the objectives.

use crate::args::{Assumptions, Changes, Output, Threads, input_file, number};
use crate::exit::Exit;
use api::{TuneRequest, limits};
use std::path::PathBuf;

/// Options of `tune`.
#[derive(clap::Args, Debug)]
#[command(group = clap::ArgGroup::new("goal").required(true).multiple(true))]
#[command(after_help = "\
Examples:
  stormglass tune timeouts.yaml --maximize users.availability
  stormglass tune machines.yaml --minimize cost
  stormglass tune machines.yaml --minimize cost --minimize users.latency.p99    # the front")]
pub(crate) struct TuneArgs {
    /// The experiment file, whose `vary` is the space of settings. `-` is standard input.
    #[arg(value_parser = input_file(), value_name = "EXPERIMENT")]
    file: PathBuf,

    /// Make this small: a metric, a varied path, or `cost`. Two goals give the front.
    #[arg(long, value_name = "GOAL", group = "goal")]
    minimize: Vec<String>,

    /// Make this large.
    #[arg(long, value_name = "GOAL", group = "goal")]
    maximize: Vec<String>,

    /// Number of settings to try.
    #[arg(long, value_name = "N", default_value_t = TuneRequest::default().settings,
          value_parser = number(limits::SETTINGS))]
    settings: u32,

    #[command(flatten)]
    changes: Changes,

    /// Maximum number of replications of a setting.
    #[arg(long, value_name = "N", default_value_t = TuneRequest::default().max_replications,
          value_parser = number(limits::REPLICATIONS_FOR_INTERVAL))]
    max_replications: u32,

    #[command(flatten)]
    assumptions: Assumptions,

    #[command(flatten)]
    threads: Threads,

    #[command(flatten)]
    output: Output,
}

/// Reads the experiment, searches, prints and saves the result.
pub(crate) fn tune(args: TuneArgs) -> Result<Exit, Exit> {
    let mut request = TuneRequest::default();
    request.minimize = args.minimize;
    request.maximize = args.maximize;
    request.settings = args.settings;
    request.seed = args.changes.seed;
    request.max_replications = args.max_replications;
    request.as_assumed = args.assumptions.as_assumed;
    let project = args.changes.values.experiment(&args.file);
    args.output.deliver(&project, request, args.threads.threads)
}
