"""Threads that Python and JavaScript continue in turns."""

import datetime
import json
import os
import shutil
import subprocess
from collections import Counter
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from langchain_core.documents import Document
from langchain_core.messages import HumanMessage, ToolMessage
from langgraph.checkpoint.memory import InMemorySaver
from langgraph.types import Command

from converge_ledger import Ledger
from converge_ledger.langgraph import LedgerSaver
from saver import graphs
from saver.graphs import on, said, summary_of
from support.server import REPOSITORY, plain_environment

Run = Callable[..., dict[str, Any]]
"""Takes the name of a graph and its inputs, and returns the state after them. `prune=True` prunes the thread first."""


@pytest.fixture(scope="module")
def node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[subprocess.Popen[str]]:
    packages = {
        "converge-ledger": REPOSITORY,
        "@langchain/core": REPOSITORY / "node_modules/@langchain/core",
        "@langchain/langgraph": REPOSITORY / "test/adapters/node_modules/@langchain/langgraph",
    }
    if shutil.which("node") is None or not all(each.exists() for each in packages.values()):
        pytest.skip("needs node and the packages of test/adapters")
    folder = tmp_path_factory.mktemp("node")
    (folder / "node_modules/@langchain").mkdir(parents=True)
    for name, package in packages.items():
        (folder / "node_modules" / name).symlink_to(package)
    script = shutil.copy(Path(__file__).with_name("other_language.mjs"), folder)
    pipes: dict[str, Any] = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "encoding": "utf-8"}
    with subprocess.Popen(["node", script], env=plain_environment(), **pipes) as process:
        yield process
        process.kill()


@pytest.fixture
def js(node: subprocess.Popen[str], url: str, prefix: str) -> Run:
    def run(graph: str, *inputs: Any, thread: str = "t", prune: bool = False) -> dict[str, Any]:
        call = {"url": url, "prefix": prefix, "graph": graph, "thread": thread, "inputs": inputs, "prune": prune}
        print(json.dumps(call), file=node.stdin, flush=True)
        assert node.stdout is not None
        return dict(json.loads(node.stdout.readline()))

    return run


@pytest.fixture
def py(url: str, prefix: str) -> Run:
    saver = LedgerSaver(url, prefix=prefix)

    def run(name: str, *inputs: Any, thread: str = "t", prune: bool = False) -> dict[str, Any]:
        if prune:
            saver.prune([thread])
        graph = getattr(graphs, name)(*([saver] if name in ("chat", "agent", "delegating") else [saver, "py"]))
        for each in inputs:
            graph.invoke(Command(**each) if each and "resume" in each else each, on(thread))
        state = graph.get_state(on(thread))
        values = {key: [*map(summary_of, each)] if key == "messages" else each for key, each in state.values.items()}
        return {**values, "next": list(state.next), "interrupts": [each.value for each in state.interrupts]}

    return run


Order = tuple[Run, Run, str, str]


@pytest.fixture(params=["py js", "js py"])
def order(request: pytest.FixtureRequest, py: Run, js: Run) -> Order:
    first, second = request.param.split()
    return {"py": py, "js": js}[first], {"py": py, "js": js}[second], first, second


def test_an_agent_with_tool_calls_continues_in_turns(order: Order) -> None:
    cities = ["Zürich", "東京", "Oslo 🌧", 'a "b"']
    for turn, city in enumerate(cities):
        assert order[turn % 2]("agent", said(city)) == order[1 - turn % 2]("agent")
    messages = order[0]("agent")["messages"]
    assert [each["content"] for each in messages[3::4]] == [f"it is sunny in {city}" for city in cities]
    assert [each["calls"] for each in messages[1::4]] == [
        [[f"call-{4 * turn + 1}", "weather", {"city": city}]] for turn, city in enumerate(cities)
    ]


def test_subgraphs_share_the_messages_of_the_other_language(order: Order, ledger: Ledger, prefix: str) -> None:
    history = "history " * 20_000

    def copies() -> int:
        return sum(history.encode() in entry.payload for entry in ledger.get(prefix + "t"))

    order[0]("delegating", {"messages": said(history)["messages"] + said("Bern")["messages"]}, None)
    before = copies()
    for turn, city in enumerate(["Zürich", "東京", "Oslo"]):
        begin, resume = (order[0], order[1]) if turn % 2 else (order[1], order[0])
        assert begin("delegating", said(city))["next"] == ["agent"]
        state = resume("delegating", None)
        assert state == begin("delegating")
        assert [state["messages"][at]["content"] for at in (0, -1)] == [history, f"it is sunny in {city}"]
    assert copies() == before
    assert order[0]("delegating", prune=True) == order[1]("delegating", prune=True) == state


def test_an_interrupt_is_answered_but_not_shown(order: Order) -> None:
    begin, resume, first, _ = order
    assert begin("asking", {"log": []})["interrupts"] == ["sure?"]
    assert resume("asking") == {"log": [f"first by {first}"], "next": ["ask"], "interrupts": []}
    assert resume("asking", {"resume": "yes"})["log"] == [f"first by {first}", "answer yes"]


def test_a_long_integer_and_a_counter_pass_through_javascript(py: Run, js: Run) -> None:
    log = [2**53 + 1, {"id": -(2**70) - 1}, Counter("aab"), "long " * 300]
    py("asking", {"log": log})
    assert js("asking", {"resume": "yes"})["log"][:4] == py("asking")["log"][:4] == log


