"""
LangGraph hands over all messages of a thread at every step, and asks for all of them at every turn. Comparing a
message with a template, or copying it from one, takes a fraction of the time of serializing or parsing it.
"""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from operator import attrgetter, is_
from typing import Any, NamedTuple

import ormsgpack
from langchain_core.messages import BaseMessage

from .allowed import AllowedTypes
from .messages import DEFAULTS, assemble
from .trees import ONLY_EXACT_TYPES, NotJsonError, copy_of, tree_of, value_of

_MESSAGE_LIST_START = b'[{"lc":1,"type":"constructor","id":["langchain_core","messages",'
_SCALARS = frozenset([str, int, float, bool, type(None)])
_EMPTY: dict[type, Any] = {dict: {}, list: []}
"""All templates have these same two, so that a comparison reads less memory."""
_CLASSES = frozenset(DEFAULTS)
_fields_of, _extra_of = attrgetter("__dict__"), attrgetter("__pydantic_extra__")


class Template(NamedTuple):
    """One item of a stored list. No caller ever gets a part of a template that can be changed."""

    cls: type[BaseMessage] | None
    """None unless the item is a message whose fields are plain data."""
    data: Any
    """The fields of that message, or the JSON data of another item."""
    containers: tuple[str, ...]
    """The fields that are lists or dicts."""


@dataclass(slots=True)
class MessageColumns:
    """The classes and the fields of messages as two lists, which Python compares at native speed."""

    classes: list[Any]
    fields: list[Any]
    _packed: bytes | None = None

    @staticmethod
    def of_templates(templates: Sequence[Template]) -> MessageColumns:
        return MessageColumns([each.cls for each in templates], [each.data for each in templates])

    @staticmethod
    def of_items(items: Sequence[Any]) -> MessageColumns | None:
        """Returns None unless all items are messages without extra fields."""
        if not items or type(items[0]) not in DEFAULTS:
            return None
        classes = list(map(type, items))
        if not _CLASSES.issuperset(classes) or any(map(_extra_of, items)):
            return None
        return MessageColumns(classes, list(map(_fields_of, items)))

    def has_at(self, start: int, stored: MessageColumns) -> bool:
        """After False, `are_equal` may still find that the messages would be stored alike."""
        place = slice(start, start + len(stored.classes))
        if self.classes[place] != stored.classes:
            return False
        fields = self.fields[place]
        if all(map(is_, fields, stored.fields, strict=True)):
            return True
        # `==` would take 1, 1.0 and True for the same value.
        try:
            stored._packed = stored._packed or ormsgpack.packb(stored.fields)
            if ormsgpack.packb(fields, option=ONLY_EXACT_TYPES) != stored._packed:
                return False
        except TypeError:
            return False
        # Joined pieces have the same templates, for which a comparison of identities is enough.
        self.fields[place] = stored.fields
        return True


def templates_of(text: bytes, allowed: AllowedTypes) -> list[Template] | None:
    """Returns None unless the JSON text is a list that begins with a message."""
    if not text.startswith(_MESSAGE_LIST_START):
        return None
    return [_template_of(tree, allowed) for tree in json.loads(text)]


def _template_of(tree: Any, allowed: AllowedTypes) -> Template:
    item = value_of(tree, allowed)
    if not is_plain_message(item):
        return Template(None, tree, ())
    fields = item.__dict__
    containers = tuple([name for name, value in fields.items() if type(value) in _EMPTY])
    for name in containers:
        fields[name] = fields[name] or _EMPTY[type(fields[name])]
    return Template(type(item), fields, containers)


def is_plain_message(item: Any) -> bool:
    return type(item) in DEFAULTS and not item.__pydantic_extra__ and _is_plain(item.__dict__)


def _is_plain(value: Any) -> bool:
    cls = type(value)
    if cls is dict or cls is list:
        for item in value.values() if cls is dict else value:
            if type(item) not in _SCALARS and not _is_plain(item):
                return False
        return True
    return cls in _SCALARS


def items_of(templates: Sequence[Template], allowed: AllowedTypes) -> list[Any]:
    return [value_of(data, allowed) if cls is None else _message(cls, data, names) for cls, data, names in templates]


def trees_of(templates: Sequence[Template]) -> list[Any]:
    """Returns items for a tree that goes to `value_of`, which copies JSON data and leaves messages as they are."""
    return [data if cls is None else _message(cls, data, names) for cls, data, names in templates]


def _message(cls: type[BaseMessage], data: dict[str, Any], containers: tuple[str, ...]) -> BaseMessage:
    fields = data.copy()
    for name in containers:
        value = fields[name]
        fields[name] = copy_of(value) if value else value.copy()
    return assemble(cls, fields, {})


def are_equal(templates: Sequence[Template], items: Sequence[Any], allowed: AllowedTypes) -> bool:
    if len(templates) != len(items):
        return False
    try:
        for (cls, data, _), item in zip(templates, items, strict=True):
            if cls is None:
                if not _is_same_tree(tree_of(item, allowed), data):
                    return False
                continue
            if type(item) is not cls or item.__pydantic_extra__:
                return False
            if item.id != data["id"] or not _is_same_tree(tree_of(item.__dict__, allowed), data):
                return False
    except NotJsonError, TypeError, ValueError:
        # Serializing names the fault of an item.
        return False
    return True


def _is_same_tree(left: Any, right: Any) -> bool:
    cls = type(left)
    if cls is not type(right):
        return False
    if cls is dict:
        return len(left) == len(right) and all(key in right and _is_same_tree(left[key], right[key]) for key in left)
    if cls is list:
        return len(left) == len(right) and all(map(_is_same_tree, left, right, strict=True))
    return bool(left.hex() == right.hex() if cls is float else left == right)
