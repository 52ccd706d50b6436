"""Signed notes and the checkpoints in them: https://c2sp.org/signed-note, https://c2sp.org/tlog-checkpoint"""

import re
from dataclasses import dataclass

from .keys import KEY_ID_BYTES, is_key_name
from .limits import HASH_BYTES, NOTE_BYTES_MAX, NOTE_SIGNATURES_MAX
from .refusal import VerificationError, quote, refused
from .text import as_written, change_in, exceeds_bytes, parse_base64, parse_decimal

_SIGNATURE_PREFIX = "\u2014 "


@dataclass(frozen=True)
class SignatureLine:
    #: `<name>+<key id>`.
    signer: str
    signature: bytes


@dataclass(frozen=True)
class Note:
    #: The signed text, with its last line end.
    text: str
    signatures: tuple[SignatureLine, ...]


@dataclass(frozen=True)
class Checkpoint:
    """A state of a log."""

    #: The name of the log.
    origin: str
    #: The number of leaves.
    size: int
    root: bytes


def parse_note(received: str) -> Note:
    if exceeds_bytes(received, NOTE_BYTES_MAX):
        raise _malformed_note(f"has more than {NOTE_BYTES_MAX} bytes")
    note = as_written(received)
    if re.search(r"[\ud800-\udfff]", note):
        raise _malformed_note("is not valid Unicode")
    if re.search(r"[\x00-\x09\x0b-\x1f]", note):
        raise _malformed_note(change_in(note) or "has a control character")
    text, blank, signatures = note.rpartition("\n\n")
    if not blank:
        raise _malformed_note("has no empty line before its signatures")
    if not signatures.endswith("\n"):
        raise _malformed_note(change_in(note) or "does not end in a signature line")
    lines = signatures[:-1].split("\n")
    if len(lines) > NOTE_SIGNATURES_MAX:
        raise _malformed_note(f"has {len(lines)} signatures, more than {NOTE_SIGNATURES_MAX}")
    return Note(f"{text}\n", tuple(_parse_signature(line, note) for line in lines))


def _parse_signature(line: str, note: str) -> SignatureLine:
    name, space, encoded = line.removeprefix(_SIGNATURE_PREFIX).partition(" ")
    if not (line.startswith(_SIGNATURE_PREFIX) and space and is_key_name(name)):
        raise _malformed_note(change_in(note) or f"has {quote(line)} where a signature line should be")
    data = parse_base64(encoded)
    if data is None or len(data) <= KEY_ID_BYTES:
        fault = f"has a signature of {quote(name)} that is not base64 of a key id and a signature"
        raise _malformed_note(change_in(note) or fault)
    return SignatureLine(f"{name}+{data[:KEY_ID_BYTES].hex()}", data[KEY_ID_BYTES:])


def parse_checkpoint(note: Note) -> Checkpoint:
    lines = note.text.split("\n")[:-1]
    if len(lines) != 3:
        raise _malformed_checkpoint("is not three lines: origin, size and root")
    origin, size, root = lines[0], parse_decimal(lines[1]), parse_base64(lines[2])
    if not is_key_name(origin):
        raise _malformed_checkpoint(f"has the origin {quote(origin)}, which is empty or has spaces or a plus")
    if size is None:
        raise _malformed_checkpoint(f"has the size {quote(lines[1])}, not a whole number below 2^53")
    if root is None or len(root) != HASH_BYTES:
        raise _malformed_checkpoint(f"has the root {quote(lines[2])}, not base64 of {HASH_BYTES} bytes")
    return Checkpoint(origin, size, root)


def _malformed_note(fault: str) -> VerificationError:
    return refused("NOTE_MALFORMED", f"the signed note {fault}")


def _malformed_checkpoint(fault: str) -> VerificationError:
    return refused("CHECKPOINT_MALFORMED", f"the checkpoint {fault}")
