"""An HTTP service whose workers hold each request for a random (lognormal) time.

Requests beyond the number of workers wait in order of arrival, and are finished even if their client
has gone. `GET /health` and `GET /healthz` need no worker. After `GET /errors/0.8`, 80 % of the
answers have status 500.
"""

import argparse
import asyncio
import math
import random
import time
from http import HTTPStatus

HEALTH_PATHS = ("/health", "/healthz")


class Backend:
    """Runs in the caller's event loop, or as a program of its own."""

    def __init__(self, port: int, workers: int, mean: float, cv: float, seed: int) -> None:
        self.port = port
        self.error_ratio = 0.0
        self.error_status = HTTPStatus.INTERNAL_SERVER_ERROR
        self.health_status = HTTPStatus.OK
        self._workers = asyncio.Semaphore(workers)
        self._mean, self._variance = mean, math.log(1 + cv**2)
        self._random = random.Random(seed)
        self._speed = 1.0
        self._speed_changed: asyncio.Future[None] = asyncio.Future()
        self._connections: dict[asyncio.Task[None], asyncio.StreamWriter] = {}

    async def start(self) -> None:
        self.server = await asyncio.start_server(self._accept, "127.0.0.1", self.port, backlog=512)

    def kill(self) -> None:
        """Refuses new connections, closes the open ones and forgets their requests."""
        self.server.close()
        for task, writer in self._connections.items():
            writer.transport.abort()
            task.cancel()

    def set_speed(self, speed: float) -> None:
        """Also applies to the work under way. At 0, not even health checks are answered."""
        self._speed = speed
        self._speed_changed.set_result(None)
        self._speed_changed = asyncio.Future()

    def _accept(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        task = asyncio.create_task(self._serve(reader, writer))
        self._connections[task] = writer
        task.add_done_callback(self._connections.pop)

    async def _serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            while head := await reader.readuntil(b"\r\n\r\n"):
                status = await self._respond(head.split()[1].decode())
                line = f"HTTP/1.1 {status.value} {status.phrase}"
                writer.write(f"{line}\r\nContent-Length: 0\r\n\r\n".encode())
                if b"connection: close" in head.lower():
                    break
        except asyncio.IncompleteReadError, ConnectionError:
            pass  # The client has closed the connection.
        finally:
            writer.close()

    async def _respond(self, path: str) -> HTTPStatus:
        if path.startswith("/errors/"):
            self.error_ratio = float(path.removeprefix("/errors/"))
            return HTTPStatus.OK
        if path in HEALTH_PATHS:
            while self._speed == 0:
                await asyncio.wait([self._speed_changed])
            return self.health_status
        async with self._workers:
            factor = self._random.lognormvariate(-self._variance / 2, math.sqrt(self._variance))
            await self._work(self._mean * factor)
        return self.error_status if self._random.random() < self.error_ratio else HTTPStatus.OK

    async def _work(self, seconds: float) -> None:
        while True:
            speed, since = self._speed, time.monotonic()
            remaining = seconds / speed if speed else None
            changed, _ = await asyncio.wait([self._speed_changed], timeout=remaining)
            if not changed:
                return
            seconds -= (time.monotonic() - since) * speed


async def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--port", type=int, required=True)
    parser.add_argument("--workers", type=int, required=True)
    parser.add_argument("--mean", type=float, required=True, help="seconds")
    parser.add_argument("--cv", type=float, required=True, help="standard deviation / mean")
    parser.add_argument("--seed", type=int, required=True)
    backend = Backend(**vars(parser.parse_args()))
    await backend.start()
    await backend.server.serve_forever()


if __name__ == "__main__":
    asyncio.run(main())
