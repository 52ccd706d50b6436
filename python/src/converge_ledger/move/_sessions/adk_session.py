"""An ADK session as JSON, and the comparison of two of them."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from ...adk._events import Change
from .marks import canonical


@dataclass
class SessionCopy:
    state: dict[str, Any]
    """The session's own values, without those of the app and the user."""
    events: list[dict[str, Any]]
    create_time: float
    update_time: float


@dataclass(frozen=True)
class Difference:
    """Events are matched by id, because ADK's databases order them by time and the ledger by their appends."""

    missing: list[dict[str, Any]]
    """The events that only the source has."""
    extra: list[dict[str, Any]]
    changed: list[str]
    """The ids of events whose contents differ."""
    names: set[str]
    """The names of the state whose values differ."""

    @classmethod
    def between(cls, source: SessionCopy, target: SessionCopy) -> Difference:
        ours, theirs = ({event["id"]: event for event in side.events} for side in (source, target))
        return cls(
            [event for event in source.events if event["id"] not in theirs],
            [event for event in target.events if event["id"] not in ours],
            [key for key, event in ours.items() if key in theirs and canonical(event) != canonical(theirs[key])],
            differing_names(source.state, target.state),
        )

    def __bool__(self) -> bool:
        return bool(self.missing or self.extra or self.changed or self.names)

    def __str__(self) -> str:
        parts = [
            self.missing and f"events only in the source: {len(self.missing)}",
            self.extra and f"events only in the target: {len(self.extra)}",
            self.changed and f"the event {self.changed[0]!r} differs",
            self.names and f"the state differs in {listed(self.names)}",
        ]
        return "; ".join(str(part) for part in parts if part)


def change_by(events: Iterable[dict[str, Any]]) -> Change:
    change = Change(0)
    for event in events:
        change.time = event["timestamp"]
        change.add(event["actions"]["state_delta"])
    return change


def differing_names(one: dict[str, Any], other: dict[str, Any]) -> set[str]:
    both = one.keys() & other.keys()
    return (one.keys() ^ other.keys()) | {name for name in both if canonical(one[name]) != canonical(other[name])}


def listed(names: set[str]) -> str:
    return ", ".join(map(repr, sorted(names)[:5])) + (", …" if len(names) > 5 else "")
