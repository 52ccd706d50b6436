"""
The values of a checkpoint's channels. Small ones are in its entry. Others have entries of their own, whose keys it
names, and which later checkpoints name again for as long as the value begins with them.
"""

import hashlib
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from operator import attrgetter
from typing import Any

from converge_ledger import NewEntry
from converge_ledger._adapters.names import name_of
from converge_ledger._runtime import gather

from ._chains import SAVED_BYTES_MIN, Beginning, Chain, ListMatcher, RecentChains
from ._layout import Namespace, Serialized, Thread, deserialize, entry_of, key_of, random_name, serialize, unreadable
from ._piece_cache import Piece, PieceCache, joined_lists, piece_of
from ._pieces import growth_of, join_pieces, kept_before
from ._recent import Recent
from ._serde.message_lists import items_of
from ._serde.serializer import LedgerSerializer
from ._shared_budget import ReadBudget
from ._shared_values import SHARED_CHANNELS, SHARED_TYPE, load_shared
from ._sharing import share

_DIGESTS_MAX = 50_000
_INLINE_BYTES_MAX = 256


@dataclass(slots=True)
class Inline:
    """A value that is small enough for the entry of its checkpoint."""

    copy: Any


@dataclass(slots=True)
class Separate:
    """A value with entries of its own."""

    keys: list[str]
    entry: NewEntry | None = None
    """To be appended before the checkpoint."""
    sequences: Sequence[int] = ()
    """Of the chains that it borrows from."""


class ChannelValues:
    def __init__(self, shares_lists: bool = False) -> None:
        self.pieces = PieceCache()
        self.chains = RecentChains()
        self.shares_lists = shares_lists
        # Of whole values, by context and last key. They show that a value is unchanged when it is not in memory.
        self._digests = Recent[bytes](_DIGESTS_MAX)

    def chains_in(self, thread: Thread, value_keys: Mapping[str, list[str]], sequence: int | None) -> list[Chain]:
        """Returns the lists of a checkpoint whose pieces other values may name."""
        if not self.shares_lists or type(thread.serde) is not LedgerSerializer:
            return []
        chains = []
        for channel, keys in value_keys.items():
            first = None if channel in SHARED_CHANNELS else self.pieces.get(thread.context, keys[0])
            if first and first.is_list and (len(keys) > 1 or len(first.text) >= SAVED_BYTES_MIN):
                chains.append(Chain(keys, sequence, len(first.templates or ())))
        return chains

    def is_chain(self, thread: Thread, keys: Sequence[str]) -> bool:
        """Tells if these keys are known not to end with a shared value."""
        return bool(self._digests.get((thread.context, keys[-1])) or self.pieces.get(thread.context, keys[-1]))

    def plan_shared(
        self, namespace: Namespace, channel: str, value: Any, chains: Sequence[Chain], named: Collection[str]
    ) -> Separate | None:
        """`named` are the keys of the checkpoint's other values."""
        shared = share(namespace, self.pieces, chains, channel, value, named)
        if shared is None:
            return None
        key = _new_key(namespace, channel)
        return Separate([*shared.keys, key], entry_of(key, shared.serialized), shared.sequences)

    def plan(
        self,
        namespace: Namespace,
        channel: str,
        value: Any,
        earlier: list[str],
        has_same_version: bool,
        chains: Sequence[Chain],
    ) -> Inline | Separate:
        """`earlier` are the keys that the channel has in the parent checkpoint, as is the version to compare with."""
        if type(value) is list and (plan := self._plan_list(namespace, channel, value, earlier, chains)):
            return plan

        kind, payload = serialized = serialize(namespace.serde, f"the value of channel {channel!r}", value)
        if kind == "json" and len(payload) <= _INLINE_BYTES_MAX:
            return Inline(deserialize(namespace, channel, serialized))
        digest = _digest_of(serialized)
        if earlier:
            # The version does not show a change in place.
            if digest == self._digests.get((namespace.context, earlier[-1])):
                return Separate(earlier)
            # A serializer that encrypts gives other bytes each time. Then only versions can be compared.
            if has_same_version and _is_randomized(namespace, value):
                return Separate(earlier)
        plan = self._plan_changed(namespace, channel, serialized, earlier)
        self._digests.set((namespace.context, plan.keys[-1]), digest)
        return plan

    def _plan_list(
        self, namespace: Namespace, channel: str, items: list[Any], earlier: list[str], chains: Sequence[Chain]
    ) -> Separate | None:
        """Returns None unless the list begins with known pieces, and the rest is JSON."""
        if not (earlier or chains):
            return None
        matcher = ListMatcher(namespace, self.pieces, items)
        own = matcher.beginning(Chain(earlier))
        if own and own.item_count == len(items):
            return Separate(own.keys)
        found = [own] if own else []
        if own and own.keys == earlier:
            # The list has only grown, so the earlier chains of its channel have no more of it.
            prefix = f"{key_of('value', namespace, channel)}:"
            chains = [chain for chain in chains if not chain.keys[-1].startswith(prefix)]
        if chains:
            found += [each for each in matcher.beginnings(chains) if each.keys[-1] not in earlier]
        if not found:
            return None
        subject = f"the value of channel {channel!r}"
        found.sort(key=attrgetter("item_count"), reverse=True)
        longest = found[0]
        kind, rest = serialize(namespace.serde, subject, items[longest.item_count :])
        size = longest.size + len(rest) - 1
        best = _cheapest(namespace, found, size)
        if best.item_count != longest.item_count:
            kind, rest = serialize(namespace.serde, subject, items[best.item_count :])
        if kind != "json":
            return None
        sequences = [] if best.sequence is None else [best.sequence]
        if best.item_count == len(items):
            return Separate(best.keys, None, sequences)
        kept = _kept_of(namespace, best, best.size + len(rest) - 1)
        added = joined_lists(namespace, [*best.pieces[kept:], piece_of(namespace, rest, len(items) - best.item_count)])
        plan = self._replace(namespace, channel, earlier, best.keys[:kept], added)
        return Separate(plan.keys, plan.entry, sequences)

    def _plan_changed(self, namespace: Namespace, channel: str, value: Serialized, earlier: list[str]) -> Separate:
        kind, payload = value
        if kind != "json":
            key = _new_key(namespace, channel)
            return Separate([key], entry_of(key, value))
        pieces = [self.pieces.get(namespace.context, key) for key in earlier]
        kept, added = growth_of(payload, [piece.text if piece else None for piece in pieces])
        if added is None:
            return Separate(earlier[:kept])
        return self._replace(namespace, channel, earlier, earlier[:kept], piece_of(namespace, added))

    def _replace(
        self, namespace: Namespace, channel: str, earlier: list[str], kept: list[str], added: Piece
    ) -> Separate:
        for replaced in earlier:
            if replaced not in kept and replaced.startswith(_own_prefix(namespace)):
                self.pieces.retire(namespace.context, replaced)
        key = _new_key(namespace, channel)
        self.pieces.add(namespace.context, key, added)
        return Separate([*kept, key], entry_of(key, ("json", added.text)))

    async def read(self, thread: Thread, keys: Sequence[str], budget: ReadBudget | None = None) -> Any:
        cached = {key: self.pieces.get(thread.context, key) for key in keys}
        missing = [key for key, piece in cached.items() if piece is None]
        fetched = await gather(*(self.pieces.fetch(thread, key) for key in missing)) if missing else []
        for key, found in zip(missing, fetched, strict=True):
            if isinstance(found, Piece):
                cached[key] = found
            elif found[0] == SHARED_TYPE and key == keys[-1] and _may_be_shared(key):
                return await load_shared(thread, self.pieces, key, found[1], budget)
            else:
                return self._load(thread, keys, found)
        pieces = [each for key in keys if (each := cached[key])]
        if not (isinstance(thread.serde, LedgerSerializer) and all(piece.templates for piece in pieces)):
            return self._load(thread, keys, ("json", join_pieces([piece.text for piece in pieces])))
        try:
            return [item for piece in pieces for item in items_of(piece.templates or (), thread.serde.allowed)]
        except Exception as cause:
            raise unreadable(thread, keys[-1], cause) from cause

    def _load(self, thread: Thread, keys: Sequence[str], serialized: Serialized) -> Any:
        # A piece always follows the same pieces, so the last key identifies a value.
        if self._digests.get((thread.context, keys[-1])) is None:
            self._digests.set((thread.context, keys[-1]), _digest_of(serialized))
        return deserialize(thread, keys[-1], serialized)

    def forget(self, context: str) -> None:
        self.pieces.forget(context)
        self.chains.forget(context)
        self._digests.delete_context(context)


