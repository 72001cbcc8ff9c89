"""The questions that search through many variants of a model."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Literal

from ._progress import Progress
from ._project import AnyPath, Duration, Project, Ranges, Texts
from ._work import optional, ranges, request, texts
from .results import Capacity, Fit, Review, Size, Stability, Weakest


class Searches:
    """A part of `Model`, which describes the arguments that all questions share."""

    _project: Project

    def capacity(
        self,
        *,
        workload: str | None = None,
        without: Texts = (),
        calm: bool = False,
        within: str | None = None,
        replications: int = 8,
        max_replications: int = 64,
        points: int = 12,
        seed: int | None = None,
        as_assumed: bool = False,
        threads: int | None = None,
        progress: Progress = None,
    ) -> Capacity:
        """Finds the highest load, in requests per second, that meets the objectives.

        Args:
            workload: The one whose load grows; by default all that have a rate, in proportion.
            without: Losses to try, too: `"node:a-1"`, `"zone:a"`, or several joined by commas.
            within: The width of the interval, as a share of the capacity; by default `"2%"`.
            replications: The initial number of runs at each load.
            max_replications: Their maximum number.
            points: The number of extra loads for the latency curve.
        """
        asked = request(
            "capacity",
            workload=workload,
            without=texts(without),
            calm=calm,
            within=optional(within),
            replications=replications,
            max_replications=max_replications,
            points=points,
            seed=seed,
            as_assumed=as_assumed,
        )
        return Capacity(self._project.ask(asked, threads, progress))

    def stability(
        self,
        *,
        workload: str | None = None,
        loads: Texts = (),
        points: int = 10,
        triggers: Duration | Iterable[Duration] = (),
        vary: str | Mapping[str, Iterable[object]] | None = None,
        replications: int = 4,
        healthy: str = "90%",
        within: str = "5%",
        seed: int | None = None,
        threads: int | None = None,
        progress: Progress = None,
    ) -> Stability:
        """Finds the load above which the system does not recover from the model's faults.

        Args:
            workload: The one whose load is varied and whose recovery is measured; by default all
                that have a rate.
            loads: Such as `"100/s"` or `"2x"`; by default evenly up to the capacity.
            points: The number of loads, without `loads`.
            triggers: How long the faults last, such as `"10s"`; by default as in the model.
            vary: Repeats everything for each value of one path: `{path: [1, 2, 3]}`.
            replications: Runs for each load and trigger.
            healthy: The minimum share of requests that a healthy system answers.
            within: The width of the interval around the boundary, as a share of the load.
        """
        if isinstance(vary, Mapping):
            if len(vary) != 1:
                raise ValueError(f"`vary` takes one path, not {len(vary)}")
            [(path, values)] = vary.items()
            vary = f"{path}={','.join(texts(values))}"
        asked = request(
            "stability",
            workload=workload,
            loads=texts(loads),
            points=points,
            triggers=texts(triggers),
            vary=vary,
            replications=replications,
            healthy=optional(healthy),
            within=optional(within),
            seed=seed,
        )
        return Stability(self._project.ask(asked, threads, progress))

    def size(
        self,
        *,
        load: str | None = None,
        survive: Literal["instance", "node", "zone"] | None = None,
        vary: Ranges = (),
        calm: bool = False,
        whole_run: bool = False,
        max_replications: int = 32,
        seed: int | None = None,
        as_assumed: bool = False,
        threads: int | None = None,
        progress: Progress = None,
    ) -> Size:
        """Finds the fewest instances, or with prices the cheapest, that meet the objectives.

        Args:
            survive: The objectives must also hold while any one such place is lost.
            vary: Numbers to size instead of all instances: paths, or `{path: (lowest, highest)}`.
            whole_run: Runs a long load that varies as it is, and does not hold it at its peak.
            max_replications: The maximum number of runs of each case.
        """
        asked = request(
            "size",
            survive=survive,
            vary=ranges(vary),
            calm=calm,
            whole_run=whole_run,
            max_replications=max_replications,
            seed=seed,
            as_assumed=as_assumed,
        )
        return Size(self._at(load).ask(asked, threads, progress))

    def weakest(
        self,
        *,
        kinds: Texts = (),
        places: Texts = (),
        max_faults: int = 3,
        effort: float = 1.0,
        scenario: str | None = None,
        load: str | None = None,
        seed: int | None = None,
        as_assumed: bool = False,
        threads: int | None = None,
        progress: Progress = None,
    ) -> Weakest:
        """Finds the smallest sets of faults that hurt, and ranks them by bad minutes a year.

        Args:
            kinds: Only some of `refusing`, `silent`, `paused`, `slow`, `failing`, `surge`,
                `failover`, `restart`, `bad_push` and `own`.
            places: Only some of `instance`, `node`, `zone`, `dependency` and `part`.
            max_faults: The largest number of faults in a set.
            effort: Multiplies the work that the search may do.
            scenario: One of the model's `scenarios`.
        """
        asked = request(
            "weakest",
            kinds=texts(kinds),
            places=texts(places),
            max_faults=max_faults,
            effort=effort,
            scenario=scenario,
            seed=seed,
            as_assumed=as_assumed,
        )
        return Weakest(self._at(load).ask(asked, threads, progress))

    def review(
        self,
        *,
        growth: str | None = None,
        against: AnyPath | Iterable[AnyPath] = (),
        effort: float | None = None,
        load: str | None = None,
        seed: int | None = None,
        as_assumed: bool = False,
        threads: int | None = None,
        progress: Progress = None,
    ) -> Review:
        """Reviews the model: whether it holds, its headroom, its risks, and the changes that help.

        Args:
            growth: How fast the load grows, such as `"5%/month"`.
            against: Traces of the real system, with which the model is compared.
            effort: Multiplies the length of the runs; by default 1.
        """
        asked = request(
            "review",
            growth=growth,
            against=texts(against),
            effort=effort,
            seed=seed,
            as_assumed=as_assumed,
        )
        return Review(self._at(load).ask(asked, threads, progress))

    def fit(
        self,
        to: AnyPath | Iterable[AnyPath],
        *,
        unknowns: Ranges = (),
        replications: int = 4,
        threads: int | None = None,
        progress: Progress = None,
    ) -> Fit:
        """Searches for values with which the model matches what was measured.

        Args:
            to: Files of traces, or CSV files with figures.
            unknowns: Up to 6 values to find, as `{path: ("1ms", "20ms")}`; by default the
                model's assumptions.
            replications: Runs of each model that is tried.
        """
        asked = request("fit", to=texts(to), unknowns=ranges(unknowns), replications=replications)
        return Fit(self._project.ask(asked, threads, progress))

    def _at(self, load: str | None) -> Project:
        return self._project if load is None else self._project.changed({"run.load": load})
