"""Agno with OpenInference. The agent keeps its session in a database, asks an expert, and has its answers judged."""

from agno.agent import Agent
from agno.db.in_memory import InMemoryDb
from agno.models.openai import OpenAIChat
from agno.run.agent import RunOutput
from agno.run.base import RunStatus
from openinference.instrumentation.agno import AgnoInstrumentor
from shop import CHAT, MODEL, PROMPTS, USER, converse, export_traces, find_order, refund_order, search_policy

AgnoInstrumentor().instrument(tracer_provider=export_traces())


def new_agent(name: str, **options: object) -> Agent:
    return Agent(name=name, model=OpenAIChat(id=MODEL), instructions=PROMPTS[name], telemetry=False, **options)


def ask_expert(task: str) -> str:
    """Asks the expert on the policy."""
    return new_agent("expert", tools=[search_policy]).run(task).content


def judge(run_output: RunOutput) -> None:
    new_agent("judge").run(run_output.content)


support = new_agent(
    "support",
    tools=[find_order, refund_order, ask_expert],
    post_hooks=[judge],
    db=InMemoryDb(),
    add_history_to_context=True,
    num_history_runs=2,
)


def turn(question: str) -> str:
    run = support.run(question, session_id=CHAT, user_id=USER)
    if run.status == RunStatus.error:
        raise RuntimeError(run.content)
    # `content` joins all that the agent has said in the run.
    return run.messages[-1].content


converse(turn)
