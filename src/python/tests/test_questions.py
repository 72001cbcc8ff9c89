"""Every question gives what the command gives."""

import json
import os
import subprocess
from collections.abc import Callable
from datetime import timedelta
from pathlib import Path

import pytest
from conftest import SHOP, Command, files_in

import stormglass
from stormglass import Experiment, Model, Result

PAUSE = "[{at: 5s, for: 2s, pause: {service: web}}]"
CASES: dict[str, Callable[[Model], Result]] = {
    "run": lambda model: model.run(),
    "run --seed 9 --replications 3 --load 2x --duration 10s --warmup 1s": lambda model: model.run(
        seed=9, replications=3, load="2x", duration=timedelta(seconds=10), warmup="1s"
    ),
    "trace --slowest 1": lambda model: model.trace(slowest=1),
    "compare --with once:policies.patient.retry.attempts=1": lambda model: model.compare(
        {"once": {"policies.patient.retry.attempts": 1}}
    ),
    "capacity --without instance:web-1 --points 2 --max-replications 8": lambda model: (
        model.capacity(without="instance:web-1", points=2, max_replications=8)
    ),
    "compare --under-faults --with policies.patient.retry.attempts=1": lambda model: (
        model.compare_under_faults({"policies.patient.retry.attempts": 1})
    ),
    "weakest --max-faults 1 --effort 0.2 --load 4/s": lambda model: model.weakest(
        max_faults=1, effort=0.2, load="4/s"
    ),
    "review --growth 5%/month --effort 0.1 --load 4/s --set services.web.workers=1": lambda model: (
        model.with_({"services.web.workers": 1}).review(growth="5%/month", effort=0.1, load="4/s")
    ),
    "size --load 4x --vary services.web.workers=1..8": lambda model: model.size(
        load="4x", vary={"services.web.workers": (1, 8)}
    ),
}


@pytest.mark.parametrize("line", CASES)
def test_the_same_json(shop: Model, command: Command, line: str) -> None:
    code = 3 if "--under-faults" in line else 0  # The change is for the worse.
    expected = json.loads(command(*line.split(), "shop.yaml", "--format", "json", code=code).stdout)
    result = CASES[line](shop)
    if "context" in expected:
        # Python spells the setting of the same command in its own way.
        expected["context"]["command"] = expected["context"]["command"].replace(
            "once:policies.patient.retry.attempts=1", "'once: policies.patient.retry.attempts=1'"
        )
    assert result.data | {"wall_s": 0} == expected | {"wall_s": 0}
    assert not Path("output").exists()
    assert any(result.save().iterdir())
    for table in result.tables:
        assert result.to_pandas(table).shape == result.to_polars(table).shape


def test_stability(shop: Model, command: Command) -> None:
    found = shop.with_({"faults": PAUSE, "run.duration": "1m"}).stability(
        loads=["1x", "3x"], triggers="1s", vary={"services.web.workers": [2, 3]}, replications=1
    )
    line = "stability shop.yaml --load 1x,3x --trigger 1s --vary services.web.workers=2,3"
    more = "--replications 1 --format json --set run.duration=1m --set"
    assert found.data == json.loads(command(*line.split(), *more.split(), f"faults={PAUSE}").stdout)


def test_the_fingerprint_of_another_build(root: Path) -> None:
    program = os.environ.get("STORMGLASS") or pytest.skip("STORMGLASS names no executable")
    checkout = root / "models/checkout.yaml"
    printed = subprocess.check_output([program, "run", checkout, "--format", "json"])
    assert Model.load(checkout).run().fingerprint.encode() in printed


def test_models_with_changes_of_their_own_are_compared(shop: Model) -> None:
    first = shop.with_({"services.web.workers": 1})
    second = shop.with_({"policies.patient.timeout": "20ms"})
    same_name = Model.from_yaml(SHOP.replace("20%", "40%"), path="shop.yaml")
    models = [first, second, same_name]
    settings = first.compare(models[1:], replications=2).settings
    assert [it["name"] for it in settings] == ["shop", "B", "C"]
    alone = [model.run(replications=2).fingerprint for model in models]
    assert [it["fingerprint"] for it in settings] == alone
    assert len(set(alone)) == 3


