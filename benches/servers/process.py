"""Programs that listen on loopback while a measurement runs."""

import asyncio
import signal
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from types import TracebackType
from typing import Self

PORTS_PER_RUN = 20
PORTS = range(14000, 20000)
"""Below those of outgoing connections, which could take the port of a server while it is down."""


@contextmanager
def free_ports() -> Iterator[range]:
    """Finds a block of unused ports. Holding the port before them keeps other runs away."""
    for first in PORTS[:: PORTS_PER_RUN + 1]:
        ports = range(first + 1, first + 1 + PORTS_PER_RUN)
        with socket.socket() as lock:
            try:
                lock.bind(("127.0.0.1", first))
                for port in ports:
                    socket.create_server(("127.0.0.1", port)).close()
            except OSError:
                continue
            yield ports
            return
    raise RuntimeError(f"no {PORTS_PER_RUN} ports are free from {PORTS.start} to {PORTS.stop}")


def configure(template: Path, folder: Path, **values: object) -> Path:
    """Writes a configuration file to `folder`, with these names replaced by their values."""
    text = template.read_text()
    for name, value in values.items():
        text = text.replace(name, str(value))
    file = folder / template.name
    file.write_text(text)
    return file


class Server:
    """Runs `command` within an `async with` block, which begins once `port` accepts connections."""

    def __init__(self, port: int, *command: object) -> None:
        self.port = port
        self.command = [str(part) for part in command]

    async def start(self) -> None:
        self.process = await asyncio.create_subprocess_exec(
            *self.command, stdout=asyncio.subprocess.DEVNULL
        )
        try:
            await self._until_listening()
        except asyncio.CancelledError:
            await self.stop(signal.SIGKILL)
            raise

    async def _until_listening(self) -> None:
        while self.process.returncode is None:
            try:
                _, writer = await asyncio.open_connection("127.0.0.1", self.port)
            except ConnectionRefusedError:
                await asyncio.sleep(0.01)
            else:
                writer.close()
                return
        raise RuntimeError(f"{self.command[0]} ended with exit code {self.process.returncode}")

    async def stop(self, with_signal: signal.Signals = signal.SIGTERM) -> None:
        """`SIGKILL` makes it a crash."""
        if self.process.returncode is None:
            self.process.send_signal(with_signal)
            await self.process.wait()

    async def __aenter__(self) -> Self:
        await self.start()
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        await self.stop()
