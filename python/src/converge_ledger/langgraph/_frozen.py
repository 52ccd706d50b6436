"""A history has the same messages in every turn. Copying them takes a fraction of the time of parsing them again."""

import marshal
from typing import Any, NamedTuple

from langchain_core.messages import BaseMessage
from langgraph.checkpoint.serde.types import _DeltaSnapshot

from ._serde.message_lists import is_plain_message
from ._serde.messages import assemble


class FrozenMessages(NamedTuple):
    classes: list[type[BaseMessage]]
    fields: bytes
    """Written by `marshal` in this process, never stored."""
    is_snapshot: bool

    def thaw(self) -> Any:
        """Returns a copy that shares nothing with other copies."""
        fields = marshal.loads(self.fields)
        messages = [assemble(cls, each, {}) for cls, each in zip(self.classes, fields, strict=True)]
        return _DeltaSnapshot(messages) if self.is_snapshot else messages


def freeze(value: Any) -> FrozenMessages | None:
    """Returns None unless the value is a list of messages with plain fields, or the snapshot of one."""
    is_snapshot = type(value) is _DeltaSnapshot
    messages = value.value if is_snapshot else value
    if type(messages) is not list or not all(map(is_plain_message, messages)):
        return None
    fields = marshal.dumps([message.__dict__ for message in messages])
    return FrozenMessages([type(message) for message in messages], fields, is_snapshot)
