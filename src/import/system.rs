//! A system as known from files: each value with its origin. Readers fill it, and `write` turns it into a
//! model.

use crate::autoscaler::Autoscaler;
use crate::concurrency::{CpuShare, Load};
use crate::distribution::Distribution;
use crate::http_check::HttpCheck;
use crate::machines::{Machine, Placement, Zone};
use crate::names::shown;
use crate::routes::Route;
use crate::runtime::Runtime;
use crate::settings::CallSettings;
use std::borrow::Borrow;
use std::collections::{BTreeMap, BTreeSet};

/// The origin of a value, which becomes a comment behind it in the model.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Origin {
    /// Measured in this many requests or calls.
    Measured(usize),
    /// Derived from the times of this many calls, some of which a CPU limit throttled.
    Throttled(usize),
    /// Measured between spans.
    Outside,
    /// Written in a file, at this place.
    Declared(String),
    /// What this software does where its settings, which were read, say nothing.
    Default(String),
    /// Found in no file; with the reason for this value.
    Assumed(String),
}

impl Origin {
    pub(crate) fn assumed(why: &str) -> Self {
        Self::Assumed(why.into())
    }

    /// As the comment behind the value.
    pub(crate) fn comment(&self) -> String {
        match self {
            Self::Measured(1) => "measured: 1 request".into(),
            Self::Measured(requests) => format!("measured: {requests} requests"),
            Self::Throttled(calls) => format!("measured: throttling of {calls} calls"),
            Self::Outside => "measured: the work of a request outside of its span".into(),
            Self::Declared(place) => format!("declared: {place}"),
            Self::Default(software) => format!("default: {software}"),
            Self::Assumed(why) => format!("assumed: {why}"),
        }
    }
}

/// A value and its origin.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Sourced<T> {
    pub(crate) value: T,
    pub(crate) origin: Origin,
}

impl<T> Sourced<T> {
    pub(crate) fn new(value: T, origin: Origin) -> Self {
        Self { value, origin }
    }
}

/// The content of all files.
#[derive(Clone, PartialEq, Debug, Default)]
pub(crate) struct System {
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
    /// Whether the traces have only a part of all requests.
    pub(crate) is_sampled: bool,
    pub(crate) queues: Vec<Queue>,
    /// Caller, callee, and the time of both directions together.
    pub(crate) links: Vec<(String, String, Sourced<Distribution>)>,
    /// Settings of callers for calls to a service.
    pub(crate) settings: Vec<CallSettings>,
    /// What spans say about calls: the caller, the service that answered, and the host that was asked.
    pub(crate) hosts_called: Vec<[String; 3]>,
    pub(crate) faults: Vec<Sourced<String>>,
    pub(crate) splits: Vec<crate::splits::Split>,
    /// Services that load generators call, with the number of users.
    pub(crate) users: Vec<(String, Sourced<u32>)>,
    /// Rates from metrics, kept until all workloads are known.
    pub(crate) recorded: Vec<Recorded>,
    /// The duration of recorded rates in seconds.
    pub(crate) length: Option<(f64, Origin)>,
    pub(crate) notes: Vec<Note>,
    /// Settings that no reader has asked for: the file and the key, with the lines.
    pub(crate) unread: BTreeMap<(String, String), Vec<usize>>,
    /// What services are called in the files, where a model cannot have that name.
    pub(crate) originals: BTreeMap<String, String>,
}

