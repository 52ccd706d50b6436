from datetime import UTC, datetime

import pytest

from converge_ledger.verify import Cosigner, VerificationError
from verify.cases import CASES, ENTRY, HEAD, STAMPED, verify_case


def test_verified_payload_can_be_read() -> None:
    proven = verify_case(ENTRY, payload='{"n":2}')
    assert proven.entry is not None
    assert (proven.entry.json(), proven.entry.text()) == ({"n": 2}, '{"n":2}')
    assert "the given payload is the entry's" in proven.checked
    assert not any("payload" in statement for statement in proven.not_checked)


def test_missing_payload_is_not_claimed() -> None:
    proven = verify_case(ENTRY, payload=None)
    assert proven.entry is not None
    with pytest.raises(ValueError, match="payload="):
        proven.entry.json()
    assert not any("payload" in statement for statement in proven.checked)
    assert "the payload: none was given to compare" in proven.not_checked


def test_text_is_not_json() -> None:
    entry = verify_case(CASES["entry 1 of entry-v1.json"]).entry
    assert entry is not None
    assert (entry.text(), entry.time) == ("hello", datetime(2026, 1, 1, tzinfo=UTC))
    with pytest.raises(ValueError, match="entry 1 is not JSON"):
        entry.json()


def test_evidence_of_a_context_has_no_entry() -> None:
    proven = verify_case(HEAD)
    assert proven.entry is None
    assert "this size and root of the context" in proven.checked[0]


def test_witnesses_count_only_with_a_policy() -> None:
    assert verify_case(STAMPED).checked[-1].endswith("first shown to outsider")
    proven = verify_case(STAMPED, policy=None, keys=STAMPED["policy"].split()[1])
    assert proven.cosigners == ()
    assert "no witness was checked" in str(proven.not_checked)
    assert "the signature of witness.example/outsider" in str(proven.not_checked)


def test_stamp_is_reported_as_not_checked() -> None:
    proven = verify_case(STAMPED)
    assert "stamp" not in str(proven.checked)
    assert "--timestamp-ca" in str(proven.not_checked)


def test_later_generation_is_explained() -> None:
    assert "restore: require_cosigned_context" in str(verify_case(CASES["a later generation"]).not_checked)
    with pytest.raises(VerificationError, match="may be a restore, a fork or a forgery"):
        verify_case(CASES["the key of another generation"])


def test_any_time_of_a_witness_is_a_datetime() -> None:
    assert Cosigner("w", "w+00000000", 2**64 - 1).time.year == 9999
