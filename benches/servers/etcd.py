"""etcd with three members and its defaults. The leader is killed every 8 s, and back after 3 s.

Needs: Debian's package etcd-server
"""

import asyncio
import base64
import json
import random
import signal
import statistics
import subprocess
import tempfile
import time
from contextlib import AsyncExitStack
from pathlib import Path
from typing import Any

from .load import poisson
from .process import Server
from .summary import Figures, latencies, repeat

KILLS = 15


async def post(port: int, path: str, request: dict[str, str]) -> dict[str, Any]:
    """Calls the JSON gateway of a member."""
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    try:
        body = json.dumps(request)
        writer.write(f"POST {path} HTTP/1.0\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
        head, _, answer = (await reader.read()).partition(b"\r\n\r\n")
    finally:
        writer.close()
    if not head:
        raise ConnectionResetError
    if b" 200 " not in head.splitlines()[0]:
        raise ConnectionError(answer.decode())
    return dict(json.loads(answer))


async def leader(ports: list[int]) -> int:
    """The port of the leader, once all these members agree on it."""
    while True:
        try:
            states = [await post(port, "/v3/maintenance/status", {}) for port in ports]
        except OSError:
            states = []
        leaders = {state.get("leader", "0") for state in states}
        for port, state in zip(ports, states, strict=False):
            if leaders == {state["header"]["member_id"]}:
                return port
        await asyncio.sleep(0.02)


async def kills(members: dict[int, Server]) -> list[float]:
    """Kills the leader again and again, and returns the times in ms until there is another."""
    times = []
    for _ in range(KILLS):
        killed = await leader(list(members))
        await asyncio.sleep(random.random())
        start = time.perf_counter()
        await members[killed].stop(signal.SIGKILL)
        await leader([port for port in members if port != killed])
        times.append((time.perf_counter() - start) * 1000)
        await asyncio.sleep(max(0, 3 - times[-1] / 1000))
        await members[killed].start()
        await asyncio.sleep(4.5)
    return times


async def measure(number: int) -> Figures:
    ports = [22000 + 10 * number + index for index in range(3)]
    peers = [f"http://127.0.0.1:{port + 5}" for port in ports]
    cluster = ",".join(f"{port}={peer}" for port, peer in zip(ports, peers, strict=True))

    async def put() -> str:
        """Asks the members in random order until one does not refuse."""
        async with asyncio.timeout(10):
            for port in random.sample(ports, 3):
                key = base64.b64encode(b"%d" % random.randrange(1000)).decode()
                try:
                    await post(port, "/v3/kv/put", {"key": key, "value": key})
                except ConnectionRefusedError, ConnectionResetError:
                    continue
                return "ok"
        return "unavailable"

    async with AsyncExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        members = {}
        for port, peer in zip(ports, peers, strict=True):
            url = f"http://127.0.0.1:{port}"
            options = [
                "--name",
                port,
                "--data-dir",
                folder / str(port),
                "--logger",
                "zap",
                "--log-outputs",
                "/dev/null",
            ]
            clients = ["--listen-client-urls", url, "--advertise-client-urls", url]
            others = ["--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer]
            command = ["etcd", *options, *clients, *others, "--initial-cluster", cluster]
            members[port] = Server(port, *command)
        await asyncio.gather(*(stack.enter_async_context(member) for member in members.values()))
        await leader(ports)
        load = asyncio.create_task(poisson(put, rate=10, duration=8 * KILLS, seed=number))
        times = await kills(members)
        requests = await load
    return {"time without a leader": statistics.fmean(times)} | latencies(
        "puts", requests, 2, 8 * KILLS
    )


if __name__ == "__main__":
    version = subprocess.run(["etcd", "--version"], capture_output=True, text=True, check=True)
    repeat(__file__, version.stdout.splitlines()[0].replace("Version: ", ""), measure)
