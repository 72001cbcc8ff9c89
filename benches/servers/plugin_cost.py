"""Compares the CPU time of a plugin's decision with that of a bare round trip through a pipe.

A decision costs what a run takes longer with the plugin than with its preset, in both processes together.
"""

import json
import os
import statistics
import subprocess
import sys
from pathlib import Path

from . import driver, libraries

REPEATS = 5
CALLS_PER_SECOND = 1000
SHORT, LONG = 10, 210
"""Simulated seconds. The difference between two runs leaves out the start of the processes."""
DECISIONS = 2 * CALLS_PER_SECOND * (LONG - SHORT)
"""One at the start of each call, and one at its end."""
SETTINGS: dict[str, driver.Tree] = {"resilience4j": {"circuitbreaker": {}}, "gobreaker": {}}
ECHO = driver.INSTALLED / "round-trip"


def cpu_seconds(command: list[str | Path], stdin: str = "") -> float:
    before = os.times()
    subprocess.run(command, input=stdin, text=True, stdout=subprocess.DEVNULL, check=True)
    after = os.times()
    return sum(after[2:4]) - sum(before[2:4])


def simulated(layer: driver.Tree, seconds: int, *flags: str) -> float:
    arrivals = {"deterministic": {"rate": f"{CALLS_PER_SECOND}/s"}}
    model = {
        "run": {"duration": f"{seconds}s", "warmup": "0s", "replications": 1},
        "policies": {"p": [layer]},
        "services": {"api": {"workers": 100, "endpoints": {"get": [{"wait": "10ms"}]}}},
        "workloads": {"users": {"target": "api.get", "policy": "p", "arrivals": arrivals}},
    }
    command: list[str | Path] = [driver.program(), "run", "-", "--format=json", *flags]
    return cpu_seconds(command, json.dumps(model))


def decisions(name: str) -> float:
    plugin = {"custom": {"implementation": name, "with": SETTINGS[name]}}
    preset = {"circuit_breaker": {"preset": name}}
    flag = f"--plugin={name}=exec {libraries.PLUGINS / name / 'run'}"
    real = simulated(plugin, LONG, flag) - simulated(plugin, SHORT, flag)
    return real - (simulated(preset, LONG) - simulated(preset, SHORT))


def main() -> None:
    driver.INSTALLED.mkdir(exist_ok=True)
    subprocess.run(["rustc", "-O", "-o", ECHO, libraries.SOURCES / "round_trip.rs"], check=True)
    names = sys.argv[1:] or list(SETTINGS)
    for name in names:
        subprocess.run(
            [libraries.PLUGINS / name / "run"], input=b"", capture_output=True, check=True
        )
    rounds = [[cpu_seconds([ECHO, str(DECISIONS)]), *map(decisions, names)] for _ in range(REPEATS)]
    bare, *plugins = (
        1e6 * statistics.median(times) / DECISIONS for times in zip(*rounds, strict=True)
    )
    print(f"bare round trip: {bare:.1f} µs")
    for name, micros in zip(names, plugins, strict=True):
        print(f"{name}: {micros:.1f} µs, {micros / bare:.2f} times as much")


if __name__ == "__main__":
    main()
