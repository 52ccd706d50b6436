"""A change to real evidence is refused, or changes nothing that the result claims."""

import base64
import os
from collections.abc import Iterator
from typing import Any

import pytest

from verify.cases import ENTRY, HEAD, STAMPED, Case, verdict

IS_LONG = os.environ.get("CONVERGE_LEDGER_TEST_LONG") == "1"


def changed_bytes(data: bytes) -> Iterator[bytes]:
    for offset, byte in enumerate(data):
        before, after = data[:offset], data[offset + 1 :]
        yield before + bytes([byte ^ 1]) + after
        if IS_LONG:
            yield from (before + bytes([byte ^ (1 << bit)]) + after for bit in range(1, 8))
            yield from (before + after, before + bytes([byte, byte]) + after)


def claims(proven: dict[str, Any]) -> dict[str, Any]:
    """The time of a stamp is reported as unverified."""
    return {name: value for name, value in proven.items() if name != "stamp_time_ms"}


@pytest.mark.parametrize("case", [ENTRY, HEAD], ids=["entry", "head"])
def test_every_changed_byte_is_refused(case: Case) -> None:
    accepted = [data for data in changed_bytes(case["evidence"].encode()) if "proven" in verdict(case, evidence=data)]
    assert accepted == []


def test_every_changed_byte_of_stamped_evidence_is_refused_or_claims_the_same() -> None:
    header, extra_line, rest = STAMPED["evidence"].encode().split(b"\n", 2)
    extra = base64.b64decode(extra_line.removeprefix(b"extra "))
    files = [
        *(b"\n".join([header, b"extra " + base64.b64encode(changed), rest]) for changed in changed_bytes(extra)),
        *(b"\n".join([header, extra_line, changed]) for changed in changed_bytes(rest)),
    ]
    accepted = [result["proven"] for data in files if "proven" in (result := verdict(STAMPED, evidence=data))]
    # The certificates and signature of the stamp are not checked.
    assert accepted
    assert all(claims(proven) == claims(STAMPED["proven"]) for proven in accepted)
