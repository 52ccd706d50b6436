"""Real agents with stand-in models, whose messages the tests store."""

from pydantic_ai import Agent, ModelResponse, TextPart, ToolCallPart, ToolReturnPart
from pydantic_ai.models.function import FunctionModel
from pydantic_ai_harness.step_persistence import StepPersistence


def look_up_then_answer(messages, info):
    last = messages[-1].parts[-1]
    if isinstance(last, ToolReturnPart):
        return ModelResponse([TextPart(f"answer {len(messages)}")])
    return ModelResponse([ToolCallPart("look_up", {})])


def gardener(store=None, result="needs shade", **options):
    """Each run adds four messages: the prompt, a tool call, its result and the answer."""

    async def look_up():
        return result

    async def model(messages, info):
        return look_up_then_answer(messages, info)

    capabilities = [] if store is None else [StepPersistence(store=store, **options)]
    return Agent(FunctionModel(model), tools=[look_up], capabilities=capabilities)


async def chat(agent, prompts, conversation_id="garden"):
    results = []
    for prompt in prompts:
        history = results[-1].all_messages() if results else None
        results.append(await agent.run(prompt, message_history=history, conversation_id=conversation_id))
    return results


async def stored_bytes(ledger, prefix):
    """Returns the payloads of all entries below a prefix."""
    contexts = [listed.context async for listed in ledger.list(prefix=prefix, with_erased=True)]
    return b"\n".join([entry.payload for context in contexts async for entry in ledger.get(context)])
