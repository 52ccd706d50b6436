"""The command: its refusals, its rights, and kill -9."""

import asyncio
import sqlite3
import subprocess
import sys
from contextlib import closing, suppress

import pytest
from agents import SQLiteSession
from google.adk.sessions.sqlite_session_service import SqliteSessionService

from adk_services.agent import IDS, USER, event
from converge_ledger.move._command import main
from move_sessions.moving import move, path_of
from support.programs import PYTHONPATH
from support.samples import seeds
from support.server import plain_environment
from support.waiting import until


async def fill(framework, file, count):
    for n in range(count):
        if framework == "adk":
            service = SqliteSessionService(file)
            session = await service.create_session(**USER, session_id=str(n))
            await service.append_events(session, [event("same", {"user:n": n}) for _ in range(3)])
        else:
            with closing(SQLiteSession(str(n), path_of(file))) as session:
                await session.add_items([{"role": "user", "content": "same"}] * 3)


def count_of(file, table):
    with suppress(sqlite3.OperationalError), closing(sqlite3.connect(f"file:{path_of(file)}?mode=ro", uri=True)) as db:
        return db.execute(f"SELECT count(*) FROM {table}").fetchone()[0]
    return 0


@pytest.mark.parametrize("seed", seeds(0, release=1, long=5) or [None])
@pytest.mark.parametrize(("framework", "table"), [("openai-agents", "agent_messages"), ("adk", "events")])
async def test_kill_9_loses_and_doubles_nothing(seed, framework, table, file, new_database, url, prefix, ledger):
    count = 30 if seed is None else 300
    await fill(framework, file, count)
    fresh = new_database("sqlite")
    environment = {**plain_environment(), "PYTHONPATH": PYTHONPATH}
    for source, target, has_begun in [
        (file, url, lambda: len(list(ledger.list(prefix, limit=3))) == 3),
        (url, fresh, lambda: count_of(fresh, table)),
    ]:
        # Starting Python with a framework takes seconds, so the usual run kills one of the four copies.
        if seed is not None or (framework, target) == ("adk", url):
            command = [sys.executable, "-m", "converge_ledger.move", framework, source, target, "--prefix", prefix]
            with subprocess.Popen(command, env=environment) as process:  # noqa: ASYNC220
                until(has_begun, "the copy has begun")
                process.kill()
        assert (await move(framework, source, target, prefix)).keys() <= {"copied", "same"}
    assert count_of(fresh, table) == 3 * count


@pytest.mark.parametrize("framework", ["openai-agents", "adk"])
async def test_refusals(framework, file, url, prefix, tmp_path, capsys):
    (tmp_path / "text").write_text("no database" * 100)
    with closing(sqlite3.connect(path_of(file))) as connection:
        connection.execute("CREATE TABLE other (id)")
    for arguments, message in [
        ([str(tmp_path / "missing"), url], "is not found"),
        ([str(tmp_path / "text"), url], "cannot be opened"),
        ([file, url], "has no table"),
        ([url, file, "--compare"], "has no table"),
        (["mysql://root:secret@127.0.0.1/db", url], "give SQLite or PostgreSQL"),
    ]:
        assert await asyncio.to_thread(main, [framework, *arguments, "--prefix", prefix]) == 2
        assert message in capsys.readouterr().err
    assert not (tmp_path / "missing").exists()
    assert count_of(file, "sqlite_master") == 1


async def test_pickled_events_are_refused(file, url, capsys):
    from google.adk.sessions.schemas.v0 import Base
    from sqlalchemy import create_engine

    Base.metadata.create_all(engine := create_engine(file))
    engine.dispose()
    assert await asyncio.to_thread(main, ["adk", file, url]) == 2
    assert "adk migrate session" in capsys.readouterr().err


async def test_other_tables(file, url, prefix, capsys):
    await fill("openai-agents", file, 1)
    await move("openai-agents", file, url, prefix)
    flags = ["--prefix", prefix, "--sessions-table", "chats", "--messages-table", "lines"]
    assert await asyncio.to_thread(main, ["openai-agents", url, file, *flags]) == 0
    assert capsys.readouterr().out == "sessions: 1 copied. Comparison: 1 the same, 0 different, 0 failed\n"
    assert count_of(file, "lines") == 3


async def test_each_direction_needs_only_its_rights(file, new_database, start_server, monkeypatch):
    server = start_server("--auth", "always")
    service = SqliteSessionService(file)
    await service.append_event(await service.create_session(**IDS), event("My fern", {"user:n": 1}))
    for name, scopes, sides in [
        ("in", ["read:adk/*", "append:adk/*"], (file, server.url)),
        ("back", ["read:adk/*"], (server.url, new_database("sqlite"))),
    ]:
        monkeypatch.setenv("CONVERGE_LEDGER_TOKEN", server.create_token(name, *scopes))
        assert await move("adk", *sides, "adk/") == {"copied": 2, "same": 2}
