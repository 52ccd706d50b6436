"""LangChain's messages as the constructor arguments that its JavaScript version writes and reads."""

from typing import Any

from langchain_core import messages
from langchain_core.messages import BaseMessage

from .dict_kinds import is_dict

MESSAGE_CLASSES: tuple[type[BaseMessage], ...] = (
    *(messages.AIMessage, messages.AIMessageChunk, messages.ChatMessage, messages.ChatMessageChunk),
    *(messages.FunctionMessage, messages.FunctionMessageChunk, messages.HumanMessage, messages.HumanMessageChunk),
    *(messages.SystemMessage, messages.SystemMessageChunk, messages.ToolMessage, messages.ToolMessageChunk),
    messages.RemoveMessage,
)
_PART_TYPES = {
    "tool_calls": "tool_call",
    "invalid_tool_calls": "invalid_tool_call",
    "tool_call_chunks": "tool_call_chunk",
}
_REQUIRED = object()


def _defaults_of(cls: type[BaseMessage]) -> dict[str, Any]:
    defaults = {
        name: _REQUIRED if field.is_required() else field.get_default(call_default_factory=True)
        for name, field in cls.model_fields.items()
    }
    # The constructor draws an id, but a stored message without one must be the same at each read.
    return {**defaults, "id": None}


DEFAULTS = {cls: _defaults_of(cls) for cls in MESSAGE_CLASSES}


def arguments_of(message: BaseMessage) -> dict[str, Any]:
    """Leaves out the fields that are empty by default and in the message."""
    defaults = DEFAULTS[type(message)]
    arguments = {}
    for name, value in message.__dict__.items():
        default = defaults.get(name, _REQUIRED)
        if type(value) is not type(default) or value != default or (value and name != "type"):
            arguments[name] = value
    return {**arguments, **(message.__pydantic_extra__ or {})}


def message_of(cls: type[BaseMessage], arguments: dict[str, Any]) -> BaseMessage:
    """Takes over `arguments`. Runs no validator, since those of LangChain change some messages."""
    if "content" not in arguments:
        arguments["content"] = arguments.pop("content_blocks", _REQUIRED)
    fields = {}
    for name, default in DEFAULTS[cls].items():
        value = arguments.pop(name, default)
        if value is _REQUIRED:
            raise ValueError(f"a stored {cls.__name__} has no {name}")
        fields[name] = type(value)() if value is default and isinstance(value, (dict, list)) else value
    for name, part_type in _PART_TYPES.items():
        if (parts := fields.get(name)) is None:
            continue
        if type(parts) not in (list, tuple) or not all(map(is_dict, parts)):
            raise ValueError(f"a stored {cls.__name__} has something else in place of a list of dicts as its {name}")
        for part in parts:
            part.setdefault("type", part_type)
    return assemble(cls, fields, arguments)


_new = object.__new__
_set = object.__setattr__


def assemble(cls: type[BaseMessage], fields: dict[str, Any], extra: dict[str, Any]) -> BaseMessage:
    """Does what `model_construct` does for complete fields, in a tenth of its time."""
    message = _new(cls)
    _set(message, "__dict__", fields)
    _set(message, "__pydantic_extra__", extra)
    _set(message, "__pydantic_fields_set__", {*fields})
    _set(message, "__pydantic_private__", None)
    return message
