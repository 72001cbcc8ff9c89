#!/usr/bin/env python3
"""Times every command through the program, Python, JSON and WebAssembly, for docs/performance.md.

    benches/interfaces.py PROGRAM PYTHON ENGINE [--only COMMAND ...] [--services N ...]

PYTHON is an interpreter with the package, and ENGINE the engine.wasm of src/wasm/build. JSON goes
to `stormglass ui`. The page's worker runs in Node.js, which has the same engine as Chromium. All
times are CPU time on one thread, and include the start of the process.
"""

import argparse
import json
import os
import subprocess
import tempfile
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import urlsplit
from urllib.request import ProxyHandler, build_opener

from commands import COMMANDS, TRIGGER, cpu_seconds, create_model, written

WORKER = Path(__file__).resolve().parents[1] / "src/ui/page/worker.js"
HOST = """
const { readFileSync } = require("fs"), [, worker, engine] = process.argv;
globalThis.postMessage = data => "fraction" in data || process.exit(data.reply?.includes('"answer"') ? 0 : 1);
eval(readFileSync(worker, "utf8"));
const module = new WebAssembly.Module(readFileSync(engine));
onmessage({ data: { module, message: readFileSync("message.json") } });
"""
# Short runs and a low effort keep the searches affordable in WebAssembly.
SHORT_RUN = ("duration: 30s, warmup: 5s", "duration: 20s, warmup: 1s, load: 0.2x")
LOW_EFFORT = 0.1
# The page has requests of its own for what `check` and `explain` show, and lacks the others.
NOT_IN_BROWSER = {"check", "explain", "trace", "sweep", "tune"}


@dataclass
class Question:
    """A command of commands.py for the other interfaces."""

    python: str
    request: dict[str, object] = field(default_factory=dict)
    main: str = "model.yaml"
    sets: list[str] = field(default_factory=list)


QUESTIONS = {
    "check": Question("model.check()"),
    "run": Question("model.run()"),
    "trace": Question("model.trace()"),
    "explain": Question("model.explain(scenario='busiest slow')", {"scenario": "busiest slow"}),
    "compare": Question(
        "model.compare({'more': {'services.gateway.instances': 3}})",
        {"with": ["services.gateway.instances=3"]},
    ),
    "sweep": Question("sweep('knobs.yaml')", main="knobs.yaml"),
    "tune": Question(
        "tune('knobs.yaml', minimize='users.latency.p99')",
        {"minimize": ["users.latency.p99"]},
        "knobs.yaml",
    ),
    "size": Question("model.size(load='2x')", sets=["run.load=2x"]),
    "capacity": Question("model.capacity()"),
    "stability": Question(
        f"model.with_({{'faults': '[{TRIGGER}]'}}).stability()", sets=[f"faults=[{TRIGGER}]"]
    ),
    "weakest": Question(f"model.weakest(effort={LOW_EFFORT})", {"effort": LOW_EFFORT}),
    "review": Question(f"model.review(effort={LOW_EFFORT})", {"effort": LOW_EFFORT}),
}


def server_seconds(program: str, message: bytes, folder: Path) -> float | None:
    """None if the reply is an error."""
    command = [program, "ui", "model.yaml", "--no-open", "--port", "0"]
    one_thread = {**os.environ, "RAYON_NUM_THREADS": "1"}
    server = subprocess.Popen(
        command,
        cwd=folder,
        env=one_thread,
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        text=True,
    )
    try:
        words = (word for line in server.stdout or () for word in line.split())
        page = urlsplit(next(word for word in words if word.startswith("http://")))
        address = page._replace(path="/ask").geturl()
        with build_opener(ProxyHandler({})).open(address, message) as response:
            reply = json.loads(response.read().splitlines()[-1])
    finally:
        server.kill()
        _, status, usage = os.wait4(server.pid, 0)
        server.returncode = os.waitstatus_to_exitcode(status)
    return usage.ru_utime + usage.ru_stime if "answer" in reply else None


def row(name: str, args: argparse.Namespace, folder: Path) -> list[str]:
    question = QUESTIONS[name]
    effort = ["--effort", str(LOW_EFFORT)] if "effort" in question.request else []
    script = f"from stormglass import *; model = Model.load('model.yaml'); repr({question.python})"
    message = {
        "request": {name: question.request},
        "main": question.main,
        "files": {file.name: file.read_text() for file in folder.glob("*.yaml")},
        "set": question.sets,
    }
    text = json.dumps(message).encode()
    (folder / "message.json").write_bytes(text)
    seconds = [
        cpu_seconds([args.program, *COMMANDS[name], *effort], folder),
        cpu_seconds([args.python, "-c", script], folder),
        server_seconds(args.program, text, folder),
    ]
    if name in NOT_IN_BROWSER:
        return [*map(written, seconds), "none"]
    seconds.append(cpu_seconds(["node", "-e", HOST, str(WORKER), args.engine], folder))
    return list(map(written, seconds))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for path in ("program", "python", "engine"):
        parser.add_argument(path, type=os.path.abspath)
    parser.add_argument("--only", nargs="+", choices=QUESTIONS, default=QUESTIONS)
    parser.add_argument("--services", nargs="+", default=["5", "200"])
    args = parser.parse_args()
    print("| command | services | program | Python | JSON | WebAssembly |")
    print("| --- | ---: | ---: | ---: | ---: | ---: |")
    for services in args.services:
        with tempfile.TemporaryDirectory() as temporary:
            folder = create_model(args.program, services, temporary)
            model = folder / "model.yaml"
            model.write_text(model.read_text().replace(*SHORT_RUN))
            for name in args.only:
                times = " | ".join(row(name, args, folder))
                print(f"| `{name}` | {services} | {times} |", flush=True)


if __name__ == "__main__":
    main()
