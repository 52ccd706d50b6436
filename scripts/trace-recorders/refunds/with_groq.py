"""Groq's SDK with a tracer. A judge reads each answer."""

import json
import os
from typing import Any

from groq import Groq
from shop import PROMPTS, converse, find_order, refund_order
from tracers import start_tracer

tracer = start_tracer("groq")
client = Groq(base_url=os.environ["OPENAI_BASE_URL"].removesuffix("/v1"), api_key="dummy")
tools = {function.__name__: tracer.tool(function) for function in (find_order, refund_order)}
schema = {"type": "object", "properties": {"order": {"type": "integer"}}}
declarations = [{"type": "function", "function": {"name": name, "parameters": schema}} for name in tools]
turns: list[list[Any]] = []


def complete(prompt: str, messages: list[Any], **options: Any) -> Any:
    system = {"role": "system", "content": PROMPTS[prompt]}
    completion = client.chat.completions.create(model="openai/gpt-oss-120b", messages=[system, *messages], **options)
    return completion.choices[0].message


def result_of(call: Any) -> dict[str, str]:
    try:
        content = tools[call.function.name](**json.loads(call.function.arguments))
    except ConnectionError as error:
        content = f"Error: {error}"
    return {"role": "tool", "tool_call_id": call.id, "name": call.function.name, "content": content}


@tracer.turn
def turn(question: str) -> str:
    history = [message for messages in turns[-2:] for message in messages]
    added: list[Any] = [{"role": "user", "content": question}]
    while (answer := complete("support", history + added, tools=declarations)).tool_calls:
        added += [answer, *map(result_of, answer.tool_calls)]
    turns.append([*added, {"role": "assistant", "content": answer.content}])
    complete("judge", [{"role": "user", "content": answer.content}])
    return answer.content


converse(turn)
