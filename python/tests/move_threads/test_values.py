"""Classes, encryption, and tables of older versions."""

import sys
from dataclasses import dataclass
from datetime import UTC, datetime
from decimal import Decimal
from enum import Enum
from fractions import Fraction
from pathlib import Path
from types import ModuleType
from typing import Any, TypedDict
from uuid import UUID

import ormsgpack
import pytest
from langgraph.checkpoint.serde.encrypted import EncryptedSerializer
from langgraph.checkpoint.serde.jsonplus import EXT_CONSTRUCTOR_SINGLE_ARG, JsonPlusSerializer
from langgraph.checkpoint.serde.types import TASKS
from langgraph.graph import START, StateGraph
from langgraph.types import Send, interrupt
from pydantic import BaseModel

from converge_ledger.langgraph import LedgerSerializer
from converge_ledger.langgraph._move.serializers import StrictSerializer
from converge_ledger.move import MoveError
from move_threads.sides import Side, on_both_databases
from saver.graphs import chat, checkpoint_with, on, said, sending

COPIED = {"copied": 1, "same": 1}


class Size(Enum):
    SMALL = 1


class Line(BaseModel):
    size: Size


class Order(BaseModel):
    lines: list[Line]
    note: Any = None


@dataclass
class Box:
    order: Order


class Held(TypedDict):
    value: Any


def holding(side):
    return StateGraph(Held).add_node("hold", lambda _: {}).add_edge(START, "hold").compile(checkpointer=side.saver)


def held(side):
    return holding(side).get_state(on("t")).values["value"]


@pytest.mark.every_run
def test_objects_keep_their_classes(sides, move):
    source, target = sides
    standard = [datetime(2026, 1, 2, tzinfo=UTC), Decimal("1.50"), UUID(int=7), {1, 2}, b"\0", Path("a/b")]
    value = [Box(Order(lines=[Line(size=Size.SMALL)])), {1: 1e300, "lc": 2}, *standard]
    holding(source).invoke({"value": value}, on("t"))
    assert move(source, target) == COPIED
    assert held(target) == value


@pytest.mark.parametrize("value", ["a\0b", float("inf"), 1e300])
def test_a_scalar_that_jsonb_would_refuse_or_change_moves_to_postgres(new_database, in_ledger, move, value):
    holding(in_ledger).invoke({"value": value}, on("t"))
    assert move(in_ledger, database := new_database("postgres")) == COPIED
    assert repr(held(database)) == repr(value)


def test_a_class_that_is_not_imported_is_refused(new_database, in_ledger, move, tmp_path, monkeypatch):
    (tmp_path / "shop.py").write_text("from pydantic import BaseModel\nclass Cart(BaseModel):\n    item: str\n")
    monkeypatch.syspath_prepend(tmp_path)
    database = new_database("sqlite")
    holding(database).invoke({"value": __import__("shop").Cart(item="tea")}, on("t"))
    del sys.modules["shop"]
    assert move(database, in_ledger) == move(database, in_ledger, "--allow-plain") == {"failed": 1}
    assert "the class shop.Cart is unknown: give --import shop" in move.errors
    assert in_ledger.saver.get_tuple(on("t")) is None
    assert move(database, in_ledger, "--import", "shop") == COPIED
    assert held(in_ledger) == sys.modules.pop("shop").Cart(item="tea")


def test_a_class_that_is_gone_becomes_plain_data_only_on_request(database, in_ledger, move, monkeypatch):
    holding(database).invoke({"value": Order(lines=[])}, on("t"))
    monkeypatch.delattr(sys.modules[__name__], "Order")
    assert move(database, in_ledger) == {"failed": 1}
    assert move(database, in_ledger, "--allow-plain") == COPIED
    assert held(in_ledger) == {"lines": [], "note": None}


def test_a_model_that_langgraph_flattens_is_reported(database, in_ledger, move):
    holding(in_ledger).invoke({"value": Order(lines=[], note=Line(size=Size.SMALL))}, on("t"))
    assert move(in_ledger, database) == {"copied": 1, "different": 1}
    assert "['note'] is a Line in the source and a dict in the target" in move.errors
    assert move(in_ledger, database, "--allow-plain") == {"same": 1}


@pytest.mark.every_run
def test_a_flattened_model_in_a_waiting_question_is_reported(database, in_ledger, move):
    graph = StateGraph(Held).add_node("ask", lambda _: interrupt(Order(lines=[], note=Line(size=Size.SMALL))))
    graph.add_edge(START, "ask").compile(checkpointer=in_ledger.saver).invoke({"value": 1}, on("t"))
    assert move(in_ledger, database) == {"copied": 1, "different": 1}
    assert move(in_ledger, database, "--allow-plain") == {"same": 1}


@pytest.mark.every_run
def test_stored_data_builds_no_class_that_holds_no_data():
    named = ormsgpack.Ext(EXT_CONSTRUCTOR_SINGLE_ARG, ormsgpack.packb(["builtins", "range", 3]))
    with pytest.raises(MoveError, match=r"the class builtins\.range is unknown"):
        StrictSerializer(False).loads_typed(("msgpack", ormsgpack.packb(named)))


