"""LangGraph's BaseStore on the ledger."""

from collections.abc import Iterable, Sequence
from typing import Literal

from langgraph.store.base import BaseStore, IndexConfig, Op, Result, TTLConfig, ensure_embeddings

from converge_ledger import Token
from converge_ledger._adapters.concurrently import concurrently
from converge_ledger._adapters.connect import Target, connect
from converge_ledger._adapters.index_wait import check_index_wait
from converge_ledger._client.options import checked_call
from converge_ledger._runtime import run_blocking

from ._batch import Batch, Settings
from ._check_operation import check_interval, check_ttl_config, paths_in
from ._layout import context_of
from ._sweep import Sweeper, SweeperFuture, awaitable_in_loop, sweep

_SWEEP_INTERVAL_MINUTES = 5


class LedgerStore(BaseStore):
    """Memory across threads, with the sync and the async methods.

    Args:
        url: The server's address, several addresses, or a client.
        token: Needs to read and append below the prefix, and to erase there for `delete`.
        prefix: The beginning of the context ids. Must end with a slash.
        index: As for InMemoryStore. Without `embed`, a query ranks by the words of `fields`.
        vector_model: The name under which vectors are stored. Only vectors of the same name are compared.
        erase: False to keep the versions of a deleted item in the ledger.
        index_wait: Seconds that a query waits for an incomplete index before it fails.
        ttl: As for PostgresStore, but `omit_expired` is True unless given.
        filter_rules: Whose answers filters give where PostgresStore and InMemoryStore disagree.
    """

    supports_ttl = True

    @checked_call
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
        ttl: TTLConfig | None = None,
        filter_rules: Literal["postgres", "in-memory"] = "postgres",
    ) -> None:
        if not prefix.endswith("/"):
            raise ValueError(f"prefix is {prefix!r}: end it with a slash, or the store finds the items of other stores")
        check_ttl_config({} if ttl is None else ttl, erases=erase)
        if filter_rules not in ("postgres", "in-memory"):
            raise ValueError(f"filter_rules is {filter_rules!r}: give 'postgres' or 'in-memory'")
        embed, paths = (index or {}).get("embed"), paths_in({} if index is None else index)
        check_index_wait(index_wait)
        self.index_config = index
        self.embeddings = None if embed is None else ensure_embeddings(embed)
        self.ttl_config = ttl
        self._settings = Settings(
            connect(url, token=token),
            prefix,
            paths,
            vector_model,
            erase,
            index_wait,
            in_memory_filters=filter_rules == "in-memory",
            omit_expired=bool((ttl or {}).get("omit_expired", True)),
        )
        self._sweeper: Sweeper | None = None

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

    def sweep_ttl(self) -> int:
        """Erases the expired items with all their versions, and returns their number. With erase=False it is 0."""
        return awaitable_in_loop(run_blocking(self.asweep_ttl()))

    async def asweep_ttl(self) -> int:
        return await sweep(self._settings.ledger, self._settings.prefix) if self._settings.erases else 0

    def start_ttl_sweeper(self, sweep_interval_minutes: float | None = None) -> SweeperFuture:
        """Starts a thread that sweeps at intervals, unless one is running. Cancelling the future stops it."""
        check_interval("sweep_interval_minutes", sweep_interval_minutes)
        if self._sweeper is None or self._sweeper.is_stopped:
            minutes = sweep_interval_minutes or (self.ttl_config or {}).get("sweep_interval_minutes")
            self._sweeper = Sweeper(self.sweep_ttl, minutes or _SWEEP_INTERVAL_MINUTES)
        return self._sweeper.future

    def stop_ttl_sweeper(self, timeout: float | None = None) -> bool:
        """Returns False if a sweep is still running after `timeout` seconds."""
        return awaitable_in_loop(self._sweeper is None or self._sweeper.stop(timeout))
