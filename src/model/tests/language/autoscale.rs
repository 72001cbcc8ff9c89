//! The autoscaler of a service.

use super::{around_service, complaint, model, ms};
use clock::Duration;
use stormglass_model::{
    Autoscale, ScaleBehavior, ScaleChange, ScaleMetric, ScalePolicy, ScaleRules, ScaleSelect,
    ScaleTarget,
};

#[test]
fn an_autoscaler_has_the_defaults_of_kubernetes() {
    let autoscale = |text: &str| {
        let model = model(&around_service(&format!("instances: 2, autoscale: {text}")));
        assert_eq!(model.slots(0), 6);
        model.services[0].autoscale.clone().expect("it is there")
    };
    let metric = |metric, target| ScaleTarget {
        metric,
        target,
        when_missing: if metric == ScaleMetric::Utilization {
            1.0
        } else {
            target
        },
        counts_only_waiting: false,
    };
    let usual = Autoscale {
        zero_interval: None,
        starts_at_zero: false,
        idle: Duration::from_secs(300),
        nodes: None,
        min: 1,
        max: 6,
        metrics: vec![metric(ScaleMetric::Utilization, 0.7)],
        interval: Duration::from_secs(15),
        cooldown: Duration::from_secs(300),
        behavior: None,
        tolerance_up: 0.1,
        tolerance_down: 0.1,
    };
    assert_eq!(autoscale("{max: 6, utilization: 70%}"), usual);
    let all = Autoscale {
        min: 2,
        metrics: vec![metric(ScaleMetric::QueueLength, 2.5)],
        interval: ms(100),
        cooldown: ms(0),
        idle: ms(0),
        ..usual.clone()
    };
    let text = "{min: 2, max: 6, queue_length: 2.5, interval: 100ms, cooldown: 0s}";
    assert_eq!(autoscale(text), all);
    let both = Autoscale {
        metrics: vec![
            metric(ScaleMetric::Utilization, 0.7),
            metric(ScaleMetric::QueueLength, 3.0),
        ],
        tolerance_up: 0.05,
        tolerance_down: 0.2,
        ..usual
    };
    let text = "{max: 6, metrics: [{utilization: 70%}, {queue_length: 3}], tolerance: 20%, behavior: {up: {tolerance: 5%}}}";
    let behavior = None;
    assert_eq!(
        Autoscale {
            behavior,
            ..autoscale(text)
        },
        both
    );
}

/// As `kubectl describe` shows them for a `behavior: {}`.
#[test]
fn a_behavior_has_the_defaults_of_kubernetes() {
    let behavior = |text: &str| {
        let text = format!("autoscale: {{max: 6, utilization: 70%, behavior: {text}}}");
        let autoscale = model(&around_service(&text)).services[0].autoscale.clone();
        autoscale
            .and_then(|scale| scale.behavior)
            .expect("it is there")
    };
    let policy = |change, seconds| ScalePolicy {
        change,
        period: Duration::from_secs(seconds),
    };
    let doubled = policy(ScaleChange::Percent(100), 15);
    let usual = ScaleBehavior {
        up: ScaleRules {
            stabilization: ms(0),
            policies: vec![doubled, policy(ScaleChange::Instances(4), 15)],
            select: ScaleSelect::Max,
        },
        down: ScaleRules {
            stabilization: Duration::from_secs(300),
            policies: vec![doubled],
            select: ScaleSelect::Max,
        },
    };
    assert_eq!(behavior("{}"), usual);
    let own = ScaleBehavior {
        down: ScaleRules {
            stabilization: Duration::from_secs(60),
            policies: vec![policy(ScaleChange::Percent(10), 60)],
            select: ScaleSelect::Min,
        },
        ..usual
    };
    let text = "{down: {stabilization: 1m, policies: [{percent: 10, period: 1m}], select: min}}";
    assert_eq!(behavior(text), own);
}

#[test]
fn autoscaled_services_are_refused_where_the_number_must_be_fixed() {
    let refused = |keys: &str, sections: &str| {
        complaint(&format!(
            "services: {{s: {{instances: 2, {keys}, endpoints: {{e: []}}}}}}\n\
             workloads: {{w: {{target: s.e, batch: {{size: 1}}}}}}\n{sections}\n"
        ))
    };
    let scaled = "autoscale: {max: 6, utilization: 70%}";
    for (keys, sections, words) in [
        (
            "autoscale: {max: 1, utilization: 70%}",
            "",
            "`max` is below `instances`",
        ),
        (
            "autoscale: {min: 3, max: 6, utilization: 70%}",
            "",
            "`min` is above `instances`",
        ),
        (
            "autoscale: {min: 7, max: 6, utilization: 70%}",
            "",
            "`min` is above `max`",
        ),
        ("autoscale: {max: 6}", "", "is required"),
        (
            "autoscale: {max: 6, metrics: [{queue: orders}]}",
            "queues: {orders: {consumer: s.e}}",
            "`queue` needs `per_instance`",
        ),
        (
            "autoscale: {max: 6, metrics: [{queue: order, per_instance: 9}]}",
            "queues: {orders: {consumer: s.e}}",
            "there is no queue `order`",
        ),
        (
            "replication: {protocol: raft}, autoscale: {max: 6, utilization: 70%}",
            "",
            "its group",
        ),
        (
            scaled,
            "deployments: [{service: s, at: 1m, strategy: blue_green, change: {slow: 2}}]",
            "does not work for an autoscaled service",
        ),
        (
            scaled,
            "queues: {q: {consumer: s.e, broker: s}}",
            "a broker cannot be autoscaled",
        ),
        (
            "discovery: {lease: {registry: s}}, autoscale: {max: 6, utilization: 70%}",
            "",
            "a registry cannot be autoscaled",
        ),
    ] {
        let complaint = refused(keys, sections);
        assert!(complaint.contains(words), "{complaint}");
    }
}
