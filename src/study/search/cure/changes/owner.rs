//! The parts of a model that a change may have as its owner.

use super::software::Software;
use crate::cure::change::listed;
use itertools::Itertools;
use model::{
    CallSite, EventId, FaultKind, Loaded, Model, QueueId, ServiceId, Target, call_sites,
    endpoint_kind, timeline, written_calls,
};
use serde_json::Value;
use sorted::Ordered;

pub(super) enum Part {
    Service(ServiceId),
    /// An `external` service.
    ThirdParty(ServiceId),
    Endpoint(Target),
    Calls(Calls),
    Queue(QueueId),
    Workload(usize),
    Zone(usize),
    Deployment,
    /// Also one that is written as a fault.
    Push,
    /// The delivery of all pushes.
    Config,
    /// A store or a variable.
    Data,
}

/// The calls with one policy, or some that have none.
pub(super) struct Calls {
    pub(super) targets: Vec<Target>,
    /// Whether workloads make some of them.
    pub(super) is_of_users: bool,
    /// The paths of the calls, if they have no policy yet.
    pub(super) bare: Vec<String>,
}

pub struct Owner {
    pub(super) part: Part,
    pub path: String,
    pub(super) subject: String,
    pub places: Vec<String>,
    /// What makes the calls, or chooses among the instances of the service.
    pub(super) software: Option<&'static Software>,
    /// Whether it is a proxy, its handler, or the calls that proxies make.
    pub(super) is_in_proxy: bool,
}

impl Owner {
    pub fn all(loaded: &Loaded) -> Vec<Self> {
        let (model, mut all) = (&loaded.model, Vec::new());
        let name_of = |service: ServiceId| model.services[service].name.clone();
        let calls = call_sites(model)
            .into_iter()
            .ordered_by_key(|call| call.target.service)
            .collect_vec();
        let balancing = |service: ServiceId| {
            let [start, end] = [service, service + 1]
                .map(|id| calls.partition_point(|call| call.target.service < id));
            Software::of_balancing(loaded, &calls[start..end])
        };
        let mut add = |part: Part, path: String, subject: String, places: Vec<String>| {
            let (software, service) = match part {
                Part::Service(id) | Part::ThirdParty(id) => (balancing(id), Some(id)),
                Part::Endpoint(target) => (None, Some(target.service)),
                _ => (None, None),
            };
            all.push(Self {
                software,
                is_in_proxy: service.is_some_and(|id| Software::of_proxy(loaded, id).is_some()),
                part,
                path,
                subject,
                places,
            });
        };
        for (id, service) in model.services.iter().enumerate() {
            let name = &service.name;
            let consumed = model
                .queues
                .iter()
                .filter(|queue| queue.consumers.iter().any(|target| target.service == id));
            let places = Vec::from_iter(
                [name]
                    .into_iter()
                    .chain(consumed.map(|queue| &queue.name))
                    .cloned(),
            );
            let (path, subject) = (format!("services.{name}"), format!("`{name}`"));
            let part = if model.is_external(id) {
                Part::ThirdParty(id)
            } else {
                Part::Service(id)
            };
            add(part, path.clone(), subject, places.clone());
            for (endpoint, own) in service.endpoints.iter().enumerate() {
                let target = Target {
                    service: id,
                    endpoint,
                };
                let (path, subject) = (
                    format!("{path}.endpoints.{}", own.name),
                    format!("`{name}.{}`", own.name),
                );
                add(Part::Endpoint(target), path, subject, places.clone());
            }
        }
        let mut add_named = |part, noun: &str, name: &str, places| {
            let (path, subject) = (format!("{noun}s.{name}"), format!("{noun} `{name}`"));
            add(part, path, subject, places);
        };
        for (id, queue) in model.queues.iter().enumerate() {
            let name = &queue.name;
            let others = queue
                .consumers
                .iter()
                .map(|target| target.service)
                .chain(queue.broker);
            let places = others.map(name_of).chain([name.clone()]).collect();
            add_named(Part::Queue(id), "queue", name, places);
        }
        for (id, workload) in model.workloads.iter().enumerate() {
            let (name, places) = (&workload.name, vec![name_of(workload.target.service)]);
            add_named(Part::Workload(id), "workload", name, places);
        }
        for (id, zone) in model.zones.iter().enumerate() {
            let inside =
                (0..model.services.len()).filter(|service| model.zones_of(*service).contains(&id));
            let name = &zone.name;
            add_named(Part::Zone(id), "zone", name, inside.map(name_of).collect());
        }
        for store in &model.stores {
            let name = &store.name;
            add_named(Part::Data, "store", name, vec![name_of(store.owner)]);
        }
        let everywhere = || Vec::from_iter((0..model.services.len()).map(name_of));
        for name in model.variables.iter().map(|variable| &variable.name) {
            add_named(Part::Data, "variable", name, everywhere());
        }
        if model.config.is_some() {
            add(
                Part::Config,
                "config".to_owned(),
                "config changes".to_owned(),
                everywhere(),
            );
        }
        for event in timeline(model) {
            let (places, at) = (
                Vec::from_iter(event.target.map(name_of)),
                event.start.unwrap_or(clock::Instant::ZERO),
            );
            let (part, subject) = match event.id {
                EventId::Deployment(_) => (
                    Part::Deployment,
                    format!("the release of `{}` at {at}", places[0]),
                ),
                EventId::Push(_) => (Part::Push, format!("the config change at {at}")),
                EventId::Fault(number)
                    if matches!(model.faults[number].kind, FaultKind::Config { .. }) =>
                {
                    (Part::Push, format!("the config change at {at}"))
                }
                _ => continue,
            };
            add(part, event.path, subject, places);
        }
        all.extend(Self::of_policies(loaded));
        all.extend(Self::of_bare_calls(loaded));
        all
    }

