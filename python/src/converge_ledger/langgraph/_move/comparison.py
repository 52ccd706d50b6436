"""Compares what the two sides return. Messages name places and classes, and never show a value."""

import dataclasses
from collections import deque
from enum import Enum
from typing import Any

from langgraph.checkpoint.serde.types import _DeltaSnapshot
from langgraph.types import Send
from pydantic import BaseModel

from .._versions import with_text_versions
from .history import Saved

_SCALARS = (str, int, bool, bytes, type(None))


def checkpoint_difference(source: Saved, target: Saved, allows_plain: bool) -> str | None:
    # `prune` in PostgreSQL removes the id of a parent.
    if source.parent_id and target.parent_id and source.parent_id != target.parent_id:
        return "its parent differs"
    return difference(_compared(source, target), _compared(target, source), allows_plain)


def _compared(saved: Saved, other: Saved) -> dict[str, Any]:
    checkpoint = with_text_versions(saved.checkpoint)
    # PostgreSQL also returns a snapshot with the later checkpoints that have its version.
    values = {
        channel: value
        for channel, value in checkpoint["channel_values"].items()
        if type(value) is not _DeltaSnapshot
        or channel in other.checkpoint["channel_values"]
        or channel not in other.checkpoint["channel_versions"]
    }
    return {**checkpoint, "channel_values": values, "metadata": saved.metadata}


def difference(source: Any, target: Any, allows_plain: bool, path: str = "") -> str | None:
    """Returns where two values differ. As in LangGraph's checkpointers, a tuple is the same as a list."""
    if type(source) in _SCALARS and type(target) is type(source):
        return None if source == target else f"{path or 'the value'} differs"
    left, right = _content_of(source), _content_of(target)
    kinds = _kind_of(source), _kind_of(target)
    if kinds[0] is not kinds[1] and not (allows_plain and type(left) is type(right) is dict):
        remedy = " (--allow-plain accepts that)" if dict in kinds and type(left) is type(right) else ""
        return f"{path} is a {kinds[0].__name__} in the source and a {kinds[1].__name__} in the target{remedy}"
    if type(left) is dict:
        if left.keys() != right.keys():
            return f"{path or 'it'} has other keys"
        pairs = [(key, item, right[key]) for key, item in left.items()]
    elif type(left) is list:
        if len(left) != len(right):
            return f"{path or 'it'} has {len(left)} items in the source and {len(right)} in the target"
        pairs = [(index, item, right[index]) for index, item in enumerate(left)]
    else:
        # NaN is unequal to itself.
        return None if left == right or (left != left and right != right) else f"{path or 'the value'} differs"
    for key, one, other in pairs:
        if found := difference(one, other, allows_plain, f"{path}[{key!r:.50}]"):
            return found
    return None


def _kind_of(value: Any) -> type:
    cls = type(value)
    if isinstance(value, Enum) or hasattr(value, "_asdict"):
        return cls
    if isinstance(value, (list, tuple)):
        return list
    return bytes if cls is bytearray else next((each for each in (dict, str) if isinstance(value, each)), cls)


def _content_of(value: Any) -> Any:
    if isinstance(value, dict):
        return dict(value)
    if isinstance(value, (list, tuple, deque)):
        return list(value)
    if isinstance(value, BaseModel):
        return {**value.__dict__, **(value.__pydantic_extra__ or {})}
    if isinstance(value, Enum):
        return value
    if dataclasses.is_dataclass(value):
        return {field.name: getattr(value, field.name) for field in dataclasses.fields(value)}
    if isinstance(value, Send):
        return {name: getattr(value, name) for name in Send.__slots__}
    if hasattr(value, "dtype"):
        return [str(value.dtype), value.shape, value.tobytes()]
    if hasattr(value, "__dict__") and not any("__eq__" in vars(each) for each in type(value).__mro__[:-1]):
        return dict(vars(value))
    return value
