"""
Writes msgpack with the extension types of LangGraph's serializer, which packs the values that hold no others. It would
flatten nested models, and lose attributes and the classes of containers. See docs/reference/adapter-layouts.md.
"""

import datetime
import hashlib
import re
import zoneinfo
from collections import Counter, defaultdict, deque
from contextlib import suppress
from enum import Enum
from functools import cached_property
from inspect import getattr_static
from typing import Any

import ormsgpack
from langgraph.checkpoint.serde.jsonplus import JsonPlusSerializer
from langgraph.checkpoint.serde.types import _DeltaSnapshot
from langgraph.store.base import Item
from langgraph.types import Send
from pydantic import BaseModel

from .allowed import AllowedTypes, TypeNotAllowedError
from .attributes import attributes_of, fields_of
from .bare_objects import dump_of, holds_data, is_pydantic_v1, is_restorable
from .constructed import dumped_field
from .dict_kinds import kind_of
from .packed import (
    ARGUMENTS,
    DELTA_SNAPSHOT,
    KEYWORDS,
    NUMPY_ARRAY,
    ONE_ARGUMENT,
    PYDANTIC,
    PYDANTIC_V1,
    SCALARS,
    Extension,
    unpack,
)

_DATETIME_FIELDS = ("year", "month", "day", "hour", "minute", "second", "microsecond", "tzinfo", "fold")
_PACK_OPTIONS = ormsgpack.OPT_NON_STR_KEYS | ormsgpack.OPT_REPLACE_SURROGATES
_REMEMBERED_OBJECTS_MAX = 16_384
_LANGGRAPH = JsonPlusSerializer()
_REMEDY = "store plain data in its place, or let the constructor of its class or a cached_property make it"


def pack(value: Any, allowed: AllowedTypes) -> bytes:
    """Raises TypeError unless a reader gets the value back."""
    packer = _Packer(allowed)
    data = packer.pack(value)
    # Constructors can be slow, so each kind of gap is tried once.
    if untried := packer.gaps.keys() - allowed.filled_gaps:
        again = _Packer(allowed)
        try:
            again.pack(unpack(data, allowed))
        except Exception as cause:
            raise TypeError(f"{min(untried)} cannot be stored or rebuilt ({cause}): {_REMEDY}") from cause
        # A client that is made on first use is None until then.
        if lost := [gap for gap in packer.gaps - again.gaps if gap.partition(",")[0] not in again.unset]:
            raise TypeError(f"{min(lost)} cannot be stored, and no constructor rebuilds it: {_REMEDY}")
        allowed.filled_gaps |= untried
    return data


