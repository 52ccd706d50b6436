"""Threads that real graphs have written move, go on, move back, and go on."""

import pytest
from langgraph.graph import START, StateGraph
from langgraph.types import Command, interrupt

from move_threads.sides import on_both_databases, states_of, there_and_back
from saver import graphs, teams
from saver.graphs import Log, agent, chat, on, said
from support.samples import seeds

COPIED = {"copied": 1, "same": 1}


@on_both_databases
@there_and_back
@pytest.mark.every_run
def test_a_chat_moves_goes_on_and_moves_back(sides, move):
    first, second = sides
    agent(first.saver).invoke(said("Oslo"), on("t"))
    assert move(first, second) == COPIED
    assert states_of(agent, second) == states_of(agent, first)
    assert move(first, second) == {"same": 1}
    agent(second.saver).invoke(said("Rome"), on("t"))
    assert move(first, second) == {"ahead": 1}
    assert move(second, first) == COPIED
    assert states_of(agent, first) == states_of(agent, second)
    messages = agent(first.saver).invoke(said("Bern"), on("t"))["messages"]
    assert [each.content for each in messages[3::4]] == [f"it is sunny in {city}" for city in ("Oslo", "Rome", "Bern")]


def test_shared_lists_move_out_and_in(database, in_ledger, move, ledger):
    for thread, side in (("out", in_ledger), ("in", database)):
        teams.parallel(side.saver).invoke({"messages": teams.history(4)}, on(thread), durability="sync")
    assert move(in_ledger, database) == COPIED
    assert move(database, in_ledger) == {"copied": 1, "same": 2}
    for thread in ("out", "in"):
        assert states_of(teams.parallel, database, thread) == states_of(teams.parallel, in_ledger, thread)
    assert any("type" in entry.metadata for entry in ledger.get(in_ledger.saver.context_of("in")))


def test_waiting_graphs_go_on_in_the_target_as_in_the_source(sides, move):
    source, target = sides
    answers = dict.fromkeys(["asking", "nested", "parallel"], Command(resume="yes"))
    answers |= dict.fromkeys(["sending", "joining", "deferring"])
    for name in answers:
        getattr(graphs, name)(source.saver, "before").invoke({"log": []}, on(name))
    assert move(source, target) == {"copied": 6, "same": 6}
    for name, answer in answers.items():
        there, here = (getattr(graphs, name)(side.saver, "after") for side in (target, source))
        assert there.get_state(on(name)).next
        assert there.get_state(on(name)).interrupts == here.get_state(on(name)).interrupts
        assert there.invoke(answer, on(name)) == here.invoke(answer, on(name))
        assert not there.get_state(on(name)).next


def failing(saver, error):
    def work(_):
        if error:
            raise error
        return {"log": ["done"]}

    return StateGraph(Log).add_node(work).add_edge(START, "work").compile(checkpointer=saver)


@pytest.mark.every_run
def test_a_failed_node_runs_again_after_the_move(sides, move):
    source, target = sides
    with pytest.raises(KeyError):
        failing(source.saver, KeyError("gone")).invoke({"log": []}, on("t"))
    assert move(source, target) == COPIED
    assert "gone" in str(failing(target.saver, None).get_state(on("t")).tasks[0].error)
    assert failing(target.saver, None).invoke(None, on("t")) == {"log": ["done"]}


def questions(saver):
    def ask(_):
        return {"log": [interrupt(f"question {number}") for number in range(4)]}

    return StateGraph(Log).add_node(ask).add_edge(START, "ask").compile(checkpointer=saver)


@there_and_back
def test_the_questions_of_one_node_are_answered_on_alternating_sides(sides, move):
    here, there = sides
    questions(here.saver).invoke({"log": []}, on("t"))
    for number in range(4):
        assert move(here, there) == COPIED
        assert [each.value for each in questions(there.saver).get_state(on("t")).interrupts] == [f"question {number}"]
        state = questions(there.saver).invoke(Command(resume=f"answer {number}"), on("t"))
        assert move(here, there) == {"ahead": 1}
        here, there = there, here
    assert state == {"log": [f"answer {number}" for number in range(4)]}


@pytest.mark.parametrize("has_numbers", [False, True])
def test_branches_stay_apart(database, in_ledger, move, monkeypatch, has_numbers):
    if has_numbers:
        monkeypatch.setattr(in_ledger.saver, "get_next_version", lambda current, _: (current or 0) + 1)
    graph = chat(in_ledger.saver)
    graph.invoke(said("one"), on("t"))
    fork = graph.get_state(on("t")).config
    for text in ("left", "right"):
        graph.invoke(said(text), fork)
    monkeypatch.undo()
    assert move(in_ledger, database) == COPIED
    assert states_of(chat, database) == states_of(chat, in_ledger)
    chat(database.saver).invoke(said("there"), on("t"))
    assert move(database, in_ledger) == COPIED
    messages = chat(in_ledger.saver).invoke(said("here"), on("t"))["messages"]
    assert [each.content for each in messages[::2]] == ["one", "right", "there", "here"]


def fanning(saver):
    """The order of its log is that of the task paths, and not that of the task ids."""
    graph = StateGraph(graphs.DeltaLog)
    for name in "abcdef":
        graph.add_node(name, lambda _, name=name: {"log": [name]}).add_edge(START, name)
    return graph.compile(checkpointer=saver)


@there_and_back
def test_a_delta_channel_keeps_its_order_and_its_snapshots(sides, move):
    first, second = sides
    for _ in range(4):
        fanning(first.saver).invoke({"log": ["in"]}, on("t"))
    assert move(first, second) == COPIED
    assert states_of(fanning, second) == states_of(fanning, first)
    for _ in range(3):
        fanning(second.saver).invoke({"log": ["in"]}, on("t"))
    assert move(second, first) == COPIED
    assert fanning(first.saver).invoke({"log": ["in"]}, on("t"))["log"] == ["in", *"abcdef"] * 8


def test_odd_ids_and_large_values(sides, move):
    source, target = sides
    texts = {"a/b:c %41 ü": "\0", "long" * 100: "hello"}
    texts |= {f"large {at}": "x" * 5_000_000 for at in seeds(0, release=1, long=1)}
    for thread, text in texts.items():
        chat(source.saver).invoke(said(text), on(thread))
    assert move(source, target) == {"copied": len(texts), "same": len(texts)}
    for thread, text in texts.items():
        assert chat(target.saver).get_state(on(thread)).values["messages"][0].content == text


@on_both_databases
def test_a_move_back_creates_the_tables(new_database, kind, in_ledger, move):
    old, new = new_database(kind), new_database(kind)
    old.saver.setup()
    chat(old.saver).invoke(said("one"), on("t"))
    assert move(old, in_ledger) == COPIED
    assert move(in_ledger, new) == COPIED
    assert states_of(chat, new) == states_of(chat, old)
