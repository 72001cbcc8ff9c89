"""Starts the services of a Compose file as pinned processes, with changed settings."""

import itertools
import os
import re
import socket
from pathlib import Path
from typing import Any

import yaml

from .cluster import Cluster, becomes_free
from .system import Compose, Settings

Services = dict[str, dict[str, Any]]
CORES = sorted(os.sched_getaffinity(0))
MOST_INSTANCES = 8


def read(app: Path) -> Services:
    """The harness has a collector of its own."""
    services: Services = yaml.safe_load((app / "docker-compose.yml").read_text())["services"]
    del services["otel-collector"]
    return services


def change(services: Services, compose: Compose, settings: Settings) -> list[str]:
    """Edits the services, and says what differs now. Raises ValueError if it cannot be done."""
    edits = []
    if settings.get("machine.nodes", 1) * settings.get("machine.cores", 1) > len(CORES):
        raise ValueError(f"this machine has {len(CORES)} cores")
    for key, number in settings.items():
        name, kind = key.split(".")
        if knob := compose.knobs.get(key):
            service, new = services[knob.service], knob.value(number)
            if new > knob.most:
                raise ValueError(f"{knob.name} of {knob.service} is at most {knob.most}")
            if option := re.search(rf"{knob.name} (\d+)", service["command"]):
                old = int(option[1])
                service["command"] = service["command"].replace(option[0], f"{knob.name} {new}")
            else:
                old = service["environment"][knob.name]
                service["environment"][knob.name] = new
            if old != new:
                edits.append(f"{knob.service} {knob.name} {old} → {new}")
        elif kind not in ("instances", "cores", "nodes"):
            raise ValueError(f"it has no setting for {key}")
        elif number != 1:
            most = len(CORES) if kind != "instances" else 1 if name == "redis" else MOST_INSTANCES
            if not 1 <= number <= most:
                raise ValueError(f"{key} is at most {most}")
            edits.append(f"{name} {kind} 1 → {number}")
    return edits


def cpuset(service: dict[str, Any], node: int, cores: int) -> str:
    """The first node begins with the core that the file names."""
    order = sorted(CORES, key=lambda core: core != int(service["cpuset"]))
    return ",".join(map(str, (order * 2)[node * cores % len(order) :][:cores]))


def start(cluster: Cluster, compose: Compose, settings: Settings, first_port: int) -> int:
    """Gives the services ports from `first_port` on, in the file's order. Returns that of Redis.

    Instances of a service listen on the same port, and Linux picks one for each connection.
    """
    services = read(cluster.app)
    change(services, compose, settings)
    ports = dict(zip(services, itertools.count(first_port)))
    if taken := [port for port in ports.values() if not becomes_free(port)]:
        raise RuntimeError(f"port {taken[0]} is in use")
    redis = f"redis-server --bind 127.0.0.1 --port {ports['redis']} --save '' --dir {cluster.work}"
    services["redis"]["command"] = redis
    address = re.compile(rf"(?<=//)({'|'.join(services)}):\d+")
    for index, (name, service) in enumerate(services.items()):
        variables = compose.variables | {
            key: address.sub(lambda found: f"{found[1]}:{ports[found[1]]}", str(value))
            for key, value in service.get("environment", {}).items()
        }
        cores = settings.get(f"{name}.cores", settings.get("machine.cores", 1))
        for instance in range(settings.get(f"{name}.instances", 1)):
            node = (index + instance) % settings.get("machine.nodes", 1)
            with socket.socket() as listener:
                command, sockets = service["command"], []
                if "--bind 0.0.0.0" in command or "PORT" in variables:
                    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
                    listener.bind(("127.0.0.1", ports[name]))
                    listener.listen(2048)
                    sockets = [listener.fileno()]
                    variables["LISTEN_FD"] = str(sockets[0])
                    bind = f"fd://{sockets[0]} --no-control-socket"
                    command = re.sub(r"0\.0\.0\.0:\d+", bind, command)
                place = cpuset(service, node, cores)
                cluster.start_pinned(f"{name}-{instance + 1}", place, command, variables, sockets)
    return ports["redis"]
