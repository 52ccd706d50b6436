"""With LANGGRAPH_STRICT_MSGPACK, a class needs no `types` to be stored, and reading it runs none of its code."""

import dataclasses
import datetime as dt
import enum
import ipaddress
import re
import sys
import threading
import types
from collections import deque
from decimal import Decimal
from typing import Any, NamedTuple

import ormsgpack
import pydantic.v1
import pytest
from langchain_core.agents import AgentAction, AgentActionMessageLog, AgentFinish
from langchain_core.messages import AIMessage, HumanMessage, ToolMessage
from langchain_core.outputs import ChatGeneration
from langgraph.checkpoint.serde.jsonplus import JsonPlusSerializer
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.store.base import GetOp, Item, SearchItem
from langgraph.types import Command, PregelTask, interrupt
from pydantic import BaseModel, Field, PrivateAttr, RootModel, Secret, SecretStr, field_serializer, model_validator

from converge_ledger.langgraph import LedgerSaver, LedgerSerializer
from saver.graphs import on, said

pytestmark = pytest.mark.usefixtures("strict_msgpack")
DAY = dt.datetime(2026, 1, 2, tzinfo=dt.UTC)
calls: list[str] = []


class Product(BaseModel, extra="allow"):
    name: str = Field("tea", alias="Name")
    _seen: list[str] = PrivateAttr(default_factory=list)

    class Size(enum.IntEnum):
        SMALL = 1


class Page[T](BaseModel):
    items: list[T]


class OldPage(pydantic.v1.BaseModel):
    first: Any = None


class Pair(NamedTuple):
    left: Any
    right: int = 0


@dataclasses.dataclass(frozen=True, slots=True)
class Slotted:
    content: Any


class Rights(enum.Flag):
    READ = 1
    WRITE = 2


class Mode(enum.IntFlag):
    READ = 1
    WRITE = 2


class Salary(Secret[int]):
    pass


class Note(HumanMessage):
    pass


@dataclasses.dataclass
class Finalized:
    path: str

    def __del__(self) -> None:
        calls.append("__del__")


class Plain:
    def __init__(self, text: str) -> None:
        calls.append("__init__")
        self.text = text

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Plain) and vars(self) == vars(other)

    def dict(self) -> Any:
        return {"text": self.text}


def local_values() -> list[Any]:
    class Local(BaseModel):
        count: int

    return [Local(count=1), dataclasses.make_dataclass("Made", ["count"])(1), Page[Local](items=[Local(count=1)])]


def read_back(value: Any) -> Any:
    return LedgerSerializer().loads_typed(LedgerSerializer().dumps_typed(value))


def load(code: int, name: str, *content: Any, module: str = __name__) -> Any:
    data = ormsgpack.packb(ormsgpack.Ext(code, ormsgpack.packb([module, name, *content])))
    return LedgerSerializer().loads_typed(("msgpack", data))


