//! One series of an answer: what it measures, of which service, and its values.

use crate::config::document::Node;
use crate::config::files::{Files, file_name};
use crate::notation::names;
use crate::system::System;
use crate::system::roles::is_monitoring;

/// Labels that only metrics of requests have.
const OF_REQUESTS: [&str; 10] = [
    "method",
    "status",
    "code",
    "status_code",
    "response_code",
    "grpc_method",
    "http_request_method",
    "http_response_status_code",
    "destination_service",
    "destination_service_name",
];
/// Labels with the path of requests.
const OF_PATH: [&str; 6] = ["handler", "route", "http_route", "path", "uri", "endpoint"];
/// Labels that name the service, the most specific first.
const OF_SERVICE: [&str; 12] = [
    "destination_service_name",
    "destination_service",
    "destination_workload",
    "service_name",
    "container_label_com_docker_compose_service",
    "exported_service",
    "service",
    "app",
    "application",
    "deployment",
    "ingress",
    "job",
];
/// Labels that name a pod or a container.
const OF_CONTAINER: [&str; 4] = ["pod", "pod_name", "container", "name"];

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Kind {
    Requests,
    /// In cores.
    Cpu,
    /// The node of a pod, as in `kube_pod_info` of kube-state-metrics 2.
    Pod,
    Other,
}

pub(super) struct Series<'a> {
    pub(super) node: &'a Node,
    pub(super) kind: Kind,
    /// Whether only its labels tell its kind.
    pub(super) is_guessed: bool,
    /// Seconds, and the value per second, in the order of time.
    pub(super) points: Vec<(f64, f64)>,
}

impl<'a> Series<'a> {
    /// An answer has neither its query, unless it was added, nor the name of a metric after `rate`. Then the
    /// name of the file may tell what it is, and otherwise the labels.
    pub(super) fn new(node: &'a Node, query: &str, system: &mut System) -> Self {
        let pairs = node.get("values").items().iter().chain([node.get("value")]);
        let mut points: Vec<(f64, f64)> = pairs.filter_map(point).collect();
        // Tables may begin with the newest row.
        points.sort_by(|(a, _), (b, _)| a.total_cmp(b));
        points.dedup_by(|(a, _), (b, _)| a == b);
        let name = node.at("metric.__name__").text().unwrap_or(query);
        let is_of_pod = name.contains("kube_pod_info")
            || name.is_empty() && has_any(node, &["created_by_kind"]);
        let named = match name {
            _ if is_of_pod => Some(Kind::Pod),
            "" => kind_of(file_name(node.file())),
            name => kind_of(name).or(Some(Kind::Other).filter(|_| !has_any(node, &OF_REQUESTS))),
        };
        let mut series = Self {
            node,
            kind: named.unwrap_or(Kind::Other),
            is_guessed: named.is_none(),
            points,
        };
        if series.is_guessed {
            series.kind = series.guess(system);
        }
        if series.points.iter().any(|(_, value)| *value < 0.0) || series.label("quantile").is_some()
        {
            series.kind = Kind::Other;
        }
        if series.kind != Kind::Other && is_counter(name) {
            let text = match series.points.len() {
                0 | 1 => "is a counter at one moment, which gives no rate: query `rate(…)`",
                _ => "is a counter: the model uses its increase per second",
            };
            system.note_at(node, text);
            series.points = increases(&series.points);
        }
        series
    }

    fn guess(&self, system: &mut System) -> Kind {
        /// No container is likely to use more.
        const MAX_CORES: f64 = 64.0;
        let has = |labels: &[&str]| has_any(self.node, labels);
        if has(&OF_REQUESTS) || has(&OF_PATH) || has(&["le"]) {
            return Kind::Requests;
        }
        let is_small = self.points.iter().all(|(_, value)| *value <= MAX_CORES);
        let (kind, what) = if has(&["image", "cpu"]) || has(&OF_CONTAINER) && !has(&OF_SERVICE) {
            if !is_small {
                return Kind::Other;
            }
            (Kind::Cpu, "CPU usage in cores")
        } else {
            (Kind::Requests, "requests per second")
        };
        let text = format!(
            "does not say what it measures, and is read as {what}; `requests` or `cpu` in the name of the file says it"
        );
        system.note(self.node.file(), text);
        kind
    }

