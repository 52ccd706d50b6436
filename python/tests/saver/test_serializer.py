import base64
import dataclasses
import datetime as dt
import enum
import json
import pathlib
import sys
import uuid
from collections import deque
from decimal import Decimal
from typing import Any, NamedTuple
from zoneinfo import ZoneInfo

import ormsgpack
import pytest
from hypothesis import given
from hypothesis import strategies as st
from langchain_core.documents import Document
from langchain_core.messages import AIMessage, AIMessageChunk, ChatMessage, HumanMessage, RemoveMessage, ToolMessage
from langgraph.types import Command, Interrupt, Overwrite, Send
from pydantic import BaseModel, Field, RootModel, field_validator
from typing_extensions import TypedDict

from converge_ledger.langgraph import LedgerSerializer


class Colour(str, enum.Enum):  # noqa: UP042
    RED = "red"


class Point(NamedTuple):
    x: int
    y: int


@dataclasses.dataclass(frozen=True)
class Line:
    ends: tuple[Point, Point]
    length: float = dataclasses.field(init=False, default=0.0)


class Order(BaseModel):
    title: str = Field("", alias="Title")
    colour: Colour = Colour.RED
    lines: list[Line] = []
    anything: Any = None

    @field_validator("title")
    @classmethod
    def marked(cls, title: str) -> str:
        return f"#{title}"


class Names(RootModel[list[str]]):
    pass


class State(TypedDict):
    order: Order | None
    names: dict[str, Names]


class Note(HumanMessage):
    pass


class Label(BaseModel):
    cls: str
    score: float = 0.0


@dataclasses.dataclass
class Price:
    cents: int

    def __post_init__(self) -> None:
        self.cents *= 100


serde = LedgerSerializer([State, Note, Label, Price])


def assert_same(value: Any, kind: str | None = None) -> None:
    serialized = serde.dumps_typed(value)
    loaded = serde.loads_typed(serialized)
    assert loaded == value
    assert type(loaded) is type(value)
    assert kind in (None, serialized[0])


def without_calls() -> AIMessage:
    raw = {"id": "1", "function": {"name": "f", "arguments": "{}"}}
    message = AIMessage("", additional_kwargs={"tool_calls": [raw]})
    message.tool_calls = []
    return message


@pytest.mark.parametrize(
    "value",
    [
        *(None, 1.0, 2**70, "a\0\ud800", {"a": [True]}, {"a", "b"}),
        [HumanMessage("é", name="n", custom=1), ChatMessage("a", role="r"), RemoveMessage("1"), without_calls()],
        AIMessage([{"type": "text", "text": "a"}], tool_calls=[{"id": "1", "name": "f", "args": {"lc": 1}}]),
        AIMessageChunk("a", tool_call_chunks=[{"id": "1", "name": "f", "args": '{"a', "index": 0}]),
        ToolMessage("a", tool_call_id="1", status="error", artifact=[Document("page", metadata={"at": dt.date.min})]),
        AIMessage("a", additional_kwargs={"parsed": Order(Title="a")}, response_metadata={"bytes": b"\xff"}),
    ],
    ids=ascii,
)
def test_json_gives_these_back(value: Any) -> None:
    assert_same(value, "json")


@pytest.mark.parametrize(
    "value",
    [
        *(float("inf"), {1: "a"}, [b"a"], {(1, 2), (3, 4)}, frozenset("a"), {(1, 2): 3}, {Colour.RED: 1}),
        *(Colour.RED, Point(1, 2), Decimal("1.10"), uuid.UUID(int=1), pathlib.Path("/a")),
        *(dt.datetime(2026, 1, 2, tzinfo=dt.UTC), {dt.date.min: dt.timedelta(1)}, dt.time(1, 2)),
        *(Send("a", Point(1, 2), timeout=3), Interrupt("a", "1"), Command(goto="a"), Overwrite([1]), Note("a")),
        Order(Title="a", lines=[Line((Point(0, 0), Point(1, 1)))], anything=[HumanMessage("a"), Names(["b"])]),
        {"lc": 1, "type": "constructor", "id": ["langchain_core", "messages", "AIMessage"], "kwargs": {"content": ""}},
        *({"lc": 2, "type": "undefined"}, [{"__lc_escaped__": 1}]),
        *([bytearray(b"1")], Label(cls="cat"), Price(2)),
    ],
    ids=lambda value: type(value).__name__,
)
def test_msgpack_gives_these_back(value: Any) -> None:
    assert_same(value, "msgpack")


def test_a_deque_keeps_its_bound_and_a_tuple_of_plain_data_becomes_a_list() -> None:
    assert serde.loads_typed(serde.dumps_typed(deque([1], 3))).maxlen == 3
    assert serde.dumps_typed(("user", "hello")) == ("json", b'["user","hello"]')


texts = st.sampled_from(["lc", "type", "constructor", "id", "__lc_escaped__"]) | st.text(max_size=3)
leaves = st.none() | st.booleans() | st.integers(-2, 2) | st.floats(allow_nan=False) | texts | st.binary(max_size=2)


def containers_of(inner: st.SearchStrategy[Any]) -> st.SearchStrategy[Any]:
    return (
        st.lists(inner, max_size=3)
        | st.dictionaries(texts | st.integers(0, 2) | st.just(Colour.RED), inner, max_size=3)
        | st.builds(lambda each: ToolMessage("a", tool_call_id="1", id="1", artifact=each), inner)
    )


