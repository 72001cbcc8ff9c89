//! What holds for all settings of Spring: profiles, and properties to which others refer.

use super::files::{Files, file_name};
use super::tree::{Node, Value};
use crate::system::System;

/// The variable with the profiles of an application.
const PROFILES: &str = "SPRING_PROFILES_ACTIVE";

impl Files {
    /// Keeps the profiles that a container's variable turns on.
    pub(super) fn add_profiles(&mut self, variable: &str, value: &str) {
        if variable == PROFILES {
            let profiles = value.split(',').map(|profile| profile.trim().to_owned());
            self.profiles.extend(profiles);
        }
    }

    /// Keeps the name under which an application is registered, if it is known in which service it runs.
    pub(super) fn add_name(&mut self, file: usize, document: &Node) {
        let names = ["spring.application.name", "Spring.Application.Name"];
        let name = names.iter().find_map(|path| document.at(path).text());
        let reader = self.reader(file).map(str::to_owned);
        if let (Some(name), Some(reader)) = (name, reader)
            && !name.contains('$')
            && !self.hosts.has(name)
        {
            self.hosts.insert(name.to_owned(), reader);
        }
    }

    /// The service whose settings a document has.
    pub(super) fn application(
        &self,
        file: usize,
        document: &Node,
        system: &System,
    ) -> Option<String> {
        let name = document.at("spring.application.name").text();
        match name.filter(|name| !name.contains('$')) {
            Some(name) => Some(
                self.service(name)
                    .map_or_else(|| crate::names::service(name), str::to_owned),
            ),
            None => self.owner(file, document, system),
        }
    }

    /// The same without its name. Those in a ConfigMap that no pod mounts may be for all; its routes are
    /// those of the gateway.
    fn owner(&self, file: usize, document: &Node, system: &System) -> Option<String> {
        let stem = self.configured_service(file, system);
        let is_known = system.services.iter().any(|service| service.name == stem);
        if self.name_inside(file).is_none() || self.hosts.is_empty() || is_known {
            return Some(stem);
        }
        let has_routes = document.at("spring.cloud.gateway").exists();
        let mut gateways = self
            .hosts
            .iter()
            .filter(|(host, _)| has_routes && host.contains("gateway"));
        gateways.next().map(|(_, gateway)| gateway.clone())
    }

    /// The profile for which a document only holds, if it is not active.
    pub(super) fn inactive_profile(&self, document: &Node) -> Option<String> {
        let old = document.at("spring.profiles");
        let named = document
            .at("spring.config.activate.on-profile")
            .text()
            .or(old.text());
        // `application-docker.yml` is for the profile `docker`.
        let name = file_name(document.file());
        let of_file = name.strip_prefix("application-");
        let of_file = of_file.and_then(|rest| rest.split('.').next());
        let profile = named.or(of_file)?;
        const OF_DEVELOPERS: [&str; 5] = ["dev", "development", "local", "test", "integration"];
        let mut any = profile.split([',', '|', ' ']).filter(|one| !one.is_empty());
        let is_active = match self.profiles.is_empty() {
            true => any.any(|one| !OF_DEVELOPERS.contains(&one)),
            false => any.any(|one| self.profiles.iter().any(|active| active == one)),
        };
        (!is_active).then(|| profile.to_owned())
    }

    /// Keeps the properties of a document, by their paths.
    pub(super) fn add_properties(&mut self, path: &str, node: &Node) {
        if let Value::Text(text) = &node.value {
            self.properties.insert(path.to_owned(), text.clone());
        }
        for (key, value) in node.entries() {
            let joint = if path.is_empty() { "" } else { "." };
            self.add_properties(&format!("{path}{joint}{key}"), value);
        }
    }

    /// Whether a file has settings for all applications, whose own ones are beside it.
    pub(super) fn is_for_all(&self, file: usize) -> bool {
        let split = |path: &'_ str| {
            let (folder, name) = path.rsplit_once('/').unwrap_or(("", path));
            (
                folder.to_owned(),
                name.split('.').next().unwrap_or_default().to_owned(),
            )
        };
        let (folder, name) = split(&self.names[file]);
        let mut others = self.names.iter().map(|other| split(other));
        name == "application"
            && self.name_inside(file).is_none()
            && others.any(|(other, name)| other == folder && self.hosts.has(&name))
    }
}
