"""Runs k6 and Locust against a system, and keeps their results as they write them."""

import csv
import gzip
import json
import os
import subprocess
from pathlib import Path
from typing import Any

from .cluster import HERE
from .rig import Variant

K6 = "k6 run --quiet --no-usage-report --address= --out csv=k6.csv.gz"
LOCUST = "locust --headless --only-summary --exit-code-on-error 0 --csv locust --csv-full-history"


def requests_of(tool: str, folder: Path) -> int:
    if tool == "k6":
        return gzip.decompress((folder / "k6.csv.gz").read_bytes()).count(b"\nhttp_reqs,")
    *_, total = csv.DictReader((folder / "locust_stats.csv").read_text().splitlines())
    return int(total["Request Count"])


def record(variant: Variant, capacity: float, folder: Path) -> dict[str, Any]:
    system, results = variant.system, folder / "load"
    results.mkdir(exist_ok=True)
    rates = [round(share * capacity) for share in (0.2, 0.35, 0.5, 0.65, 0.8)]
    steps = {"step_s": 20, "rates": rates}
    shares = {request.name: request.share for request in system.requests}
    plan = json.dumps(steps | {"host": f"http://127.0.0.1:{system.port}", "shares": shares})
    commands = {
        "k6": [*K6.split(), str(HERE / "k6.js")],
        "locust": [*LOCUST.split(), "--locustfile", str(HERE / "locustfile.py")],
    }
    cpu_ms = {}
    for tool, command in commands.items():
        variant.settle()
        before = variant.cluster.cpu_seconds()
        subprocess.run(command, cwd=results, env=os.environ | {"PLAN": plan}, check=True)
        cpu = variant.cluster.cpu_seconds() - before
        cpu_ms[tool] = round(1000 * cpu / requests_of(tool, results), 1)
        variant.recover(is_overloaded=False)
    return {"load": steps | {"cpu_ms_per_request": cpu_ms}}
