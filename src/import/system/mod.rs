//! A system as known from files: each value with its origin. Readers fill it, and `write` turns it into a
//! model.

mod account;
mod autoscaler;
pub(crate) mod checks;
mod client;
mod code_names;
pub(crate) mod data;
pub(crate) mod eureka;
pub(crate) mod kafka;
mod ledger;
mod load;
mod load_step;
pub(crate) mod machines;
mod notes;
mod occupancy;
mod origin;
pub(crate) mod roles;
pub(crate) mod routes;
mod runtime;
mod settings;
mod sites;
mod start;
mod step;

pub use account::{Gap, GapKind, MetricUse, MetricsAccount};
pub(crate) use autoscaler::{Autoscaler, Backlog, Zero};
pub(crate) use client::{Calls, Client};
pub(crate) use code_names::{CodeNames, Unmatched, telling_words};
pub(crate) use ledger::Weight;
pub(crate) use load::{CALLERS_LIMIT, CallLimit, CpuShare, IDLE, Load};
pub(crate) use load_step::TracedArrivals;
pub use load_step::{LoadStep, LoadSteps, Pace, StepRequests};
pub(crate) use notes::{ABANDONED, ParseError, said};
pub use notes::{Note, Question, Unreadable};
pub(crate) use occupancy::InUse;
pub use occupancy::{RecordedUse, UsedResource};
pub(crate) use origin::{Origin, Sourced};
pub(crate) use routes::{Paths, Route, Split};
pub(crate) use runtime::{Holding, Pool, Runtime};
pub(crate) use settings::{CallSettings, Slot, users_of};
pub(crate) use sites::{Addition, Site, Sites};
pub(crate) use start::StartTimes;
pub(crate) use step::{Endpoint, Need, Step};

use crate::notation::{Distribution, Words};
use machines::{Machine, Placement, Zone};
use std::collections::{BTreeMap, BTreeSet};

/// The content of all files.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct System {
    /// The names of the files.
    pub(crate) files: BTreeSet<String>,
    /// A service keeps its name, and only `service` adds one.
    pub(crate) services: Vec<Service>,
    /// The position of each service.
    places: BTreeMap<String, usize>,
    pub(crate) machines: Vec<Machine>,
    /// The node of each pod.
    pub(crate) pods: BTreeMap<String, String>,
    /// What the machines become once the system is complete.
    pub(crate) zones: Vec<Zone>,
    pub(crate) workloads: Vec<Workload>,
    /// Measurements of some workloads in traces.
    pub(crate) measured: Vec<Measured>,
    /// By position in `measured`: the name of the workload, where simulated traces have it.
    pub(crate) measured_names: BTreeMap<usize, String>,
    /// Why there are traces, and no measurements.
    pub(crate) why_unmeasured: Option<&'static str>,
    pub(crate) traced: TracedArrivals,
    /// What load tests and recordings show at steady loads.
    pub(crate) steps: Vec<LoadStep>,
    /// Whether metrics have given the services their times.
    pub(crate) is_timed: bool,
    pub(crate) account: MetricsAccount,
    /// Whether the traces have only a part of all requests.
    pub(crate) is_sampled: bool,
    pub(crate) queues: Vec<Queue>,
    pub(crate) kafka: Vec<kafka::KafkaSettings>,
    /// Caller, callee, and the time of both directions together.
    pub(crate) links: Vec<(String, String, Sourced<Distribution>)>,
    /// The time of a message from or to a user, which only simulated traces show.
    pub(crate) user_latency: Option<Sourced<Distribution>>,
    /// Settings of callers for calls to a service.
    pub(crate) settings: Vec<CallSettings>,
    /// What spans say about calls: the caller, the service that answered, and the host that was asked.
    pub(crate) hosts_called: Vec<[String; 3]>,
    pub(crate) faults: Vec<Sourced<String>>,
    /// The faults that proxies inject, which become a scenario.
    pub(crate) injected: Vec<Sourced<String>>,
    pub(crate) splits: Vec<Split>,
    /// Services that load generators call, with the number of users.
    pub(crate) users: Vec<(String, Sourced<u32>)>,
    /// Rates from metrics, kept until all workloads are known.
    pub(crate) recorded: Vec<Recorded>,
    /// The duration of recorded rates in seconds.
    pub(crate) length: Option<(f64, Origin)>,
    pub(crate) notes: Vec<Note>,
    /// Those of the notes that the model repeats as its `doubts`.
    pub(crate) doubts: Vec<Note>,
    /// What only the user can say, the most important first.
    pub(crate) questions: Vec<Question>,
    /// The same as doubts of the model.
    pub(crate) open: Vec<String>,
    pub(crate) code_names: CodeNames,
    /// Caller and callee, where the evidence is too weak for a call.
    pub(crate) possible_calls: BTreeSet<(String, String)>,
    pub(crate) ledger: ledger::Ledger,
    /// What services are called in the files, where a model cannot have that name.
    pub(crate) originals: BTreeMap<String, String>,
    /// Where values can be added to the files; only an export collects that.
    pub(crate) sites: Option<Sites>,
}

