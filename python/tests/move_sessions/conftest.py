import uuid

import psycopg
import pytest
from agents import set_tracing_disabled

from move_sessions.moving import SCHEMES
from support.postgres import find_programs, running_postgres
from support.samples import seeds

set_tracing_disabled(True)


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
    """Returns the address of an empty database of the given scheme."""

    def create(scheme):
        name = f"d{uuid.uuid4().hex}"
        if scheme.startswith("sqlite"):
            return f"{scheme}:///{tmp_path / name}"
        postgres = request.getfixturevalue("postgres")
        with psycopg.connect(postgres, autocommit=True) as connection:
            connection.execute(f"CREATE DATABASE {name}")
        return f"{scheme}://postgres@/{name}?host={psycopg.conninfo.conninfo_to_dict(postgres)['host']}"

    return create


@pytest.fixture(params=[SCHEMES[at] for at in seeds(1, release=len(SCHEMES), long=len(SCHEMES))])
def database(request, new_database):
    """The release tier repeats a test on each kind of database."""
    return new_database(request.param)


@pytest.fixture
def file(new_database):
    return new_database("sqlite")
