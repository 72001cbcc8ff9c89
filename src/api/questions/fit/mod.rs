//! Finds unknown values of a model from measured figures.

pub mod table;

use crate::measured::{Quantile, REQUESTS, Step, Steps, TAIL_PROBABILITY, Traced, measurements};
use crate::project::Input;
use crate::request::request;
use crate::values::values;
use crate::{Answer, Error, ErrorKind, Job, Project, Question};
use crate::{Render, Style, Written, limits};
use model::{Model, Set};
use report::code_block;
use schemars::JsonSchema;
use serde::Serialize;
use std::path::PathBuf;
use study::assumptions::{Assumed, ranked};
use study::fit::{Fit, FitPlan, MOST_UNKNOWN, Target};
use study::{Knob, Progress, StudyError};
use table::table;

request! {
    /// Searches for values with which the model matches what was measured.
    FitRequest with flags {
        /// What was measured: traces or load tests in any format that `import` reads, or a CSV file with metrics.
        #[arg(value_name = "FILE", num_args = 1.., required = true)]
        to: Vec<PathBuf>,
        /// A value to find, and its possible range, such as `services.db.workers=1..64`. Up to 6 values; by default the
        /// model's assumptions.
        #[arg(long = "unknown", value_name = "PATH=LOWEST..HIGHEST")]
        unknowns: Vec<Written<Knob>>,
        /// Replications per candidate model.
        #[range(limits::FIT_REPLICATIONS)]
        replications: u32 = 4,
        /// Stop after this time, such as `30s`, and show the results so far.
        time: Option<Written<study::TimeLimit>>,
    }
}

/// The values that were found.
#[derive(Clone, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct FitResult {
    /// The values, their intervals, and the metrics with them.
    #[serde(flatten)]
    pub fit: Fit,
    /// The changes of the model, as `PATH=VALUE`, for the values that the measurements determine.
    pub set: Vec<String>,
    /// The number of values that the model assumes. Of more than 6, those that matter most are searched.
    pub assumed: usize,
    /// What was left out of load tests, or guessed about them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
    /// The command that runs the model with `set`.
    #[serde(skip)]
    command: String,
}

impl FitResult {
    /// What follows the figures and the notes. `next` lays out the command that runs the model with the values.
    fn ending(&self, next: fn(&str) -> String) -> String {
        if !self.fit.fits {
            String::new()
        } else if self.set.is_empty() {
            "\nthe measurements do not determine any of these values: keep them as they are, or measure under more load\n"
                .to_owned()
        } else {
            next(&self.command)
        }
    }
}

impl Render for FitResult {
    fn page(&self, style: &Style) -> String {
        let notes = String::from_iter(self.notes.iter().map(|note| format!("\n{note}\n")));
        report::fit::document(&self.fit).page(style)
            + &notes
            + &self.ending(|command| format!("\nnext: {command}\n"))
    }

    fn markdown(&self) -> String {
        let next = self.ending(|command| format!("\n{}\n", code_block("sh", command)));
        let notes = report::markdown_notes(&self.notes);
        report::fit::document(&self.fit).markdown() + &notes + &next
    }
}

impl Question for FitRequest {
    type Result = FitResult;

    fn prepare(self, project: &Project) -> Result<Job<FitResult>, Error> {
        self.check_ranges()?;
        if self.to.is_empty() {
            return Err(Error::input("name a file of traces or of metrics").of_key("to"));
        }
        let (input, own) = (project.input()?, project.sets.clone());
        let model = input.model(&own)?.model;
        let unknowns = values(&self.unknowns);
        check(&unknowns, project, &input)?;
        let ([fitted, held_back], steps) = figures(project, &self.to, &model)?;
        let time = self.time.as_deref().copied();
        let real_code = crate::real_code::of([&model]);
        Ok(Job::unsaved(input.warnings(), move |progress| {
            let tested = [own.clone(), steps.sets(&model)].concat();
            let model_with = |sets: &[Set]| input.template.assuming(&[&tested, sets].concat());
            let load = steps.highest(&model).unwrap_or(1.0);
            let assumed = input.assumed(&own);
            let unknowns = match &assumed {
                _ if !unknowns.is_empty() => unknowns,
                Some(assumed) => from_assumptions(assumed, load, &model_with, progress)?,
                None => return Err(without_unknowns(&model)),
            };
            let plan = FitPlan {
                unknowns,
                fitted,
                held_back,
                replications: self.replications,
            };
            let requests = REQUESTS / 4.0 * f64::from(self.replications);
            let [loads, others] =
                [(false, "fitted"), (true, "held back")].map(|(is_held_back, group)| {
                    let own = steps
                        .all
                        .iter()
                        .filter(|step| step.is_held_back == is_held_back);
                    Vec::from_iter(own.map(|step| step.load(&model, requests, group)))
                });
            let fit = study::fit::fit(&plan, [&loads, &others], &model_with, progress)?;
            let found = plan.unknowns.iter().zip(&fit.found);
            let found = found.filter(|(_, found)| fit.fits && found.is_limited());
            let sets = Vec::from_iter(found.flat_map(|(unknown, found)| unknown.sets(&found.best)));
            let file = input.file.display().to_string();
            Ok(Answer::plain(FitResult {
                fit,
                set: sets.iter().map(Set::to_string).collect(),
                assumed: assumed.map_or(0, |assumed| assumed.assumptions().len()),
                notes: steps.lines(),
                command: study::run_command(&file, &[own, sets].concat(), &[]),
            }))
        })
        .with_real_code(real_code)
        .within(time))
    }
}

