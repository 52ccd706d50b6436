"""Links to entries, and their stored form: one pair of metadata with a line `HASH CONTEXT@SEQUENCE` for each."""

import re
from dataclasses import dataclass, field

from .._wire.schemas import CAUSES_NAME

_SEQUENCE_MAX = 2**53 - 1
_SEQUENCE = re.compile("[1-9][0-9]{0,15}")
_HASH_AND_SPACE = re.compile("[0-9a-f]{64} ")


@dataclass(frozen=True, slots=True)
class Cause:
    """An entry that another entry names as its cause. `str()` gives `context@sequence`."""

    context: str
    sequence: int
    content_hash: bytes = field(default=b"", repr=False)
    """An append is refused unless the entry has this hash. Empty means any."""

    def __str__(self) -> str:
        return f"{self.context}@{self.sequence}"


def parse_reference(text: str, content_hash: bytes = b"") -> Cause | None:
    """Reads `context@sequence`. The id may have `@` in it."""
    context, _, digits = text.rpartition("@")
    is_valid = context and _SEQUENCE.fullmatch(digits) and int(digits) <= _SEQUENCE_MAX
    return Cause(context, int(digits), content_hash) if is_valid else None


def parse_causes(text: str) -> list[Cause]:
    """Lines of any other form, which a loaded snapshot can have, name no cause."""
    lines = (line for line in text.split("\n") if _HASH_AND_SPACE.match(line))
    return [cause for line in lines if (cause := parse_reference(line[65:], bytes.fromhex(line[:64])))]


def stored_size(causes: tuple[Cause, ...]) -> int:
    """Returns the bytes that one or more causes add to their entry."""
    return len(CAUSES_NAME) - 1 + sum(66 + len(str(cause).encode()) for cause in causes)
