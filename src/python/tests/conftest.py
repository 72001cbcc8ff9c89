"""The tests use the installed package, each in an empty folder."""

import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from stormglass import Model

SHOP = """\
name: shop
run: {duration: 20s, warmup: 0s, seed: 3}
policies:
  patient:
    - retry: {attempts: 3, backoff: 10ms, jitter: none}
    - timeout: 200ms
services:
  web:
    instances: 2
    workers: 2
    endpoints:
      page: [{compute: {exponential: {mean: 10ms}}}, {fail: 20%}]
workloads:
  users: {target: web.page, policy: patient, arrivals: {poisson: {rate: 50/s}}}
slo: {availability: 95%, latency: {p99: 500ms}}
"""

Command = Callable[..., subprocess.CompletedProcess[str]]


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    Path("shop.yaml").write_text(SHOP)
    return tmp_path


@pytest.fixture
def shop() -> Model:
    return Model.load("shop.yaml")


@pytest.fixture
def root() -> Path:
    """The repository."""
    return Path(__file__).parents[3]


@pytest.fixture
def command() -> Command:
    """Runs the package's command, and checks its exit code."""

    def run(*words: object, code: int = 0) -> subprocess.CompletedProcess[str]:
        line = [sys.executable, "-m", "stormglass", *map(str, words)]
        done = subprocess.run(line, capture_output=True, encoding="utf-8", check=False)
        assert done.returncode == code, done.stderr
        return done

    return run


def files_in(folder: str | Path) -> dict[str, bytes]:
    """All files below a folder."""
    paths = (path for path in Path(folder).rglob("*") if path.is_file())
    return {str(path.relative_to(folder)): path.read_bytes() for path in paths}
