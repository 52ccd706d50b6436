"""The JSON of a session's entries."""

import json
import uuid
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from google.adk.events import Event, EventActions
from google.adk.sessions import Session, State
from pydantic import TypeAdapter

from .._adapters.surrogates import model_json, parse_json
from .._client.json_values import json_bytes

CREATED = "created"
EVENT = "event"
_EVENTS = "events"
LINK_KEYS = (CREATED, EVENT, _EVENTS)

_event = TypeAdapter(Event)
_event_list = TypeAdapter(list[Event])


@dataclass
class Change:
    """The effect of one entry: the session's new update time, and the values by scope, without their prefixes."""

    time: float
    session: dict[str, Any] = field(default_factory=dict)
    app: dict[str, Any] = field(default_factory=dict)
    user: dict[str, Any] = field(default_factory=dict)

    def add(self, delta: Mapping[str, Any]) -> None:
        for name, value in delta.items():
            if name.startswith(State.APP_PREFIX):
                self.app[name.removeprefix(State.APP_PREFIX)] = value
            elif name.startswith(State.USER_PREFIX):
                self.user[name.removeprefix(State.USER_PREFIX)] = value
            else:
                self.session[name] = value


def encode_created(session: Session) -> bytes:
    return json_bytes(
        {
            "app_name": session.app_name,
            "user_id": session.user_id,
            "id": session.id,
            "timestamp": session.last_update_time,
            "state": _storable(session.state),
            # Without it, the ledger could take an equal entry of a second creator for a retry of the first.
            "attempt": uuid.uuid4().hex,
        }
    )


def encode_events(events: Sequence[Event]) -> tuple[str, bytes]:
    """Returns the key and the payload of one entry with all the events, so that all or none are stored."""
    texts = [model_json(_without_temp_state(event), exclude_none=True) for event in events]
    if len(texts) == 1:
        return EVENT, texts[0].encode()
    return _EVENTS, f"[{','.join(texts)}]".encode()


def events_in(key: str, payload: bytes) -> list[Event]:
    if key == CREATED:
        return []
    return [parse_json(_event, payload)] if key == EVENT else parse_json(_event_list, payload)


def change_in(key: str, payload: bytes) -> Change:
    value = json.loads(payload)
    items = value if key == _EVENTS else [value]
    change = Change(items[-1]["timestamp"])
    for item in items:
        change.add(item["state"] if key == CREATED else item["actions"]["state_delta"])
    return change


def _without_temp_state(event: Event) -> Event:
    if not event.actions.state_delta:
        return event
    actions = event.actions.model_copy(update={"state_delta": _storable(event.actions.state_delta)})
    return event.model_copy(update={"actions": actions})


def _storable(state: Mapping[str, Any]) -> dict[str, Any]:
    """Drops `temp:` values, and converts the others to JSON values by ADK's own rules."""
    kept = {name: value for name, value in state.items() if not name.startswith(State.TEMP_PREFIX)}
    text = model_json(EventActions(state_delta=kept), include={"state_delta"})
    converted: dict[str, Any] = json.loads(text)["state_delta"]
    return converted
