"""Pydantic AI: a conversation with a branch, and the snapshots of runs whose history is trimmed."""

import asyncio
from collections.abc import Iterator

from pydantic_ai import Agent, BinaryContent, Conversation, ModelRetry, RequestUsage, messages
from pydantic_ai.models.function import AgentInfo, FunctionModel
from pydantic_ai_harness.step_persistence import StepPersistence, continue_run
from report import compact, report

from converge_ledger.pydantic_ai import LedgerConversationStore, LedgerStepStore


def water(plant: str) -> str:
    if plant == "cactus":
        raise ModelRetry("too wet")
    return f"watered the {plant}"


def answer(history: list[messages.ModelMessage], _: AgentInfo) -> messages.ModelResponse:
    usage = RequestUsage(input_tokens=10 + len(history), output_tokens=5, cache_read_tokens=2)
    if getattr(history[-1].parts[-1], "content", None) != "Water the plants":
        return messages.ModelResponse([messages.TextPart(f"Answer {len(history)}")], usage=usage)
    calls = [messages.ToolCallPart("water", {"plant": plant}, plant) for plant in ("fern", "cactus")]
    return messages.ModelResponse([messages.ThinkingPart("Both are dry."), *calls], usage=usage)


def lines_of(message: messages.ModelMessage) -> Iterator[str]:
    for part in message.parts:
        match part:
            case messages.SystemPromptPart():
                yield f"system: {part.content}"
            case messages.UserPromptPart():
                for item in [part.content] if isinstance(part.content, str) else part.content:
                    yield f"file {item.media_type}" if isinstance(item, BinaryContent) else f"user: {item}"
            case messages.TextPart():
                yield f"assistant: {part.content}"
            case messages.ThinkingPart():
                yield f"reasoning: {part.content}"
            case messages.ToolCallPart():
                yield f"call {part.tool_call_id} {part.tool_name} {compact(part.args)}"
            case messages.ToolReturnPart():
                yield f"{'result' if part.outcome == 'success' else 'error'} {part.tool_call_id} {part.content}"
    if isinstance(message, messages.ModelResponse):
        yield f"tokens {message.usage.input_tokens} {message.usage.output_tokens} {message.model_name}"


MODEL = FunctionModel(answer, model_name="stand-in")


async def record_conversation() -> None:
    store = LedgerConversationStore()
    agent = Agent(MODEL, tools=[water], system_prompt="You keep a garden.")

    async def load() -> Conversation:
        return await store.load("garden") or Conversation(conversation_id="garden")

    await store.save(await agent.run("Water the plants", conversation=await load()))
    await store.save(await agent.run("Cut the fern", conversation=await load()))
    await store.branch("garden", at=4, expected_revision=(await load()).revision)
    image = BinaryContent(b"GIF89a\xff\xff\xfe", media_type="image/gif")
    await store.save(await agent.run(["What is this?", image], conversation=await load()))
    lines = [line for message in (await load()).messages for line in lines_of(message)]
    report("pydantic-ai", store.context_of("garden"), lines)


async def record_steps() -> None:
    store = LedgerStepStore()
    agent = Agent(MODEL, tools=[water], capabilities=[StepPersistence(store=store)])
    first = await agent.run("Water the plants", conversation_id="garden")
    # The history is stored again without its tool calls, and its last message is a copy.
    history = first.all_messages()
    await agent.run("Thanks", conversation_id="garden", message_history=[history[0], history[-1]])
    last = (await store.list_runs(conversation_id="garden"))[-1]
    lines = [line for message in await continue_run(store, run_id=last.run_id) for line in lines_of(message)]
    report("pydantic-ai-steps", "pydantic/histories/garden", lines)


asyncio.run(record_conversation())
asyncio.run(record_steps())
