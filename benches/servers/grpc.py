"""gRPC-Go: the clients and servers of the program in grpc/, all with the same service config.

A scenario has a `service_config.json` and a `scenario.yaml`. README.md describes them.
"""

import asyncio
import copy
import json
import random
import signal
import statistics
import subprocess
import tempfile
import time
from contextlib import AsyncExitStack
from dataclasses import asdict, dataclass
from pathlib import Path

from . import driver
from .driver import ATTEMPTS, P50, P99, ScenarioError, Tree
from .load import Request
from .process import Server
from .summary import Figures

SOFTWARE = "gRPC-Go 1.83.2"
WORLD = "scenario.yaml"
CONFIG = "service_config.json"
NODE = driver.INSTALLED / "grpc-node"

CLIENT, STOCK = "client", "stock"
"""The service that makes the load, and the one that faults hit."""
REJOIN = "rejoin_s"
UNLIMITED = 10_000


@dataclass(frozen=True)
class Client:
    callee: str
    rate: float
    length: float
    channels: int = 1
    keepalive: bool = False


@dataclass(frozen=True)
class Service:
    instances: int
    p50: float
    p99: float
    callee: str = ""
    keepalive: bool = False
    unavailable: float = 0
    internal: float = 0
    slots: int = 0
    streams: int = 0
    pool: int = 0


@dataclass(frozen=True)
class Fault:
    kind: str
    instances: list[int]
    at: float
    length: float


@dataclass(frozen=True)
class World:
    client: Client
    services: dict[str, Service]
    fault: Fault | None
    slow: float

    def callers(self) -> dict[str, Client | Service]:
        return {CLIENT: self.client} | {n: s for n, s in self.services.items() if s.callee}

    def rejoining(self) -> tuple[int, float] | None:
        """The instance whose return the clients can tell from all others, and when it is back."""
        if self.fault and len(self.fault.instances) == 1 and self.client.callee == STOCK:
            back = self.fault.at + self.fault.length
            return (self.fault.instances[0], back) if back < self.client.length else None
        return None


@dataclass(frozen=True)
class Call(Request):
    attempts: int
    port: int
    channel: int


def read_world(scenario: Path) -> World:
    tree = driver.read(scenario / WORLD)
    services = {name: Service(**service) for name, service in tree["services"].items()}
    fault = Fault(**tree["fault"]) if "fault" in tree else None
    return World(Client(**tree["client"]), services, fault, tree.get("slow", 1))


def install() -> None:
    subprocess.run(["go", "build", "-o", NODE, "."], cwd=driver.HERE / "grpc", check=True)


def duration(scenario: Path) -> float:
    return read_world(scenario).client.length


def service_times(scenario: Path) -> Figures:
    world, draws = read_world(scenario), random.Random(1)
    z99 = statistics.NormalDist().inv_cdf(0.99)

    def time_from(name: str) -> float:
        service = world.services[name]
        own: float = service.p50 * (service.p99 / service.p50) ** (draws.gauss() / z99)
        return own + (time_from(service.callee) if service.callee else 0)

    times = statistics.quantiles((time_from(world.client.callee) for _ in range(50_000)), n=100)
    return {P50: times[49], P99: times[98]}


def imported(scenario: Path, world: World) -> Tree:
    """A service config names no callers. A Compose file states them, and is never started."""
    replicas = {CLIENT: world.client.channels} | {n: s.instances for n, s in world.services.items()}
    services: Tree = {
        name: {"image": "golang:1.26", "deploy": {"replicas": count}}
        for name, count in replicas.items()
    }
    services[CLIENT]["ports"] = ["8080:8080"]
    for name, caller in world.callers().items():
        services[name]["environment"] = {f"{caller.callee.upper()}_ADDR": f"{caller.callee}:50051"}
    with tempfile.TemporaryDirectory() as folder:
        compose = Path(folder, "compose.yaml")
        compose.write_text(json.dumps({"services": services}))
        files = compose, scenario / CONFIG
        return driver.imported(*files, rate=world.client.rate, duration=world.client.length)


def model(scenario: Path) -> Tree:
    world = read_world(scenario)
    tree = imported(scenario, world)
    services, callers = tree["services"], world.callers()
    tree.pop("zones", None)  # The handlers sleep, and so do not compete for the machine's cores.

    for name, facts in world.services.items():
        service = services[name]
        service["discovery"] = "static"  # The addresses are a fixed list.
        ((endpoint, steps),) = service["endpoints"].items()
        work: Tree = {"compute": {"lognormal": {"p50": f"{facts.p50}ms", "p99": f"{facts.p99}ms"}}}
        if facts.pool:
            service["pools"] = {"db": {"size": facts.pool, "order": "race"}}
            work = {"hold": "db", "steps": [work]}
        failures: list[Tree] = []
        if facts.unavailable:
            failures.append({"fail": facts.unavailable, "with": "unavailable"})
        if facts.internal:
            failures.append({"fail": facts.internal / (1 - facts.unavailable)})
        calls = [step for step in steps if "call" in step]
        service["endpoints"] = {endpoint: [work, *failures, *calls]}
        # The limit on streams is per connection.
        connections = sum(services[n]["instances"] for n, c in callers.items() if c.callee == name)
        workers = min(facts.slots or UNLIMITED, facts.streams * connections or UNLIMITED)
        service |= {"workers": workers, "threading": "blocking", "failed_calls": "pass_on"}

    for caller in callers.values():
        if caller.keepalive:
            services[caller.callee]["balancer"]["keepalive"] = {"time": "10s", "timeout": "2s"}

    ((endpoint, steps),) = services[CLIENT]["endpoints"].items()
    services[CLIENT] |= {"workers": UNLIMITED, "balancer": "random"}
    services[CLIENT]["endpoints"] = {endpoint: [step for step in steps if "call" in step]}
    arrivals = {"poisson": {"rate": f"{world.client.rate}/s"}}
    tree["workloads"] = {"users": {"target": f"{CLIENT}.{endpoint}", "arrivals": arrivals}}

    tree["faults"] = []
    if world.slow != 1:
        slow = {"instance": f"{STOCK}-1", "factor": world.slow}
        tree["faults"].append({"at": "0s", "slow": slow})
    if fault := world.fault:
        when = {"at": f"{fault.at}s", "for": f"{fault.length}s"}
        kind = {"kill": "crash", "freeze": "pause"}[fault.kind]
        tree["faults"] += [when | {kind: {"instance": f"{STOCK}-{n + 1}"}} for n in fault.instances]
    return tree


