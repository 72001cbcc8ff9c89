//! What is known of some metrics beyond their type, unit and labels: a row for each family that counts requests, and for
//! each fact about the platform. The README of this crate has the sources.

use Protocol::{Database, Http, Rpc};
use system::notation::Words;

/// Metrics of requests that one tool records at one end of a call. Names are as Prometheus stores them.
pub(super) struct Family {
    /// The name of its histogram of durations, without the unit and `_count`, `_sum` or `_bucket`; empty for any other.
    pub(super) histogram: &'static str,
    /// The nanoseconds in its unit, if neither its name nor its metadata has one.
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
    /// Whether a proxy outside of the service's pod records it.
    pub(super) is_of_proxy: bool,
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
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Part {
    Count,
    Sum,
    Bucket,
    Counter,
    Failures,
}

pub(super) const S: f64 = 1e9;
pub(super) const MS: f64 = 1e6;

/// Labels that name a service. `job` comes late, as one job often scrapes many.
pub(super) const OF_SERVICE: Words = Words(
    "named_service destination_service_name destination_service destination_workload service_name \
     container_label_com_docker_compose_service exported_service exported_job service app application \
     app_kubernetes_io_name deployment ingress job",
);
/// Labels with the route of a request. Templates come before paths.
pub(super) const OF_ROUTE: Words = Words(
    "http_route route url_rule path_template handler view uri path http_target url endpoint grpc_method",
);
/// Labels that name a pod or a container.
pub(super) const OF_CONTAINER: Words = Words("pod pod_name container name");
pub(super) const OF_NAMESPACE: Words = Words(
    "destination_workload_namespace destination_service_namespace k8s_namespace_name namespace",
);
/// Labels with the route that a client of Micrometer has asked for.
pub(super) const OF_CALLED_ROUTE: Words = Words("http_url uri");
pub(super) const OF_METHOD: Words = Words("http_request_method http_method method");
/// Labels with the port of a server.
pub(super) const OF_PORT: Words = Words("server_port net_peer_port net_host_port");
/// Labels with the kind of a data store.
pub(super) const OF_STORE: Words = Words("db_system_name db_system");
pub(super) const OF_HTTP_STATUS: Words = Words(
    "http_response_status_code http_status_code response_code status_code status code envoy_response_code",
);
pub(super) const OF_GRPC_STATUS: Words = Words(
    "grpc_response_status grpc_status grpc_code rpc_grpc_status_code rpc_response_status_code rpc_status_code",
);
/// Labels, each with the values that stand for a failure.
pub(super) const OF_FAILURE: [(&str, Words); 5] = [
    ("http_response_status_code", Words("error failure failed")),
    ("status_code", Words("STATUS_CODE_ERROR")),
    (
        "status",
        Words("CLIENT_ERROR IO_ERROR error failure failed"),
    ),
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
    route: OF_ROUTE,
    is_of_spans: false,
    is_of_proxy: false,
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

/// Span metrics of the Collector, the same with their older name, and those of Tempo.
const fn of_spans(tool: usize, like: Family) -> Family {
    let (histogram, unit, counter) = [
        (
            "traces_span_metrics_duration",
            MS,
            "traces_span_metrics_calls_total",
        ),
        ("duration", MS, "calls_total"),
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
    histogram: "istio_request_duration",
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
    histogram: "response_latency",
    unit: MS,
    counter: "response_total",
    only: &[("direction", Words("inbound"))],
    service: Words("deployment statefulset workload_name app job"),
    ..SERVER
};
const GRAPH: Family = Family {
    histogram: "traces_service_graph_request_server",
    counter: "traces_service_graph_request_total",
    failures: "traces_service_graph_request_failed_total",
    only: &[("connection_type", Words("-"))],
    service: Words("server"),
    peer: Words("client"),
    is_of_spans: true,
    ..SERVER
};

/// A metric of no known family, with the protocol that its name shows.
const fn other(protocol: Option<Protocol>, like: Family) -> Family {
    let peer = match like.side {
        Side::Client => Words("server_address net_peer_name peer_service client_name host target"),
        _ => like.peer,
    };
    Family {
        protocol,
        peer,
        ..like
    }
}

/// A gateway's view of the service behind it.
const BEHIND: Family = Family {
    service: Words("exported_service service"),
    route: Words(""),
    is_of_proxy: true,
    ..SERVER
};
const TRAEFIK: Family = Family {
    histogram: "traefik_service_request_duration",
    counter: "traefik_service_requests_total",
    ..BEHIND
};
const INGRESS_NGINX: Family = Family {
    histogram: "nginx_ingress_controller_request_duration",
    counter: "nginx_ingress_controller_requests",
    ..BEHIND
};
const ENVOY: Family = Family {
    histogram: "envoy_cluster_upstream_rq_time",
    unit: MS,
    counter: "envoy_cluster_upstream_rq",
    service: Words("envoy_cluster_name"),
    ..BEHIND
};

/// What Spring Cloud Gateway has passed on. Its own `http_server_requests` count the same, without any route.
pub(super) const SPRING_GATEWAY: &str = "spring_cloud_gateway_requests";

/// The same series as the calls of that gateway.
const fn of_gateway(behind: Family) -> Family {
    Family {
        side: Side::Client,
        service: Words("app_kubernetes_io_name app job"),
        peer: behind.service,
        ..behind
    }
}

/// Where several count the same requests, the first is used: those with routes come first, unsampled ones before others.
pub(super) static FAMILIES: &[Family] = &[
    // OpenTelemetry's conventions, and their older names.
    own("http_server_request_duration", S, Http, SERVER),
    own("http_client_request_duration", S, Http, CLIENT),
    own("http_server_duration", MS, Http, SERVER),
    own("http_client_duration", MS, Http, CLIENT),
    own("rpc_server_call_duration", S, Rpc, SERVER),
    own("rpc_client_call_duration", S, Rpc, CLIENT),
    own("rpc_server_duration", MS, Rpc, SERVER),
    own("rpc_client_duration", MS, Rpc, CLIENT),
    own("db_client_operation_duration", S, Database, CLIENT),
    Family {
        histogram: "messaging_process_duration",
        side: Side::Consumer,
        route: Words("messaging_destination_name"),
        ..SERVER
    },
    // Micrometer.
    own("http_server_requests", S, Http, SERVER),
    own("http_client_requests", S, Http, CLIENT),
    // OpenTelemetry's instrumentation of Celery.
    Family {
        histogram: "flower_task_runtime",
        side: Side::Consumer,
        route: Words("task"),
        ..SERVER
    },
    other(Some(Http), SERVER),
    other(Some(Rpc), SERVER),
    other(None, SERVER),
    other(Some(Http), CLIENT),
    other(Some(Rpc), CLIENT),
    other(None, CLIENT),
    ISTIO,
    Family {
        only: &[("reporter", Words("waypoint"))],
        is_of_proxy: true,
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
        is_of_proxy: true,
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
    of_spans(0, CONSUMER_SPANS),
    of_spans(1, CONSUMER_SPANS),
    of_spans(2, CONSUMER_SPANS),
    Family {
        histogram: "traces_service_graph_request_client",
        side: Side::Client,
        only: &[("connection_type", Words("- database virtual_node"))],
        service: GRAPH.peer,
        peer: GRAPH.service,
        ..GRAPH
    },
    of_spans(0, CLIENT_SPANS),
    of_spans(1, CLIENT_SPANS),
    of_spans(2, CLIENT_SPANS),
    GRAPH,
    // The requests of users, whose end has no span.
    Family {
        only: &[
            ("connection_type", Words("virtual_node")),
            ("client", Words("user")),
        ],
        ..GRAPH
    },
    TRAEFIK,
    of_gateway(TRAEFIK),
    // It does not say where the requests go.
    Family {
        histogram: "traefik_entrypoint_request_duration",
        counter: "",
        peer: Words(""),
        ..of_gateway(TRAEFIK)
    },
    INGRESS_NGINX,
    of_gateway(INGRESS_NGINX),
    ENVOY,
    of_gateway(ENVOY),
    Family {
        histogram: SPRING_GATEWAY,
        service: OF_SERVICE,
        peer: Words("routeUri"),
        ..of_gateway(BEHIND)
    },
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
    /// The cores that a process may run on.
    Processors,
    NodeCores,
    NodeOfPod,
    Threads,
    Connections,
    /// Counters: the seconds for which connections were held, and the calls of an instance of Resilience4j.
    ConnectionUse,
    GuardedCalls,
    Language,
    /// It is a data store.
    Store,
}

/// The name under which series are kept that look like CPU usage.
pub(super) const GUESSED_CPU: &str = "guessed_cpu";

/// Where several state the same, the first is used.
pub(super) static FACTS: &[(&str, Fact)] = &[
    ("container_cpu_usage_seconds_total", Fact::Cpu),
    ("process_cpu_seconds_total", Fact::Cpu),
    ("process_cpu_time_seconds_total", Fact::Cpu),
    ("jvm_cpu_time_seconds_total", Fact::Cpu),
    ("process_cpu_time_ns_total", Fact::Cpu),
    ("process_cpu_time_total", Fact::Cpu),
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
    ("system_cpu_count", Fact::Processors),
    ("jvm_cpu_count", Fact::Processors),
    ("kube_node_status_allocatable", Fact::NodeCores),
    ("machine_cpu_cores", Fact::NodeCores),
    ("kube_pod_info", Fact::NodeOfPod),
    ("tomcat_threads_config_max_threads", Fact::Threads),
    ("tomcat_threads_config_max", Fact::Threads),
    ("hikaricp_connections_max", Fact::Connections),
    // OpenTelemetry's conventions, and their older names.
    ("db_client_connection_max", Fact::Connections),
    ("db_client_connections_max", Fact::Connections),
    (
        "hikaricp_connections_usage_seconds_sum",
        Fact::ConnectionUse,
    ),
    (
        "db_client_connection_use_time_seconds_sum",
        Fact::ConnectionUse,
    ),
    (
        "db_client_connections_use_time_milliseconds_sum",
        Fact::ConnectionUse,
    ),
    (
        "resilience4j_circuitbreaker_calls_seconds_count",
        Fact::GuardedCalls,
    ),
    ("resilience4j_retry_calls_total", Fact::GuardedCalls),
    ("target_info", Fact::Language),
    // Prometheus' client libraries; the first word is the language.
    ("python_info", Fact::Language),
    ("nodejs_version_info", Fact::Language),
    ("go_info", Fact::Language),
    // The exporters of stores. Applications also have gauges such as `redis_up`, which say that they use one.
    ("pg_settings_max_connections", Fact::Store),
    ("mysql_global_status_uptime", Fact::Store),
    ("mongodb_version_info", Fact::Store),
    ("redis_uptime_in_seconds", Fact::Store),
    ("memcached_uptime_seconds", Fact::Store),
];

/// The labels that facts need, beside those that name a service.
pub(super) const OF_FACTS: Words = Words(
    "instance id image node resource statefulset pool pool_name db_client_connection_pool_name telemetry_sdk_language",
);

impl Fact {
    pub(super) fn is_counter(self) -> bool {
        matches!(
            self,
            Self::Cpu
                | Self::Periods
                | Self::ThrottledPeriods
                | Self::Throttled
                | Self::ConnectionUse
                | Self::GuardedCalls
        )
    }
}

impl Family {
    /// Whether both may count the same requests.
    pub(super) fn overlaps(&self, other: &Self) -> bool {
        let are_parts = self.is_of_spans && self.histogram == other.histogram;
        let protocols = self.protocol.zip(other.protocol);
        self.side == other.side && !are_parts && protocols.is_none_or(|(own, other)| own == other)
    }

    /// Whether it stands for metrics that no row names.
    pub(super) fn is_other(&self) -> bool {
        self.histogram.is_empty()
    }
}
