//! From pairs of replications to the verdict on each figure of a case.

use super::cases::counterparts;
use super::record::{ChangeOutcome, ChangedFigure};
use crate::measure::metrics::{Metric, Unit};
use crate::measure::objectives::{Harm, Objective, objectives_of};
use crate::measure::observed::per;
use crate::trials::variant::Variant;
use model::{LatencyQuantile, MessageQueue, Model};
use stats::Paired;
use std::collections::BTreeMap;
use std::iter::zip;

/// The tolerances of a share and of a time, without and with a fault. That of a time is a part of its old value.
const OF_A_SHARE: (f64, f64) = (0.001, 0.01);
const OF_A_TIME: (f64, f64) = (0.1, 0.25);
const MIN_MILLISECONDS: f64 = 1.0;
/// A percentile needs so many answers in a run, and the second number above it.
const MIN_ANSWERS: (f64, f64) = (20.0, 3.0);
/// Times are not judged if a smaller share of the requests is answered.
const MOST: f64 = 0.5;

/// The metrics that are read beside those of the judge.
pub(super) const LOST_ORDERS: [&str; 2] = ["orders.lost", "orders.placed"];

/// How strict a verdict is.
#[derive(Clone, Copy)]
pub(super) struct Rules {
    /// The probability that one figure is called better or worse by chance.
    pub(super) error: f64,
    /// Multiplies the tolerances.
    pub(super) tolerance: f64,
    pub(super) is_calm: bool,
}

