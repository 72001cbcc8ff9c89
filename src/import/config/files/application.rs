//! Which service the settings of a Spring application belong to.

use super::Files;

use crate::document::Node;

use system::System;

/// The service whose settings a document has. Those in a ConfigMap that no pod mounts may be for all; its routes
/// are those of the gateway.
pub(crate) fn service(
    file: usize,
    document: &Node,
    files: &Files,
    system: &System,
) -> Option<String> {
    if let Some(name) = name(document) {
        return Some(files.service_or_new(name));
    }
    let stem = files.configured_service(file, system);
    let is_known = system.services.iter().any(|service| service.name == stem);
    if files.name_inside(file).is_none() || files.hosts.is_empty() || is_known {
        // The profile is no part of the name.
        let is_plain = !is_known && stem.starts_with("application-");
        return Some(if is_plain { "application".into() } else { stem });
    }
    let has_routes = document.at("spring.cloud.gateway").exists();
    let mut hosts = files.hosts.iter();
    let found = hosts.find(|(host, _)| has_routes && host.contains("gateway"));
    found.map(|(_, gateway)| gateway.clone())
}

/// The name that an application gives itself.
pub(crate) fn name(document: &Node) -> Option<&str> {
    let name = document.at("spring.application.name").text();
    name.filter(|name| !name.contains('$'))
}
