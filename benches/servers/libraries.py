"""Resilience4j, Hystrix and Alibaba Sentinel as whole stacks, with real threads and sockets.

A scenario has a `scenario.yaml`, which README.md describes.
"""

import asyncio
import subprocess
from pathlib import Path

from . import driver, library_settings
from .driver import ScenarioError, Tree
from .library_settings import ms
from .summary import Figures

SOFTWARE = "Resilience4j 2.4.0 / Hystrix 1.5.18 / Sentinel 1.8.10"
WORLD = "scenario.yaml"
SOURCES = driver.HERE / "libraries"
PLUGINS = driver.HERE.parents[1] / "plugins"
JARS = driver.INSTALLED / "libraries"
JAVA = [
    *("java", "-XX:+UseSerialGC", "-Xlog:disable", "-cp", f"{JARS}/*"),
    *(f"-Dcsp.sentinel.log.dir={JARS}/logs", "-Dcsp.sentinel.metric.flush.interval=0"),
]
LAYERS = {
    "resilience4j": library_settings.resilience4j,
    "hystrix": library_settings.hystrix,
    "sentinel": library_settings.sentinel,
}


def install() -> None:
    copy = ["mvn", "-q", "-B", "dependency:copy-dependencies", f"-DoutputDirectory={JARS}"]
    subprocess.run(copy, cwd=SOURCES, check=True)
    (JARS / "own.jar").unlink(missing_ok=True)
    sources = [*SOURCES.glob("*.java"), *PLUGINS.glob("resilience4j/*.java")]
    lint = ["-Xlint:all,-classfile", "-Werror"]
    classes, manifest = JARS / "classes", JARS / "manifest"
    subprocess.run(["javac", *lint, "-cp", f"{JARS}/*", "-d", classes, *sources], check=True)
    manifest.write_text("Premain-Class: Simulated\n")
    subprocess.run(["jar", "cfm", JARS / "own.jar", manifest, "-C", classes, "."], check=True)


def duration(scenario: Path) -> float:
    return float(driver.read(scenario / WORLD)["duration"])


def service_times(scenario: Path) -> Figures:
    return {}


def steps(phase: Tree) -> list[Tree]:
    hangs = phase.get("hangs", 0)
    times = [(1 - hangs, phase["latency_ms"]), (hangs, phase.get("hang_ms", 0))]
    mixture = [{"weight": share, "value": ms(time)} for share, time in times if share]
    return [{"wait": {"mixture": mixture}}, {"fail": phase.get("errors", 0)}]


def model(scenario: Path) -> Tree:
    world = driver.read(scenario / WORLD)
    first, *later = world["phases"]
    pushes = [
        {"at": f"{phase['from']}s", "set": {"services.callee.endpoints.get": steps(phase)}}
        for phase in later
    ]
    arrivals = {"poisson": {"rate": f"{world['rate']}/s"}}
    return {
        "run": {
            "duration": f"{world['duration']}s",
            "warmup": "0s",
            "replications": driver.REPLICATIONS,
        },
        "policies": {"stack": LAYERS[world["library"]](world["settings"])},
        "services": {"callee": {"workers": 10_000, "endpoints": {"get": steps(first)}}},
        "workloads": {"users": {"target": "callee.get", "policy": "stack", "arrivals": arrivals}},
        "config": {"pushes": pushes},
    }


def predict(scenario: Path) -> Figures:
    result = driver.simulate(model(scenario))
    sent = result["calls"]["users->callee.get"]["attempts"]
    rejected = result["workloads"]["users"]["failed"].get("rejected", 0)
    return {"sent": sent / driver.REPLICATIONS, "rejected": rejected / driver.REPLICATIONS}


async def measure(scenario: Path, ports: range, seed: int) -> Figures:
    world = driver.read(scenario / WORLD)
    library, settings = world["library"], world["settings"]
    run = {"duration": world["duration"], "rate": world["rate"], "seed": seed}
    own = {"hystrix": settings} if library == "hystrix" else settings
    words = library_settings.words(
        {"library": library, "run": run, "phases": world["phases"]} | own
    )
    command = [*JAVA, "-XX:TieredStopAtLevel=1", "RealTime", *words]
    process = await asyncio.create_subprocess_exec(*command, stdout=subprocess.PIPE)
    try:
        output, _ = await process.communicate()
    finally:
        if process.returncode is None:
            process.kill()
    if process.returncode:
        raise ScenarioError(f"Java ended with {process.returncode}")
    sent, rejected = map(float, output.splitlines()[-1].split())
    return {"sent": sent, "rejected": rejected}
