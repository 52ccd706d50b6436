"""
Reads msgpack with the extension types of LangGraph's serializer. Its reader returns plain data for an object that it
cannot rebuild. Here an object is rebuilt, or is an error. See docs/reference/adapter-layouts.md.
"""

import dataclasses
import datetime
import functools
import re
import zoneinfo
from collections import deque
from collections.abc import Iterable
from contextlib import suppress
from enum import Enum
from typing import Any, NamedTuple

import ormsgpack
from langgraph.checkpoint.serde.types import _DeltaSnapshot
from langgraph.store.base import Item, SearchItem
from langgraph.types import Interrupt, Send
from pydantic import BaseModel

from .allowed import PARSING_CLASSES, AllowedTypes, TypeNotAllowedError
from .attributes import set_attribute
from .bare_objects import SECRETS, holds_data, is_pydantic_v1, member_of, restored
from .constructed import StoredObject, construct, settle
from .dict_kinds import dict_of_kind

ONE_ARGUMENT, ARGUMENTS, KEYWORDS, METHOD, PYDANTIC_V1, PYDANTIC, NUMPY_ARRAY, DELTA_SNAPSHOT = range(8)
SCALARS = frozenset({str, int, float, bool, bytes, type(None)})
_CONTAINERS = (dict, tuple, set, frozenset, deque)


class Extension(NamedTuple):
    code: int
    data: bytes


def unpack(data: bytes, allowed: AllowedTypes) -> Any:
    reading = _Reading(allowed)
    return reading.settled(reading.unpack(data))


def object_with(module: Any, name: Any, fields: Any, fields_set: Any, allowed: AllowedTypes) -> Any:
    """Rebuilds a Pydantic model, or without `fields_set` a dataclass, by the same rules as `unpack`."""
    code, rest = (KEYWORDS, []) if fields_set is None else (PYDANTIC, [fields_set])
    return _Reading(allowed).object_of(code, [module, name, fields, *rest])


class _Reading:
    def __init__(self, allowed: AllowedTypes) -> None:
        self._allowed = allowed
        self._constructed: list[tuple[Any, StoredObject]] = []

    def settled(self, value: Any) -> Any:
        """Undoes what constructors have done to the objects in their fields."""
        for instance, stored in self._constructed:
            if instance is not value:
                settle(instance, stored)
        return value

    def unpack(self, data: bytes) -> Any:
        # Extensions are opened afterwards: unpacking inside the hook would let nested ones overflow the native stack.
        return self._rebuilt(ormsgpack.unpackb(data, ext_hook=Extension, option=ormsgpack.OPT_NON_STR_KEYS))

    def _rebuilt(self, value: Any) -> Any:
        cls = type(value)
        if cls is list:
            return [self._rebuilt(item) for item in value]
        if cls is dict:
            return {key: self._rebuilt(item) for key, item in value.items()}
        if cls is not Extension:
            return value
        content = self.unpack(value.data)
        if value.code == DELTA_SNAPSHOT:
            return _DeltaSnapshot(content)
        if value.code == NUMPY_ARRAY:
            return _array_of(self._allowed, *_list_of(plain(content, self._allowed)))
        if value.code > DELTA_SNAPSHOT:
            raise ValueError(f"the msgpack extension type {value.code} is not supported")
        return self.object_of(value.code, _list_of(content))

    def object_of(self, code: int, content: list[Any]) -> Any:
        allowed = self._allowed
        module, name, argument, *rest = content
        if type(module) is not str or type(name) is not str:
            raise ValueError("stored data has no text in place of the name of a class")
        if (code, module, name) == (ARGUMENTS, "re", "compile"):
            return re.compile(*_list_of(plain(argument, allowed)))
        notes = plain(rest.pop(), allowed) if rest and type(rest[-1]) is dict else None
        cls = allowed.listed(module, name)
        if cls is not None:
            _check_arguments(cls, code, argument, allowed)
        elif (cls := allowed.unlisted(module, name)) is None or code in (ARGUMENTS, METHOD):
            raise TypeNotAllowedError(f"{module}.{name}")
        if code == METHOD:
            if cls is not datetime.datetime or plain(rest, allowed) != ["fromisoformat"]:
                raise ValueError(f"stored data names a method of {module}.{name}, and no method is called")
            return datetime.datetime.fromisoformat(argument)
        if not holds_data(cls) or cls in (Item, SearchItem):
            return _built_in_of(cls, code, argument, notes or {}, allowed)
        fields_set = _names_of(_list_of(rest[0])) if code == PYDANTIC else []
        return self._data_object_of(cls, code, argument, fields_set, notes)

    def _data_object_of(
        self, cls: type[Any], code: int, argument: Any, fields_set: list[str], notes: dict[str, Any] | None
    ) -> Any:
        runs_code = self._allowed.runs_code(cls)
        if issubclass(cls, Enum):
            with suppress(*[ValueError] if runs_code else []):
                return member_of(cls, argument)
            return cls(argument)
        if code == PYDANTIC_V1 and not is_pydantic_v1(cls):
            # Its fields are what its own method has dumped, which only its constructor understands.
            if not runs_code:
                raise TypeNotAllowedError(f"{cls.__module__}.{cls.__qualname__}")
            return cls(**argument)
        if issubclass(cls, SECRETS) or (code == ONE_ARGUMENT and not runs_code):
            return restored(cls, argument, [])
        if code == ONE_ARGUMENT:
            return cls(argument)
        if type(argument) is not dict:
            raise ValueError(f"stored data has a {type(argument).__name__} in place of the fields of {cls.__name__}")
        stored = StoredObject.of(cls, argument, fields_set, notes)
        instance = construct(stored) if runs_code else None
        if instance is None:
            instance = restored(cls, argument, fields_set)
            for name, data in stored.packed_attributes.items():
                set_attribute(instance, name, self.unpack(data), may_hide_method=runs_code)
            return instance
        for name, data in stored.packed_attributes.items():
            # The class of an attribute may be known to the constructor alone.
            with suppress(*[TypeNotAllowedError] if hasattr(instance, name) else []):
                stored.attributes[name] = self.unpack(data)
        settle(instance, stored)
        self._constructed.append((instance, stored))
        return instance


