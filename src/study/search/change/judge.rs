//! Which metrics of a case are judged, and what the judge of regressions says of each.
//!
//! A case is the same if all differences are within their tolerances with 95 % confidence. One that is neither better,
//! worse nor the same is unclear, and gets more replications.

use super::cases::counterparts;
use super::record::{ChangeOutcome, ChangedFigure};
use measure::figures::times::Statistic;
use measure::key::{Figure, Kind, MetricKey};
use measure::metrics::{Metric, Unit};
use measure::objectives::Harm;
use measure::observed::per;
use model::{LatencyQuantile, MessageQueue, Model};
use sorted::{Order, SortedMap};
use trials::difference::Difference;
use trials::regression::{Judge, Rules, Shift};
use trials::variant::Variant;

/// A percentile needs so many answers in a run, and the second number above it.
const MIN_ANSWERS: (f64, f64) = (20.0, 3.0);
/// Times are not judged if a smaller share of the requests is answered.
const MOST: f64 = 0.5;

/// A metric that cannot be judged, and why.
pub(super) type LeftOut = (String, &'static str);
const TOO_FEW: &str = "too few requests";

/// The figures of the model before and after the change, of which the first decides; and the metrics that cannot be judged.
pub(super) fn figures(both: [&Variant<'_>; 2], rules: Rules) -> (Vec<ChangedFigure>, Vec<LeftOut>) {
    let mut found = Findings {
        judge: Judge::new(both, rules),
        figures: Vec::new(),
        left_out: Vec::new(),
    };
    let [old, new] = both.map(|variant| workloads(&variant.model));
    let pairs = new.iter().zip(counterparts(&old, &new));
    let renamed =
        SortedMap::from_iter(pairs.filter_map(|(name, before)| Some((*name, old[before?]))));
    for (name, before) in &renamed {
        found.workload(
            [before, name].map(|name| Kind::Workload.key(name, Figure::Availability)),
            rules,
        );
    }
    for queue in &both[1].model.queues {
        if both[0]
            .model
            .queues
            .iter()
            .any(|old| old.name == queue.name)
        {
            found.times(
                [Figure::Published.of(queue); 2],
                Figure::Delay,
                f64::INFINITY,
            );
        }
    }
    let follow_orders = both.iter().all(|variant| variant.model.orders.is_some());
    for key in both[1].metrics().iter().map(Metric::key) {
        if key
            .harm()
            .is_some_and(|harm| harm != Harm::Wrong || follow_orders)
        {
            let before = renamed
                .get(key.component)
                .filter(|_| key.kind == Kind::Workload);
            let before = key.kind.key(before.unwrap_or(&key.component), key.figure);
            found.add(
                key.to_string(),
                Unit::Ratio,
                found.judge.harm([before, key]),
            );
        }
    }
    // It is worse to be told that a wrong order is done.
    if follow_orders {
        let key = Kind::Orders.key("", Figure::Lost);
        let shares = found
            .judge
            .pairs([key; 2], [Figure::Lost, Figure::Placed], |[lost, all]| {
                per(lost?, all?.max(1.0))
            });
        found.add(
            key.to_string(),
            Unit::Ratio,
            found.judge.lasting(shares, Harm::Lost),
        );
        if !both[1].model.slo.completion.is_empty() {
            found.times([key; 2], Figure::Completion, f64::INFINITY);
        }
    }
    found.figures.order_by(ChangedFigure::order);
    (found.figures, found.left_out)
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

struct Findings<'a> {
    judge: Judge<'a>,
    figures: Vec<ChangedFigure>,
    left_out: Vec<LeftOut>,
}

impl Findings<'_> {
    /// Times leave out failed requests, so they count only where both models answer about as many.
    fn workload(&mut self, keys: [MetricKey<'_>; 2], rules: Rules) {
        let named = |figure| keys[1].with(Figure::Other(figure)).to_string();
        let served = |lost: Shift| Shift {
            before: 1.0 - lost.before,
            after: 1.0 - lost.after,
            ..lost
        };
        let Some(available) = self.judge.failures(keys).map(served) else {
            return self.left_out.push((keys[1].to_string(), TOO_FEW));
        };
        self.add(keys[1].to_string(), Unit::Ratio, Some(available));
        let full = self
            .judge
            .incomplete(keys)
            .filter(|full| full.pairs != available.pairs);
        self.add(named("full_answers"), Unit::Ratio, full.map(served));
        let least = available.before.min(available.after);
        let is_alike = (available.after - available.before).abs() <= rules.share_tolerance();
        let issued = self.judge.pairs(keys, [Figure::Issued], |[count]| count);
        if let Some(issued) = issued.second().mean().filter(|_| is_alike && least >= MOST) {
            self.times(keys, Figure::Latency, least * issued);
        } else if !is_alike || least > 0.0 {
            self.left_out
                .push((named("latency"), "many requests fail, or more in one model"));
        }
    }

    /// The median latency, the 99th percentile, and those with an SLO.
    fn times(&mut self, keys: [MetricKey<'_>; 2], figure: fn(Statistic) -> Figure, answers: f64) {
        for quantile in LatencyQuantile::ALL {
            let keys = keys.map(|key| key.with(figure(Statistic::Quantile(quantile))));
            let is_usual = quantile == LatencyQuantile::P99
                || quantile == LatencyQuantile::P50 && keys[1].kind == Kind::Workload;
            if is_usual || self.judge.target(keys[1]).is_some() {
                let needed = (MIN_ANSWERS.1 / (1.0 - quantile.probability())).round();
                match self
                    .judge
                    .time(keys)
                    .filter(|_| answers >= needed.max(MIN_ANSWERS.0))
                {
                    None => self.left_out.push((keys[1].to_string(), TOO_FEW)),
                    shift => self.add(keys[1].to_string(), Unit::Milliseconds, shift),
                }
            }
        }
    }

    fn add(&mut self, metric: String, unit: Unit, shift: Option<Shift>) {
        let Some(shift) = shift else { return };
        let Some(half_width) = shift.pairs.difference().half_width(0.95) else {
            return self.left_out.push((metric, TOO_FEW));
        };
        let outcome = match shift.difference {
            Difference::Better(_) => ChangeOutcome::Better,
            Difference::Worse(_) => ChangeOutcome::Worse,
            Difference::Same => ChangeOutcome::Same,
            Difference::Unknown => ChangeOutcome::Unclear,
        };
        self.figures.push(ChangedFigure {
            metric,
            unit,
            old: shift.before,
            new: shift.after,
            half_width,
            tolerance: shift.tolerance,
            outcome,
        });
    }
}
