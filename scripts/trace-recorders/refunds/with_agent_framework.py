"""Microsoft Agent Framework with its own telemetry. A middleware has each question judged."""

from collections.abc import Awaitable, Callable

from agent_framework import Agent, AgentContext, SlidingWindowStrategy, agent_middleware
from agent_framework.observability import enable_instrumentation, get_tracer
from agent_framework.openai import OpenAIChatCompletionClient
from shop import CHAT, MODEL, PROMPTS, USER, converse, export_traces, find_order, refund_order, search_policy

export_traces()
enable_instrumentation(enable_sensitive_data=True)
client = OpenAIChatCompletionClient(model=MODEL)
judge = Agent(client, PROMPTS["judge"], name="judge")
expert = Agent(client, PROMPTS["expert"], name="expert", tools=[search_policy])


@agent_middleware
async def guardrail(context: AgentContext, call_next: Callable[[], Awaitable[None]]) -> None:
    await judge.run(context.messages[-1].text)
    await call_next()


support = Agent(
    client,
    PROMPTS["support"],
    name="support",
    tools=[find_order, refund_order, expert.as_tool()],
    middleware=[guardrail],
    compaction_strategy=SlidingWindowStrategy(keep_last_groups=5),
)
session = support.create_session(session_id=CHAT)


async def turn(question: str) -> str:
    with get_tracer().start_as_current_span("POST /chat", attributes={"gen_ai.conversation.id": CHAT, "user.id": USER}):
        return (await support.run(question, session=session)).messages[-1].text


converse(turn)
