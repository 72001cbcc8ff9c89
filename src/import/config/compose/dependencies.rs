//! Who depends on whom, where no address says it: the order of starts, links, labels, and what services share.

use super::{ComposeServices, Service, hosts};
use crate::document::Value;
use crate::files::Files;
use crate::parts::{Mention, Source};
use sorted::SortedMap;
use system::System;

impl ComposeServices {
    /// Adds a call to each service that another one waits for, or is linked to, but for proxies whose routes are known.
    pub(crate) fn add_dependencies(&self, files: &Files, system: &mut System) {
        for (service, model_name) in self.services.iter().zip(&self.model_names) {
            if !system.service(model_name).routes.is_empty() {
                continue;
            }
            if !self.add_labelled(service, model_name, system) {
                service.add_dependencies(model_name, files, system);
            }
        }
    }

    /// Adds the routes of a proxy that finds its servers by their labels (Traefik) or variables (nginx-proxy). Returns
    /// `false` for others.
    fn add_labelled(&self, proxy: &Service, from: &str, system: &mut System) -> bool {
        let image = proxy.node.get("image").str();
        let has_mark: fn(&Service) -> bool = if image.contains("traefik") {
            |service| hosts::labels(service).any(|label| label.starts_with("traefik."))
        } else if image.contains("nginx-proxy") {
            |service| {
                let mut variables = service.node.get("environment").entries().iter();
                variables.any(|(name, _)| name.starts_with("VIRTUAL_HOST"))
            }
        } else {
            return false;
        };
        let mut found = false;
        for (service, to) in self.services.iter().zip(&self.model_names) {
            if to != from && has_mark(service) {
                system.route(from, to, service.node.origin());
                found = true;
            }
        }
        found
    }
}

impl Service {
    fn add_dependencies(&self, model_name: &str, files: &Files, system: &mut System) {
        let node = &self.node;
        for key in ["links", "depends_on"] {
            let depends = node.get(key);
            let mut names: Vec<&str> = Vec::new();
            match &depends.value {
                Value::Map(entries) => names.extend(entries.iter().map(|(name, _)| &**name)),
                _ => names.extend(depends.texts()),
            }
            for other in names {
                // In `db:database`, the second name is an alias.
                let other = other.split(':').next().unwrap_or_default();
                Mention::new(model_name, Source::StartOrder, key, other, depends)
                    .report(files, system);
            }
        }
    }
}

/// Notes networks and shared volumes, which do not show whether services call each other.
pub(super) fn note_shared_resources(services: &[Service], system: &mut System) {
    let mut volumes: SortedMap<&str, Vec<&str>> = SortedMap::default();
    let mut networks = false;
    for service in services {
        networks |= service.node.get("networks").exists();
        for volume in service.node.get("volumes").items() {
            let source = volume
                .text()
                .and_then(|text| text.split_once(':'))
                .map(|(source, _)| source);
            let source = source.or(volume.get("source").text()).unwrap_or_default();
            if !source.is_empty() && !source.contains(['/', '.', '$', '~']) {
                volumes.entry(source).or_default().push(&service.name);
            }
        }
    }
    for (volume, users) in volumes {
        if users.len() > 1 {
            let text = format!(
                "share the volume `{volume}`: calls over a socket in it are detected only if a proxy makes them"
            );
            system.note(users.join(", "), text);
        }
    }
    if networks
        && system
            .services
            .iter()
            .all(|service| service.callees.is_empty())
    {
        let text = "only show which services can reach each other, not their calls";
        system.note("networks", text);
    }
}
