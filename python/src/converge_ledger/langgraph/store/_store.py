"""LangGraph's BaseStore on the ledger."""

from collections.abc import Iterable, Mapping, Sequence
from typing import Any, Literal

from langgraph.store.base import NOT_PROVIDED, BaseStore, IndexConfig, NotProvided, Op, Result, ensure_embeddings

from converge_ledger import Token
from converge_ledger._adapters.concurrently import concurrently
from converge_ledger._adapters.connect import Target, connect
from converge_ledger._runtime import run_blocking

from ._batch import Batch, Settings
from ._check_operation import check_no_ttl, check_paths
from ._layout import context_of


class LedgerStore(BaseStore):
    """Memory across threads, with the sync and the async methods.

    Args:
        url: The server's address, several addresses, or a client.
        token: Needs to read and append below the prefix, and to erase there for `delete`.
        prefix: The beginning of the context ids. Must end with a slash.
        index: As for InMemoryStore. Without `embed`, a query finds the words of `fields`.
        vector_model: The name under which vectors are stored. Only vectors of the same name are compared.
        erase: False to keep the versions of a deleted item in the ledger.
        index_wait: Seconds that a query waits for an incomplete index before it fails.
        ttl: Refused, because the server's retention takes its place.
    """

    def __init__(
        self,
        url: Target = None,
        *,
        token: Token | None = None,
        prefix: str = "langgraph-store/",
        index: IndexConfig | None = None,
        vector_model: str = "langgraph",
        erase: bool = True,
        index_wait: float = 30,
        ttl: None = None,
    ) -> None:
        if not prefix.endswith("/"):
            raise ValueError(f"prefix is {prefix!r}: end it with a slash, or the store finds the items of other stores")
        check_no_ttl(prefix, ttl)
        embed, fields = (index or {}).get("embed"), (index or {}).get("fields")
        check_paths("index['fields']", fields)
        if not index_wait >= 0:
            raise ValueError(f"index_wait is {index_wait!r}: give seconds from 0 on")
        self.index_config = index
        self.embeddings = None if embed is None else ensure_embeddings(embed)
        self._settings = Settings(connect(url, token=token), prefix, fields or ["$"], vector_model, erase, index_wait)

    def context_of(self, namespace: Sequence[str]) -> str:
        """Returns the id of the context that has a namespace's items."""
        return context_of(self._settings.prefix, namespace)

    def batch(self, ops: Iterable[Op]) -> list[Result]:
        batch = Batch(self._settings, ops)
        if self.embeddings is None:
            return run_blocking(batch.run(None, {}))
        texts = self.embeddings.embed_documents(batch.texts) if batch.texts else []
        queries = {query: self.embeddings.embed_query(query) for query in batch.queries}
        return run_blocking(batch.run(texts, queries))

    async def abatch(self, ops: Iterable[Op]) -> list[Result]:
        batch = Batch(self._settings, ops)
        if self.embeddings is None:
            return await batch.run(None, {})
        texts = await self.embeddings.aembed_documents(batch.texts) if batch.texts else []
        queries = await concurrently(batch.queries, self.embeddings.aembed_query)
        return await batch.run(texts, dict(zip(batch.queries, queries, strict=True)))

    # BaseStore refuses a TTL too, but without the remedy.
    def put(
        self,
        namespace: tuple[str, ...],
        key: str,
        value: Mapping[str, Any],
        index: Literal[False] | list[str] | None = None,
        *,
        ttl: float | NotProvided | None = NOT_PROVIDED,
    ) -> None:
        check_no_ttl(self._settings.prefix, None if ttl is NOT_PROVIDED else ttl)
        super().put(namespace, key, value, index)

    async def aput(
        self,
        namespace: tuple[str, ...],
        key: str,
        value: Mapping[str, Any],
        index: Literal[False] | list[str] | None = None,
        *,
        ttl: float | NotProvided | None = NOT_PROVIDED,
    ) -> None:
        check_no_ttl(self._settings.prefix, None if ttl is NOT_PROVIDED else ttl)
        await super().aput(namespace, key, value, index)
