"""The CSV tables of results as typed columns, and those as data frames."""

from __future__ import annotations

import csv
import importlib
import io
from typing import Any

Columns = dict[str, list[Any]]

# Columns whose type must not depend on the values that they happen to have.
_TEXTS = {
    "name",
    "without",
    "method",
    "objectives",
    "baseline_objectives",
    "full_answers",
    "condition",
    "scenario",
}
_FLOATS = {
    "mean",
    "low",
    "high",
    "value",
    "baseline",
    "difference",
    "target",
    "load",
    "share",
    "allowed",
    "loss",
    "advantage",
    "half_width",
    "tolerance",
}
_FLAGS = {"true": True, "false": False}


def texts(table: bytes) -> dict[str, list[str]]:
    """The columns as they are written."""
    rows = csv.reader(io.StringIO(table.decode("utf-8-sig"), newline=""))
    return {name: values for name, *values in zip(*rows, strict=True)}


def typed(name: str, values: list[str]) -> list[Any]:
    """Integers, floats, booleans or strings. A missing number is `None`."""
    if name not in _TEXTS:
        for read in (float,) if name in _FLOATS else (int, float, _FLAGS.__getitem__):
            try:
                return [read(value) if value else None for value in values]
            except ValueError, KeyError:
                continue
    return values


def to_pandas(columns: Columns) -> Any:
    pandas = _library("pandas")
    return pandas.DataFrame(columns).astype(dict.fromkeys(_empty(columns), float))


def to_polars(columns: Columns) -> Any:
    polars = _library("polars")
    return polars.DataFrame(columns, schema_overrides=dict.fromkeys(_empty(columns), float))


def _empty(columns: Columns) -> list[str]:
    """Those without a value, such as `low` after a single replication."""
    return [name for name, values in columns.items() if all(it is None for it in values)]


def _library(name: str) -> Any:
    try:
        return importlib.import_module(name)
    except ModuleNotFoundError as error:
        raise ModuleNotFoundError(f"`to_{name}` needs {name}: pip install {name}") from error
