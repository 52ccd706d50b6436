"""An agent that remembers a user across threads and restarts, and finds its notes by their words.

Install the package with the extra `langgraph` (docs/guide/python.md), then:

    converge-ledger serve                                    in one terminal
    python langgraph_memory.py                               in another

Type "I bought a red bicycle". Kill the program, start it again, and ask "What did I buy?".
"""

import hashlib
import sys
from typing import Any

from langchain_core.messages import AIMessage, HumanMessage
from langgraph.graph import START, MessagesState, StateGraph
from langgraph.store.base import BaseStore

from converge_ledger.langgraph import LedgerStore

NOTES = ("users", "7", "notes")


def answer(state: MessagesState, *, store: BaseStore) -> dict[str, Any]:
    text = state["messages"][-1].text
    if text.endswith("?"):
        # A real agent would put all of these into its prompt. Those with a score share words with the text.
        found = store.search(NOTES, query=text, limit=3)
        notes = [f"You said: {item.value['text']}" for item in found if item.score]
        return {"messages": [AIMessage("\n".join(notes) or "I have no note about that.")]}
    # The key follows from the text, so a step that runs again adds no second note.
    store.put(NOTES, hashlib.sha256(text.encode()).hexdigest(), {"text": text})
    return {"messages": [AIMessage("Noted.")]}


# The address and the token come from the environment, as for the client.
memory = LedgerStore(index={"fields": ["text"]})
graph = StateGraph(MessagesState).add_node(answer).add_edge(START, "answer").compile(store=memory)

for line in sys.stdin:
    result = graph.invoke({"messages": [HumanMessage(line.strip())]})
    print(result["messages"][-1].text, flush=True)
