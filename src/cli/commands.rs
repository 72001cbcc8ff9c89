//! The commands of the command line. A search has its options in its request; every other command in its own file.

use crate::args::{Sets, Values};
use crate::exit::Exit;
use crate::search::{CapacityArgs, Search, file};
use crate::{
    check, compare, explain, export, fit, import, manual, merge, new, report, run, schema,
};
use crate::{sweep, threads, trace, ui, validate};
use clap::{Parser, Subcommand};
use clap_complete::Shell;
use std::path::PathBuf;

/// The commands on the first page of the help. Those that are not named here come last, under "Other".
pub(crate) const GROUPS: [(&str, &[&str]); 7] = [
    (
        "Start here: new or import, then run, ui and review",
        &["new", "import", "run", "ui", "review"],
    ),
    ("What happens, and why?", &["explain", "trace", "report"]),
    ("Which setting is better?", &["compare", "tune", "sweep"]),
    ("How much is needed?", &["capacity", "size"]),
    ("What breaks first?", &["weakest", "stability"]),
    ("How do I apply a change to my config files?", &["export"]),
    ("Is the model right?", &["check", "validate", "fit"]),
];

/// Simulate a cluster of microservices, and see how it behaves when parts of it fail.
#[derive(Parser, Debug)]
#[command(
    name = "stormglass",
    version,
    max_term_width = 100,
    mut_subcommands = threads::with_flag,
    after_help = "\
Examples:
  stormglass new shop
  stormglass run shop/model.yaml
  stormglass ui shop/model.yaml
  stormglass review shop/model.yaml

Exit codes: 0 success, 1 stormglass or the machine failed, 2 bad input, 3 an SLO is not met \
under `--fail-on` or a change is a regression, 4 the precision was not reached or `--time` ran out, 130 interrupted, 143 terminated."
)]
pub(crate) struct Args {
    #[command(subcommand)]
    pub(crate) command: Command,
}

impl Args {
    /// The request of a review has all its growth rates in one value.
    pub(crate) fn of(matches: &clap::ArgMatches) -> Result<Self, clap::Error> {
        let mut args = <Self as clap::FromArgMatches>::from_arg_matches(matches)?;
        if let (Command::Review(search), Some((_, own))) = (&mut args.command, matches.subcommand())
            && let Some(rates) = own.get_raw("growth")
        {
            let rates = Vec::from_iter(rates.map(|rate| rate.to_string_lossy()));
            search.request.growth = rates.join(", ").parse().ok();
        }
        Ok(args)
    }
}

/// What to do.
#[derive(Subcommand, Debug)]
pub(crate) enum Command {
    /// Create a commented model and an experiment to start from.
    ///
    /// Or, with `--like`, a synthetic model of up to 10,000 services.
    New(new::NewArgs),
    /// Build a model from your traces and configuration.
    ///
    /// Reads Kubernetes, Istio, Compose, Envoy, Jaeger and other files. Lists the values that it had to guess, so that you
    /// can correct them.
    Import(import::ImportArgs),
    /// Write changes of a model back into the imported files.
    ///
    /// Prints a diff for `git apply`, and lists what must be changed by hand. Changes no file. With `--k6`, prints a
    /// load test that confirms the prediction.
    Export(export::ExportArgs),
    /// Simulate a model, and show whether it meets its SLOs.
    ///
    /// Prints how many requests failed and why, how long the others took, and each service's utilization. Writes
    /// tables, charts and the result as JSON.
    Run(run::RunArgs),
    /// Find errors in model files without running them.
    ///
    /// Prints each error with its location and a fix. Warns about settings that are valid but probably unintended. To
    /// see whether a model behaves like your real system, use `validate`.
    Check(check::CheckArgs),
    /// Find why a model misses its SLOs, and what fixes that.
    ///
    /// Prints the SLOs that are missed, then each incident with its trigger, its root cause and what made it worse.
    /// It simulates only the faults that the model states. To search for faults that would hurt, use `weakest`.
    Explain(explain::ExplainArgs),
    /// Turn a result into a single HTML page.
    ///
    /// The page has the verdicts, charts and tables, and works offline.
    Report(report::ReportArgs),
    /// Open a model in the browser, and try changes there.
    ///
    /// Shows how a failure spreads, and simulates each change at once. The page is served on this machine only.
    Ui(ui::UiArgs),
    /// Follow single requests: the slowest, and some that failed.
    ///
    /// Prints where the time of each request went. Writes the traces for Jaeger and other viewers.
    Trace(trace::TraceArgs),
    /// Choose among a few settings or models that you name.
    ///
    /// All get the same requests. Says which to take, what it gains and what it costs. With `--under-faults`, gives a
    /// verdict on one change, for a pull request. For a grid of values, use `sweep`. To let stormglass search for the
    /// values, use `tune`.
    Compare(compare::CompareArgs),
    /// Measure every combination of the values that you list.
    ///
    /// An experiment file lists the values. Writes tables and figures with the metrics of every combination. After an
    /// interruption, the same command continues. If you only want the best combination, `tune` needs fewer runs. For a
    /// few named settings, use `compare`.
    Sweep(sweep::SweepArgs),
    /// Combine the shards of a sweep that ran on several machines.
    ///
    /// The tables are the same as from one machine.
    Merge(merge::MergeArgs),
    /// Find the highest load at which a model meets its SLOs.
    ///
    /// Also shows how latency grows with the load, and how much capacity remains without a node or a zone.
    #[command(mut_arg(
        "file",
        file(
            "FILE",
            "The model file; without SLOs (`slo`), its capacity is the load at which it saturates"
        )
    ))]
    #[command(after_help = "\
