//! What curves show: the name, colour and unit of each measure, declared once for all charts.

use super::{Ink, ValueFormat};
use study::record::UNANSWERED;

/// Something that is measured over time, or against a load.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Measure {
    pub(crate) name: &'static str,
    pub(crate) ink: Ink,
    pub(crate) show: ValueFormat,
}

const fn measure(name: &'static str, ink: Ink, show: ValueFormat) -> Measure {
    Measure { name, ink, show }
}

/// Requests made.
pub(crate) const ISSUED: Measure = measure("issued", Ink::Black, ValueFormat::Rate);
/// Complete answers in time.
pub(crate) const SUCCEEDED: Measure = measure("succeeded", Ink::Green, ValueFormat::Rate);
/// Answers with a substitute.
pub(crate) const DEGRADED: Measure = measure("degraded", Ink::Sky, ValueFormat::Rate);
/// All kinds of failure together.
pub(crate) const FAILED: Measure = measure("failed", Ink::Vermilion, ValueFormat::Rate);
/// The share of ended requests that succeeded.
pub(crate) const AVAILABILITY: Measure = measure("availability", Ink::Green, ValueFormat::Share);
/// The share of ended requests that succeeded without anything missing or replaced.
pub(crate) const IN_FULL: Measure = measure("answered in full", Ink::Sky, ValueFormat::Share);
/// Requests without an answer so far.
pub(crate) const UNDER_WAY: Measure = measure("in flight", Ink::Blue, ValueFormat::Count);

/// Kinds of failure, by their names in results.
pub(crate) const FAILURES: [Measure; 7] = [
    measure("timeout", Ink::Vermilion, ValueFormat::Rate),
    measure("rejected", Ink::Amber, ValueFormat::Rate),
    measure("unavailable", Ink::Magenta, ValueFormat::Rate),
    measure("error", Ink::Crimson, ValueFormat::Rate),
    measure("aborted", Ink::Clay, ValueFormat::Rate),
    measure("conflict", Ink::Sand, ValueFormat::Rate),
    measure(UNANSWERED, Ink::Plum, ValueFormat::Rate),
];

/// Percentiles of successful requests; most objectives are about the 99th.
pub(crate) const P50: Measure = measure("p50", Ink::Blue1, ValueFormat::Milliseconds);
pub(crate) const P90: Measure = measure("p90", Ink::Blue2, ValueFormat::Milliseconds);
pub(crate) const P95: Measure = measure("p95", Ink::Blue3, ValueFormat::Milliseconds);
pub(crate) const P99: Measure = measure("p99", Ink::Blue4, ValueFormat::Milliseconds);
pub(crate) const P99_9: Measure = measure("p99.9", Ink::Blue5, ValueFormat::Milliseconds);

/// Busy workers ÷ workers.
pub(crate) const BUSY: Measure = measure("workers busy", Ink::Blue, ValueFormat::Share);
/// The share of workers that are busy with requests whose callers had given up.
pub(crate) const WASTED: Measure = measure("wasted", Ink::Black, ValueFormat::Share);
/// A service's queue.
pub(crate) const WAITING: Measure = measure("requests waiting", Ink::Ochre, ValueFormat::Count);
/// Failed ÷ ended calls to a service.
pub(crate) const CALLS_FAILING: Measure =
    measure("calls failing", Ink::Vermilion, ValueFormat::Share);
/// Open breakers of all callers of a service.
pub(crate) const BREAKERS_OPEN: Measure = measure("breakers open", Ink::Pink, ValueFormat::Count);
/// Instances of an autoscaled service.
pub(crate) const INSTANCES: Measure = measure("instances", Ink::Green, ValueFormat::Count);

/// The measure of a kind of failure.
pub(crate) fn failure(kind: &str) -> Option<Measure> {
    FAILURES.into_iter().find(|one| one.name == kind)
}
