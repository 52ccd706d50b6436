"""An item of a store in the form in which both sides are compared, and the mark that a copy leaves of it."""

import hashlib
import json
import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import cached_property
from typing import Any, NamedTuple

from converge_ledger import vector_metadata


class ItemKey(NamedTuple):
    namespace: tuple[str, ...]
    key: str


@dataclass(frozen=True)
class Item:
    value: dict[str, Any]
    created_ns: int
    updated_ns: int
    ttl_minutes: float | None
    expires_ms: int | None
    vectors: Mapping[str, Sequence[float]]
    """By the database's `field_name`: a path, and a number if the path has several texts."""

    @cached_property
    def digest(self) -> str:
        """Is equal for items of which one is a copy of the other. PostgreSQL has only whole minutes."""
        value = json.loads(json.dumps(self.value), parse_float=_number_of)
        return digest_of([value, self.ttl_minutes and whole_minutes(self.ttl_minutes)])

    @cached_property
    def vectors_digest(self) -> str:
        """Is empty without vectors, and sees only the precision that the ledger has."""
        rounded = {vector_metadata(vector, "any")["vector"] for vector in self.vectors.values()}
        return digest_of(sorted(rounded)) if rounded else ""

    def repeats(self, other: Item) -> bool:
        """Tells if this is a later put of an equal item, and a copy would lose nothing. SQLite has whole seconds."""
        is_later = self.updated_ns - other.updated_ns >= 10**9
        return is_later and self.vectors_digest == other.vectors_digest and other.ends_by(self.expires_ms)

    def ends_by(self, time_ms: int | None) -> bool:
        """None stands for no deadline."""
        return time_ms is None or (self.expires_ms is not None and self.expires_ms <= time_ms)


class Mark(NamedTuple):
    """What both sides had after a copy. It tells which side has changed since."""

    sequence: int
    entry_hash: str
    """An erased entry keeps its hash, so that it always tells the ledger of the mark from any other."""
    digest: str
    """Is empty after a copy has deleted the item."""
    vectors_digest: str
    expires_ms: int | None


def whole_minutes(minutes: float) -> int:
    """Rounds up what is left after the ledger's milliseconds, so that no item expires early."""
    return max(0, math.ceil(round(minutes * 60_000) / 60_000))


def digest_of(value: object) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:24]


def _number_of(text: str) -> float | int:
    """PostgreSQL writes out 1e30, and drops the sign of -0.0."""
    return int(Decimal(text)) if float(text).is_integer() else float(text)
