//! The names in a model, and what they refer to: services, endpoints, policies, stores, queues and
//! places.

mod places;

use crate::language::reader::{Reader, Spanned};
use crate::language::stores::StoreShape;
use crate::syntax::problem::Span;
use crate::syntax::suggest::{did_you_mean, listed};
use crate::syntax::tree::truncated;
use crate::types::{Place, PolicyId, QueueId, ServiceId, Target};
pub(crate) use places::PlaceKind;
use std::collections::BTreeMap;

/// The names of a model, in the order of the file; `None` where a section could not be read, so that
/// nothing in it is called unknown.
pub(crate) struct Names {
    /// With the number of nodes; `None`: one node per instance.
    pub(crate) zones: Option<Vec<(String, Option<u32>)>>,
    pub(crate) services: Option<Section<ServiceNames>>,
    pub(crate) workloads: Option<Section<String>>,
    pub(crate) policies: Option<Section<String>>,
    pub(crate) stores: Option<Section<StoreNames>>,
    pub(crate) queues: Option<Section<String>>,
    pub(crate) variables: Option<Section<String>>,
    /// The tables that a complete order writes.
    pub(crate) effects: Option<Vec<String>>,
}

/// What a section defines, in the order of the file, to be found by name in a model of any size.
pub(crate) struct Section<T> {
    pub(crate) entries: Vec<T>,
    numbers: BTreeMap<String, usize>,
}

impl<T: AsRef<str>> Section<T> {
    pub(crate) fn new(entries: Vec<T>) -> Self {
        let names = entries.iter().map(|entry| entry.as_ref().to_owned());
        Self {
            numbers: names.zip(0..).collect(),
            entries,
        }
    }

    /// The number of a name; reports one that is not there. `kind` says what it names.
    fn number(&self, name: &str, at: Span, kind: &str, cx: &mut Reader<'_>) -> Option<usize> {
        let found = self.numbers.get(name).copied();
        if found.is_none() {
            let none = match kind {
                "policy" => "the model has no `policies`".to_owned(),
                _ => format!("the model has no `{kind}s`"),
            };
            let known: Vec<&str> = self.entries.iter().map(AsRef::as_ref).collect();
            let message = format!("there is no {kind} `{}`", truncated(name));
            cx.problem(at, message)
                .help(did_you_mean(name, &known, "the model has", &none));
        }
        found
    }
}

pub(crate) struct StoreNames {
    pub(crate) name: String,
    /// `None` where it could not be read.
    pub(crate) owner: Option<ServiceId>,
    pub(crate) shape: Option<StoreShape>,
}

impl AsRef<str> for StoreNames {
    fn as_ref(&self) -> &str {
        &self.name
    }
}

/// What others need to know of a service before all services are read. The flags are false where it
/// could not be read.
pub(crate) struct ServiceNames {
    pub(crate) name: String,
    /// Its number of instances and its endpoints; `None` where it could not be read.
    pub(crate) known: Option<(u32, Vec<String>)>,
    pub(crate) external: bool,
    /// As it is written.
    pub(crate) cpu_share: f64,
    pub(crate) replicated: bool,
    /// Its replicas are standbys, without a log.
    pub(crate) standby: bool,
    pub(crate) autoscaled: bool,
    pub(crate) has_memory: bool,
    pub(crate) has_batching: bool,
    /// Whether it holds the partitions of a queue.
    pub(crate) broker: bool,
    /// Its pools of connections; `None` where they could not be read.
    pub(crate) pools: Option<Vec<String>>,
}

impl ServiceNames {
    /// How many times as long its `compute` steps take with this `run.work`, which multiplies only our own CPU time.
    pub(crate) fn slowdown_by(&self, work: f64) -> f64 {
        if self.external {
            1.0
        } else {
            1.0 + (work - 1.0) * self.cpu_share
        }
    }

    /// The share of these steps that is CPU time then.
    pub(crate) fn cpu_share_with(&self, work: f64) -> f64 {
        let slowdown = self.slowdown_by(work);
        (self.cpu_share + (slowdown - 1.0)) / slowdown
    }
}

impl AsRef<str> for ServiceNames {
    fn as_ref(&self) -> &str {
        &self.name
    }
}

impl Names {
    pub(crate) fn services(&self) -> &[ServiceNames] {
        let services = self.services.as_ref();
        services.map_or(&[], |services| &services.entries)
    }

