"""Builds and runs a system of Spring Boot services on PostgreSQL, as its `system.yaml` describes."""

import asyncio
import os
import random
import re
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import AsyncIterator, Iterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager, contextmanager, suppress
from functools import partial
from pathlib import Path

from . import driver, load
from .driver import ScenarioError, Tree
from .process import Server, free_ports

SYSTEMS = driver.HERE / "spring"
BUILT = driver.INSTALLED / "spring"
POSTGRES = "postgres"
"""The database's host name, and its name in faults."""
JAVA = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xms200m", "-Xmx300m"]
FAULTS_PORT_OFFSET = 10
RESTART_SECONDS = 10
"""A killed JVM starts this long before its fault ends, and waits for the end before it listens."""
WARM_UP_REQUESTS = 300
"""Of each kind. The JVM compiles a method after about 200 calls."""
SETTLE_SECONDS = 10
"""Of light load after the warm-up, while the JVMs finish compiling."""


def described(name: str) -> Tree:
    file = SYSTEMS / name / "system.yaml"
    if not file.exists():
        raise ScenarioError(f"{file} is missing")
    return driver.read(file)


def build(name: str) -> None:
    """Builds a copy of the sources, unless they are older than the last build."""
    app, built, faults = SYSTEMS / name / "app", BUILT / name, SYSTEMS / "Faults.java"
    stamp = built / "complete"
    changed = max(file.stat().st_mtime for file in [faults, *app.rglob("*")])
    if stamp.exists() and stamp.stat().st_mtime > changed:
        return
    shutil.rmtree(built, ignore_errors=True)
    shutil.copytree(app, built)
    for sources in built.glob("**/src/main/java"):
        shutil.copy(faults, sources)
    maven = ["mvn", "-q", "-B", "package", "dependency:copy-dependencies"]
    subprocess.run(maven, cwd=built, check=True)

    async def archive_classes() -> None:
        """Class data sharing shortens the start of every later run."""
        with free_ports() as ports:
            archive = ["-XX:ArchiveClassesAtExit=$SERVICE.jsa", "-Xlog:disable"]
            async with running(name, SYSTEMS / name / "config", ports, archive) as system:
                await asyncio.gather(*(own[0].stop() for own in system.instances.values()))

    asyncio.run(archive_classes())
    stamp.touch()


async def execute(*command: object) -> bytes:
    process = await asyncio.create_subprocess_exec(*map(str, command), stdout=subprocess.PIPE)
    output, _ = await process.communicate()
    if process.returncode:
        raise ScenarioError(f"`{' '.join(map(str, command))}` ended with {process.returncode}")
    return output


class Postgres(Server):
    def __init__(self, port: int, data: Path) -> None:
        self.data = data
        self.programs = max(Path("/usr/lib/postgresql").glob("*/bin"))
        # PostgreSQL refuses to run as root.
        demote = ["setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"]
        self.prefix = ["env", "-C", "/", *(demote if os.geteuid() == 0 else [])]
        options = ["-D", data, "-F", "-h", "127.0.0.1", "-p", port, "-k", ""]
        quiet = "--log_min_messages=panic"
        super().__init__(port, *self.prefix, self.programs / "postgres", *options, quiet)

    async def create(self) -> None:
        if os.geteuid() == 0:
            shutil.chown(self.data, "postgres")
        options = ["--no-sync", "--username=postgres", "--auth=trust"]
        await execute(*self.prefix, self.programs / "initdb", *options, self.data)

    async def load(self, schema: Path) -> None:
        address = ["-h", "127.0.0.1", "-p", self.port, "-U", "postgres", "-d", "template1"]
        while True:
            with suppress(ScenarioError):
                await execute(self.programs / "pg_isready", *address)
                break
        files = ["-f", SYSTEMS / "work.sql", "-f", schema]
        await execute(self.programs / "psql", "-X", "-v", "ON_ERROR_STOP=1", *address, *files)

    def slow_down(self, factor: float) -> None:
        (self.data / "postgresql.auto.conf").write_text(f"faults.slow = {factor}\n")
        self.process.send_signal(signal.SIGHUP)


