"""Compose's host names, on loopback."""

import socket
from typing import Any

resolve = socket.getaddrinfo


def on_loopback(host: str | bytes | None, *args: Any, **kwargs: Any) -> Any:
    return resolve("127.0.0.1" if host in ("imaging", "redis") else host, *args, **kwargs)


def install() -> None:
    socket.getaddrinfo = on_loopback
