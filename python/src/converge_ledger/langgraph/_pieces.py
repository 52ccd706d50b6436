"""
A JSON list or object that grows at its end, as a few pieces that are lists or objects themselves. LangGraph hands over
all messages of a thread at every step; stored whole, they would take space by the square of their number.
"""

from collections.abc import Container, Sequence
from typing import NamedTuple

PIECES_MAX = 8
_LENGTH_RATIO = 3
"""A piece stays while it is this many times as long as all that follows."""


class Growth(NamedTuple):
    kept: int
    """How many of the earlier pieces the value begins with."""
    added: bytes | None
    """The piece that follows them, unless they are the whole value."""


def growth_of(text: bytes, pieces: Sequence[bytes | None]) -> Growth:
    """Compares a value with the pieces of an earlier one. A piece whose text is unknown counts as changed."""
    if pieces and pieces[0] == text:
        return Growth(1, None)
    brackets = text[:1] + text[-1:]
    if brackets not in (b"[]", b"{}"):
        return Growth(0, text)
    matching: list[bytes] = []
    start = 1
    for piece in pieces:
        if piece is None or len(piece) <= 2 or piece[:1] + piece[-1:] != brackets:
            break
        end = start + len(piece) - 2
        if not text.startswith(memoryview(piece)[1:-1], start):
            break
        if end == len(text) - 1:
            return Growth(len(matching) + 1, None)
        if text[end : end + 1] != b",":
            break
        matching.append(piece)
        start = end + 1
    rest = text[:1] + text[start:]
    kept = kept_before([len(piece) - 1 for piece in matching], len(rest) - 1)
    return Growth(kept, join_pieces([*matching[kept:], rest]))


def kept_before(sizes: Sequence[int], rest_size: int, borrowed: Container[int] = ()) -> int:
    """
    Returns how many pieces stay when a rest follows them. The others are joined with it. A piece whose index is in
    `borrowed` stays until it is shorter than all that follows, or else each run of a subgraph would join it again.
    """
    limits = [size if index in borrowed else size // _LENGTH_RATIO for index, size in enumerate(sizes)]
    # So a chain from a subgraph can have a piece that is too short in its middle.
    kept = len(sizes)
    for index in range(len(sizes) - 1):
        if limits[index] < sizes[index + 1]:
            kept = index
            break
    following = sum(sizes[kept:]) + rest_size
    while kept > 0 and (kept >= PIECES_MAX or limits[kept - 1] < following):
        kept -= 1
        following += sizes[kept]
    return kept


def join_pieces(pieces: Sequence[bytes]) -> bytes:
    if len(pieces) == 1:
        return pieces[0]
    return pieces[0][:1] + b",".join(memoryview(piece)[1:-1] for piece in pieces) + pieces[-1][-1:]
