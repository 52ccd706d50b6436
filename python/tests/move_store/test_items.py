"""What arrives, from what the real stores wrote."""

from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from converge_ledger.langgraph import LedgerStore
from converge_ledger.move._job import MoveError
from move_store.sides import values_of

_NAMESPACES = [("users", "7"), ("users",), ("a/b", "%41 *?"), ("日本", "🙂"), ("@moved",), ("'\";--", "x" * 300)]
_KEYS = ["", ".", "a.b/c", "%", "@v", "ключ\n", "k" * 600]
_VALUES = [
    {},
    {"text": "a red bicycle", "n": 1, "f": 1.5, "t": True, "none": None, "list": [1, [2.0, {"é": "\u2028"}]]},
    {"large": 1e30, "small": 1e-30, "zero": -0.0, "int": 2**63 - 1},
]


def _time_of(stored):
    time = datetime.fromisoformat(stored) if isinstance(stored, str) else stored
    return time.replace(tzinfo=time.tzinfo or UTC)


def _deadline(sides, key):
    return _time_of(sides.sql(f"SELECT expires_at FROM store WHERE key = '{key}'")[0][0])


@pytest.mark.parametrize(("first", "second"), [("sqlite", "postgres"), ("postgres", "sqlite")])
@pytest.mark.every_run
def test_items_go_in_and_on_to_the_other_database(new_sides, first, second):
    old, new = new_sides(first), new_sides(second)
    names = [(namespace, "k") for namespace in _NAMESPACES] + [(("keys",), key) for key in _KEYS]
    for index, (namespace, key) in enumerate(names):
        old.database.put(namespace, key, _VALUES[index % len(_VALUES)])
    old.sql("UPDATE store SET created_at = '2020-01-02 03:04:05', updated_at = '2021-01-02 03:04:05'")

    assert old.move("in") == {"copied": len(names), "same": len(names)}
    assert values_of(old.ledger) == values_of(old.database)
    assert old.ledger.list_namespaces() == sorted({namespace for namespace, _ in names})
    assert old.move("in") == old.move("back") == {"same": len(names)}
    assert new.move("back") == {"copied": len(names), "same": len(names)}
    assert new.move("back") == new.move("in") == {"same": len(names)}
    for index, (namespace, key) in enumerate(names):
        before, between, after = (store.get(namespace, key) for store in (old.database, old.ledger, new.database))
        assert after.value == before.value or index % len(_VALUES) == 2
        assert _time_of(after.created_at) == between.created_at == _time_of(before.created_at)
        assert _time_of(after.updated_at) == between.updated_at == _time_of(before.updated_at)


def test_a_value_larger_than_an_entry(file, new_sides):
    value = {"text": "word " * 1_000_000}
    file.database.put(("big",), "k", value)
    other = new_sides("sqlite")
    assert file.move("in") == other.move("back") == {"copied": 1, "same": 1}
    assert other.database.get(("big",), "k").value == value


@pytest.mark.parametrize("direction", ["in", "back"])
def test_search_after_the_move_filters_and_keeps_the_order(sides, direction):
    source, target = sides.ends(direction)
    keys = [f"k{number * 7 % 20}" for number in range(20)]
    for number, key in enumerate(keys):
        source.put(("notes",), key, {"kind": "odd" if number % 2 else "even"})
        if direction == "in":
            sides.sql(f"UPDATE store SET updated_at = '2021-01-01 00:00:{number:02}' WHERE key = '{key}'")
    sides.move(direction)
    assert [item.key for item in target.search(("notes",), limit=20)] == keys[::-1]
    assert {item.key for item in target.search(("notes",), filter={"kind": "odd"})} == set(keys[1::2])


def test_queries_find_the_words_of_the_given_fields(file):
    file.database.put(("notes",), "a", {"text": "a red bicycle", "secret": "tulip"})
    file.move("in", "--index-fields", "text")
    assert [item.key for item in file.ledger.search(("notes",), query="bicycle") if item.score] == ["a"]
    assert [item.score for item in file.ledger.search(("notes",), query="tulip")] == [None]


