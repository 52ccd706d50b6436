"""
Reads shared values: JSON in which lists lack their beginning, and name the pieces that have it. See
docs/reference/adapter-layouts.md.
"""

import json
from typing import Any, NamedTuple

from langgraph.checkpoint.serde.types import TASKS

from ._layout import Thread, unreadable
from ._piece_cache import Piece, PieceCache
from ._pieces import PIECES_MAX
from ._serde.message_lists import trees_of
from ._serde.serializer import LedgerSerializer
from ._serde.trees import may_be_record, value_of
from ._shared_budget import SHARED_BYTES_MAX, ReadBudget

SHARED_TYPE = "needs-converge-ledger-0.5"
"""An older serializer refuses this type, and shows it in its message."""
SHARED_CHANNELS = ("__start__", TASKS)
"""The channels whose value in a checkpoint can be a shared value."""
PATH_STEPS_MAX = 6
LISTS_MAX = 1000
_KEY_LENGTH_MAX = 1024


class _SharedList(NamedTuple):
    path: tuple[str | int, ...]
    keys: list[str]
    rest: list[Any]
    """The list in the parsed value."""
    is_in_record: bool


class Resolved(NamedTuple):
    """A shared value whose pieces are read, but not yet put into its lists."""

    tree: Any
    lists: list[_SharedList]
    pieces: dict[str, Piece]

    @property
    def size(self) -> int:
        return sum(len(self.pieces[key].text) for each in self.lists for key in each.keys)


def shared_keys(thread: Thread, key: str, payload: bytes) -> set[str]:
    """Returns the keys of the pieces that a shared value needs."""
    _, lists = _parse(thread, key, payload)
    return {piece_key for each in lists for piece_key in each.keys}


async def load_shared(
    thread: Thread, cache: PieceCache, key: str, payload: bytes, budget: ReadBudget | None = None
) -> Any:
    resolved = await resolve_shared(thread, cache, key, payload)
    if budget:
        budget.spend(thread, key, resolved.size)
    return expand_shared(thread, key, resolved)


async def resolve_shared(thread: Thread, cache: PieceCache, key: str, payload: bytes) -> Resolved:
    """Raises ErasedPieceError if a piece is missing."""
    tree, lists = _parse(thread, key, payload)
    return Resolved(tree, lists, await _read_pieces(thread, cache, key, lists))


def expand_shared(thread: Thread, key: str, resolved: Resolved) -> Any:
    """Takes over `resolved`."""
    tree, lists, pieces = resolved
    serde = thread.serde
    allowed = serde.allowed if type(serde) is LedgerSerializer else None
    try:
        for each in lists:
            beginning: list[Any] = []
            for piece in (pieces[piece_key] for piece_key in each.keys):
                if allowed is not None and piece.templates and not each.is_in_record:
                    beginning += trees_of(piece.templates)
                else:
                    beginning += json.loads(piece.text)
            each.rest[:0] = beginning
        return serde.loads_typed(("json", json.dumps(tree).encode())) if allowed is None else value_of(tree, allowed)
    except Exception as cause:
        raise unreadable(thread, key, cause) from cause


async def _read_pieces(thread: Thread, cache: PieceCache, key: str, lists: list[_SharedList]) -> dict[str, Piece]:
    pieces: dict[str, Piece] = {}
    size = 0
    for each in lists:
        for piece_key in each.keys:
            piece = (
                pieces.get(piece_key) or cache.get(thread.context, piece_key) or await cache.fetch(thread, piece_key)
            )
            if not (isinstance(piece, Piece) and piece.is_list):
                raise unreadable(thread, key, ValueError(f"its piece {piece_key} is not a JSON list"))
            pieces[piece_key] = piece
            size += len(piece.text)
            if size > SHARED_BYTES_MAX:
                raise unreadable(thread, key, ValueError(f"its pieces have more than {SHARED_BYTES_MAX} bytes"))
    return pieces


def _parse(thread: Thread, key: str, payload: bytes) -> tuple[Any, list[_SharedList]]:
    try:
        match json.loads(payload):
            case {"lists": list(described), "value": tree} if len(described) <= LISTS_MAX:
                lists = [_list_in(tree, each) for each in described]
            case _:
                raise ValueError(f"a shared value needs a value and at most {LISTS_MAX} lists")
        paths = {each.path for each in lists}
        if len(paths) < len(lists) or any(path[:end] in paths for path in paths for end in range(len(path))):
            raise ValueError("a path of a shared value begins with another one")
    except (ValueError, RecursionError) as cause:
        raise unreadable(thread, key, cause) from cause
    return tree, lists


def _list_in(tree: Any, described: Any) -> _SharedList:
    path, keys = (described.get("path"), described.get("keys")) if type(described) is dict else (None, None)
    if type(path) is not list or len(path) > PATH_STEPS_MAX:
        raise ValueError(f"a shared list needs a path of at most {PATH_STEPS_MAX} steps")
    if not (type(keys) is list and all(map(_is_value_key, keys)) and 0 < len(set(keys)) == len(keys) <= PIECES_MAX):
        raise ValueError(f"a shared list needs 1 to {PIECES_MAX} different keys of values")
    is_in_record = False
    for step in path:
        if type(tree) is dict and type(step) is str:
            is_in_record = is_in_record or may_be_record(tree)
            tree = tree.get(step)
        else:
            tree = tree[step] if type(tree) is list and type(step) is int and 0 <= step < len(tree) else None
    if type(tree) is not list:
        raise ValueError(f"a shared value has no list at the path {path!r:.200}")
    return _SharedList(tuple(path), keys, tree, is_in_record)


def _is_value_key(key: Any) -> bool:
    if type(key) is not str or len(key) > _KEY_LENGTH_MAX:
        return False
    return key.startswith("value:") and key.isascii() and key.isprintable()
