"""Makes a dataclass of a message in JSON, by the names and annotations of its fields."""

from collections.abc import Callable, Hashable
from dataclasses import fields, is_dataclass
from datetime import date, datetime
from functools import cache
from types import NoneType
from typing import Any, cast, get_args, get_origin, get_type_hints

from .._wire.protobuf import Message
from .entry import time_of

type _Convert = Callable[[Any], Any]

_RENAMED = {
    "context": "contextId",
    "started": "startedAtNs",
    "ended": "endedAtNs",
    "updated": "updatedAtNs",
    "from_day": "from",
}
"""Any other field has its name in camel case, and a time also `Ns`."""

_SCALARS: dict[type, tuple[_Convert, object]] = {
    str: (str, ""),
    bool: (bool, False),
    int: (int, 0),
    float: (float, 0),
    datetime: (time_of, 0),
    date: (date.fromisoformat, "1970-01-01"),
}


def decode[T](kind: type[T], message: Message) -> T:
    """A field that the message lacks is None if it may be, and otherwise zero or empty, as in protobuf."""
    decoded: T = _decoder_of(cast(Hashable, kind))(message)
    return decoded


@cache
def _decoder_of(kind: Any) -> _Convert:
    hints = get_type_hints(kind)
    plan = [(each.name, *_source_of(each.name, hints[each.name])) for each in fields(kind)]

    def decode_fields(message: Message) -> object:
        # It sets the fields as a frozen class's __init__ does, without the cost of passing them.
        decoded = object.__new__(kind)
        for name, key, convert, absent in plan:
            value = message.get(key, absent)
            object.__setattr__(decoded, name, None if value is None else convert(value))
        return decoded

    return decode_fields


def _source_of(name: str, hint: Any) -> tuple[str, _Convert, object]:
    """Returns the key in the message, the conversion, and the value to convert if the key is missing."""
    is_optional = NoneType in get_args(hint)
    kind = get_args(hint)[0] if is_optional else hint
    first, *others = name.split("_")
    key = first + "".join(map(str.capitalize, others)) + ("Ns" if kind is datetime else "")
    convert, absent = _conversion_of(kind)
    return _RENAMED.get(name, key), convert, None if is_optional else absent


def _conversion_of(kind: Any) -> tuple[_Convert, object]:
    if is_dataclass(kind):
        return _decoder_of(cast(Hashable, kind)), {}
    if (collection := get_origin(kind)) in (list, tuple):
        convert, _ = _conversion_of(get_args(kind)[0])
        return lambda items: collection(map(convert, items)), ()
    return _SCALARS[kind]
