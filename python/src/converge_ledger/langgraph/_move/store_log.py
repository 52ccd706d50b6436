"""The ledger's side of a store, and the marks of the copies into it."""

import dataclasses
import json
from collections.abc import AsyncIterator, Sequence
from contextlib import aclosing
from dataclasses import dataclass

from langgraph.store.base import PutOp, get_text_at_path

from converge_ledger import AsyncLedger, Entry, Receipt
from converge_ledger._adapters.backwards import read_backwards
from converge_ledger._adapters.erase import Confirmations
from converge_ledger._adapters.moved import MOVED
from converge_ledger.move._job import refuse_unanswered

from ..store._check_operation import check_operation
from ..store._deletion import delete_item
from ..store._expiry import append_refresh, deadline_of, ttl_minutes_of
from ..store._items import newest_of, value_of
from ..store._layout import (
    INDEXED_ITEM,
    ITEM_KINDS,
    STATE_KINDS,
    TEXT,
    context_of,
    entry_key_of,
    has_kind,
    item_key_of,
    namespace_of,
)
from ..store._times import CREATED, UPDATED, created_ns_of, updated_ns_of
from ..store._version import Vectors, Version
from .store_item import Item, ItemKey, Mark, digest_of
from .store_keys import Change
from .store_vectors import indexed_texts, vector_of, vectors_by_field

_MARKS = "@moved"
"""Ends the id of the marks' context. It is no namespace, so the marks outlive the erasure of an item or a namespace."""


@dataclass(frozen=True)
class Stored:
    entry: Entry | None
    """The item's newest version, or its deletion marker."""
    item: Item | None = None
    lost_vectors: bool = False
    """True if the entries have vectors that `item` lacks."""


@dataclass(frozen=True)
class StoreLog:
    ledger: AsyncLedger
    prefix: str
    paths: Sequence[str]
    vector_model: str

    async def exists(self) -> bool:
        listed = self.ledger.list(self.prefix, limit=1, with_erased=True, on_unanswered=refuse_unanswered)
        return bool([info async for info in listed])

    async def changes(self) -> AsyncIterator[Change]:
        async for info in self.ledger.list(self.prefix, on_unanswered=refuse_unanswered):
            if namespace := namespace_of(self.prefix, info.context):
                async for entry in self.ledger.get(info.context):
                    if has_kind(entry, STATE_KINDS):
                        time = updated_ns_of(entry) if has_kind(entry, ITEM_KINDS) else None
                        yield ItemKey(namespace, item_key_of(entry)), time

    async def read(self, key: ItemKey) -> Stored:
        check_operation(self.prefix, PutOp(key.namespace, key.key, {}))
        entry = await newest_of(self.ledger, self._context_of(key), entry_key_of(key.key), STATE_KINDS)
        if entry is None or not has_kind(entry, ITEM_KINDS):
            return Stored(entry)
        value = await value_of(self.ledger, entry)
        with_vectors = [each async for each in self._indexed(entry) if "vector" in each.metadata]
        by_text = {
            get_text_at_path(value, "$")[0] if each is entry else each.json(): vector_of(each.metadata["vector"])
            for each in with_vectors
            if each.metadata.get("vector-model") == self.vector_model
        }
        vectors = vectors_by_field(value, self._paths_of(entry), by_text)
        deadline = await deadline_of(self.ledger, entry)
        item = Item(value, created_ns_of(entry), updated_ns_of(entry), ttl_minutes_of(entry), deadline, vectors)
        return Stored(entry, item, len(vectors) < len(with_vectors))

    async def write(self, key: ItemKey, item: Item, origin: str, *, has_index: bool) -> Receipt:
        """With `has_index`, a query finds the item by the same texts as in the database, or by none."""
        paths, by_text = indexed_texts(item.value, item.vectors) if has_index else (list(self.paths), {})
        version = Version(PutOp(key.namespace, key.key, item.value, paths, item.ttl_minutes), ())
        *texts, last = version.entries(None, Vectors(self.vector_model, by_text))
        metadata = {name: text for name, text in (last.metadata or {}).items() if name != "expires"}
        metadata |= {MOVED: origin, CREATED: str(item.created_ns), UPDATED: str(item.updated_ns)}
        if item.expires_ms is not None:
            metadata["expires"] = f"{item.expires_ms}ms"
        if by_text and texts:
            metadata["paths"] = json.dumps(paths).encode().hex()
        entries = [*texts, dataclasses.replace(last, metadata=metadata)]
        return (await self.ledger.put_batch(self._context_of(key), entries))[-1]

    async def extend(self, entry: Entry, expires_ms: int) -> None:
        await append_refresh(self.ledger, entry, expires_ms)

    async def delete(self, key: ItemKey) -> None:
        context, confirmations = self._context_of(key), Confirmations()
        confirmations.add(context, *await delete_item(self.ledger, context, entry_key_of(key.key), erases=True))
        confirmations.require_all()

    async def marks(self, key: ItemKey) -> dict[str, Mark]:
        """Returns the newest mark of each origin, the oldest of them first."""
        marks: dict[str, Mark] = {}
        async for entry in self.ledger.get(self.prefix + _MARKS, key=digest_of(key)):
            marks.pop(entry.metadata[MOVED], None)
            marks[entry.metadata[MOVED]] = Mark(*entry.json())
        return marks

    async def note(self, key: ItemKey, mark: Mark, origin: str) -> None:
        await self.ledger.append(self.prefix + _MARKS, digest_of(key), list(mark), metadata={MOVED: origin})

    async def has_entry_of(self, key: ItemKey, mark: Mark) -> bool:
        entries = await self.ledger.last(self._context_of(key), before=mark.sequence + 1, limit=1)
        return any(hash_of(entry) == mark.entry_hash for entry in entries)

    def _context_of(self, key: ItemKey) -> str:
        return context_of(self.prefix, key.namespace)

    def _paths_of(self, entry: Entry) -> Sequence[str]:
        return json.loads(bytes.fromhex(entry.metadata["paths"])) if "paths" in entry.metadata else self.paths

    async def _indexed(self, item: Entry) -> AsyncIterator[Entry]:
        """Yields the entries by which a query finds the item."""
        if has_kind(item, [INDEXED_ITEM]):
            yield item
            return
        earlier = read_backwards(self.ledger, item.context, key=item.key, before=item.sequence, expected=4)
        async with aclosing(earlier):
            async for entry in earlier:
                if has_kind(entry, STATE_KINDS):
                    return
                if has_kind(entry, [TEXT]) and entry.metadata.get("version") == item.metadata.get("version"):
                    yield entry


def hash_of(entry: Entry | Receipt) -> str:
    return entry.content_hash[:12].hex()
