"""The README's path for a user of LangGraph: set the saver, then find, explain, prove and erase a thread."""

import os
import re
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any

from langchain_core.messages import AIMessage
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.prebuilt import ToolNode, tools_condition

from support.manual import python_blocks
from support.server import EXECUTABLE, REPOSITORY, Server

PAGE = "README.md"
THREAD = "langgraph/order-1182"


def refund(order: int) -> str:
    """Refunds an order."""
    return f"order {order} is refunded"


def model(state: MessagesState) -> MessagesState:
    if state["messages"][-1].type == "tool":
        return {"messages": [AIMessage("You will get your money back.")]}
    return {"messages": [AIMessage("", tool_calls=[{"id": "1", "name": "refund", "args": {"order": 1182}}])]}


def test_a_thread_is_found_explained_proved_and_erased(start_server: Callable[..., Server], tmp_path: Path) -> None:
    server = start_server()
    builder = StateGraph(MessagesState).add_node(model).add_node("tools", ToolNode([refund]))
    builder.add_edge(START, "model").add_conditional_edges("model", tools_condition).add_edge("tools", "model")
    names: dict[str, Any] = {"builder": builder}
    (saver_block,) = python_blocks(PAGE)
    exec(saver_block.replace("http://localhost:8080", server.url), names)
    names["graph"].invoke({"messages": [("user", "My kettle leaks.")]}, {"configurable": {"thread_id": "order-1182"}})

    (call,) = re.findall(r"(\S+@\d+)\n  call refund", server.run("show", THREAD))
    (commands,) = re.findall(
        r"```sh\n(converge-ledger conversations.*?)```", (REPOSITORY / PAGE).read_text(), re.DOTALL
    )
    script = re.sub(rf"{THREAD}@\d+", call, commands)
    path = f"{EXECUTABLE.parent}{os.pathsep}{os.environ['PATH']}"
    environment = {"HOME": str(tmp_path), "PATH": path, "CONVERGE_LEDGER_URL": server.url}
    output = subprocess.check_output(["sh", "-ec", script], cwd=tmp_path, env=environment, text=True)

    assert re.search(r"Called refund.*\n└─ .*user.*My kettle leaks\.", output)
    assert "Verified." in output
    assert "erased entries 1 to" in output
    assert server.run("search", "kettle") == ""
