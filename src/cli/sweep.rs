//! `stormglass sweep`: runs every combination of an experiment, keeps each as soon as it is finished, and writes the
//! tables.

use crate::args::{Format, Values, input_file, print_latex};
use crate::exit::Exit;
use crate::files::{folder_of, open, save};
use crate::host::Dask;
use crate::messages::{note, warn};
use crate::plugins::Plugins;
use crate::program::program;
use crate::progress::{rough_duration, with_progress};
use crate::shard::Shard;
use crate::{terminal, work};
use api::{
    Answer, ErrorKind, PlannedSweep, Progress, Project, Remaining, Render, Set, SweepResult,
};
use report::sweep_latex;
use serde_json::Value as Json;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use study::OutDir;
use study::sweep::CellStore;

/// Options of `sweep`.
#[derive(clap::Args, Debug)]
#[command(mut_arg("format", Format::with_latex))]
#[command(after_help = "\
Examples:
  stormglass sweep experiments/which_breaker.yaml --dry-run    # how long will it take?
  stormglass sweep experiments/which_breaker.yaml")]
pub(crate) struct SweepArgs {
    /// The experiment file; `-` is standard input.
    #[arg(value_parser = input_file())]
    file: PathBuf,

    #[command(flatten)]
    values: Values,

    #[command(flatten)]
    request: api::SweepRequest,

    /// Only print the number of runs and an estimate of their time.
    #[arg(long)]
    dry_run: bool,

    /// Folder for the tables and the finished cells [default: output/EXPERIMENT].
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,

    /// Run only shard I of N, for `merge` to combine: `3/8`, or `auto/8` in a Slurm or Kubernetes job.
    #[arg(long, value_name = "I/N", conflicts_with = "dry_run")]
    shard: Option<Shard>,

    /// Run the cells on the Dask cluster with this scheduler, such as `tcp://10.0.0.1:8786`; needs the Python package.
    #[arg(long, value_name = "ADDRESS", conflicts_with_all = ["dry_run", "shard", "commands"])]
    dask: Option<String>,

    /// What to print; `json` is a plan for schedulers, and needs `--dry-run`.
    #[arg(long, value_enum, default_value_t = Format::Text, requires_if("json", "dry_run"))]
    format: Format,

    /// Number of tasks in that plan [default: one for each cell, at most 1000].
    #[arg(long, value_name = "N", requires = "dry_run")]
    #[arg(value_parser = clap::value_parser!(u32).range(1..=1_000_000))]
    shards: Option<u32>,
}

/// Reads the experiment, runs what is missing, prints and saves the tables.
pub(crate) fn sweep(mut args: SweepArgs) -> Result<Exit, Exit> {
    // As a change of the model, it is in the keys of cells, in shards, and in the commands of a plan.
    let seed = args
        .request
        .seed
        .map(|seed| Set::new("run.seed", seed.to_string()));
    args.values.by_path.sets.extend(seed);
    if matches!(args.format, Format::Markdown | Format::Latex)
        && (args.dry_run || args.shard.is_some())
    {
        let why = "`--format markdown` and `--format latex` are for the result of a whole sweep; leave out `--dry-run` and `--shard`";
        return Err(Exit::bad_input(why));
    }
    let shard = args.shard.map(|shard| shard.resolve()).transpose();
    let shard = shard.map_err(Exit::bad_input)?;
    let dask = args.dask.as_deref().map(Dask::at).transpose()?;
    let project = args.values.experiment(&args.file).with_program(program());
    let planned = plan(&project)?;
    let (destination, out) = (planned.destination(), args.out.as_deref());
    if args.dry_run {
        return dry_run(&args, &planned, &destination.path::<SweepResult>(out));
    }
    if let Some((shard, of)) = shard {
        return run_shard(&planned, &destination.path::<SweepResult>(out), shard, of);
    }
    let out_dir = open::<SweepResult>(&destination, out)?;
    let store = CellStore::new(out_dir.folder());
    note_reuse(&planned, &store, args.format);
    let answer = run_cells(|progress| {
        if let Some(dask) = dask {
            let batches = planned.batches(&project, Arc::new(store.clone()))?;
            dask.run(batches, progress)?;
        }
        planned.run(|_| true, &store, progress)
    })?;
    let exit = finish(&answer, &out_dir, args.format)?;
    Ok(if answer.stopped {
        Exit::Interrupted(None)
    } else {
        exit
    })
}

/// Says how many cells will not be run again, because an edited plugin with its old version would go unnoticed.
fn note_reuse(planned: &PlannedSweep, store: &CellStore, format: Format) {
    let cells = &planned.outline().cells;
    let reused = cells
        .iter()
        .filter(|cell| store.get(&cell.key).is_some())
        .count();
    let plugins = match &*crate::plugins::versions().join(", ") {
        "" => String::new(),
        versions => {
            format!(" ({versions}).\nIf you have edited a plugin since, change its version")
        }
    };
    let note = format!(
        "{reused} of {} cells are reused from an earlier sweep{plugins}.\n\n",
        cells.len()
    );
    match (reused, format) {
        (0, _) => {}
        (_, Format::Text) => terminal::print(&note),
        _ => terminal::eprint(&note),
    }
}

