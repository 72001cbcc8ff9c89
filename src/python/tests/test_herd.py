"""The plugin of experiments/herd.yaml, against a closed form and against another simulator."""

import json
import statistics
import sys
from pathlib import Path
from typing import Any

import pytest
from bulletin_board import mean_time
from conftest import Command


def latency(command: Command, root: Path, servers: int, load: float, settings: str) -> Any:
    """The mean latency in seconds, with the ends of its interval."""
    Path("m.yaml").write_text(f"""
run: {{duration: {15_000 // servers + 100}s, warmup: 100s, replications: 4}}
services:
  s:
    instances: {servers}
    balancer: {{custom: {{implementation: old_load, with: {{{settings}}}}}}}
    endpoints: {{job: [compute: {{exponential: {{mean: 1s}}}}]}}
workloads: {{u: {{target: s.job, arrivals: {{poisson: {{rate: {servers * load}/s}}}}}}}}
""")
    plugin = f"--plugin=old_load={sys.executable} {root}/plugins/old_load.py"
    run = json.loads(command("run", "m.yaml", plugin, "--format=json").stdout)
    return {end: run["metrics"]["u.latency.mean"][end] / 1e3 for end in ("low", "mean", "high")}


def test_two_choices_with_fresh_information(command: Command, root: Path) -> None:
    # Mitzenmacher 1996: a queue has at least i requests with the probability load ** (2 ** i - 1).
    expected = sum(0.7 ** (2**i - 2) for i in range(1, 10))
    found = latency(command, root, 50, 0.7, "choices: 2, period: 0s")
    assert found["mean"] == pytest.approx(expected, rel=0.03)


def test_the_shortest_queue_by_old_information(command: Command, root: Path) -> None:
    expected = statistics.mean(mean_time(20, 0.7, 20, 5, 3000, 100, seed) for seed in range(4))
    found = latency(command, root, 20, 0.7, "choices: 20, period: 5s")
    assert found["mean"] == pytest.approx(expected, rel=0.03)
    assert found["low"] > 1 / (1 - 0.7), "the herd is slower than a random choice"
