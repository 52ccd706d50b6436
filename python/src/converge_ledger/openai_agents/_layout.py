"""The entries of a session: items and markers.

The JavaScript adapter has the same layout; test/vectors/openai-session.json has cases.
"""

import json
import re
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Literal

from converge_ledger import Entry
from converge_ledger._adapters.labels import LABELS
from converge_ledger._adapters.names import encode_name
from converge_ledger._adapters.user import USER
from converge_ledger._client.json_values import json_bytes

MARKER_KEY = "marker"
OWN_SDK = "python"
"""The metadata `sdk` of the items that this adapter writes."""
_ITEM_KEY_PREFIX = "item:"
_TYPE_LENGTH_MAX = 64

Kind = Literal["add", "pop", "clear", "replace"]
"""Names a marker's purpose for people: readers use only the other fields."""


@dataclass(frozen=True)
class Marker:
    """A change of the history other than a plain append."""

    start: int
    """The history has only items after this sequence, and those that later markers add."""
    through: int
    """The added items stand directly after this sequence."""
    removes: list[int]
    adds: list[list[int]]
    """The first and last sequence of each run of staged items, which count from this marker on."""


@dataclass(frozen=True)
class EncodedItem:
    key: str
    payload: bytes
    metadata: dict[str, str] | None = None
    """That of the original, if the item is a copy."""


def item_metadata_of(entry: Entry) -> dict[str, str]:
    """Returns the metadata that a copy of an item keeps."""
    return {name: value for name, value in entry.metadata.items() if name in ("sdk", USER, LABELS)}


def former_sequence_of(entry: Entry) -> int | None:
    """Returns the sequence that an entry had before a cluster re-appended it."""
    digits = re.match(r"[0-9]{1,19}(?= )", entry.metadata.get("converge-ledger/moved", ""))
    return int(digits[0]) if digits else None


def is_item(entry: Entry) -> bool:
    return entry.key.startswith(_ITEM_KEY_PREFIX) and "sdk" in entry.metadata


def is_staged(entry: Entry) -> bool:
    """A staged item counts only if a marker adds it."""
    return "staged" in entry.metadata


def marker_of(entry: Entry) -> Marker | None:
    """Returns None for an entry that is not a valid marker."""
    if entry.key != MARKER_KEY:
        return None
    try:
        fields = json.loads(entry.payload)
        marker = Marker(fields["start"], fields["through"], fields["removes"], fields["adds"])
    except ValueError, TypeError, KeyError, RecursionError:
        return None

    own = former_sequence_of(entry) or entry.sequence

    def are_earlier(values: object) -> bool:
        return isinstance(values, list) and all(type(value) is int and 0 <= value < own for value in values)

    is_valid = (
        are_earlier([marker.start, marker.through])
        and are_earlier(marker.removes)
        and isinstance(marker.adds, list)
        and all(are_earlier(run) and len(run) == 2 and 0 not in run for run in marker.adds)
    )
    return marker if is_valid else None


def renumbered(marker: Marker, moved: dict[int, int]) -> Marker:
    """Returns a re-appended marker in today's sequences.

    `moved` has them by the former ones, for the entries of its fork up to the marker. What the winning history has
    after the fork is unknown to the marker, and stays.
    """
    pairs = sorted(moved.items())
    fork = pairs[0][0] - 1

    def within(first: int, last: int) -> list[int]:
        return [sequence for former, sequence in pairs if first <= former <= last]

    is_at_fork = marker.through <= fork or marker.through == marker.start
    through = min(marker.through, fork) if is_at_fork else within(1, marker.through)[-1]
    removes = [moved.get(former, former) for former in marker.removes if former <= fork or former in moved]
    adds: list[list[int]] = []
    for first, last in marker.adds:
        if first <= fork:
            adds.append([first, min(last, fork)])
        adds += [[sequence, sequence] for sequence in within(first, last)]
    return Marker(min(marker.start, fork), through, within(1, marker.start) + removes, adds)


def encode_items(items: Iterable[object]) -> list[EncodedItem]:
    """Raises TypeError for an item that is not a JSON object."""
    encoded = []
    for at, item in enumerate(items):
        if not isinstance(item, dict):
            raise TypeError(
                f"items[{at}] is of type {type(item).__name__}: give a dict such as {{'role': 'user', 'content': 'Hi'}}"
            )
        try:
            payload = json_bytes(item)
        except (TypeError, ValueError) as error:
            raise TypeError(f"items[{at}]: {error}") from error
        item_type = item.get("type")
        name = encode_name(item_type if isinstance(item_type, str) else "message")
        encoded.append(EncodedItem(_ITEM_KEY_PREFIX + name[:_TYPE_LENGTH_MAX], payload))
    return encoded
