//! The requests that each service has served, and its calls, with each counted once.

use super::families::{OF_HTTP_STATUS, Part, Side};
use super::labels::{self, Shape};
use super::members::{self, Member};
use super::naming::{self, Naming};
use super::series::{ALWAYS, Period, Series, in_each, rate, total};
use super::store::Recording;
use super::tally::{Tally, bound};
use sorted::{Order, SortedMap, SortedSet};
use system::notation::{Words, names};
use system::{GapKind, System};

/// Two metrics of the same requests differ by less than this share, as they are scraped at different times.
pub(super) const SKEW: f64 = 0.1;

/// Tallies by route and the row of their family.
pub(super) type Routes<'a> = SortedMap<(String, usize), Tally<'a>>;
/// By service and metric: what has counted requests.
type LeftOut<'a, T> = SortedMap<(String, &'a str), Vec<T>>;

#[derive(Default)]
pub(super) struct Traffic<'a> {
    /// By service; `None` for series that name none.
    pub(super) served: SortedMap<Option<String>, Routes<'a>>,
    /// By caller and callee, as the caller has seen them.
    pub(super) sent: SortedMap<(String, String), Routes<'a>>,
    /// The same as the callee has seen them, if it knows its callers.
    pub(super) received: SortedMap<(String, String), Routes<'a>>,
    /// By gateway and service: the requests from outside that it has passed on, or refused.
    pub(super) passed: SortedMap<(String, String), Routes<'a>>,
    /// Series with their routes.
    pub(super) probes: LeftOut<'a, (String, &'a Series)>,
    pub(super) unused: LeftOut<'a, Member<'a>>,
}

/// Why a series that no family has counts what others count, too.
fn repeats(member: &Member<'_>, has_destinations: bool) -> Option<&'static str> {
    if member.metric.part == Part::Counter && bound(member.series).is_some_and(f64::is_finite) {
        Some("the buckets of a histogram below `+Inf` count a part of the same requests")
    } else if has_destinations && member.series.label("reporter") == Some("source") {
        Some("Istio reports each request at both of its ends; the caller's")
    } else {
        None
    }
}

/// Adds a series, unless another family or metric counts the same.
fn add<'a>(routes: &mut Routes<'a>, member: Member<'a>) -> bool {
    let (
        Member {
            row,
            metric,
            unit,
            series,
            ..
        },
        family,
    ) = (member, member.family());
    let is_rival = |((_, other), tally): (&(String, usize), &Tally<'_>)| {
        if *other != row {
            return tally.family.overlaps(family);
        }
        // A known family has counters beside its histogram.
        tally.metric != metric.name && (family.is_other() || !metric.is_counter())
    };
    let is_new = !routes.iter().take(64).any(is_rival);
    if is_new {
        let new = || Tally {
            family,
            metric: &metric.name,
            unit,
            parts: Vec::new(),
        };
        let tally = routes
            .entry((labels::route(series, family), row))
            .or_insert_with(new);
        tally.parts.push((metric.part, series));
    }
    is_new
}

/// Gives histograms the series of a counter of the same requests, if that has what they lack: the status, or the count.
fn add_counter<'a>(routes: &mut Routes<'a>, counter: &[Member<'a>]) -> bool {
    let has_status = |(_, series): &(Part, &Series)| Shape::of(&series.labels).has_status;
    let timed = total(counters(routes), &[ALWAYS]);
    let counted = total(counter.iter().map(|member| member.series), &[ALWAYS]);
    let adds_status = counter
        .iter()
        .any(|member| member.shape.is_some_and(|shape| shape.has_status))
        && !routes
            .values()
            .flat_map(|tally| &tally.parts)
            .any(has_status)
        && (counted / timed - 1.0).abs() < SKEW;
    if timed > 0.0 && !adds_status {
        return false;
    }
    // Either may lack the method or the path.
    let words = |route: &str| SortedSet::from_iter(route.split_whitespace().map(str::to_owned));
    let counter = Vec::from_iter(counter.iter().map(|member| {
        (
            words(&labels::route(member.series, member.family())),
            member.series,
        )
    }));
    for ((route, _), tally) in routes {
        let own = words(route);
        let same = counter
            .iter()
            .filter(|(other, _)| own.is_subset(other) || adds_status && other.is_subset(&own));
        tally
            .parts
            .extend(same.map(|(_, series)| (Part::Counter, *series)));
    }
    true
}

/// Whether requests without a path are scrapes. An exporter with a server of its own has no route for them.
fn is_of_exporter(route: &str, tally: &Tally<'_>) -> bool {
    /// Hardly any Prometheus scrapes an instance more often than every four seconds.
    const MAX_RATE: f64 = 0.25;
    let is_scrape = |series: &&Series| {
        series.values(OF_HTTP_STATUS).next() == Some("200") && rate(&[series]) <= MAX_RATE
    };
    route == "GET"
        && tally.counters().iter().any(is_scrape)
        && tally.counters().iter().all(is_scrape)
}

