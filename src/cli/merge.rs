//! `stormglass merge`: combines the shards of a sweep.

use crate::args::Format;
use crate::exit::Exit;
use crate::files::open;
use crate::sweep::finish;
use api::SweepResult;
use std::path::PathBuf;

/// Options of `merge`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass sweep experiment.yaml --shard 1/2 --out shards    # on one machine
  stormglass sweep experiment.yaml --shard 2/2 --out shards    # on another
  stormglass merge shards --out result")]
pub(crate) struct MergeArgs {
    /// The folders with the shards; a folder may have several.
    #[arg(required = true, value_name = "DIR")]
    folders: Vec<PathBuf>,

    /// Output folder; may be one of the shard folders.
    #[arg(long, value_name = "DIR")]
    out: PathBuf,
}

/// Writes what one machine would have written, finished cells included.
pub(crate) fn merge(args: MergeArgs) -> Result<Exit, Exit> {
    let (answer, destination) = api::disk::merge(&args.folders).map_err(Exit::bad_input)?;
    let out_dir = open::<SweepResult>(&destination, Some(&args.out))?;
    answer.result.keep_cells(&args.out)?;
    finish(&answer, &out_dir, Format::Text)
}
