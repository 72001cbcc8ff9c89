//! Results of Prometheus' range queries (HTTP API v1): rates of requests over time.

use super::files::Files;
use super::tree::Node;
use crate::system::{Origin, Rate, Recorded, Sourced, System};

/// Labels that only metrics of requests have.
const OF_REQUESTS: [&str; 12] = [
    "method",
    "handler",
    "route",
    "path",
    "uri",
    "endpoint",
    "status",
    "code",
    "status_code",
    "grpc_method",
    "destination_service",
    "destination_service_name",
];
/// Labels that name the service, the most specific first.
const OF_SERVICE: [&str; 9] = [
    "destination_service_name",
    "destination_service",
    "service_name",
    "service",
    "app",
    "deployment",
    "ingress",
    "job",
    "container",
];

pub(crate) fn recognises(document: &Node) -> bool {
    document.at("data.resultType").exists()
}

pub(crate) fn add(_: usize, document: &Node, files: &Files, system: &mut System) {
    let result = document.at("data.result");
    let is_moment = document.at("data.resultType").text() != Some("matrix");
    if is_moment {
        let text = "is an instant query: use `query_range` to get the load over time";
        system.note_at(result.or(document), text);
    }
    let query = document.get("query").str();
    let text = "`start` and `end` are not Prometheus keys: the timestamps of the values are used";
    system.note_if_set(document.get("start"), text);
    let mut others = 0;
    // Series that differ by method or status only are parts of one rate.
    let mut sums: Vec<Sum<'_>> = Vec::new();
    for series in result.items() {
        let labels = series.get("metric");
        let name = labels.get("__name__").text().unwrap_or(query);
        let requests = OF_REQUESTS.iter().any(|label| labels.get(label).exists())
            || ["request", "rps", "qps", "hits"]
                .iter()
                .any(|word| name.contains(word));
        // A result without a name and without labels is the total of the query.
        let all = labels.entries().is_empty() && query.is_empty();
        if !(requests || all) {
            others += 1;
            continue;
        }
        let mut points: Vec<(f64, f64)> = series
            .get("values")
            .items()
            .iter()
            .filter_map(point)
            .collect();
        points.extend(point(series.get("value")));
        // Tables may begin with the newest row.
        points.sort_by(|(a, _), (b, _)| a.total_cmp(b));
        points.dedup_by(|(a, _), (b, _)| a == b);
        let named = || {
            OF_SERVICE
                .iter()
                .filter_map(|label| labels.get(label).text())
        };
        let service = match files.hosts.is_empty() {
            // Without other files, the services are those with rates.
            true => named().next().map(crate::names::service),
            false => (named().find_map(|name| files.service(name))).map(str::to_owned),
        };
        if files.hosts.is_empty() {
            system
                .service(service.as_deref().unwrap_or("service"))
                .entry = true;
        }
        if name.ends_with("_total") || name.ends_with("_count") {
            let text = "is a counter: the model uses its increase per second";
            system.note_at(series, text);
            points = increases(&points);
        }
        match sums.iter_mut().find(|sum| sum.service == service) {
            Some(sum) => sum.add(points),
            None => sums.push(Sum {
                service,
                points,
                first: series,
            }),
        }
    }
    let firsts = sums.iter().filter_map(|sum| sum.points.first());
    let start = firsts.map(|(at, _)| *at).fold(f64::INFINITY, f64::min);
    for sum in sums {
        let rate = match *sum.points {
            [] => continue,
            [(_, rate)] if is_moment => Rate::Constant(rate),
            [_] => continue,
            _ => profile(&sum.points, start),
        };
        system.recorded.push(Recorded {
            service: sum.service,
            rate: Sourced::new(rate, sum.first.origin()),
        });
    }
    if others > 0 {
        let text = format!(
            "{others} series do not look like request rates by their labels, and are left out"
        );
        system.note_at(result, text);
    }
}

/// The time and the value in a pair.
fn point(pair: &Node) -> Option<(f64, f64)> {
    match pair.items() {
        [at, value] => Some((at.number()?, value.number()?)),
        _ => None,
    }
}

/// The rate of a service, or of all if none is named: the sum of its series.
struct Sum<'a> {
    service: Option<String>,
    /// Seconds, and requests per second.
    points: Vec<(f64, f64)>,
    first: &'a Node,
}

impl Sum<'_> {
    /// Adds a series to the values of the same times.
    fn add(&mut self, points: Vec<(f64, f64)>) {
        for (at, value) in points {
            match (self.points).binary_search_by(|(known, _)| known.total_cmp(&at)) {
                Ok(place) => self.points[place].1 += value,
                Err(place) => self.points.insert(place, (at, value)),
            }
        }
    }
}

/// The increase per second of a counter, which begins at zero again when its process does.
fn increases(points: &[(f64, f64)]) -> Vec<(f64, f64)> {
    let pairs = points.windows(2).filter(|pair| pair[1].0 > pair[0].0);
    let rate = |pair: &[(f64, f64)]| {
        let increase = if pair[1].1 < pair[0].1 {
            pair[1].1
        } else {
            pair[1].1 - pair[0].1
        };
        (pair[0].0, increase / (pair[1].0 - pair[0].0))
    };
    pairs.map(rate).collect()
}

/// A rate over time, with as few points as keep it within a twentieth. If it begins after the `start` of the file, its
/// first value holds until then.
fn profile(points: &[(f64, f64)], start: f64) -> Rate {
    const MAX: usize = 60;
    // If there are many points, means over equal times.
    let each = points.len().div_ceil(MAX);
    let means: Vec<(f64, f64)> = points
        .chunks(each)
        .map(|part| {
            let mean = |value: fn(&(f64, f64)) -> f64| {
                part.iter().map(value).sum::<f64>() / part.len() as f64
            };
            (part[0].0 - start, mean(|(_, rate)| *rate))
        })
        .collect();
    let mut kept = vec![(0.0, means[0].1)];
    for (at, next) in means.iter().enumerate().skip(1) {
        let last = kept[kept.len() - 1];
        let is_last = at + 1 == means.len();
        if is_last || (next.1 - last.1).abs() > 0.05 * last.1.max(next.1) {
            kept.push(*next);
        }
    }
    let length = points[points.len() - 1].0 - start;
    Rate::Profile(kept, length)
}

/// Sets the rates of workloads to those recorded for their services, in proportion to the traces.
pub(crate) fn apply(system: &mut System) {
    for Recorded { service, rate } in std::mem::take(&mut system.recorded) {
        let of = |name: &str| service.as_deref().is_none_or(|service| service == name);
        let all: f64 = system
            .workloads
            .iter()
            .filter(|w| of(&w.service))
            .map(|w| w.rate.value.mean())
            .sum();
        if all == 0.0 {
            let about = service.unwrap_or_else(|| "rates".into());
            let text =
                "has a recorded rate, and no workload: its callers decide how often it is called";
            system.note(about, text);
            continue;
        }
        for workload in &mut system.workloads {
            if of(&workload.service) {
                let share = workload.rate.value.mean() / all;
                workload.rate = Sourced::new(rate.value.scaled(share), rate.origin.clone());
            }
        }
        if let Rate::Profile(_, length) = rate.value {
            let longest = system.length.get_or_insert((0.0, Origin::assumed("")));
            if length > longest.0 {
                *longest = (length, rate.origin);
            }
        }
    }
}
