//! KEDA 2's ScaledObject, which makes a HorizontalPodAutoscaler. Defaults are those in its `pkg/scalers`.

use super::autoscale::{Scaler, Target, note_other};
use super::objects::Object;
use crate::config::document::Node;
use crate::system::{Backlog, System, Zero};

pub(super) fn scaler<'a>(object: &'a Object, system: &mut System) -> Scaler<'a> {
    let (node, spec) = (&object.node, object.node.get("spec"));
    let triggers = spec.get("triggers").items();
    let declared_min = spec.get("minReplicaCount").integer().unwrap_or(0);
    let min = declared_min.max(1);
    let mut scaler = Scaler {
        object,
        min,
        max: spec.get("maxReplicaCount").count().unwrap_or(100).max(min),
        targets: Vec::new(),
        backlogs: Vec::new(),
        zero: None,
        behavior: spec.at("advanced.horizontalPodAutoscalerConfig.behavior"),
    };
    let annotations = node.at("metadata.annotations");
    let fixed = annotations
        .get("autoscaling.keda.sh/paused-replicas")
        .count();
    if fixed.is_some() || annotations.get("autoscaling.keda.sh/paused").is_true() {
        system.note_if_set(node, "is paused: the model does not scale");
        (scaler.min, scaler.max) = fixed.map_or((scaler.min, scaler.max), |count| (count, count));
        return scaler;
    }
    for trigger in triggers {
        if let Some(target) = cpu(trigger) {
            scaler
                .targets
                .push((target, trigger.at("metadata.containerName").text()));
        } else if let Some(backlog) = backlog(trigger) {
            scaler.backlogs.push(backlog);
        } else {
            note_other(trigger, trigger.get("type").str(), system);
        }
    }
    // KEDA needs another trigger than these to wake a workload.
    let wakes = |trigger: &Node| !matches!(trigger.get("type").str(), "cpu" | "memory");
    let may_idle = declared_min == 0 || spec.get("idleReplicaCount").integer() == Some(0);
    if !may_idle || !triggers.iter().any(wakes) {
        return scaler;
    }
    if min > 1 || triggers.iter().filter(|it| wakes(it)).count() > scaler.backlogs.len() {
        let text = "may scale to zero, which a model only does by queues and from one instance: it keeps its minimum";
        system.note_at(node, text);
    } else {
        scaler.zero = Some(Zero {
            interval_s: spec.get("pollingInterval").count().unwrap_or(30),
            idle_s: spec.get("cooldownPeriod").integer().unwrap_or(300),
        });
    }
    scaler
}

fn cpu(trigger: &Node) -> Option<Target> {
    let (metric, value) = (
        trigger.get("metricType").or(trigger.at("metadata.type")),
        trigger.at("metadata.value"),
    );
    match (trigger.get("type").str(), metric.str()) {
        ("cpu", "Utilization") => Target::share(value),
        ("cpu", _) => Target::cores(value),
        _ => None,
    }
}

/// The target of a trigger that counts the messages in a queue, for each instance.
fn backlog(trigger: &Node) -> Option<Backlog> {
    let settings = trigger.get("metadata");
    let (queue, target, default) = match (trigger.get("type").str(), settings.get("mode").str()) {
        ("kafka" | "apache-kafka", _) => ("topic", "lagThreshold", Some(10.0)),
        ("nats-jetstream", _) => ("stream", "lagThreshold", Some(10.0)),
        ("rabbitmq", "QueueLength") => ("queueName", "value", None),
        ("rabbitmq", "") => ("queueName", "queueLength", None),
        ("aws-sqs-queue", _) => ("queueURL", "queueLength", Some(5.0)),
        ("azure-queue", _) => ("queueName", "queueLength", Some(5.0)),
        ("azure-servicebus", _) => ("queueName", "messageCount", Some(5.0)),
        ("redis", _) => ("listName", "listLength", Some(5.0)),
        _ => return None,
    };
    let per_instance = settings
        .get(target)
        .number()
        .or(default)
        .filter(|count| *count > 0.0)?;
    (trigger.get("metricType").str() != "Value").then(|| Backlog {
        queue: settings.get(queue).str().to_owned(),
        per_instance,
        place: trigger.location(),
    })
}
