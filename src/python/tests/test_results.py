"""Figures, frames, and what a notebook shows."""

import json
import pickle
from pathlib import Path

import pandas
import polars
import pytest
from conftest import Command

import stormglass
from stormglass import Error, Experiment, Model


def test_figures_by_name(shop: Model) -> None:
    run = shop.run(replications=8)
    availability = run["users.availability"]
    # Three attempts that each fail one time in five.
    assert availability.low < 1 - 0.2**3 < availability.high
    assert (availability.unit, run["users.latency.p99"].unit, run.verdict) == ("ratio", "ms", "met")
    assert shop.run(load="20x").verdict == "missed"
    with pytest.raises(KeyError, match=r"users\.latency\.p99"):
        run["users.p99"]
    with pytest.raises(AttributeError):
        _ = run.fingreprint


def test_frames_of_a_run(shop: Model) -> None:
    run = shop.run()
    for frame in (run.to_pandas(), run.to_polars()):
        means = dict(zip(frame["metric"], frame["mean"], strict=True))
        assert means["users.throughput"] == run["users.throughput"].mean
    assert run.to_pandas()["low"].dtype == float
    assert run.to_polars()["low"].dtype == polars.Float64
    saved = pandas.read_csv(run.save() / "timeseries.csv")
    pandas.testing.assert_frame_equal(run.to_pandas("timeseries"), saved, check_dtype=False)
    with pytest.raises(Error, match="timeseries"):
        run.to_pandas("series")


def test_frames_of_a_sweep_are_its_parquet_files(shop: Model) -> None:
    vary = {
        "policies.patient.timeout": ["300ms", "1s"],
        "services.web.workers": [1, 2],
        "policies.patient.retry.attempts": {"1": 1, "2": 3},
    }
    swept = stormglass.sweep(
        Experiment(shop, vary, replications=2, metrics="users.throughput"), out="out"
    )
    for table in swept.tables:
        assert swept.to_polars(table).equals(polars.read_parquet(f"out/{table}.parquet"))
    assert set(swept.to_pandas()["policies.patient.timeout"]) == {300.0, 1000.0}


def test_a_notebook_shows_verdicts_and_charts_but_no_markup_of_the_model(shop: Model) -> None:
    run = shop.with_({"name": "<script>"}).run()
    shown = run._repr_html_()
    assert "availability" in shown and "&lt;script&gt;" in shown
    assert "<script" not in shown and "\x1b" not in shown
    assert shown.count("<img") == len(run.charts) > 2
    assert run.charts["latency"].png.startswith(b"\x89PNG")


def test_a_notebook_shows_a_sweep(shop: Model) -> None:
    swept = stormglass.sweep(Experiment(shop, {"services.web.workers": [2, 4]}, replications=2))
    assert swept._repr_html_().count("<img") == len(swept.charts) > 0


def test_a_cure_can_be_applied() -> None:
    slow = Model.from_dict(
        {
            "run": {"duration": "10s"},
            "slo": {"availability": "99%"},
            "policies": {"hasty": [{"timeout": "20ms"}]},
            "services": {
                "api": {"endpoints": {"get": [{"call": "db.get", "policy": "hasty"}]}},
                "db": {"workers": 9, "endpoints": {"get": [{"compute": "30ms"}]}},
            },
            "workloads": {"u": {"target": "api.get", "closed": {"users": 2}}},
        }
    )
    settings = slow.explain().cures[0]["settings"]
    assert list(settings) == ["policies.hasty.timeout"]
    assert slow.with_(settings).run()["u.availability"].mean == 1
    tested = slow.explain({"mine": settings, "shorter": {"policies.hasty.timeout": "1ms"}})
    assert tested.cures[0]["name"] == "mine"
    assert [it["name"] for it in tested.data["search"]["declined"]] == ["shorter"]


def test_the_command_reads_a_saved_run(shop: Model, command: Command) -> None:
    # Left to themselves, `run` and `explain` choose different numbers of runs.
    run = shop.run(replications=20)
    assert run.save() == Path("output/shop")
    explained = command("explain", "output/shop", "--no-fixes", "--format", "json").stdout
    assert json.loads(explained) == shop.explain(replications=20, no_cures=True).data

    def unconfirmed(part: dict[str, object]) -> dict[str, object]:
        return part | {"confirmed": None, "rerun": None} if "rerun" in part else part

    # The explanation of a finished run simulates nothing, so it confirms no setting.
    assert json.loads(explained, object_hook=unconfirmed) == run.explain().data
    assert "<title>Monday" in run.report("Monday")


def test_a_pickled_result_keeps_its_figures(shop: Model) -> None:
    run = shop.run()
    copy = pickle.loads(pickle.dumps(run))
    assert (copy.fingerprint, copy.metrics, str(copy)) == (run.fingerprint, run.metrics, str(run))
    with pytest.raises(Error, match="pickled"):
        copy.report()


def test_a_pickled_result_keeps_its_tables(shop: Model) -> None:
    compared = shop.compare({"B": {"services.web.workers": 3}}, replications=2)
    swept = stormglass.sweep(
        Experiment(shop, {"run.seed": [1]}, replications=1, metrics="users.issued")
    )
    for result, table in ((shop.run(), "timeseries"), (compared, None), (swept, None)):
        copy = pickle.loads(pickle.dumps(result))
        assert copy.to_pandas(table).equals(result.to_pandas(table))


def test_a_figure_is_formatted_as_its_mean() -> None:
    figure = stormglass.Figure(0.12345, None, None, "ratio")
    assert f"{figure:.3f} {figure:.0%} {round(figure, 2)} {figure}" == f"0.123 12% 0.12 {figure!r}"


def test_a_sweep_has_the_share_of_each_factor(shop: Model) -> None:
    vary = {"policies.patient.retry.attempts": [1, 3], "services.web.workers": [50, 60]}
    experiment = stormglass.Experiment(shop, vary, replications=4, metrics=["users.availability"])
    effects = stormglass.sweep(experiment).to_columns("effects")
    assert effects["factor"][:2] == list(vary)
    # The availabilities are 80 % and 99.2 %, each with a standard deviation of at most 1.3 points.
    assert effects["share"] == pytest.approx([0.99, 0, 0.01], abs=0.02)
    assert effects["total"][:2] == pytest.approx([0.99, 0], abs=0.02)
