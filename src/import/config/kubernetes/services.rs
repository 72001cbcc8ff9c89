//! Makes services of workloads: their instances, their autoscaler, and what their pods are like.

use super::autoscale::Scaler;
use super::pods::{self, containers, image, main_container};
use super::{DEFAULTS, Objects, Workload, variables};
use crate::document::Node;
use crate::document::Notes;
use crate::files::sockets::Mounts;
use crate::files::{Container, Files, Network, Program, Version};
use sorted::SortedMap;
use system::checks::CheckKind;
use system::notation::Words;
use system::roles::add_role;
use system::{Origin, Service, Sourced, System};

/// The smallest CPU limit that the kubelet sets: 1 ms of each 100 ms (`MilliCPUToQuota`).
const MIN_CORES: f64 = 0.01;
/// The kinds of volume that end with their pod.
const TRANSIENT_VOLUMES: Words = Words("configMap secret projected downwardAPI emptyDir ephemeral");

/// Adds the services of these workloads, in the order of the files.
pub(super) fn add(
    workloads: &[Workload<'_>],
    objects: &Objects,
    files: &mut Files,
    system: &mut System,
) {
    let mut services: Vec<Vec<&Workload<'_>>> = Vec::new();
    let mut places = SortedMap::new();
    for workload in workloads {
        let place = *places.entry(&workload.service).or_insert(services.len());
        match services.get_mut(place) {
            Some(versions) => versions.push(workload),
            None => services.push(vec![workload]),
        }
    }
    for versions in services {
        add_service(&versions, objects, files, system);
    }
}

/// Adds the service that these workloads are versions of.
fn add_service(
    versions: &[&Workload<'_>],
    objects: &Objects,
    files: &mut Files,
    system: &mut System,
) {
    let counted = versions
        .iter()
        .map(|workload| (*workload, workload.instances(objects, system)));
    let mut running: Vec<_> = counted.filter(|(_, count)| count.value > 0).collect();
    let is_at_zero = running.is_empty();
    if is_at_zero {
        let first = versions[0];
        let object = first.scaler.as_ref().map_or(first.object, |it| it.object);
        let origin = system.scale_to_zero(&first.service, object.node.origin());
        running.push((first, Sourced::new(1, origin)));
    }
    let (first, name) = (running[0].0, &versions[0].service);
    let namespace = Some(first.namespace().to_owned()).filter(|name| !name.is_empty());
    files.described.insert(name.clone(), namespace);
    let sum = |count: &dyn Fn(&Scaler<'_>) -> u32| {
        let counts = running
            .iter()
            .map(|(one, own)| one.scaler.as_ref().map_or(own.value, count));
        counts.fold(0, u32::saturating_add)
    };
    let mut scaled = running
        .iter()
        .filter_map(|(one, _)| Some((*one, one.scaler.as_ref()?)));
    let mut autoscaler =
        scaled.find_map(|(one, scaler)| scaler.autoscaler(Some(one), objects, system));
    if let Some(Sourced { value, .. }) = &mut autoscaler {
        (value.min, value.max) = (sum(&|scaler| scaler.min), sum(&|scaler| scaler.max));
    }
    let counts = running.iter().map(|(_, count)| count.value);
    let instances = Sourced::new(
        counts.fold(0, u32::saturating_add),
        running[0].1.origin.clone(),
    );
    let service = system.service(name);
    service.instances = Some(instances);
    if !is_at_zero {
        service.autoscaler = autoscaler;
    }
    service.role = first.role;
    service.is_unexposed = versions
        .iter()
        .all(|workload| workload.hosts.len() == 1 && !has_port(workload));
    service.entry |= versions.iter().any(|workload| workload.is_open);
    if running
        .iter()
        .any(|(other, _)| other.name() != first.name())
    {
        let text = "has several versions: in the model, all are like the first";
        system
            .sites
            .iter_mut()
            .for_each(|sites| sites.versioned.push(name.to_string()));
        system.note(name, text);
    }
    first.add_pods(objects, system);
    super::rollout::add(first, objects, system);
    super::sites::add(first, system);
    for (workload, count) in running {
        workload.add_containers(objects, files);
        files
            .versions
            .entry(name.clone())
            .or_default()
            .push(Version {
                labels: workload.labels.clone(),
                instances: count.value,
            });
    }
}

impl Workload<'_> {
    fn instances(&self, objects: &Objects, system: &mut System) -> Sourced<u32> {
        let node = &self.object.node;
        let replicas = node
            .at("spec.replicas")
            .or(node.at("status.desiredNumberScheduled"));
        let count = replicas.integer().map(|count| replicas.declares(count));
        match (&*self.object.kind, count, &self.scaler) {
            (_, count, Some(scaler)) => scaler.within(count),
            (_, Some(count), None) => count,
            ("Pod", ..) => node.declares(1),
            ("DaemonSet", ..) if super::nodes::schedulable(objects) > 0 => {
                let origin = Origin::Default("one on each node".into());
                Sourced::new(super::nodes::schedulable(objects), origin)
            }
            ("DaemonSet", ..) => {
                let text = "runs once on each node, and the number of nodes is unknown: the model has one instance";
                system.note(self.name(), text);
                Sourced::assumed(1, "one on each node")
            }
            _ if replicas.exists() => Sourced::assumed(1, "`replicas` is no number"),
            _ => {
                system.note(
                    self.name(),
                    "`replicas` is not set: the model uses one instance",
                );
                Sourced::new(1, Origin::Default(DEFAULTS.into()))
            }
        }
    }

    /// Records in what its service runs.
    fn add_containers(&self, objects: &Objects, files: &mut Files) {
        let main = main_container(self);
        let variables = objects.variables(self, main);
        let [command, args] =
            ["command", "args"].map(|key| variables::words(main.get(key), &variables));
        let program = Program::new(&self.service, main.get("image").str());
        files.programs.push(
            program
                .with_command(&command, &args)
                .with_variables(variables),
        );
        let network = if pods::spec(self).get("hostNetwork").peek() == "true" {
            Network::Host
        } else {
            Network::Of(self.service.clone())
        };
        for container in containers(self) {
            let variables = objects.variables(self, container).into_iter();
            let ports = container.get("ports").items().iter();
            let ports = ports.filter_map(|port| port.get("containerPort").text());
            files.containers.push(Container {
                service: self.service.clone(),
                image: container.get("image").str().to_owned(),
                ports: ports.map(str::to_owned).collect(),
                variables: variables.map(|(name, value, _)| (name, value)).collect(),
                network: network.clone(),
                mounts: Mounts::default(),
            });
        }
    }

    /// Adds what its pods are like to its service.
    fn add_pods(&self, objects: &Objects, system: &mut System) {
        let (name, main) = (&self.service, main_container(self));
        if let Some((cores, node)) = pods::limit(self, objects) {
            if cores < MIN_CORES {
                let text =
                    "the kubelet allows at least 1 ms in 100 ms: smaller CPU limits count as 10m";
                system.note_at(node, text);
            }
            let limit = node.declares(cores.max(MIN_CORES));
            system.service(name).cores.get_or_insert(limit);
        }
        if let Some((bytes, node)) = pods::memory_limit(self, objects) {
            crate::memory::add_limit(name, bytes, node, system);
        }
        let service = system.service(name);
        let [cpu, bytes] = pods::requests(self, objects);
        service.placement.is_scheduled = true;
        if self.stays_on_node() {
            service.set("reschedule", "never", Origin::Default(DEFAULTS.into()));
        }
        service.placement.cpu = cpu.map(|(cores, node)| node.declares(cores));
        service.placement.memory =
            bytes.map(|(bytes, node)| node.declares(crate::memory::written(bytes as u64)));
        // A container that does not run is unready, with or without a probe.
        service.set(
            "discovery",
            "{kubernetes: {}}",
            Origin::Default(DEFAULTS.into()),
        );
        add_probe(
            name,
            CheckKind::Readiness,
            main.get("readinessProbe"),
            system,
        );
        add_probe(name, CheckKind::Liveness, main.get("livenessProbe"), system);
        super::shutdown::add(self, system);
        system.service(name).start = pods::start_times(self);
        if let Some(image) = image(self) {
            add_role(name, image, &main.get("image").location(), system);
        }
        self.add_state(system.service(name));
    }

    /// Adds whether its pods hold data. A volume of the node, or a claim that several pods share, shows neither.
    fn add_state(&self, service: &mut Service) {
        let (kind, place) = (self.controller(), self.object.node.location());
        let declared = |what: &str| Origin::Declared(format!("{place}; {what}"));
        let volumes = pods::spec(self).get("volumes").items();
        let mut claims = volumes
            .iter()
            .map(|volume| volume.get("persistentVolumeClaim"));
        let writes_claim = claims.any(|claim| claim.exists() && !claim.get("readOnly").is_true());
        let is_transient = |volume: &Node| {
            let mut keys = volume.entries().iter();
            keys.all(|(key, _)| key == "name" || TRANSIENT_VOLUMES.has(key))
        };
        if kind == "StatefulSet" {
            service.set_stateful(declared("a StatefulSet"));
        } else if writes_claim && service.instance_count() == 1 && service.autoscaler.is_none() {
            service.set_stateful(declared("a persistent volume"));
        } else if !matches!(kind, "DaemonSet" | "Pod" | "Node") && volumes.iter().all(is_transient)
        {
            let origin = declared(&format!("a {kind} without a persistent volume"));
            service.set_stateless(image(self).unwrap_or_default(), origin);
        }
    }
}

fn add_probe(service: &str, kind: CheckKind, probe: &Node, system: &mut System) {
    if probe.get("tcpSocket").exists() {
        let text = "a `tcpSocket` probe passes as long as the process exists, even if that is paused: the model needs none";
        probe.dismiss("periodSeconds timeoutSeconds failureThreshold successThreshold");
        system.note_at(probe, text);
    } else if probe.exists() {
        let (keys, path) = (pods::probe_keys(probe), pods::probed_path(probe));
        (system.service(service)).set_check(kind, keys, path.as_deref(), probe.origin());
    }
}

fn has_port(workload: &Workload<'_>) -> bool {
    super::pods::containers(workload).any(|container| container.get("ports").exists())
}
