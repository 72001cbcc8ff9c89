//! Replicated services.
//!
//! Counts begin after the warm-up. A time without a leader counts as a whole when it ends; one that lasts until
//! the end of the run counts up to there.

use super::times::{Statistic, Times};
use super::{ComponentKind, ModelParts, Table, named};
use crate::metrics::Better::{Less, Neither};
use crate::metrics::Unit::Milliseconds;
use clock::{Duration, Instant};
use cluster::GroupFact;
use model::{LatencyQuantile, Replication, ReplicationProtocol, Service, ServiceId};
use record::Value;
use stats::Histogram;

/// Counts the events in one group of replicas.
#[derive(Clone, Debug, Default)]
pub struct GroupRecorder {
    pub counts: GroupCounts,
    pub times: GroupTimes,
    /// The start and end of the times without a leader, from the start of the run.
    pub leaderless: Vec<(Instant, Instant)>,
    pub since: Option<Instant>,
    /// When it last lost its leader.
    pub lost_at: Instant,
    /// When an old primary last acknowledged a write, if it has since the last failover.
    pub split_write_at: Option<Instant>,
}

/// The number of events after the warm-up.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct GroupCounts {
    elections: u64,
    split_votes: u64,
    buffered: u64,
    refused: u64,
    stale_reads: u64,
    messages: u64,
    forced_writes: u64,
    acknowledged: u64,
    acknowledged_in_warmup: u64,
    read_only: u64,
    /// The longest time from the loss of the primary to a write that failed as read-only.
    read_only_for: Duration,
    failovers: u64,
    /// Acknowledged writes that a new primary lacks, and those of them that came after its promotion.
    lost_writes: u64,
    split_writes: u64,
    split_for: Duration,
}

/// Times of a group, which can be added over replications in any order.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct GroupTimes {
    pub leaderless: Histogram,
    staleness: Histogram,
}

/// A group in one replication.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct Group {
    counts: GroupCounts,
    leaderless: Option<Times>,
    staleness: Option<Times>,
    /// For charts: the start and end of the times without a leader.
    pub leaderless_spans: Vec<(Instant, Instant)>,
}

/// The number of times that are kept for charts, which could not distinguish more.
const SPANS_KEPT: usize = 1000;

impl GroupRecorder {
    /// A primary leads from the start; other groups begin without a leader.
    pub(crate) fn of(service: &Service) -> Self {
        Self {
            since: service.standby.is_none().then_some(Instant::ZERO),
            ..Self::default()
        }
    }

    /// The last change of the leader was no election.
    pub(crate) fn leader_resumed(&mut self) {
        self.counts.elections -= 1;
    }

    pub(crate) fn failed_over(&mut self, lost_writes: u64) {
        self.counts.failovers += 1;
        self.counts.lost_writes += lost_writes;
        self.split_write_at = None;
    }

    pub(crate) fn old_primary_wrote(&mut self, now: Instant) {
        let counts = &mut self.counts;
        counts.lost_writes += 1;
        counts.split_writes += 1;
        if let Some(previous) = self.split_write_at.replace(now) {
            counts.split_for = counts.split_for.saturating_add(now.since(previous));
        }
    }

    /// `is_warm`: whether the warm-up is over.
    pub fn count(&mut self, now: Instant, fact: GroupFact, is_warm: bool) {
        match fact {
            GroupFact::Leads { .. } => self.end_leaderless(now, is_warm),
            GroupFact::Leaderless => (self.since, self.lost_at) = (Some(now), now),
            GroupFact::Acknowledged if !is_warm => self.counts.acknowledged_in_warmup += 1,
            _ => {}
        }
        if !is_warm {
            return;
        }
        let counts = &mut self.counts;
        match fact {
            GroupFact::Leads { .. } => counts.elections += 1,
            GroupFact::SplitVote => counts.split_votes += 1,
            GroupFact::Buffered => counts.buffered += 1,
            GroupFact::Refused => counts.refused += 1,
            GroupFact::Message => counts.messages += 1,
            GroupFact::Forced => counts.forced_writes += 1,
            GroupFact::Acknowledged => counts.acknowledged += 1,
            GroupFact::ReadOnly => {
                counts.read_only += 1;
                counts.read_only_for = counts.read_only_for.max(now.since(self.lost_at));
            }
            GroupFact::StaleRead(behind) => {
                counts.stale_reads += 1;
                self.times.staleness.add(behind.as_nanos());
            }
            GroupFact::Candidate | GroupFact::Leaderless => {}
        }
    }

    /// A time without a leader, if there was one, is over.
    fn end_leaderless(&mut self, now: Instant, is_warm: bool) {
        let Some(since) = self.since.take() else {
            return;
        };
        let time = now.since(since);
        if time == Duration::ZERO {
            return;
        }
        if self.leaderless.len() < SPANS_KEPT {
            self.leaderless.push((since, now));
        }
        if is_warm {
            self.times.leaderless.add(time.as_nanos());
        }
    }

    pub fn finish(mut self, end: Instant, is_warm: bool) -> (Group, GroupTimes) {
        self.end_leaderless(end, is_warm);
        let group = Group {
            counts: self.counts,
            leaderless_spans: self.leaderless,
            ..self.times.group()
        };
        (group, self.times)
    }
}

impl GroupTimes {
    pub(crate) fn merge(&mut self, other: &Self) {
        self.leaderless.merge(&other.leaderless);
        self.staleness.merge(&other.staleness);
    }

    /// A group with these times and no counts.
    pub(crate) fn group(&self) -> Group {
        Group {
            leaderless: Times::of(&self.leaderless),
            staleness: Times::of(&self.staleness),
            ..Group::default()
        }
    }
}

