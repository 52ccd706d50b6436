"""The chat of the recorded traces with other tracers: `chat.py APPLICATION [TRACER or OPTION...]`."""

import asyncio
import json
import sys
from collections.abc import Callable
from contextlib import ExitStack
from typing import Any

APPLICATION, *OPTIONS = sys.argv[1:]
QUESTIONS = ["Where is order 7?", "Yes.", "Yes."]
INSTRUCTIONS, MODEL, CHAT, USER = "You help with orders.", "small-1", "chat-7", "user-42"

Decorator = Callable[[Callable[..., Any]], Callable[..., Any]]


def find_order(order: int) -> str:
    """Finds an order."""
    return "lost on Monday"


def refund_order(order: int) -> str:
    """Refunds an order."""
    raise TimeoutError("the gateway timed out")


def with_langgraph() -> None:
    from langchain.agents import create_agent
    from langchain.agents.middleware import ToolRetryMiddleware
    from langchain_openai import ChatOpenAI
    from langgraph.checkpoint.memory import InMemorySaver

    agent = create_agent(
        ChatOpenAI(model=MODEL, streaming="stream" in OPTIONS),
        [find_order, refund_order],
        system_prompt=INSTRUCTIONS,
        middleware=[ToolRetryMiddleware(max_retries=0)],
        checkpointer=InMemorySaver(),
    )
    config: Any = {"configurable": {"thread_id": CHAT}, "metadata": {"user_id": USER}}
    if "langfuse" in OPTIONS:
        from langfuse.langchain import CallbackHandler

        config["callbacks"] = [CallbackHandler()]
    for question in QUESTIONS:
        agent.invoke({"messages": [("user", question)]}, config)


def with_openai() -> None:
    if "langfuse" in OPTIONS:
        from langfuse import observe
        from langfuse.openai import OpenAI

        converse(OpenAI().chat.completions.create, observe(as_type="agent"), observe(as_type="tool"))
    else:
        from langsmith import traceable
        from langsmith.wrappers import wrap_openai
        from openai import OpenAI

        turn = traceable(metadata={"thread_id": CHAT, "user_id": USER})
        converse(wrap_openai(OpenAI()).chat.completions.create, turn, traceable(run_type="tool"))


def with_litellm() -> None:
    import litellm
    from litellm.litellm_core_utils.logging_worker import GLOBAL_LOGGING_WORKER

    litellm.callbacks = ["otel"]

    async def complete(model: str, messages: list[Any]) -> Any:
        response = await litellm.acompletion(f"openai/{model}", messages, user=USER, litellm_session_id=CHAT)
        # The span is ended by a task in the background.
        await asyncio.sleep(0.1)
        await GLOBAL_LOGGING_WORKER.flush()
        return response

    loop = asyncio.new_event_loop()
    converse(lambda **request: loop.run_until_complete(complete(**request)), lambda turn: turn, lambda tool: tool)


def converse(complete: Callable[..., Any], as_turn: Decorator, as_tool: Decorator) -> None:
    history: list[Any] = [{"role": "system", "content": INSTRUCTIONS}]

    @as_turn
    def turn(question: str) -> Any:
        history.append({"role": "user", "content": question})
        while True:
            answer = complete(model=MODEL, messages=list(history)).choices[0].message
            history.append(answer.model_dump(exclude_none=True))
            if not answer.tool_calls:
                return answer.content
            [call] = answer.tool_calls
            try:
                result = as_tool(globals()[call.function.name])(**json.loads(call.function.arguments))
            except TimeoutError as error:
                result = f"Error: {error}"
            history.append({"role": "tool", "tool_call_id": call.id, "content": result})

    for question in QUESTIONS:
        turn(question)


with ExitStack() as stack:
    if "grpc" in OPTIONS:
        from opentelemetry import trace
        from opentelemetry.exporter.otlp.proto.grpc.trace_exporter import OTLPSpanExporter
        from opentelemetry.sdk.trace import TracerProvider
        from opentelemetry.sdk.trace.export import BatchSpanProcessor

        provider = TracerProvider()
        provider.add_span_processor(BatchSpanProcessor(OTLPSpanExporter()))
        trace.set_tracer_provider(provider)
    if "langfuse" in OPTIONS:
        from langfuse import get_client, propagate_attributes

        stack.callback(get_client().flush)
        stack.enter_context(propagate_attributes(session_id=CHAT, user_id=USER))
    if "langsmith" in OPTIONS:
        from langchain_core.tracers.langchain import wait_for_all_tracers

        stack.callback(wait_for_all_tracers)
    globals()[f"with_{APPLICATION}"]()
