"""Prints the time and the peak memory of a move of small LangGraph threads, into the ledger and back.

move_threads.py LEDGER_URL THREADS [POSTGRES_URL]

Without the URL of an empty PostgreSQL database, the threads are in SQLite. They go back to a new SQLite file.
"""

import json
import os
import subprocess
import sys
import tempfile
import time
import uuid
from typing import Any

from langgraph.checkpoint.postgres import PostgresSaver
from langgraph.checkpoint.sqlite import SqliteSaver
from langgraph.graph import START, MessagesState, StateGraph

# The command's own high-water mark, since that of `wait4` can be the parent's.
_MOVE = """
import re, sys
from converge_ledger.move import main
code = main(sys.argv[1:])
print(re.search(r"VmHWM:\\s*(\\d+)", open("/proc/self/status").read())[1])
sys.exit(code)
"""


def fill(saver: Any, tables: list[str], threads: int) -> None:
    """A graph writes one turn, and the other threads are copies of its rows."""
    saver.setup()
    graph = StateGraph(MessagesState).add_node("answer", lambda _: {"messages": [("ai", "It is on its way.")]})
    said = {"messages": [("user", "Where is my order?")]}
    graph.add_edge(START, "answer").compile(checkpointer=saver).invoke(said, {"configurable": {"thread_id": "1"}})
    numbers = f"WITH RECURSIVE n(i) AS (SELECT 2 UNION ALL SELECT i + 1 FROM n WHERE i < {threads})"
    for table in tables:
        _, *columns = (each[0] for each in saver.conn.execute(f"SELECT * FROM {table} LIMIT 0").description)
        copies = f"SELECT CAST(i AS TEXT), {', '.join(columns)} FROM n, {table} WHERE thread_id = '1'"
        saver.conn.execute(f"{numbers} INSERT INTO {table} {copies}")
    saver.conn.execute("ANALYZE")
    saver.conn.commit()


def measure(source: str, target: str, prefix: str, flag: str = "--prefix") -> dict[str, Any]:
    start, before = time.monotonic(), os.times()
    command = [sys.executable, "-c", _MOVE, "langgraph", source, target, flag, prefix]
    *results, peak = subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True).stdout.splitlines()
    return {
        "result": results[-1],
        "seconds": round(time.monotonic() - start, 1),
        "cpuSeconds": round(sum(os.times()[2:4]) - sum(before[2:4]), 1),
        "peakMiB": round(int(peak) / 1024),
    }


def main(url: str, threads: str, postgres: str = "") -> None:
    prefix = f"bench-{uuid.uuid4().hex}/"
    with tempfile.TemporaryDirectory() as folder:
        source = postgres or f"{folder}/source.db"
        tables = ["checkpoint_blobs", "checkpoint_writes"] if postgres else ["writes"]
        with (PostgresSaver if postgres else SqliteSaver).from_conn_string(source) as saver:
            fill(saver, ["checkpoints", *tables], int(threads))
        print(json.dumps({"in": measure(source, url, prefix)}), flush=True)
        print(json.dumps({"back": measure(url, f"{folder}/back.db", prefix)}))


if __name__ == "__main__":
    main(*sys.argv[1:])
