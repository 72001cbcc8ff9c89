//! HorizontalPodAutoscaler (autoscaling/v1, v2, and the betas between them).

use super::objects::Object;
use super::{DEFAULTS, Objects, Workload, keda, pods};
use crate::document::Node;
use crate::document::Notes;
use crate::files::Files;
use sorted::SortedMap;
use system::notation::{FlowMap, digits, guess, names, percent, units};
use system::{Autoscaler, Backlog, Origin, Sourced, System, Zero};

/// The CPU request of a pod whose request is unknown, in cores: a guess, and its range.
const REQUEST: [f64; 3] = [0.5, 0.1, 2.0];

/// What scales a workload.
pub(super) struct Scaler<'a> {
    pub(super) object: &'a Object,
    pub(super) min: u32,
    pub(super) max: u32,
    /// Its targets for the CPU, each with the container that it is for, if not for all.
    pub(super) targets: Vec<(Target, Option<&'a str>)>,
    pub(super) backlogs: Vec<Backlog>,
    pub(super) zero: Option<Zero>,
    pub(super) behavior: &'a Node,
    pub(super) paused: Paused,
}

/// What an autoscaler has been told not to do.
#[derive(Clone, Copy, Default)]
pub(super) struct Paused {
    pub(super) up: bool,
    pub(super) down: bool,
    /// It does not even keep the number of instances within its bounds.
    pub(super) bounds: bool,
    /// It has stopped all instances.
    pub(super) at_zero: bool,
}

#[derive(Clone, Copy)]
pub(super) enum Target {
    /// 80 % of the requested CPU.
    Default,
    /// Another share of it.
    Share(f64),
    Cores(f64),
}

impl Target {
    pub(super) fn share(percent: &Node) -> Option<Self> {
        Some(Self::Share(percent.number()? / 100.0))
    }

    pub(super) fn cores(quantity: &Node) -> Option<Self> {
        quantity.parsed(units::cores).map(Self::Cores)
    }
}

/// Gives workloads their autoscalers, and returns the autoscalers that are left.
pub(super) fn add_to<'a>(
    workloads: &mut [Workload<'a>],
    objects: &'a Objects,
    system: &mut System,
) -> Vec<Scaler<'a>> {
    let names = workloads.iter().map(|one| (one.namespace(), one.name()));
    let places: SortedMap<(&str, &str), usize> = names.zip(0..).collect();
    let mut unused = Vec::new();
    for object in objects.of(&["HorizontalPodAutoscaler", "ScaledObject"]) {
        let scaler = match &*object.kind {
            "ScaledObject" => Some(keda::scaler(object, system)),
            _ if objects.is_part_of(object, &["ScaledObject"]) => None,
            _ => Scaler::new(object, system),
        };
        let Some(scaler) = scaler else {
            object.node.dismiss_all();
            continue;
        };
        let place = places.get(&(&*object.namespace, scaler.workload()));
        match place.map(|place| &mut workloads[*place].scaler) {
            Some(Some(_)) => {
                let text = "scales a workload that has an autoscaler already: it is left out";
                system.doubt_if_set(&object.node, text);
            }
            Some(none) => *none = Some(scaler),
            None => unused.push(scaler),
        }
    }
    unused
}

