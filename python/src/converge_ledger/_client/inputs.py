"""Reads what a model was given for an answer."""

from contextlib import aclosing
from dataclasses import dataclass

from .._wire.connection import Patience
from .._wire.protobuf import Message
from .._wire.transport import Transport, encode_request
from .arguments import checked_text
from .conversations import TranscriptMessage, TranscriptPart
from .decode import decode
from .feedback import MessagePlace, subject_of

_READ = "/converge.ledger.v1.ConversationService/ReadInputs"


@dataclass(frozen=True, slots=True)
class MissingInput:
    kind: str
    """`not-stored`, `no-content`, `erased`, `withheld` or `no-call`."""
    cause: str
    remedy: str


@dataclass(frozen=True, slots=True)
class InputParameter:
    name: str
    value: str
    """As JSON."""


@dataclass(frozen=True, slots=True)
class InputMessage:
    role: str
    parts: list[TranscriptPart]


@dataclass(frozen=True, slots=True)
class InputDocument:
    name: str
    score: float | None
    text: str
    retrieval: MessagePlace
    in_request: bool
    """The request has the beginning of its text."""


@dataclass(frozen=True, slots=True)
class InputTool:
    name: str
    description: str
    schema: str
    """As JSON; empty if the record has none."""


@dataclass(frozen=True, slots=True)
class CostTerm:
    kind: str
    count: int
    rate: float
    """US dollars for a million."""


@dataclass(frozen=True, slots=True)
class DifferenceLine:
    kind: str
    """`same`, `added` or `removed`."""
    text: str


@dataclass(frozen=True, slots=True)
class ChangedValue:
    name: str
    before: str
    after: str


@dataclass(frozen=True, slots=True)
class InputChanges:
    """The differences from the call before of the same agent."""

    previous: MessagePlace
    instructions: list[DifferenceLine]
    """Empty if they are equal."""
    values: list[ChangedValue]
    added_tools: list[str]
    removed_tools: list[str]
    changed_tools: list[str]
    since_earlier_turn: bool
    """Nothing has changed within the turn, so `previous` is the last call before it."""
    since_earlier_release: bool
    """The chat shows no changes, so `previous` is the last call of another release, in any chat."""


@dataclass(frozen=True, slots=True)
class UnsentMessage:
    message: MessagePlace
    role: str
    excerpt: str


@dataclass(frozen=True, slots=True)
class InputHistory:
    """The earlier messages of the chat, compared with the request."""

    messages: int
    unsent_count: int
    unsent: list[UnsentMessage]
    """The first 200."""
    unsent_are_first: bool
    unknown: str
    """Why nothing was compared."""


@dataclass(frozen=True, slots=True)
class ModelInput:
    conversation_id: str
    answer: TranscriptMessage
    labels: list[str]
    missing: MissingInput | None
    """Set if the messages of the request are not stored."""
    record: MessagePlace | None
    """The entry that records the call."""
    model: str
    parameters: list[InputParameter]
    instructions: str
    messages: list[InputMessage]
    documents: list[InputDocument]
    tools: list[InputTool]
    tools_known: bool
    """False if the record does not tell which tools were offered."""
    cost_terms: list[CostTerm]
    changes: InputChanges | None
    history: InputHistory | None
    caveats: list[str]
    request: str
    """The JSON of `model`, `messages`, `tools` and `parameters`, as for Chat Completions; empty if it is missing."""
    request_caveats: list[str]
    """What the record has, and `request` lacks."""


async def read_input(
    transport: Transport, answer: MessagePlace | TranscriptMessage | str, conversation: str | None
) -> ModelInput:
    context, place = (answer, None) if isinstance(answer, str) else (answer.context, answer)
    request: Message = {"contextId": checked_text("conversation", context if conversation is None else conversation)}
    if place is not None:
        request["message"] = subject_of(context, place, None, None)["message"]
    body = encode_request(_READ, request)

    async def attempt(patience: Patience) -> Message:
        async with aclosing(transport.stream(_READ, body, patience)) as stream:
            answers = [each async for each in stream]
        return answers[0]

    return decode(ModelInput, (await transport.retried(attempt))["input"])
