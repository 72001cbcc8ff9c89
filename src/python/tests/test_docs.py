"""The examples of docs/python.md run, one after the other."""

import re
import shutil
from pathlib import Path


def test_examples(root: Path) -> None:
    for folder in ("models", "experiments"):
        shutil.copytree(root / folder, folder)
    page = (root / "docs/python.md").read_text(encoding="utf-8")
    blocks = re.findall(r"^```python\n(.*?)^```", page, flags=re.DOTALL | re.MULTILINE)
    assert len(blocks) > 3
    exec("".join(blocks), {"__name__": "example"})  # noqa: S102
