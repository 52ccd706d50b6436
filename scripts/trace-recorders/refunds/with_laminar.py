"""OpenAI's SDK with Laminar, which exports by OpenTelemetry's variables if it has no project key."""

# ruff: noqa: E402

import json
import sys
from typing import Any

# Laminar names the service after the program when it is imported, and ignores OTEL_SERVICE_NAME.
sys.argv[0] = "shop"

from lmnr import Laminar, observe
from openai import OpenAI
from shop import CHAT, MODEL, PROMPTS, USER, converse, find_order, refund_order

Laminar.initialize()
client = OpenAI()
tools = {function.__name__: observe(span_type="TOOL")(function) for function in (find_order, refund_order)}
schema = {"type": "object", "properties": {"order": {"type": "integer"}}}
declarations = [{"type": "function", "function": {"name": name, "parameters": schema}} for name in tools]
turns: list[list[Any]] = []


def complete(prompt: str, messages: list[Any], **options: Any) -> dict[str, Any]:
    system = {"role": "system", "content": PROMPTS[prompt]}
    completion = client.chat.completions.create(model=MODEL, messages=[system, *messages], **options)
    return completion.choices[0].message.model_dump(exclude_none=True)


def result_of(call: dict[str, Any]) -> dict[str, str]:
    try:
        content = tools[call["function"]["name"]](**json.loads(call["function"]["arguments"]))
    except ConnectionError as error:
        content = f"Error: {error}"
    return {"role": "tool", "tool_call_id": call["id"], "content": content}


@observe(session_id=CHAT, user_id=USER)
def turn(question: str) -> str:
    history = [message for messages in turns[-2:] for message in messages]
    added: list[Any] = [{"role": "user", "content": question}]
    while calls := (answer := complete("support", history + added, tools=declarations)).get("tool_calls"):
        added += [answer, *map(result_of, calls)]
    turns.append([*added, answer])
    complete("judge", [{"role": "user", "content": answer["content"]}])
    return answer["content"]


converse(turn)
Laminar.shutdown()
