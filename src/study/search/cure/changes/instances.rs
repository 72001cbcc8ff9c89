//! Recipes for how many instances there are, where they run, and how they start and stop.

use super::settings::{MORE_HARDWARE, ladder, resource};
use super::site::{Site, edit};
use crate::catalogue::yaml;
use crate::cure::amount::Amount;
use crate::cure::change::{Caveat, Edit, Fact, Lever};
use model::{
    Dimension, Discovery, EndpointKind, Fault, Place, ScaleMetric, Scheduling, ServiceId, Set,
    Step, endpoint_kind, is_stateful, word, written_calls,
};
use serde_json::{Value, json};

/// A larger machine: more cores, and the workers to use them.
pub(super) fn scale(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let service = &site.model.services[id];
    let workers = Amount::Count(service.workers.into());
    let rungs = match service.server.scheduling {
        Scheduling::Fcfs if site.model.may_share_cores(id) => return None,
        Scheduling::Fcfs => ladder(workers, MORE_HARDWARE, |new| {
            edit(
                "scale",
                format!("from {workers} to {new} workers, each with a core"),
                [site.set("workers", new)],
            )
        }),
        Scheduling::ProcessorSharing { cores } => {
            let today = if cores.fract() == 0.0 {
                Amount::Count(cores)
            } else {
                Amount::Of(Dimension::Number, cores)
            };
            ladder(today, MORE_HARDWARE, |new| {
                let workers = Some(new.value().ceil()).filter(|needed| *needed > workers.value());
                let sets = [site.set("cores", new)]
                    .into_iter()
                    .chain(workers.map(|count| site.set("workers", count)));
                let also = workers.map_or(String::new(), |count| format!(" and {count} workers"));
                edit("scale", format!("from {today} to {new} cores{also}"), sets)
            })
        }
    };
    let computes = site
        .model
        .has_step(id, |step| matches!(step, Step::Compute(_, _)))
        || service.server.batching.is_some();
    let key = match service.server.scheduling {
        Scheduling::Fcfs => "workers",
        Scheduling::ProcessorSharing { .. } => "cores",
    };
    let mut lever = resource(site, site.lever(rungs)).moving(site, key, service.cores());
    if site.is_single_threaded(id) {
        lever = lever.but(Caveat::Unknown(Fact::Threaded, vec![service.name.clone()]));
    }
    (computes && service.cores().is_finite()).then_some(lever)
}

/// Instances that run before the autoscaler asks for them.
pub(super) fn minimum(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let service = &site.model.services[id];
    let (scale, start) = (service.autoscale.as_ref()?, service.initial_instances());
    let keep = |count: Amount| {
        let mut sets = vec![
            site.set("autoscale.min", count),
            site.set("instances", count.value().max(start.into())),
        ];
        sets.extend((count.value() > scale.max.into()).then(|| site.set("autoscale.max", count)));
        edit(
            "raise the minimum of the autoscaler of",
            format!("from {} to {count}", scale.min),
            sets,
        )
    };
    let least = Amount::Count(scale.min.max(1).into());
    let first = (scale.min == 0).then(|| keep(least));
    let lever = site.lever(first.into_iter().chain(ladder(least, MORE_HARDWARE, keep)));
    site.cloning(id, lever.moving(site, "autoscale.min", scale.min))
}

/// Lets an autoscaler follow a queue that its service consumes, or else the requests that wait for a worker, beside its other metrics.
pub(super) fn scale_on_backlog(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let service = &site.model.services[id];
    let mut queues = site.model.queues.iter().enumerate();
    let (metric, target, words) =
        match queues.find(|(_, queue)| queue.consumers.iter().any(|target| target.service == id)) {
            Some((number, queue)) => (
                ScaleMetric::Backlog(number),
                json!({"queue": queue.name, "per_instance": service.workers}),
                format!("on the backlog of queue `{}`", queue.name),
            ),
            None => (
                ScaleMetric::QueueLength,
                json!({"queue_length": 4}),
                "on its queue length, too".to_owned(),
            ),
        };
    let mut followed = service.autoscale.as_ref()?.metrics.iter();
    if followed.any(|target| target.metric == metric) {
        return None;
    }
    let mut scale = site.value["autoscale"].as_object()?.clone();
    let mut metrics = scale
        .get("metrics")
        .and_then(Value::as_array)
        .cloned()
        .unwrap_or_default();
    for key in ["utilization", "cpu", "queue_length", "concurrency"] {
        metrics.extend(scale.remove(key).map(|target| json!({key: target})));
    }
    metrics.push(target);
    scale.insert("metrics".to_owned(), metrics.into());

    site.cloning(
        id,
        site.switch(
            "autoscale",
            words,
            [site.set("autoscale", yaml(&scale.into()))],
        ),
    )
}

pub(super) fn second(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let service = &site.model.services[id];
    let two = site.set("instances", 2);
    let lever = match service.discovery {
        _ if service.max_replicas() > 1 || service.autoscale.is_some() => return None,
        Discovery::Static => site.switch(
            "run a second instance of",
            "with health checks",
            [two, site.set("discovery", site.balancing().health_check)],
        ),
        _ => site.switch("run a second instance of", "", [two]),
    };
    site.cloning(id, lever)
}

pub(super) fn standby(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let service = &site.model.services[id];
    let by_name = (service.discovery != Discovery::Static
        && site.value["discovery"]["dns"].is_null())
    .then(|| site.set("discovery", "{dns: {ttl: 1s}}"));
    let promoted = |time| {
        let replication = site.set(
            "replication",
            format!("{{protocol: standby, promotion: {time}}}"),
        );
        edit(
            "give",
            format!("a standby that takes over within {time}"),
            [site.set("instances", 2), replication]
                .into_iter()
                .chain(by_name.clone()),
        )
    };
    let is_alone = service.max_replicas() == 1 && !service.has_leader();
    (is_alone && is_stateful(site.model, id) == Some(true)).then(|| Lever {
        // The slower one does nothing for a short outage.
        probe: 1,
        ..site.lever(["30s", "10s"].map(promoted))
    })
}

