//! Who depends on whom, where no address says it: the order of starts, links, labels, and what services share.

use super::super::files::Files;
use super::super::observers::is_asked_at_start;
use super::super::tree::{Node, Value};
use super::{Composed, Service};
use crate::system::System;
use crate::table::Table;

impl Composed {
    /// Adds a call to each service that another one waits for, or is linked to, but for proxies whose routes are known.
    pub(crate) fn add_dependencies(&self, files: &Files, system: &mut System) {
        for (service, called) in self.services.iter().zip(&self.called) {
            if !system.service(called).routes.is_empty() {
                continue;
            }
            if !self.add_labelled(service, called, system) {
                service.add_dependencies(called, files, system);
            }
        }
    }

    /// Adds the routes of a proxy that finds its servers by their labels (Traefik) or variables (nginx-proxy). Returns
    /// `false` for others.
    fn add_labelled(&self, proxy: &Service, from: &str, system: &mut System) -> bool {
        let image = proxy.node.get("image").str();
        let has_mark = |node: &Node| -> bool {
            let named = |start: &str, node: &Node| {
                let mut names = node.entries().iter().map(|(name, _)| &**name);
                names.any(|name| name.starts_with(start))
                    || node.texts().any(|text| text.starts_with(start))
            };
            let (labels, deployed) = (node.get("labels"), node.at("deploy.labels"));
            match image {
                image if image.contains("traefik") => {
                    named("traefik.", labels) || named("traefik.", deployed)
                }
                image if image.contains("nginx-proxy") => {
                    named("VIRTUAL_HOST", node.get("environment"))
                }
                _ => false,
            }
        };
        let mut found = false;
        for (service, to) in self.services.iter().zip(&self.called) {
            if to != from && has_mark(&service.node) {
                system.route(from, to, service.node.origin());
                found = true;
            }
        }
        found
    }
}

impl Service {
    fn add_dependencies(&self, called: &str, files: &Files, system: &mut System) {
        let node = &self.node;
        for (key, what) in [
            ("links", "which services a service can reach"),
            ("depends_on", "what starts first"),
        ] {
            let depends = node.get(key);
            let mut names: Vec<&str> = Vec::new();
            match &depends.value {
                Value::Map(entries) => names.extend(entries.iter().map(|(name, _)| &**name)),
                _ => names.extend(depends.texts()),
            }
            for other in names {
                // In `db:database`, the second name is an alias.
                let other = other.split(':').next().unwrap_or_default();
                let Some(to) = files.hosts.get(other) else {
                    continue;
                };
                if to == called || is_asked_at_start(to) {
                    continue;
                }
                if system.link(called, to, depends.origin()) {
                    let text = format!("`{key}` says only {what}; it is treated as calls");
                    system.note_at(depends, text);
                }
            }
        }
    }
}

/// Notes networks and shared volumes, which do not show whether services call each other.
pub(super) fn ways(services: &[Service], system: &mut System) {
    let mut volumes: Table<&str, Vec<&str>> = Table::default();
    let mut networks = false;
    for service in services {
        networks |= service.node.get("networks").is_there();
        for volume in service.node.get("volumes").items() {
            let source = volume
                .text()
                .and_then(|text| text.split_once(':'))
                .map(|(source, _)| source);
            let source = source.or(volume.get("source").text()).unwrap_or_default();
            if !source.is_empty() && !source.contains(['/', '.', '$', '~']) {
                volumes.entry(source).push(&service.name);
            }
        }
    }
    for (volume, users) in volumes.iter() {
        if users.len() > 1 {
            let text = format!(
                "share the volume `{volume}`: if there is a socket in it, calls over it cannot be read here"
            );
            system.note(users.join(", "), text);
        }
    }
    if networks
        && system
            .services
            .iter()
            .all(|service| service.links.is_empty())
    {
        let text = "only show which services can reach each other, not their calls";
        system.note("networks", text);
    }
}
