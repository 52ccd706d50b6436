"""A second move, after one side or both have changed."""

import signal
import subprocess
import sys

import pytest
from langgraph.types import Command
from pydantic import SecretStr

from converge_ledger.langgraph._move import ledger_history, table_history
from converge_ledger.langgraph._move.comparison import difference
from move_threads.sides import on_both_databases, states_of
from saver.graphs import asking, chat, delta, on, said
from support.samples import seeds
from support.waiting import until

COPIED = {"copied": 1, "same": 1}


def talk(side, *texts, thread="t"):
    for text in texts:
        messages = chat(side.saver).invoke(said(text), on(thread))["messages"]
    return [each.content for each in messages[::2]]


def test_only_what_is_new_is_copied(sides, move):
    source, target = sides
    talk(source, "one")
    assert move(source, target, "--compare") == {"different": 1}
    assert states_of(chat, target) == []
    move(source, target)
    talk(source, "two")
    assert move(source, target) == COPIED
    assert states_of(chat, target) == states_of(chat, source)


def test_a_thread_that_has_gone_on_in_both_is_left_alone(sides, move):
    source, target = sides
    asking(source.saver, "").invoke({"log": []}, on("t"))
    move(source, target)
    for side, answer in (source, "yes"), (target, "no"):
        asking(side.saver, "").invoke(Command(resume=answer), on("t"))
    before = states_of(chat, target)
    assert move(source, target) == {"different": 1}
    assert "'t': it has gone on in both" in move.errors
    assert states_of(chat, target) == before
    target.saver.delete_thread("t")
    assert move(source, target, "--restore") == COPIED
    assert asking(target.saver, "").get_state(on("t")).values["log"][-1] == "answer yes"


@pytest.mark.every_run
def test_a_thread_that_was_deleted_in_the_target_stays_deleted(sides, move):
    source, target = sides
    delta(source.saver, "one").invoke({"log": []}, on("t"))
    move(source, target)
    target.saver.delete_thread("t")
    assert move(source, target) == {"deleted": 1}
    delta(source.saver, "two").invoke({"log": []}, on("t"))
    assert move(source, target) == {"different": 1}
    assert target.saver.get_tuple(on("t")) is None
    assert move(source, target, "--restore") == COPIED
    delta(source.saver, "three").invoke({"log": []}, on("t"))
    assert move(source, target) == COPIED
    assert delta(target.saver, "").get_state(on("t")).values == {"log": ["one", "two", "three"]}


def test_a_thread_that_was_deleted_in_the_source_is_deleted_on_request(sides, move):
    source, target = sides
    long_id = "long" * 100
    for thread in ("t", long_id, "gone on"):
        talk(source, "one", thread=thread)
    move(source, target)
    for thread in ("gone on", "only in the target"):
        talk(target, "two", thread=thread)
    for thread in ("t", long_id, "gone on"):
        source.saver.delete_thread(thread)
    assert move(source, target) == {"different": 2}
    assert move(source, target, "--delete") == {"removed": 2}
    assert {each.config["configurable"]["thread_id"] for each in target.saver.list(None)} == {
        "gone on",
        "only in the target",
    }
    talk(source, "again")
    assert move(source, target) == COPIED


def test_a_thread_that_was_begun_again_is_not_mixed_with_the_earlier_one(in_ledger, database, move):
    talk(database, "one")
    move(database, in_ledger)
    in_ledger.saver.delete_thread("t")
    talk(in_ledger, "again")
    assert move(in_ledger, database) == {"different": 1}
    assert "an earlier thread" in move.errors


@on_both_databases
def test_another_database_deletes_nothing(new_database, kind, database, in_ledger, move):
    talk(database, "one")
    move(database, in_ledger)
    other = new_database(kind)
    other.saver.setup()
    assert move(other, in_ledger, "--delete") == {}


def test_what_was_pruned_in_the_ledger_stays_away_and_the_rest_moves_back(database, in_ledger, move):
    talk(database, "one")
    move(database, in_ledger)
    talk(in_ledger, "two")
    in_ledger.saver.prune(["t"])
    assert move(database, in_ledger) == {"ahead": 1}
    assert len(states_of(chat, in_ledger)) == 1
    assert move(in_ledger, database) == COPIED
    assert talk(database, "three") == ["one", "two", "three"]
    assert move(database, in_ledger) == {"copied": 1, "deleted": 1}
    assert talk(in_ledger, "four") == ["one", "two", "three", "four"]


