"""Records or measures podinfo's weather service. `podinfo` and `nginx` must be on the PATH.

python3 -m prediction.podinfo.measure record|measure
"""

import argparse
import asyncio
import gzip
import itertools
import json
import os
import random
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any, Literal

import aiohttp
import yaml

from .. import collector
from ..cluster import ENVIRONMENT
from ..load import percentile

HERE = Path(__file__).parent
SERVICES = yaml.safe_load((HERE / "docker-compose.yml").read_text())["services"]
RADARS = ["radar-1", "radar-2", "radar-3"]
INSTANCES = [name for name in SERVICES if name != "radar"] + RADARS
SETTINGS = ["default", "retry", "breaker", "bulkhead"]
RATE, USER_TIMEOUT_S = 10, 2
RECORDING_S, RUN_S, WARMUP_S = 60, 30, 2
REPEATS, FIRST_PORT = 3, 28600
COPIES = 4
"""Eight surges at once overloaded a busy machine with two cores."""


@dataclass(frozen=True)
class Fault:
    """A surge hits the users, `slow` all radars for the whole run, and the others radar-1."""

    kind: Literal["none", "errors", "pause", "crash", "slow", "surge"]
    at_s: float = 0
    for_s: float = RUN_S
    factor: int = 1


SCENARIOS = {
    "calm": Fault("none"),
    "errors": Fault("errors", 5, 15),
    "pause": Fault("pause", 5, 15),
    "crash": Fault("crash", 5, 15),
    "slow": Fault("slow", factor=2),
    "surge": Fault("surge", 5, 10, factor=4),
}


@dataclass(frozen=True)
class Outcome:
    at_s: float
    result: str
    latency_ms: float
    lag_ms: float


class Copy:
    """All instances, on the ports of one slot."""

    def __init__(self, slot: int, setting: str, fault: Fault, work: Path) -> None:
        ports = itertools.count(FIRST_PORT + slot * len(INSTANCES))
        self.ports = dict(zip(INSTANCES, ports, strict=False))
        self.setting, self.fault, self.work = setting, fault, work
        self.processes: dict[str, subprocess.Popen[bytes]] = {}

    def url(self, instance: str, path: str) -> str:
        return f"http://127.0.0.1:{self.ports[instance]}{path}"

    def nginx_command(self) -> list[str]:
        text = (HERE / "nginx" / f"{self.setting}.conf").read_text()
        servers = "".join(rf"server 127.0.0.1:{self.ports[name]}\1" for name in RADARS)
        text = re.sub(r"server radar:9898(.*;)", servers, text)
        text = text.replace("listen 80", f"listen 127.0.0.1:{self.ports['nginx']}")
        kinds = ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
        folders = "".join(f"{kind}_temp_path {kind};" for kind in kinds)
        main = "daemon off; master_process off; pid pid; events {}"
        (self.work / "nginx.conf").write_text(f"{main} http {{access_log off; {folders}\n{text}}}")
        return ["nginx", "-p", str(self.work), "-c", "nginx.conf", "-e", "error.log"]

    def podinfo_command(self, instance: str, service: str) -> list[str]:
        text = SERVICES[service]["command"].removeprefix("./")
        text = re.sub(r"http://(\w+):\d+", lambda found: self.url(found[1], ""), text)
        if service == "radar" and self.fault.kind == "slow":
            text = re.sub(r"\d+", lambda found: str(int(found[0]) * self.fault.factor), text)
        return [*text.split(), "--host=127.0.0.1", f"--port={self.ports[instance]}"]

    def start(self, instance: str) -> None:
        # This fails if another program has the port, which would otherwise get the load.
        socket.create_server(("127.0.0.1", self.ports[instance])).close()
        service = instance.partition("-")[0]
        is_proxy = service == "nginx"
        variables = SERVICES[service].get("environment", {}) | {
            "OTEL_SERVICE_NAME": service,
            "OTEL_RESOURCE_ATTRIBUTES": f"service.instance.id={instance}",
        }
        self.processes[instance] = subprocess.Popen(
            self.nginx_command() if is_proxy else self.podinfo_command(instance, service),
            env=ENVIRONMENT | {name: str(value) for name, value in variables.items()},
            cwd=self.work,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )

    async def wait_for(self, instance: str) -> None:
        while self.processes[instance].poll() is None:
            with socket.socket() as probe:
                if probe.connect_ex(("127.0.0.1", self.ports[instance])) == 0:
                    return
            await asyncio.sleep(0.05)
        raise RuntimeError(f"{instance} did not start")

    def kill(self, instance: str) -> None:
        self.processes[instance].kill()
        self.processes[instance].wait()

    async def inject(self, session: aiohttp.ClientSession) -> None:
        victim = RADARS[0]
        for is_start, delay in ((True, self.fault.at_s), (False, self.fault.for_s)):
            await asyncio.sleep(delay)
            match self.fault.kind:
                case "errors":
                    path = "/fault_injection/" + ("enable" if is_start else "disable")
                    async with session.post(self.url(victim, path)) as response:
                        response.raise_for_status()
                case "pause":
                    stop_or_go = signal.SIGSTOP if is_start else signal.SIGCONT
                    self.processes[victim].send_signal(stop_or_go)
                case "crash":
                    (self.kill if is_start else self.start)(victim)


