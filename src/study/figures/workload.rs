//! The requests of workloads, as their clients see them.

use super::call::CallCounts;
use super::times::{Statistic, Times};
use super::{ComponentKind, Table, named};
use crate::metrics::Better::{Less, More, Neither};
use crate::metrics::Unit::{PerSecond, Ratio};
use crate::observed::per;

/// A workload in one replication, or in a part of it.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Workload {
    /// Its requests are the calls of its own edge.
    pub(crate) requests: CallCounts,
    /// The requests in flight at the end that count as failed.
    pub(crate) unanswered: u64,
    /// The latencies of successful requests, with the ages of the unanswered ones.
    pub(crate) latency: Option<Times>,
    pub(crate) seconds: f64,
}

pub(super) fn kind() -> ComponentKind {
    let mut t = Table::<Workload>::new(|observed, w| observed.workloads.get(w));
    t.sum("issued", Neither, |w| w.requests.calls)
        .help("Requests made");
    t.sum("succeeded", More, |w| w.requests.succeeded())
        .help("Requests answered before their client gave up, degraded answers included");
    t.share(
        "degraded",
        Less,
        |w| w.requests.degraded(),
        |w| w.requests.all_ended(),
    )
    .help("Answers with a missing part or a fallback value");
    t.sum("in_flight", Neither, |w| w.requests.in_flight())
        .help("Requests unfinished at the end of the run");
    t.sum("unanswered", Less, |w| w.unanswered)
        .help("Unfinished requests that have waited so long that they count as failed");
    t.failures("failed", |w| &w.requests.ended)
        .help("Requests that failed, by kind; kinds that did not occur are absent");
    t.mean("availability", Ratio, More, |w| {
        let ended = w.requests.all_ended() + w.unanswered;
        per(w.requests.succeeded() as f64, ended as f64)
    })
    .help(
        "Succeeded ÷ (succeeded + failed + unanswered). Unanswered are requests in flight at the end that \
         have waited for longer than any answer took, or than the mean answer where requests pile up",
    );
    t.mean("throughput", PerSecond, More, |w| {
        per(w.requests.succeeded() as f64, w.seconds)
    })
    .help("Succeeded per second");
    t.times("latency_ms", &Statistic::ALL, |w| w.latency).help(
        "Latency of succeeded requests as the client sees it, retries and back-off included; \
             unanswered requests count with their age",
    );
    ComponentKind {
        key: "workloads",
        singular: "workload",
        about: "The requests of a workload that were issued after the warm-up",
        rows: t.finish(),
        names: |parts| named(parts.model.workloads.iter().map(|w| &w.name)),
    }
}

#[cfg(test)]
mod tests {
    use crate::{Options, Progress, run, testing};

    #[test]
    fn the_spread_of_latencies_is_their_standard_deviation() {
        let model = testing::model(
            "
name: spread
run: {duration: 1s}
services: {s: {workers: 1, endpoints: {e: [{compute: 10ms}]}}}
workloads: {w: {target: s.e, batch: {size: 2, at: 100ms}}}
",
        );
        let record = run(&model, &Options::default(), &Progress::new()).unwrap();
        // One waits for the other: 10 and 20 ms, each 5 away from the mean. Buckets are 0.1 % wide.
        let spread = record.workloads["w"].mean("latency_ms.sd").unwrap();
        assert!((spread - 5.0).abs() < 0.02, "{spread}");
    }
}
