//! The series of requests, each with its family, in the order in which they are preferred.

use super::families::{FAMILIES, Family, OF_SERVICE, Part, SPRING_GATEWAY, Side};
use super::labels::{self, Shape};
use super::meaning::Metric;
use super::naming;
use super::series::Series;
use super::store::Recording;
use super::tally::bound;
use sorted::{Order, SortedMap, SortedSet};
use std::cmp::Reverse;
use system::notation::{Words, names};
use system::{Endpoint, Step, System, roles};

/// A series, and what it is a part of. One series may show both ends of a call, and is then two members.
#[derive(Clone, Copy)]
pub(super) struct Member<'a> {
    /// The position of its family in `FAMILIES`.
    pub(super) row: usize,
    pub(super) metric: &'a Metric,
    /// The nanoseconds in the unit of its metric.
    pub(super) unit: f64,
    pub(super) series: &'a Series,
    /// Only of metrics that no family names.
    pub(super) shape: Option<Shape>,
}

impl Member<'_> {
    pub(super) fn family(&self) -> &'static Family {
        &FAMILIES[self.row]
    }

    /// Whether only its name suggests that it is about requests.
    pub(super) fn is_vague(&self) -> bool {
        !self.metric.is_named && self.shape.is_some_and(|shape| !shape.is_of_requests)
    }
}

/// Histograms come first, so that a family with times wins over one that only counts. Of metrics that no family names, the
/// one whose labels tell most comes first.
pub(super) fn all(recording: &Recording) -> Vec<Member<'_>> {
    let mut all = Vec::new();
    for (metric, own) in recording.requests() {
        let (known, other) = (metric.known_rows(), metric.other_row());
        let likely_unit = recording.likely_unit(metric);
        for series in own {
            let member = |row: usize| {
                let is_other = FAMILIES[row].is_other();
                let usual = if is_other {
                    likely_unit
                } else {
                    FAMILIES[row].unit
                };
                Member {
                    row,
                    metric,
                    unit: metric.unit.map_or(usual, |unit| unit as f64),
                    series,
                    shape: is_other.then(|| Shape::of(&series.labels)),
                }
            };
            let has =
                |(label, values): &(&str, Words)| values.has(series.label(label).unwrap_or("-"));
            let fits = |row: &usize| FAMILIES[*row].only.iter().all(has);
            // What a proxy sends to an unknown place says nothing about a service there.
            let has_service = |row: &usize| {
                let family = &FAMILIES[*row];
                !family.is_of_proxy || series.values(family.service).next().is_some()
            };
            // An application may have a metric with the name of a family, and without its labels.
            let is_namesake = |row: &usize| {
                !fits(row)
                    && FAMILIES[*row]
                        .only
                        .iter()
                        .all(|(label, _)| series.label(label).is_none())
            };
            if known.iter().all(is_namesake) {
                all.push(member(other));
            } else {
                all.extend(
                    known
                        .iter()
                        .copied()
                        .filter(fits)
                        .filter(has_service)
                        .map(member),
                );
            }
        }
    }
    all.order_by_cached_key(|member| {
        let Member {
            metric, row, shape, ..
        } = *member;
        // Metrics that no family names have one rank, whatever their protocol.
        let row = if shape.is_some() {
            FAMILIES.iter().position(Family::is_other)
        } else {
            Some(row)
        };
        (
            metric.is_counter(),
            !metric.is_named,
            member.is_vague(),
            row,
            Reverse(shape),
        )
    });
    all
}

/// Whether a service with this name only observes or loads the system. An application that times its requests may be
/// named after its instrumentation, as `otel-shop` is.
pub(super) fn is_tool(name: &str) -> bool {
    let is_collector = Words("collector agent operator").occur_in(name);
    let words = name
        .split('-')
        .filter(|word| is_collector || !Words("otel opentelemetry").has(word));
    roles::is_monitoring(&Vec::from_iter(words).join("-"), None) || roles::is_load_generator(name)
}

/// Whether the metrics count requests, and all of them are probes. Notes their routes if so.
pub(super) fn note_only_probes(recording: &Recording, system: &mut System) -> bool {
    let all = all(recording);
    let is_probe = |member: &Member<'_>| labels::is_probe(member.series, member.family());
    let Some(first) = all.first().filter(|_| all.iter().all(is_probe)) else {
        return false;
    };
    let routes = (all.iter()).map(|member| labels::route(member.series, member.family()));
    let routes = Vec::from_iter(SortedSet::from_iter(routes)).join(", ");
    let text = format!(
        "its only requests are health checks and scrapes ({routes}), which are left out: record it while it serves users"
    );
    system.note(&*first.series.file, text);
    true
}

