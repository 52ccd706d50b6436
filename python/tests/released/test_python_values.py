"""
Values that older versions of Python have stored. python_values.json has what `LedgerSerializer.dumps_typed` of 0.7.0
returned for `VALUES` on each. Never write it again to make a test pass: users have such data.
"""

import json
import sys
from base64 import b64decode
from pathlib import Path

import pytest

from converge_ledger.langgraph import LedgerSerializer
from converge_ledger.langgraph._move.serializers import StrictSerializer
from released.python_values import TYPES, VALUES

STORED = {
    python: {name: (kind, b64decode(data)) for name, (kind, data) in values.items()}
    for python, values in json.loads(Path(__file__).with_name("python_values.json").read_bytes()).items()
}


@pytest.mark.parametrize("types", [TYPES, []], ids=["listed", "unlisted"])
@pytest.mark.parametrize("python", ["3.10", "3.13"])
def test_the_values_open_whole(python: str, types: list[type]) -> None:
    loaded = {name: LedgerSerializer(types).loads_typed(stored) for name, stored in STORED[python].items()}
    assert loaded == VALUES
    assert repr(loaded) == repr(VALUES)


def test_a_move_reads_a_path_of_python_3_13(monkeypatch: pytest.MonkeyPatch) -> None:
    """LangGraph's own savers store a path in the same form."""
    monkeypatch.delitem(sys.modules, "pathlib._local", raising=False)
    assert StrictSerializer(allows_plain=False).loads_typed(STORED["3.13"]["path"]) == VALUES["path"]
