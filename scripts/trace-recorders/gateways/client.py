"""OpenAI's SDK before a gateway. With `joined` or `apart` it is traced, and only `joined` passes its trace on."""

import json
from typing import Any

from openai import DefaultHttpxClient, OpenAI
from opentelemetry.propagate import inject
from shop import CHAT, OPTIONS, PROMPTS, USER, converse, find_order, refund_order
from tracers import Tracer, openinference, unchanged

ALIAS = "support"

is_traced = "joined" in OPTIONS or "apart" in OPTIONS
tracer = openinference("openai") if is_traced else Tracer(unchanged)
hooks = [lambda request: inject(request.headers)] if "joined" in OPTIONS else []
client = OpenAI(
    max_retries=0,
    default_headers={"x-litellm-session-id": CHAT} if "session" in OPTIONS else {},
    http_client=DefaultHttpxClient(event_hooks={"request": hooks}),
)
tools = {function.__name__: tracer.tool(function) for function in (find_order, refund_order)}
schema = {"type": "object", "properties": {"order": {"type": "integer"}}}
declarations = [{"type": "function", "function": {"name": name, "parameters": schema}} for name in tools]
history: list[Any] = [{"role": "system", "content": PROMPTS["support"]}]


def complete(messages: list[Any]) -> Any:
    response = client.chat.completions.create(model=ALIAS, messages=messages, tools=declarations, user=USER)
    return response.choices[0].message


def result_of(call: Any) -> dict[str, str]:
    try:
        content = tools[call.function.name](**json.loads(call.function.arguments))
    except ConnectionError as error:
        content = f"Error: {error}"
    return {"role": "tool", "tool_call_id": call.id, "content": content}


@tracer.turn
def turn(question: str) -> str:
    added: list[Any] = [{"role": "user", "content": question}]
    while (answer := complete(history + added)).tool_calls:
        added += [answer.model_dump(exclude_none=True), *map(result_of, answer.tool_calls)]
    history.extend([*added, {"role": "assistant", "content": answer.content}])
    return answer.content


converse(turn)
