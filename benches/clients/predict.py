"""Prints what stormglass predicts for models of this folder, in the form of predicted.csv.

Usage: python3 predict.py STORMGLASS MODEL...
"""

import json
import subprocess
import sys
import tempfile
from pathlib import Path


def predict(program: Path, model: Path) -> dict[str, float]:
    """The attempts per request, and the share of requests that fail."""
    with tempfile.TemporaryDirectory() as folder:
        command = [str(program), "run", str(model), "--format", "json"]
        run = json.loads(subprocess.check_output(command, cwd=folder))
    workload = run["workloads"]["w"]
    return {
        "attempts": run["calls"]["w->s.e"]["attempts"] / workload["issued"],
        "failed": sum(workload["failed"].values()) / workload["issued"],
    }


def main() -> None:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    program, *models = (Path(argument).resolve() for argument in sys.argv[1:])
    print("case,figure,predicted")
    for model in models:
        for figure, value in predict(program, model).items():
            print(f"{model.stem},{figure},{value:.4f}")


if __name__ == "__main__":
    main()
