"""The checkpointer for LangGraph."""

import copy
from collections.abc import AsyncGenerator, Callable, Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import aclosing
from typing import Any
from uuid import UUID

from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import (
    BaseCheckpointSaver,
    ChannelVersions,
    Checkpoint,
    CheckpointMetadata,
    CheckpointTuple,
    DeltaChannelHistory,
    get_checkpoint_metadata,
)
from langgraph.checkpoint.serde.base import SerializerProtocol

from converge_ledger import Token
from converge_ledger._adapters.connect import Target, connect
from converge_ledger._adapters.erase import erase_contexts
from converge_ledger._adapters.labels import tags_metadata
from converge_ledger._adapters.names import name_of, required_name_of
from converge_ledger._adapters.user import UserId, UserOption
from converge_ledger._client.options import checked_call
from converge_ledger._runtime import iterate_blocking, run_blocking

from ._channel_values import ChannelValues
from ._copy import copy_thread
from ._layout import Namespace, Stored, Thread
from ._lost_history import check_subgraph_checkpoints, is_subgraph_replay, missing_checkpoint
from ._prune import prune_threads
from ._reader import Reader, config_of
from ._run_fence import begin_run, begins_run, fence_of
from ._serde.allowed import loaded_classes
from ._serde.serializer import LedgerSerializer
from ._threads import thread_contexts
from ._user import user_of_checkpoint
from ._versions import Version, next_version, with_stored_versions
from ._writer import Writer
from ._writes import indexed_writes

ThreadId = str | int | UUID


