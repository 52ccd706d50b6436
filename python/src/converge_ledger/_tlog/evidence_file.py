"""The text of an evidence file: https://c2sp.org/tlog-proof"""

from collections.abc import Iterable
from dataclasses import dataclass

from .limits import EVIDENCE_BYTES_MAX, HASH_BYTES, PROOF_HASHES_MAX, RECORD_BYTES_MAX
from .note import Checkpoint, Note, parse_checkpoint, parse_note
from .refusal import VerificationError, quote, refused
from .text import as_written, change_in, exceeds_bytes, parse_base64, parse_decimal, to_base64
from .two_steps import TWO_STEPS_HEADER

_HEADER = "c2sp.org/tlog-proof@v1"


@dataclass(frozen=True)
class EvidenceFile:
    """The contents of a file, not yet checked against each other."""

    #: An entry record, a head record, or the fields of evidence in two steps.
    extra: bytes
    leaf_index: int
    path: tuple[bytes, ...]
    note: Note
    checkpoint: Checkpoint


def format_evidence(record: bytes, leaf_index: int, path: Iterable[bytes], signed_checkpoint: str) -> str:
    hash_lines = "".join(f"{to_base64(node)}\n" for node in path)
    return f"{_HEADER}\nextra {to_base64(record)}\nindex {leaf_index}\n{hash_lines}\n{signed_checkpoint}"


def parse_evidence(received: str) -> EvidenceFile:
    """Accepts exactly what `format_evidence` writes, apart from a byte-order mark and the kind of line ends."""
    if exceeds_bytes(received, EVIDENCE_BYTES_MAX):
        raise _malformed(f"has more than {EVIDENCE_BYTES_MAX} bytes", limit=EVIDENCE_BYTES_MAX)
    text = as_written(received)
    if not text:
        raise _malformed("is empty")
    if "\n" not in text:
        raise _malformed(f"is the single line {quote(text)}; give the name of a file as a pathlib.Path")
    proof, blank, signed_checkpoint = text.partition("\n\n")
    lines = proof.split("\n")
    if lines[0] != _HEADER:
        raise _malformed(change_in(text) or f"does not begin with the line {_HEADER}")
    if not blank:
        raise _malformed(change_in(text) or "has no empty line before its checkpoint")
    extra_line, index_line = [*lines, "", ""][1:3]
    extra = parse_base64(extra_line.removeprefix("extra ")) if extra_line.startswith("extra ") else None
    if extra is None:
        raise _malformed("has no line `extra` with the record in base64 on line 2")
    if len(extra) > RECORD_BYTES_MAX and not extra.startswith(TWO_STEPS_HEADER):
        raise _malformed(f"has a record of {len(extra)} bytes, more than {RECORD_BYTES_MAX}", limit=RECORD_BYTES_MAX)
    leaf_index = parse_decimal(index_line.removeprefix("index ")) if index_line.startswith("index ") else None
    if leaf_index is None:
        raise _malformed("has no line `index` with a whole number on line 3")
    if len(lines[3:]) > PROOF_HASHES_MAX:
        raise _malformed(f"has {len(lines[3:])} hashes, more than {PROOF_HASHES_MAX}", limit=PROOF_HASHES_MAX)
    path = tuple(_parse_hash(line, number) for number, line in enumerate(lines[3:], start=4))
    note = parse_note(signed_checkpoint)
    return EvidenceFile(extra, leaf_index, path, note, parse_checkpoint(note))


def _parse_hash(line: str, number: int) -> bytes:
    node = parse_base64(line)
    if node is None or len(node) != HASH_BYTES:
        raise _malformed(f"has {quote(line)} on line {number}, not base64 of {HASH_BYTES} bytes")
    return node


def _malformed(fault: str, limit: int | None = None) -> VerificationError:
    return refused("EVIDENCE_MALFORMED", f"the evidence {fault}", limit=limit)
