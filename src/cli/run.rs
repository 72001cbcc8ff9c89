//! `stormglass run`: simulates a model, prints a page or JSON, and writes the files of the result.

use crate::args::{Changes, Format, Output, Threads, input_file};
use crate::assumptions::Assumptions;
use crate::check::warn_of_effects;
use crate::exit::{Exit, after_result};
use crate::files::{Sink, save};
use crate::input::{Input, with_location};
use crate::program::program;
use crate::scenario::{self, Chosen};
use crate::{compare, terminal, work};
use clap::ValueEnum;
use model::{Loaded, Model, Set};
use std::path::PathBuf;
use std::sync::Arc;
use study::folder::{RunFolder, RunManifest};
use study::objectives::Verdict;
use study::record::RunRecord;
use study::{Options, Progress, ResultKind, run_command, shell_line};

/// Options of `run`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass run models/checkout.yaml
  stormglass run models/checkout.yaml --set services.payment.instances=4 --replications 8")]
pub(crate) struct RunArgs {
    /// The model file; `-` is standard input.
    #[arg(value_parser = input_file())]
    pub(crate) file: PathBuf,

    #[command(flatten)]
    pub(crate) changes: Changes,

    /// Run one of the model's `scenarios`; `all` compares the model with each of them.
    #[arg(long, value_name = "NAME")]
    pub(crate) scenario: Option<String>,

    /// Number of independent replications; two or more give confidence intervals [default: the model's].
    #[arg(long, value_name = "N")]
    pub(crate) replications: Option<u32>,

    /// Split a long run into N parallel parts, each with its own warm-up.
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..=10_000),
          conflicts_with_all = ["until", "scenario"])]
    pub(crate) split: Option<u32>,

    /// Simulated time, warm-up included [default: the model's].
    #[arg(long, value_name = "D")]
    pub(crate) duration: Option<String>,

    /// Initial time that is not measured [default: the model's].
    #[arg(long, value_name = "D")]
    pub(crate) warmup: Option<String>,

    #[command(flatten)]
    pub(crate) assumptions: Assumptions,

    #[command(flatten)]
    pub(crate) threads: Threads,

    #[command(flatten)]
    pub(crate) output: Output,

    /// Run one replication up to this event, and print what led to it.
    #[arg(long, value_name = "EVENT", conflicts_with_all = ["out", "fail_on", "format", "threads"])]
    pub(crate) until: Option<u64>,

    /// Which replication `--until` runs, counted from 0 [default: 0].
    #[arg(long, value_name = "N", requires = "until")]
    pub(crate) replication: Option<u32>,

    /// Exit with code 3 when the objectives are not met.
    #[arg(long, value_enum, value_name = "WHAT")]
    pub(crate) fail_on: Option<FailOn>,
}

/// What gives a run an exit code of its own.
#[derive(ValueEnum, Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum FailOn {
    /// A measured value misses its objective, or the run did not finish.
    Slo,
    /// As `slo`, and also unless every objective is met with 95 % confidence.
    Unclear,
}

impl RunArgs {
    /// All changes of the model. The short options come last: they win over `--set`.
    pub(crate) fn sets(&self) -> Vec<Set> {
        let short = [
            ("run.seed", self.changes.seed.map(|n| n.to_string())),
            ("run.replications", self.replications.map(|n| n.to_string())),
            ("run.duration", self.duration.clone()),
            ("run.warmup", self.warmup.clone()),
        ];
        let short = short
            .into_iter()
            .filter_map(|(path, value)| Some(Set::new(path, value?)));
        self.changes
            .values
            .sets()
            .into_iter()
            .chain(short)
            .collect()
    }
}

