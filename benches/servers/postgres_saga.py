"""PostgreSQL: orders as sagas over three servers, two of which are stopped for a while.

An order reserves stock, pays and books a shipment, each in a local transaction. If a step fails,
the completed ones are compensated in reverse order. Run it with `--repeats 16 --together 8`.
Needs Debian's package postgresql, and asyncpg 0.32 and tenacity 9.2 from PyPI.
"""

import asyncio
import random
import statistics
from collections import Counter
from contextlib import AsyncExitStack
from dataclasses import dataclass

import asyncpg  # type: ignore[import-untyped]
import tenacity

from . import shop, summary
from .load import poisson


@dataclass(frozen=True)
class Step:
    rows: int
    work: float
    """Mean seconds, like `compensation`."""
    compensation: float = 0
    declined: float = 0
    """The share of the orders that reach this step."""


STOCK = Step(rows=4, work=0.25, compensation=0.2)
PAYMENT = Step(rows=10_000, work=0.4, compensation=0.3, declined=0.1)
SHIPPING = Step(rows=10_000, work=0.3, declined=0.05)
STEPS = [STOCK, PAYMENT, SHIPPING]
RATE, WARMUP, DURATION = 4.0, 10.0, 150.0
SHIPPING_STOPPED_AT, SHIPPING_STOPPED_FOR = 50.0, 25.0
PAYMENT_STOPPED_AT, PAYMENT_STOPPED_FOR = 70.0, 12.0
TRANSIENT = (
    OSError,
    asyncpg.InterfaceError,
    asyncpg.InternalClientError,  # The server has just ended this idle connection.
    asyncpg.PostgresConnectionError,
    asyncpg.OperatorInterventionError,
    asyncpg.LockNotAvailableError,
)


async def measure(repeat: int) -> summary.Figures:
    numbers = random.Random(f"work {repeat}")
    servers: dict[Step, shop.Postgres] = {}
    pools: dict[Step, asyncpg.Pool] = {}
    compensations: Counter[str] = Counter()

    @tenacity.retry(
        retry=tenacity.retry_if_exception_type(TRANSIENT),
        stop=tenacity.stop_after_attempt(3),
        wait=tenacity.wait_exponential(multiplier=0.5),
        reraise=True,
    )
    async def perform(step: Step, row: int, declined: bool) -> None:
        seconds = shop.work_time(numbers, step.work)
        await pools[step].execute(shop.update(row, seconds, declined=declined))

    @tenacity.retry(
        retry=tenacity.retry_if_exception_type(TRANSIENT),
        wait=tenacity.wait_exponential(multiplier=0.5, max=4),
    )
    async def compensate(step: Step, row: int) -> None:
        compensations["tried"] += 1
        seconds = shop.work_time(numbers, step.compensation)
        await pools[step].execute(shop.update(row, seconds, change=-1))
        compensations["done"] += 1

    async def order() -> str:
        completed = []
        try:
            for step in STEPS:
                row = numbers.randrange(step.rows)
                await perform(step, row, numbers.random() < step.declined)
                completed.append((step, row))
        except (asyncpg.CheckViolationError, *TRANSIENT):
            for step, row in reversed(completed):
                await compensate(step, row)
            return "compensated" if completed else "failed"
        return "ok"

    async with AsyncExitStack() as stack:
        for port, step in enumerate(STEPS, 30100 + 3 * repeat):
            servers[step] = await stack.enter_async_context(shop.server(port, lock_timeout="1s"))
            pools[step] = await stack.enter_async_context(
                asyncpg.create_pool(f"postgres://{servers[step].address}", min_size=0, max_size=40)
            )
        orders, shipping_away, payment_away = await asyncio.gather(
            poisson(order, RATE, DURATION, seed=repeat),
            servers[SHIPPING].outage(SHIPPING_STOPPED_AT, SHIPPING_STOPPED_FOR),
            servers[PAYMENT].outage(PAYMENT_STOPPED_AT, PAYMENT_STOPPED_FOR),
        )
    figures = summary.latencies("orders", orders, WARMUP, DURATION)
    del figures["orders: mean"]
    compensated = [o.latency * 1000 for o in orders if o.outcome == "compensated"]
    return figures | {
        "compensations": compensations["done"],
        "failed attempts to compensate": compensations["tried"] - compensations["done"],
        "compensated orders: mean": statistics.fmean(compensated),
        "fault: seconds without shipping": shipping_away,
        "fault: seconds without payment": payment_away,
    }


if __name__ == "__main__":
    summary.repeat(__file__, "PostgreSQL 15.18, tenacity 9.2.1", measure)
