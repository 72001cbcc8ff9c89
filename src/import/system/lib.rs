//! A system as known from files: each value with its origin. Readers fill it, and `write` turns it into a
//! model.
#![allow(
    missing_docs,
    reason = "many items are public only to other crates and tests of stormglass"
)]

mod account;
mod autoscaler;
pub mod checks;
mod client;
mod code_names;
pub mod data;
pub mod eureka;
pub mod kafka;
mod ledger;
mod load;
mod load_step;
pub mod machines;
pub mod notation;
mod notes;
mod occupancy;
mod origin;
pub mod roles;
pub mod routes;
mod runtime;
mod settings;
mod sites;
mod start;
mod step;

pub use account::{Gap, GapKind, MetricUse, MetricsAccount};
pub use autoscaler::{Autoscaler, Backlog, Zero};
pub use client::{Calls, Client};
pub(crate) use code_names::CodeNames;
pub use code_names::{Unmatched, telling_words};
pub use ledger::Weight;
pub(crate) use load::Load;
pub use load::{CALLERS_LIMIT, CallLimit, CpuShare, IDLE};
pub(crate) use load_step::TracedArrivals;
pub use load_step::{LoadStep, LoadSteps, Pace, StepRequests, Successes};
pub use notes::{ABANDONED, ParseError, said};
pub use notes::{Note, Question, Unreadable};
pub use occupancy::InUse;
pub use occupancy::{RecordedUse, UsedResource};
pub use origin::{Origin, Sourced};
pub use routes::{Paths, Route, Split};
pub use runtime::{Holding, Pool, Runtime};
pub use settings::{CallSettings, Slot, users_of};
pub use sites::{Addition, Site, Sites};
pub use start::StartTimes;
pub use step::{Endpoint, Need, Step};

use crate::notation::{Distribution, Words};
use machines::{Machine, Placement, Zone};
use sorted::{SortedMap, SortedSet};

