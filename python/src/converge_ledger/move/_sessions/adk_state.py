"""The state of an ADK app or user in the ledger, as a copy reads and writes it."""

import hashlib
import json
from dataclasses import dataclass, field
from typing import Any

from ..._adapters.erase import is_erasure_record
from ..._adapters.moved import MOVED
from ...adk._shared_state import SharedState
from .._job import MoveError
from .marks import mark_of


@dataclass
class LoggedState:
    values: dict[str, Any] = field(default_factory=dict)
    marks: dict[str, str] = field(default_factory=dict)
    """Names the entry that has set each value."""
    shared: dict[str, Any] = field(default_factory=dict)
    """The values that earlier copies have left on both sides."""
    unchanged: set[str] = field(default_factory=set)
    """The names that the ledger has not set since."""
    moved: dict[str, Any] = field(default_factory=dict)
    """The values that were last copied into the ledger, from any database."""
    latest: int = 0
    has_erasure: bool = False
    """True if entries were erased, and no copy has overwritten the state since."""


class AdkState(SharedState):
    async def load(self, origin: str = "", noted: dict[str, str] | None = None) -> LoggedState:
        """`noted` has the marks of the values that were copied into the database."""
        state = LoggedState()
        async for entry in self.ledger.get(self.context):
            state.latest = entry.sequence
            state.has_erasure |= is_erasure_record(entry)
            for name, value in json.loads(await self._change_in(entry) or b"{}").items():
                state.values[name], state.marks[name] = value, mark_of(entry)
                if MOVED in entry.metadata:
                    state.moved[name], state.has_erasure = value, False
                if entry.metadata.get(MOVED) == origin or (noted or {}).get(name) == state.marks[name]:
                    state.shared[name] = value
                    state.unchanged.add(name)
                else:
                    state.unchanged.discard(name)
        return state

    async def set(self, stored: LoggedState, values: dict[str, Any], origin: str) -> None:
        # A killed copy's last request has the same key.
        source = hashlib.sha256(f"{origin}:{stored.latest}".encode()).hexdigest()
        sequence = await self.change(source, values, {MOVED: origin})
        if sequence is None:
            raise MoveError("another move has written the state: run the move again")
        if sequence == stored.latest + 1:
            return
        # The values that agents have set since the read are newer than the copied ones.
        newer: dict[str, Any] = {}
        async for entry in self.ledger.get(self.context, after=stored.latest):
            if entry.sequence != sequence:
                change = json.loads(await self._change_in(entry) or b"{}")
                for name in change.keys() & values.keys():
                    newer.pop(name, None)
                    if entry.sequence < sequence:
                        newer[name] = change[name]
        if newer:
            await self.change(hashlib.sha256(source.encode()).hexdigest(), newer)
