//! How callers learn which instances of a service exist.

use super::{ComponentKind, Table};
use crate::metrics::Better::{Less, Neither};
use crate::metrics::Unit::{Count, Milliseconds};
use crate::observed::per;
use clock::{Duration, Instant};
use cluster::DiscoveryFact;
use model::Discovery as Method;
use record::Value;
use stats::Gauge;
use std::collections::BTreeMap;

/// Counts the events in the discovery of one service.
#[derive(Clone, Default)]
pub(crate) struct DiscoveryRecorder {
    /// The number of callers with their own view; 0 if the service is not discovered.
    watchers: u32,
    /// The maximum number of instances.
    instances: u32,
    counts: DiscoveryCounts,
    pub(crate) starts: Delays,
    pub(crate) stops: Delays,
    /// Excluded instances, summed over all callers.
    left_out: Gauge,
    left_out_before: u128,
    /// By the time of a crash: how many callers still list its instances.
    dead_listed: BTreeMap<Instant, u32>,
}

/// What happened after the warm-up.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
struct DiscoveryCounts {
    messages: u64,
    false_positives: u64,
    crashes: Delays,
    /// The longest time for which a caller has listed a dead instance, whether or not it noticed in the end.
    longest_dead_listed: Option<Duration>,
}

/// The times until callers have noticed events of one kind.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) struct Delays {
    count: u64,
    total_ns: u128,
    longest_ns: u64,
}

impl Delays {
    pub(crate) fn add(&mut self, delay: Duration) {
        self.count += 1;
        self.total_ns += u128::from(delay.as_nanos());
        self.longest_ns = self.longest_ns.max(delay.as_nanos());
    }

    fn mean_ms(self) -> Option<f64> {
        per(self.total_ns as f64, self.count as f64).map(|ns| ns / 1e6)
    }

    fn max_ms(self) -> Option<f64> {
        (self.count > 0).then(|| self.longest_ns as f64 / 1e6)
    }
}

/// The discovery of a service in one replication.
#[derive(Clone, Copy, PartialEq, Debug)]
pub struct Discovery {
    counts: DiscoveryCounts,
    starts: Delays,
    stops: Delays,
    /// The number of instances that a caller knew: the mean over time and callers.
    known: Option<f64>,
}

impl Discovery {
    fn listed_ms(&self) -> Option<f64> {
        Some(self.counts.longest_dead_listed?.as_millis_f64())
    }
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
            DiscoveryFact::DeadListed {
                since,
                is_listed: true,
            } => *self.dead_listed.entry(since).or_default() += 1,
            DiscoveryFact::DeadListed {
                since,
                is_listed: false,
            } => {
                self.dead_listed
                    .entry(since)
                    .and_modify(|callers| *callers -= 1);
                let time = is_warm.then(|| now.since(since));
                counts.longest_dead_listed = counts.longest_dead_listed.max(time);
            }
            _ if !is_warm => {}
            DiscoveryFact::Message => counts.messages += 1,
            DiscoveryFact::FalseAlarm => counts.false_positives += 1,
            DiscoveryFact::Noticed { after } => counts.crashes.add(after),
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
        let oldest = self.dead_listed.iter().find(|(_, callers)| **callers > 0);
        let still_listed = oldest.map(|(since, _)| end.since(*since));
        Discovery {
            counts: DiscoveryCounts {
                longest_dead_listed: self.counts.longest_dead_listed.max(still_listed),
                ..self.counts
            },
            starts: self.starts,
            stops: self.stops,
            known: left_out.map(|left_out| f64::from(self.instances) - left_out),
        }
    }
}

pub(super) fn kind() -> ComponentKind {
    let mut t = Table::<Discovery>::new(|observed, s| observed.discovery.get(s));
    t.label("kind", "string", |parts, _, s| {
        let name = name(parts.model, s)?;
        Some(Value::Word(name.into()))
    })
    .help("`health_check`, `lease`, `gossip`, `kubernetes`, `dns`, `eureka` or `consul`; `static` for a `standby` whose promotion callers know at once");
    t.mean("known", Count, Neither, |d| d.known)
        .help("Instances that a caller knew of, mean over time and callers. A caller that is down, or not started yet, knows all that exist");
    t.sum("down_detected_ms.count", Neither, |d| d.counts.crashes.count)
        .help(
            "How often a caller removed a crashed instance while it was still down and in rotation. With a `preset`, a paused one counts, too",
        );
    t.time("down_detected_ms.mean", |d| d.counts.crashes.mean_ms())
        .help("Time from a crash to its detection, of the crashes that were detected");
    t.time("down_detected_ms.max", |d| d.counts.crashes.max_ms())
        .help("Longest time from a crash to its detection");
    t.time("down_listed_ms.max", Discovery::listed_ms)
        .help("Longest time for which a caller still listed an instance that was down: until it noticed, the instance was back, or the run ended");
    t.worst_run("down_detected_ms.max", Milliseconds, |d| {
        d.counts.crashes.max_ms()
    });
    t.worst_run("down_listed_ms.max", Milliseconds, Discovery::listed_ms);
    t.sum("false_positives", Less, |d| d.counts.false_positives)
        .help("How often a caller removed an instance that was up or, without a `preset`, only paused");
    t.sum("messages", Less, |d| d.counts.messages).help(
        "Discovery messages: probes and their responses, renewals, fetches and lists, gossip",
    );
    let first = t.len();
    t.sum("stop_detected_ms.count", Neither, |d| d.stops.count)
        .help("How often a caller removed an instance that was stopped cleanly");
    t.time("stop_detected_ms.mean", |d| d.stops.mean_ms())
        .help("Time from the beginning of such a stop to the removal");
    t.time("stop_detected_ms.max", |d| d.stops.max_ms())
        .help("The longest of these times; a `pre_stop` that is shorter loses requests");
    t.sum("start_detected_ms.count", Neither, |d| d.starts.count)
        .help("How often a caller added an instance that had started");
    t.time("start_detected_ms.mean", |d| d.starts.mean_ms())
        .help("Time from such a start until the caller uses the instance");
    t.from(first).only("with a `preset`", |parts, service| {
        parts.model.services[service].discovery_preset.is_some()
    });
    ComponentKind {
        key: "discovery",
        singular: "discovery",
        about: "How callers learned of the instances of a service, after the warm-up",
        rows: t.finish(),
        names: |parts| {
            let services = parts.model.services.iter().enumerate();
            Vec::from_iter(
                services.map(|(id, service)| name(parts.model, id).map(|_| service.name.clone())),
            )
        },
    }
}

/// `None` if callers always know all instances.
fn name(model: &model::Model, id: usize) -> Option<&'static str> {
    let (service, has_preset) = (
        &model.services[id],
        model.services[id].discovery_preset.is_some(),
    );
    match service.discovery {
        Method::Lease(_) if has_preset => Some("eureka"),
        Method::HealthCheck(_) if has_preset => Some("consul"),
        Method::Static => None,
        Method::Dns { ttl } if service.standby.is_some() && ttl.is_zero() => Some("static"),
        Method::Dns { .. } => Some("dns"),
        Method::HealthCheck(_) => Some("health_check"),
        Method::Lease(_) => Some("lease"),
        Method::Gossip(_) => Some("gossip"),
        Method::Kubernetes(_) => Some("kubernetes"),
    }
}
