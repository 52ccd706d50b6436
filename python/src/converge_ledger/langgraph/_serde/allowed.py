"""The classes whose constructors may get stored data. A name is looked up in a table, and is never imported."""

import dataclasses
import datetime
import ipaddress
import pathlib
import re
import sys
import typing
from collections import deque
from collections.abc import Iterable
from decimal import Decimal
from enum import Enum
from typing import Any
from uuid import UUID
from zoneinfo import ZoneInfo

from langchain_core import agents, messages, outputs, prompt_values
from langchain_core.documents import Document
from langgraph.store.base import GetOp, Item, SearchItem
from langgraph.types import Command, Interrupt, Overwrite, PregelTask, Send, StateSnapshot, TimeoutPolicy
from pydantic import BaseModel, SecretBytes, SecretStr
from typing_extensions import is_typeddict  # `typing` does not know a TypedDict of this package.

from .data_classes import DataClasses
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
    *(dict, tuple, set, frozenset, deque, SecretBytes, SecretStr, *PARSING_CLASSES),
    *(Command, Interrupt, Overwrite, PregelTask, Send, StateSnapshot),
    *(GetOp, Item, SearchItem, Document, messages.BaseMessage, messages.BaseMessageChunk, *MESSAGE_CLASSES),
    *(agents.AgentAction, agents.AgentActionMessageLog, agents.AgentFinish, agents.AgentStep),
    *(outputs.ChatGeneration, outputs.ChatResult, outputs.Generation, outputs.LLMResult),
    *(prompt_values.ChatPromptValue, prompt_values.StringPromptValue),
)


class TypeNotAllowedError(TypeError):
    """A value, or stored data, has a class that the saver cannot build unless it is given in `types`."""

    def __init__(self, name: str) -> None:
        super().__init__(
            f"the class {name:.200} is not allowed: pass it in LedgerSaver(types=[...]) if you trust it. "
            "A Pydantic model, dataclass, named tuple or enum usually only needs its module to be imported"
        )


class AllowedTypes:
    def __init__(self, types: Iterable[Any] = ()) -> None:
        self.given = tuple(types)
        self._classes = {(each.__module__, each.__name__): each for each in _BUILT_IN}
        self.unlisted = DataClasses()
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

    def stored_name(self, cls: type) -> tuple[str, str]:
        """Returns the module and name by which a reader finds the class, or else the standard class that it extends."""
        if self.lists(cls):
            return cls.__module__, cls.__name__
        if self.listed(cls.__module__, cls.__qualname__) is None and self.unlisted.remember(cls):
            return cls.__module__, cls.__qualname__
        base = next((each for each in cls.__mro__ if each in _BUILT_IN), None)
        if base is None or issubclass(cls, BaseModel) or dataclasses.is_dataclass(cls) or hasattr(cls, "_asdict"):
            raise TypeNotAllowedError(f"{cls.__module__}.{cls.__qualname__}")
        return base.__module__, base.__name__

    def _add(self, annotation: Any, seen: set[type]) -> None:
        """Allows the classes in an annotation, and in the annotations of their fields."""
        for argument in typing.get_args(annotation):
            self._add(argument, seen)
        cls = typing.get_origin(annotation) or annotation
        if not isinstance(cls, type) or cls in seen or cls.__module__ in ("builtins", "typing", "types"):
            return
        if cls not in self.given and not _holds_data(cls):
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


def _holds_data(cls: type) -> bool:
    """A field can also be a connection or a file, whose constructor must not get stored arguments."""
    is_secret_or_pydantic_v1 = hasattr(cls, "get_secret_value") or hasattr(cls, "__fields_set__")
    return issubclass(cls, (BaseModel, Enum, *_BUILT_IN)) or dataclasses.is_dataclass(cls) or is_secret_or_pydantic_v1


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
