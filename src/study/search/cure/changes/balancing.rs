//! Recipes for how callers choose among the instances of a service.

use super::site::{Site, edit};
use crate::catalogue::yaml;
use crate::cure::amount::Amount;
use crate::cure::change::{Caveat, Lever};
use model::{BALANCER_SETTINGS, Discovery, EventId, ServiceId, Set, is_stateful, timeline};
use policy::config::EjectionRules;
use serde_json::Value;

/// Lets callers eject one of two instances.
const MAX_EJECTION: Amount = Amount::Share(0.5);

/// Whether callers choose among several instances.
fn is_balanced(site: &Site<'_>, id: ServiceId) -> bool {
    let service = &site.model.services[id];
    service.max_replicas() > 1 && !service.has_leader()
}

/// The kind of a balancer; `None` for the default.
fn kind(balancer: &Value) -> Option<&str> {
    let keys = balancer
        .as_object()
        .into_iter()
        .flat_map(|keys| keys.keys());
    let mut kinds = keys
        .map(String::as_str)
        .filter(|key| !BALANCER_SETTINGS.contains(key));
    balancer.as_str().or_else(|| kinds.next())
}

/// Gives a service another kind of balancer, and keeps what stands beside that.
fn with_kind(site: &Site<'_>, kind: &str, settings: &str) -> Set {
    let keys = site.value["balancer"].as_object().into_iter().flatten();
    let kept = keys.filter(|(key, _)| BALANCER_SETTINGS.contains(&key.as_str()));
    let kept = String::from_iter(kept.map(|(key, value)| format!(", {key}: {}", yaml(value))));
    if kept.is_empty() && settings == "{}" {
        site.set("balancer", kind)
    } else {
        site.set("balancer", format!("{{{kind}: {settings}{kept}}}"))
    }
}

pub(super) fn health_check(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let is_blind = site.model.services[id].discovery == Discovery::Static;
    let set = site.set("discovery", site.balancing().health_check);
    (is_balanced(site, id) && is_blind).then(|| site.switch("add health checks to", "", [set]))
}

/// Adds outlier ejection, or mends one that may not eject a single instance.
pub(super) fn ejection(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let service = is_balanced(site, id).then_some(&site.model.services[id])?;
    let Some(today) = &service.balancing.outlier_ejection else {
        let set = site.set("outlier_ejection", site.balancing().ejection);
        let is_local = kind(&site.value["balancer"]) == Some("priority");
        let also = if is_local {
            ""
        } else {
            site.balancing().across_zones
        };
        return Some(site.switch("add outlier ejection to", also, [set]));
    };
    let never_ejects = today.rules == EjectionRules::Envoy
        && !today.always_eject_one
        && today.max_ejection * f64::from(service.max_replicas()) < 1.0;
    let set = site.set(
        &format!("{}.max_ejection", ejection_key(site)),
        MAX_EJECTION,
    );
    let amounts = format!(
        "from {} to {MAX_EJECTION}",
        Amount::Share(today.max_ejection)
    );
    never_ejects.then(|| site.switch("raise `outlier_ejection.max_ejection` of", amounts, [set]))
}

fn ejection_key(site: &Site<'_>) -> &'static str {
    if site.value["outlier_ejection"].is_null() {
        "balancer.outlier_ejection"
    } else {
        "outlier_ejection"
    }
}

/// The instances of a stateful service are shards, among which callers have no choice. Backups stay backups.
pub(super) fn least_requests(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let (balancer, settings) = (&site.value["balancer"], site.balancing().least_requests);
    let (today, set) = if has_backups(site, id) {
        let within = format!("{{least_requests: {settings}}}");
        (
            &balancer["priority"]["within"],
            site.set("balancer.priority.within", within),
        )
    } else {
        (balancer, with_kind(site, "least_requests", settings))
    };
    let also = if kind(today) == Some("priority") {
        site.balancing().across_zones
    } else {
        ""
    };
    let lever = site.switch(
        "balance",
        format!("by least requests {also}").trim_end(),
        [set],
    );
    match kind(today) {
        _ if !is_balanced(site, id) || is_stateful(site.model, id) == Some(true) => None,
        None | Some("random" | "round_robin") => Some(lever),
        Some("least_requests" | "peak_ewma") => None,
        _ => {
            let lever = lever.moving(site, "balancer", "null");
            Some(lever.but(Caveat::Assumes("callers need not keep to their instances")))
        }
    }
}

fn has_backups(site: &Site<'_>, id: ServiceId) -> bool {
    site.model.services[id].balancing.primaries.is_some()
}

pub(super) fn local_calls(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let (service, mut sets) = (
        &site.model.services[id],
        vec![with_kind(site, "priority", "{}")],
    );
    // Callers must still leave their zone when its instances fail.
    if service.discovery == Discovery::Static && service.balancing.outlier_ejection.is_none() {
        sets.push(site.set("discovery", site.balancing().health_check));
    }
    (site.model.zones_of(id).len() > 1 && is_balanced(site, id) && !has_backups(site, id)).then(
        || {
            site.switch(
                "let callers of",
                "prefer their own zone while it is healthy",
                sets,
            )
        },
    )
}

/// A slow start only spares new instances while warm ones are left, so its last rungs also pace the rollouts.
pub(super) fn slow_start(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let service = &site.model.services[id];
    let cold = service
        .lifecycle
        .warm_up
        .as_ref()
        .filter(|_| service.balancing.slow_start.is_none())?;
    let cold = Amount::time(cold.lasts.as_millis_f64());
    let ramp = |time: Amount| {
        let set = match &site.value["balancer"] {
            Value::Object(_) => site.set("balancer.slow_start", time),
            word => site.set(
                "balancer",
                format!(
                    "{{{}: {{}}, slow_start: {time}}}",
                    word.as_str().unwrap_or("random")
                ),
            ),
        };
        edit(
            "give new instances of",
            format!("a slow start of {time}"),
            [set],
        )
    };
    let rollouts =
        Vec::from_iter((timeline(site.model).into_iter()).filter(|event| {
            matches!(event.id, EventId::Deployment(_)) && event.target == Some(id)
        }));
    let paced = |pause: Amount| {
        let mut paced = ramp(cold.times(1.0));
        paced.words[1] += &format!(", and roll out one every {pause}");
        let strategy =
            format!("{{rolling: {{max_surge: 1, max_unavailable: 0, min_ready: {pause}}}}}");
        paced.sets.extend(
            rollouts
                .iter()
                .map(|event| Set::new(format!("{}.strategy", event.path), &strategy)),
        );
        paced
    };
    let ramps = [0.5, 1.0].map(|share| ramp(cold.times(share)));
    let lever = site.lever(
        ramps
            .into_iter()
            .chain([0.4, 0.75].map(|share| paced(cold.times(share)))),
    );
    Some(Lever {
        probe: lever.rungs.len() - 1,
        ..lever
    })
}
