//! The memory limit of a service. No file says how much of it a request takes.

use super::document::Node;
use system::System;
use system::notation::units;

/// Gives a service the limit that `node` states, unless it has one.
pub(super) fn add_limit(name: &str, bytes: f64, node: &Node, system: &mut System) {
    let service = system.service(name);
    if service.get("memory").is_some() {
        return;
    }
    let memory = format!("{{limit: {}, per_request: 0B}}", written(bytes as u64));
    service.set("memory", memory, node.origin());
    let text = "no file says how much memory a request takes: until you set `memory.per_request` and `memory.base`, \
                the limit kills no instance";
    system.note(name, text);
}

/// In the largest unit that leaves a whole number.
pub(super) fn written(bytes: u64) -> String {
    const UNITS: [(&str, u64); 5] = [
        ("GiB", 1 << 30),
        ("GB", 1_000_000_000),
        ("MiB", 1 << 20),
        ("MB", 1_000_000),
        ("KiB", 1 << 10),
    ];
    let found = UNITS
        .into_iter()
        .find(|(_, size)| bytes.is_multiple_of(*size));
    let (unit, size) = found.unwrap_or(("B", 1));
    format!("{}{unit}", bytes / size)
}

/// Lowers each request to its limit. A pod requests the memory of all its containers, but has the limit of the main one.
pub(super) fn fit_requests(system: &mut System) {
    let bytes = |text: &str| units::bytes(text.trim_end_matches('B'));
    let mut lowered = Vec::new();
    for service in &mut system.services {
        let limit = service
            .get("memory")
            .and_then(|memory| bytes(memory.value.strip_prefix("{limit: ")?.split(',').next()?));
        if let (Some(request), Some(limit)) = (&mut service.placement.memory, limit)
            && bytes(&request.value) > Some(limit)
        {
            request.value = written(limit as u64);
            lowered.push(service.name.clone());
        }
    }
    let text = "request more memory than their main container can use: in the model, they request their `memory.limit`";
    system.note_list(&lowered, text);
}
