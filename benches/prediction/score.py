#!/usr/bin/env python3
"""Imports a system's recordings and files, edits nothing, and compares the model with it."""

import argparse
import json
import sys
import tempfile
import time
from pathlib import Path

if not __package__:  # It runs as a script.
    sys.path[0] = str(Path(__file__).resolve().parent.parent)

from prediction.accuracy import score_capacity, score_scenarios
from prediction.cluster import go_first
from prediction.model import Model, Refused, call
from prediction.system import find


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("binary", help="stormglass")
    parser.add_argument("folder", type=Path, help="that of a system")
    parser.add_argument("files", nargs="+", help="relative to it; `calm` and `busy` are traces")
    parser.add_argument("--advice", action="store_true", help="try advice on the real system")
    parser.add_argument("--minutes", type=float, default=7.5, help="for --advice to aim at")
    parser.add_argument("--first", action="store_true", help="take the CPU first (needs root)")
    arguments = parser.parse_args()
    deadline = time.monotonic() + 60 * arguments.minutes
    folder: Path = arguments.folder.resolve()
    traces = {name: folder / "traces" / f"{name}.json.gz" for name in ("calm", "busy")}
    files = [traces.get(name, folder / name) for name in arguments.files]
    if missing := [file for file in files if not file.exists()]:
        sys.exit(f"{missing[0]} is missing: see `python3 -m prediction.measure --help`")
    if arguments.advice and not find(folder.name).objectives:
        sys.exit(f"{folder.name} has no objectives, which --advice needs")
    if arguments.first:
        go_first()
    measured = json.loads((folder / "measured.json").read_text())
    with tempfile.TemporaryDirectory() as work:
        file = Path(work, "model.yaml")
        rates = [f"--rate={measured['traced_rate'][it]}/s" for it in traces if traces[it] in files]
        call(arguments.binary, "import", *files, *rates[:1], "--out", file)
        model = Model(arguments.binary, file, measured["scenarios"][0]["requests"])
        score_scenarios(model, measured)
        score_capacity(model, measured)
        if arguments.advice:
            from prediction.trials import score_advice  # Only this needs other packages.

            score_advice(model, folder.name, measured, deadline, arguments.first)


if __name__ == "__main__":
    try:
        main()
    except Refused as error:
        sys.exit(str(error))
