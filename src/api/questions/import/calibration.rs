//! Fits the assumed values of an imported model to some steps of load, and judges it by the others.

use crate::Style;
use crate::measured::{REQUESTS, Step, Steps, TOLERANCE};
use model::{Alternatives, Assumption, Loaded, Model, Set, Template};
use report::rounded_percent;
use schemars::JsonSchema;
use serde::Serialize;
use sorted::Order;
use study::assumptions::{Assumed, ranked};
use study::fit::{FittedValue, calibrate, compare};
use study::validation::{CheckedFigure, median_error};
use study::{Figure, Knob, Progress, Statistic, StudyError, Unit};

/// The events that a search may take, in about so many models, and two for each assumed value.
const WORK: f64 = 45e6;
const MODELS: usize = 200;
/// The requests of a step in a search. With less than the fewest, chance would choose the values.
const MOST: f64 = 2_500.0;
const FEWEST: f64 = 300.0;
/// Of more assumed values, those that matter most are searched.
const MAX_ASSUMED: usize = 60;
/// To find them, the model runs as it is written, if that has at most so many requests.
const MAX_RANKED: f64 = 20_000.0;
/// If the model lacks a larger share of the load, other values would get the blame.
const MAX_UNMATCHED: f64 = 0.2;
/// How much larger an error may get by chance.
const CHANCE: f64 = 0.01;

/// What the steps of a load test, or of a recording, have shown.
#[derive(Clone, Debug, Default, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct Calibration {
    /// The steps that values were fitted to, such as `at 40/s`.
    pub fitted_steps: Vec<String>,
    /// The steps that only judge the result.
    pub held_back_steps: Vec<String>,
    /// The assumed values that were changed.
    pub values: Vec<FittedValue>,
    /// Why there are none.
    pub unchanged: Option<String>,
    /// The time that a load generator saw beyond that at the server, such as that of its network. It is not in the model,
    /// and is added to the model's times at the generator's steps.
    pub outside_ms: Option<f64>,
    /// The errors at the fitted steps.
    pub fitted: Option<CalibrationErrors>,
    /// The errors at the others.
    pub held_back: Option<CalibrationErrors>,
    /// The steps at which the system was overloaded, and the model is not.
    pub missed_overloads: Vec<String>,
    /// Whether more times are off than chance explains.
    #[serde(skip)]
    is_off: bool,
    /// Whether all steps are of the traces or metrics that gave the model its times.
    #[serde(skip)]
    is_circular: bool,
}

/// Median errors of p50 and p95, or of the mean where these are not known, without overloads; as shares.
#[derive(Clone, Copy, Debug, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct CalibrationErrors {
    /// Of the model.
    pub model: f64,
    /// Of the model with the values that were assumed at first.
    pub as_assumed: f64,
    /// Of the guess that all loads give the times of the lowest fitted one.
    pub nothing_changes: Option<f64>,
}

/// For each step, its figures and the events that they took.
type Compared = Vec<(Vec<CheckedFigure>, u64)>;

impl Calibration {
    /// Changes the `text` of a model, unless that makes it worse.
    pub(super) fn of(
        text: &mut String,
        template: &Template,
        loaded: &Loaded,
        steps: &mut Steps,
        progress: &Progress,
    ) -> Result<Self, StudyError> {
        let outside_ms = outside(&loaded.model, steps, progress)?;
        for step in steps
            .all
            .iter_mut()
            .filter(|step| !step.measured.is_at_server)
        {
            step.outside_ms = outside_ms.unwrap_or(0.0);
        }
        let steps = &*steps;
        let (model, own) = (&loaded.model, steps.sets(&loaded.model));
        let group = |step: &Step| {
            if step.is_held_back {
                "held back"
            } else {
                "fitted"
            }
        };
        let loads = Vec::from_iter(
            steps
                .all
                .iter()
                .map(|step| step.load(model, REQUESTS, group(step))),
        );
        let before = compare(
            template.assuming(&own).as_ref().unwrap_or(model),
            &loads,
            progress,
        )?;
        let mut it = Self {
            outside_ms,
            is_circular: steps
                .all
                .iter()
                .all(|step| step.measured.is_at_server && !step.is_held_back),
            ..Self::default()
        };
        let mut after = None;
        match search(template, loaded, steps, &before, progress)? {
            Err(why) => it.unchanged = Some(why),
            Ok(values) => {
                let new = written(text, loaded, &values);
                let changed = new
                    .as_ref()
                    .and_then(|new| model::read(new, "imported", &(), &own).ok());
                let figures = changed
                    .map(|changed| compare(&changed.model, &loads, progress))
                    .transpose()?;
                it.unchanged = match &figures {
                    Some(figures) => worse(steps, &before, figures),
                    None => Some("the values that were found cannot be written into it; `fit --to` prints them".into()),
                };
                if let (Some(new), None) = (new, &it.unchanged) {
                    (*text, it.values, after) = (new, values, figures);
                }
            }
        }
        let after = after.as_ref().unwrap_or(&before);
        [it.fitted, it.held_back] =
            [false, true].map(|is_held_back| errors(steps, &before, after, is_held_back));
        let all = [false, true]
            .map(|is_held_back| times(steps, after, is_held_back))
            .concat();
        it.is_off = 4 * all.iter().filter(|time| !time.agrees()).count() > all.len();
        for (step, (figures, _)) in steps.all.iter().zip(after) {
            let titles = if step.is_held_back {
                &mut it.held_back_steps
            } else {
                &mut it.fitted_steps
            };
            titles.push(step.title());
            it.missed_overloads
                .extend(misses_overload(step, figures).then(|| step.title()));
        }
        Ok(it)
    }

