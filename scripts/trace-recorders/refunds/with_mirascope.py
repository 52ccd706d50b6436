"""Mirascope with its own tracing: a loop of tools, a subagent, a guardrail and a history of two turns.

The option `stream` streams.
"""

from mirascope import llm, ops
from shop import CHAT, MODEL, OPTIONS, PROMPTS, USER, converse, export_traces, find_order, refund_order, search_policy

ops.configure(tracer_provider=export_traces())
ops.instrument_llm()

model = llm.Model(f"openai/{MODEL}:completions" if "stream" in OPTIONS else f"openai/{MODEL}")
turns: list[list[llm.Message]] = []


def run(agent: str, messages: list[llm.Message], tools: list[llm.Tool]) -> llm.Response | llm.StreamResponse:
    call = model.stream if "stream" in OPTIONS else model.call
    response = call([llm.messages.system(PROMPTS[agent]), *messages], tools=tools)
    while True:
        if isinstance(response, llm.StreamResponse):
            response.finish()
        if not response.tool_calls:
            return response
        response = response.resume(response.execute_tools())


@ops.trace
@llm.call(model)
def judge(text: str) -> list[llm.Message]:
    return [llm.messages.system(PROMPTS["judge"]), llm.messages.user(text)]


def ask_expert(task: str) -> str:
    """Asks the expert on the policy."""
    return run("expert", [llm.messages.user(task)], [llm.tool(ops.trace(search_policy))]).text()


@ops.trace
def support(question: str) -> str:
    judge(question)
    history = [message for turn in turns[-2:] for message in turn]
    tools = [llm.tool(ops.trace(tool)) for tool in (find_order, refund_order, ask_expert)]
    response = run("support", [*history, llm.messages.user(question)], tools)
    turns.append(list(response.messages[1 + len(history) :]))
    return response.text()


def turn(question: str) -> str:
    with ops.session(id=CHAT, attributes={"user_id": USER}), ops.span("turn") as span:
        span.set(**{"gen_ai.conversation.id": CHAT, "user.id": USER})
        return support(question)


converse(turn)
