"""Records what a real Prometheus holds of real services with their default instrumentation."""

import argparse
import asyncio
import gzip
import json
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from contextlib import closing
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from string import Template
from typing import Any
from urllib.parse import urlencode
from urllib.request import urlopen

from prediction import load
from prediction.cluster import Cluster
from prediction.system import Request, Scenario, System

from .services.routes import ROUTES

BENCHES = Path(__file__).resolve().parent.parent
RECORDED = BENCHES.parent / "src/import/tests/data/recorded"
PROMETHEUS = 28600
INTERVAL_S = 5
WARM_UP_S = 20
"""The load starts earlier than the recording, so that counters do not start at zero."""
IDS = 40
"""Flask's exporter has a histogram for each id; many more would make its recording too large."""
PROBE = "/health"

GUNICORN = "gunicorn --no-control-socket --threads 8 --bind 127.0.0.1:$PORT recordings.services."
EXPRESS = "recordings/services/express_app.js $PORT"


@dataclass(frozen=True)
class Stack:
    """A service, with its name as the job. `$PORT` and `$METRICS_PORT` are filled in."""

    name: str
    port: int
    metrics_port: int
    command: str
    rate: float = 0
    """Of the requests that are sent to it. Those of a backend come through its proxy."""
    variables: dict[str, str] = field(default_factory=dict)
    backend: Stack | None = None


def opentelemetry(name: str, port: int, command: str, rate: float) -> Stack:
    variables = {
        "OTEL_SERVICE_NAME": name,
        "OTEL_TRACES_EXPORTER": "none",
        "OTEL_METRICS_EXPORTER": "prometheus",
        "OTEL_EXPORTER_PROMETHEUS_HOST": "127.0.0.1",
        "OTEL_EXPORTER_PROMETHEUS_PORT": str(port + 1),
    }
    return Stack(name, port, port + 1, command, rate, variables)


FASTAPI = Stack("fastapi", 28602, 28602, "uvicorn --port $PORT recordings.services.fastapi_app:app")
STACKS = [
    FASTAPI,
    Stack("flask", 28603, 28603, GUNICORN + "flask_app:with_exporter()", rate=4),
    Stack("django", 28604, 28604, GUNICORN + "django_app", rate=3),
    Stack("express", 28605, 28605, f"node {EXPRESS} '{{}}'", rate=6),
    Stack(
        "express-paths",
        28606,
        28606,
        f"""node {EXPRESS} '{{"includeMethod": true, "includePath": true}}'""",
        rate=4.5,
    ),
    # Under gunicorn, the exporter would serve the master process, which handles no request.
    opentelemetry(
        "otel-python",
        28610,
        "opentelemetry-instrument flask --app recordings.services.flask_app run --port $PORT",
        rate=3.5,
    ),
    opentelemetry(
        "otel-js",
        28612,
        f"node --require @opentelemetry/auto-instrumentations-node/register {EXPRESS}",
        rate=5.5,
    ),
    Stack(
        "traefik",
        28614,
        28615,
        "traefik --metrics.prometheus --providers.file.filename=recordings/services/traefik.yml"
        " --entrypoints.web.address=127.0.0.1:$PORT"
        " --entrypoints.traefik.address=127.0.0.1:$METRICS_PORT"
        " --global.checknewversion=false --global.sendanonymoususage=false",
        rate=5,
        variables={"BACKEND_PORT": str(FASTAPI.port)},
        backend=FASTAPI,
    ),
]


def start(cluster: Cluster) -> None:
    for stack in STACKS:
        command = Template(stack.command).substitute(
            PORT=stack.port, METRICS_PORT=stack.metrics_port
        )
        cluster.start(stack.name, stack.port, command, **stack.variables)
    jobs = [
        {
            "job_name": stack.name,
            "static_configs": [{"targets": [f"127.0.0.1:{stack.metrics_port}"]}],
        }
        for stack in STACKS
    ]
    file = cluster.work / "prometheus.yml"
    settings = {"global": {"scrape_interval": f"{INTERVAL_S}s"}, "scrape_configs": jobs}
    file.write_text(json.dumps(settings))
    options = f"--config.file={file} --storage.tsdb.path={cluster.work / 'data'}"
    address = f"--web.listen-address=127.0.0.1:{PROMETHEUS}"
    cluster.start("prometheus", PROMETHEUS, f"prometheus {options} {address}")
    time.sleep(4 * INTERVAL_S)  # It finds its targets, and scrapes each.
    cluster.check()


def ask(path: str, **parameters: object) -> bytes:
    with urlopen(f"http://127.0.0.1:{PROMETHEUS}/api/v1/{path}?{urlencode(parameters)}") as answer:
        return bytes(answer.read())


def data(path: str, **parameters: object) -> Any:
    return json.loads(ask(path, **parameters))["data"]


def save(file: Path, content: bytes) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_bytes(gzip.compress(content, mtime=0) if file.suffix == ".gz" else content)


