"""Stored data that no saver has written costs its reader an error, and no more."""

import dataclasses
import logging
import pathlib
from typing import Any

import ormsgpack
import pytest
from pydantic import SecretStr

from converge_ledger import AsyncLedger, Ledger
from converge_ledger.langgraph import LedgerSaver, LedgerSerializer, UnreadableThreadError
from saver.graphs import checkpoint_with, on


def extension(code: int, content: Any) -> ormsgpack.Ext:
    return ormsgpack.Ext(code, ormsgpack.packb(content))


def load(data: ormsgpack.Ext, *types: type) -> Any:
    return LedgerSerializer(types).loads_typed(("msgpack", ormsgpack.packb(data)))


NETWORK = extension(0, ["ipaddress", "IPv4Network", "10.0.0.0/30"])


@pytest.mark.parametrize(
    "data",
    [
        *(extension(0, ["builtins", name, NETWORK]) for name in ("tuple", "set", "frozenset", "dict")),
        extension(1, ["collections", "deque", [NETWORK]]),
        extension(2, ["collections", "deque", {"iterable": NETWORK}]),
        extension(1, ["datetime", "date", NETWORK]),
        extension(5, ["langchain_core.documents.base", "Document", {"page_content": ""}, NETWORK]),
        *(extension(code, NETWORK) for code in (0, 6)),
    ],
    ids=lambda _: "",
)
def test_the_addresses_of_a_network_are_never_listed(data: ormsgpack.Ext) -> None:
    with pytest.raises(ValueError, match="in place of a list"):
        load(data)


@dataclasses.dataclass
class Job:
    password: SecretStr
    log: logging.FileHandler | None = None


def test_a_field_allows_only_classes_that_hold_data(tmp_path: pathlib.Path) -> None:
    with pytest.raises(TypeError, match=r"logging\.FileHandler is not allowed"):
        load(extension(1, ["logging", "FileHandler", [str(tmp_path / "made")]]), Job)
    serde, job = LedgerSerializer([Job]), Job(SecretStr("a"))
    assert serde.loads_typed(serde.dumps_typed(job)) == job


class FewReads(AsyncLedger):
    reads = 0

    async def last(self, *arguments: Any, **options: Any) -> Any:
        self.reads += 1
        assert self.reads < 8
        return await super().last(*arguments, **options)


@pytest.mark.parametrize(
    "fields",
    [
        {"metadata": None},
        {"checkpoint": []},
        {"values": {"a": ["value", "value"]}},
        {"values": {"a": ["value"], "b": ["value"]}},
        {"values": {"a": [str(at) for at in range(9)]}},
        {"values": {"a": []}},
    ],
    ids=str,
)
def test_a_malformed_checkpoint_is_refused(url: str, ledger: Ledger, prefix: str, fields: dict[str, Any]) -> None:
    stored = {"thread_id": "t", "checkpoint_ns": "", "checkpoint": checkpoint_with(), "metadata": {}, "values": {}}
    ledger.append(prefix + "t", "value", [1])
    ledger.append(prefix + "t", "checkpoint:", {**stored, **fields}, metadata={"id": "1"})
    with pytest.raises(UnreadableThreadError, match=r"entry 2 of .* is not a checkpoint"):
        LedgerSaver(FewReads(url), prefix=prefix).get_tuple(on("t"))
