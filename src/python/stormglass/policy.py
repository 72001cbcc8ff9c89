"""Policies that are written in Python."""

from __future__ import annotations

import math
import warnings
from dataclasses import dataclass
from typing import ClassVar, Literal, get_args

from ._native import Call

__all__ = ["Call", "Outcome", "Policy", "Retry", "Wait"]

Outcome = Literal[
    "success", "degraded", "timeout", "rejected", "unavailable", "error", "aborted", "conflict"
]
"""How a call has ended. The first two are successes, the others failures."""


class _CheckedOutcome(str):
    """An outcome. A comparison with a misspelled one would silently switch a policy off."""

    __slots__ = ()
    __hash__ = str.__hash__

    def __eq__(self, other: object) -> bool:
        _check_outcome(other)
        return super().__eq__(other)

    def __ne__(self, other: object) -> bool:
        _check_outcome(other)
        return super().__ne__(other)


_OUTCOMES = {name: _CheckedOutcome(name) for name in get_args(Outcome)}


def _check_outcome(other: object) -> None:
    if type(other) is str and other not in _OUTCOMES:
        known = ", ".join(map(repr, _OUTCOMES))
        warnings.warn(f"no outcome is {other!r}; there are {known}", RuntimeWarning, stacklevel=3)


@dataclass(frozen=True)
class Wait:
    """The call goes on after `wait_s` simulated seconds."""

    wait_s: float

    def __post_init__(self) -> None:
        _check_time(self.wait_s)


@dataclass(frozen=True)
class Retry:
    """The call is repeated after `after_s` simulated seconds, at most 255 times."""

    after_s: float = 0.0

    def __post_init__(self) -> None:
        _check_time(self.after_s)


def _check_time(seconds: float) -> None:
    if not 0 <= seconds < math.inf:
        raise ValueError(f"a time is a finite number of seconds, 0 or more, not {seconds!r}")


class Policy:
    """A layer of a policy. Override the methods that you need.

    Give the class a name with `policies={"NAME": YourClass}`, and use it in a model as the layer
    `custom: {implementation: NAME, with: {...}}`. In every replication, each calling instance gets
    an object of its own for each service that it calls. The settings under `with` are the keyword
    arguments of `__init__`: durations in seconds, rates per second, and `20%` as 0.2.

    Under a service's `admission`, the layer is that server's admission control instead: each
    instance gets one object, and what `record` returns is ignored.

    Results are repeatable only if time and chance come from `call.now` and `call.random()`.
    An exception ends the question, and is raised by the method that asked it.
    """

    version: ClassVar[str | None] = None
    """Lets a sweep reuse the cells in its folder while its code is the same. Change it when
    something else changes the behaviour, such as a file or a library."""

    def admit(self, call: Call) -> bool | Wait:
        """A call is on its way in. `True` lets it pass, and `False` makes it `rejected`."""
        return True

    def record(self, call: Call, outcome: Outcome) -> Outcome | Retry | None:
        """An admitted call has ended in the inner layers.

        `None` passes the outcome outwards, and another outcome replaces it. After `Retry`, this
        method is called again, without another `admit`.
        """
        return None

    def release(self, call: Call) -> None:
        """An admitted call was given up without an outcome, such as by an outer timeout."""
