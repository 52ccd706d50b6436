"""Runs a job: the copy, and then the comparison."""

from collections.abc import AsyncGenerator, Awaitable, Callable
from contextlib import aclosing
from dataclasses import dataclass

from converge_ledger import LedgerError
from converge_ledger._runtime import gather

from ._job import DifferenceError, Job, MoveError
from ._report import PROBLEMS_MAX, Problem, Report

_PAGE_KEYS = 256
_REASON_LENGTH_MAX = 1000
_LEFTOVER = "it was deleted in the source, and the target still has it: delete it there, or give --delete"


@dataclass(frozen=True)
class Options:
    compare_only: bool = False
    """Nothing is written."""
    restore: bool = False
    """What was deleted in the target is copied again. The job sees to that."""
    delete: bool = False
    """Leftovers are deleted in the target."""
    progress: Callable[[Report], object] | None = None
    """Is called after each unit."""
    on_problem: Callable[[Problem], object] | None = None


async def run_job[Key](job: Job[Key], options: Options) -> Report:
    """A unit that fails is counted and named. Raises if a whole side fails, such as a server that is away."""
    return await _Run(job, options).run()


class _Run[Key]:
    def __init__(self, job: Job[Key], options: Options) -> None:
        self._job = job
        self._options = options
        self._report = Report(job.noun)
        # The comparison passes over these. It finds further ones again, though not their cause.
        self._failed_names: set[str] = set()

    async def run(self) -> Report:
        job, report = self._job, self._report
        if not self._options.compare_only:
            await self._each(job.keys(), self._copy)
        report.phase, report.read = "compare", 0
        await self._each(job.keys(), self._compare)
        await self._each(job.leftovers(), self._settle_leftover)
        report.phase = "done"
        return report

    async def _copy(self, key: Key) -> None:
        if await self._job.copy(key):
            self._report.copied += 1

    async def _compare(self, key: Key) -> None:
        if self._job.name(key) not in self._failed_names and (outcome := await self._job.compare(key)):
            setattr(self._report, outcome, getattr(self._report, outcome) + 1)

    async def _settle_leftover(self, key: Key) -> None:
        if self._options.compare_only or not self._options.delete:
            raise DifferenceError(_LEFTOVER)
        await self._job.delete(key)
        self._report.removed += 1

    async def _each(self, keys: AsyncGenerator[Key], step: Callable[[Key], Awaitable[None]]) -> None:
        page: list[Key] = []

        async def work() -> None:
            while page:
                await self._attempt(page.pop(0), step)

        async with aclosing(keys):
            async for key in keys:
                page.append(key)
                if len(page) == _PAGE_KEYS:
                    await gather(*(work() for _ in range(self._job.concurrency)))
        await gather(*(work() for _ in range(self._job.concurrency)))

    async def _attempt(self, key: Key, step: Callable[[Key], Awaitable[None]]) -> None:
        try:
            await step(key)
        except Exception as error:
            if _is_outage(error):
                raise
            self._note(self._job.name(key), error)
        self._report.read += 1
        if self._options.progress:
            self._options.progress(self._report)

    def _note(self, name: str, error: Exception) -> None:
        report = self._report
        if report.phase == "copy":
            if isinstance(error, DifferenceError) or len(self._failed_names) == PROBLEMS_MAX:
                return
            self._failed_names.add(name)
        if isinstance(error, DifferenceError):
            report.different += 1
        else:
            report.failed += 1
        problem = Problem(name, reason_of(error))
        if len(report.problems) < PROBLEMS_MAX:
            report.problems.append(problem)
        if self._options.on_problem:
            self._options.on_problem(problem)


def reason_of(error: Exception) -> str:
    is_ours = isinstance(error, (DifferenceError, MoveError, LedgerError))
    return " ".join((str(error) if is_ours else f"{type(error).__name__}: {error}").split())[:_REASON_LENGTH_MAX]


def _is_outage(error: Exception) -> bool:
    """Tells if all further units would fail in the same way."""
    if isinstance(error, LedgerError):
        return error.transient or error.code in ("UNAVAILABLE", "UNAUTHENTICATED", "PERMISSION_DENIED")
    # Every driver has these classes of the DB-API. Subclasses of psycopg, as for a value too large, concern one unit.
    return isinstance(error, ConnectionError) or type(error).__name__ in ("OperationalError", "InterfaceError")
