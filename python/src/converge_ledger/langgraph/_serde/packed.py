"""
Values as msgpack, with the extension types of LangGraph's serializer. That serializer flattens nested models, and its
reader returns plain data for an object that it cannot rebuild. Here an object is rebuilt, or is an error.
"""

import dataclasses
import datetime
import functools
import re
import sys
import zoneinfo
from collections import deque
from collections.abc import Iterable
from enum import Enum
from typing import Any, NamedTuple

import ormsgpack
from langgraph.checkpoint.serde.jsonplus import JsonPlusSerializer
from langgraph.checkpoint.serde.types import _DeltaSnapshot
from langgraph.store.base import Item, SearchItem
from langgraph.types import Interrupt, Send
from pydantic import BaseModel

from .allowed import PARSING_CLASSES, AllowedTypes, TypeNotAllowedError
from .data_classes import SECRETS, dump_of, is_pydantic_v1, restored

_ONE_ARGUMENT, _ARGUMENTS, _KEYWORDS, _METHOD, _PYDANTIC_V1, _PYDANTIC, _NUMPY_ARRAY, _DELTA_SNAPSHOT = range(8)
_SCALARS = frozenset({str, int, float, bool, bytes, type(None)})
_CONTAINERS = (dict, tuple, set, frozenset, deque)
_DATETIME_FIELDS = ("year", "month", "day", "hour", "minute", "second", "microsecond", "tzinfo", "fold")
_PACK_OPTIONS = ormsgpack.OPT_NON_STR_KEYS | ormsgpack.OPT_REPLACE_SURROGATES
_LANGGRAPH = JsonPlusSerializer()


class _Extension(NamedTuple):
    code: int
    data: bytes


def pack(value: Any, allowed: AllowedTypes) -> bytes:
    return ormsgpack.packb(_packable(value, allowed), option=_PACK_OPTIONS)


def unpack(data: bytes, allowed: AllowedTypes) -> Any:
    # Extensions are opened afterwards: unpacking inside the hook would let nested ones overflow the native stack.
    return _rebuilt(ormsgpack.unpackb(data, ext_hook=_Extension, option=ormsgpack.OPT_NON_STR_KEYS), allowed)


def object_with(module: Any, name: Any, fields: Any, fields_set: Any, allowed: AllowedTypes) -> Any:
    """Rebuilds a Pydantic model, or without `fields_set` a dataclass, by the same rules as `unpack`."""
    if fields_set is None:
        return _object_of(_KEYWORDS, [module, name, fields], allowed)
    return _object_of(_PYDANTIC, [module, name, fields, fields_set], allowed)


def _packable(value: Any, allowed: AllowedTypes) -> Any:
    cls = type(value)
    if cls in _SCALARS:
        return value
    if isinstance(value, (bytes, bytearray)) and not isinstance(value, Enum):
        return bytes(value)
    if isinstance(value, list):
        return [_packable(item, allowed) for item in value]
    if isinstance(value, dict):
        if all(type(key) in _SCALARS for key in value):
            return {key: _packable(item, allowed) for key, item in value.items()}
        return ormsgpack.Ext(_ONE_ARGUMENT, pack(["builtins", "dict", [[*item] for item in value.items()]], allowed))
    if cls is _DeltaSnapshot:
        return ormsgpack.Ext(_DELTA_SNAPSHOT, pack(value.value, allowed))
    if isinstance(value, BaseModel):
        content = [*allowed.stored_name(cls), _packable_fields(value, allowed), sorted(value.model_fields_set)]
        return ormsgpack.Ext(_PYDANTIC, ormsgpack.packb(content, option=_PACK_OPTIONS))
    parts = _parts_of(value)
    if parts is not None:
        code, argument = parts
        if code == _PYDANTIC_V1 and not (allowed.lists(cls) or is_pydantic_v1(cls)):
            # Only its constructor can rebuild it.
            raise TypeNotAllowedError(f"{cls.__module__}.{cls.__qualname__}")
        return ormsgpack.Ext(code, pack([*allowed.stored_name(cls), argument], allowed))
    return _packed_by_langgraph(value, allowed)


