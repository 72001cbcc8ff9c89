"""Patroni with its default timeouts, of which the primary's host is cut off for good.

The primary runs on host a, and the standby on host b. On each, a writer tries ten times a second to
insert a row into the server beside it, as a client would that always knows the primary of its side.
Needs Debian's packages postgresql and etcd-server, patroni[etcd3] 4.1, psycopg2-binary and asyncpg
0.32 from PyPI, and what `hosts.py` needs. Patroni runs with this Python as the user postgres, who
must be able to read it.
"""

import asyncio
import json
import random
import sys
import tempfile
import time
from contextlib import AsyncExitStack
from pathlib import Path

import asyncpg  # type: ignore[import-untyped]

from . import summary
from .hosts import Host, three_hosts
from .postgres_locks import AS_POSTGRES, BIN
from .process import Server

CUT_AT, DURATION, INTERVAL = 5.0, 55.0, 0.1
MAX_STARTUP = 180
SETTINGS = {"ttl": 30, "loop_wait": 10, "retry_timeout": 10}
ETCD_PORT, PEER_PORT, API_PORT = 2379, 2380, 8008
DATABASE = "postgres://postgres@127.0.0.1/postgres?sslmode=disable"
FAILURES = (OSError, asyncpg.PostgresError, asyncpg.InterfaceError, asyncpg.InternalClientError)
VARIANTS = {"zone": ("abc", "bc"), "only from etcd": ("c", "c")}
"""The hosts with a member of etcd, and those from which host a is cut off."""


def etcd(host: Host, members: list[Host], folder: Path) -> Server:
    peers = {member.address: f"http://{member.address}:{PEER_PORT}" for member in members}
    options = {
        "name": host.address,
        "data-dir": folder / f"etcd-{host.address}",
        "listen-client-urls": f"http://0.0.0.0:{ETCD_PORT}",
        "advertise-client-urls": f"http://{host.address}:{ETCD_PORT}",
        "listen-peer-urls": peers[host.address],
        "initial-advertise-peer-urls": peers[host.address],
        "initial-cluster": ",".join(f"{name}={url}" for name, url in peers.items()),
        "logger": "zap",
        "log-outputs": folder / f"etcd-{host.address}.log",
    }
    return Server(ETCD_PORT, "etcd", *(f"--{name}={value}" for name, value in options.items()))


def patroni(host: Host, members: list[Host], folder: Path) -> Server:
    own = folder / host.address
    own.mkdir()
    own.chmod(0o777)
    configuration = {
        "scope": "main",
        "name": host.address,
        "log": {"dir": str(own)},
        "restapi": {
            "listen": f"0.0.0.0:{API_PORT}",
            "connect_address": f"{host.address}:{API_PORT}",
        },
        "etcd3": {"hosts": [f"{member.address}:{ETCD_PORT}" for member in members]},
        "bootstrap": {"dcs": SETTINGS, "initdb": ["no-sync"]},
        "watchdog": {"mode": "off"},
        "postgresql": {
            "listen": "0.0.0.0:5432",
            "connect_address": f"{host.address}:5432",
            "bin_dir": str(BIN),
            "data_dir": str(own / "data"),
            "pgpass": str(own / "pgpass"),
            "authentication": {
                "superuser": {"username": "postgres"},
                "replication": {"username": "copy"},
            },
            "pg_hba": ["host all all all trust", "host replication all all trust"],
            "basebackup": ["no-sync", {"checkpoint": "fast"}],
            "parameters": {
                "unix_socket_directories": "",
                "fsync": "off",
                "log_min_messages": "panic",
            },
        },
    }
    file = own / "patroni.yaml"
    file.write_text(json.dumps(configuration))
    return Server(API_PORT, *AS_POSTGRES, sys.executable, "-m", "patroni", file)


async def query(statement: str) -> list[asyncpg.Record]:
    """Runs a statement as soon as the server accepts it."""
    deadline = time.monotonic() + MAX_STARTUP
    while time.monotonic() < deadline:
        try:
            connection = await asyncpg.connect(DATABASE)
            try:
                return list(await connection.fetch(statement))
            finally:
                await connection.close()
        except FAILURES:
            await asyncio.sleep(0.5)
    raise RuntimeError(f"PostgreSQL has not accepted `{statement}` within {MAX_STARTUP} s")


async def write(begin: float) -> list[float]:
    """Returns the seconds since `begin` at which rows were acknowledged; a row has its time."""
    acknowledged, connection = [], None
    for tick in range(round(DURATION / INTERVAL)):
        await asyncio.sleep(begin + (tick + 0.5) * INTERVAL - time.perf_counter())
        try:
            if connection is None or connection.is_closed():
                connection = await asyncpg.connect(DATABASE, timeout=1)
            at = time.perf_counter() - begin
            await connection.execute("INSERT INTO notes VALUES ($1)", at)
            acknowledged.append(at)
        except asyncpg.ReadOnlySQLTransactionError:
            continue
        except FAILURES:
            if connection:
                connection.terminate()
    if connection:
        connection.terminate()
    return acknowledged


async def one(name: str, seed: int) -> summary.Figures:
    places, cut_from = VARIANTS[name]
    async with AsyncExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        folder.chmod(0o755)
        network = await stack.enter_async_context(three_hosts())
        a, b = network.hosts["a"], network.hosts["b"]
        members = [network.hosts[place] for place in places]
        for host in members:
            await stack.enter_async_context(host.running(etcd(host, members, folder)))
        await stack.enter_async_context(a.running(patroni(a, members, folder)))
        await a.run(query("CREATE TABLE notes (at float8)"))
        await stack.enter_async_context(b.running(patroni(b, members, folder)))
        await b.run(query("SELECT * FROM notes"))
        # The agents settle in one loop, and the partition begins at any time in the next.
        await asyncio.sleep(SETTINGS["loop_wait"] * (1 + random.Random(seed).random()))

        begin = time.perf_counter()
        writers = asyncio.gather(a.run(write(begin)), b.run(write(begin)))
        await asyncio.sleep(CUT_AT)
        async with network.cut("a", cut_from):
            cut = time.perf_counter() - begin
            old, new = await writers
            kept = {row["at"] for row in await b.run(query("SELECT * FROM notes"))}

    if not new:
        return {f"{name}: failovers": 0}
    figures = {
        "failovers": 1,
        "seconds until the old primary stops": old[-1] - cut,
        "seconds until the new one takes writes": new[0] - cut,
        "seconds without a primary": max(0, new[0] - old[-1]),
        "seconds with two primaries": max(0, old[-1] - new[0]),
        "lost writes": len(set(old) - kept),
    }
    if "b" in cut_from:
        figures["far: availability"] = (DURATION - new[0]) / (DURATION - cut)
    return {f"{name}: {figure}": value for figure, value in figures.items()}


async def measure(repeat: int) -> summary.Figures:
    variants = enumerate(VARIANTS, len(VARIANTS) * repeat)
    runs = await asyncio.gather(*(one(name, seed) for seed, name in variants))
    return {name: value for figures in runs for name, value in figures.items()}


if __name__ == "__main__":
    summary.repeat(__file__, "Patroni 4.1.6, etcd 3.4.23, PostgreSQL 15.18", measure)