/// Copies of a database that take the calls of its reading endpoints.
pub(super) fn read_replicas(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let (model, name) = (site.model, &site.model.services[id].name);
    if is_stateful(model, id) != Some(true)
        || model.services[id].has_leader()
        || site.is_singled_out(id)
    {
        return None;
    }
    let reads = written_calls(site.loaded).into_iter().filter(|call| {
        call.target.service == id
            && !call.is_of_users()
            && endpoint_kind(model, call.target) == Some(EndpointKind::Read)
    });
    let rerouted = Vec::from_iter(reads.map(|call| {
        let endpoint = &model.services[id].endpoints[call.target.endpoint].name;
        Set::new(
            format!("{}.call", call.path),
            format!("{name}-replica.{endpoint}"),
        )
    }));
    let mut copy = site
        .loaded
        .sources
        .json(&site.owner.path)
        .filter(|_| !rerouted.is_empty())?;
    let replicas = |count: u32| {
        copy["instances"] = count.into();
        let sets = [Set::new(format!("services.{name}-replica"), yaml(&copy))]
            .into_iter()
            .chain(rerouted.clone());
        let noun = if count == 1 {
            "read replica"
        } else {
            "read replicas"
        };
        Edit {
            reach: count.into(),
            ..edit("send the reads of", format!("to {count} {noun}"), sets)
        }
    };
    Some(
        site.lever([1, 2, 3, 4].map(replicas))
            .but(Caveat::Assumes("reads may be slightly stale")),
    )
}

/// Goes on serving until callers have heard that an instance stops. The grace period includes that time.
pub(super) fn drain(site: &Site<'_>, id: ServiceId) -> Option<Lever> {
    let service = &site.model.services[id];
    let shutdown = service.lifecycle.shutdown;
    let longer = [5, 15, 30, 60, 120]
        .map(clock::Duration::from_secs)
        .into_iter()
        .filter(|time| *time > shutdown.pre_stop);
    let delay = |time: clock::Duration| {
        let grace = shutdown
            .grace
            .saturating_sub(shutdown.pre_stop)
            .saturating_add(time);
        let sets = [
            site.set("shutdown.pre_stop", time),
            site.set("shutdown.grace", grace),
        ];
        edit(
            "give",
            format!("a `pre_stop` of {time} and a `grace` of {grace}"),
            sets,
        )
    };
    let stops = service.autoscale.is_some()
        || site
            .model
            .deployments
            .iter()
            .any(|release| release.service == id);
    let lever = site.lever(longer.map(delay));
    stops.then(|| lever.moving(site, "shutdown.pre_stop", shutdown.pre_stop))
}

/// A canary only helps with a rollback.
pub(super) fn canary(site: &Site<'_>) -> Option<Lever> {
    let mut sets = vec![site.set("strategy", "canary")];
    if site.value["rollback"]["mode"] != "automatic" {
        let rollback = "{mode: automatic, detect: {error_rate: 5%, over: 10s}}";
        sets.push(site.set("rollback", rollback));
    }
    let lever = site.switch("make", "a canary with an automatic rollback", sets);
    let is_canary = word(&site.value["strategy"]) == Some("canary");
    (site.value["change"].is_object() && !is_canary).then_some(lever)
}

/// More nodes, with more instances of the stateless services to use them.
pub(super) fn more_nodes(site: &Site<'_>, zone: usize) -> Option<Lever> {
    let model = site.model;
    let today = Amount::Count(
        model.zones[zone]
            .nodes
            .filter(|_| model.zones[zone].node_size.is_limited())?
            .into(),
    );
    let movable = Vec::from_iter(model.services.iter().enumerate().filter(|(id, service)| {
        site.owner.places.contains(&service.name)
            && service.autoscale.is_none()
            && is_stateful(model, *id) == Some(false)
    }));
    let rungs = ladder(today, MORE_HARDWARE, |new| {
        let instances = movable.iter().map(|(_, service)| {
            let count = (f64::from(service.instances) * new.value() / today.value()).round();
            Set::new(
                format!("services.{}.instances", service.name),
                count.to_string(),
            )
        });
        let words = format!("from {today} to {new} nodes, and its stateless services in step");
        edit(
            "grow",
            words,
            [site.set("nodes", new)].into_iter().chain(instances),
        )
    });
    (!movable.is_empty()).then(|| resource(site, site.lever(rungs)))
}

pub(super) fn third_zone(site: &Site<'_>) -> Option<Lever> {
    let zones = &site.model.zones;
    // Other placements could escape a fault that names a node.
    let names_a_node = |fault: &Fault| matches!(fault.kind.place(), Some(Place::Node(..)));
    zones[0]
        .nodes
        .filter(|_| !site.model.faults.iter().any(names_a_node))?;
    let names = ["b", "c", "d"].map(|end| format!("{}-{end}", zones[0].name));
    let free = names
        .iter()
        .filter(|name| zones.iter().all(|zone| zone.name != **name));
    let sets = free
        .take(3_usize.saturating_sub(zones.len()))
        .map(|name| Set::new(format!("zones.{name}"), yaml(&site.value)));
    let everywhere = site
        .model
        .services
        .iter()
        .map(|service| service.name.clone());
    let lever = site
        .switch("use three zones", "", sets)
        .at(everywhere.collect());
    Some(Lever {
        subject: String::new(),
        ..lever
    })
}
