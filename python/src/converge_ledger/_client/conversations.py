"""Lists and reads conversations. A text that the source does not have is empty."""

from collections.abc import AsyncGenerator, Callable
from contextlib import aclosing
from dataclasses import KW_ONLY, dataclass, field
from datetime import datetime

from .._errors import incomplete_list
from .._wire.connection import Patience
from .._wire.protobuf import Message
from .._wire.retry import logger
from .._wire.transport import Transport, encode_request
from .arguments import checked_number, checked_prefix, checked_text, filter_text, optional_text
from .decode import decode
from .feedback import Feedback
from .feedback_summary import FeedbackSummary
from .scan import GapTeller
from .selection import PointInTime, bound_of
from .spend import Spend

_SERVICE = "/converge.ledger.v1.ConversationService/"
_READ = _SERVICE + "ReadConversation"
_PAGE_MAX = 1000


@dataclass(frozen=True, slots=True)
class ConversationMatch:
    """The message that has the words of `text`."""

    context: str
    sequence: int
    role: str
    excerpt: str


@dataclass(frozen=True, slots=True)
class ConversationSummary:
    id: str
    """The id of its main context."""
    source: str
    user: str
    first_question: str
    turns: int
    tool_calls: int
    failures: int
    input_tokens: int
    output_tokens: int
    cost: float | None
    """Only as the source reports it."""
    started: datetime | None
    updated: datetime | None
    erased_entries: int
    problem: str
    """Why the other fields may be incomplete."""
    _: KW_ONLY
    title: str = ""
    failed: bool = False
    """It has a failure, other than a tool's error in the usual work of a coding agent."""
    cached_tokens: int = 0
    cache_write_tokens: int = 0
    reasoning_tokens: int = 0
    twins: tuple[str, ...] = ()
    """The other ids of a chat that is stored and traced."""
    ended: datetime | None = None
    """The time of its last message so far."""
    duration_ms: float | None = None
    last_answer: str = ""
    last_error: str = ""
    waits_for: str = ""
    """Its open approvals and interrupts."""
    spend: Spend | None = None
    """Unlike `cost`, it includes estimates."""
    changed_file: str | None = field(default=None, kw_only=True)
    """In a list with `changed_file`: the first path that matches."""
    project: str | None = None
    """The folder in which a coding agent was started."""
    feedback: FeedbackSummary | None = None
    match: ConversationMatch | None = None


@dataclass(frozen=True, slots=True)
class ConversationMember:
    """A context that belongs to a conversation."""

    context: str
    role: str
    size: int
    """The last sequence that was read."""
    shared_with: list[str]
    """Of a trace: the other conversations that its records name."""


@dataclass(frozen=True, slots=True)
class ToolResult:
    context: str
    sequence: int
    text: str
    duration_ms: float | None = None


@dataclass(frozen=True, slots=True)
class TranscriptPart:
    kind: str
    """`text`, `reasoning`, `call`, `result` (one without a call), `file`, `data`, `notice` or `gap`."""
    text: str
    """Of a call its arguments, and of a file its address."""
    name: str
    call_id: str
    failed: bool
    result: ToolResult | None
    rejected: bool = False
    """A person or a rule refused the call, so the tool did not run."""


@dataclass(frozen=True, slots=True)
class EarlierWording:
    """A wording of a message that the application has replaced."""

    context: str
    sequence: int
    parts: list[TranscriptPart]