    /// The owner of calls that have this policy, or would get it.
    fn of_calls(loaded: &Loaded, sites: &[CallSite], policy: &str, subject: String) -> Self {
        let model = &loaded.model;
        let targets = Vec::from_iter(sites.iter().map(|site| site.target).ordered().dedup());
        let bare = sites.iter().filter(|site| site.policy.is_none());
        let services = targets.iter().map(|own| own.service).unique();
        Self {
            places: services.map(|id| model.services[id].name.clone()).collect(),
            part: Part::Calls(Calls {
                targets,
                is_of_users: sites.iter().any(CallSite::is_of_users),
                bare: bare.map(|site| site.path.clone()).collect(),
            }),
            path: format!("policies.{policy}"),
            software: Software::of_calls(loaded, sites),
            is_in_proxy: Software::of_callers(loaded, sites).is_some(),
            subject,
        }
    }

    fn of_policies(loaded: &Loaded) -> impl Iterator<Item = Self> {
        let model = &loaded.model;
        let sites = call_sites(model);
        model.policies.iter().enumerate().map(move |(id, policy)| {
            let own = Vec::from_iter(sites.iter().filter(|site| site.policy == Some(id)).cloned());
            Self::of_calls(
                loaded,
                &own,
                &policy.name,
                format!("policy `{}`", policy.name),
            )
        })
    }

    /// Calls of one service get a new policy together, if they are alike in what may be done to them.
    fn of_bare_calls(loaded: &Loaded) -> Vec<Self> {
        let model = &loaded.model;
        let group = |call: &CallSite| {
            let kind = endpoint_kind(model, call.target);
            (call.target.service, call.is_of_users(), kind)
        };
        let bare = written_calls(loaded)
            .into_iter()
            .filter(|call| call.policy.is_none());
        let mut taken = Vec::from_iter(model.policies.iter().map(|policy| policy.name.clone()));
        let mut owners = Vec::new();
        for ((service, ..), own) in &bare.ordered_by_cached_key(group).chunk_by(group) {
            let (own, callee) = (Vec::from_iter(own), &model.services[service].name);
            let names = (1..).map(|number| match number {
                1 => format!("to-{callee}"),
                _ => format!("to-{callee}-{number}"),
            });
            let name = { names }
                .find(|name| !taken.contains(name))
                .unwrap_or_default();
            let callers = own.iter().map(|call| call.caller.name(model)).unique();
            let callers = listed(callers.map(|name| format!("`{name}`")).collect());
            let subject = match own.iter().map(|call| call.target).all_equal_value() {
                Ok(target) => format!("calls from {callers} to `{}`", model.target_name(target)),
                Err(_) => format!("calls from {callers} to `{callee}`"),
            };
            owners.push(Self::of_calls(loaded, &own, &name, subject));
            taken.push(name);
        }
        owners
    }
}

/// The endpoint of a `call` step.
pub(super) fn called(model: &Model, step: &Value) -> Option<Target> {
    let (service, endpoint) = step.get("call")?.as_str()?.split_once('.')?;
    let (service, callee) = model
        .services
        .iter()
        .find_position(|own| own.name == service)?;
    let endpoint = callee
        .endpoints
        .iter()
        .position(|own| own.name == endpoint)?;
    Some(Target { service, endpoint })
}

/// A value at a path, and all values within it with their paths.
pub(in crate::cure) fn values_within<'v>(value: &'v Value, path: &str) -> Vec<(String, &'v Value)> {
    let mut all = vec![(path.to_owned(), value)];
    for (key, inner) in value.as_object().into_iter().flatten() {
        all.extend(values_within(inner, &format!("{path}.{key}")));
    }
    for (index, inner) in value.as_array().into_iter().flatten().enumerate() {
        all.extend(values_within(inner, &format!("{path}.{index}")));
    }
    all
}
