//! `stormglass explain`: the root causes of failures and slow requests, and the changes that help.

use crate::args::{Output, Values, input_file};
use crate::exit::Exit;
use crate::files::{folder_of, save};
use crate::work;
use api::{ExplainRequest, Render};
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

    #[command(flatten)]
    request: ExplainRequest,

    #[command(flatten)]
    values: Values,

    #[command(flatten)]
    output: Output,
}

/// Runs the model or reads the run, and prints the explanation. That of a run is saved only with `--out`.
pub(crate) fn explain(args: ExplainArgs) -> Result<Exit, Exit> {
    let ExplainArgs {
        input,
        request,
        values,
        output,
    } = args;
    let is_yaml = input
        .extension()
        .is_some_and(|it| it == "yaml" || it == "yml");
    if !input.is_dir() && (is_yaml || input.exists()) {
        return output.deliver(&values.project(&input), request);
    }
    let run = api::disk::read_run(&input)?;
    if request.seed.is_some() || request.scenario.is_some() || !values.sets().is_empty() {
        let file = &run.manifest().model.file;
        let why = format!(
            "a run cannot be changed; to use `--set`, `--load`, `--seed` or `--scenario`, name its model, `{file}`"
        );
        return Err(Exit::bad_input(why));
    }
    let job = request.of_run(run, values.project(&input));
    let out_dir = output.out.as_ref().map(|_| output.open(&job)).transpose()?;
    let answer = work::answer(job)?;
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