@dataclass(frozen=True)
class Recording:
    """It starts and ends with a scrape, so series, pages and truth cover the same requests."""

    stack: Stack
    folder: Path
    start: float
    duration_s: int

    @staticmethod
    def plan(stack: Stack, out: Path, earliest: float, duration_s: int) -> Recording:
        (series,) = data("query", query=f'timestamp(up{{job="{stack.name}"}})')["result"]
        start = earliest + (float(series["value"][1]) - earliest) % INTERVAL_S
        return Recording(stack, out / stack.name, start, duration_s)

    @property
    def end(self) -> float:
        return self.start + self.duration_s

    def save_page(self, number: int) -> None:
        url = f"http://127.0.0.1:{self.stack.metrics_port}/metrics"
        page = subprocess.check_output(["curl", "--silent", "--include", "--fail", url])
        save(self.folder / f"{self.stack.name}-{number}.prom.gz", page)

    def save_series(self) -> None:
        job = f'{{job="{self.stack.name}"}}'
        # Half an interval on either side takes in the first and the last scrape, and no other.
        window, until = f"[{self.duration_s + INTERVAL_S}s]", self.end + INTERVAL_S / 2
        (up,) = data("query", query=f"up{job}{window}", time=until)["result"]
        if [value for _, value in up["values"]] != ["1"] * (self.duration_s // INTERVAL_S + 1):
            raise RuntimeError(f"a scrape of {self.stack.name} has failed: {up['values']}")
        save(self.folder / "series.json.gz", ask("query", query=job + window, time=until))
        families = {entry["metric"] for entry in data("targets/metadata", match_target=job)}
        answer = json.loads(ask("metadata"))
        answer["data"] = {name: answer["data"][name] for name in sorted(families)}
        save(self.folder / "metadata.json", json.dumps(answer).encode() + b"\n")

    def truth(self, outcomes: list[load.Outcome], load_start: float) -> dict[str, Any]:
        """Instrumentation counts a request when it ends."""
        ended = [
            outcome
            for outcome in outcomes
            if self.start
            < load_start + outcome.at_s + (outcome.lag_ms + outcome.latency_ms) / 1000
            <= self.end
        ]
        routes = {
            route["request"]: {"sleep_ms": route["sleep_ms"]}
            | self.summary(
                [outcome for outcome in ended if outcome.request.name == route["request"]]
            )
            for route in ROUTES.values()
        }
        backend = self.stack.backend
        return {
            "start": round(self.start, 3),
            "duration_s": self.duration_s,
            "backend": backend.name if backend else None,
            "probe": None if backend else f"GET {PROBE}",
            "total": self.summary(ended),
            "routes": routes,
        }

    def summary(self, outcomes: list[load.Outcome]) -> dict[str, float]:
        latencies = [outcome.latency_ms for outcome in outcomes]
        failures = sum(not outcome.is_ok for outcome in outcomes)
        return {
            "requests": len(outcomes),
            "rate": round(len(outcomes) / self.duration_s, 4),
            "failure_share": round(failures / len(outcomes), 4),
            "mean_ms": round(statistics.mean(latencies), 1),
            "median_ms": round(statistics.median(latencies), 1),
        }


async def record(entry: Stack, out: Path, duration_s: int) -> dict[str, Any]:
    """Loads `entry`, and returns the truth of each stack that this load passes."""
    stacks = [entry, entry.backend] if entry.backend else [entry]
    earliest = time.time() + WARM_UP_S
    recordings = [
        await asyncio.to_thread(Recording.plan, stack, out, earliest, duration_s)
        for stack in stacks
    ]
    system = System(
        start=start,
        port=entry.port,
        probes=[f"http://127.0.0.1:{stacks[-1].port}{PROBE}"],
        requests=[Request(route["request"], route["share"], IDS) for route in ROUTES.values()],
        clients=1,
        bottleneck=entry.name,
        traced={},
        scenarios=[Scenario(entry.name, entry.rate, WARM_UP_S + duration_s + 2 * INTERVAL_S)],
    )
    load_start = time.time()
    pages: list[load.Event] = [
        (at - load_start, partial(recording.save_page, number))
        for recording in recordings
        for number, at in enumerate((recording.start, recording.end), 1)
    ]
    outcomes = await load.open_loop(system, system.scenarios[0], entry.name, pages)
    for recording in recordings:
        await asyncio.to_thread(recording.save_series)
    return {recording.stack.name: recording.truth(outcomes, load_start) for recording in recordings}


async def record_all(out: Path, duration_s: int) -> dict[str, Any]:
    truths = await asyncio.gather(
        *(record(stack, out, duration_s) for stack in STACKS if stack.rate)
    )
    return {name: stack for truth in truths for name, stack in truth.items()}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--out", type=Path, default=RECORDED, help="the folder of the recordings")
    parser.add_argument("--minutes", type=int, default=4, help="the length of the recordings")
    arguments = parser.parse_args()
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with (
        tempfile.TemporaryDirectory() as work,
        closing(Cluster(BENCHES, Path(work), {})) as cluster,
    ):
        start(cluster)
        truth = asyncio.run(record_all(arguments.out, 60 * arguments.minutes))
        cluster.check()
    save(arguments.out / "truth.json", json.dumps(truth, indent=2).encode() + b"\n")


if __name__ == "__main__":
    main()
