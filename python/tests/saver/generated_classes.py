"""
Writes the source of a module with random classes and values. As a program, it prints the values of threads as a ledger
and a SQLite checkpointer have them: `generated_classes.py URL PREFIX DATABASE THREAD...`.
"""

import json
import sys
import threading
from collections import deque
from collections.abc import Callable
from dataclasses import dataclass, field
from enum import Enum
from random import Random
from typing import Any

from langgraph.checkpoint.sqlite import SqliteSaver
from pydantic import BaseModel

from converge_ledger.langgraph import LedgerSaver

_PRELUDE = """
import dataclasses, datetime, enum, functools, pathlib, threading, uuid, zoneinfo
from collections import Counter, OrderedDict, defaultdict, deque, namedtuple
from decimal import Decimal
from typing import Annotated, Any, NamedTuple
import pydantic
from langchain_core.messages import AIMessage, ToolMessage
from pydantic import AfterValidator, BaseModel, Field, PlainSerializer, PlainValidator, PrivateAttr, SecretStr

Colour = enum.Enum("Colour", {"RED": "red", "PAIR": (1, 2)})
Rights = enum.IntFlag("Rights", "READ WRITE")
Size = enum.StrEnum("Size", "SMALL")
Point = namedtuple("Point", "x y")
class Tags(set): pass
class Cents(Decimal): pass
class Day(datetime.date): pass
class Name(str): pass
Span = Annotated[
    Any, PlainValidator(lambda v: v if type(v) is range else range(v)), PlainSerializer(lambda v: len(v))
]
"""
_LEAVES = [
    *(("int", "7"), ("float", "1.0"), ("bool", "True"), ("str", "'tea'"), ("Any", "None"), ("bytes", "b'1'")),
    *(("Any", "bytearray(b'1')"), ("float", "float('inf')"), ("Decimal", "Decimal('1.10')"), ("Any", "Cents('2.0')")),
    *(("Colour", "Colour.RED"), ("Colour", "Colour.PAIR"), ("Rights", "Rights(3)"), ("Size", "Size.SMALL")),
    *(("Point", "Point(1, 2.0)"), ("Any", "Tags({1})"), ("Any", "Day(2026, 1, 2)"), ("uuid.UUID", "uuid.UUID(int=1)")),
    ("datetime.datetime", "datetime.datetime(2026, 1, 2, tzinfo=zoneinfo.ZoneInfo('Asia/Tokyo'))"),
    *(("pathlib.Path", "pathlib.Path('a/b')"), ("SecretStr", "SecretStr('key')"), ("frozenset[int]", "frozenset({1})")),
    *(("Counter[str]", "Counter('aab')"), ("Counter[int]", "Counter([1, 1])"), ("set[str]", "{'a'}")),
    *(("defaultdict[str, list]", "defaultdict(list, a=[1])"), ("defaultdict[str, int]", "defaultdict(lambda: 0, a=1)")),
    *(("Any", "defaultdict(lambda: defaultdict(lambda: [1.5]))"), ("Any", "defaultdict(Tags)")),
    ("AIMessage", "AIMessage('', id='1', tool_calls=[{'id': '1', 'name': 'f', 'args': {'n': 1.0}}])"),
]
_CONTAINERS = [
    *(("list[{}]", "[{}]"), ("dict[str, {}]", "dict(a={})"), ("dict[int, {}]", "{{1: {}}}")),
    *(("OrderedDict[str, {}]", "OrderedDict(b={})"), ("deque[{}]", "deque([{}])"), ("deque[{}]", "deque([{}], 3)")),
    *(("tuple[{}, bytes]", "({}, b'')"), ("Any", "ToolMessage('', id='1', tool_call_id='1', artifact={})")),
]
_DERIVED = ["len(self.log)", "[self.a]", "Counter(self.log)", "threading.Lock()", "lambda: 1", "SecretStr('own')"]


