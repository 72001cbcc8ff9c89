//! The blocks of the language in which a mechanism takes place. A search tries their keys first, and then all others.

use record::mechanism::Mechanism as M;

/// Those at a service or a queue, in its endpoints, and in the policies of its callers.
pub(super) fn of(mechanism: M) -> impl Iterator<Item = &'static str> {
    let blocks = match mechanism {
        M::HotInstance => "balancer outlier_ejection queue admission refuse",
        M::Workers | M::Cores | M::ColdCode | M::Blocked => {
            "workers worker_growth cores instances autoscale balancer queue admission refuse batching"
        }
        M::CpuThrottling | M::Contention => "cores quota workers instances admission pools",
        M::NodeCores | M::NoRoom => "nodes cores memory requests zone zones admission",
        M::SelfTime | M::Wait | M::Network | M::PacketLoss => {
            "timeout hedge retry balancer outlier_ejection fallback per repeat pools"
        }
        M::Pool | M::Deadlock => "pools hold leaks leaks_on_failure transaction",
        M::Connections => "pools connections",
        M::Bulkhead => "bulkhead",
        M::ConcurrencyLimit | M::LoadShedding | M::RateLimit | M::Throttle => {
            "admission refuse queue rate_limit concurrency_limit client_throttle instances"
        }
        M::CircuitBreaker | M::TrialCalls => "circuit_breaker",
        M::Ejection => "outlier_ejection",
        M::Retries | M::Backoff => "retry hedge circuit_breaker queue admission",
        M::AbandonedWork => "abandoned deadline timeout queue admission retry",
        M::Errors | M::Conflict => "retry outlier_ejection discovery fallback hold redelivery",
        M::OutOfMemory | M::MemoryPressure | M::Leak => {
            "memory leak recycle admission queue prefetch"
        }
        M::Down | M::InFlight | M::StaleEndpoints | M::Balancer | M::NoEndpoints | M::Paused => {
            "discovery balancer outlier_ejection retry shutdown disruption_budget replication zone zones periodic"
        }
        M::Restarts | M::Exits => "liveness discovery crash poison_crashes max_deliveries",
        M::CannotStart | M::ColdStart => "startup autoscale",
        M::Failover | M::ReadOnly | M::Replication => "replication discovery balancer retry zones",
        M::Transaction | M::Lock | M::InDoubt | M::Participant => "transaction",
        M::Partition | M::Prefetch | M::QueueFull => {
            "partitions prefetch concurrency poll_every capacity workers instances autoscale"
        }
        M::Redelivery | M::Poison => {
            "once ack_timeout max_deliveries count_rejected redelivery prefetch"
        }
        M::Broker | M::Messaging | M::NoConsumer => "replicas producer sharing ack_timeout",
        _ => "",
    };
    blocks.split_whitespace()
}

/// Those that limit how long callers wait for a place.
pub(super) fn of_waiting_callers() -> impl Iterator<Item = &'static str> {
    [
        "timeout",
        "deadline",
        "circuit_breaker",
        "bulkhead",
        "fallback",
    ]
    .into_iter()
}

/// Those that decide how much work a service on the way passes on.
pub(super) fn of_senders() -> impl Iterator<Item = &'static str> {
    ["cache", "invalidate", "periodic", "to_all", "once"].into_iter()
}
