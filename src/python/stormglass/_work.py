"""Makes requests, and waits for the extension module."""

from __future__ import annotations

import json
import operator
import warnings
from collections.abc import Iterable, Mapping
from typing import Any

from . import _native, _yaml
from ._progress import Progress, shown
from .errors import Diagnostic, Error, ModelWarning

VERSION, BUILD = _native.identify(_native.__file__)

#: Python hears signals this often.
STEP_S = 0.05
#: A policy that is blocked, as in `time.sleep`, is left behind after so many interruptions.
_MAX_INTERRUPTS = 20


def wait[T](task: _native.Task[T], progress: Progress = False, title: str = "") -> T:
    """The result of a task. Any exception, such as that of Ctrl-C, stops it first."""
    with shown(progress, title, task.so_far) as show:
        try:
            while not task.wait(STEP_S):
                show(task.fraction())
        except BaseException:
            interrupts = int(task.stop())
            while not task.wait(STEP_S) and interrupts < _MAX_INTERRUPTS:
                interrupts += task.stop()
            raise
        return task.result()


def request(question: str, **keys: object) -> dict[str, Any]:
    """A request, in which `None` stands for the default. An error names the key."""
    given = {
        key: _yaml.whole(_yaml.plain(value)) for key, value in keys.items() if value is not None
    }
    for key, value in given.items():
        if why := _native.mistake_in(to_json({question: {key: value}})):
            mistake = Diagnostic(why, key=key)
            raise Error(str(mistake), "input", [mistake])
    return {question: given}


def to_json(value: object) -> str:
    return json.dumps(value, default=_yaml.plain)


def texts(values: object, path: str = "") -> list[str]:
    """Values as on the command line; a single one need not be in a list."""
    if isinstance(values, str) or not isinstance(values, Iterable):
        values = [values]
    return [_yaml.text(_yaml.plain(value), path) for value in values]


def optional(value: object) -> str | None:
    return None if value is None else _yaml.text(value)


def ranges(values: object) -> list[str]:
    """Paths with ranges: `{path: (low, high)}` becomes `PATH=LOW..HIGH`."""
    if isinstance(values, Mapping):
        return [f"{path}={'..'.join(texts(ends, '.between'))}" for path, ends in values.items()]
    return texts(values)


def varied(vary: object) -> object:
    """One path with several values: `{path: [1, 2]}` becomes `PATH=1,2`."""
    if not isinstance(vary, Mapping):
        return vary
    if len(vary) != 1:
        raise ValueError(f"`vary` takes one path, not {len(vary)}")
    [(path, values)] = vary.items()
    return f"{path}={','.join(texts(values))}"


def thread_count(threads: int | None, has_policies: bool) -> int:
    """Threads that call Python would only wait for each other."""
    if threads is None:
        return 1 if has_policies else 0
    threads = operator.index(_yaml.whole(threads))
    if not 1 <= threads <= 0xFFFF:
        raise Error(f"threads: {threads} is not between 1 and 65535")
    return threads


def warn(answer: _native.Answer, stacklevel: int) -> _native.Answer:
    """Passes on what the command prints on standard error."""
    for one in json.loads(answer.warnings):
        warnings.warn(str(Diagnostic(**one)), ModelWarning, stacklevel=stacklevel + 1)
    if answer.violations:
        text = (
            f"{answer.violations} broken invariants: this is a bug in stormglass; please report it"
        )
        warnings.warn(text, RuntimeWarning, stacklevel=stacklevel + 1)
    return answer
