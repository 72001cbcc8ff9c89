//! How callers learn which instances of a service exist.

use super::{ComponentKind, Table};
use crate::measure::metrics::Better::{Less, Neither};
use crate::measure::metrics::Unit::Count;
use crate::measure::observed::per;
use crate::record::Value;
use clock::Instant;
use cluster::DiscoveryFact;
use model::Discovery as Method;
use stats::Gauge;

/// Counts the events in the discovery of one service.
#[derive(Clone, Default)]
pub(crate) struct DiscoveryRecorder {
    /// The number of callers with their own view; 0 if the service is not discovered.
    watchers: u32,
    /// The maximum number of instances.
    instances: u32,
    counts: DiscoveryCounts,
    /// Excluded instances, summed over all callers.
    left_out: Gauge,
    left_out_before: u128,
}

/// What happened after the warm-up.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
struct DiscoveryCounts {
    messages: u64,
    false_positives: u64,
    /// Crashes that a caller has noticed: their number, and the total time until then, in nanoseconds.
    detected: u64,
    detected_ns: u128,
    slowest_ns: u64,
}

/// The discovery of a service in one replication.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(crate) struct Discovery {
    counts: DiscoveryCounts,
    /// The number of instances that a caller knew: the mean over time and callers.
    known: Option<f64>,
}

impl DiscoveryRecorder {
    /// For a service with this many instances, and this many callers with their own view.
    pub(crate) fn new(watchers: u32, instances: u32) -> Self {
        Self {
            watchers,
            instances,
            ..Self::default()
        }
    }

    pub(crate) fn count(&mut self, now: Instant, is_warm: bool, fact: DiscoveryFact) {
        let counts = &mut self.counts;
        match fact {
            DiscoveryFact::LeftOut { before, after } => {
                let others = self.left_out.level() - u64::from(before);
                self.left_out.set(now.as_nanos(), others + u64::from(after));
            }
            _ if !is_warm => {}
            DiscoveryFact::Message => counts.messages += 1,
            DiscoveryFact::FalseAlarm => counts.false_positives += 1,
            DiscoveryFact::Noticed { after } => {
                let ns = after.as_nanos();
                counts.detected += 1;
                counts.detected_ns += u128::from(ns);
                counts.slowest_ns = counts.slowest_ns.max(ns);
            }
        }
    }

    pub(crate) fn end_warmup(&mut self, at: Instant) {
        self.left_out_before = self.left_out.integral(at.as_nanos());
    }

    /// `seconds`: from the end of the warm-up to the end of the run.
    pub(crate) fn finish(&self, end: Instant, seconds: f64) -> Discovery {
        let whole = f64::from(self.watchers) * seconds;
        let left_out = self.left_out.integral(end.as_nanos()) - self.left_out_before;
        let left_out = per(left_out as f64 / 1e9, whole);
        Discovery {
            counts: self.counts,
            known: left_out.map(|left_out| f64::from(self.instances) - left_out),
        }
    }
}

pub(super) fn kind() -> ComponentKind {
    let mut t = Table::<Discovery>::new(|observed, s| observed.discovery.get(s));
    t.label("kind", "string", |parts, _, s| {
        let name = name(&parts.model.services[s])?;
        Some(Value::Word(name.into()))
    })
    .help("`health_check`, `lease`, `gossip`, `kubernetes` or `dns`; `static` for a `standby` whose promotion callers know at once");
    t.mean("known", Count, Neither, |d| d.known)
        .help("Instances that a caller knew of, mean over time and callers. A caller that is down, or not started yet, knows all that exist");
    t.sum("down_detected_ms.count", Neither, |d| d.counts.detected)
        .help(
            "How often a caller removed a crashed instance while it was still down and in rotation",
        );
    t.time("down_detected_ms.mean", |d| {
        per(d.counts.detected_ns as f64, d.counts.detected as f64).map(|ns| ns / 1e6)
    })
    .help("Time from a crash to its detection");
    t.time("down_detected_ms.max", |d| {
        (d.counts.detected > 0).then(|| d.counts.slowest_ns as f64 / 1e6)
    })
    .help("Longest time from a crash to its detection");
    t.sum("false_positives", Less, |d| d.counts.false_positives)
        .help("How often a caller removed an instance that was up or only paused");
    t.sum("messages", Less, |d| d.counts.messages).help(
        "Discovery messages: probes and their responses, renewals, fetches and lists, gossip",
    );
    ComponentKind {
        key: "discovery",
        singular: "discovery",
        about: "How callers learned of the instances of a service, after the warm-up",
        rows: t.finish(),
        names: |parts| {
            let services = parts.model.services.iter();
            Vec::from_iter(services.map(|s| name(s).map(|_| s.name.clone())))
        },
    }
}

/// `None` if callers always know all instances.
fn name(service: &model::Service) -> Option<&'static str> {
    match service.discovery {
        Method::Static => None,
        Method::Dns { ttl } if service.standby.is_some() && ttl.is_zero() => Some("static"),
        Method::Dns { .. } => Some("dns"),
        Method::HealthCheck(_) => Some("health_check"),
        Method::Lease(_) => Some("lease"),
        Method::Gossip(_) => Some("gossip"),
        Method::Kubernetes(_) => Some("kubernetes"),
    }
}
