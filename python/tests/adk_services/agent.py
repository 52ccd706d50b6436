"""A real Runner with a stand-in model, and short forms of the calls that tests make most."""

from collections.abc import AsyncGenerator
from typing import Any

from google.adk.agents import LlmAgent
from google.adk.events import Event, EventActions
from google.adk.models import BaseLlm, LlmRequest, LlmResponse
from google.adk.runners import Runner
from google.adk.sessions import BaseSessionService, Session
from google.adk.tools import ToolContext
from google.genai import types

IDS = {"app_name": "app", "user_id": "user", "session_id": "session"}
USER = {"app_name": "app", "user_id": "user"}
EVERY_BYTE = bytes(range(256))


class StandInModel(BaseLlm):
    """Calls `note` for a message if it has tools, and then answers with a thought, a text and an image."""

    model: str = "stand-in"
    requests: list[LlmRequest] = []  # noqa: RUF012

    async def generate_content_async(
        self, llm_request: LlmRequest, stream: bool = False
    ) -> AsyncGenerator[LlmResponse]:
        self.requests.append(llm_request)
        newest = llm_request.contents[-1].parts[0]
        if "note" in llm_request.tools_dict and not newest.function_response:
            call = types.FunctionCall(name="note", args={"text": newest.text, "unused": None})
            yield LlmResponse(content=types.ModelContent(types.Part(function_call=call, thought_signature=EVERY_BYTE)))
            return
        if stream:
            yield LlmResponse(content=types.ModelContent("no"), partial=True)
        image = types.Part.from_bytes(data=EVERY_BYTE, mime_type="image/png")
        parts = [types.Part(text="pondering", thought=True), types.Part(text="noted"), image]
        yield LlmResponse(content=types.Content(role="model", parts=parts))


def note(text: str, tool_context: ToolContext) -> dict[str, Any]:
    """Notes a text."""
    state = tool_context.state
    state.update({"last": text, "user:last": text, "temp:last": "fleeting", "app:notes": state.get("app:notes", 0) + 1})
    return {"length": len(text), "error": None}


def noting_agent(name: str = "noter") -> LlmAgent:
    return LlmAgent(name=name, model=StandInModel(), tools=[note])


async def say(runner: Runner, text: str, session_id: str = "session", **options: Any) -> list[Event]:
    message = types.UserContent(text)
    return [e async for e in runner.run_async(user_id="user", session_id=session_id, new_message=message, **options)]


def event(text: str = "hello", state: dict[str, Any] | None = None, **fields: Any) -> Event:
    actions = EventActions(state_delta=state or {})
    return Event(**{"author": "user", "content": types.UserContent(text), "actions": actions, **fields})


async def load(service: BaseSessionService, **options: Any) -> Session:
    session = await service.get_session(**{**IDS, **options})
    assert session is not None
    return session


def texts(session: Session) -> list[str]:
    return [stored.content.parts[0].text for stored in session.events]