/// Something that is missing in the model, or differs from the files.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Note {
    /// The file and the line, or the subject.
    pub about: String,
    /// What was done with it, and why.
    pub text: String,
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
    /// arrival.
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
    pub(crate) http_check: Option<Sourced<HttpCheck>>,
    pub(crate) runtime: Runtime,
    pub(crate) load: Load,
    pub(crate) cpu: CpuShare,
    /// Whether the spans of its callers say that it is a data store.
    pub(crate) is_store: bool,
    /// Whether its image is that of a message broker.
    pub(crate) is_broker: bool,
    /// Settings that are copied to the model: the key, and its value in YAML.
    pub(crate) keys: Vec<(&'static str, Sourced<String>)>,
    pub(crate) endpoints: Vec<Endpoint>,
    /// Whether requests reach it from outside.
    pub(crate) entry: bool,
    /// Services that it calls according to configuration; used if no trace shows its handlers.
    pub(crate) callees: Vec<Sourced<String>>,
    /// Those of the callees to which it passes requests on, as a proxy: each request takes one. With the share of the
    /// requests if a file says it.
    pub(crate) routes: Vec<(String, Option<u32>)>,
    /// The routes whose settings depend on the path of a request.
    pub(crate) paths: Vec<Route>,
}

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Endpoint {
    pub(crate) name: String,
    /// The traced method and path, such as `GET /items/{id}`.
    pub(crate) route: Option<String>,
    pub(crate) steps: Vec<Step>,
}

#[derive(Clone, PartialEq, Debug)]
pub(crate) enum Step {
    Compute(Sourced<Distribution>),
    Wait(Sourced<Distribution>),
    /// Nanoseconds of CPU time that no span shows. The steps of one service have one assumption in common.
    Unseen(f64),
    /// A time that traces have recorded, by its number there, until it is measured.
    Traced(usize),
    /// Steps that hold a connection to this store.
    Hold(String, Vec<Step>),
    Call {
        service: String,
        endpoint: String,
        /// Whether the handler continues if it fails.
        optional: bool,
    },
    Publish(String),
    Parallel(Vec<Vec<Step>>),
    /// Alternatives, with the number of requests that took each.
    Choose(Vec<(u32, Vec<Step>)>),
    Repeat(u32, Vec<Step>),
    Fail(Sourced<f64>),
}

impl Step {
    /// The lists of steps within this one.
    pub(crate) fn inner(&self) -> Vec<&[Self]> {
        match self {
            Self::Parallel(branches) => branches.iter().map(Vec::as_slice).collect(),
            Self::Choose(ways) => ways.iter().map(|(_, steps)| &**steps).collect(),
            Self::Repeat(_, steps) | Self::Hold(_, steps) => vec![steps],
            _ => Vec::new(),
        }
    }

    pub(crate) fn inner_mut(&mut self) -> Vec<&mut Vec<Self>> {
        match self {
            Self::Parallel(branches) => branches.iter_mut().collect(),
            Self::Choose(ways) => ways.iter_mut().map(|(_, steps)| steps).collect(),
            Self::Repeat(_, steps) | Self::Hold(_, steps) => vec![steps],
            _ => Vec::new(),
        }
    }

    /// Visits these steps and all within them.
    pub(crate) fn walk(steps: &mut [Self], visit: &mut dyn FnMut(&mut Self)) {
        for step in steps {
            visit(step);
            step.inner_mut()
                .into_iter()
                .for_each(|inner| Self::walk(inner, visit));
        }
    }