class _Packer:
    def __init__(self, allowed: AllowedTypes, owners: set[int] | None = None) -> None:
        """`owners` are the ids of the objects around an attribute that is packed."""
        self._allowed = allowed
        self._is_attribute = owners is not None
        # In an attribute, every object so far: it can lead back to its owner, and to another object by many paths.
        self._visited = owners or set()
        self._place = "a value"
        self.gaps = Counter[str]()
        """Describes what is not stored, and so must come from a constructor."""
        self.unset: set[str] = set()
        """The attributes that are None, each after the name of its class."""

    def pack(self, value: Any) -> bytes:
        return ormsgpack.packb(self._packable(value), option=_PACK_OPTIONS)

    def _packable(self, value: Any) -> Any:
        cls = type(value)
        if cls in SCALARS:
            return value
        if isinstance(value, list):
            return [self._packable(item) for item in value]
        if isinstance(value, dict):
            return self._packable_dict(value)
        if isinstance(value, Enum):
            return self._extension(ONE_ARGUMENT, cls, self._packable(value.value))
        if isinstance(value, bytes):
            return bytes(value)
        if isinstance(value, bytearray):
            return self._extension(ONE_ARGUMENT, cls, bytes(value))
        if cls is _DeltaSnapshot:
            return ormsgpack.Ext(DELTA_SNAPSHOT, self.pack(value.value))
        if isinstance(value, Item):
            return self._extension(PYDANTIC_V1, cls, self._packable(value.dict()))
        if isinstance(value, BaseModel) or holds_data(cls):
            return self._packable_object(value)
        if (parts := _parts_of(value)) is not None:
            return self._extension(parts[0], cls, self._packable(parts[1]))
        return self._packed_by_langgraph(value)

    def _packable_dict(self, value: dict[Any, Any]) -> Any:
        kind = kind_of(value)
        if kind is None and type(value) is defaultdict:
            self._note_gap(f"{self._place}, a defaultdict with a factory of its own,")
        if kind is None and all(type(key) in SCALARS for key in value):
            return {key: self._packable(item) for key, item in value.items()}
        pairs = [[self._packable(key), self._packable(item)] for key, item in value.items()]
        return self._extension(ONE_ARGUMENT, dict, pairs, *[{"kind": kind}] if kind else [])

    def _packable_object(self, value: Any) -> ormsgpack.Ext:
        cls = type(value)
        if not isinstance(value, BaseModel) and hasattr(cls, "get_secret_value"):
            if self._is_attribute:
                raise TypeError("a secret is stored only in a field")
            return self._extension(ONE_ARGUMENT, cls, self._packable(value.get_secret_value()))
        if id(value) in self._visited:
            raise TypeError(f"a {cls.__name__} contains itself")
        self._visited.add(id(value))
        place = self._place
        try:
            return self._packable_state(value)
        except TypeError as error:
            if type(error) is TypeNotAllowedError or self._is_attribute or (dump := dump_of(value)) is None:
                raise
            self._note_gap(f"what a {cls.__name__} does not dump")
            return self._extension(PYDANTIC_V1, cls, self._packable(dump))
        finally:
            self._place = place
            if not self._is_attribute:
                self._visited.remove(id(value))

    def _packable_state(self, value: Any) -> ormsgpack.Ext:
        cls = type(value)
        code, fields = _declared_fields_of(value)
        rebuilt: list[str] = []
        packable = {}
        for name, item in fields.items():
            if type(item) in SCALARS:
                packable[name] = item
                continue
            self._place = f"{cls.__name__}.{name}"
            try:
                packable[name] = self._packable(item)
            except TypeError as error:
                if code != PYDANTIC or type(error) is TypeNotAllowedError or self._is_attribute:
                    raise
                packable |= self._dumped(value, name, error)
                rebuilt += packable.keys() & {name}
        attributes: dict[str, bytes] = {}
        may_be_secret: list[str] = []
        for name, item in attributes_of(value, fields).items():
            declared = getattr_static(cls, name, ...)
            if isinstance(declared, cached_property):
                continue
            if item is None:
                self.unset.add(f"{cls.__name__}.{name}")
            try:
                attributes[name] = self._attribute_packer().pack(item)
                may_be_secret += [name] * (item is not None and not isinstance(item, (int, float)))
            except TypeError, ValueError, RecursionError:
                if declared is not None or self._is_attribute:
                    self._note_gap(f"{cls.__name__}.{name}, a {type(item).__name__},")
                rebuilt.append(name)
        if code != PYDANTIC and not is_restorable(cls):
            self._note_gap(f"a {cls.__name__}")
        content = [packable, *([sorted(value.model_fields_set)] if code == PYDANTIC else [])]
        if may_be_secret and not self._is_attribute and self._allowed.runs_code(cls):
            bare = self._extension(code, cls, *content, {"rebuilt": rebuilt})
            for name in self._made_by_constructor(cls, bare, {name: attributes[name] for name in may_be_secret}):
                del attributes[name]
                rebuilt.append(name)
        notes = {name: each for name, each in (("attributes", attributes), ("rebuilt", rebuilt)) if each}
        return self._extension(code, cls, *content, notes)

    def _made_by_constructor(self, cls: type, bare: ormsgpack.Ext, attributes: dict[str, bytes]) -> list[str]:
        """Such an attribute may be a key from the environment. If stored, it would leak, and outlive its rotation."""
        known = self._allowed.rebuilt_attributes
        key = cls, hashlib.sha256(ormsgpack.packb([bare, attributes])).digest()
        if (names := known.get(key)) is not None:
            return names
        names, made = [], {}
        with suppress(Exception):
            made = attributes_of(unpack(ormsgpack.packb(bare), self._allowed))
        for name, data in attributes.items():
            with suppress(KeyError, TypeError, ValueError, RecursionError):
                if self._attribute_packer().pack(made[name]) == data:
                    names.append(name)
        if len(known) >= _REMEMBERED_OBJECTS_MAX:
            known.clear()
        known[key] = names
        return names

    def _attribute_packer(self) -> _Packer:
        return self if self._is_attribute else _Packer(self._allowed, self._visited.copy())

    def _dumped(self, model: BaseModel, name: str, error: TypeError) -> dict[str, Any]:
        """The model may exclude a field that cannot be stored, or have a serializer for it."""
        if (field := type(model).__pydantic_fields__.get(name)) and field.exclude:
            return {}
        item = getattr(model, name)
        try:
            packable = self._packable(dumped_field(model, name))
        except KeyError, TypeError:
            raise error from None
        self._note_gap(f"{type(model).__name__}.{name}, a {type(item).__name__},")
        return {name: packable}

    def _note_gap(self, description: str) -> None:
        if self._is_attribute:
            raise TypeError("an attribute is stored whole or not at all")
        self.gaps[description] += 1

    def _extension(self, code: int, cls: type, *content: Any) -> ormsgpack.Ext:
        base = self._allowed.stored_class(cls)
        if base is not cls:
            content = (*content, {"class": self._allowed.name_of(cls)})
        return ormsgpack.Ext(code, ormsgpack.packb([*self._allowed.name_of(base), *content], option=_PACK_OPTIONS))

    def _packed_by_langgraph(self, value: Any) -> Any:
        cls = type(value)
        if self._is_attribute and isinstance(value, BaseException):
            raise TypeError("an exception would become text")
        _, data = _LANGGRAPH.dumps_typed(value)
        extension = ormsgpack.unpackb(data, ext_hook=Extension)
        if type(extension) is Extension and extension.code < NUMPY_ARRAY and cls is not re.Pattern:
            _, _, *rest = ormsgpack.unpackb(extension.data, ext_hook=ormsgpack.Ext, option=ormsgpack.OPT_NON_STR_KEYS)
            data = ormsgpack.packb(self._extension(extension.code, cls, *rest))
        loaded = unpack(data, self._allowed)
        if hasattr(loaded, "dtype") and (type(loaded) is not cls or loaded.dtype != value.dtype):
            raise TypeError(f"a {cls.__name__} of dtype {value.dtype} would lose its fields or class: use plain arrays")
        return ormsgpack.unpackb(data, ext_hook=ormsgpack.Ext)


