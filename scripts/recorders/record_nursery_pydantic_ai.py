"""The scenario `nursery` in the stores of Pydantic AI, with a history processor that summarises and clears results."""

import asyncio
from contextlib import suppress
from dataclasses import replace

import pydantic_ai as ai
from nursery import FAILING_PROMPT, PROMPTS, USER, Nursery
from pydantic_ai.capabilities import ProcessHistory
from pydantic_ai.models.openai import OpenAIChatModel
from pydantic_ai_harness.step_persistence import StepPersistence

from converge_ledger.pydantic_ai import LedgerConversationStore, LedgerStepStore

Gardener = ai.Agent[None, str | ai.DeferredToolRequests]


def without_results(message: ai.ModelMessage) -> ai.ModelMessage:
    if isinstance(message, ai.ModelResponse):
        return message
    parts = [replace(part, content="cleared") if type(part) is ai.ToolReturnPart else part for part in message.parts]
    return replace(message, parts=parts)


def gardener_of(app: Nursery, *, has_steps: bool) -> Gardener:
    def persistence(name: str) -> list[StepPersistence[None]]:
        return [StepPersistence(store=LedgerStepStore(prefix=app.prefix), agent_name=name)] if has_steps else []

    def water(plant: str) -> ai.ToolReturn:
        try:
            return ai.ToolReturn(app.water(plant), content="The soil is damp now")
        except ValueError as error:
            raise ai.ModelRetry(str(error)) from error

    async def botanist(request: str) -> str:
        app.log_tool("botanist")
        agent = ai.Agent(OpenAIChatModel(f"{app.model}.botanist"), capabilities=persistence("botanist"))
        return (await agent.run(request, conversation_id="garden")).output

    async def shorten(history: list[ai.ModelMessage]) -> list[ai.ModelMessage]:
        prompt = getattr(history[-1].parts[-1], "content", None)
        if prompt == "Ask the botanist":
            return [without_results(message) for message in history]
        if prompt != "Thanks":
            return history
        summariser = ai.Agent(OpenAIChatModel(f"{app.model}.summariser"))
        summary = await summariser.run("Sum it up", message_history=history[:-1])
        return [*summary.new_messages(), history[-1]]

    gardener: Gardener = ai.Agent(
        OpenAIChatModel(app.model),
        instructions="You keep a garden.",
        output_type=[str, ai.DeferredToolRequests],
        tools=[water, botanist, ai.Tool(app.cut, requires_approval=True)],
        capabilities=[ProcessHistory(shorten), *persistence("gardener")],
    )

    @gardener.output_validator
    def check(context: ai.RunContext[None], output: str | ai.DeferredToolRequests) -> str | ai.DeferredToolRequests:
        if context.prompt == "Ask the botanist" and context.retry == 0:
            raise ai.ModelRetry("Be more polite")
        return output

    return gardener


async def record(name: str, library: str, *, has_store: bool, has_steps: bool) -> None:
    app = Nursery(name)
    gardener = gardener_of(app, has_steps=has_steps)
    store = LedgerConversationStore(prefix=app.prefix)
    conversation = ai.Conversation(conversation_id="garden")

    async def run(prompt: str | None, results: ai.DeferredToolResults | None = None) -> str | ai.DeferredToolRequests:
        nonlocal conversation
        result = await gardener.run(prompt, conversation=conversation, deferred_tool_results=results)
        if has_store:
            await store.save(result, scope=USER)
        conversation = await store.load("garden") or result.conversation
        return result.output

    for prompt in PROMPTS:
        output = await run(prompt)
        while isinstance(output, ai.DeferredToolRequests):
            call = output.approvals[0].tool_call_id
            output = await run(None, ai.DeferredToolResults(approvals={call: app.approves(prompt)}))
        app.log_turn(prompt, output)
    # The step store saves no question before the first tool has run, or the model has answered in words.
    if has_steps:
        with suppress(ai.ModelHTTPError):
            await run(FAILING_PROMPT)
    if has_store:
        await run("Cut the rose")
        app.log_turn("Cut the rose")
        app.log_tool("cut", "pending")
    apart = "" if has_steps else "The conversation store has nothing of the runs within tools."
    app.report(
        store.context_of("garden") if has_store else f"{app.prefix}histories/garden",
        "pydantic-ai-slim",
        {"botanist": apart, "summariser": ""},
        "A run whose first call fails is stored as a failed run, without its question.",
        library=library,
        failedRuns=int(has_steps),
        **({"user": USER} if has_store else {}),
    )


asyncio.run(record("pydantic-ai", "Pydantic AI conversation store", has_store=True, has_steps=False))
asyncio.run(record("pydantic-ai-steps", "Pydantic AI step store", has_store=False, has_steps=True))
asyncio.run(record("pydantic-ai-both", "Pydantic AI with both stores", has_store=True, has_steps=True))
