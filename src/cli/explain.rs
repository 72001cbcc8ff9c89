//! `stormglass explain`: the root causes of failures and slow requests, and the changes that help.

use crate::args::{Assumptions, Changes, Output, Threads, input_file};
use crate::exit::Exit;
use crate::files::{folder_of, save};
use crate::work;
use api::{DiagnoseRequest, Render};
use std::path::PathBuf;

/// Options of `explain`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass explain models/checkout.yaml
  stormglass explain models/checkout.yaml --with 'once: policies.charge.retry.attempts=1'
  stormglass explain output/checkout --no-fixes")]
pub(crate) struct ExplainArgs {
    /// The model file, or the folder that `stormglass run` wrote. `-` is standard input.
    #[arg(value_name = "MODEL|DIR", value_parser = input_file())]
    input: PathBuf,

    /// Only explain, and do not search for fixes.
    #[arg(long = "no-fixes", alias = "no-cures")]
    no_cures: bool,

    /// Test a change of your own beside the fixes; `;` separates several settings.
    #[arg(
        long = "with",
        value_name = "[NAME:] PATH=VALUE",
        conflicts_with = "no_cures"
    )]
    with: Vec<api::Written<api::Variant>>,

    /// Show all incidents, the chains of causes, and every change that was tried.
    #[arg(long)]
    verbose: bool,

    /// Stop after this time, such as `30s`, and show the results so far.
    #[arg(long, value_name = "TIME")]
    time: Option<api::Written<api::study::TimeLimit>>,
    /// Explain one of the model's `scenarios`.
    #[arg(long, value_name = "NAME")]
    scenario: Option<String>,

    #[command(flatten)]
    changes: Changes,

    #[command(flatten)]
    assumptions: Assumptions,

    #[command(flatten)]
    threads: Threads,

    #[command(flatten)]
    output: Output,
}

/// Runs the model or reads the run, and prints the explanation. That of a run is saved only with `--out`.
pub(crate) fn explain(args: ExplainArgs) -> Result<Exit, Exit> {
    let ExplainArgs {
        input,
        changes,
        output,
        ..
    } = args;
    let mut request = DiagnoseRequest::default();
    request.verbose = args.verbose;
    request.explain.time = args.time;
    request.explain.with = args.with;
    request.explain.no_cures = args.no_cures;
    request.explain.run.as_assumed = args.assumptions.as_assumed;
    request.explain.run.seed = changes.seed;
    request.explain.run.scenario = args.scenario;
    let is_yaml = input
        .extension()
        .is_some_and(|it| it == "yaml" || it == "yml");
    if !input.is_dir() && (is_yaml || input.exists()) {
        return output.deliver(
            &changes.values.project(&input),
            request,
            args.threads.threads,
        );
    }
    let run = api::disk::read_run(&input)?;
    if changes.seed.is_some()
        || request.explain.run.scenario.is_some()
        || !changes.values.sets().is_empty()
    {
        let file = &run.manifest().model.file;
        let why = format!(
            "a run cannot be changed; to use `--set`, `--load`, `--seed` or `--scenario`, name its model, `{file}`"
        );
        return Err(Exit::bad_input(why));
    }
    let job = request.of_run(run, changes.values.project(&input));
    let out_dir = output.out.as_ref().map(|_| output.open(&job)).transpose()?;
    let answer = work::answer(job, args.threads.threads)?;
    output.format.print(&answer.result);
    if let Some(out_dir) = out_dir.flatten() {
        save(
            &answer.result,
            answer.result.files()?,
            &folder_of(&answer, &out_dir),
            output.format,
        )?;
    }
    Ok(Exit::after(&answer))
}
