//! Leases that never expire, and lists that are fetched too rarely.

use super::format::figure;
use super::graph::Graph;
use super::rules;
use super::warnings::Warnings;
use crate::types::{Discovery, Lease, Model, ServiceId};
use crate::{eureka, phantom_clients};

pub(super) fn check(graph: &Graph<'_>, out: &mut Warnings<'_>) {
    let model = graph.model;
    let services = model.services.iter().enumerate();
    let leases = Vec::from_iter(
        services.filter_map(|(id, service)| match &service.discovery {
            Discovery::Lease(lease) => Some((id, lease)),
            _ => None,
        }),
    );
    for (number, (service, lease)) in leases.iter().enumerate() {
        let is_first = leases[..number]
            .iter()
            .all(|(_, other)| other.registry != lease.registry);
        if is_first {
            self_preservation(model, *service, lease, &leases, out);
        }
        refresh(model, *service, lease, out);
    }
}

/// Warns of a registry in which a single crash triggers self-preservation permanently.
fn self_preservation(
    model: &Model,
    service: ServiceId,
    lease: &Lease,
    all: &[(ServiceId, &Lease)],
    out: &mut Warnings<'_>,
) {
    let a_minute = |lease: &Lease| 60.0 / lease.heartbeat.as_secs_f64();
    let theirs = all
        .iter()
        .filter(|(_, other)| other.registry == lease.registry);
    let (mut instances, mut renewals, mut least) = (0, 0.0, f64::INFINITY);
    for (service, lease) in theirs {
        let service = &model.services[*service];
        instances += service.instances;
        renewals += f64::from(service.instances) * a_minute(lease);
        least = a_minute(lease).min(least);
    }
    let spring = eureka(model, service);
    let expected = spring.map_or(renewals, |eureka| {
        f64::from(instances + phantom_clients(model, lease.registry))
            * (60.0 / eureka.expected_renewal.as_secs_f64())
    });
    let threshold = (expected * lease.self_preservation).floor();
    // As the registry counts: renewals must be above the threshold.
    if lease.self_preservation == 0.0 || (threshold >= 1.0 && renewals - least > threshold) {
        return;
    }
    let instances = match instances {
        1 => "its only instance".to_owned(),
        many => format!("one of {many} instances"),
    };
    let (threshold, left) = (figure(threshold), figure(renewals - least));
    let message = format!(
        "the lease of a crashed instance never expires: self-preservation keeps all leases unless more \
         than {threshold} renewals arrive in a minute, and without {instances} only {left} do"
    );
    let path = format!("services.{}.discovery", model.services[service].name);
    let help = spring.map(|_| {
        "set `enable_self_preservation: false`, or a lower `renewal_percent_threshold`".to_owned()
    });
    out.warn(&rules::LEASES_NEVER_EXPIRE, &path, message, help);
}

/// Warns of callers that fetch the list less often than leases expire.
fn refresh(model: &Model, service: ServiceId, lease: &Lease, out: &mut Warnings<'_>) {
    let ends = lease
        .expiry
        .saturating_mul(2)
        .saturating_add(lease.eviction);
    if lease.refresh > ends {
        let spring = eureka(model, service);
        let key = spring.map_or("lease.refresh", |_| "registry_fetch_interval");
        let help = spring.map(|_| format!("use a shorter `{key}`"));
        let path = format!("services.{}.discovery.{key}", model.services[service].name);
        let message = format!(
            "callers fetch the list every {}, although a lease expires within {ends} of its last renewal: \
             they learn of a crash late",
            lease.refresh
        );
        out.warn(&rules::REFRESH_TOO_SLOW, &path, message, help);
    }
}
