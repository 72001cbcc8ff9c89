#!/usr/bin/env python3
"""Imports each recorded system from each kind of input, and prints one table of the results."""

import argparse
import json
import statistics
import sys
import tempfile
from pathlib import Path

if not __package__:  # It runs as a script.
    sys.path[0] = str(Path(__file__).resolve().parent.parent)

from prediction import public
from prediction.accuracy import is_plain, judge
from prediction.model import Json, Model, Refused, call

COMPOSE = "app/docker-compose.yml"
ON_ONE_CORE = [["calm"], ["busy"], ["metrics/calm.json.gz"], ["calm", "load/k6.csv.gz"]]
INPUTS = {
    "hotrod": [["calm"], ["busy"], ["no-lock-busy"]],
    "hotel": [["calm"], ["busy"], ["calm", "cpu.prom", "docker-compose.yml"]],
    "shop": [["calm", COMPOSE], ["busy", COMPOSE]],
    "quotes": [["calm", COMPOSE, "app/default.conf"]],
    "notes": [["calm", COMPOSE]],
    "photos": [[*names, COMPOSE] for names in ON_ONE_CORE],
    "forum": [[*names, COMPOSE] for names in ON_ONE_CORE],
}
RECORDED_FIXES = {"no-lock-busy": "no_lock"}
HEADER = """\
| system | imported from | latency error | metrics that agree | capacity | real | range | width | inside |
| --- | --- | ---: | ---: | ---: | ---: | ---: | ---: | --- |"""


def latency_cells(system: str, model: Model, measured: Json) -> list[str]:
    if system in public.SYSTEMS:
        metrics = list(public.metrics(system, model, measured))
        errors = [metric.error() for metric in metrics if metric.is_latency]
        agreeing = f"{sum(metric.agrees() for metric in metrics)} of {len(metrics)}"
    else:
        errors, agreeing = [], ""
        for scenario in measured["scenarios"]:
            if is_plain(scenario) or model.takes(model.settings(scenario), scenario["duration_s"]):
                errors += judge(model.predict(scenario), scenario, measured)[0]
    return [f"{100 * statistics.median(errors):.0f} %", agreeing]


def capacity_cells(imported: Json, real: float) -> list[str]:
    """The load at which the model saturates, beside the highest throughput of the real system."""
    figures = imported["assumptions"]["figures"]
    figure = next(each for each in figures if each["metric"] == "capacity")
    capacity, low, high = figure["value"], figure["low"], figure["high"]
    width, inside = f"{high / low:.1f}" if low else "", "yes" if low <= real <= high else "no"
    return [f"{capacity:.1f}/s", f"{real:.1f}/s", f"{low:.1f} to {high:.1f}", width, inside]


def row(binary: str, system: str, names: list[str], file: Path) -> list[str]:
    folder = Path(__file__).parent / system
    measured = json.loads((folder / "measured.json").read_text())
    if fix := RECORDED_FIXES.get(names[0]):
        measured = public.recorded_with(fix, measured)
    rates = measured["traced_rate"]
    files = [folder / (f"traces/{name}.json.gz" if name in rates else name) for name in names]
    options = [f"--rate={rates[name]}/s" for name in names if name in rates]
    imported = json.loads(call(binary, "import", *files, *options, "--format=json", "--out", file))
    model = Model(binary, file, measured["scenarios"][0].get("requests", {}))
    cells = latency_cells(system, model, measured) + capacity_cells(imported, measured["capacity"])
    return [system, ", ".join(names), *cells]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", help="stormglass")
    parser.add_argument("--only", nargs="+", choices=INPUTS, default=INPUTS, help="some systems")
    arguments = parser.parse_args()
    print(HEADER)
    for system in arguments.only:
        for names in INPUTS[system]:
            with tempfile.TemporaryDirectory() as work:
                cells = row(arguments.binary, system, names, Path(work, "model.yaml"))
            print(f"| {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    try:
        main()
    except Refused as error:
        sys.exit(str(error))
