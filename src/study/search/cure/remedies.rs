//! The usual remedies of each mechanism, in the order in which an SRE would consider them.
//!
//! The limits and timers that fire are tried by their keys, and need no entry. `size` and `capacity` name a resource or a loss
//! without a diagnosis, so those have their keys here.

use super::change::Id::{self, Apply, Cut, Lower, Mend, Raise, Set};
use super::changes::Recipe::*;
use crate::record::mechanism::Mechanism as M;
use crate::search::is_within;

/// Why a place is a lead.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Cue {
    /// A mechanism hurts there.
    Of(M),
    /// A mechanism there holds up the resources of a caller.
    Behind(M),
    /// It is the endpoint that holds most of an exhausted resource, which others need, too.
    Holder,
    /// It lies between the users and a place that has too much to do.
    Demand,
    /// It is a limit or a timer that has fired.
    Limit,
    /// It is a release, a config change or a batch that started an incident.
    Trigger,
}

/// A key also stands for the keys below it.
pub(super) type Remedies = &'static [Id<&'static str>];

#[rustfmt::skip]
const HARDWARE: Remedies = &[
    Apply(ScaleOnBacklog), Raise("autoscale.max"), Apply(MinInstances), Apply(Scale), Raise("instances"), Apply(ThirdZone),
    Lower("autoscale"), Apply(ReadReplicas), Cut("startup"), Cut("autoscale.node_startup"), Raise("batching"),
];
#[rustfmt::skip]
const SHEDDING: Remedies = &[
    Apply(RefuseMinor), Apply(LimitPerKey), Apply(PriorityShedding), Apply(ConcurrencyLimit), Lower("queue.capacity"),
    Apply(AdmissionRate), Apply(Degrade), Set("queue.discipline"),
];
const LESS_WORK: Remedies = &[
    Apply(Cache),
    Mend("per"),
    Mend("repeat.per"),
    Cut("compute"),
    Cut("wait"),
];
#[rustfmt::skip]
const ISOLATION: Remedies = &[
    Lower("timeout"), Apply(Timeout), Apply(Breaker), Apply(Bulkhead), Apply(FailFast),
];
#[rustfmt::skip]
const AVOIDANCE: Remedies = &[
    Apply(HealthCheck), Apply(Ejection), Apply(DeepProbe), Lower("discovery"), Apply(Balancer), Apply(Retry), Raise("retry.attempts"),
    Set("retry.another"), Apply(Timeout), Apply(RetryWithTimeout),
];
const WAITING_OUT: Remedies = &[
    Apply(RetryWithBackoff),
    Raise("retry.retry_on"),
    Raise("retry"),
];
const DOING_WITHOUT: Remedies = &[Apply(Fallback)];
const REDUNDANCY: Remedies = &[
    Apply(DisruptionBudget),
    Apply(SecondInstance),
    Apply(Standby),
    Apply(SpreadZones),
    Apply(ThirdZone),
];
#[rustfmt::skip]
const FEWER_RETRIES: Remedies = &[
    Apply(RetryBudget), Apply(Backoff), Lower("retry.attempts"), Apply(Breaker), Lower("retry.retry_on"), Apply(NoRetry), Raise("hedge.delay"),
];
#[rustfmt::skip]
const CONSUMERS: Remedies = &[
    Apply(ScaleOnBacklog), Raise("prefetch"), Raise("workers"), Raise("concurrency"), Raise("partitions"),
    Apply(QueueFirst), Apply(DeadLetter),
];

/// They, and the changes that take a mistake away, are tested first.
#[rustfmt::skip]
const PROTECTIONS: Remedies = &[
    Apply(Timeout), Lower("timeout"), Apply(RetryBudget), Apply(RedeliveryBackoff), Apply(Breaker), Apply(Bulkhead), Apply(ConcurrencyLimit), Apply(PriorityShedding),
    Lower("queue.capacity"), Set("abandoned"), Set("once"),
    Lower("outlier_ejection.failure_on"), Set("invalidate"), Apply(ReuseConnection), Mend("liveness"), Mend("discovery"), Apply(ShorterHold), Apply(SingleWriter),
];

pub(super) fn is_usual_protection(id: &Id) -> bool {
    PROTECTIONS.iter().any(|remedy| covers(remedy, id))
}

fn covers(remedy: &Id<&str>, id: &Id) -> bool {
    match (remedy, id) {
        (Raise(outer), Raise(key))
        | (Lower(outer), Lower(key))
        | (Set(outer), Set(key))
        | (Cut(outer), Cut(key))
        | (Mend(outer), Mend(key)) => is_within(key, outer),
        (Apply(remedy), Apply(recipe)) => remedy == recipe,
        _ => false,
    }
}