def is_small_scalar(value: Any) -> bool:
    """Such a value cannot change in place, and is serialized with its checkpoint."""
    cls = type(value)
    if cls is str:
        return len(value) <= _INLINE_BYTES_MAX - 2 and bool(value.isascii())
    return value is None or cls is bool or (cls is int and abs(value) < 2**63)


def _new_key(namespace: Namespace, channel: str) -> str:
    return f"{key_of('value', namespace, channel)}:{random_name()}"


def _may_be_shared(key: str) -> bool:
    return any(f":{name_of(channel)}:" in key for channel in SHARED_CHANNELS)


def _own_prefix(namespace: Namespace) -> str:
    """Other keys are borrowed. The root graph outlasts its subgraphs, and so treats their pieces as its own."""
    return f"value:{namespace.name}:" if namespace.name else ""


def _kept_of(namespace: Namespace, beginning: Beginning, list_size: int) -> int:
    own = _own_prefix(namespace)
    borrowed = [index for index, key in enumerate(beginning.keys) if not key.startswith(own)]
    return kept_before([len(piece.text) - 1 for piece in beginning.pieces], list_size - beginning.size, borrowed)


def _cheapest(namespace: Namespace, found: Sequence[Beginning], list_size: int) -> Beginning:
    """
    Returns the beginning of which most items stay. The longest, which comes first, may have pieces that another has
    joined already.
    """
    best, staying_max = found[0], 0
    if len(found) == 1:
        return best
    for each in found:
        if each.item_count <= staying_max:
            break
        staying = sum([piece.count for piece in each.pieces[: _kept_of(namespace, each, list_size)]])
        if staying > staying_max:
            best, staying_max = each, staying
    return best


def _digest_of(serialized: Serialized) -> bytes:
    return serialized[0].encode() + hashlib.sha256(serialized[1]).digest()


def _is_randomized(thread: Thread, value: Any) -> bool:
    serde = thread.serde
    return not isinstance(serde, LedgerSerializer) and serde.dumps_typed(value) != serde.dumps_typed(value)
