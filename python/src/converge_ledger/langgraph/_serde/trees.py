"""Values as JSON data. Objects are the `lc` records of LangChain and LangGraph for JavaScript."""

import base64
import math
from enum import Enum
from typing import Any

import ormsgpack
from langchain_core.documents import Document
from langgraph.checkpoint.serde.types import _DeltaSnapshot

from .allowed import AllowedTypes
from .bare_objects import holds_data
from .dict_kinds import KINDS_BY_CLASS, dict_of_kind, is_dict, kind_of
from .messages import DEFAULTS, MESSAGE_CLASSES, arguments_of, message_of
from .packed import object_with, plain, unpack
from .packing import pack

_ESCAPED = "__lc_escaped__"
_RECORD_KEYS = frozenset(["lc", _ESCAPED])
_MESSAGE_IDS = {("langchain_core", "messages", cls.__name__): cls for cls in MESSAGE_CLASSES}
# JavaScript refuses these, and so never takes them for plain data.
_DOCUMENT_ID = ("converge_ledger", "Document")
_PACKED_ID = ("converge_ledger", "msgpack")
_STATE_ID = ("converge_ledger", "state")
_UNDEFINED = {"lc": 2, "type": "undefined"}
_KIND_PREFIX = "__python__:"
"""Begins the name of an undefined member that tells the kind of a dict. Readers leave out undefined members."""
ONLY_EXACT_TYPES = (
    ormsgpack.OPT_PASSTHROUGH_DATACLASS
    | ormsgpack.OPT_PASSTHROUGH_DATETIME
    | ormsgpack.OPT_PASSTHROUGH_ENUM
    | ormsgpack.OPT_PASSTHROUGH_SUBCLASS
    | ormsgpack.OPT_PASSTHROUGH_UUID
)


class NotJsonError(Exception):
    """JSON would not give the value back."""


def has_only_built_in_types(value: Any) -> bool:
    """Tells at native speed whether a value is made of scalars, lists, tuples, and dicts whose keys are text."""
    try:
        ormsgpack.packb(value, option=ONLY_EXACT_TYPES)
    except TypeError:
        return False
    return True


def may_be_record(members: dict[Any, Any]) -> bool:
    return "lc" in members or _ESCAPED in members


def tree_of(value: Any, allowed: AllowedTypes) -> Any:
    cls = type(value)
    if cls is str or cls is int or cls is bool or value is None or (cls is float and math.isfinite(value)):
        return value
    if isinstance(value, list) or cls is tuple:
        return [tree_of(item, allowed) for item in value]
    if isinstance(value, dict):
        members: dict[str, Any] = {}
        if cls in KINDS_BY_CLASS:
            if (kind := kind_of(value)) is None:
                raise NotJsonError
            members[_KIND_PREFIX + kind] = _UNDEFINED
        for key, item in value.items():
            if type(key) is not str or key in _RECORD_KEYS:
                raise NotJsonError
            members[key] = item if type(item) is str or type(item) is int else tree_of(item, allowed)
        return members
    if cls in DEFAULTS:
        return _record(("langchain_core", "messages", cls.__name__), _field_trees(arguments_of(value), allowed))
    if cls is Document:
        fields = {"page_content": value.page_content, "metadata": value.metadata, "id": value.id}
        return _record(_DOCUMENT_ID, _field_trees(fields, allowed))
    if cls is _DeltaSnapshot:
        return {"lc": 2, "type": "delta_snapshot", "value": tree_of(value.value, allowed)}
    if cls is set and all(type(item) is str for item in value):
        return {"lc": 2, "type": "constructor", "id": ["Set"], "args": [sorted(value)]}
    # LangGraph's own serializer stores these two as text too.
    if isinstance(value, str) and not isinstance(value, Enum):
        return str.__str__(value)
    if isinstance(value, BaseException) and not holds_data(cls):
        return repr(value)
    raise NotJsonError


