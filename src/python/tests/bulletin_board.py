"""The periodic-update model of Mitzenmacher, "How useful is old information?" (2000)."""

import random
from collections import deque


def length(departures: deque[float], time: float) -> int:
    """Drop the jobs that have left by `time`; count the rest, with the one in service."""
    while departures and departures[0] <= time:
        departures.popleft()
    return len(departures)


def mean_time(
    servers: int,
    load: float,
    choices: int,
    period: float,
    duration: float,
    warmup: float,
    seed: int,
) -> float:
    """Mean time in the system of the jobs that arrive between `warmup` and `duration`.

    The system starts empty, and every job is followed until it leaves. The board is
    renewed at 0, `period`, 2 * `period`, ...; a period of 0 means fresh information.
    """
    rng = random.Random(seed)
    queues: list[deque[float]] = [deque() for _ in range(servers)]  # departure times
    board = [0] * servers
    posted = now = total = 0.0
    jobs = 0
    while (now := now + rng.expovariate(servers * load)) < duration:
        # The sample is in random order, so `min` breaks ties at random.
        candidates = rng.sample(range(servers), choices)
        if period == 0:
            for server in candidates:
                board[server] = length(queues[server], now)
        elif (renewal := now // period * period) > posted:
            posted = renewal  # no job has arrived since then
            board = [length(queue, posted) for queue in queues]
        queue = queues[min(candidates, key=board.__getitem__)]
        start = max(now, queue[-1]) if queue else now
        queue.append(start + rng.expovariate(1.0))
        if now >= warmup:
            total += queue[-1] - now
            jobs += 1
    if jobs == 0:
        raise ValueError("no job arrived after the warm-up")
    return total / jobs
