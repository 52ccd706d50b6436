"""Lone surrogates in Pydantic's models, such as half an emoji at the end of a cut text.

They have no UTF-8, so Pydantic refuses or garbles them. JSON can have them as escapes.
"""

import copy
import dataclasses
import json
import operator
import re
import secrets
from collections import OrderedDict, deque
from collections.abc import Iterator
from enum import Enum
from pathlib import PurePath
from typing import Any

from pydantic import BaseModel, TypeAdapter, ValidationError

_SURROGATE = re.compile("[\ud800-\udfff]")
# Stands for the `\u` of an escape while Pydantic has the text. The "z" keeps a range in a pattern valid.
_MASK = f"z{secrets.token_hex(16)}"
# Pydantic serializes nothing deeper.
_DEPTH_MAX = 256
_COLLECTIONS = (list, tuple, set, frozenset, deque)
# An iterator of another class, such as a file, can have a serializer that needs that class.
_ITERATOR_MODULES = ("builtins", "collections", "_collections", "itertools", "pydantic_core")


def without_surrogates(text: str) -> str:
    return _SURROGATE.sub("\ufffd", text)


def model_json(model: BaseModel, **options: Any) -> str:
    """Like `model_dump_json`."""
    text: str = _masked(model, set()).model_dump_json(**options)
    return text.replace(_MASK, "\\u")


def json_value[T](adapter: TypeAdapter[T], value: T, **options: Any) -> Any:
    """Like `dump_python` in the mode "json"."""
    masked = _masked(value, set())
    dumped = adapter.dump_python(masked, mode="json", **options)
    return dumped if masked is value else json.loads(json.dumps(dumped).replace(_MASK, "\\u"))


def parse_json[T](adapter: TypeAdapter[T], payload: bytes) -> T:
    """Like `validate_json`."""
    try:
        return adapter.validate_json(payload)
    except ValidationError:
        if b"\\ud" not in payload:
            raise
    return adapter.validate_python(json.loads(payload))


def _masked(value: Any, ancestors: set[int]) -> Any:
    """Returns the value itself if it has no surrogate, or else a copy. A cycle is left for Pydantic to report."""
    if isinstance(value, str):
        if value.isascii() or not _SURROGATE.search(value):
            return value
        return _SURROGATE.sub(lambda match: f"{_MASK}{ord(match[0]):x}", value)
    if isinstance(value, Iterator) and type(value).__module__.partition(".")[0] in _ITERATOR_MODULES:
        # It can be read only once, and its field may be excluded.
        return (_masked(item, ancestors) for item in value)
    if not (parts := _parts_of(value)) or id(value) in ancestors or len(ancestors) == _DEPTH_MAX:
        return value
    ancestors.add(id(value))
    masked = [_masked(part, ancestors) for part in parts]
    ancestors.remove(id(value))
    return value if all(map(operator.is_, masked, parts, strict=True)) else _copy_with(value, masked)


def _parts_of(value: Any) -> list[Any]:
    if isinstance(value, dict):
        return [*value, *value.values()]
    if isinstance(value, _COLLECTIONS):
        return list(value)
    if isinstance(value, Enum):
        return [value.value]
    if isinstance(value, re.Pattern):
        return [value.pattern]
    if fields := _fields_of(value):
        return list(fields.values())
    # ADK stores an exception in the state as its text.
    return [str(value)] if isinstance(value, (PurePath, BaseException)) else []


def _copy_with(value: Any, parts: list[Any]) -> Any:
    if isinstance(value, dict):
        pairs = zip(parts[: len(value)], parts[len(value) :], strict=True)
        return OrderedDict(pairs) if isinstance(value, OrderedDict) else dict(pairs)
    for kind in _COLLECTIONS:
        if isinstance(value, kind):
            return kind(parts)
    if isinstance(value, PurePath):
        return type(value)(*parts)
    if isinstance(value, re.Pattern):
        return re.compile(parts[0], value.flags)
    if isinstance(value, Enum) or not (fields := _fields_of(value)):
        return parts[0]
    changed = {name: new for (name, old), new in zip(fields.items(), parts, strict=True) if new is not old}
    duplicate = copy.copy(value)
    for name, new in changed.items():
        if isinstance(value, BaseModel):
            next(each for each in _field_dicts_of(duplicate) if name in each)[name] = new
        else:
            object.__setattr__(duplicate, name, new)
    return duplicate


def _fields_of(value: Any) -> dict[str, Any]:
    if isinstance(value, BaseModel):
        return {name: item for each in _field_dicts_of(value) for name, item in each.items()}
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {field.name: getattr(value, field.name, None) for field in dataclasses.fields(value)}
    return {}


def _field_dicts_of(model: BaseModel) -> list[dict[str, Any]]:
    """A computed field can show a private attribute."""
    return [vars(model), model.model_extra or {}, getattr(model, "__pydantic_private__", None) or {}]
