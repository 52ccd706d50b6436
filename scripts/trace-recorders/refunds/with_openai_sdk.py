"""OpenAI's SDK with a tracer. Options choose the Responses API, its stored history, streams, and a crash."""

import json
from typing import Any

from openai import OpenAI
from shop import MODEL, OPTIONS, PROMPTS, converse, find_order, refund_order
from tracers import start_tracer

tracer = start_tracer("openai")
client = tracer.client(OpenAI())
tools = {function.__name__: tracer.tool(function) for function in (find_order, refund_order)}
schema = {"type": "object", "properties": {"order": {"type": "integer"}}}
turns: list[list[Any]] = []
last_response: dict[str, str] = {}


def result_of(name: str, arguments: str) -> str:
    try:
        return tools[name](**json.loads(arguments))
    except ConnectionError as error:
        return f"Error: {error}"


def complete(prompt: str, messages: list[Any], **options: object) -> dict[str, Any]:
    request = {"model": MODEL, "messages": [{"role": "system", "content": PROMPTS[prompt]}, *messages], **options}
    if "stream" not in OPTIONS:
        return client.chat.completions.create(**request).choices[0].message.model_dump(exclude_none=True)
    chunks = client.chat.completions.create(**request, stream=True, stream_options={"include_usage": True})
    deltas = [choice.delta for chunk in chunks for choice in chunk.choices]
    calls = [call.model_dump(exclude={"index"}) for delta in deltas for call in delta.tool_calls or []]
    text = "".join(delta.content or "" for delta in deltas)
    return {"role": "assistant", "content": text or None, **({"tool_calls": calls} if calls else {})}


def answer_by_completions(history: list[Any], added: list[Any]) -> str:
    declarations = [{"type": "function", "function": {"name": name, "parameters": schema}} for name in tools]
    while calls := (answer := complete("support", history + added, tools=declarations)).get("tool_calls"):
        added.append(answer)
        added += [
            {"role": "tool", "tool_call_id": call["id"], "content": result_of(**call["function"])} for call in calls
        ]
    added.append(answer)
    complete("judge", [{"role": "user", "content": answer["content"]}])
    return answer["content"]


def respond(prompt: str, items: str | list[Any], **options: object) -> Any:
    request = {"model": MODEL, "instructions": PROMPTS[prompt], "input": items, **options}
    if "stream" not in OPTIONS:
        return client.responses.create(**request)
    return list(client.responses.create(**request, stream=True))[-1].response


def answer_by_responses(history: list[Any], added: list[Any]) -> str:
    declarations = [{"type": "function", "name": name, "parameters": schema} for name in tools]
    unsent = list(added)
    while unsent:
        if "chained" in OPTIONS:
            response = respond("support", unsent, tools=declarations, **last_response)
            last_response["previous_response_id"] = response.id
        else:
            response = respond("support", history + added, tools=declarations)
        unsent = [
            {"type": "function_call_output", "call_id": item.call_id, "output": result_of(item.name, item.arguments)}
            for item in response.output
            if item.type == "function_call"
        ]
        added += [*response.output, *unsent]
    respond("judge", response.output_text)
    return response.output_text


@tracer.turn
def turn(question: str) -> str:
    if "crash" in OPTIONS and "second" in complete("rewriter", [{"role": "user", "content": question}])["content"]:
        raise PermissionError("a refund may be tried only once")
    added: list[Any] = [{"role": "user", "content": question}]
    answer = answer_by_responses if "responses" in OPTIONS else answer_by_completions
    text = answer([message for messages in turns[-2:] for message in messages], added)
    turns.append(added)
    return text


converse(turn)