def test_a_sweep_writes_the_folder_of_the_command(command: Command) -> None:
    Path("e.yaml").write_text("{model: shop.yaml, vary: {run.load: [1x, 2x]}, replications: 2}")
    command("sweep", "e.yaml", "--out", "command", "--set", "run.seed=5")
    experiment = Experiment.load("e.yaml").with_({"run.seed": 5})
    assert stormglass.sweep(experiment, out="kept").folder == Path("kept")
    stormglass.sweep(experiment).save("saved")
    assert files_in("kept") == files_in("saved") == files_in("command")


def test_tune(shop: Model, command: Command) -> None:
    path = "services.web.workers"
    Path("e.yaml").write_text(f"{{model: shop.yaml, vary: {{{path}: [1, 2, 3]}}}}")
    found = stormglass.tune("e.yaml", minimize=path)
    assert found.data == json.loads(
        command("tune", "e.yaml", "--minimize", path, "--format", "json").stdout
    )
    assert (
        stormglass.tune(Experiment(shop, {path: [1, 2, 3]}), minimize=path).settings
        == found.settings
    )
    assert shop.with_(found.settings).run(replications=4).verdict == "met"
    assert (found.save() / "tune.csv").exists()


def test_tune_takes_a_model(shop: Model) -> None:
    found = stormglass.tune(shop, settings=4)
    assert "policies.patient.retry.attempts" in [path["path"] for path in found.data["paths"]]
    assert stormglass.tune("shop.yaml", settings=4).data == found.data


def test_a_cell_is_a_run(shop: Model) -> None:
    model = shop.with_({"run.seed": 8})
    vary = {"services.web.workers": range(1, 3), "policies.patient.timeout": ["20ms", "1s"]}
    swept = stormglass.sweep(Experiment(model, vary, replications=2))
    assert len(swept.cells) == 4
    for cell in swept.cells:
        run = model.with_(cell.settings).run(replications=2)
        assert (cell.fingerprint, cell.verdict) == (run.fingerprint, run.verdict)
        assert cell["users.throughput"] == run["users.throughput"]


def test_a_fit_finds_the_value_that_made_the_figures(shop: Model) -> None:
    # Three attempts that each fail one time in two leave 7 of 8 requests answered.
    Path("measured.csv").write_text("metric,value\nusers.availability,0.875\n")
    path = "services.web.endpoints.page.1.fail"
    fit = shop.fit("measured.csv", unknowns={path: ("10%", "90%")})
    availability = shop.with_(fit.settings).run(replications=8)["users.availability"]
    assert availability.mean == pytest.approx(0.875, abs=0.03)


def test_an_imported_model_is_that_of_the_command(root: Path, command: Command) -> None:
    compose = root / "benches/prediction/shop/app/docker-compose.yml"
    model = Model.imported(compose, name="compose", rate="10/s")
    command("import", compose, "--rate", "10/s", "--out", "compose.yaml")
    assert model.text == Path("compose.yaml").read_text()
    assert model.origin and model.origin.notes


def test_settings_are_compared_in_scenarios(command: Command) -> None:
    scenarios = "{busy: {set: {run.load: 2x}}, small: {set: {services.web.workers: 1}}}"
    Path("shop.yaml").write_text(f"{SHOP}\nscenarios: {scenarios}\n")
    model = Model.load("shop.yaml")
    words = ["compare", "shop.yaml", "--scenario", "all", "--replications", "2", "--format", "json"]
    table = json.loads(command(*words).stdout)["by_scenario"]
    in_all = model.compare(scenario="all", replications=2)
    assert (in_all.by_scenario, in_all.tables[0]) == (table, "scenarios")
    own = model.compare({"small": {"services.web.workers": 1}}, scenario="busy", replications=2)
    assert own.differences == table["scenarios"][1]["differences"]
    assert own.tables[0] == "differences"
