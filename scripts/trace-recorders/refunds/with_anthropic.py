"""Anthropic's SDK with OpenLLMetry's decorators. Each turn rewrites, puts documents in the instructions, and judges."""

import os
from typing import Any

from anthropic import Anthropic
from shop import CHAT, PROMPTS, USER, converse, find_order, refund_order, search_policy
from traceloop.sdk import Traceloop
from traceloop.sdk.decorators import task, tool, workflow
from traceloop.sdk.instruments import Instruments

Traceloop.init("shop", api_endpoint=os.environ["OTEL_EXPORTER_OTLP_ENDPOINT"], instruments={Instruments.ANTHROPIC})
client = Anthropic()
tools = {function.__name__: tool()(function) for function in (find_order, refund_order)}
schema = {"type": "object", "properties": {"order": {"type": "integer"}}}
declarations = [{"name": name, "input_schema": schema} for name in tools]
turns: list[list[Any]] = []


def complete(system: str, messages: list[Any], **options: object) -> Any:
    return client.messages.create(
        model="claude-sonnet-4-6", max_tokens=1000, system=system, messages=messages, **options
    )


@task()
def retrieve(question: str) -> str:
    return search_policy(complete(PROMPTS["rewriter"], [{"role": "user", "content": question}]).content[0].text)


def result_of(call: Any) -> dict[str, object]:
    result = {"type": "tool_result", "tool_use_id": call.id}
    try:
        return {**result, "content": tools[call.name](**call.input)}
    except ConnectionError as error:
        return {**result, "content": str(error), "is_error": True}


@workflow()
def turn(question: str) -> str:
    system = f"{PROMPTS['support']}\n{retrieve(question)}"
    history = [message for messages in turns[-2:] for message in messages]
    added: list[Any] = [{"role": "user", "content": question}]
    while True:
        content = complete(system, history + added, tools=declarations).content
        added.append({"role": "assistant", "content": content})
        results = [result_of(block) for block in content if block.type == "tool_use"]
        if not results:
            break
        added.append({"role": "user", "content": results})
    turns.append(added)
    complete(PROMPTS["judge"], [{"role": "user", "content": content[0].text}])
    return content[0].text


Traceloop.set_association_properties({"session_id": CHAT, "user_id": USER})
converse(turn)
