"""The SDK's Session protocol, and the hooks with which its compaction replaces a history in one step.

The hooks are private to the SDK. With a version that lacks them, the session serves the public protocol alone.
"""

from collections.abc import Callable
from typing import Any

from agents import RunContextWrapper, TResponseInputItem, get_current_span, get_current_trace
from agents.memory import (
    SessionABC,
    SessionSettings,
    await_session_mutation,
    coerce_session_settings,
    resolve_session_limit,
)
from agents.memory import session as sdk_session

from converge_ledger import Token
from converge_ledger._adapters.connect import Target, connect
from converge_ledger._adapters.erase import erase_contexts
from converge_ledger._adapters.fence import Fence
from converge_ledger._adapters.labels import Labels, given_labels
from converge_ledger._adapters.names import required_name_of
from converge_ledger._adapters.user import UserId, given_user, member_of, user_of_run_context
from converge_ledger._client.options import checked_call
from converge_ledger.openai_agents._compaction import Coverage, calling_step
from converge_ledger.openai_agents._history import Head, History
from converge_ledger.openai_agents._layout import EncodedItem, encode_items
from converge_ledger.openai_agents._run_fences import RunFences
from converge_ledger.openai_agents._writer import Change, Writer


class LedgerSession(SessionABC):
    """A session of the OpenAI Agents SDK whose items are entries of one context.

    As in the SDK's own sessions, a call that changes the history finishes before a cancellation takes effect.

    `user_id` is that of the run's context unless given. The SDK passes the context only if all four methods of the
    protocol take `wrapper`.

    `labels` are those of the turns that this object stores, such as `{"environment": "staging", "release": "1.5"}`.
    """

    @checked_call
    def __init__(
        self,
        session_id: str,
        url: Target = None,
        *,
        token: Token | None = None,
        prefix: str = "openai/",
        session_settings: SessionSettings | dict[str, Any] | None = None,
        user_id: UserId = None,
        labels: Labels | None = None,
    ) -> None:
        self.session_id = session_id
        self.session_settings = coerce_session_settings({} if session_settings is None else session_settings)
        self.context = prefix + required_name_of("session_id", session_id)
        """The id of the session's context, to watch, search or prove it."""
        self._user = given_user(user_id)
        label_metadata = given_labels(labels)
        self._ledger = connect(url, token=token)
        self._history = History(self._ledger, self.context)
        self._writer = Writer(self._ledger, self.context, self._history, item_metadata=label_metadata)
        self._fences = RunFences()
        # Of the read that began the last run. The SDK's sessions around this one name no run, and read within it.
        self._last_fence: Fence | None = None
        # Of the last run that has added items.
        self._last_trace: object = None
        # Of the last read that found items. A compaction reads once more before it stores its summary.
        self._summary_fence: Fence | None = None
        self._coverage = Coverage()
        # The SDK has cleared the session to replace its history, and the new items have not come yet.
        self._is_replacing = False

    async def get_items(
        self, limit: int | None = None, *, wrapper: RunContextWrapper[Any] | None = None
    ) -> list[TResponseInputItem]:
        """Returns the history, or its last `limit` items, oldest first. The default is the limit of the settings."""
        window = self._take_history_window() if hasattr(self, "_take_history_window") else None
        limit = resolve_session_limit(limit, self.session_settings)
        if limit is not None and not isinstance(limit, int):
            raise TypeError(f"limit is {limit!r}: give a whole number, or None")
        if window is not None:
            window.limit = limit
        # A run or a summary that takes no items still has to know where the history ends.
        tail = await self._history.tail(await self._history.head(), None if limit is None else max(limit, 1))
        if calling_step() == "summarise":
            self._coverage.note_read(tail)
        fence, trace, span = Fence(self._ledger, self.context, tail.through), get_current_trace(), get_current_span()
        if trace is not self._last_trace or span is None or span.span_data.type not in ("agent", "turn"):
            self._last_fence = fence
        if wrapper is not None:
            self._fences.note_read(wrapper, fence)
        if tail.entries:
            self._summary_fence = fence
        return await self._history.items(tail.entries) if limit is None or limit > 0 else []

    # Lets the Runner learn the limit through a wrapper, and drop tool results whose calls the limit cut off.
    _windowed_get_items = get_items

    async def add_items(
        self, items: list[TResponseInputItem], *, wrapper: RunContextWrapper[Any] | None = None
    ) -> None:
        """Adds all of the items or none."""
        user = self._user or user_of_run_context(wrapper and wrapper.context)
        encoded, step = encode_items(items), calling_step()

        async def add() -> None:
            await self._writer.add(encoded, user, await self._fence_of(items, wrapper))

        if step == "replace" and self._is_replacing:
            self._is_replacing = False
            await await_session_mutation(self._compact(encoded))
        # A replacement that has failed has left the history as it was.
        elif step != "restore":
            await await_session_mutation(add())

    async def pop_item(self, *, wrapper: RunContextWrapper[Any] | None = None) -> TResponseInputItem | None:
        """Removes the last item from the history and returns it. Its entry stays in the ledger."""
        items: list[TResponseInputItem] = []

        async def plan(head: Head) -> Change | None:
            tail = await self._history.tail(head, 1)
            items[:] = await self._history.items(tail.entries)
            return Change("pop", tail.through, tail.newest, tail.entries) if items else None

        return items[0] if await await_session_mutation(self._writer.change(plan)) else None

    async def clear_session(self, *, wrapper: RunContextWrapper[Any] | None = None) -> None:
        """Empties the history. Its entries stay in the ledger: `erase` destroys them."""

        async def plan(head: Head) -> Change | None:
            tail = await self._history.tail(head, 1)
            return Change("clear", tail.through, tail.newest, "all") if tail.entries or head.sequence else None

        step = calling_step()
        # The items that follow replace the history in one step.
        self._is_replacing = step == "replace"
        if step is None:
            await await_session_mutation(self._writer.change(plan))
            self._coverage.note_clear()

    async def erase(self) -> None:
        """Erases every entry of the session, also popped, cleared and compacted items. It can be used again."""
        await await_session_mutation(erase_contexts(self._ledger, [self.context], "session erased"))

    async def _atomic_replace_items(self, items: list[TResponseInputItem]) -> bool:
        """Called by the SDK for a manual compaction. With False it clears and adds instead."""
        if self._overrides_storage():
            return False
        await self._compact(encode_items(items))
        return True

    async def _get_compaction_snapshot(
        self, limit: int, *, prune_prefix: Callable[[TResponseInputItem], bool] | None = None
    ) -> sdk_session._CompactionSnapshot | None:
        """Called by the SDK for an automatic compaction.

        `prune_prefix` allows deleting the expired items of an EncryptedSession. They stay, and that session skips them.
        """
        if self._overrides_storage() or not hasattr(sdk_session, "_CompactionSnapshot"):
            return None
        with_previous = (await self._history.tail(await self._history.head(), limit + 1)).entries
        entries = with_previous[max(len(with_previous) - limit, 0) :]

        async def replace_suffix(start: int, output: list[TResponseInputItem]) -> bool:
            expected, adds = [entry.id for entry in entries[start:]], encode_items(output)

            async def plan(head: Head) -> Change | None:
                tail = await self._history.tail(head, len(expected) + 1)
                suffix = tail.entries[-len(expected) :]
                if [entry.id for entry in suffix] != expected:
                    return None
                is_whole = len(suffix) == len(tail.entries)
                return Change("replace", tail.through, tail.newest, "all" if is_whole else suffix, adds)

            return bool(expected) and await self._writer.change(plan, self._user)

        return sdk_session._CompactionSnapshot(
            items=await self._history.items(entries),
            complete=len(with_previous) <= limit,
            replace_suffix=replace_suffix,
        )

    async def _compact(self, summary: list[EncodedItem]) -> None:
        """Drops a summary that is outdated, as the SDK does."""
        plan = self._coverage.plan_compaction(self._history, summary)
        await self._writer.change(plan, self._user, self._take_summary_fence())

    async def _fence_of(self, items: list[TResponseInputItem], wrapper: RunContextWrapper[Any] | None) -> Fence | None:
        """Other items that a program adds outside a run build on nothing."""
        if wrapper is not None:
            return await self._fences.for_write(wrapper, items)
        if any(member_of(item, "type") == "compaction" for item in items):
            return self._take_summary_fence()
        self._last_trace = get_current_trace()
        return None if get_current_span() is None else self._last_fence

    def _take_summary_fence(self) -> Fence | None:
        """A read leads to one summary."""
        fence, self._summary_fence = self._summary_fence, None
        return fence

    def _overrides_storage(self) -> bool:
        """A subclass may transform items or keep an index, which the compaction hooks must not bypass."""
        names = ("get_items", "add_items", "pop_item", "clear_session")
        return any(getattr(type(self), name) is not getattr(LedgerSession, name) for name in names)
