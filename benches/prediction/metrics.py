"""Records what a real Prometheus knows of a system under load."""

import asyncio
import gzip
import json
import shutil
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from urllib.parse import urlencode
from urllib.request import urlopen

from . import collector, exporters, load
from .cluster import COLLECTOR, PROMETHEUS, is_listening
from .rig import Variant
from .system import Scenario

INTERVAL_S = 5
VARIABLES = {
    "OTEL_METRICS_EXPORTER": "otlp",
    "OTEL_METRIC_EXPORT_INTERVAL": str(1000 * INTERVAL_S),
    "OTEL_METRIC_EXPORT_TIMEOUT": str(1000 * INTERVAL_S),
    "OTEL_SEMCONV_STABILITY_OPT_IN": "http,database",
}
SERIES = '{job!="",__name__!~"up|scrape_.*"}'


@contextmanager
def prometheus(variant: Variant, data: Path) -> Iterator[None]:
    if is_listening(PROMETHEUS):
        raise RuntimeError(f"port {PROMETHEUS}, which Prometheus needs, is in use")
    collector.metrics.clear()
    collector.pages["/otel"] = lambda: exporters.applications(list(collector.metrics))
    collector.pages["/cadvisor"] = lambda: exporters.containers(variant.cluster)
    target = {"honor_labels": True, "static_configs": [{"targets": [f"127.0.0.1:{COLLECTOR}"]}]}
    jobs = [{"job_name": page[1:], "metrics_path": page} | target for page in collector.pages]
    settings = {"global": {"scrape_interval": f"{INTERVAL_S}s"}, "scrape_configs": jobs}
    file = variant.cluster.work / "prometheus.yml"
    file.write_text(json.dumps(settings))
    shutil.rmtree(data, ignore_errors=True)
    options = [f"--config.file={file}", f"--storage.tsdb.path={data}", "--log.level=warn"]
    address = f"--web.listen-address=127.0.0.1:{PROMETHEUS}"
    with subprocess.Popen(["prometheus", address, *options]) as server:
        try:
            time.sleep(2 * INTERVAL_S)  # It finds its targets.
            yield
        finally:
            server.terminate()


def offer(variant: Variant, scenario: Scenario) -> dict[str, Any]:
    """Unlike `Variant.run`, it makes no pause before or after."""
    before = variant.cluster.cpu_seconds()
    outcomes = asyncio.run(load.open_loop(variant.system, scenario, scenario.name, []))
    cpu = variant.cluster.cpu_seconds() - before
    return {
        "duration_s": scenario.duration_s,
        "sent_rate": round(len(outcomes) / scenario.duration_s, 1),
        "availability": round(sum(o.is_ok for o in outcomes) / len(outcomes), 4),
        "cpu_ms_per_request": round(1000 * cpu / len(outcomes), 1),
        "max_lag_ms": round(max(o.lag_ms for o in outcomes), 1),
    }


def record(variant: Variant, capacity: float, folder: Path, tsdb: Path) -> dict[str, Any]:
    shares = (0.2, 0.31, 0.42, 0.54, 0.65)
    recordings = {
        "calm": [Scenario("metrics", variant.system.traced["calm"].rate, 90)],
        "varied": [Scenario(f"metrics:{share}", share * capacity, 30) for share in shares],
    }
    (folder / "metrics").mkdir(exist_ok=True)
    steps = {}
    for name, scenarios in recordings.items():
        variant.settle()
        data = tsdb / f"{variant.cluster.app.parent.name}-{name}"
        with prometheus(variant, data):
            start = int(time.time()) + 1
            steps[name] = [offer(variant, scenario) for scenario in scenarios]
            end = int(time.time())
            time.sleep(INTERVAL_S + 1)  # The last exports are scraped.
            query = urlencode({"query": f"{SERIES}[{end - start}s]", "time": end})
            with urlopen(f"http://127.0.0.1:{PROMETHEUS}/api/v1/query?{query}") as answer:
                packed = gzip.compress(answer.read(), mtime=0)
        (folder / "metrics" / f"{name}.json.gz").write_bytes(packed)
        (data / "range").write_text(f"{start} {end}\n")
        print(f"metrics {name}: {steps[name]}")
    return {"metrics": steps}
