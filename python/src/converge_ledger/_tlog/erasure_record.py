"""Entries that record an erasure. docs/reference/erasure.md describes them."""

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass

ERASURE_KEY = "converge-ledger/erasure"
#: Clients cannot append this metadata.
_ERASES_NAME = "converge-ledger/erases"
_PAYLOAD_BYTES_MAX = 4096


@dataclass(frozen=True)
class RecordedErasure:
    sequences: range
    erased_at_ns: int
    by: str
    reason: str


def recorded_erasure(sequence: int, key: str, metadata: Mapping[str, str], payload: bytes) -> RecordedErasure | None:
    times = re.fullmatch("([0-9]{1,19}) [0-9]{1,19}", metadata.get(_ERASES_NAME, ""))
    if key != ERASURE_KEY or times is None or len(payload) > _PAYLOAD_BYTES_MAX:
        return None
    try:
        fields = json.loads(payload.decode())
        first, last, by, reason = (fields[name] for name in ("from", "to", "by", "reason"))
        # Fails for lone surrogates, and for values that are no text.
        (by + reason).encode()
    except ValueError, TypeError, KeyError, AttributeError, RecursionError:
        return None
    if type(first) is not int or type(last) is not int or not 1 <= first <= last < sequence:
        return None
    return RecordedErasure(range(first, last + 1), int(times[1]), by, reason)