@dataclass(frozen=True, slots=True)
class TranscriptMessage:
    context: str
    sequence: int
    role: str
    parts: list[TranscriptPart]
    time: datetime | None
    model: str
    agent: str
    """The subgraph, subagent or side call."""
    dropped: str
    """`removed` or `branch`, if the framework's history no longer has the message."""
    input_tokens: int
    output_tokens: int
    cached_tokens: int = 0
    cache_write_tokens: int = 0
    reasoning_tokens: int = 0
    duration_ms: float | None = None
    side_call: bool = False
    earlier: list[EarlierWording] = field(default_factory=list)
    """Oldest first."""
    index: int = 0
    """Among the messages of its entry."""
    feedback: list[Feedback] = field(default_factory=list)
    finish: str = ""
    """Why its call ended: stop, tool_calls, length, filtered, refused, empty, error or other. `""` if unknown."""
    tier: str = ""
    """The tier or mode that served that call, such as priority, flex, batch or fast. Empty for the standard one."""
    from_history: str = ""
    """`turn` or `example`, if only the input of a later call has the message."""
    labels: list[str] = field(default_factory=list)
    """Those of its turn, such as `release=1.5`, sorted."""
    message_id: str | None = None
    """The id by which the application knows it. The steps of one answer may share it, and so may edits."""


@dataclass(frozen=True, slots=True)
class Transcript(ConversationSummary):
    members: list[ConversationMember]
    """The main context is the first."""
    messages: list[TranscriptMessage]
    general_feedback: list[Feedback] = field(default_factory=list, kw_only=True)
    """The feedback that is about no single message."""


def filters_of(
    prefix: str, user: str | None, source: str | None, since: PointInTime | None, until: PointInTime | None
) -> Message:
    if user == "":
        raise ValueError("user is empty: give a user's id, or leave it out")
    return {
        "prefix": checked_prefix(prefix),
        "user": optional_text("user", user),
        "source": filter_text("source", source),
        "sinceNs": str(bound_of("since", since)),
        "untilNs": str(bound_of("until", until)),
    }


def period_of(during: str | None, time_zone: str | None) -> Message:
    if during == "":
        raise ValueError("during is empty: give a period such as 7d, or leave it out")
    return {"during": optional_text("during", during), "timeZone": optional_text("time_zone", time_zone)}


def texts_of(**filters: str | None) -> Message:
    return {name: filter_text(name, value) for name, value in filters.items()}


async def list_conversations(
    transport: Transport, filters: Message, limit: int | None, on_gap: Callable[[str], object] | None
) -> AsyncGenerator[ConversationSummary]:
    gaps = GapTeller(on_gap or _refuse_gap)
    left = 2**63 if limit is None else checked_number("limit", limit)
    token = notice = ""
    while left > 0:
        request = {**filters, "limit": min(left, _PAGE_MAX), "pageToken": token}
        page = await transport.call(_SERVICE + "ListConversations", request)
        if on_gap is not None and (changed := page.get("behind", {}).get("changed")):
            page.setdefault("gaps", []).append(f"the latest entries of {changed} of the contexts are not read yet")
        await gaps.tell(page)
        if not notice and (notice := page.get("behind", {}).get("notice", "")):
            logger.warning("%s", notice)
        for each in page.get("conversations", ()):
            left -= 1
            yield decode(ConversationSummary, each)
        if not (token := page.get("nextPageToken", "")):
            return


async def read_conversation(transport: Transport, context: str) -> Transcript:
    body = encode_request(_READ, {"contextId": checked_text("context", context)})

    async def attempt(patience: Patience) -> Message:
        async with aclosing(transport.stream(_READ, body, patience)) as stream:
            answers = [answer async for answer in stream]
        return {**answers[0], "messages": [each for answer in answers for each in answer.get("messages", ())]}

    whole = await transport.retried(attempt)
    return decode(Transcript, {**whole["summary"], **whole})


async def read_step_record(transport: Transport, context: str) -> str:
    body = encode_request(_READ, {"contextId": checked_text("context", context), "stepRecord": True})

    async def attempt(patience: Patience) -> Message:
        async with aclosing(transport.stream(_READ, body, patience)) as stream:
            return {"stepRecord": "".join([answer.get("stepRecord", "") async for answer in stream])}

    return str((await transport.retried(attempt))["stepRecord"])


def _refuse_gap(gap: str) -> None:
    raise incomplete_list(f"conversations may be lacking: {gap}", "on_gap")
