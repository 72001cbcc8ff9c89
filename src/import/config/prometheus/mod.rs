//! Answers of Prometheus' HTTP API v1: rates of requests over time, and the CPU that services use.

mod profile;
mod series;

use super::document::Node;
use super::files::Files;
use crate::system::{Origin, Rate, Recorded, Sourced, System};
use series::{Kind, Series};
use std::collections::{BTreeMap, BTreeSet};

pub(crate) fn recognises(document: &Node) -> bool {
    document.at("data.resultType").exists() || document.get("errorType").exists()
}

pub(crate) fn add(_: usize, document: &Node, files: &Files, system: &mut System) {
    let result = document.at("data.result");
    if document.get("errorType").exists() {
        let text = "is an error of Prometheus, and has no values: correct the query as it says";
        return system.note_at(document, text);
    }
    if result.items().is_empty() {
        let text = "has no series: check the name of the metric and the range of time";
        return system.note_at(document, text);
    }
    let text = "`start` and `end` are not Prometheus keys: the timestamps of the values are used";
    system.note_if_set(document.get("start"), text);
    for warning in document.get("warnings").items() {
        system.note_at(warning, warning.str());
    }
    let (mut requests, mut cpu, mut others) = (Vec::new(), Vec::new(), 0);
    for node in result.items() {
        let series = Series::new(node, document.get("query").str(), system);
        match series.kind {
            _ if !files.is_chosen(series.label("namespace")) => {}
            Kind::Requests => requests.push(series),
            Kind::Cpu => cpu.push(series),
            Kind::Pod => add_pod(&series, files, system),
            Kind::Other => others += 1,
        }
    }
    let has_load = requests.len() + cpu.len() + others > 0;
    if has_load && document.at("data.resultType").text() != Some("matrix") {
        let text = "is an instant query: use `query_range` to get the load over time";
        system.note_at(result, text);
    }
    if others > 0 {
        let text = format!(
            "{others} series do not look like request rates or CPU usage, and are left out"
        );
        system.note_at(result, text);
    }
    add_requests(&counted_once(requests, system), files, system);
    add_cpu(&counted_once(cpu, system), files, system);
}

/// Puts the service of a pod on the pod's node.
fn add_pod(series: &Series<'_>, files: &Files, system: &mut System) {
    let service = series.service(files).filter(|_| !files.hosts.is_empty());
    match (service, series.label("pod"), series.label("node")) {
        (Some(service), Some(pod), Some(node)) => {
            system.place_pod(&service, pod, node, series.node.origin());
        }
        _ => {
            let text = "has pods without a node, or of no service of the model: they are left out";
            system.note(series.node.file(), text);
        }
    }
}

/// Leaves out the series that count what others count, too, or what no user asked for.
fn counted_once<'a>(mut all: Vec<Series<'a>>, system: &mut System) -> Vec<Series<'a>> {
    let mut leave_out =
        |all: &mut Vec<Series<'a>>, why: &str, is_meant: &dyn Fn(&Series<'_>) -> bool| {
            if let Some(first) = all.iter().find(|series| is_meant(series)) {
                system.note_at(first.node, format!("{why}: left out"));
                all.retain(|series| !is_meant(series));
            }
        };
    let why = "the buckets of a histogram below `+Inf` count a part of the same requests";
    leave_out(&mut all, why, &|series| {
        series.label("le").is_some_and(|le| le != "+Inf")
    });
    leave_out(&mut all, "probes and scrapes are not users", &|series| {
        series.is_probe()
    });
    if all
        .iter()
        .any(|series| series.label("reporter") == Some("destination"))
    {
        let why = "Istio reports each request at both of its ends; the caller's";
        leave_out(&mut all, why, &|series| {
            series.label("reporter") == Some("source")
        });
    }
    if all.iter().any(Series::is_of_container) {
        let why = "the sums of pods and machines count their containers again";
        leave_out(&mut all, why, &|series| {
            series.label("id").or(series.label("pod")).is_some() && !series.is_of_container()
        });
    }
    leave_out(
        &mut all,
        "the CPU of sidecars is not the service's",
        &|series| series.is_of_sidecar(),
    );
    all
}

