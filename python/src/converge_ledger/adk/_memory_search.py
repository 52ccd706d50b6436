"""Searches the texts of memories with whatever a user or a model wrote.

The best matches of the index come first. ADK's own services also match common words such as "the", and parts of words
that are not ASCII. Such memories follow.
"""

import re
import unicodedata
from contextlib import aclosing
from dataclasses import dataclass
from typing import NamedTuple

from google.adk.memory.memory_entry import MemoryEntry

from .. import AsyncLedger
from .._adapters.concurrently import concurrently
from .._adapters.index_wait import complete_page
from .._adapters.word_scores import word_scores
from ._memory_entries import TEXT_MARK, is_text, memory_in

_TEXTS = {f"meta.{name}": value for name, value in TEXT_MARK.items()}
_READ_ENTRIES_MAX = 2000
"""The texts among so many of the newest entries are read. Older ones are found by the index alone."""
_MAYBE_COMMON = re.compile("[a-z]{1,10}")
_LATIN_RUN = re.compile("[0-9a-z_à-öø-\u024f\u1e00-\u1effß]+")


class _Text(NamedTuple):
    key: str
    sequence: int


@dataclass(frozen=True)
class MemorySearch:
    ledger: AsyncLedger
    context: str
    limit: int
    index_wait: float

    async def memories(self, query: str) -> list[MemoryEntry]:
        newest = await self.ledger.last(self.context, limit=1)
        if not newest:
            return []
        scores = await word_scores(query, self.limit, self._in_index)
        texts = dict.fromkeys(sorted(scores, key=lambda text: -scores[text]))
        words, unread = _words_of(query), max(0, newest[0].sequence - _READ_ENTRIES_MAX)
        if words and len(texts) < self.limit:
            texts |= dict.fromkeys(await self._by_reading(words, unread))
        # The index ignores a common word unless it is alone.
        for word in filter(_MAYBE_COMMON.fullmatch, words if unread and len(words) > 1 else ()):
            if len(texts) < self.limit:
                texts |= dict.fromkeys(await self._in_index(word, self.limit))
        return [memory for memory in await concurrently([*texts][: self.limit], self._memory_of) if memory]

    async def _in_index(self, text: str, count: int) -> dict[_Text, float]:
        page = await complete_page(
            lambda: self.ledger.search(text, context=self.context, where=_TEXTS, near=False, limit=count),
            self.context,
            self.index_wait,
        )
        return {_Text(hit.entry.key, hit.entry.sequence): hit.score for hit in page.hits}

    async def _by_reading(self, words: list[str], after: int) -> list[_Text]:
        """Returns the texts with the most words first, and of those the newest."""
        first = await self.ledger.last(self.context, before=after + 1, limit=1) if after else []
        since = first[0].appended_at_ns if first else None
        whole, parts = set(filter(str.isascii, words)), [word for word in words if not word.isascii()]
        counts: dict[_Text, int] = {}
        async for entry in self.ledger.scan(context=self.context, where=_TEXTS, since=since):
            text = _folded(entry.payload.decode(errors="replace"))
            if count := len(whole.intersection(_LATIN_RUN.findall(text))) + sum(part in text for part in parts):
                counts[_Text(entry.key, entry.sequence)] = count
        return sorted(counts, key=lambda text: (counts[text], text.sequence), reverse=True)

    async def _memory_of(self, text: _Text) -> MemoryEntry | None:
        """Returns None if the memory is erased, or if it is replaced and its erasure is still to come."""
        later: set[str | None] = set()
        own: set[str | None] = set()
        async with aclosing(self.ledger.get(self.context, key=text.key, newest_first=True)) as entries:
            async for entry in entries:
                session = entry.metadata.get("session")
                if is_text(entry) and entry.sequence >= text.sequence:
                    (own if entry.sequence == text.sequence else later).add(session)
                elif not is_text(entry) and session in own and not later & {session, None}:
                    return memory_in(await self.ledger.read(self.context, entry))
        return None


def _folded(text: str) -> str:
    return unicodedata.normalize("NFC", text).lower()


def _words_of(query: str) -> list[str]:
    """As in ADK: runs of letters, digits and marks, and the Latin runs within them."""
    spaced = "".join(each if each == "_" or unicodedata.category(each)[0] in "LNM" else " " for each in _folded(query))
    words = [word for word in spaced.split() if re.search(r"\w", word)]
    return list(dict.fromkeys([*words, *_LATIN_RUN.findall(spaced)]))
