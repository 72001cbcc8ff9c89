//! Notes about what manifests leave open, and what of them a model cannot have.

use super::objects::{Object, Objects, ROUTES};
use super::pods::{containers, limit, main_container};
use super::{WORKLOADS, Workload};
use crate::document::Node;
use crate::document::Notes;
use crate::document::unread::{self, harmless, note_unread};
use crate::files::addresses;
use sorted::SortedMap;
use system::notation::Words;
use system::roles::is_monitoring;
use system::{System, Weight};

/// The kinds of Ingresses and of Istio that `mesh` reads.
const RULES: Words = Words("Ingress VirtualService DestinationRule ServiceEntry IstioOperator");

impl Objects {
    /// Notes the objects and the keys that no reader took, once all have read them.
    pub(crate) fn note_left_out(&self, system: &mut System) {
        let mut others: SortedMap<&str, usize> = SortedMap::new();
        for object in &self.all {
            let harmless = match &*object.kind {
                "HorizontalPodAutoscaler" | "ScaledObject" => harmless::AUTOSCALERS,
                "LimitRange" => "",
                "PodDisruptionBudget" => "spec.selector",
                "Service" => {
                    note_service(object.node.get("spec"), system);
                    harmless::SERVICES
                }
                kind if WORKLOADS.contains(&kind) => harmless::WORKLOADS,
                kind if RULES.has(kind) || ROUTES.contains(&kind) => harmless::ROUTES,
                kind => {
                    unread::settle(&object.node, system);
                    if is_harmless(object) {
                        *others.entry(kind).or_default() += 1;
                    } else {
                        note_object(object, system);
                    }
                    continue;
                }
            };
            object.node.dismiss(harmless::METADATA);
            object.node.dismiss(harmless);
            // Each annotation is listed by its name.
            object.node.at("metadata.annotations").mark_read();
            object
                .node
                .at("spec.template.metadata.annotations")
                .mark_read();
            note_unread(&object.node, system);
        }
        let kinds = others.iter().map(|(kind, count)| format!("{count} {kind}"));
        system.note_list(&Vec::from_iter(kinds), "do not affect the model");
    }
}

/// Whether an object describes neither services nor calls.
fn is_harmless(object: &Object) -> bool {
    Words(harmless::KINDS).has(object.node.get("kind").peek())
        || Words(harmless::API_GROUPS).occur_in(object.node.get("apiVersion").peek())
}

/// Enters an object of a kind that has no reader, with its settings for failure handling.
fn add_unsupported(object: &Object, system: &mut System) {
    let mut keys = vec![(object.kind.clone(), object.node.line)];
    let text = object.node.get("spec").json(true).to_string();
    keys.extend(unread::failure_handling_in(&text, object.node.line));
    let weight = if keys.iter().any(|(key, _)| unread::is_failure_handling(key)) {
        Weight::FailureHandling
    } else {
        Weight::Unknown
    };
    system.ledger.enter(
        weight,
        "objects of unsupported kinds are left out",
        object.node.file(),
        keys,
    );
}

/// Enters the failure handling in the variables of a ConfigMap that no pod takes, and in its files of unknown formats.
fn add_unread_data(map: &Object, system: &mut System) {
    // The reader of meshes accounts for Istio's own settings.
    if is_monitoring(&map.name, None)
        || map.namespace == "istio-system"
        || map.namespace.starts_with("kube-")
    {
        return;
    }
    for (key, value) in map
        .node
        .get("data")
        .entries()
        .iter()
        .filter(|(_, value)| !value.is_dismissed())
    {
        if value.peek().contains('\n') && !Words(harmless::SCRIPTS).end(key) {
            unread::add_unread_text(value, system);
        } else if !value.is_used() && unread::is_failure_handling(key) {
            unread::add_unread(key, value, system);
        }
    }
}

/// Notes what an object means that has no settings of a model.
fn note_object(object: &Object, system: &mut System) {
    match &*object.kind {
        "Node" => {}
        "Job" | "CronJob" => system.note(&object.name, "is a job: its load is left out"),
        "ConfigMap" | "Secret" => {
            add_unread_data(object, system);
            for (key, value) in object.values() {
                if value.is_empty() && addresses::names_address(key) {
                    let source = format!("{} {}", object.kind, object.name);
                    system.note(source, addresses::empty_address(key));
                }
            }
        }
        _ => add_unsupported(object, system),
    }
}

/// Notes the settings of a Service that change which pod gets a request.
fn note_service(spec: &Node, system: &mut System) {
    let by_caller = "lets each caller choose among the pods, and it may keep to one";
    let local = "keeps requests on their node";
    for (key, value, effect) in [
        ("sessionAffinity", "ClientIP", "keeps a caller with one pod"),
        ("clusterIP", "None", by_caller),
        ("internalTrafficPolicy", "Local", local),
        ("externalTrafficPolicy", "Local", local),
    ] {
        if spec.get(key).str() == value {
            let text =
                format!("`{key}: {value}` {effect}; in the model, each request may go to any pod");
            system.note_at(spec.get(key), text);
        }
    }
}

/// Notes what the manifests of workloads leave open.
pub(super) fn note_workloads(workloads: &[Workload<'_>], objects: &Objects, system: &mut System) {
    for workload in workloads {
        let name = workload.name();

        if limit(workload, objects).is_none() {
            let text =
                "no CPU limit is set: in the model, only `workers` and their node bound their work";
            system.note(name, text);
        }
        if !main_container(workload).get("readinessProbe").exists() {
            let text = "no readiness probe is set: they get requests as soon as they run";
            system.note(name, text);
        }
        if containers(workload).count() > 1 {
            let main = main_container(workload).get("name").str();
            let text =
                format!("has several containers: its CPU limit and probes are those of `{main}`");
            system.note(name, text);
        }
        for container in containers(workload) {
            let sources = container.get("envFrom").items().iter();
            let variables = container.get("env").items().iter();
            let addresses = variables.filter(|one| addresses::names_address(one.get("name").str()));
            for source in sources.chain(addresses.map(|one| one.get("valueFrom"))) {
                note_missing(source, workload, objects, system);
            }
        }
    }
}

/// Notes a ConfigMap or a Secret that variables come from, if it was not imported.
fn note_missing(source: &Node, workload: &Workload<'_>, objects: &Objects, system: &mut System) {
    for (key, reference) in source.entries() {
        let kind = match &**key {
            "configMapRef" | "configMapKeyRef" => "ConfigMap",
            "secretRef" | "secretKeyRef" => "Secret",
            _ => continue,
        };
        let name = reference.get("name").str();
        if objects.get(workload.namespace(), kind, name).is_none() {
            let text = "is not among the imported objects: its variables may name services that are called";
            system.note(format!("{kind} {name}"), text);
        }
    }
}
