"""What the harness needs to know about a system."""

from collections.abc import Callable
from dataclasses import dataclass

from .cluster import Cluster


@dataclass(frozen=True)
class Request:
    """A type of request. `:id` in its name stands for a random number below 1,000."""

    name: str
    share: float


@dataclass(frozen=True)
class Slow:
    """PostgreSQL's statements take `factor` times as long."""

    factor: int
    at_s: int
    for_s: int


@dataclass(frozen=True)
class Crash:
    instance: str
    at_s: int


@dataclass(frozen=True)
class Scenario:
    """Requests that start in the first `skip_s` seconds are not counted."""

    name: str
    rate: float
    duration_s: int
    skip_s: int = 5
    slow: Slow | None = None
    crash: Crash | None = None


@dataclass(frozen=True)
class System:
    start: Callable[[Cluster], None]
    port: int
    probes: list[str]
    """The URLs that Compose's health checks ask every 10 seconds."""
    requests: list[Request]
    clients: int
    """So many clients without pauses saturate it, and meet no timeout."""
    bottleneck: str
    traced: dict[str, Scenario]
    scenarios: list[Scenario]
    """The calm one comes first."""
