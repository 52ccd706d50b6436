"""Half an emoji, as a text that JavaScript has cut may end with."""

import enum
import re
from collections import OrderedDict, deque
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from google.adk.memory.memory_entry import MemoryEntry
from google.adk.runners import Runner
from google.genai import types
from pydantic import BaseModel, computed_field

from adk_services.agent import EVERY_BYTE, IDS, USER, event, load, noting_agent, say

CUT = "fern \\ud83d \ud83d"


async def test_events_and_all_scopes_of_state_keep_a_lone_surrogate(sessions, caplog):
    ids = {"app_name": CUT, "user_id": CUT, "session_id": f"{CUT}."}
    state = {scope + CUT: {CUT: [CUT]} for scope in ("", "app:", "user:")}
    session = await sessions.create_session(**ids, state=state)
    answer = event(author=CUT, custom_metadata={CUT: CUT})
    answer.content.parts += [
        types.Part.from_function_response(name="f", response={CUT: {CUT: CUT}}),
        types.Part.from_bytes(data=EVERY_BYTE, mime_type="image/png"),
    ]
    await sessions.append_events(session=session, events=[answer, event(CUT)])
    # Enough for snapshots.
    for count in range(35):
        await sessions.append_event(session, event(CUT, {**state, "app:count": count, "user:count": count}))
    stored = await load(sessions, **ids)
    assert [each.model_dump() for each in stored.events] == [each.model_dump() for each in session.events]
    assert stored.state == {**state, "app:count": 34, "user:count": 34}
    assert [each.id for each in (await sessions.list_sessions(app_name=CUT)).sessions] == [ids["session_id"]]
    assert caplog.messages == []


async def test_a_deeply_nested_value_keeps_its_surrogate(sessions):
    value = CUT
    for _ in range(150):
        value = {"inner": value}
    await sessions.append_event(await sessions.create_session(**IDS), event(state={"deep": value}))
    assert (await load(sessions)).state == {"deep": value}


class Typed(BaseModel):
    queue: deque[Any]
    lazy: Iterable[Any]
    ordered: OrderedDict[Any, Any]
    path: Path
    _hidden: str = CUT

    @computed_field
    def shown(self) -> str:
        return self._hidden


def other_types():
    """Returns pairs of a value and its JSON data, by name."""
    typed = Typed(queue=deque([CUT]), lazy=[CUT], ordered={CUT: CUT}, path=Path(CUT))
    return {
        "deque": (deque([{"inner": deque([CUT], 1)}]), [{"inner": [CUT]}]),
        "generator": ((each for each in [[CUT]]), [[CUT]]),
        "iterator": (iter(deque([CUT])), [CUT]),
        "enum": (enum.Enum("Cut", {"A": CUT}).A, CUT),
        "path": (Path(CUT), CUT),
        "pattern": (re.compile("[\ud80f-\udfff]"), "[\ud80f-\udfff]"),
        "model": (typed, {"queue": [CUT], "lazy": [CUT], "ordered": {CUT: CUT}, "path": CUT, "shown": CUT}),
    }


async def test_any_value_that_pydantic_serializes_keeps_its_surrogate(sessions, caplog):
    state, metadata = ({name: value for name, (value, _) in other_types().items()} for _ in range(2))
    await sessions.append_event(await sessions.create_session(**IDS), event(state=state, custom_metadata=metadata))
    stored = await load(sessions)
    assert stored.state == stored.events[0].custom_metadata == {name: data for name, (_, data) in other_types().items()}
    assert caplog.messages == []


async def test_a_turn_with_a_lone_surrogate_is_remembered_and_found(sessions, memory):
    await say(Runner(app_name="app", agent=noting_agent(), session_service=sessions, auto_create_session=True), CUT)
    await memory.add_session_to_memory(await load(sessions))
    await memory.add_memory(**USER, memories=[MemoryEntry(id=CUT, content=types.UserContent(CUT))])
    found = await memory.search_memory(**USER, query=CUT)
    assert [each.content.parts[0].text for each in found.memories] == [CUT, CUT]
