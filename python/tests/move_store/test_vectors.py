"""Searches by meaning after a move. CONVERGE_LEDGER_TEST_LONG=1 repeats them on PostgreSQL, and needs pgvector."""

import math
import sqlite3
from array import array
from functools import partial

import pytest

from converge_ledger.langgraph import LedgerStore
from support.samples import seeds

_KINDS = [("sqlite", "postgres")[at] for at in seeds(1, release=1, long=2)]
_NOTES = ("notes",)
_VALUES = {
    "a": {"text": "aaab", "more": {"tags": ["cc", "ccd"]}},
    "b": {"text": "bbbbh", "more": {"tags": ["ee"]}},
    "g": {"text": "ggf"},
}
_QUERIES = ["ab", "cdd", "eeb", "gh"]


class _WithoutExtensions(sqlite3.Connection):
    """Has the one function of sqlite-vec that the store calls."""

    def enable_load_extension(self, _):
        pass

    def load_extension(self, _):
        def distance(*blobs):
            one, other = (array("f", blob) for blob in blobs)
            return 1 - sum(map(math.prod, zip(one, other, strict=True))) / math.hypot(*one) / math.hypot(*other)

        self.create_function("vec_distance_cosine", 2, distance)


@pytest.fixture(autouse=True)
def _sqlite_vec(monkeypatch):
    """Some builds of Python cannot load extensions of SQLite."""
    if not hasattr(sqlite3.Connection, "enable_load_extension"):
        monkeypatch.setattr(sqlite3, "connect", partial(sqlite3.connect, factory=_WithoutExtensions))


def _embed(texts):
    return [[text.count(letter) + 0.1 for letter in "abcdefgh"] for text in texts]


def _index(fields):
    return {"dims": 8, "embed": _embed, "fields": fields, "text_fields": fields}


def _indexed(sides, fields):
    if sides.kind == "postgres":
        if not sides.sql("SELECT 1 FROM pg_available_extensions WHERE name = 'vector'"):
            pytest.skip("needs pgvector")
        sides.sql("CREATE EXTENSION IF NOT EXISTS vector SCHEMA public")
    return sides.open(index=_index(fields))


def _scores(store):
    found = ((query, item) for query in _QUERIES for item in store.search(_NOTES, query=query))
    return {(query, item.key): item.score for query, item in found if item.score is not None}


@pytest.mark.parametrize("fields", [["$"], ["text", "more.tags[*]"]])
@pytest.mark.parametrize("sides", _KINDS, indirect=True)
def test_vectors_go_in_and_back(sides, new_sides, fields, capsys):
    source = _indexed(sides, fields)
    for key, value in _VALUES.items():
        source.put(_NOTES, key, value)
    source.put(_NOTES, "hidden", {"text": "ab"}, index=False)
    assert sides.move("in") == {"copied": 4, "same": 4}
    notes = capsys.readouterr().err
    assert "3 items: the ledger has rounded the vectors" in notes
    assert "1 item: no vector" in notes
    scores = pytest.approx(_scores(source), abs=0.01)
    assert _scores(LedgerStore(sides.url, prefix=sides.prefix, index=_index(fields))) == scores
    assert sides.move("in") == sides.move("back") == {"same": 4}

    other = new_sides(sides.kind)
    assert other.move("back") == {"copied": 4, "same": 4}
    assert "3 items: the vectors are missing: call setup()" in capsys.readouterr().err
    target = _indexed(other, fields)
    assert other.move("back") == {"copied": 3, "same": 4}
    assert _scores(target) == scores
    names = "SELECT key, field_name FROM store_vectors ORDER BY 1, 2"
    assert other.sql(names) == sides.sql(names)


def test_vectors_of_nested_fields_need_their_paths(file, capsys):
    fields = ["text", "more.tags[*]"]
    source, target = LedgerStore(file.url, prefix=file.prefix, index=_index(fields)), _indexed(file, fields)
    for key, value in _VALUES.items():
        source.put(_NOTES, key, value)
    assert file.move("back") == {"copied": 3, "same": 3}
    assert "2 items: vectors of another model or of a nested field are missing" in capsys.readouterr().err
    assert file.move("back", "--index-fields", "more.tags[*]") == {"copied": 2, "same": 3}
    assert "missing" not in capsys.readouterr().err
    assert _scores(target) == pytest.approx(_scores(source), abs=0.01)


@pytest.mark.parametrize("sides", _KINDS, indirect=True)
def test_vectors_of_an_earlier_version_are_left_behind(sides):
    source = _indexed(sides, ["text"])
    source.put(_NOTES, "a", {"text": "aaa"})
    sides.sql("UPDATE store_vectors SET updated_at = '2020-01-01 00:00:00'")
    source.put(_NOTES, "a", {"text": "bbb"}, index=False)
    assert sides.move("in") == {"copied": 1, "same": 1}
    assert _scores(LedgerStore(sides.url, prefix=sides.prefix, index=_index(["text"]))) == {}
