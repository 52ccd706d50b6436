"""Sessions, shared state and memories of ADK."""

from datetime import datetime
from typing import Any

from google.adk.events import Event
from google.adk.memory.memory_entry import MemoryEntry
from google.adk.runners import Runner
from google.adk.sessions import Session
from google.genai import types

from adk_services.agent import USER, event, load, noting_agent, say
from converge_ledger.adk import LedgerMemoryService, LedgerSessionService
from released.scenario import AWKWARD_NAME, LARGE_TEXT, LONG_NAME, Scenario


def _summary_of(stored: Event) -> object:
    fields = {"text", "thought", "thought_signature", "inline_data"}
    parts = [
        part.model_dump(mode="json", include=fields, exclude_none=True)
        | ({"call": part.function_call.args} if part.function_call else {})
        | ({"response": part.function_response.response} if part.function_response else {})
        for part in stored.content.parts
    ]
    return {"id": stored.id, "author": stored.author, "parts": parts, "delta": stored.actions.state_delta}


def _counted(count: int, name: str = "count") -> Event:
    return event(state={name: count}, id=f"count-{count}", timestamp=count)


class AdkSessions(Scenario):
    async def _say(self, text: str, session_id: str) -> None:
        service = LedgerSessionService(self.ledger)
        await say(Runner(app_name="app", agent=noting_agent(), session_service=service), text, session_id)

    async def write(self) -> None:
        service = LedgerSessionService(self.ledger)
        await service.create_session(**USER, session_id=AWKWARD_NAME, state={"own": 1, "user:name": "Ada"})
        await self._say("fern", AWKWARD_NAME)
        long = await service.create_session(**USER, session_id=LONG_NAME)
        await service.append_events(long, [event("one of two", id="a"), event("two of two", id="b")])
        # A snapshot follows entry 31.
        for count in range(3, 33):
            await service.append_event(long, _counted(count))
        await service.create_session(**USER, session_id="reused", state={"old": True})
        await service.delete_session(**USER, session_id="reused")
        reused = await service.create_session(**USER, session_id="reused")
        await service.append_event(reused, event(LARGE_TEXT, id="large"))

    async def read(self) -> object:
        service = LedgerSessionService(self.ledger)
        ids = sorted(session.id for session in (await service.list_sessions(app_name="app")).sessions)
        sessions = [await load(service, session_id=id_) for id_ in ids]
        return {each.id: {"state": each.state, "events": [*map(_summary_of, each.events)]} for each in sessions}

    async def retry(self) -> None:
        service = LedgerSessionService(self.ledger)
        await service.append_event(await load(service, session_id=LONG_NAME), _counted(32))

    async def resume(self) -> None:
        service = LedgerSessionService(self.ledger)
        await self._say("ivy", AWKWARD_NAME)
        long = await load(service, session_id=LONG_NAME)
        # The app's state gets its first snapshot.
        for count in range(33, 63):
            await service.append_event(long, _counted(count, "app:count"))


class AdkMemories(Scenario):
    _OWNER: Any = {"app_name": AWKWARD_NAME, "user_id": LONG_NAME}  # noqa: RUF012
    _EVENTS = tuple(
        event(f"the {plant} needs shade", id=plant, invocation_id=f"about {plant}") for plant in ("fern", "moss", "ivy")
    )

    async def _add(self, *events: Event) -> None:
        session = Session(**self._OWNER, id=AWKWARD_NAME, events=list(events))
        await LedgerMemoryService(self.ledger).add_session_to_memory(session)

    async def _note(self, text: str) -> None:
        memory = MemoryEntry(id="note", content=types.UserContent(text))
        await LedgerMemoryService(self.ledger).add_memory(**self._OWNER, memories=[memory])

    async def write(self) -> None:
        await self._add(*self._EVENTS)
        await LedgerMemoryService(self.ledger).delete_memory(**self._OWNER, memory_id="moss")
        await self._note("shade in the hall")

    async def read(self) -> object:
        found = await LedgerMemoryService(self.ledger).search_memory(**self._OWNER, query="shade")
        return {each.id: [each.author, each.timestamp, each.content.parts[0].text] for each in found.memories}

    async def retry(self) -> None:
        # With another time, an event would count as changed.
        found = await LedgerMemoryService(self.ledger).search_memory(**self._OWNER, query="needs")
        times = {each.id: datetime.fromisoformat(each.timestamp).timestamp() for each in found.memories}
        await self._add(*(each.model_copy(update={"timestamp": times.get(each.id, 0)}) for each in self._EVENTS))

    async def resume(self) -> None:
        rewind = event(id="rewind", invocation_id="rewind")
        rewind.actions.rewind_before_invocation_id = "about ivy"
        # Without the rewound event, only its stored metadata leads to its memory.
        events = [rewind, event("the oak gives shade", id="oak", invocation_id="about oak")]
        await LedgerMemoryService(self.ledger).add_events_to_memory(
            **self._OWNER, session_id=AWKWARD_NAME, events=events
        )
        await self._note("shade on the porch")
