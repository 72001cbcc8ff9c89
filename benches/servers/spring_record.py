"""Records a Spring Boot system without faults, into its folder `recorded`."""

import argparse
import asyncio
import gzip
import http.server
import signal
import subprocess
import threading

from .spring_system import BUILT, SYSTEMS, System, build, execute, running

AGENT_VERSION = "2.34.0"
AGENT = BUILT / f"opentelemetry-javaagent-{AGENT_VERSION}.jar"
AGENT_SETTINGS = {
    "service.name": "$SERVICE",
    "metrics.exporter": "none",
    "logs.exporter": "none",
    "instrumentation.java-http-server.enabled": "false",
    # Keeps this machine's paths out of the recording.
    "resource.disabled.keys": "process.command_args,process.executable.path",
    **{f"resource.providers.{cloud}.enabled": "false" for cloud in ("aws", "gcp", "azure")},
}
EXPORT_SECONDS = 6
"""The agent exports its spans every 5 s."""


async def record(name: str, traces: str | None, metrics: bool) -> None:
    folder = SYSTEMS / name / "recorded"
    folder.mkdir(exist_ok=True)
    batches: list[bytes] = []

    class Collector(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            batches.append(self.rfile.read(int(self.headers["Content-Length"])))
            self.send_response_only(200)
            self.send_header("Content-Length", "0")
            self.end_headers()

    async def scrape(system: System, number: int) -> None:
        for service in system.facts["services"].values() if metrics else []:
            for host, port in service["instances"].items():
                address = f"http://127.0.0.1:{port}/actuator/prometheus"
                page = await execute("curl", "-sfi", "--noproxy", "*", address)
                (folder / f"{host}-{number}.prom").write_bytes(page)

    collector = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Collector)
    threading.Thread(target=collector.serve_forever, daemon=True).start()
    settings = AGENT_SETTINGS | {
        "exporter.otlp.endpoint": f"http://127.0.0.1:{collector.server_port}",
        "instrumentation.jdbc-datasource.enabled": traces == "traces-datasource",
        "instrumentation.jdbc.experimental.transaction.enabled": traces == "traces-datasource",
    }
    options = ["-Dmanagement.metrics.enable.disk=false"]
    if traces:
        options += [f"-javaagent:{AGENT}", *(f"-Dotel.{k}={v}" for k, v in settings.items())]
    async with running(name, SYSTEMS / name / "config", None, options) as system:
        rate, duration = (system.facts["recording"][key] for key in ("rate", "duration"))
        await scrape(system, 1)  # The first scrape loads classes, and is slow.
        await asyncio.sleep(EXPORT_SECONDS)
        batches.clear()
        await scrape(system, 1)
        await system.load(rate, duration, seed=100)
        await scrape(system, 2)
        await asyncio.sleep(EXPORT_SECONDS)
    if traces:
        # Framed as by the OpenTelemetry Collector's file exporter.
        framed = b"".join(len(batch).to_bytes(4, "big") + batch for batch in batches)
        (folder / f"{traces}.pb.gz").write_bytes(gzip.compress(framed, mtime=0))


def main() -> None:
    parser = argparse.ArgumentParser(prog="python3 -m servers.spring_record", description=__doc__)
    parser.add_argument("system", choices=[f.parent.name for f in SYSTEMS.glob("*/system.yaml")])
    choices = ["traces+metrics", "metrics", "traces", "traces-datasource"]
    parser.add_argument("recordings", nargs="?", choices=choices, default=choices[0])
    options = parser.parse_args()
    parts = options.recordings.split("+")
    traces = next((part for part in parts if part != "metrics"), None)
    signal.signal(signal.SIGTERM, lambda *_: signal.raise_signal(signal.SIGINT))
    build(options.system)
    if traces and not AGENT.exists():
        artifact = f"-Dartifact=io.opentelemetry.javaagent:opentelemetry-javaagent:{AGENT_VERSION}"
        copy = ["mvn", "-q", "-B", "dependency:copy", artifact, f"-DoutputDirectory={BUILT}"]
        subprocess.run(copy, cwd=BUILT / options.system, check=True)
    asyncio.run(record(options.system, traces, "metrics" in parts))


if __name__ == "__main__":
    main()
