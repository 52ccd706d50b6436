"""The ledger in ~/.converge-ledger, which `converge-ledger mcp` uses too.

The first process that needs it runs its server, and the others call that. When it ends, the next one takes over.
"""

import contextlib
import functools
import math
import os
import shutil
import sqlite3
import subprocess
import sys
import sysconfig
import tempfile
import threading
import time
import weakref
from collections.abc import Callable
from pathlib import Path

from .._errors import LedgerError, client_error
from .._runtime import sleep
from .._wire.addresses import Address, parse_address
from .._wire.credentials import read_token_file
from .._wire.failures import GET_A_SERVER

_START_SECONDS = 60.0
_STOP_SECONDS = 15.0
_LOOK_AGAIN_SECONDS = 0.02


class _Host:
    """A `converge-ledger memory` of this process. It ends when its input closes, however this process ends."""

    def __init__(self) -> None:
        # Settings for other servers would lead the command away from the local memory.
        environment = {name: text for name, text in os.environ.items() if not name.startswith("CONVERGE_LEDGER_")}
        self._pid = os.getpid()
        self._errors = tempfile.TemporaryFile()  # noqa: SIM115
        self._process = subprocess.Popen(
            [_executable(), "memory", "--until-input-ends"],
            stdin=subprocess.PIPE,
            stdout=subprocess.DEVNULL,
            stderr=self._errors,
            env=environment,
            bufsize=0,
            # Ctrl-C and a notebook's interrupt are meant for the program, not for its memory.
            start_new_session=True,
            creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0),
        )

    @property
    def is_own(self) -> bool:
        return self._pid == os.getpid()

    def failure(self) -> LedgerError | None:
        if (status := self._process.poll()) is None:
            return None
        self._errors.seek(0)
        cause = f"the local memory has ended with status {status}: {self._errors.read(2000).decode(errors='replace')}"
        remedy = "run `converge-ledger memory` to see whether it opens"
        # A server that was killed is started again.
        return client_error("UNAVAILABLE", cause.strip(), remedy, reason="UNREACHABLE", transient=status <= 0)

    def stop(self) -> None:
        if self._process.stdin is not None:
            self._process.stdin.close()
        self._errors.close()
        if self.is_own:
            # A forked child may hold the input open.
            if hasattr(os, "fork"):
                self._process.terminate()
            with contextlib.suppress(subprocess.TimeoutExpired):
                self._process.wait(_STOP_SECONDS)


class LocalMemory:
    def __init__(self) -> None:
        self._directory = Path.home() / ".converge-ledger"
        self._hosts: list[_Host] = []
        self._locks: dict[int, threading.Lock] = {}
        weakref.finalize(self, _stop, self._hosts)

    def __reduce__(self) -> tuple[Callable[[], LocalMemory], tuple[()]]:
        return _memory_of_process, ()

    def __len__(self) -> int:
        return 1

    def __repr__(self) -> str:
        return str(self._directory)

    async def current(self, deadline: float | None) -> tuple[Address, str]:
        began = time.monotonic()
        give_up = min(began + _START_SECONDS, deadline or math.inf)
        while (served := self._served()) is None:
            self._keep_host()
            if time.monotonic() > give_up:
                cause = f"no server has opened {self._directory} within {give_up - began:.1f} s"
                raise client_error(
                    "UNAVAILABLE",
                    cause,
                    "allow a longer timeout, or stop the process that holds it",
                    reason="UNREACHABLE",
                )
            await sleep(_LOOK_AGAIN_SECONDS)
        return served

    def leave(self, address: Address) -> None:
        pass

    def close(self) -> None:
        _stop(self._hosts)

    def _served(self) -> tuple[Address, str] | None:
        """The address counts only while its lock is held, so a program that gets the port later is not called."""
        if not _is_locked(self._directory / "address.lock"):
            return None
        address = parse_address((self._directory / "address").read_text())
        try:
            return address, read_token_file(self._directory / "admin.token")
        except FileNotFoundError:
            # A server that was started by hand may need no token.
            return address, ""

    def _keep_host(self) -> None:
        # One lock for each process, since a fork may leave the parent's held.
        with self._locks.setdefault(os.getpid(), threading.Lock()):
            host = next((each for each in self._hosts if each.is_own), None)
            if host is None:
                self._hosts.append(_Host())
            elif (failure := host.failure()) is not None:
                _stop(self._hosts)
                raise failure


@functools.cache
def _memory_of_process() -> LocalMemory:
    """The worker of a pool unpickles a client for each task. Its server must outlast them."""
    return LocalMemory()


def _stop(hosts: list[_Host]) -> None:
    with contextlib.suppress(IndexError):
        while True:
            hosts.pop().stop()


def _is_locked(path: Path) -> bool:
    """The lock is a SQLite database in an exclusive transaction."""
    try:
        with contextlib.closing(sqlite3.connect(f"{path.as_uri()}?mode=ro", uri=True, timeout=0)) as database:
            database.execute("SELECT count(*) FROM sqlite_master")
    except sqlite3.Error as error:
        return "locked" in str(error)
    return False


def _executable() -> str:
    """Prefers the server of this Python's environment, which need not be activated."""
    folders = [sysconfig.get_path("scripts"), str(Path(sys.executable).parent), os.environ.get("PATH", "")]
    if found := shutil.which("converge-ledger", path=os.pathsep.join(folders)):
        return found
    raise client_error("FAILED_PRECONDITION", "the local memory needs a server", GET_A_SERVER, reason="NO_SERVER")