    pub(super) fn label(&self, name: &str) -> Option<&'a str> {
        self.node
            .get("metric")
            .get(name)
            .text()
            .filter(|value| !value.is_empty())
    }

    /// The values of the labels that may name its service. For the CPU, `job` and `service` are often the kubelet's.
    fn names(&self) -> impl Iterator<Item = &'a str> {
        let labels: [&[&str]; 2] = match self.kind {
            Kind::Cpu if self.label("image").is_some() => [&OF_CONTAINER, &OF_SERVICE],
            _ => [&OF_SERVICE, &OF_CONTAINER],
        };
        labels
            .into_iter()
            .flatten()
            .filter_map(|label| self.label(label))
    }

    pub(super) fn own_name(&self) -> Option<&'a str> {
        self.names().next()
    }

    /// The service of the model that it is about.
    pub(super) fn service(&self, files: &Files) -> Option<String> {
        if files.hosts.is_empty() {
            return self
                .own_name()
                .map(|name| names::service(names::host(name)));
        }
        let namespace = self
            .label("destination_service_namespace")
            .or(self.label("namespace"));
        let of = |name: &str| files.service_in(namespace, name);
        // OpenTelemetry's `job` is `NAMESPACE/SERVICE`.
        let whole = self.names().find_map(|name| of(name.rsplit('/').next()?));
        // Kubernetes adds to a name (`web-5d9c7b8f6-x1abc`), and Compose on both sides (`shop-web-1`).
        let of_pod = || {
            let pod = self.label("pod").or(self.label("pod_name"))?;
            pod.rmatch_indices('-')
                .take(2)
                .find_map(|(end, _)| of(&pod[..end]))
        };
        let of_container = || {
            let (name, _) = self.label("name")?.rsplit_once(['-', '_'])?;
            name.match_indices(['-', '_'])
                .find_map(|(start, _)| of(&name[start + 1..]))
        };
        let found = match self.kind {
            Kind::Cpu => of_pod().or(whole),
            Kind::Pod => of_pod(),
            _ => whole.or_else(of_pod),
        };
        found.or_else(of_container).map(str::to_owned)
    }

    pub(super) fn is_probe(&self) -> bool {
        const PROBES: [&str; 9] = [
            "health",
            "healthz",
            "healthcheck",
            "ready",
            "readyz",
            "livez",
            "ping",
            "metrics",
            "actuator",
        ];
        let paths = OF_PATH
            .iter()
            .filter_map(|label| self.label(label)?.strip_prefix('/'));
        paths
            .filter_map(|path| path.split('/').next())
            .any(|first| PROBES.contains(&first))
    }

    /// Whether it has the CPU of one container. cAdvisor also reports the sum of each pod, and its empty sandbox.
    pub(super) fn is_of_container(&self) -> bool {
        let name = self
            .label("container")
            .or(self.label("name").filter(|_| self.label("pod").is_none()));
        self.kind == Kind::Cpu && name.is_some_and(|name| name != "POD")
    }

    pub(super) fn is_of_sidecar(&self) -> bool {
        let is_sidecar = |name: &str| {
            matches!(name, "istio-proxy" | "linkerd-proxy") || is_monitoring(name, None)
        };
        self.kind == Kind::Cpu && self.label("container").is_some_and(is_sidecar)
    }
}

fn has_any(series: &Node, labels: &[&str]) -> bool {
    labels
        .iter()
        .any(|label| series.get("metric").get(label).exists())
}

/// What the name of a metric or a file, or a query, says about the values.
fn kind_of(name: &str) -> Option<Kind> {
    const OTHERS: [&str; 17] = [
        "error",
        "errors",
        "failed",
        "failures",
        "throttled",
        "throttling",
        "cfs",
        "limit",
        "limits",
        "resource",
        "memory",
        "flight",
        "inflight",
        "active",
        "quantile",
        "percent",
        "client",
    ];
    // Of these, the number of measurements is that of the requests.
    const HISTOGRAMS: [&str; 7] = [
        "duration", "latency", "seconds", "bytes", "size", "p95", "p99",
    ];
    const REQUESTS: [&str; 9] = [
        "request", "requests", "rps", "qps", "hits", "calls", "handled", "rate", "rates",
    ];
    // The labels of a query say nothing about its values.
    let outside: Vec<&str> = name.split(['{', '}']).step_by(2).collect();
    let name = outside.concat().to_ascii_lowercase().replace("rate(", "(");
    let words: Vec<&str> = name.split(|c: char| !c.is_ascii_alphanumeric()).collect();
    let has = |wanted: &[&str]| words.iter().any(|word| wanted.contains(word));
    let is_count = has(&["count", "bucket"]);
    if has(&OTHERS) || name.contains("_sum") || name.contains('/') {
        Some(Kind::Other)
    } else if has(&["cpu"]) {
        Some(Kind::Cpu)
    } else if has(&HISTOGRAMS) && !is_count {
        Some(Kind::Other)
    } else {
        (has(&REQUESTS) || is_count && has(&["http", "rpc", "grpc"])).then_some(Kind::Requests)
    }
}

/// Whether a metric, or a query that only selects one, counts from the start of its process.
fn is_counter(name: &str) -> bool {
    let name = name.split('{').next().unwrap_or_default();
    !name.contains(['(', ':'])
        && ["_total", "_count", "_bucket"]
            .iter()
            .any(|end| name.ends_with(end))
}

/// The time and the value in a pair. `NaN` is a gap.
fn point(pair: &Node) -> Option<(f64, f64)> {
    let number = |node: &Node| {
        node.str()
            .parse()
            .ok()
            .filter(|number: &f64| number.abs() < 1e18)
    };
    match pair.items() {
        [at, value] => Some((number(at)?, number(value)?)),
        _ => None,
    }
}

/// The increase per second of a counter, which begins at zero again when its process does.
fn increases(points: &[(f64, f64)]) -> Vec<(f64, f64)> {
    let rate = |pair: &[(f64, f64)]| {
        let ((from, before), (to, after)) = (pair[0], pair[1]);
        let increase = if after < before {
            after
        } else {
            after - before
        };
        (from, increase / (to - from))
    };
    points.windows(2).map(rate).collect()
}
