//! Kubernetes' manifests: which services run, how many instances each has, and which others they call. Fields as
//! in the API reference of Kubernetes 1.34 (apps/v1, v1, autoscaling/v1 and v2, policy/v1).

mod autoscale;
mod calls;
mod notes;
mod pods;

use super::files::{Files, Version};
use super::proxies::Container;
use super::roles::{is_load_generator, is_monitoring, role};
use super::tree::Node;
use super::units;
use crate::sorted_map::SortedMap;
use crate::system::{Origin, Sourced, System};
use pods::{containers, cpu, image, main_container, pod, probe, shutdown, startup};

/// The smallest CPU limit that the kubelet sets: 1 ms of each 100 ms (`MilliCPUToQuota`).
const LEAST_CORES: f64 = 0.01;

/// A Deployment or another kind that keeps pods running.
struct Workload {
    name: String,
    labels: Vec<(String, String)>,
    node: Node,
}

/// A Service.
struct Selector {
    name: String,
    labels: Vec<(String, String)>,
    /// Whether it is reachable from outside.
    open: bool,
}

/// The content of manifests, kept until all of them are read, as they refer to each other across files.
#[derive(Default)]
pub(crate) struct Manifests {
    workloads: Vec<Workload>,
    services: Vec<Selector>,
    /// The values of ConfigMaps and Secrets, by kind with name, and key.
    values: SortedMap<(String, String), String>,
    /// ConfigMaps and keys whose values are read as files of their own.
    apart: SortedMap<(String, String), ()>,
    autoscalers: Vec<Node>,
    budgets: Vec<Node>,
    /// Names of services behind an Ingress or a route.
    open: Vec<String>,
    /// Services that are names of hosts outside of the cluster (`ExternalName`).
    external: Vec<Node>,
    /// Objects that occur twice.
    repeated: Vec<Node>,
    /// The number of objects of each other kind.
    others: SortedMap<String, usize>,
}

impl Manifests {
    /// Notes that a value of a ConfigMap is read as a file of its own.
    pub(super) fn read_apart(&mut self, name: &str, key: &str) {
        self.apart
            .entry((format!("ConfigMap {name}"), key.to_owned()));
    }

    /// Adds one object.
    pub(crate) fn add(&mut self, object: &Node) {
        let kind = object.get("kind").str();
        let name = object.at("metadata.name").str();
        match kind {
            "Deployment"
            | "StatefulSet"
            | "DaemonSet"
            | "ReplicaSet"
            | "ReplicationController"
            | "Rollout"
            | "DeploymentConfig"
            | "Pod" => self.add_pods(name, object),
            "Service" if object.at("spec.type").text() == Some("ExternalName") => {
                self.external.push(object.clone());
            }
            "Service" => self.services.push(Selector {
                name: name.to_owned(),
                labels: labels(object.at("spec.selector")),
                open: matches!(
                    object.at("spec.type").text(),
                    Some("LoadBalancer" | "NodePort")
                ),
            }),
            "ConfigMap" | "Secret" => {
                let source = format!("{kind} {name}");
                for (key, value) in object.get("data").entries() {
                    let text = value.str();
                    let value = match kind {
                        "Secret" => units::decoded(text).unwrap_or_default(),
                        _ => text.to_owned(),
                    };
                    self.values.insert((source.clone(), key.clone()), value);
                }
                for (key, value) in object.get("stringData").entries() {
                    let value = value.str().to_owned();
                    self.values.insert((source.clone(), key.clone()), value);
                }
            }
            "HorizontalPodAutoscaler" => self.autoscalers.push(object.clone()),
            "PodDisruptionBudget" => self.budgets.push(object.clone()),
            "Ingress" | "HTTPRoute" | "GRPCRoute" => {
                calls::backends(object.get("spec"), &mut self.open);
            }
            _ => *self.others.entry(kind.to_owned()) += 1,
        }
    }

