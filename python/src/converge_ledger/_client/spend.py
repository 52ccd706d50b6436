"""The cost of model calls."""

from __future__ import annotations

from dataclasses import dataclass

from .._wire.protobuf import Message


@dataclass(frozen=True, slots=True)
class Spend:
    """In US dollars. A call has its reported cost, else an estimate from its tokens, else no price."""

    total: float | None
    """None if no call has a price."""
    estimated: float
    """The part of `total` that is estimated."""
    calls: int
    estimated_calls: int
    unpriced_calls: int
    list_date: str
    """Of the built-in price list; empty unless an estimate comes from it."""


def read_spend(message: Message) -> Spend:
    return Spend(
        total=float(message["total"]) if "total" in message else None,
        estimated=float(message.get("estimated", 0)),
        calls=message.get("calls", 0),
        estimated_calls=message.get("estimatedCalls", 0),
        unpriced_calls=message.get("unpricedCalls", 0),
        list_date=message.get("listDate", ""),
    )
