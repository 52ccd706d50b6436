"""Ollama's client with a tracer. A judge reads each answer."""

import os
from typing import Any

from ollama import Client, Message
from shop import PROMPTS, converse, find_order, refund_order
from tracers import start_tracer

tracer = start_tracer("ollama")
client = Client(os.environ["OLLAMA_HOST"])
functions = [find_order, refund_order]
tools = {function.__name__: tracer.tool(function) for function in functions}
turns: list[list[Any]] = []


def complete(prompt: str, messages: list[Any], **options: Any) -> Message:
    system = {"role": "system", "content": PROMPTS[prompt]}
    return client.chat(model="llama3.2", messages=[system, *messages], **options).message


def result_of(call: Message.ToolCall) -> dict[str, str]:
    try:
        content = tools[call.function.name](**call.function.arguments)
    except ConnectionError as error:
        content = f"Error: {error}"
    return {"role": "tool", "tool_name": call.function.name, "content": content}


@tracer.turn
def turn(question: str) -> str:
    history = [message for messages in turns[-2:] for message in messages]
    added: list[Any] = [{"role": "user", "content": question}]
    while (answer := complete("support", history + added, tools=functions)).tool_calls:
        added += [answer, *map(result_of, answer.tool_calls)]
    turns.append([*added, answer])
    complete("judge", [{"role": "user", "content": answer.content}])
    return answer.content


converse(turn)
