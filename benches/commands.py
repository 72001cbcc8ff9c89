#!/usr/bin/env python3
"""Times every command on small and large models, for docs/performance.md. Needs perf.

    benches/commands.py PROGRAM [--beside PROGRAM] [--only COMMAND ...] [--services N ...]

The share of simulation is that of the samples in the crates which simulate, so PROGRAM needs its
symbols (CONTRIBUTING.md says how to keep them). All times are CPU time on one thread.
"""

import argparse
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

SIMULATING = re.compile(r"stormglass_(cluster|engine|policy|protocol|clock)|libm|rand")
STUDYING = re.compile(r"stormglass_(record|measure|diagnosis|trials|search|store)\b")
SAMPLES_PER_SECOND = "499"
FAULT = ["--scenario", "busiest slow"]
TRIGGER = "{at: 10s, for: 5s, slow: {service: gateway, factor: 20}}"
OTHER = ["--with", "services.gateway.instances=3"]
KNOBS = """model: model.yaml
set: {run.duration: 2s, run.warmup: 0s}
vary: {services.gateway.workers: {from: 2, to: 401, steps: 400}}
replications: 2
"""
COMMANDS = {
    "check": ["check", "model.yaml"],
    "run": ["run", "model.yaml"],
    "trace": ["trace", "model.yaml"],
    "explain": ["explain", "model.yaml", *FAULT],
    "compare": ["compare", "model.yaml", *OTHER],
    "sweep": ["sweep", "knobs.yaml"],
    "tune": ["tune", "knobs.yaml", "--minimize", "users.latency.p99"],
    "size": ["size", "model.yaml", "--load", "2x"],
    "capacity": ["capacity", "model.yaml"],
    "stability": ["stability", "model.yaml", "--set", f"faults=[{TRIGGER}]"],
    "weakest": ["weakest", "model.yaml"],
    "review": ["review", "model.yaml"],
}


def cpu_seconds(command: list[str], folder: Path) -> float | None:
    """None if the command fails. Exit code 3 is a verdict."""
    shutil.rmtree(folder / "output", ignore_errors=True)
    quiet, one_thread = subprocess.DEVNULL, {**os.environ, "RAYON_NUM_THREADS": "1"}
    child = subprocess.Popen(command, cwd=folder, env=one_thread, stdout=quiet, stderr=quiet)
    _, status, usage = os.wait4(child.pid, 0)
    child.returncode = os.waitstatus_to_exitcode(status)
    return usage.ru_utime + usage.ru_stime if child.returncode in (0, 3) else None


def simulated_share(command: list[str], folder: Path) -> float:
    """From a run of its own, because sampling slows a command down."""
    record = ["perf", "record", "-q", "-e", "cpu-clock", "-F", SAMPLES_PER_SECOND, "-o", "samples"]
    cpu_seconds([*record, *command], folder)
    script = ["perf", "script", "-i", "samples", "-F", "ip,sym"]
    samples = subprocess.check_output(script, cwd=folder, text=True).splitlines()
    own = [sample for sample in samples if not STUDYING.search(sample)]
    return sum(SIMULATING.search(sample) is not None for sample in own) / max(len(samples), 1)


def create_model(program: str, services: str, parent: str) -> Path:
    """Returns a new folder with a synthetic model and the experiment."""
    folder = Path(parent, "model")
    new = [program, "new", "--like", "alibaba", "--services", services, str(folder)]
    subprocess.run(new, check=True, capture_output=True)
    (folder / "knobs.yaml").write_text(KNOBS)
    return folder


def written(seconds: float | None) -> str:
    return "fails" if seconds is None else f"{seconds:.2f} s"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=os.path.abspath)
    parser.add_argument("--beside", type=os.path.abspath)
    parser.add_argument("--only", nargs="+", choices=COMMANDS, default=COMMANDS)
    parser.add_argument("--services", nargs="+", default=["5", "20"])
    args = parser.parse_args()
    print("| command | services | CPU time | simulation | the other program |")
    print("| --- | ---: | ---: | ---: | ---: |")
    for services in args.services:
        with tempfile.TemporaryDirectory() as temporary:
            folder = create_model(args.program, services, temporary)
            for name in args.only:
                command = [args.program, *COMMANDS[name]]
                seconds, share = cpu_seconds(command, folder), simulated_share(command, folder)
                other = args.beside and written(cpu_seconds([args.beside, *COMMANDS[name]], folder))
                cells = [f"`{name}`", services, written(seconds), f"{100 * share:.0f} %", other]
                print(f"| {' | '.join(cell or '' for cell in cells)} |", flush=True)


if __name__ == "__main__":
    main()
