"""The SDK reads a history by following each line to its parent, so an erased line would cut off all before it."""

from collections.abc import Mapping, Sequence
from typing import cast

from claude_agent_sdk import SessionStoreEntry

from ._transcript import uuid_of

_SHARED_FIELDS = ("sessionId", "isSidechain", "agentId", "cwd", "timestamp")


def with_stand_ins(lines: Sequence[SessionStoreEntry]) -> list[SessionStoreEntry]:
    """Returns the lines with a stand-in for each missing parent. The SDK does not send a stand-in to the model."""
    known = {uuid_of(line) for line in lines}
    chained: list[SessionStoreEntry] = []
    previous: SessionStoreEntry | None = None
    for line in lines:
        named = line.get("leafUuid" if line.get("type") == "last-prompt" else "parentUuid")
        if previous is not None and isinstance(named, str) and named not in known:
            known.add(named)
            chained.append(_stand_in(named, previous))
        chained.append(line)
        if uuid_of(line) is not None:
            previous = line
    return chained


def _stand_in(uuid: str, parent: Mapping[str, object]) -> SessionStoreEntry:
    shared = {name: parent[name] for name in _SHARED_FIELDS if name in parent}
    notice = {"type": "system", "subtype": "informational", "level": "info", "content": "[erased]"}
    link = {"uuid": uuid, "parentUuid": parent["uuid"], "ledgerStandIn": True}
    return cast("SessionStoreEntry", {**shared, **notice, **link})
