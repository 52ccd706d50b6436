"""Gives the same random operations to the store and to PostgresStore.

Left out is what the manual lists as different, and test_filter.py has: orderings of two numbers unless both have one
digit, orderings of other values by a number or a datetime, and dicts as patterns. Puts of one batch have no order in
PostgreSQL.
"""

import random
import time
from collections.abc import Callable, Iterator
from datetime import date
from typing import Any

import pytest
from langgraph.store.base import GetOp, Item, ListNamespacesOp, MatchCondition, Op, PutOp, SearchOp
from langgraph.store.postgres import PostgresStore

from converge_ledger import Ledger
from converge_ledger.langgraph.store import LedgerStore
from support.postgres import find_programs, running_postgres
from support.samples import seeds

SEEDS = seeds(1, release=3, long=50)
LABELS = ["a", "a", "ab", "a_", "a/b", "B", "é"]
KEYS = ["k", "l", "", "a/b", "ü" * 100]
TEXTS = ["2026-01-05", "2026-02-01", "2026-02-01T09:30:00", "x", "X", "", "nan", "é", "\uffee", "😀"]
SCALARS = [0, 1, 1.0, 2.5, "1", "x", "2026-02-01", True, False, None]
ORDERINGS = ["$gt", "$gte", "$lt", "$lte"]
ALL = 500
# No multiple of the step is close to a TTL, so the real time that PostgreSQL sees pass changes nothing.
STEP_MINUTES = 70
TTLS = [None, 100, 100, 250, -1]


@pytest.fixture(scope="module")
def database() -> Iterator[str]:
    programs = find_programs()
    if programs is None:
        pytest.skip("needs PostgreSQL")
    with running_postgres(programs) as address:
        yield address


def random_json(draw: random.Random) -> Any:
    scalar = draw.choice(SCALARS)
    return draw.choice([scalar, scalar, scalar, [scalar], {"u": scalar}, []])


def random_filter(draw: random.Random) -> dict[str, Any]:
    def orderings(operands: list[Any]) -> dict[str, Any]:
        return {name: draw.choice(operands) for name in draw.sample(ORDERINGS, draw.randint(1, 2))}

    day, scalar = date(2026, 2, 1), draw.choice(SCALARS)
    conditions = [
        ("digit", orderings([0, 3, 9, "5"])),
        ("text", orderings([*TEXTS, "2026", day])),
        ("text", draw.choice([*TEXTS, day])),
        ("any", orderings(TEXTS)),
        ("any", draw.choice([scalar, [scalar], None, {}])),
        (draw.choice(["any", "absent"]), {draw.choice(["$eq", "$ne", "$ne"]): random_json(draw)}),
    ]
    return dict(draw.sample(conditions, draw.choice([0, 1, 1, 1, 2])))


def random_operation(draw: random.Random, turn: int) -> Op:
    def labels(least: int, pool: list[str] = LABELS) -> tuple[str, ...]:
        return tuple(draw.choices(pool, k=draw.randint(least, 2)))

    namespace, key = draw.choice([("a",), ("a", "a"), labels(1)]), draw.choice(KEYS)
    limit, offset, refreshes = draw.randint(0, 6), draw.choice([0, 0, 1, 2]), draw.random() < 0.3
    [kind] = draw.choices(["put", "delete", "get", "search", "page", "list"], [6, 1, 3, 6, 2, 2])
    if kind == "put":
        fields = {"digit": draw.choice([0, 3, 5, "7", None]), "text": draw.choice(TEXTS), "any": random_json(draw)}
        value = {name: each for name, each in fields.items() if draw.random() < 0.7}
        return PutOp(namespace, key, {"turn": turn, **value}, ttl=draw.choice(TTLS))
    if kind == "delete":
        return PutOp(namespace, key, None)
    if kind == "get":
        return GetOp(namespace, key, refreshes)
    prefix = draw.choice([(), (), ("a",), labels(1)])
    if kind == "search":
        query = draw.choice([None, None, "x", "What should I drink?"])
        return SearchOp(prefix, random_filter(draw), draw.choice([ALL, 2000]), query=query, refresh_ttl=refreshes)
    if kind == "page":
        return SearchOp(prefix, random_filter(draw), limit, offset, refresh_ttl=False)
    conditions = [MatchCondition(side, labels(0, [*LABELS, "*", "*", "*"])) for side in ("prefix", "suffix")]
    return ListNamespacesOp(
        tuple(draw.sample(conditions, draw.randint(0, 2))), draw.choice([None, 1, 2]), limit, offset
    )


def content_of(op: Op, answer: Any) -> Any:
    def summary(item: Item) -> str:
        return repr((item.namespace, item.key, sorted(item.value.items()), item.created_at == item.updated_at))

    if isinstance(op, SearchOp):
        turns = [item.value["turn"] for item in answer]
        # PostgresStore ignores a query, and the ledger has its matches first.
        return sorted(turns) if op.query else turns, sorted(map(summary, answer)) if op.limit >= ALL else None
    return summary(answer) if isinstance(answer, Item) else answer


@pytest.mark.parametrize("omit_expired", [True, False])
@pytest.mark.parametrize("seed", SEEDS)
async def test_random_batches_get_the_answers_of_postgres_store(
    database: str, ledger: Ledger, prefix: str, advance: Callable[[float], None], seed: int, omit_expired: bool
) -> None:
    draw = random.Random(f"{seed} {omit_expired}")
    ttl: Any = {"omit_expired": omit_expired}
    store, other = (LedgerStore(ledger, prefix=prefix, ttl=ttl) for _ in range(2))
    with PostgresStore.from_conn_string(database, ttl=ttl) as postgres:
        postgres.setup()
        postgres.conn.execute("TRUNCATE store")
        for turn in range(80):
            batch = [random_operation(draw, turn) for _ in range(draw.randint(1, 4))]
            answers = store.batch(batch) if turn % 2 else await other.abatch(batch)
            for op, answer, expected in zip(batch, answers, postgres.batch(batch), strict=True):
                assert content_of(op, answer) == content_of(op, expected), (turn, op)
            if draw.random() < 0.15:
                advance(STEP_MINUTES)
                postgres.conn.execute(f"UPDATE store SET expires_at = expires_at - interval '{STEP_MINUTES} minutes'")
            if draw.random() < 0.1:
                assert store.sweep_ttl() == postgres.sweep_ttl(), turn
            # The ledger orders the puts of different namespaces by their millisecond.
            time.sleep(0.002)  # noqa: ASYNC251
