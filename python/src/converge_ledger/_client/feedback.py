"""Adds and lists thumbs, scores and notes, and sets titles, which are stored with them."""

import math
from dataclasses import dataclass
from datetime import datetime
from typing import Literal

from .._wire.protobuf import Message
from .._wire.transport import Transport
from .arguments import checked_number, checked_text, optional_text
from .decode import decode
from .new_entry import random_key
lazy from .conversations import TranscriptMessage

Thumb = Literal["up", "down", "none"]

_SERVICE = "/converge.ledger.v1.FeedbackService/"


@dataclass(frozen=True, slots=True)
class MessagePlace:
    context: str
    sequence: int
    index: int | None = None
    """Among the messages of that entry, from 0. None means the last."""


@dataclass(frozen=True, slots=True)
class Feedback:
    context: str
    """With `sequence`: the entry that stores it."""
    sequence: int
    message: MessagePlace | None
    """None if it is about the whole conversation, or its message is not there."""
    thumb: str
    name: str
    score: float | None
    label: str
    note: str
    author: str
    source: str
    """`api`, `otel` or `langfuse`."""
    time: datetime
    message_id: str | None = None
    """The application's id of its message."""


def rating_of(
    thumb: Thumb | None, name: str | None, score: float | None, label: str | None, note: str | None
) -> Message:
    texts = {"thumb": thumb, "name": name, "label": label, "note": note}
    rating: Message = {field: optional_text(field, text) for field, text in texts.items()}
    if score is None:
        return rating
    if not math.isfinite(score):
        raise ValueError(f"score is {score}: give a finite number")
    return {**rating, "score": float(score)}


def subject_of(
    context: str, message: MessagePlace | TranscriptMessage | None, message_id: str | None, response_id: str | None
) -> Message:
    subject: Message = {
        "conversationId": checked_text("context", context),
        "responseId": optional_text("response_id", response_id),
    }
    named = {} if message_id is None else {"messageId": checked_text("message_id", message_id)}
    if message is None:
        return {**subject, "message": named} if named else subject
    place = {"contextId": message.context, "sequence": str(checked_number("sequence", message.sequence))}
    index = {} if message.index is None else {"index": checked_number("index", message.index)}
    return {**subject, "message": {**place, **index, **named}}


async def add_feedback(transport: Transport, request: Message, idempotency_key: str | None) -> Feedback:
    key = optional_text("idempotency_key", idempotency_key) or random_key()
    answer = await transport.call(_SERVICE + "AddFeedback", {**request, "idempotencyKey": key})
    return decode(Feedback, answer["feedback"])


async def set_title(transport: Transport, context: str, title: str, idempotency_key: str | None) -> str:
    request = {
        "conversationId": checked_text("context", context),
        "title": checked_text("title", title),
        "idempotencyKey": optional_text("idempotency_key", idempotency_key) or random_key(),
    }
    answer = await transport.call("/converge.ledger.v1.ConversationService/SetTitle", request)
    return str(answer.get("title", ""))


async def list_feedback(transport: Transport, context: str) -> list[Feedback]:
    answer = await transport.call(_SERVICE + "ListFeedback", {"conversationId": checked_text("context", context)})
    return [decode(Feedback, each) for each in answer.get("feedback", ())]
