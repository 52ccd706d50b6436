"""The client for asyncio. `Ledger` runs the same coroutines without an event loop."""

import asyncio
import builtins
import dataclasses
import os
import ssl
from collections.abc import AsyncGenerator, Callable, Iterable, Mapping, Sequence
from datetime import date
from typing import Any, Literal, Self, Unpack
from uuid import UUID

from .._errors import LedgerError
from .._wire.addresses import Rotation
from .._wire.credentials import Token, checked_headers, checked_token, environment_token
from .._wire.retry import AbsenceWarning, RetryPolicy
from .._wire.schemas import LEDGER_SERVICE
from .._wire.transport import Settings, Transport
from . import consumers, contexts, erasure, values
from .acknowledged import AcknowledgedSequences
from .appends import Appender
from .arguments import (
    checked_flag,
    checked_number,
    checked_prefix,
    checked_seconds,
    checked_text,
    filter_text,
    optional_text,
)
from .attributes import (
    AttributeName,
    RegroupedTraces,
    ServiceAttributes,
    list_attributes,
    regroup_traces,
    remove_attributes,
    set_attributes,
)
from .cause import Cause
from .cause_graph import CauseGraph
from .consume import consume
from .conversation_counts import ConversationCounts, count_conversations
from .conversations import (
    ConversationSummary,
    Transcript,
    TranscriptMessage,
    filters_of,
    list_conversations,
    period_of,
    read_conversation,
    read_step_record,
    texts_of,
)
from .count import Counts, count, count_request, counted_fields
from .entry import Entry, FollowedEntry, Receipt
from .erase_conversations import (
    conversation_subject,
    declared_namespaces,
    erase_conversations,
    user_subject,
    with_applications,
)
from .erasure_report import ErasureReport, incomplete_error
from .export_user import ExportReport, WriteFile, export_user
from .feedback import Feedback, MessagePlace, Thumb, add_feedback, list_feedback, rating_of, set_title, subject_of
from .inputs import ModelInput, read_input
from .latest import LatestPage, latest
from .local_memory import LocalMemory
from .named_causes import Causes, EntryLike, cause_of
from .new_entry import NewEntry, encode_entry
from .notice import OnNotice, erasure_warnings
from .options import checks_options
from .prices import (
    LoadedPriceList,
    Price,
    PriceList,
    PriceListLoad,
    list_prices,
    load_price_list,
    remove_prices,
    set_price,
    unload_price_list,
)
from .prove import WITNESS_WAIT_SECONDS, prove, verifier_keys
from .prove_chain import ChainEvidence, prove_chain
from .reads import Range, Reader
from .scan import GapTeller, scan
from .search import SearchResult, read_result
from .selection import PointInTime, Selection, labels_of, selection_message
from .senders import SenderList, list_senders
from .split_value import part_list_of
from .usage import UsageReport, get_usage
from .vector import Embedding, vector_bytes
from .watch import ContextPosition, watch
from .watch_all import PrefixPosition, watch_all
from .why import why


