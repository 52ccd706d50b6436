"""Reads evidence, keys, policies and payloads from text, bytes or files, within limits of size."""

import codecs
import os
from collections.abc import Iterable

from .._tlog import limits
from .._tlog.keys import VerifierKey, parse_verifier_key
from .._tlog.refusal import mismatch, refused
from .._tlog.text import as_written

#: The contents as text or bytes, or the path of a file. A str is never taken for a path.
Source = str | bytes | os.PathLike[str]

#: Room for the largest evidence in UTF-16 with a byte-order mark.
_FILE_BYTES_MAX = 2 * limits.EVIDENCE_BYTES_MAX + 2
_MARKED_ENCODINGS = {codecs.BOM_UTF16_LE: "UTF-16LE", codecs.BOM_UTF16_BE: "UTF-16BE"}


def read_text(source: Source, field: str, reason: str, bytes_max: int = _FILE_BYTES_MAX) -> str:
    """Decodes UTF-8, or UTF-16 with a byte-order mark. The mark stays for the parser to remove."""
    if isinstance(source, str):
        return source
    data = _read_bytes(source, field, bytes_max)
    if len(data) > bytes_max:
        raise refused(reason, f"{field} has more than {bytes_max} bytes", field=field, limit=bytes_max)
    encoding = _MARKED_ENCODINGS.get(data[:2], "UTF-8")
    try:
        return data.decode(encoding)
    except UnicodeDecodeError as error:
        message = f"{field} is not text in {encoding} at byte {error.start}: it is damaged, or was saved in a code page"
        raise refused(reason, message, field=field, remedy="get the file again, and save it as UTF-8") from None


def read_keys(keys: Source | Iterable[Source]) -> list[VerifierKey]:
    """Each source has a key on each line. Empty lines and lines that begin with # are skipped."""
    sources = keys if isinstance(keys, Iterable) and not isinstance(keys, str | bytes) else [keys]
    texts = (as_written(read_text(source, "keys", "VERIFIER_KEY_INVALID")) for source in sources)
    lines = (line.strip() for text in texts for line in text.split("\n"))
    return [parse_verifier_key(line) for line in lines if line and not line.startswith("#")]


def read_payload(source: Source) -> bytes:
    if not isinstance(source, str | bytes | bytearray | memoryview | os.PathLike):
        raise TypeError(
            f"payload is of type {type(source).__name__}, but the stored bytes are compared: "
            "give `entry.payload`, or a str, bytes or a pathlib.Path with exactly those"
        )
    data = source.encode() if isinstance(source, str) else _read_bytes(source, "payload", limits.PAYLOAD_BYTES_MAX)
    if len(data) > limits.PAYLOAD_BYTES_MAX:
        raise mismatch(
            "payload",
            f"the payload has more than {limits.PAYLOAD_BYTES_MAX} bytes, and no entry has: "
            "the entry of a large value holds only the list of its parts",
        )
    return data


def _read_bytes(source: object, field: str, bytes_max: int) -> bytes:
    """Returns at most one byte more than `bytes_max`."""
    if isinstance(source, bytes | bytearray | memoryview):
        return bytes(source[: bytes_max + 1])
    if isinstance(source, os.PathLike):
        with open(source, "rb") as file:
            return file.read(bytes_max + 1)
    raise TypeError(f"{field} is of type {type(source).__name__}: give str, bytes, or a pathlib.Path")
