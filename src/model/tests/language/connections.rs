//! Balancers that choose for connections.

use super::{around_service, complaint, model, ms};
use policy::config::{BalancerConfig, ConnectionConfig, PriorityLevels};

fn balancer(text: &str) -> (BalancerConfig, Option<ConnectionConfig>) {
    let text = around_service(&format!("instances: 9, balancer: {text}"));
    let service = model(&text).services.remove(0);
    (service.balancing.balancer, service.balancing.connections)
}

#[test]
fn an_instance_for_each_connection() {
    let one = |balancer| (balancer, Some(ConnectionConfig::default()));
    assert_eq!(balancer("random"), (BalancerConfig::Random, None));
    assert_eq!(balancer("pick_first"), one(BalancerConfig::Random));
    assert_eq!(balancer("per_connection"), one(BalancerConfig::Random));
    assert_eq!(
        balancer("{per_connection: {balancer: round_robin, connections: 3, lifetime: 5s}}"),
        (
            BalancerConfig::RoundRobin,
            Some(ConnectionConfig {
                connections: 3,
                lifetime: Some(ms(5000)),
            })
        )
    );
}

#[test]
fn the_own_zone_first() {
    let priority = |text: &str| {
        let text = around_service(&format!("instances: 9, {text}"));
        let service = model(&text).services.remove(0);
        (
            service.balancing.balancer,
            service.balancing.connections,
            service.balancing.priority,
        )
    };
    let levels = |overprovisioning, panic_threshold| {
        Some(PriorityLevels {
            overprovisioning,
            panic_threshold,
        })
    };
    let random = BalancerConfig::Random;
    assert_eq!(
        priority("balancer: priority"),
        (random, None, levels(140, 0.0))
    );
    assert_eq!(
        priority(
            "balancer: {priority: {zones: own_first, overflow: 1.2, within: round_robin}, \
             outlier_ejection: {panic: 30%}}"
        ),
        (BalancerConfig::RoundRobin, None, levels(120, 0.3))
    );
    let (_, connections, levels) =
        priority("balancer: {per_connection: {balancer: {priority: {overflow: 100%}}}}");
    assert!(connections.is_some());
    assert_eq!(levels.map(|levels| levels.overprovisioning), Some(100));
    for (text, word) in [
        ("{priority: {overflow: 50%}}", "a ratio from 1 to 100"),
        (
            "{priority: {within: zone_aware}}",
            "cannot be used within a zone",
        ),
        (
            "{priority: {within: pick_first}}",
            "cannot be used within another",
        ),
        (
            "{zone_aware: {within: priority}}",
            "cannot be used within another",
        ),
    ] {
        let message = complaint(&around_service(&format!("balancer: {text}")));
        assert!(message.contains(word), "{message}");
    }
}

#[test]
fn what_a_connection_lacks_cannot_choose_for_it() {
    for (text, word) in [
        ("{per_connection: {balancer: peak_ewma}}", "no latency"),
        ("{per_connection: {balancer: maglev}}", "no key"),
        ("{per_connection: {balancer: consistent_hash}}", "no key"),
        (
            "{per_connection: {balancer: pick_first}}",
            "`pick_first` cannot be used within another balancer",
        ),
        (
            "{zone_aware: {within: per_connection}}",
            "`per_connection` cannot be used within another balancer",
        ),
        (
            "{per_connection: {balancer: {zone_aware: {within: peak_ewma}}}}",
            "no latency",
        ),
        ("{per_connection: {lifetime: 0s}}", "lifetime"),
        ("{per_connection: {connections: 0}}", "from 1 to 10000"),
    ] {
        let message = complaint(&around_service(&format!("balancer: {text}")));
        assert!(message.contains(word), "{message}");
    }
}