@dataclass
class _Module:
    random: Random
    lines: list[str] = field(default_factory=lambda: [_PRELUDE])

    def value(self, depth: int) -> tuple[str, str]:
        """Returns an annotation and an expression."""
        choice = self.random.random()
        if depth == 0 or choice < 0.25:
            return self.random.choice(_LEAVES)
        if choice < 0.45:
            shapes, inner = self.random.choice(_CONTAINERS), self.value(depth - 1)
            return shapes[0].format(inner[0]), shapes[1].format(inner[1])
        kinds: list[Callable[[str, str], tuple[list[str], str]]] = [
            self._dataclass,
            self._model,
            self._model,
            self._other,
        ]
        annotation, argument = self.value(depth - 1)
        name = f"Class{len(self.lines)}"
        lines, arguments = self.random.choice(kinds)(name, annotation)
        self.lines.append("\n".join(lines))
        made = f"{name}(a={argument}, {arguments})"
        if "log" in arguments and self._maybe(0.25):
            later = self.random.choice(["42", "[True]", "threading.Event()"])
            made = f"changed({made}, {later})"
        # Pydantic refuses some of the classes as annotations.
        is_any = self._maybe() or "log" not in arguments or any("init=False" in line for line in lines)
        return "Any" if is_any else name, made

    def _maybe(self, chance: float = 0.5) -> bool:
        return self.random.random() < chance

    def _hook(self) -> list[str]:
        """The second line gives another result when it runs again."""
        derive = f"        object.__setattr__(self, '_own', {self.random.choice(_DERIVED)})"
        return [derive, *["        self.log.append('made')"] * self._maybe(0.3)]

    def _dataclass(self, name: str, annotation: str) -> tuple[list[str], str]:
        options = self.random.choice(["", "frozen=True", "kw_only=True"])
        lines = [f"@dataclasses.dataclass({options})", f"class {name}:", f"    a: {annotation}", "    log: list"]
        has_seed = self._maybe(0.2)
        lines += ["    seed: dataclasses.InitVar[int]"] * has_seed
        lines += ["    count: int = dataclasses.field(init=False, default=0)"] * self._maybe(0.2)
        lines += ["    def __call__(self): pass"] * self._maybe(0.2)
        if self._maybe(0.7):
            lines += ["    def __post_init__(self, *_):", *self._hook()]
        return lines, "log=['a']" + ", seed=1" * has_seed

    def _model(self, name: str, annotation: str) -> tuple[list[str], str]:
        extra = self.random.choice(["allow", "forbid"])
        lines = [f"class {name}(BaseModel, arbitrary_types_allowed=True, extra='{extra}'):", f"    a: {annotation}"]
        lines += ["    log: list", "    _own: Any = PrivateAttr(0)"]
        arguments = "log=['a']" + ", more={1}" * (extra == "allow")
        for declaration, argument in [
            ("title: Annotated[str, AfterValidator(lambda v: f'#{v}')] = Field(alias='Title')", "Title='a'"),
            ("name: Annotated[str, AfterValidator(Name)]", "name='a'"),
            ("span: Span", "span=3"),
            ("lock: Any = Field(default_factory=threading.Lock, exclude=True)", ""),
        ]:
            if self._maybe(0.25):
                lines.append(f"    {declaration}")
                arguments += f", {argument}" * bool(argument)
        hook = [line.replace("object.__setattr__", "setattr") for line in self._hook()]
        if self._maybe():
            lines += ["    def model_post_init(self, _):", *hook]
        elif self._maybe():
            lines += [
                "    @pydantic.model_validator(mode='after')",
                "    def after(self):",
                *hook,
                "        return self",
            ]
        return lines, arguments

    def _other(self, name: str, _: str) -> tuple[list[str], str]:
        if self._maybe():
            return [f"class {name}(NamedTuple):", "    a: Any"], ""
        constructor = ["    def __init__(self, a):", "        self.a, self.lock = a, threading.Lock()"]
        return [f"class {name}:", *constructor, "    def dict(self): return {'a': self.a}"], ""


def source_of(seed: int, count: int) -> str:
    """The module's `VALUES` has the expressions, and `changed` sets an attribute after the constructor."""
    module = _Module(Random(seed))
    expressions = [module.value(3)[1] for _ in range(count)]
    changed = """
def changed(value, own):
    (setattr if isinstance(value, BaseModel) else object.__setattr__)(value, "_own", own)
    return value
"""
    return "\n".join([*module.lines, changed, f"VALUES = {expressions!r}"])


def description_of(value: Any) -> Any:
    """Returns JSON that differs if a type, a field or an attribute differs."""
    name = type(value).__name__
    if isinstance(value, dict):
        factory = getattr(value, "default_factory", None)
        return [name, factory and description_of(factory()), [[*map(description_of, each)] for each in value.items()]]
    if isinstance(value, (list, tuple, deque, set, frozenset)):
        return [name, getattr(value, "maxlen", None), [*map(description_of, value)]]
    if hasattr(value, "get_secret_value"):
        return [name, value.get_secret_value()]
    if isinstance(value, BaseModel):
        parts = vars(value), value.__pydantic_extra__ or {}, value.__pydantic_private__ or {}
        return [name, {key: description_of(item) for part in parts for key, item in part.items()}]
    if name.startswith("Class"):
        names = [*getattr(value, "__dataclass_fields__", {}).keys() - {"seed"}, *vars(value)]
        return [name, {key: description_of(getattr(value, key)) for key in names}]
    is_opaque = isinstance(value, (threading.Event, threading.Lock)) or (
        callable(value) and not isinstance(value, Enum)
    )
    return [name, "" if is_opaque else repr(value)]


def described_thread(saver: Any, thread: str) -> Any:
    found = saver.get_tuple({"configurable": {"thread_id": thread, "checkpoint_ns": ""}})
    return found and [
        description_of(found.checkpoint["channel_values"]["value"]),
        description_of(found.pending_writes[0][2]),
    ]


if __name__ == "__main__":
    url, prefix, database, *threads = sys.argv[1:]
    # The ledger comes first, so that it has to import the module itself.
    ours = [described_thread(LedgerSaver(url, prefix=prefix), thread) for thread in threads]
    with SqliteSaver.from_conn_string(database) as sqlite:
        json.dump([ours, [described_thread(sqlite, thread) for thread in threads]], sys.stdout)
