"""Python's values as the YAML of models."""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterable, Mapping
from datetime import timedelta
from numbers import Integral, Real
from typing import Any

# Quotes would make a text of a quantity in the settings of a custom layer.
_PLAIN = re.compile(r"(?!(null|Null|NULL)$)[\w/]([\w./%+>< =-]*[\w./%])?")


def text(value: object) -> str:
    """A value as on the command line: a string is YAML already, such as `50ms` or `[{a: 1}]`."""
    return value if isinstance(value, str) else line(value)


def line(value: object) -> str:
    """A value on one line."""
    value = plain(value)
    if isinstance(value, dict):
        return "{" + ", ".join(f"{line(key)}: {line(it)}" for key, it in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(line, value)) + "]"
    if isinstance(value, str) and _PLAIN.fullmatch(value):
        return value
    return json.dumps(value, ensure_ascii=False)


def document(value: Mapping[str, object], indent: str = "") -> str:
    """A map with a line for each key, and for each item of a list, so that errors have a place."""
    lines = []
    for key, given in value.items():
        head, it = f"{indent}{line(key)}:", plain(given)
        if it and isinstance(it, dict):
            lines.append(f"{head}\n{document(it, indent + '  ')}")
        elif it and isinstance(it, list):
            lines.append(f"{head}\n" + "".join(f"{indent}  - {line(item)}\n" for item in it))
        else:
            lines.append(f"{head} {line(it)}\n")
    return "".join(lines)


def plain(value: Any) -> object:
    """As one of the types of JSON."""
    if value is None or isinstance(value, str | bool):
        return value
    if isinstance(value, timedelta):
        return f"{value // timedelta(microseconds=1)}us"
    if isinstance(value, os.PathLike):
        return os.fspath(value)
    if isinstance(value, Integral):
        return int(value)
    if isinstance(value, Real):
        return float(value)
    if isinstance(value, Mapping):
        return dict(value)
    if hasattr(value, "tolist"):  # of NumPy and pandas
        return value.tolist()
    # The order of a set differs from process to process.
    if isinstance(value, Iterable) and not isinstance(value, bytes | set | frozenset):
        return list(value)
    raise TypeError(
        f"a model cannot hold a {type(value).__name__}; "
        "use strings, numbers, booleans, timedeltas, lists and dicts"
    )