class LedgerSaver(BaseCheckpointSaver[Any]):
    """
    Stores each thread of a graph in one context, for `invoke` and `ainvoke` alike. See docs/guide/langgraph.md.

    `types` matter with LANGGRAPH_STRICT_MSGPACK=true: they are the classes besides those of the graph's schemas whose
    own code, such as `__post_init__`, may run on stored data. The classes of their fields count too.

    `user_id` names the user if the context, config and state of a run have no `user_id`, or not the right one.

    `share_lists=False` stores a list again where a write or a subgraph repeats it.
    """

    @checked_call
    def __init__(
        self,
        url: Target = None,
        *,
        token: Token | None = None,
        prefix: str = "langgraph/",
        types: Iterable[type] = (),
        serde: SerializerProtocol | None = None,
        user_id: UserId | Callable[[RunnableConfig], UserId] = None,
        share_lists: bool = True,
    ) -> None:
        default = LedgerSerializer(types)
        if serde is not None and default.allowed.given:
            raise ValueError("types has no effect on another serde: give it to the LedgerSerializer inside that serde")
        super().__init__(serde=serde or default)
        self._ledger = connect(url, token=token)
        self._prefix = prefix
        self._user = UserOption(user_id)
        self._values = ChannelValues(share_lists)
        self._writer = Writer(self._ledger, self._values)
        self._reader = Reader(self._values, self._writer)

    def context_of(self, thread_id: ThreadId) -> str:
        """Returns the id of the context of a thread, to watch or prove it."""
        text = str(thread_id) if isinstance(thread_id, (int, UUID)) else thread_id
        return self._prefix + required_name_of("configurable.thread_id", text)

    def with_allowlist(self, extra_allowlist: Collection[tuple[str, ...]]) -> BaseCheckpointSaver[Any]:
        """With LANGGRAPH_STRICT_MSGPACK=true, LangGraph calls this with the classes in the schemas of a graph."""
        if not isinstance(self.serde, LedgerSerializer):
            return super().with_allowlist(extra_allowlist)
        clone = copy.copy(self)
        clone.serde = LedgerSerializer([*self.serde.allowed.given, *loaded_classes(extra_allowlist)])
        return clone

    def get_next_version(self, current: Version | None, channel: None = None) -> Version:
        """Keeps the kind of `current`, so that a thread from another checkpointer continues and can go back."""
        return next_version(current)

    async def aget_tuple(self, config: RunnableConfig) -> CheckpointTuple | None:
        if _setting(config, "thread_id") is None:
            return None
        namespace, checkpoint_id = self._namespace(config), _checkpoint_id(config)
        found, sequence = await self._reader.get(namespace, checkpoint_id)
        if checkpoint_id and begins_run(config):
            if found is None:
                raise missing_checkpoint(namespace, checkpoint_id)
            if not namespace.name:
                await check_subgraph_checkpoints(namespace, config)
        elif checkpoint_id and found is None:
            self._writer.missing.note_not_found(namespace, checkpoint_id)
        begin_run(config, namespace, sequence)
        return found

    async def alist(
        self,
        config: RunnableConfig | None,
        *,
        filter: dict[str, Any] | None = None,
        before: RunnableConfig | None = None,
        limit: int | None = None,
    ) -> AsyncGenerator[CheckpointTuple]:
        if limit is not None and limit <= 0:
            return
        selection = _setting(config, "checkpoint_ns"), _checkpoint_id(config), _checkpoint_id(before), filter or {}
        count = 0
        async with aclosing(self._threads(config, filter or {})) as threads:
            async for thread in threads:
                async with aclosing(self._reader.matching(thread, *selection, is_subgraph_replay(config))) as found:
                    async for each in found:
                        yield each
                        count += 1
                        if count == limit:
                            return

    async def aput(
        self,
        config: RunnableConfig,
        checkpoint: Checkpoint,
        metadata: CheckpointMetadata,
        new_versions: ChannelVersions,
    ) -> RunnableConfig:
        namespace = self._namespace(config)
        # At once, since another thread may be about to store the writes of this checkpoint.
        self._values.chains.note_channels(namespace, checkpoint, metadata)
        whole = Stored(
            thread_id=str(_setting(config, "thread_id")),
            checkpoint_ns=_setting(config, "checkpoint_ns") or "",
            checkpoint=checkpoint,
            metadata=get_checkpoint_metadata(config, metadata),
            values={},
        )
        user = self._user.of(config) or user_of_checkpoint(config, checkpoint, metadata)
        # Another serializer may encrypt, which the metadata of an entry would bypass.
        records_tags = not namespace.name and isinstance(self.serde, LedgerSerializer)
        labels = tags_metadata(config.get("tags") or ()) if records_tags else {}
        stored = with_stored_versions(whole)
        fence = fence_of(config, namespace.context)
        await self._writer.put(namespace, stored, _checkpoint_id(config), new_versions, user, labels, fence)
        if fence:
            fence.note_checkpoint(namespace, checkpoint["id"])
        return config_of(whole, checkpoint["id"])

    async def aput_writes(
        self, config: RunnableConfig, writes: Sequence[tuple[str, Any]], task_id: str, task_path: str = ""
    ) -> None:
        namespace, checkpoint_id = self._namespace(config), _checkpoint_id(config)
        if not checkpoint_id:
            raise TypeError("configurable.checkpoint_id is missing: give the config that put returned")
        if indexed := indexed_writes(task_id, task_path, writes):
            fence = fence_of(config, namespace.context)
            await self._writer.put_writes(namespace, checkpoint_id, indexed, fence)
            if fence:
                fence.note_writes(task_id, writes)

    async def aget_delta_channel_history(
        self, *, config: RunnableConfig, channels: Sequence[str]
    ) -> Mapping[str, DeltaChannelHistory]:
        """Raises if a part of the history may be erased."""
        if not channels:
            return {}
        return await self._writer.histories.read(self._namespace(config), _checkpoint_id(config), channels)

    async def adelete_thread(self, thread_id: ThreadId) -> None:
        """Erases the thread. Raises if a node has not confirmed that."""
        await self.aprune([thread_id], strategy="delete")

    async def aprune(self, thread_ids: Sequence[ThreadId], *, strategy: str = "keep_latest") -> None:
        """
        `keep_latest` erases all but the newest checkpoint of each namespace and what it needs. `delete` erases the
        whole threads. Raises if a node has not confirmed that. See docs/guide/langgraph.md#prune.
        """
        if isinstance(thread_ids, (str, bytes)) or not isinstance(thread_ids, Iterable):
            raise TypeError(f"thread_ids is of type {type(thread_ids).__name__}: give a list of thread ids")
        if strategy not in ("keep_latest", "delete"):
            raise ValueError(f"strategy is {strategy!r}: give 'keep_latest' or 'delete'")
        contexts = [self.context_of(each) for each in thread_ids]
        try:
            if strategy == "keep_latest":
                await prune_threads(map(self._thread, contexts))
            else:
                await erase_contexts(self._ledger, contexts, "thread deleted")
        finally:
            # Not before, since a read during the erasure fills the caches again.
            for context in contexts:
                self._writer.forget(context)

    async def acopy_thread(self, source_thread_id: ThreadId, target_thread_id: ThreadId) -> None:
        """Copies all checkpoints and writes to a thread that has no checkpoint."""
        source, target = (self._thread(self.context_of(each)) for each in (source_thread_id, target_thread_id))
        await copy_thread(source, target, str(target_thread_id), self._values)
        self._writer.forget(target.context)

    def get_tuple(self, config: RunnableConfig) -> CheckpointTuple | None:
        return run_blocking(self.aget_tuple(config))

    def list(
        self,
        config: RunnableConfig | None,
        *,
        filter: dict[str, Any] | None = None,
        before: RunnableConfig | None = None,
        limit: int | None = None,
    ) -> Iterator[CheckpointTuple]:
        return iterate_blocking(self.alist(config, filter=filter, before=before, limit=limit))

    def put(
        self,
        config: RunnableConfig,
        checkpoint: Checkpoint,
        metadata: CheckpointMetadata,
        new_versions: ChannelVersions,
    ) -> RunnableConfig:
        return run_blocking(self.aput(config, checkpoint, metadata, new_versions))

    def put_writes(
        self, config: RunnableConfig, writes: Sequence[tuple[str, Any]], task_id: str, task_path: str = ""
    ) -> None:
        run_blocking(self.aput_writes(config, writes, task_id, task_path))

    def get_delta_channel_history(
        self, *, config: RunnableConfig, channels: Sequence[str]
    ) -> Mapping[str, DeltaChannelHistory]:
        return run_blocking(self.aget_delta_channel_history(config=config, channels=channels))

    def delete_thread(self, thread_id: ThreadId) -> None:
        run_blocking(self.adelete_thread(thread_id))

    def prune(self, thread_ids: Sequence[ThreadId], *, strategy: str = "keep_latest") -> None:
        run_blocking(self.aprune(thread_ids, strategy=strategy))

    def copy_thread(self, source_thread_id: ThreadId, target_thread_id: ThreadId) -> None:
        run_blocking(self.acopy_thread(source_thread_id, target_thread_id))

    def _thread(self, context: str) -> Thread:
        return Thread(self._ledger, self.serde, context)

    def _namespace(self, config: RunnableConfig) -> Namespace:
        context = self.context_of(_setting(config, "thread_id"))
        return Namespace(self._ledger, self.serde, context, name_of(_setting(config, "checkpoint_ns") or ""))

    async def _threads(self, config: RunnableConfig | None, wanted: Mapping[str, Any]) -> AsyncGenerator[Thread]:
        if (thread_id := _setting(config, "thread_id")) is not None:
            yield self._thread(self.context_of(thread_id))
            return
        # Another serializer may store other metadata than it returns.
        stored = wanted if type(self.serde) is LedgerSerializer else {}
        async with aclosing(thread_contexts(self._ledger, self._prefix, stored)) as contexts:
            async for context in contexts:
                if "/" not in context[len(self._prefix) :]:
                    yield self._thread(context)


def _setting(config: RunnableConfig | None, name: str) -> Any:
    return (config or {}).get("configurable", {}).get(name)


def _checkpoint_id(config: RunnableConfig | None) -> str:
    return str(_setting(config, "checkpoint_id") or "")
