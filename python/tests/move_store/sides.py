"""A real store in a database, one in the ledger, and the moves between them."""

import argparse
import asyncio
from contextlib import ExitStack
from functools import cached_property

from langgraph.store.postgres import PostgresStore
from langgraph.store.sqlite import SqliteStore

from converge_ledger.langgraph import LedgerStore
from converge_ledger.langgraph._move.store_job import add_store_arguments, open_store_job
from converge_ledger.move._address import parse_address
from converge_ledger.move._run import Options, run_job

_COUNTS = ("copied", "removed", "same", "ahead", "deleted", "different", "failed")


class Sides:
    def __init__(self, kind, address, url, prefix):
        self.kind, self.address, self.url, self.prefix = kind, address, url, prefix
        self.ledger = LedgerStore(url, prefix=prefix)
        self.reasons = []
        self._stack = ExitStack()

    @cached_property
    def database(self):
        return self.open()

    def open(self, **settings):
        store_class = PostgresStore if self.kind == "postgres" else SqliteStore
        store = self._stack.enter_context(store_class.from_conn_string(self.address, **settings))
        store.setup()
        return store

    def close(self):
        self._stack.close()

    def sql(self, statement):
        cursor = self.database.conn.execute(statement)
        rows = cursor.fetchall() if cursor.description else []
        return [tuple(row.values()) if isinstance(row, dict) else row for row in rows]

    def ends(self, direction):
        """Returns the source's store and the target's."""
        return (self.database, self.ledger) if direction == "in" else (self.ledger, self.database)

    def move(self, direction, *flags, **options):
        """Returns the counts that are not 0, or None if the source has no store."""
        add_store_arguments(parser := argparse.ArgumentParser())
        arguments = parser.parse_args(["--store-prefix", self.prefix, *flags])
        addresses = [parse_address(each) for each in (self.address, self.url)][:: 1 if direction == "in" else -1]

        async def run():
            async with open_store_job(*addresses, Options(**options), arguments) as job:
                return job and await run_job(job, Options(**options))

        report = asyncio.run(run())
        self.reasons = report and [problem.reason for problem in report.problems]
        return report and {name: getattr(report, name) for name in _COUNTS if getattr(report, name)}


def values_of(store):
    return {(item.namespace, item.key): item.value for item in store.search((), limit=10_000, refresh_ttl=False)}
