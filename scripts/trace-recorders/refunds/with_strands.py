"""Strands Agents with its own telemetry. A judge reads each answer, and the history is summarised once it is long."""

from opentelemetry import trace
from shop import CHAT, MODEL, PROMPTS, USER, converse, find_order, refund_order, search_policy
from strands import Agent, tool
from strands.agent.conversation_manager import SummarizingConversationManager
from strands.models.openai import OpenAIModel
from strands.telemetry import StrandsTelemetry

StrandsTelemetry().setup_otlp_exporter()


def new_agent(name: str, **options: object) -> Agent:
    return Agent(OpenAIModel(model_id=MODEL), name=name, system_prompt=PROMPTS[name], callback_handler=None, **options)


@tool
def ask_expert(task: str) -> str:
    """Asks the expert on the policy."""
    return str(new_agent("expert", tools=[tool(search_policy)])(task))


support = new_agent(
    "support",
    tools=[tool(find_order), tool(refund_order), ask_expert],
    conversation_manager=SummarizingConversationManager(summary_ratio=0.5, preserve_recent_messages=2),
    trace_attributes={"session.id": CHAT, "user.id": USER},
)


@trace.get_tracer("shop").start_as_current_span("POST /chat")
def turn(question: str) -> str:
    if len(support.messages) > 12:
        support.conversation_manager.reduce_context(support)
    answer = str(support(question)).strip()
    new_agent("judge")(answer)
    return answer


converse(turn)
