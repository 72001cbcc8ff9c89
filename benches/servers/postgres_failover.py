"""PostgreSQL with a standby: the primary is killed, and comes back read-only before its name has moved.

Each pod has a SQLAlchemy pool of its own, which uses its connections in turn. A port stands for an
address: a pod looks it up once per TTL, and opens new connections to the port that it got.
Needs Debian's package postgresql, and asyncpg 0.32 and sqlalchemy[asyncio] 2.1 from PyPI.
"""

import asyncio
import os
import random
import signal
import tempfile
import time
from contextlib import AsyncExitStack
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import asyncpg  # type: ignore[import-untyped]
from sqlalchemy import event
from sqlalchemy.engine import ExceptionContext
from sqlalchemy.exc import DBAPIError
from sqlalchemy.ext.asyncio import create_async_engine

from . import summary
from .load import poisson
from .postgres_locks import AS_POSTGRES, BIN, execute
from .process import Server

PODS, CONNECTIONS, RATE = 12, 10, 0.5
"""The rate is that of one pod."""
KILL_AT, DOWN_FOR, PROMOTION, DURATION = 5.0, 4.0, 10.0, 105.0
READ_ONLY = "25006"
"""The SQLSTATE of a write at a standby."""
PREFIX = AS_POSTGRES if os.geteuid() == 0 else []


@dataclass(frozen=True)
class Variant:
    ttl: float
    lifetime: int
    closes_on_read_only: bool = False


VARIANTS = {
    "TTL 20 s, lifetime 60 s": Variant(20, 60),
    "TTL 5 s, lifetime 30 s": Variant(5, 30),
    "TTL 20 s, closed on the error": Variant(20, 60, closes_on_read_only=True),
}


@dataclass
class Name:
    port: int


def is_read_only(error: BaseException | None) -> bool:
    return getattr(error, "sqlstate", None) == READ_ONLY


class Pod:
    def __init__(self, variant: Variant, name: Name) -> None:
        self.variant, self.name, self.port = variant, name, name.port
        self.engine = create_async_engine(
            "postgresql+asyncpg://test@127.0.0.1/postgres",
            pool_size=CONNECTIONS,
            max_overflow=0,
            pool_recycle=variant.lifetime,
            isolation_level="AUTOCOMMIT",
        )
        event.listen(self.engine.sync_engine, "do_connect", self.set_address)
        event.listen(self.engine.sync_engine, "handle_error", self.classify)

    def set_address(self, _dialect: Any, _record: Any, _args: Any, options: dict[str, Any]) -> None:
        options.update(port=self.port, ssl=False)

    def classify(self, context: ExceptionContext) -> None:
        if self.variant.closes_on_read_only and is_read_only(context.original_exception):
            context.is_disconnect = True

    async def fill(self) -> None:
        async with AsyncExitStack() as stack:
            for _ in range(CONNECTIONS):
                await stack.enter_async_context(self.engine.connect())

    async def look_up(self, phase: float) -> None:
        await asyncio.sleep(phase * self.variant.ttl)
        while True:
            self.port = self.name.port
            await asyncio.sleep(self.variant.ttl)

    async def write(self) -> str:
        try:
            async with self.engine.connect() as connection:
                await connection.exec_driver_sql("INSERT INTO notes VALUES (1)")
        except DBAPIError as error:
            return "read-only" if is_read_only(error.orig) else "broken"
        except asyncpg.PostgresError, asyncpg.InterfaceError:
            return "not ready"
        return "ok"


def postgres(data: Path, port: int) -> Server:
    settings = {
        "port": port,
        "listen_addresses": "127.0.0.1",
        "unix_socket_directories": "",
        "max_connections": len(VARIANTS) * PODS * CONNECTIONS + 20,
        "fsync": "off",
        "log_min_messages": "panic",
    }
    options = [f"--{name}={value}" for name, value in settings.items()]
    return Server(port, *PREFIX, f"{BIN}/postgres", "-D", data, *options)


async def query(port: int, statement: str) -> None:
    """Runs a statement as soon as the server accepts it."""
    while True:
        try:
            connection = await asyncpg.connect(f"postgres://test@127.0.0.1:{port}/postgres")
        except asyncpg.CannotConnectNowError:
            await asyncio.sleep(0.05)
        else:
            await connection.execute(statement)
            return await connection.close()


async def measure(repeat: int) -> summary.Figures:
    first_port, second_port = 27400 + 2 * repeat, 27401 + 2 * repeat
    name = Name(first_port)
    figures: summary.Figures = {}

    async with AsyncExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        folder.chmod(0o777)
        first, second = folder / "first", folder / "second"
        await execute(*PREFIX, f"{BIN}/initdb", "-N", "-A", "trust", "-U", "test", str(first))
        primary = await stack.enter_async_context(postgres(first, first_port))
        await query(first_port, "CREATE TABLE notes (n int)")
        source = f"postgres://test@127.0.0.1:{first_port}"
        copy = [f"{BIN}/pg_basebackup", "-NR", "-c", "fast", "-d", source, "-D", str(second)]
        await execute(*PREFIX, *copy)
        await stack.enter_async_context(postgres(second, second_port))
        await query(second_port, "SELECT 1")

        pods = {key: [Pod(it, name) for _ in range(PODS)] for key, it in VARIANTS.items()}
        phases = random.Random(repeat)
        for own in pods.values():
            for pod in own:
                stack.push_async_callback(pod.engine.dispose)
                await pod.fill()
        for own in pods.values():
            for number, pod in enumerate(own):
                # Spread evenly, so that few pods give the mean of many.
                lookups = asyncio.create_task(pod.look_up((number + phases.random()) / PODS))
                stack.callback(lookups.cancel)
        killed = time.perf_counter() + KILL_AT

        async def kill_and_return() -> None:
            await asyncio.sleep(KILL_AT)
            await primary.stop(signal.SIGQUIT)
            (first / "standby.signal").touch(0o666)
            (first / "standby.signal").chmod(0o666)
            await asyncio.sleep(killed + DOWN_FOR - time.perf_counter())
            await primary.start()
            await query(first_port, "SELECT 1")
            figures["seconds until the old primary is back"] = time.perf_counter() - killed

        async def promote() -> None:
            await asyncio.sleep(KILL_AT + PROMOTION)
            await query(second_port, "SELECT pg_promote()")
            name.port = second_port
            figures["seconds until the name has moved"] = time.perf_counter() - killed

        async def load(key: str) -> None:
            seeds = (phases.getrandbits(32) for _ in range(PODS))
            loads = map(
                lambda pod, seed: poisson(pod.write, RATE, DURATION, seed),
                pods[key],
                seeds,
                strict=False,
            )
            writes = [write for own in await asyncio.gather(*loads) for write in own]
            failed = [write.start for write in writes if write.outcome != "ok"]
            after_kill = sum(write.start >= KILL_AT for write in writes)
            figures[f"{key}: share of failed writes"] = len(failed) / after_kill
            figures[f"{key}: seconds until the last failed write"] = max(failed) - KILL_AT

        await asyncio.gather(kill_and_return(), promote(), *map(load, VARIANTS))
    return figures


if __name__ == "__main__":
    summary.repeat(__file__, "PostgreSQL 15.18, SQLAlchemy 2.1.10", measure)
