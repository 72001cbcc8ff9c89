//! Which workloads are one service, what it is called in the model, and by which host names it is reached.

use super::objects::Objects;
use super::pods::{image, main_container, pod};
use super::{Workload, labels};
use crate::files::Files;
use crate::parts::{self, Running};
use crate::traced::{Identity, Traced, reported_name};
use sorted::{SortedMap, SortedSet};
use system::System;
use system::notation::names;
use system::roles::Role;

/// Gives each workload the names of the Services that select it.
pub(super) fn select(workloads: &mut [Workload<'_>], objects: &Objects) {
    let mut labelled: SortedMap<(String, (String, String)), Vec<usize>> = SortedMap::new();
    for (at, workload) in workloads.iter().enumerate() {
        for label in &workload.labels {
            let key = (workload.namespace().to_owned(), label.clone());
            labelled.entry(key).or_default().push(at);
        }
    }
    for service in objects.of(&["Service"]) {
        let selector = labels(service.node.at("spec.selector"));
        let having = |label: &(String, String)| {
            let found = labelled.get(&(service.namespace.clone(), label.clone()));
            found.map_or(&[][..], Vec::as_slice)
        };
        let fewest = selector
            .iter()
            .map(having)
            .min_by_key(|having| having.len());
        let mut selected = fewest.unwrap_or_default().to_vec();
        selected.retain(|at| {
            selector
                .iter()
                .all(|label| workloads[*at].labels.contains(label))
        });
        let is_open = matches!(
            service.node.at("spec.type").str(),
            "LoadBalancer" | "NodePort"
        );
        for at in &selected {
            let workload = &mut workloads[*at];
            workload.hosts.push(service.name.clone());
            workload.is_open |= is_open;
            if selected.len() > 1 && workload.shared.is_none() {
                workload.shared = Some(service.name.clone());
            }
        }
    }
}

/// Names the service of each workload, and returns those that are no part of the system. Several versions behind one
/// Service are one service. The name is that of the traces, otherwise the shortest (`details`, not `details-v1`).
pub(super) fn name<'a>(
    workloads: &mut Vec<Workload<'a>>,
    objects: &Objects,
    files: &mut Files,
    system: &mut System,
) -> Vec<Workload<'a>> {
    let traced = Traced::new(system, workloads.iter().filter_map(image));
    let stem = |workload: &Workload<'a>| {
        (
            workload.namespace(),
            parts::without_version(workload.name()),
        )
    };
    let selected = SortedSet::from_iter(
        workloads
            .iter()
            .filter(|workload| workload.hosts.len() > 1)
            .map(stem),
    );
    let hosts = workloads.iter().flat_map(|workload| &workload.hosts);
    let mut spellings = names::Spellings::new(hosts.map(String::as_str));
    let mut left_out = Vec::new();
    for mut workload in std::mem::take(workloads) {
        let annotations = pod(workload.template).at("metadata.annotations");
        let annotated = annotations
            .get("resource.opentelemetry.io/service.name")
            .text();
        let variables = objects.variables(&workload, main_container(&workload));
        workload.reported = reported_name(&variables).or(annotated.map(str::to_owned));
        let found = traced.find(&Identity {
            names: &workload.hosts,
            reported: workload.reported.as_deref(),
            image: image(&workload).unwrap_or_default(),
        });
        let shortest = workload.hosts.iter().min_by_key(|name| name.len());
        let own = workload.shared.as_ref().or(shortest);
        workload.service = found.map_or_else(
            || spellings.of(own.map_or("", String::as_str)),
            str::to_owned,
        );
        let container = Running {
            name: workload.name(),
            image: image(&workload).unwrap_or_default(),
            hosts: &workload.hosts,
            is_traced: found.is_some(),
            may_end: workload.controller() == "Pod" && workload.hosts.len() == 1,
            is_spare: workload.hosts.len() == 1
                && workload.controller() != "Pod"
                && selected.contains(&stem(&workload)),
            is_awaited: false,
        };
        workload.role = parts::admit(&container, files, system);
        if workload.role.is_service() {
            workloads.push(workload);
        } else {
            left_out.push(workload);
        }
    }
    keep_namespaces_apart(workloads, system);
    add_hosts(workloads, files, system);
    left_out
}

/// Adds the namespace to names that several have.
fn keep_namespaces_apart(workloads: &mut [Workload<'_>], system: &mut System) {
    let mut namespaces: SortedMap<String, SortedSet<&str>> = SortedMap::new();
    for workload in workloads.iter() {
        let own = namespaces.entry(workload.service.clone()).or_default();
        own.insert(workload.namespace());
    }
    for (name, all) in namespaces.iter().filter(|(_, all)| all.len() > 1) {
        let all: Vec<&str> = all.iter().copied().collect();
        let text = format!(
            "exists in the namespaces {}: each is a service of its own, and none is joined with traces or metrics of \
             this name. Choose one with `--namespace`",
            all.join(", ")
        );
        system.note(name, text);
    }
    for workload in workloads {
        if namespaces[&workload.service].len() > 1 {
            let name = format!("{}-{}", workload.service, workload.namespace());
            workload.service = names::service(&name);
        }
    }
}

/// Records each host name with its namespace, and alone if no other namespace has it.
fn add_hosts(workloads: &[Workload<'_>], files: &mut Files, system: &mut System) {
    let mut short: SortedMap<&str, Vec<&Workload<'_>>> = SortedMap::new();
    for workload in workloads {
        let (service, namespace) = (&workload.service, workload.namespace());
        for host in &workload.hosts {
            short.entry(host).or_default().push(workload);
            if !namespace.is_empty() {
                files
                    .hosts
                    .insert(format!("{host}.{namespace}"), service.clone());
            }
        }
        let others = workload.hosts.iter().map(String::as_str);
        let others: SortedSet<&str> = others.filter(|name| name != service).collect();
        let text = format!("the same service, called {service} in the model");
        system.note_list(&Vec::from_iter(others), text);
    }
    for workload in workloads {
        if let Some(name) = &workload.reported {
            short.entry(name).or_insert(vec![workload]);
        }
    }
    for (host, all) in short {
        if all.iter().all(|one| one.namespace() == all[0].namespace()) {
            files.hosts.insert(host.to_owned(), all[0].service.clone());
        }
    }
}

/// Records the other host names: those of Services that have no pods here, and those under which users reach the system.
pub(super) fn add_others(objects: &Objects, files: &mut Files, system: &mut System) {
    for object in objects.of(&["Service"]) {
        let name = &object.name;
        if files
            .hosts
            .contains_key(&format!("{name}.{}", object.namespace))
            || files.hosts.contains_key(name)
        {
            continue;
        }
        let mut service = names::service(name);
        if let Some(host) = object.node.at("spec.externalName").text() {
            match files.called_by("", host) {
                Some(known) => known.clone_into(&mut service),
                None => system.set(&service, "external", "true", object.node.origin()),
            }
        } else if files.is_left_out(name) || !Role::of(name, "").is_service() {
            object.node.dismiss_all();
            continue;
        }
        files.hosts.insert(name.clone(), service);
    }
    for route in objects.nodes(&["Ingress", "HTTPRoute", "GRPCRoute"]) {
        let rules = route.at("spec.rules").items().iter();
        let hosts = rules
            .map(|rule| rule.get("host"))
            .chain(route.at("spec.hostnames").items());
        files
            .public_hosts
            .extend(hosts.map(|host| host.str().to_owned()));
    }
}
