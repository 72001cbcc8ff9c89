//! `pools`: connections that requests hold for some of their steps.

use crate::language::distribution::NonZero;
use crate::language::names::Names;
use crate::language::quantity::{Count, PositiveDuration};
use crate::language::reader::{NamedMap, Reader, Spanned};
use crate::language::shape::{record, words};
use crate::types::holding::HeldPer;
use crate::types::{ConnectionRules, Pool, PoolOrder};
use clock::Duration;

record! {
    /// A pool of connections.
    PoolShape {
        /// The number of connections of one instance.
        #[role(Capacity)]
        required size: Count<1, 1_000_000>,
        /// How long a request waits for a connection before it fails; without limit when absent.
        #[role(Tuning)]
        optional max_wait: Duration,
        /// Which waiting request gets a free connection.
        #[role(Tuning)]
        default order: PoolOrder = "fifo",
        /// For how long a request keeps its connection.
        #[role(Design)]
        default held_per: HeldPer = "query",
        /// Whether all instances use one pool of this size, like a pooler or a distributed lock.
        default shared: bool = "false",
        /// The service at the other end, whose `connections` apply; none when absent.
        optional to: String,
        /// The connections that it opens at its start and keeps open, at most `size`; none when absent.
        #[role(Capacity)]
        optional min_size: Count<0, 1_000>,
        /// The time after which it closes any further connection that is idle; never when absent.
        #[role(Tuning)]
        optional idle_timeout: Duration,
        /// The age at which it closes a connection, as soon as that is idle. A distribution gives jitter. Never when absent.
        #[role(Tuning)]
        optional lifetime: NonZero,
    }
}

record! {
    /// How a service treats the connections that pools open `to` it.
    ConnectionRulesShape {
        /// The most that may be open, at all instances together; unlimited when absent.
        #[role(Capacity)]
        optional max: Count<1, 10_000_000>,
        /// The time after which it closes one that is idle; never when absent.
        #[role(Tuning)]
        optional idle_timeout: PositiveDuration,
        /// The time until the pool knows that an idle one was closed, or lost in a reboot. A request that takes it before
        /// fails. Never when absent.
        #[role(World)]
        optional noticed_after: Duration,
        /// How long an idle one that a pool has closed still counts for `max`, like a port.
        #[role(World)]
        optional time_wait: Duration,
    }
    requires { "time_wait" => "max" }
}

impl ConnectionRulesShape {
    pub(super) fn resolve(&self) -> ConnectionRules {
        ConnectionRules {
            max: self.max.as_ref().map(|it| it.0),
            idle_timeout: self.idle_timeout.as_ref().map(|it| it.0),
            noticed_after: self.noticed_after.as_ref().map(|it| it.value),
            time_wait: self
                .time_wait
                .as_ref()
                .map_or(Duration::ZERO, |it| it.value),
        }
    }
}

words! {
    /// Which of the requests that wait for a connection gets a free one.
    "an order": PoolOrder {
        /// The one that has waited longest.
        "fifo" => Self::Fifo,
        /// Any of them, as in Go's `database/sql`.
        "race" => Self::Race,
    }
}

words! {
    /// For how long a request keeps a connection.
    "a scope": HeldPer {
        /// For each `hold` step.
        "query" => Self::Query,
        /// From its first `hold` step to the end of its last.
        "transaction" => Self::Transaction,
        /// For its whole handler, if that has a `hold` step.
        "request" => Self::Request,
    }
}

/// The pools that could be read.
pub(super) fn resolve_pools(
    pools: Option<Spanned<NamedMap<PoolShape>>>,
    names: &Names,
    cx: &mut Reader<'_>,
) -> Vec<Pool> {
    let pools = pools.map_or_else(Vec::new, |pools| pools.value.0);
    let read = pools.into_iter().filter_map(|(name, shape)| {
        let shape = shape?;
        if *shape.shared && *shape.order == PoolOrder::Race {
            cx.problem(
                shape.shared.span,
                "`shared` does not work with `order: race`",
            )
            .help("remove one of them");
        }
        let to = shape.to.and_then(|it| names.service(&it, cx));
        Some(Pool {
            name: name.value,
            size: shape.size.0,
            max_wait: shape.max_wait.map_or(Duration::MAX, |time| time.value),
            order: shape.order.value,
            is_shared: *shape.shared,
            to,
            min_size: shape.min_size.map_or(0, |it| it.0.min(shape.size.0)),
            idle_timeout: shape.idle_timeout.map(|it| it.value),
            lifetime: shape.lifetime.map(|it| it.value.0),
            held_per: *shape.held_per,
        })
    });
    read.collect()
}
