import base64

import pytest

from vectors.files import read_vectors
from verify.cases import CASES, verdict, verify_case


@pytest.mark.parametrize("name", CASES)
def test_verdict(name: str) -> None:
    case = CASES[name]
    assert verdict(case) == {outcome: case[outcome] for outcome in ("proven", "refused") if outcome in case}


@pytest.mark.parametrize("sequence", [1, 2, 3])
def test_entry_and_its_hash(sequence: int) -> None:
    vector = read_vectors("entry-v1")["entries"][sequence - 1]
    proven = verify_case(CASES[f"entry {sequence} of entry-v1.json"])
    entry = proven.entry
    assert entry is not None
    assert entry.payload is not None
    assert proven.leaf_hash.hex() == vector["content_hash"]
    assert vector["entry"] == {
        "context_id": entry.context,
        "payload": base64.b64encode(entry.payload).decode(),
        "metadata": entry.metadata,
        **{name: str(getattr(entry, name)) for name in ("id", "key", "sequence", "appended_at_ns", "lamport")},
    }
