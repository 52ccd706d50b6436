"""`Ledger.local()`."""

import asyncio
import contextlib
import gc
import os
import pickle
import subprocess
import sys
from pathlib import Path

import pytest

from converge_ledger import AsyncLedger, Ledger, LedgerError
from converge_ledger._client.local_memory import _is_locked
from support.server import EXECUTABLE
from support.waiting import until

AGENT = """
from converge_ledger import Ledger
ledger = Ledger.local()
ledger.append("notes", "k", "from the agent")
print(flush=True)
input()
"""


@pytest.fixture(autouse=True)
def memory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("PATH", f"{EXECUTABLE.parent}{os.pathsep}{os.environ['PATH']}")
    monkeypatch.setenv("PYTHONPATH", os.pathsep.join(sys.path))
    # Meant for another server.
    monkeypatch.setenv("CONVERGE_LEDGER_TOKEN", "wrong")
    return tmp_path / ".converge-ledger"


def start_agent() -> subprocess.Popen[bytes]:
    agent = subprocess.Popen([sys.executable, "-c", AGENT], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    assert agent.stdout.readline() == b"\n"
    return agent


def test_the_memory_outlasts_its_server_and_the_command_line_shares_it(memory: Path) -> None:
    with Ledger.local() as ledger:
        ledger.append("notes", "k", "We deploy on Tuesdays.")
        assert memory.stat().st_mode & 0o777 == 0o700
        with pytest.raises(LedgerError, match="needs a token"):
            Ledger((memory / "address").read_text(), token="").last("notes")
    assert not _is_locked(memory / "address.lock")
    with contextlib.closing(AsyncLedger.local()) as again:
        assert [hit.entry.text() for hit in asyncio.run(again.search("deploy"))] == ["We deploy on Tuesdays."]
        command = [EXECUTABLE, "memory", "get", "notes"]
        assert b"Tuesdays" in subprocess.check_output(command, env={"HOME": str(memory.parent)})


def test_another_process_takes_over_after_a_kill() -> None:
    with start_agent() as agent, Ledger.local() as ledger:
        watch = ledger.watch("notes")
        assert next(watch).text() == "from the agent"
        agent.kill()
        assert ledger.append("notes", "k", "afterwards").sequence == 2
        assert next(watch).text() == "afterwards"


@pytest.mark.parametrize("is_killed", [True, False])
def test_no_server_stays_behind(memory: Path, is_killed: bool) -> None:
    with start_agent() as agent:
        assert _is_locked(memory / "address.lock")
        if is_killed:
            agent.kill()
        else:
            agent.communicate(b"\n")
    until(lambda: not _is_locked(memory / "address.lock"), "the server has ended")


def test_the_last_save_of_a_closed_worker_leaves_no_server(memory: Path) -> None:
    ledger = Ledger.local()
    ledger.append("notes", "k", 0)
    ledger.consume("worker", lambda entry: ledger.close(), prefix="notes", save_after=3600)
    assert not _is_locked(memory / "address.lock")


def test_the_server_outlasts_the_clients_that_a_pool_unpickles(memory: Path) -> None:
    task = pickle.dumps(Ledger.local())
    pickle.loads(task).append("notes", "k", 0)
    gc.collect()
    assert _is_locked(memory / "address.lock")
    pickle.loads(task).close()
    assert not _is_locked(memory / "address.lock")


def test_a_directory_that_cannot_be_used_is_named(memory: Path) -> None:
    memory.write_text("a file")
    with pytest.raises(LedgerError, match=r"local memory has ended.*\.converge-ledger"):
        Ledger.local().last("notes")


def test_without_a_server_the_error_says_how_to_get_one(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("shutil.which", lambda name, path: None)
    with pytest.raises(LedgerError, match=r"needs a server.*wheel"):
        Ledger.local().last("notes")
