"""Random operations go to InMemoryStore, and to a store that moves between a database and the ledger."""

import random

import pytest
from langgraph.store.memory import InMemoryStore

from move_store.sides import values_of
from support.samples import seeds

NAMES = [(namespace, key) for namespace in (("a",), ("a", "b"), ("é",)) for key in ("k", "l")]


def times_of(store):
    """SQLite's times have no zone, and whole seconds."""
    return {
        (item.namespace, item.key): [f"{time:%F %T}" for time in (item.created_at, item.updated_at)]
        for item in store.search((), limit=100)
    }


@pytest.mark.parametrize("seed", seeds(1, release=3, long=30))
@pytest.mark.every_run
def test_items_and_their_times_outlast_every_move(file, seed):
    draw, reference = random.Random(seed), InMemoryStore()
    for turn, direction in enumerate(["in", "back"] * 3):
        source, target = file.ends(direction)
        for namespace, key in draw.choices(NAMES, k=4):
            value = {"text": draw.choice(["tea", "nuts"]), "turn": turn} if draw.random() < 0.8 else None
            for store in reference, source:
                store.delete(namespace, key) if value is None else store.put(namespace, key, value)
        file.move(direction, delete=True, restore=True)
        assert (file.reasons, values_of(target)) == ([], values_of(reference)), turn
        assert times_of(target) == times_of(source), turn
        found, expected = (store.search(("a",), query="tea") for store in (target, reference))
        assert sorted((each.namespace, each.key) for each in found) == sorted(
            (each.namespace, each.key) for each in expected
        )


@pytest.mark.every_run
def test_a_later_put_of_an_equal_value_moves_with_its_time(file):
    file.database.put(("a",), "k", {})
    for year in 2020, 2021:
        file.sql(f"UPDATE store SET updated_at = '{year}-01-02 03:04:05'")
        assert file.move("in") == {"copied": 1, "same": 1}
        assert file.ledger.get(("a",), "k").updated_at.year == year