    fn add_pods(&mut self, name: &str, object: &Node) {
        // A ReplicaSet of a Deployment is a part of it.
        if object.at("metadata.ownerReferences").exists() {
            return;
        }
        let workload = Workload {
            name: name.to_owned(),
            labels: labels(pod(object).at("metadata.labels")),
            node: object.clone(),
        };
        let same = |known: &&mut Workload| {
            let same = |path: &str| known.node.at(path).text() == object.at(path).text();
            same("metadata.name") && same("metadata.namespace")
        };
        match self.workloads.iter_mut().find(same) {
            Some(known) => {
                self.repeated.push(object.clone());
                *known = workload;
            }
            None => self.workloads.push(workload),
        }
    }

    /// Adds all services with what is known about them.
    pub(crate) fn finish(mut self, files: &mut Files, system: &mut System) {
        let all = std::mem::take(&mut self.workloads);
        let (mut left_out, mut names) = (Vec::new(), Vec::new());
        for workload in all {
            if is_monitoring(&workload.name, image(&workload)) || is_load_generator(&workload.name)
            {
                names.push(workload.name.clone());
                left_out.push(workload);
            } else {
                self.workloads.push(workload);
            }
        }
        let text = "monitoring or load generation: left out";
        system.note_list(&names, text);
        for object in &self.external {
            let name = object.at("metadata.name").str();
            let service = crate::names::service(name);
            files.hosts.insert(name.to_owned(), service.clone());
            system
                .service(&service)
                .set("external", "true", object.origin());
        }
        for workload in &self.workloads {
            let (service, names) = self.service_of(workload);
            for name in names {
                files.hosts.insert(name, service.clone());
            }
            self.add_container(workload, &service, files);
            let main = main_container(workload);
            let program = super::servers::Program::new(&service, main.get("image").str())
                .with_command(main.get("command"), main.get("args"))
                .with_variables(self.variables(main));
            files.programs.push(program);
            self.add_workload(workload, &service, files, system);
        }
        for workload in &self.workloads {
            self.add_links(workload, files, system);
        }
        for workload in &left_out {
            self.add_users(workload, files, system);
            self.names(workload, system);
        }
        for autoscaler in &self.autoscalers {
            self.add_autoscaler(autoscaler, system);
        }
        self.notes(system);
    }

    /// Records in what a service runs, and which ConfigMaps it reads as files.
    fn add_container(&self, workload: &Workload, service: &str, files: &mut Files) {
        let pod = pod(&workload.node).get("spec");
        for container in containers(workload) {
            for variable in container.get("env").items() {
                let [name, value] = ["name", "value"].map(|key| variable.get(key).str());
                files.add_profiles(name, value);
            }
            let ports = container.get("ports").items().iter();
            let ports = ports.filter_map(|port| port.get("containerPort").text());
            files.containers.push(Container {
                service: service.to_owned(),
                image: container.get("image").str().to_owned(),
                ports: ports.map(str::to_owned).collect(),
            });
        }
        for volume in pod.get("volumes").items() {
            let projected = volume.at("projected.sources").items().iter();
            let names = projected.map(|source| source.at("configMap.name"));
            for name in names
                .chain([volume.at("configMap.name")])
                .filter_map(Node::text)
            {
                for file in files.inside(name) {
                    files.readers.insert(file, service.to_owned());
                }
            }
        }
    }

    /// Records the other names of a workload.
    fn names(&self, workload: &Workload, system: &mut System) {
        let (service, names) = self.service_of(workload);
        let mut others = Vec::new();
        for name in names {
            if name != service && !others.contains(&name) {
                others.push(name);
            }
        }
        let text = format!("the same service, called {service} in the model");
        system.note_list(&others, text);
    }

    /// The name of a workload in the model, and the host names by which others reach it. Several versions
    /// behind one Service are one service; otherwise the shorter name is used (`details`, not `details-v1`).
    fn service_of(&self, workload: &Workload) -> (String, Vec<String>) {
        let mut names = Vec::new();
        let mut shared = None;
        for selector in &self.services {
            if !selector.selects(&workload.labels) {
                continue;
            }
            let selected = |other: &&Workload| selector.selects(&other.labels);
            if shared.is_none() && self.workloads.iter().filter(selected).count() > 1 {
                shared = Some(selector.name.clone());
            }
            names.push(selector.name.clone());
        }
        names.push(workload.name.clone());
        let shortest = names.iter().min_by_key(|name| name.len());
        let service = shared.or_else(|| shortest.cloned()).unwrap_or_default();
        (crate::names::service(&service), names)
    }

