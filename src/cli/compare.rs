//! `stormglass compare`: several settings under the same random numbers, and what differs.

use crate::args::{Assumptions, Changes, Format, Output, Threads, input_file, number, print_latex};
use crate::exit::Exit;
use api::{ChangeRequest, CompareRequest, RankedComparison, Variant, Written, limits};
use clap::{ArgGroup, ValueEnum};
use std::path::PathBuf;
use study::change::ChangeOutcome;
use study::compare::{Correction, Precision};

/// Options of `compare`.
#[derive(clap::Args, Debug)]
#[command(group(ArgGroup::new("grows").args(["precision", "under_faults"])))]
#[command(mut_arg("format", Format::with_latex))]
#[command(after_help = "\
Examples:
  stormglass compare shop.yaml shop-with-hedges.yaml
  stormglass compare shop.yaml --setting saga --setting xa --scenario 'bank down' --format markdown
  stormglass compare old.yaml new.yaml --under-faults --format markdown
  stormglass compare shop.yaml --with policies.pay.retry.attempts=1 --scenario all
  stormglass compare shop.yaml --with 'none: policies.pay.retry.attempts=1' \\
      --with 'many: policies.pay.retry.attempts=5; policies.pay.timeout=1s'")]
pub(crate) struct CompareArgs {
    /// The model files; the others are compared with the first.
    #[arg(required = true, value_name = "FILE", value_parser = input_file())]
    files: Vec<PathBuf>,

    /// Compare the first model with a changed copy of itself; `;` separates several changes.
    #[arg(long = "with", value_name = "[NAME:] PATH=VALUE")]
    with: Vec<Written<Variant>>,

    /// Compare the model with this scenario of it, as a setting to choose from. The row without a fault is then
    /// always there, and nothing unnamed is added.
    #[arg(long = "setting", value_name = "NAME", conflicts_with = "under_faults")]
    settings: Vec<String>,

    /// Compare in this scenario of the model. Several, or `all`, give a table of settings by scenarios. Without `--with` or
    /// `--setting`, the scenarios that change neither faults nor load are the settings.
    #[arg(
        long = "scenario",
        value_name = "NAME",
        conflicts_with = "under_faults"
    )]
    scenarios: Vec<String>,
    /// Check one change for regressions: without faults, at twice the load, in the model's scenarios, and while single
    /// services fail. Exits with code 3 if it is worse in any of them.
    #[arg(long, conflicts_with_all = ["replications", "metrics", "correction"])]
    under_faults: bool,

    /// With `--under-faults`: scale the tolerance within which a difference is ignored.
    #[arg(long, value_name = "FACTOR", default_value_t = ChangeRequest::default().tolerance, requires = "under_faults")]
    tolerance: f64,

    #[command(flatten)]
    changes: Changes,

    /// Replications per setting; with `--precision`, the initial number [default: the model's
    /// `run.replications`, or 10].
    #[arg(long, value_name = "N", value_parser = number(limits::REPLICATIONS_FOR_INTERVAL))]
    replications: Option<u32>,

    /// What to compare, such as `shoppers.latency.p99`; by default availability, p50, p99 and throughput of every
    /// workload, the cascade, attempts per call, the consistency of transactions, and the p99 delay of every message queue.
    #[arg(long = "metric", value_name = "METRIC")]
    metrics: Vec<String>,

    /// Add replications until the interval of a difference is this narrow:
    /// `shoppers.latency.p99=5ms`, `shoppers.availability=0.1%`. Exits with code 4 if that is not reached.
    #[arg(long, value_name = "METRIC=HALF-WIDTH")]
    precision: Option<Written<Precision>>,

    /// Maximum number of replications [default: 200 with `--precision`, 32 of each case with `--under-faults`].
    #[arg(long, value_name = "N", requires = "grows", value_parser = number(limits::REPLICATIONS_FOR_INTERVAL))]
    max_replications: Option<u32>,

    /// Correction for multiple comparisons; keeps the overall error rate at 5 %.
    #[arg(long, value_enum, default_value_t = CompareRequest::default().correction.into())]
    correction: CorrectionArg,

    /// Stop after this time, such as `30s`, and show the results so far.
    #[arg(long, value_name = "TIME")]
    time: Option<Written<api::study::TimeLimit>>,

    /// Also print each setting against the first, with all differences and their intervals.
    #[arg(long, conflicts_with = "under_faults")]
    verbose: bool,
    #[command(flatten)]
    assumptions: Assumptions,

    #[command(flatten)]
    threads: Threads,

    #[command(flatten)]
    output: Output,
}

/// The correction for several tests.
#[derive(ValueEnum, Clone, Copy, PartialEq, Eq, Debug)]
enum CorrectionArg {
    /// Holm's step-down procedure.
    Holm,
    /// Bonferroni: finds fewer differences, but always agrees with the intervals.
    Bonferroni,
}

impl From<Correction> for CorrectionArg {
    fn from(correction: Correction) -> Self {
        match correction {
            Correction::Holm => Self::Holm,
            Correction::Bonferroni => Self::Bonferroni,
        }
    }
}

/// Reads the models, compares them, prints and saves the result.
pub(crate) fn compare(args: &CompareArgs) -> Result<Exit, Exit> {
    if args.under_faults {
        return judge(args);
    }
    let mut request = CompareRequest::default();
    request.others = args.files[1..].to_vec();
    request.with = args.with.clone();
    request.seed = args.changes.seed;
    request.replications = args.replications;
    request.metrics = args.metrics.clone();
    request.precision = args.precision.clone();
    request.max_replications = args.max_replications.unwrap_or(request.max_replications);
    request.correction = match args.correction {
        CorrectionArg::Holm => Correction::Holm,
        CorrectionArg::Bonferroni => Correction::Bonferroni,
    };
    request.time = args.time.clone();
    request.as_assumed = args.assumptions.as_assumed;
    let mut rank = api::RankRequest::default();
    (rank.compare, rank.verbose) = (request, args.verbose);
    rank.setting = Some(args.settings.clone()).filter(|names| !names.is_empty());
    rank.scenario.clone_from(&args.scenarios);
    let print = |result: &RankedComparison| match args.output.format {
        Format::Latex => print_latex(&api::comparison_latex(result)),
        other => other.print(result),
    };
    let project = args.changes.values.project(&args.files[0]);
    let answer = args
        .output
        .answer_and_print(&project, rank, args.threads.threads, print)?;
    Ok(Exit::after(&answer))
}

/// The same for the verdict on a change.
fn judge(args: &CompareArgs) -> Result<Exit, Exit> {
    if args.output.format == Format::Latex {
        let why = "`--format latex` is for a table of settings; leave out `--under-faults`, or use `--format markdown`";
        return Err(Exit::bad_input(why));
    }
    let mut request = ChangeRequest::default();
    request.others = args.files[1..].to_vec();
    request.with = args.with.clone();
    request.seed = args.changes.seed;
    request.max_replications = args.max_replications.unwrap_or(request.max_replications);
    request.tolerance = args.tolerance;
    request.time = args.time.clone();
    request.as_assumed = args.assumptions.as_assumed;
    let project = args.changes.values.project(&args.files[0]);
    let answer = args
        .output
        .answer(&project, request, args.threads.threads)?;
    Ok(match Exit::after(&answer) {
        Exit::Done if answer.result.outcome == ChangeOutcome::Worse => Exit::ObjectiveMissed,
        other => other,
    })
}
