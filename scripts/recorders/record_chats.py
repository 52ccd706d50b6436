"""One chat with a failing tool through each framework for Python."""

import asyncio
import json
import os
import subprocess
from typing import Any

import agents
import claude_agent_sdk as claude
import openai
import pydantic_ai
from google.adk.agents import LlmAgent
from google.adk.models import Gemini
from google.adk.runners import Runner
from google.genai import types
from langchain_core.messages import AIMessage, convert_to_openai_messages
from langchain_core.output_parsers.openai_tools import parse_tool_call
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.prebuilt import ToolNode, tools_condition
from pydantic_ai.models.openai import OpenAIChatModel
from pydantic_ai_harness.step_persistence import StepPersistence

from converge_ledger.adk import LedgerSessionService
from converge_ledger.claude_agent import LedgerSessionStore
from converge_ledger.langgraph import LedgerSaver
from converge_ledger.langgraph.store import LedgerStore
from converge_ledger.openai_agents import LedgerSession
from converge_ledger.pydantic_ai import LedgerConversationStore, LedgerStepStore

PROMPTS = ["Water the plants", "Thanks"]
USER = "user/7"
# Shared state that looks like a message.
NOTE = {"role": "user", "content": "Likes ferns"}


def report(name: str, context: str, prompts: list[str] = PROMPTS) -> None:
    print(json.dumps({"name": name, "context": context, "prompts": prompts}))


def water(plant: str) -> str:
    """Waters a plant."""
    if plant == "cactus":
        raise ValueError("too wet")
    return f"watered the {plant}"


def complete(name: str, messages: Any) -> dict[str, Any]:
    return openai.chat.completions.create(model=name, messages=messages).model_dump(exclude_none=True)


def record_langgraph(name: str) -> None:
    def model(state: MessagesState) -> dict[str, Any]:
        response = complete(name, convert_to_openai_messages(state["messages"]))
        answer, usage = response["choices"][0]["message"], response["usage"]
        facts: dict[str, Any] = {
            "tool_calls": [parse_tool_call(call) for call in answer.get("tool_calls", [])],
            "response_metadata": {"id": response["id"], "model_name": response["model"], "token_usage": usage},
            "usage_metadata": {
                "input_tokens": usage["prompt_tokens"],
                "output_tokens": usage["completion_tokens"],
                "total_tokens": usage["total_tokens"],
                "input_token_details": {"cache_read": usage["prompt_tokens_details"]["cached_tokens"]},
            },
        }
        return {"messages": [AIMessage(answer.get("content", ""), **facts)]}

    saver = LedgerSaver(prefix=f"{name}/")
    graph = StateGraph(MessagesState).add_node(model).add_node(ToolNode([water], handle_tool_errors=True))
    graph.add_edge(START, "model").add_conditional_edges("model", tools_condition).add_edge("tools", "model")
    compiled: Any = graph.compile(checkpointer=saver)
    for prompt in PROMPTS:
        compiled.invoke({"messages": prompt}, {"configurable": {"thread_id": "garden", "user_id": USER}})
    LedgerStore(prefix=f"{name}/store/").put(("notes",), "plants", NOTE)
    report(name, saver.context_of("garden"))


def record_import(name: str) -> None:
    """Imports a log of an application's own loop: its messages, and the model's responses."""
    history: list[dict[str, Any]] = []
    records = []

    def add(message: dict[str, Any], record: dict[str, Any] | None = None) -> None:
        history.append(message)
        records.append({**(record or message), "user_id": USER})

    for prompt in PROMPTS:
        add({"role": "user", "content": prompt})
        while history[-1]["role"] != "assistant":
            response = complete(name, history)
            add(answer := response["choices"][0]["message"], response)
            for call in answer.get("tool_calls", []):
                result = {"role": "tool", "tool_call_id": call["id"]}
                try:
                    add({**result, "content": water(**json.loads(call["function"]["arguments"]))})
                except ValueError as error:
                    add({**result, "content": str(error), "is_error": True})
    command = [os.environ["LEDGER"], "import", "--context", f"{name}/garden"]
    subprocess.run(command, input="\n".join(map(json.dumps, records)).encode(), capture_output=True, check=True)
    report(name, f"{name}/garden")


async def record_openai_agents(name: str) -> None:
    agents.set_tracing_disabled(True)
    model = agents.OpenAIChatCompletionsModel(name, openai.AsyncOpenAI())
    agent = agents.Agent(name="gardener", model=model, tools=[agents.function_tool(water)])
    session = LedgerSession("garden", prefix=f"{name}/")
    for prompt in PROMPTS:
        await agents.Runner.run(agent, prompt, session=session)
    report(name, session.context)


async def record_adk(name: str) -> None:
    service = LedgerSessionService(prefix=f"{name}/")
    agent = LlmAgent(
        name="gardener",
        model=Gemini(model=name),
        tools=[water],
        on_tool_error_callback=lambda tool, args, tool_context, error: {"error": str(error)},
    )
    runner = Runner(app_name="garden", agent=agent, session_service=service)
    ids: dict[str, Any] = {"user_id": USER, "session_id": "garden"}
    await service.create_session(app_name="garden", **ids, state={"user:messages": [NOTE], "app:messages": [NOTE]})
    for prompt in PROMPTS:
        async for _ in runner.run_async(**ids, new_message=types.UserContent(prompt)):
            pass
    report(name, service.context_of(app_name="garden", **ids))


async def record_pydantic_ai(name: str) -> None:
    """Uses both stores at once."""

    def retried(plant: str) -> str:
        try:
            return water(plant)
        except ValueError as error:
            raise pydantic_ai.ModelRetry(str(error)) from error

    store, steps = LedgerConversationStore(prefix=f"{name}/"), LedgerStepStore(prefix=f"{name}/")
    tools = [pydantic_ai.Tool(retried, name="water")]
    agent = pydantic_ai.Agent(OpenAIChatModel(name), tools=tools, capabilities=[StepPersistence(store=steps)])
    for prompt in PROMPTS:
        conversation = await store.load("garden") or pydantic_ai.Conversation(conversation_id="garden")
        await store.save(await agent.run(prompt, conversation=conversation), scope=USER)
    report(name, store.context_of("garden"))


async def record_claude(name: str) -> None:
    store = LedgerSessionStore(prefix=f"{name}/")
    botanist = claude.AgentDefinition(description="Knows plants", prompt="You know plants.", tools=["Read"])
    options = claude.ClaudeAgentOptions(
        session_store=store, model=name, tools=["Read", "Agent"], agents={"botanist": botanist}
    )
    async for message in claude.query(prompt="Ask the botanist", options=options):
        if isinstance(message, claude.ResultMessage):
            key: claude.SessionKey = {
                "project_key": claude.project_key_for_directory(),
                "session_id": message.session_id,
            }
    report(name, store.context_of(key), ["Ask the botanist"])


async def record_async() -> None:
    await record_openai_agents("openai-agents-python")
    await record_adk("adk-python")
    await record_pydantic_ai("pydantic-ai-python")
    await record_claude("claude-python")


record_langgraph("langgraph-python")
record_import("plain-imported")
asyncio.run(record_async())
