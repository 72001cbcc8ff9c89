//! `stormglass fit`: finds unknown values of a model from measured figures.

use crate::args::{Format, Threads, Values, input_file};
use crate::exit::Exit;
use crate::input::Input;
use crate::measured::{Traced, table, traced, usual_unknowns};
use crate::work;
use model::{Model, Set};
use std::path::PathBuf;
use std::sync::Arc;
use study::Progress;
use study::fit::{FitPlan, FittedValue, MOST_UNKNOWN, Target, Unknown};

/// Options of `fit`.
#[derive(clap::Args, Debug)]
#[command(after_help = "\
Examples:
  stormglass fit shop.yaml --to traces.json --unknown services.db.workers=1..64
  stormglass fit shop.yaml --to outage.csv --unknown services.db.workers=1..64 \\
      --unknown network.within_zone.latency=100us..10ms

A CSV file has the columns `metric` (as in experiments, such as `shoppers.latency.p95`) and `value`, and optionally `spread` (half of the value's 95 % interval), `from` and `to` (the part of the run, such as `5m` and `6m`).")]
pub(crate) struct FitArgs {
    /// The model file; `-` is standard input.
    #[arg(value_name = "MODEL", value_parser = input_file())]
    model: PathBuf,

    /// What was measured: traces in any format that `import` reads, or a CSV file with figures.
    #[arg(long = "to", value_name = "FILE", num_args = 1.., required = true)]
    to: Vec<PathBuf>,

    /// A value to find, and its possible range; can be repeated up to 6 times.
    #[arg(long = "unknown", value_name = "PATH=LOWEST..HIGHEST")]
    unknowns: Vec<Unknown>,

    #[command(flatten)]
    values: Values,

    /// Replications per candidate model.
    #[arg(long, value_name = "N", default_value_t = 4,
          value_parser = clap::value_parser!(u32).range(2..=10_000))]
    replications: u32,

    #[command(flatten)]
    threads: Threads,

    /// What to print.
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
}

/// Finds the values, and prints them with the figures.
pub(crate) fn fit(args: &FitArgs) -> Result<Exit, Exit> {
    let input = Input::read(&args.model).map_err(Exit::BadInput)?;
    let with = |sets: &[Set]| {
        let sets: Vec<Set> = [&args.values.sets(), sets].concat();
        input.model(&sets).map(|loaded| loaded.model)
    };
    let model = with(&[]).map_err(Exit::BadInput)?;
    check(&args.unknowns, &model, &with)?;
    let (fitted, held_back) = figures(args, &model)?;
    let plan = FitPlan {
        unknowns: args.unknowns.clone(),
        fitted,
        held_back,
        replications: args.replications,
    };
    let progress = Arc::new(Progress::new());
    let model_with = |sets: &[Set]| with(sets).ok();
    let search = || study::fit::fit(&plan, &model_with, &progress);
    let fit = work::run(args.threads.threads, &progress, search)?;
    let next = next(args, &fit.found);
    let page = |style: &_| format!("{}\n{next}\n", report::fit::page(&fit, style));
    args.format.print(page, || study::to_json(&fit));
    Ok(match fit.stopped {
        Some(_) => Exit::Interrupted(None),
        None => Exit::Done,
    })
}

/// The command that runs the model with the values that were found. Those of which the data tell nothing stay as they
/// are.
fn next(args: &FitArgs, found: &[FittedValue]) -> String {
    let is_determined = |found: &&FittedValue| found.low.is_some() || found.high.is_some();
    if !found.iter().any(|found| is_determined(&found)) {
        return "the figures determine none of these values: leave them, or measure under more load"
            .into();
    }
    let found =
        (found.iter().filter(is_determined)).map(|found| Set::new(&*found.path, &*found.best));
    let sets: Vec<Set> = args.values.sets().into_iter().chain(found).collect();
    let file = args.model.display().to_string();
    format!("next: {}", study::run_command(&file, &sets, &[]))
}

/// Both ends of each range must be values that the model can have.
fn check(
    unknowns: &[Unknown],
    model: &Model,
    with: &dyn Fn(&[Set]) -> Result<Model, String>,
) -> Result<(), Exit> {
    if unknowns.is_empty() {
        let options = usual_unknowns(model).into_iter().take(MOST_UNKNOWN);
        let options: Vec<String> = options.map(|set| format!("  --unknown {set}\n")).collect();
        return Err(Exit::bad_input(format!(
            "name the values to find with `--unknown`, such as\n{}",
            options.concat().trim_end()
        )));
    }
    if unknowns.len() > MOST_UNKNOWN {
        return Err(Exit::bad_input(format!(
            "too many unknown values: {}; the maximum is {MOST_UNKNOWN}",
            unknowns.len()
        )));
    }
    for unknown in unknowns {
        for end in [&unknown.range.0, &unknown.range.1] {
            with(&[Set::new(&*unknown.path, &**end)]).map_err(Exit::BadInput)?;
        }
    }
    Ok(())
}

/// The figures to fit, and those that judge the result: of traces the second half of the time, of a table every third
/// row.
fn figures(args: &FitArgs, model: &Model) -> Result<(Vec<Target>, Vec<Target>), Exit> {
    let (mut fitted, mut held_back) = (Vec::new(), Vec::new());
    let mut traces = Vec::new();
    for file in &args.to {
        let Some(targets) = table(file)? else {
            traces.push(file.clone());
            continue;
        };
        for (number, target) in targets.into_iter().enumerate() {
            match number % 3 {
                2 => held_back.push(target),
                _ => fitted.push(target),
            }
        }
    }
    if !traces.is_empty() {
        for one in traced(model, &args.model, &traces)? {
            let (first, second) = one.latency_ms.split_at(one.latency_ms.len() / 2);
            fitted.extend(quantiles(&one, first));
            held_back.extend(quantiles(&one, second));
        }
    }
    if fitted.is_empty() {
        let why = "there are too few requests in the traces to estimate their latency: 20 of a kind are needed";
        return Err(Exit::bad_input(why));
    }
    for (targets, group) in [(&mut fitted, "fitted"), (&mut held_back, "held back")] {
        for target in targets.iter_mut() {
            target.known.group = group.to_owned();
        }
    }
    Ok((fitted, held_back))
}

fn quantiles(traced: &Traced, latency_ms: &[f64]) -> Vec<Target> {
    let known = traced.quantiles(latency_ms, 5).into_iter();
    known
        .map(|quantile| Target {
            known: quantile.known,
            during: None,
        })
        .collect()
}
