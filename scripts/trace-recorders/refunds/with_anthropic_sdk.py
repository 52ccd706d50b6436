"""Anthropic's SDK, which sends spans of its own, alone or beside a tracer. A judge reads each answer."""

from typing import Any

from anthropic import Anthropic, beta_tool
from shop import OPTIONS, PROMPTS, converse, find_order, refund_order
from tracers import start_tracer

tracer = start_tracer("anthropic")
client = tracer.client(Anthropic())
tools = {function.__name__: tracer.tool(function) for function in (find_order, refund_order)}
schema = {"type": "object", "properties": {"order": {"type": "integer"}}}
declarations = [{"name": name, "input_schema": schema} for name in tools]
settings = {"model": "claude-sonnet-4-6", "max_tokens": 1000}
turns: list[list[Any]] = []


def complete(prompt: str, messages: list[Any], **options: object) -> Any:
    request = {**settings, "system": PROMPTS[prompt], "messages": messages, **options}
    if "stream" not in OPTIONS:
        return client.messages.create(**request)
    with client.messages.stream(**request) as stream:
        return stream.get_final_message()


def result_of(call: Any) -> dict[str, object]:
    result = {"type": "tool_result", "tool_use_id": call.id}
    try:
        return {**result, "content": tools[call.name](**call.input)}
    except ConnectionError as error:
        return {**result, "content": str(error), "is_error": True}


def run_own_loop(history: list[Any], added: list[Any]) -> None:
    while True:
        content = complete("support", history + added, tools=declarations).content
        added.append({"role": "assistant", "content": content})
        results = [result_of(block) for block in content if block.type == "tool_use"]
        if not results:
            return
        added.append({"role": "user", "content": results})


def run_tool_runner(history: list[Any], added: list[Any]) -> None:
    runner = client.beta.messages.tool_runner(
        **settings,
        system=PROMPTS["support"],
        messages=history + added,
        tools=[beta_tool(tool) for tool in tools.values()],
        stream="stream" in OPTIONS,
    )
    added.append({"role": "assistant", "content": runner.until_done().content})


@tracer.turn
def turn(question: str) -> str:
    added: list[Any] = [{"role": "user", "content": question}]
    run = run_tool_runner if "runner" in OPTIONS else run_own_loop
    run([message for messages in turns[-2:] for message in messages], added)
    turns.append(added)
    answer = added[-1]["content"][0].text
    complete("judge", [{"role": "user", "content": answer}])
    return answer


converse(turn)
