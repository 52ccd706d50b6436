"""Agents on LangGraph. Needs langchain, langgraph-supervisor, deepagents, langmem, orjson and SqliteSaver."""

import os
import subprocess
import sys
from typing import Annotated, Any, TypedDict

from deepagents import create_deep_agent
from deepagents.backends import StateBackend
from deepagents.middleware.summarization import SummarizationMiddleware as DeepSummarization
from langchain.agents import create_agent
from langchain.agents.middleware import HumanInTheLoopMiddleware, SummarizationMiddleware
from langchain_core.messages import AIMessage, AnyMessage, HumanMessage
from langchain_core.tools import tool
from langgraph.checkpoint.sqlite import SqliteSaver
from langgraph.func import entrypoint, task
from langgraph.graph import START, MessagesState, StateGraph, add_messages
from langgraph.types import Command
from langgraph_run import Reply, Run
from langgraph_supervisor import create_supervisor
from langmem.short_term import SummarizationNode

from converge_ledger.langgraph import LedgerSaver

WATER_BOTH: Reply = [("water", {"plant": "fern"}), ("water", {"plant": "cactus"})]
OUTAGE = ConnectionError("the model is down")
ALL_SHAPES = ("subagent", "parallel tools", "failure", "shortened history")


def record_agent(run: Run) -> None:
    botanist = create_agent(run.model("Ferns like shade."), name="botanist")

    @tool
    def consult(question: str) -> str:
        """Asks the botanist."""
        return botanist.invoke({"messages": [HumanMessage(question)]})["messages"][-1].text

    model = run.model(
        *(WATER_BOTH, "The fern is watered."),
        *([("consult", {"question": "Which light suits ferns?"})], "In the shade."),
        *([("cut", {"plant": "rose"})], "The rose stays."),
        OUTAGE,
        [("cut", {"plant": "hedge"})],
    )
    middleware = [
        SummarizationMiddleware(run.summarizer(), trigger=("messages", 9), keep=("messages", 3)),
        HumanInTheLoopMiddleware({"cut": True}),
    ]
    tools = [run.tool("water"), run.tool("cut"), consult]
    agent = create_agent(model, tools, middleware=middleware, name="keeper", checkpointer=LedgerSaver())
    for question in "Water the plants", "Where should the fern stand?", "Cut the rose":
        run.ask(agent, question)
    run.invoke(agent, Command(resume={"decisions": [{"type": "reject", "message": "It is in bloom."}]}))
    run.set_status("rose", "rejected")
    for question in "Will it rain?", "Cut the hedge":
        run.ask(agent, question)
    run.set_status("hedge", "pending")
    run.report("LangChain agents", "langchain", *ALL_SHAPES)


def record_supervisor(run: Run) -> None:
    waterer = create_agent(run.model(WATER_BOTH, "Only the fern.", "It is moist."), [run.tool("water")], name="waterer")
    botanist = create_agent(run.model("Ferns like shade."), name="botanist")
    model = run.model(
        *([("transfer_to_waterer", {})], "The fern is watered."),
        *([("transfer_to_waterer", {})], [("transfer_to_botanist", {})], "It is moist and shaded."),
    )
    team = create_supervisor([waterer, botanist], model=model)
    for question in "Water the plants", "How is the fern?":
        run.ask(team.compile(checkpointer=LedgerSaver()), question)
    run.report("LangGraph supervisor", "langgraph-supervisor", "subagent", "parallel tools", "failure")


def record_deep_agent(run: Run, saver: Any, library: str, untold: str | None = None) -> None:
    delegation = [("task", {"description": "Which light suits ferns?", "subagent_type": "botanist"})]
    model = run.model(WATER_BOTH, "The fern is watered.", delegation, "In the shade.", "You are welcome.")
    botanist = {"name": "botanist", "description": "Knows plants.", "system_prompt": "Be brief."}
    agent = create_deep_agent(
        model,
        [run.tool("water")],
        subagents=[{**botanist, "model": run.model("Ferns like shade.", untold=untold)}],
        middleware=[
            DeepSummarization(run.summarizer(), backend=StateBackend(), trigger=("messages", 9), keep=("messages", 2))
        ],
        checkpointer=saver,
    )
    for question in "Water the plants", "Where should the fern stand?", "Thanks":
        run.ask(agent, question)
    run.report(library, "deepagents", *ALL_SHAPES)


