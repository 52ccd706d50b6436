"""The classes that stored data may name, and whose code may run on it."""

import dataclasses
import datetime
import importlib
import ipaddress
import pathlib
import re
import sys
import typing
from collections import deque
from collections.abc import Iterable
from decimal import Decimal
from typing import Any
from uuid import UUID
from zoneinfo import ZoneInfo

from langchain_core import agents, messages, outputs, prompt_values
from langchain_core.documents import Document
from langgraph.checkpoint.serde import _msgpack
from langgraph.store.base import GetOp, Item, SearchItem
from langgraph.types import Command, Interrupt, Overwrite, PregelTask, Send, StateSnapshot, TimeoutPolicy
from pydantic import BaseModel, SecretBytes, SecretStr
from typing_extensions import is_typeddict  # `typing` does not know a TypedDict of this package.

from .bare_objects import holds_data, is_restorable
from .class_lookup import ClassLookup
from .messages import MESSAGE_CLASSES

PARSING_CLASSES: tuple[type, ...] = (
    *(Decimal, UUID, ZoneInfo, pathlib.PosixPath, pathlib.WindowsPath, re.Pattern),
    *(datetime.date, datetime.datetime, datetime.time, datetime.timedelta, datetime.timezone),
    *(ipaddress.IPv4Address, ipaddress.IPv4Interface, ipaddress.IPv6Address, ipaddress.IPv6Interface),
    *(ipaddress.IPv4Network, ipaddress.IPv6Network),
    TimeoutPolicy,
)
"""The built-in classes whose constructors convert their arguments."""
_BUILT_IN: tuple[type, ...] = (
    *(bytearray, dict, tuple, set, frozenset, deque, SecretBytes, SecretStr, *PARSING_CLASSES),
    *(Command, Interrupt, Overwrite, PregelTask, Send, StateSnapshot),
    *(GetOp, Item, SearchItem, Document, messages.BaseMessage, messages.BaseMessageChunk, *MESSAGE_CLASSES),
    *(agents.AgentAction, agents.AgentActionMessageLog, agents.AgentFinish, agents.AgentStep),
    *(outputs.ChatGeneration, outputs.ChatResult, outputs.Generation, outputs.LLMResult),
    *(prompt_values.ChatPromptValue, prompt_values.StringPromptValue),
)


class TypeNotAllowedError(TypeError):
    """A value, or stored data, has a class that the saver cannot find, or may not build."""

    def __init__(self, name: str) -> None:
        super().__init__(
            f"the class {name:.200} is not allowed: it must be a Pydantic model, dataclass, named tuple or enum whose "
            "module is imported. If you trust another class, pass it in LedgerSaver(types=[...])"
        )


class AllowedTypes:
    def __init__(self, types: Iterable[Any] = ()) -> None:
        self.given = tuple(types)
        self._classes = {(each.__module__, each.__name__): each for each in _BUILT_IN}
        self._is_strict: bool = _msgpack.STRICT_MSGPACK_ENABLED
        self._unlisted = ClassLookup(may_import=not self._is_strict)
        self.filled_gaps: set[str] = set()
        """What a writer has left out, and has seen a constructor rebuild."""
        self.rebuilt_attributes: dict[tuple[type, bytes], list[str]] = {}
        """By the class and digest of an object, the attributes that its constructor has made again."""
        seen: set[type] = set()
        for each in self.given:
            if not isinstance(each, type):
                raise TypeError(f"types has {each!r:.200}, which is not a class: pass the class itself")
            self._add(each, seen)

    def listed(self, module: str, name: str) -> type[Any] | None:
        """Returns the class if it is built in or given. `name` may be qualified."""
        found = self._classes.get((current_module(module), name.rpartition(".")[2] if "[" not in name else name))
        return found if found and name in (found.__name__, found.__qualname__) else None

    def lists(self, cls: type) -> bool:
        # A notebook defines a class again whenever its cell runs, so the name counts and not the identity.
        found = self.listed(cls.__module__, cls.__name__)
        return found is not None and found.__qualname__ == cls.__qualname__

    def runs_code(self, cls: type) -> bool:
        """As in LangGraph, any class may run its code unless LANGGRAPH_STRICT_MSGPACK is set."""
        return not self._is_strict or self.lists(cls)

    def unlisted(self, module: str, name: str) -> type[Any] | None:
        cls = self._unlisted.find(module, name)
        return cls if cls is not None and self._accepts(cls) else None

    def subclass(self, base: type, module: str, name: str) -> type[Any] | None:
        """Returns a subclass of a built-in class, if its constructor may run."""
        cls = self.listed(module, name) or self._unlisted.find(module, name)
        return cls if cls is not None and issubclass(cls, base) and self.runs_code(cls) else None

    def module(self, name: str) -> Any:
        """Returns a library that the saver does not depend on, or None."""
        return sys.modules.get(name) if self._is_strict else importlib.import_module(name)

    def name_of(self, cls: type) -> tuple[str, str]:
        return (cls.__module__, cls.__name__) if self.lists(cls) else self._unlisted.remember(cls)

    def stored_class(self, cls: type) -> type:
        """Returns the class if a reader can build it, or else the built-in class that it extends."""
        if self.lists(cls) or self._accepts(cls):
            return cls
        base = next((each for each in cls.__mro__ if each in _BUILT_IN), None)
        if base is None or holds_data(cls):
            raise TypeNotAllowedError(f"{cls.__module__}.{cls.__qualname__}")
        return base

    def stored_name(self, cls: type) -> tuple[str, str]:
        return self.name_of(self.stored_class(cls))

    def _accepts(self, cls: type) -> bool:
        return is_restorable(cls) if self._is_strict else holds_data(cls)

    def _add(self, annotation: Any, seen: set[type]) -> None:
        """Allows the classes in an annotation, and in the annotations of their fields."""
        for argument in typing.get_args(annotation):
            self._add(argument, seen)
        cls = typing.get_origin(annotation) or annotation
        if not isinstance(cls, type) or cls in seen or cls.__module__ in ("builtins", "typing", "types"):
            return
        # A field can also be a connection or a file, whose constructor must not get stored arguments.
        if cls not in self.given and not (holds_data(cls) or issubclass(cls, _BUILT_IN)):
            return
        seen.add(cls)
        known = self._classes.setdefault((cls.__module__, cls.__name__), cls)
        if known is not cls:
            raise TypeError(f"types has two classes named {cls.__module__}.{cls.__name__}: rename one")
        for field in _field_annotations(cls):
            self._add(field, seen)


def loaded_classes(names: Iterable[tuple[str, ...]]) -> list[type]:
    """Returns the classes with these module and class names, as far as their modules are imported already."""
    found = (getattr(sys.modules.get(".".join(name[:-1])), name[-1], None) for name in names)
    return [each for each in found if isinstance(each, type)]


def current_module(stored: str) -> str:
    """Python 3.13 stored its paths under the name of a submodule."""
    return "pathlib" if stored == "pathlib._local" else stored


def _field_annotations(cls: type) -> list[Any]:
    if issubclass(cls, BaseModel):
        return [field.annotation for field in cls.model_fields.values()]
    if not (dataclasses.is_dataclass(cls) or is_typeddict(cls) or issubclass(cls, tuple)):
        return []
    try:
        return list(typing.get_type_hints(cls).values())
    except NameError:
        # The class of such a field counts as unlisted.
        return []