def _packable_fields(model: BaseModel, allowed: AllowedTypes) -> dict[str, Any]:
    fields = {name: item for name, item in model.__dict__.items() if name in type(model).model_fields}
    packable = {}
    for name, item in {**fields, **(model.__pydantic_extra__ or {})}.items():
        try:
            packable[name] = _packable(item, allowed)
        except TypeNotAllowedError:
            raise
        except TypeError:
            # The model may exclude the field, or have a serializer for it.
            dumped = model.model_dump(include={name}, by_alias=False)
            if not isinstance(dumped, dict) or dumped.keys() - {name} or dumped.get(name) is item:
                raise
            packable.update(_packable(dumped, allowed))
    return packable


def _packed_by_langgraph(value: Any, allowed: AllowedTypes) -> Any:
    cls = type(value)
    _, data = _LANGGRAPH.dumps_typed(value)
    extension = ormsgpack.unpackb(data, ext_hook=_Extension)
    if type(extension) is _Extension and extension.code < _NUMPY_ARRAY and cls is not re.Pattern:
        _, _, *rest = ormsgpack.unpackb(extension.data, ext_hook=ormsgpack.Ext, option=ormsgpack.OPT_NON_STR_KEYS)
        name = allowed.stored_name(datetime.datetime if extension.code == _METHOD else cls)
        data = ormsgpack.packb(ormsgpack.Ext(extension.code, ormsgpack.packb([*name, *rest], option=_PACK_OPTIONS)))
    loaded = unpack(data, allowed)
    if hasattr(loaded, "dtype") and (type(loaded) is not cls or loaded.dtype != value.dtype):
        raise TypeError(f"a {cls.__name__} of dtype {value.dtype} would lose its fields or its class: use plain arrays")
    return ormsgpack.unpackb(data, ext_hook=ormsgpack.Ext)


