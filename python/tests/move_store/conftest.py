import uuid

import psycopg
import pytest

from move_store.sides import Sides
from support.postgres import find_programs, running_postgres
from support.samples import seeds


@pytest.fixture(scope="session")
def postgres():
    programs = find_programs()
    if programs is None:
        pytest.skip("needs PostgreSQL")
    with running_postgres(programs) as connection:
        yield connection


@pytest.fixture
def new_sides(request, tmp_path, url, prefix):
    """Returns an empty database of the given kind, beside the test's one store in the ledger."""
    made = []

    def create(kind):
        name = f"d{uuid.uuid4().hex}"
        address = str(tmp_path / name)
        if kind == "postgres":
            postgres = request.getfixturevalue("postgres")
            with psycopg.connect(postgres, autocommit=True) as connection:
                connection.execute(f"CREATE SCHEMA {name}")
            address = psycopg.conninfo.make_conninfo(postgres, options=f"-csearch_path={name},public")
        made.append(Sides(kind, address, url, prefix))
        return made[-1]

    yield create
    for each in made:
        each.close()


@pytest.fixture(params=[("postgres", "sqlite")[at] for at in seeds(1, release=2, long=2)])
def sides(request, new_sides):
    """The release tier repeats a test on SQLite."""
    return new_sides(request.param)


@pytest.fixture
def file(new_sides):
    return new_sides("sqlite")
