"""AG2's agent with its middleware for telemetry."""

from ag2 import Agent
from ag2.config import OpenAIConfig
from ag2.middleware.builtin.telemetry import TelemetryMiddleware
from shop import CHAT, MODEL, PROMPTS, USER, converse, export_traces, find_order, refund_order

telemetry = TelemetryMiddleware(
    tracer_provider=export_traces(), agent_name="support", span_attributes={"session.id": CHAT, "user.id": USER}
)
chat = Agent(
    "support",
    prompt=PROMPTS["support"],
    config=OpenAIConfig(model=MODEL),
    tools=[find_order, refund_order],
    middleware=[telemetry],
)


async def turn(question: str) -> str:
    global chat
    chat = await chat.ask(question)
    return chat.body


converse(turn)
