"""One chat in which each answer ends in another way. The arguments are the library and its options."""

import asyncio
import json
import sys
from collections.abc import Awaitable, Callable
from contextlib import ExitStack
from pathlib import Path
from typing import Any

from shop import CHAT, MODEL, OPTIONS, USER, export_traces

Turn = Callable[[str], Awaitable[object]]
TURNS = json.loads(Path(__file__).with_name("turns.json").read_text())
INSTRUCTIONS = "You help with kitchen appliances."
stack = ExitStack()


def name_chat() -> None:
    from openinference.instrumentation import using_attributes

    stack.enter_context(using_attributes(session_id=CHAT, user_id=USER))


def langchain() -> Turn:
    from langchain.agents import create_agent
    from langchain_core.tracers.langchain import wait_for_all_tracers
    from langchain_openai import ChatOpenAI

    from converge_ledger.langgraph import LedgerSaver

    model = ChatOpenAI(model=MODEL, use_responses_api="responses" in OPTIONS)
    agent = create_agent(model, system_prompt=INSTRUCTIONS, checkpointer=LedgerSaver())
    config: dict[str, Any] = {"configurable": {"thread_id": CHAT}, "metadata": {"user_id": USER}}
    stack.callback(wait_for_all_tracers)
    if "openinference" in OPTIONS:
        from openinference.instrumentation.langchain import LangChainInstrumentor

        LangChainInstrumentor().instrument(tracer_provider=export_traces())
        name_chat()
    if "openllmetry" in OPTIONS:
        from opentelemetry.instrumentation.langchain import LangchainInstrumentor

        LangchainInstrumentor().instrument(tracer_provider=export_traces())
    if "langfuse" in OPTIONS:
        from langfuse import get_client, propagate_attributes
        from langfuse.langchain import CallbackHandler

        config["callbacks"] = [CallbackHandler()]
        stack.callback(get_client().flush)
        stack.enter_context(propagate_attributes(session_id=CHAT, user_id=USER))
    return lambda question: agent.ainvoke({"messages": [{"role": "user", "content": question}]}, config)


def openai_agents() -> Turn:
    from agents import Agent, RunConfig, Runner
    from openinference.instrumentation.openai_agents import OpenAIAgentsInstrumentor

    from converge_ledger.openai_agents import LedgerSession

    OpenAIAgentsInstrumentor().instrument(tracer_provider=export_traces())
    name_chat()
    agent, session = Agent("support", instructions=INSTRUCTIONS, model=MODEL), LedgerSession(CHAT)
    return lambda question: Runner.run(
        agent, question, session=session, max_turns=2, run_config=RunConfig(group_id=CHAT)
    )


def pydantic_ai() -> Turn:
    from pydantic_ai import Agent, Conversation

    from converge_ledger.pydantic_ai import LedgerConversationStore

    export_traces()
    Agent.instrument_all()
    agent = Agent("anthropic:claude-sonnet-4-6", instructions=INSTRUCTIONS, model_settings={"max_tokens": 1000})
    store = LedgerConversationStore()

    async def turn(question: str) -> None:
        conversation = await store.load(CHAT) or Conversation(conversation_id=CHAT)
        await store.save(await agent.run(question, conversation=conversation), scope=USER)

    return turn


def adk() -> Turn:
    from google.adk.agents import Agent
    from google.adk.runners import Runner
    from google.adk.telemetry.setup import maybe_set_otel_providers

    from converge_ledger.adk import LedgerSessionService

    maybe_set_otel_providers()
    agent = Agent(name="support", model="gemini-2.5-flash", instruction=INSTRUCTIONS)
    runner = Runner(app_name="shop", agent=agent, session_service=LedgerSessionService())
    return lambda question: runner.run_debug(question, user_id=USER, session_id=CHAT, quiet=True)


def with_history(ask: Callable[[list[Any]], Awaitable[str | None]]) -> Turn:
    from opentelemetry import trace

    history: list[Any] = []

    async def turn(question: str) -> None:
        history.append({"role": "user", "content": question})
        with trace.get_tracer("shop").start_as_current_span("turn", attributes={"gen_ai.conversation.id": CHAT}):
            if answer := await ask(history):
                history.append({"role": "assistant", "content": answer})

    return turn


def openai() -> Turn:
    from openai import AsyncOpenAI
    from openinference.instrumentation.openai import OpenAIInstrumentor

    OpenAIInstrumentor().instrument(tracer_provider=export_traces())
    return with_openai(AsyncOpenAI())


def openai_sdk() -> Turn:
    from openai import AsyncOpenAI
    from tracers import start_tracer

    return with_openai(start_tracer("openai").client(AsyncOpenAI()))


def with_openai(client: Any) -> Turn:
    async def ask(history: list[Any]) -> str | None:
        if "responses" in OPTIONS:
            return (await client.responses.create(model=MODEL, instructions=INSTRUCTIONS, input=history)).output_text
        request = {"model": MODEL, "messages": [{"role": "system", "content": INSTRUCTIONS}, *history]}
        if "stream" not in OPTIONS:
            return (await client.chat.completions.create(**request)).choices[0].message.content
        chunks = await client.chat.completions.create(**request, stream=True, stream_options={"include_usage": True})
        return "".join([choice.delta.content or "" async for chunk in chunks for choice in chunk.choices])

    return with_history(ask)


def anthropic_sdk() -> Turn:
    from anthropic import AsyncAnthropic
    from tracers import start_tracer

    client = start_tracer("anthropic").client(AsyncAnthropic())

    async def ask(history: list[Any]) -> str:
        request = {"model": "claude-sonnet-4-6", "max_tokens": 1000, "system": INSTRUCTIONS, "messages": history}
        return "".join(block.text for block in (await client.messages.create(**request)).content)

    return with_history(ask)


async def converse(turn: Turn) -> None:
    """Goes on after a crash, and cancels a turn, as a web server does when the user leaves."""
    for each in TURNS:
        try:
            await asyncio.wait_for(turn(each["question"]), 4 if each["ending"] == "stopped" else None)
        except Exception as error:
            print(f"{each['ending']}: {error!r}"[:200], file=sys.stderr)


libraries = (langchain, openai_agents, pydantic_ai, adk, openai, openai_sdk, anthropic_sdk)
with stack:
    asyncio.run(converse(next(each for each in libraries if each.__name__ == OPTIONS[0].replace("-", "_"))()))
