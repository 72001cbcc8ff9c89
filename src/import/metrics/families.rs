//! The metrics that are known: a row for each family that counts requests, and for each fact about the platform.
//! docs/import/metrics.md has the sources.

use crate::notation::Words;
use Protocol::{Database, Http, Rpc};

/// Metrics of requests that one tool records at one end of a call. Names are as Prometheus stores them.
pub(super) struct Family {
    /// The name of its histogram of durations, without `_count`, `_sum` or `_bucket`.
    pub(super) histogram: &'static str,
    /// The nanoseconds in its unit.
    pub(super) unit: f64,
    /// Counters of all requests and of failed ones, if it has them beside the histogram.
    pub(super) counter: &'static str,
    pub(super) failures: &'static str,
    pub(super) side: Side,
    /// Families with different protocols count different requests. `None` counts all.
    pub(super) protocol: Option<Protocol>,
    /// Labels, each with the values that its series have; `-` stands for none.
    pub(super) only: &'static [(&'static str, Words)],
    /// Labels that may name the service whose requests or calls these are, the best first.
    pub(super) service: Words,
    /// The same for the other end of the call.
    pub(super) peer: Words,
    pub(super) route: Words,
    /// Whether it is made of spans, and so counts only those that were sampled.
    pub(super) is_of_spans: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Side {
    Server,
    Client,
    /// Messages from a queue.
    Consumer,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Protocol {
    Http,
    Rpc,
    Database,
}

/// What a series of a family holds.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Part {
    Count,
    Sum,
    Bucket,
    Counter,
    Failures,
}

const S: f64 = 1e9;
const MS: f64 = 1e6;

/// Labels that name a service. `job` comes late, as one job often scrapes many.
pub(super) const OF_SERVICE: Words = Words(
    "destination_service_name destination_service destination_workload service_name \
     container_label_com_docker_compose_service exported_service exported_job service app application deployment \
     ingress job",
);
/// Labels that name a pod or a container.
pub(super) const OF_CONTAINER: Words = Words("pod pod_name container name");
pub(super) const OF_NAMESPACE: Words = Words(
    "destination_workload_namespace destination_service_namespace k8s_namespace_name namespace",
);
pub(super) const OF_METHOD: Words = Words("http_request_method http_method method");
/// Labels with the port of a server.
pub(super) const OF_PORT: Words = Words("server_port net_peer_port net_host_port");
/// Labels with the kind of a data store.
pub(super) const OF_STORE: Words = Words("db_system_name db_system");
pub(super) const OF_HTTP_STATUS: Words =
    Words("http_response_status_code http_status_code response_code status_code status code");
pub(super) const OF_GRPC_STATUS: Words = Words(
    "grpc_response_status grpc_status grpc_code rpc_grpc_status_code rpc_response_status_code",
);
/// Labels, each with the values that stand for a failure.
pub(super) const OF_FAILURE: [(&str, Words); 4] = [
    ("status_code", Words("STATUS_CODE_ERROR")),
    ("status", Words("CLIENT_ERROR IO_ERROR")),
    ("classification", Words("failure")),
    ("failed", Words("true")),
];
/// A label that only failures have, if they have no status.
pub(super) const OF_ERROR: &str = "error_type";

const SERVER: Family = Family {
    histogram: "",
    unit: S,
    counter: "",
    failures: "",
    side: Side::Server,
    protocol: None,
    only: &[],
    service: OF_SERVICE,
    peer: Words(""),
    route: Words("http_route route handler uri path endpoint grpc_method"),
    is_of_spans: false,
};
const CLIENT: Family = Family {
    side: Side::Client,
    peer: Words("server_address net_peer_name peer_service client_name clientName"),
    route: Words("db_operation_name"),
    ..SERVER
};

/// A family of an application's own instrumentation.
const fn own(histogram: &'static str, unit: f64, protocol: Protocol, like: Family) -> Family {
    let route = match protocol {
        Rpc => Words("rpc_method"),
        _ => like.route,
    };
    Family {
        histogram,
        unit,
        protocol: Some(protocol),
        route,
        ..like
    }
}

const SERVER_SPANS: Family = Family {
    only: &[("span_kind", Words("SPAN_KIND_SERVER"))],
    route: Words("span_name"),
    is_of_spans: true,
    ..SERVER
};
const CONSUMER_SPANS: Family = Family {
    side: Side::Consumer,
    only: &[("span_kind", Words("SPAN_KIND_CONSUMER"))],
    ..SERVER_SPANS
};
/// They name the callee only where that is added as a dimension.
const CLIENT_SPANS: Family = Family {
    only: &[("span_kind", Words("SPAN_KIND_CLIENT"))],
    is_of_spans: true,
    ..CLIENT
};