/// Measurements of the requests of a workload.
#[derive(Clone, PartialEq, Debug)]
pub struct Measured {
    /// `SERVICE.ENDPOINT`, as the workload's `target`.
    pub target: String,
    /// The number of requests.
    pub requests: usize,
    /// The number of failed ones among them.
    pub failed: usize,
    /// For each successful request the milliseconds from its arrival at the service to the answer, in the order of
    /// arrival. Simulated traces have the time that the user waited, and may lack the fastest requests.
    pub latency_ms: Vec<f64>,
}

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Service {
    pub(crate) name: String,
    /// What traces call the Deployment, StatefulSet or container in which it runs.
    pub(crate) aliases: Vec<String>,
    pub(crate) instances: Option<Sourced<u32>>,
    pub(crate) placement: Placement,
    /// Whether it is no store, and neither has spans nor is in a file.
    pub(crate) is_third_party: bool,
    /// Its CPU limit, in cores.
    pub(crate) cores: Option<Sourced<f64>>,
    /// Whether that limit is no quota that stops it, but one of `GOMAXPROCS` or `cpuset`.
    pub(crate) is_never_throttled: bool,
    /// The CPU that all its instances used together while they were traced, in cores.
    pub(crate) cpu_used: Option<Sourced<f64>>,
    pub(crate) autoscaler: Option<Sourced<Autoscaler>>,
    /// Whether its health check is only valid with the balancer that it has, which no other file may then replace.
    pub(crate) keeps_balancer: bool,
    pub(crate) http_checks: Vec<Sourced<checks::HttpCheck>>,
    pub(crate) runtime: Runtime,
    pub(crate) start: StartTimes,
    pub(crate) client: Client,
    pub(crate) eureka: Option<eureka::Eureka>,
    pub(crate) load: Load,
    pub(crate) cpu: CpuShare,
    /// Whether the spans of its callers say that it is a data store.
    pub(crate) is_store: bool,
    /// Whether each of its instances has data of its own, if there is evidence.
    pub(crate) stateful: Option<Sourced<bool>>,
    /// Whether its image is that of a message broker.
    pub(crate) is_broker: bool,
    /// Whether that broker is Kafka.
    pub(crate) is_kafka: bool,
    /// Settings that are copied to the model: the key, and its value in YAML.
    pub(crate) keys: Vec<(&'static str, Sourced<String>)>,
    pub(crate) endpoints: Vec<Endpoint>,
    /// Whether requests reach it from outside.
    pub(crate) entry: bool,
    /// Whether nothing but a port on its machine shows that.
    pub(crate) has_only_port: bool,
    /// Whether nothing can call it, as it has no port.
    pub(crate) is_unexposed: bool,
    /// Whether its settings have the address of another application.
    pub(crate) has_addresses: bool,
    /// Why it is in the model, if only an address names it.
    pub(crate) guess: Option<Origin>,
    /// Why it has a workload, if that is a guess.
    pub(crate) assumed_users: Option<Origin>,
    pub(crate) role: roles::Role,
    /// Services that it calls according to configuration; used if no trace shows its handlers.
    pub(crate) callees: Vec<Sourced<String>>,
    /// Those of the callees that are in its steps only by a guess.
    pub(crate) assumed_calls: BTreeMap<String, Origin>,
    /// Those of the callees to which it passes requests on, as a proxy: each request takes one. With the share of the
    /// requests if a file says it.
    pub(crate) routes: Vec<(String, Option<u32>)>,
    /// The routes whose settings depend on the path of a request.
    pub(crate) paths: Vec<Route>,
}

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Workload {
    pub(crate) name: String,
    pub(crate) service: String,
    pub(crate) endpoint: String,
    pub(crate) rate: Sourced<Rate>,
    /// The number of users, each of which waits for its answer; replaces the rate.
    pub(crate) users: Option<Sourced<u32>>,
}

/// Requests per second.
#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Rate {
    Constant(f64),
    /// Its values, each with the second from which it applies, and the total number of seconds.
    Profile(Vec<(f64, f64)>, f64),
}

impl Rate {
    pub(crate) fn mean(&self) -> f64 {
        match self {
            Self::Constant(rate) => *rate,
            Self::Profile(points, length) => {
                let ends = points.iter().skip(1).map(|(at, _)| at).chain([length]);
                let parts = points.iter().zip(ends);
                parts
                    .map(|((at, rate), end)| rate * (end - at))
                    .sum::<f64>()
                    / length
            }
        }
    }

