"""Counts the requests that four processes of nginx pass to a server with `max_conns=5`.

200 requests arrive at once, and each takes 2 s. `reuseport` spreads them over all processes.
The test `software` of the program imports the same configuration, and compares.

Needs: Debian's package nginx.
"""

import asyncio
import subprocess
import tempfile
from pathlib import Path

from .backend import Backend
from .load import http_get
from .process import Server, configure, free_ports
from .summary import Figures, repeat

BURST = 200
ZONES = {"with a zone": "zone api 1m;", "without a zone": ""}


async def served(zone: str) -> int:
    with free_ports() as (port, api, *_), tempfile.TemporaryDirectory() as folder:
        backend = Backend(api, workers=BURST, mean=2, cv=0, seed=0)
        await backend.start()
        addresses = {"api:80": f"127.0.0.1:{api}", "listen 80": f"listen 127.0.0.1:{port}"}
        template = Path(__file__).with_suffix(".conf")
        config = configure(template, Path(folder), ZONE=zone, **addresses)
        async with Server(port, "nginx", "-p", folder, "-c", config, "-e", "errors.log"):
            await asyncio.sleep(1)  # The port opens before all processes listen.
            outcomes = await asyncio.gather(*(http_get(port) for _ in range(BURST)))
        backend.kill()
    return outcomes.count("ok")


async def measure(_: int) -> Figures:
    return {f"{case}: served of a burst": await served(zone) for case, zone in ZONES.items()}


if __name__ == "__main__":
    version = subprocess.run(["nginx", "-v"], capture_output=True, text=True, check=True).stderr
    repeat(__file__, version.strip().removeprefix("nginx version: "), measure)
