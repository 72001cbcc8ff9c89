//! `stormglass trace`: single requests of one replication, step by step.

use crate::args::{Changes, Output, input_file};
use crate::exit::{Exit, after_result};
use crate::files::{Sink, save};
use crate::input::{Input, with_location};
use crate::work;
use model::Set;
use std::path::PathBuf;
use std::sync::Arc;
use study::trace::TraceOptions;
use study::{Progress, ResultKind};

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

    /// Number of slowest successful requests to show.
    #[arg(long, value_name = "N", default_value_t = 5,
          value_parser = clap::value_parser!(u32).range(0..=1000))]
    slowest: u32,

    /// Number of failed requests to show, sampled across kinds of failure and time.
    #[arg(long, value_name = "N", default_value_t = 5,
          value_parser = clap::value_parser!(u32).range(0..=1000))]
    failed: u32,

    /// Only requests of this workload.
    #[arg(long, value_name = "NAME")]
    workload: Option<String>,

    #[command(flatten)]
    changes: Changes,

    /// The replication to follow, counted from 0.
    #[arg(long, value_name = "N", default_value_t = 0)]
    replication: u32,

    #[command(flatten)]
    output: Output,
}

/// Reads the model, follows the requests, prints and saves their traces.
pub(crate) fn trace(args: &TraceArgs) -> Result<Exit, Exit> {
    let input = Input::read(&args.file).map_err(Exit::BadInput)?;
    let seed = args.changes.seed;
    let seed = seed.map(|n| Set::new("run.seed", n.to_string()));
    let sets: Vec<Set> = args.changes.values.sets().into_iter().chain(seed).collect();
    let loaded = input.model(&sets).map_err(Exit::BadInput)?;
    let name = format!("{}-trace", loaded.model.name);
    let sink = Sink::open(
        &args.output,
        ResultKind::Traces,
        vec![&args.file],
        name,
        None,
    )?;
    let options = TraceOptions {
        slowest: args.slowest,
        failed: args.failed,
        replication: args.replication,
        workload: args.workload.clone(),
    };
    let progress = Arc::new(Progress::new());
    let follow = || {
        let traces = study::trace::trace(&loaded.model, &options, &progress);
        traces.map_err(|error| with_location(error, &args.file, &loaded))
    };
    let traces = work::run(Some(1), &progress, follow)?;
    let format = args.output.format;
    format.print(
        |style| report::trace_page(&traces, style),
        || study::to_json(&traces),
    );
    if let Some(out_dir) = &sink.out_dir {
        save(out_dir, format, Ok(report::trace_files(&traces)), [])?;
    }
    Ok(after_result(0, progress.is_stopped(), true))
}