    /// Service and endpoint of the calls, in order. Skips steps that `enter` refuses, with all that is in them.
    pub(crate) fn calls(steps: &[Self], enter: fn(&Self) -> bool) -> Vec<(&str, &str)> {
        let mut calls = Vec::new();
        for step in steps.iter().filter(|step| enter(step)) {
            if let Self::Call {
                service, endpoint, ..
            } = step
            {
                calls.push((&**service, &**endpoint));
            }
            for steps in step.inner() {
                calls.extend(Self::calls(steps, enter));
            }
        }
        calls
    }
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

#[derive(Clone, PartialEq, Debug)]
pub(crate) struct Queue {
    pub(crate) name: String,
    /// The service and the endpoint of each.
    pub(crate) consumers: Vec<(String, String)>,
}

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
        let all =
            std::collections::BTreeSet::from_iter(configured.chain(self.calls().map(|(to, _)| to)));
        all.into_iter().map(str::to_owned).collect()
    }

    /// Whether it is a store to which applications keep a pool of connections, by its spans or its name.
    pub(crate) fn is_database(&self) -> bool {
        let has = |words: &[&str]| {
            self.name
                .split(['-', '_'])
                .any(|word| words.iter().any(|known| word.ends_with(known)))
        };
        let is_named = has(&[
            "db",
            "database",
            "sql",
            "postgres",
            "pg",
            "pgbouncer",
            "mongo",
        ]);
        (self.is_store || is_named) && !has(&["redis", "valkey", "memcached", "cache"])
    }

    /// The value of a key that is copied to the model.
    pub(crate) fn get(&self, key: &str) -> Option<&Sourced<String>> {
        let found = self.keys.iter().find(|(other, _)| *other == key);
        found.map(|(_, value)| value)
    }

    /// The same if a file has set it.
    pub(crate) fn declared(&self, key: &str) -> Option<&str> {
        let known = self.get(key)?;
        matches!(known.origin, Origin::Declared(_)).then_some(&known.value)
    }

    /// Sets a key that is copied to the model.
    pub(crate) fn set(&mut self, key: &'static str, value: impl ToString, origin: Origin) {
        let known = Sourced::new(value.to_string(), origin);
        match self.keys.iter_mut().find(|(other, _)| *other == key) {
            Some((_, old)) => *old = known,
            None => self.keys.push((key, known)),
        }
    }
}

impl System {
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

    /// The requests per second of all workloads.
    pub(crate) fn rate(&self) -> f64 {
        let workloads = self.workloads.iter();
        workloads.map(|workload| workload.rate.value.mean()).sum()
    }

    /// Notes that a service calls another one. Returns `false` if that was known.
    pub(crate) fn add_call(&mut self, from: &str, to: &str, origin: Origin) -> bool {
        self.service(to);
        let service = self.service(from);
        let new = from != to && !service.callees.iter().any(|link| link.value == to);
        if new {
            service.callees.push(Sourced::new(to.to_owned(), origin));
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
            endpoints.push(Endpoint {
                name: name.to_owned(),
                route: None,
                steps: Vec::new(),
            });
        }
    }

    /// The notes, with equal ones about several places joined.
    pub(crate) fn joined_notes(&self) -> Vec<Note> {
        const SHOWN: usize = 12;
        let mut joined: Vec<(&str, Vec<&str>)> = Vec::new();
        let (mut seen, mut places) = (BTreeSet::new(), BTreeMap::new());
        for note in self.notes.iter().filter(|note| seen.insert(*note)) {
            let place = *places.entry(&note.text).or_insert(joined.len());
            match joined.get_mut(place) {
                Some((_, places)) => places.push(&note.about),
                None => joined.push((&note.text, vec![&note.about])),
            }
        }
        let join = |(text, places): (&str, Vec<&str>)| {
            let mut about = String::new();
            let mut file = "";
            for place in &places[..places.len().min(SHOWN)] {
                let (own, line) = place.rsplit_once(':').unwrap_or((place, ""));
                // For places in the same file, the line is enough.
                let rest = if own == file && !line.is_empty() {
                    line
                } else {
                    place
                };
                let joint = if about.is_empty() { "" } else { ", " };
                about += &format!("{joint}{rest}");
                file = own;
            }
            if places.len() > SHOWN {
                about += &format!(" and {} others", places.len() - SHOWN);
            }
            let (about, text) = (shown(&about), shown(text));
            Note { about, text }
        };
        joined.into_iter().map(join).collect()
    }

    /// Adds one note about all of these names, if there are any.
    pub(crate) fn note_list(&mut self, names: &[impl Borrow<str>], text: impl Into<String>) {
        if !names.is_empty() {
            self.note(names.join(", "), text);
        }
    }

    pub(crate) fn note(&mut self, about: impl Into<String>, text: impl Into<String>) {
        self.notes.push(Note {
            about: about.into(),
            text: text.into(),
        });
    }
}
