"""`python -m converge_ledger.move FRAMEWORK FROM TO`."""

import argparse
import asyncio
import importlib
import sys
import time
from collections.abc import Sequence
from contextlib import AbstractAsyncContextManager
from typing import Any, NoReturn, Protocol, cast

from ._address import Address, parse_address, without_passwords
from ._job import Job, MoveError
from ._report import Problem, Report
from ._run import Options, reason_of, run_job

_FRAMEWORKS = {
    "langgraph": "converge_ledger.langgraph._move.command",
    "openai-agents": "converge_ledger.move._sessions.openai_job",
    "adk": "converge_ledger.move._sessions.adk_job",
}
_PROGRESS_SECONDS = 2


class Framework(Protocol):
    """A module in `_FRAMEWORKS`. It is imported only when it is asked for."""

    def add_arguments(self, parser: argparse.ArgumentParser) -> None: ...

    def open_jobs(
        self, source: Address, target: Address, options: Options, arguments: argparse.Namespace
    ) -> AbstractAsyncContextManager[Sequence[Job[Any]]]:
        """Exactly one address is a ledger's. Opens the source for reading only."""


class _Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        raise MoveError(f"{message}: see --help")


class _Output:
    """Results go to standard output, progress and problems to standard error."""

    def __init__(self, arguments: Sequence[str]) -> None:
        self._arguments = arguments
        self._last_progress = time.monotonic()

    def progress(self, report: Report) -> None:
        if time.monotonic() - self._last_progress >= _PROGRESS_SECONDS:
            self._last_progress = time.monotonic()
            print(report, file=sys.stderr)

    def problem(self, problem: Problem) -> None:
        print(f"{problem.name}: {without_passwords(problem.reason, self._arguments)}", file=sys.stderr)

    def error(self, message: str) -> None:
        print(f"error: {without_passwords(message, self._arguments)}", file=sys.stderr)


def main(arguments: Sequence[str]) -> int:
    """Returns 0 if the target has all of the source, 1 if a unit differs or has failed, and 2 if the move stopped."""
    output = _Output(arguments)
    try:
        return 0 if asyncio.run(_move(arguments, output)) else 1
    except KeyboardInterrupt:
        output.error("interrupted: the same command continues the move")
        return 130
    except Exception as error:
        output.error(reason_of(error))
        return 2


async def _move(arguments: Sequence[str], output: _Output) -> bool:
    parser = _parser()
    if not arguments or arguments[0] not in _FRAMEWORKS:
        parser.parse_args(arguments)
        parser.error("the framework must come first")
    framework = cast(Framework, importlib.import_module(_FRAMEWORKS[arguments[0]]))
    framework.add_arguments(parser)
    given = parser.parse_args(arguments)
    source, target = parse_address(given.source), parse_address(given.target)
    if (source.kind == "ledger") == (target.kind == "ledger"):
        raise MoveError("one of FROM and TO must be a ledger, such as http://127.0.0.1:8080, and the other a database")
    options = Options(given.compare, given.restore, given.delete, output.progress, output.problem)
    is_ok = True
    async with framework.open_jobs(source, target, options, given) as jobs:
        for job in jobs:
            report = await run_job(job, options)
            print(report, flush=True)
            is_ok &= report.ok
    return is_ok


def _parser() -> argparse.ArgumentParser:
    parser = _Parser(
        prog="python -m converge_ledger.move",
        description="Copies what a framework has stored into the ledger or back, and then compares both sides. "
        "The source is only read. Run it again to continue, or to copy what is new.",
        epilog="The ledger's token comes from CONVERGE_LEDGER_TOKEN. FRAMEWORK --help lists further options.",
        allow_abbrev=False,
    )
    parser.add_argument("framework", choices=list(_FRAMEWORKS))
    parser.add_argument("source", metavar="FROM", help="postgresql://..., a SQLite file, or the ledger's http://...")
    parser.add_argument("target", metavar="TO", help="likewise")
    parser.add_argument("--compare", action="store_true", help="only compare, and write nothing")
    parser.add_argument("--restore", action="store_true", help="also copy what was deleted in the target")
    parser.add_argument("--delete", action="store_true", help="delete in the target what was deleted in the source")
    return parser
