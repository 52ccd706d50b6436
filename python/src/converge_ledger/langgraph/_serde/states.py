"""A state that would be msgpack, as JSON along the paths to its shared lists. Its other fields stay msgpack."""

from collections import defaultdict
from collections.abc import Sequence
from typing import Any, NamedTuple

from langchain_core.messages import BaseMessage
from pydantic import BaseModel

from .allowed import AllowedTypes
from .attributes import attributes_of, fields_of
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
    """Returns None unless the value is a dataclass, or a Pydantic model other than a message, with only fields."""
    fields = None if isinstance(value, BaseMessage) else fields_of(value)
    return None if fields is None or attributes_of(value, fields) else fields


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
