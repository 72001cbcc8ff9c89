"""Models, their changes, and their errors."""

import os
import pickle
from datetime import timedelta
from pathlib import Path

import numpy
import pytest
from conftest import SHOP

import stormglass
from stormglass import Error, Experiment, Model, ModelError

FAIL = "services.web.endpoints.page.1.fail"


def test_a_dict_is_the_same_model(shop: Model) -> None:
    retry = {"attempts": numpy.int64(3), "backoff": timedelta(milliseconds=10), "jitter": "none"}
    steps = ({"compute": {"exponential": {"mean": "10ms"}}}, {"fail": numpy.float32(0.25)})
    users = {"target": "web.page", "policy": "patient", "arrivals": {"poisson": {"rate": "50/s"}}}
    model = Model.from_dict(
        {
            "name": "a: 'shop' # né",
            "run": {"duration": "20s", "warmup": "0s", "seed": 3},
            "policies": {"patient": [{"retry": retry}, {"timeout": "200ms"}]},
            "services": {"web": {"instances": 2, "workers": 2, "endpoints": {"page": steps}}},
            "workloads": {"users": users},
            "faults": [],
        }
    )
    run = model.run(seed=numpy.int32(3))
    assert run.data["model"] == "a: 'shop' # né"
    assert run.fingerprint == shop.with_({FAIL: "25%"}).run().fingerprint


def test_a_change_leaves_the_original(shop: Model) -> None:
    before = shop.run().fingerprint
    as_text = shop.with_({"policies.patient": "[{timeout: 5ms}]", FAIL: "0.001%"})
    as_data = shop.with_({"policies.patient": [{"timeout": "5ms"}], FAIL: 1e-5})
    assert as_text.run().fingerprint == as_data.run().fingerprint != before
    assert (shop.changes, shop.run().fingerprint) == ({}, before)


def test_a_model_outlasts_its_file_and_the_current_folder() -> None:
    Path("times.csv").write_text("1\n2\n3\n")
    Path("shop.yaml").write_text(
        SHOP.replace("poisson: {rate: 50/s}", "trace: {file: times.csv, column: 1, unit: s}")
    )
    model = Model.load("shop.yaml")
    Path("shop.yaml").unlink()
    os.mkdir("elsewhere")
    os.chdir("elsewhere")
    with pytest.warns(stormglass.ModelWarning, match="no request arrives after 3s") as caught:
        assert pickle.loads(pickle.dumps(model)).run()["users.issued"].mean == 3
    assert caught[0].filename == __file__


def test_a_mistake_has_its_place() -> None:
    with pytest.raises(ModelError) as caught:
        Model.from_yaml(SHOP.replace("workers", "wrokers"), path="mine.yaml")
    error = pickle.loads(pickle.dumps(caught.value))
    [mistake] = error.diagnostics
    assert (error.kind, mistake.file, mistake.line, mistake.column) == ("model", "mine.yaml", 10, 5)
    assert "`workers`" in mistake.help
    assert "wrokers: 2" in str(error)


def test_errors_name_what_is_wrong(shop: Model) -> None:
    with pytest.raises(ModelError, match=r"services\.web\.workers"):
        shop.with_({"services.web.workers": "many"})
    with pytest.raises(Error, match=r"^seed: "):
        shop.run(seed=-1)
    with pytest.raises(Error, match=r"^without: "):
        shop.capacity(without="planet:mars")
    with pytest.raises(Error, match=r"^threads: "):
        shop.run(threads=0)
    with pytest.raises(ModelError, match="cell 1"):
        stormglass.sweep(Experiment(shop, {"services.web.workers": [1, -1]}))
    with pytest.raises(TypeError, match="set"):
        shop.with_({"zones": {"a", "b"}})
    with pytest.raises(FileNotFoundError):
        Model.load("shopp.yaml")


def test_a_scenario_has_to_fit_only_when_it_is_run() -> None:
    model = Model.from_yaml(
        SHOP + "scenarios: {eager: {set: {policies.patient.retry.attempts: 0}}}"
    )
    assert model.run().verdict == "met"
    assert not model.check().valid
    with pytest.raises(ModelError):
        model.run(scenario="eager")


def test_an_imported_model_goes_back_into_its_files(tmp_path: Path) -> None:
    compose = tmp_path / "compose.yaml"
    compose.write_text("services:\n  web:\n    image: web\n    scale: 2\n")
    changed = Model.imported(compose).with_({"services.web.instances": 3})
    assert "-    scale: 2\n+    scale: 3\n" in changed.export(folder=tmp_path).diff
