//! The commands of the command line. The options of each are in its own file.

use crate::capacity::CapacityArgs;
use crate::check::CheckArgs;
use crate::compare::CompareArgs;
use crate::explain::ExplainArgs;
use crate::fit::FitArgs;
use crate::import::ImportArgs;
use crate::merge::MergeArgs;
use crate::new::NewArgs;
use crate::report::ReportArgs;
use crate::review::ReviewArgs;
use crate::run::RunArgs;
use crate::size::SizeArgs;
use crate::stability::StabilityArgs;
use crate::sweep::SweepArgs;
use crate::trace::TraceArgs;
use crate::tune::TuneArgs;
use crate::ui::UiArgs;
use crate::validate::ValidateArgs;
use crate::weakest::WeakestArgs;
use clap::{Parser, Subcommand, ValueEnum};
use clap_complete::Shell;
use std::path::PathBuf;

/// Simulate a cluster of microservices, and see how it behaves when parts of it fail.
#[derive(Parser, Debug)]
#[command(
    name = "stormglass",
    version,
    max_term_width = 100,
    after_help = "\
Examples:
  stormglass new shop
  stormglass run shop/model.yaml

Exit codes: 0 success, 1 stormglass or the machine failed, 2 bad input, 3 the objectives are not met \
under `--fail-on` or a change is a regression, 4 the requested precision was not reached, 130 interrupted, 143 terminated."
)]
pub(crate) struct Args {
    #[command(subcommand)]
    pub(crate) command: Command,
}

/// What to do.
#[derive(Subcommand, Debug)]
pub(crate) enum Command {
    /// Create a commented model and an experiment to start from.
    ///
    /// Or, with `--like`, a synthetic model of up to 10,000 services.
    New(NewArgs),
    /// Build a model from your traces and configuration.
    ///
    /// Reads Kubernetes, Istio, Compose, Envoy, Jaeger and other files. Lists what they leave open, so that you can add
    /// it.
    Import(ImportArgs),
    /// Simulate a model, and show whether it meets its objectives.
    ///
    /// Prints how many requests failed and why, how long the others took, and how busy each service was. Writes
    /// tables, charts and the result as JSON.
    Run(RunArgs),
    /// Find mistakes in model files without running them.
    ///
    /// Prints each mistake with its location and a fix. Warns about settings that are valid but probably unintended.
    Check(CheckArgs),
    /// Explain why requests failed, and find changes that help.
    ///
    /// Prints, for each burst of failures, its cause and how it spread from there to the users.
    Explain(ExplainArgs),
    /// Turn a result into a single HTML page.
    ///
    /// The page has the verdicts, charts and tables, and works offline.
    Report(ReportArgs),
    /// Open a model in the browser, and try changes there.
    ///
    /// Shows how a failure spreads, and answers each change at once. The page is served on this machine only.
    Ui(UiArgs),
    /// Follow single requests: the slowest, and some that failed.
    ///
    /// Prints where the time of each request went. Writes the traces for Jaeger and other viewers.
    Trace(TraceArgs),
    /// Compare models or settings, and tell real differences from chance.
    ///
    /// All settings get the same requests. Prints each difference with its confidence interval. With
    /// `--under-faults`, gives a verdict on one change, for a pull request.
    Compare(CompareArgs),
    /// Run a model with many combinations of settings.
    ///
    /// An experiment file names the settings. Writes a table with the figures of every combination. After an
    /// interruption, the same command continues.
    Sweep(SweepArgs),
    /// Combine the shards of a sweep that ran on several machines.
    ///
    /// The tables are the same as from one machine.
    Merge(MergeArgs),
    /// Find the highest load at which a model meets its objectives.
    ///
    /// Also shows how latency grows with the load, and how much capacity remains without a node or a zone.
    Capacity(CapacityArgs),
    /// Find the fewest instances with which a model meets its objectives.
    ///
    /// Also while any one instance, node or zone is lost. Prints why one fewer fails, and writes a patch of the model.
    /// If no number is enough, prints the cause and a remedy.
    Size(SizeArgs),
    /// Find the best setting of an experiment that meets the objectives.
    ///
    /// Tries a part of its combinations, in all scenarios of the model. Prints the difference to today's setting on fresh
    /// seeds, and writes a patch of the model. With two goals, prints their front.
    Tune(TuneArgs),
    /// Find the smallest sets of faults that hurt, and rank them.
    ///
    /// Tries the faults that the model implies, alone and together. Prints the sets that break an objective with their
    /// causes and their bad minutes a year, and writes them as scenarios.
    Weakest(WeakestArgs),
    /// Write a capacity review: headroom, risks, and the changes that help.
    ///
    /// Prints a summary. Writes one HTML file for a meeting, its charts as slides, and a patch of the model. Each change
    /// that it recommends was tried, and is given with its gain and its price.
    Review(ReviewArgs),
    /// Find the load above which the system does not recover from a fault.
    ///
    /// Runs the faults of the model at increasing loads. Prints the loads at which the system recovers
    /// by itself, and how long that takes.
    Stability(StabilityArgs),
    /// Compare simulated figures with known ones.
    ///
    /// Uses exact results of queueing theory and measurements of real servers, or traces of your own system. Prints
    /// each figure with its error, and fails when an error is too large.
    Validate(ValidateArgs),
    /// Find unknown values of a model from measured figures.
    ///
    /// Searches for values, such as a pool size or the network latency, with which the model matches traces or a table
    /// of figures. Prints the best values with their confidence intervals, and how well they predict figures that were
    /// not used for fitting.
    Fit(FitArgs),
    /// Print the JSON Schema of models, experiments or results.
    ///
    /// Editors use it to complete and check model files.
    #[command(after_help = "Examples:\n  stormglass schema > model.schema.json")]
    Schema {
        /// The format to describe.
        #[arg(value_enum, default_value_t = SchemaOf::Model)]
        of: SchemaOf,
    },
    /// Print a script that completes commands and options in a shell.
    #[command(after_help = "Examples:\n  stormglass completions bash > \
                            ~/.local/share/bash-completion/completions/stormglass")]
    Completions {
        /// The shell.
        #[arg(value_enum)]
        shell: Shell,
    },
    /// Print the manual page, or write one for each command.
    #[command(after_help = "Examples:\n  stormglass man --out ~/.local/share/man/man1")]
    Man {
        /// The folder for the pages of all commands.
        #[arg(long, value_name = "DIR")]
        out: Option<PathBuf>,
    },
}

/// What has a schema.
#[derive(ValueEnum, Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum SchemaOf {
    /// Model files.
    Model,
    /// Experiment files.
    Experiment,
    /// Output of `run --format json`.
    Results,
    /// Output of `compare --format json`.
    Comparison,
    /// Output of `compare --under-faults --format json`.
    Change,
    /// Output of `capacity --format json`.
    Capacity,
    /// Output of `size --format json`.
    Size,
    /// Output of `tune --format json`.
    Tune,
    /// Output of `weakest --format json`.
    Weakest,
    /// Output of `review --format json`.
    Review,
    /// Output of `stability --format json`.
    Stability,
    /// Output of `trace --format json`.
    Trace,
    /// Output of `fit --format json`.
    Fit,
    /// Output of `explain --format json`.
    Explanation,
    /// Output of `sweep --dry-run --format json`.
    Plan,
    /// The `manifest.json` of a sweep.
    Manifest,
    /// Output of `check --format json`.
    Check,
    /// Output of `validate --format json`.
    Validation,
    /// A JSON message to the library, with all requests.
    Message,
    /// The library's reply to it.
    Reply,
}
