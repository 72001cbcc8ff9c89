//! `stormglass run`: simulates a model, prints a page or JSON, and writes the files of the result.

use crate::args::{Format, Output, Values, input_file};
use crate::exit::Exit;
use crate::files::{folder_of, save, save_and};
use crate::program::program;
use crate::{terminal, work};
use api::{Answer, CompareRequest, Project, Render, ReplayRequest, RunRequest, RunResult};
use clap::ValueEnum;
use report::Style;
use std::path::PathBuf;
use study::objectives::Verdict;
use study::shell_line;

/// The name that stands for all scenarios.
pub(crate) const ALL: &str = "all";

/// Options of `run`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass run models/checkout.yaml
  stormglass run models/checkout.yaml --set services.payment.instances=4 --replications 8")]
pub(crate) struct RunArgs {
    /// The model file; `-` is standard input.
    #[arg(value_parser = input_file())]
    file: PathBuf,

    #[command(flatten)]
    values: Values,

    #[command(flatten)]
    request: RunRequest,

    #[command(flatten)]
    output: Output,

    /// Run one replication up to this event, and print what led to it.
    #[arg(long, value_name = "EVENT", conflicts_with_all = ["out", "fail_on", "format", "threads", "split", "verbose"])]
    until: Option<u64>,

    /// Which replication `--until` runs, counted from 0 [default: 0].
    #[arg(long, value_name = "N", requires = "until")]
    replication: Option<u32>,

    /// Exit with code 3 when an SLO is not met.
    #[arg(long, value_enum, value_name = "WHAT")]
    fail_on: Option<FailOn>,
}

/// What gives a run an exit code of its own.
#[derive(ValueEnum, Clone, Copy, PartialEq, Eq, Debug)]
enum FailOn {
    /// A measured value misses its SLO, or the run did not finish.
    Slo,
    /// As `slo`, and also unless every SLO is met with 95 % confidence.
    Unclear,
}

/// Reads the model, runs it or what its scenario makes of it, prints and saves the result.
pub(crate) fn run(args: RunArgs) -> Result<Exit, Exit> {
    let mut project = args.values.project(&args.file);
    if args.request.scenario.as_deref() == Some(ALL) {
        return all_scenarios(project, &args);
    }
    let request = args.request;
    let is_one_screen = args.output.format == Format::Text && !request.verbose;
    if let Some(until) = args.until {
        let mut replay = ReplayRequest::default();
        replay.run = request;
        replay.until = until;
        replay.replication = args.replication.unwrap_or(replay.replication);
        let answer = work::ask(&project, replay)?;
        terminal::print(&answer.result.page(&terminal::style()));
        return Ok(Exit::after(&answer));
    }
    if args.output.has_folder() {
        project = project.with_program(program());
    }
    let job = work::prepare(&project, request)?;
    let out_dir = args.output.open(&job)?;
    let answer = work::answer(job)?;
    let out_dir = out_dir.map(|planned| folder_of(&answer, &planned));
    let record = answer.result.record();
    let folder = out_dir.as_ref().map(|out_dir| {
        let folder = out_dir.folder().display().to_string();
        shell_line([&*folder])
    });
    match args.output.format {
        Format::Text => {
            terminal::print(&answer.result.page_in(folder.as_deref(), &terminal::style()))
        }
        Format::Json => terminal::stream_json(|to| study::write_json(record, to)),
        other => other.print(&answer.result),
    }
    let exit = verdict(args.fail_on, &answer);
    match &out_dir {
        Some(out_dir) if is_one_screen => save_and(
            &answer.result,
            answer.result.files()?,
            out_dir,
            |folder, _| {
                let gap = if terminal::style().width < Style::default().width {
                    '\n'
                } else {
                    ' '
                };
                terminal::print(&format!(
                    "All tables: add --verbose.{gap}Charts and data:{gap}{folder}\n"
                ));
            },
        )?,
        Some(out_dir) => save(
            &answer.result,
            answer.result.files()?,
            out_dir,
            args.output.format,
        )?,
        None => {}
    }
    Ok(exit)
}

fn all_scenarios(project: Project, args: &RunArgs) -> Result<Exit, Exit> {
    let run = &args.request;
    if args.fail_on.is_some() || args.until.is_some() || run.verbose {
        return Err(Exit::bad_input(
            "`--fail-on`, `--until` and `--verbose` need one scenario, not `all`",
        ));
    }
    if run.replications == Some(1) {
        return Err(Exit::bad_input(
            "`--scenario all` needs `--replications` of at least 2",
        ));
    }
    let mut request = CompareRequest::default();
    (request.pairs_only, request.scenario) = (true, vec![ALL.to_owned()]);
    (request.seed, request.replications) = (run.seed, run.replications);
    request.as_assumed = run.as_assumed;
    let project = project.with_sets(run.sets());
    args.output.deliver(&project, request)
}

fn verdict(fail_on: Option<FailOn>, answer: &Answer<RunResult>) -> Exit {
    let record = answer.result.record();
    if let Some(first) = record.violations.first() {
        return Exit::Failed(format!(
            "{} broken invariants: this is a bug in stormglass; please report it with the model. This shows \
             what led to the first:\n  {} --seed {} --replication {} --until {}",
            answer.violations,
            answer.result.manifest().command,
            record.seed,
            first.replication,
            first.event
        ));
    }
    let Some(fail_on) = fail_on.filter(|_| !answer.stopped) else {
        return Exit::after(answer);
    };
    // Harm that no objective names fails only `--fail-on unclear`.
    let mut stated = record.slo.iter().filter(|it| it.implied().is_none());
    if record.stopped.is_some() || stated.any(|objective| !objective.met) {
        return Exit::ObjectiveMissed;
    }
    if record.slo.iter().any(|objective| objective.depends()) {
        terminal::eprint(
            "whether an SLO is met depends on assumed values: enter the real ones, or pass `--as-assumed`\n",
        );
        return Exit::ObjectiveMissed;
    }
    if fail_on == FailOn::Unclear && record.slo.iter().any(|o| o.confidence != "yes") {
        if record.verdict() == Some(Verdict::Met) {
            terminal::eprint(
                "`--fail-on unclear` needs a confidence interval, and this run has none: add `--replications 5`\n",
            );
        }
        return Exit::ObjectiveMissed;
    }
    Exit::Done
}
