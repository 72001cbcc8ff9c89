//! HorizontalPodAutoscaler (autoscaling/v1, v2, and the betas between them), and KEDA 2's ScaledObject, which makes one.

use super::super::notation::{FlowMap, percent};
use super::super::tree::Node;
use super::super::units;
use super::objects::{Object, Objects};
use super::{DEFAULTS, Workload, pods};
use crate::autoscaler::Autoscaler;
use crate::distribution::digits;
use crate::system::{Origin, Sourced, System};

/// What scales a workload.
pub(super) struct Scaler<'a> {
    pub(super) object: &'a Object,
    pub(super) min: u32,
    pub(super) max: u32,
    /// Its targets for the CPU, each with the container that it is for, if not for all.
    targets: Vec<(Target, Option<&'a str>)>,
    behavior: &'a Node,
}

#[derive(Clone, Copy)]
enum Target {
    /// A share of the requested CPU, and whether that is the default.
    Share(f64, bool),
    Cores(f64),
}

/// All autoscalers but those that KEDA has made for the others.
pub(super) fn scalers<'a>(objects: &'a Objects, system: &mut System) -> Vec<Scaler<'a>> {
    let all = objects.of(&["HorizontalPodAutoscaler", "ScaledObject"]);
    let own = all.filter(|object| !objects.is_part_of(object, &["ScaledObject"]));
    own.filter_map(|object| match &*object.kind {
        "ScaledObject" => Some(Scaler::of_keda(object, system)),
        _ => Scaler::of_kubernetes(object, system),
    })
    .collect()
}

impl<'a> Scaler<'a> {
    fn of_kubernetes(object: &'a Object, system: &mut System) -> Option<Self> {
        let spec = object.node.get("spec");
        let Some(max) = spec.get("maxReplicas").count() else {
            system.note_at(
                &object.node,
                "has no `maxReplicas`, so Kubernetes refuses it: it is left out",
            );
            return None;
        };
        let share = |node: &Node| Some(Target::Share(node.number()? / 100.0, false));
        let mut targets =
            Vec::from_iter(share(spec.get("targetCPUUtilizationPercentage")).map(|it| (it, None)));
        let metrics = spec.get("metrics").items();
        if targets.is_empty() && metrics.is_empty() {
            targets.push((Target::Share(0.8, true), None));
        }
        for metric in metrics {
            let resource = metric.get("resource").or(metric.get("containerResource"));
            let what = resource.get("name").or(metric.get("type")).str();
            // autoscaling/v2beta1 has the target beside the name.
            let utilization = resource.at("target.averageUtilization");
            let value = resource.at("target.averageValue");
            let cores = || {
                value
                    .or(resource.get("targetAverageValue"))
                    .parsed(units::cores)
            };
            let target = || {
                share(utilization.or(resource.get("targetAverageUtilization")))
                    .or_else(|| cores().map(Target::Cores))
            };
            match (what == "cpu").then(target).flatten() {
                Some(target) => targets.push((target, resource.get("container").text())),
                None => note_other(metric, what, system),
            }
        }
        let min = spec.get("minReplicas").count().unwrap_or(1);
        Some(Self {
            object,
            min,
            max: max.max(min),
            targets,
            behavior: spec.get("behavior"),
        })
    }

    fn of_keda(object: &'a Object, system: &mut System) -> Self {
        let spec = object.node.get("spec");
        let mut targets = Vec::new();
        for trigger in spec.get("triggers").items() {
            let (what, value) = (trigger.get("type").str(), trigger.at("metadata.value"));
            let target = match (
                what,
                trigger
                    .get("metricType")
                    .or(trigger.at("metadata.type"))
                    .str(),
            ) {
                ("cpu", "Utilization") => value.number().map(|it| Target::Share(it / 100.0, false)),
                ("cpu", _) => value.parsed(units::cores).map(Target::Cores),
                _ => None,
            };
            match target {
                Some(target) => targets.push((target, trigger.at("metadata.containerName").text())),
                None => note_other(trigger, what, system),
            }
        }
        let least = spec.get("minReplicaCount").integer().unwrap_or(0);
        // KEDA needs another trigger than these to wake a workload.
        let wakes = |trigger: &Node| !matches!(trigger.get("type").str(), "cpu" | "memory");
        let is_idle = least == 0 || spec.get("idleReplicaCount").integer() == Some(0);
        if is_idle && spec.get("triggers").items().iter().any(wakes) {
            system.note_at(
                &object.node,
                "may scale to zero; a model keeps one instance at least",
            );
        }
        let mut min = least.max(1);
        let mut max = spec.get("maxReplicaCount").count().unwrap_or(100).max(min);
        let annotations = object.node.at("metadata.annotations");
        let fixed = annotations
            .get("autoscaling.keda.sh/paused-replicas")
            .count();
        if fixed.is_some() || annotations.get("autoscaling.keda.sh/paused").is_true() {
            system.note_at(&object.node, "is paused: the model does not scale");
            (min, max) = fixed.map_or((min, max), |count| (count, count));
            targets.clear();
        }
        Self {
            object,
            min,
            max,
            targets,
            behavior: spec.at("advanced.horizontalPodAutoscalerConfig.behavior"),
        }
    }

