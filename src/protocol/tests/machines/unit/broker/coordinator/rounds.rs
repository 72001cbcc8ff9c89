//! Tests of `broker::coordinator::rounds`.

use clock::Duration;
use clock::Instant;
use stormglass_protocol::broker::coordinator::GroupConfig;
use stormglass_protocol::broker::coordinator::{Coordinator, GroupProtocol};

/// A second client joins, and the first crashes after any number of steps, and is back at once.
#[test]
fn a_crash_at_any_step_leaves_no_partition_unread() {
    let protocols = [
        GroupProtocol::Eager,
        GroupProtocol::Cooperative,
        GroupProtocol::Consumer,
    ];
    for (protocol, is_static) in protocols
        .into_iter()
        .flat_map(|protocol| [(protocol, false), (protocol, true)])
    {
        for crash in 0..20 {
            let [heartbeat, session, rebalance_timeout] = [3, 10, 300].map(Duration::from_secs);
            let config = GroupConfig {
                protocol,
                is_static,
                heartbeat,
                session,
                initial_delay: heartbeat,
                rebalance_timeout,
                auto_commits: true,
            };
            let mut group = Coordinator::new(config, 4);
            group.form([(0, Instant::ZERO)]);
            for second in 0..60 {
                let now = Instant::ZERO + Duration::from_secs(second);
                if second == crash {
                    group.vanish(now, 0);
                }
                group.on_timer(now);
                group.poll(now, 0);
                group.poll(now, 1);
            }
            assert_eq!(
                [0, 1].map(|client| group.partitions(client).len()),
                [2, 2],
                "{config:?}, {crash}"
            );
        }
    }
}