def test_packets_of_send_are_delivered(order: Order) -> None:
    begin, resume, _, second = order
    assert begin("sending", {"log": []})["next"] == ["work", "work"]
    assert resume("sending", None)["log"] == [f"a by {second}", f"b by {second}"]


def test_a_join_remembers_the_branch_that_has_arrived(order: Order) -> None:
    begin, resume, first, second = order
    begin("joining", {"log": []})
    expected = [f"long by {first}", f"short by {first}", f"longer by {second}", f"joined by {second}"]
    assert resume("joining", None)["log"] == expected


def test_a_deferred_node_behind_a_join_runs(order: Order) -> None:
    begin, resume, first, second = order
    assert begin("deferring", {"log": []})["next"] == ["offer"]
    assert resume("deferring", None)["log"] == [f"flights by {first}", f"hotels by {first}", f"offer by {second}"]


def test_a_thread_with_text_versions_continues_in_turns(order: Order, url: str, prefix: str) -> None:
    source, saver = InMemorySaver(), LedgerSaver(url, prefix=prefix)
    graphs.chat(source).invoke(said("one"), on("t"))
    graphs.copy_history(source, saver, "t")
    for turn in range(2):
        assert len(order[turn]("chat", said("more"))["messages"]) == 4 + 2 * turn
    assert {type(each) for old in saver.list(on("t")) for each in old.checkpoint["channel_versions"].values()} == {str}


def test_a_finished_task_of_an_unfinished_step_runs_again(order: Order) -> None:
    begin, resume, _, second = order
    begin("parallel", {"log": []})
    assert resume("parallel", {"resume": "yes"})["log"] == ["answer yes", f"beside by {second}"]


def test_a_thread_continues_after_a_finished_subgraph(order: Order) -> None:
    begin, resume, first, second = order
    before = begin("nested", {"log": []}, {"resume": "yes"})["log"]
    assert before == [f"first by {first}", "answer yes"]
    after = resume("nested", {"log": []}, {"resume": "no"})["log"]
    assert (after[:2], after[-2:]) == (before, [f"first by {second}", "answer no"])


def test_an_unfinished_subgraph_begins_again(py: Run, js: Run) -> None:
    js("nested", {"log": []})
    assert py("nested", {"resume": "yes"})["log"] == ["first by py", "answer yes"]
    py("nested", {"log": []}, thread="other")
    assert js("nested", {"resume": "yes"}, thread="other")["interrupts"] == ["sure?"]
    assert js("nested", {"resume": "yes"}, thread="other")["log"] == ["first by js", "answer yes"]


def test_a_delta_channel_continues_across_snapshots(order: Order) -> None:
    expected: list[str] = []
    for turn in range(7):
        expected += [str(turn), str(order[2 + turn % 2])]
        assert order[turn % 2]("delta", {"log": [str(turn)]})["log"] == expected


@pytest.mark.parametrize(
    ("name", "before", "after"),
    [
        ("chat", [said("one " * 80), said("two")], said("three")),
        ("delta", [{"log": ["asked"]}] * 4, {"log": ["again"]}),
        ("nested", [{"log": []}], {"resume": "yes"}),
    ],
    ids=["chat", "delta", "nested"],
)
def test_a_thread_continues_in_the_language_that_did_not_prune_it(
    order: Order, url: str, prefix: str, name: str, before: list[Any], after: Any
) -> None:
    run, other, language, _ = order
    saver = LedgerSaver(url, prefix=prefix)
    state = run(name, *before)
    length = len(list(saver.list(on("t"))))
    other(name, prune=True)
    assert 0 < len(list(saver.list(on("t")))) < length
    assert run(name) == state
    continued = run(name, after)
    assert continued["next"] == []
    if name == "chat":
        assert continued["messages"][:-2] == state["messages"]
    elif name == "delta":
        assert continued["log"] == [*state["log"], "again", language]
    else:
        assert continued["log"] == [f"first by {language}", "answer yes"]


@pytest.mark.parametrize("artifact", [datetime.date(2026, 1, 2), [Document("a page")]])
def test_javascript_refuses_a_python_object(js: Run, url: str, prefix: str, artifact: object) -> None:
    saver = LedgerSaver(url, prefix=prefix)
    messages = [HumanMessage("hello"), ToolMessage("found", tool_call_id="1", artifact=artifact)]
    graphs.chat(saver).invoke({"messages": messages}, on("t"))
    assert "converge_ledger" in js("chat")["error"]


def test_a_chat_takes_about_the_bytes_of_the_javascript_saver(py: Run, js: Run, ledger: Ledger, prefix: str) -> None:
    turns = 200 if os.environ.get("CONVERGE_LEDGER_TEST_LONG") == "1" else 12
    inputs = [said(f"question {turn} " + "of some more words " * 8) for turn in range(turns)]
    py("chat", *inputs, thread="py")
    js("chat", *inputs, thread="js")
    sizes = {
        thread: sum(len(each.payload) + len(each.key) + len(str(each.metadata)) for each in ledger.get(prefix + thread))
        for thread in ("py", "js")
    }
    assert sizes["py"] <= 1.2 * sizes["js"]
