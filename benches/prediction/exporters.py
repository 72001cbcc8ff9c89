"""Pages for Prometheus, in place of those of the OpenTelemetry Collector and of cAdvisor."""

import hashlib
import itertools
import json
import os
import re
import socket
import time
from collections.abc import Iterable, Iterator
from typing import Any

from opentelemetry.proto.collector.metrics.v1.metrics_service_pb2 import ExportMetricsServiceRequest

from .cluster import COLLECTOR, Cluster

Labels = dict[str, str]
UNITS = {"s": "_seconds", "ms": "_milliseconds", "By": "_bytes"}


def line(name: str, labels: Labels, value: float, at_ms: int) -> str:
    pairs = ",".join(f"{key}={json.dumps(text)}" for key, text in labels.items())
    return f"{name}{{{pairs}}} {value} {at_ms}\n"


def labels_of(attributes: Iterable[Any]) -> Labels:
    values = {each.key: each.value.ListFields() for each in attributes}
    return {re.sub(r"\W", "_", key): str(value[0][1]) for key, value in values.items() if value}


def lines_of(metric: Any, target: Labels) -> Iterator[str]:
    """Names are translated as OpenTelemetry's specification says."""
    kind, unit = metric.WhichOneof("data"), UNITS.get(metric.unit, "")
    if kind == "gauge" and metric.unit == "1":
        unit = "_ratio"
    name = re.sub(r"\W", "_", metric.name).removesuffix(unit) + unit
    for point in getattr(metric, kind).data_points:
        labels, at = labels_of(point.attributes) | target, point.time_unix_nano // 10**6
        if kind == "histogram":
            bounds = [*(f"{bound:.12g}" for bound in point.explicit_bounds), "+Inf"]
            for bound, count in zip(bounds, itertools.accumulate(point.bucket_counts), strict=True):
                yield line(f"{name}_bucket", labels | {"le": bound}, count, at)
            yield line(f"{name}_sum", labels, point.sum, at)
            yield line(f"{name}_count", labels, point.count, at)
        else:
            total = "_total" if kind == "sum" and metric.sum.is_monotonic else ""
            yield line(name + total, labels, getattr(point, point.WhichOneof("value")), at)


def applications(exports: list[bytes]) -> str:
    """The last export of each process, with the time at which its SDK took it."""
    latest = {}
    for export in exports:
        for each in ExportMetricsServiceRequest.FromString(export).resource_metrics:
            resource = labels_of(each.resource.attributes)
            latest[resource["service_name"], resource["service_instance_id"]] = each
    page = "".join(
        text
        for (job, instance), each in latest.items()
        for scope in each.scope_metrics
        for metric in scope.metrics
        for text in lines_of(metric, {"job": job, "instance": instance})
    )
    page = page.replace(f'@{socket.gethostname()}"', '@localhost"')  # Celery names its host.
    # Node's SDK counts its own exports as calls.
    return re.sub(rf'"127.0.0.1"(?=,server_port="{COLLECTOR}")', '"otel-collector"', page)


def containers(cluster: Cluster) -> str:
    """A container is a process that was started, with its children."""
    project, now = cluster.app.parent.name, int(1000 * time.time())
    page = line("machine_cpu_cores", {}, os.cpu_count() or 0, now)
    for process in list(cluster.processes):
        service, _, number = process.partition("-")
        name = f"{project}-{service}-{number or 1}"
        labels = {
            "container_label_com_docker_compose_container_number": number or "1",
            "container_label_com_docker_compose_project": project,
            "container_label_com_docker_compose_service": service,
            "cpu": "total",
            "id": f"/docker/{hashlib.sha256(name.encode()).hexdigest()}",
            "name": name,
        }
        page += line("container_cpu_usage_seconds_total", labels, cluster.cpu_of(process), now)
    return page
