"""Arguments, defaults and attributes are those of the library's schemas."""

import inspect
import json
from collections.abc import Callable
from typing import Any

import pytest
from conftest import Command

import stormglass
from stormglass import Model
from stormglass._searches import Searches

QUESTIONS = {
    "check": (Model.check, stormglass.Check),
    "run": (Model.run, stormglass.Run),
    "explain": (Model.explain, stormglass.Explanation),
    "trace": (Model.trace, stormglass.Traces),
    "compare": (Model.compare, stormglass.Comparison),
    "sweep": (stormglass.sweep, stormglass.Sweep),
    "capacity": (Model.capacity, stormglass.Capacity),
    "stability": (Model.stability, stormglass.Stability),
    "size": (Model.size, stormglass.Size),
    "tune": (stormglass.tune, stormglass.Tune),
    "weakest": (Model.weakest, stormglass.Weakest),
    "review": (Model.review, stormglass.Review),
    "fit": (Model.fit, stormglass.Fit),
    "export": (Model.export, stormglass.Export),
    "import": (Model.imported, stormglass.Import),
}
ONLY_OF_THE_COMMAND = {"new", "replay", "validate"}
ONLY_OF_THE_PAGE = {"complete", "cures", "edit", "outline", "proof", "tables", "view"}
#: Arguments that are no keys of a request.
OWN = {"self", "experiment", "new", "load", "threads", "progress", "client", "out"}
#: Keys that have no argument: models stand for those of settings, and `with` is a keyword.
HIDDEN = {
    "capacity": {"others", "with", "settings"},
    "compare": {"with", "settings", "pairs_only", "under_faults", "tolerance"},
    "explain": {"with", "no_fixes"},
}


def by_question(command: Command, schema: str, union: str) -> dict[str, dict[str, Any]]:
    """The keys of each request or result."""
    defs = json.loads(command("schema", schema).stdout)["$defs"]

    def keys(node: dict[str, Any]) -> dict[str, Any]:
        if "$ref" in node:
            return keys(defs[node["$ref"].split("/")[-1]])
        found: dict[str, Any] = dict(node.get("properties", {}))
        for alternative in node.get("anyOf", []):
            found |= keys(alternative)
        return found

    return {
        name: keys(it) for one in defs[union]["oneOf"] for name, it in one["properties"].items()
    }


def defaults(method: Callable[..., Any]) -> dict[str, Any]:
    """Those of the arguments that stand for keys, all of which the docstrings must describe."""
    found = {
        name: [] if it.default in ((), it.empty) else it.default
        for name, it in inspect.signature(method).parameters.items()
        if name not in OWN
    }
    told = f"{method.__doc__}{Model.__doc__}{Model.run.__doc__ if method is Model.explain else ''}"
    assert [name for name in found if f"{name}:" not in told] == []
    return found


@pytest.mark.parametrize("question", QUESTIONS)
def test_arguments_and_defaults(command: Command, question: str) -> None:
    requests = by_question(command, "message", "Request")
    generated = requests.keys() & vars(Searches)
    assert requests.keys() == QUESTIONS.keys() | generated | ONLY_OF_THE_COMMAND | ONLY_OF_THE_PAGE
    keys = requests[question]
    expected = {
        key: it["default"] for key, it in keys.items() if key not in HIDDEN.get(question, ())
    }
    if question == "explain":
        expected |= {"others": keys["with"]["default"], "no_cures": keys["no_fixes"]["default"]}
    if question == "compare":
        # An empty list is sent as null.
        expected |= {"setting": [], "max_replications": 200}
        assert "by default 200 with" in keys["max_replications"]["description"]
    method, _ = QUESTIONS[question]
    assert defaults(method) == expected


def test_a_comparison_under_faults_has_the_keys_that_apply_to_it(command: Command) -> None:
    keys = by_question(command, "message", "Request")["compare"]
    expected = {key: keys[key]["default"] for key in ("tolerance", "seed", "as_assumed", "time")}
    assert defaults(Model.compare_under_faults) == expected | {"max_replications": 32}
    assert "32 of each case" in keys["max_replications"]["description"]


def test_declared_attributes_are_keys_of_the_results(command: Command) -> None:
    results = by_question(command, "reply", "AnyResult")
    classes = [(question, result) for question, (_, result) in QUESTIONS.items()]
    for question, result in [*classes, ("compare", stormglass.Change)]:
        assert inspect.get_annotations(result).keys() <= results[question].keys(), question