    /// The endpoint that `SERVICE.ENDPOINT` names.
    pub(crate) fn target(&self, word: &Spanned<String>, cx: &mut Reader<'_>) -> Option<Target> {
        let (name, endpoint) = word.split_once('.').unwrap_or((word, ""));
        let service = self.service_at(name, word.span, cx)?;
        let (_, endpoints) = self.services()[service].known.as_ref()?;
        if endpoint.is_empty() {
            let targets: Vec<String> = endpoints.iter().map(|e| format!("{name}.{e}")).collect();
            let message = format!("`{}` is missing the endpoint", truncated(word));
            cx.problem(word.span, message)
                .help(format!("write {}", listed(&texts(&targets))));
            return None;
        }
        let found = endpoints.iter().position(|known| known == endpoint);
        if found.is_none() {
            let help = did_you_mean(endpoint, &texts(endpoints), "it has", "it has none");
            let endpoint = truncated(endpoint);
            let message = format!("service `{name}` has no endpoint `{endpoint}`");
            cx.problem(word.span, message).help(help);
        }
        Some(Target {
            service,
            endpoint: found?,
        })
    }

    /// The service of this name.
    pub(crate) fn service(&self, word: &Spanned<String>, cx: &mut Reader<'_>) -> Option<ServiceId> {
        self.service_at(word, word.span, cx)
    }

    fn service_at(&self, name: &str, at: Span, cx: &mut Reader<'_>) -> Option<ServiceId> {
        self.services.as_ref()?.number(name, at, "service", cx)
    }

    /// The service of this name, if there is one.
    pub(crate) fn find_service(&self, name: &str) -> Option<ServiceId> {
        self.services.as_ref()?.numbers.get(name).copied()
    }

    /// Whether the model names no zones, so that there is only the implied one.
    pub(crate) fn has_no_zones(&self) -> bool {
        matches!(self.zones(), [(_, None)])
    }

    pub(crate) fn is_replicated(&self, service: ServiceId) -> bool {
        self.services()[service].replicated
    }

    pub(crate) fn has_log(&self, service: ServiceId) -> bool {
        self.is_replicated(service) && !self.services()[service].standby
    }

    pub(crate) fn is_broker(&self, service: ServiceId) -> bool {
        self.services()[service].broker
    }

    pub(crate) fn is_autoscaled(&self, service: ServiceId) -> bool {
        self.services()[service].autoscaled
    }

    /// The service of this name, which must have a leader.
    pub(crate) fn replicated(
        &self,
        word: &Spanned<String>,
        cx: &mut Reader<'_>,
    ) -> Option<ServiceId> {
        let service = self.service(word, cx)?;
        let names = &self.services()[service];
        if names.known.is_some() && !names.replicated {
            let name = &names.name;
            let message = format!("`{name}` has no leader: it is not replicated");
            cx.problem(word.span, message).help(format!(
                "add `replication` to `services.{name}`, or crash an `instance` or the whole `service`"
            ));
            return None;
        }
        Some(service)
    }

    /// The name of a service that was found.
    pub(crate) fn service_name(&self, service: ServiceId) -> &str {
        &self.services()[service].name
    }

    /// The policy of this name.
    pub(crate) fn policy(&self, word: &Spanned<String>, cx: &mut Reader<'_>) -> Option<PolicyId> {
        let policies = self.policies.as_ref()?;
        policies.number(word, word.span, "policy", cx)
    }

    /// The pool of this name of a service.
    pub(crate) fn pool(
        &self,
        service: ServiceId,
        word: &Spanned<String>,
        cx: &mut Reader<'_>,
    ) -> Option<usize> {
        let service = &self.services()[service];
        let pools = service.pools.as_ref()?;
        let found = pools.iter().position(|pool| *pool == word.value);
        if found.is_none() {
            let (name, pool) = (&service.name, truncated(word));
            let none = format!("add `pools: {{{pool}: {{size: 10}}}}` to the service");
            let help = did_you_mean(word, &texts(pools), "it has", &none);
            let message = format!("service `{name}` has no pool `{pool}`");
            cx.problem(word.span, message).help(help);
        }
        found
    }

    /// The queue of this name.
    pub(crate) fn queue(&self, word: &Spanned<String>, cx: &mut Reader<'_>) -> Option<QueueId> {
        let queues = self.queues.as_ref()?;
        queues.number(word, word.span, "queue", cx)
    }

    /// The variable of this name.
    pub(crate) fn variable(&self, word: &Spanned<String>, cx: &mut Reader<'_>) -> Option<usize> {
        self.variables
            .as_ref()?
            .number(word, word.span, "variable", cx)
    }

    /// The store of this name.
    pub(crate) fn store(&self, word: &Spanned<String>, cx: &mut Reader<'_>) -> Option<usize> {
        self.store_at(word, word.span, cx)
    }

    /// The store of this name, which is written at `at`.
    pub(crate) fn store_at(&self, name: &str, at: Span, cx: &mut Reader<'_>) -> Option<usize> {
        self.stores.as_ref()?.number(name, at, "store", cx)
    }

    /// The workload of this name.
    pub(crate) fn workload(&self, word: &Spanned<String>, cx: &mut Reader<'_>) -> Option<usize> {
        match self.place(word, &[PlaceKind::Workload], cx) {
            Some(Place::Workload(workload)) => Some(workload),
            _ => None,
        }
    }
}

fn texts(names: &[String]) -> Vec<&str> {
    names.iter().map(String::as_str).collect()
}
