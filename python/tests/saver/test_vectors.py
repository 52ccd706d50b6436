"""test/adapters/langgraph/vectors.test.ts and shared-values.test.ts run the same vectors."""

import json
from typing import Any

import pytest
from langgraph.checkpoint.base import empty_checkpoint

from converge_ledger import AsyncLedger, Ledger, NewEntry
from converge_ledger.langgraph import LedgerSaver, LedgerSerializer, UnreadableThreadError
from converge_ledger.langgraph._layout import Thread, checkpoint_key, key_of
from converge_ledger.langgraph._pieces import growth_of, join_pieces
from saver.graphs import on, summary_of
from support.server import REPOSITORY

LAYOUT = json.loads((REPOSITORY / "test/vectors/langgraph-layout.json").read_bytes())
SHARED = json.loads((REPOSITORY / "test/vectors/langgraph-shared-values.json").read_bytes())
THREADS = json.loads((REPOSITORY / "test/vectors/langgraph-threads.json").read_bytes())


@pytest.mark.parametrize("vector", LAYOUT["keys"])
def test_keys(vector: dict[str, str], async_ledger: AsyncLedger) -> None:
    namespace = Thread(async_ledger, LedgerSerializer(), "").namespace(vector["checkpointNs"])
    assert checkpoint_key(namespace) == vector["checkpoint"]
    assert key_of("id", namespace, vector["id"]) == vector["mark"]
    assert key_of("write", namespace, vector["id"]) == vector["write"]
    assert key_of("value", namespace, vector["id"]) == vector["value"]


@pytest.mark.parametrize("vector", LAYOUT["pieces"], ids=lambda vector: vector["name"])
def test_pieces(vector: dict[str, Any]) -> None:
    text, earlier = vector["text"].encode(), [each and each.encode() for each in vector["earlier"]]
    kept, added = growth_of(text, earlier)
    assert (kept, added and added.decode()) == (vector["kept"], vector["added"])
    assert join_pieces(earlier[:kept] + ([added] if added else [])) == text


@pytest.mark.parametrize("vector", THREADS, ids=lambda vector: vector["writer"])
def test_stored_threads(vector: dict[str, Any], ledger: Ledger, prefix: str) -> None:
    entries = [NewEntry(each["key"], each["payload"].encode(), each["metadata"]) for each in vector["entries"]]
    ledger.append_batch(prefix + "t", entries)
    history = list(LedgerSaver(ledger, prefix=prefix).list(on("t")))
    assert [summary_of(each) for each in history[0].checkpoint["channel_values"]["messages"]] == vector["messages"]
    assert [each.metadata["step"] for each in history] == [3, 2, 1, 0, -1]
    ((_, channel, (answer,)),) = history[1].pending_writes or []
    assert (channel, answer.content) == ("messages", "it is sunny in Zürich")


def read_shared_write(payload: str, ledger: Ledger, prefix: str) -> Any:
    saver = LedgerSaver(ledger, prefix=prefix)
    config = saver.put(on("t"), {**empty_checkpoint(), "id": "1"}, {}, {})
    pieces = [NewEntry(key, json.dumps(items).encode()) for key, items in SHARED["pieces"].items()]
    metadata = {"type": SHARED["type"], "task": "task", "idx": "0", "channel": "log", "call": "a/1"}
    ledger.append_batch(prefix + "t", [*pieces, NewEntry("write::1", payload.encode(), metadata)])
    found = saver.get_tuple(config)
    return found and found.pending_writes


@pytest.mark.parametrize("vector", SHARED["valid"], ids=lambda vector: vector["name"])
def test_shared_values(vector: dict[str, Any], ledger: Ledger, prefix: str) -> None:
    assert read_shared_write(vector["payload"], ledger, prefix) == [("task", "log", vector["value"])]


@pytest.mark.parametrize("vector", SHARED["malformed"], ids=lambda vector: vector["name"])
def test_malformed_shared_values(vector: dict[str, Any], ledger: Ledger, prefix: str) -> None:
    with pytest.raises(UnreadableThreadError, match="write::1"):
        read_shared_write(vector["payload"], ledger, prefix)
