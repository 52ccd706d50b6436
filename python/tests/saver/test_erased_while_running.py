"""A run whose thread is erased stores nothing more."""

import asyncio
import contextlib
import contextvars
import uuid

import pytest
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.types import interrupt

from converge_ledger import LedgerError
from converge_ledger._adapters import fence
from converge_ledger.langgraph import LedgerSaver, LedgerStore
from support.waiting import until


class Chat:
    """Each turn goes on with a subgraph, and puts all that was said into the store."""

    def __init__(self, ledger, prefix, thread_id="visit", durability="sync", is_async=False):
        self.ledger, self.durability, self.is_async = ledger, durability, is_async
        self.saver, self.store = LedgerSaver(ledger, prefix=prefix), LedgerStore(ledger, prefix=f"{prefix}store/")
        self.config = {"configurable": {"thread_id": thread_id}}
        self.contexts = self.saver.context_of(thread_id), self.store.context_of(["memories"])

    def turn(self, text, meanwhile=lambda: None):
        def wait(state):
            meanwhile()

        def remember(state):
            said = " ".join(message.text for message in state["messages"])
            self.store.put(("memories",), str(uuid.uuid4()), {"said": said})
            return {"messages": [("assistant", said)]}

        expert = StateGraph(MessagesState).add_node(remember).add_edge(START, "remember").compile()
        builder = StateGraph(MessagesState).add_sequence([wait, remember, ("expert", expert)]).add_edge(START, "wait")
        graph = builder.compile(checkpointer=self.saver, store=self.store)
        run = graph.ainvoke if self.is_async else graph.invoke
        result = run({"messages": [("user", text)]}, self.config, durability=self.durability)
        return [message.text for message in (asyncio.run(result) if self.is_async else result)["messages"]]

    def erased_turn(self, text, meanwhile):
        with pytest.raises(LedgerError, match="the item is not stored"):
            self.turn(text, meanwhile)

    def start_worker(self):
        """A task of asyncio copies the context likewise."""
        context = contextvars.copy_context()
        self.work = lambda: context.run(self.store.put, ("bob",), "pet", {"name": "gecko"})

    def wait_for_writes(self):
        """With durability "sync", a step waits for its checkpoint, but not for the writes that have led to it."""
        thread = self.contexts[0]
        *_, parent, _ = (entry.key for entry in self.ledger.get(thread) if entry.key.startswith("id:"))
        until(lambda: self.ledger.last(thread, key=parent.replace("id:", "write:", 1)), "the writes are stored")

    def erase(self):
        for context in self.contexts:
            self.ledger.erase(context, "all")

    def has(self, word):
        return [any(word in entry.payload for entry in self.ledger.get(context)) for context in self.contexts]


@pytest.mark.parametrize("durability", ["sync", "async", "exit"])
@pytest.mark.parametrize(("thread_id", "is_async"), [("visit", False), ("visit", True), (7, False)])
@pytest.mark.usefixtures("without_pauses")
def test_nothing_comes_back_and_a_new_run_begins_again(ledger, prefix, durability, thread_id, is_async):
    chat = Chat(ledger, prefix, thread_id, durability, is_async)
    chat.turn("ferret")
    assert chat.has(b"ferret") == [True, True]
    chat.erased_turn("limps", chat.erase)
    assert chat.has(b"ferret") == chat.has(b"limps") == [False, False]
    assert chat.turn("parrot")[0] == "parrot"
    assert chat.has(b"parrot") == [True, True]


def test_a_run_that_has_waited_writes_nothing(ledger, prefix, monkeypatch):
    monkeypatch.setattr(fence, "_PAUSE_SECONDS_MIN", 0)
    chat = Chat(ledger, prefix)
    chat.turn("ferret")
    chat.erased_turn("limps", lambda: (chat.wait_for_writes(), chat.erase()))
    thread = ledger.describe(chat.contexts[0])
    assert thread.latest_sequence == thread.whole_erasure_sequence


def test_a_run_outlasts_a_prune(ledger, prefix):
    chat = Chat(ledger, prefix)
    chat.turn("ferret")
    chat.turn("limps", lambda: chat.saver.prune(["visit"]))
    assert "limps" in chat.turn("again")


@pytest.mark.parametrize("durability", ["sync", "async", "exit"])
@pytest.mark.parametrize(
    "end", [lambda: None, lambda: interrupt("Go on?"), lambda: 1 / 0], ids=["ends", "is interrupted", "fails"]
)
def test_a_worker_outlasts_the_thread_of_the_run_that_starts_it(ledger, prefix, durability, end):
    chat = Chat(ledger, prefix, durability=durability)
    with contextlib.suppress(ZeroDivisionError):
        chat.turn("ferret", lambda: (chat.start_worker(), end()))
    chat.saver.delete_thread("visit")
    chat.work()
    assert chat.store.get(("bob",), "pet").value == {"name": "gecko"}


def test_the_worker_of_an_erased_run_is_told_that_its_item_is_not_stored(ledger, prefix):
    chat = Chat(ledger, prefix)
    chat.erased_turn("ferret", lambda: (chat.start_worker(), chat.saver.delete_thread("visit")))
    with pytest.raises(LedgerError, match="the item is not stored"):
        chat.work()
    assert chat.store.get(("bob",), "pet") is None


def test_a_first_run_outlasts_the_erasure_of_its_first_entry_and_erases_nothing(ledger, prefix):
    chat = Chat(ledger, prefix)
    chat.turn("ferret", lambda: ledger.erase(chat.contexts[0], range(1, 2)))
    assert [entry.sequence for entry in ledger.get(chat.contexts[0]) if entry.erased] == [1]
    assert chat.has(b"ferret") == [True, True]


def test_a_range_with_every_entry_ends_a_run(ledger, prefix):
    chat = Chat(ledger, prefix)
    thread = chat.contexts[0]

    def erase_every_entry():
        chat.wait_for_writes()
        ledger.erase(thread, range(1, ledger.describe(thread).latest_sequence + 1))

    chat.erased_turn("ferret", erase_every_entry)
    assert chat.saver.get_tuple(chat.config) is None
