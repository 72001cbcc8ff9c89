//! KEDA 2.20's ScaledObject, which makes a HorizontalPodAutoscaler. Defaults are those in its `pkg/scalers`.

use super::autoscale::{Paused, Scaler, Target, note_other};
use super::objects::Object;
use crate::document::Node;
use crate::document::Notes;
use system::{Backlog, System, Zero};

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
        paused: Paused::default(),
    };
    let annotations = node.at("metadata.annotations");
    let annotation = |name: &str| annotations.get(&format!("autoscaling.keda.sh/{name}"));
    // Any value that is not false turns an annotation on.
    let is_on = |name: &str| annotation(name).exists() && !is_false(annotation(name));
    let fixed = annotation("paused-replicas");
    if fixed.integer() == Some(0) {
        (scaler.min, scaler.max, scaler.paused.at_zero) = (0, 0, true);
        node.dismiss_all();
        return scaler;
    }
    if fixed.exists() || is_on("paused") {
        match fixed.count() {
            Some(count) => (scaler.min, scaler.max) = (count, count),
            None => scaler.paused.bounds = true,
        }
        system.note_if_set(node, "is paused: the model does not scale");
        return scaler;
    }
    (scaler.paused.up, scaler.paused.down) = (is_on("paused-scale-out"), is_on("paused-scale-in"));
    for trigger in triggers {
        if let Some(target) = cpu(trigger) {
            scaler
                .targets
                .push((target, trigger.at("metadata.containerName").text()));
        } else if let Some(backlog) = backlog(trigger, system) {
            scaler.backlogs.push(backlog);
        } else {
            note_other(trigger, trigger.get("type").str(), system);
        }
    }
    // KEDA needs another trigger than these to wake a workload.
    let wakes = |trigger: &Node| !matches!(trigger.get("type").str(), "cpu" | "memory");
    let idle = spec.get("idleReplicaCount");
    if idle.integer() > Some(0) {
        system.note_at(
            idle,
            "is above 0, which a model does not have: it keeps its minimum",
        );
    }
    let may_idle = declared_min == 0 || idle.integer() == Some(0);
    let stays_up = is_on("force-activation") || scaler.paused.down;
    if !may_idle || stays_up || !triggers.iter().any(wakes) {
        return scaler;
    }
    if scaler.paused.up {
        let text =
            "may scale to zero, and is paused from starting again: the model keeps its minimum";
        system.note_at(node, text);
    } else if min > 1 || triggers.iter().filter(|it| wakes(it)).count() > scaler.backlogs.len() {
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

/// As Go reads a boolean.
fn is_false(value: &Node) -> bool {
    matches!(value.str(), "0" | "f" | "F" | "false" | "False" | "FALSE")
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
fn backlog(trigger: &Node, system: &mut System) -> Option<Backlog> {
    let settings = trigger.get("metadata");
    let kind = trigger.get("type").str();
    let (queue, target, default) = match (kind, settings.get("mode").str()) {
        ("kafka" | "apache-kafka", _) => ("topic", "lagThreshold", Some(10.0)),
        ("nats-jetstream", _) => ("stream", "lagThreshold", Some(10.0)),
        ("rabbitmq", "QueueLength") => ("queueName", "value", None),
        ("rabbitmq", "") if !settings.get("value").exists() => {
            ("queueName", "queueLength", Some(20.0))
        }
        ("aws-sqs-queue", _) => ("queueURL", "queueLength", Some(5.0)),
        ("azure-queue", _) => ("queueName", "queueLength", Some(5.0)),
        ("azure-servicebus", _) if settings.get("topicName").exists() => {
            ("topicName", "messageCount", Some(5.0))
        }
        ("azure-servicebus", _) => ("queueName", "messageCount", Some(5.0)),
        ("redis", _) => ("listName", "listLength", Some(5.0)),
        _ => return None,
    };
    let per_instance = settings
        .get(target)
        .number()
        .or(default)
        .filter(|count| *count > 0.0)?;
    if trigger.get("metricType").str() == "Value" {
        return None;
    }
    if kind.ends_with("kafka") {
        let text = "counts uncommitted messages, and asks for at most one instance per partition: for both, give the \
                    queue `preset: kafka` and its `partitions`";
        system.note_at(trigger, text);
    }
    let only_waiting = counts_only_waiting(kind, settings).unwrap_or_else(|| {
        let text = "has no `protocol`: if its host is `amqp://`, add `only_waiting: true` to the model's metric";
        system.note_at(trigger, text);
        false
    });
    Some(Backlog {
        only_waiting,
        queue: settings.get(queue).str().to_owned(),
        per_instance,
        place: trigger.location(),
    })
}

/// Whether a trigger leaves out the messages that are at consumers; `None` if the file does not show it.
fn counts_only_waiting(kind: &str, settings: &Node) -> Option<bool> {
    Some(match kind {
        "aws-sqs-queue" => is_false(settings.get("scaleOnInFlight")),
        "azure-queue" => settings.get("queueLengthStrategy").str() == "visibleonly",
        // A consumer takes its message off the list.
        "redis" => true,
        "rabbitmq" if settings.get("excludeUnacknowledged").is_true() => true,
        "rabbitmq" => {
            let stated = settings.get("protocol").text().filter(|it| *it != "auto");
            stated.or(settings.get("host").text())?.starts_with("amqp")
        }
        _ => false,
    })
}
