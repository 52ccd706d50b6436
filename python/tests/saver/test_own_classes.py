"""Objects whose classes have code of their own, under default settings."""

import dataclasses
import os
import sys
import threading
from collections import Counter, OrderedDict, defaultdict
from decimal import Decimal
from functools import cached_property
from pathlib import Path
from typing import Any

import ormsgpack
import pytest
from langchain_core.documents import Document
from langchain_core.messages import AIMessage, HumanMessage
from pydantic import BaseModel, PrivateAttr, RootModel, SecretStr, model_serializer, model_validator

from converge_ledger import Ledger
from converge_ledger.langgraph import LedgerSaver, LedgerSerializer
from saver.graphs import checkpoint_with, on


def read_back(value: Any) -> Any:
    return LedgerSerializer().loads_typed(LedgerSerializer().dumps_typed(value))


def load(code: int, module: str, name: str, *content: Any) -> Any:
    data = ormsgpack.packb(ormsgpack.Ext(code, ormsgpack.packb([module, name, *content])))
    return LedgerSerializer().loads_typed(("msgpack", data))


class Order(BaseModel):
    prices: list[int]
    counts: Counter[str] = Counter()
    notes: defaultdict[str, list[str]] = defaultdict(list)
    _total: Any = PrivateAttr(0)

    def model_post_init(self, _: Any) -> None:
        self._total = sum(self.prices)


@dataclasses.dataclass
class Line:
    cents: int


@dataclasses.dataclass
class Bill:
    lines: list[Line]

    def __post_init__(self) -> None:
        self.first = self.lines[0]
        for line in self.lines:
            line.cents *= 100
            vars(line)["bill"] = self


def test_what_was_stored_without_attributes_gets_them_from_its_constructor() -> None:
    order = load(5, __name__, "Order", {"prices": [20, 22], "counts": {"a": 1}, "notes": {}}, ["prices"])
    assert (order._total, order.counts["b"], order.notes["b"], order.model_fields_set) == (42, 0, [], {"prices"})
    line = ormsgpack.Ext(2, ormsgpack.packb([__name__, "Line", {"cents": 200}]))
    assert load(2, __name__, "Bill", {"lines": [line]}).first == Line(200)


def test_objects_that_refer_to_each_other_keep_their_values_and_links() -> None:
    bill = read_back(Bill([Line(2)]))
    assert bill.lines == [Line(200)]
    assert bill.first is bill.lines[0]
    assert bill.first.bill is bill


def test_an_attribute_that_nothing_rebuilds_is_refused_by_its_name() -> None:
    order = Order(prices=[1])
    order._total = threading.Lock()
    with pytest.raises(TypeError, match=r"Order\._total, a lock, cannot be stored, and no constructor rebuilds it"):
        read_back([order])


def test_a_secret_that_is_no_field_is_not_stored() -> None:
    class Client(BaseModel):
        _key: SecretStr = PrivateAttr(default_factory=lambda: SecretStr("hunter2"))

        @cached_property
        def lock(self) -> Any:
            return threading.Lock()

    client = Client()
    with client.lock:
        assert b"hunter2" not in LedgerSerializer().dumps_typed(client)[1]
        assert read_back(client)._key == client._key


def test_a_key_from_the_environment_is_not_stored_and_follows_its_rotation(monkeypatch: pytest.MonkeyPatch) -> None:
    class Search(BaseModel):
        _key: str = PrivateAttr(default_factory=lambda: os.environ["SEARCH_KEY"])
        _query: str = ""

        @cached_property
        def token(self) -> str:
            return f"token of {self._key}"

    @dataclasses.dataclass
    class Tool:
        search: Search

        def __post_init__(self) -> None:
            self.headers = {"Authorization": os.environ["SEARCH_KEY"]}

    monkeypatch.setenv("SEARCH_KEY", "hunter2")
    tool, serializer = Tool(Search()), LedgerSerializer()
    tool.search._query = "tea"
    assert tool.search.token
    stored = serializer.dumps_typed(tool)
    assert b"hunter2" not in stored[1]
    assert serializer.dumps_typed(tool) == stored
    monkeypatch.setenv("SEARCH_KEY", "new")
    read = serializer.loads_typed(stored)
    assert (read.headers, read.search.token, read.search._query) == ({"Authorization": "new"}, "token of new", "tea")


