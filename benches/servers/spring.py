"""Systems of Spring Boot services on PostgreSQL, predicted from their recordings and configuration.

A scenario has a `scenario.yaml`, which README.md describes, and may have a `config` of its own.
"""

import asyncio
import os
import re
from collections.abc import Iterator
from contextlib import AsyncExitStack
from dataclasses import replace
from pathlib import Path
from typing import Any

from . import driver, spring_system
from .driver import FAILED, ScenarioError, Tree
from .load import Request
from .spring_system import POSTGRES, SYSTEMS, System, described, running
from .summary import Figures, latencies

SOFTWARE = "Spring Boot 3.5.16"
WORLD = "scenario.yaml"
GOODPUT, DEGRADED = "goodput", "degraded_pct"
LATENCIES = ["mean", "p50", "p95", "p99"]
REQUESTS_BETWEEN_RUNS = 20
"""Of each kind. They queue behind what the last run has left, so that the next starts without it."""

started = AsyncExitStack()
reusable: dict[Path, System] = {}
"""The running system by its configuration, if its last run has left it intact."""


def install() -> None:
    for file in SYSTEMS.glob("*/system.yaml"):
        spring_system.build(file.parent.name)


def duration(scenario: Path) -> float:
    return float(driver.read(scenario / WORLD)["duration"])


def service_times(scenario: Path) -> Figures:
    """None is an input: the import has to find them in the recordings."""
    return {}


def config_of(scenario: Path, system: str) -> Path:
    return scenario / "config" if (scenario / "config").exists() else SYSTEMS / system / "config"


def imported(scenario: Path, world: Tree, facts: Tree) -> Tree:
    choice = os.environ.get("RECORDINGS") or world.get("recordings", "traces+metrics")
    parts, files = choice.split("+"), []
    for part in parts:
        pattern = "*.prom" if part == "metrics" else f"{part}.pb.gz"
        if not (found := sorted((SYSTEMS / world["system"] / "recorded").glob(pattern))):
            raise ScenarioError(f"{world['system']} has no recording {pattern}")
        files += found
    # Traces may be sampled, so that only metrics show the rate.
    rate = None if "metrics" in parts else facts["recording"]["rate"]
    config = config_of(scenario, world["system"])
    return driver.imported(*files, config, rate=rate, duration=world["duration"])


def workloads(tree: Tree, facts: Tree) -> dict[str, str]:
    """The workload of each kind of request, where the import has exactly one."""
    matches = {
        kind: [name for name in tree["workloads"] if re.search(request["workload"], name)]
        for kind, request in facts["requests"].items()
    }
    return {kind: names[0] for kind, names in matches.items() if len(names) == 1}


def calls(node: Any) -> Iterator[Tree]:
    if isinstance(node, dict) and isinstance(node.get("call"), str):
        yield node
    elif isinstance(node, dict | list):
        for child in node.values() if isinstance(node, dict) else node:
            yield from calls(child)


def add_fallback(tree: Tree, caller: str, callee: str) -> None:
    for call in calls(tree["services"].get(caller)):
        if call["call"].partition(".")[0] == callee:
            layers = tree["policies"].setdefault(call.setdefault("policy", "fallback-in-code"), [])
            if not any("fallback" in layer for layer in layers):
                layers.insert(0, {"fallback": {}})


def simulated_faults(fault: Tree, tree: Tree, facts: Tree) -> Iterator[Tree]:
    services = [fault["service"]]
    if services == [POSTGRES] and POSTGRES not in tree["services"]:
        # Metrics do not have the database's host name.
        services = [name for name in tree["services"] if name not in facts["services"]] or services
    when = {"at": f"{fault['start']}s"}
    if "end" in fault:
        when["for"] = f"{fault['end'] - fault['start']}s"
    for service in services:
        if fault["kind"] == "kill":
            share = 1 / len(facts["services"][service]["instances"])
            yield when | {"crash": {"service": service, "share": share}}
        else:
            kind, key = {"slow": ("slow", "factor"), "error": ("errors", "ratio")}[fault["kind"]]
            yield when | {kind: {"service": service, key: fault["value"]}}