/// Adds the services whose requests were timed, so that files of configuration find them.
pub(super) fn outline(recording: &Recording, system: &mut System) {
    let mut all = without_gateways(all(recording), &|_| false);
    all.retain(|member| {
        let (Member { metric, series, .. }, family) = (member, member.family());
        let has_times = metric.part == Part::Sum
            || metric.part == Part::Bucket && bound(series).is_some_and(f64::is_finite);
        has_times && family.side != Side::Client && series.increase(series.span()) > 0.0
    });
    // `web.shop` is `web`, unless `web.admin` is there too. A name in the cluster's DNS always is.
    let given = all
        .iter()
        .filter_map(|member| naming::candidates(member.series, member.family().service).next());
    let given = SortedSet::from_iter(given);
    let dotted = SortedSet::from_iter(
        given
            .iter()
            .copied()
            .filter(|name| name.contains('.') && !name.contains(".svc")),
    );
    let dotted = names::services(&Vec::from_iter(dotted));
    let called = |name: &str| {
        dotted
            .get(name)
            .cloned()
            .unwrap_or_else(|| names::service(names::host(name)))
    };
    // Labels are matched with the names in other files by their spelling in the model, so equal ones cannot stay apart.
    let mut spellings: SortedMap<String, Vec<&str>> = SortedMap::new();
    for name in given.iter().filter(|name| !name.contains(".svc")) {
        spellings.entry(called(name)).or_default().push(name);
    }
    for (service, names) in spellings.iter().filter(|(_, names)| names.len() > 1) {
        system.note_list(names, format!("are one service, {service}, in the model"));
    }
    // By service: the row of its first family.
    let mut first: SortedMap<String, usize> = SortedMap::new();
    let mut seen = SortedSet::new();
    for member in all {
        let (series, family) = (member.series, member.family());
        let is_own = !family.is_of_spans && !family.is_of_proxy;
        let of_pod = naming::owners(series).last().filter(|_| is_own);
        let key = (
            member.row,
            Vec::from_iter(naming::candidates(series, family.service)),
            of_pod,
        );
        if seen.contains(&key) || labels::is_probe(series, family) {
            continue;
        }
        let (own, of_pod) = (
            Vec::from_iter(key.1.iter().map(|name| called(name))),
            of_pod.map(names::service),
        );
        seen.insert(key);
        let is_known = |name: &&String| first.get(*name).is_some_and(|row| *row != member.row);
        // A job that scrapes several services does not make them one.
        let has_better =
            own.len() > 1 && family.service.0 == OF_SERVICE.0 && series.label("job").is_some();
        let known = own[..own.len() - usize::from(has_better)]
            .iter()
            .find(is_known);
        let name = known
            .or(own.first())
            .or(of_pod.as_ref())
            .map_or("service", String::as_str)
            .to_owned();
        if is_tool(&name) && !member.metric.is_named {
            continue;
        }
        first.entry(name.clone()).or_insert(member.row);
        let service = system.service(&name);
        service.endpoints = vec![Endpoint::new("request".into(), vec![Step::Traced(0)])];
        for alias in own
            .into_iter()
            .chain(of_pod.filter(|_| family.peer.is_empty()))
        {
            if !service.aliases.contains(&alias) {
                service.aliases.push(alias);
            }
        }
    }
}

/// Leaves out the requests that a Spring Cloud Gateway counts a second time, unless traces show that gateway.
pub(super) fn without_gateways<'a>(
    mut all: Vec<Member<'a>>,
    is_traced: &dyn Fn(&str) -> bool,
) -> Vec<Member<'a>> {
    let name = |member: &Member<'a>| naming::candidates(member.series, OF_SERVICE).next();
    let passed = all
        .iter()
        .filter(|member| member.family().histogram == SPRING_GATEWAY);
    let gateways = SortedSet::from_iter(passed.filter_map(name).filter(|name| !is_traced(name)));
    all.retain(|member| {
        member.family().histogram == SPRING_GATEWAY
            || name(member).is_none_or(|name| !gateways.contains(name))
    });
    all
}
