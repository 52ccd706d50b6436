"""Finds the stored pieces with which a list begins, in any namespace and channel of its thread."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from operator import attrgetter
from typing import Any

from langgraph.checkpoint.base import Checkpoint, CheckpointMetadata
from langgraph.checkpoint.serde.types import _DeltaSnapshot

from ._layout import Namespace, Thread
from ._piece_cache import Piece, PieceCache
from ._recent import Recent
from ._serde.message_lists import MessageColumns, are_equal
from ._serde.serializer import LedgerSerializer

SAVED_BYTES_MIN = 1024
"""A list names the pieces of another one only if that saves this much."""
_CHAINS_MAX = 50_000
_ROOT_CHECKPOINTS = 2
"""The root graph may have merged its pieces while a shorter list still waits to be stored."""
_SUBGRAPH_RUNS = 4
_DELTA_STUB_STEP = -2
"""The step of the empty checkpoint under which a first run with `durability="exit"` writes to a `DeltaChannel`."""


@dataclass(slots=True)
class Chain:
    """The pieces of a list, in order."""

    keys: list[str]
    sequence: int | None = None
    """Of a checkpoint that names them; a later erasure may have removed them. None if the caller checks that."""
    items_min: int = 0
    """No shorter list begins with the first piece."""


@dataclass(slots=True)
class Beginning:
    """The first pieces of a chain, which have the first items of a list."""

    keys: list[str]
    pieces: list[Piece]
    item_count: int
    size: int
    """In bytes, with one separator for each piece."""
    sequence: int | None


@dataclass(slots=True)
class _Source:
    namespace: str
    chains: list[Chain]


@dataclass(slots=True)
class _Offer:
    sources: list[_Source]
    distinct: list[Chain]
    chain_count: int


def _without_prefixes(chains: Sequence[Chain]) -> list[Chain]:
    """Leaves out each chain with which an earlier one begins."""
    seen: set[str] = set()
    distinct = []
    for chain in chains:
        if chain.keys[-1] not in seen:
            seen.update(chain.keys)
            distinct.append(chain)
    return distinct


class RecentChains:
    """The chains of a few acknowledged checkpoints of each thread. Two calls at once can lose one, at no harm."""

    def __init__(self) -> None:
        self._threads = Recent[_Offer](_CHAINS_MAX, attrgetter("chain_count"))
        self._has_deltas = Recent[bool](10_000)

    def of(self, context: str) -> Sequence[Chain]:
        """Returns the newest first."""
        offer = self._threads.get((context,))
        return offer.distinct if offer else ()

    def for_writes(self, namespace: Namespace) -> Sequence[Chain]:
        return self.of(namespace.context) if self.allows_shared_values(namespace) else []

    def allows_shared_values(self, namespace: Namespace) -> bool:
        """
        True if the graph is known to have no `DeltaChannel`. That is rebuilt from the writes of finished turns, which
        version 0.4.0 must be able to read and to prune.
        """
        return self._has_deltas.get((namespace.context, namespace.name)) is False

    def note_channels(self, namespace: Namespace, checkpoint: Checkpoint, metadata: CheckpointMetadata) -> None:
        """Takes a checkpoint with all its values."""
        key = namespace.context, namespace.name
        known = self._has_deltas.get(key)
        has_deltas = bool(
            known
            or metadata.get("counters_since_delta_snapshot")
            or metadata.get("step") == _DELTA_STUB_STEP
            or _DeltaSnapshot in map(type, checkpoint["channel_values"].values())
        )
        if has_deltas is not known:
            self._has_deltas.set(key, has_deltas)

    def add(self, namespace: Namespace, chains: list[Chain]) -> None:
        if not chains:
            return
        earlier = self._threads.get((namespace.context,))
        sources, all_chains = [_Source(namespace.name, chains)], chains.copy()
        runs, roots = (1, 0) if namespace.name else (0, 1)
        for source in earlier.sources if earlier else ():
            if not source.namespace and roots < _ROOT_CHECKPOINTS:
                roots += 1
            elif source.namespace not in ("", namespace.name) and runs < _SUBGRAPH_RUNS:
                runs += 1
            else:
                continue
            sources.append(source)
            all_chains += source.chains
        self._threads.set((namespace.context,), _Offer(sources, _without_prefixes(all_chains), len(all_chains)))

    def forget(self, context: str) -> None:
        self._threads.delete((context,))


class ListMatcher:
    """Compares one list with chains, and with each piece only once. A piece always has the same place in a list."""

    def __init__(self, thread: Thread, cache: PieceCache, items: Sequence[Any]) -> None:
        self._thread, self._cache, self._items = thread, cache, items
        self._compared: dict[tuple[str, int], tuple[Piece | None, int]] = {}
        self._columns = MessageColumns.of_items(items)

    def beginnings(self, chains: Iterable[Chain]) -> list[Beginning]:
        """Returns the different beginnings that are long enough to share."""
        found: list[Beginning] = []
        seen: set[str] = set()
        for chain in chains:
            each = self.beginning(chain)
            if each and each.size >= SAVED_BYTES_MIN and each.keys[-1] not in seen:
                seen.update(each.keys)
                found.append(each)
        return found

    def longest(self, chains: Iterable[Chain]) -> Beginning | None:
        """Returns the first of the beginnings that have most items."""
        longest = None
        for chain in chains:
            each = self.beginning(chain)
            if each and (longest is None or each.item_count > longest.item_count):
                longest = each
                if each.item_count == len(self._items):
                    break
        return longest

    def beginning(self, chain: Chain) -> Beginning | None:
        pieces: list[Piece] = []
        count = size = 0
        for key in chain.keys:
            place = key, count
            if (compared := self._compared.get(place)) is None:
                piece = self._cache.get(self._thread.context, key)
                compared = self._compared[place] = piece, self._count_at(count, piece) if piece else 0
            piece, matching = compared
            if piece is None or not matching:
                break
            pieces.append(piece)
            count += matching
            size += len(piece.text) - 1
        return Beginning(chain.keys[: len(pieces)], pieces, count, size, chain.sequence) if pieces else None

    def _count_at(self, start: int, piece: Piece) -> int:
        """Returns the number of the piece's items if the list has them all at this place, and otherwise 0."""
        serde = self._thread.serde
        try:
            if not isinstance(serde, LedgerSerializer) or not 0 < (count := piece.count) <= len(self._items) - start:
                return 0
            if self._columns and piece.columns and self._columns.has_at(start, piece.columns):
                return count
            return count if _is_stored_as(serde, self._items[start : start + count], piece) else 0
        except Exception:
            # Serializing the whole value names the fault.
            return 0


def _is_stored_as(serde: LedgerSerializer, items: Sequence[Any], piece: Piece) -> bool:
    if piece.templates:
        return are_equal(piece.templates, items, serde.allowed)
    # Other data is compared as text, since 1, 1.0 and True are equal. The first item rules out most lists.
    if len(items) > 1 and not piece.text.startswith(serde.dumps_typed(items[:1])[1][:-1]):
        return False
    return serde.dumps_typed(items) == ("json", piece.text)