def _declared_fields_of(value: Any) -> tuple[int, dict[str, Any]]:
    """Returns the extension type and the fields. Raises TypeError if the object has only what it dumps."""
    if (fields := fields_of(value)) is not None:
        return PYDANTIC if isinstance(value, BaseModel) else KEYWORDS, fields
    if isinstance(value, tuple) and hasattr(value, "_asdict"):
        return KEYWORDS, value._asdict()
    if is_pydantic_v1(type(value)):
        return PYDANTIC_V1, vars(value)
    if (dump := dump_of(value)) is not None and dump.keys() == getattr(value, "__dict__", {}).keys():
        return KEYWORDS, vars(value)
    raise TypeError(f"a {type(value).__name__} has no fields")


def _parts_of(value: Any) -> tuple[int, Any] | None:
    """Returns the extension type and the arguments of a built-in object of which LangGraph would lose something."""
    if isinstance(value, (tuple, set, frozenset)):
        return ONE_ARGUMENT, list(value)
    if isinstance(value, deque):
        return ARGUMENTS, [list(value), *[value.maxlen] * (value.maxlen is not None)]
    if isinstance(value, Send):
        return KEYWORDS, {name: getattr(value, name) for name in Send.__slots__}
    if isinstance(value, datetime.datetime):
        # The ISO text has only the offset.
        has_named_zone = type(zone := value.tzinfo) is zoneinfo.ZoneInfo and zone.key
        if has_named_zone or type(value) is not datetime.datetime:
            parts = {name: getattr(value, name) for name in _DATETIME_FIELDS}
            offset = None if has_named_zone else value.utcoffset()
            return KEYWORDS, parts if offset is None else parts | {"tzinfo": datetime.timezone(offset)}
    return None
