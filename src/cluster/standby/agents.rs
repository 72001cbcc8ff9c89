//! When Patroni and Redis Sentinel act after their primary has failed. A failure comes at a random point of their loops.

use clock::Duration;
use engine::{Bits, Stream};
use model::FailoverAgent;

/// How often a Sentinel pings the primary, and asks a replica for its role: usually, and once either of them has lost
/// the primary (`sentinel.c` of Redis 7.0.15).
const PING_PERIOD: Duration = Duration::from_secs(1);
const INFO_PERIOD: Duration = Duration::from_secs(10);
const ALERT_INFO_PERIOD: Duration = Duration::from_secs(1);

/// How long a standby waits for the status of another member before it takes the lease (`ha.py` of Patroni 4.1.6).
const STATUS_TIMEOUT: Duration = Duration::from_secs(2);

/// The shortest and the longest of four times from SIGCONT until Patroni 4.1.6 had stopped its PostgreSQL 15.
const MIN_DEMOTION: Duration = Duration::from_millis(210);
const MAX_DEMOTION: Duration = Duration::from_millis(1030);

/// The time until a primary has lost its role, and from then until clients can write to the new one. A primary that
/// `is_silent` neither answers nor refuses connections.
pub(super) fn failover_times(
    agent: FailoverAgent,
    is_silent: bool,
    stream: &mut Stream,
) -> (Duration, Duration) {
    match agent {
        FailoverAgent::Consul(_) => unreachable!("a lock has no phases"),
        // Standbys watch the lease, and so act as soon as it expires.
        FailoverAgent::Patroni { ttl, loop_wait, .. } => (
            ttl.saturating_sub(part_of(loop_wait, stream)),
            if is_silent {
                STATUS_TIMEOUT
            } else {
                Duration::ZERO
            },
        ),
        FailoverAgent::Sentinel { down_after } => {
            // A closed connection is pinged at once, and an unresponsive one when that is due.
            let ping = if is_silent {
                part_of(PING_PERIOD.min(down_after), stream)
            } else {
                Duration::ZERO
            };
            // It reconnects, marks the primary as down, and finds a quorum.
            let agreed = down_after
                .saturating_add(ping)
                .saturating_add(sentinel_steps(3, stream));
            // It wins the election, chooses a replica, and promotes it.
            let promoted = agreed.saturating_add(sentinel_steps(3, stream));
            // It announces the replica once that has reported its new role.
            let alerted = part_of(INFO_PERIOD, stream).min(agreed);
            let polls = promoted
                .saturating_sub(alerted)
                .as_nanos()
                .div_ceil(ALERT_INFO_PERIOD.as_nanos());
            let announced = alerted.saturating_add(ALERT_INFO_PERIOD.saturating_mul(polls));
            (agreed, announced.saturating_sub(agreed))
        }
    }
}

/// How long before its lease expires a primary demotes itself that cannot renew it. Redis never does.
pub(super) fn demotion_margin(agent: FailoverAgent) -> Option<Duration> {
    match agent {
        FailoverAgent::Patroni {
            ttl,
            loop_wait,
            retry_timeout,
            ..
        } => Some(ttl.saturating_sub(loop_wait.saturating_add(retry_timeout))),
        FailoverAgent::Sentinel { .. } | FailoverAgent::Consul(_) => None,
    }
}

/// The time until an old primary is a standby, from when it runs and its agent can act.
pub(super) fn reconfiguration(
    agent: FailoverAgent,
    has_quorum: bool,
    stream: &mut Stream,
) -> Duration {
    match agent {
        // The pause has outlasted the lease, and so the wait of its loop, which therefore runs at once
        // (`schedule_next_run`). It then sees the new leader, or fails to renew its lease (`ha.py`).
        FailoverAgent::Patroni { retry_timeout, .. } => {
            let retries = if has_quorum {
                Duration::ZERO
            } else {
                retry_timeout
            };
            let spread = part_of(MAX_DEMOTION.saturating_sub(MIN_DEMOTION), stream);
            retries.saturating_add(MIN_DEMOTION).saturating_add(spread)
        }
        // Sentinels reconnect and ask for its role. They act only on an answer that comes more than 8 s after the
        // first, which is the next one.
        FailoverAgent::Sentinel { .. } => part_of(PING_PERIOD, stream).saturating_add(INFO_PERIOD),
        FailoverAgent::Consul(_) => unreachable!("a master that has lost its lock takes no writes"),
    }
}

/// The time between a random moment and the next, or the last, run of a loop.
pub(super) fn part_of(period: Duration, stream: &mut Stream) -> Duration {
    period.mul_f64(stream.unit())
}

/// A Sentinel takes one step per tick, and draws its rate of ticks anew each time: from 10 to 19 a second.
fn sentinel_steps(count: u32, stream: &mut Stream) -> Duration {
    Duration::from_secs_f64(
        (0..count)
            .map(|_| 1.0 / f64::from(10 + stream.below(10)))
            .sum(),
    )
}