fn leave_out<'a>(all: &mut LeftOut<'a, Member<'a>>, service: Option<&str>, member: Member<'a>) {
    if member.metric.part == Part::Count
        || member.metric.part == Part::Counter && member.shape.is_some()
    {
        let key = (service.unwrap_or_default().to_owned(), &*member.metric.name);
        all.entry(key).or_default().push(member);
    }
}

/// The name of the caller in a series, if it is a gateway that does not count its own requests.
fn gateway(member: &Member<'_>, service: Option<&str>, system: &System) -> Option<String> {
    let family = member.family();
    let name = service.or_else(|| naming::candidates(member.series, family.service).next())?;
    let is_gateway =
        family.is_of_proxy || Words("gateway ingress").occur_in(name) && !name.contains("egress");
    (is_gateway && !system.find(name).is_some_and(|known| known.is_traced()))
        .then(|| names::service(name))
}

impl<'a> Traffic<'a> {
    pub(super) fn new(
        recording: &'a Recording,
        naming: &mut Naming<'_>,
        system: &mut System,
    ) -> Self {
        let is_traced = |name: &str| {
            naming
                .at(None, name)
                .is_some_and(|name| system.find(&name).is_some_and(|known| known.is_traced()))
        };
        let mut all = members::without_gateways(members::all(recording), &is_traced);
        // Callers may know only the port of a server.
        all.order_by_key(|member| member.family().side == Side::Client);
        let mut others = all.iter().filter(|member| member.shape.is_some());
        let has_destinations =
            others.any(|member| member.series.label("reporter") == Some("destination"));
        let own_name =
            |member: &Member<'a>| naming::candidates(member.series, member.family().service).next();
        let has_one_name = all
            .windows(2)
            .all(|pair| own_name(&pair[0]) == own_name(&pair[1]));
        let are_services_open = system.services.is_empty();
        let only = system
            .services
            .first()
            .filter(|it| it.name == "service")
            .map(|it| it.name.clone());
        let mut traffic = Self::default();
        let mut notes = SortedSet::new();
        let mut places: SortedMap<String, [SortedSet<&str>; 2]> = SortedMap::new();
        // By service: its counters that no family names, the best first.
        let mut other_counters: SortedMap<Option<String>, Vec<Vec<Member<'a>>>> = SortedMap::new();
        for &member in &all {
            let (series, family) = (member.series, member.family());
            if let Some(why) = member
                .shape
                .and_then(|_| repeats(&member, has_destinations))
            {
                notes.insert((series.file.to_string(), format!("{why}: left out")));
                continue;
            }
            let known = naming.service(series, family);
            if labels::is_probe(series, family) {
                if member.metric.part == Part::Count {
                    let service = known.as_deref().or(own_name(&member)).unwrap_or_default();
                    let probes = traffic
                        .probes
                        .entry((service.to_owned(), &member.metric.name));
                    probes
                        .or_default()
                        .push((labels::route(series, family), series));
                }
                continue;
            } else if family.side == Side::Client
                && let Some(gateway) = gateway(&member, known.as_deref(), system)
            {
                match naming.peer(series, family) {
                    Some(service) => {
                        add(
                            traffic.passed.entry((gateway, service)).or_default(),
                            member,
                        );
                    }
                    None => leave_out(&mut traffic.unused, Some(&gateway), member),
                }
                continue;
            }
            let service = match (known, own_name(&member)) {
                (Some(service), _) => Some(service),
                (None, None) => only.clone(),
                // Without other files, the services are those with rates.
                (None, Some(name)) if are_services_open => Some(names::service(names::host(name))),
                (None, Some(name)) if has_one_name && family.side == Side::Server => {
                    let text = "is not a service of the model: its rate is read as that of the whole system";
                    notes.insert((name.to_owned(), text.into()));
                    None
                }
                (None, Some(name)) => {
                    if name != "user" {
                        notes.insert((
                            name.to_owned(),
                            "is not a service of the model: its metrics are left out".into(),
                        ));
                        leave_out(&mut traffic.unused, Some(name), member);
                    }
                    continue;
                }
            };
            if let Some(service) = &service {
                let [namespaces, clusters] = places.entry(service.clone()).or_default();
                namespaces.extend(naming::namespace(series, family.side));
                clusters.extend(series.label("cluster"));
            }
            let is_used = if family.side == Side::Client {
                let caller = service.clone().filter(|_| !are_services_open);
                let callee = caller
                    .as_ref()
                    .and_then(|caller| naming.callee(caller, series, family, system));
                if let (Some(caller), None, None) = (&caller, &callee, member.shape) {
                    let text = "calls an address that belongs to no service, such as that of a collector: these calls are left out";
                    notes.insert((caller.clone(), text.into()));
                }
                caller
                    .zip(callee)
                    .is_some_and(|pair| add(traffic.sent.entry(pair).or_default(), member))
            } else if member.shape.is_some() && member.metric.is_counter() {
                let own = other_counters.entry(service).or_default();
                match own
                    .iter_mut()
                    .find(|counter| counter[0].metric == member.metric)
                {
                    Some(counter) => counter.push(member),
                    None => own.push(vec![member]),
                }
                continue;
            } else {
                if let Some(service) = &service {
                    naming.add_server(series, family, service);
                }
                if let Some(pair) = naming.peer(series, family).zip(service.clone()) {
                    add(traffic.received.entry(pair).or_default(), member);
                }
                traffic.serve(service.clone(), member, system)
            };
            if !is_used {
                leave_out(&mut traffic.unused, service.as_deref(), member);
            }
        }
        for (service, all) in other_counters {
            let routes = traffic.served.entry(service.clone()).or_default();
            for counter in all {
                if routes.is_empty() {
                    for member in counter {
                        add(routes, member);
                    }
                } else if !add_counter(routes, &counter) {
                    counter.into_iter().for_each(|member| {
                        leave_out(&mut traffic.unused, service.as_deref(), member)
                    });
                }
            }
        }
        notes
            .into_iter()
            .for_each(|(about, text)| system.note(about, text));
        for (service, [namespaces, clusters]) in places {
            for (places, what, flag) in [
                (namespaces, "namespaces", "--namespace"),
                (clusters, "clusters", "--selector"),
            ] {
                if places.len() > 1 {
                    let text = format!(
                        "has metrics in several {what}, which are added up: choose one with `{flag}`"
                    );
                    system.gap(GapKind::Uncertain, &service, text);
                }
            }
        }
        for (service, routes) in &mut traffic.served {
            let has_paths = routes.keys().any(|(route, _)| route.contains(" /"));
            let scrapes =
                routes.take_if(|(route, _), tally| has_paths && is_of_exporter(route, tally));
            for ((route, _), tally) in scrapes {
                let probes = traffic
                    .probes
                    .entry((service.clone().unwrap_or_default(), tally.metric));
                probes.or_default().extend(
                    tally
                        .counters()
                        .into_iter()
                        .map(|series| (route.clone(), series)),
                );
            }
            let count = routes.len();
            if routes.values().any(Tally::has_times) {
                routes.retain(|_, tally| tally.has_times());
            }
            if routes.len() < count {
                let text = "has counters of routes that no histogram times: they are left out";
                system.gap(
                    GapKind::Unexplained,
                    service.as_deref().unwrap_or("rates"),
                    text,
                );
            }
        }
        traffic
            .served
            .retain(|_, routes| !counters(routes).is_empty());
        traffic
    }

