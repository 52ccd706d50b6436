"""The scenario `nursery` in a session of ADK, with its compaction and a transfer to another agent."""

import asyncio

from google.adk.agents import LlmAgent
from google.adk.apps.app import App, EventsCompactionConfig
from google.adk.apps.llm_event_summarizer import LlmEventSummarizer
from google.adk.events import Event
from google.adk.models import Gemini
from google.adk.runners import Runner
from google.adk.tools.agent_tool import AgentTool
from google.adk.tools.function_tool import FunctionTool
from google.genai import errors, types
from nursery import FAILING_PROMPT, PROMPTS, USER, Nursery

from converge_ledger.adk import LedgerSessionService

app = Nursery("adk")
service = LedgerSessionService(prefix=app.prefix)


def helper(name: str, tool: str) -> LlmAgent:
    model = Gemini(model=f"{app.model}.{name}")
    return LlmAgent(name=name, model=model, before_agent_callback=lambda callback_context: app.log_tool(tool))


gardener = LlmAgent(
    name="gardener",
    model=Gemini(model=app.model),
    tools=[app.water, AgentTool(helper("botanist", "botanist")), FunctionTool(app.cut, require_confirmation=True)],
    sub_agents=[helper("florist", "transfer_to_agent")],
    on_tool_error_callback=lambda tool, args, tool_context, error: {"error": str(error)},
)
compaction = EventsCompactionConfig(
    summarizer=LlmEventSummarizer(Gemini(model=f"{app.model}.summariser")), compaction_interval=4, overlap_size=1
)
runner = Runner(
    app=App(name="garden", root_agent=gardener, events_compaction_config=compaction),
    session_service=service,
    auto_create_session=True,
)


async def send(part: types.Part) -> list[Event]:
    events = runner.run_async(user_id=USER, session_id="garden", new_message=types.UserContent([part]))
    return [event async for event in events]


async def ask(prompt: str) -> None:
    events = await send(types.Part(text=prompt))
    for call in [call for event in events for call in event.get_function_calls()]:
        if call.name == "adk_request_confirmation":
            answer = types.FunctionResponse(id=call.id, name=call.name, response={"confirmed": app.approves(prompt)})
            events = await send(types.Part(function_response=answer))
    texts = [part.text for event in events if event.content for part in event.content.parts or [] if part.text]
    app.log_turn(prompt, texts[-1])


async def record() -> None:
    for prompt in PROMPTS:
        await ask(prompt)
    try:
        await ask(FAILING_PROMPT)
    except errors.ClientError:
        app.log_turn(FAILING_PROMPT)
    await send(types.Part(text="Cut the fern"))
    app.log_turn("Cut the fern")
    app.log_tool("cut", "pending")
    await ask("Fetch the florist")
    app.report(
        service.context_of(app_name="garden", user_id=USER, session_id="garden"),
        "google-adk",
        {"botanist": "An `AgentTool` runs in a session of its own, in memory.", "summariser": "", "florist": ""},
        "A session has the failure of a run, and does not say that it was the model's.",
        failedRuns=1,
        library="ADK session",
        user=USER,
    )


asyncio.run(record())