/// The assumptions of the model; if there are too many, those that change its figures most at this multiple of its load.
fn from_assumptions(
    assumed: &Assumed<'_>,
    load: f64,
    model_with: &dyn Fn(&[Set]) -> Option<Model>,
    progress: &Progress,
) -> Result<Vec<Knob>, Error> {
    let unknown = |one| Knob::assumed(one, &|sets| model_with(sets).is_some());
    let mut unknowns: Vec<Knob> = assumed.assumptions().iter().filter_map(unknown).collect();
    if unknowns.len() > MOST_UNKNOWN {
        let ranges = ranked(assumed, load, progress).ok_or(StudyError::Stopped)?;
        let matter = ranges.values.iter().filter(|value| value.effect.is_some());
        let found = matter.filter_map(|value| unknowns.iter().find(|one| one.path == value.path));
        unknowns = found.take(MOST_UNKNOWN).cloned().collect();
    }
    if progress.is_stopped() {
        return Err(StudyError::Stopped.into());
    }
    if unknowns.is_empty() {
        let why = "no assumed value changes the metrics at this load";
        let help = "measure under more load, or name values in `unknowns`";
        return Err(Error::new(ErrorKind::NoEffect, why).help(help));
    }
    Ok(unknowns)
}

fn without_unknowns(model: &Model) -> Error {
    let services = model.services.iter().take(MOST_UNKNOWN);
    let examples = services.map(|service| format!("services.{}.workers=1..100", service.name));
    let examples = examples.collect();
    let kind = ErrorKind::NoUnknowns { examples };
    Error::new(kind, "the model assumes nothing").help("name the values to find in `unknowns`")
}

/// Both ends of each range must be values that the model can have.
fn check(unknowns: &[Knob], project: &Project, input: &Input) -> Result<(), Error> {
    if unknowns.len() > MOST_UNKNOWN {
        return Err(Error::input(format!(
            "too many unknown values: {}; the maximum is {MOST_UNKNOWN}",
            unknowns.len()
        )));
    }
    for unknown in unknowns {
        for end in [&unknown.range.0, &unknown.range.1] {
            input.model(&project.sets_and(unknown.sets(end)))?;
        }
    }
    Ok(())
}

/// The figures to fit, and those that judge the result: of traces the second half of the time, of a table every third
/// row. Steps of load come with their own division.
fn figures(
    project: &Project,
    files: &[PathBuf],
    model: &Model,
) -> Result<([Vec<Target>; 2], Steps), Error> {
    let (mut fitted, mut held_back) = (Vec::new(), Vec::new());
    let mut traces = Vec::new();
    let units = study::fit::units(model);
    for file in files {
        let Some(targets) = table(project, file, &units)? else {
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
    let (mut steps, mut gaps) = (Steps::default(), Vec::new());
    if !traces.is_empty() {
        let traced;
        (traced, steps) = measurements(model, project, &traces)?;
        for one in traced {
            // The slowest requests of a run are not the slowest of its halves. They come in bursts, so they only
            // count if they reach down to the median.
            if one.left_out() > 0 {
                if one.left_out() < one.latency_ms.len() {
                    fitted.extend(quantiles(&one, &one.latency_ms));
                }
                gaps.extend(one.gap());
                continue;
            }
            let (first, second) = one.latency_ms.split_at(one.latency_ms.len() / 2);
            fitted.extend(quantiles(&one, first));
            held_back.extend(quantiles(&one, second));
        }
    }
    if fitted.is_empty() && !steps.all.iter().any(Step::has_figures) {
        let why = "there are too few requests to estimate their latency: 20 of a kind are needed";
        return Err(Error::input(gaps.first().map_or(why, String::as_str)));
    }
    for (targets, group) in [(&mut fitted, "fitted"), (&mut held_back, "held back")] {
        for target in targets.iter_mut() {
            target.known.group = group.to_owned();
        }
    }
    Ok(([fitted, held_back], steps))
}

fn quantiles(traced: &Traced, latency_ms: &[f64]) -> Vec<Target> {
    let target = |quantile: Quantile| Target {
        known: quantile.known,
        during: None,
    };
    Vec::from_iter(
        traced
            .quantiles(latency_ms, 5, TAIL_PROBABILITY)
            .into_iter()
            .map(target),
    )
}
