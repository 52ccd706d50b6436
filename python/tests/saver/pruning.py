"""Steps that the tests of `prune` share. The thread is always `t`."""

from collections.abc import Callable
from typing import Any

from langchain_core.runnables import RunnableConfig

from converge_ledger import Entry, Ledger
from converge_ledger._adapters.erase import is_erasure_record
from converge_ledger.langgraph import LedgerSaver
from saver import graphs
from saver.graphs import checkpoint_with, on, said

NewSaver = Callable[[], LedgerSaver]
"""Returns a saver that has nothing in memory, like one of another process."""


def long(text: str) -> str:
    """Too large for the entry of a checkpoint."""
    return f"{text} ".ljust(300, ".")


def chat(saver: LedgerSaver, turns: int) -> list[str]:
    """Returns the texts of the new messages."""
    graph, texts = graphs.chat(saver), []
    for turn in range(turns):
        text = long(f"turn {turn}")
        graph.invoke(said(text), on("t"))
        texts += [text, f"about {text}"]
    return texts


def texts_of(saver: LedgerSaver) -> list[str]:
    return [message.content for message in graphs.chat(saver).get_state(on("t")).values["messages"]]


def put(saver: LedgerSaver, checkpoint_id: str, parent_id: str = "", **values: Any) -> RunnableConfig:
    return saver.put(on("t", checkpoint_id=parent_id), {**checkpoint_with(**values), "id": checkpoint_id}, {}, {})


def live_entries(ledger: Ledger, saver: LedgerSaver) -> list[Entry]:
    return [entry for entry in ledger.get(saver.context_of("t")) if not entry.erased and not is_erasure_record(entry)]
