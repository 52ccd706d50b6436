"""ADK with its own telemetry: an `AgentTool`, and the compaction of events."""

from google.adk.agents import Agent
from google.adk.apps.app import App, EventsCompactionConfig
from google.adk.runners import InMemoryRunner
from google.adk.telemetry.setup import maybe_set_otel_providers
from google.adk.tools.agent_tool import AgentTool
from shop import CHAT, OPTIONS, PROMPTS, USER, converse, find_order, refund_order, search_policy

MODEL = "gemini-2.5-flash"

maybe_set_otel_providers()
expert = Agent(name="expert", model=MODEL, instruction=PROMPTS["expert"], tools=[search_policy])
support = Agent(
    name="support",
    model=MODEL,
    instruction=PROMPTS["support"],
    tools=[find_order, refund_order, AgentTool(expert)],
    on_tool_error_callback=lambda error, **_: {"error": str(error)},
)
compaction = EventsCompactionConfig(compaction_interval=3, overlap_size=1)
runner = InMemoryRunner(app=App(name="shop", root_agent=support, events_compaction_config=compaction))
if "stored" in OPTIONS:
    from converge_ledger.adk import LedgerSessionService

    runner.session_service = LedgerSessionService()


async def turn(question: str) -> str:
    events = await runner.run_debug(question, user_id=USER, session_id=CHAT, quiet=True)
    return events[-1].content.parts[0].text


converse(turn)
