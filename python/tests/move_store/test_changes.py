"""A second move, after either side has changed."""

import pytest

from converge_ledger.langgraph import LedgerStore
from converge_ledger.langgraph._move.store_log import StoreLog
from move_store.sides import values_of

_USER = ("users", "7")
_OTHER = {"in": "back", "back": "in"}


def _numbers(store):
    return {key: value["n"] for (_, key), value in values_of(store).items()}


@pytest.mark.parametrize("first", ["in", "back"])
@pytest.mark.parametrize("direction", ["in", "back"])
def test_each_change_and_deletion_on_either_side(sides, first, direction):
    for key in "same", "source", "target", "both", "left", "left-changed", "gone", "gone-changed":
        sides.ends(first)[0].put(_USER, key, {"n": 0})
    assert sides.move(first) == {"copied": 8, "same": 8}
    source, target = sides.ends(direction)
    for store, changed, deleted in [
        (source, ["source", "both", "gone-changed", "new"], ["left", "left-changed"]),
        (target, ["target", "both", "left-changed", "own"], ["gone", "gone-changed"]),
    ]:
        for key in changed:
            store.put(_USER, key, {"n": 1 if store is source else 2})
        for key in deleted:
            store.delete(_USER, key)

    assert sides.move(direction) == {"copied": 2, "same": 3, "ahead": 1, "deleted": 1, "different": 3}
    expected = {"same": 0, "source": 1, "new": 1, "target": 2, "both": 2, "left-changed": 2, "own": 2}
    assert _numbers(target) == {**expected, "left": 0}
    counts = sides.move(direction, "--overwrite", delete=True)
    assert counts == {"copied": 1, "removed": 1, "same": 4, "ahead": 1, "deleted": 1, "different": 1}
    assert _numbers(target) == {**expected, "both": 1}
    source.put(_USER, "left", {"n": 3})
    assert sides.move(direction, restore=True) == {"copied": 3, "same": 7, "ahead": 1}
    assert sides.move(_OTHER[direction], restore=True) == {"copied": 3, "same": 10}
    assert _numbers(source) == _numbers(target)


@pytest.mark.parametrize("first", ["in", "back"])
@pytest.mark.parametrize("how", ["namespace", "entry", "marker"])
@pytest.mark.every_run
def test_what_was_erased_in_the_ledger_does_not_come_back(file, ledger, first, how):
    file.ends(first)[0].put(_USER, "address", {"n": 1})
    file.move(first)
    if how == "marker":
        LedgerStore(file.url, prefix=file.prefix, erase=False).delete(_USER, "address")
    else:
        ledger.erase(file.ledger.context_of(_USER), "all" if how == "namespace" else 1, reason="request")
    file.database.put(_USER, "later", {"n": 2})
    assert file.move("in", "--overwrite") == {"copied": 1, "same": 1, "deleted": 1}
    assert file.move("back") == {"same": 1, "different": 1}
    assert file.move("in", restore=True) == {"copied": 1, "same": 2}


def test_an_erased_item_stays_erased_if_the_database_has_another_address(file, ledger, tmp_path):
    file.database.put(_USER, "address", {"street": "Example Street"})
    file.move("in")
    file.ledger.delete(_USER, "address")
    file.sql(f"VACUUM INTO '{tmp_path / 'copy'}'")
    file.address = str(tmp_path / "copy")
    assert file.move("in") == {"deleted": 1}
    remains = repr([list(ledger.get(info.context)) for info in ledger.list(file.prefix)])
    assert "address" not in remains
    assert "Example" not in remains


def test_marks_of_one_ledger_say_nothing_about_another(file, start_server):
    file.ledger.put(_USER, "k", {"n": 1})
    file.move("back")
    file.url = start_server().url
    assert file.move("in") == {"copied": 1, "same": 1}


def test_a_run_that_ended_before_its_marks_is_completed(file, monkeypatch):
    async def skip(*_):
        pass

    for key in "changed", "erased":
        file.database.put(_USER, key, {"n": 1})
    with monkeypatch.context() as patch:
        patch.setattr(StoreLog, "note", skip)
        file.move("in")
    file.database.put(_USER, "changed", {"n": 2})
    assert file.move("in") == {"copied": 1, "same": 2}
    file.ledger.delete(_USER, "erased")
    assert file.move("in") == {"same": 1, "deleted": 1}
