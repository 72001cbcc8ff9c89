//! The requests that each service has served, and its calls, with each counted once.

use super::families::{FAMILIES, Family, OF_METHOD, Part, Side};
use super::naming::{self, Naming};
use super::series::{Period, Series, in_each};
use super::store::{NAME, Recording};
use super::tally::{Tally, bound};
use crate::notation::{Words, names};
use crate::system::{Endpoint, Step, System, roles};
use std::collections::{BTreeMap, BTreeSet};

/// Further labels that show a probe.
pub(super) const OF_PROBES: Words = Words("target_port route_name rpc_service");

/// Tallies by route and histogram.
pub(super) type Routes<'a> = BTreeMap<(String, &'static str), Tally<'a>>;

/// A series, and what it is a part of.
type Member<'a> = (&'static Family, Part, &'a Series);

#[derive(Default)]
pub(super) struct Traffic<'a> {
    /// By service; `None` for series that name none.
    pub(super) served: BTreeMap<Option<String>, Routes<'a>>,
    /// By caller and callee, as the caller has seen them.
    pub(super) sent: BTreeMap<(String, String), Routes<'a>>,
    /// The same as the callee has seen them, if it knows its callers.
    pub(super) received: BTreeMap<(String, String), Routes<'a>>,
}

/// The series of all families. Histograms come first, so that a family with times wins over one that only counts.
fn all(recording: &Recording) -> Vec<Member<'_>> {
    let mut all = Vec::new();
    for family in FAMILIES {
        for (metric, part) in family.metrics() {
            let has = |series: &Series, (label, values): &(&str, Words)| {
                values.has(series.label(label).unwrap_or("-"))
            };
            let own = recording
                .of(&metric)
                .iter()
                .filter(|series| family.only.iter().all(|it| has(series, it)));
            let start = all.len();
            all.extend(own.map(|series| (family, part, series)));
            all[start..].sort_by_key(|(.., series)| series.label(NAME));
        }
    }
    all.sort_by_key(|(_, part, _)| matches!(part, Part::Counter | Part::Failures));
    all
}

/// Adds the services whose requests were timed, so that files of configuration find them.
pub(super) fn outline(recording: &Recording, system: &mut System) {
    let mut first: BTreeMap<String, &'static Family> = BTreeMap::new();
    for (family, part, series) in all(recording) {
        let has_times =
            part == Part::Sum || part == Part::Bucket && bound(series).is_some_and(f64::is_finite);
        let is_idle = series.increase(series.span()) == 0.0;
        if !has_times || is_idle || family.side == Side::Client || is_probe(series, family) {
            continue;
        }
        let own = || {
            naming::candidates(series, family.service).map(|name| names::service(names::host(name)))
        };
        let is_known = |name: &String| {
            first
                .get(name)
                .is_some_and(|other| !std::ptr::eq(*other, family))
        };
        let of_pod = naming::owners(series)
            .last()
            .filter(|_| !family.is_of_spans)
            .map(names::service);
        let name = own()
            .find(is_known)
            .or(own().next())
            .or(of_pod.clone())
            .unwrap_or("service".into());
        if roles::is_monitoring(&name, None) || roles::is_load_generator(&name) {
            continue;
        }
        first.entry(name.clone()).or_insert(family);
        let service = system.service(&name);
        service.endpoints = vec![Endpoint::new("request".into(), vec![Step::Traced(0)])];
        for alias in own().chain(of_pod.filter(|_| family.peer.0.is_empty())) {
            if !service.aliases.contains(&alias) {
                service.aliases.push(alias);
            }
        }
    }
}

/// The method and the path of the requests in a series, as far as it has them.
fn route(series: &Series, family: &Family) -> String {
    // A query string may hold a secret.
    let path = series
        .values(family.route)
        .find_map(|path| path.split('?').next());
    let method = series.values(OF_METHOD).next().filter(|method| {
        family.side == Side::Server && path.is_none_or(|path| !path.starts_with(method))
    });
    Vec::from_iter(method.into_iter().chain(path)).join(" ")
}

fn is_probe(series: &Series, family: &Family) -> bool {
    const PATHS: Words =
        Words("health healthz healthcheck ready readyz livez ping metrics actuator");
    // Linkerd's own port and its route for probes, and gRPC's service for them.
    const OTHERS: Words = Words("4191 probe grpc.health.v1.Health");
    let is_probe = |route: &str| {
        let path = route
            .rsplit(' ')
            .next()
            .and_then(|path| path.strip_prefix('/'));
        path.is_some_and(|path| PATHS.has(path.split('/').next().unwrap_or_default()))
            || route.contains("grpc.health.")
    };
    series.values(family.route).any(is_probe)
        || series.values(OF_PROBES).any(|value| OTHERS.has(value))
}

/// Why a series that no family has counts what others count, too.
fn repeats(series: &Series, part: Part, has_destinations: bool) -> Option<&'static str> {
    if part == Part::Counter && bound(series).is_some_and(f64::is_finite) {
        Some("the buckets of a histogram below `+Inf` count a part of the same requests")
    } else if has_destinations && series.label("reporter") == Some("source") {
        Some("Istio reports each request at both of its ends; the caller's")
    } else {
        None
    }
}

/// Adds a series, unless another family or metric counts the same.
fn add<'a>(routes: &mut Routes<'a>, (family, part, series): Member<'a>) -> bool {
    let is_rival = |tally: &Tally<'_>| {
        if !std::ptr::eq(tally.family, family) {
            return tally.family.overlaps(family);
        }
        let mut same = tally
            .parts
            .iter()
            .filter(|(other, _)| family.is_guessed() && *other == part);
        same.next()
            .is_some_and(|(_, other)| other.label(NAME) != series.label(NAME))
    };
    let is_new = !routes.values().take(64).any(is_rival);
    if is_new {
        let tally = routes.entry((route(series, family), family.histogram));
        tally
            .or_insert_with(|| Tally::new(family))
            .parts
            .push((part, series));
    }
    is_new
}

