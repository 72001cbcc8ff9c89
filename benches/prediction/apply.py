"""Turns settings of a model into those of the real system."""

import re
from collections.abc import Iterator
from pathlib import Path

import yaml

from . import compose
from .model import Json, Model, namesake
from .system import Compose, Settings

MILLISECONDS = {"us": 0.001, "ms": 1, "s": 1000, "m": 60_000}


def leaves(path: str, value: object) -> Iterator[tuple[str, object]]:
    """The layers of a policy are named by their keys, not by their places."""
    if isinstance(value, dict) and value:
        for key, part in value.items():
            yield from leaves(f"{path}.{key}", part)
    elif isinstance(value, list) and value:
        for part in value:
            yield from leaves(path, part)
    else:
        yield re.sub(r"\.\d+(?=\.)", "", path), value


def number(value: object) -> int:
    """A count, or a duration in milliseconds."""
    if re.fullmatch(r"([\d.]+(us|ms|s|m))+", text := str(value)):
        parts = re.findall(r"([\d.]+)([a-z]+)", text)
        return round(sum(float(amount) * MILLISECONDS[unit] for amount, unit in parts))
    if re.fullmatch(r"\d+(\.0)?", text):
        return int(float(text))
    raise ValueError("it is no whole number")


def apply(
    model: Model, app: Path, system: Compose, advised: Json
) -> tuple[Settings, list[str], list[str]]:
    """Returns the settings that differ from today's, the same in words, and what cannot be done."""
    settings: Settings = {}
    edits, obstacles = [], []
    calls = {model.path(key): key for key in system.knobs}
    parsed = {path: yaml.safe_load(str(value)) for path, value in advised.items()}
    values = dict(leaf for each in parsed.items() for leaf in leaves(*each))
    imported = yaml.safe_load(model.file.read_text())
    today = dict(leaf for each in imported.items() for leaf in leaves(*each))
    for path, key in calls.items():  # A whole policy without a retry has one attempt.
        if key.endswith(".attempts") and path.removesuffix(".retry.attempts") in advised:
            values.setdefault(path, 1)
    for path, value in values.items():
        services = compose.read(app)
        try:
            match path.split("."):
                case ["zones", _, ("nodes" | "cores") as kind]:
                    key = f"machine.{kind}"
                case ["services", name, ("instances" | "workers" | "cores") as kind]:
                    key = f"{namesake(name, services) or name}.{kind}"
                    if key.split(".")[0] not in services and number(value) != 1:
                        raise ValueError("it has no such service")
                case _ if path in calls:
                    key = calls[path]
                case _:
                    raise ValueError("it has no such setting")
            if settings.get(key, number(value)) != number(value):
                raise ValueError(f"another path has set {key}")
            if new := compose.change(services, system, {key: number(value)}):
                compose.change(services, system, settings | {key: number(value)})
                settings[key] = number(value)
                edits += new
        except ValueError as error:
            if value != today.get(path, today.get(f"{path}.assumed")):
                obstacles.append(f"{path}={value} ({error})")
    return settings, edits, obstacles
