//! From pairs of replications to the verdict on each figure of a case.

use super::cases::counterparts;
use super::record::{ChangeOutcome, ChangedFigure};
use crate::measure::metrics::{Unit, find_metric};
use crate::measure::objectives::objectives_of;
use crate::trials::variant::Variant;
use model::Model;
use stats::Paired;

/// The tolerances of a share and of a time, without and with a fault. That of a time is a part of its old value.
const OF_A_SHARE: (f64, f64) = (0.001, 0.01);
const OF_A_TIME: (f64, f64) = (0.1, 0.25);
const MIN_MILLISECONDS: f64 = 1.0;
/// The percentiles that are judged, and the answers that a run needs for each.
const PERCENTILES: [(&str, f64); 2] = [("p50", 20.0), ("p99", 300.0)];
/// Times are not judged if a smaller share of the requests is answered.
const MOST: f64 = 0.5;

/// How strict a verdict is.
#[derive(Clone, Copy)]
pub(super) struct Rules {
    /// The probability that one figure is called better or worse by chance.
    pub(super) error: f64,
    /// Multiplies the tolerances.
    pub(super) tolerance: f64,
    pub(super) is_calm: bool,
}

/// The figures of the model before and after the change; the one that decides is the first.
pub(super) fn figures(both: &[Variant<'_>; 2], rules: Rules) -> Vec<ChangedFigure> {
    let judge = Judge { both, rules };
    let [old, new] = both.each_ref().map(|it| workloads(&it.model));
    let mut figures = Vec::new();
    for (name, before) in new.iter().zip(counterparts(&old, &new)) {
        let Some(before) = before else { continue };
        figures.extend(judge.workload([old[before], name]).into_iter().flatten());
    }
    for queue in &both[1].model.queues {
        let name = format!("queues.{}", queue.name);
        figures.extend(judge.time([&name, &name], "delay.p99"));
    }
    figures.sort_by(ChangedFigure::order);
    figures
}

/// A warning for each workload that only one of the models has.
pub(super) fn not_judged(both: [&Model; 2]) -> Vec<String> {
    let [old, new] = both.map(workloads);
    let mut warnings = Vec::new();
    for (own, others, side) in [(&old, &new, "old"), (&new, &old, "new")] {
        let pairs = own.iter().zip(counterparts(others, own));
        for (name, _) in pairs.filter(|(_, other)| other.is_none()) {
            warnings.push(format!(
                "`{name}` is not judged: only the {side} model has this workload"
            ));
        }
    }
    warnings
}

fn workloads(model: &Model) -> Vec<&str> {
    model.workloads.iter().map(|it| &*it.name).collect()
}

struct Judge<'a> {
    both: &'a [Variant<'a>; 2],
    rules: Rules,
}

impl Judge<'_> {
    /// Times leave out failed requests, so they count only where both models answer about as many.
    fn workload(&self, names: [&str; 2]) -> Option<Vec<ChangedFigure>> {
        let answered = self.values(names, "availability")?;
        let availability = self.share(names[1], "availability", &answered)?;
        let mut figures = Vec::new();
        let degraded = self.values(names, "degraded")?;
        if degraded.iter().flatten().flatten().any(|it| *it > 0.0) {
            let full = answered
                .iter()
                .zip(degraded)
                .map(|(all, degraded)| [0, 1].map(|side| Some(all[side]? - degraded[side]?)));
            figures.extend(self.share(names[1], "full_answers", &Vec::from_iter(full)));
        }
        let least = availability.old.min(availability.new);
        if availability.loss().abs() <= 1.0 && least >= MOST {
            let answers = least * paired(&self.values(names, "issued")?).second().mean()?;
            for (name, _) in PERCENTILES.iter().filter(|(_, least)| answers >= *least) {
                figures.extend(self.time(names, &format!("latency.{name}")));
            }
        }
        figures.insert(0, availability);
        Some(figures)
    }

    fn share(&self, of: &str, name: &str, values: &[[Option<f64>; 2]]) -> Option<ChangedFigure> {
        let tolerance = self.tolerance(OF_A_SHARE);
        self.figure(
            format!("{of}.{name}"),
            Unit::Ratio,
            &paired(values),
            tolerance,
        )
    }

    /// With a fault, a time may also rise up to its objective.
    fn time(&self, names: [&str; 2], name: &str) -> Option<ChangedFigure> {
        let pairs = paired(&self.values(names, name)?);
        let (metric, old) = (format!("{}.{name}", names[1]), pairs.first().mean()?);
        let mut objectives = objectives_of(&self.both[1].model).into_iter();
        let objective = objectives.find(|it| !self.rules.is_calm && it.metric() == metric);
        let room = objective.map_or(0.0, |objective| objective.target - old);
        let tolerance = (self.tolerance(OF_A_TIME) * old).max(room);
        self.figure(
            metric,
            Unit::Milliseconds,
            &pairs,
            tolerance.max(MIN_MILLISECONDS),
        )
    }

    fn tolerance(&self, (calm, with_fault): (f64, f64)) -> f64 {
        self.rules.tolerance * if self.rules.is_calm { calm } else { with_fault }
    }

    /// By replication: a figure of something that has these names before and after the change.
    fn values(&self, names: [&str; 2], figure: &str) -> Option<Vec<[Option<f64>; 2]>> {
        let at = |side: usize| {
            let metric = format!("{}.{figure}", names[side]);
            find_metric(self.both[side].metrics(), &metric)
        };
        let (before, after) = (at(0)?, at(1)?);
        let pairs = self.both[0].runs.iter().zip(&self.both[1].runs);
        Some(Vec::from_iter(
            pairs.map(|(old, new)| [old.values[before], new.values[after]]),
        ))
    }

    fn figure(
        &self,
        metric: String,
        unit: Unit,
        pairs: &Paired,
        tolerance: f64,
    ) -> Option<ChangedFigure> {
        let half_width = |confidence| pairs.difference().half_width(confidence);
        let size = pairs.difference().mean()?.abs();
        let mut figure = ChangedFigure {
            metric,
            unit,
            old: pairs.first().mean()?,
            new: pairs.second().mean()?,
            half_width: half_width(0.95)?,
            tolerance,
            outcome: ChangeOutcome::Unclear,
        };
        if size > tolerance.max(half_width(1.0 - self.rules.error)?) {
            figure.outcome = if figure.loss() > 0.0 {
                ChangeOutcome::Worse
            } else {
                ChangeOutcome::Better
            };
        } else if size + half_width(0.9)? <= tolerance {
            // Two one-sided tests, each at 5 %.
            figure.outcome = ChangeOutcome::Same;
        }
        Some(figure)
    }
}

fn paired(values: &[[Option<f64>; 2]]) -> Paired {
    values
        .iter()
        .filter_map(|[old, new]| old.zip(*new))
        .collect()
}
