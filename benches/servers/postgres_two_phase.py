"""PostgreSQL: two-phase commit over three servers, while a migration locks the last one's table.

An order updates an item's stock, a merchant's balance and the ledger in turn. Items and merchants
are few, and some payments are declined. Orders that wait for the ledger keep their other locks
until `statement_timeout` ends them. Run it with `--repeats 16 --together 8`.
Needs Debian's package postgresql, and SQLAlchemy 2.1, psycopg2 2.9 and asyncpg 0.32 from PyPI.
"""

import asyncio
import random
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import AsyncExitStack

from sqlalchemy import Engine, create_engine, text
from sqlalchemy.exc import DBAPIError
from sqlalchemy.orm import Session

from . import shop, summary
from .load import poisson

PARTICIPANTS = {
    # Rows, mean seconds of work, and the share that is declined.
    "stock": (8, 0.2, 0.0),
    "payment": (5, 0.35, 0.12),
    "ledger": (10_000, 0.25, 0.0),
}
RATE, WARMUP, DURATION = 2.5, 10.0, 170.0
LOCKED_AT, LOCKED_FOR = 80.0, 20.0
THREADS = 50
FAILURES = {"23514": "declined", "57014": "timeout"}
"""By SQLSTATE. Any other error ends the measurement."""


def transact(engines: dict[str, Engine], statements: dict[str, str]) -> str:
    with Session(twophase=True) as session:
        for name, statement in statements.items():
            try:
                session.execute(text(statement), bind_arguments={"bind": engines[name]})
            except DBAPIError as error:
                failure = FAILURES.get(getattr(error.orig, "pgcode", ""))
                if failure is None:
                    raise
                session.rollback()
                return f"{name}: {failure}"
        session.commit()
    return "ok"


async def migrate(server: shop.Postgres) -> float:
    """Locks the table, and returns the seconds from asking for the lock to releasing it."""
    await asyncio.sleep(LOCKED_AT)
    asked = time.perf_counter()
    await server.run(f"LOCK TABLE entries; SELECT pg_sleep_until(now() + '{LOCKED_FOR} s')")
    return time.perf_counter() - asked


async def measure(repeat: int) -> summary.Figures:
    numbers = random.Random(f"work {repeat}")
    servers: dict[str, shop.Postgres] = {}
    engines: dict[str, Engine] = {}

    async def order() -> str:
        statements = {
            name: shop.update(
                numbers.randrange(rows),
                shop.work_time(numbers, mean),
                declined=numbers.random() < declined,
            )
            for name, (rows, mean, declined) in PARTICIPANTS.items()
        }
        return await asyncio.wrap_future(threads.submit(transact, engines, statements))

    async with AsyncExitStack() as stack:
        for port, name in enumerate(PARTICIPANTS, 30400 + 3 * repeat):
            servers[name] = await stack.enter_async_context(
                shop.server(port, max_prepared_transactions=THREADS)
            )
            engines[name] = create_engine(
                f"postgresql+psycopg2://{servers[name].address}",
                pool_size=THREADS,
                connect_args={"options": "-c statement_timeout=2500"},
            )
            stack.callback(engines[name].dispose)
        threads = stack.enter_context(ThreadPoolExecutor(THREADS))
        orders, locked_for = await asyncio.gather(
            poisson(order, RATE, DURATION, seed=repeat), migrate(servers["ledger"])
        )
    figures = summary.latencies("orders", orders, WARMUP, DURATION)
    del figures["orders: mean"], figures["orders: p99"]
    aborted = [o.latency * 1000 for o in orders if o.outcome != "ok"]
    figures["aborted orders: mean"] = statistics.fmean(aborted)
    for name in PARTICIPANTS:
        figures[f"{name}: timeouts"] = sum(o.outcome == f"{name}: timeout" for o in orders)
    return figures | {"fault: seconds without the ledger": locked_for}


if __name__ == "__main__":
    summary.repeat(__file__, "PostgreSQL 15.18, SQLAlchemy 2.1.10", measure)
