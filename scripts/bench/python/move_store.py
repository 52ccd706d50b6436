"""Prints the time and the peak memory of a move of a LangGraph store, into the ledger and back.

move_store.py LEDGER_URL ITEMS [POSTGRES_URL]

Without the URL of an empty PostgreSQL database, the items are in SQLite. They go back to a new SQLite file.
"""

import json
import sys
import tempfile
import uuid

from langgraph.store.base import PutOp
from langgraph.store.postgres import PostgresStore
from langgraph.store.sqlite import SqliteStore

from move_threads import measure


def main(url: str, items: str, postgres: str = "") -> None:
    prefix, count = f"bench-{uuid.uuid4().hex}/", int(items)
    with tempfile.TemporaryDirectory() as folder:
        source = postgres or f"{folder}/source.db"
        with (PostgresStore if postgres else SqliteStore).from_conn_string(source) as store:
            store.setup()
            for start in range(0, count, 1000):
                numbers = range(start, min(count, start + 1000))
                store.batch([PutOp(("users", str(n // 10)), str(n), {"text": f"note {n} " * 50}) for n in numbers])
        print(json.dumps({"in": measure(source, url, prefix, "--store-prefix")}), flush=True)
        print(json.dumps({"back": measure(url, f"{folder}/back.db", prefix, "--store-prefix")}))


main(*sys.argv[1:])