/// The position of a change among the remedies of a cue.
pub(super) fn position(cue: Cue, id: &Id) -> Option<usize> {
    let mut remedies = of(cue).iter().copied().flatten();
    remedies
        .position(|remedy| covers(remedy, id))
        // Those of the place itself come after what protects its callers.
        .or_else(|| match cue {
            Cue::Behind(mechanism) => Some(ISOLATION.len() + position(Cue::Of(mechanism), id)?),
            _ => None,
        })
}

#[rustfmt::skip]
pub(super) fn of(cue: Cue) -> &'static [Remedies] {
    let mechanism = match cue {
        Cue::Of(mechanism) => mechanism,
        Cue::Behind(_) => return &[ISOLATION],
        Cue::Holder => return &[&[
            Apply(ReuseConnection), Apply(ShorterHold), Mend("leaks"), Mend("leaks_on_failure"), Apply(OwnPool), Apply(OwnInstances),
            Apply(TimeLimit), Cut("repeat.times"), Cut("compute"),
        ]],
        Cue::Limit => return &[],
        Cue::Trigger => return &[&[
            Apply(Rollback), Apply(Revert), Apply(SpreadBatch), Apply(PushedValue), Raise("at"), Apply(Canary), Apply(SurgeRollout), Lower("rollback"),
            Lower("strategy"), Raise("strategy"), Apply(Block), Apply(ShorterPauses),
        ]],
        Cue::Demand => return &[&[
            Set("cache.coalesce"), Apply(ServeStale), Apply(SpreadBatch), Apply(SpreadTtl), Set("invalidate"), Set("cache.starts"), Raise("cache"),
            Raise("periodic"), Cut("repeat.times"), Mend("to_all"), Apply(JitterWaits), Apply(LimitPerKey), Apply(RefuseMinor), Cut("by"), Cut("rises"),
        ]],
    };
    match mechanism {
        M::Workers => &[
            &[Apply(SlowStart), Raise("workers"), Set("threading")], HARDWARE,
            &[Apply(OwnInstances), Apply(TimeLimit), Raise("queue.capacity"), Apply(Balancer)], SHEDDING, LESS_WORK,
        ],
        M::Cores => &[&[Apply(SlowStart)], HARDWARE, &[Apply(Balancer), Apply(OwnInstances)], SHEDDING, LESS_WORK],
        M::CpuThrottling => &[&[Apply(Scale), Lower("workers"), Raise("instances"), Lower("quota")], LESS_WORK],
        M::NodeCores => &[&[Apply(LimitPerKey), Apply(MoreNodes), Raise("cores"), Raise("nodes"), Apply(SpreadZones)], SHEDDING, LESS_WORK],
        M::NoRoom => &[&[Raise("nodes"), Raise("cores"), Raise("memory"), Apply(SpreadZones), Cut("autoscale.node_startup")]],
        M::HotInstance => &[&[Apply(Balancer), Lower("balancer"), Raise("balancer"), Apply(LimitPerKey), Apply(Cache), Raise("workers")], HARDWARE],
        M::Contention => &[
            &[Apply(ConcurrencyLimit), Lower("workers"), Lower("pools.size"), Apply(Bulkhead), Cut("contention")], HARDWARE, LESS_WORK,
        ],
        M::SelfTime | M::Wait => &[
            &[Apply(Balancer), Apply(Ejection), Lower("timeout"), Mend("per"), Mend("repeat.per"), Apply(Hedge), Apply(RetryWithTimeout), Apply(TimeLimit)],
            LESS_WORK, DOING_WITHOUT, &[Raise("pools.min_size")],
        ],
        M::ColdCode => &[&[Apply(SlowStart), Apply(SurgeRollout), Raise("strategy")], HARDWARE],
        M::Network => &[&[Apply(LocalCalls), Apply(Balancer), Apply(Ejection), Apply(Cache), Apply(Hedge)], DOING_WITHOUT],
        M::PacketLoss => &[&[Lower("timeout"), Apply(RetryWithTimeout), Apply(Hedge)], AVOIDANCE, &[Apply(LocalCalls), Apply(Cache)], DOING_WITHOUT],
        M::Pool | M::Deadlock => &[&[
            Apply(ReuseConnection), Apply(ShorterHold), Apply(OwnPool), Mend("leaks"), Mend("leaks_on_failure"), Raise("pools.size"),
            Apply(TimeLimit), Lower("pools.max_wait"), Mend("exclusive"), Lower("workers"),
            Apply(RefuseMinor), Raise("instances"), Cut("compute"), Cut("wait"),
        ]],
        M::Connections => &[&[
            Lower("pools.size"), Apply(Pooler), Lower("pools.idle_timeout"), Raise("connections"), Raise("pools.idle_timeout"), Apply(Retry),
        ]],
        M::Bulkhead => &[&[Raise("bulkhead.max_concurrent"), Raise("bulkhead")]],
        M::LoadShedding => &[&[Apply(RefuseMinor), Apply(LimitPerKey), Apply(PriorityShedding)], HARDWARE, WAITING_OUT],
        M::RateLimit => &[
            &[Raise("admission"), Raise("rate_limit"), Apply(CallsPerKey), Apply(Pacing), Apply(LimitPerKey), Apply(RefuseMinor), Apply(Cache)],
            WAITING_OUT, &[Raise("instances")],
        ],
        M::Blocked => &[HARDWARE],
        M::CircuitBreaker | M::TrialCalls => &[&[Set("circuit_breaker.released"), Set("circuit_breaker.scope"), Lower("circuit_breaker.failure_on")]],
        M::Ejection => &[&[Lower("outlier_ejection.failure_on"), Raise("outlier_ejection.consecutive"), Lower("outlier_ejection.base_ejection_time")]],
        M::Retries => &[FEWER_RETRIES, SHEDDING],
        M::AbandonedWork => &[&[Set("abandoned"), Apply(Deadline), Lower("queue.capacity"), Apply(ConcurrencyLimit), Set("queue.discipline")], FEWER_RETRIES],
        M::Errors => &[&[Apply(Ejection), Apply(DeepProbe), Apply(Retry), Raise("retry.attempts"), Apply(Hedge), Cut("by"), Cut("rises")], WAITING_OUT, DOING_WITHOUT],
        M::Conflict => &[&[Apply(SingleWriter), Apply(RedeliveryBackoff), Apply(Backoff)], WAITING_OUT],
        M::OutOfMemory | M::MemoryPressure | M::Leak => &[&[
            Mend("leak"), Mend("leaks"), Mend("leaks_on_failure"), Raise("memory.limit"), Apply(ConcurrencyLimit), Lower("queue.capacity"),
            Lower("prefetch"), Cut("allocate"), Cut("memory.per_request"), Apply(Recycle), Lower("recycle"), Lower("workers"), Raise("instances"),
        ]],
        M::Down | M::InFlight => &[REDUNDANCY, &[Apply(SurgeRollout), Apply(Drain), Raise("shutdown")], AVOIDANCE, &[Cut("startup"), Lower("reschedule_after")], WAITING_OUT, DOING_WITHOUT],
        M::StaleEndpoints => &[&[Apply(Drain), Set("balancer"), Lower("balancer")], AVOIDANCE],
        M::NoEndpoints => &[&[Mend("liveness"), Mend("discovery"), Apply(SurgeRollout)], REDUNDANCY, &[Cut("startup")], DOING_WITHOUT],
        M::Restarts => &[&[Mend("liveness"), Mend("discovery"), Apply(ConcurrencyLimit)], HARDWARE],
        M::Exits => &[&[Mend("crash"), Mend("poison_crashes"), Apply(DeadLetter)], REDUNDANCY, AVOIDANCE],
        M::CannotStart => &[&[Cut("startup"), Apply(SurgeRollout), Apply(Backoff)]],
        M::ColdStart => &[&[Apply(MinInstances), Cut("startup"), Cut("autoscale.node_startup")]],
        M::Paused => &[&[Raise("periodic"), Cut("pause"), Apply(ShorterPauses)], AVOIDANCE, REDUNDANCY, &[Apply(Hedge)], DOING_WITHOUT],
        M::Failover | M::ReadOnly => &[
            &[Set("balancer"), Cut("replication"), Lower("replication"), Lower("discovery")],
            WAITING_OUT, &[Apply(ThirdZone), Raise("instances")],
        ],
        M::Replication => &[&[Cut("replication"), Cut("lag"), Set("replication"), Apply(LocalCalls)]],
        M::Transaction | M::Lock | M::InDoubt | M::Participant => &[&[Apply(LockOrder), Set("transaction"), Cut("transaction")], REDUNDANCY, &[Cut("compute")]],
        M::Partition | M::Prefetch => &[CONSUMERS, HARDWARE, &[Apply(TimeLimit), Lower("prefetch")], LESS_WORK],
        M::Redelivery | M::Poison => &[&[Set("once"), Apply(DeadLetter)]],
        M::QueueFull => &[CONSUMERS, HARDWARE],
        M::Broker | M::Messaging => &[&[Apply(Replicate)], REDUNDANCY],
        M::NoConsumer => &[&[Apply(StaticMembers), Apply(OtherAssignor), Apply(MinInstances)], REDUNDANCY],
        _ => &[],
    }
}
