"""OpenAI Agents with a tracer: a guardrail, an agent as a tool, a handoff, and a session with a limit."""

from agents import (
    Agent,
    GuardrailFunctionOutput,
    RunConfig,
    Runner,
    SessionSettings,
    SQLiteSession,
    function_tool,
    input_guardrail,
    set_trace_processors,
)
from openinference.instrumentation import using_attributes
from openinference.instrumentation.openai_agents import OpenAIAgentsInstrumentor
from shop import CHAT, MODEL, OPTIONS, PROMPTS, USER, converse, export_traces, find_order, refund_order, search_policy

# The default processor sends traces to OpenAI.
set_trace_processors([])
if "logfire" in OPTIONS:
    import logfire

    logfire.configure(send_to_logfire=False, console=False, metrics=False)
    logfire.instrument_openai_agents()
else:
    OpenAIAgentsInstrumentor().instrument(tracer_provider=export_traces())
judge = Agent("judge", instructions=PROMPTS["judge"], model=MODEL)
expert = Agent("expert", instructions=PROMPTS["expert"], model=MODEL, tools=[function_tool(search_policy)])
complaints = Agent("complaints", instructions="You take complaints.", model=MODEL, tools=[function_tool(find_order)])


@input_guardrail(run_in_parallel=False)
async def guardrail(context: object, agent: Agent, items: str | list[object]) -> GuardrailFunctionOutput:
    verdict = (await Runner.run(judge, items)).final_output
    return GuardrailFunctionOutput(verdict, tripwire_triggered=verdict != "acceptable")


support = Agent(
    "support",
    instructions=PROMPTS["support"],
    model=MODEL,
    tools=[function_tool(find_order), function_tool(refund_order), expert.as_tool("ask_expert", "Asks the expert.")],
    handoffs=[complaints],
    input_guardrails=[guardrail],
)
session = SQLiteSession(CHAT)
if "stored" in OPTIONS:
    from converge_ledger.openai_agents import LedgerSession

    session = LedgerSession(CHAT)
config = RunConfig(group_id=CHAT, session_settings=SessionSettings(limit=6))


async def turn(question: str) -> str:
    with (
        logfire.span("turn", **{"gen_ai.conversation.id": CHAT, "user.id": USER})
        if "logfire" in OPTIONS
        else using_attributes(session_id=CHAT, user_id=USER)
    ):
        return (await Runner.run(support, question, session=session, run_config=config)).final_output


converse(turn)
