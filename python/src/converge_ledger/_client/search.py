"""The answer of a search."""

from collections.abc import Iterator
from dataclasses import dataclass, field

from .._wire.protobuf import Message
from .entry import Entry, read_entry


@dataclass(frozen=True, slots=True)
class FoundEntry:
    entry: Entry
    excerpt: str
    """Decoded text of the entry: around the words that matched, or from its beginning."""
    shortened: bool
    """True if `entry` lacks its payload and metadata because of their size. `get` returns them."""


@dataclass(frozen=True, slots=True)
class SearchHit(FoundEntry):
    context: str
    score: float
    before: list[FoundEntry]
    after: list[FoundEntry]
    steps: list[dict[str, str]] = field(default_factory=list)
    """If a filter names a field `step.NAME`: the fields of up to 8 selected steps of the entry."""
    replaced_by: str | None = None
    """With `current`: the current version of a replaced entry, as `CONTEXT@SEQUENCE`."""
    retired: bool = False
    """True if that version only withdraws the entry."""
    conversation: str | None = None
    """The id that the list of conversations shows. None for an entry outside conversations."""
    title: str | None = None
    """With `group_by`: the conversation's title, or else its first question."""
    user: str | None = None
    """With `group_by`: the conversation's user."""


@dataclass(frozen=True, slots=True)
class SearchResult:
    """A page of hits. It can be iterated and indexed like their list."""

    hits: list[SearchHit]
    """The best first; without text and vector, the newest first."""
    gaps: list[str]
    """The reasons why entries were not searched."""
    next_page_token: str
    """Empty on the last page."""

    @property
    def complete(self) -> bool:
        return not self.gaps

    def __iter__(self) -> Iterator[SearchHit]:
        return iter(self.hits)

    def __len__(self) -> int:
        return len(self.hits)

    def __getitem__(self, index: int) -> SearchHit:
        return self.hits[index]


def read_result(answer: Message) -> SearchResult:
    hits = [_read_hit(hit) for hit in answer.get("hits", ())]
    return SearchResult(hits, answer.get("gaps", []), answer.get("nextPageToken", ""))


def _read_hit(hit: Message) -> SearchHit:
    context = hit["contextId"]
    before, after = ([FoundEntry(*_found(context, each)) for each in hit.get(side, ())] for side in ("before", "after"))
    return SearchHit(
        *_found(context, hit["found"]),
        context=context,
        score=float(hit.get("score", 0)),
        before=before,
        after=after,
        steps=[step.get("fields", {}) for step in hit.get("steps", ())],
        replaced_by=hit.get("replacedBy") or None,
        retired=hit.get("retired", False),
        conversation=hit.get("conversation") or None,
        title=hit.get("title") or None,
        user=hit.get("user") or None,
    )


def _found(context: str, message: Message) -> tuple[Entry, str, bool]:
    return read_entry(context, message["entry"], Entry), message.get("excerpt", ""), message.get("shortened", False)
