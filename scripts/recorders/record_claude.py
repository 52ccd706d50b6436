"""A session of the Claude Agent SDK for Python, and the transcript of its subagent."""

import asyncio
from collections.abc import Iterator
from typing import Any

import claude_agent_sdk as sdk
from report import compact, report

from converge_ledger.claude_agent import LedgerSessionStore


def lines_of(messages: list[sdk.SessionMessage]) -> Iterator[str]:
    """Each block of a response is a message of the SDK, and repeats the usage."""
    bodies: list[Any] = [message.message for message in messages]
    for at, body in enumerate(bodies):
        content = body["content"]
        for block in [{"type": "text", "text": content}] if isinstance(content, str) else content:
            if block["type"] == "text":
                yield f"{body['role']}: {block['text']}"
            elif block["type"] == "thinking":
                yield f"reasoning: {block['thinking']}"
            elif block["type"] == "tool_use":
                yield f"call {block['id']} {block['name']} {compact(block['input'])}"
            else:
                result = block["content"]
                text = result if isinstance(result, str) else "\n".join(piece["text"] for piece in result)
                yield f"{'error' if block.get('is_error') else 'result'} {block['tool_use_id']} {text}"
        if (usage := body.get("usage")) and all(later.get("id") != body["id"] for later in bodies[at + 1 :]):
            read = usage["input_tokens"] + usage["cache_read_input_tokens"]
            yield f"tokens {read} {usage['output_tokens']} {body['model']}"


async def record() -> None:
    store = LedgerSessionStore()
    botanist = sdk.AgentDefinition(description="Knows plants", prompt="You know plants.", tools=["Read"])
    options = sdk.ClaudeAgentOptions(
        session_store=store, model="stand-in", tools=["Read", "Agent"], agents={"botanist": botanist}
    )
    [result] = [
        message
        async for message in sdk.query(prompt="Ask the botanist", options=options)
        if isinstance(message, sdk.ResultMessage)
    ]
    key: sdk.SessionKey = {"project_key": sdk.project_key_for_directory(), "session_id": result.session_id}
    messages = await sdk.get_session_messages_from_store(store, result.session_id)
    report("claude-python", store.context_of(key), lines_of(messages))
    [agent] = await sdk.list_subagents_from_store(store, result.session_id)
    messages = await sdk.get_subagent_messages_from_store(store, result.session_id, agent)
    report(
        "claude-python-subagent", store.context_of({**key, "subpath": f"subagents/agent-{agent}"}), lines_of(messages)
    )


asyncio.run(record())
