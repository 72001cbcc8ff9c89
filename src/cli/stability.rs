//! `stormglass stability`: the load above which a system does not recover from a fault.

use crate::args::{Output, Threads, input_file};
use crate::exit::{Exit, after_result};
use crate::files::Sink;
use crate::input::{Input, with_location};
use crate::quantities::{PositiveDuration, Rate, Share, Vary};
use crate::work;
use model::{LoadLevel, Loaded, Model, Set};
use report::{stability_files, stability_page};
use std::path::PathBuf;
use std::sync::Arc;
use study::stability::StabilityPlan;
use study::{Load, Progress, ResultKind, to_json};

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

    /// The one workload whose load is varied and whose recovery is measured [default: all that have a rate].
    #[arg(long, value_name = "NAME")]
    workload: Option<String>,

    /// Change a value of the model, such as `policies.browser.timeout=2s`; can be repeated.
    #[arg(long = "set", value_name = "PATH=VALUE")]
    sets: Vec<Set>,

    /// Random seed [default: the model's].
    #[arg(long, value_name = "N")]
    seed: Option<u64>,

    /// The loads to try, such as `100/s,200/s` or `1x,2x` [default: evenly up to the capacity].
    #[arg(long, value_name = "LOAD,…", value_delimiter = ',', value_parser = load)]
    load: Vec<LoadLevel>,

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
    let own = Load::of(&first.model, args.workload.as_deref());
    let own = own
        .map_err(|error| with_location(error, &args.file, &first))?
        .own();
    let plan = StabilityPlan {
        workload: args.workload.clone(),
        loads: args.load.iter().map(|load| load.rate(own)).collect(),
        points: args.points,
        triggers: args.trigger.iter().map(|length| length.0).collect(),
        vary: args.vary.as_ref().map(|vary| vary.path.clone()),
        replications: args.replications,
        seed: args.seed,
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

fn load(text: &str) -> Result<LoadLevel, String> {
    let rate = text.parse().map(|Rate(rate)| LoadLevel::Rate(rate));
    rate.or_else(|_| text.parse())
}

type Settings = Vec<(String, Model)>;

/// The model with each value of `--vary`, and the first of these models with its places in the file.
fn settings(args: &StabilityArgs) -> Result<(Settings, Loaded), String> {
    let input = Input::read(&args.file)?;
    let Some(vary) = &args.vary else {
        let loaded = input.model(&args.sets)?;
        return Ok((vec![(String::new(), loaded.model.clone())], loaded));
    };
    let mut settings = Vec::new();
    let mut first = None;
    for value in &vary.values {
        let own = Set::new(vary.path.clone(), value.clone());
        let loaded = input.model(&[&args.sets[..], &[own]].concat())?;
        settings.push((value.clone(), loaded.model.clone()));
        first.get_or_insert(loaded);
    }
    let first = first.ok_or("error: `--vary` needs a value\n")?;
    Ok((settings, first))
}
