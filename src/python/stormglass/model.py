"""A model, and the questions about it."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Mapping
from pathlib import Path
from typing import Any, Literal

from . import _native, _yaml
from ._progress import Progress
from ._project import AnyPath, Changes, Duration, File, Policies, Project, Texts
from ._searches import Searches
from ._work import optional, request, texts, wait
from .results import Change, Check, Comparison, Explanation, Export, Import, Run


class Model(Searches):
    """A model of a system. It never changes; `with_` gives a changed copy.

    Quantities are written with their units, as in model files: `"50ms"`, `"200/s"`, `"2%"`.
    The questions have the meaning and the defaults of the commands of the same names, and write
    no files. They release the GIL, and Ctrl-C stops them. They share these arguments:

    Args:
        seed: The random seed; by default the model's.
        load: Scales all workloads by a factor (`"3x"`), or to a total rate (`"300/s"`).
        calm: Leaves out the model's own faults, deployments and config changes.
        as_assumed: Runs only the assumed values, and does not try their ranges.
        threads: By default one for each core, but one with policies in Python. Results do not
            depend on it.
        progress: By default, a terminal or a notebook shows a bar after half a second. `False`
            hides it, `True` forces it, and a function gets the share that is done, 0 to 1.

    Raises:
        ModelError: The model or a change has errors.
        Error: An argument is wrong, or does not fit the model.
    """

    origin: Import | None = None
    """For a model from `imported`: the notes, and the check against the traces."""

    def __init__(self, project: Project) -> None:
        """Use `load`, `from_yaml`, `from_dict` or `imported`."""
        if not isinstance(project, Project):
            raise TypeError("use Model.load, Model.from_yaml, Model.from_dict or Model.imported")
        wait(project.native().check())
        self._project = project

    @classmethod
    def load(cls, path: AnyPath, *, policies: Policies | None = None) -> Model:
        """Reads and checks a model file. `policies` are those in Python that it may name."""
        return cls(Project((File.read(path),), policies=dict(policies or {})))

    @classmethod
    def from_yaml(
        cls, text: str, *, path: AnyPath = "model.yaml", policies: Policies | None = None
    ) -> Model:
        """Checks the text of a model. `path` names it in messages; data files are beside it."""
        file = File(os.fspath(path), text.encode())
        return cls(Project((file,), policies=dict(policies or {})))

    @classmethod
    def from_dict(
        cls, model: Changes, *, path: AnyPath = "model.yaml", policies: Policies | None = None
    ) -> Model:
        """Checks a model that has the keys of a model file. See `from_yaml`."""
        return cls.from_yaml(_yaml.document(model), path=path, policies=policies)

    @staticmethod
    def examples() -> list[str]:
        """The names of the models that come with the package."""
        files = dict(_native.examples())
        return sorted(name.removesuffix(".yaml") for name in files if name.endswith(".yaml"))

    @classmethod
    def example(cls, name: str) -> Model:
        """One of the `examples`, such as `"checkout"`. Its `text` says what it shows."""
        files = {path: File(path, text.encode()) for path, text in _native.examples()}
        main = files.get(f"{name.removesuffix('.yaml')}.yaml")
        if main is None:
            raise ValueError(f"there is no example `{name}`; there are {', '.join(cls.examples())}")
        data = (it for it in files.values() if not it.given.endswith(".yaml"))
        return cls(Project((main, *(it for it in data if it.given.encode() in main.content))))

    @classmethod
    def imported(
        cls,
        files: AnyPath | Iterable[AnyPath],
        *,
        name: str | None = None,
        rate: str | None = None,
        workers: int | None = None,
        namespaces: Texts = (),
        metrics: Texts = (),
        aliases: Texts = (),
        set: Texts = (),
        time: str | None = None,
        verbose: bool = False,
        threads: int | None = None,
        progress: Progress = None,
    ) -> Model:
        """Builds a model from traces, manifests and configuration; see its `origin`.

        Args:
            files: Files and folders that describe one system.
            name: The model's name; by default that of the first file.
            rate: Requests of all workloads, such as `"200/s"`; sampled traces do not show it.
            workers: Concurrent requests per instance, for services whose files do not say.
            namespaces: The namespaces of Kubernetes that are read; by default all.
            metrics: Histograms of requests, such as `"shop_latency,route=action,unit=ms"`.
            aliases: The services that names in code stand for, such as `"paymentCB=payment"`.
            set: Known values, such as `"zones.vm.cores=1"`; they apply before anything is derived.
            time: Stop checking the model after this time, such as `"30s"`.
            verbose: Whether its `origin` prints all details, and not only one screen.
        """
        files = texts(files)
        if not files:
            raise ValueError("`files` is empty; name traces, manifests or configuration files")
        asked = request(
            "import",
            files=files,
            name=name,
            rate=optional(rate),
            workers=workers,
            namespaces=texts(namespaces),
            metrics=texts(metrics),
            aliases=texts(aliases),
            set=texts(set),
            time=optional(time),
            verbose=verbose,
        )
        origin = Import(Project((File("", b""),)).ask(asked, threads, progress))
        model = cls.from_yaml(origin.data["model"], path=f"{Path(name or 'imported').stem}.yaml")
        model.origin = origin
        return model

    @property
    def text(self) -> str:
        """The YAML, without the `changes`."""
        content = self._project.files[0].content
        is_wide = content.startswith((b"\xff\xfe", b"\xfe\xff"))
        return content.decode("utf-16" if is_wide else "utf-8-sig", errors="replace")

    @property
    def changes(self) -> dict[str, str]:
        """What `with_` has changed: YAML by path."""
        return dict(self._project.sets)

    def to_dict(self) -> dict[str, Any]:
        """The keys of the model with its `changes`, as `from_dict` takes them."""
        keys: dict[str, Any] = json.loads(wait(self._project.native().json()))
        return keys

    def with_(self, changes: Changes, *, policies: Policies | None = None) -> Model:
        """A checked copy with other values, as by `--set`.

        Args:
            changes: Values by path, such as `{"policies.charge.timeout": "300ms"}`. A string is
                YAML; numbers, booleans, timedeltas, lists and dicts are converted. `services.NAME`
                adds a whole service, `LIST.new` and `LIST.before_0` add an element such as a step,
                and `None` removes what is at the path.
            policies: Further policies and balancers in Python, by their names in the model.
        """
        return Model(self._project.changed(changes, policies))

    def check(self, *, places: bool = False) -> Check:
        """Lists what is probably unintended, what is assumed, and the scenarios.

        Args:
            places: Also lists the zone and the node of each instance.
        """
        return Check(self._project.ask(request("check", places=places)))

    def run(
        self,
        *,
        seed: int | None = None,
        replications: int | None = None,
        duration: Duration | None = None,
        warmup: Duration | None = None,
        load: str | None = None,
        scenario: str | None = None,
        split: int | None = None,
        as_assumed: bool = False,
        verbose: bool = False,
        threads: int | None = None,
        progress: Progress = None,
    ) -> Run:
        """Simulates the model.

        Args:
            replications: The number of independent runs; by default the model's.
            duration: Simulated time, warm-up included, such as `"10m"`; by default the model's.
            warmup: The time at the start that is not measured; by default the model's.
            scenario: One of the model's `scenarios`.
            split: Splits a long run into this many parallel parts, each with its own warm-up.
            verbose: Shows all SLOs, incidents and tables, and not only one screen.
        """
        asked = request(
            "run",
            seed=seed,
            replications=replications,
            duration=optional(duration),
            warmup=optional(warmup),
            scenario=scenario,
            split=split,
            as_assumed=as_assumed,
            verbose=verbose,
        )
        return Run(self._project.at(load).ask(asked, threads, progress))

    def explain(
        self,
        others: Mapping[str, Changes] | tuple[()] = (),
        *,
        seed: int | None = None,
        replications: int | None = None,
        duration: Duration | None = None,
        warmup: Duration | None = None,
        load: str | None = None,
        scenario: str | None = None,
        split: int | None = None,
        as_assumed: bool = False,
        no_cures: bool = False,
        verbose: bool = False,
        time: str | None = None,
        threads: int | None = None,
        progress: Progress = None,
    ) -> Explanation:
        """Runs the model as `run` does, then finds the root causes of incidents, and fixes.

        Args:
            others: Changes of your own by name, which are tested beside the fixes:
                `{"once": {"policies.charge.retry.attempts": 1}}`.
            no_cures: Does not search for fixes.
            verbose: Shows all details, and not only one screen.
            time: Stop after this time, such as `30s`, and show the results so far.
        """
        given = [_variant(name, changes) for name, changes in dict(others).items()]
        asked = request(
            "explain",
            seed=seed,
            replications=replications,
            duration=optional(duration),
            warmup=optional(warmup),
            scenario=scenario,
            split=split,
            as_assumed=as_assumed,
            no_fixes=no_cures,
            verbose=verbose,
            time=optional(time),
            **{"with": given},
        )
        return Explanation(self._project.at(load).ask(asked, threads, progress))

    def export(
        self,
        *,
        folder: AnyPath | None = None,
        rendered: AnyPath | None = None,
        k6: bool = False,
        load: str | None = None,
        threads: int | None = None,
        progress: Progress = None,
    ) -> Export:
        """Writes the values of an imported model as a diff of its files. Changes no file.

        Args:
            folder: The folder of the import, outside of which nothing is read; by default the
                current one, or the model's.
            rendered: A file with what the import read from standard input.
            k6: Writes a load test instead, whose thresholds are the predicted metrics.
        """
        folder, rendered = (None if it is None else os.fspath(it) for it in (folder, rendered))
        asked = request("export", folder=folder, rendered=rendered, k6=k6)
        return Export(self._project.at(load).ask(asked, threads, progress))

    def compare(
        self,
        others: Model | Iterable[Model] | Mapping[str, Model | Changes] = (),
        *,
        decision: str | None = None,
        setting: Texts = (),
        scenario: Texts = (),
        seed: int | None = None,
        replications: int | None = None,
        metrics: Texts = (),
        precision: str | None = None,
        max_replications: int = 200,
        correction: Literal["holm", "bonferroni"] = "holm",
        verbose: bool = False,
        load: str | None = None,
        as_assumed: bool = False,
        time: str | None = None,
        threads: int | None = None,
        progress: Progress = None,
    ) -> Comparison:
        """Runs this model and others with the same requests, and ranks them.

        Args:
            others: Models, which are called B, C and so on. Or, by name, models or changes of
                this one: `{"once": {"policies.charge.retry.attempts": 1}}`.
            decision: One of the model's `decisions`. Without anything else to compare, all of them
                are answered.
            setting: The options or scenarios of this model that are settings to choose from. With
                it, nothing unnamed is added, and the row without a fault is always there.
            scenario: The scenarios to compare them in, or `"all"`. Without `others` or `setting`,
                the scenarios that change neither faults nor load are the settings.
            replications: Runs of each setting, or with `precision` their initial number; by
                default the model's, or 10.
            metrics: Such as `"shoppers.latency.p99"`; by default each workload's main metrics.
            precision: Adds replications until the interval of a difference is this narrow:
                `"shoppers.latency.p99=5ms"`.
            max_replications: The most that `precision` leads to.
            correction: The correction for multiple comparisons.
            verbose: The text has every pair, and not only the ranked table.
            time: Stop after this time, such as `30s`, and show the results so far.
        """
        project, settings = self._beside(others, load)
        asked = request(
            "compare",
            settings=settings,
            seed=seed,
            replications=replications,
            metrics=texts(metrics),
            precision=precision,
            max_replications=max_replications,
            correction=correction,
            as_assumed=as_assumed,
            time=optional(time),
            decision=decision,
            setting=texts(setting) or None,
            scenario=texts(scenario),
            verbose=verbose,
        )
        return Comparison(project.ask(asked, threads, progress))

    def compare_under_faults(
        self,
        new: Model | Changes,
        *,
        tolerance: float = 1.0,
        max_replications: int = 32,
        load: str | None = None,
        seed: int | None = None,
        as_assumed: bool = False,
        time: str | None = None,
        threads: int | None = None,
        progress: Progress = None,
    ) -> Change:
        """Judges a change without faults, at twice the load, in scenarios, and as services fail.

        Args:
            new: The changed model, or the changes of this one.
            tolerance: Multiplies the differences that count as the same.
            max_replications: The maximum number of pairs of runs of each case.
            time: Stop after this time, such as `30s`, and show the results so far.
        """
        project, settings = self._beside([new], load)
        asked = request(
            "compare",
            under_faults=True,
            settings=settings,
            tolerance=tolerance,
            max_replications=max_replications,
            seed=seed,
            as_assumed=as_assumed,
            time=optional(time),
        )
        return Change(project.ask(asked, threads, progress))

    def _beside(self, others: Any, load: str | None) -> tuple[Project, list[dict[str, object]]]:
        """A project with the files of all models, and the other settings of a comparison."""
        if not isinstance(others, Mapping):
            is_list = isinstance(others, Iterable) and not isinstance(others, str)
            others = {_letter(at): it for at, it in enumerate(others if is_list else [others], 1)}
        project = self._project.at(load)
        settings: list[dict[str, object]] = []
        for name, other in others.items():
            if not isinstance(other, Model | Mapping):
                raise TypeError(
                    f"the setting `{name}` is {other!r}; "
                    "compare with models, or with {name: {path: value}}"
                )
            own = (other if isinstance(other, Model) else self.with_(other))._project.at(load)
            project, file = project.beside(own)
            settings.append({"name": str(name), "file": file, "set": own.written_sets()})
        return project, settings

    def __repr__(self) -> str:
        changes = "".join(f" --set {change}" for change in self._project.written_sets())
        return f"<Model {self._project.files[0].given}{changes}>"


def _variant(name: str, changes: Changes) -> str:
    """Named changes, as `--with` takes them."""
    if ":" in name or "=" in name:
        raise ValueError(f"the name `{name}` has `:` or `=`; choose one without them")
    sets = (f"{path}={_yaml.text(value, path)}" for path, value in changes.items())
    return f"{name}: {'; '.join(sets)}"


def _letter(position: int) -> str:
    """The name that the command gives to a setting."""
    return chr(ord("A") + position) if position < 26 else f"setting {position + 1}"