class System:
    """The running services, and their users."""

    def __init__(self, facts: Tree, postgres: Postgres, instances: dict[str, list[Server]]) -> None:
        self.facts, self.postgres, self.instances = facts, postgres, instances
        self.entry = next(iter(instances.values()))[0].port

    async def send(self, kind: str) -> str:
        """The outcome is `ok`, `degraded` or the HTTP status."""
        request = self.facts["requests"][kind]
        key = str(random.randint(1, 100))
        line, body = (request.get(part, "").replace("$ID", key) for part in ("send", "body"))
        head = "Host: localhost\r\nConnection: close\r\nContent-Type: application/json"
        message = f"{line} HTTP/1.1\r\n{head}\r\nContent-Length: {len(body)}\r\n\r\n{body}"
        async with asyncio.timeout(self.facts["user_timeout"]):
            reader, writer = await asyncio.open_connection("127.0.0.1", self.entry)
            try:
                writer.write(message.encode())
                response = (await reader.read()).decode()
            finally:
                writer.close()
        if not response:
            raise ConnectionResetError
        if (status := response.split()[1]) != "200":
            return status
        return "degraded" if self.facts["fallback"]["response"] in response else "ok"

    async def load(self, rate: float, duration: float, seed: int) -> dict[str, list[load.Request]]:
        streams = {
            kind: load.poisson(partial(self.send, kind), own, duration, seed + number)
            for number, (kind, own) in enumerate(rates(self.facts, rate).items())
        }
        return dict(zip(streams, await asyncio.gather(*streams.values()), strict=True))

    async def set(self, service: str, setting: str, value: float = 0) -> None:
        if service == POSTGRES:
            self.postgres.slow_down(value)
        for instance in self.instances.get(service, []):
            await load.http_get(instance.port + FAULTS_PORT_OFFSET, f"/{setting}/{value}")

    async def inject(self, fault: Tree) -> None:
        service, kind = fault["service"], fault["kind"]
        await asyncio.sleep(fault["start"])
        length = fault["end"] - fault["start"] if "end" in fault else None
        if kind == "kill":
            instance = self.instances[service][0]
            await instance.stop(signal.SIGKILL)
            if length:
                until = f"-Dfaults.down-until={round(1000 * (time.time() + length))}"
                instance.command.insert(instance.command.index("-cp"), until)
                await asyncio.sleep(length - RESTART_SECONDS)
                await instance.start()
        else:
            await self.set(service, kind, fault["value"])
            if length:
                await asyncio.sleep(length)
                await self.set(service, kind, {"slow": 1, "error": 0}[kind])

    async def warm_up(self, requests: int) -> None:
        """Sends requests without any sleeps, and ends with closed, empty circuit breakers."""

        async def repeat(kind: str, count: int) -> None:
            for _ in range(count):
                with suppress(TimeoutError):
                    await self.send(kind)

        for service in [POSTGRES, *self.instances]:
            await self.set(service, "slow", 0)
        for service in self.instances:
            await self.set(service, "error", 0)
        # The first requests load classes, and can be slow enough to open a circuit breaker.
        for count in (4, requests):
            await asyncio.gather(*(repeat(kind, count) for kind in self.facts["requests"]))
            for service in self.instances:
                await self.set(service, "reset")
        for service in [POSTGRES, *self.instances]:
            await self.set(service, "slow", 1)
        outcomes = await asyncio.gather(*map(self.send, self.facts["requests"]))
        if set(outcomes) != {"ok"}:
            raise ScenarioError(
                f"requests without faults ended with {outcomes}; see {BUILT}/*/*.log"
            )


def rates(facts: Tree, total: float) -> dict[str, float]:
    weights = {kind: request["weight"] for kind, request in facts["requests"].items()}
    return {kind: total * weight / sum(weights.values()) for kind, weight in weights.items()}


@contextmanager
def kept_awake(core: int) -> Iterator[None]:
    """Spins at idle priority. A virtual machine can take milliseconds to wake an idle core."""
    lowest = ["setpriv", "--pdeathsig=KILL", "taskset", "-c", str(core), "chrt", "--idle", "0"]
    with subprocess.Popen([*lowest, "sh", "-c", "while :; do :; done"]) as process:
        try:
            yield
        finally:
            process.kill()


@asynccontextmanager
async def running(
    name: str, config: Path, ports: range | None, java_options: Sequence[str]
) -> AsyncIterator[System]:
    """Starts and warms up a system: on `ports`, or else on those that its configuration states."""
    facts = described(name)
    hosts = {POSTGRES: facts["postgres_port"]}
    for service in facts["services"].values():
        hosts |= service["instances"]
    moved = dict(zip(hosts.values(), ports or hosts.values(), strict=False))

    def move(port: re.Match[str]) -> str:
        return str(moved.get(int(port[0]), port[0]))

    async with AsyncExitStack() as stack:
        folder, data = (Path(stack.enter_context(tempfile.TemporaryDirectory())) for _ in range(2))
        names = " ".join(["localhost", socket.gethostname(), *hosts])
        (folder / "hosts").write_text(f"127.0.0.1 {names}\n")
        shutil.copytree(config, folder / "config", copy_function=shutil.copyfile)
        for file in folder.glob("config/*/application*"):
            file.write_text(re.sub(r"\b\d{5}\b", move, file.read_text()))

        def jvm(service: str, host: str) -> Server:
            port, own = moved[hosts[host]], facts["services"][service]
            target = Path(own["module"], "target")
            return Server(
                port,
                *("env", "-C", BUILT / name, *JAVA),
                *(option.replace("$SERVICE", service) for option in java_options),
                f"-Djdk.net.hosts.file={folder}/hosts",
                f"-Dfaults.port={port + FAULTS_PORT_OFFSET}",
                *("-cp", f"{target}/*:{target}/dependency/*", own["main"]),
                f"--spring.config.location=file:{folder}/config/{service}/",
                "--spring.main.sources=lab.Faults",
                *("--server.address=127.0.0.1", f"--server.port={port}"),
                # Stack traces of failed requests would take much of the CPU.
                *("--logging.level.org.apache.catalina=off", f"--logging.file.name={host}.log"),
                "--logging.level.org.springframework.boot.autoconfigure.web.reactive.error=off",
            )

        async def start(server: Server, stop_with: signal.Signals = signal.SIGKILL) -> None:
            await server.start()
            stack.push_async_callback(server.stop, stop_with)

        postgres = Postgres(moved[hosts[POSTGRES]], data)
        await postgres.create()
        await start(postgres, signal.SIGQUIT)
        await postgres.load(SYSTEMS / name / "schema.sql")
        instances = {
            service: [jvm(service, host) for host in own["instances"]]
            for service, own in facts["services"].items()
        }
        starts = (start(instance) for own in instances.values() for instance in own)
        for error in await asyncio.gather(*starts, return_exceptions=True):
            if error:
                raise ScenarioError(f"a service did not start; see {BUILT / name}/*.log") from error
        for core in os.sched_getaffinity(0):
            stack.enter_context(kept_awake(core))
        system = System(facts, postgres, instances)
        await system.warm_up(WARM_UP_REQUESTS)
        await system.load(facts["recording"]["rate"], SETTLE_SECONDS, seed=0)
        yield system
