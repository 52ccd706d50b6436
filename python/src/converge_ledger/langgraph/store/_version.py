"""The entries of one version of an item: its indexed texts, then the item. All have the item's key."""

import json
import secrets
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from langgraph.store.base import PutOp, get_text_at_path

from converge_ledger import Entry, NewEntry, vector_metadata
from converge_ledger._client.json_values import json_bytes

from ._expiry import ttl_metadata
from ._layout import INDEXED_ITEM, PLAIN_ITEM, TEXT, entry_key_of, field_metadata, key_metadata
from ._times import CREATED, created_ns_of

_PIECE_LENGTH = 500_000
"""The server finds the words in the first 1,048,576 characters of an entry."""
_PIECE_OVERLAP = 1000
"""So that a word at a cut is whole in one piece."""


@dataclass(frozen=True)
class Vectors:
    """The embeddings of a batch, by their text."""

    model: str
    by_text: Mapping[str, Sequence[float]]

    def metadata_of(self, text: str) -> Mapping[str, str]:
        vector = self.by_text.get(text, ())
        # A vector of zeros is similar to nothing, and the ledger refuses it.
        return vector_metadata(vector, self.model) if any(vector) else {}


class Version:
    """A copy of the value of a put. `texts` are what a query is compared with."""

    def __init__(self, put: PutOp, default_paths: Sequence[str]) -> None:
        self._key = entry_key_of(put.key)
        self._key_metadata = key_metadata(put.key)
        self._ttl = put.ttl
        self._json = _json_of(put.key, put.value)
        stored = json.loads(self._json)
        paths = [] if put.index is False else default_paths if put.index is None else put.index
        self._fields = field_metadata(stored)
        # The item's own entry then serves as its only text.
        self._is_indexed_whole = list(paths) == ["$"] and len(self._json) <= _PIECE_LENGTH
        self.texts = list(dict.fromkeys(text for path in paths for text in get_text_at_path(stored, path) if text))

    def entries(self, previous: Entry | None, vectors: Vectors) -> list[NewEntry]:
        """`previous` is the item that this version replaces."""
        shared = {"content-type": "application/json", "version": secrets.token_hex(16), **self._fields}
        metadata = {**shared, **self._key_metadata, **ttl_metadata(self._ttl)}
        if previous is not None:
            metadata[CREATED] = str(created_ns_of(previous))
        if self._is_indexed_whole:
            return [self._entry(INDEXED_ITEM, self._json, {**metadata, **vectors.metadata_of(self.texts[0])})]
        texts = [
            self._entry(
                TEXT,
                json.dumps(text[at : at + _PIECE_LENGTH + _PIECE_OVERLAP], ensure_ascii=False),
                {**shared, **(vectors.metadata_of(text) if at == 0 else {})},
            )
            for text in self.texts
            for at in range(0, len(text), _PIECE_LENGTH)
        ]
        return [*texts, self._entry(PLAIN_ITEM, self._json, metadata)]

    def _entry(self, kind: str, text: str, metadata: Mapping[str, str]) -> NewEntry:
        # A lone surrogate has no UTF-8, and its escape in Python is that of JSON.
        return NewEntry(self._key, text.encode(errors="backslashreplace"), metadata={"kind": kind, **metadata})


def first_piece_of(text: str) -> str:
    """Returns as much of an indexed text as the entry with its vector has."""
    return text[: _PIECE_LENGTH + _PIECE_OVERLAP]


def _json_of(key: str, value: object) -> str:
    if not isinstance(value, Mapping):
        raise TypeError(f"the value of {key!r} is of type {type(value).__name__}: give a dict")
    return json_bytes(dict(value), f"item {key[:80]!r}: value").decode()
