"""For the Python programs that tests start."""

import os
from pathlib import Path

import converge_ledger

PYTHONPATH = os.pathsep.join(map(str, [Path(converge_ledger.__file__).parents[1], Path(__file__).with_name("startup")]))
"""Has the package under test, and the settings of the garbage collector."""
