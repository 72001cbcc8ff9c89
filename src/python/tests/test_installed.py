"""What an installation has beside the module."""

import subprocess
import sysconfig
from importlib import metadata
from pathlib import Path

import stormglass


def test_the_command() -> None:
    program = Path(sysconfig.get_path("scripts"), "stormglass")
    printed = subprocess.check_output([program, "--version"], text=True)
    assert printed.split() == ["stormglass", stormglass.__version__]
    assert metadata.version("stormglass") == stormglass.__version__
    assert subprocess.run([program, "run", "none.yaml"], check=False).returncode == 2


def test_licences(root: Path) -> None:
    files = {file.name: file for file in metadata.files("stormglass") or ()}
    for name, source in (
        ("LICENSE-MIT", "LICENSE-MIT"),
        ("LICENSE-APACHE", "LICENSE-APACHE"),
        ("LICENSE-OFL", "src/paint/font/OFL.txt"),
    ):
        assert files[name].read_binary() == (root / source).read_bytes()