    pub(crate) fn scaled(&self, factor: f64) -> Self {
        match self {
            Self::Constant(rate) => Self::Constant(rate * factor),
            Self::Profile(points, length) => {
                let points = points.iter().map(|(at, rate)| (*at, rate * factor));
                Self::Profile(points.collect(), *length)
            }
        }
    }
}

/// A rate that was recorded for one service, or for all together.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Recorded {
    pub(crate) service: Option<String>,
    pub(crate) rate: Sourced<Rate>,
}

#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct Queue {
    pub(crate) name: String,
    /// The service and the endpoint of each.
    pub(crate) consumers: Vec<(String, String)>,
    /// The service for whose messages it stands, if it was made of one.
    pub(crate) broker: Option<String>,
    pub(crate) keys: QueueKeys,
    /// For how long traced handlers usually waited for a publish.
    pub(crate) publish_ns: Option<f64>,
}

impl Queue {
    /// Whether it has the settings of a Kafka topic.
    pub(crate) fn is_topic(&self) -> bool {
        self.keys.contains_key("preset")
    }

    /// Why its producers and consumers are a guess, if they are.
    pub(crate) fn guess(&self) -> Option<Origin> {
        let broker = self.broker.as_ref()?;
        Some(Origin::Assumed(format!(
            "no trace shows the messages of {broker}"
        )))
    }
}

/// Settings that are copied to the model, by their paths below a queue.
pub(crate) type QueueKeys = BTreeMap<&'static str, Sourced<String>>;

impl Service {
    /// Its instances, and at least one.
    pub(crate) fn instance_count(&self) -> u32 {
        self.instances
            .as_ref()
            .map_or(1, |count| count.value.max(1))
    }

    /// Sets the number of instances by a proxy's list of servers, unless another file gives it.
    pub(crate) fn infer_instances(&mut self, servers: usize, origin: Origin) {
        self.instances
            .get_or_insert(Sourced::new(servers as u32, origin));
    }

    /// Whether traces show what it does. Holds until the system is completed.
    pub(crate) fn is_traced(&self) -> bool {
        let mut endpoints = self.endpoints.iter();
        endpoints.any(|endpoint| !endpoint.steps.is_empty())
    }

    /// Service and endpoint of all its calls, in order.
    pub(crate) fn calls(&self) -> impl Iterator<Item = (&str, &str)> {
        let endpoints = self.endpoints.iter();
        endpoints.flat_map(|endpoint| Step::calls(&endpoint.steps, |_| true))
    }

    /// The services that it calls by its traces or its configuration, each once.
    pub(crate) fn all_callees(&self) -> Vec<String> {
        let configured = self.callees.iter().map(|to| &*to.value);
        let all = BTreeSet::from_iter(configured.chain(self.calls().map(|(to, _)| to)));
        all.into_iter().map(str::to_owned).collect()
    }

    /// Marks the calls of those of these callees that are guesses.
    pub(crate) fn mark_guesses(&mut self, is_called: impl Fn(&str) -> bool) {
        for Sourced { value, origin } in &self.callees {
            if origin.is_assumed() && is_called(value) {
                self.assumed_calls.insert(value.clone(), origin.clone());
            }
        }
    }

    /// Whether its configuration names this service.
    pub(crate) fn names(&self, callee: &str) -> bool {
        self.callees.iter().any(|known| known.value == callee)
    }

    /// Whether it is a proxy in front of this service.
    pub(crate) fn passes_to(&self, service: &str) -> bool {
        self.routes.iter().any(|(to, _)| to == service)
    }

    /// Whether it is a store to which applications keep a pool of connections, by its spans or its name.
    pub(crate) fn is_database(&self) -> bool {
        let has = |words: Words| self.name.split(['-', '_']).any(|word| words.end(word));
        let is_named = has(Words("db database sql postgres pg pgbouncer mongo"));
        (self.is_store || is_named) && !has(Words("redis valkey memcached cache"))
    }

    /// Whether it is stateful, or its name suggests that.
    pub(crate) fn keeps_data(&self) -> bool {
        let is_stateful = self.stateful.as_ref().is_some_and(|stated| stated.value);
        is_stateful || self.is_store || self.is_database()
    }

    /// The value of a key that is copied to the model.
    pub(crate) fn get(&self, key: &str) -> Option<&Sourced<String>> {
        let found = self.keys.iter().find(|(other, _)| *other == key);
        found.map(|(_, value)| value)
    }

    /// The same if a file has set it.
    pub(crate) fn declared(&self, key: &str) -> Option<&str> {
        let known = self.get(key)?;
        known.origin.is_declared().then_some(&known.value)
    }