    /// Whether the errors are so many or so large that the model's capacity is off, too.
    pub(super) fn misses_capacity(&self) -> bool {
        let errors = [self.fitted, self.held_back].into_iter().flatten();
        let worst = errors.map(|errors| errors.model).fold(0.0, f64::max);
        !self.missed_overloads.is_empty() || self.is_off && worst > TOLERANCE
    }

    /// `verdict` gives the mark, and `disagreement` its reason.
    pub(super) fn page(
        &self,
        verdict: Option<bool>,
        disagreement: Option<String>,
        style: &Style,
    ) -> String {
        let line = |what: &str, errors: Option<CalibrationErrors>, steps: &[String]| {
            let errors = errors.map(
                |CalibrationErrors {
                     model,
                     as_assumed,
                     nothing_changes,
                 }| {
                    let before = (!self.values.is_empty())
                        .then(|| format!("; {} before", rounded_percent(as_assumed)));
                    let guess = nothing_changes.map(|error| {
                        format!(
                            "; {} for the guess that load changes nothing",
                            rounded_percent(error)
                        )
                    });
                    format!(
                        ": median error {}{}{}",
                        rounded_percent(model),
                        before.unwrap_or_default(),
                        guess.unwrap_or_default()
                    )
                },
            );
            format!(
                "{what} ({}){}",
                steps.join("; "),
                errors.unwrap_or_default()
            )
        };
        let fitted = if self.is_circular {
            "not validated, only compared with the times that it was made from"
        } else {
            "fitted"
        };
        let mut lines = Vec::from_iter(disagreement);
        lines.push(line(fitted, self.fitted, &self.fitted_steps));
        lines.push(match &self.held_back_steps[..] {
            [] => "no step is held back to judge it: that takes a load test with more steps".into(),
            steps => line("held back", self.held_back, steps),
        });
        lines.extend(
            self.missed_overloads
                .iter()
                .map(|step| format!("the model stays healthy {step}")),
        );
        lines.extend(self.outside_ms.map(|ms| format!("these errors allow for {ms:.1} ms that only the load generator sees; they are not in the model")));
        let title = match &self.unchanged {
            Some(why) => format!("not calibrated: {why}"),
            None => {
                "calibrated: these guesses were fitted to the load, and are still not measurements"
                    .into()
            }
        };
        report::fit::summary(&title, verdict, &self.values, &lines, style)
    }
}

/// What requests took longer at the load generator than at the server, under a like load. Otherwise work
/// would get the blame for the network.
fn outside(model: &Model, steps: &Steps, progress: &Progress) -> Result<Option<f64>, StudyError> {
    let usable = steps
        .all
        .iter()
        .filter(|step| !step.is_held_back && !step.is_overload);
    let [inner, outer] = [true, false].map(|at_server| {
        usable
            .clone()
            .find(|step| step.measured.is_at_server == at_server)
    });
    let Some(both) = inner
        .zip(outer)
        .filter(|(inner, outer)| outer.measured.rate() < 2.0 * inner.measured.rate())
    else {
        return Ok(None);
    };
    let compared = compare(
        model,
        &<[_; 2]>::from(both).map(|step| step.load(model, MOST, "")),
        progress,
    )?;
    let excess = |figure: &CheckedFigure| Some(figure.known.expected - figure.simulated?);
    let is_typical = |figure: &&CheckedFigure| {
        [".p50", ".mean"]
            .iter()
            .any(|end| figure.known.metric.ends_with(end))
    };
    let differences = compared[1].0.iter().filter(is_typical).filter_map(|outer| {
        let inner = compared[0]
            .0
            .iter()
            .find(|inner| inner.known.metric == outer.known.metric)?;
        Some((
            excess(outer)? - excess(inner)?,
            outer.known.spread.hypot(inner.known.spread),
        ))
    });
    // The quickest requests show it best, and a slower processor delays them least.
    let surest = differences.min_by(|a, b| a.1.total_cmp(&b.1));
    let real = surest.filter(|(ms, spread)| *ms > spread.max(0.1));
    Ok(real.map(|(ms, spread)| ms - spread / 2.0))
}