fn plan(project: &Project) -> Result<PlannedSweep, Exit> {
    let progress = Progress::new();
    let plan = || PlannedSweep::new(project, &progress);
    let planned = with_progress(&progress, "checked", plan)?;
    warn(&planned.warnings);
    planned.real_code.iter().for_each(|sentence| note(sentence));
    Ok(planned)
}

/// Whether all figures are precise enough is decided when the shards are merged: a task that has done its work has not
/// failed.
fn run_shard(planned: &PlannedSweep, folder: &Path, shard: u32, of: u32) -> Result<Exit, Exit> {
    let mut answer = run_cells(|progress| planned.run_shard(folder, shard, of, progress))?;
    let done = answer.result.outline();
    if answer.stopped {
        return Ok(Exit::Interrupted(done.stopped.clone()));
    }
    if answer.violations == 0 {
        terminal::print(&format!(
            "{}: shard {shard} of {of} finished: {} of {} cells, in {}\n",
            done.name,
            done.cells.len(),
            planned.outline().cells.len(),
            folder.display()
        ));
    }
    answer.precise = true;
    Ok(Exit::after(&answer))
}

fn run_cells(
    run: impl FnOnce(&Progress) -> Result<Answer<SweepResult>, api::Error>,
) -> Result<Answer<SweepResult>, Exit> {
    work::watched(run)?.map_err(|error| match error.kind {
        ErrorKind::Stopped => Exit::Interrupted(Some(
            "stopped before a cell was finished; run the same command to start again".to_owned(),
        )),
        _ => error.into(),
    })
}

/// Prints and saves the results of all cells.
pub(crate) fn finish(
    answer: &Answer<SweepResult>,
    planned: &OutDir,
    format: Format,
) -> Result<Exit, Exit> {
    let result = &answer.result;
    let print = || match format {
        Format::Latex => print_latex(&sweep_latex(result.outline(), result.record())),
        other => other.print(result),
    };
    let ((), files) = rayon::join(print, || result.files());
    let out_dir = folder_of(answer, planned);
    if out_dir.folder() != planned.folder() {
        // The planned folder keeps them too, so that the sweep resumes there.
        result.keep_cells(out_dir.folder())?;
    }
    save(result, files?, &out_dir, format)?;
    Ok(Exit::after(answer))
}

fn dry_run(args: &SweepArgs, planned: &PlannedSweep, folder: &Path) -> Result<Exit, Exit> {
    if args.format == Format::Json {
        let values = &args.values;
        let plan = planned.tasks(folder, args.shards, &values.sets());
        terminal::print_json(&with_plugins(plan, &values.by_path.plugins));
        return Ok(Exit::Done);
    }
    let threads = rayon::current_num_threads();
    let left = planned.remaining(&CellStore::new(folder), &Progress::new());
    let outline = planned.outline();
    terminal::print(&format!(
        "{}: {} cells, {} of them finished\nruns left: {}\n{}",
        outline.name,
        outline.cells.len(),
        outline.cells.len() - left.cells,
        range(left.runs[0], left.runs[1]),
        estimate(&left, threads)
    ));
    Ok(Exit::Done)
}

/// A plan whose tasks start the plugins, too.
fn with_plugins(plan: String, plugins: &Plugins) -> String {
    if plugins.is_empty() {
        return plan;
    }
    let mut plan: Json = serde_json::from_str(&plan).expect("a plan is JSON");
    let tasks = plan["tasks"].as_array_mut().into_iter().flatten();
    for command in tasks.filter_map(|task| task["command"].as_array_mut()) {
        command.extend(plugins.words().into_iter().map(Json::from));
    }
    study::to_json(&plan)
}

/// How long the missing cells take.
fn estimate(left: &Remaining, threads: usize) -> String {
    if left.cells == 0 {
        return String::new();
    }
    let Some(forecast) = left.time else {
        return "no estimate of the time: the trial runs were too slow\n".to_owned();
    };
    let [least, most] =
        [forecast.least_s, forecast.most_s].map(|s| rough_duration((s / threads as f64).max(1.0)));
    let threads = match threads {
        1 => "1 thread".to_owned(),
        n => format!("{n} threads"),
    };
    format!("about {} on {threads}\n", range(least, most))
}

/// `LEAST to MOST`, or one of them where they are equal.
fn range<T: PartialEq + std::fmt::Display>(least: T, most: T) -> String {
    if least == most {
        least.to_string()
    } else {
        format!("{least} to {most}")
    }
}
