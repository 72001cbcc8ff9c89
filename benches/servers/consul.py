"""Real Consul servers and agents: health checks, gossip, elections and a session lock.

A scenario has a `consul.json`, a `scenario.yaml` and perhaps a `session.json`; see README.md.
"""

import asyncio
import json
import random
import re
import signal
from collections.abc import Iterator
from contextlib import ExitStack, closing, suppress
from itertools import chain, count, pairwise
from pathlib import Path

from . import driver, timeline
from .agreement import NEVER
from .driver import ScenarioError, Tree
from .process import free_ports
from .summary import Figures
from .timeline import Api, Stage

VERSION = "1.7.3"
SOFTWARE = f"Consul {VERSION}"
PROGRAM = driver.INSTALLED / "consul/bin/consul"
EVENTS = ["kill", "freeze", "stop"]
LOOPBACK = {
    "bind_addr": "127.0.0.1",
    "client_addr": "127.0.0.1",
    "disable_update_check": True,
    "disable_anonymous_signature": True,
    "retry_interval": "1s",
}
SETTLE_SECONDS = 15
LOCK = "/v1/kv/master"
WORLD, MAX_TIMER_LAG = timeline.WORLD, timeline.MAX_TIMER_LAG
duration, service_times = timeline.duration, timeline.service_times


def model(scenario: Path) -> Tree:
    return timeline.predictor(__name__).model(scenario)


def predict(scenario: Path) -> Figures:
    return timeline.predictor(__name__).predict(scenario)


def install() -> None:
    timeline.install_from_conda(PROGRAM, f"consul={VERSION}")


def seconds(text: str) -> float:
    if not re.fullmatch(r"[\d.]+s", text):
        raise ScenarioError(f"write {text} in seconds, such as 10s")
    return float(text[:-1])


class Agent:
    """A server or a client agent."""

    def __init__(self, stage: Stage, name: str, ports: Iterator[int]) -> None:
        self.stage, self.name, self.is_up = stage, name, False
        self.ports = {use: next(ports) for use in ("http", "serf_lan", "server")}
        self.api, self.address = Api(self.ports["http"]), f"127.0.0.1:{self.ports['server']}"

    def configure(self, settings: Tree, servers: list[Agent]) -> None:
        own: Tree = {
            "node_name": self.name,
            "data_dir": self.name,
            "ports": self.ports | {"dns": -1, "serf_wan": -1},
            "retry_join": [
                f"127.0.0.1:{server.ports['serf_lan']}" for server in servers if server is not self
            ],
        }
        if self in servers:
            own |= {"server": True, "bootstrap_expect": len(servers)}
        (self.stage.folder / f"{self.name}.json").write_text(json.dumps(settings | LOOPBACK | own))

    async def start(self) -> None:
        self.process = await self.stage.start(PROGRAM, "agent", f"-config-file={self.name}.json")
        self.is_up = True

    def thaw(self) -> None:
        self.process.send_signal(signal.SIGCONT)
        self.is_up = True

    async def end(self, how: str) -> None:
        self.is_up = False
        if how == "stop":
            with suppress(ConnectionResetError):
                await self.api.ask("PUT", "/v1/agent/leave")
            await self.process.wait()
        else:
            self.process.send_signal(signal.SIGKILL if how == "kill" else signal.SIGSTOP)


