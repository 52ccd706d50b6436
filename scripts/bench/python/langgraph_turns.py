"""Runs turns of one graph on a ledger and on PostgresSaver, in alternation, and prints the milliseconds of each pair.

Arguments: `chat` or `count`, the number of turns, the addresses of the ledger and of the database.
"""

import json
import operator
import os
import random
import string
import sys
import time
import uuid
from typing import Annotated, Any, TypedDict

from langchain_core.messages import AIMessage
from langchain_core.runnables import RunnableConfig
from langgraph.checkpoint.base import BaseCheckpointSaver
from langgraph.checkpoint.postgres import PostgresSaver
from langgraph.graph import START, MessagesState, StateGraph

from converge_ledger.langgraph import LedgerSaver

_words = random.Random(0)
VOCABULARY = ["".join(_words.choices(string.ascii_lowercase + string.digits, k=5)) for _ in range(2000)]


class Counter(TypedDict):
    said: str
    turns: Annotated[int, operator.add]


class Thread:
    """One thread on one saver. Every thread gets the same sentences."""

    def __init__(self, kind: str, saver: BaseCheckpointSaver[Any]) -> None:
        self._is_chat = kind == "chat"
        self._random = random.Random(1)
        self._config: RunnableConfig = {"configurable": {"thread_id": str(uuid.uuid4())}}
        builder: StateGraph[Any] = StateGraph(MessagesState if self._is_chat else Counter)
        self._graph = builder.add_node("answer", self._answer).add_edge(START, "answer").compile(checkpointer=saver)

    def turn_ms(self) -> float:
        said = self._sentence(10)
        given = {"messages": [{"role": "user", "content": said}]} if self._is_chat else {"said": said}
        began = time.perf_counter()
        self._graph.invoke(given, self._config)
        return (time.perf_counter() - began) * 1000

    def stored_turns(self) -> int:
        values = self._graph.get_state(self._config).values
        return len(values["messages"]) // 2 if self._is_chat else int(values["turns"])

    def _answer(self, state: object) -> dict[str, object]:
        return {"messages": [AIMessage(self._sentence(40))]} if self._is_chat else {"turns": 1}

    def _sentence(self, length: int) -> str:
        return " ".join(self._random.choices(VOCABULARY, k=length))


def main(kind: str, turns: int, url: str, database: str) -> None:
    os.environ["LANGSMITH_TRACING"] = os.environ["LANGSMITH_TRACING_V2"] = "false"
    with PostgresSaver.from_conn_string(database) as postgres:
        postgres.setup()
        threads = [Thread(kind, LedgerSaver(url)), Thread(kind, postgres)]
        pairs = []
        for turn in range(turns):
            step = -1 if turn % 2 else 1
            pairs.append([thread.turn_ms() for thread in threads[::step]][::step])
        stored = [thread.stored_turns() for thread in threads]
    if stored != [turns, turns]:
        sys.exit(f"{turns} turns were run, but the ledger and PostgreSQL have {stored}")
    print(json.dumps(pairs))


if __name__ == "__main__":
    main(sys.argv[1], int(sys.argv[2]), sys.argv[3], sys.argv[4])