@pytest.mark.parametrize(
    "value",
    [
        *(Product(Name="rice", more=DAY), Product.Size.SMALL, Page[Product](items=[Product()]), RootModel[int](1)),
        *(Page[Page[int]](items=[Page[int](items=[1])]), OldPage(first=Product()), Pair(Product()), Slotted({1})),
        *(Rights.READ | Rights.WRITE, Salary(1), SecretStr("a"), Note("a"), Plain("a"), *local_values()),
        Mode.READ | Mode.WRITE,
        *(AgentAction("tool", {"a": 1}, "log"), AgentFinish({"a": 1}, "log"), ChatGeneration(message=AIMessage("a"))),
        AgentActionMessageLog(tool="tool", tool_input="a", log="log", message_log=[AIMessage("a")]),
        Item(value={"a": Product()}, key="k", namespace=("n",), created_at=DAY, updated_at=DAY),
        SearchItem(("n",), "k", {"a": 1}, DAY, DAY, 0.5),
        *(GetOp(("n",), "k"), PregelTask("1", "a", ("p",)), re.compile("a+", re.I), ipaddress.ip_network("::/0")),
    ],
    ids=lambda value: type(value).__name__,
)
@pytest.mark.parametrize("is_strict", [True, False])
def test_a_value_comes_back_with_its_class(value: Any, is_strict: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("langgraph.checkpoint.serde._msgpack.STRICT_MSGPACK_ENABLED", is_strict)
    JsonPlusSerializer().dumps_typed(value)
    for loaded in (read_back(value), read_back(ToolMessage("", tool_call_id="1", artifact=value)).artifact):
        assert (type(loaded), loaded, repr(loaded).partition(" at 0x")[0]) == (
            (type(value), value, repr(value).partition(" at 0x")[0])
        )


@pytest.mark.parametrize(
    ("base", "arguments"),
    [(dt.datetime, (2026, 1, 2)), (dt.date, (2026, 1, 2)), (Decimal, ("1.5",)), (set, ([1],)), (deque, ([1],))],
)
def test_a_subclass_of_a_standard_class_comes_back_as_that_class(base: type, arguments: Any) -> None:
    loaded = read_back(type("Own", (base,), {})(*arguments))
    assert (type(loaded), loaded) == (base, base(*arguments))


def test_a_lone_surrogate_beside_a_date_is_replaced_as_langgraph_does() -> None:
    value, theirs = ["a\ud800", DAY], JsonPlusSerializer()
    assert read_back(value) == theirs.loads_typed(theirs.dumps_typed(value))


def test_a_field_that_cannot_be_stored_is_refused_unless_it_is_excluded() -> None:
    class Job(BaseModel):
        lock: Any = Field(None, exclude=True)
        steps: Any = None
        other: Any = None

        @field_serializer("steps")
        def listed(self, steps: range) -> list[int]:
            return [*steps]

    assert vars(read_back(Job(lock=threading.Lock()))) == {"lock": None, "steps": None, "other": None}
    with pytest.raises(TypeError, match=r"Job\.steps, a range, cannot be stored"):
        read_back(Job(steps=range(2)))
    with pytest.raises(TypeError, match="not msgpack serializable"):
        read_back(Job(steps=[], other=threading.Lock()))


def test_a_pydantic_v1_model_gets_the_defaults_of_its_private_attributes() -> None:
    class Old(pydantic.v1.BaseModel):
        _count: int = pydantic.v1.PrivateAttr(3)
        _seen: list[str] = pydantic.v1.PrivateAttr(default_factory=list)
        _unset: int = pydantic.v1.PrivateAttr()

    loaded = read_back(Old())
    assert [getattr(loaded, name, None) for name in ("_count", "_seen", "_unset")] == [3, [], None]


def test_a_dataclass_that_needs_the_constructor_of_its_base_is_refused_before_it_is_stored() -> None:
    @dataclasses.dataclass
    class Zone(dt.tzinfo):
        hours: int

    with pytest.raises(TypeError, match="Zone is not allowed"):
        LedgerSerializer().dumps_typed(Zone(1))
    serde = LedgerSerializer([Zone])
    assert serde.loads_typed(serde.dumps_typed(Zone(1))) == Zone(1)


def test_a_generic_model_that_the_reader_has_not_evaluated_is_read_as_its_origin() -> None:
    assert load(5, "Page[bytes]", {"items": [b"a"]}, ["items"]) == Page(items=[b"a"])


class WatchedModel(BaseModel):
    text: str = Field(default_factory=lambda: calls.append("factory"))
    tags: list[str] = Field(default_factory=list)
    _client: Any = PrivateAttr(default_factory=lambda: calls.append("private factory"))

    @model_validator(mode="after")
    def checked(self) -> Any:
        calls.append("validator")

    def model_post_init(self, _: Any) -> None:
        calls.append("model_post_init")


@dataclasses.dataclass
class WatchedData:
    text: str

    def __new__(cls, *_: Any, **__: Any) -> Any:
        calls.append("__new__")

    def __setattr__(self, *_: Any) -> None:
        calls.append("__setattr__")


@dataclasses.dataclass
class WatchedProperty:
    text: Any

    @property
    def text(self) -> None: ...

    @text.setter
    def text(self, _: Any) -> None:
        calls.append("setter")


class WatchedPair(Pair):
    def __new__(cls, *_: Any, **__: Any) -> Any:
        calls.append("__new__")


class WatchedFlag(enum.Flag):
    ONE = 1

    @classmethod
    def _missing_(cls, _: Any) -> Any:
        calls.append("_missing_")


def test_reading_runs_no_code_of_a_class() -> None:
    calls.clear()
    assert vars(load(5, "WatchedModel", {"text": "a"}, ["text"])) == {"text": "a", "tags": []}
    assert vars(load(2, "WatchedData", {"text": "a", "undeclared": 1})) == {"text": "a"}
    assert load(2, "WatchedPair", {"left": 1}) == (1, 0)
    assert load(2, "Plain", {"text": "a"}).text == "a"
    with pytest.raises(ValueError, match="WatchedModel has no text"):
        load(5, "WatchedModel", {}, [])
    with pytest.raises(ValueError, match="WatchedFlag has no member"):
        load(0, "WatchedFlag", 2)
    with pytest.raises(ValueError, match="would replace a method"):
        load(2, "Plain", {"dict": 1})
    for code, name in [(2, "Finalized"), (2, "WatchedProperty"), (2, "local_values"), (1, "Plain"), (4, "Plain")]:
        with pytest.raises(TypeError, match=f"{name} is not allowed"):
            load(code, name, {"path": "a", "text": "a"})
    assert calls == []


@dataclasses.dataclass
class Convertible:
    """Has the methods by which Python's functions convert an argument."""

    def noted(self, *_: Any) -> Any:
        calls.append("a method")

    __iter__ = __index__ = __fspath__ = __str__ = replace = keys = rpartition = noted
    dtype = property(noted)


def extension(code: int, *content: Any) -> ormsgpack.Ext:
    return ormsgpack.Ext(code, ormsgpack.packb(content))


CONVERTIBLE = extension(2, __name__, "Convertible", {})
ITEM = {"value": {}, "key": "k", "created_at": None, "updated_at": None}


@pytest.mark.parametrize(
    "stored",
    [
        extension(0, "uuid", "UUID", CONVERTIBLE),
        extension(0, "pathlib", "PosixPath", CONVERTIBLE),
        extension(1, "datetime", "date", [CONVERTIBLE, 1, 1]),
        extension(0, "ipaddress", "IPv4Address", CONVERTIBLE),
        extension(2, "langgraph.types", "Send", CONVERTIBLE),
        extension(2, "langgraph.types", "Command", CONVERTIBLE),
        extension(4, "langgraph.store.base", "Item", {**ITEM, "namespace": CONVERTIBLE}),
        extension(1, "langgraph.store.base", "SearchItem", [CONVERTIBLE, "k", {}, None, None]),
        extension(5, "langchain_core.documents.base", "Document", CONVERTIBLE, []),
        extension(6, CONVERTIBLE, [0], "C", b""),
        extension(0, "uuid", CONVERTIBLE, ""),
    ],
)
def test_a_built_in_class_calls_no_method_of_an_unlisted_one(stored: ormsgpack.Ext) -> None:
    calls.clear()
    with pytest.raises(ValueError, match="in place of"):
        LedgerSerializer().loads_typed(("msgpack", ormsgpack.packb(stored)))
    assert calls == []


def test_the_addresses_of_a_network_are_not_listed() -> None:
    network = extension(0, "ipaddress", "IPv4Network", "192.0.2.0/24")
    with pytest.raises(ValueError, match="IPv4Network in place of a list"):
        load(4, "Item", {**ITEM, "namespace": network}, module="langgraph.store.base")


@dataclasses.dataclass
class Action:
    def __call__(self, *_: Any) -> None:
        calls.append("__call__")


def test_a_callable_object_needs_types() -> None:
    with pytest.raises(TypeError, match="Action is not allowed"):
        load(2, "Action", {})
    serde = LedgerSerializer([Action])
    assert serde.loads_typed(serde.dumps_typed(Action())) == Action()


def test_looking_for_a_class_runs_no_hook_of_a_metaclass() -> None:
    class Registry(type):
        def __len__(cls) -> int:
            calls.append("__len__")
            return 0

    class Lazy(type):
        def __getattribute__(cls, name: str) -> Any:
            calls.append(name)
            return super().__getattribute__(name)

    @dataclasses.dataclass
    class Registered(metaclass=Registry):
        count: int

    _bystander = Lazy("Bystander", (), {})
    calls.clear()
    assert read_back(Registered(1)) == Registered(1)
    assert calls == []


def test_reading_asks_no_module_for_an_attribute(monkeypatch: pytest.MonkeyPatch) -> None:
    calls.clear()
    lazy = types.ModuleType("lazy")
    vars(lazy)["__getattr__"] = calls.append
    monkeypatch.setitem(sys.modules, "lazy", lazy)
    with pytest.raises(TypeError, match=r"lazy\.Model is not allowed.*whose module is imported"):
        load(5, "Model", {}, [], module="lazy")
    assert calls == []


def test_a_class_that_cannot_be_restored_without_its_code_needs_types() -> None:
    class Derived(Plain):
        def __init__(self, text: str) -> None:
            self.text, self.length = text, len(text)

    for value in (Finalized("a"), Derived("a")):
        with pytest.raises(TypeError, match=r"is not allowed.*pass it in LedgerSaver\(types="):
            LedgerSerializer().dumps_typed(Page(items=[value]))
        serde = LedgerSerializer([type(value)])
        assert type(serde.loads_typed(serde.dumps_typed(value))) is type(value)


def test_a_tool_with_a_model_as_its_artifact_runs_once(url: str, prefix: str) -> None:
    page, runs = Page[Product](items=[Product()]), []

    def tool(_: MessagesState) -> Any:
        runs.append(1)
        return {"messages": [ToolMessage("found", tool_call_id="1", artifact=page)]}

    builder = StateGraph(MessagesState).add_sequence([tool, ("ask", lambda _: interrupt("sure?"))])
    builder.add_edge(START, "tool")
    for each in (said("tea?"), Command(resume=said("yes"))):
        state = builder.compile(checkpointer=LedgerSaver(url, prefix=prefix)).invoke(each, on("t"))
    assert (state["messages"][1].artifact, runs) == (page, [1])
