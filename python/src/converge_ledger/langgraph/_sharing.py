"""Writes shared values. A subgraph has the messages of its thread again in its input, its writes and its result."""

import json
from collections.abc import Collection, Sequence
from typing import Any, NamedTuple

from langgraph.checkpoint.serde.types import TASKS

from ._chains import SAVED_BYTES_MIN, Chain, ListMatcher
from ._layout import Namespace, Serialized, Thread, serialize
from ._piece_cache import PieceCache
from ._pieces import PIECES_MAX
from ._serde.dict_kinds import KINDS_BY_CLASS
from ._serde.serializer import LedgerSerializer, text_of
from ._serde.states import FIELDS_PATH, CutState, Path, fields_of_state, tree_along
from ._serde.trees import NotJsonError
from ._shared_budget import SHARED_BYTES_MAX
from ._shared_values import LISTS_MAX, PATH_STEPS_MAX, SHARED_TYPE

_CONTAINERS = (dict, list, tuple)
_VISITS_MAX = 10 * LISTS_MAX
"""Bounds the search for lists in a large value."""
_MESSAGE_FIELDS = ("content", "tool_calls", "parts")
_ROLE_FIELDS = ("role", "type", "sender")
_WRAPPER_FIELDS = ("kwargs", "message", "data")
"""The fields of a message can be under these keys, and its class or type outside."""

_encode = json.JSONEncoder(check_circular=False, separators=(",", ":")).encode


class SharedValue(NamedTuple):
    serialized: Serialized
    keys: list[str]
    """Of its pieces, without those that its checkpoint names already."""
    sequences: list[int]
    """Of the chains that it uses."""
    size: int
    """The bytes of its pieces."""


def share(
    namespace: Namespace,
    cache: PieceCache,
    chains: Sequence[Chain],
    channel: str,
    value: Any,
    named: Collection[str] | None = None,
) -> SharedValue | None:
    """Returns None if no list begins with a chain. `named` are the keys in the value's checkpoint; None for a write."""
    # Transcripts are read from the other channels, which therefore keep the serializer's usual forms.
    has_states = channel == TASKS or (channel == "__start__" and bool(namespace.name))
    if not chains or not (has_states or isinstance(value, _CONTAINERS)):
        return None
    cutter = _Cutter(namespace, cache, chains, named, has_states)
    rest = cutter.without_beginnings(value, ())
    if not cutter.lists:
        return None
    text = None if cutter.has_cut_object else _usual_json(namespace, channel, rest)
    # A tuple would come back as a list, which it does not from msgpack.
    if text is None and has_states and not cutter.has_cut_tuple:
        text = _partly_packed_json(namespace, rest, cutter.paths)
    if text is None:
        return None
    payload = b'{"lists":[%b],"value":%b}' % (b",".join(cutter.lists), text)
    return SharedValue((SHARED_TYPE, payload), cutter.keys, cutter.sequences, cutter.size)


def _usual_json(thread: Thread, channel: str, value: Any) -> bytes | None:
    kind, text = serialize(thread.serde, f"the value of channel {channel!r}", value)
    return text if kind == "json" else None


def _partly_packed_json(thread: Thread, value: Any, paths: Sequence[Path]) -> bytes | None:
    serde = thread.serde
    try:
        return text_of(tree_along(value, paths, serde.allowed)) if isinstance(serde, LedgerSerializer) else None
    except NotJsonError, TypeError, ValueError, RecursionError:
        # Serializing the whole value names the fault, or uses a model's own serializer for the field.
        return None


def _may_be_message(value: Any, path: Path) -> bool:
    """A message stays in one entry, where search and evidence find it. A role and a content are a message too."""
    if isinstance(value, dict):
        if value.keys().isdisjoint(_MESSAGE_FIELDS):
            return False
        return not value.keys().isdisjoint(_ROLE_FIELDS) or (bool(path) and path[-1] in _WRAPPER_FIELDS)
    return bool(value) and isinstance(value[0], str)


class _Cutter:
    """Takes the stored beginnings off the lists in one value, within the limits of the layout."""

    def __init__(
        self,
        thread: Thread,
        cache: PieceCache,
        chains: Sequence[Chain],
        named: Collection[str] | None,
        has_states: bool,
    ):
        self._thread, self._cache, self._chains, self._named = thread, cache, chains, named
        self._has_states = has_states
        self.has_cut_object = self.has_cut_tuple = False
        self.paths: list[Path] = []
        self.lists: list[bytes] = []
        self.keys: list[str] = []
        self.sequences: list[int] = []
        self.size = 0
        self._visits = 0

    def without_beginnings(self, value: Any, path: Path) -> Any:
        """Copies the containers that change."""
        self._visits += 1
        is_dict = isinstance(value, dict)
        # A named tuple is stored with its class.
        if not (is_dict or isinstance(value, list) or type(value) is tuple):
            return self._cut_object(value, path) if self._has_states else value
        if not is_dict and (count := self._cut(value, path)):
            self.has_cut_tuple |= type(value) is tuple
            return value[count:]
        if len(path) == PATH_STEPS_MAX or _may_be_message(value, path):
            return value
        if is_dict and (type(value) in KINDS_BY_CLASS or any(type(name) is not str for name in value)):
            return value
        result: Any = value
        for step, item in list(value.items()) if is_dict else enumerate(value):
            # `args` is the state of a `Send`, which can be an object.
            if not ((isinstance(item, _CONTAINERS) and item) or step == "args") or step in _MESSAGE_FIELDS:
                continue
            if self._visits >= _VISITS_MAX or len(self.lists) == LISTS_MAX:
                break
            if (rest := self.without_beginnings(item, (*path, step))) is not item:
                if result is value:
                    self.has_cut_tuple |= type(value) is tuple
                    result = dict(value) if is_dict else list(value)
                result[step] = rest
        return result

    def _cut_object(self, value: Any, path: Path) -> Any:
        inner = (*path, *FIELDS_PATH)
        fields = fields_of_state(value) if len(inner) < PATH_STEPS_MAX else None
        if fields is None or (rest := self.without_beginnings(fields, inner)) is fields:
            return value
        self.has_cut_object = True
        return CutState(value, rest)

    def _cut(self, items: Sequence[Any], path: Path) -> int:
        """Returns how many items are shared."""
        chains = [chain for chain in self._chains if chain.items_min <= len(items)]
        longest = ListMatcher(self._thread, self._cache, items).longest(map(self._nameable, chains)) if chains else None
        if longest is None:
            return 0
        described = _encode({"path": path, "keys": longest.keys}).encode()
        size = longest.size + len(longest.pieces)
        if longest.size - len(described) < SAVED_BYTES_MIN or self.size + size > SHARED_BYTES_MAX:
            return 0
        self.size += size
        self.paths.append(path)
        self.lists.append(described)
        self.keys += self._further(longest.keys)
        if longest.sequence is not None:
            self.sequences.append(longest.sequence)
        return longest.item_count

    def _nameable(self, chain: Chain) -> Chain:
        """Shortens a chain to the keys for which a checkpoint has room, beside that of the shared value."""
        room = PIECES_MAX - 1 - len(self.keys)
        if self._named is not None and len(chain.keys) > room and (excess := self._further(chain.keys)[room:]):
            return Chain(chain.keys[: chain.keys.index(excess[0])], chain.sequence)
        return chain

    def _further(self, keys: Sequence[str]) -> list[str]:
        return [key for key in keys if key not in self.keys and key not in (self._named or ())]
