"""Seeded properties of the parsers: any input is read as it was written, or refused with VerificationError."""

from contextlib import suppress
from hashlib import sha256

import pytest
from hypothesis import given
from hypothesis import strategies as st

from converge_ledger._tlog.evidence_file import format_evidence, parse_evidence
from converge_ledger._tlog.keys import WITNESS_KEY, verifier_key
from converge_ledger._tlog.merkle import is_included
from converge_ledger._tlog.origin import context_origin, parse_context_origin
from converge_ledger._tlog.policy import parse_policy
from converge_ledger._tlog.text import as_written, parse_base64, to_base64
from converge_ledger._tlog.timestamp import read_timestamp
from converge_ledger.verify import VerificationError
from verify.cases import ENTRY, STAMPED, verify_case

STAMP = verify_case(STAMPED).stamp


def witness_line(number: int) -> str:
    public_key = bytes([number]) * 32
    signer = verifier_key("w", public_key, WITNESS_KEY).signer
    return f"witness w{number} {signer}+{to_base64(bytes([WITNESS_KEY]) + public_key)}\n"


def root_of(records: list[bytes]) -> bytes:
    """MTH of RFC 6962, section 2.1."""
    if len(records) == 1:
        return sha256(b"\0" + records[0]).digest()
    split = 1 << ((len(records) - 1).bit_length() - 1)
    return sha256(b"\1" + root_of(records[:split]) + root_of(records[split:])).digest()


def path_of(records: list[bytes], index: int) -> list[bytes]:
    """PATH of RFC 6962, section 2.1.1."""
    if len(records) == 1:
        return []
    split = 1 << ((len(records) - 1).bit_length() - 1)
    if index < split:
        return [*path_of(records[:split], index), root_of(records[split:])]
    return [*path_of(records[split:], index - split), root_of(records[:split])]


def test_path_proves_only_its_own_index() -> None:
    for size in range(1, 20):
        records = [bytes([number]) for number in range(size)]
        root = root_of(records)
        for index, record in enumerate(records):
            path = path_of(records, index)
            assert [other for other in range(-1, size + 2) if is_included(record, other, path, size, root)] == [index]


@given(st.integers(0, 250), st.integers(0, 5), st.text("\n\r 01A=+/\u2014\u0661\0", max_size=4))
def test_proof_has_one_written_form(start: int, length: int, inserted: str) -> None:
    start += ENTRY["evidence"].index("\nindex") - 10
    text = ENTRY["evidence"][:start] + inserted + ENTRY["evidence"][start + length :]
    with suppress(VerificationError):
        file = parse_evidence(text)
        assert as_written(text).startswith(format_evidence(file.extra, file.leaf_index, file.path, file.note.text))


@given(st.binary(max_size=8), st.text("AQRg=\n -_é", min_size=1, max_size=4))
def test_base64_has_one_written_form(data: bytes, suffix: str) -> None:
    assert parse_base64(to_base64(data)) == data
    assert parse_base64(to_base64(data) + suffix) != data


@given(st.text("aZ0~._-/@%+ !*\0\né\ufffd😀", min_size=1, max_size=50), st.integers(1, 2**53 - 1))
def test_origin_is_read_back(context: str, generation: int) -> None:
    assert parse_context_origin(context_origin("ledger.example/n1", context, generation)) == (context, generation)


@given(st.integers(0, 200), st.binary(min_size=1, max_size=4))
def test_changed_timestamp_is_refused_or_has_a_digest(start: int, written: bytes) -> None:
    assert STAMP is not None
    with suppress(VerificationError):
        assert len(read_timestamp(STAMP.response[:start] + written + STAMP.response[start + len(written) :])[1]) == 32


WORDS = st.sampled_from(["w1", "w2", "g", "h", "none", "any", "all", "1", "2", "#", "\0", "9" * 5000])
LINES = st.tuples(st.sampled_from(["group g", "group h", "log", "witness", "quorum"]), st.lists(WORDS, max_size=3))


@given(st.lists(LINES, max_size=3))
def test_policy_is_refused_by_line_or_needs_a_witness(lines: list[tuple[str, list[str]]]) -> None:
    text = "".join(f"{start} {' '.join(words)}\n" for start, words in lines)
    try:
        policy = parse_policy(f"{witness_line(1)}{witness_line(2)}{text}quorum w1\n")
    except VerificationError as error:
        assert "on line" in str(error)  # noqa: PT017
    else:
        assert (policy.is_met_by(["w1"]), policy.is_met_by(["w2"])) == (True, False)


def test_policy_has_at_most_32_witnesses() -> None:
    assert len(parse_policy("".join(map(witness_line, range(32))) + "quorum none").witnesses) == 32
    with pytest.raises(VerificationError, match="more than 32 witnesses"):
        parse_policy("".join(map(witness_line, range(33))) + "quorum none")
