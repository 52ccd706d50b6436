"""The `app:` state of an app, or the `user:` state of a user."""

import json
import re
from contextlib import aclosing
from dataclasses import replace
from typing import Any

from .. import Entry, LedgerError
from .._client.json_values import json_bytes
from ._state_log import SNAPSHOT_INTERVAL, Extent, Snapshot, StateLog, best_effort, is_key_reused

_CHANGE = "change:"
_CHANGE_KEY = re.compile(_CHANGE + "[0-9a-f]{64}")


class SharedState(StateLog):
    """Has at most one change for each entry of a session, named by the content hash of that entry."""

    async def read(self) -> dict[str, Any]:
        extent = await self.extent()
        state, _ = await self._fold(await self.snapshot(extent), extent)
        return state

    async def change(
        self, source_hash: str, delta: dict[str, Any], metadata: dict[str, str] | None = None
    ) -> int | None:
        """Returns the sequence of the change, or None if the source has another change already."""
        key = _CHANGE + source_hash
        try:
            receipt = await self.append(key, json_bytes(delta), metadata or {}, key)
        except LedgerError as error:
            if is_key_reused(error):  # A reader of the session has repaired the change.
                return None
            raise
        if receipt.sequence % SNAPSHOT_INTERVAL == 0 and not receipt.duplicate:
            with best_effort(f"store a snapshot of {self.context}"):
                await self._compact(receipt.sequence)
        return receipt.sequence

    async def repair(self, source: Entry, delta: dict[str, Any]) -> None:
        """Stores a change that the writer of `source` did not finish, except for names that were set since."""
        if await self.ledger.last(self.context, key=_CHANGE + source.content_hash.hex(), limit=1):
            return
        missing = dict(delta)
        async with aclosing(self.ledger.get(self.context, newest_first=True)) as entries:
            async for entry in entries:
                if entry.time < source.time or not missing:
                    break
                if payload := await self._change_in(entry):
                    for name in json.loads(payload):
                        missing.pop(name, None)
        with best_effort(f"complete a change of {self.context}"):
            await self.change(source.content_hash.hex(), missing)

    async def _change_in(self, entry: Entry) -> bytes | None:
        return await self.payload(entry) if _CHANGE_KEY.fullmatch(entry.key) else None

    async def _fold(self, snapshot: Snapshot, extent: Extent) -> tuple[dict[str, Any], int]:
        """Returns the state, and the bytes of the changes after the snapshot."""
        state, size = snapshot.value, 0
        if extent.latest > snapshot.through:
            async for entry in self.ledger.get(self.context, after=snapshot.through, before=extent.latest + 1):
                if payload := await self._change_in(entry):
                    state.update(json.loads(payload))
                    size += len(entry.key) + len(payload)
        return state, size

    async def _compact(self, through: int) -> None:
        extent = replace(await self.extent(), latest=through)
        snapshot = await self.snapshot(extent)
        state, size = await self._fold(snapshot, extent)
        # Snapshots of a large state are rarer, so that they take about as many bytes as the changes.
        if size > snapshot.size:
            await self.store_snapshot(through, state)
