"""The command as a user runs it."""

import subprocess
import sys

import pytest
from langgraph.checkpoint.base import empty_checkpoint
from langgraph.checkpoint.sqlite import SqliteSaver
from langgraph.store.base import PutOp

from converge_ledger.move import main
from move_store.sides import values_of
from support.samples import seeds
from support.waiting import until

_ITEMS = len(seeds(40, release=100, long=1000))


def _arguments(sides, direction):
    addresses = [sides.address, sides.url][:: 1 if direction == "in" else -1]
    return ["langgraph", *addresses, "--store-prefix", sides.prefix, "--prefix", f"threads-{sides.prefix}"]


def test_a_database_with_only_a_store(sides, new_sides, capsys):
    sides.database.put(("users", "7"), "k", {"n": 1})
    assert main(_arguments(sides, "in")) == 0
    output = capsys.readouterr()
    assert output.out == "items: 1 copied. Comparison: 1 the same, 0 different, 0 failed\n"
    assert "note" not in output.err
    assert main(_arguments(sides, "in")) == 0
    assert "note" not in capsys.readouterr().err
    sides.ledger.put(("users", "7"), "k", {"n": 2})
    for target in sides, new_sides(sides.kind):
        assert main(_arguments(target, "back")) == 0
        assert target.database.get(("users", "7"), "k").value == {"n": 2}


def test_a_database_with_only_threads_and_then_with_both(file, capsys):
    with SqliteSaver.from_conn_string(file.address) as saver:
        saver.put({"configurable": {"thread_id": "t", "checkpoint_ns": ""}}, empty_checkpoint(), {}, {})
    assert main(_arguments(file, "in")) == main(_arguments(file, "back")) == 0
    assert "items" not in capsys.readouterr().out
    file.database.put(("users", "7"), "k", {"n": 1})
    assert main(_arguments(file, "in")) == 0
    assert [line.partition(":")[0] for line in capsys.readouterr().out.splitlines()] == ["threads", "items"]


@pytest.mark.every_run
def test_a_file_name_with_a_question_mark(file, tmp_path):
    file.address = str(tmp_path / "which?.db")
    file.ledger.put(("users", "7"), "k", {"n": 1})
    assert main(_arguments(file, "back")) == 0
    assert values_of(file.database) == values_of(file.ledger)


@pytest.mark.parametrize(("flag", "value"), [("--store-prefix", "shop"), ("--vector-model", "")])
def test_a_bad_option_is_refused(file, capsys, flag, value):
    file.database.put(("users", "7"), "k", {"n": 1})
    assert main([*_arguments(file, "in"), flag, value]) == 2
    assert f"error: {flag} is" in capsys.readouterr().err


@pytest.mark.parametrize("direction", [("in", "back")[at] for at in seeds(1, release=2, long=2)])
def test_a_second_run_finishes_a_killed_one(file, ledger, direction):
    source, target = file.ends(direction)
    source.batch([PutOp(("users", str(number % 5)), str(number), {"n": number}) for number in range(_ITEMS)])
    with subprocess.Popen([sys.executable, "-m", "converge_ledger.move", *_arguments(file, direction)]) as process:
        try:
            until(lambda: target.get(("users", "0"), "0"), "the move has begun")
        finally:
            process.kill()
    assert main(_arguments(file, direction)) == 0
    assert values_of(target) == values_of(source)
    assert sum(info.latest_sequence for info in ledger.list(f"{file.prefix}users/")) == _ITEMS