Examples:
  stormglass capacity shop.yaml
  stormglass capacity shop.yaml --workload shoppers --without node:a-1 --without zone:a
  stormglass capacity shop.yaml --with 'larger pool: services.api.pools.db.size=20' --within 1%")]
    Capacity(CapacityArgs),
    /// Find the fewest instances with which a model meets its SLOs.
    ///
    /// With `--survive`, also while any one instance, node or zone is down. Prints why fewer are not enough, and writes
    /// a patch of the model. If more instances do not help, prints the root cause and a fix.
    #[command(mut_arg("file", file("FILE", "The model file, with SLOs under `slo`")))]
    #[command(after_help = "\
Examples:
  stormglass size shop.yaml --load 2x
  stormglass size shop.yaml --survive zone
  stormglass size shop.yaml --vary services.db.workers")]
    Size(Search<api::SizeRequest>),
    /// Search for the best retries, timeouts and breakers, or other values.
    ///
    /// Given a model, it changes the values of its policies until the SLOs are met. Given an experiment, it searches what
    /// that varies for the goals that you name. It confirms the result on fresh seeds, and writes a patch of the model.
    /// To see the metrics of all combinations, use `sweep`. To choose among settings of your own, use `compare`.
    #[command(mut_arg(
        "file",
        file(
            "MODEL_OR_EXPERIMENT",
            "A model file, or an experiment file whose `vary` lists the values to try"
        )
    ))]
    #[command(after_help = "\
Examples:
  stormglass tune shop.yaml
  stormglass tune shop.yaml --minimize users.latency.p99
  stormglass tune machines-experiment.yaml --minimize cost")]
    Tune(Search<api::TuneRequest>),
    /// Try many faults, and find the smallest that cascade or break an SLO.
    ///
    /// Tries faults, load surges, rollouts, scaling and failovers. Prints the smallest ones that cost more work than they
    /// must, each with its root cause and a fix. Also ranks the sets of faults that break an SLO by downtime. For the
    /// faults that the model states, use `explain`.
    #[command(mut_arg("file", file("FILE", "The model file, with SLOs under `slo`")))]
    #[command(after_help = "\
Examples:
  stormglass weakest shop.yaml
  stormglass weakest shop.yaml --kinds refusing --places instance,zone
  stormglass weakest shop.yaml --kinds surge,slow --load 2x
  stormglass weakest shop.yaml --set 'failure_rates.instance.refusing={mtbf: 90d, mttr: 1h}'")]
    Weakest(Search<api::WeakestRequest>),
    /// Write a capacity review: how long capacity lasts, and what to buy.
    ///
    /// Prints a summary, and writes slides, an HTML report and a patch of the model. Each recommended change was
    /// simulated, and comes with its effect, its cost and its trade-offs.
    #[command(after_help = "\
Examples:
  stormglass review shop.yaml --growth 5%/month
  stormglass review shop.yaml --against traces.json")]
    Review(Search<api::ReviewRequest>),
    /// Find the load above which the system does not recover from a fault.
    ///
    /// Runs the faults of the model at increasing loads. Prints the loads at which the system recovers
    /// by itself, and how long that takes.
    #[command(mut_arg(
        "file",
        file("FILE", "The model file, with temporary faults to recover from")
    ))]
    #[command(after_help = "\
Examples:
  stormglass stability shop.yaml
  stormglass stability shop.yaml --loads 100/s,200/s,300/s --trigger 1s,10s,60s
  stormglass stability shop.yaml --for-each policies.browser.retry.attempts=1,2,3")]
    Stability(Search<api::StabilityRequest, Sets>),
    /// Check simulated metrics against theory, real servers or your traces.
    ///
    /// Uses exact results of queueing theory and measurements of real servers, or traces of your own system. Prints
    /// each metric with its error, and fails when an error is too large. To find mistakes in a model file, use `check`.
    Validate(validate::ValidateArgs),
    /// Estimate unknown values of a model from measurements.
    ///
    /// Searches for values, such as a pool size or the network latency, with which the model matches traces or a table
    /// of metrics. Prints the best values with their confidence intervals, and how well they predict metrics that were
    /// not used for fitting.
    Fit(fit::FitArgs),
    /// Print the JSON Schema of models, experiments or results.
    ///
    /// Editors use it to complete and check model files.
    #[command(after_help = "Examples:\n  stormglass schema > model.schema.json")]
    Schema {
        /// The format to describe.
        #[arg(value_parser = schema::names(), default_value = "model")]
        of: String,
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

impl Command {
    /// Does what the command says.
    pub(crate) fn run(self) -> Result<Exit, Exit> {
        match self {
            Self::New(args) => new::new(args),
            Self::Import(args) => import::import(args),
            Self::Export(args) => export::export(args),
            Self::Run(args) => run::run(args),
            Self::Check(args) => check::check(args),
            Self::Explain(args) => explain::explain(args),
            Self::Report(args) => report::report(args),
            Self::Ui(args) => ui::ui(&args),
            Self::Trace(args) => trace::trace(args),
            Self::Compare(args) => compare::compare(args),
            Self::Sweep(args) => sweep::sweep(args),
            Self::Merge(args) => merge::merge(args),
            Self::Capacity(args) => args.run(),
            Self::Size(search) => search.run(Values::project),
            Self::Tune(search) => search.run(Values::experiment),
            Self::Weakest(search) => search.run(Values::project),
            Self::Review(search) => search.run(Values::project),
            Self::Stability(search) => search.run(Sets::project),
            Self::Validate(args) => validate::validate(args),
            Self::Fit(args) => fit::fit(args),
            Self::Schema { of } => schema::print(&of),
            Self::Completions { shell } => manual::completions(shell),
            Self::Man { out } => manual::man(out.as_deref()),
        }
    }
}
