//! What curves show: the name, colour and unit of each measure, declared once for all charts.

use super::{Color, ValueFormat};
use study::record::UNANSWERED;

/// Something that is measured over time, or against a load.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Measure {
    pub name: &'static str,
    pub color: Color,
    pub format: ValueFormat,
}

const fn measure(name: &'static str, color: Color, format: ValueFormat) -> Measure {
    Measure {
        name,
        color,
        format,
    }
}

/// Requests made.
pub const ISSUED: Measure = measure("issued", Color::Black, ValueFormat::Rate);
/// Complete answers in time.
pub const SUCCEEDED: Measure = measure("succeeded", Color::Green, ValueFormat::Rate);
/// Answers with a substitute.
pub const DEGRADED: Measure = measure("degraded", Color::Sky, ValueFormat::Rate);
/// All kinds of failure together.
pub const FAILED: Measure = measure("failed", Color::Vermilion, ValueFormat::Rate);
/// The share of ended requests that succeeded.
pub const AVAILABILITY: Measure = measure("availability", Color::Green, ValueFormat::Share);
/// The share of ended requests that succeeded without anything missing or replaced.
pub const IN_FULL: Measure = measure("not degraded", Color::Sky, ValueFormat::Share);
/// Requests without an answer so far.
pub const IN_FLIGHT: Measure = measure("in flight", Color::Blue, ValueFormat::Count);

/// Kinds of failure, by their names in results.
pub const FAILURES: [Measure; 7] = [
    measure("timeout", Color::Vermilion, ValueFormat::Rate),
    measure("rejected", Color::Amber, ValueFormat::Rate),
    measure("unavailable", Color::Magenta, ValueFormat::Rate),
    measure("error", Color::Crimson, ValueFormat::Rate),
    measure("aborted", Color::Clay, ValueFormat::Rate),
    measure("conflict", Color::Sand, ValueFormat::Rate),
    measure(UNANSWERED, Color::Plum, ValueFormat::Rate),
];

/// Percentiles of successful requests; most objectives are about the 99th.
pub const P50: Measure = measure("p50", Color::Blue1, ValueFormat::Milliseconds);
pub const P90: Measure = measure("p90", Color::Blue2, ValueFormat::Milliseconds);
pub const P95: Measure = measure("p95", Color::Blue3, ValueFormat::Milliseconds);
pub const P99: Measure = measure("p99", Color::Blue4, ValueFormat::Milliseconds);
pub const P99_9: Measure = measure("p99.9", Color::Blue5, ValueFormat::Milliseconds);

/// Busy workers ÷ workers.
pub const BUSY: Measure = measure("worker utilization", Color::Blue, ValueFormat::Share);
/// The same of a service whose workers share cores.
pub const BUSY_CORES: Measure = measure("core utilization", Color::Blue, ValueFormat::Share);
/// The share of workers that hold a request.
pub const IN_USE: Measure = measure("workers in use", Color::Blue, ValueFormat::Share);
/// The share of workers that are busy with requests whose callers had given up.
pub const WASTED: Measure = measure("wasted", Color::Black, ValueFormat::Share);
/// A service's queue.
pub const WAITING: Measure = measure("requests waiting", Color::Ochre, ValueFormat::Count);
/// Failed ÷ ended calls to a service.
pub const CALLS_FAILING: Measure = measure("calls failing", Color::Vermilion, ValueFormat::Share);
/// 1 while a service has no instance up, and fallbacks respond in its place.
pub const MASKED: Measure = measure("down, with fallback", Color::Sky, ValueFormat::Share);
/// Open breakers of all callers of a service.
pub const BREAKERS_OPEN: Measure = measure("breakers open", Color::Pink, ValueFormat::Count);
/// Instances of an autoscaled service.
pub const INSTANCES: Measure = measure("instances", Color::Green, ValueFormat::Count);

/// The measure of a kind of failure.
pub fn failure(kind: &str) -> Option<Measure> {
    FAILURES.into_iter().find(|one| one.name == kind)
}