impl<'a> Traffic<'a> {
    pub(super) fn new(
        recording: &'a Recording,
        naming: &mut Naming<'_>,
        system: &mut System,
    ) -> Self {
        let mut all = all(recording);
        // Callers may know only the port of a server.
        all.sort_by_key(|(family, ..)| family.side == Side::Client);
        let guessed = || all.iter().filter(|(family, ..)| family.is_guessed());
        let has_destinations =
            guessed().any(|(.., series)| series.label("reporter") == Some("destination"));
        let own_names = all
            .iter()
            .map(|(family, _, series)| naming::candidates(series, family.service).next());
        let has_one_name = BTreeSet::from_iter(own_names).len() == 1;
        let are_services_open = system.services.is_empty();
        let only = system
            .services
            .first()
            .filter(|it| it.name == "service")
            .map(|it| it.name.clone());
        let mut traffic = Self::default();
        let mut notes = BTreeSet::new();
        let mut namespaces: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
        for &member in &all {
            let (family, part, series) = member;
            let left_out = |why: &str| (series.file.to_string(), format!("{why}: left out"));
            let probe = is_probe(series, family).then_some("probes and scrapes are not users");
            if let Some(why) =
                probe.or(repeats(series, part, has_destinations).filter(|_| family.is_guessed()))
            {
                notes.insert(left_out(why));
                continue;
            }
            let own = naming::candidates(series, family.service).next();
            let service = match (naming.service(series, family), own) {
                (Some(service), _) => Some(service),
                (None, None) => only.clone(),
                // Without other files, the services are those with rates.
                (None, Some(name)) if are_services_open => Some(names::service(names::host(name))),
                (None, Some(name)) => {
                    let is_all = has_one_name && family.side == Side::Server;
                    let what = if is_all {
                        "rate is read as that of the whole system"
                    } else {
                        "metrics are left out"
                    };
                    if name != "user" {
                        notes.insert((
                            name.to_owned(),
                            format!("is no service of the model: its {what}"),
                        ));
                    }
                    if !is_all {
                        continue;
                    }
                    None
                }
            };
            if let Some(service) = &service {
                namespaces
                    .entry(service.clone())
                    .or_default()
                    .extend(naming::namespace(series, family.side));
            }
            if family.side != Side::Client {
                if let Some(service) = &service {
                    naming.add_port(series, service);
                }
                if let Some(pair) = naming.peer(series, family).zip(service.clone()) {
                    add(traffic.received.entry(pair).or_default(), member);
                }
                if !add(traffic.served.entry(service).or_default(), member) && family.is_guessed() {
                    notes.insert(left_out("another metric counts the same already"));
                }
            } else if let Some(caller) = service.filter(|_| !are_services_open) {
                if let Some(callee) = naming.callee(series, family, system) {
                    add(traffic.sent.entry((caller, callee)).or_default(), member);
                } else {
                    let text = "calls an address that is no service's, such as that of a collector: these calls are left out";
                    notes.insert((caller, text.into()));
                }
            }
        }
        notes
            .into_iter()
            .for_each(|(about, text)| system.note(about, text));
        namespaces.retain(|_, all| all.len() > 1);
        let text =
            "has metrics in several namespaces, which are added up: choose one with `--namespace`";
        system.note_list(&Vec::from_iter(namespaces.into_keys()), text);
        for (service, routes) in &mut traffic.served {
            let count = routes.len();
            if routes.values().any(Tally::has_times) {
                routes.retain(|_, tally| tally.has_times());
            }
            if routes.len() < count {
                let text = "has counters of routes that no histogram times: they are left out";
                system.note(service.as_deref().unwrap_or("rates"), text);
            }
        }
        traffic
            .served
            .retain(|_, routes| !counters(routes).is_empty());
        traffic
    }

    /// Caller and callee of all calls, with the series that count them.
    pub(super) fn calls(&self) -> impl Iterator<Item = (&(String, String), &Routes<'a>)> {
        let others = self
            .received
            .iter()
            .filter(|(pair, _)| !self.sent.contains_key(pair));
        self.sent.iter().chain(others)
    }

    /// The counters of the services that count their requests themselves.
    pub(super) fn servers(&self) -> BTreeMap<String, Vec<&'a Series>> {
        let is_own = |Tally { family, .. }: &Tally<'_>| {
            let mut only = family.only.iter();
            !family.is_of_spans && !only.any(|(_, by)| by.has("source") || by.has("waypoint"))
        };
        let served = self.served.iter();
        let own = served.filter(|(_, routes)| routes.values().all(is_own));
        own.filter_map(|(service, routes)| Some((service.clone()?, counters(routes))))
            .collect()
    }

    /// Leaves out what has no durations.
    pub(super) fn keep_timed(&mut self, system: &mut System) {
        self.served.retain(|service, routes| {
            let is_timed = service.is_some() && routes.values().any(Tally::has_times);
            if !is_timed {
                let text = "has a rate without durations: it is left out";
                system.note(service.as_deref().unwrap_or("rates"), text);
            }
            is_timed
        });
    }
}

pub(super) fn counters<'a>(routes: &Routes<'a>) -> Vec<&'a Series> {
    routes.values().flat_map(Tally::counters).collect()
}

pub(super) fn counts(routes: &Routes<'_>, periods: &[Period]) -> Vec<f64> {
    in_each(&counters(routes), periods)
}
