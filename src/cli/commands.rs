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
use crate::run::RunArgs;
use crate::stability::StabilityArgs;
use crate::sweep::SweepArgs;
use crate::trace::TraceArgs;
use crate::validate::ValidateArgs;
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

Exit codes: 0 success, 1 stormglass or the machine failed, 2 bad input, 3 an objective was missed \
under `--fail-on slo`, 4 the requested precision was not reached, 130 interrupted, 143 terminated."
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
    /// Make a model from traces and configuration that you already have.
    ///
    /// Reads files of Kubernetes, Istio, Compose, Envoy, Jaeger and others. Prints what the files do not tell, so that you
    /// can add it.
    Import(ImportArgs),
    /// Simulate a model, and show whether it meets its objectives.
    ///
    /// Prints how many requests failed and why, how long the others took, and how busy each service was. Writes
    /// tables, charts and the result as JSON.
    Run(RunArgs),
    /// Find mistakes in model files without running them.
    ///
    /// Prints each mistake with its place and a way to correct it, and warns of settings that are valid but unlikely
    /// to be meant.
    Check(CheckArgs),
    /// Explain why requests of a run failed.
    ///
    /// Prints, for each burst of failures, its cause and how it spread from there to the users.
    Explain(ExplainArgs),
    /// Make one HTML page of a result, to read in a browser or to pass on.
    ///
    /// The page has the verdicts, charts and tables, and works offline.
    Report(ReportArgs),
    /// Follow single requests: the slowest, and some that failed.
    ///
    /// Prints where the time of each request went. Writes the traces for Jaeger and other viewers.
    Trace(TraceArgs),
    /// Compare models or settings, and tell real differences from chance.
    ///
    /// All of them get the same requests. Prints each difference with its confidence interval.
    Compare(CompareArgs),
    /// Run a model with many combinations of settings.
    ///
    /// An experiment file names the settings. Writes a table with the figures of every combination. After an
    /// interruption, the same command continues.
    Sweep(SweepArgs),
    /// Combine the parts of a sweep that several machines have run.
    ///
    /// The tables are the same as from one machine.
    Merge(MergeArgs),
    /// Find the highest load at which a model meets its objectives.
    ///
    /// Also shows how latency grows with the load, and how much load is left without a node or a zone.
    Capacity(CapacityArgs),
    /// Find the load above which the system does not recover from a fault.
    ///
    /// The faults of the model come and go under higher and higher load. Prints the loads at which the system recovers
    /// by itself, and how long that takes.
    Stability(StabilityArgs),
    /// Compare simulated figures with known ones.
    ///
    /// These are exact results of theory and measurements of real servers, or traces of your own system. Prints each
    /// figure with its error, and fails when an error is too large.
    Validate(ValidateArgs),
    /// Find unknown values of a model from measured figures.
    ///
    /// They may be the size of a thread pool, or the time that the network takes. Tries values until the model agrees
    /// with traces or a table of figures. Prints the best ones, how sure they are,
    /// and how well the model predicts figures that the search has not seen.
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
    /// Output of `capacity --format json`.
    Capacity,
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
}
