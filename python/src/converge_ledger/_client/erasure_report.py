"""The report of an erasure of conversations."""

from dataclasses import dataclass, field, replace
from typing import NamedTuple

from .._errors import LedgerError
from .._wire.protobuf import Message
from .erasure import Erasure, PendingNode, Remnant, read_erasure


@dataclass(frozen=True, slots=True)
class PlannedPart:
    context: str
    role: str
    """Such as main, trace, subagent, logs or items."""
    entries: int
    whole: bool
    """False if the context keeps other entries."""
    already_erased: bool
    shared_with: list[str]
    """The other conversations in this trace."""
    common_spans: int
    """The spans of a shared trace that stay although no other conversation has them."""


@dataclass(frozen=True, slots=True)
class PlannedConversation:
    """One conversation. A stored chat and its traces are planned as two."""

    id: str
    chat: str
    """The id that was given or listed; the same for a stored chat and its traces."""
    other_users: list[str]
    """The other users that it names. Their messages are erased too."""
    parts: list[PlannedPart]
    spared_turns: int = 0
    """The traces, and parts of traces, that have its id and stay because they are other people's."""


class ErasedRange(NamedTuple):
    context: str
    sequences: range
    record: int
    """The sequence of the entry that records the erasure."""
    duplicate: bool
    """True if that entry was there before."""


class StayingContext(NamedTuple):
    context: str
    why: str


@dataclass(frozen=True, slots=True)
class ErasureReport:
    complete: bool
    """True if all planned parts are erased on every node, and there are no gaps. False in a dry run."""
    dry_run: bool
    conversations: list[PlannedConversation]
    other_parts: list[PlannedPart]
    """The user's entries outside conversations that are erased too."""
    erased: list[ErasedRange]
    stays: list[StayingContext]
    """Contexts that are not erased, although they may be about the same chat or person."""
    gaps: list[str]
    """Why something may be left that should be erased."""
    notices: list[str]
    """The limits of this erasure, which a repetition does not remove."""
    applications: list[str]
    """The prefixes of the applications that have the user's conversations."""
    conversations_without_user: int | None
    """The conversations with the prefix that name no user, and so stay. None if the number is not known."""
    pending: list[PendingNode]
    remnants: list[Remnant]
    other_users: list[str] = field(default_factory=list)
    """The other users whose messages are erased too, as in a group chat."""


class IncompleteErasureError(LedgerError):
    """An erasure has ended with gaps or pending nodes."""

    report: ErasureReport


def incomplete_error(report: ErasureReport) -> IncompleteErasureError:
    nodes = [f"{node or 'the server'} has not finished ({why})" for node, why in report.pending]
    first, *others = [*report.gaps, *nodes] or ["a node has not finished"]
    more = f" (and {len(others)} more)" if others else ""
    remedy = "see gaps and pending in the report"
    message = f"the erasure is incomplete: {first}{more}; {remedy}"
    error = IncompleteErasureError(message, code="UNAVAILABLE", reason="ERASURE_UNFINISHED", remedy=remedy)
    error.report = report
    return error


@dataclass
class ReportBuilder:
    """Collects the events of a call and of its repetitions, which no longer find what is erased."""

    dry_run: bool
    conversations: dict[str, PlannedConversation] = field(default_factory=dict)
    plans: list[Message] = field(default_factory=list)
    erasures: dict[tuple[str, int], Erasure] = field(default_factory=dict)
    """By the record's context and sequence."""

    def add(self, event: Message) -> None:
        if "conversation" in event:
            self._add_conversation(event["conversation"])
        elif "plan" in event:
            self.plans.append(event["plan"])
        elif "erasure" in event:
            erasure = read_erasure(event["erasure"]["result"])
            key = event["erasure"]["contextId"], erasure.record_sequence
            self.erasures[key] = replace(self.erasures.get(key, erasure), pending=erasure.pending)

    def build(self, outcome: Message) -> ErasureReport:
        plans, erasures = self.plans, self.erasures
        stays = (StayingContext(each["contextId"], each["why"]) for plan in plans for each in plan.get("stays", ()))
        pending = {each.node: each for erasure in erasures.values() for each in erasure.pending}
        return ErasureReport(
            complete=outcome.get("complete", False) and not pending,
            dry_run=self.dry_run,
            conversations=list(self.conversations.values()),
            other_parts=_unique([_read_part(each) for plan in plans for each in plan.get("otherParts", ())]),
            erased=[
                ErasedRange(context, erasure.sequences, record, erasure.duplicate)
                for (context, record), erasure in erasures.items()
            ],
            stays=list(dict.fromkeys(stays)),
            gaps=outcome.get("gaps", []),
            notices=outcome.get("notices", []),
            applications=list(dict.fromkeys(each for plan in plans for each in plan.get("applications", ()))),
            conversations_without_user=plans[-1].get("conversationsWithoutUser") if plans else None,
            pending=list(pending.values()),
            remnants=list(dict.fromkeys(each for erasure in erasures.values() for each in erasure.remnants)),
            other_users=list(dict.fromkeys(each for plan in plans for each in plan.get("otherUsers", ()))),
        )

    def _add_conversation(self, message: Message) -> None:
        chat, other_users = message.get("chat", ""), message.get("otherUsers", [])
        new = PlannedConversation(message["id"], chat, other_users, [], message.get("sparedTurns", 0))
        known = self.conversations.get(new.id, new)
        parts = [*known.parts, *map(_read_part, message.get("parts", ()))]
        self.conversations[new.id] = replace(known, parts=_unique(parts))


def _read_part(message: Message) -> PlannedPart:
    return PlannedPart(
        context=message["contextId"],
        role=message.get("role", ""),
        entries=int(message.get("entries", 0)),
        whole=message.get("whole", False),
        already_erased=message.get("erased", False),
        shared_with=message.get("sharedWith", []),
        common_spans=message.get("commonSpans", 0),
    )


def _unique(parts: list[PlannedPart]) -> list[PlannedPart]:
    firsts: dict[tuple[str, str], PlannedPart] = {}
    for part in parts:
        firsts.setdefault((part.context, part.role), part)
    return list(firsts.values())
