"""Runs a copy within the test's process."""

import argparse
import importlib
from collections import Counter
from contextlib import contextmanager
from pathlib import Path

from converge_ledger._client.appends import Appender
from converge_ledger.move._address import parse_address
from converge_ledger.move._command import _FRAMEWORKS
from converge_ledger.move._run import Options, run_job

SCHEMES = ["sqlite", "sqlite+aiosqlite", "postgresql+psycopg"]
_COUNTS = ("copied", "removed", "same", "ahead", "deleted", "different", "failed")


class Killed(BaseException):
    pass


def path_of(address):
    return Path(address.partition(":///")[2])


@contextmanager
def killed_at(monkeypatch, count):
    """Ends a copy right after the ledger has stored its `count`th request."""
    stored = []

    def killing(append):
        async def call(*arguments):
            if len(stored) < count:
                stored.append(await append(*arguments))
                if len(stored) < count:
                    return stored[-1]
            raise Killed

        return call

    with monkeypatch.context() as patch:
        for name in "append", "append_batch":
            patch.setattr(Appender, name, killing(getattr(Appender, name)))
        yield


async def move(framework, source, target, prefix, **flags):
    """Returns the counts of all jobs that are not 0. Units that were copied are also counted by the comparison."""
    module = importlib.import_module(_FRAMEWORKS[framework])
    module.add_arguments(parser := argparse.ArgumentParser())
    arguments = parser.parse_args(["--prefix", prefix, *(["--overwrite"] if flags.pop("overwrite", False) else [])])
    options, counts = Options(**flags, on_problem=print), Counter()
    async with module.open_jobs(parse_address(source), parse_address(target), options, arguments) as jobs:
        for job in jobs:
            report = await run_job(job, options)
            counts += {name: getattr(report, name) for name in _COUNTS}
    return counts
