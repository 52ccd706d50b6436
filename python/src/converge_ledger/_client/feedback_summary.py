"""The feedback of a conversation, as a list has it."""

from __future__ import annotations

from dataclasses import dataclass

from .._wire.protobuf import Message


@dataclass(frozen=True, slots=True)
class ScoreRange:
    """The scores of one name."""

    name: str
    lowest: float
    highest: float


@dataclass(frozen=True, slots=True)
class FeedbackSummary:
    thumbs_up: int
    thumbs_down: int
    notes: int
    scores: int
    ranges: tuple[ScoreRange, ...]


def read_feedback_summary(message: Message) -> FeedbackSummary:
    return FeedbackSummary(
        thumbs_up=message.get("thumbsUp", 0),
        thumbs_down=message.get("thumbsDown", 0),
        notes=message.get("notes", 0),
        scores=message.get("scores", 0),
        ranges=tuple(
            ScoreRange(each.get("name", ""), float(each.get("lowest", 0)), float(each.get("highest", 0)))
            for each in message.get("ranges", ())
        ),
    )
