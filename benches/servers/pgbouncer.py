"""PgBouncer with 8 connections to PostgreSQL. For 20 s, queries take 2.5 times as long.

Needs: Debian's packages pgbouncer and postgresql, and asyncpg 0.32 from PyPI
"""

import math
import os
import random
import subprocess
import tempfile
import time
from contextlib import AsyncExitStack
from pathlib import Path

import asyncpg

from .load import poisson
from .postgres_locks import AS_POSTGRES, database
from .process import Server, configure
from .summary import Figures, latencies, repeat

VARIANCE = math.log(1 + 0.7**2)


async def measure(number: int) -> Figures:
    port = 22400 + 10 * number
    times = random.Random(number)
    free: list[asyncpg.Connection] = []

    async def connect() -> asyncpg.Connection:
        url = f"postgres://test@127.0.0.1:{port}/test"
        return await asyncpg.connect(url, statement_cache_size=0, ssl=False)

    async def send() -> str:
        connection = free.pop() if free else await connect()
        seconds = 0.2 * times.lognormvariate(-VARIANCE / 2, math.sqrt(VARIANCE))
        begins = "extract(epoch FROM clock_timestamp())"
        factor = f"CASE WHEN {begins} BETWEEN {slow} AND {slow + 20} THEN 2.5 ELSE 1 END"
        try:
            await connection.execute(f"SELECT pg_sleep({seconds} * {factor})")
        except asyncpg.PostgresError, asyncpg.InterfaceError:
            connection.terminate()
            return "query_wait_timeout"
        free.append(connection)
        return "ok"

    async with AsyncExitStack() as stack:
        await stack.enter_async_context(database(port + 1))
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        folder.chmod(0o755)
        template = Path(__file__).with_suffix(".ini")
        config = configure(template, folder, LISTEN=port, DATABASE=port + 1)
        prefix = AS_POSTGRES if os.geteuid() == 0 else []
        await stack.enter_async_context(Server(port, *prefix, "pgbouncer", "-q", config))
        free += [await connect() for _ in range(100)]
        slow = time.time() + 40
        requests = await poisson(send, rate=26, duration=75, seed=number)
    return (
        latencies("before", requests, 5, 40)
        | latencies("while queries are slow", requests, 40, 60)
        | latencies("10 s after", requests, 60, 70)
    )


if __name__ == "__main__":
    version = subprocess.run(["pgbouncer", "-V"], capture_output=True, text=True, check=True)
    repeat(__file__, version.stdout.splitlines()[0], measure)