/// The values that explain the fitted steps better, or why there are none.
fn search(
    template: &Template,
    loaded: &Loaded,
    steps: &Steps,
    before: &Compared,
    progress: &Progress,
) -> Result<Result<Vec<FittedValue>, String>, StudyError> {
    if matches!(&steps.all[..], [only] if only.measured.is_at_server) {
        return Ok(Err("the metrics show only one load".into()));
    } else if steps.unmatched > MAX_UNMATCHED {
        return Ok(Err(format!(
            "no workload stands for {} of the requests; the notes name them",
            rounded_percent(steps.unmatched)
        )));
    }
    let (model, own) = (&loaded.model, steps.sets(&loaded.model));
    let model_with = |sets: &[Set]| template.assuming(&[&own, sets].concat());
    // Each step has a load of its own.
    let mut assumed = Vec::from_iter(
        loaded
            .sources
            .assumptions()
            .iter()
            .filter(|one| !one.first_path().starts_with("workloads."))
            .filter(|one| !study::assumptions::is_about_restart(one)),
    );
    let fitted = || {
        steps
            .all
            .iter()
            .zip(before)
            .filter(|(step, _)| !step.is_held_back)
    };
    let events: u64 = fitted().map(|(_, (_, events))| events).sum();
    let models = MODELS + 2 * assumed.len().min(MAX_ASSUMED);
    let requests = (REQUESTS * WORK / models as f64 / events.max(1) as f64).min(MOST);
    let rates = model.workloads.iter().filter_map(|one| one.source.rate());
    let is_long = rates.sum::<f64>() * model.run.duration.as_secs_f64() > MAX_RANKED;
    if requests < FEWEST || assumed.len() > MAX_ASSUMED && is_long {
        return Ok(Err("that would take long; run `fit --to`".into()));
    }
    if assumed.len() > MAX_ASSUMED {
        let load = steps.highest(model).unwrap_or(1.0);
        let ranges = ranked(&Assumed::new(template, &[], loaded), load, progress);
        let rank = |one: &&Assumption| {
            ranges.as_ref().and_then(|it| {
                it.values
                    .iter()
                    .position(|value| value.path == one.first_path())
            })
        };
        assumed.order_by_cached_key(rank);
        assumed.truncate(MAX_ASSUMED / 3);
    }
    let unknowns = assumed
        .iter()
        .filter_map(|one| Knob::assumed(one, &|sets| model_with(sets).is_some()));
    let loads = Vec::from_iter(fitted().map(|(step, _)| step.load(model, requests, "fitted")));
    let values = calibrate(
        &Vec::from_iter(unknowns),
        &loads,
        &model_with,
        models,
        progress,
    )?;
    let none = "no other assumed value explains the measurements better";
    Ok(if values.is_empty() {
        Err(none.into())
    } else {
        Ok(values)
    })
}

/// The times of the steps that were held back, or of the others.
fn times(steps: &Steps, compared: &Compared, is_held_back: bool) -> Vec<CheckedFigure> {
    let own = steps
        .all
        .iter()
        .zip(compared)
        .filter(|(step, _)| !step.is_overload && step.is_held_back == is_held_back);
    let mut all = Vec::new();
    for (_, (figures, _)) in own {
        let times = figures
            .iter()
            .filter(|figure| figure.unit == Unit::Milliseconds);
        let is_mean = |figure: &CheckedFigure| {
            Figure::of_metric(&figure.known.metric) == Some(Figure::Latency(Statistic::Mean))
        };
        let has_quantiles = !times.clone().all(is_mean);
        // A model that answers nothing is wholly wrong.
        let answered = |figure: &CheckedFigure| CheckedFigure {
            simulated: figure.simulated.or(Some(0.0)),
            ..figure.clone()
        };
        all.extend(
            times
                .filter(|figure| is_mean(figure) != has_quantiles)
                .map(answered),
        );
    }
    all
}