/// Span metrics of the Collector, the same in seconds and with their older name, and those of Tempo.
const fn of_spans(tool: usize, like: Family) -> Family {
    let (histogram, unit, counter) = [
        (
            "traces_span_metrics_duration_milliseconds",
            MS,
            "traces_span_metrics_calls_total",
        ),
        ("traces_span_metrics_duration_seconds", S, ""),
        ("duration_milliseconds", MS, "calls_total"),
        (
            "traces_spanmetrics_latency",
            S,
            "traces_spanmetrics_calls_total",
        ),
    ][tool];
    Family {
        histogram,
        unit,
        counter,
        ..like
    }
}

const ISTIO_CALLER: Words = Words("source_canonical_service source_app source_workload");
const ISTIO_WORKLOAD: Words =
    Words("destination_canonical_service destination_app destination_workload");
const ISTIO: Family = Family {
    histogram: "istio_request_duration_milliseconds",
    unit: MS,
    counter: "istio_requests_total",
    only: &[("reporter", Words("destination -"))],
    service: Words(
        "destination_canonical_service destination_app destination_workload destination_service_name destination_service",
    ),
    peer: ISTIO_CALLER,
    ..SERVER
};
const LINKERD: Family = Family {
    histogram: "response_latency_ms",
    unit: MS,
    counter: "response_total",
    only: &[("direction", Words("inbound"))],
    service: Words("deployment statefulset workload_name app job"),
    ..SERVER
};
const GRAPH: Family = Family {
    histogram: "traces_service_graph_request_server_seconds",
    counter: "traces_service_graph_request_total",
    failures: "traces_service_graph_request_failed_total",
    only: &[("connection_type", Words("-"))],
    service: Words("server"),
    peer: Words("client"),
    is_of_spans: true,
    ..SERVER
};

/// The names under which series are kept that are in no other family, and look like requests.
pub(super) const GUESSED: Family = Family {
    histogram: "guessed_seconds",
    counter: "guessed_requests",
    ..SERVER
};

/// Where several count the same requests, the first is used: those with routes come first, unsampled ones before others.
pub(super) static FAMILIES: &[Family] = &[
    // OpenTelemetry's conventions, and their older names.
    own("http_server_request_duration_seconds", S, Http, SERVER),
    own("http_client_request_duration_seconds", S, Http, CLIENT),
    own("http_server_duration_milliseconds", MS, Http, SERVER),
    own("http_client_duration_milliseconds", MS, Http, CLIENT),
    own("rpc_server_call_duration_seconds", S, Rpc, SERVER),
    own("rpc_client_call_duration_seconds", S, Rpc, CLIENT),
    own("rpc_server_duration_milliseconds", MS, Rpc, SERVER),
    own("rpc_client_duration_milliseconds", MS, Rpc, CLIENT),
    own("db_client_operation_duration_seconds", S, Database, CLIENT),
    Family {
        histogram: "messaging_process_duration_seconds",
        side: Side::Consumer,
        route: Words("messaging_destination_name"),
        ..SERVER
    },
    // Micrometer.
    own("http_server_requests_seconds", S, Http, SERVER),
    own("http_client_requests_seconds", S, Http, CLIENT),
    // OpenTelemetry's instrumentation of Celery.
    Family {
        histogram: "flower_task_runtime_seconds",
        side: Side::Consumer,
        route: Words("task"),
        ..SERVER
    },
    ISTIO,
    Family {
        only: &[("reporter", Words("waypoint"))],
        ..ISTIO
    },
    Family {
        side: Side::Client,
        only: &[("reporter", Words("source"))],
        service: ISTIO_CALLER,
        peer: ISTIO.service,
        ..ISTIO
    },
    // A workload without a proxy of its own shows only at its callers.
    Family {
        only: &[("reporter", Words("source"))],
        service: ISTIO_WORKLOAD,
        ..ISTIO
    },
    LINKERD,
    Family {
        side: Side::Client,
        only: &[("direction", Words("outbound"))],
        peer: Words("dst_deployment dst_statefulset dst_service authority"),
        ..LINKERD
    },
    of_spans(0, SERVER_SPANS),
    of_spans(1, SERVER_SPANS),
    of_spans(2, SERVER_SPANS),
    of_spans(3, SERVER_SPANS),
    of_spans(0, CONSUMER_SPANS),
    of_spans(1, CONSUMER_SPANS),
    of_spans(2, CONSUMER_SPANS),
    of_spans(3, CONSUMER_SPANS),
    Family {
        histogram: "traces_service_graph_request_client_seconds",
        side: Side::Client,
        only: &[("connection_type", Words("- database virtual_node"))],
        service: GRAPH.peer,
        peer: GRAPH.service,
        ..GRAPH
    },
    of_spans(0, CLIENT_SPANS),
    of_spans(1, CLIENT_SPANS),
    of_spans(2, CLIENT_SPANS),
    of_spans(3, CLIENT_SPANS),
    GRAPH,
    // The requests of users, whose end has no span.
    Family {
        only: &[
            ("connection_type", Words("virtual_node")),
            ("client", Words("user")),
        ],
        ..GRAPH
    },
    GUESSED,
];

