"""The answer of `why`, and its form as a tree of text."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from typing import Literal

from .cause import Cause
from .entry import Erased

type LinkState = Literal["stored", "erased", "forbidden", "missing", "differs", "unavailable"]

STATE_NOTES: dict[LinkState, str] = {
    "stored": "",
    "erased": "[erased]",
    "forbidden": "[forbidden: the token may not read it]",
    "missing": "[missing: the context has no such entry]",
    "differs": "[differs: the link has another hash]",
    "unavailable": "[unavailable: it cannot be read now]",
}
# Deeper lines state their depth, so that the text of a long chain grows only with its length.
_INDENTS_MAX = 16


@dataclass(frozen=True, slots=True, kw_only=True)
class LinkedEntry(Cause):
    """An entry that `why` has reached. Without contents, `time` is None and its texts are empty."""

    state: LinkState
    depth: int
    """The least number of links from the first entry."""
    links: tuple[int, ...]
    """Its named causes, or with `effects` its effects, as positions in `CauseGraph.entries`."""
    more: bool
    """True if a bound may have cut off further links."""
    key: str
    time: datetime | None
    lamport: int
    by: str
    excerpt: str
    """The beginning of its decoded text."""
    erased: Erased | None
    inferred: tuple[int, ...] = ()
    """Like `links`, for those that no author has named."""
    role: str = ""
    """With `inferred`, of an entry of a conversation: user, assistant, tool, notice, span or state."""
    text: str = ""
    """With a role: the beginning of the message, tool call or result, in words."""


@dataclass(frozen=True, slots=True)
class CauseGraph:
    """The causes or the effects of an entry. Iterating over it yields `entries`, and `print` shows a tree."""

    entries: list[LinkedEntry]
    """The entry that was asked about, then the others by their distance from it."""
    gaps: list[str]
    """The reasons why entries may be lacking."""
    effects: bool
    depth: int
    limit: int

    @property
    def complete(self) -> bool:
        return not self.gaps

    def __iter__(self) -> Iterator[LinkedEntry]:
        return iter(self.entries)

    def __len__(self) -> int:
        return len(self.entries)

    def __str__(self) -> str:
        return "\n".join(map(_printable, [*self._tree(), *(f"incomplete: {gap}" for gap in self.gaps)]))

    def _tree(self) -> Iterator[str]:
        """An entry with several links to it is described once, at its least depth."""
        arrow = "-> " if self.effects else "<- "
        described: set[int] = set()
        waiting = [(0, 0, "")]
        while waiting:
            position, depth, mark = waiting.pop()
            entry = self.entries[position]
            margin = "  " * min(depth, _INDENTS_MAX) + (f"(depth {depth}) " if depth > _INDENTS_MAX else "")
            margin += arrow + mark if depth else ""
            if position in described or depth > entry.depth:
                yield f"{margin}{entry}  [see {'above' if position in described else 'below'}]"
                continue
            described.add(position)
            yield margin + _description(entry)
            waiting += [(link, depth + 1, "[inferred] ") for link in reversed(entry.inferred)]
            waiting += [(link, depth + 1, "") for link in reversed(entry.links)]


def _description(entry: LinkedEntry) -> str:
    text = entry.text or entry.excerpt
    columns = (
        str(entry),
        entry.role or entry.key,
        entry.by and f"by {entry.by}",
        entry.time and f"{entry.time:%Y-%m-%dT%H:%M:%SZ}",
        text and repr(" ".join(text.split())),
        STATE_NOTES[entry.state],
        "[more]" if entry.more else "",
    )
    return "  ".join(column for column in columns if column)


def _printable(line: str) -> str:
    """Escapes the characters that control a terminal, break a line or change the direction of text."""
    return "".join(each if each.isprintable() else ascii(each)[1:-1] for each in line)
