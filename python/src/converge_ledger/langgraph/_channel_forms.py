"""LangGraph's own channels, in the form that its JavaScript version gives them."""

from typing import Any

from langgraph.checkpoint.serde.types import INTERRUPT, TASKS, _DeltaSnapshot
from langgraph.types import Interrupt, Send

from ._plain import is_plain, is_text

_INTERRUPT_FIELDS = {"id", "value", "response_schema"}


def stored_form(channel: str, value: Any) -> Any:
    if channel not in (TASKS, INTERRUPT):
        return value
    if isinstance(value, (list, tuple)):
        return [stored_form(channel, item) for item in value]
    if type(value) is Send and value.timeout is None:
        return {"node": value.node, "args": value.arg}
    if type(value) is Interrupt:
        schema = value.response_schema
        return {"id": value.id, "value": value.value, **({} if schema is None else {"response_schema": schema})}
    return value


def live_form(channel: str, value: Any) -> Any:
    if type(value) is dict and len(value) == 2 and "value" in value:
        # JavaScript writes this form if a program has two copies of LangGraph's checkpoint package.
        name: Any = value.get("lg_name")
        if is_text(name) and name == "DeltaSnapshot":
            return _DeltaSnapshot(value["value"])
    if channel.startswith("join:") and is_plain(value):
        match value:
            case [list(seen) | set(seen), bool(finished)]:
                return set(seen), finished
            case list(seen):
                return set(seen)
    if channel in (TASKS, INTERRUPT) and type(value) is list:
        return [live_form(channel, item) for item in value]
    if channel == TASKS and type(value) is dict and is_text(value.get("node")):
        return Send(value["node"], value.get("args"))
    if channel == INTERRUPT and type(value) is dict and is_text(value.get("id")) and value.keys() <= _INTERRUPT_FIELDS:
        fields: dict[str, Any] = {"value": None, **value}
        return Interrupt(**fields)
    return value