def time_to_rejoin(tree: Tree, world: World, instance: int, back: float) -> float:
    """No metric tells when an instance gets calls again. So it alone fails them from its return on,
    and the failures that are missing from its even share tell how long it got none."""
    marked, rate = copy.deepcopy(tree), world.client.rate
    for steps in marked["services"][STOCK]["endpoints"].values():
        steps[:] = [step for step in steps if "fail" not in step]
    errors = {"instance": f"{STOCK}-{instance + 1}", "ratio": 1}
    marked["faults"].append({"at": f"{back}s", "errors": errors})
    marked["workloads"]["users"]["arrivals"] = {"deterministic": {"rate": f"{rate}/s"}}
    result = driver.simulate(marked)
    failures: float = client_call(result)["failed"].get("error", 0) / result["replications"]
    return max(0, world.client.length - back - failures * world.services[STOCK].instances / rate)


def client_call(result: Tree) -> Tree:
    calls: dict[str, Tree] = result["calls"]
    return next(call for name, call in calls.items() if name.startswith(f"{CLIENT}->"))


def predict(scenario: Path) -> Figures:
    world, tree = read_world(scenario), model(scenario)
    result = driver.simulate(tree)
    figures = driver.simulated_figures(result) | {ATTEMPTS: client_call(result)["amplification"]}
    if rejoining := world.rejoining():
        figures[REJOIN] = time_to_rejoin(tree, world, *rejoining)
    return figures


async def inject(fault: Fault | None, stock: list[Server], start: float) -> None:
    if fault is None:
        return
    hit = [stock[instance] for instance in fault.instances]
    await asyncio.sleep(start + fault.at - time.time())
    for server in hit:
        server.process.send_signal(signal.SIGKILL if fault.kind == "kill" else signal.SIGSTOP)
    await asyncio.sleep(fault.length)
    for server in hit:
        if fault.kind == "kill":
            await server.start()
        else:
            server.process.send_signal(signal.SIGCONT)


async def send_load(settings: Tree) -> list[Call]:
    process = await asyncio.create_subprocess_exec(
        NODE, "load", json.dumps(settings), stdout=subprocess.PIPE
    )
    try:
        output, _ = await process.communicate()
    finally:
        if process.returncode is None:
            process.kill()
            await process.wait()
    if process.returncode:
        raise ScenarioError(f"the clients ended with exit code {process.returncode}")
    return [
        Call(float(start), float(latency), "ok" if code == "0" else code, *map(int, rest))
        for start, latency, code, *rest in map(str.split, output.decode().splitlines())
    ]


async def measure(scenario: Path, ports: range, seed: int) -> Figures:
    """The Go program draws its own random numbers."""
    world, config = read_world(scenario), (scenario / CONFIG).read_text()
    if sum(service.instances for service in world.services.values()) > len(ports):
        raise ScenarioError(f"{WORLD} has more than {len(ports)} instances")
    unused = iter(ports)
    ports_of = {n: [next(unused) for _ in range(s.instances)] for n, s in world.services.items()}

    def settings(of: Client | Service) -> Tree:
        return asdict(of) | {"serviceConfig": config, "ports": ports_of.get(of.callee)}

    def server(name: str, port: int) -> Server:
        service = world.services[name]
        slow = world.slow if (name, port) == (STOCK, ports_of[name][0]) else 1
        own = {"name": name, "port": port, "p50": service.p50 * slow, "p99": service.p99 * slow}
        return Server(port, NODE, "serve", json.dumps(settings(service) | own))

    servers = {name: [server(name, port) for port in own] for name, own in ports_of.items()}
    async with AsyncExitStack() as stack:
        for instance in (instance for own in servers.values() for instance in own):
            await instance.start()
            stack.push_async_callback(instance.stop, signal.SIGKILL)
        start = time.time() + 2
        faults = asyncio.create_task(inject(world.fault, servers.get(STOCK, []), start))
        stack.callback(faults.cancel)
        calls = await send_load(settings(world.client) | {"start": start})
        if faults.done():
            faults.result()  # Raises if a server did not come back.

    figures = driver.measured_figures([*calls], world.client.length)
    if "retryPolicy" in config or "hedgingPolicy" in config:
        figures[ATTEMPTS] = statistics.fmean(call.attempts for call in calls)
    if rejoining := world.rejoining():
        port, back = ports_of[STOCK][rejoining[0]], rejoining[1]
        served = [c for c in calls if c.port == port and c.outcome == "ok" and c.start > back]
        figures[REJOIN] = statistics.fmean(
            min((c.start for c in served if c.channel == channel), default=world.client.length)
            - back
            for channel in range(world.client.channels)
        )
    return figures
