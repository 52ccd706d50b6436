"""Compares with InMemoryStore.

Left out are times, the order of the items that match no query, which LangGraph does not specify, and namespaces without
items, which InMemoryStore goes on listing. Orderings are asked of a field that is always a number, because
InMemoryStore raises for any other. It also indexes nothing for the path `$` in a put.
"""

import random
from typing import Any

import pytest
from langgraph.store.base import BaseStore, GetOp, Item, ListNamespacesOp, MatchCondition, Op, PutOp, SearchOp
from langgraph.store.memory import InMemoryStore

from converge_ledger import Ledger
from converge_ledger.langgraph.store import LedgerStore
from store.letters import embed_letters
from support.samples import seeds
from support.server import Server

SEEDS = seeds(1, release=3, long=100)
LABELS = ["a", "a", "a", "ab", "a-b", "a/b", "a:b", "B", "%", "é"]
KEYS = ["k", "k", "", "a/b", "parts:1", "ü" * 100]
SCALARS = [0, 1, 1.0, 2.5, "1", "x", "x", "", True, None]
NUMBERS = [0, 1, 2.5, "2", True]
NOTES = ["tea", "green tea", "a red bicycle", "nuts"]
QUERIES = [None, None, "tea", "green bicycle", "dessert?", " ".join([*(f"filler{'z' * n}" for n in range(70)), "nuts"])]
PATHS = ["title", "parts[*].text", "parts[-1].text", "parts[0]", "{title,inner.note}", "inner.*", "no"]


def random_operation(draw: random.Random) -> Op:
    def labels(least: int, pool: list[str] = LABELS) -> tuple[str, ...]:
        return tuple(draw.choices(pool, k=draw.randint(least, 2)))

    def some(fields: dict[str, Any]) -> dict[str, Any]:
        return {name: value for name, value in fields.items() if draw.random() < 0.4}

    def shapes() -> dict[str, Any]:
        scalar = draw.choice(SCALARS)
        return {"s": draw.choice(SCALARS), "t": draw.choice([scalar, [scalar], {"u": scalar}, {}])}

    namespace = draw.choice([("a",), ("a", "a"), ("a", "ab", "a"), labels(1), labels(1)])
    limit, offset = draw.randint(0, 6), draw.choice([0, 0, 1, 2])
    [kind] = draw.choices(["put", "delete", "get", "search", "list"], [5, 1, 1, 4, 2])
    if kind == "put":
        value = {"n": draw.choice(NUMBERS), "note": draw.choice(NOTES), **shapes(), **some({"v": "x"})}
        return PutOp(namespace, draw.choice(KEYS), value, draw.choice([None, ["note"]]))
    if kind == "delete":
        return PutOp(namespace, draw.choice(KEYS), None)
    if kind == "get":
        return GetOp(namespace, draw.choice(KEYS))
    if kind == "search":
        orderings = {name: draw.choice(NUMBERS) for name in draw.sample(["$gt", "$gte", "$lt", "$lte"], 1)}
        equality = {draw.choice(["$eq", "$ne"]): draw.choice(["x", None])}
        conditions = some({"n": orderings, "v": equality, **some(shapes())})
        return SearchOp(labels(0)[: draw.randint(0, 2)], conditions, limit, offset, draw.choice(QUERIES))
    conditions = [MatchCondition(side, labels(0, [*LABELS, "*", "*", "*"])) for side in ("prefix", "suffix")]
    return ListNamespacesOp(
        tuple(draw.sample(conditions, draw.randint(0, 2))), draw.choice([None, 0, 1, 2]), limit, offset
    )


def content_of(answer: Any) -> Any:
    if isinstance(answer, Item):
        return repr((answer.namespace, answer.key, answer.value))
    return [content_of(each) for each in answer] if isinstance(answer, list) else answer


def expected_answer(op: Op, memory: InMemoryStore, store: BaseStore) -> Any:
    if isinstance(op, SearchOp):
        [found], [wanted] = (each.batch([op._replace(limit=2000, offset=0)]) for each in (store, memory))
        assert sorted(content_of(found)) == sorted(content_of(wanted)), op
        words = set((op.query or "").split())
        matches = [not words.isdisjoint(item.value["note"].split()) for item in found]
        assert [item.score is not None for item in found] == matches == sorted(matches, reverse=True), op
        return content_of(found[op.offset : op.offset + op.limit])
    copy = InMemoryStore()
    copy.batch(PutOp(item.namespace, item.key, item.value) for item in memory.search((), limit=1000))
    return content_of(copy.batch([op])[0])


@pytest.mark.parametrize("seed", SEEDS)
async def test_random_batches_get_the_answers_of_in_memory_store(
    server: Server, ledger: Ledger, prefix: str, seed: int
) -> None:
    draw = random.Random(seed)
    memory = InMemoryStore()
    store, other = (LedgerStore(ledger, prefix=prefix, filter_rules="in-memory") for _ in range(2))
    for turn in range(40):
        if turn == 25:
            source, prefix = store, server.copy_by_dump(prefix)
            store, other = (LedgerStore(ledger, prefix=prefix, filter_rules="in-memory") for _ in range(2))
            assert store.search((), limit=1000) == source.search((), limit=1000) != []
        batch = [random_operation(draw) for _ in range(draw.randint(1, 4))]
        expected = [expected_answer(op, memory, store) for op in batch]
        answers = store.batch(batch) if turn % 2 else await other.abatch(batch)
        assert content_of(answers) == expected, batch
        memory.batch(batch)


@pytest.mark.parametrize("seed", SEEDS)
async def test_random_items_get_the_scores_of_in_memory_store(ledger: Ledger, prefix: str, seed: int) -> None:
    draw = random.Random(seed)

    def text() -> str:
        # InMemoryStore fails if two texts of a put are equal.
        return "".join(draw.choices("abcdefgh", k=draw.randint(1, 8))) + str(draw.random())

    index: Any = {"dims": 8, "embed": embed_letters}
    memory, store = InMemoryStore(index=index), LedgerStore(ledger, prefix=prefix, index=index)
    for key, paths in enumerate([None, False, ["title", "parts[*].text"], *([path] for path in PATHS)]):
        value = {
            "title": text(),
            "parts": [{"text": text()} for _ in range(draw.randint(0, 3))],
            "inner": {"note": text()},
        }
        put = [PutOp(("a",), str(key), value, paths)]
        memory.batch(put)
        assert (store.batch(put) if seed % 2 else await store.abatch(put)) == [None]
    search = [SearchOp(("a",), query=text(), limit=20)]
    [found] = store.batch(search) if seed % 2 else await store.abatch(search)
    # Vectors are stored with 8 bits, so close scores may change places.
    expected = {item.key: item.score for item in memory.batch(search)[0]}
    assert {item.key: item.score for item in found} == pytest.approx(expected, abs=0.01)
    scores = [-2 if item.score is None else item.score for item in found]
    assert scores == sorted(scores, reverse=True)
