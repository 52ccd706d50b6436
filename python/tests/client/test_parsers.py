"""Properties of the client's parsers."""

import contextlib
import json

from hypothesis import given
from hypothesis import strategies as st

from converge_ledger import LedgerError
from converge_ledger._adapters.names import encode_name, id_of
from converge_ledger._client.time_text import parse_time
from converge_ledger._wire.addresses import parse_address
from converge_ledger._wire.connection import Head
from converge_ledger._wire.envelopes import EnvelopeReader, envelope
from converge_ledger._wire.failures import response_error

ascii_text = st.text("".join(map(chr, range(128))))
names = st.sampled_from(["code", "message", "details", "debug", "domain", "reason", "metadata", "retryDelay"])
leaves = st.sampled_from(["unavailable", "converge-ledger", "1s", "x", 3, 99, None, True])
error_like = st.recursive(leaves, lambda inner: st.lists(inner, max_size=2) | st.dictionaries(names, inner, max_size=3))


@given(st.lists(st.binary()), st.integers(1, 20))
def test_envelopes_come_back_however_they_are_cut(messages: list[bytes], step: int) -> None:
    data, reader = b"".join(map(envelope, messages)), EnvelopeReader()
    read = [message for at in range(0, len(data), step) for _, message in reader.feed(data[at : at + step])]
    assert read == messages


@given(st.binary())
def test_other_bytes_are_refused_or_waited_on(data: bytes) -> None:
    with contextlib.suppress(ValueError):
        assert sum(5 + len(message) for _, message in EnvelopeReader().feed(data)) <= len(data)


@given(error_like, st.sampled_from([200, 400, 503]))
def test_any_body_makes_an_error(details: object, status: int) -> None:
    for body in (details, {"code": "unavailable", "details": details}):
        assert isinstance(response_error(Head(status, {}), json.dumps(body).encode()), LedgerError)


@given(st.sampled_from(["", "http://", "https://[", "a:"]), ascii_text)
def test_an_address_is_refused_or_reads_back(start: str, rest: str) -> None:
    try:
        address = parse_address(start + rest)
    except ValueError:
        return
    assert parse_address(address.url) == address


@given(st.datetimes(), st.text("0123456789:-+.TZ amp"))
def test_times(time: object, noise: str) -> None:
    assert (parse_time(time.isoformat(), 0) - parse_time("0001-01-01", 0)) // 1000 == (
        time - time.min
    ) // time.resolution
    assert isinstance(parse_time(noise, 0), (int, type(None)))


@given(st.text("a.~/%é🌍\ud800\n"))
def test_a_name_gives_its_id_back(id: str) -> None:
    assert id_of(encode_name(id)) == id