/// The series of each service; `None` for those that name no service. Of several metrics, the first counts.
fn by_service<'s, 'a>(
    all: &'s [Series<'a>],
    files: &Files,
    system: &mut System,
) -> BTreeMap<Option<String>, Vec<&'s Series<'a>>> {
    let mut services: BTreeMap<Option<String>, Vec<&Series<'_>>> = BTreeMap::new();
    let names: BTreeSet<Option<&str>> = all.iter().map(Series::own_name).collect();
    for series in all {
        let service = match (series.service(files), series.own_name()) {
            (Some(service), _) => Some(service),
            (None, None) => None,
            (None, Some(name)) if names.len() == 1 && series.kind == Kind::Requests => {
                system.note(
                    name,
                    "is no service of the model: its rate is read as that of the whole system",
                );
                None
            }
            (None, Some(name)) => {
                system.note(name, "is no service of the model: its metrics are left out");
                continue;
            }
        };
        let known = services.entry(service).or_default();
        if known
            .first()
            .is_some_and(|first| first.label("__name__") != series.label("__name__"))
        {
            system.note_at(
                series.node,
                "another metric counts the same already: left out",
            );
        } else {
            known.push(series);
        }
    }
    services
}

/// Seconds, and the sum of the values at that time.
fn sum(all: &[&Series<'_>]) -> Vec<(f64, f64)> {
    let mut points: Vec<(f64, f64)> = all
        .iter()
        .flat_map(|series| series.points.clone())
        .collect();
    points.sort_by(|(a, _), (b, _)| a.total_cmp(b));
    let times = points.chunk_by(|(a, _), (b, _)| a == b);
    times
        .map(|same| (same[0].0, same.iter().map(|(_, value)| value).sum()))
        .collect()
}

fn add_requests(all: &[Series<'_>], files: &Files, system: &mut System) {
    let firsts = all.iter().filter_map(|series| series.points.first());
    let start = firsts.map(|(at, _)| *at).fold(f64::INFINITY, f64::min);
    let services = by_service(all, files, system);
    let has_names = services.keys().any(Option::is_some);
    for (service, parts) in services {
        // Without other files, the services are those with rates.
        if files.hosts.is_empty() && (service.is_some() || !has_names) {
            system
                .service(service.as_deref().unwrap_or("service"))
                .entry = true;
        }
        let rate = match &*sum(&parts) {
            [] => continue,
            [(_, rate)] => Rate::Constant(*rate),
            points => profile::steps(points, start),
        };
        let rate = Sourced::new(rate, parts[0].node.origin());
        system.recorded.push(Recorded { service, rate });
    }
}

fn add_cpu(all: &[Series<'_>], files: &Files, system: &mut System) {
    for (service, parts) in by_service(all, files, system) {
        let (points, first) = (sum(&parts), parts[0]);
        let only = system
            .services
            .first()
            .filter(|_| system.services.len() == 1);
        let name = service.or(only.map(|service| service.name.clone()));
        let Some(name) = name.filter(|_| !files.hosts.is_empty()) else {
            let text = "is CPU usage of no known service: import it by service or pod, with traces or manifests";
            system.note_at(first.node, text);
            continue;
        };
        if points.is_empty() {
            continue;
        }
        let mean = points.iter().map(|(_, cores)| cores).sum::<f64>() / points.len() as f64;
        let origin = if first.is_guessed {
            Origin::Assumed(format!("{} has CPU usage", first.node.location()))
        } else {
            first.node.origin()
        };
        system.service(&name).cpu_used = Some(Sourced::new(mean, origin));
    }
}

#[cfg(test)]
mod tests {
    use crate::config::Configuration;
    use crate::system::System;

    #[test]
    fn the_cpu_of_a_service_is_the_sum_of_its_own_containers() {
        let series = [
            ("web-5d9c-a", "server", 0.25, 0.75),
            ("web-5d9c-b", "server", 1.0, 1.0),
            ("web-5d9c-b", "istio-proxy", 0.125, 0.125),
            ("web-5d9c-b", "", 1.125, 1.125),
            ("web-admin-7f-a", "server", 4.0, 4.0),
        ];
        let series = series.map(|(pod, container, first, second)| {
            format!("{{metric: {{pod: {pod}, container: '{container}'}}, values: [[0, {first}], [60, {second}]]}}")
        });
        let answer = format!(
            "data: {{resultType: matrix, result: [{}]}}",
            series.join(", ")
        );
        let (mut configuration, mut system) = (Configuration::default(), System::default());
        configuration.add("cpu.json", &answer).unwrap();
        system.service("web");
        system.service("web-admin");
        configuration.finish(&mut system);
        let used =
            ["web", "web-admin"].map(|name| system.service(name).cpu_used.take().unwrap().value);
        assert_eq!(used, [1.5, 4.0]);
    }
}
