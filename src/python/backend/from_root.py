"""The build backend of the repository's root: maturin, in the folder of the package."""

import os
from pathlib import Path

from maturin import *

os.chdir(Path(__file__).parent.parent)
