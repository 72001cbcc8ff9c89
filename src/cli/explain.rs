//! `stormglass explain`: why requests of a run failed.

use crate::args::Format;
use crate::ending::Ending;
use std::path::PathBuf;
use study::Kind;
use study::folder::{Found, read_result, results};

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
pub(crate) fn explain(args: &ExplainArgs) -> Result<Ending, Ending> {
    let kinds = results(&args.folder);
    if let Some(kind) = kinds.first()
        && !kinds.contains(&Kind::Run)
    {
        return Err(Ending::bad_input(format!(
            "`{}` has the result of `stormglass {}`, and only that of `stormglass run` can be explained",
            args.folder.display(),
            kind.command()
        )));
    }
    let Found::Run(run) = read_result(&args.folder, Kind::Run)? else {
        return Err(Ending::Failed("this is not the result of a run".to_owned()));
    };
    let explanation = study::explain::explain(&run.record);
    args.format.print(
        |style| report::text::explanation(&explanation, style),
        || study::to_json(&explanation),
    );
    Ok(Ending::Done)
}
