"""Values whose classes differ between versions of Python. Stored data names these classes and this module."""

import datetime
import enum
import ipaddress
import pathlib
import re
from collections import deque
from dataclasses import dataclass
from decimal import Decimal
from typing import Generic, NamedTuple, TypeVar
from uuid import UUID
from zoneinfo import ZoneInfo

from langchain_core.messages import AIMessage, HumanMessage
from langgraph.types import Command, Interrupt, Send
from pydantic import BaseModel, SecretStr
from pydantic.v1 import BaseModel as ModelV1

T = TypeVar("T")


class Rights(enum.IntFlag):
    READ = 1
    WRITE = 2


class Care(enum.Flag):
    WATER = 1
    FEED = 2


class Colour(str, enum.Enum):  # noqa: UP042
    GREEN = "green"


class Size(enum.IntEnum):
    SMALL = 1


class Place(NamedTuple):
    row: int


@dataclass(frozen=True, slots=True)
class Pot:
    place: Place
    photo: pathlib.Path


class Page(BaseModel, Generic[T]):  # noqa: UP046
    items: list[T]


class Note(ModelV1):
    text: str


TYPES = [Rights, Care, Colour, Size, Pot, Page[Pot], Page[int | None], Note]

_NOON = datetime.datetime(2026, 1, 2, 12, 0, 0, 500, tzinfo=datetime.UTC)
_POT = Pot(Place(3), pathlib.Path("photos/fern.jpg"))
VALUES = {
    "path": pathlib.Path("/garden/шланг.txt"),
    "combined flags": [Rights.READ | Rights.WRITE, Care.WATER | Care.FEED, Rights(0), Care(0)],
    "unknown bits": Rights(9),
    "inverted flags": [~Rights.READ, ~Care.WATER],
    "enums": [Colour.GREEN, Size.SMALL, {Colour.GREEN: Size.SMALL}],
    "dataclass": _POT,
    "generic model": Page[Pot](items=[_POT]),
    "generic model of a union": Page[int | None](items=[1, None]),
    "model of Pydantic 1": Note(text="water it"),
    "times": [_NOON, _NOON.astimezone(ZoneInfo("Asia/Tokyo")), _NOON.date(), _NOON.timetz(), datetime.timedelta(1, 2)],
    "zones": [datetime.UTC, datetime.timezone(datetime.timedelta(hours=2), "garden"), ZoneInfo("Asia/Tokyo")],
    "scalars": [Decimal("1.50"), UUID(int=1), re.compile("fe+rn", re.I), SecretStr("key")],
    "addresses": [ipaddress.ip_address("::ffff:192.0.2.1"), ipaddress.ip_network("192.0.2.0/24")],
    "containers": [(1, b"a"), frozenset({1}), deque([1], 2)],
    "messages": [
        HumanMessage("こんにちは", id="1"),
        AIMessage("", id="2", tool_calls=[{"name": "a", "args": {}, "id": "3"}]),
    ],
    "graph": [Send("work", _POT), Command(update={"at": _NOON}, goto="work"), Interrupt("sure?", id="ask")],
}
