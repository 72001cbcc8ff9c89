"""HAProxy and nginx with each configuration in proxies.conf, while the first server is dead, slow or failing.

Each server has four workers and takes 100 ms; a slow one takes 2 s, a failing one answers 500. Clients send
20 requests a second for 40 s, and wait 5 s. The test `proxies` of the program imports the same
configurations, and compares.

Needs: Debian's packages haproxy and nginx
"""

import asyncio
import re
import signal
import subprocess
import sys
import tempfile
from contextlib import AsyncExitStack
from pathlib import Path

from .load import http_get, poisson
from .process import Server
from .summary import Figures, latencies, repeat

CONFIGURATIONS = Path(__file__).with_suffix(".conf")
FAULTS = ["dead", "slow", "failing"]
SECONDS = 40
TOGETHER = 15

NGINX = """daemon off; master_process off; pid nginx.pid;
events {}
http {
  access_log off;
  client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
  include site.conf;
}"""


def configurations(file: Path) -> dict[str, str]:
    parts = (part.partition("\n") for part in file.read_text().split("\n### ")[1:])
    return {name: text for name, _, text in parts}


def backend(port: int, mean: float) -> Server:
    options = ["--port", port, "--workers", 4, "--mean", mean, "--cv", 0.5, "--seed", port]
    return Server(port, sys.executable, "-m", f"{__spec__.parent}.backend", *options)


def proxy(name: str, text: str, port: int, folder: Path) -> Server:
    """Listens at `port`; the servers `app1:80`, … are at the ports after it."""
    text = re.sub(r"app(\d):80", lambda server: f"127.0.0.1:{port + int(server[1])}", text)
    text = re.sub(r"(bind|listen) :?80", rf"\1 127.0.0.1:{port}", text)
    site = folder / "site.conf"
    site.write_text(text + "\n")
    if name.startswith("haproxy"):
        return Server(port, "haproxy", "-db", "-q", "-f", site)
    (folder / "nginx.conf").write_text(NGINX)
    return Server(port, "nginx", "-p", folder, "-c", "nginx.conf", "-e", "errors.log")


async def one(name: str, text: str, fault: str, port: int) -> Figures:
    async with AsyncExitStack() as stack:
        first = await stack.enter_async_context(backend(port + 1, 2 if fault == "slow" else 0.1))
        for other in (2, 3):
            await stack.enter_async_context(backend(port + other, 0.1))
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        await stack.enter_async_context(proxy(name, text, port, folder))
        # Until its first checks have passed, HAProxy removes a server at the first failure.
        await asyncio.sleep(6 + port % 7 * 2 / 7)
        if fault == "dead":
            await first.stop(signal.SIGKILL)
        elif fault == "failing":
            await http_get(first.port, "/errors/1")
        requests = await poisson(lambda: http_get(port, timeout=5), 20, SECONDS, seed=port)
    figures = latencies(f"{name}, {fault}", requests, 0, SECONDS)
    return {figure: value for figure, value in figures.items() if figure.endswith("availability")}


async def measure(number: int, file: Path = CONFIGURATIONS) -> Figures:
    places = asyncio.Semaphore(TOGETHER)

    async def in_turn(name: str, text: str, fault: str, port: int) -> Figures:
        async with places:
            return await one(name, text, fault, port)

    cases = [(*case, fault) for case in configurations(file).items() for fault in FAULTS]
    runs = (in_turn(*case, 26000 + 500 * number + 4 * at) for at, case in enumerate(cases))
    return {name: value for own in await asyncio.gather(*runs) for name, value in own.items()}


if __name__ == "__main__":
    haproxy = subprocess.run(["haproxy", "-v"], capture_output=True, text=True, check=True).stdout
    nginx = subprocess.run(["nginx", "-v"], capture_output=True, text=True, check=True).stderr
    repeat(
        __file__, f"HAProxy {haproxy.split()[2]} and nginx {nginx.split('/')[1].strip()}", measure
    )
