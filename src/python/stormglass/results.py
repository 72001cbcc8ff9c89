"""The results of the questions. docs/results.md and `stormglass schema` describe all keys."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any, Literal

from . import _native
from .result import Figure, Result, figure

Verdict = Literal["met", "unclear", "missed"]
Json = dict[str, Any]


class Run(Result):
    """A run. `run["shoppers.latency.p99"]` is one of its `metrics`.

    Its main table has a row for each metric: `metric`, `unit`, `mean`, `low` and `high`.
    """

    fingerprint: str
    """The hash of all events; the command gives the same for the same model and seed."""
    seed: int
    replications: int
    simulated_s: float
    """The simulated seconds of one replication, warm-up included."""
    warmup_s: float
    """The simulated seconds at its start that are not measured."""
    wall_s: float
    """The real seconds that the simulation took."""
    events: int
    slo: list[Json]
    """Each SLO with its `target`, `value` and `verdict`; latencies in milliseconds."""
    workloads: dict[str, Json]
    services: dict[str, Json]
    calls: dict[str, Json]

    @cached_property
    def metrics(self) -> dict[str, Figure]:
        """All metrics by their names: times in milliseconds, rates per second, shares 0 to 1."""
        return {
            name: Figure(it["mean"], it["low"], it["high"], it["unit"])
            for name, it in self.data["metrics"].items()
        }

    @property
    def verdict(self) -> Verdict | None:
        """The weakest verdict on the SLOs and harms; `None` without any."""
        found = {objective["verdict"] for objective in self.slo}
        weakest_first: tuple[Verdict, ...] = ("missed", "unclear", "met")
        return next((verdict for verdict in weakest_first if verdict in found), None)

    def explain(self) -> Explanation:
        """Why requests failed. Nothing is simulated again, so it has no fixes."""
        return Explanation(self._answer.explain())

    def to_columns(self, table: str | None = None) -> dict[str, list[Any]]:
        """The metrics, or one of the `tables`, as a list for each column."""
        if table:
            return super().to_columns(table)
        columns: dict[str, list[Any]] = {"metric": list(self.metrics)}
        for key in ("unit", "mean", "low", "high"):
            columns[key] = [getattr(it, key) for it in self.metrics.values()]
        return columns

    def __getitem__(self, metric: str) -> Figure:
        return figure(self.metrics, metric)

    def __iter__(self) -> Iterator[str]:
        return iter(self.metrics)


class Comparison(Result):
    """Settings under the same random numbers. Tables: `consequences`, `differences`, `ranking`.

    The table `replications` has each run. With several scenarios, `by_scenario` and the table
    `scenarios` take the place of `ranking`.
    """

    settings: list[Json]
    """Each with its `name`, `fingerprint` and `objectives`; the first is the baseline."""
    differences: list[Json]
    """By `setting` and `metric`: `mean`, `low` and `high` in the metric's `unit`, and `verdict`."""
    ranking: Json
    """Its `settings` are the best first, each with its `name`, `rank`, `metrics` and `timeline`."""
    by_scenario: Json
    """Its `settings` are the best first. Each of its `scenarios` has `metrics` by setting."""
    consequences: Json
    """The `choice`, and the `rows` that have a miss or in which the settings clearly differ."""
    decisions: list[Json]
    """Each of several decisions, with all of these keys. The others then repeat the first."""
    seed: int
    replications: int


@dataclass(frozen=True)
class Cell:
    """One combination of a sweep. `cell["shoppers.availability"]` is one of its `metrics`."""

    settings: dict[str, str]
    """The varied values by path, as `Model.with_` takes them."""
    labels: dict[str, str]
    """Their names in tables."""
    metrics: dict[str, Figure]
    """Times in milliseconds, rates per second, shares 0 to 1."""
    verdict: Verdict | None
    """The weakest verdict on the SLOs; `None` if the model has none."""
    replications: int
    seed: int
    fingerprint: str
    """That of a run with these settings, this seed and as many replications."""

    def __getitem__(self, metric: str) -> Figure:
        return figure(self.metrics, metric)


class Sweep(Result):
    """The cells of an experiment. Tables: `sweep`, `replications`, `differences`, `effects`.

    In tables, a varied path whose values are all of one kind is a column of numbers: durations
    in milliseconds, rates per second, shares 0 to 1.
    """

    outline: Json
    """The `name`, the `axes`, and the files and the `program` with their hashes."""

    def __init__(self, answer: _native.Answer, folder: Path | None) -> None:
        super().__init__(answer)
        self.folder = folder
        """Where cells and tables were written; `None` for a sweep in memory."""

    @cached_property
    def cells(self) -> list[Cell]:
        """In the order of the tables."""
        paths = [axis["path"] for axis in self.outline["axes"]]
        units = {it["name"]: it["unit"] for it in self.data["figures"]}
        return [
            Cell(
                settings=dict(zip(paths, planned["values"], strict=True)),
                labels=dict(zip(paths, planned["labels"], strict=True)),
                metrics={
                    name: Figure(**it, unit=units[name]) for name, it in found["metrics"].items()
                },
                verdict=found["objectives"] and found["objectives"]["verdict"],
                replications=found["replications"],
                seed=planned["seed"],
                fingerprint=found["fingerprint"],
            )
            for planned, found in zip(self.outline["cells"], self.data["cells"], strict=True)
        ]

    def _typed(self, column: str, values: list[str]) -> list[Any]:
        kind = {axis["path"]: axis["type"] for axis in self.outline["axes"]}.get(column)
        if kind == "text":
            return values
        if kind in (None, "integer", "boolean"):
            return super()._typed(column, values)
        numbers = {value: _native.number(value) for value in set(values)}
        return [numbers[value] for value in values]