def _field_trees(fields: dict[str, Any], allowed: AllowedTypes) -> dict[str, Any]:
    """Packs only the fields that need it, so that one date in one message does not turn a whole chat into msgpack."""
    trees = {}
    for name, value in fields.items():
        try:
            trees[name] = value if type(value) is str else tree_of(value, allowed)
        except NotJsonError:
            trees[name] = packed_record(value, allowed)
    return trees


def packed_record(value: Any, allowed: AllowedTypes) -> dict[str, Any]:
    return _record(_PACKED_ID, {"base64": base64.b64encode(pack(value, allowed)).decode()})


def state_record(module: str, name: str, field_trees: Any, fields_set: list[str] | None) -> dict[str, Any]:
    """A Pydantic model or a dataclass. Only for shared values, since version 0.4.0 cannot read it."""
    return _record(_STATE_ID, {"module": module, "name": name, "fields": field_trees, "fields_set": fields_set})


def _record(path: tuple[str, ...], arguments: dict[str, Any]) -> dict[str, Any]:
    return {"lc": 1, "type": "constructor", "id": list(path), "kwargs": arguments}


def value_of(tree: Any, allowed: AllowedTypes) -> Any:
    """Shares no list or dict with the tree."""
    cls = type(tree)
    if cls is list:
        return [value_of(item, allowed) for item in tree]
    if cls is not dict:
        return tree
    if "lc" in tree:
        match tree:
            case {"lc": 1, "type": "constructor", "id": [*path]}:
                return _object_of(tuple(path), _members_of(tree.get("kwargs", {}), allowed), allowed)
            case {"lc": 2, "type": "undefined"}:
                return None
            case {"lc": 2, "type": "delta_snapshot", "value": value}:
                return _DeltaSnapshot(value_of(value, allowed))
            case {"lc": 2, "type": "constructor", "id": ["Set"], "args": [[*items]]}:
                return {value_of(item, allowed) for item in items}
            case {"lc": 2, "type": "constructor", "id": ["Uint8Array"], "args": [[*items]]}:
                return bytes(items)
            case {"lc": 1 | 2, "type": "constructor" | "secret" | "not_implemented" as kind, "id": path}:
                raise ValueError(f"stored JSON names the {kind} {path!r:.200}, which the saver does not load")
    elif _ESCAPED in tree and len(tree) == 1:
        return copy_of(tree[_ESCAPED])
    return _members_of(tree, allowed)


def _members_of(tree: dict[str, Any], allowed: AllowedTypes) -> dict[str, Any]:
    members, kind = {}, None
    for key, item in tree.items():
        if type(item) is not dict and type(item) is not list:
            members[key] = item
        elif item != _UNDEFINED:
            members[key] = value_of(item, allowed)
        elif key.startswith(_KIND_PREFIX):
            kind = key.removeprefix(_KIND_PREFIX)
    return members if kind is None else dict_of_kind(kind, members)


def _object_of(path: tuple[str, ...], arguments: dict[str, Any], allowed: AllowedTypes) -> Any:
    if path in _MESSAGE_IDS:
        return message_of(_MESSAGE_IDS[path], arguments)
    if path == _DOCUMENT_ID:
        # Validation converts each argument, and shows a wrong one by its `repr`.
        plain([item for name, item in arguments.items() if name != "metadata" or not is_dict(item)], allowed)
        document = Document(**arguments)
        if type(arguments.get("metadata")) in KINDS_BY_CLASS:
            document.metadata = arguments["metadata"]
        return document
    if path == _STATE_ID:
        return object_with(
            arguments["module"], arguments["name"], arguments["fields"], arguments["fields_set"], allowed
        )
    if path == _PACKED_ID:
        return unpack(base64.b64decode(plain(arguments["base64"], allowed)), allowed)
    raise ValueError(f"stored JSON names the constructor {list(path)!r:.200}, which the saver does not load")


def copy_of(tree: Any) -> Any:
    cls = type(tree)
    if cls is dict:
        members = tree.copy()
        for key, item in tree.items():
            if type(item) is dict or type(item) is list:
                members[key] = copy_of(item)
        return members
    return [copy_of(item) for item in tree] if cls is list else tree
