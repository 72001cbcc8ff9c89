//! Writes the account of what was read, and finds what the metrics leave open.

use super::cpu::Cpu;
use super::families::Side;
use super::labels;
use super::members;
use super::series::{Series, rate};
use super::traffic::{Routes, SKEW, Traffic, counters};
use sorted::{SortedMap, SortedSet};
use system::notation::{Words, digits, names};
use system::{GapKind, MetricUse, Origin, System};

/// Kubernetes and Prometheus ask an instance every few seconds. More requests a second than this, if they are also most
/// of a service's, may be those of users.
const MAX_PROBES: f64 = 10.0;

fn line(service: &str, metric: &str, routes: SortedSet<String>, all: &[&Series]) -> MetricUse {
    let metric = if metric.is_empty() {
        &all[0].file
    } else {
        metric
    };
    let routes = routes.iter().filter(|route| !route.is_empty());
    MetricUse {
        service: names::shown(service),
        metric: names::shown(metric),
        routes: routes.map(|route| names::shown(route)).collect(),
        rate: rate(all),
    }
}

/// A line for each metric in these routes.
fn used(service: &str, routes: &Routes<'_>) -> Vec<MetricUse> {
    let mut metrics: SortedMap<&str, (SortedSet<String>, Vec<&Series>)> = SortedMap::new();
    for ((route, _), tally) in routes
        .iter()
        .filter(|(_, tally)| !tally.counters().is_empty())
    {
        let (routes, all) = metrics.entry(tally.metric).or_default();
        routes.insert(route.clone());
        all.extend(tally.counters());
    }
    let lines = metrics.into_iter();
    lines
        .map(|(metric, (routes, all))| line(service, metric, routes, &all))
        .collect()
}

fn left_out((service, metric): &(String, &str), all: &[(String, &Series)]) -> MetricUse {
    let (routes, all): (_, Vec<_>) = all.iter().cloned().unzip();
    line(service, metric, routes, &all)
}

/// Says which metric each service has its requests from, and which were left out.
pub(super) fn add(traffic: &Traffic<'_>, system: &mut System) {
    let mut served: SortedMap<&str, f64> = SortedMap::new();
    let mut read = SortedSet::new();
    for (service, routes) in &traffic.served {
        let service = service.as_deref().unwrap_or_default();
        system.account.used.extend(used(service, routes));
        served.insert(service, rate(&counters(routes)));
        read.extend(routes.values().map(|tally| (service, tally.metric)));
    }
    for ((caller, callee), routes) in [&traffic.sent, &traffic.received, &traffic.passed]
        .into_iter()
        .flatten()
    {
        read.extend(
            routes
                .values()
                .flat_map(|tally| [(&**caller, tally.metric), (callee, tally.metric)]),
        );
    }
    let is_read = |(service, metric): &(String, &str)| read.contains(&(service, metric));
    let mut probing: SortedMap<&str, f64> = SortedMap::new();
    for (key @ (service, _), all) in traffic.probes.iter().filter(|(key, _)| is_read(key)) {
        let probes = left_out(key, all);
        let (routes, shown) = (probes.routes.join(", "), digits(probes.rate));
        let text = format!("probes and scrapes are not users: {routes} ({shown}/s) are left out");
        if probes.rate > MAX_PROBES
            && served
                .get(&**service)
                .is_none_or(|rate| probes.rate > *rate)
        {
            system.gap(GapKind::Uncertain, service, text);
        } else {
            system.note(service, text);
        }
        *probing.entry(service).or_default() += probes.rate;
        system.account.probes.push(probes);
    }

    for (key @ (service, _), members) in traffic.unused.iter().filter(|(key, _)| !is_read(key)) {
        // A series is a member for each end of its call.
        let own = members.iter().filter(|member| member.row == members[0].row);
        let own = own.map(|member| (labels::route(member.series, member.family()), member.series));
        let unused = left_out(key, &Vec::from_iter(own));
        let explained: f64 = [&served, &probing]
            .iter()
            .filter_map(|rates| rates.get(&**service))
            .sum();
        let is_served = !members[0].is_vague() && members[0].family().side != Side::Client;
        if is_served && !members::is_tool(service) && unused.rate > (1.0 + SKEW) * explained {
            let [counted, explained] = [unused.rate, explained].map(digits);
            let text = format!(
                "`{}` counts {counted}/s, and only {explained}/s are explained: if it has the requests, name its histogram with `--metric`",
                unused.metric
            );
            // A server may also have the metrics of other systems.
            let kind = if system.find(service).is_some() {
                GapKind::Unexplained
            } else {
                GapKind::Uncertain
            };
            system.gap(kind, service, text);
        }
        system
            .account
            .unused
            .extend((unused.rate > 0.0).then_some(unused));
    }
    if read.is_empty() {
        add_unmatched(system);
    }
}

