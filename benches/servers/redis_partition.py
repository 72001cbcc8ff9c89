"""Redis with one replica and three Sentinels, of which the primary's host is cut off for 30 s.

The primary and the writer `near` run on host a, the replica and the writer `far` on host b. A
writer asks a Sentinel for the primary whenever it connects, and sends each write once.
Needs Debian's packages redis-server and redis-sentinel, and what `hosts.py` needs.
"""

import asyncio
import random
import tempfile
import time
from contextlib import AsyncExitStack, closing, suppress
from dataclasses import dataclass, field
from pathlib import Path

from . import summary
from .hosts import three_hosts
from .load import poisson
from .process import Server

CUT_AT, CUT_FOR, DURATION, RATE = 5.0, 30.0, 60.0, 20.0
REDIS_PORT, SENTINEL_PORTS = 6379, range(26379, 26382)
SENTINEL = """port {port}
protected-mode no
dir {directory}
sentinel monitor main {primary} {redis_port} 2
sentinel down-after-milliseconds main 5000
sentinel failover-timeout main 60000
"""

Address = tuple[str, int]


@dataclass(frozen=True)
class Variant:
    sentinels: str
    """The host of each."""
    cut_from: str
    keeps_connection: bool


VARIANTS = {
    "zone": Variant("abc", "bc", keeps_connection=False),
    "zone, open connection": Variant("abc", "bc", keeps_connection=True),
    "only from the Sentinels, open connections": Variant("ccc", "c", keeps_connection=True),
}


@dataclass
class Connection:
    address: Address
    reader: asyncio.StreamReader
    writer: asyncio.StreamWriter

    async def send(self, *words: object) -> list[str]:
        self.writer.write((" ".join(map(str, words)) + "\r\n").encode())
        return await self.reply()

    async def reply(self) -> list[str]:
        line = (await self.reader.readline()).decode().strip()
        match line[:1], line[1:]:
            case "" | "-", error:
                raise ConnectionError(error)
            case "*", size:
                return [word for _ in range(int(size)) for word in await self.reply()]
            case "$", size:
                return [(await self.reader.readexactly(int(size) + 2)).decode().strip()]
            case _, word:
                return [word]

    def close(self) -> None:
        self.writer.close()


async def connect(address: Address) -> Connection:
    return Connection(address, *await asyncio.open_connection(*address))


async def command(address: Address, *words: object) -> list[str]:
    with closing(await connect(address)) as connection:
        return await connection.send(*words)


@dataclass
class Writer:
    sentinel: Address
    keeps_connection: bool
    idle: list[Connection] = field(default_factory=list)
    acknowledged: list[tuple[float, str, str]] = field(default_factory=list)
    """When, by which host, and the key."""

    async def write(self) -> str:
        key = f"{id(self)}-{time.perf_counter_ns()}"
        async with asyncio.timeout(1), AsyncExitStack() as stack:
            connection = await self.connection()
            stack.callback(connection.close)
            await connection.send("SET", key, "x")
            self.acknowledged.append((time.perf_counter(), connection.address[0], key))
            if self.keeps_connection:
                stack.pop_all()
                self.idle.append(connection)
        return "ok"

    async def connection(self) -> Connection:
        while self.idle:
            if not (connection := self.idle.pop()).reader.at_eof():
                return connection
            connection.close()
        host, port = await command(self.sentinel, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "main")
        return await connect((host, int(port)))


async def settled(sentinels: list[Address]) -> None:
    """Waits until each Sentinel knows the replica and the two others."""
    for sentinel in sentinels:
        while "slaves=1,sentinels=3" not in (await command(sentinel, "INFO", "sentinel"))[0]:
            await asyncio.sleep(0.2)


async def one(name: str, variant: Variant, seed: int) -> summary.Figures:
    async with AsyncExitStack() as stack:
        directory = stack.enter_context(tempfile.TemporaryDirectory())
        network = await stack.enter_async_context(three_hosts())
        a, b = network.hosts["a"], network.hosts["b"]
        redis = ["redis-server", "--protected-mode", "no", "--dir", directory, "--save", ""]
        await stack.enter_async_context(a.running(Server(REDIS_PORT, *redis, "--dbfilename", "a")))
        replica = Server(REDIS_PORT, *redis, "--replicaof", a.address, REDIS_PORT)
        await stack.enter_async_context(b.running(replica))
        sentinels = []
        for place, port in zip(variant.sentinels, SENTINEL_PORTS, strict=True):
            host, file = network.hosts[place], Path(directory, f"{port}.conf")
            values = {"directory": directory, "primary": a.address, "redis_port": REDIS_PORT}
            file.write_text(SENTINEL.format(port=port, **values))
            await stack.enter_async_context(host.running(Server(port, "redis-sentinel", file)))
            sentinels.append((host.address, port))
        await b.run(settled(sentinels))
        # Sentinels ask for roles every 10 s; a partition may begin at any time in between.
        await asyncio.sleep(random.Random(seed).uniform(1, 11))

        # Where the Sentinels have a host of their own, both writers run on b, which reaches all.
        near_host = a if "a" in variant.sentinels else b
        near = Writer(sentinels[0], variant.keeps_connection)
        far = Writer(sentinels[1], variant.keeps_connection)
        loads = asyncio.gather(
            near_host.run(poisson(near.write, RATE, DURATION, 2 * seed)),
            b.run(poisson(far.write, RATE, DURATION, 2 * seed + 1)),
        )

        async def promotion() -> float:
            while True:
                # The promotion closes all connections.
                with suppress(ConnectionError):
                    if (await command((b.address, REDIS_PORT), "ROLE"))[0] == "master":
                        return time.perf_counter()
                await asyncio.sleep(0.1)

        await asyncio.sleep(CUT_AT)
        promoted = asyncio.create_task(b.run(promotion()))
        async with network.cut("a", variant.cut_from):
            await asyncio.sleep(CUT_FOR)
        _, far_requests = await loads
        # After a split vote, Sentinels wait for two minutes.
        if promoted.cancel():
            return {f"{name}: failovers": 0}
        kept = set(await b.run(command((b.address, REDIS_PORT), "KEYS", "*")))

    writes = near.acknowledged + far.acknowledged
    split = [at for at, host, _ in writes if host == a.address and at > promoted.result()]
    availability = f"{name}: far: availability"
    return {
        f"{name}: failovers": 1,
        f"{name}: lost writes": sum(key not in kept for _, _, key in writes),
        f"{name}: seconds with two primaries": max(split, default=0) - min(split, default=0),
        availability: summary.latencies(f"{name}: far", far_requests, CUT_AT, DURATION)[
            availability
        ],
    }


async def measure(repeat: int) -> summary.Figures:
    variants = enumerate(VARIANTS.items(), len(VARIANTS) * repeat)
    runs = await asyncio.gather(*(one(name, variant, seed) for seed, (name, variant) in variants))
    return {name: value for figures in runs for name, value in figures.items()}


if __name__ == "__main__":
    summary.repeat(__file__, "Redis 7.0.15", measure)
