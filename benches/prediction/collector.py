"""Receives OTLP over HTTP, and writes spans as the OpenTelemetry Collector's file exporter does."""

import base64
import gzip
import json
import re
import socket
import threading
from collections import deque
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from google.protobuf.json_format import MessageToDict
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest

from .cluster import COLLECTOR

FOLDERS = re.compile(r"/(tmp|root|usr|home|opt|var)/[\w./@-]*/")
exports: list[bytes] = []
metrics: deque[bytes] = deque(maxlen=32)
"""The last exports: at least one of each process."""
pages: dict[str, Callable[[], str]] = {}


class Receiver(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.headers.get("Transfer-Encoding") == "chunked":
            while size := int(self.rfile.readline(), 16):
                body += self.rfile.read(size)
                self.rfile.readline()
            self.rfile.readline()
        (metrics if self.path == "/v1/metrics" else exports).append(body)
        self.answer(b"")

    def do_GET(self) -> None:
        self.answer(pages[self.path]().encode())

    def answer(self, body: bytes) -> None:
        self.send_response(200)
        self.send_header("Content-Type", "text/plain")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        pass


def start() -> None:
    server = ThreadingHTTPServer(("127.0.0.1", COLLECTOR), Receiver)
    threading.Thread(target=server.serve_forever, daemon=True).start()


def as_json(export: bytes) -> str:
    """Ids are hexadecimal, and no folder or name of this machine is left."""
    message = ExportTraceServiceRequest.FromString(export)
    tree = MessageToDict(message, use_integers_for_enums=True)
    for resource in tree.get("resourceSpans", []):
        for scope in resource["scopeSpans"]:
            for span in scope["spans"]:
                for key in span.keys() & {"traceId", "spanId", "parentSpanId"}:
                    span[key] = base64.b64decode(span[key]).hex()
    text = FOLDERS.sub("", json.dumps(tree, separators=(",", ":")))
    return text.replace(f'"{socket.gethostname()}"', '"localhost"')


def write(file: Path) -> None:
    lines = "".join(as_json(export) + "\n" for export in list(exports))
    file.parent.mkdir(exist_ok=True)
    file.write_bytes(gzip.compress(lines.encode(), mtime=0))
