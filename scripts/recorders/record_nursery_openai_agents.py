"""The scenario `nursery` in a session of the OpenAI Agents SDK, which the application trims after each turn."""

import asyncio

import agents
import openai
from nursery import FAILING_PROMPT, PROMPTS, Nursery

from converge_ledger.openai_agents import LedgerSession

agents.set_tracing_disabled(True)
app = Nursery("openai-agents-python")
session = LedgerSession("garden", prefix=app.prefix)


def agent_of(name: str, model: str) -> agents.Agent:
    return agents.Agent(name=name, model=agents.OpenAIChatCompletionsModel(model, openai.AsyncOpenAI()))


async def ask_helper(name: str, request: str) -> str:
    return str((await agents.Runner.run(agent_of(name, f"{app.model}.{name}"), request)).final_output)


async def botanist(request: str) -> str:
    app.log_tool("botanist")
    return await ask_helper("botanist", request)


gardener = agent_of("gardener", app.model)
gardener.tools = [
    agents.function_tool(app.water),
    agents.function_tool(botanist),
    agents.function_tool(app.cut, needs_approval=True),
]
gardener.handoffs = [
    agents.handoff(
        agent_of("florist", f"{app.model}.florist"),
        on_handoff=lambda _: app.log_tool("transfer_to_florist"),
        nest_handoff_history=True,
    )
]


async def ask(prompt: str) -> None:
    result = await agents.Runner.run(gardener, prompt, session=session)
    for interruption in result.interruptions:
        state = result.to_state()
        if app.approves(prompt):
            state.approve(interruption)
        else:
            state.reject(interruption)
        result = await agents.Runner.run(gardener, state, session=session)
    app.log_turn(prompt, result.final_output)


async def keep_two_turns(before: list[agents.TResponseInputItem]) -> None:
    items = await session.get_items()
    starts = [at for at, item in enumerate(items) if item.get("role") == "user"]
    await session.clear_session()
    await session.add_items([*before, *items[starts[-2:][0] :]])


async def record() -> None:
    for prompt in PROMPTS:
        await ask(prompt)
        await keep_two_turns([])
    request = "Summarize the conversation we had so far."
    summary = await ask_helper("summariser", request)
    await keep_two_turns([{"role": "user", "content": request}, {"role": "assistant", "content": summary}])
    await ask("Call the florist")
    try:
        await ask(FAILING_PROMPT)
    except openai.BadRequestError:
        app.log_turn(FAILING_PROMPT)
    await agents.Runner.run(gardener, "Cut the fern", session=session)
    app.log_turn("Cut the fern")
    app.log_tool("cut", "pending")
    apart = "A session has nothing of the runs within tools or beside the chat."
    app.report(
        session.context,
        "openai-agents",
        {"botanist": apart, "summariser": apart, "florist": ""},
        "A session has no failed call of a model.",
        library="OpenAI Agents session, Python",
        untold=dict.fromkeys(["tokens", "cached", "cacheWritten", "reasoning"], "A session has no tokens."),
    )


asyncio.run(record())
