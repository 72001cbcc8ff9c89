#!/usr/bin/env python3
"""Imports a system's traces and files, edits nothing, and compares the model with measured.json.

Only the load and the fault of each scenario are set. A scenario is *healthy* if every request type
was at least 90 % available in every repeat and the load is below 90 % of the capacity: its p50 and
p95 are compared. It is *overloaded* if availability fell below 70 % or p50 rose above five times
the calm one, in every repeat: the model must show that, too. Other scenarios, and the outcome of
loads within 10 % of the capacity, are only printed.
"""

import argparse
import gzip
import json
import re
import statistics
import subprocess
import sys
import tempfile
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path
from typing import Any

Json = dict[str, Any]


def words(name: str) -> set[str]:
    return set(re.findall(r"[a-z0-9]+", name.lower()))


def closest(name: str, names: Iterable[str]) -> str:
    """What the model calls the thing that was measured as `name`."""

    def likeness(other: str) -> tuple[float, bool]:
        shared = len(words(name) & words(other)) / len(words(name) | words(other))
        return shared, name.lower() in other.lower() or other.lower() in name.lower()

    return max(names, key=likeness)


def mean(values: list[float | None]) -> float:
    """Zero if no repeat has a value."""
    return statistics.fmean([value for value in values if value is not None] or [0])


def is_overloaded(availability: float, p50: float | None, calm_p50: float) -> bool:
    return availability < 0.7 or p50 is None or p50 > 5 * calm_p50


def call(*command: object) -> str:
    parts = [str(part) for part in command]
    done = subprocess.run(parts, capture_output=True, text=True, check=False)
    if done.returncode:
        sys.exit(f"{parts[1]} exits {done.returncode}: {' '.join(done.stderr.split())[-300:]}")
    return done.stdout


class Model:
    def __init__(self, binary: str, file: Path, requests: Iterable[str]) -> None:
        self.command = (binary, "run", file, "--format", "json")
        first = json.loads(call(*self.command, "--duration", "20s", "--warmup", "0s"))
        self.services = first["services"]
        self.workloads = {name: closest(name, first["workloads"]) for name in requests}

    def settings(self, scenario: Json) -> list[str]:
        rates: dict[str, float] = defaultdict(float)
        for name, request in scenario["requests"].items():
            rates[self.workloads[name]] += request["share"] * scenario["rate"]
        settings = [
            f"workloads.{workload}.arrivals={{poisson: {{rate: {rate:.3f}/s}}}}"
            for workload, rate in rates.items()
        ]
        faults = []
        if slow := scenario.get("slow"):
            length = f"for: {slow['for_s']}s, " if "for_s" in slow else ""
            what = f"service: {closest(slow['service'], self.services)}, factor: {slow['factor']}"
            faults.append(f"{{at: {slow.get('at_s', 0)}s, {length}slow: {{{what}}}}}")
        if crash := scenario.get("crash"):
            faults.append(f"{{at: {crash['at_s']}s, crash: {{instance: {crash['instance']}}}}}")
        if faults:
            settings.append(f"faults=[{', '.join(faults)}]")
        return settings

    def predict(self, scenario: Json) -> dict[str, list[float | None]]:
        """The p50, p95 and availability of each type of request."""
        options = ["--duration", f"{scenario['duration_s']}s", "--warmup", f"{scenario['skip_s']}s"]
        options += [part for setting in self.settings(scenario) for part in ("--set", setting)]
        metrics = json.loads(call(*self.command, "--replications", 20, *options))["metrics"]
        keys = ("latency.p50", "latency.p95", "availability")
        return {
            name: [metrics.get(f"{workload}.{key}", {}).get("mean") for key in keys]
            for name, workload in self.workloads.items()
        }


def judge(model: Model, scenario: Json, measured: Json) -> tuple[list[float], bool]:
    """Returns the relative errors of latencies, and whether the outcome is wrong."""
    requests, load = scenario["requests"], scenario["rate"] / measured["capacity"]
    is_healthy = load < 0.9 and all(min(r["availability"]) >= 0.9 for r in requests.values())
    errors: list[float] = []
    is_real = is_simulated = False
    for name, (p50, p95, availability) in model.predict(scenario).items():
        real = requests[name]
        calm_p50 = mean(measured["scenarios"][0]["requests"][name]["p50_ms"])
        repeats = zip(real["availability"], real["p50_ms"], strict=True)
        is_over = all(is_overloaded(share, median, calm_p50) for share, median in repeats)
        is_real |= is_over
        is_simulated |= is_overloaded(availability or 0, p50, calm_p50)
        line = f"{scenario['name']:<12} {name[:26]:<26}"
        for key, predicted in (("p50", p50 or 0), ("p95", p95 or 0)):
            latency = mean(real[f"{key}_ms"])
            line += f"  {key} {latency:7.0f} →{predicted:7.0f} ms"
            if is_healthy and not is_over:
                errors.append(abs(predicted / latency - 1))
        shares = f"{100 * mean(real['availability']):5.1f} →{100 * (availability or 0):6.1f}"
        print(f"{line}  available {shares} %")
    is_wrong = not is_simulated if is_real else is_healthy and is_simulated
    return errors, is_wrong and abs(load - 1) > 0.1


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", help="stormglass")
    parser.add_argument("folder", type=Path, help="that of a system")
    parser.add_argument("traces", choices=["calm", "busy"])
    parser.add_argument("files", nargs="*", help="to import as well, relative to the folder")
    arguments = parser.parse_args()
    folder: Path = arguments.folder
    packed = folder / "traces" / f"{arguments.traces}.json.gz"
    if not packed.exists():
        sys.exit(f"{packed} is missing: `python3 -m prediction.measure {folder.name} traces`")
    measured = json.loads((folder / "measured.json").read_text())
    errors, wrong = [], []
    with tempfile.TemporaryDirectory() as work:
        traces, file = Path(work, "traces.json"), Path(work, "model.yaml")
        traces.write_bytes(gzip.decompress(packed.read_bytes()))
        files = [folder / name for name in arguments.files]
        rate = f"{measured['traced_rate'][arguments.traces]}/s"
        call(arguments.binary, "import", traces, *files, "--rate", rate, "--out", file)
        model = Model(arguments.binary, file, measured["scenarios"][0]["requests"])
        for scenario in measured["scenarios"]:
            new_errors, is_wrong = judge(model, scenario, measured)
            errors += new_errors
            if is_wrong:
                wrong.append(scenario["name"])
    print(
        f"latency of healthy scenarios: median error {100 * statistics.median(errors):.0f} %, "
        f"worst {100 * max(errors):.0f} %; outcome wrong in: {', '.join(wrong) or 'none'}"
    )


if __name__ == "__main__":
    main()
