"""A Google ADK agent that keeps its session, its state and its memory in the ledger.

    printf 'apples\\npears\\n' | python adk_agent.py

It puts each line of its input on a shopping list. Kill it or the server at any time, and run it again with the same
input: it finishes the interrupted turn and continues with the next line. The model is a stand-in, so no API key is
needed. CONVERGE_LEDGER_URL names the server.
"""

import asyncio
import sys
from collections.abc import AsyncGenerator

from google.adk.agents import LlmAgent
from google.adk.apps import App, ResumabilityConfig
from google.adk.events import Event
from google.adk.models import BaseLlm, LlmRequest, LlmResponse
from google.adk.runners import Runner
from google.adk.tools import ToolContext
from google.genai import types

from converge_ledger.adk import LedgerMemoryService, LedgerSessionService

APP, USER, SESSION = "shopping", "user-1", "list-1"


class StandInModel(BaseLlm):
    """Calls the tool for a message, and reports the tool's result. Use a model's name in its place."""

    model: str = "stand-in"

    async def generate_content_async(
        self, llm_request: LlmRequest, stream: bool = False
    ) -> AsyncGenerator[LlmResponse]:
        newest = llm_request.contents[-1].parts[0]
        if newest.function_response:
            part = types.Part(text=newest.function_response.response["result"])
        else:
            part = types.Part.from_function_call(name="add_item", args={"item": newest.text})
        usage = types.GenerateContentResponseUsageMetadata(prompt_token_count=0, candidates_token_count=0)
        yield LlmResponse(content=types.Content(role="model", parts=[part]), usage_metadata=usage)


def add_item(item: str, tool_context: ToolContext) -> str:
    """Puts an item on the shopping list."""
    state = tool_context.state
    state["items"] = [*state.get("items", []), item]
    state["user:total"] = state.get("user:total", 0) + 1
    return f"{item} is item {len(state['items'])}"


def is_unfinished(newest: Event) -> bool:
    return newest.author == "user" or not newest.is_final_response()


async def show(events: AsyncGenerator[Event]) -> None:
    async for event in events:
        if event.content and event.content.parts[0].text:
            print(event.content.parts[0].text, flush=True)


async def main() -> None:
    sessions, memory = LedgerSessionService(), LedgerMemoryService()
    agent = LlmAgent(name="shopper", model=StandInModel(), tools=[add_item])
    app = App(name=APP, root_agent=agent, resumability_config=ResumabilityConfig(is_resumable=True))
    runner = Runner(app=app, session_service=sessions, memory_service=memory)
    ids = {"user_id": USER, "session_id": SESSION}

    session = await sessions.get_session(app_name=APP, **ids) or await sessions.create_session(app_name=APP, **ids)
    if session.events and is_unfinished(session.events[-1]):
        await show(runner.run_async(**ids, invocation_id=session.events[-1].invocation_id))

    done = sum(event.author == "user" for event in session.events)
    for number, line in enumerate(sys.stdin):
        if number >= done:
            await show(runner.run_async(**ids, new_message=types.UserContent(line.strip())))

    await memory.add_session_to_memory(await sessions.get_session(app_name=APP, **ids))
    found = await memory.search_memory(app_name=APP, user_id=USER, query="Did I want an apple?")
    print("remembered:", sorted(entry.content.parts[0].text for entry in found.memories))


if __name__ == "__main__":
    asyncio.run(main())
