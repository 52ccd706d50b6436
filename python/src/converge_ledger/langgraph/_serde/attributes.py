"""The state of an object: its declared fields, and the other attributes that its code has set."""

import dataclasses
from collections.abc import Container
from inspect import getattr_static, isdatadescriptor, ismemberdescriptor
from typing import Any

from pydantic import BaseModel


def fields_of(value: Any) -> dict[str, Any] | None:
    """Returns None unless the value is a Pydantic model or a dataclass."""
    if isinstance(value, BaseModel):
        declared = type(value).__pydantic_fields__
        fields = {name: item for name, item in value.__dict__.items() if name in declared}
        return fields | (value.__pydantic_extra__ or {})
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    return None


def attributes_of(value: Any, fields: Container[str] = ()) -> dict[str, Any]:
    """Leaves out `fields`, and the attributes of Python and Pydantic themselves."""
    if isinstance(value, BaseModel):
        parts: Any = value.__dict__, value.__pydantic_private__
    else:
        state = object.__getstate__(value)
        parts = state if type(state) is tuple else [state]
    return {
        name: item
        for part in parts
        if part
        for name, item in part.items()
        if name not in fields and not (name.startswith("__") and name.endswith("__"))
    }


def set_attribute(instance: Any, name: str, item: Any, *, may_hide_method: bool = True) -> None:
    """Sets a field or another attribute without a call of the object's code."""
    cls = type(instance)
    declared: Any = getattr_static(cls, name, None)
    if not may_hide_method and (callable(declared) or name.startswith("__")):
        raise ValueError(f"stored data would replace a method of {cls.__name__}")
    if issubclass(cls, BaseModel) and name in cls.__private_attributes__:
        object.__getattribute__(instance, "__pydantic_private__")[name] = item
    elif ismemberdescriptor(declared):
        declared.__set__(instance, item)
    elif not isdatadescriptor(declared):
        object.__getattribute__(instance, "__dict__")[name] = item
