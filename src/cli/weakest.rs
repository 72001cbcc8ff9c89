//! `stormglass weakest`: the smallest sets of faults that hurt.

use crate::args::{Assumptions, Changes, Output, Threads, input_file, number};
use crate::exit::Exit;
use api::{WeakestRequest, limits};
use std::path::PathBuf;
use study::weakest::{Kind, Scope};

/// Options of `weakest`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass weakest shop.yaml
  stormglass weakest shop.yaml --kinds refusing --places instance,zone
  stormglass weakest shop.yaml --kinds surge,slow --load 2x
  stormglass weakest shop.yaml --set 'failure_rates.instance.refusing={mtbf: 90d, mttr: 1h}'")]
pub(crate) struct WeakestArgs {
    /// The model file, with objectives under `slo`. `-` is standard input.
    #[arg(value_parser = input_file())]
    file: PathBuf,

    /// Only these kinds of faults: `refusing` (a crash), `silent`, `paused`, `slow`, `failing`, `surge`, `failover`,
    /// `restart`, `bad_push`, or the model's `own` [default: all].
    #[arg(long, value_name = "KIND,…", value_delimiter = ',')]
    kinds: Vec<Kind>,

    /// Only these places: `instance`, `node`, `zone`, `dependency` (a whole service), `part` (a service in one zone) [default: all].
    #[arg(long, value_name = "PLACE,…", value_delimiter = ',')]
    places: Vec<Scope>,

    /// The largest number of faults in a set.
    #[arg(long, value_name = "N", default_value_t = WeakestRequest::default().max_faults,
          value_parser = number(limits::FAULTS_IN_A_SET))]
    max_faults: u32,

    /// Multiplies the work that the search may do.
    #[arg(long, value_name = "FACTOR", default_value_t = WeakestRequest::default().effort, value_parser = factor)]
    effort: f64,

    #[command(flatten)]
    changes: Changes,

    /// Search one of the model's `scenarios`.
    #[arg(long, value_name = "NAME")]
    scenario: Option<String>,

    #[command(flatten)]
    assumptions: Assumptions,

    #[command(flatten)]
    threads: Threads,

    #[command(flatten)]
    output: Output,
}

fn factor(text: &str) -> Result<f64, &'static str> {
    let factor = text
        .parse()
        .ok()
        .filter(|it: &f64| *it > 0.0 && it.is_finite());
    factor.ok_or("expected a number above 0, such as `0.1` or `5`")
}

/// Reads the model, searches, prints and saves the result.
pub(crate) fn weakest(args: WeakestArgs) -> Result<Exit, Exit> {
    let mut request = WeakestRequest::default();
    request.kinds = args.kinds;
    request.places = args.places;
    request.max_faults = args.max_faults;
    request.effort = args.effort;
    request.scenario = args.scenario;
    request.seed = args.changes.seed;
    request.as_assumed = args.assumptions.as_assumed;
    let project = args.changes.values.project(&args.file);
    args.output.deliver(&project, request, args.threads.threads)
}