class Instance:
    """A stand-in that answers its HTTP check, or passes its TTL check."""

    def __init__(self, agent: Agent, port: int, check: Tree) -> None:
        self.agent, self.port = agent, port
        # The API takes the file's keys without their underscores.
        self.check = {key.replace("_", ""): value for key, value in check.items()}
        if "http" in check:
            self.check["http"] = f"http://127.0.0.1:{port}/"
        elif "ttl" not in check:
            raise ScenarioError("the check needs `http` or `ttl`")
        self.awake, self.checked = asyncio.Event(), asyncio.Event()
        self.is_registered = False
        self.session: asyncio.Task[None] | None = None

    async def respond(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with closing(writer), suppress(OSError, EOFError, asyncio.CancelledError):
            await reader.readuntil(b"\r\n\r\n")
            await self.awake.wait()
            writer.write(b"HTTP/1.0 200 OK\r\n\r\n")
            self.checked.set()

    async def renew(self, path: str, interval: float, first: float) -> None:
        await asyncio.sleep(first)
        while await self.awake.wait():
            with suppress(OSError):
                await self.agent.api.ask("PUT", path)
            self.checked.set()
            await asyncio.sleep(interval)

    async def start(self) -> None:
        self.server = await asyncio.start_server(self.respond, "127.0.0.1", self.port)
        if not self.is_registered:
            service = {"Name": "web", "Port": self.port, "Check": self.check}
            await self.agent.api.insist("GET", "/v1/agent/self")
            await self.agent.api.ask("PUT", "/v1/agent/service/register", service)
            self.is_registered = True
        self.thaw()

    def thaw(self) -> None:
        self.awake.set()

    async def end(self, how: str) -> None:
        self.awake.clear()
        if how != "freeze":
            self.server.close()
            if self.session:
                self.session.cancel()
        if how == "stop":
            self.is_registered = False
            await self.agent.api.ask("PUT", "/v1/agent/service/deregister/web")


class Cluster:
    def __init__(self, stage: Stage, world: Tree, settings: Tree, ports: Iterator[int]) -> None:
        self.stage, self.world, self.check = stage, world, settings.pop("service")["check"]
        self.servers = [Agent(stage, f"server-{n}", ports) for n in range(world["servers"])]
        clients = [Agent(stage, f"agent-{n}", ports) for n in range(world["instances"])]
        self.caller = Agent(stage, "caller", ports)
        self.agents = {agent.name: agent for agent in [*self.servers, *clients, self.caller]}
        for agent in self.agents.values():
            agent.configure(settings, self.servers)
        self.instances = {
            f"web-{n}": Instance(agent, next(ports), self.check) for n, agent in enumerate(clients)
        }
        self.lists: list[tuple[float, set[str]]] = [(-1, set())]
        """The agents whose instances the caller knows, from each time on."""
        self.hit: dict[str, float] = {}
        """The time of the first event of each target."""
        self.elected = self.taken_over = NEVER

    async def watch_instances(self) -> None:
        index = "0"
        while True:
            path = f"/v1/health/service/web?passing&wait=20s&index={index}"
            try:
                async with self.caller.api.open("GET", path) as (head, body):
                    nodes = {entry["Node"]["Node"] for entry in json.loads(await body.read())}
                    self.lists.append((self.stage.now(), nodes))
                    (index,) = re.findall(r"X-Consul-Index: (\d+)", head)
            except OSError:
                index = "0"
            await asyncio.sleep(0.02)

    async def leader(self) -> Agent:
        """Waits until a running server names a running leader."""
        while True:
            running = {server.address: server for server in self.servers if server.is_up}
            for witness in list(running.values())[:1]:
                with suppress(OSError):
                    if leader := running.get(await witness.api.ask("GET", "/v1/status/leader")):
                        return leader
            await asyncio.sleep(0.05)

    async def watch_election(self, old: Agent) -> None:
        await timeline.until(lambda: not old.is_up)
        await self.leader()
        self.elected = min(self.elected, self.stage.now())

    async def stand_by(self) -> None:
        session = await self.caller.api.ask("PUT", "/v1/session/create", {"Name": "standby"})
        while not await self.caller.api.insist("PUT", f"{LOCK}?acquire={session['ID']}"):
            await asyncio.sleep(0.25)
        self.taken_over = self.stage.now()

    async def settle(self) -> None:
        for agent in self.agents.values():
            await agent.start()
        await self.leader()
        for instance in self.instances.values():
            await instance.start()
            if interval := self.world.get("heartbeat"):
                path, first = "/v1/agent/check/pass/service:web", random.uniform(0, interval)
                self.stage.meanwhile(instance.renew(path, interval, first))
        self.stage.meanwhile(self.watch_instances())
        await timeline.until(lambda: len(self.lists[-1][1]) == len(self.instances))
        await asyncio.sleep(SETTLE_SECONDS)

    async def next_check(self) -> float:
        """Waits for a check of the first instance, and returns the time until the one after."""
        self.instances["web-0"].checked.clear()
        await self.instances["web-0"].checked.wait()
        return self.world.get("heartbeat") or seconds(self.check["interval"])

    async def lock(self, settings: Tree) -> float:
        """Makes the first instance the master, and returns the time until it renews its session."""
        master, interval = self.instances["web-0"], seconds(settings["TTL"]) / 2
        session = (await master.agent.api.ask("PUT", "/v1/session/create", settings))["ID"]
        await master.agent.api.ask("PUT", f"{LOCK}?acquire={session}")
        renewals = master.renew(f"/v1/session/renew/{session}", interval, 0)
        master.session = self.stage.meanwhile(renewals)
        self.stage.meanwhile(self.stand_by())
        return interval

    async def disturb(self, name: str, how: str, length: float) -> None:
        targets = self.agents | self.instances
        if name == "leader":
            targets[name] = leader = await self.leader()
            self.stage.meanwhile(self.watch_election(leader))
        self.hit.setdefault(name, self.stage.now())
        await asyncio.gather(targets[name].end(how), asyncio.sleep(length))
        if how == "freeze":
            targets[name].thaw()
        else:
            await targets[name].start()

    async def apply(self, event: Tree) -> None:
        how = timeline.kind_of(event, EVENTS)
        for name in event[how]:
            self.stage.meanwhile(self.disturb(name, how, event.get("for", NEVER)))

    def figures(self) -> Figures:
        figures = {"leaderless_s": self.elected - self.hit.get("leader", 0)}
        spans = list(pairwise([*self.lists, (self.stage.now(), set())]))
        for name, instance in self.instances.items():
            node = instance.agent.name
            hit = min((at for target, at in self.hit.items() if target in (name, node)), default=0)
            gaps = [(at, end) for (at, nodes), (end, _) in spans if at >= 0 and node not in nodes]
            figures[f"{name}.listed_s"] = next((at - hit for at, _ in gaps if at >= hit), NEVER)
            figures[f"{name}.unlisted_s"] = sum(end - at for at, end in gaps)
            if instance.session:
                figures["masterless_s"] = self.taken_over - hit
        return timeline.chosen(self.world, figures)


async def measure(scenario: Path, ports: range, seed: int) -> Figures:
    world, session = driver.read(scenario / WORLD), scenario / "session.json"
    with ExitStack() as held:
        more = (port for _ in count() for port in held.enter_context(free_ports()))
        async with timeline.staged() as stage:
            settings = driver.read(scenario / "consul.json")
            cluster = Cluster(stage, world, settings, chain(ports, more))
            await cluster.settle()
            cycle = await cluster.next_check()
            if session.exists():
                await asyncio.sleep(random.uniform(0, cycle))
                cycle = await cluster.lock(driver.read(session))
            await asyncio.sleep(timeline.phase(seed) * cycle)
            await stage.play(world, cluster.apply)
            return cluster.figures()
