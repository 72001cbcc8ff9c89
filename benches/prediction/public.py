"""Repeats the measured runs of HotROD and of the hotel in their imported models."""

import gzip
import json
import statistics
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from .model import Json, Model

TOLERANCE = 0.1
MIN_FAILED = 0.005
"""A smaller share of failures is not compared, so that a model gets no point for never failing."""

HOTROD_FIXES = {
    "no_lock": ["services.customer.pools.mysql-lock.size=1000"],
    "short_query": [
        "services.mysql.endpoints.SQL_SELECT=[{compute: {normal: {mean: 100ms, sd: 30ms}}}]"
    ],
    "large_pool": [
        "services.frontend.pools.route-calls.size=50",
        (
            "services.frontend.endpoints.GET_dispatch=[{call: customer.GET_customer}, "
            "{call: driver.FindNearest}, {parallel: {times: 10, steps: "
            "[{hold: route-calls, steps: [{call: route.GET_route}]}]}}]"
        ),
    ],
}
"""HotROD's flags `-M`, `-D` and `-W`, as changes of its model."""
HOTEL_MIX = {
    "HTTP_GET_hotels": 0.6,
    "HTTP_GET_recommendations": 0.39,
    "HTTP_POST_user": 0.005,
    "HTTP_POST_reservation": 0.005,
}


@dataclass(frozen=True)
class Metric:
    name: str
    simulated: float
    runs: list[float]
    is_latency: bool = False

    def error(self) -> float:
        real = statistics.median(self.runs)
        return abs(self.simulated / real - 1) if real else float("inf")

    def agrees(self) -> bool:
        return self.error() <= TOLERANCE or min(self.runs) <= self.simulated <= max(self.runs)


def run(model: Model, settings: list[str], seconds: int, warmup: int, replications: int) -> Json:
    options = [f"--duration={seconds}s", f"--warmup={warmup}s", f"--replications={replications}"]
    workloads: Json = model.ask("run", settings, "--as-assumed", *options)["workloads"]
    return workloads


def compare(scenario: Json, runs: list[Json]) -> Iterator[Metric]:
    name, workloads = scenario["name"], [each for one in runs for each in one.values()]
    if "users" in scenario:
        yield Metric(name, workloads[0]["throughput"]["mean"], scenario["throughput"])
        return
    for workload, latencies in scenario["latency_ms"].items():
        for key, real in latencies.items():
            times = (one[workload]["latency_ms"][key]["mean"] or float("inf") for one in runs)
            yield Metric(f"{name} {workload} {key}", statistics.fmean(times), real, is_latency=True)
    succeeded, issued = (sum(each[key] for each in workloads) for key in ("succeeded", "issued"))
    failed, real = 1 - succeeded / issued, [1 - share for share in scenario["availability"]]
    if max(failed, statistics.median(real)) >= MIN_FAILED:
        yield Metric(f"{name} failed", failed, real)


def hotrod(model: Model, scenario: Json) -> list[Json]:
    """Its runs have few requests, so each gets the arrival times of the real one."""

    def settings(load: str) -> list[str]:
        fixes = [setting for fix in scenario["fixes"] for setting in HOTROD_FIXES[fix]]
        workload = f"{{target: frontend.GET_dispatch, policy: user, {load}}}"
        return [*fixes, "policies.user=[{timeout: 10s}]", f"workloads.GET_dispatch={workload}"]

    if users := scenario.get("users"):
        return [run(model, settings(f"closed: {{users: {users}}}"), 60, 5, 2)]
    packed = (Path(__file__).parent / "hotrod/arrivals.json.gz").read_bytes()
    arrivals, file = json.loads(gzip.decompress(packed)), model.file.with_name("arrivals.csv")
    runs = []
    for number, _ in enumerate(scenario["availability"], start=1):
        file.write_text("\n".join(["at", *map(str, arrivals[f"{scenario['name']}.{number}"])]))
        load = f"arrivals: {{trace: {{file: {file}, column: at, unit: s}}}}"
        runs.append(run(model, settings(load), scenario["seconds"] + 11, 0, 6))
    return runs


def hotel(model: Model, scenario: Json) -> list[Json]:
    """In the closed loop, a service without work picks each user's next request."""
    if users := scenario.get("users"):
        ways = [
            {"weight": round(1000 * share), "steps": [{"call": f"frontend.{name}"}]}
            for name, share in HOTEL_MIX.items()
        ]
        mix = json.dumps({"workers": 1000, "endpoints": {"next": [{"choose": ways}]}})
        closed = f"workloads={{users: {{target: mix.next, closed: {{users: {users}}}}}}}"
        return [run(model, [f"services.mix={mix}", closed], 8, 1, 1)]
    settings, seconds = ["policies.user=[{timeout: 2s}]"], scenario["seconds"]
    for name, share in HOTEL_MIX.items():
        rate = f"[{{at: 0s, rate: {share * scenario['rate']:g}/s}}, {{at: {seconds}s, rate: 0/s}}]"
        settings.append(f"workloads.{name}.arrivals={{poisson: {{rate: {rate}}}}}")
        settings.append(f"workloads.{name}.policy=user")
    return [run(model, settings, seconds + 3, 2, 3)]


SYSTEMS = {"hotrod": hotrod, "hotel": hotel}


def recorded_with(fix: str, measured: Json) -> Json:
    """The measurements of a system that had this fix when it was recorded."""
    scenarios = [
        scenario | {"fixes": [other for other in scenario["fixes"] if other != fix]}
        for scenario in measured["scenarios"]
        if fix in scenario["fixes"]
    ]
    capacity = statistics.median(scenarios[0]["throughput"])
    return measured | {"scenarios": scenarios, "capacity": capacity}


def metrics(system: str, model: Model, measured: Json) -> Iterator[Metric]:
    for scenario in measured["scenarios"]:
        yield from compare(scenario, SYSTEMS[system](model, scenario))
