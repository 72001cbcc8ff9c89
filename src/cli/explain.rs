//! `stormglass explain`: why requests of a run failed.

use crate::args::Format;
use crate::exit::Exit;
use std::path::PathBuf;
use study::ResultKind;
use study::folder::{SavedResult, read_result, results};

/// Options of `explain`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass run models/checkout.yaml
  stormglass explain output/checkout")]
pub(crate) struct ExplainArgs {
    /// The folder that `stormglass run` wrote.
    #[arg(value_name = "DIR")]
    folder: PathBuf,

    /// What to print.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
}

/// Reads the run, explains its failures, prints that.
pub(crate) fn explain(args: &ExplainArgs) -> Result<Exit, Exit> {
    let kinds = results(&args.folder);
    if let Some(kind) = kinds.first()
        && !kinds.contains(&ResultKind::Run)
    {
        return Err(Exit::bad_input(format!(
            "`{}` has the result of `stormglass {}`; only a result of `stormglass run` can be explained",
            args.folder.display(),
            kind.command()
        )));
    }
    let SavedResult::Run(run) = read_result(&args.folder, ResultKind::Run)? else {
        return Err(Exit::Failed("this is not the result of a run".to_owned()));
    };
    let explanation = study::explain::explain(&run.record);
    args.format.print(
        |style| report::text::explanation(&explanation, style),
        || study::to_json(&explanation),
    );
    Ok(Exit::Done)
}
