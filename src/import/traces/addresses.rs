//! The hosts and paths to which traced requests were sent: they show the way through proxies.

use super::span::Names;
use super::steps::StepBuilder;
use crate::system::System;

/// Adds them to the endpoints and calls that are in the system.
pub(super) fn add(steps: &StepBuilder<'_>, names: &Names, system: &mut System) {
    for ([from, to, host], ()) in steps.requests.hosts.iter() {
        let host = names.text(*host).split('.').next().unwrap_or_default();
        if let (Some(from), Some(to)) = (steps.services.get(from), steps.services.get(to)) {
            let call = [from.clone(), to.clone(), crate::names::service(host)];
            system.hosts_called.push(call);
        }
    }
    for service in &mut system.services {
        let traced = steps.requests.endpoints.iter().zip(steps.endpoints);
        let traced: Vec<_> = traced
            .filter(|(one, _)| steps.services[&one.service] == service.name)
            .collect();
        for endpoint in &mut service.endpoints {
            // The kinds of request of one operation have its name at the start of theirs.
            let own = (traced.iter()).filter(|(_, name)| endpoint.name.starts_with(*name));
            let own = own.max_by_key(|(_, name)| name.len());
            let operation = own.map(|(one, _)| names.text(one.operation));
            endpoint.route = (operation.filter(|text| text.contains('/'))).map(str::to_owned);
        }
    }
}
