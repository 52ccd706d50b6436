"""A session of the OpenAI Agents SDK for Python, with a handoff, a popped item and a compaction."""

import asyncio
from collections.abc import Iterator
from types import SimpleNamespace
from typing import Any

from agents import Agent, OpenAIResponsesCompactionSession, Runner, function_tool, set_tracing_disabled
from agents.testing import ScriptedModel, assistant_message, function_call
from report import report

from converge_ledger.openai_agents import LedgerSession


@function_tool
def water(plant: str) -> str:
    if plant == "cactus":
        raise ValueError("too wet")
    return f"watered the {plant}"


def lines_of(item: Any) -> Iterator[str]:
    kind = item.get("type", "message")
    if kind == "function_call":
        yield f"call {item['call_id']} {item['name']} {item['arguments']}"
    elif kind == "function_call_output":
        yield f"{'error' if item['call_id'] == 'cactus' else 'result'} {item['call_id']} {item['output']}"
    elif kind == "compaction":
        yield "notice"
    else:
        content = item["content"]
        yield f"{item['role']}: {content if isinstance(content, str) else content[0]['text']}"


async def compact(**_: object) -> SimpleNamespace:
    kept = {"type": "message", "role": "user", "content": [{"type": "input_text", "text": "Water the plants"}]}
    return SimpleNamespace(output=[kept, {"type": "compaction", "id": "summary", "encrypted_content": "opaque"}])


async def record(name: str, compacts: bool) -> None:
    answers = [[assistant_message(f"Answer {count}", item_id=f"answer-{count}")] for count in range(3)]
    calls = [function_call("water", {"plant": plant}, call_id=plant) for plant in ("fern", "cactus")]
    model = ScriptedModel([calls, [function_call("transfer_to_botanist", {}, call_id="handoff")], *answers])
    agent = Agent(name="gardener", model=model, tools=[water], handoffs=[Agent(name="botanist", model=model)])
    session = LedgerSession(name)
    await Runner.run(agent, "Water the plants", session=session)
    await Runner.run(agent, "Thanks", session=session)
    await session.pop_item()
    if compacts:
        client: Any = SimpleNamespace(responses=SimpleNamespace(compact=compact))
        compacting = OpenAIResponsesCompactionSession(name, session, client=client, compaction_mode="input")
        await compacting.run_compaction({"force": True})
    await Runner.run(agent, "Thanks", session=session)
    report(name, session.context, [line for item in await session.get_items() for line in lines_of(item)])


set_tracing_disabled(True)
asyncio.run(record("openai-agents-python", compacts=False))
asyncio.run(record("openai-agents-python-compacted", compacts=True))
