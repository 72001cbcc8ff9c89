//! `stormglass validate`: simulated figures beside what theory, real servers or a user's own traces say.

use crate::args::Values;
use crate::exit::Exit;
use crate::input::Input;
use crate::measured::{Quantile, Traced, traced};
use crate::quantities::split_outside_brackets;
use crate::{terminal, work};
use model::{Model, Set};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use study::record::RunRecord;
use study::validation::{CheckedFigure, KnownAnswer};
use study::{Options, Progress, StudyError};

/// The models of the suite, by name.
const MODELS: &[(&str, &str)] = &[
    (
        "single_server",
        include_str!("validation/single_server.yaml"),
    ),
    ("pool", include_str!("validation/pool.yaml")),
    ("in_turn", include_str!("validation/in_turn.yaml")),
    ("fork_join", include_str!("validation/fork_join.yaml")),
    ("closed_loop", include_str!("validation/closed_loop.yaml")),
    ("retries", include_str!("validation/retries.yaml")),
    ("outages", include_str!("validation/outages.yaml")),
    ("haproxy", include_str!("validation/haproxy.yaml")),
    ("pgbouncer", include_str!("validation/pgbouncer.yaml")),
    ("opossum", include_str!("validation/opossum.yaml")),
    ("etcd", include_str!("validation/etcd.yaml")),
    ("rabbitmq", include_str!("validation/rabbitmq.yaml")),
    ("postgres", include_str!("validation/postgres.yaml")),
    (
        "postgres_lock",
        include_str!("validation/postgres_lock.yaml"),
    ),
    ("redis", include_str!("validation/redis.yaml")),
    ("tower", include_str!("validation/tower.yaml")),
    ("mosquitto", include_str!("validation/mosquitto.yaml")),
    ("nginx", include_str!("validation/nginx.yaml")),
    ("gunicorn", include_str!("validation/gunicorn.yaml")),
    ("varnish", include_str!("validation/varnish.yaml")),
];
const CASES: &str = include_str!("validation/cases.csv");

/// What stands above the figures in docs/validation.md, which is the output of this command.
const INTRODUCTION: &str = "\
# Validation