/// What a metric says about the platform or a server.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fact {
    /// Counters: seconds of CPU time, the periods of a CPU limit, those in which it was reached, and the seconds that
    /// it has stopped the container.
    Cpu,
    Periods,
    ThrottledPeriods,
    Throttled,
    Replicas,
    /// In cores.
    Limit,
    Request,
    /// A limit as microseconds in a period, and that period.
    Quota,
    Period,
    NodeCores,
    NodeOfPod,
    Threads,
    Connections,
    Language,
}

/// The name under which series are kept that look like CPU usage.
pub(super) const GUESSED_CPU: &str = "guessed_cpu";

/// Where several state the same, the first is used.
pub(super) static FACTS: &[(&str, Fact)] = &[
    ("container_cpu_usage_seconds_total", Fact::Cpu),
    ("process_cpu_seconds_total", Fact::Cpu),
    ("process_cpu_time_seconds_total", Fact::Cpu),
    ("jvm_cpu_time_seconds_total", Fact::Cpu),
    (GUESSED_CPU, Fact::Cpu),
    ("container_cpu_cfs_periods_total", Fact::Periods),
    (
        "container_cpu_cfs_throttled_periods_total",
        Fact::ThrottledPeriods,
    ),
    ("container_cpu_cfs_throttled_seconds_total", Fact::Throttled),
    ("container_spec_cpu_quota", Fact::Quota),
    ("container_spec_cpu_period", Fact::Period),
    ("kube_deployment_status_replicas_available", Fact::Replicas),
    ("kube_statefulset_status_replicas_ready", Fact::Replicas),
    ("kube_pod_container_resource_limits", Fact::Limit),
    ("kube_pod_container_resource_requests", Fact::Request),
    ("kube_node_status_allocatable", Fact::NodeCores),
    ("machine_cpu_cores", Fact::NodeCores),
    ("kube_pod_info", Fact::NodeOfPod),
    ("tomcat_threads_config_max_threads", Fact::Threads),
    ("tomcat_threads_config_max", Fact::Threads),
    ("hikaricp_connections_max", Fact::Connections),
    ("target_info", Fact::Language),
];

/// The labels that facts need, beside those that name a service.
pub(super) const OF_FACTS: Words =
    Words("instance id image node resource statefulset pool telemetry_sdk_language");

impl Fact {
    pub(super) fn is_counter(self) -> bool {
        matches!(
            self,
            Self::Cpu | Self::Periods | Self::ThrottledPeriods | Self::Throttled
        )
    }
}

impl Family {
    /// The names of its metrics.
    pub(super) fn metrics(&self) -> impl Iterator<Item = (String, Part)> {
        let of_histogram = [
            ("_count", Part::Count),
            ("_sum", Part::Sum),
            ("_bucket", Part::Bucket),
        ];
        let of_histogram =
            of_histogram.map(|(end, part)| (format!("{}{end}", self.histogram), part));
        let counters = [
            (self.counter, Part::Counter),
            (self.failures, Part::Failures),
        ];
        let counters = counters.into_iter().filter(|(name, _)| !name.is_empty());
        of_histogram
            .into_iter()
            .chain(counters.map(|(name, part)| (name.to_owned(), part)))
    }

    /// Whether both may count the same requests.
    pub(super) fn overlaps(&self, other: &Self) -> bool {
        let are_parts = self.is_of_spans && self.histogram == other.histogram;
        let protocols = self.protocol.zip(other.protocol);
        self.side == other.side && !are_parts && protocols.is_none_or(|(own, other)| own == other)
    }

    pub(super) fn is_guessed(&self) -> bool {
        self.counter == GUESSED.counter
    }
}