@asynccontextmanager
async def running(slot: int, setting: str, fault: Fault) -> AsyncIterator[Copy]:
    with tempfile.TemporaryDirectory() as work:
        copy = Copy(slot, setting, fault, Path(work))
        try:
            for instance in INSTANCES:
                copy.start(instance)
                await copy.wait_for(instance)
            yield copy
        finally:
            for instance in copy.processes:
                copy.kill(instance)
                await asyncio.sleep(0)


def first_failure(node: dict[str, Any]) -> str | None:
    """podinfo responds with 200 whatever happens, and reports failed calls in its body."""
    if "error" in node:
        return f"call {node.get('status', 'failed')}"
    return next(filter(None, map(first_failure, node.get("backends", []))), None)


def arrivals(fault: Fault, seconds: float, seed: str) -> list[float]:
    """A surge is a second Poisson process on top of the first."""
    rng = random.Random(seed)
    spans = [(0.0, seconds, RATE)]
    if fault.kind == "surge":
        spans.append((fault.at_s, fault.at_s + fault.for_s, RATE * (fault.factor - 1)))
    times = []
    for at, end, rate in spans:
        while (at := at + rng.expovariate(rate)) < end:
            times.append(at)
    return sorted(times)


async def open_loop(copy: Copy, seconds: float, seed: str) -> list[Outcome]:
    start = time.monotonic()

    async def user(at: float) -> Outcome:
        await asyncio.sleep(start + at - time.monotonic())
        sent = time.monotonic()
        try:
            async with session.post(copy.url("weather", "/echo"), data="hello") as response:
                response.raise_for_status()
                result = first_failure(await response.json()) or "ok"
        except TimeoutError:
            result = "timeout"
        return Outcome(at, result, 1000 * (time.monotonic() - sent), 1000 * (sent - start - at))

    timeout = aiohttp.ClientTimeout(total=USER_TIMEOUT_S)
    connector = aiohttp.TCPConnector(limit=0)
    async with aiohttp.ClientSession(connector=connector, timeout=timeout) as session:
        users = asyncio.gather(*map(user, arrivals(copy.fault, seconds, seed)))
        outcomes, _ = await asyncio.gather(users, copy.inject(session))
        return outcomes


def drop_container_id(file: Path) -> None:
    """It belongs to the machine, and is the same for all instances."""
    text = re.sub(rb'\{"key":"container\.id".*?\}\},', b"", gzip.decompress(file.read_bytes()))
    file.write_bytes(gzip.compress(text, mtime=0))


async def record() -> None:
    async with running(0, "default", SCENARIOS["calm"]) as copy:
        outcomes = await open_loop(copy, RECORDING_S, "recording")
        await asyncio.sleep(2)  # for the last export
    collector.write(HERE / "calm.json.gz")
    drop_container_id(HERE / "calm.json.gz")
    print(f"{len(outcomes) / RECORDING_S:.2f}/s", Counter(it.result for it in outcomes))


async def run(slot: int, scenario: str, setting: str, repeat: int) -> dict[str, object]:
    async with running(slot, setting, SCENARIOS[scenario]) as copy:
        outcomes = await open_loop(copy, RUN_S, f"{scenario} {repeat}")
    collector.exports.clear()
    counted = [it for it in outcomes if WARMUP_S <= it.at_s <= RUN_S - it.latency_ms / 1000]
    latencies = [it.latency_ms for it in counted if it.result == "ok"]
    return {
        "scenario": scenario,
        "setting": setting,
        "repeat": repeat,
        "requests": len(counted),
        "fails": round(100 * (1 - len(latencies) / len(counted)), 2),
        "p50": percentile(latencies, 0.5),
        "p99": percentile(latencies, 0.99),
        "outcomes": Counter(it.result for it in counted),
        "load_average": round(os.getloadavg()[0], 1),
        "max_lag_ms": round(max(it.lag_ms for it in counted), 1),
    }


async def measure() -> None:
    cells = itertools.product(range(1, REPEATS + 1), SCENARIOS, SETTINGS)
    rows: list[str] = []

    async def work(slot: int) -> None:
        await asyncio.sleep(slot)  # so that the copies do not start at once
        for repeat, scenario, setting in cells:
            rows.append(json.dumps(await run(slot, scenario, setting, repeat)))
            print(rows[-1], file=sys.stderr)

    await asyncio.gather(*map(work, range(COPIES)))
    head = {
        "units": "fails in %, p50 and p99 in ms of the successes; "
        f"requests sent after {WARMUP_S} s and ended by {RUN_S} s",
        "settings": {name: f"nginx/{name}.conf" for name in SETTINGS},
        "scenarios": {name: asdict(fault) for name, fault in SCENARIOS.items()},
    }
    parts = [f'"{key}": {json.dumps(value)}' for key, value in head.items()]
    parts.append('"runs": [\n' + ",\n".join(sorted(rows)) + "\n]")
    (HERE / "measured.json").write_text("{" + ",\n".join(parts) + "}\n")


if __name__ == "__main__":
    steps = {"record": record, "measure": measure}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("step", choices=steps)
    step = steps[parser.parse_args().step]
    collector.start()
    asyncio.run(step())