def _parts_of(value: Any) -> tuple[int, Any] | None:
    """Returns the extension type and the content of an object that can have other objects in it."""
    if isinstance(value, Enum):
        return _ONE_ARGUMENT, value.value
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return _KEYWORDS, {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if isinstance(value, tuple) and hasattr(value, "_asdict"):
        return _KEYWORDS, value._asdict()
    if isinstance(value, (tuple, set, frozenset)):
        return _ONE_ARGUMENT, list(value)
    if isinstance(value, deque):
        return _ARGUMENTS, [list(value), value.maxlen]
    if isinstance(value, Send):
        return _KEYWORDS, {name: getattr(value, name) for name in Send.__slots__}
    if type(value) is datetime.datetime and type(zone := value.tzinfo) is zoneinfo.ZoneInfo and zone.key:
        # The ISO text has only the offset.
        return _KEYWORDS, {name: getattr(value, name) for name in _DATETIME_FIELDS}
    if isinstance(value, SECRETS):
        return _ONE_ARGUMENT, value.get_secret_value()
    if isinstance(value, Item):
        return _PYDANTIC_V1, value.dict()
    if is_pydantic_v1(type(value)):
        return _PYDANTIC_V1, vars(value)
    if (dump := dump_of(value)) is not None:
        return (_KEYWORDS if dump == getattr(value, "__dict__", None) else _PYDANTIC_V1), dump
    return None


def _rebuilt(value: Any, allowed: AllowedTypes) -> Any:
    cls = type(value)
    if cls is list:
        return [_rebuilt(item, allowed) for item in value]
    if cls is dict:
        return {key: _rebuilt(item, allowed) for key, item in value.items()}
    if cls is not _Extension:
        return value
    content = unpack(value.data, allowed)
    if value.code == _DELTA_SNAPSHOT:
        return _DeltaSnapshot(content)
    if value.code == _NUMPY_ARRAY:
        return _array_of(*_list_of(plain(content, allowed)))
    if value.code > _DELTA_SNAPSHOT:
        raise ValueError(f"the msgpack extension type {value.code} is not supported")
    return _object_of(value.code, _list_of(content), allowed)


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
    elif cls not in _SCALARS and cls not in PARSING_CLASSES and not _is_listed_constant(cls, allowed):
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
    if has_fields or code in (_KEYWORDS, _PYDANTIC_V1):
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
    elif issubclass(cls, deque) and code == _ARGUMENTS:
        plain(_list_of(argument)[1:], allowed)


def _object_of(code: int, content: list[Any], allowed: AllowedTypes) -> Any:
    module, name, argument, *rest = content
    if type(module) is not str or type(name) is not str:
        raise ValueError("stored data has no text in place of the name of a class")
    if (code, module, name) == (_ARGUMENTS, "re", "compile"):
        return re.compile(*_list_of(plain(argument, allowed)))
    cls = allowed.listed(module, name)
    if cls is None:
        return _unlisted_object_of(code, content, allowed)
    _check_arguments(cls, code, argument, allowed)
    if code == _METHOD:
        if cls is not datetime.datetime or plain(rest, allowed) != ["fromisoformat"]:
            raise ValueError(f"stored data names a method of {module}.{name}, and no method is called")
        return datetime.datetime.fromisoformat(argument)
    if cls is zoneinfo.ZoneInfo:
        # For another key, ZoneInfo would try to import a module with that name.
        if argument not in _time_zones():
            raise ValueError(f"the time zone {argument!r:.200} is unknown")
        return zoneinfo.ZoneInfo(argument)
    if issubclass(cls, BaseModel):
        return _model_of(cls, argument, set(_names_of(_list_of(rest[0]))))
    if dataclasses.is_dataclass(cls):
        return _dataclass_of(cls, argument)
    if issubclass(cls, _CONTAINERS) and not hasattr(cls, "_asdict"):
        items, *bound = _list_of(argument) if code == _ARGUMENTS else [argument]
        return cls([_list_of(pair) for pair in _list_of(items)] if issubclass(cls, dict) else _list_of(items), *bound)
    if code in (_KEYWORDS, _PYDANTIC_V1):
        return cls(**argument)
    return cls(*_list_of(argument)) if code == _ARGUMENTS else cls(argument)


def _unlisted_object_of(code: int, content: list[Any], allowed: AllowedTypes) -> Any:
    module, name, argument, *rest = content
    cls = allowed.unlisted.find(module, name)
    if cls is None or not (code in (_ONE_ARGUMENT, _KEYWORDS, _PYDANTIC) or is_pydantic_v1(cls)):
        raise TypeNotAllowedError(f"{module}.{name}")
    return restored(cls, argument, _names_of(_list_of(rest[0])) if code == _PYDANTIC else [])


def _model_of(cls: type[BaseModel], fields: dict[str, Any], fields_set: set[str]) -> BaseModel:
    # `model_construct` has a parameter with this name.
    model = cls.model_construct(_fields_set=fields_set, **{name: fields[name] for name in fields if name != "cls"})
    if "cls" in fields:
        extra = model.__pydantic_extra__
        (model.__dict__ if extra is None or "cls" in cls.model_fields else extra)["cls"] = fields["cls"]
    return model


def _dataclass_of(cls: type[Any], fields: dict[str, Any]) -> Any:
    declared = [each for each in dataclasses.fields(cls) if each.name in fields]
    later = {each.name for each in declared if not each.init}
    instance = cls(**{name: fields[name] for name in fields if name not in later})
    # `__post_init__` has changed the stored values once already.
    for each in declared:
        object.__setattr__(instance, each.name, fields[each.name])
    return instance


def _array_of(dtype: str, shape: list[int], order: str, data: bytes) -> Any:
    numpy = sys.modules.get("numpy")
    if numpy is None:
        raise TypeNotAllowedError("numpy.ndarray")
    return numpy.frombuffer(data, dtype=numpy.dtype(dtype)).reshape(_list_of(shape), order=order).copy(order="K")


@functools.cache
def _time_zones() -> set[str]:
    return zoneinfo.available_timezones()
