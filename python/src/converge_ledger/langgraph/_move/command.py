"""`python -m converge_ledger.move langgraph FROM TO`."""

import argparse
import importlib
from collections.abc import AsyncIterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from typing import Any

from converge_ledger.move._address import Address
from converge_ledger.move._job import Job, MoveError, refuse_unanswered
from converge_ledger.move._run import Options

from .databases import open_database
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
    parser.add_argument(
        "--thread",
        dest="threads",
        action="append",
        default=[],
        metavar="ID",
        help="move only this thread, and not the store; can be repeated",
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
    if arguments.threads and options.delete:
        raise MoveError("--delete concerns all threads: leave out --thread, or delete the thread in the target")
    async with AsyncExitStack() as stack:
        jobs: list[Job[Any] | None] = [
            await stack.enter_async_context(_open_thread_job(source, target, options, arguments))
        ]
        if not arguments.threads:
            jobs.append(await stack.enter_async_context(open_store_job(source, target, options, arguments)))
        if not any(jobs) and source.kind == "ledger":
            raise MoveError(
                f"the ledger has nothing below {arguments.prefix!r} or {arguments.store_prefix!r}: "
                "name the source first, and check --prefix and --store-prefix"
            )
        if not any(jobs):
            raise MoveError("the database has no tables of LangGraph: give the one that its checkpointer or store uses")
        yield [job for job in jobs if job]


@asynccontextmanager
async def _open_thread_job(
    source: Address, target: Address, options: Options, arguments: argparse.Namespace
) -> AsyncIterator[ThreadJob | None]:
    """Yields None if the source has no threads, and never had any."""
    for module in arguments.modules:
        _imported(module)
    serdes = serializers_for(_serde_named(arguments.serde) if arguments.serde else None, arguments.allow_plain)
    is_back = source.kind == "ledger"
    is_written = is_back and not options.compare_only
    async with (source if is_back else target).ledger() as ledger:
        listed = ledger.list(arguments.prefix, limit=1, with_erased=True, on_unanswered=refuse_unanswered)
        if not [info async for info in listed] and is_back:
            yield None
            return
        database = open_database(target if is_back else source, is_written=is_written)
        try:
            tables = (PostgresTables if database.is_postgres else SqliteTables)(database, serdes.database)
            await tables.open(is_written=is_written)
            job = ThreadJob(
                ledger,
                serdes.ledger,
                arguments.prefix,
                tables,
                is_back,
                options.restore,
                arguments.allow_plain,
                arguments.threads,
            )
            yield job if is_back or tables.exists else None
        finally:
            await database.close()


def _imported(module: str) -> Any:
    if module.endswith(".py") or "/" in module:
        name = module.removesuffix(".py").strip("./").replace("/", ".")
        raise MoveError(f"{module!r} is a file: give its module, such as {name}")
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
