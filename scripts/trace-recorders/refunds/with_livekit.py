"""LiveKit Agents with its own telemetry: a session of text, without a room."""

import asyncio

from livekit.agents import Agent, AgentSession, function_tool
from livekit.agents.telemetry import set_tracer_provider
from livekit.plugins.openai import LLM
from shop import MODEL, PROMPTS, converse, export_traces, find_order, refund_order
from tracers import IDS

set_tracer_provider(export_traces(), metadata=IDS)
sessions: list[AgentSession] = []


@function_tool(name="find_order")
async def find(order: int) -> str:
    """Finds an order."""
    return find_order(order)


@function_tool(name="refund_order")
async def refund(order: int) -> str:
    """Refunds an order."""
    return refund_order(order)


async def turn(question: str) -> str:
    if not sessions:
        sessions.append(AgentSession(llm=LLM(model=MODEL), vad=None, turn_handling={"turn_detection": "manual"}))
        await sessions[0].start(Agent(instructions=PROMPTS["support"], tools=[find, refund]), record=False)
    result = await sessions[0].run(user_input=question)
    answers = [event.item.text_content for event in result.events if event.type == "message"]
    if not answers:
        raise RuntimeError("the agent has not answered")
    return answers[-1]


with asyncio.Runner() as runner:
    converse(lambda question: runner.run(turn(question)))
    runner.run(sessions[0].aclose())
