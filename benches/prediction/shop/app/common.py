"""Shared by the Python services: simulated work, and Compose's host names on loopback."""

import math
import random
import socket
import time
from typing import Any

NAMES = {"catalog", "reviews", "orders", "postgres", "redis"}
resolve = socket.getaddrinfo
rng = random.SystemRandom()


def on_loopback(host: str | bytes | None, *args: Any, **kwargs: Any) -> Any:
    return resolve("127.0.0.1" if host in NAMES else host, *args, **kwargs)


socket.getaddrinfo = on_loopback


def ms(mean: float, cv: float = 0.5) -> float:
    variance = math.log(1 + cv * cv)
    return rng.lognormvariate(math.log(mean) - variance / 2, math.sqrt(variance))


def work(mean: float) -> None:
    sum(i * i for i in range(4000))  # a little real CPU
    time.sleep(ms(mean) / 1000)
