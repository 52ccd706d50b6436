"""The text of evidence of a chain. docs/reference/evidence-format.md describes the lines."""

import re
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Literal, get_args
from urllib.parse import quote as escape
from urllib.parse import unquote

from .._client.cause import Cause, parse_reference
from .limits import CHAIN_BYTES_MAX, CHAIN_LINES_MAX, HASH_BYTES, PROOF_HASHES_MAX, RECORD_BYTES_MAX
from .refusal import VerificationError, quote, refused
from .text import as_written, change_in, parse_base64, parse_decimal, to_base64

Claim = Literal["forbidden", "missing", "differs", "unavailable", "beyond-bound"]

_HEADER = "converge-ledger/chain/v1"
_EMPTY_FIELD = "-"
_CLAIMS: dict[str, Claim] = {claim: claim for claim in get_args(Claim)}
_ESCAPED = re.compile("[A-Za-z0-9._~%-]+")


@dataclass(frozen=True, slots=True, kw_only=True)
class UnprovenCause(Cause):
    claim: Claim
    """The prover's explanation why the cause is not in the file. Nothing proves it."""


@dataclass(frozen=True)
class EntryLine:
    record: bytes
    payload: bytes
    #: To the root of the context, as its evidence has it.
    path: tuple[bytes, ...]


@dataclass(frozen=True)
class ErasedLine:
    cause: Cause
    record_sequence: int
    path: tuple[bytes, ...]


@dataclass(frozen=True)
class ChainFile:
    """The contents of a file, not yet checked against each other."""

    subject: Cause
    #: The text of one `.tlog-proof` file for each context.
    evidence: list[str] = field(default_factory=list)
    entries: list[EntryLine] = field(default_factory=list)
    erased: list[ErasedLine] = field(default_factory=list)
    unproven: list[UnprovenCause] = field(default_factory=list)


def check_bound(count: int, limit: int, unit: str) -> None:
    if count > limit:
        raise refused("CHAIN_TOO_LARGE", f"the evidence of the chain has more than {limit} {unit}", limit=limit)


def format_chain(file: ChainFile) -> str:
    """Raises CHAIN_TOO_LARGE if no verifier would read the text."""
    lines = [_HEADER, f"subject {_name(file.subject)}", ""]
    lines += [f"evidence {_field(text.encode())}" for text in file.evidence]
    lines += [f"entry {_field(line.record)} {_field(line.payload)} {_field(*line.path)}" for line in file.entries]
    lines += [f"erased {_link(line.cause)} {line.record_sequence} {_field(*line.path)}" for line in file.erased]
    lines += [f"unproven {_link(cause)} {cause.claim}" for cause in file.unproven]
    text = "\n".join(lines) + "\n"
    check_bound(len(text), CHAIN_BYTES_MAX, "bytes")
    check_bound(len(lines), CHAIN_LINES_MAX, "lines")
    return text


def _field(*parts: bytes) -> str:
    return to_base64(b"".join(parts)) or _EMPTY_FIELD


def _name(cause: Cause) -> str:
    return f"{escape(cause.context, safe='')}@{cause.sequence}"


def _link(cause: Cause) -> str:
    return f"{cause.content_hash.hex()} {_name(cause)}"


def parse_chain(received: str) -> ChainFile:
    """Accepts only lines as `format_chain` writes them, apart from a byte-order mark and the kind of line ends."""
    check_bound(len(received), CHAIN_BYTES_MAX, "bytes")
    text = as_written(received)
    check_bound(text.count("\n"), CHAIN_LINES_MAX, "lines")
    *lines, rest = text.split("\n")
    if not lines:
        raise _malformed(f"is the single line {quote(text)}; give the name of a file as a pathlib.Path")
    if lines[0] != _HEADER:
        raise _malformed(f"does not begin with the line {_HEADER}")
    if rest:
        raise _malformed(change_in(text) or "is cut off")
    if len(lines) < 3 or lines[2] or (fields := _Fields(lines[1], 2)).kind != "subject":
        raise _malformed("has no subject and empty line after its first")
    file = ChainFile(fields.reference())
    fields.end()
    for number, line in enumerate(lines[3:], start=4):
        fields = _Fields(line, number)
        if fields.kind == "evidence":
            file.evidence.append(fields.take("base64 of text", _parse_text))
        elif fields.kind == "entry":
            file.entries.append(EntryLine(fields.data(), fields.data(), fields.path()))
        elif fields.kind == "erased":
            file.erased.append(ErasedLine(fields.link(), fields.take("a sequence", parse_decimal), fields.path()))
        elif fields.kind == "unproven":
            cause, claim = fields.link(), fields.take(f"one of {', '.join(_CLAIMS)}", _CLAIMS.get)
            file.unproven.append(UnprovenCause(cause.context, cause.sequence, cause.content_hash, claim=claim))
        else:
            raise _malformed(f"has {quote(line)} on line {number}, which is of no known kind")
        fields.end()
    return file


class _Fields:
    """Reads the fields of one line from left to right."""

    def __init__(self, line: str, number: int) -> None:
        # One more than the longest line has.
        self.kind, *self._rest = line.split(" ", 5)
        self._number = number

    def take[Value](self, expected: str, parse: Callable[[str], Value | None]) -> Value:
        word = self._rest.pop(0) if self._rest else ""
        value = parse(word) if word else None
        if value is None:
            raise _malformed(f"has {quote(word)} on line {self._number}, not {expected}")
        return value

    def data(self) -> bytes:
        return self.take("base64", _parse_bytes)

    def path(self) -> tuple[bytes, ...]:
        return self.take(f"base64 of at most {PROOF_HASHES_MAX} hashes", _parse_path)

    def reference(self) -> Cause:
        return self.take("CONTEXT@SEQUENCE", _parse_name)

    def link(self) -> Cause:
        digits = self.take("a hash", re.compile("[0-9a-f]{64}").fullmatch)[0]
        place = self.reference()
        return Cause(place.context, place.sequence, bytes.fromhex(digits))

    def end(self) -> None:
        if self._rest:
            raise _malformed(f"has too many fields on line {self._number}")


def _parse_bytes(word: str) -> bytes | None:
    return b"" if word == _EMPTY_FIELD else parse_base64(word)


def _parse_text(word: str) -> str | None:
    data = _parse_bytes(word)
    try:
        return None if data is None else data.decode()
    except UnicodeDecodeError:
        return None


def _parse_path(word: str) -> tuple[bytes, ...] | None:
    data = _parse_bytes(word)
    if data is None or len(data) % HASH_BYTES or len(data) > PROOF_HASHES_MAX * HASH_BYTES:
        return None
    return tuple(data[at : at + HASH_BYTES] for at in range(0, len(data), HASH_BYTES))


def _parse_name(word: str) -> Cause | None:
    escaped = parse_reference(word) if len(word) <= 3 * RECORD_BYTES_MAX else None
    if escaped is None or not _ESCAPED.fullmatch(escaped.context):
        return None
    place = Cause(unquote(escaped.context), escaped.sequence)
    return place if _name(place) == word else None


def _malformed(fault: str) -> VerificationError:
    return refused("EVIDENCE_MALFORMED", f"the evidence of the chain {fault}")