    /// Sets a key that is copied to the model.
    pub(crate) fn set(&mut self, key: &'static str, value: impl ToString, origin: Origin) {
        let known = Sourced::new(value.to_string(), origin);
        match self.keys.iter_mut().find(|(other, _)| *other == key) {
            Some(_) if key == "balancer" && self.keeps_balancer => {}
            Some((_, old)) => *old = known,
            None => self.keys.push((key, known)),
        }
    }
}

impl System {
    /// Whether the files have given nothing to make a model of.
    pub(crate) fn is_empty(&self) -> bool {
        self.services.is_empty() && self.settings.is_empty() && self.kafka.is_empty()
    }

    /// The service with this name, which is created if necessary.
    pub(crate) fn service(&mut self, name: &str) -> &mut Service {
        let is_there = |at: &usize| self.services.get(*at).is_some_and(|one| one.name == name);
        // Services may have been removed or sorted.
        if self.places.len() != self.services.len() || !self.places.get(name).is_none_or(is_there) {
            let names = self.services.iter().map(|service| service.name.clone());
            self.places = names.zip(0..).collect();
        }
        let at = self.places.get(name).copied().unwrap_or_else(|| {
            self.places.insert(name.to_owned(), self.services.len());
            self.services.push(Service {
                name: name.to_owned(),
                ..Service::default()
            });
            self.services.len() - 1
        });
        &mut self.services[at]
    }

    pub(crate) fn find(&self, name: &str) -> Option<&Service> {
        let known = self.places.get(name).and_then(|at| self.services.get(*at));
        let is_it = |service: &&Service| service.name == name;
        known
            .filter(is_it)
            .or_else(|| self.services.iter().find(is_it))
    }

    /// The names of some services.
    pub(crate) fn names_of(&self, is_wanted: impl Fn(&Service) -> bool) -> Vec<String> {
        let wanted = self.services.iter().filter(|service| is_wanted(service));
        wanted.map(|service| service.name.clone()).collect()
    }

    /// Whether the configuration of any service names this one.
    pub(crate) fn is_named(&self, callee: &str) -> bool {
        self.services.iter().any(|service| service.names(callee))
    }

    /// The instances of all services but those of third parties.
    pub(crate) fn instance_count(&self) -> u32 {
        let own = self.services.iter().filter(|one| !one.is_third_party);
        own.fold(0, |sum, one| sum.saturating_add(one.instance_count()))
    }

    /// Sets a key of a service.
    pub(crate) fn set(&mut self, name: &str, key: &'static str, to: impl ToString, origin: Origin) {
        self.service(name).set(key, to, origin);
    }

    /// The requests per second of all workloads.
    pub(crate) fn rate(&self) -> f64 {
        let workloads = self.workloads.iter();
        workloads.map(|workload| workload.rate.value.mean()).sum()
    }

    /// Notes that a service calls another one. Returns `false` if that was known.
    pub(crate) fn add_call(&mut self, from: &str, to: &str, origin: Origin) -> bool {
        self.service(to);
        let service = self.service(from);
        let new = from != to && !service.names(to);
        if new {
            service.callees.push(Sourced::new(to.to_owned(), origin));
        } else if let Some(known) = service.callees.iter_mut().find(|known| known.value == to)
            && known.origin.is_assumed()
            && origin.is_declared()
        {
            known.origin = origin;
        }
        new
    }

    /// Notes that a service passes some of its requests on to another one.
    pub(crate) fn route(&mut self, from: &str, to: &str, origin: Origin) {
        self.weighted_route(from, to, None, origin);
    }

    /// The same with a share of the requests.
    pub(crate) fn weighted_route(
        &mut self,
        from: &str,
        to: &str,
        weight: Option<u32>,
        origin: Origin,
    ) {
        self.add_call(from, to, origin);
        let routes = &mut self.service(from).routes;
        if from != to && !routes.iter().any(|(known, _)| known == to) {
            routes.push((to.to_owned(), weight));
        }
    }

    /// Keeps the name that a service has in the files, if it has letters that a model's names cannot have.
    pub(crate) fn original(&mut self, service: &str, text: &str) {
        if !text.is_ascii() && !self.originals.contains_key(service) {
            self.originals.insert(service.to_owned(), text.to_owned());
        }
    }

    /// Adds an endpoint from configuration; an existing one is kept.
    pub(crate) fn endpoint(&mut self, service: &str, name: &str) {
        let endpoints = &mut self.service(service).endpoints;
        if !endpoints.iter().any(|known| known.name == name) {
            endpoints.push(Endpoint::new(name.to_owned(), Vec::new()));
        }
    }
}
