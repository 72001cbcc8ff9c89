"""Measures the figures of docs/python.md and docs/sweeps.md: python benches/python_costs.py

Needs the installed package with Dask, and two idle cores. It takes about three minutes. Arguments
replace the simulated times of the sweeps' cells, which are `1s 3m`.
"""

import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

import psutil
from distributed import Client, LocalCluster

import stormglass
from stormglass import Call, Experiment, Model, Outcome, Policy

CHECKOUT = Path(__file__).resolve().parents[1] / "models/checkout.yaml"


def processor_s() -> float:
    """Of this process, and of all that it has started."""
    own = psutil.Process()
    return sum(sum(it.cpu_times()[:4]) for it in [own, *own.children(recursive=True)])


def cost(work: Callable[[], object]) -> tuple[float, float]:
    """Seconds on the clock, and of the processor."""
    used, began = processor_s(), time.perf_counter()
    work()
    return time.perf_counter() - began, processor_s() - used


def first_result() -> None:
    code = f"import stormglass; stormglass.Model.load({str(CHECKOUT)!r}).run().metrics"
    line = [sys.executable, "-c", code]
    wall, used = min(cost(lambda: subprocess.run(line, check=True)) for _ in range(3))
    print(f"start of Python to the first result: {wall:.2f} s ({used:.2f} s of processor time)")


def call() -> None:
    model, beyond = Model.load(CHECKOUT), []
    for _ in range(30):
        began = time.perf_counter()
        run = model.run(duration="40s")
        assert run.metrics
        beyond.append(time.perf_counter() - began - run.wall_s)
    print(f"a call, beyond the simulation: {1e3 * statistics.median(beyond):.1f} ms")


def policy() -> None:
    class Counting(Policy):
        inside = 0

        def admit(self, call: Call) -> bool:
            self.inside += 1
            return True

        def record(self, call: Call, outcome: Outcome) -> None:
            self.inside -= 1

    plain = Model.load(CHECKOUT).with_({"policies.charge": "[{timeout: 800ms}]"})
    layers = "[{custom: {implementation: counting}}, {timeout: 800ms}]"
    own = plain.with_({"policies.charge": layers}, policies={"counting": Counting})
    without, with_it = (min(cost(it.run)[1] for _ in range(3)) for it in (plain, own))
    calls = float(plain.run(warmup="0s")["calls.order->payment.charge.calls"])
    each = 1e6 * (with_it - without) / calls
    print(
        f"a policy in Python: {each:.1f} us for each call; {without:.2f} s become {with_it:.2f} s"
    )


def dask(cells: int, duration: str) -> None:
    model = Model.load(CHECKOUT).with_({"run.duration": duration, "run.warmup": "0s"})
    metrics = ["shoppers.availability", "shoppers.latency.p99"]
    experiment = Experiment(model, {"run.seed": range(cells)}, replications=1, metrics=metrics)
    alone = cost(lambda: stormglass.sweep(experiment, threads=1))
    print(
        f"{cells} cells of {duration} on one thread, in memory: {alone[0]:.1f} s ({alone[1]:.1f} s)"
    )
    one, two = (on_workers(count, experiment, cells, alone) for count in (1, 2))
    print(f"two workers are {one / two:.2f} times as fast as one")


def on_workers(count: int, experiment: Experiment, cells: int, alone: tuple[float, float]) -> float:
    local = {"host": "127.0.0.1", "dashboard_address": "127.0.0.1:0"}
    with (
        LocalCluster(n_workers=count, threads_per_worker=1, **local) as cluster,
        Client(cluster) as client,
        tempfile.TemporaryDirectory() as out,
    ):
        client.run(lambda: __import__("stormglass").__version__)
        began = time.process_time()
        wall, used = cost(lambda: stormglass.sweep(experiment, client=client, out=out))
        own = time.process_time() - began
        size = sum(it.stat().st_size for it in Path(out, "cells").iterdir())
        began = time.process_time()
        for _ in range(100):
            client.submit(int, pure=False).result()
        task = (time.process_time() - began) / 100
    print(
        f"on {count} worker(s): {wall:.1f} s ({used:.1f} s); for each cell, "
        f"{1e3 * (count * wall - alone[0]) / cells:.2f} ms ({1e3 * (used - alone[1]) / cells:.2f} ms) "
        f"beyond the simulation, {1e3 * own / cells:.2f} ms in client and scheduler, "
        f"{size / cells / 1e3:.0f} kB; an empty task takes these two {1e3 * task:.1f} ms"
    )
    return wall


if __name__ == "__main__":
    first_result()
    call()
    policy()
    # Tiny cells show the cost of each, and those of a real study the speed-up.
    for duration in sys.argv[1:] or ["1s", "3m"]:
        dask(1000, duration)