@pytest.mark.every_run
def test_a_serializer_that_pickles_loses_no_class_either(database, in_ledger, move, monkeypatch):
    monkeypatch.setitem(sys.modules, "keys", keys := ModuleType("keys"))
    keys.serde = database.saver.serde = in_ledger.saver.serde = JsonPlusSerializer(pickle_fallback=True)
    holding(database).invoke({"value": Fraction(1, 3)}, on("t"))
    holding(database).invoke({"value": Order(lines=[])}, on("order"))
    monkeypatch.delattr(sys.modules[__name__], "Order")
    assert move(database, in_ledger, "--serde", "keys:serde") == {**COPIED, "failed": 1}
    assert held(in_ledger) == Fraction(1, 3)


class Reversing:
    def encrypt(self, plaintext):
        return "reversed", plaintext[::-1]

    def decrypt(self, ciphername, ciphertext):
        return ciphertext[::-1]


def test_an_encrypted_thread_stays_encrypted(sides, in_ledger, database, ledger, move, monkeypatch):
    source, target = sides
    monkeypatch.setitem(sys.modules, "keys", keys := ModuleType("keys"))
    keys.serde = database.saver.serde = EncryptedSerializer(Reversing())
    in_ledger.saver.serde = EncryptedSerializer(Reversing(), LedgerSerializer())
    chat(source.saver).invoke(said("secret"), on("t"))
    assert move(source, target) == {"failed": 1}
    assert "give --serde" in move.errors
    assert move(source, target, "--serde", "keys:serde") == COPIED
    assert chat(target.saver).invoke(said("more"), on("t"))["messages"][0].content == "secret"
    assert not any(b"secret" in entry.payload for entry in ledger.get(in_ledger.saver.context_of("t")))


@on_both_databases
def test_the_packets_of_an_old_checkpoint_are_sent_after_the_move(database, kind, in_ledger, move):
    packets = [Send("work", {"name": name}) for name in "ab"]
    first = {**checkpoint_with(log=[]), "v": 3, "pending_sends": [], "channel_versions": {"log": "1"}}
    parent = database.saver.put(on("t", checkpoint_ns=""), first, {"step": -1}, {"log": "1"})
    database.saver.put_writes(parent, [(TASKS, each) for each in packets], "task")
    second = {**first, "id": checkpoint_with()["id"], "pending_sends": packets if kind == "sqlite" else []}
    database.saver.put(parent, second, {"step": 0}, {})
    assert move(database, in_ledger) == COPIED
    assert sending(in_ledger.saver, "ledger").invoke(None, on("t")) == {"log": ["a by ledger", "b by ledger"]}


@on_both_databases
def test_a_source_without_task_paths_is_only_read(database, kind, in_ledger, move):
    chat(database.saver).invoke(said("one"), on("t"))
    table = "writes" if kind == "sqlite" else "checkpoint_writes"
    database.saver.conn.execute(f"ALTER TABLE {table} DROP COLUMN task_path")
    if kind == "sqlite":
        database.saver.conn.close()
        before = Path(database.address).read_bytes()
        assert move(database, in_ledger) == COPIED
        assert Path(database.address).read_bytes() == before
    else:
        address = database.address.replace("options=", "options='-cdefault_transaction_read_only=on ") + "'"
        assert move(Side(address, None), in_ledger) == COPIED


@pytest.mark.every_run
def test_a_comparison_misses_no_threads_in_a_database_without_tables(new_database, kind, in_ledger, move):
    holding(in_ledger).invoke({"value": 1}, on("t"))
    assert move(in_ledger, new_database(kind), "--compare") == {"different": 1}


@pytest.mark.every_run
def test_an_empty_ledger_creates_no_database(in_ledger, move, tmp_path):
    assert move(in_ledger, Side(str(tmp_path / "new"), None)) == {}
    assert "name the source first" in move.errors
    assert not (tmp_path / "new").exists()


@on_both_databases
@pytest.mark.every_run
def test_a_table_of_another_program_is_left_alone(new_database, kind, in_ledger, move):
    holding(in_ledger).invoke({"value": 1}, on("t"))
    other = new_database(kind)
    other.saver.conn.execute("CREATE TABLE checkpoints (thread_id TEXT)")
    assert move(in_ledger, other) == {}
    assert "another layout" in move.errors
    for table in "converge_ledger_moves", "checkpoint_blobs", "writes":
        other.saver.conn.execute(f"CREATE TABLE {table} (id TEXT)")


def test_a_bad_source_is_refused(new_database, kind, in_ledger, move, tmp_path):
    move(Side(str(tmp_path / "missing"), None), in_ledger)
    assert "is not found" in move.errors
    assert not (tmp_path / "missing").exists()
    move(empty := new_database(kind), in_ledger)
    assert "has no tables of LangGraph" in move.errors
    move(empty, in_ledger, "--serde", "json:loads")
    assert "is no serializer" in move.errors
    move(empty, in_ledger, "--import", "app/models.py")
    assert "give its module, such as app.models" in move.errors
    move(empty, Side(f"{in_ledger.address}/console/", None))
    assert "leave out /console" in move.errors
