"""Which events of a session are left after its rewinds, and in which order."""

from collections.abc import Sequence
from typing import NamedTuple

from google.adk.events import Event

from ._memory_entries import digest

type Order = dict[str, str]
"""The hash of each event's invocation, by the event's key. Only for memories, and events that begin an invocation."""


class Place(NamedTuple):
    key: str
    invocation: str
    event: Event | None = None
    """None for a place that only the ledger knows."""

    @classmethod
    def of(cls, event: Event) -> Place:
        return cls(digest(event.id), digest(event.invocation_id), event)


def rewind_target_of(event: Event | None) -> str | None:
    target = event and event.actions.rewind_before_invocation_id
    return digest(target) if target else None


def without_rewound(places: Sequence[Place]) -> list[Place]:
    """Leaves out every rewind, and the events from the beginning of its invocation up to it."""
    beginnings = {place.invocation: index for index, place in reversed(list(enumerate(places)))}
    active: list[Place] = []
    end = len(places)
    for index, place in reversed(list(enumerate(places))):
        if index >= end:
            continue
        if target := rewind_target_of(place.event):
            end = min(index, beginnings.get(target, index))
        else:
            active.append(place)
    return active[::-1]