/// Reads the model, runs it or what its scenario makes of it, prints and saves the result.
pub(crate) fn run(args: &RunArgs) -> Result<Exit, Exit> {
    let input = Input::read(&args.file).map_err(Exit::BadInput)?;
    let mut sets = match &args.scenario {
        None => args.sets(),
        Some(name) => match scenario::choose(&input, args, name)? {
            Chosen::One(sets) => sets,
            Chosen::All(args) => return compare::compare_inputs(&[input], &args),
        },
    };
    let mut loaded = input.model(&sets).map_err(Exit::BadInput)?;
    // The run as it was asked for, in case its parts do not stand for it.
    let mut whole = None;
    if let Some(parts) = args.split.filter(|parts| *parts > 1) {
        whole = Some((sets.clone(), loaded.model.clone()));
        let parts = study::split(&loaded.model, parts);
        sets.extend(parts.map_err(|error| with_location(error, &args.file, &loaded))?);
        loaded = input.model(&sets).map_err(Exit::BadInput)?;
    }
    let progress = Arc::new(Progress::new());
    if let Some(event) = args.until {
        let replication = args.replication.unwrap_or(0);
        return replay(&loaded.model, replication, event, &progress);
    }
    warn_of_effects(&loaded);
    let Loaded { mut model, sources } = loaded;
    let text = sources.text().to_owned();
    // The syntax tree is larger than the model.
    let input = (!sources.assumptions().is_empty()).then_some(input);
    drop(sources);
    let (from, name) = (vec![&*args.file], model.name.clone());
    let out_dir = Sink::open(&args.output, ResultKind::Run, from, name, Some(&text))?.out_dir;
    let mut record = simulate(&model, args, &progress)?;
    if let Some(whole) = whole.filter(|_| record.stopped.is_none())
        && let Some(why) = study::unsettled(&record)
    {
        (sets, model) = whole;
        record = simulate(&model, args, &progress)?;
        let warning =
            format!("the run was simulated in one piece, as its parts would mislead: {why}");
        record.warnings.insert(0, warning);
    }
    if let Some(assumed) = input.as_ref().and_then(|input| input.assumed(&sets)) {
        let (models, is_cut) = (std::slice::from_ref(&assumed), record.stopped.is_some());
        let search =
            || (!is_cut).then(|| study::assumptions::of_run(&assumed, &record, &progress))?;
        let ranges = args
            .assumptions
            .search(models, args.threads, &progress, search)?;
        record.set_assumptions(ranges);
    }
    let folder = out_dir.as_ref().map(|out_dir| {
        let folder = out_dir.folder().display().to_string();
        shell_line([&*folder])
    });
    match args.output.format {
        Format::Text => terminal::print(&report::text::page_in(
            &record,
            folder.as_deref(),
            &terminal::style(),
        )),
        Format::Json => terminal::stream_json(|to| study::write_json(&record, to)),
    }
    let exit = verdict(args, &sets, &record, progress.is_stopped());
    if let Some(out_dir) = &out_dir {
        let run = RunFolder {
            record,
            manifest: RunManifest::new(&args.file, &text, &sets, &model, program()),
            model: text,
        };
        let own = study::folder::run_files(&run);
        save(out_dir, args.output.format, report::files(&run.record), own)?;
    }
    Ok(exit)
}

fn simulate(model: &Model, args: &RunArgs, progress: &Arc<Progress>) -> Result<RunRecord, Exit> {
    let simulate = || study::run(model, &Options::default(), progress);
    match model.run.replications {
        1 => work::run_here(progress, simulate),
        _ => work::run(args.threads.threads, progress, simulate),
    }
}

/// Runs one replication up to an event, and prints what led there.
fn replay(
    model: &Model,
    replication: u32,
    event: u64,
    progress: &Arc<Progress>,
) -> Result<Exit, Exit> {
    let replay = || Ok::<_, Exit>(study::replay(model, replication, event, progress));
    let replay = work::run_here(progress, replay)?;
    let page = report::text::replay(&replay, &terminal::style());
    terminal::print(&page);
    Ok(after_result(0, progress.is_stopped(), true))
}

fn verdict(args: &RunArgs, sets: &[Set], record: &RunRecord, is_stopped: bool) -> Exit {
    if let Some(first) = record.violations.first() {
        let options = [
            ("--seed", record.seed),
            ("--replication", first.replication.into()),
            ("--until", first.event),
        ];
        let command = run_command(&args.file.display().to_string(), sets, &options);
        return Exit::Failed(format!(
            "{} broken invariants: this is a bug in stormglass; please report it with the model. This shows \
             what led to the first:\n  {command}",
            record.violations.len()
        ));
    }
    let Some(fail_on) = args.fail_on.filter(|_| !is_stopped) else {
        return after_result(0, is_stopped, true);
    };
    if record.stopped.is_some() || record.slo.iter().any(|objective| !objective.met) {
        return Exit::ObjectiveMissed;
    }
    if record.slo.iter().any(|objective| objective.depends()) {
        terminal::eprint(
            "an objective depends on assumed values: look them up, or pass `--as-assumed`\n",
        );
        return Exit::ObjectiveMissed;
    }
    if fail_on == FailOn::Unclear && record.slo.iter().any(|o| o.confidence != "yes") {
        if record.verdict() == Some(Verdict::Met) {
            terminal::eprint(
                "`--fail-on unclear` needs an interval, which this run has not: add `--replications 5`\n",
            );
        }
        return Exit::ObjectiveMissed;
    }
    Exit::Done
}
