"""A team of AutoGen's AgentChat with its own spans, and with OpenLLMetry for OpenAI's SDK, as its guide has it."""

from autogen_agentchat.agents import AssistantAgent
from autogen_agentchat.teams import RoundRobinGroupChat
from autogen_agentchat.tools import AgentTool
from autogen_ext.models.openai import OpenAIChatCompletionClient
from opentelemetry.instrumentation.openai import OpenAIInstrumentor
from shop import CHAT, MODEL, PROMPTS, USER, converse, export_traces, find_order, refund_order, search_policy

tracer = export_traces().get_tracer("shop")
OpenAIInstrumentor().instrument()
client = OpenAIChatCompletionClient(model=MODEL)


def new_agent(name: str, tools: list[object]) -> AssistantAgent:
    return AssistantAgent(name, client, tools=tools, system_message=PROMPTS[name], max_tool_iterations=5)


expert = AgentTool(new_agent("expert", [search_policy]), return_value_as_last_message=True)
team = RoundRobinGroupChat([new_agent("support", [find_order, refund_order, expert])], max_turns=1)


async def turn(question: str) -> str:
    with tracer.start_as_current_span("run_team", attributes={"gen_ai.conversation.id": CHAT, "user.id": USER}):
        return (await team.run(task=question)).messages[-1].to_text()


converse(turn)
