"""The examples of the manual run one after the other in an empty folder, and have the right types."""

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest
from conftest import Command


@pytest.mark.parametrize("page", ["docs/python.md", "src/python/README.md"])
def test_examples(root: Path, page: str) -> None:
    Path("shop.yaml").unlink()
    text = (root / page).read_text(encoding="utf-8")
    blocks = re.findall(r"^```python\n(.*?)^```", text, flags=re.DOTALL | re.MULTILINE)
    assert blocks
    for words in (["-X", "utf8"], ["-m", "mypy", "--strict"]):
        subprocess.run([sys.executable, *words, "-c", "".join(blocks)], check=True)


def test_the_python_plugin_rejects_during_the_fault(root: Path, command: Command) -> None:
    page = (root / "docs/plugins.md").read_text(encoding="utf-8")
    files = re.findall(r'^```\w+ title="(.*?)"\n(.*?)^```', page, flags=re.DOTALL | re.MULTILINE)
    for name, text in files:
        Path(name).write_text(text, encoding="utf-8")
    subprocess.run([sys.executable, "-m", "mypy", "--strict", "cool_off.py"], check=True)
    layer = "policies.guarded.custom={implementation: cool_off, with: {pause: 2s}}"
    plugin = f"cool_off='{sys.executable}' cool_off.py"
    done = command("run", "guarded.yaml", "--set", layer, "--plugin", plugin, "--format", "json")
    # It rejects 100 req/s for nearly all the 20 s of the fault, and for up to 2 s more.
    assert 1800 < json.loads(done.stdout)["workloads"]["shoppers"]["failed"]["rejected"] < 2400
