"""Mistral's SDK with its own spans, which go to the application's tracer provider."""

import json
import os
from typing import Any

from mistralai.client import Mistral
from shop import CHAT, OPTIONS, PROMPTS, USER, converse, export_traces, find_order, refund_order

tracer = export_traces().get_tracer("shop")
# A gateway has OpenAI's form of errors.
server = os.environ["OPENAI_BASE_URL"].replace("/v1", "" if "gateway" in OPTIONS else "/mistral")
client = Mistral(api_key="dummy", server_url=server)
tools = {function.__name__: function for function in (find_order, refund_order)}
schema = {"type": "object", "properties": {"order": {"type": "integer"}}}
declarations = [{"type": "function", "function": {"name": name, "parameters": schema}} for name in tools]
turns: list[list[Any]] = []


def complete(prompt: str, messages: list[Any], **options: object) -> dict[str, Any]:
    messages = [{"role": "system", "content": PROMPTS[prompt]}, *messages]
    request = {"model": "mistral-small-latest", "messages": messages, **options}
    if "stream" not in OPTIONS:
        return client.chat.complete(**request).choices[0].message.model_dump(exclude_none=True)
    with client.chat.stream(**request) as events:
        deltas = [choice.delta for event in events for choice in event.data.choices]
    calls = [call.model_dump() for delta in deltas for call in delta.tool_calls or []]
    text = "".join(delta.content or "" for delta in deltas)
    return {"role": "assistant", "content": text, **({"tool_calls": calls} if calls else {})}


def result_of(call: dict[str, Any]) -> dict[str, str]:
    name = call["function"]["name"]
    try:
        content = tools[name](**json.loads(call["function"]["arguments"]))
    except ConnectionError as error:
        content = f"Error: {error}"
    return {"role": "tool", "name": name, "tool_call_id": call["id"], "content": content}


@tracer.start_as_current_span("turn", attributes={"gen_ai.conversation.id": CHAT, "user.id": USER})
def turn(question: str) -> str:
    history = [message for messages in turns[-2:] for message in messages]
    added: list[Any] = [{"role": "user", "content": question}]
    while calls := (answer := complete("support", history + added, tools=declarations)).get("tool_calls"):
        added += [answer, *map(result_of, calls)]
    turns.append([*added, answer])
    complete("judge", [{"role": "user", "content": answer["content"]}])
    return answer["content"]


converse(turn)