/// The figures of the model before and after the change, of which the first decides; and the metrics that cannot be judged.
pub(super) fn figures(both: &[Variant<'_>; 2], rules: Rules) -> (Vec<ChangedFigure>, Vec<String>) {
    let objectives = objectives_of(&both[1].model);
    let mut judge = Judge {
        both,
        rules,
        objectives,
        figures: Vec::new(),
        left_out: Vec::new(),
    };
    let [old, new] = both.each_ref().map(|it| workloads(&it.model));
    let pairs = new.iter().zip(counterparts(&old, &new));
    let renamed =
        BTreeMap::from_iter(pairs.filter_map(|(name, before)| Some((*name, old[before?]))));
    for (name, before) in &renamed {
        judge.workload([before, name]);
    }
    for queue in &both[1].model.queues {
        let name = format!("queues.{}", queue.name);
        if both[0].model.queues.iter().any(|it| it.name == queue.name) {
            judge.times([&name, &name], "delay", f64::INFINITY);
        }
    }
    let follow_orders = both.iter().all(|it| it.model.orders.is_some());
    for (of, harm) in both[1].metrics().iter().filter_map(Metric::harm) {
        if harm != Harm::Wrong || follow_orders {
            let values = judge.values([renamed.get(of).unwrap_or(&of), of], harm.name());
            judge.harm(of, harm, values);
        }
    }
    // It is worse to be told that a wrong order is done.
    if follow_orders {
        let [lost, placed] = ["lost", "placed"].map(|name| judge.values(["orders"; 2], name));
        let shares = combined(&lost, &placed, |lost, all| per(lost?, all?));
        judge.harm("orders", Harm::Lost, shares);
        if !both[1].model.slo.completion.is_empty() {
            judge.times(["orders"; 2], "completion", f64::INFINITY);
        }
    }
    judge.figures.sort_by(ChangedFigure::order);
    (judge.figures, judge.left_out)
}

/// What no case can judge.
pub(super) fn unknown(both: [&Model; 2]) -> Vec<String> {
    let lacks = |has: fn(&Model) -> bool| match both.map(has) {
        [true, true] => None,
        [false, false] => Some("the models have no"),
        [false, true] => Some("the old model has no"),
        [true, false] => Some("the new model has no"),
    };
    let zones = lacks(|it| it.zones.iter().any(|zone| zone.nodes.is_some()));
    let writes = both.iter().any(|it| !it.stores.is_empty());
    let orders = lacks(|it| it.orders.is_some()).filter(|_| writes);
    let mut all =
        Vec::from_iter(zones.map(|lacks| format!("the loss of a node or a zone: {lacks} `zones`")));
    all.extend(orders.map(|lacks| format!("wrong orders: {lacks} `orders`")));
    let is_new = |queue: &&MessageQueue| both[0].queues.iter().all(|it| it.name != queue.name);
    let queues = both[1].queues.iter().filter(is_new);
    all.extend(queues.map(|MessageQueue { name, .. }| {
        format!("the delay of `{name}`: only the new model has this queue")
    }));
    all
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
    /// The objectives of the new model.
    objectives: Vec<Objective>,
    figures: Vec<ChangedFigure>,
    left_out: Vec<String>,
}

impl Judge<'_> {
    /// Times leave out failed requests, so they count only where both models answer about as many.
    fn workload(&mut self, names: [&str; 2]) {
        // Users who have asked, or hang, and got no answer have no availability.
        let [answered, issued, hanging] =
            ["availability", "issued", "hanging"].map(|figure| self.values(names, figure));
        let has_asked = |a, b| (a > Some(0.0) || b > Some(0.0)).then_some(0.0);
        let answered = combined(
            &answered,
            &combined(&issued, &hanging, has_asked),
            Option::or,
        );
        let Some(availability) = self.share(names[1], "availability", &answered) else {
            return self.left_out.push(format!("{}.availability", names[1]));
        };
        self.figures.push(availability.clone());
        let degraded = self.values(names, "degraded");
        if degraded.iter().flatten().flatten().any(|it| *it > 0.0) {
            let without = |all, degraded: Option<f64>| Some(all? - degraded.unwrap_or(0.0));
            let full = combined(&answered, &degraded, without);
            let full = self.share(names[1], "full_answers", &full);
            self.figures.extend(full);
        }
        let least = availability.old.min(availability.new);
        let is_alike = (availability.new - availability.old).abs() <= self.tolerance(OF_A_SHARE);
        let answers = least * paired(&issued).second().mean().unwrap_or(0.0);
        if is_alike && least >= MOST {
            self.times(names, "latency", answers);
        } else if !is_alike || least > 0.0 {
            self.left_out.push(format!("{}.latency", names[1]));
        }
    }

    /// With a fault, a share that meets its objective may not fall below it.
    fn share(&self, of: &str, name: &str, values: &[[Option<f64>; 2]]) -> Option<ChangedFigure> {
        let (metric, pairs) = (format!("{of}.{name}"), paired(values));
        let target = self.target(&metric).unwrap_or(0.0);
        let room = Some(pairs.first().mean()? - target).filter(|room| *room >= 0.0);
        let tolerance = self.tolerance(OF_A_SHARE).min(room.unwrap_or(1.0));
        let tolerance = tolerance.max(self.rules.tolerance * OF_A_SHARE.0);
        self.figure(metric, Unit::Ratio, &pairs, tolerance)
    }

    /// The median, the 99th percentile, and those with an objective. With a fault, a time that meets its objective may
    /// rise up to it.
    fn times(&mut self, names: [&str; 2], kind: &str, answers: f64) {
        for quantile in LatencyQuantile::ALL {
            let figure = format!("{kind}.{}", quantile.name());
            let metric = format!("{}.{figure}", names[1]);
            let pairs = paired(&self.values(names, &figure));
            let (target, old) = (self.target(&metric), pairs.first().mean().unwrap_or(0.0));
            let is_usual = quantile == LatencyQuantile::P99
                || quantile == LatencyQuantile::P50 && kind == "latency";
            if !is_usual && target.is_none() {
                continue;
            }
            let least = self.rules.tolerance * OF_A_TIME.0 * old;
            let tolerance = match target.filter(|target| !self.rules.is_calm && old <= *target) {
                Some(target) => (target - old).max(least),
                None => self.tolerance(OF_A_TIME) * old,
            };
            let needed = (MIN_ANSWERS.1 / (1.0 - quantile.probability())).round();
            let tolerance = tolerance.max(MIN_MILLISECONDS);
            let figure = self.figure(metric.clone(), Unit::Milliseconds, &pairs, tolerance);
            match figure.filter(|_| answers >= needed.max(MIN_ANSWERS.0)) {
                Some(figure) => self.figures.push(figure),
                None => self.left_out.push(metric),
            }
        }
    }

    /// What a model does not have does no harm. Where there was none, even a fault may bring hardly any.
    fn harm(&mut self, of: &str, harm: Harm, values: Vec<[Option<f64>; 2]>) {
        let pair = |[old, new]: [Option<f64>; 2]| (old.unwrap_or(0.0), new.unwrap_or(0.0));
        let pairs: Paired = values.into_iter().map(pair).collect();
        let [old, new] = [pairs.first(), pairs.second()].map(|it| it.mean().unwrap_or(0.0));
        let least = match harm {
            Harm::Growth => OF_A_SHARE.1,
            _ => OF_A_SHARE.0,
        };
        let tolerance = self.rules.tolerance * least.max(OF_A_TIME.0 * old);
        let metric = format!("{of}.{}", harm.name());
        let figure = self.figure(metric, Unit::Ratio, &pairs, tolerance);
        self.figures.extend(figure.filter(|_| old + new > 0.0));
    }

    fn target(&self, metric: &str) -> Option<f64> {
        let objective = self.objectives.iter().find(|it| it.metric() == metric);
        objective.map(|it| it.target)
    }

    fn tolerance(&self, (calm, with_fault): (f64, f64)) -> f64 {
        self.rules.tolerance * if self.rules.is_calm { calm } else { with_fault }
    }

    /// By replication: a figure of something that has these names before and after the change.
    fn values(&self, names: [&str; 2], figure: &str) -> Vec<[Option<f64>; 2]> {
        let values = |side: usize| self.both[side].values(&format!("{}.{figure}", names[side]));
        zip(values(0), values(1)).map(Into::into).collect()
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
            figure.outcome = match figure.loss() {
                loss if loss > 0.0 => ChangeOutcome::Worse,
                _ => ChangeOutcome::Better,
            };
        } else if size + half_width(0.9)? <= tolerance {
            // Two one-sided tests, each at 5 %.
            figure.outcome = ChangeOutcome::Same;
        }
        Some(figure)
    }
}

fn paired(values: &[[Option<f64>; 2]]) -> Paired {
    let pairs = values.iter().filter_map(|[old, new]| old.zip(*new));
    pairs.collect()
}

/// A figure that follows from two others, in each replication and on each side.
fn combined(
    a: &[[Option<f64>; 2]],
    b: &[[Option<f64>; 2]],
    of: impl Fn(Option<f64>, Option<f64>) -> Option<f64>,
) -> Vec<[Option<f64>; 2]> {
    let both = a.iter().zip(b);
    Vec::from_iter(both.map(|(a, b)| [of(a[0], b[0]), of(a[1], b[1])]))
}
