"""Asks `size`, `tune` and `review`, and reads their answers as promises."""

import json
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import partial
from typing import Literal

from .model import Json, Model, Refused
from .system import Compose, Objectives, System

SIZED_LOADS, TUNED_LOAD, REVIEWED_LOAD = (0.6, 0.9, 1.4), 0.8, 0.6
"""Shares of the measured capacity."""
TUNED = {"timeout_ms": [250, 500, 1000, 2000, 4000], "attempts": [1, 2, 3], "workers": [1, 2, 4]}


@dataclass(frozen=True)
class Promise:
    source: str
    words: str
    kind: Literal["meets", "misses", "capacity", "goodput", "no harm", "none"]
    rate: float = 0
    """The load at which it is tested."""
    settings: Json = field(default_factory=dict)
    """By their paths in the model."""
    gain: float = 0
    """The promised requests per second more, of `capacity` or `goodput`."""


def expected(trial: Json | None) -> str:
    """The worst figures that the model gives for its objectives."""
    values: dict[str, list[float]] = {"availability": [], "latency.p95": []}
    for objective in (trial or {}).get("objectives", []):
        if (mean := (objective.get("value") or {}).get("mean")) is not None:
            values.get(objective["objective"], []).append(mean)
    shares, times = values.values()
    figures = [f"{100 * min(shares):.1f} %"] if shares else []
    figures += [f"p95 {max(times):.0f} ms"] if times else []
    return f" ({', '.join(figures)})" if figures else ""


@dataclass(frozen=True)
class Adviser:
    model: Model
    objectives: Objectives

    def given(self, rate: float) -> list[str]:
        availability, p95 = self.objectives.availability, self.objectives.p95_ms
        each = {"availability": availability, "latency": {"p95": f"{p95}ms"}}
        slo = {"workloads": dict.fromkeys(self.model.workloads.values(), each)}
        return [f"slo={json.dumps(slo)}", *self.model.load(rate)]

    def size(self, source: str, rate: float) -> Iterator[Promise]:
        answer = self.model.ask("size", self.given(rate), "--as-assumed")
        if answer["outcome"] == "found":
            words = f"the objectives are met{expected(answer['best'])}"
            yield Promise(source, words, "meets", rate, answer["settings"])
            return
        paths = [value["path"] for value in answer["values"]]
        counts = [path for path in paths if path.endswith((".instances", ".nodes"))]
        more = {path: 2 for path in counts if "redis" not in path.lower()}
        yield Promise(source, "no number of instances is enough", "misses", rate, more)
        if (remedy := answer.get("remedy")) and remedy["helps"]:
            settings = dict(zip(paths, remedy["values"], strict=False)) | remedy["settings"]
            words = f"the objectives are met if you {'; '.join(remedy['changes'])}"
            yield Promise(source, words, "meets", rate, settings)

    def tune(self, source: str, rate: float, callee: str, request: str) -> Iterator[Promise]:
        """The call to `callee` and its workers, for the lowest p95 of the request that makes it."""
        vary = {}
        for kind, numbers in TUNED.items():
            if self.model.has(key := f"{callee}.{kind}", numbers[0]):
                vary[self.model.path(key)] = [f"{n}ms" if "_ms" in kind else n for n in numbers]
            else:
                yield Promise(source, f"the model has no place for {key}", "none")
        file = self.model.file.with_name("tuning.yaml")
        file.write_text(json.dumps({"model": self.model.file.name, "vary": vary}))
        goal = f"{self.model.workloads[request]}.latency.p95"
        options = "--minimize", goal, "--settings", 20, "--max-replications", 16, "--as-assumed"
        answer = self.model.ask("tune", self.given(rate), *options, file=file)
        if answer["outcome"] == "nothing_meets":
            nearest = (answer["nearest"] or {}).get("settings", {})
            words = "no setting meets the objectives, not even the nearest"
            yield Promise(source, words, "misses", rate, nearest)
        elif answer["outcome"] == "keep_today":
            words = f"keep it as it is: the objectives are met{expected(answer['today'])}"
            yield Promise(source, words, "meets", rate)
        else:
            words = f"the objectives are met{expected(answer['best'])}"
            yield Promise(source, words, "meets", rate, answer["settings"])

    def review(self, source: str, rate: float) -> Iterator[Promise]:
        answer = self.model.ask("review", self.given(rate), "--effort", 0.25, "--as-assumed")
        share = self.model.of_users((answer.get("headroom") or {}).get("capacity") or {})
        for each in answer["recommendations"]:
            change, settings = each["change"], each["settings"]
            if each["against"] == "capacity":
                old, new = share * each["before"], share * each["after"]
                words = f"{change}: the capacity rises from {old:.0f}/s to {new:.0f}/s"
                yield Promise(source, words, "capacity", 0.9 * new, settings, new - old)
                continue
            if surge := each.get("overload"):
                old, new = share * answer["overloads"][-1]["goodput"], share * surge["goodput"]
                load = 2 * share * surge["load"]
                if new - old > 0.1 * load:
                    words = f"{change}: of {load:.0f}/s, {new:.0f}/s succeed instead of {old:.0f}/s"
                    yield Promise(source, words, "goodput", load, settings, new - old)
                    continue
            words = f"{change}: helps against {each['against']}, and does no harm"
            yield Promise(source, words, "no harm", rate, settings)
        if len(answer["recommendations"]) > 1:
            yield Promise(source, "all of them do no harm", "no harm", rate, answer["settings"])
        if not answer["recommendations"]:
            yield Promise(source, "it recommends nothing", "none")


def ask(model: Model, system: System, measured: Json) -> list[Promise]:
    assert system.objectives and isinstance(system.start, Compose)
    adviser = Adviser(model, system.objectives)
    callee = next(key.split(".")[0] for key in system.start.knobs if key.endswith(".timeout_ms"))
    calm = measured["scenarios"][0]["requests"]
    slowest = max(calm, key=lambda name: calm[name]["p50_ms"])
    questions = [("review", REVIEWED_LOAD, partial(adviser.review))]
    questions += [("tune", TUNED_LOAD, partial(adviser.tune, callee=callee, request=slowest))]
    questions += [("size", load, partial(adviser.size)) for load in SIZED_LOADS]
    promises: list[Promise] = []
    for command, load, question in questions:
        rate = round(load * measured["capacity"])
        source = f"{command} at {rate}/s"
        try:
            promises += question(source, rate)
        except Refused as error:
            promises.append(Promise(source, str(error), "none"))
    return promises
