"""Runs a system under load. Its variants run side by side, so that they can take turns."""

import asyncio
import itertools
import os
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path

from . import collector, compose, load
from .cluster import HERE, Cluster, go_first
from .load import Event, Outcome
from .system import Compose, Scenario, Settings, System, find


@dataclass(frozen=True)
class Run:
    outcomes: list[Outcome]
    cores: float
    cpu_ms_per_request: float
    backlog: int
    """The jobs that wait at the end."""


class Variant:
    """A system with some settings, on ports that are `shift` higher."""

    def __init__(self, system: System, cluster: Cluster, settings: Settings, shift: int) -> None:
        port = system.port + shift
        probes = [url.replace(f":{system.port}/", f":{port}/") for url in system.probes]
        self.system = replace(system, port=port, probes=probes)
        self.cluster = cluster
        self.settings = settings
        self.redis = 0

    def start(self) -> None:
        system = self.system
        if system.needs_postgres:
            self.cluster.start_postgres()
        if isinstance(system.start, Compose):
            self.redis = compose.start(self.cluster, system.start, self.settings, system.port)
            if not self.comes_to_rest(120):
                raise RuntimeError("the system does not finish starting")
            self.cluster.check()
            asyncio.run(load.throughput(system, system.clients, 3))  # warms it up
            self.comes_to_rest(10)
        else:
            system.start(self.cluster)
            self.settle()
            asyncio.run(load.throughput(system, system.clients, 8))

    def comes_to_rest(self, seconds: float) -> bool:
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            before = self.cluster.cpu_seconds()
            time.sleep(0.3)
            if self.cluster.cpu_seconds() - before < 0.025 and not self.cluster.wants_cpu():
                return True
        return False

    def settle(self) -> None:
        """Starts it if need be, and waits until the backlog of the last run is gone."""
        if not self.cluster.processes:
            self.start()
        if isinstance(self.system.start, Compose):
            return  # `run` leaves it at rest, or stops it.
        for _ in range(30):
            if asyncio.run(load.throughput(self.system, 1, 1)) >= 2:
                time.sleep(2)
                return
        raise RuntimeError("the system does not answer")

    def backlog(self) -> int:
        if not isinstance(self.system.start, Compose):
            return 0
        database, key = self.system.start.queue
        command = f"redis-cli -h 127.0.0.1 -p {self.redis} -n {database} LLEN {key}"
        return int(subprocess.check_output(command.split()))

    def throughput(self, seconds: float) -> float:
        """Of clients that never pause. The time for the jobs that they leave behind counts."""
        self.settle()
        rate = asyncio.run(load.throughput(self.system, self.system.clients, seconds))
        end = time.monotonic()
        while self.backlog():
            self.cluster.check()
            time.sleep(0.05)
        return rate * seconds / (seconds + time.monotonic() - end)

    def run(self, scenario: Scenario, seed: str) -> Run:
        cluster, backlog = self.cluster, []
        events: list[Event] = [(scenario.duration_s, lambda: backlog.append(self.backlog()))]
        if slow := scenario.slow:
            update = "UPDATE knob SET factor = {}".format
            events.append((slow.at_s, lambda: cluster.sql(update(slow.factor))))
            events.append((slow.at_s + slow.for_s, lambda: cluster.sql(update(1))))
        if crash := scenario.crash:
            events.append((crash.at_s, lambda: cluster.kill(crash.instance)))
        self.settle()
        collector.exports.clear()
        before, start = cluster.cpu_seconds(), time.monotonic()
        outcomes = asyncio.run(load.open_loop(self.system, scenario, seed, events))
        cpu = cluster.cpu_seconds() - before
        cores = cpu / (time.monotonic() - start)
        if crash:
            cluster.restart(crash.instance)
        good, lag = sum(o.is_ok for o in outcomes), max(o.lag_ms for o in outcomes)
        self.recover(is_overloaded=good < 0.9 * len(outcomes))
        run = Run(outcomes, cores, 1000 * cpu / len(outcomes), backlog[0])
        print(
            f"{scenario.name}: {good} of {len(outcomes)} good, {run.backlog} jobs left,",
            f"{cores:.2f} cores, {run.cpu_ms_per_request:.1f} ms each, lag up to {lag:.0f} ms",
            file=sys.stderr,
        )
        return run

    def recover(self, is_overloaded: bool) -> None:
        """A service may never recover from overload."""
        cluster = self.cluster
        if isinstance(self.system.start, Compose):
            cluster.check()
            if not self.comes_to_rest(3):
                cluster.close()
        elif is_overloaded:
            for name in [name for name in cluster.processes if name not in ("postgres", "redis")]:
                cluster.kill(name)
                cluster.restart(name)
            self.settle()
            asyncio.run(load.throughput(self.system, self.system.clients, 2))


class Rig:
    def __init__(self, name: str, work: Path, variables: dict[str, str]) -> None:
        self.system = find(name)
        self.variables = variables
        self.app = HERE / name / "app"
        self.work = work
        self.variants: dict[str, Variant] = {}
        self.shifts = itertools.count(0, 10)

    def variant(self, settings: Settings) -> Variant:
        """It starts when it is first used."""
        key = str(sorted(settings.items()))
        if key not in self.variants:
            shift = next(self.shifts)
            work = self.work / str(shift)
            work.mkdir()
            cluster = Cluster(self.app, work, self.variables)
            self.variants[key] = Variant(self.system, cluster, settings, shift)
        return self.variants[key]

    def stop_changed(self) -> None:
        for variant in self.variants.values():
            if variant.settings:
                variant.cluster.close()


@contextmanager
def open_rig(name: str, is_first: bool, **variables: str) -> Iterator[Rig]:
    """This process, with the load and the collector, keeps off the cores of a pinned system."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    with tempfile.TemporaryDirectory() as work:
        rig = Rig(name, Path(work), variables)
        if isinstance(rig.system.start, Compose):
            pinned = {int(service["cpuset"]) for service in compose.read(rig.app).values()}
            os.sched_setaffinity(0, set(compose.CORES) - pinned)
        if is_first:
            go_first()
        if rig.system.needs_postgres:
            rig.work.chmod(0o755)
            if is_first:
                threading.Thread(target=rig.variant({}).cluster.stay_first, daemon=True).start()
        collector.start()
        try:
            yield rig
        finally:
            for variant in rig.variants.values():
                variant.cluster.close()