    /// Adds requests that a service has served, and says what is guessed about the first metric of them.
    fn serve(&mut self, service: Option<String>, member: Member<'a>, system: &mut System) -> bool {
        let routes = self.served.entry(service).or_default();
        if routes.is_empty() && member.shape.is_some() {
            let name = &member.metric.name;
            if member.is_vague() {
                let text = "has no label with a route, a method or a status: if it times the requests of the service, name it with `--metric`";
                system.gap(GapKind::Uncertain, name, text);
            }
            if member.metric.unit.is_none() {
                let unit = if member.unit < 1e9 {
                    "milliseconds"
                } else {
                    "seconds"
                };
                let text = format!(
                    "states no unit, and is read as {unit}: give it with `--metric {name},unit=…`"
                );
                system.gap(GapKind::Uncertain, name, text);
            }
        }
        add(routes, member)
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
    pub(super) fn servers(&self) -> SortedMap<String, Vec<&'a Series>> {
        let is_own = |Tally { family, .. }: &Tally<'_>| !family.is_of_spans && !family.is_of_proxy;
        let served = self.served.iter();
        let own = served.filter(|(_, routes)| routes.values().all(is_own));
        own.filter_map(|(service, routes)| Some((service.clone()?, counters(routes))))
            .collect()
    }

    /// Leaves out what has no durations.
    pub(super) fn keep_timed(&mut self, system: &mut System) {
        self.served.retain(|service, routes| {
            let is_timed = service.is_some() && routes.values().any(Tally::has_times);
            if !is_timed && total(counters(routes), &[ALWAYS]) > 0.0 {
                let text = "has a rate without durations: it is left out";
                system.gap(
                    GapKind::Unexplained,
                    service.as_deref().unwrap_or("rates"),
                    text,
                );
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
