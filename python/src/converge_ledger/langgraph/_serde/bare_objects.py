"""Objects that get their fields without a call of their constructors, validators, hooks or factories."""

import copy
import dataclasses
from collections import deque
from collections.abc import Callable, Mapping
from enum import Enum, Flag
from functools import lru_cache
from inspect import getattr_static, isdatadescriptor, isfunction, ismemberdescriptor
from typing import Any

from pydantic import BaseModel, Secret, SecretBytes, SecretStr
from pydantic_core import PydanticUndefined

SECRETS = (Secret, SecretBytes, SecretStr)
_DUMP_METHODS = ("model_dump", "dict", "_asdict")
_PLAIN_FACTORIES = (list, dict, set, frozenset, tuple, deque, str, bytes, int, float, bool)
_NO_DEFAULT = (dataclasses.MISSING, PydanticUndefined)
_Default = tuple[Any, Any]
"""A value and a factory, as a field declares them."""


def _cached(test: Callable[[type], bool]) -> Callable[[type], bool]:
    return lru_cache(1024)(test)


def is_pydantic_v1(cls: type) -> bool:
    return any(each.__name__ == "BaseModel" and each.__module__ == "pydantic.v1.main" for each in cls.__mro__)


def dump_of(value: Any) -> dict[str, Any] | None:
    """LangGraph stores any object that has one of the methods of a model."""
    method = _dump_method_of(type(value))
    dump = method and method(value)
    return dump if isinstance(dump, dict) else None


def restored(cls: type[Any], content: Any, fields_set: list[str]) -> Any:
    if issubclass(cls, Enum):
        return member_of(cls, content)
    if issubclass(cls, SECRETS):
        return _instance_of(cls, {"_secret_value": content})
    if type(content) is not dict:
        raise ValueError(f"stored data has a {type(content).__name__} in place of the fields of {cls.__name__}")
    if issubclass(cls, BaseModel):
        return _model_of(cls, content, fields_set)
    defaults: dict[str, _Default]
    if issubclass(cls, tuple):
        named: Any = cls
        defaults = {name: (named._field_defaults.get(name, dataclasses.MISSING), None) for name in named._fields}
        return tuple.__new__(cls, _completed(cls, content, defaults).values())
    if (fields := _dataclass_fields(cls)) is not None:
        defaults = {each.name: (each.default, each.default_factory) for each in fields}
        return _instance_of(cls, _completed(cls, content, defaults))
    if any(type(name) is not str or callable(getattr_static(cls, name, None)) for name in content):
        raise ValueError(f"stored data would replace a method of {cls.__name__}")
    if is_pydantic_v1(cls):
        return _instance_of(cls, {**content, **_private_defaults(cls), "__fields_set__": set(content)})
    return _instance_of(cls, content)


@_cached
def holds_data(cls: type) -> bool:
    """Tells if LangGraph's serializer stores objects of the class by their fields or their value."""
    if issubclass(cls, (BaseModel, Enum)) or _dataclass_fields(cls) is not None:
        return True
    return _dump_method_of(cls) is not None or isfunction(getattr_static(cls, "get_secret_value", None))


@_cached
def is_restorable(cls: type) -> bool:
    """A finalizer, a field that is a property, or an object stored in place of a method would run on stored data."""
    if any(name in vars(each) for each in cls.__mro__ for name in ("__del__", "__call__")):
        return False
    if issubclass(cls, (BaseModel, Enum, *SECRETS)):
        return True
    if issubclass(cls, tuple):
        return getattr_static(cls, "_field_defaults", None) is not None
    if (fields := _dataclass_fields(cls)) is not None:
        attributes = (getattr_static(cls, each.name, None) for each in fields)
        return _can_allocate(cls) and all(ismemberdescriptor(each) or not isdatadescriptor(each) for each in attributes)
    return is_pydantic_v1(cls) or (cls.__dictoffset__ != 0 and _dump_method_of(cls) is not None)


def _can_allocate(cls: type) -> bool:
    """An object with a base class that is written in C can need the constructor of that class."""
    try:
        _instance_of(cls, {})
    except TypeError:
        return False
    return True


def _dataclass_fields(cls: Any) -> tuple[dataclasses.Field[Any], ...] | None:
    return None if getattr_static(cls, "__dataclass_fields__", None) is None else dataclasses.fields(cls)


def _dump_method_of(cls: type) -> Any:
    return next((method for name in _DUMP_METHODS if isfunction(method := getattr_static(cls, name, None))), None)


def member_of(cls: type[Enum], value: Any) -> Enum:
    for member in cls.__members__.values():
        if type(member._value_) is type(value) and member._value_ == value:
            return member
    if type(value) is int and getattr_static(cls, "_missing_") is getattr_static(Flag, "_missing_"):
        return cls(value)
    raise ValueError(f"{cls.__name__} has no member with the stored value: add it")


def _model_of(cls: type[BaseModel], content: dict[str, Any], fields_set: list[str]) -> BaseModel:
    defaults = {name: (field.default, field.default_factory) for name, field in cls.model_fields.items()}
    # The writer leaves out an excluded field that it cannot store.
    absent = {name for name, field in cls.model_fields.items() if field.exclude and name not in content}
    declared = {name: each for name, each in defaults.items() if name not in absent or _plain_default(*each)}
    fields = _completed(cls, content, declared)
    extra = {name: item for name, item in content.items() if name not in fields}
    state = {
        "__pydantic_fields_set__": set(fields_set),
        "__pydantic_extra__": extra if cls.model_config.get("extra") == "allow" else None,
        "__pydantic_private__": _private_defaults(cls) if cls.__private_attributes__ else None,
    }
    model: BaseModel = _instance_of(cls, fields)
    for name, item in state.items():
        vars(BaseModel)[name].__set__(model, item)
    return model


def _private_defaults(model: Any) -> dict[str, Any]:
    return {
        name: found[0]
        for name, each in model.__private_attributes__.items()
        if (found := _plain_default(each.default, each.default_factory))
    }


def _completed(cls: type, content: dict[str, Any], defaults: Mapping[str, _Default]) -> dict[str, Any]:
    """Returns the declared fields. One that was added to the class since gets its default."""
    fields = {}
    for name, default in defaults.items():
        found = [content[name]] if name in content else _plain_default(*default)
        if not found:
            raise ValueError(f"a stored {cls.__name__} has no {name}: give that field a constant default")
        fields[name] = found[0]
    return fields


def _plain_default(value: Any, factory: Any) -> list[Any]:
    """Returns the default as the only item, or no item if there is none or it takes code of the class."""
    if any(factory is each for each in _PLAIN_FACTORIES):
        return [factory()]
    has_factory = factory is not None and factory is not dataclasses.MISSING
    # The name spares the import of `pydantic.v1`.
    is_v1_marker = (type(value).__module__, type(value).__name__) == ("pydantic.v1.fields", "UndefinedType")
    return [] if has_factory or is_v1_marker or any(value is each for each in _NO_DEFAULT) else [copy.deepcopy(value)]


def _instance_of(cls: type[Any], attributes: dict[str, Any]) -> Any:
    instance = (BaseException if issubclass(cls, BaseException) else object).__new__(cls)
    for name, item in attributes.items():
        slot: Any = getattr_static(cls, name, None)
        if ismemberdescriptor(slot):
            slot.__set__(instance, item)
        else:
            object.__getattribute__(instance, "__dict__")[name] = item
    return instance