def test_a_client_that_is_made_on_first_use_is_none_again() -> None:
    class Model(BaseModel):
        _client: Any = None

    @dataclasses.dataclass
    class Declared:
        _client = None

    @dataclasses.dataclass
    class Initialized:
        def __post_init__(self) -> None:
            self._client = None

    values: list[Any] = [Model(), Declared(), Initialized()]
    for each in values:
        each._client = threading.Lock()
    assert [each._client for each in read_back(values)] == [None] * 3


def test_a_model_is_stored_as_it_dumps_itself_if_its_fields_cannot_be() -> None:
    class Span(BaseModel, arbitrary_types_allowed=True):
        steps: range

        @model_serializer
        def dumped(self) -> Any:
            return {"stop": self.steps.stop}

        @model_validator(mode="before")
        @classmethod
        def loaded(cls, given: Any) -> Any:
            return {"steps": range(given["stop"])}

    value = [Span(stop=2), RootModel[Counter[str]](Counter("a"))]
    assert repr(read_back(value)) == repr(value)


@pytest.mark.parametrize("price", [1, Decimal(1)], ids=["json", "msgpack"])
def test_the_messages_in_an_ordered_dict_are_shown(ledger: Ledger, prefix: str, price: Any) -> None:
    value = OrderedDict(messages=[HumanMessage("tea?", id="1")], price=price)
    checkpoint = checkpoint_with(__start__=value, counts=Counter("a"))
    LedgerSaver(ledger, prefix=prefix).put(on("t", checkpoint_ns=""), checkpoint, {"source": "input", "step": -1}, {})
    assert [each.role for each in ledger.conversation(prefix + "t").messages] == ["user"]


def test_an_array_is_not_changed_twice() -> None:
    @dataclasses.dataclass
    class Scaled:
        numbers: Any

        def __post_init__(self) -> None:
            self.numbers *= 2

    assert read_back(Scaled(pytest.importorskip("numpy").array([1, 2]))).numbers.tolist() == [2, 4]


def test_a_dict_of_the_standard_library_stays_json() -> None:
    document, message = Document("page"), AIMessage("", id="1")
    document.metadata = OrderedDict(page=1)
    message.tool_calls = [OrderedDict(name="f", args={}, id="1", type="tool_call")]
    value = [Counter("aab"), defaultdict(list, a=[OrderedDict(b=1)]), document, message]
    assert (LedgerSerializer().dumps_typed(value)[0], repr(read_back(value))) == ("json", repr(value))


@pytest.mark.parametrize("padding", [None, Decimal(1), 2**70], ids=["plain", "packed", "long number"])
def test_a_change_to_an_equal_value_in_a_message_is_stored(url: str, prefix: str, padding: Any) -> None:
    saver, config = LedgerSaver(url, prefix=prefix), on("t", checkpoint_ns="")
    for number, value in enumerate([1, True, 1.0, Decimal(1), 0.0, -0.0, {"a": 1}, Counter("a"), 1]):
        call = {"id": "1", "name": "pay", "args": {"amount": value}}
        messages = [AIMessage("long " * 100, id="1", tool_calls=[call], response_metadata={"padding": padding})]
        config = saver.put(config, checkpoint_with(messages=messages), {"step": number}, {})
        [read] = LedgerSaver(url, prefix=prefix).get(config)["channel_values"]["messages"]
        assert repr(read.tool_calls[0]["args"]["amount"]) == repr(value)


def test_only_a_module_that_declares_the_class_is_imported(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "script.py").write_text("Cart = print('ran')\n")
    (tmp_path / "carts").mkdir()
    (tmp_path / "carts" / "own.py").write_text("from collections import namedtuple\nCart = namedtuple('Cart', 'n')\n")
    monkeypatch.syspath_prepend(tmp_path)
    for module in ("script", "script.own", "absent", ".own", ""):
        with pytest.raises(TypeError, match="Cart is not allowed"):
            load(2, module, "Cart", {"n": 1})
    assert "script" not in sys.modules
    assert load(2, "carts.own", "Cart", {"n": 1}).n == 1