/// The content of all files.
#[derive(Clone, PartialEq, Debug, Default)]
pub struct System {
    /// The names of the files.
    pub files: SortedSet<String>,
    /// A service keeps its name, and only `service` adds one.
    pub services: Vec<Service>,
    /// The position of each service.
    places: SortedMap<String, usize>,
    pub machines: Vec<Machine>,
    /// The node of each pod.
    pub pods: SortedMap<String, String>,
    /// What the machines become once the system is complete.
    pub zones: Vec<Zone>,
    pub workloads: Vec<Workload>,
    /// Measurements of some workloads in traces.
    pub measured: Vec<Measured>,
    /// By position in `measured`: the name of the workload, where simulated traces have it.
    pub measured_names: SortedMap<usize, String>,
    /// Why there are traces, and no measurements.
    pub why_unmeasured: Option<&'static str>,
    pub traced: TracedArrivals,
    /// What load tests and recordings show at steady loads.
    pub steps: Vec<LoadStep>,
    /// Whether metrics have given the services their times.
    pub is_timed: bool,
    pub account: MetricsAccount,
    /// Whether the traces have only a part of all requests.
    pub is_sampled: bool,
    pub queues: Vec<Queue>,
    pub kafka: Vec<kafka::KafkaSettings>,
    /// Caller, callee, and the time of both directions together.
    pub links: Vec<(String, String, Sourced<Distribution>)>,
    /// The time of a message from or to a user, which only simulated traces show.
    pub user_latency: Option<Sourced<Distribution>>,
    /// Settings of callers for calls to a service.
    pub settings: Vec<CallSettings>,
    /// What spans say about calls: the caller, the service that answered, and the host that was asked.
    pub hosts_called: Vec<[String; 3]>,
    pub faults: Vec<Sourced<String>>,
    /// The faults that proxies inject, which become a scenario.
    pub injected: Vec<Sourced<String>>,
    pub splits: Vec<Split>,
    /// Services that load generators call, with the number of users.
    pub users: Vec<(String, Sourced<u32>)>,
    /// Rates from metrics, kept until all workloads are known.
    pub recorded: Vec<Recorded>,
    /// The duration of recorded rates in seconds.
    pub length: Option<(f64, Origin)>,
    pub notes: Vec<Note>,
    /// Those of the notes that the model repeats as its `doubts`.
    pub doubts: Vec<Note>,
    /// What only the user can say, the most important first.
    pub questions: Vec<Question>,
    /// The same as doubts of the model.
    pub open: Vec<String>,
    pub code_names: CodeNames,
    /// Caller and callee, where the evidence is too weak for a call.
    pub possible_calls: SortedSet<(String, String)>,
    pub ledger: ledger::Ledger,
    /// What services are called in the files, where a model cannot have that name.
    pub originals: SortedMap<String, String>,
    /// Where values can be added to the files; only an export collects that.
    pub sites: Option<Sites>,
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
pub struct Service {
    pub name: String,
    /// What traces call the Deployment, StatefulSet or container in which it runs.
    pub aliases: Vec<String>,
    pub instances: Option<Sourced<u32>>,
    pub placement: Placement,
    /// Whether it is no store, and neither has spans nor is in a file.
    pub is_third_party: bool,
    /// Its CPU limit, in cores.
    pub cores: Option<Sourced<f64>>,
    /// Whether that limit is no quota that stops it, but one of `GOMAXPROCS` or `cpuset`.
    pub is_never_throttled: bool,
    /// The CPU that all its instances used together while they were traced, in cores.
    pub cpu_used: Option<Sourced<f64>>,
    pub autoscaler: Option<Sourced<Autoscaler>>,
    /// Whether its health check is only valid with the balancer that it has, which no other file may then replace.
    pub keeps_balancer: bool,
    pub http_checks: Vec<Sourced<checks::HttpCheck>>,
    pub runtime: Runtime,
    pub start: StartTimes,
    pub client: Client,
    pub eureka: Option<eureka::Eureka>,
    pub load: Load,
    pub cpu: CpuShare,
    /// Whether the spans of its callers say that it is a data store.
    pub is_store: bool,
    /// Whether each of its instances has data of its own, if there is evidence.
    pub stateful: Option<Sourced<bool>>,
    /// Whether its image is that of a message broker.
    pub is_broker: bool,
    /// Whether that broker is Kafka.
    pub is_kafka: bool,
    /// Settings that are copied to the model: the key, and its value in YAML.
    pub keys: Vec<(&'static str, Sourced<String>)>,
    pub endpoints: Vec<Endpoint>,
    /// Whether requests reach it from outside.
    pub entry: bool,
    /// Whether nothing but a port on its machine shows that.
    pub has_only_port: bool,
    /// Whether nothing can call it, as it has no port.
    pub is_unexposed: bool,
    /// Whether its settings have the address of another application.
    pub has_addresses: bool,
    /// Why it is in the model, if only an address names it.
    pub guess: Option<Origin>,
    /// Why it has a workload, if that is a guess.
    pub assumed_users: Option<Origin>,
    pub role: roles::Role,
    /// Services that it calls according to configuration; used if no trace shows its handlers.
    pub callees: Vec<Sourced<String>>,
    /// Those of the callees that are in its steps only by a guess.
    pub assumed_calls: SortedMap<String, Origin>,
    /// Those of the callees to which it passes requests on, as a proxy: each request takes one. With the share of the
    /// requests if a file says it.
    pub routes: Vec<(String, Option<u32>)>,
    /// The routes whose settings depend on the path of a request.
    pub paths: Vec<Route>,
}

#[derive(Clone, PartialEq, Debug)]
pub struct Workload {
    pub name: String,
    pub service: String,
    pub endpoint: String,
    pub rate: Sourced<Rate>,
    /// The number of users, each of which waits for its answer; replaces the rate.
    pub users: Option<Sourced<u32>>,
}

/// Requests per second.
#[derive(Clone, PartialEq, Debug)]
pub enum Rate {
    Constant(f64),
    /// Its values, each with the second from which it applies, and the total number of seconds.
    Profile(Vec<(f64, f64)>, f64),
}

impl Rate {
    pub fn mean(&self) -> f64 {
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

    pub fn scaled(&self, factor: f64) -> Self {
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
pub struct Recorded {
    pub service: Option<String>,
    pub rate: Sourced<Rate>,
}

#[derive(Clone, PartialEq, Debug, Default)]
pub struct Queue {
    pub name: String,
    /// The service and the endpoint of each.
    pub consumers: Vec<(String, String)>,
    /// The service for whose messages it stands, if it was made of one.
    pub broker: Option<String>,
    pub keys: QueueKeys,
    /// For how long traced handlers usually waited for a publish.
    pub publish_ns: Option<f64>,
}

impl Queue {
    /// Whether it has the settings of a Kafka topic.
    pub fn is_topic(&self) -> bool {
        self.keys.contains_key("preset")
    }

    /// Why its producers and consumers are a guess, if they are.
    pub fn guess(&self) -> Option<Origin> {
        let broker = self.broker.as_ref()?;
        Some(Origin::Assumed(format!(
            "no trace shows the messages of {broker}"
        )))
    }
}

/// Settings that are copied to the model, by their paths below a queue.
pub type QueueKeys = SortedMap<&'static str, Sourced<String>>;

impl Service {
    /// Its instances, and at least one.
    pub fn instance_count(&self) -> u32 {
        self.instances
            .as_ref()
            .map_or(1, |count| count.value.max(1))
    }

    /// Sets the number of instances by a proxy's list of servers, unless another file gives it.
    pub fn infer_instances(&mut self, servers: usize, origin: Origin) {
        self.instances
            .get_or_insert(Sourced::new(servers as u32, origin));
    }

    /// Whether traces show what it does. Holds until the system is completed.
    pub fn is_traced(&self) -> bool {
        let mut endpoints = self.endpoints.iter();
        endpoints.any(|endpoint| !endpoint.steps.is_empty())
    }

    /// Service and endpoint of all its calls, in order.
    pub fn calls(&self) -> impl Iterator<Item = (&str, &str)> {
        let endpoints = self.endpoints.iter();
        endpoints.flat_map(|endpoint| Step::calls(&endpoint.steps, |_| true))
    }

    /// The services that it calls by its traces or its configuration, each once.
    pub fn all_callees(&self) -> Vec<String> {
        let configured = self.callees.iter().map(|to| &*to.value);
        let all = SortedSet::from_iter(configured.chain(self.calls().map(|(to, _)| to)));
        all.into_iter().map(str::to_owned).collect()
    }

    /// Marks the calls of those of these callees that are guesses.
    pub fn mark_guesses(&mut self, is_called: impl Fn(&str) -> bool) {
        for Sourced { value, origin } in &self.callees {
            if origin.is_assumed() && is_called(value) {
                self.assumed_calls.insert(value.clone(), origin.clone());
            }
        }
    }

    /// Whether its configuration names this service.
    pub fn names(&self, callee: &str) -> bool {
        self.callees.iter().any(|known| known.value == callee)
    }

    /// Whether it is a proxy in front of this service.
    pub fn passes_to(&self, service: &str) -> bool {
        self.routes.iter().any(|(to, _)| to == service)
    }

    /// Whether it is a store to which applications keep a pool of connections, by its spans or its name.
    pub fn is_database(&self) -> bool {
        let has = |words: Words| self.name.split(['-', '_']).any(|word| words.end(word));
        let is_named = has(Words("db database sql postgres pg pgbouncer mongo"));
        (self.is_store || is_named) && !has(Words("redis valkey memcached cache"))
    }

    /// Whether it is stateful, or its name suggests that.
    pub fn keeps_data(&self) -> bool {
        let is_stateful = self.stateful.as_ref().is_some_and(|stated| stated.value);
        is_stateful || self.is_store || self.is_database()
    }

    /// The value of a key that is copied to the model.
    pub fn get(&self, key: &str) -> Option<&Sourced<String>> {
        let found = self.keys.iter().find(|(other, _)| *other == key);
        found.map(|(_, value)| value)
    }

    /// The same if a file has set it.
    pub fn declared(&self, key: &str) -> Option<&str> {
        let known = self.get(key)?;
        known.origin.is_declared().then_some(&known.value)
    }

    /// Sets a key that is copied to the model.
    pub fn set(&mut self, key: &'static str, value: impl ToString, origin: Origin) {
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
    pub fn is_empty(&self) -> bool {
        self.services.is_empty() && self.settings.is_empty() && self.kafka.is_empty()
    }

    /// The service with this name, which is created if necessary.
    pub fn service(&mut self, name: &str) -> &mut Service {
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

    pub fn find(&self, name: &str) -> Option<&Service> {
        let known = self.places.get(name).and_then(|at| self.services.get(*at));
        let is_it = |service: &&Service| service.name == name;
        known
            .filter(is_it)
            .or_else(|| self.services.iter().find(is_it))
    }

    /// The names of some services.
    pub fn names_of(&self, is_wanted: impl Fn(&Service) -> bool) -> Vec<String> {
        let wanted = self.services.iter().filter(|service| is_wanted(service));
        wanted.map(|service| service.name.clone()).collect()
    }

    /// Whether the configuration of any service names this one.
    pub fn is_named(&self, callee: &str) -> bool {
        self.services.iter().any(|service| service.names(callee))
    }

    /// The instances of all services but those of third parties.
    pub fn instance_count(&self) -> u32 {
        let own = self.services.iter().filter(|one| !one.is_third_party);
        own.fold(0, |sum, one| sum.saturating_add(one.instance_count()))
    }

    /// Sets a key of a service.
    pub fn set(&mut self, name: &str, key: &'static str, to: impl ToString, origin: Origin) {
        self.service(name).set(key, to, origin);
    }

    /// The requests per second of all workloads.
    pub fn rate(&self) -> f64 {
        let workloads = self.workloads.iter();
        workloads.map(|workload| workload.rate.value.mean()).sum()
    }

    /// Notes that a service calls another one. Returns `false` if that was known.
    pub fn add_call(&mut self, from: &str, to: &str, origin: Origin) -> bool {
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
    pub fn route(&mut self, from: &str, to: &str, origin: Origin) {
        self.weighted_route(from, to, None, origin);
    }

    /// The same with a share of the requests.
    pub fn weighted_route(&mut self, from: &str, to: &str, weight: Option<u32>, origin: Origin) {
        self.add_call(from, to, origin);
        let routes = &mut self.service(from).routes;
        if from != to && !routes.iter().any(|(known, _)| known == to) {
            routes.push((to.to_owned(), weight));
        }
    }

    /// Keeps the name that a service has in the files, if it has letters that a model's names cannot have.
    pub fn original(&mut self, service: &str, text: &str) {
        if !text.is_ascii() && !self.originals.contains_key(service) {
            self.originals.insert(service.to_owned(), text.to_owned());
        }
    }

    /// Adds an endpoint from configuration; an existing one is kept.
    pub fn endpoint(&mut self, service: &str, name: &str) {
        let endpoints = &mut self.service(service).endpoints;
        if !endpoints.iter().any(|known| known.name == name) {
            endpoints.push(Endpoint::new(name.to_owned(), Vec::new()));
        }
    }
}