fn errors(
    steps: &Steps,
    before: &Compared,
    after: &Compared,
    is_held_back: bool,
) -> Option<CalibrationErrors> {
    let (fitted, own) = (
        times(steps, after, false),
        times(steps, after, is_held_back),
    );
    let unchanged = own.iter().filter(|_| is_held_back).filter_map(|figure| {
        let lowest = fitted
            .iter()
            .find(|other| other.known.metric == figure.known.metric)?;
        Some(CheckedFigure {
            simulated: Some(lowest.known.expected),
            ..figure.clone()
        })
    });
    Some(CalibrationErrors {
        model: median_error(&own)?,
        as_assumed: median_error(&times(steps, before, is_held_back))?,
        nothing_changes: median_error(&Vec::from_iter(unchanged)),
    })
}

/// Whether the system was overloaded, and the model is more than three times as fast and hardly fails.
fn misses_overload(step: &Step, figures: &[CheckedFigure]) -> bool {
    let is_fine = |figure: &CheckedFigure| match figure.unit {
        Unit::Ratio => figure.simulated.is_some_and(|share| share > 0.9),
        _ => figure.error().is_some_and(|error| error < -2.0 / 3.0),
    };
    step.is_overload && !figures.is_empty() && figures.iter().all(is_fine)
}

/// Why the fitted values are not taken, if they make the model worse at the steps that judge it.
fn worse(steps: &Steps, before: &Compared, after: &Compared) -> Option<String> {
    let missed = |compared: &Compared| {
        let all = steps.all.iter().zip(compared);
        all.filter(|(step, (figures, _))| misses_overload(step, figures))
            .count()
    };
    let CalibrationErrors {
        model, as_assumed, ..
    } = errors(steps, before, after, true).or(errors(steps, before, after, false))?;
    (model > as_assumed + CHANCE && missed(after) >= missed(before)).then(|| {
        format!(
            "the best values raise its error from {} to {}",
            rounded_percent(as_assumed),
            rounded_percent(model)
        )
    })
}

/// The text of the model with these values. They stay assumptions, with the range that the steps leave.
fn written(text: &str, loaded: &Loaded, values: &[FittedValue]) -> Option<String> {
    let mut lines = Vec::from_iter(text.lines().map(str::to_owned));
    // From the end, so that the columns of the others stay right.
    for one in loaded.sources.assumptions().iter().rev() {
        let Some(FittedValue {
            best,
            low,
            high,
            possible,
            ..
        }) = values.iter().find(|value| value.path == one.first_path())
        else {
            continue;
        };
        let others = Vec::from_iter(
            possible
                .iter()
                .filter(|other| *other != best)
                .map(String::as_str),
        );
        let range = match &one.range {
            Alternatives::Between(from, to) => {
                format!(
                    "between: [{}, {}]",
                    low.as_ref().unwrap_or(from),
                    high.as_ref().unwrap_or(to)
                )
            }
            Alternatives::Or(_) => format!("or: [{}]", others.join(", ")),
        };
        let see = String::from_iter(one.see.iter().map(|see| format!(", see: {see:?}")));
        let is_sure = matches!(one.range, Alternatives::Or(_)) && others.is_empty();
        let new = if is_sure {
            best.clone()
        } else {
            format!("{{assumed: {best}, {range}{see}}}")
        };
        let place = loaded.sources.locate(one.first_path())?;
        let line = lines.get_mut(place.line.checked_sub(1)?)?;
        let column = line.char_indices().nth(place.column.checked_sub(1)?)?.0;
        let from = column + line[column..].find(&format!("{{assumed: {},", one.assumed))?;
        let end = if one.see.is_some() { "\"}" } else { "]}" };
        let to = from + line[from..].find(end)? + end.len();
        line.replace_range(from..to, &new);
        let fitted = format!("fitted to the load, not measured; it was {}", one.assumed);
        *line = match line.split_once("  # ") {
            Some((value, old))
                if old.starts_with("assumed") && value.matches("{assumed:").count() < 2 =>
            {
                format!("{value}  # {fitted}")
            }
            Some(_) => format!("{line}; {best} is {fitted}"),
            None => format!("{line}  # {fitted}"),
        };
    }
    Some(lines.join("\n") + "\n")
}
