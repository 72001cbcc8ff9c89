"""An imported model, and its names for the parts of the real system."""

import json
import re
import subprocess
from collections import defaultdict
from collections.abc import Iterable
from pathlib import Path
from typing import Any

Json = dict[str, Any]


class Refused(Exception):
    """stormglass has ended with an error."""


def words(name: str) -> set[str]:
    return set(re.findall(r"[a-z0-9]+", name.lower()))


def closest(name: str, names: Iterable[str]) -> str:
    """What the model calls the thing that was measured as `name`."""

    def likeness(other: str) -> tuple[float, bool]:
        shared = len(words(name) & words(other)) / len(words(name) | words(other))
        return shared, name.lower() in other.lower() or other.lower() in name.lower()

    return max(names, key=likeness)


def namesake(name: str, names: Iterable[str]) -> str | None:
    """The closest name, if they have a word in common."""
    alike = [other for other in names if words(name) & words(other)]
    return closest(name, alike) if alike else None


def workload_of(request: str, workloads: Json) -> str:
    """The workload that is named after the route, or else the busiest."""
    route = words(request.split()[1]) - {"id"}
    if named := [name for name in workloads if route & words(name)]:
        return closest(request, named)
    return max(workloads, key=lambda name: workloads[name]["issued"])


def call(*command: object) -> str:
    parts = [str(part) for part in command]
    done = subprocess.run(parts, capture_output=True, text=True, check=False)
    if done.returncode:
        raise Refused(f"{parts[1]} exits {done.returncode}: {' '.join(done.stderr.split())[-300:]}")
    return done.stdout


class Model:
    def __init__(self, binary: str, file: Path, requests: Json) -> None:
        self.binary = binary
        self.file = file
        first = self.ask("run", [], "--as-assumed", "--duration", "20s", "--warmup", "0s")
        self.services = first["services"]
        self.workloads = {name: workload_of(name, first["workloads"]) for name in requests}
        self.shares = {name: request["share"] for name, request in requests.items()}
        block = re.search(r"^policies:.*\n((?:[ #].*\n|\n)*)", file.read_text(), re.MULTILINE)
        self.policies = re.findall(r"^  ([\w-]+):", block[1] if block else "", re.MULTILINE)

    def ask(
        self, command: str, settings: list[str], *options: object, file: Path | None = None
    ) -> Json:
        sets = [part for setting in settings for part in ("--set", setting)]
        answer: Json = json.loads(
            call(self.binary, command, file or self.file, "--format", "json", *sets, *options)
        )
        return answer

    def load(self, rate: float) -> list[str]:
        """Workloads that stand for no users stay as they are."""
        rates: dict[str, float] = defaultdict(float)
        for name, share in self.shares.items():
            rates[self.workloads[name]] += share * rate
        return [
            f"workloads.{workload}.arrivals={{poisson: {{rate: {rate:.3f}/s}}}}"
            for workload, rate in rates.items()
        ]

    def of_users(self, capacity: Json) -> float:
        """The share of users in the loads of an answer of `capacity`."""
        mix = capacity.get("mix") or []
        return 1.0 - sum(w["share"] for w in mix if w["workload"] not in self.workloads.values())

    def path(self, key: str) -> str:
        """Where the model has a setting of the real system."""
        name, kind = key.split(".")
        if layer := {"timeout_ms": "timeout", "attempts": "retry.attempts"}.get(kind):
            return f"policies.{namesake(name, self.policies) or name}.{layer}"
        return f"services.{namesake(name, self.services) or name}.{kind}"

    def setting(self, key: str, number: int) -> str:
        return f"{self.path(key)}={number}{'ms' if key.endswith('_ms') else ''}"

    def has(self, key: str, number: int) -> bool:
        return self.takes([self.setting(key, number)], 1)

    def takes(self, settings: list[str], duration_s: int) -> bool:
        try:
            self.ask("run", settings, "--as-assumed", f"--duration={duration_s}s", "--warmup=0s")
        except Refused:
            return False
        return True

    def settings(self, scenario: Json) -> list[str]:
        settings = self.load(scenario["rate"])
        settings += [self.setting(*change) for change in scenario.get("change", {}).items()]
        faults = []
        if slow := scenario.get("slow"):
            length = f"for: {slow['for_s']}s, " if "for_s" in slow else ""
            service = next((it for it in self.services if slow["service"] in it), slow["service"])
            what = f"service: {service}, factor: {slow['factor']}"
            faults.append(f"{{at: {slow.get('at_s', 0)}s, {length}slow: {{{what}}}}}")
        if crash := scenario.get("crash"):
            faults.append(f"{{at: {crash['at_s']}s, crash: {{instance: {crash['instance']}}}}}")
        if faults:
            settings.append(f"faults=[{', '.join(faults)}]")
        return settings

    def predict(self, scenario: Json) -> dict[str, list[float | None]]:
        """The p50, p95 and availability of each type of request."""
        options = ["--duration", f"{scenario['duration_s']}s", "--warmup", f"{scenario['skip_s']}s"]
        answer = self.ask("run", self.settings(scenario), "--as-assumed", "--replications=20", *options)
        keys = ("latency.p50", "latency.p95", "availability")
        return {
            name: [answer["metrics"].get(f"{workload}.{key}", {}).get("mean") for key in keys]
            for name, workload in self.workloads.items()
        }