pub fn kind() -> ComponentKind {
    let mut t = Table::<Group>::new(|observed, group| observed.groups.get(group));
    t.label("protocol", "string", |parts, _, group| {
        let name = replication(parts, group).map_or("standby", |it| it.protocol.name());
        Some(Value::Word(name.into()))
    })
    .help("The replication protocol");
    t.label("pre_vote", "boolean", |parts, _, group| {
        let replication = replication(parts, group)?;
        let is_raft = replication.protocol == ReplicationProtocol::Raft;
        is_raft.then_some(Value::Flag(replication.pre_vote))
    })
    .help("Whether a candidate first asks whether it could win")
    .only_measured("with `raft`");
    t.sum("elections", Less, |g| g.counts.elections)
        .help("How often an instance became leader");
    t.sum("split_votes", Less, |g| g.counts.split_votes)
        .help("Terms that ended without a leader because several instances stood for election");
    t.sum("leaderless_ms.count", Less, |g| {
        g.leaderless.map_or(0, |times| times.count)
    })
    .help(
        "Periods in which no running instance considered itself leader. The first begins with the run",
    );
    let quantiles = [LatencyQuantile::P50, LatencyQuantile::P90].map(Statistic::Quantile);
    let parts = [
        Statistic::Mean,
        quantiles[0],
        quantiles[1],
        Statistic::P99,
        Statistic::Max,
    ];
    t.pooled_times("leaderless_ms", &parts, |g| g.leaderless)
        .help("Duration of periods without a leader");
    t.pooled("leaderless_ms.total", Milliseconds, Less, |g| {
        Some(g.leaderless.map_or(0.0, |times| times.total))
    })
    .help("Total time without a leader");
    t.sum("buffered", Less, |g| g.counts.buffered)
        .help("Requests that waited for a leader, once for each instance at which they did");
    t.sum("refused", Less, |g| g.counts.refused)
        .help("Requests that found the buffer full, or for which no leader came in time");
    t.sum("stale_reads", Less, |g| g.counts.stale_reads)
        .help("Reads that missed writes which had been acknowledged");
    t.pooled_times("staleness_ms", &Statistic::FEW, |g| g.staleness)
        .help("Staleness of stale reads: time since the first missed write was acknowledged");
    t.sum("messages", Less, |g| g.counts.messages)
        .help("Messages that the instances sent each other");
    t.sum("forced_writes", Less, |g| g.counts.forced_writes)
        .help("Writes to stable storage");
    t.sum("acknowledged", Neither, |g| g.counts.acknowledged)
        .help("Writes and commands whose handlers learned that they are committed");
    let first = t.len();
    t.sum("read_only.writes", Less, |g| g.counts.read_only)
        .help("Writes that failed because they reached an old primary");
    t.time("read_only.last_ms", |g| {
        Some(g.counts.read_only_for.as_millis_f64())
    })
    .help("Time from the failure of a primary to the last of these writes; the longest of a run");
    t.sum("failovers", Less, |g| g.counts.failovers)
        .help("How often a standby replaced the primary");
    t.sum("split_brain.writes", Less, |g| g.counts.split_writes)
        .help("Writes that an old primary acknowledged after its successor was promoted");
    t.time("split_brain.time_ms", |g| {
        Some(g.counts.split_for.as_millis_f64())
    })
    .help("How long two primaries took writes: from the first to the last of these writes, added over the failovers of a run")
    .total();
    t.from(first).only("with `standby`", |parts, group| {
        replication(parts, group).is_none()
    });
    t.sum("lost_writes.count", Less, |g| g.counts.lost_writes)
        .help("Acknowledged writes that a new primary lacks, including those of a split brain")
        .only("with `lag`", has_lag);
    t.share("lost_writes.share", Less, |g| {
        let all = g.counts.acknowledged + g.counts.acknowledged_in_warmup;
        (g.counts.lost_writes, all.max(g.counts.lost_writes).max(1))
    })
    .named("lost_writes")
    .help("Their share of all acknowledged writes; 0 without any. Without `lag`, it is the share of `lost_writes.at_least`")
.estimated().total().only("with `lag` or a `preset`", |parts, group| has_lag(parts, group) || has_agent(parts, group));
    t.sum("lost_writes.at_least", Less, |g| g.counts.lost_writes)
        .help("The same without the writes that were on their way to the standby, whose number is not known")
        .only("with a `preset` and no `lag`", |parts, group| {
            has_agent(parts, group) && !has_lag(parts, group)
        });
    ComponentKind {
        key: "groups",
        singular: "group",
        about: "A replicated service after the warm-up, but with all failovers and lost writes of the run; times are pooled over replications",
        rows: t.finish(),
        names: |parts| {
            let services = parts.model.replicated();
            named(services.map(|s| &parts.model.services[s].name))
        },
    }
}

fn replication<'a>(parts: &ModelParts<'a>, group: usize) -> Option<&'a Replication> {
    parts.model.services[service(parts, group)?]
        .replication
        .as_ref()
}

fn has_agent(parts: &ModelParts<'_>, group: usize) -> bool {
    service(parts, group).is_some_and(|id| parts.model.services[id].failover_agent().is_some())
}

fn has_lag(parts: &ModelParts<'_>, group: usize) -> bool {
    service(parts, group).is_some_and(|id| parts.model.services[id].standby_lag().is_some())
}

fn service(parts: &ModelParts<'_>, group: usize) -> Option<ServiceId> {
    parts.model.replicated().nth(group)
}