class Capacity(Result):
    """The highest load that meets the SLOs. Its table has the metrics at each load."""

    cases: list[Json]
    """The whole system, then each loss: `without`, `outcome`, and per second `capacity`, `low`
    and `high`."""
    own_load: float
    """The model's load, in requests per second."""
    objectives: list[Json]

    @property
    def capacity(self) -> Figure:
        """That of the whole system, in requests per second. Only one end is known if the search
        found no limit, or no load that is low enough."""
        whole = self.cases[0]
        return Figure(whole["capacity"], whole["low"], whole["high"], "per_s")


class Stability(Result):
    """The loads from which the system recovers. Its table has a row for each load and trigger."""

    settings: list[Json]
    """Each with its `capacity` and `hidden_capacity` in requests per second, and `triggers`."""
    loads: list[float]
    """The loads of the map, in requests per second."""
    own_load: float
    """The model's load, in requests per second."""


class Size(Result):
    """The fewest instances that meet the SLOs."""

    outcome: str
    """`found`, or why there are no such numbers."""
    settings: dict[str, Any]
    """The advised values by path, as `Model.with_` takes them; empty if none were found."""
    values: list[Json]
    """For each `path`: the number `today`, the `best`, and why one `fewer` fails."""
    runs: int


class Tune(Result):
    """The best setting that was found. Tables: `tune`, and with two goals `front`."""

    outcome: Literal["found", "keep_today", "nothing_meets", "unfinished"]
    settings: dict[str, Any]
    """The advised values by path, as `Model.with_` takes them; empty if nothing is good enough."""
    today: Json
    """The baseline's `settings`, and their `goals`: milliseconds, per second, or shares 0 to 1."""
    best: Json | None
    """The same for the best setting."""
    differences: list[Json]
    """By goal: the best minus the baseline, from seeds that the search did not see."""
    front: list[Json]
    """With two goals: the settings that no other beats in both."""
    runs: int


class Weakest(Result):
    """The smallest sets of faults that break an SLO. A minute of downtime (`bad_minutes`) is one
    in which all requests fail or are too slow, or two in which half of them do."""

    outcome: Literal["found", "none_found", "missed_without_faults", "unfinished"]
    tipping: Json
    """Its `points` are the smallest faults and operations that cost more work than they must."""
    weaknesses: list[Json]
    """The worst first: each with its `name`, `faults` as in a model, and `bad_minutes_per_year`."""
    bad_minutes_per_year: float
    """Of all faults together."""
    budget_minutes_per_year: float | None
    """The error budget: the minutes of downtime that the SLOs allow."""
    runs: int


class Review(Result):
    """A capacity review. `report()` is the page for a meeting."""

    outcome: Literal["holds", "at_risk", "misses", "unclear", "unfinished"]
    concerns: list[Json]
    """What is wrong, the most urgent first."""
    recommendations: list[Json]
    """The changes whose gain was confirmed on fresh seeds."""
    settings: dict[str, Any]
    """What the plan buys until its horizon, as `Model.with_` takes it."""
    headroom: Json | None
    """How far the load can grow; rates are requests per second."""
    plan: Json | None
    """What is needed `now` and at the `horizon`, and the `savings`."""
    day: Json | None
    """A load profile by its `hours`, and whether autoscalers keep up with its steepest `ramp`."""


class Change(Result):
    """The verdict on a change of a model."""

    outcome: Literal["worse", "better", "unclear", "same"]
    cases: list[Json]
    """Each load or fault with its `outcome` and `figures`, the worst first."""
    runs: int


class Explanation(Result):
    """What went wrong, and why."""

    diagnosis: Json
    """The `incidents` with their `triggers` and `root_causes`, and the `tails` of latency."""
    bursts: list[Json]
    """Times of many failures, `from_s` to `to_s` in simulated seconds, each with its `roots`."""
    background: Json
    """The failures outside of incidents."""
    cures: list[Json]
    """Changes that help, the best first. `Model.with_` takes the `settings` of each.

    Your own have a `name`. Those that are no fixes are in `search["declined"]`.
    """


class Traces(Result):
    """Single requests, step by step."""

    traces: list[Json]
    """The slowest first, then the failed ones in the order of time."""
    fingerprint: str


class Fit(Result):
    """Values with which a model matches what was measured."""

    fits: bool
    """Whether the best values explain the measurements."""
    found: list[Json]
    """Each value with its interval."""
    comparisons: list[Json]
    """The simulated metrics beside the measured ones."""

    @property
    def settings(self) -> dict[str, str]:
        """The values that the measurements determine, as `Model.with_` takes them."""
        return dict(change.split("=", 1) for change in self.data["set"])


class Check(Result):
    """What is probably unintended in a model, and what it assumes."""

    valid: bool
    errors: list[Json]
    warnings: list[Json]
    assumptions: list[Json]
    scenarios: list[str]


class Import(Result):
    """How a model was imported. Its page compares the model with the traces."""

    notes: list[Json]
    """What was left out or guessed."""
    check: Json


class Export(Result):
    """The values of a model in the files that it was imported from, or a load test."""

    diff: str
    """For `git apply` in the folder of the import; empty if no file changes."""
    changes: list[Json]
    """Each with its `file`, `line` and `name`, and the `old` and the `new` value."""
    by_hand: list[Json]
    """Each `value` that is not in the diff, and `why`."""
    notes: list[str]
    k6: str | None
    """The script of the load test."""
