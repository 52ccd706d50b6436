"""
Builds an object as LangGraph's serializer does, by its constructor, which makes what cannot be stored. The object then
gets its stored state back, since a constructor need not give the same result twice.
"""

import dataclasses
from collections import deque
from contextlib import suppress
from enum import Enum
from typing import Any, NamedTuple

from pydantic import BaseModel, RootModel

from .attributes import attributes_of, fields_of, set_attribute
from .dict_kinds import is_dict, kind_of

_UNSET = object()


class StoredObject(NamedTuple):
    cls: type[Any]
    fields: dict[str, Any]
    fields_set: list[str]
    packed_attributes: dict[str, bytes]
    attributes: dict[str, Any]
    """Those that have been unpacked."""
    rebuilt: list[str]
    """The fields and attributes that only the constructor can give."""
    is_exact: bool
    """False if the writer has not kept the classes of containers, or not said which fields its model has dumped."""

    @staticmethod
    def of(cls: type, fields: dict[str, Any], fields_set: list[str], notes: dict[str, Any] | None) -> StoredObject:
        attributes, rebuilt = (notes or {}).get("attributes", {}), (notes or {}).get("rebuilt", [])
        return StoredObject(cls, fields, fields_set, attributes, {}, rebuilt, notes is not None)


def construct(stored: StoredObject) -> Any:
    """Returns None if the constructor refuses the fields, and the stored state can do without it."""
    try:
        if issubclass(stored.cls, BaseModel):
            return _model_of(stored)
        arguments = _copied(stored.fields)
        if dataclasses.is_dataclass(stored.cls):
            names = {each.name for each in dataclasses.fields(stored.cls) if each.init}
            arguments = {name: item for name, item in arguments.items() if name in names}
        instance = stored.cls(**arguments)
        # The items of a named tuple cannot be set afterwards.
        is_altered = isinstance(instance, tuple) and not all(
            _is_same(getattr(instance, name, item), item, stored.is_exact) for name, item in stored.fields.items()
        )
    except Exception as cause:
        if stored.rebuilt:
            needed = ", ".join(stored.rebuilt)
            raise ValueError(
                f"{stored.cls.__name__} needs its constructor for {needed}, which fails: {cause}"
            ) from cause
        return None
    return instance if type(instance) is stored.cls and not is_altered else None


def _model_of(stored: StoredObject) -> BaseModel:
    cls: type[BaseModel] = stored.cls
    try:
        given = _copied(stored.fields["root"] if issubclass(cls, RootModel) else stored.fields)
        model = cls.model_validate(given, by_alias=False, by_name=True)
    except Exception:
        required = (
            name for name, field in cls.__pydantic_fields__.items() if field.is_required() and not field.exclude
        )
        if not stored.fields.keys() >= {*required} or not stored.fields.keys().isdisjoint(stored.rebuilt):
            raise
        model = cls.model_construct(**_copied(stored.fields))
    object.__setattr__(model, "__pydantic_fields_set__", set(stored.fields_set))
    return model


def settle(instance: Any, stored: StoredObject) -> None:
    """Sets what differs from the stored state. The rest stays, since attributes may share it with each other."""
    is_model = isinstance(instance, BaseModel)
    built = fields_of(instance) if is_model else None
    for name, item in () if isinstance(instance, tuple) else stored.fields.items():
        own = getattr(instance, name, _UNSET) if built is None else built.get(name, _UNSET)
        if _is_same(own, item, stored.is_exact) or (is_model and _was_dumped(instance, name, stored)):
            continue
        if is_model and name not in stored.cls.__pydantic_fields__:
            if instance.__pydantic_extra__ is not None:
                instance.__pydantic_extra__[name] = _copied(item)
        elif name in getattr(stored.cls, "__dataclass_fields__", stored.fields):
            set_attribute(instance, name, _copied(item))
    if stored.attributes:
        attributes = attributes_of(instance)
        for name, item in stored.attributes.items():
            if not _is_same(attributes.get(name, _UNSET), item, True):
                set_attribute(instance, name, _copied(item))


def _was_dumped(model: BaseModel, name: str, stored: StoredObject) -> bool:
    if stored.is_exact:
        return name in stored.rebuilt
    with suppress(Exception):
        return _is_same(dumped_field(model, name), stored.fields[name], False)
    return False


def dumped_field(model: BaseModel, name: str) -> Any:
    """Raises KeyError if the model leaves the field out."""
    if isinstance(model, RootModel):
        return model.model_dump(by_alias=False)
    return model.model_dump(include={name}, by_alias=False, warnings=False)[name]


def _copied(value: Any) -> Any:
    """Copies the containers that a constructor can change in place, and shares the objects in them."""
    cls = type(value)
    if cls is list or cls is tuple:
        return cls(map(_copied, value))
    if cls is deque:
        return deque(map(_copied, value), value.maxlen)
    if is_dict(value):
        copy = value.copy()
        for key, item in value.items():
            copy[key] = _copied(item)
        return copy
    is_array = (cls.__module__, cls.__name__) == ("numpy", "ndarray")
    return value.copy() if cls is set or cls is bytearray or is_array else value


def _is_same(built: Any, stored: Any, is_exact: bool) -> bool:
    """Tells if `built` would be stored as `stored` was."""
    if built is stored:
        return True
    try:
        return _has_same_class(built, stored, is_exact) and _has_same_content(built, stored, is_exact)
    except Exception:
        # An array has no truth value, and objects can refer to each other.
        return False


def _has_same_class(built: Any, stored: Any, is_exact: bool) -> bool:
    cls = type(stored)
    if not is_exact and (cls, type(built)) in ((list, tuple), (bytes, bytearray)):
        return True
    if cls is dict:
        return isinstance(built, dict) and not (is_exact and kind_of(built))
    if isinstance(stored, dict):
        return isinstance(built, dict) and kind_of(built) == kind_of(stored)
    if cls in (list, str, int, bytes):
        # Their subclasses are stored as they are themselves.
        return isinstance(built, cls) and not isinstance(built, (bool, Enum))
    return type(built) is cls


def _has_same_content(built: Any, stored: Any, is_exact: bool) -> bool:
    if isinstance(stored, dict):
        built, stored = [*built.items()], [*stored.items()]
    if isinstance(stored, (list, tuple, deque)):
        if len(built) != len(stored) or getattr(built, "maxlen", None) != getattr(stored, "maxlen", None):
            return False
        return all(_is_same(left, right, is_exact) for left, right in zip(built, stored, strict=True))
    if isinstance(stored, (set, frozenset)):
        members = {each: each for each in built}
        return len(built) == len(stored) and all(_is_same(members[each], each, is_exact) for each in stored)
    if (fields := fields_of(stored)) is not None:
        own = (fields_of(built) or {}) | attributes_of(built)
        return all(_is_same(own[name], item, is_exact) for name, item in (fields | attributes_of(stored)).items())
    # Equal numbers and times can differ in their digits and zones.
    return bool(built == stored) and (isinstance(stored, (str, int, bytes)) or repr(built) == repr(stored))