See how close simulated figures are to queueing theory and to measurements of real servers. Models, expected values and
sources are in [models/validation](../models/validation/README.md). To check your own model against traces, see
[import](import.md#check-it-against-your-traces).

A figure agrees if it is within the tolerance (1 to 5 % for theory, 10 % for servers) or within the spread of the repeated
measurements. `±` is the half-width of a 95 % confidence interval of the mean.

`stormglass validate --format markdown` prints this page; without the option it prints a shorter table. It exits with
code 1 if a figure disagrees.

";

/// The number of simulated requests of each kind that makes quantiles comparable.
const ENOUGH: u64 = 1_000;
/// How many times longer than the model says a run may be to reach it.
const LONGEST: u64 = 60;

/// Options of `validate`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass validate
  stormglass validate shop.yaml --against traces.json")]
pub(crate) struct ValidateArgs {
    /// A model of your own; without it, the models that come with stormglass are run.
    #[arg(value_name = "MODEL", requires = "against")]
    model: Option<PathBuf>,

    /// Traces of the system that the model describes, in any format that `import` reads.
    #[arg(long, value_name = "FILE", num_args = 1.., requires = "model")]
    against: Vec<PathBuf>,

    #[command(flatten)]
    values: Values,

    /// How to print the result.
    #[arg(long, value_enum, default_value_t = Page::Text)]
    format: Page,
}

/// The form of a page.
#[derive(clap::ValueEnum, Clone, Copy, PartialEq, Eq, Debug)]
enum Page {
    /// For the terminal.
    Text,
    /// With the sources, for documentation.
    Markdown,
}

/// Compares, shows, and fails when a figure is out.
pub(crate) fn validate(args: &ValidateArgs) -> Result<Exit, Exit> {
    let progress = Arc::new(Progress::new());
    let (comparisons, undecided) = match &args.model {
        Some(model) => own(model, &args.values.sets(), &args.against, &progress)?,
        None if !args.values.sets().is_empty() => {
            return Err(Exit::bad_input(
                "`--set` and `--load` need a model, and `--against`",
            ));
        }
        None => (suite(&progress)?, String::new()),
    };
    match args.format {
        Page::Text => {
            let page = report::validation::page(&comparisons, &terminal::style());
            terminal::print(&format!("{page}{undecided}"));
        }
        Page::Markdown => {
            let intro = args.model.as_ref().map_or(INTRODUCTION, |_| "");
            let page = report::validation::markdown(&comparisons);
            terminal::print_data(&format!("{intro}{page}{undecided}"));
        }
    }
    if progress.is_stopped() {
        return Ok(Exit::Interrupted(None));
    }
    let out = comparisons.iter().filter(|c| !c.agrees()).count();
    match out {
        0 => Ok(Exit::Done),
        out => Err(Exit::Failed(format!(
            "{out} of {} figures are outside their tolerance",
            comparisons.len()
        ))),
    }
}

/// A line of the suite: a model, its changes, and a figure of that run.
struct Case {
    model: String,
    changes: String,
    known: KnownAnswer,
}

fn cases() -> Vec<Case> {
    let mut table = csv::Reader::from_reader(CASES.as_bytes());
    let rows = table
        .records()
        .map(|row| row.expect("the suite is a table"));
    let case = |row: csv::StringRecord| {
        let text = |column: usize| row[column].to_owned();
        let digits = |column: usize| row[column].trim_end_matches('%');
        let number = |column: usize| digits(column).parse::<f64>().expect("a number");
        Case {
            model: text(2),
            changes: text(3),
            known: KnownAnswer {
                group: text(0),
                what: text(1),
                metric: text(4),
                expected: number(5),
                spread: number(6),
                tolerance: number(7) / 100.0,
                source: text(8),
            },
        }
    };
    rows.map(case).collect()
}

/// Each model is run once with each of its changes.
fn suite(progress: &Arc<Progress>) -> Result<Vec<CheckedFigure>, Exit> {
    let cases = cases();
    let runs = cases.chunk_by(|a, b| a.model == b.model && a.changes == b.changes);
    let runs: Vec<(Model, &[Case])> = runs
        .map(|cases| (shipped(&cases[0].model, &cases[0].changes), cases))
        .collect();
    for (Model { run, .. }, _) in &runs {
        progress.foresee(run.duration.saturating_mul(run.replications.into()));
    }
    work::run(None, progress, || {
        let mut comparisons = Vec::new();
        for (model, cases) in &runs {
            let record = study::run(model, &Options::default(), progress);
            // The figures of a part of a run say nothing.
            if progress.is_stopped() {
                break;
            }
            let record = record?;
            for Case { known, .. } in *cases {
                let comparison = known.clone().beside(&record);
                let missing = || Exit::Failed(format!("no metric `{}`", known.metric));
                comparisons.push(comparison.ok_or_else(missing)?);
            }
        }
        match comparisons.is_empty() {
            true => Err(Exit::from(StudyError::Stopped)),
            false => Ok(comparisons),
        }
    })
}

/// A model of the suite with its changes made.
fn shipped(name: &str, changes: &str) -> Model {
    let found = MODELS.iter().find(|(known, _)| *known == name);
    let (_, text) = found.expect("the suite names its own models");
    // A change may have spaces within brackets.
    let changes = split_outside_brackets(changes, ' ').filter(|change| !change.is_empty());
    let sets = changes.map(|change| change.parse().expect("a change is PATH=VALUE"));
    let sets: Vec<Set> = sets.collect();
    let loaded = model::read(text, name, &(), &sets);
    loaded
        .unwrap_or_else(|report| panic!("{}", report.render(100, false)))
        .model
}

/// The workloads of a user's model beside the same requests in traces, and lines about the figures of which so few requests
/// tell too little.
fn own(
    file: &Path,
    sets: &[Set],
    against: &[PathBuf],
    progress: &Arc<Progress>,
) -> Result<(Vec<CheckedFigure>, String), Exit> {
    let loaded = Input::read(file)
        .and_then(|input| input.model(sets))
        .map_err(Exit::BadInput)?;
    let mut model = loaded.model;
    let traced = traced(&model, file, against)?;
    let run = |model: &Model| {
        let simulate = || study::run(model, &Options::default(), progress);
        work::run(None, progress, simulate)
    };
    let mut record = run(&model)?;
    // Quantiles of rare requests need a longer run. Faults have their times, so that another run is another story.
    let issued = |one: &Traced| record.workloads[&one.workload].count("issued").max(1);
    let fewest = traced.iter().map(issued).min().unwrap_or(ENOUGH);
    if fewest < ENOUGH && model.faults.is_empty() && !progress.is_stopped() {
        let longer = ENOUGH.div_ceil(fewest).min(LONGEST);
        model.run.duration = model.run.duration.saturating_mul(longer);
        record = run(&model)?;
    }
    let (mut comparisons, mut undecided) = (Vec::new(), String::new());
    for one in &traced {
        for quantile in one.quantiles(&one.latency_ms, 1) {
            match judged(quantile, &record) {
                Ok(comparison) => comparisons.extend(comparison),
                Err(why) => undecided += &format!("\n{why}\n"),
            }
        }
    }
    Ok((comparisons, undecided))
}

/// A measured quantile beside the simulated one, with the interval on the side of the latter; or why no verdict is possible.
fn judged(quantile: Quantile, record: &RunRecord) -> Result<Option<CheckedFigure>, String> {
    let Quantile {
        mut known,
        low,
        high,
    } = quantile;
    let simulated = (record.metrics.get(&known.metric)).and_then(|metric| metric.mean);
    let above = simulated.is_some_and(|simulated| simulated > known.expected);
    known.spread = match (above, high) {
        (false, _) => known.expected - low,
        (true, Some(high)) => high - known.expected,
        (true, None) => 0.0,
    };
    let (what, source) = (known.what.clone(), known.source.clone());
    let comparison = known.beside(record);
    let agrees = comparison.as_ref().is_some_and(CheckedFigure::agrees);
    if above && high.is_none() && !agrees {
        let simulated = simulated.unwrap_or_default();
        return Err(format!(
            "{what}: too few requests. {source} show that it is {low:.3} ms at least, and the model has {simulated:.3} ms"
        ));
    }
    Ok(comparison)
}