def test_deadlines_are_kept_and_expired_items_stay_hidden(sides, new_sides, capsys):
    sides.database.put(("cache",), "live", {"n": 1}, ttl=60)
    sides.database.put(("cache",), "old", {"n": 2}, ttl=60)
    sides.sql("UPDATE store SET expires_at = '2020-01-01 00:00:00' WHERE key = 'old'")
    assert sides.move("in") == {"copied": 2, "same": 2}
    assert "1 item: expired, so stored in the ledger" in capsys.readouterr().err
    assert list(values_of(sides.ledger)) == [(("cache",), "live")]

    other = new_sides(sides.kind)
    assert other.move("back") == {"copied": 1, "same": 1}
    assert "1 item: expired, and left out" in capsys.readouterr().err
    assert other.sql("SELECT key, ttl_minutes FROM store") == [("live", 60)]
    assert abs(_deadline(other, "live") - _deadline(sides, "live")) < timedelta(milliseconds=1)
    assert other.database.sweep_ttl() == 0

    assert sides.ledger.sweep_ttl() == 1
    assert sides.move("in") == {"same": 1, "deleted": 1}
    sides.sql("UPDATE store SET expires_at = '2200-01-01 00:00:00'")
    assert sides.move("in") == {"copied": 1, "same": 1, "different": 1}
    assert "refreshed in the source" in sides.reasons[0]
    assert other.move("back") == {"copied": 1, "same": 1}
    assert _deadline(other, "live") == _deadline(sides, "live")


def test_a_part_of_a_minute_is_rounded_up_for_postgres(new_sides, capsys):
    sides = new_sides("postgres")
    sides.ledger.put(("cache",), "k", {}, ttl=30.25)
    assert sides.move("back") == {"copied": 1, "same": 1}
    assert "1 item: PostgreSQL rounds the TTL up" in capsys.readouterr().err
    assert sides.sql("SELECT ttl_minutes FROM store") == [(31,)]


def test_an_item_that_the_target_cannot_take_is_named_and_the_others_arrive(new_sides):
    sides = new_sides("postgres")
    for key, text in [("good", "a"), ("nul", "\0"), ("\0", "a"), ("half", "\ud800")]:
        sides.ledger.put(("odd",), key, {"text": text})
    assert sides.move("back") == {"copied": 1, "same": 1, "failed": 3}
    sides.database.put(("x" * 1100,), "k", {})
    sides.sql("INSERT INTO store (prefix, key, value) VALUES ('a..b', 'k', '{}'), ('list', 'k', '[]')")
    assert sides.move("in") == {"same": 1, "failed": 3}
    assert sides.move("back", delete=True) == {"same": 1, "failed": 3}


def test_the_source_is_only_read(sides, ledger):
    sides.database.put(("cache",), "k", {}, ttl=60)
    rows = sides.sql("SELECT * FROM store")
    content = sides.kind == "sqlite" and Path(sides.address).read_bytes()
    if sides.kind == "postgres":
        sides.address = sides.address.replace("options=", "options='-cdefault_transaction_read_only=on ", 1)
        sides.address = sides.address.replace(",public", ",public'", 1)
    assert sides.move("in", compare_only=True) == {"different": 1}
    assert list(ledger.list(sides.prefix)) == []
    assert sides.move("in") == {"copied": 1, "same": 1}
    assert sides.sql("SELECT * FROM store") == rows
    assert not content or Path(sides.address).read_bytes() == content


def test_the_way_back_appends_nothing(file, ledger):
    file.ledger.put(("cache",), "k", {}, ttl=60)
    contexts = list(ledger.list(file.prefix))
    assert file.move("back") == {"copied": 1, "same": 1}
    assert list(ledger.list(file.prefix)) == contexts


def test_a_side_without_a_store_has_no_job(file, capsys):
    assert file.move("back") is None
    assert not Path(file.address).exists()
    file.sql("DROP TABLE store")
    assert file.move("in") is None
    file.sql("CREATE TABLE store (namespace_path TEXT, key TEXT, value TEXT)")
    assert file.move("in") is None
    assert "is left out" in capsys.readouterr().err
    LedgerStore(file.url, prefix=file.prefix).put(("a",), "k", {})
    with pytest.raises(MoveError, match="give another database"):
        file.move("back")