@pytest.mark.every_run
def test_a_prune_in_the_ledger_hides_nothing_that_was_never_copied(database, in_ledger, move):
    talk(database, "one")
    move(database, in_ledger)
    talk(database, "two")
    in_ledger.saver.prune(["t"])
    assert move(database, in_ledger) == {"copied": 1, "deleted": 1}
    assert talk(in_ledger, "three") == ["one", "two", "three"]
    assert move(database, in_ledger, "--restore") == {"different": 1}
    assert "it has gone on in the target, so" in move.errors


@pytest.mark.every_run
def test_one_thread_is_restored_and_the_others_stay_deleted(sides, move):
    source, target = sides
    for thread in "t", "erased":
        talk(source, "one", thread=thread)
    move(source, target)
    for thread in "t", "erased":
        target.saver.delete_thread(thread)
    assert move(source, target, "--restore", "--thread", "t", "--thread", "typo") == {**COPIED, "failed": 1}
    assert "'typo': the source has no such thread" in move.errors
    assert target.saver.get_tuple(on("erased")) is None
    assert move(source, target, "--delete", "--thread", "t") == {}


def test_a_pruned_postgres_moves_in(new_database, in_ledger, move):
    database = new_database("postgres")
    database.saver.setup()
    talk(database, "one")
    move(database, in_ledger)
    talk(database, "two")
    database.saver.prune(["t"])
    assert move(database, in_ledger) == COPIED
    assert talk(in_ledger, "three") == ["one", "two", "three"]


def test_the_comparison_finds_a_changed_value(database, in_ledger, move):
    talk(database, "secret")
    move(database, in_ledger)
    last = in_ledger.saver.get_tuple(on("t"))
    last.checkpoint["channel_values"]["messages"][0].content = "changed"
    in_ledger.saver.put(last.parent_config, last.checkpoint, last.metadata, last.checkpoint["channel_versions"])
    assert move(database, in_ledger) == {"different": 1}
    assert move.errors.endswith("['channel_values']['messages'][0]['content'] differs\n")


@pytest.mark.parametrize(("other", "is_found"), [(SecretStr("b"), True), (SecretStr("a"), False)])
@pytest.mark.every_run
def test_the_comparison_looks_into_values_that_print_alike(other, is_found):
    assert bool(difference([float("nan"), SecretStr("a")], [float("nan"), other], False)) == is_found


def test_a_copy_that_breaks_off_within_a_thread_is_continued(sides, move, monkeypatch):
    source, target = sides
    for _ in range(2):
        delta(source.saver, "note").invoke({"log": ["in"]}, on("t"))
    added = []

    def breaking(add):
        async def call(*arguments):
            await add(*arguments)
            added.append(arguments)
            if len(added) % 3 == 0:
                raise ConnectionError

        return call

    for module, cls in (ledger_history, ledger_history.LedgerHistory), (table_history, table_history.TableHistory):
        monkeypatch.setattr(module, "BATCH_BYTES", 1)
        monkeypatch.setattr(cls, "add", breaking(cls.add))
    assert move(source, target) == {}
    assert 0 < len(list(target.saver.list(on("t")))) < 6
    assert move(source, target) == {}
    monkeypatch.undo()
    move(source, target)
    assert move(source, target) == {"same": 1}
    assert delta(target.saver, "").get_state(on("t")).values == {"log": ["in", "note"] * 2}


def test_a_killed_command_is_continued_and_doubles_nothing(new_database, in_ledger, ledger, prefix, move):
    count = len(seeds(30, release=100, long=1000))
    database = new_database("sqlite")
    talk(database, "one", thread="0")
    with database.saver.cursor() as cursor:
        for table in ("checkpoints", "writes"):
            rows = cursor.execute(f"SELECT * FROM {table}").fetchall()
            copies = [(str(thread), *row[1:]) for thread in range(1, count) for row in rows]
            cursor.executemany(f"INSERT INTO {table} VALUES ({', '.join('?' * len(rows[0]))})", copies)
    command = ["-m", "converge_ledger.move", "langgraph", database.address, in_ledger.address, "--prefix", prefix]
    with subprocess.Popen([sys.executable, *command]) as process:
        until(lambda: list(ledger.list(prefix, limit=1)), "the first thread is copied")
        process.send_signal(signal.SIGKILL)
    assert move(database, in_ledger)["same"] == count
    assert {len(list(ledger.get(each.context, key="checkpoint:"))) for each in ledger.list(prefix)} == {3}
