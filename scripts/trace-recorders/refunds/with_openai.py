"""OpenAI's SDK with OpenInference's decorators. Each turn rewrites, retrieves, and puts the documents in the prompt."""

import json
from typing import Any

from openai import OpenAI
from openinference.instrumentation import OITracer, TraceConfig, get_retriever_attributes, using_attributes
from openinference.instrumentation.openai import OpenAIInstrumentor
from shop import CHAT, MODEL, POLICIES, PROMPTS, USER, converse, export_traces, find_order, refund_order

provider = export_traces()
OpenAIInstrumentor().instrument(tracer_provider=provider)
tracer = OITracer(provider.get_tracer("shop"), TraceConfig())
client = OpenAI()
tools = {tool.__name__: tracer.tool(tool) for tool in (find_order, refund_order)}
schema = {"type": "object", "properties": {"order": {"type": "integer"}}}
declarations = [{"type": "function", "function": {"name": name, "parameters": schema}} for name in tools]
history: list[Any] = []


def complete(prompt: str, messages: list[Any], **options: object) -> Any:
    messages = [{"role": "system", "content": PROMPTS[prompt]}, *messages]
    return client.chat.completions.create(model=MODEL, messages=messages, **options).choices[0].message


def retrieve(query: str) -> str:
    with tracer.start_as_current_span("retrieve", openinference_span_kind="retriever") as span:
        span.set_input(query)
        client.embeddings.create(model="text-embedding-3-small", input=query)
        span.set_attributes(get_retriever_attributes(documents=[{"content": text} for text in POLICIES]))
        return "\n".join(POLICIES)


def result_of(call: Any) -> dict[str, str]:
    try:
        content = tools[call.function.name](**json.loads(call.function.arguments))
    except ConnectionError as error:
        content = f"Error: {error}"
    return {"role": "tool", "tool_call_id": call.id, "content": content}


@tracer.chain
def turn(question: str) -> str:
    asked = {"role": "user", "content": question}
    query = complete("rewriter", [*history[-4:], asked]).content
    if "second" in query:
        raise PermissionError("a refund may be tried only once")
    messages = [*history[-4:], {"role": "user", "content": f"Documents:\n{retrieve(query)}\n\nQuestion: {question}"}]
    while (answer := complete("support", messages, tools=declarations)).tool_calls:
        messages += [answer.model_dump(exclude_none=True), *map(result_of, answer.tool_calls)]
    history.extend([asked, {"role": "assistant", "content": answer.content}])
    return answer.content


with using_attributes(session_id=CHAT, user_id=USER):
    converse(turn)
