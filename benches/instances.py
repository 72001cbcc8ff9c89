#!/usr/bin/env python3
"""Measures how the cost of a request grows with the instances, for each balancer and layer.

    benches/instances.py PROGRAM

Each cell is the CPU time of a request with 10,000 instances, divided by that with 100. The load is
the same, and the difference between two lengths of a run leaves out what is done once.
"""

import os
import sys
import tempfile
from pathlib import Path

from commands import cpu_seconds

BALANCERS = {
    "random": "balancer: random",
    "round_robin": "balancer: round_robin",
    "least_requests, 2 choices": "balancer: {least_requests: {choices: 2}}",
    "least_requests, all": "balancer: least_requests",
    "peak_ewma": "balancer: peak_ewma",
    "consistent_hash": "balancer: {consistent_hash: {}}",
    "maglev": "balancer: maglev",
    "zone_aware": "balancer: zone_aware",
    "priority": "balancer: priority",
    "weighted": "balancer: {weighted: [3, 1]}",
    "shuffle_shard": "balancer: {shuffle_shard: {size: 8}}",
    "per_connection": "balancer: {per_connection: {connections: 8}}",
    "slow_start": "balancer: {round_robin: {}, slow_start: 30s}",
    "max_per_instance": "balancer: {round_robin: {}, max_per_instance: 4}",
    "envoy": "balancer: {round_robin: {}, preset: envoy}",
    "envoy, slow_start": "balancer: {round_robin: {}, preset: envoy, slow_start: 30s}",
    "grpc": "balancer: {round_robin: {}, preset: grpc}",
    "outlier_ejection": "outlier_ejection: {consecutive: 5}",
}
LAYERS = {
    "timeout": "timeout: 1s",
    "hedge": "hedge: {attempts: 2, delay: 0s}",
    "retry elsewhere": "retry: {attempts: 3, backoff: 0s, once_per_instance: true}",
    "limits and breaker": "bulkhead: {max_concurrent: 100, scope: instance}, circuit_breaker: {}",
}
MODEL = """
run: {{duration: {seconds}s, warmup: 0s}}
zones: {{a: {{}}, b: {{}}}}
policies: {{client: [{layers}]}}
services:
  front: {{instances: 2, workers: 1000, endpoints: {{get: [{{call: store.get, policy: client}}]}}}}
  store: {{instances: {instances}, {balancer}, endpoints: {{get: [compute: 1ms, fail: 10%]}}}}
workloads: {{users: {{target: front.get, keys: {{count: 100}}, arrivals: {{poisson: {{rate: 2000/s}}}}}}}}
"""
SHORT_RUN_S = 5
# A run is made longer until it takes so much more CPU time than the short one.
MIN_DIFFERENCE_S = 0.4


def cost(program: str, folder: Path, **model: object) -> float:
    """The CPU seconds of a simulated second."""

    def run(seconds: int) -> float:
        (folder / "model.yaml").write_text(MODEL.format(seconds=seconds, **model))
        flags = ["--replications", "1", "--format", "json"]
        used = cpu_seconds([program, "run", "model.yaml", *flags], folder)
        return used if used is not None else sys.exit(f"this model fails: {model}")

    short, seconds = run(SHORT_RUN_S), 4 * SHORT_RUN_S
    while (difference := run(seconds) - short) < MIN_DIFFERENCE_S:
        seconds *= 4
    return difference / (seconds - SHORT_RUN_S)


def main() -> None:
    program = os.path.abspath(sys.argv[1])
    print(f"| balancer | {' | '.join(LAYERS)} |\n| --- |{' ---: |' * len(LAYERS)}")
    with tempfile.TemporaryDirectory() as folder:
        for name, balancer in BALANCERS.items():
            cells = []
            for layers in LAYERS.values():
                few, many = (
                    cost(program, Path(folder), instances=count, balancer=balancer, layers=layers)
                    for count in (100, 10_000)
                )
                cells.append(f"{many / few:.1f}")
            print(f"| {name} | {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
