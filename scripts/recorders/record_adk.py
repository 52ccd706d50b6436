"""A session of Google's ADK, with a failing tool, a rewind and a subagent."""

import asyncio
from collections.abc import AsyncGenerator, Iterator
from typing import Any

from google.adk.agents import LlmAgent
from google.adk.events import Event
from google.adk.models import BaseLlm, LlmRequest, LlmResponse
from google.adk.runners import Runner
from google.genai import types
from report import compact, report

from converge_ledger.adk import LedgerSessionService

IDS: dict[str, Any] = {"user_id": "user", "session_id": "garden"}


def water(plant: str) -> dict[str, str]:
    """Waters a plant."""
    if plant == "cactus":
        raise ValueError("too wet")
    return {"watered": plant}


def call(name: str, **args: str) -> types.Part:
    return types.Part(function_call=types.FunctionCall(name=name, args=args))


class StandInModel(BaseLlm):
    async def generate_content_async(
        self, llm_request: LlmRequest, stream: bool = False
    ) -> AsyncGenerator[LlmResponse]:
        count = len(llm_request.contents)
        parts = {
            "Water the plants": [
                types.Part(text="Both are dry.", thought=True),
                *(call("water", plant=plant) for plant in ("fern", "cactus")),
            ],
            "Ask the botanist": [call("transfer_to_agent", agent_name="botanist")],
        }.get((llm_request.contents[-1].parts or [])[0].text or "", [types.Part(text=f"Answer {count}")])
        usage = types.GenerateContentResponseUsageMetadata(prompt_token_count=10 + count, candidates_token_count=5)
        yield LlmResponse(content=types.ModelContent(parts), usage_metadata=usage, model_version=self.model)


def lines_of(event: Event) -> Iterator[str]:
    for part in (event.content and event.content.parts) or []:
        if part.text:
            yield f"{'reasoning' if part.thought else 'user' if event.author == 'user' else 'assistant'}: {part.text}"
        elif asked := part.function_call:
            yield f"call {asked.id} {asked.name} {compact(asked.args)}"
        elif (answer := part.function_response) and (response := answer.response):
            outcome = "error" if "error" in response else "result"
            yield f"{outcome} {answer.id} {compact(response.get('result', response))}"
        elif part.inline_data:
            yield f"file {part.inline_data.mime_type}"
    if usage := event.usage_metadata:
        yield f"tokens {usage.prompt_token_count} {usage.candidates_token_count} {event.model_version}"


async def record() -> None:
    service, model = LedgerSessionService(), StandInModel(model="stand-in")
    agent = LlmAgent(
        name="gardener",
        model=model,
        tools=[water],
        sub_agents=[LlmAgent(name="botanist", model=model)],
        on_tool_error_callback=lambda tool, args, tool_context, error: {"error": str(error)},
    )
    runner = Runner(app_name="garden", agent=agent, session_service=service, auto_create_session=True)

    async def say(*parts: types.Part | str) -> str:
        events = [event async for event in runner.run_async(**IDS, new_message=types.UserContent(list(parts)))]
        return events[0].invocation_id

    await say("Water the plants")
    undone = await say("Cut the fern")
    await runner.rewind_async(**IDS, rewind_before_invocation_id=undone)
    await say("Ask the botanist", types.Part.from_bytes(data=b"GIF89a\xff\xff\xfe", mime_type="image/gif"))
    session = await service.get_session(app_name="garden", **IDS)
    assert session is not None
    # A session keeps the events that a rewind has undone, but the model no longer gets them.
    lines = [line for event in session.events if event.invocation_id != undone for line in lines_of(event)]
    report("adk", service.context_of(app_name="garden", **IDS), lines)


asyncio.run(record())
