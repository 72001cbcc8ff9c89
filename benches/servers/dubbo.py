"""Apache Dubbo with two providers: one is killed while both are busy, or one is slow and queues.

Needs: Maven and JDK 25
"""

import asyncio
import signal
import subprocess
from asyncio.subprocess import DEVNULL, PIPE
from dataclasses import dataclass
from pathlib import Path

from .driver import INSTALLED
from .load import Request
from .process import Server
from .summary import Figures, latencies, repeat, side_by_side

SOURCES = Path(__file__).parent / "dubbo"
JARS = INSTALLED / "dubbo"
JAVA = [
    *("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", f"{SOURCES}:{JARS}:{JARS}/*"),
    *(f"-Duser.home={JARS}", f"-Djdk.net.hosts.file={SOURCES}/hosts"),
    *("-Djava.net.preferIPv4Stack=true", "-Ddubbo.application.logger=jdk"),
    *(f"-Djava.util.logging.config.file={SOURCES}/logging.properties", "Rig"),
]
DURATION = 60


@dataclass(frozen=True)
class Scenario:
    rate: int
    threads: int
    queues: int
    mean_ms: tuple[int, int]
    """Of each provider."""
    retries: int = 2
    balancer: str = "random"
    kill_at: int | None = None
    """When the second provider is killed."""


SCENARIOS = {
    "killed under load": Scenario(25, threads=5, queues=0, mean_ms=(200, 200), kill_at=20),
    "slow with a queue": Scenario(
        20, threads=8, queues=20, mean_ms=(250, 1000), retries=1, balancer="roundrobin"
    ),
}


async def one(name: str, port: int, _seed: int) -> Figures:
    scenario = SCENARIOS[name]
    first, second = (
        Server(at, *JAVA, "provider", at, scenario.threads, scenario.queues, mean_ms)
        for at, mean_ms in enumerate(scenario.mean_ms, port)
    )
    load = [port, port + 1, scenario.rate, DURATION, scenario.retries, scenario.balancer]
    async with first, second:
        consumer = await asyncio.create_subprocess_exec(
            *JAVA, "consumer", *map(str, load), stdout=PIPE, stderr=DEVNULL
        )
        assert consumer.stdout is not None
        await consumer.stdout.readuntil(b"start\n")
        output = asyncio.ensure_future(consumer.communicate())
        if scenario.kill_at is not None:
            await asyncio.sleep(scenario.kill_at)
            await second.stop(signal.SIGKILL)
        lines = (line.split() for line in (await output)[0].decode().splitlines())
    requests = [Request(float(start), float(latency), end) for start, latency, end in lines]
    return latencies(name, requests, 0, DURATION)


async def measure(number: int) -> Figures:
    return await side_by_side(one, SCENARIOS, 21000, number)


if __name__ == "__main__":
    copy = ["mvn", "-q", "-B", "dependency:copy-dependencies", f"-DoutputDirectory={JARS}"]
    subprocess.run(copy, cwd=SOURCES, check=True)
    subprocess.run(["javac", "-cp", f"{JARS}/*", "-d", JARS, SOURCES / "Rig.java"], check=True)
    repeat(__file__, "Dubbo 3.3.6", measure)
