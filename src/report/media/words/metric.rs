//! What a metric is called in sentences and tables.

use crate::units::figure;
use study::{Figure, Kind, MetricKey, Statistic, Unit};

/// `p99 of shoppers`, `lost messages of mail`. A workload or a transaction is named only if there are `several`.
pub fn metric(name: &str, several: bool) -> String {
    if let Some(workload) = name.strip_suffix(".full_answers") {
        return format!("non-degraded responses of {workload}");
    }
    let Some((key, what)) = MetricKey::parse(name).and_then(|key| Some((key, words(key)?))) else {
        return name.to_owned();
    };
    match key.kind {
        Kind::Orders | Kind::Cascade => what,
        Kind::Workload | Kind::Transaction if !several && key.harm().is_none() => what,
        Kind::Deployment if !several => what,
        Kind::Call => format!("{what} {}", key.component),
        _ => format!("{what} of {}", key.component),
    }
}

/// `None` if its name says it best.
fn words(key: MetricKey<'_>) -> Option<String> {
    let part = |statistic: Statistic| statistic.name().replace('_', ".");
    let words = match (key.kind, key.figure) {
        (Kind::Workload, Figure::Latency(Statistic::Mean)) => "mean latency",
        (Kind::Workload, Figure::Latency(Statistic::Max)) => "longest latency",
        (Kind::Workload, Figure::Latency(statistic)) => &part(statistic),
        (Kind::Workload, Figure::Degraded) => "degraded responses",
        (Kind::Workload, Figure::Other(name)) => {
            &format!("failures by {}", name.strip_prefix("failed.")?)
        }
        (Kind::Workload, Figure::Availability | Figure::Goodput | Figure::Throughput)
        | (_, Figure::Anomalies | Figure::Compensations) => &key.figure.to_string(),
        (Kind::Queue, Figure::Delay(statistic)) => &format!("{} delay", part(statistic)),
        (Kind::Queue, Figure::Lost) => "lost messages",
        (Kind::Orders, Figure::Completion(statistic)) => {
            &format!("{} order completion", part(statistic))
        }
        (Kind::Workload, Figure::AboveSlo(it)) => {
            &format!("responses above the {} SLO", part(Statistic::Quantile(it)))
        }
        (_, Figure::AboveSlo(it)) => {
            &format!("delays above the {} SLO", part(Statistic::Quantile(it)))
        }
        (_, Figure::CompletionAboveSlo(it)) => {
            &format!("orders above the {} SLO", part(Statistic::Quantile(it)))
        }
        (_, Figure::AvailabilityOverPeriod) => "availability over the period",
        (_, Figure::DegradedOverPeriod) => "degraded responses over the period",
        (Kind::Queue, Figure::Other("depth.max")) => "peak backlog",
        (Kind::Orders, Figure::Unacknowledged) => "orders done but reported as failed",
        (Kind::Orders, Figure::Wrong) => "wrong orders",
        (Kind::Orders, Figure::Lost) => "incomplete orders that are reported as done",
        (Kind::Call, Figure::Amplification) => "attempts per call",
        (Kind::Cascade, Figure::Collateral) => "collateral failures until recovery",
        (Kind::Cascade, Figure::Amplification) => "load amplification",
        (Kind::Cascade, Figure::Other("services")) => "blast radius",
        (Kind::Transaction, Figure::Stuck) => "stuck transactions",
        (Kind::Transaction, Figure::Other(state @ ("started" | "committed" | "aborted"))) => {
            &format!("{state} transactions")
        }
        (_, Figure::LeftHalfDone) => "transactions half done",
        (_, Figure::LeftInDoubt) => "transactions in doubt",
        (_, Figure::LongestHalfDone) => "max time half done",
        (_, Figure::LongestInDoubt) => "max time in doubt",
        (_, Figure::LostWrites) => "lost writes",
        (_, Figure::PeakArrivals) => "peak load",
        (_, Figure::MostPods) => "most instances",
        (_, Figure::FailedRequests) => "failed requests in the release",
        (_, Figure::TimeToAlarm) => "time to the alarm",
        (_, Figure::TimeToRollback) => "time to the end of the rollback",
        (_, Figure::WrongWritesLeft) => "wrong records",
        (_, Figure::LostWork) => "lost work",
        (_, Figure::TimeToRecover) => "time to recover",
        (_, Figure::Recovered) => "recovered runs",
        (_, Figure::Hanging) => "hanging users",
        (_, Figure::Growth) => "backlog growth",
        (Kind::Queue | Kind::Transaction, Figure::Other(name)) => &name.replace(['.', '_'], " "),
        _ => return None,
    };
    Some(words.to_owned())
}

/// Whether a metric is the highest value that something had during a run.
pub fn is_maximum(name: &str) -> bool {
    let figure = MetricKey::parse(name).map_or_else(String::new, |key| key.figure.to_string());
    let mut words = figure.split(['.', '_']);
    words.any(|word| matches!(word, "max" | "longest" | "peak" | "most"))
}

/// Each has the digits that tell it from the other.
pub fn before_and_after(unit: Unit, old: f64, new: f64) -> [String; 2] {
    [figure(old, unit, Some(new)), figure(new, unit, Some(old))]
}

/// `availability rises from 83.4 % to 100 %`.
pub fn from_to(what: &str, unit: Unit, old: f64, new: f64) -> String {
    let verb = if new > old { "rises" } else { "falls" };
    let [from, to] = before_and_after(unit, old, new);
    format!("{what} {verb} from {from} to {to}")
}
