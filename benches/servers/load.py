"""Open-loop load: requests start at random (Poisson) times, whether or not earlier ones have ended."""

import asyncio
import random
import re
import statistics
import time
from collections.abc import Awaitable, Callable
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Request:
    start: float
    """Seconds since the load began."""
    latency: float
    """Seconds."""
    outcome: str
    """`ok`, or the kind of failure."""


async def poisson(
    send: Callable[[], Awaitable[str]], rate: float, duration: float, seed: int, start: float = 0
) -> list[Request]:
    """Calls `send` at `rate` per second and returns all requests once the last one has ended.

    It begins after `start` seconds. Latencies are exact; the time to open a connection is included.

    `send` returns the outcome. An `OSError`, which includes refused connections and timeouts,
    counts as an outcome of that name.
    """
    random_times = random.Random(seed)
    requests = []
    begin = time.perf_counter()

    async def measure() -> None:
        start = time.perf_counter()
        try:
            outcome = await send()
        except OSError as error:
            outcome = type(error).__name__
        requests.append(Request(start - begin, time.perf_counter() - start, outcome))

    async with asyncio.TaskGroup() as group:
        at = start + random_times.expovariate(rate)
        while at < start + duration:
            await asyncio.sleep(begin + at - time.perf_counter())
            group.create_task(measure())
            at += random_times.expovariate(rate)
    return requests


async def http_get(port: int, path: str = "/", timeout: float = 30) -> str:
    """Sends a request over a connection of its own. The outcome is `ok` or the HTTP status."""
    async with asyncio.timeout(timeout):
        reader, writer = await asyncio.open_connection("127.0.0.1", port)
        try:
            writer.write(f"GET {path} HTTP/1.1\r\nHost: test\r\nConnection: close\r\n\r\n".encode())
            status_line = await reader.readline()
            await reader.read()
        finally:
            writer.close()
    if not status_line:
        raise ConnectionResetError
    status = status_line.split()[1].decode()
    return "ok" if status == "200" else status


class KeepAlive:
    """Sends requests over as many lasting connections as it needs, which saves both sides CPU time."""

    def __init__(self, port: int, timeout: float) -> None:
        self.port, self.timeout = port, timeout
        self.idle: list[tuple[asyncio.StreamReader, asyncio.StreamWriter]] = []

    async def get(self) -> str:
        """The outcome is `ok` or the HTTP status. Responses must state their length."""
        if not self.idle:
            self.idle.append(await asyncio.open_connection("127.0.0.1", self.port))
        reader, writer = self.idle.pop()
        writer.write(b"GET / HTTP/1.1\r\nHost: api\r\n\r\n")
        try:
            async with asyncio.timeout(self.timeout):
                head = (await reader.readuntil(b"\r\n\r\n")).decode().lower()
                if length := re.search(r"content-length: (\d+)", head):
                    await reader.readexactly(int(length[1]))
        except asyncio.IncompleteReadError as error:
            raise ConnectionResetError from error
        if "connection: close" in head:
            writer.close()
        else:
            self.idle.append((reader, writer))
        status = head.split()[1]
        return "ok" if status == "200" else status


async def idle_round_trip(port: int) -> float:
    """Median time in ms of 100 requests to `/health`, one after another: what the way itself takes."""
    times = []
    for _ in range(100):
        start = time.perf_counter()
        await http_get(port, "/health")
        times.append(time.perf_counter() - start)
    return statistics.median(times) * 1000
