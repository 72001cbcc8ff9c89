//! `stormglass capacity`: the highest load at which a model meets its objectives.

use crate::args::{Changes, Output, Threads, input_file};
use crate::assumptions::Assumptions;
use crate::exit::{Exit, after_result};
use crate::files::Sink;
use crate::input::{Input, with_location};
use crate::quantities::Share;
use crate::work;
use model::Set;
use report::{capacity_files, capacity_page};
use std::path::PathBuf;
use std::sync::Arc;
use study::assumptions::Assumed;
use study::capacity::CapacityPlan;
use study::{Loss, Progress, ResultKind, to_json};

/// Width of the interval, as a share of the capacity, without `--within`.
const WITHIN: f64 = 0.02;

/// Options of `capacity`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass capacity shop.yaml
  stormglass capacity shop.yaml --workload shoppers --without node:a-1 --without zone:a
  stormglass capacity shop.yaml --set policies.pay.retry.attempts=1 --within 1%")]
pub(crate) struct CapacityArgs {
    /// The model file; without objectives under `slo`, its capacity is where it saturates. `-` is standard input.
    #[arg(value_parser = input_file())]
    file: PathBuf,

    /// The one workload whose load grows [default: all that have a rate, in proportion].
    #[arg(long, value_name = "NAME")]
    workload: Option<String>,

    #[command(flatten)]
    changes: Changes,

    /// Also find the capacity without this part: `node:a-1`, `zone:a`, `instance:pay-1`, `service:mail`, or
    /// several joined by commas; can be repeated.
    #[arg(long, value_name = "PLACE")]
    without: Vec<Loss>,

    /// Leave out the model's own faults.
    #[arg(long)]
    calm: bool,

    /// Width of the interval around the capacity, as a share of it, such as `1%`. Exits with code 4 if that is not
    /// reached [default: 2%, never code 4].
    #[arg(long, value_name = "SHARE")]
    within: Option<Share>,

    /// Initial number of replications per load.
    #[arg(long, value_name = "N", default_value_t = 8,
          value_parser = clap::value_parser!(u32).range(2..=1_000_000))]
    replications: u32,

    /// Maximum number of replications per load.
    #[arg(long, value_name = "N", default_value_t = 64,
          value_parser = clap::value_parser!(u32).range(2..=1_000_000))]
    max_replications: u32,

    /// Number of extra loads for the latency curve.
    #[arg(long, value_name = "N", default_value_t = 12,
          value_parser = clap::value_parser!(u32).range(0..=1000))]
    points: u32,

    #[command(flatten)]
    assumptions: Assumptions,

    #[command(flatten)]
    threads: Threads,

    #[command(flatten)]
    output: Output,
}

/// Reads the model, searches, prints and saves the result.
pub(crate) fn capacity(args: &CapacityArgs) -> Result<Exit, Exit> {
    let input = Input::read(&args.file).map_err(Exit::BadInput)?;
    let mut sets = args.changes.values.sets();
    sets.extend(args.calm.then(|| Set::new("faults", "[]")));
    let loaded = input.model(&sets).map_err(Exit::BadInput)?;
    let model = &loaded.model;
    let name = format!("{}-capacity", model.name);
    let sink = Sink::open(
        &args.output,
        ResultKind::Capacity,
        vec![&args.file],
        name,
        None,
    )?;
    let plan = CapacityPlan {
        workload: args.workload.clone(),
        without: args.without.clone(),
        seed: args.changes.seed,
        replications: args.replications,
        most: args.max_replications.max(args.replications),
        within: args.within.map_or(WITHIN, |share| share.0),
        points: args.points,
    };
    let progress = Arc::new(Progress::new());
    let search = || {
        let record = study::capacity::capacity(model, &plan, &progress);
        record.map_err(|error| with_location(error, &args.file, &loaded))
    };
    let mut record = work::run(args.threads.threads, &progress, search)?;
    let assumed = [Assumed::new(&input.template, &sets, &loaded)];
    let search = || study::capacity::ranges(&assumed[0], &plan, &record, &progress);
    record.assumptions = args
        .assumptions
        .search(&assumed, args.threads, &progress, search)?;
    if !model.faults.is_empty() {
        record.warnings.push(
            "the model's own faults are part of every run; `--calm` leaves them out".to_owned(),
        );
    }
    sink.deliver(&record, to_json, capacity_page, capacity_files)?;
    let is_precise = args.within.is_none() || record.precise;
    let is_stopped = progress.is_stopped();
    Ok(after_result(record.violations, is_stopped, is_precise))
}
