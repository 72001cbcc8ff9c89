"""The extension module. Requests, results and warnings are JSON; 0 threads is one for each core."""

from os import PathLike
from pathlib import Path
from typing import Any, final

from .policy import Outcome

def identify(file: str) -> tuple[str, str]: ...
def number(text: str) -> float | None: ...
def mistake_in(request: str) -> str | None: ...
def examples() -> list[tuple[str, str]]: ...
def command(words: list[str]) -> int: ...

@final
class Task[T]:
    def wait(self, seconds: float) -> bool: ...
    def result(self) -> T: ...
    def fraction(self) -> float: ...
    def so_far(self) -> list[str]: ...
    def stop(self) -> bool:
        """Also interrupts policies and balancers, and returns whether one is running."""

@final
class Project:
    def __new__(
        cls,
        main: str,
        files: dict[str, bytes],
        sets: list[str],
        policies: dict[str, Any],
        revision: str,
    ) -> Project: ...
    def check(self) -> Task[object]: ...
    def json(self) -> Task[str]: ...
    def ask(self, request: str, threads: int) -> Task[Answer]: ...
    def plan(self, threads: int, keep: bool, out: str | PathLike[str] | None) -> Task[Sweep]: ...
    def run_batch(self, shared: str, batch: str) -> Task[str]: ...

@final
class Answer:
    @property
    def warnings(self) -> str: ...
    @property
    def precise(self) -> bool: ...
    @property
    def violations(self) -> int: ...
    def json(self) -> str: ...
    def page(self, color: bool, width: int) -> Task[str]: ...
    def files(self, needs_charts: bool) -> Task[list[tuple[str, bytes]]]: ...
    def report(self, title: str | None) -> Task[str | None]: ...
    def save(self, out: str | PathLike[str] | None) -> Task[Path]: ...
    def explain(self) -> Answer: ...

@final
class Sweep:
    def batches(self) -> Task[Batches]: ...
    def run(self, threads: int) -> Task[tuple[Answer, Path | None]]: ...

@final
class Batches:
    def __len__(self) -> int: ...
    def shared(self) -> str: ...
    def batch(self, numbers: list[int]) -> str: ...
    def keep(self, reply: str) -> None: ...

@final
class Call:
    """One call, as a policy sees it."""

    state: Any
    """Whatever the policy wants to keep for this call; `None` at first."""

    @property
    def now(self) -> float:
        """The simulated time, in seconds since the start of the run."""

    @property
    def started(self) -> float:
        """When the call reached this layer, in seconds since the start of the run."""

    @property
    def attempt(self) -> int:
        """The number of the attempt, from 1; each `Retry` adds one."""

    @property
    def endpoint(self) -> str | None:
        """The endpoint that is called, as `service.endpoint`."""

    @property
    def key(self) -> int | None:
        """Such as a customer; `None` if its workload has no `keys`."""

    @property
    def priority(self) -> int:
        """That of its workload. Lower numbers are more important."""

    @property
    def deadline(self) -> float | None:
        """When a `deadline` around it ends, in seconds since the start of the run."""

    @property
    def user_request(self) -> int | None:
        """The number of the user's request for which it is made; `None` for a message's handler."""

    @property
    def user_started(self) -> float | None:
        """When the user's request began, in seconds since the start of the run."""

    @property
    def queue_length(self) -> int | None:
        """At a server: how many requests waited for a worker when it arrived."""

    @property
    def queue_age(self) -> float | None:
        """At a server: how many seconds the oldest of them had waited."""

    @property
    def queue_time(self) -> float | None:
        """At a server, once it has ended: how many seconds it has waited for a worker."""

    def random(self) -> float:
        """A random number from 0 up to 1, which follows from the seed of the run."""

@final
class Request:
    """A request that needs an instance."""

    @property
    def now(self) -> float:
        """The simulated time, in seconds since the start of the run."""

    @property
    def key(self) -> int | None:
        """Such as a customer; `None` if its workload has no `keys`."""

    @property
    def zone(self) -> str | None:
        """The caller's zone; `None` for a workload's clients and external services."""

    def random(self) -> float:
        """A random number from 0 up to 1, which follows from the seed of the run."""

@final
class Instance:
    """An instance, as one caller knows it. It stays the same object, and can be a dict's key."""

    @property
    def number(self) -> int:
        """Its number in the service, from 0."""

    @property
    def zone(self) -> str | None:
        """`None` for an external service."""

    @property
    def in_flight(self) -> int:
        """The attempts that this caller has sent there, and still waits for."""

    @property
    def load(self) -> int:
        """Its busy workers and all requests that wait for one, when it last was a candidate."""

@final
class Attempt:
    """An attempt that has ended."""

    @property
    def now(self) -> float:
        """The simulated time, in seconds since the start of the run."""

    @property
    def latency(self) -> float:
        """The seconds that the caller has waited."""

    @property
    def outcome(self) -> Outcome | None:
        """`None` if it was no longer needed, such as the loser of a hedge."""

    @property
    def queued(self) -> int | None:
        """The requests of all callers that wait at the instance; only with a call's response."""
