//! `stormglass merge`: combines the shards of a sweep.

use crate::exit::Exit;
use crate::files::Destination;
use crate::sweep::finish;
use std::path::{Path, PathBuf};
use study::ResultKind;
use study::sweep::CellStore;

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
pub(crate) fn merge(args: &MergeArgs) -> Result<Exit, Exit> {
    let merged = study::sweep::merge(&args.folders);
    let (outline, results) = merged.map_err(Exit::bad_input)?;
    let destination = Destination {
        kind: ResultKind::Sweep,
        from: vec![Path::new(&outline.experiment.file)],
        model: None,
        out: Some(&args.out),
        name: outline.name.clone(),
    };
    let out_dir = destination.out_dir()?;
    let store = CellStore::new(&args.out);
    for result in &results {
        if store.get(&result.key).as_ref() != Some(result) {
            store.put(result)?;
        }
    }
    finish(&outline, results, &out_dir)
}
