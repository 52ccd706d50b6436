"""`python -m converge_ledger.move langgraph FROM TO`."""

from __future__ import annotations

import argparse
import importlib
from collections.abc import AsyncIterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path
from typing import Any

from converge_ledger.move._address import Address
from converge_ledger.move._job import Job, MoveError
from converge_ledger.move._run import Options
from converge_ledger.move._sessions.database import SqliteFile
from converge_ledger.move._sessions.marks import Marks

from .psycopg_database import PsycopgDatabase
from .serializers import serializers_for
from .store_job import add_store_arguments, open_store_job
from .tables import PostgresTables, SqliteTables
from .thread_job import ThreadJob


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--prefix", default="langgraph/", help="the prefix of the threads; default langgraph/")
    parser.add_argument(
        "--import",
        dest="modules",
        action="append",
        default=[],
        metavar="MODULE",
        help="a module with classes that the threads have; can be repeated",
    )
    parser.add_argument("--serde", metavar="MODULE:NAME", help="your checkpointer's serializer, as for encryption")
    parser.add_argument(
        "--allow-plain", action="store_true", help="accept plain data for an object that LangGraph cannot rebuild"
    )
    add_store_arguments(parser)


@asynccontextmanager
async def open_jobs(
    source: Address, target: Address, options: Options, arguments: argparse.Namespace
) -> AsyncIterator[Sequence[Job[Any]]]:
    async with AsyncExitStack() as stack:
        jobs: list[Job[Any] | None] = [
            await stack.enter_async_context(_open_thread_job(source, target, options, arguments)),
            await stack.enter_async_context(open_store_job(source, target, options, arguments)),
        ]
        if not any(jobs):
            raise MoveError("the database has no tables of LangGraph: give the one that its checkpointer or store uses")
        yield [job for job in jobs if job]


@asynccontextmanager
async def _open_thread_job(
    source: Address, target: Address, options: Options, arguments: argparse.Namespace
) -> AsyncIterator[ThreadJob | None]:
    """Yields None if the database has no checkpoints and is not written."""
    for module in arguments.modules:
        _imported(module)
    serdes = serializers_for(_serde_named(arguments.serde) if arguments.serde else None, arguments.allow_plain)
    is_back = source.kind == "ledger"
    is_written = is_back and not options.compare_only
    async with (source if is_back else target).ledger() as ledger:
        # No database is created for a ledger that is away or refuses the token.
        async for _ in ledger.list(arguments.prefix, limit=1):
            pass
        database = _open_database(target if is_back else source, is_written)
        try:
            marks = Marks(database)
            await marks.open("checkpoints", is_written=is_written)
            if is_written and not database.is_postgres:
                _set_up_sqlite(database.location)
            tables = (PostgresTables if database.is_postgres else SqliteTables)(database, serdes.database)
            job = ThreadJob(
                ledger, serdes.ledger, arguments.prefix, tables, marks, is_back, options.restore, arguments.allow_plain
            )
            yield job if await tables.find() else None
        finally:
            await database.close()


def _open_database(address: Address, is_written: bool) -> PsycopgDatabase | SqliteFile:
    if address.kind == "postgres":
        return PsycopgDatabase(address.location, is_written=is_written)
    if address.kind != "sqlite":
        raise MoveError(f"the database is of the kind {address.text.partition(':')[0]}: give SQLite or PostgreSQL")
    if not (is_written or Path(address.location).expanduser().is_file()):
        raise MoveError(f"the SQLite file {address.location!r} is not found: give the file that has the threads")
    return SqliteFile(address.location, is_written)


def _set_up_sqlite(path: str) -> None:
    try:
        from langgraph.checkpoint.sqlite import SqliteSaver
    except ImportError:
        raise MoveError("SQLite needs another package: install langgraph-checkpoint-sqlite") from None
    with SqliteSaver.from_conn_string(path) as saver:
        saver.setup()


def _imported(module: str) -> Any:
    try:
        return importlib.import_module(module)
    except (ImportError, ValueError, TypeError) as error:
        raise MoveError(f"{module!r} cannot be imported ({error}): run the move in your project's folder") from None


def _serde_named(text: str) -> Any:
    module, _, name = text.partition(":")
    found = getattr(_imported(module), name, None)
    if isinstance(found, type) or not hasattr(found, "loads_typed"):
        raise MoveError(f"--serde is {text!r}, which is no serializer: give MODULE:NAME of the object, as app:serde")
    return found