    fn add_workload(
        &self,
        workload: &Workload,
        name: &str,
        files: &mut Files,
        system: &mut System,
    ) {
        let mut instances = self.instances(workload);
        if instances.value == 0 {
            system.note_at(
                &workload.node,
                "has no replicas: the model uses one instance",
            );
            instances.value = 1;
        }
        let is_open = |selector: &Selector| {
            let open = selector.open || self.open.contains(&selector.name);
            open && selector.selects(&workload.labels)
        };
        let open = self.services.iter().any(is_open);
        let count = instances.value;
        let service = system.service(name);
        service.entry |= open;
        match &mut service.instances {
            // These are versions of one service, or it was seen in traces.
            Some(known) if matches!(known.origin, Origin::Declared(..)) => {
                known.value += instances.value;
            }
            known => *known = Some(instances),
        }
        let mut least = None;
        if let Some((cores, node)) = cpu(workload, "limits") {
            least = (cores < LEAST_CORES).then_some(node);
            let cores = cores.max(LEAST_CORES);
            service
                .cores
                .get_or_insert(Sourced::new(cores, node.origin()));
        }
        if let Some((cores, node)) = cpu(workload, "requests") {
            service
                .requested
                .get_or_insert(Sourced::new(cores, node.origin()));
        }
        if let Some((probe, node)) = probe(main_container(workload), "readinessProbe") {
            let text = format!("{{kubernetes: {{readiness: {probe}}}}}");
            service.set("discovery", text, node.origin());
        }
        if let Some((probe, node)) = probe(main_container(workload), "livenessProbe") {
            service.set("liveness", probe, node.origin());
        }
        if let Some((text, node)) = shutdown(workload) {
            service.set("shutdown", text, node.origin());
        }
        if let Some((seconds, node)) = startup(workload) {
            service.set("startup", format!("{seconds}s"), node.origin());
            let text =
                "`initialDelaySeconds` is the minimum time to readiness: a start may take longer";
            system.note_at(node, text);
        }
        if let Some(node) = least {
            let text =
                "the kubelet allows at least 1 ms in 100 ms: smaller CPU limits count as 10m";
            system.note_at(node, text);
        }
        if let Some(role) = image(workload).and_then(role) {
            system.note(name, role);
        }
        if files.versions.iter().any(|version| version.service == name) {
            let text =
                "has several versions, whose differences are unknown: the model treats them alike";
            system.note(name, text);
        }
        files.versions.push(Version {
            service: name.to_owned(),
            labels: workload.labels.clone(),
            instances: count,
        });
    }

    fn instances(&self, workload: &Workload) -> Sourced<u32> {
        let replicas = workload.node.at("spec.replicas");
        if let Some(count) = replicas.integer() {
            return Sourced::new(count, replicas.origin());
        }
        for scaler in &self.autoscalers {
            let least = scaler.at("spec.minReplicas");
            if autoscale::target(scaler) == Some(&*workload.name)
                && let Some(count) = least.integer()
            {
                let place = least.location();
                let text = format!("{place}, as `replicas` is not set");
                return Sourced::new(count, Origin::Declared(text));
            }
        }
        let why = "Kubernetes runs one where `replicas` is not set";
        Sourced::new(1, Origin::assumed(why))
    }
}

impl Selector {
    fn selects(&self, labels: &[(String, String)]) -> bool {
        !self.labels.is_empty() && self.labels.iter().all(|label| labels.contains(label))
    }
}

pub(super) fn labels(node: &Node) -> Vec<(String, String)> {
    let mut labels = Vec::new();
    for (key, value) in node.entries() {
        labels.push((key.clone(), value.str().to_owned()));
    }
    labels
}