    /// The name of the workload that it scales.
    pub(super) fn target(&self) -> &'a str {
        self.object.node.at("spec.scaleTargetRef.name").str()
    }

    /// The autoscaler of the model, if this one follows the CPU. Of several targets, the lowest needs the most instances.
    pub(super) fn autoscaler(
        &self,
        workload: Option<&Workload<'_>>,
        objects: &Objects,
        system: &mut System,
    ) -> Option<Sourced<Autoscaler>> {
        let (node, place) = (&self.object.node, self.object.node.location());
        let mut found = Vec::new();
        for (target, container) in &self.targets {
            let main = workload.map(|workload| pods::main_container(workload).get("name").str());
            if container
                .zip(main)
                .is_some_and(|(named, main)| named != main)
            {
                system.note_at(
                    node,
                    "scales by the CPU of a sidecar, which a model does not have",
                );
                continue;
            }
            let request = workload.map(|workload| pods::requested(workload, *container, objects));
            found.push(match (*target, request) {
                (Target::Cores(cores), _) => Sourced::new(cores, node.origin()),
                (Target::Share(share, _), None) => {
                    let why = format!("{place} scales a workload that is not imported; a request of one core");
                    Sourced::new(share, Origin::Assumed(why))
                }
                (Target::Share(..), Some(None)) => {
                    let text = "needs a CPU request in each container, and one has none: Kubernetes does not scale by \
                                the CPU, unless a LimitRange adds it";
                    system.note_at(node, text);
                    continue;
                }
                (Target::Share(share, is_default), Some(Some(request))) => {
                    let of = format!("{}% of a request of {} cores", digits(share * 100.0), digits(request));
                    let origin = if is_default {
                        Origin::Default(format!("{DEFAULTS}; {of}"))
                    } else {
                        Origin::Declared(format!("{place}; {of}"))
                    };
                    Sourced::new(share * request, origin)
                }
            });
        }
        let cpu = found
            .into_iter()
            .min_by(|a, b| a.value.total_cmp(&b.value))?;
        let limit = workload.and_then(|workload| pods::limit(workload, objects));
        if limit.is_some_and(|(limit, _)| cpu.value >= limit) {
            let text = "its target is at or above the CPU limit, so the service's own work never adds an instance";
            system.note_at(node, text);
        }
        let behavior = FlowMap::default()
            .with_some("up", rules(self.behavior.get("scaleUp")))
            .with_some("down", rules(self.behavior.get("scaleDown")));
        let autoscaler = Autoscaler {
            min: self.min,
            max: self.max,
            cpu: cpu.value,
            behavior: behavior.non_empty().map(|keys| keys.to_string()),
        };
        Some(Sourced::new(autoscaler, cpu.origin))
    }
}

fn note_other(metric: &Node, what: &str, system: &mut System) {
    let text = format!("scales by {what}, which a model does not have: this target is left out");
    system.note_at(metric, text);
    metric.dismiss_all();
}

/// The rules of `behavior` for one direction.
fn rules(rules: &Node) -> Option<FlowMap> {
    let policy = |policy: &Node| {
        let unit = match policy.get("type").text() {
            Some("Percent") => "percent",
            _ => "instances",
        };
        let value = policy.get("value").integer().unwrap_or(1).max(1);
        let period = policy.get("periodSeconds").integer().unwrap_or(15).max(1);
        format!("{{{unit}: {value}, period: {period}s}}")
    };
    let policies: Vec<String> = rules.get("policies").items().iter().map(policy).collect();
    let policies = (!policies.is_empty()).then(|| format!("[{}]", policies.join(", ")));
    let window = rules.get("stabilizationWindowSeconds").integer();
    let select = match rules.get("selectPolicy").text() {
        Some("Min") => Some("min"),
        Some("Disabled") => Some("disabled"),
        _ => None,
    };
    FlowMap::default()
        .with_some("stabilization", window.map(|window| format!("{window}s")))
        .with_some("policies", policies)
        .with_some("select", select)
        .with_some(
            "tolerance",
            rules.get("tolerance").parsed(units::cores).map(percent),
        )
        .non_empty()
}
