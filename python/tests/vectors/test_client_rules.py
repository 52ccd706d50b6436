import re
from datetime import UTC, datetime
from typing import Any
from unittest.mock import AsyncMock

import pytest

from converge_ledger import Ledger, NewEntry, vector_metadata
from converge_ledger._adapters.names import encode_name, id_of, name_of
from converge_ledger._client.new_entry import EncodedEntry, payload_of, random_key
from converge_ledger._client.period import parse_period
from converge_ledger._client.reads import resume_token
from converge_ledger._client.split_value import entries_of_value
from converge_ledger._client.time_text import parse_time
from vectors.files import read_vectors

Case = dict[str, Any]

NAMES = read_vectors("names")
IDEMPOTENCY = read_vectors("idempotency")
TIMES = read_vectors("time-texts")
PERIODS = read_vectors("periods")


@pytest.mark.parametrize("case", PERIODS["cases"])
def test_period(case: Case) -> None:
    def minute_of(ns: int | None) -> str:
        return "" if ns is None else datetime.fromtimestamp(ns // 10**9, UTC).isoformat()[:16]

    since_ns, until_ns = parse_period(case["text"], PERIODS["now_ms"], case["zone"])
    assert (minute_of(since_ns), minute_of(until_ns)) == (case["since"], case["until"])


@pytest.mark.parametrize("text", PERIODS["refused"])
def test_text_that_is_no_period(text: str) -> None:
    with pytest.raises(ValueError, match="during"):
        parse_period(text, PERIODS["now_ms"])


@pytest.mark.parametrize("case", NAMES["names"])
def test_name(case: Case) -> None:
    assert (encode_name(case["id"]), id_of(case["name"])) == (case["name"], case["id"])


@pytest.mark.parametrize("case", NAMES["long"])
def test_long_name(case: Case) -> None:
    long_id = case["unit"] * case["times"]
    assert name_of(long_id, case["length_max"]) == case["name"]
    assert id_of(case["name"]) == (None if "~" in case["name"] else long_id)


@pytest.mark.parametrize("text", NAMES["not_names"])
def test_text_that_is_no_name(text: str) -> None:
    assert id_of(text) is None


@pytest.mark.parametrize("case", read_vectors("resume-tokens")["cases"])
def test_resume_token(case: Case) -> None:
    assert resume_token(case["sequence"], bytes.fromhex(case["content_hash"])).hex() == case["token"]


@pytest.mark.parametrize("case", IDEMPOTENCY["cases"])
def test_idempotent_id(case: Case, ledger: Ledger) -> None:
    """The server computes the id, so this checks that the client sends context and key unchanged."""
    receipt = ledger.append(case["context"], "key", "", idempotency_key=case["idempotency_key"])
    [entry] = ledger.get(case["context"], after=receipt.sequence - 1, limit=1)
    assert (receipt.id, "converge-ledger/salt" in entry.metadata) == (case["id"], case["salted"])


def test_form_of_a_random_key() -> None:
    assert re.fullmatch(IDEMPOTENCY["random_key"], random_key())


@pytest.mark.parametrize("case", read_vectors("payloads")["cases"])
def test_payload(case: Case) -> None:
    assert payload_of(case["value"]) == (bytes.fromhex(case["payload"]), case["metadata"])


@pytest.mark.parametrize("case", read_vectors("split-values")["cases"], ids=lambda case: case["name"])
async def test_split_value(case: Case) -> None:
    value = b"".join(bytes.fromhex(unit) * times for unit, times in case["runs"])
    made = entries_of_value(NewEntry("value", value, case["metadata"], case["idempotency_key"]), AsyncMock())
    entries = [made] if isinstance(made, EncodedEntry) else [entry async for entry in made]
    parts = entries[:-1] or entries
    described = [
        {"key": entry.key, "idempotency_key": entry.idempotency_key, "metadata": entry.metadata}
        | ({"bytes": len(entry.payload)} if entry in parts else {"text": entry.payload.decode()})
        for entry in entries
    ]
    assert described == case["entries"]
    assert b"".join(part.payload for part in parts) == value


@pytest.mark.parametrize("case", TIMES["cases"], ids=lambda case: case["text"])
def test_time(case: Case) -> None:
    assert parse_time(case["text"], TIMES["now_ms"]) == (None if case["ns"] is None else int(case["ns"]))


@pytest.mark.parametrize("case", read_vectors("quantized-vectors")["cases"])
def test_quantized_vector(case: Case) -> None:
    if case["vector"] is None:
        with pytest.raises(ValueError, match="the vector has"):
            vector_metadata(case["embedding"], "m")
    else:
        assert vector_metadata(case["embedding"], "m") == {"vector": case["vector"], "vector-model": "m"}
