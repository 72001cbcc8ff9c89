//! `stormglass stability`: the load above which a system does not recover from a fault.

use crate::args::{Changes, Output, Threads, input_file};
use crate::exit::{Exit, after_result};
use crate::files::Sink;
use crate::input::{Input, with_location};
use crate::quantities::{PositiveDuration, Rate, Share, Vary};
use crate::work;
use model::{Loaded, Model, Set};
use report::{stability_files, stability_page};
use std::path::PathBuf;
use std::sync::Arc;
use study::stability::StabilityPlan;
use study::{Progress, ResultKind, to_json};

/// Options of `stability`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass stability shop.yaml
  stormglass stability shop.yaml --load 100/s,200/s,300/s --trigger 1s,10s,60s
  stormglass stability shop.yaml --vary policies.browser.retry.attempts=1,2,3")]
pub(crate) struct StabilityArgs {
    /// The model file, with faults that end; `-` is standard input.
    #[arg(value_parser = input_file())]
    file: PathBuf,

    /// The workload whose load is varied and whose recovery is measured [default: the only one with a rate].
    #[arg(long, value_name = "NAME")]
    workload: Option<String>,

    #[command(flatten)]
    changes: Changes,

    /// The loads to try, such as `100/s,200/s` [default: evenly up to the capacity].
    #[arg(long, value_name = "RATE,…", value_delimiter = ',')]
    load: Vec<Rate>,

    /// Number of loads to try, without `--load`.
    #[arg(long, value_name = "N", default_value_t = 10, conflicts_with = "load",
          value_parser = clap::value_parser!(u32).range(1..=1000))]
    points: u32,

    /// How long the faults last, such as `1s,10s,60s` [default: as in the model].
    #[arg(long, value_name = "DURATION,…", value_delimiter = ',')]
    trigger: Vec<PositiveDuration>,

    /// Repeat everything for each value of a setting.
    #[arg(long, value_name = "PATH=VALUE,…")]
    vary: Option<Vary>,

    /// Number of replications for each load and trigger.
    #[arg(long, value_name = "N", default_value_t = 4,
          value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    replications: u32,

    /// Minimum share of requests that a healthy system answers.
    #[arg(long, value_name = "SHARE", default_value = "90%")]
    healthy: Share,

    /// Width of the interval around the boundary, as a share of the load.
    #[arg(long, value_name = "SHARE", default_value = "5%")]
    within: Share,

    #[command(flatten)]
    threads: Threads,

    #[command(flatten)]
    output: Output,
}

/// Reads the model, tries the loads, prints and saves the result.
pub(crate) fn stability(args: &StabilityArgs) -> Result<Exit, Exit> {
    let (settings, first) = settings(args).map_err(Exit::BadInput)?;
    let name = format!("{}-stability", first.model.name);
    let sink = Sink::open(
        &args.output,
        ResultKind::Stability,
        vec![&args.file],
        name,
        None,
    )?;
    let plan = StabilityPlan {
        workload: args.workload.clone(),
        loads: args.load.iter().map(|load| load.0).collect(),
        points: args.points,
        triggers: args.trigger.iter().map(|length| length.0).collect(),
        vary: args.vary.as_ref().map(|vary| vary.path.clone()),
        replications: args.replications,
        seed: args.changes.seed,
        healthy: args.healthy.0,
        within: args.within.0,
    };
    let progress = Arc::new(Progress::new());
    let search = || {
        let record = study::stability::stability(&settings, &plan, &progress);
        record.map_err(|error| with_location(error, &args.file, &first))
    };
    let record = work::run(args.threads.threads, &progress, search)?;
    sink.deliver(&record, to_json, stability_page, stability_files)?;
    Ok(after_result(record.violations, progress.is_stopped(), true))
}

type Settings = Vec<(String, Model)>;

/// The model with each value of `--vary`, and the first of these models with its places in the file.
fn settings(args: &StabilityArgs) -> Result<(Settings, Loaded), String> {
    let input = Input::read(&args.file)?;
    let Some(vary) = &args.vary else {
        let loaded = input.model(&args.changes.sets)?;
        return Ok((vec![(String::new(), loaded.model.clone())], loaded));
    };
    let mut settings = Vec::new();
    let mut first = None;
    for value in &vary.values {
        let own = Set::new(vary.path.clone(), value.clone());
        let loaded = input.model(&[&args.changes.sets[..], &[own]].concat())?;
        settings.push((value.clone(), loaded.model.clone()));
        first.get_or_insert(loaded);
    }
    let first = first.ok_or("error: `--vary` needs a value\n")?;
    Ok((settings, first))
}