def _list_of(value: Any) -> list[Any]:
    """Another iterable, such as an IP network, can have far more items than stored bytes."""
    if type(value) is not list:
        raise ValueError(f"stored data has a {type(value).__name__} in place of a list")
    return value


def plain(value: Any, allowed: AllowedTypes) -> Any:
    """Returns the argument of a function that parses it, and so would call the methods of any object in it."""
    cls = type(value)
    if cls is list or cls in _CONTAINERS:
        for item in value.items() if cls is dict else value:
            plain(item, allowed)
    elif cls not in SCALARS and cls not in PARSING_CLASSES and not _is_listed_constant(cls, allowed):
        raise ValueError(f"stored data has a {cls.__name__} in place of a plain value")
    return value


def _is_listed_constant(cls: type, allowed: AllowedTypes) -> bool:
    """Another listed class, such as `Command`, can hold an unlisted object and call its `__repr__`."""
    return issubclass(cls, (Enum, datetime.tzinfo)) and allowed.lists(cls)


def _names_of(names: Iterable[Any]) -> list[str]:
    found = list(names)
    if not all(issubclass(type(name), str) for name in found):
        raise ValueError("stored data has no text in place of the name of a field")
    return found


def _check_arguments(cls: type, code: int, argument: Any, allowed: AllowedTypes) -> None:
    """Keeps objects of unlisted classes from the places where a built-in class does more than hold them."""
    has_fields = cls in (Item, SearchItem) or issubclass(cls, BaseModel) or dataclasses.is_dataclass(cls)
    if has_fields or code in (KEYWORDS, PYDANTIC_V1):
        if type(argument) is not dict:
            raise ValueError(f"stored data has a {type(argument).__name__} in place of the fields of {cls.__name__}")
        _names_of(argument)
    if cls in PARSING_CLASSES:
        plain(argument, allowed)
    elif cls in (Item, SearchItem):
        _list_of(argument["namespace"])
        plain([argument.get("created_at"), argument.get("updated_at")], allowed)
    elif cls is Interrupt and "ns" in argument:
        plain([argument["ns"], argument.get("id")], allowed)
    elif cls is Send and type(argument) is dict:
        plain(argument.get("timeout"), allowed)
    elif issubclass(cls, deque) and code == ARGUMENTS:
        plain(_list_of(argument)[1:], allowed)


def _built_in_of(cls: type[Any], code: int, argument: Any, notes: dict[str, Any], allowed: AllowedTypes) -> Any:
    if cls is zoneinfo.ZoneInfo:
        # For another key, ZoneInfo would try to import a module with that name.
        if argument not in _time_zones():
            raise ValueError(f"the time zone {argument!r:.200} is unknown")
        return zoneinfo.ZoneInfo(argument)
    arguments = _list_of(argument) if code == ARGUMENTS else [argument]
    keywords: dict[str, Any] = {}
    if issubclass(cls, dict):
        return dict_of_kind(notes.get("kind"), cls([_list_of(pair) for pair in _list_of(argument)]))
    if issubclass(cls, _CONTAINERS):
        _list_of(arguments[0])
    elif cls is bytearray and type(argument) is not bytes:
        raise ValueError(f"stored data has a {type(argument).__name__} in place of bytes")
    elif code in (KEYWORDS, PYDANTIC_V1):
        arguments, keywords = [], argument
    value = cls(*arguments, **keywords)
    if "class" in notes and (subclass := allowed.subclass(cls, *notes["class"])) is not None:
        # A subclass whose constructor takes other arguments is read as its base class.
        with suppress(Exception):
            if (own := subclass(*arguments, **keywords)) == value:
                return own
    return value


def _array_of(allowed: AllowedTypes, dtype: str, shape: list[int], order: str, data: bytes) -> Any:
    numpy = allowed.module("numpy")
    if numpy is None:
        raise TypeNotAllowedError("numpy.ndarray")
    return numpy.frombuffer(data, dtype=numpy.dtype(dtype)).reshape(_list_of(shape), order=order).copy(order="K")


@functools.cache
def _time_zones() -> set[str]:
    return zoneinfo.available_timezones()