def record_moved_deep_agent(run: Run) -> None:
    with SqliteSaver.from_conn_string("threads.db") as saver:
        untold = 'With the durability "exit", the calls of a subagent are not stored.'
        record_deep_agent(run, saver, "Deep Agents, moved from SQLite", untold)
    move = [sys.executable, "-m", "converge_ledger.move", "langgraph", "threads.db", os.environ["CONVERGE_LEDGER_URL"]]
    subprocess.run(move, capture_output=True, check=True)


def record_functional(run: Run) -> None:
    model, judge = run.model(WATER_BOTH, "The fern is watered.", "Noted.", "Noted.", OUTAGE), run.model("Polite.")

    @task
    def call_model(history: Any) -> AIMessage:
        return model.invoke(history)

    @task
    def call_tool(call: Any) -> AnyMessage:
        return run.tool("water").invoke(call)

    @task
    def grade(answer: AIMessage) -> AIMessage:
        return judge.invoke(answer.text)

    @entrypoint(checkpointer=LedgerSaver())
    def chat(new: Any, *, previous: Any) -> Any:
        history = add_messages(previous or [], new)
        while (answer := call_model(history).result()).tool_calls:
            results = [call_tool(call) for call in answer.tool_calls]
            history = add_messages(history, [answer, *(result.result() for result in results)])
        grade(answer).result()
        return entrypoint.final(value=answer, save=add_messages(history, answer))

    for question in "Water the plants", "Yes", "Yes", "Will it rain?":
        run.ask(chat, question, [{"role": "user", "content": question}])
    run.report("LangGraph's functional API", "langgraph", "side call", "parallel tools", "failure")


class TeamState(MessagesState):
    examples: list[AnyMessage]
    summarized_messages: list[AnyMessage]
    context: dict[str, Any]
    verdict: AIMessage


def record_team(run: Run) -> None:
    botanist = create_agent(run.model("Ferns like shade.", "Roses like sun."))
    model, judge = run.model("In the shade.", "In the sun."), run.model("Polite.")

    def consult(state: TeamState) -> dict[str, Any]:
        finding = botanist.invoke({"messages": state["messages"]})["messages"][-1]
        return {"messages": [HumanMessage(finding.text, name="botanist")]}

    limits = {"max_tokens": 9, "max_tokens_before_summary": 3, "max_summary_tokens": 1}
    nodes = [
        ("prepare", lambda _: {"examples": [HumanMessage("And moss?"), AIMessage("On a stone.")]}),
        ("botanist", consult),
        ("summarize", SummarizationNode(model=run.summarizer(), token_counter=len, **limits)),
        ("answer", lambda state: {"messages": [model.invoke(state["examples"] + state["summarized_messages"])]}),
        ("grade", lambda state: {"verdict": judge.invoke(state["messages"])}),
    ]
    graph = StateGraph(TeamState).add_sequence(nodes).add_edge(START, "prepare").compile(checkpointer=LedgerSaver())
    for question in "Where should the fern stand?", "And the rose?":
        run.ask(graph, question, {"messages": [HumanMessage(question, name="gardener")]})
    run.report("LangGraph with LangMem", "langmem", "subagent", "side call", "shortened history")


class WindowState(TypedDict):
    messages: Annotated[list[Any], lambda old, new: (old + new)[-3:]]


def record_window(run: Run) -> None:
    model = run.model("Noted.")
    builder = StateGraph(WindowState).add_node("answer", lambda state: {"messages": [model.invoke(state["messages"])]})
    graph = builder.add_edge(START, "answer").compile(checkpointer=LedgerSaver())
    for question in "Yes", "Yes", "Yes", "No", "Yes":
        run.ask(graph, question)
    run.report("LangGraph with a window of messages", "langgraph", "shortened history")


if __name__ == "__main__":
    record_agent(Run("langchain-python"))
    record_supervisor(Run("supervisor-python"))
    record_deep_agent(Run("deep-agents"), LedgerSaver(), "Deep Agents")
    record_moved_deep_agent(Run("deep-agents-moved", durability="exit"))
    record_functional(Run("functional-python"))
    record_team(Run("langmem"))
    record_window(Run("window"))