values = st.recursive(leaves | st.dates() | st.just(Colour.RED) | st.just(Point(1, 2)), containers_of, max_leaves=8)


@given(values)
def test_any_value_comes_back_with_its_types(value: Any) -> None:
    assert repr(serde.loads_typed(serde.dumps_typed(value))) == repr(value)


@given(values)
def test_any_value_comes_back_without_types(value: Any) -> None:
    assert repr(LedgerSerializer().loads_typed(LedgerSerializer().dumps_typed(value))) == repr(value)


def test_a_class_is_not_taken_for_another_of_its_name() -> None:
    class Colour(enum.Enum):
        RED = "red"

    assert_same(Colour.RED)


@pytest.fixture
def trap(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> Any:
    """The module `trap` can be imported, and the path must not come to exist."""
    (tmp_path / "trap.py").write_text("class Trap: pass\n")
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setenv("TRAP_SECRET", "secret")
    yield str(tmp_path / "made")
    assert "trap" not in sys.modules
    assert not (tmp_path / "made").exists()


def extension(code: int, *content: Any) -> bytes:
    return ormsgpack.packb(ormsgpack.Ext(code, ormsgpack.packb(content)))


def test_msgpack_calls_and_imports_nothing_that_it_names(trap: str) -> None:
    hostile = [extension(code, "trap", "Trap", {}, "x") for code in range(6)]
    hostile += [extension(0, "os", "mkdir", trap), extension(1, "builtins", "open", [trap, "w"])]
    hostile += [extension(3, "pathlib", "PosixPath", trap, "mkdir"), extension(3, "datetime", "datetime", None, "now")]
    hostile += [extension(0, "zoneinfo", "ZoneInfo", "trap/x"), extension(99), extension(-5 % 128)]
    for data in hostile:
        packed = {"lc": 1, "type": "constructor", "id": ["converge_ledger", "msgpack"]}
        embedded = json.dumps({**packed, "kwargs": {"base64": base64.b64encode(data).decode()}}).encode()
        for serialized in [("msgpack", data), ("msgpack", b"\x91" + data), ("json", embedded)]:
            with pytest.raises((TypeError, ValueError), match=r"not allowed|no method|unknown|not supported"):
                serde.loads_typed(serialized)
    with pytest.raises(ValueError, match="'pickle' is unknown"):
        serde.loads_typed(("pickle", f"cos\nmkdir\n(V{trap}\ntR.".encode()))


def test_json_calls_and_imports_nothing_and_reads_no_secret(trap: str) -> None:
    hostile = [
        {"lc": 1, "type": "secret", "id": ["TRAP_SECRET"]},
        {"lc": 1, "type": "constructor", "id": ["trap", "Trap"], "kwargs": {}},
        {"lc": 1, "type": "constructor", "id": ["langchain", "prompts", "prompt", "PromptTemplate"], "kwargs": {}},
        {"lc": 1, "type": "constructor", "id": ["langchain_core", "messages", "__builtins__"], "kwargs": {}},
        {"lc": 2, "type": "constructor", "id": ["os", "mkdir"], "args": [trap]},
        {"lc": 2, "type": "constructor", "id": ["pathlib", "Path"], "method": "mkdir", "args": [trap]},
    ]
    message = json.loads(serde.dumps_typed(HumanMessage("a"))[1])
    for record in hostile:
        for tree in (record, [{**message, "kwargs": {"content": "", "additional_kwargs": {"a": record}}}]):
            with pytest.raises(ValueError, match="does not load"):
                serde.loads_typed(("json", json.dumps(tree).encode()))
        escaped = {**message, "kwargs": {"content": "", "additional_kwargs": {"__lc_escaped__": record}}}
        assert serde.loads_typed(("json", json.dumps(escaped).encode())).additional_kwargs == record


def test_deeply_nested_data_is_an_error_and_no_crash() -> None:
    data = b"\xc0"
    for _ in range(600):
        data = b"\x91" * 200 + ormsgpack.packb(ormsgpack.Ext(7, data))
    with pytest.raises(RecursionError):
        serde.loads_typed(("msgpack", data))


def test_a_time_zone_is_kept() -> None:
    assert_same(dt.time(1, tzinfo=ZoneInfo("UTC")))


def test_a_date_keeps_its_time_zone_across_a_change_of_the_clocks() -> None:
    winter = dt.datetime(2026, 3, 28, 9, tzinfo=ZoneInfo("Europe/Oslo"))
    assert serde.loads_typed(serde.dumps_typed(winter)) + dt.timedelta(1) == winter + dt.timedelta(1)


def test_an_array_is_refused_unless_it_comes_back_whole() -> None:
    numpy = pytest.importorskip("numpy")
    table = numpy.arange(6).reshape(2, 3).T
    assert numpy.array_equal(serde.loads_typed(serde.dumps_typed(table)), table)
    for array in (numpy.array([{}]), numpy.array([(1, 2.0)], dtype="i4,f4"), numpy.ma.array([1], mask=[True])):
        with pytest.raises((TypeError, ValueError), match=r"OBJECT array|would lose"):
            serde.dumps_typed(array)