/// If no rate was used at all, those of unknown services are most likely meant for this system.
fn add_unmatched(system: &mut System) {
    let services = system
        .account
        .unused
        .iter()
        .map(|unused| unused.service.clone());
    let unknown =
        SortedSet::from_iter(services.filter(|name| {
            !name.is_empty() && system.find(name).is_none() && !members::is_tool(name)
        }));
    if !unknown.is_empty() {
        let text = "no service has such a name, so these requests are left out: name each column or series after its service, or give their sum with `--rate`";
        system.gap(
            GapKind::Unexplained,
            &names::listed(&Vec::from_iter(unknown)),
            text,
        );
    }
}

/// Names the services of which the metrics lack the requests, the CPU usage or the instances.
pub(super) fn add_missing(traffic: &Traffic<'_>, cpu: &Cpu<'_>, system: &mut System) {
    let is_served = |name: &str| traffic.served.contains_key(&Some(name.to_owned()));
    let mut counted = SortedSet::from_iter(traffic.sent.keys().map(|(_, callee)| callee));
    counted.extend(traffic.passed.keys().map(|(gateway, _)| gateway));
    let silent = system.names_of(|service| {
        let name = &service.name;
        // The usage of its callers' pools shows how long a database takes.
        let mut callers = system.services.iter().filter(|caller| caller.names(name));
        let is_timed =
            service.is_database() && callers.any(|caller| caller.load.in_use.connections.is_some());
        !is_served(name) && !counted.contains(name) && !cpu.contains_key(name) && !is_timed
    });
    let without_cpu =
        system.names_of(|service| is_served(&service.name) && !cpu.contains_key(&service.name));
    let uncounted =
        system.names_of(|service| is_served(&service.name) && service.instances.is_none());
    for (kind, services, text) in [
        (
            GapKind::NoData,
            silent,
            "the files declare it, and no metric has its requests or its CPU usage",
        ),
        (
            GapKind::Capacity,
            without_cpu,
            "no metric has its CPU usage: its self time includes the queueing delay during the recording, and its capacity is a guess",
        ),
        (
            GapKind::Capacity,
            uncounted,
            "nothing shows its number of instances: the model has one",
        ),
    ] {
        if !services.is_empty() {
            system.gap(kind, &names::listed(&services), text);
        }
    }
}

/// Names the limits that a model of metrics only assumes. The range of each spans a factor of two or more, and times at a
/// healthy load do not show which is right.
pub fn add_guessed_limits(assumptions: &[model::Assumption], system: &mut System) {
    const LIMITS: Words = Words("cores workers instances nodes cpu_share");
    let paths = assumptions.iter().map(|assumption| assumption.first_path());
    let limits = paths.filter(|path| path.rsplit('.').next().is_some_and(|key| LIMITS.has(key)));
    let limits = Vec::from_iter(limits.map(|path| path.trim_start_matches("services.").to_owned()));
    if system.is_timed && !limits.is_empty() {
        let mut instances = system
            .services
            .iter()
            .flat_map(|service| &service.instances);
        let has_deployment =
            instances.any(|count| matches!(count.origin, Origin::Declared(_) | Origin::Default(_)));
        let remedy = if has_deployment {
            "write their values into the model, or import"
        } else {
            "import the deployment files, or"
        };
        let text = format!(
            "no file or metric states these limits, so the capacity may be off by half or more: {remedy} a load test \
             up to overload"
        );
        system.gap(GapKind::Capacity, &names::listed(&limits), text);
    }
}
