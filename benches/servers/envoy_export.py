"""Checks that Envoy accepts every file that `stormglass export` changes.

Each file must have a cluster `api`. Exits with 1 if Envoy refuses one.
"""

import argparse
import json
import subprocess
import sys
import tempfile
from collections import Counter
from pathlib import Path

from . import envoy
from .driver import program

POLICY = "policies.to-api"
API = "services.api"
CHANGES = [
    *(f"{POLICY}.0.timeout={time}" for time in ("500us", "1ms", "750ms", "90s")),
    *(f"{POLICY}.retry.attempts={count}" for count in (1, 5)),
    f"{POLICY}.retry.backoff={{exponential: {{initial: 2s, max: 2s}}}}",
    f"{POLICY}.retry.backoff={{exponential: {{initial: 500us, max: 5ms}}}}",
    f"{POLICY}.retry.budget={{envoy: {{share: 20%, min_concurrency: 5}}}}",
    f"{POLICY}.retry.retry_on=[timeout, unavailable]",
    f"{POLICY}.retry.repicks=3",
    f"{POLICY}.before_1={{retry: {{preset: envoy, attempts: 3, repicks: 3}}}}",
    f"{POLICY}.hedge.delay=50ms",
    f"{POLICY}.bulkhead.max_concurrent=20",
    *(f"{POLICY}.bulkhead.queue={count}" for count in (0, 50)),
    *(f"{API}.balancer={kind}" for kind in ("random", "maglev")),
    *(
        f"{API}.balancer={{least_requests: {{choices: {count}, with_replacement: true}}}}"
        for count in (1, 3)
    ),
    f"{API}.outlier_ejection={{preset: envoy, consecutive: 3, max_ejection: 50%}}",
    f"{API}.outlier_ejection.base_ejection_time=10m",
    f"{API}.outlier_ejection.panic_threshold=0%",
    f"{API}.discovery.assumed.health_check.unhealthy=1",
    *(f"services.envoy.admission.rate_limit.token_bucket.rate={n}/s" for n in (7, 5000)),
    "services.envoy.admission.concurrency_limit.gradient.sample_interval=2s",
    "services.envoy.admission.admission_control.aggression=2.5",
]
# The fixes that `explain` finds for these faults are exported, too.
FAULTS = ["errors: {instance: api-1, ratio: 100%}", "slow: {instance: api-1, factor: 30}"]
SYSTEM = [
    "run={duration: 30s}",
    "slo={availability: 98%}",
    f"{API}.workers=4",
    f"{API}.endpoints.request=[{{compute: {{lognormal: {{mean: 100ms, cv: 0.5}}}}}}]",
]


def stormglass(folder: Path, *words: str, sets: list[str]) -> str | None:
    """The output; `None` if the model does not take the sets."""
    command = [program(), *words, *(f"--set={text}" for text in sets)]
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode == 2 and sets:
        return None
    done.check_returncode()
    return done.stdout


def advice(folder: Path, fault: str) -> list[list[str]]:
    sets = [*SYSTEM, f"faults=[{{at: 5s, for: 20s, {fault}}}]"]
    words = ["explain", "model.yaml", "--as-assumed", "--threads=1", "--format=json"]
    output = stormglass(folder, *words, sets=sets)
    if output is None:
        raise RuntimeError(f"the model does not take {sets}")
    settings = (fix["settings"] for fix in json.loads(output)["cures"])
    return [[f"{path}={value}" for path, value in own.items()] for own in settings]


def verdict(folder: Path, text: str, sets: list[str]) -> str:
    """What becomes of a change to the file with this text."""
    (folder / "envoy.yaml").write_text(text)
    diff = stormglass(folder, "export", "model.yaml", sets=sets)
    if not diff:
        return "not for this model" if diff is None else "no diff"
    apply = ["git", "apply", "--unidiff-zero"]
    subprocess.run(apply, cwd=folder, input=diff, text=True, check=True)
    validate = [str(envoy.ENVOY), "--mode", "validate", "-c", "envoy.yaml", "-l", "error"]
    done = subprocess.run(validate, cwd=folder, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        print(sets, diff, done.stderr, sep="\n")
    return "refused" if done.returncode != 0 else "accepted"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    usual = sorted(Path(__file__).parent.glob("envoy/*/envoy.yaml"))
    parser.add_argument("files", nargs="*", type=Path, default=usual)
    parser.add_argument("--only", choices=["changes", "advice"])
    options = parser.parse_args()
    envoy.install()
    counts: Counter[tuple[str, str]] = Counter()
    for file in options.files:
        with tempfile.TemporaryDirectory() as name:
            folder, text = Path(name), file.read_text()
            (folder / "envoy.yaml").write_text(text)
            stormglass(folder, "import", "envoy.yaml", "--rate=20/s", "--out=model.yaml", sets=[])
            tried = [("changes", [change]) for change in CHANGES if options.only != "advice"]
            for fault in FAULTS if options.only != "changes" else []:
                tried += [("advice", sets) for sets in advice(folder, fault)]
            counts.update((kind, verdict(folder, text, sets)) for kind, sets in tried)
    for (kind, outcome), count in sorted(counts.items()):
        print(f"{kind}: {count} {outcome}")
    outcomes = {outcome for _, outcome in counts}
    sys.exit("refused" in outcomes or "accepted" not in outcomes)


if __name__ == "__main__":
    main()