def model(scenario: Path) -> Tree:
    world = driver.read(scenario / WORLD)
    facts = described(world["system"])
    tree = imported(scenario, world, facts)
    tree.setdefault("policies", {})["user"] = [{"timeout": f"{facts['user_timeout']}s"}]
    for workload in tree["workloads"].values():
        workload["policy"] = "user"
    add_fallback(tree, facts["fallback"]["caller"], facts["fallback"]["callee"])
    names = workloads(tree, facts)
    if len(names) == len(facts["requests"]):
        for kind, rate in spring_system.rates(facts, world["rate"]).items():
            tree["workloads"][names[kind]]["arrivals"] = {"poisson": {"rate": f"{rate}/s"}}
    else:
        tree["run"]["load"] = f"{world['rate']}/s"
    faults = world.get("faults", [])
    tree["faults"] = [each for fault in faults for each in simulated_faults(fault, tree, facts)]
    return tree


def chosen(world: Tree, overall: Figures, by_kind: dict[str, Figures]) -> Figures:
    figures = overall | {
        f"{kind}.{name}": value for kind, own in by_kind.items() for name, value in own.items()
    }
    return {name: figures[name] for name in world["figures"] if name in figures}


def simulated_figures(results: list[Tree]) -> Figures:
    """What the users of these workloads saw. Only a single workload has latencies."""
    ended = sum(result["issued"] - result["in_flight"] for result in results)
    figures = {
        FAILED: 100 * sum(sum(result["failed"].values()) for result in results) / ended,
        DEGRADED: 100 * sum(result["degraded"] for result in results) / ended,
        GOODPUT: sum(result["throughput"]["mean"] for result in results),
    }
    if len(results) == 1 and results[0]["succeeded"]:
        figures |= {f"{name}_ms": results[0]["latency_ms"][name]["mean"] for name in LATENCIES}
    return figures


def predict(scenario: Path) -> Figures:
    world, tree = driver.read(scenario / WORLD), model(scenario)
    results = driver.simulate(tree)["workloads"]
    names = workloads(tree, described(world["system"]))
    by_kind = {kind: simulated_figures([results[name]]) for kind, name in names.items()}
    return chosen(world, simulated_figures(list(results.values())), by_kind)


def measured_figures(requests: list[Request], seconds: float) -> Figures:
    ended = [request for request in requests if request.start + request.latency < seconds]
    if not ended:
        return {}
    # As in stormglass, a degraded response is a success.
    served = [replace(r, outcome="ok") if r.outcome == "degraded" else r for r in ended]
    seen = latencies("all", served, 0, seconds)
    return {
        FAILED: 100 * (1 - seen["all: availability"]),
        DEGRADED: 100 * sum(request.outcome == "degraded" for request in ended) / len(ended),
        GOODPUT: seen["all: availability"] * len(ended) / seconds,
    } | {f"{name}_ms": seen[f"all: {name}"] for name in LATENCIES if f"all: {name}" in seen}


async def stop() -> None:
    reusable.clear()
    await started.aclose()


async def measure(scenario: Path, ports: range, seed: int) -> Figures:
    world = driver.read(scenario / WORLD)
    name, seconds = world["system"], world["duration"]
    config, faults = config_of(scenario, name), world.get("faults", [])
    if system := reusable.pop(config, None):
        await system.warm_up(REQUESTS_BETWEEN_RUNS)
    else:
        await stop()
        options = ["-XX:SharedArchiveFile=$SERVICE.jsa"]
        system = await started.enter_async_context(running(name, config, ports, options))
    async with asyncio.TaskGroup() as group:
        for fault in faults:
            group.create_task(system.inject(fault))
        requests = await system.load(world["rate"], seconds, seed)
    if all(fault["kind"] != "kill" for fault in faults):
        reusable[config] = system
    everything = [request for own in requests.values() for request in own]
    by_kind = {kind: measured_figures(own, seconds) for kind, own in requests.items()}
    return chosen(world, measured_figures(everything, seconds), by_kind)
