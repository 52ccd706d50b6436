"""One batch of operations.

As in LangGraph's own stores, reads see the state before the batch, and the last put of an item counts.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from langgraph.store.base import GetOp, Item, ListNamespacesOp, Op, PutOp, Result, SearchOp

from converge_ledger import AsyncLedger, NewEntry
from converge_ledger._adapters.concurrently import concurrently
from converge_ledger._adapters.erase import Confirmations
from converge_ledger._adapters.fence import erase_late_writes
from converge_ledger._errors import client_error

from .._run_fence import current_fence
from ._check_operation import check_operation
from ._deletion import delete_item
from ._expiry import is_expired, refresh
from ._filter import Filter
from ._index import Ranking
from ._items import current_item, item_of
from ._layout import context_of, entry_key_of
from ._namespaces import list_namespaces
from ._search import SearchScope, search_items
from ._version import Vectors, Version


@dataclass(frozen=True)
class Settings:
    ledger: AsyncLedger
    prefix: str
    paths: Sequence[str]
    vector_model: str
    erases: bool
    index_wait: float
    in_memory_filters: bool
    omit_expired: bool


class Batch:
    """Checks the operations. The caller may embed `texts` and `queries` before `run`."""

    def __init__(self, settings: Settings, ops: Iterable[Op]) -> None:
        self._settings = settings
        self._ops = list(ops)
        self._fence = current_fence()
        # By context and the entries' key. None stands for a deletion.
        self._changes: dict[str, dict[str, Version | None]] = {}
        for op in self._ops:
            check_operation(settings.prefix, op)
            if isinstance(op, PutOp) and op.namespace:
                changes = self._changes.setdefault(context_of(settings.prefix, op.namespace), {})
                changes[entry_key_of(op.key)] = None if op.value is None else Version(op, settings.paths)
        versions = (version for changes in self._changes.values() for version in changes.values() if version)
        self.texts = list(dict.fromkeys(text for version in versions for text in version.texts))
        self.queries = list(dict.fromkeys(op.query for op in self._ops if isinstance(op, SearchOp) and op.query))

    async def run(
        self, text_vectors: Sequence[Sequence[float]] | None, query_vectors: Mapping[str, Sequence[float]]
    ) -> list[Result]:
        if text_vectors is not None and len(text_vectors) != len(self.texts):
            raise ValueError(f"index['embed'] returned {len(text_vectors)} vectors for {len(self.texts)} texts")
        by_text = {} if text_vectors is None else dict(zip(self.texts, text_vectors, strict=True))
        vectors = Vectors(self._settings.vector_model, by_text)
        results = await concurrently(self._ops, lambda op: self._answer(op, query_vectors))
        confirmations = Confirmations()
        await concurrently(list(self._changes), lambda context: self._apply(context, vectors, confirmations))
        confirmations.require_all("it continues by itself: delete again later to erase the item's key too")
        return results

    async def _answer(self, op: Op, query_vectors: Mapping[str, Sequence[float]]) -> Result:
        settings = self._settings
        ledger, prefix = settings.ledger, settings.prefix
        if isinstance(op, GetOp) and op.namespace:
            return await self._get(op)
        if isinstance(op, SearchOp):
            scope = SearchScope(
                ledger,
                prefix,
                context_of(prefix, op.namespace_prefix),
                Filter(op.filter or {}, settings.in_memory_filters),
                settings.index_wait,
                settings.omit_expired,
                op.refresh_ttl,
            )
            return await search_items(scope, self._ranking_of(op.query, query_vectors), op.offset, op.limit)
        if isinstance(op, ListNamespacesOp):
            return await list_namespaces(ledger, prefix, op, omit_expired=settings.omit_expired)
        return None

    async def _get(self, op: GetOp) -> Item | None:
        ledger = self._settings.ledger
        entry = await current_item(ledger, context_of(self._settings.prefix, op.namespace), entry_key_of(op.key))
        if entry is None or (self._settings.omit_expired and await is_expired(ledger, entry)):
            return None
        if op.refresh_ttl:
            await refresh(ledger, [entry])
        return await item_of(ledger, op.namespace, entry)

    def _ranking_of(self, query: str | None, query_vectors: Mapping[str, Sequence[float]]) -> Ranking | None:
        if not query:
            return None
        vector = query_vectors.get(query)
        if vector is None:
            return Ranking(query)
        return Ranking(vector=vector, vector_model=self._settings.vector_model) if any(vector) else None

    async def _apply(self, context: str, vectors: Vectors, confirmations: Confirmations) -> None:
        ledger, changes = self._settings.ledger, self._changes[context]
        versions = {key: version for key, version in changes.items() if version is not None}
        replaced = await concurrently(list(versions), lambda key: current_item(ledger, context, key))
        pairs = zip(versions.values(), replaced, strict=True)
        if versions:
            await self._put_unless_late(context, [entry for new, old in pairs for entry in new.entries(old, vectors)])
        deleted = [key for key in changes if key not in versions]
        erases = self._settings.erases
        for erasures in await concurrently(deleted, lambda key: delete_item(ledger, context, key, erases=erases)):
            confirmations.add(context, *erasures)

    async def _put_unless_late(self, context: str, entries: Sequence[NewEntry]) -> None:
        """A run whose thread is deleted leaves no memories.

        The put raises, because it may be a background task's for another thread.
        """
        ledger, fence = self._settings.ledger, self._fence
        if fence is None or await fence.is_open():
            receipts = await ledger.put_batch(context, entries)
            if fence is None or await fence.is_open():
                return
            await erase_late_writes(ledger, context, (receipt.sequence for receipt in receipts))
        raise client_error(
            "FAILED_PRECONDITION",
            f"the item is not stored, because it comes from a run whose thread {fence.context!r} is erased",
            "if a background task serves other threads too, start it outside the graph's nodes",
        )
