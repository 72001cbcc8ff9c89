"""The PostgreSQL servers of a shop, for orders that span several of them."""

import asyncio
import functools
import math
import os
import random
import signal
import subprocess
import tempfile
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import asyncpg  # type: ignore[import-untyped]

from .postgres_locks import AS_POSTGRES, BIN, execute
from .process import Server

PREFIX = AS_POSTGRES if os.geteuid() == 0 else []
SCHEMA = """
CREATE TABLE entries (id int PRIMARY KEY, orders int);
INSERT INTO entries SELECT id, 0 FROM generate_series(0, 9999) id;
ANALYZE entries;
CREATE FUNCTION work(seconds float, declined bool) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_sleep(seconds);
    IF declined THEN RAISE check_violation; END IF;
END $$;
"""


def work_time(numbers: random.Random, mean: float) -> float:
    """Lognormal, with a coefficient of variation of 0.4."""
    variance = math.log(1 + 0.4**2)
    return mean * numbers.lognormvariate(-variance / 2, math.sqrt(variance))


def update(row: int, seconds: float, change: int = 1, declined: bool = False) -> str:
    """One statement that locks a row, sleeps, and then fails if it is declined."""
    return (
        f"UPDATE entries SET orders = orders + {change} WHERE id = {row} "
        f"RETURNING work({seconds}, {declined})"
    )


class Postgres(Server):
    @property
    def address(self) -> str:
        return f"test@127.0.0.1:{self.port}/postgres?sslmode=disable"

    async def run(self, statements: str) -> None:
        """Runs one transaction on a connection of its own."""
        connection = await asyncpg.connect(f"postgres://{self.address}")
        try:
            await connection.execute(statements)
        finally:
            await connection.close()

    async def start(self) -> None:
        await super().start()
        while True:
            try:
                return await self.run("SELECT 1")
            except asyncpg.CannotConnectNowError:
                await asyncio.sleep(0.05)

    async def stop(self, with_signal: signal.Signals = signal.SIGINT) -> None:
        """`SIGINT` is a fast shutdown: it rolls back transactions and closes connections."""
        await super().stop(with_signal)

    async def outage(self, after: float, seconds: float) -> float:
        """Stops the server for a while, and returns the seconds until it answered again."""
        await asyncio.sleep(after)
        stopped = time.perf_counter()
        await asyncio.gather(self.stop(), asyncio.sleep(seconds))
        await self.start()
        return time.perf_counter() - stopped


@functools.cache
def template() -> tempfile.TemporaryDirectory[str]:
    """Holds a data directory to copy, since `initdb` would take the CPU from running repeats."""
    directory = tempfile.TemporaryDirectory()
    os.chmod(directory.name, 0o777)
    initdb = [*PREFIX, f"{BIN}/initdb", "--no-sync", "-A", "trust", "-U", "test", "data"]
    subprocess.run(initdb, cwd=directory.name, stdout=subprocess.DEVNULL, check=True)
    return directory


@asynccontextmanager
async def server(port: int, **settings: object) -> AsyncIterator[Postgres]:
    """A server of its own with `SCHEMA`. It never waits for the disk, which all servers share."""
    settings |= {
        "port": port,
        "listen_addresses": "127.0.0.1",
        "unix_socket_directories": "",
        "shared_buffers": "16MB",
        "fsync": "off",
        "autovacuum": "off",
        "log_min_messages": "panic",
    }
    options = [f"--{name}={value}" for name, value in settings.items()]
    with tempfile.TemporaryDirectory() as directory:
        os.chmod(directory, 0o777)
        data = f"{directory}/data"
        await execute("cp", "-a", f"{template().name}/data", data)
        async with Postgres(port, *PREFIX, f"{BIN}/postgres", "-D", data, *options) as postgres:
            await postgres.run(SCHEMA)
            yield postgres
