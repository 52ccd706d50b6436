"""LiteLLM's SDK with its callback for OpenTelemetry. Only the calls name the user."""

import asyncio
import json
from typing import Any

import litellm
from shop import MODEL, PROMPTS, USER, converse, find_order, refund_order

litellm.callbacks = ["otel"]
tools = {tool.__name__: tool for tool in (find_order, refund_order)}
schema = {"type": "object", "properties": {"order": {"type": "integer"}}}
declarations = [{"type": "function", "function": {"name": name, "parameters": schema}} for name in tools]
history: list[Any] = [{"role": "system", "content": PROMPTS["support"]}]


async def complete(messages: list[Any]) -> Any:
    try:
        response = await litellm.acompletion(MODEL, messages, tools=declarations, user=USER)
        return response.choices[0].message
    finally:
        # The callback runs in the background.
        await asyncio.sleep(0.5)


def result_of(call: Any) -> dict[str, str]:
    try:
        content = tools[call.function.name](**json.loads(call.function.arguments))
    except ConnectionError as error:
        content = f"Error: {error}"
    return {"role": "tool", "tool_call_id": call.id, "content": content}


async def turn(question: str) -> str:
    added: list[Any] = [{"role": "user", "content": question}]
    while (answer := await complete(history + added)).tool_calls:
        added += [answer.model_dump(exclude_none=True), *map(result_of, answer.tool_calls)]
    history.extend([*added, {"role": "assistant", "content": answer.content}])
    return answer.content


converse(turn)
