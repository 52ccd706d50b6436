"""Values of generated classes, in the ledger and in LangGraph's own checkpointer, before and after a restart."""

import importlib
import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from langgraph.checkpoint.sqlite import SqliteSaver

from converge_ledger.langgraph import LedgerSaver
from saver import generated_classes
from saver.generated_classes import described_thread, description_of, source_of
from saver.graphs import checkpoint_with, on
from support.samples import seeds
from support.server import plain_environment

COUNT = 150


def is_stored(saver: Any, thread: str, value: Any) -> bool:
    try:
        config = saver.put(on(thread, checkpoint_ns=""), checkpoint_with(value=value), {}, {"value": 1})
    except TypeError:
        return False
    saver.put_writes(config, [("value", value)], "task")
    return True


@pytest.mark.filterwarnings("ignore:Pydantic serializer warnings")
@pytest.mark.parametrize("seed", seeds(1, release=4, long=20))
def test_a_value_comes_back_or_is_refused_where_langgraph_loses_it(
    seed: int, url: str, prefix: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    name, database = f"generated_{seed}", str(tmp_path / "checkpoints.db")
    (tmp_path / f"{name}.py").write_text(source_of(seed, COUNT))
    monkeypatch.syspath_prepend(tmp_path)
    module = importlib.import_module(name)
    values = [eval(each, vars(module)) for each in module.VALUES]
    expected = [[description_of(value)] * 2 for value in values]
    threads = [str(number) for number in range(COUNT)]

    saver = LedgerSaver(url, prefix=prefix)
    with SqliteSaver.from_conn_string(database) as sqlite:
        sqlite.setup()
        sqlite.conn.execute("PRAGMA synchronous = OFF")
        stored = [is_stored(saver, *each) for each in zip(threads, values, strict=True)]
        for each in zip(threads, values, strict=True):
            is_stored(sqlite, *each)
        before = [[described_thread(each, thread) for thread in threads] for each in (saver, sqlite)]
    command = [sys.executable, generated_classes.__file__, url, prefix, database, *threads]
    environment = {**plain_environment(), "PYTHONPATH": str(tmp_path), "PYTHONSAFEPATH": "1"}
    after = json.loads(subprocess.run(command, env=environment, stdout=subprocess.PIPE, check=True).stdout)

    for ours, theirs in (before, after):
        for at, source in enumerate(module.VALUES):
            assert ours[at] == (expected[at] if stored[at] else None), source
            assert stored[at] or theirs[at] != expected[at], source
        assert (
            COUNT / 4
            < sum(map(list.__eq__, expected, (each or [] for each in theirs), strict=True))
            < sum(stored)
            < COUNT
        )
    assert [[description_of(value)] * 2 for value in values] == expected