@checks_options
class AsyncLedger:
    """A client of a ledger. One object may serve many tasks, event loops, threads and forked processes.

    Calls raise LedgerError, and TypeError or ValueError for an argument that cannot be sent.
    """

    def __init__(
        self,
        url: str | Sequence[str] | LocalMemory | None = None,
        *,
        token: Token | None = None,
        retry_for: float = 30.0,
        timeout: float | None = None,
        wait_for_rate_limits: bool = False,
        read_your_writes: bool = True,
        on_retry: Callable[[LedgerError, float], object] | None = None,
        ssl_context: ssl.SSLContext | None = None,
        headers: Mapping[str, str] | None = None,
    ) -> None:
        """Connections are made as they are needed.

        Args:
            url: The server's HTTP address, or those of several nodes. Default: CONVERGE_LEDGER_URL, or
                http://127.0.0.1:8080.
            token: A token, or a function that is asked before each attempt. Default: CONVERGE_LEDGER_TOKEN_FILE or
                CONVERGE_LEDGER_TOKEN.
            retry_for: The seconds for which a call is repeated while the server is away.
            timeout: The seconds that a call with a single answer may take, retries included.
            wait_for_rate_limits: Waits for a rate limit count towards neither `retry_for` nor `timeout`.
            read_your_writes: Reads wait until the node that answers has this client's last append.
            on_retry: Called with the error and the seconds of each wait. Default: a warning after 2 s.
            ssl_context: The authorities to trust, and a client certificate.
            headers: Sent with every request, as for a proxy.
        """
        if url is None:
            url = os.environ.get("CONVERGE_LEDGER_URL") or "http://127.0.0.1:8080"
        if token is None and not isinstance(url, LocalMemory):
            token = environment_token()
        policy = RetryPolicy(
            checked_seconds("retry_for", retry_for),
            None if timeout is None else checked_seconds("timeout", timeout),
            wait_for_rate_limits,
            on_retry or AbsenceWarning(),
        )
        servers = url if isinstance(url, LocalMemory) else Rotation(url)
        settings = Settings(servers, checked_token(token), checked_headers(headers or {}), ssl_context, policy)
        self._transport = Transport(settings)
        self._acknowledged = AcknowledgedSequences(read_your_writes)
        self._appender = Appender(self._transport, self._acknowledged)
        self._reader = Reader(self._transport, self._acknowledged)

    @classmethod
    def local(cls) -> Self:
        """Returns a client of the local memory in ~/.converge-ledger, whose server is started when it is needed."""
        return cls(LocalMemory())

    def __repr__(self) -> str:
        return f"<AsyncLedger {self._transport.settings.servers!r}>"

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *exception: object) -> None:
        if isinstance(self._transport.settings.servers, LocalMemory):
            await asyncio.to_thread(self.close)  # It waits until the server has stopped.
        else:
            self.close()

    def close(self) -> None:
        """Closes idle connections, and ends watches and workers. Any thread may call it; later calls connect again."""
        self._transport.close()

    async def append(
        self,
        context: str,
        key: str,
        value: object,
        *,
        causes: Causes | None = None,
        metadata: Mapping[str, str] | None = None,
        idempotency_key: str | None = None,
        received_lamport: int = 0,
        min_copies: int = 0,
    ) -> Receipt:
        """Adds one entry, and returns when it is on disk. The value is text, bytes, or any value that JSON has.

        A second append with the same `idempotency_key` adds nothing. Without one, the call makes a key for its retries.
        `causes` are up to 64 entries that led to this one, or a single one: entries, receipts, hits or "context@5".
        """
        entry = encode_entry(NewEntry(key, value, metadata, idempotency_key, received_lamport, causes))
        return await self._appender.append(context, entry, min_copies)

    async def append_batch(
        self, context: str, entries: Iterable[NewEntry], *, min_copies: int = 0
    ) -> builtins.list[Receipt]:
        """Adds up to 1,000 entries, 8 MiB and 4,096 causes in their order, all or none."""
        return await self._appender.append_batch(context, [encode_entry(entry) for entry in entries], min_copies)

    async def put(
        self,
        context: str,
        key: str,
        value: object,
        *,
        causes: Causes | None = None,
        metadata: Mapping[str, str] | None = None,
        idempotency_key: str | None = None,
        min_copies: int = 0,
    ) -> Receipt:
        """Like `append`, for a value of any size, also an open file or an iterator of bytes."""
        entry = NewEntry(key, value, metadata, idempotency_key, causes=causes)
        return (await values.put_batch(self._appender, context, [entry], min_copies))[0]

    async def put_batch(
        self, context: str, entries: Iterable[NewEntry], *, min_copies: int = 0
    ) -> builtins.list[Receipt]:
        """Stores any number of values of any size in order. It is all or none only up to the limits of a batch."""
        return await values.put_batch(self._appender, context, entries, min_copies)

    def get(
        self,
        context: str,
        *,
        key: str | None = None,
        after: int = 0,
        before: int | None = None,
        limit: int | None = None,
        newest_first: bool = False,
        min_sequence: int | None = None,
        any_replica: bool = False,
    ) -> AsyncGenerator[Entry]:
        """Yields entries, read in pages of a few megabytes. `after` and `before` are sequences, both exclusive."""
        return self._reader.entries(Range(context, key, after, before, limit, newest_first, min_sequence, any_replica))

    async def last(
        self, context: str, *, key: str | None = None, after: int = 0, before: int | None = None, limit: int = 10
    ) -> builtins.list[Entry]:
        """Returns the last entries of a context, or of one key in it, the oldest of them first."""
        newest = self.get(context, key=key, after=after, before=before, limit=limit, newest_first=True)
        return [entry async for entry in newest][::-1]

    async def read(self, context: str, entry: Entry | Receipt | int) -> bytes:
        """Returns the value of an entry: its payload, or its joined parts. An Entry that fits costs no call."""
        entry = await values.entry_of(self._reader, context, entry)
        if entry.erased is None and part_list_of(entry) is None:
            return entry.payload
        return b"".join([piece async for piece in self.read_stream(context, entry)])

    def read_stream(self, context: str, entry: Entry | Receipt | int) -> AsyncGenerator[bytes]:
        """Like `read`, but holds only a few megabytes at a time."""
        return values.read_pieces(self._reader, context, entry)

    async def describe(self, context: str) -> contexts.ContextInfo:
        """Raises CONTEXT_NOT_FOUND if the context has no entries."""
        return await contexts.describe(self._transport, context)

    def list(
        self,
        prefix: str = "",
        *,
        start_after: str = "",
        limit: int | None = None,
        with_erased: bool = False,
        on_unanswered: contexts.OnUnanswered | None = None,
    ) -> AsyncGenerator[contexts.ContextInfo]:
        """Yields contexts in the byte order of their ids. A silent node raises, unless `on_unanswered` is given."""
        return contexts.list_contexts(self._transport, prefix, start_after, limit, with_erased, on_unanswered)

    def list_recent(
        self, prefix: str = "", *, limit: int | None = None, on_unanswered: contexts.OnUnanswered | None = None
    ) -> AsyncGenerator[contexts.ContextInfo]:
        """Yields contexts by their last change, the newest first."""
        return contexts.list_recent(self._transport, prefix, limit, on_unanswered)

    async def search(
        self,
        text: str | None = None,
        *,
        conversation: str | None = None,
        user: str | None = None,
        group_by: Literal["conversation"] | None = None,
        limit: int = 10,
        around: int = 0,
        newest: bool = False,
        current: bool = False,
        near: bool = True,
        vector: Embedding | None = None,
        vector_model: str | None = None,
        meaning: bool = True,
        page_token: str | None = None,
        **selection: Unpack[Selection],
    ) -> SearchResult:
        """Finds entries by words, fields and time: the best first, or without text the newest first.

        Args:
            text: Any word may occur, and a "quoted phrase" must.
            conversation: Only this conversation: its id, any of its contexts, or the last part of its id.
            user: Only the conversations that name this user.
            group_by: Only the first hit of each conversation, with its `title` and `user`.
            limit: 1 to 100 hits.
            around: 0 to 5 entries on each side of every hit.
            newest: Only the newest entry of each key in a context.
            current: Marks the hits that were corrected, and puts their current versions before them.
            near: False ranks each entry by its own words alone, for unrelated entries such as notes.
            vector: The question's embedding. It finds entries that have the metadata of `vector_metadata`.
            vector_model: The model that made `vector`.
            meaning: False ranks by words alone on a server that has an embedding endpoint.
            page_token: `next_page_token` of the page before.
        """
        if selection.get("during") is not None and not selection.get("time_field"):
            selection["time_field"] = "step.time"
        request = {
            "selection": selection_message(text, selection),
            "conversation": filter_text("conversation", conversation),
            "user": filter_text("user", user),
            "groupBy": optional_text("group_by", group_by),
            "limit": checked_number("limit", limit, least=1, most=100),
            "around": checked_number("around", around, most=5),
            "newest": bool(newest),
            "current": bool(current),
            "withoutNeighbours": not near,
            "vector": b"" if vector is None else vector_bytes(vector, vector_model),
            "vectorModel": optional_text("vector_model", vector_model),
            "withoutMeaning": not meaning,
            "pageToken": optional_text("page_token", page_token),
        }
        return read_result(await self._transport.call(LEDGER_SERVICE + "Search", request))

    def scan(
        self,
        text: str | None = None,
        *,
        keep_parts: bool = False,
        on_gap: Callable[[str], object] | None = None,
        **selection: Unpack[Selection],
    ) -> AsyncGenerator[Entry]:
        """Yields all selected entries that exist now, oldest first across contexts, each once.

        A damaged entry or a node that does not answer raises, unless `on_gap` is given.
        """
        return scan(self._transport, selection_message(text, selection), keep_parts, GapTeller(on_gap))

    async def count(
        self,
        text: str | None = None,
        *,
        group_by: str | Sequence[str] = (),
        sum: str | Sequence[str] = (),
        median: str | Sequence[str] = (),
        p95: str | Sequence[str] = (),
        top: int | None = None,
        sort: str | None = None,
        on_gap: Callable[[str], object] | None = None,
        **selection: Unpack[Selection],
    ) -> Counts:
        """Counts the selected entries and adds up their fields, in groups such as `day`, `context` or any field.

        Args:
            median: The fields whose median is wanted.
            p95: The fields whose 95th percentile is wanted.
            top: Only so many groups: the highest by `sort`, by the first sum, or else by the count.
            sort: Orders the groups, the highest first: `count`, a field, `sum(FIELD)`, `median(FIELD)` or `p95(FIELD)`.
        """
        time_zone = selection.get("time_zone")
        request = count_request(
            group_by=group_by, summed=sum, median=median, p95=p95, top=top, sort=sort, time_zone=time_zone
        )
        request["selection"] = selection_message(text, selection, counted_fields(request))
        return await count(self._transport, request, GapTeller(on_gap))

    async def latest(
        self,
        text: str | None = None,
        *,
        among: Mapping[str, Any] | None = None,
        newest_first: bool = False,
        payloads: bool = True,
        limit: int | None = None,
        offset: int = 0,
        page_token: str = "",
        on_gap: Callable[[str], object] | None = None,
        **selection: Unpack[Selection],
    ) -> LatestPage:
        """Returns the newest entry of each key, if it is selected.

        Args:
            among: Filters like `where`. Only entries that pass them count as versions of their key.
            newest_first: Orders by time across contexts. Otherwise by context, then by sequence.
            limit: All entries unless given.
        """
        request = {
            "selection": selection_message(text, selection),
            "among": selection_message(None, {"where": among})["filters"],
            "newestFirst": bool(newest_first),
            "withoutPayloads": not payloads,
            "offset": checked_number("offset", offset),
            "pageToken": checked_text("page_token", page_token),
        }
        return await latest(self._transport, request, limit, GapTeller(on_gap))

    def conversations(
        self,
        prefix: str = "",
        *,
        user: str | None = None,
        source: str | None = None,
        since: PointInTime | None = None,
        until: PointInTime | None = None,
        during: str | None = None,
        time_zone: str | None = None,
        failed: bool = False,
        waiting: bool = False,
        feedback: str | None = None,
        agent: str | None = None,
        label: str | Sequence[str] | None = None,
        tool: str | None = None,
        model: str | None = None,
        error: str | None = None,
        finish: str | None = None,
        text: str | None = None,
        changed_file: str | None = None,
        allow_stale: bool = False,
        sort: str | None = None,
        by_id: bool = False,
        limit: int | None = None,
        on_gap: Callable[[str], object] | None = None,
    ) -> AsyncGenerator[ConversationSummary]:
        """Yields the conversations that adapters, traces and imports have stored, the newest first.

        Args:
            source: langgraph, openai-agents, claude, pydantic-ai, adk, ai-sdk, codex, gemini, plain or otel.
            since: With `until`, the bounds of the last change.
            during: When something was said or failed: `7d`, `yesterday`, `2026-03`, or `A..B`, which ends before B.
            time_zone: Of `during`, such as `Europe/Berlin`. Default: UTC.
            failed: Only conversations with a failure.
            waiting: Only conversations with an open approval or interrupt.
            feedback: `flagged`, `any`, `up`, `down`, `note`, or a test of a score such as `relevance<0.5`.
            agent: An application, a service or a named agent.
            label: One turn has all these labels, such as `release=1.5`. Failures, thumbs and calls must be in it.
            tool: With `model` and the `error` of a usage report, what one step within `during` must have.
            finish: An answer has ended so: `length`, `filtered`, `refused` or `empty`.
            text: One message has all these words and "quoted phrases".
            changed_file: A coding agent changed it, other than by a shell command: an absolute path, or its end.
            allow_stale: For polls: accepts figures of running chats that are a few seconds old, and tells `on_gap`.
            sort: The highest first: `changed` (the default), `time` of the last message, `duration`, `tokens`, `cost`.
            by_id: Lists in the order of ids, which misses no conversation that grows meanwhile.
            limit: All unless given.
            on_gap: Takes each reason why conversations may be lacking. Without it, such a reason raises.
        """
        filters = {
            **filters_of(prefix, user, source, since, until),
            **period_of(during, time_zone),
            **texts_of(feedback=feedback, agent=agent, tool=tool, model=model, error=error, finish=finish),
            "text": optional_text("text", text),
            "labels": labels_of(label),
            "changedFiles": [] if changed_file is None else [filter_text("changed_file", changed_file)],
            "failed": bool(failed),
            "waiting": bool(waiting),
            "sort": optional_text("sort", sort),
            "byId": bool(by_id),
            "allowStale": bool(allow_stale),
            "joinTwins": True,
        }
        return list_conversations(self._transport, filters, limit, on_gap)

    async def count_conversations(
        self,
        prefix: str = "",
        *,
        user: str | None = None,
        source: str | None = None,
        since: PointInTime | None = None,
        until: PointInTime | None = None,
        during: str | None = None,
        time_zone: str | None = None,
        agent: str | None = None,
        label: str | Sequence[str] | None = None,
        tool: str | None = None,
        model: str | None = None,
        error: str | None = None,
        finish: str | None = None,
        text: str | None = None,
        changed_file: str | None = None,
        allow_stale: bool = False,
    ) -> ConversationCounts:
        """Counts what `conversations` lists, for at most 20 seconds."""
        filters = {
            **filters_of(prefix, user, source, since, until),
            **period_of(during, time_zone),
            **texts_of(agent=agent, tool=tool, model=model, error=error, finish=finish),
            "text": optional_text("text", text),
            "labels": labels_of(label),
            "changedFiles": [] if changed_file is None else [filter_text("changed_file", changed_file)],
            "joinTwins": True,
            "allowStale": bool(allow_stale),
        }
        return await count_conversations(self._transport, filters)

    async def conversation(self, context: str) -> Transcript:
        """Returns the conversation that a context belongs to, each message once. Raises NOT_FOUND if there is none."""
        return await read_conversation(self._transport, context)

    async def step_record(self, context: str) -> str:
        """Returns the facts of a LangGraph thread's steps, which `LedgerSaver.prune` stores, or an empty text."""
        return await read_step_record(self._transport, context)

    async def input(
        self, answer: MessagePlace | TranscriptMessage | str, *, conversation: str | None = None
    ) -> ModelInput:
        """Returns what the model was given for an answer, or for the last answer of the conversation with this id."""
        return await read_input(self._transport, answer, conversation)

    async def usage(
        self,
        prefix: str = "",
        *,
        user: str | None = None,
        agent: str | None = None,
        during: str | None = None,
        time_zone: str | None = None,
        label: str | Sequence[str] | None = None,
        compare_by: str | None = None,
        allow_stale: bool = False,
    ) -> UsageReport:
        """Reports the failures, cost and durations of `during`, or of all time."""
        return await get_usage(
            self._transport,
            prefix,
            user=user,
            agent=agent,
            during=during,
            time_zone=time_zone,
            labels=labels_of(label),
            compare_by=compare_by,
            allow_stale=allow_stale,
        )

    async def prices(self, model: str | None = None) -> PriceList:
        """Returns all own prices, which needs the scope `operate`, or the own and listed prices of one model."""
        return await list_prices(self._transport, model)

    async def set_price(
        self,
        model: str,
        *,
        input: float | None = None,
        output: float | None = None,
        cached: float | None = None,
        cache_write: float | None = None,
        cache_write_1h: float | None = None,
        audio_input: float | None = None,
        audio_output: float | None = None,
        image_input: float | None = None,
        image_output: float | None = None,
        video_output: float | None = None,
        web_search: float | None = None,
        like: str | None = None,
        from_day: date | str | None = None,
    ) -> Price:
        """Sets a model's rates in US dollars for a million tokens, for past calls too. Needs the scope `operate`.

        Give `input` and `output`, or the model that it is priced `like`. `web_search` is for a thousand searches.
        `MODEL@TIER` names one tier.
        """
        return await set_price(
            self._transport,
            model,
            from_day,
            like,
            input=input,
            output=output,
            cached=cached,
            cache_write=cache_write,
            cache_write_1h=cache_write_1h,
            audio_input=audio_input,
            audio_output=audio_output,
            image_input=image_input,
            image_output=image_output,
            video_output=video_output,
            web_search=web_search,
        )

    async def remove_prices(self, model: str, *, from_day: date | str | None = None) -> builtins.list[Price]:
        """Removes and returns a model's own prices, or the one that begins on `from_day`. Needs the scope `operate`."""
        return await remove_prices(self._transport, model, from_day)

    async def load_price_list(self, data: bytes | str) -> PriceListLoad:
        """Stores the contents of a data file of genai-prices as the price list. Needs the scope `operate`."""
        return await load_price_list(self._transport, data)

    async def unload_price_list(self) -> LoadedPriceList | None:
        """Goes back to the built-in price list, and returns the one that was loaded. Needs the scope `operate`."""
        return await unload_price_list(self._transport)

    async def attributes(self) -> builtins.list[ServiceAttributes]:
        """Returns the own attribute names of all services. Needs the scope `operate`, like the next three."""
        return await list_attributes(self._transport)

    async def set_attributes(self, /, service: str, *, prefix: str | None = None, **names: str) -> ServiceAttributes:
        """Names the attributes of a service's spans, such as `user="app.customer"`, also for stored spans."""
        return await set_attributes(self._transport, service, prefix, names)

    async def remove_attributes(
        self, service: str, *facts: str, prefix: str | None = None
    ) -> builtins.list[AttributeName]:
        """Removes and returns the names of some facts, or of all."""
        return await remove_attributes(self._transport, service, prefix, facts)

    async def regroup_traces(self, service: str, *, prefix: str | None = None) -> RegroupedTraces:
        """Moves a service's stored traces to the conversations that its names give. It only appends."""
        return await regroup_traces(self._transport, service, prefix)

    async def add_feedback(
        self,
        context: str,
        *,
        thumb: Thumb | None = None,
        name: str | None = None,
        score: float | None = None,
        label: str | None = None,
        note: str | None = None,
        message: MessagePlace | TranscriptMessage | None = None,
        message_id: str | None = None,
        response_id: str | None = None,
        idempotency_key: str | None = None,
    ) -> Feedback:
        """Adds a thumb, a score or a note to a message of a conversation, by default its last answer."""
        subject = subject_of(context, message, message_id, response_id)
        request = {**subject, **rating_of(thumb, name, score, label, note)}
        return await add_feedback(self._transport, request, idempotency_key)

    async def feedback(self, context: str) -> builtins.list[Feedback]:
        """Returns the feedback of a conversation, the oldest first."""
        return await list_feedback(self._transport, context)

    async def set_title(self, context: str, title: str, *, idempotency_key: str | None = None) -> str:
        """Names a conversation, and returns the title that it now has. `""` returns to the title of its source."""
        return await set_title(self._transport, context, title, idempotency_key)

    async def senders(self, prefix: str = "", *, since: PointInTime | None = None) -> SenderList:
        """Returns the sources of data, with what their conversations lack."""
        return await list_senders(self._transport, prefix, since)

    async def why(
        self,
        entry: EntryLike,
        *,
        effects: bool = False,
        inferred: bool = False,
        depth: int | None = None,
        limit: int | None = None,
    ) -> CauseGraph:
        """Returns the entries that led to an entry, or with `effects` those that were built on it.

        The walk ends after `depth` links (default: 100) or `limit` entries (200). Each may be up to 10,000.
        Erased effects have lost their links, so they and their own effects are not listed.
        With `inferred`, it also follows the links that the server infers from conversations, traces and `recall`.
        """
        return await why(
            self._transport, cause_of("entry", entry), bool(effects), depth, limit, inferred=bool(inferred)
        )

    def watch(
        self,
        context: str,
        *,
        key: str | None = None,
        after: int | Entry | Receipt | Literal["now"] = 0,
        on_notice: OnNotice | None = None,
    ) -> AsyncGenerator[Entry]:
        """Yields the entries that exist and then new ones: each once and in order, also after a restart."""
        position = ContextPosition(context, key, after)
        return watch(self._transport, self._transport.lifetime, self._acknowledged, position, on_notice)

    def watch_all(
        self,
        prefix: str = "",
        *,
        key: str | None = None,
        after: str | None = None,
        on_notice: OnNotice | None = None,
        on_erased: OnNotice | None = None,
    ) -> AsyncGenerator[FollowedEntry]:
        """Follows every context below a prefix, also later ones. `after` is the `cursor` of an entry, or "now"."""
        position = PrefixPosition(checked_prefix(prefix), key, after)
        return watch_all(
            self._transport, self._transport.lifetime, position, on_notice, on_erased or erasure_warnings()
        )

    async def consume(
        self,
        name: str,
        handler: Callable[[FollowedEntry], object],
        *,
        prefix: str = "",
        key: str | None = None,
        concurrency: int = 1,
        share: tuple[int, int] | None = None,
        until_caught_up: bool = False,
        save_after: float = 1.0,
        save_after_entries: int | None = None,
        on_notice: OnNotice | None = None,
        on_erased: OnNotice | None = None,
    ) -> None:
        """Like `watch_all`, but the ledger keeps the position under `name`, so a later call continues there.

        Up to `concurrency` handlers run at once, each for another context: as tasks, or with `Ledger` in threads.
        One of several processes takes its `share` of the contexts, such as `(0, 4)`. After a crash some entries come
        again. The call ends with `close`, a cancellation or the handler's exception, and saves its position first.
        """
        await consume(
            self._transport,
            name,
            handler,
            prefix=prefix,
            key=key,
            concurrency=concurrency,
            share=share,
            until_caught_up=until_caught_up,
            save_after=save_after,
            save_after_entries=save_after_entries,
            on_notice=on_notice,
            on_erased=on_erased,
        )

    def list_consumers(self) -> AsyncGenerator[consumers.Consumer]:
        """Yields consumers and their lags in the byte order of their names."""
        return consumers.list_consumers(self._transport)

    async def get_consumer(self, name: str) -> consumers.Consumer:
        """Raises CONSUMER_NOT_FOUND if there is no such consumer."""
        return await consumers.get_consumer(self._transport, name)

    async def save_consumer(self, name: str, cursor: str, *, prefix: str = "", key: str | None = None) -> None:
        """Sets a position, at which a running `consume` continues too.

        `cursor` is one of `watch_all`, "now" for the end of the ledger, "" for its beginning, a time such as "2h", or
        "context@5" to pass the first waiting entry.
        """
        await consumers.save_consumer(self._transport, name, prefix, key, cursor)

    async def delete_consumer(self, name: str) -> bool:
        """Returns False if there is no such consumer."""
        return await consumers.delete_consumer(self._transport, name)

    async def prove(
        self,
        context: EntryLike,
        sequence: int | None = None,
        *,
        unwitnessed: bool = False,
        cosign_context: bool = False,
        wait_for_witnesses: float = WITNESS_WAIT_SECONDS,
    ) -> str:
        """Returns the evidence of an entry, which `converge_ledger.verify.verify_evidence` checks offline.

        Name the entry by context and sequence, or give an entry, a hit, a receipt or "context@5" alone.
        """
        entry = (
            cause_of("entry", context) if sequence is None else Cause(checked_text("context", context), sequence, b"")
        )
        return await prove(
            self._transport,
            entry.context,
            entry.sequence,
            content_hash=entry.content_hash,
            unwitnessed=unwitnessed,
            cosign_context=cosign_context,
            wait_for_witnesses=wait_for_witnesses,
        )

    async def prove_chain(
        self,
        entry: EntryLike,
        *,
        depth: int | None = None,
        limit: int | None = None,
        unwitnessed: bool = False,
        cosign_context: bool = False,
        wait_for_witnesses: float = WITNESS_WAIT_SECONDS,
    ) -> ChainEvidence:
        """Returns the evidence of an entry and up to 10,000 that led to it, with their payloads, for `verify_chain`."""
        return await prove_chain(
            self._transport,
            self._reader,
            cause_of("entry", entry),
            depth=depth,
            limit=limit,
            unwitnessed=unwitnessed,
            cosign_context=cosign_context,
            wait_for_witnesses=wait_for_witnesses,
        )

    async def keys(self, context: str | None = None) -> builtins.list[str]:
        """Returns the public keys that verify evidence of a context, or without one those of the log of logs."""
        return await verifier_keys(self._transport, context)

    async def erase(self, context: str, entries: erasure.ErasedEntries, *, reason: str = "") -> erasure.Erasure:
        """Destroys the contents of one entry, a `range` or "all", and keeps their hashes. All readers see `reason`.

        One entry goes with its parts. If it has any, that needs the scope to read it.
        """
        ranges: Sequence[erasure.ErasedEntries] = [entries]
        if isinstance(entries, int) and not isinstance(entries, bool) and entries >= 1:
            ranges = await values.ranges_of_sequence(self._reader, context, entries)
        pending: builtins.list[erasure.PendingNode] = []
        for each in ranges:
            erased = await erasure.erase(self._transport, context, each, reason)
            self._acknowledged.note(context, erased.record_sequence)
            pending += erased.pending
        return dataclasses.replace(erased, pending=pending)

    async def erase_value(
        self, context: str, entry: Entry | Receipt | int, *, reason: str = ""
    ) -> builtins.list[erasure.Erasure]:
        """Erases an entry with its parts, feedback, long outputs and copies in traces.

        It goes last, so a second call finds the rest. It is incomplete if one of the `attachments` has `why_stays`.
        """
        stored = await values.entry_of(self._reader, context, entry)
        erasures: builtins.list[erasure.Erasure] = []
        for each in await values.ranges_of_value(self._reader, stored):
            attachments_of = None if erasures else stored.sequence
            erasures.append(await erasure.erase(self._transport, context, each, reason, attachments_of))
            self._acknowledged.note(context, erasures[-1].record_sequence)
        return erasures

    async def erase_conversation(
        self,
        conversation: str,
        *,
        user: str | int | UUID | None = None,
        related: bool = True,
        dry_run: bool = False,
        reason: str = "",
        whole_traces: bool = False,
        only_traces: bool = False,
    ) -> ErasureReport:
        """Erases a conversation, stored and traced, with its subagents. All readers see `reason`.

        If unrelated users have its id, `user` says whose turns go.
        `whole_traces` also erases the records of other conversations in shared traces, and other people's turns with
        the same id. `only_traces` erases only spans and log records, and no stored chat.
        With `related=False` its forks stay. Raises IncompleteErasureError if something may be left.
        """
        subject = conversation_subject(conversation, user)
        if not checked_flag("related", related):
            subject["related"] = False
        report = await erase_conversations(self._transport, subject, dry_run, reason, whole_traces, only_traces)
        return self._finish_erasure(report)

    async def erase_user(
        self,
        user: str | int | UUID,
        *,
        prefix: str | None = None,
        all_applications: bool = False,
        related: bool = True,
        namespaces: Sequence[str] = (),
        dry_run: bool = False,
        reason: str = "",
        whole_traces: bool = False,
        only_traces: bool = False,
    ) -> ErasureReport:
        """Like `erase_conversation`, for all that `conversations(user=user, prefix=prefix)` lists.

        It needs either `prefix` or `all_applications`. With `related=False` the user's items in stores stay.
        `namespaces` declares their places, such as `users/{user}`, which are otherwise guessed.
        """
        subject = {**user_subject("erase_user", user, prefix, all_applications), **declared_namespaces(namespaces)}
        subject["related"] = checked_flag("related", related) and not only_traces
        report = await with_applications(
            lambda sent: erase_conversations(self._transport, sent, dry_run, reason, whole_traces, only_traces),
            subject,
            all_applications,
        )
        return self._finish_erasure(report)

    async def export_user(
        self,
        user: str | int | UUID,
        write: WriteFile,
        *,
        prefix: str | None = None,
        all_applications: bool = False,
        namespaces: Sequence[str] = (),
    ) -> ExportReport:
        """Calls `write(path, data)`, such as `ZipFile.writestr`, with each file of a person's copy.

        The options are those of `erase_user`. Raises NOT_FOUND if there is no data, and IncompleteExportError after
        the last file if something is missing. After any other error, discard the files.
        """
        request = {**user_subject("export_user", user, prefix, all_applications), **declared_namespaces(namespaces)}
        return await with_applications(
            lambda sent: export_user(self._transport, sent, write), request, all_applications
        )

    def _finish_erasure(self, report: ErasureReport) -> ErasureReport:
        for erased in report.erased:
            self._acknowledged.note(erased.context, erased.record)
        if not (report.complete or report.dry_run):
            raise incomplete_error(report)
        return report
