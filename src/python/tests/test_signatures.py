"""Arguments, defaults and attributes are those of the library's schemas."""

import inspect
import json
from typing import Any

import pytest
from conftest import Command

import stormglass
from stormglass import Model
from stormglass._searches import Searches

QUESTIONS = {
    "check": (Model.check, stormglass.Check),
    "run": (Model.run, stormglass.Run),
    "diagnose": (Model.explain, stormglass.Explanation),
    "trace": (Model.trace, stormglass.Traces),
    "rank": (Model.compare, stormglass.Comparison),
    "sweep": (stormglass.sweep, stormglass.Sweep),
    "capacity": (Model.capacity, stormglass.Capacity),
    "stability": (Model.stability, stormglass.Stability),
    "size": (Model.size, stormglass.Size),
    "tune": (stormglass.tune, stormglass.Tune),
    "change": (Model.compare_under_faults, stormglass.Change),
    "weakest": (Model.weakest, stormglass.Weakest),
    "review": (Model.review, stormglass.Review),
    "fit": (Model.fit, stormglass.Fit),
    "export": (Model.export, stormglass.Export),
    "import": (Model.imported, stormglass.Import),
}
ONLY_OF_THE_COMMAND = {"capacities", "explain", "replay", "scenarios", "synthetic", "validate"}
ONLY_OF_THE_PAGE = {"compare", "complete", "cures", "edit", "outline", "proof", "tables", "view"}
#: Arguments that are no keys of a request.
OWN = {"self", "experiment", "new", "load", "threads", "progress", "client", "out"}
#: Keys that have no argument: models stand for those of settings; `explain` has those of `run`.
HIDDEN = {
    "rank": {"compare", "with", "settings"},
    "change": {"others", "with", "settings"},
    "diagnose": {"explain", "run", "with"},
}


def by_question(command: Command, schema: str, union: str) -> dict[str, dict[str, Any]]:
    """The keys of each request or result."""
    defs = json.loads(command("schema", schema).stdout)["$defs"]

    def keys(node: dict[str, Any]) -> dict[str, Any]:
        return (
            keys(defs[node["$ref"].split("/")[-1]])
            if "$ref" in node
            else node.get("properties", {})
        )

    return {
        name: keys(it) for one in defs[union]["oneOf"] for name, it in one["properties"].items()
    }


@pytest.mark.parametrize("question", QUESTIONS)
def test_arguments_and_defaults(command: Command, question: str) -> None:
    requests = by_question(command, "message", "Request")
    generated = requests.keys() & vars(Searches)
    assert requests.keys() == QUESTIONS.keys() | generated | ONLY_OF_THE_COMMAND | ONLY_OF_THE_PAGE
    inner = {"diagnose": requests["explain"] | requests["run"], "rank": requests["compare"]}
    keys = requests[question] | inner.get(question, {})
    expected = {
        key: it["default"] for key, it in keys.items() if key not in HIDDEN.get(question, ())
    }
    if question == "diagnose":
        # `with` is a keyword of Python.
        expected["others"] = keys["with"]["default"]
    if question == "rank":
        # An empty list is sent as null.
        expected["setting"] = []
    method, _ = QUESTIONS[question]
    found = {
        name: [] if it.default in ((), it.empty) else it.default
        for name, it in inspect.signature(method).parameters.items()
        if name not in OWN
    }
    assert found == expected
    told = f"{method.__doc__}{Model.__doc__}{Model.run.__doc__ if question == 'diagnose' else ''}"
    assert [name for name in found if f"{name}:" not in told] == []


def test_declared_attributes_are_keys_of_the_results(command: Command) -> None:
    results = by_question(command, "reply", "AnyResult")
    for question, (_, result) in QUESTIONS.items():
        assert inspect.get_annotations(result).keys() <= results[question].keys(), question
