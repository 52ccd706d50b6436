"""A state that would be msgpack, as JSON along the paths to its shared lists. Its other fields stay msgpack."""

import dataclasses
from collections import defaultdict
from collections.abc import Sequence
from typing import Any, NamedTuple

from langchain_core.messages import BaseMessage
from pydantic import BaseModel

from .allowed import AllowedTypes
from .messages import DEFAULTS
from .trees import NotJsonError, may_be_record, packed_record, state_record, tree_of

Path = tuple[str | int, ...]
FIELDS_PATH = ("kwargs", "fields")
"""From the record of a state to its fields."""


class CutState(NamedTuple):
    original: Any
    fields: dict[str, Any]
    """Without the beginnings of their lists."""


def fields_of_state(value: Any) -> dict[str, Any] | None:
    """Returns None unless the value is a dataclass, or a Pydantic model other than a message."""
    if isinstance(value, BaseModel) and not isinstance(value, BaseMessage):
        declared = {name: item for name, item in value.__dict__.items() if name in type(value).model_fields}
        return {**declared, **(value.__pydantic_extra__ or {})}
    if dataclasses.is_dataclass(value) and not isinstance(value, type):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    return None


def tree_along(value: Any, paths: Sequence[Path], allowed: AllowedTypes) -> Any:
    """Raises NotJsonError if a dict on a path looks like a record."""
    if not paths:
        is_exact = value is None or type(value) in (str, int, bool) or type(value) in DEFAULTS
        return tree_of(value, allowed) if is_exact else packed_record(value, allowed)
    if type(value) is CutState:
        state = value.original
        trees = tree_along(value.fields, [path[len(FIELDS_PATH) :] for path in paths], allowed)
        fields_set = sorted(state.model_fields_set) if isinstance(state, BaseModel) else None
        return state_record(*allowed.stored_name(type(state)), trees, fields_set)
    below: defaultdict[str | int, list[Path]] = defaultdict(list)
    for path in filter(None, paths):
        below[path[0]].append(path[1:])
    if not isinstance(value, dict):
        return [tree_along(item, below[index], allowed) for index, item in enumerate(value)]
    if may_be_record(value):
        raise NotJsonError
    return {name: tree_along(item, below[name], allowed) for name, item in value.items()}
