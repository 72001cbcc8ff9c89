"""Starts a system, traces or measures it, and stops it."""

import argparse
import asyncio
import importlib
import json
import os
import re
import signal
import statistics
import sys
import tempfile
import threading
import time
from dataclasses import asdict
from pathlib import Path
from typing import Any

from . import collector, load
from .cluster import HERE, Cluster, put_first
from .load import Event, Outcome
from .system import Request, Scenario, System


def percentile(values: list[float], share: float) -> float | None:
    return round(sorted(values)[int(share * len(values))], 1) if values else None


def settle(system: System) -> None:
    """Waits until the backlog of the last run is gone, and its spans have arrived."""
    for _ in range(30):
        if asyncio.run(load.throughput(system, 1, 1)) >= 2:
            time.sleep(2)
            return
    raise RuntimeError("the system does not answer")


def run(
    system: System, cluster: Cluster, scenario: Scenario, seed: str
) -> tuple[list[Outcome], float]:
    """Returns what became of each request, and the cores that the system used."""
    events: list[Event] = []
    if slow := scenario.slow:
        events.append((slow.at_s, lambda: cluster.sql(f"UPDATE knob SET factor = {slow.factor}")))
        events.append((slow.at_s + slow.for_s, lambda: cluster.sql("UPDATE knob SET factor = 1")))
    if crash := scenario.crash:
        events.append((crash.at_s, lambda: cluster.kill(crash.instance)))
    settle(system)
    collector.exports.clear()
    cpu, start = cluster.cpu_seconds(), time.monotonic()
    outcomes = asyncio.run(load.open_loop(system, scenario, seed, events))
    cores = (cluster.cpu_seconds() - cpu) / (time.monotonic() - start)
    if crash:
        cluster.restart(crash.instance)
    good, lag = sum(o.is_ok for o in outcomes), max(o.lag_ms for o in outcomes)
    if good < 0.9 * len(outcomes):  # A service may never recover from overload.
        for name in [name for name in cluster.processes if name not in ("postgres", "redis")]:
            cluster.kill(name)
            cluster.restart(name)
        settle(system)
        asyncio.run(load.throughput(system, system.clients, 2))
    print(f"{seed}: {good} of {len(outcomes)} good, {cores:.2f} cores, lag up to {lag:.0f} ms")
    return outcomes, cores


def trace(system: System, cluster: Cluster, folder: Path) -> dict[str, Any]:
    rates = {}
    for name, scenario in system.traced.items():
        outcomes, _ = run(system, cluster, scenario, name)
        time.sleep(2)
        collector.write(folder / "traces" / f"{name}.json.gz")
        rates[name] = round(len(outcomes) / scenario.duration_s, 1)
    return {"traced_rate": rates}


def capacity(system: System, cluster: Cluster) -> dict[str, Any]:
    settle(system)
    rate = asyncio.run(load.throughput(system, system.clients, 30))
    print(f"capacity: {rate:.1f}/s")
    return {"capacity": round(rate, 1), "bottleneck": system.bottleneck}


def figures(request: Request, repeats: list[list[Outcome]]) -> dict[str, Any]:
    """Latencies are those of good answers."""
    sent = [[o for o in outcomes if o.request == request] for outcomes in repeats]
    good = [[o.latency_ms for o in outcomes if o.is_ok] for outcomes in sent]
    return {
        "share": request.share,
        "p50_ms": [percentile(latencies, 0.5) for latencies in good],
        "p95_ms": [percentile(latencies, 0.95) for latencies in good],
        "availability": [round(statistics.fmean(o.is_ok for o in each), 4) for each in sent],
    }


def scenarios(system: System, cluster: Cluster, repeats: int) -> dict[str, Any]:
    runs: dict[Scenario, list[tuple[list[Outcome], float]]] = {s: [] for s in system.scenarios}
    for repeat in range(1, repeats + 1):
        for scenario, results in runs.items():
            results.append(run(system, cluster, scenario, f"{scenario.name}:{repeat}"))
    entries = []
    for scenario, results in runs.items():
        counted = [[o for o in outcomes if o.at_s >= scenario.skip_s] for outcomes, _ in results]
        entry = asdict(scenario)
        if scenario.slow:
            entry["slow"]["service"] = "postgres"
        entry["requests"] = {r.name: figures(r, counted) for r in system.requests}
        seconds = scenario.duration_s - scenario.skip_s
        entry["sent_rate"] = [round(len(each) / seconds, 1) for each in counted]
        entry["cores"] = [round(cores, 2) for _, cores in results]
        entry["max_lag_ms"] = [round(max(o.lag_ms for o in each), 1) for each in counted]
        entries.append(entry)
    return {"scenarios": entries}


def record(file: Path, news: dict[str, Any]) -> None:
    """Replaces these keys of the file. A list of numbers takes one line."""
    text = json.dumps((json.loads(file.read_text()) if file.exists() else {}) | news, indent=1)
    file.write_text(re.sub(r"\[[^\[{]*?\]", lambda m: json.dumps(json.loads(m[0])), text) + "\n")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("system", choices=sorted(p.parent.name for p in HERE.glob("*/system.py")))
    parser.add_argument("steps", nargs="+", choices=["traces", "capacity", "scenarios"])
    parser.add_argument("--repeats", type=int, default=2)
    parser.add_argument("--out", type=Path, help="a folder; by default that of the system")
    parser.add_argument("--first", action="store_true", help="take the CPU first (needs root)")
    arguments = parser.parse_args()
    system: System = importlib.import_module(f"{__package__}.{arguments.system}.system").SYSTEM
    folder: Path = arguments.out or HERE / arguments.system
    folder.mkdir(parents=True, exist_ok=True)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    collector.start()
    with tempfile.TemporaryDirectory() as work:
        cluster = Cluster(HERE / arguments.system / "app", Path(work))
        if arguments.first:
            put_first(os.getpid())
            threading.Thread(target=cluster.stay_first, daemon=True).start()
        steps = {
            "traces": lambda: trace(system, cluster, folder),
            "capacity": lambda: capacity(system, cluster),
            "scenarios": lambda: scenarios(system, cluster, arguments.repeats),
        }
        try:
            cluster.start_postgres()
            system.start(cluster)
            settle(system)
            asyncio.run(load.throughput(system, system.clients, 8))  # warms it up
            for step in arguments.steps:
                record(folder / "measured.json", steps[step]())
        finally:
            cluster.close()


if __name__ == "__main__":
    main()
