"""Checkpoints that were put without a graph: values that JSON lacks, and one that arrived after a greater id."""

import datetime
import re
from collections import deque
from dataclasses import dataclass
from decimal import Decimal
from enum import Enum
from typing import Any, NamedTuple
from uuid import UUID
from zoneinfo import ZoneInfo

import numpy
from langchain_core.documents import Document
from langchain_core.messages import ToolMessage
from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.serde.types import _DeltaSnapshot
from langgraph.types import Interrupt, Send
from pydantic import BaseModel

from converge_ledger.langgraph import LedgerSaver
from released.scenario import AWKWARD_NAME, Scenario
from saver.graphs import checkpoint_with, on


# Stored data has the names of these classes and of this module.
class Light(Enum):
    SHADE = "shade"


class Place(NamedTuple):
    row: int


@dataclass
class Pot:
    place: Place


class Plant(BaseModel):
    light: Light
    pot: Pot


_NOON = datetime.datetime(2026, 1, 2, 12, tzinfo=datetime.UTC)
_VALUES = {
    "bytes": b"\x00\xff[",
    "set": {"fern"},
    "model": Plant(light=Light.SHADE, pot=Pot(Place(3))),
    "containers": [(1, b"a"), frozenset({1}), deque([1], 2), {1: "one", (2, 3): "pair"}],
    "times": [_NOON, _NOON.astimezone(ZoneInfo("Europe/Zurich")), _NOON.date(), datetime.timedelta(1)],
    "scalars": [Decimal("1.50"), UUID(int=1), float("inf"), re.compile("fe+rn")],
    "array": numpy.array([[1, 2]], dtype="int16"),
    "graph": [Send("work", {"at": _NOON}), _DeltaSnapshot([_NOON])],
    "document": Document("Ferns like shade", id="fern", metadata={"page": 1}),
    "message": ToolMessage("done", tool_call_id="call", id="result", artifact=_NOON),
    "lookalike": {"lc": 1, "type": "constructor", "id": ["Set"]},
    AWKWARD_NAME: "text " * 60,
}


def _config_of(checkpoint_id: str | None) -> RunnableConfig:
    return on("python values", checkpoint_ns=AWKWARD_NAME, checkpoint_id=checkpoint_id)


def _describe(value: Any) -> Any:
    """Leaves out the fields that a framework may add to its classes."""
    match value:
        case list():
            return [_describe(item) for item in value]
        case ToolMessage():
            return ["ToolMessage", value.id, value.content, value.tool_call_id, repr(value.artifact)]
        case Document():
            return ["Document", value.id, value.page_content, value.metadata]
        case Send():
            return ["Send", value.node, repr(value.arg)]
        case Interrupt():
            return ["Interrupt", value.id, value.value]
    return repr(value)


class CheckpointValues(Scenario):
    def _saver(self) -> LedgerSaver:
        return LedgerSaver(self.ledger, types=[Plant, re.Pattern, numpy.ndarray])

    async def _put(self, saver: LedgerSaver, id_: str, parent_id: str | None, values: dict[str, Any]) -> None:
        checkpoint = checkpoint_with(**values) | {"id": id_}
        await saver.aput(_config_of(parent_id), checkpoint, {"step": 0}, checkpoint["channel_versions"])

    async def write(self) -> None:
        saver = self._saver()
        await self._put(saver, "5", None, _VALUES)
        writes = [("bytes", b"first"), ("__error__", "first"), ("__interrupt__", [Interrupt("sure?", id="ask")])]
        await saver.aput_writes(_config_of("5"), writes, "task")
        await self._put(saver, "1", None, {})

    async def read(self) -> object:
        tuples = [await self._saver().aget_tuple(_config_of(id_)) for id_ in (None, "5")]
        return [
            {
                "id": each.checkpoint["id"],
                "values": {name: _describe(value) for name, value in each.checkpoint["channel_values"].items()},
                "writes": [[task, channel, _describe(value)] for task, channel, value in each.pending_writes],
            }
            for each in tuples
        ]

    async def resume(self) -> None:
        saver = self._saver()
        # Of a task's writes with one index the first counts, and of its errors the last.
        await saver.aput_writes(_config_of("5"), [("bytes", b"repeated"), ("__error__", "second")], "task")
        await self._put(saver, "6", "5", _VALUES)
        await self._put(saver, "2", "1", {})


class UnlistedClasses(Scenario):
    """A saver without `types`."""

    since = "0.4.0"

    async def _put(self, id_: str, row: int) -> None:
        checkpoint = checkpoint_with(plant=Plant(light=Light.SHADE, pot=Pot(Place(row)))) | {"id": id_}
        config = on("python unlisted", checkpoint_ns="")
        await LedgerSaver(self.ledger).aput(config, checkpoint, {"step": 0}, checkpoint["channel_versions"])

    async def write(self) -> None:
        await self._put("1", row=3)

    async def read(self) -> object:
        newest = await LedgerSaver(self.ledger).aget_tuple(on("python unlisted"))
        return repr(newest.checkpoint["channel_values"])

    async def resume(self) -> None:
        await self._put("2", row=4)
