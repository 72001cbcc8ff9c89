//! Which service the settings of a Spring application belong to, and whose addresses they have.

use super::Files;
use super::addresses::names_address;
use crate::config::document::Node;
use crate::notation::Words;
use crate::system::System;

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

/// Adds the calls to hosts in a section with this name, such as `spring.datasource.url` or an application's own.
pub(crate) fn add_addresses(
    from: &str,
    name: &str,
    section: &Node,
    files: &Files,
    system: &mut System,
) {
    // These are read elsewhere, asked when the application starts, or about itself.
    const OTHERS: Words = Words(
        "resilience4j gateway openfeign feign eureka config discovery consul management logging \
                              server security zipkin springdoc",
    );
    if OTHERS.has(name) {
        return;
    }
    for (key, value) in section.entries() {
        add_addresses(from, key, value, files, system);
    }
    for (key, value) in section
        .entries()
        .iter()
        .filter(|(key, _)| names_address(key))
    {
        let Some(text) = value.text() else { continue };
        // A host may have its port beside it.
        let text = match (&**key, section.get("port").text()) {
            ("host", Some(port)) if !text.contains(':') => format!("{text}:{port}"),
            _ => text.to_owned(),
        };
        let text = files.expanded(&text);
        files.add_calls_in(from, key, &text, value, system);
    }
}
