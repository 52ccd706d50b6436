import sqlite3
import uuid
from contextlib import ExitStack, closing

import psycopg
import pytest
from langgraph.checkpoint.postgres import PostgresSaver
from langgraph.checkpoint.sqlite import SqliteSaver

from converge_ledger.langgraph import LedgerSaver
from move_threads.sides import Mover, Side
from support.postgres import find_programs, running_postgres
from support.samples import seeds


@pytest.fixture(scope="session")
def server(server_without_index):
    return server_without_index


@pytest.fixture(scope="session")
def postgres():
    programs = find_programs()
    if programs is None:
        pytest.skip("needs PostgreSQL")
    with running_postgres(programs) as connection:
        yield connection


@pytest.fixture
def new_database(request, tmp_path):
    """Returns an empty database of the given kind. Only `setup` creates the tables."""

    def create(kind):
        name = f"d{uuid.uuid4().hex}"
        if kind == "sqlite":
            connection = stack.enter_context(closing(sqlite3.connect(tmp_path / name, check_same_thread=False)))
            return Side(str(tmp_path / name), SqliteSaver(connection))
        server = request.getfixturevalue("postgres")
        with psycopg.connect(server, autocommit=True) as connection:
            connection.execute(f"CREATE SCHEMA {name}")
        address = f"{server} options=-csearch_path={name}"
        return Side(address, stack.enter_context(PostgresSaver.from_conn_string(address)))

    with ExitStack() as stack:
        yield create


@pytest.fixture(params=[("postgres", "sqlite")[at] for at in seeds(1, release=2, long=2)])
def kind(request):
    """The release tier repeats a test on SQLite."""
    return request.param


@pytest.fixture
def database(new_database, kind):
    side = new_database(kind)
    side.saver.setup()
    return side


@pytest.fixture
def in_ledger(url, prefix):
    return Side(url, LedgerSaver(url, prefix=prefix))


@pytest.fixture(params=["in", "back"])
def sides(request, database, in_ledger):
    """The source and the target."""
    return (database, in_ledger) if request.param == "in" else (in_ledger, database)


@pytest.fixture
def move(prefix, capsys):
    return Mover(prefix, capsys)
