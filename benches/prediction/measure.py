"""Starts a system, traces or measures it, and stops it."""

import argparse
import json
import re
import statistics
import time
from dataclasses import asdict
from pathlib import Path
from typing import Any

from . import collector, loadtests, metrics
from .cluster import HERE
from .load import Outcome, percentile
from .rig import Rig, Run, open_rig
from .system import Compose, Request, Scenario


def trace(rig: Rig, folder: Path) -> dict[str, Any]:
    rates, cpu = {}, {}
    for name, scenario in rig.system.traced.items():
        rig.variant({}).settle()
        time.sleep(2)  # Earlier spans arrive.
        run = rig.variant({}).run(scenario, name)
        time.sleep(2)
        collector.write(folder / "traces" / f"{name}.json.gz")
        rates[name] = round(len(run.outcomes) / scenario.duration_s, 1)
        cpu[name] = round(run.cpu_ms_per_request, 1)
    return {"traced_rate": rates, "traced_cpu_ms_per_request": cpu}


def capacity(rig: Rig) -> dict[str, Any]:
    rates = [round(rig.variant({}).throughput(10), 1) for _ in range(3)]
    print(f"capacity: {rates}")
    return {
        "capacity": round(statistics.fmean(rates), 1),
        "capacity_repeats": rates,
        "bottleneck": rig.system.bottleneck,
    }


def sustained(rig: Rig, capacity: float) -> dict[str, Any]:
    """The highest random load, in tenths of the capacity, at which 99 % of the requests succeed
    and fewer jobs are left than requests come in a second."""
    tried: dict[int, dict[str, Any]] = {}
    tenths = 9
    while tenths and tenths not in tried:
        rate = round(capacity * tenths / 10)
        run = rig.variant({}).run(Scenario(f"{rate}/s", rate, 25), f"sustained:{tenths}")
        availability = round(statistics.fmean(o.is_ok for o in run.outcomes), 4)
        holds = availability >= 0.99 and run.backlog < rate
        tried[tenths] = {
            "sent_rate": round(len(run.outcomes) / 25, 1),
            "holds": holds,
            "availability": availability,
            "backlog": run.backlog,
            "cpu_ms_per_request": round(run.cpu_ms_per_request, 1),
        }
        tenths += 1 if holds else -1
    rates = [step["sent_rate"] for step in tried.values() if step["holds"]]
    return {"sustained": max(rates, default=0), "sustained_steps": list(tried.values())}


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


def scenarios(rig: Rig, repeats: int) -> dict[str, Any]:
    system = rig.system
    runs: dict[str, list[Run]] = {scenario.name: [] for scenario in system.scenarios}
    for repeat in range(1, repeats + 1):
        for scenario in system.scenarios:
            seed = f"{scenario.baseline or scenario.name}:{repeat}"
            runs[scenario.name].append(rig.variant(scenario.change).run(scenario, seed))
    rig.stop_changed()
    entries = []
    for scenario in system.scenarios:
        results = runs[scenario.name]
        counted = [[o for o in run.outcomes if o.at_s >= scenario.skip_s] for run in results]
        entry = asdict(scenario)
        if scenario.slow:
            entry["slow"]["service"] = "postgres"
        entry["requests"] = {r.name: figures(r, counted) for r in system.requests}
        seconds = scenario.duration_s - scenario.skip_s
        entry["sent_rate"] = [round(len(each) / seconds, 1) for each in counted]
        entry["cores"] = [round(run.cores, 2) for run in results]
        entry["cpu_ms_per_request"] = [round(run.cpu_ms_per_request, 1) for run in results]
        if isinstance(system.start, Compose):
            entry["backlog"] = [run.backlog for run in results]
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
    names = ["traces", "capacity", "sustained", "scenarios", "metrics", "load"]
    parser.add_argument("steps", nargs="+", choices=names)
    parser.add_argument("--repeats", type=int, default=2)
    parser.add_argument("--out", type=Path, help="a folder; by default that of the system")
    parser.add_argument("--tsdb", type=Path, help="a folder in which to keep Prometheus' data")
    parser.add_argument("--first", action="store_true", help="take the CPU first (needs root)")
    arguments = parser.parse_args()
    folder: Path = arguments.out or HERE / arguments.system
    folder.mkdir(parents=True, exist_ok=True)
    file = folder / "measured.json"

    def known() -> float:
        return float(json.loads(file.read_text())["capacity"])

    variables = metrics.VARIABLES if "metrics" in arguments.steps else {}
    with open_rig(arguments.system, arguments.first, **variables) as rig:
        tsdb: Path = arguments.tsdb or rig.work
        steps = {
            "traces": lambda: trace(rig, folder),
            "capacity": lambda: capacity(rig),
            "sustained": lambda: sustained(rig, known()),
            "scenarios": lambda: scenarios(rig, arguments.repeats),
            "metrics": lambda: metrics.record(rig.variant({}), known(), folder, tsdb),
            "load": lambda: loadtests.record(rig.variant({}), known(), folder),
        }
        for step in arguments.steps:
            record(file, steps[step]())


if __name__ == "__main__":
    main()