impl<'a> Scaler<'a> {
    fn new(object: &'a Object, system: &mut System) -> Option<Self> {
        let spec = object.node.get("spec");
        let Some(max) = spec.get("maxReplicas").count() else {
            system.doubt_at(
                &object.node,
                "has no `maxReplicas`, so Kubernetes refuses it: it is left out",
            );
            return None;
        };
        let oldest = Target::share(spec.get("targetCPUUtilizationPercentage"));
        let mut targets = Vec::from_iter(oldest.map(|target| (target, None)));
        let metrics = spec.get("metrics").items();
        if targets.is_empty() && metrics.is_empty() {
            targets.push((Target::Default, None));
        }
        for metric in metrics {
            let resource = metric.get("resource").or(metric.get("containerResource"));
            let what = resource.get("name").or(metric.get("type")).str();
            // autoscaling/v2beta1 has the target beside the name.
            let share = (resource.at("target.averageUtilization"))
                .or(resource.get("targetAverageUtilization"));
            let cores = (resource.at("target.averageValue")).or(resource.get("targetAverageValue"));
            let target = || Target::share(share).or_else(|| Target::cores(cores));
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
            backlogs: Vec::new(),
            zero: None,
            behavior: spec.get("behavior"),
            paused: Paused::default(),
        })
    }

    /// The name of the workload that it scales.
    fn workload(&self) -> &'a str {
        self.object.node.at("spec.scaleTargetRef.name").str()
    }

    /// Kubernetes at once changes a number of instances to be within its bounds.
    pub(super) fn within(&self, count: Option<Sourced<u32>>) -> Sourced<u32> {
        let nearest = count
            .as_ref()
            .map_or(self.min, |count| count.value.clamp(self.min, self.max));
        // Unlike KEDA, an autoscaler of Kubernetes leaves a workload alone that was scaled to zero.
        let is_off = |count: &Sourced<u32>| count.value == 0 && self.object.kind != "ScaledObject";
        let kept =
            count.filter(|count| count.value == nearest || self.paused.bounds || is_off(count));
        kept.unwrap_or_else(|| self.object.node.declares(nearest))
    }

    /// Adds one whose workload is not in the manifests. If they have no workload at all, traces may show it.
    pub(super) fn add_alone(
        &self,
        has_no_workloads: bool,
        objects: &Objects,
        files: &Files,
        system: &mut System,
    ) {
        let named = self.workload();
        if !has_no_workloads {
            let text = format!("scales `{named}`, which does not exist: it does nothing");
            return system.doubt_if_set(&self.object.node, text);
        }
        let autoscaler = self.autoscaler(None, objects, system);
        let known = files.service(named).map(str::to_owned);
        let name = known.unwrap_or_else(|| names::service(named));
        if self.paused.at_zero {
            system.scale_to_zero(&name, self.object.node.origin());
        }
        let service = system.service(&name);
        service.autoscaler = autoscaler;
        service.instances = Some(self.within(service.instances.take())).filter(|it| it.value > 0);
    }

    /// The autoscaler of the model, if that has one of its targets.
    pub(super) fn autoscaler(
        &self,
        workload: Option<&Workload<'_>>,
        objects: &Objects,
        system: &mut System,
    ) -> Option<Sourced<Autoscaler>> {
        let node = &self.object.node;
        let targets = self.targets.iter();
        let targets = targets.filter_map(|target| self.cores(*target, workload, objects, system));
        // The lowest target needs the most instances.
        let cpu = targets.min_by(|a, b| a.value.total_cmp(&b.value));
        if cpu.is_none() && self.backlogs.is_empty() {
            return None;
        }
        let limit = workload.and_then(|workload| pods::limit(workload, objects));
        if (cpu.as_ref().zip(limit)).is_some_and(|(cpu, (limit, _))| cpu.value >= limit) {
            let text = "its target is at or above the CPU limit, so the service's own work never adds an instance";
            system.note_at(node, text);
        }
        crate::illegal::autoscaler(self.behavior, system);
        let behavior = FlowMap::default()
            .with_some("up", rules(self.behavior.get("scaleUp"), self.paused.up))
            .with_some(
                "down",
                rules(self.behavior.get("scaleDown"), self.paused.down),
            );
        let autoscaler = Autoscaler {
            min: self.min,
            max: self.max,
            cpu: cpu.as_ref().map(written),
            backlogs: self.backlogs.clone(),
            zero: self.zero,
            behavior: behavior.non_empty().map(|keys| keys.to_string()),
        };
        Some(Sourced::new(
            autoscaler,
            cpu.map_or(node.origin(), |cpu| cpu.origin),
        ))
    }

    /// A target in cores for each instance; `None`, and a note, if it scales nothing in the model.
    fn cores(
        &self,
        (target, container): (Target, Option<&str>),
        workload: Option<&Workload<'_>>,
        objects: &Objects,
        system: &mut System,
    ) -> Option<Sourced<f64>> {
        let (node, place) = (&self.object.node, self.object.node.location());
        let main = workload.map(|workload| pods::main_container(workload).get("name").str());
        if (container.zip(main)).is_some_and(|(named, main)| named != main) {
            let text = "scales by the CPU of a sidecar, which a model does not have";
            system.doubt_at(node, text);
            return None;
        }
        let share = match target {
            Target::Cores(cores) => return Some(node.declares(cores)),
            Target::Share(share) => share,
            Target::Default => 0.8,
        };
        let percent = digits(share * 100.0);
        if let Some(request) =
            workload.and_then(|workload| pods::requested(workload, container, objects))
        {
            let of = format!("{percent}% of a request of {} cores", digits(request));
            let origin = match target {
                Target::Default => Origin::Default(format!("{DEFAULTS}; {of}")),
                _ => Origin::Declared(format!("{place}; {of}")),
            };
            return Some(Sourced::new(share * request, origin));
        }
        if workload.is_some() && self.object.kind != "ScaledObject" {
            let text = "needs a CPU request in each container, and one has none: Kubernetes does not scale by the CPU, \
                        unless a LimitRange adds it";
            system.doubt_at(node, text);
            return None;
        }
        if workload.is_some() {
            let text = "KEDA refuses a CPU trigger for a container without a CPU request, so a LimitRange is assumed to \
                        add one: import it, too";
            system.note_at(node, text);
        }
        let why = format!("{place} scales at {percent}% of a CPU request that no file gives");
        Some(Sourced::new(share * REQUEST[0], Origin::Assumed(why)))
    }
}

/// A target in whole thousandths of a core, with its range if the request is a guess.
fn written(cores: &Sourced<f64>) -> String {
    let [likely, low, high] = REQUEST.map(|request| {
        let cores = cores.value * request / REQUEST[0];
        digits((cores * 1e3).round().max(1.0) / 1e3)
    });
    match cores.origin {
        Origin::Assumed(_) => guess::between(likely, low, high, "the CPU request of its pods"),
        _ => likely,
    }
}

/// Notes a target that a model does not have.
pub(super) fn note_other(metric: &Node, what: &str, system: &mut System) {
    let text = format!("scales by {what}, which a model does not have: this target is left out");
    system.doubt_if_set(metric, text);
}

/// The rules of `behavior` for one direction.
fn rules(rules: &Node, is_paused: bool) -> Option<FlowMap> {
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
        _ if is_paused => Some("disabled"),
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
