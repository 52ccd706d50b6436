"""The feedback of a conversation, as a list has it."""

from dataclasses import dataclass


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
