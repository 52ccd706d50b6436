"""Properties of the client's parsers."""

import contextlib
import json

import pytest
from hypothesis import given
from hypothesis import strategies as st

from converge_ledger import LedgerError
from converge_ledger._adapters.names import encode_name, id_of
from converge_ledger._client.time_text import parse_time
from converge_ledger._wire.addresses import parse_address
from converge_ledger._wire.envelopes import EnvelopeReader, envelope
from converge_ledger._wire.failures import response_error
from converge_ledger._wire.protobuf import Schema
from converge_ledger._wire.response_parser import Head, ResponseParser
from converge_ledger._wire.schemas import BINARY_METHODS, GET

ascii_text = st.text("".join(map(chr, range(128))))
names = st.sampled_from(["code", "message", "details", "type", "value", "domain", "reason", "metadata", "retryDelay"])
leaves = st.sampled_from(
    ["unavailable", "converge-ledger", "1s", "google.rpc.ErrorInfo", "CgFh", "x", 3, 99, None, True]
)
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


numbers, texts = st.integers(1, 2**64 - 1), st.text("aé🌍", min_size=1)
fields = {"key": texts, "payload": st.binary(min_size=1, max_size=300), "sequence": numbers}
fields |= {"metadata": st.dictionaries(st.text("ab"), st.text("aé"), min_size=1), "erased": st.just({})}
pages = st.fixed_dictionaries({"entries": st.lists(st.fixed_dictionaries({}, optional=fields), min_size=1)})


@given(pages)
def test_a_binary_message_comes_back_and_unknown_fields_are_skipped(page: dict) -> None:
    schema = BINARY_METHODS[GET][1]
    unknown = Schema(later=(300, "text"), other=(2, "number")).encode({"later": "x", "other": 2**40})
    fixed = b"\x79" + bytes(8) + b"\x7d" + bytes(4)
    assert schema.decode(unknown + schema.encode(page) + fixed) == page


@given(pages, st.integers(0, 400), st.binary(max_size=3), st.booleans())
def test_a_damaged_binary_message_raises_only_value_error(page: dict, at: int, noise: bytes, is_cut: bool) -> None:
    schema = BINARY_METHODS[GET][1]
    data = schema.encode(page)
    with contextlib.suppress(ValueError):
        assert isinstance(schema.decode(data[:at] + noise + (b"" if is_cut else data[at + 1 :])), dict)


@given(st.binary(max_size=40), st.sampled_from(["length", "chunks", "close"]), st.integers(1, 50), st.integers(0, 9))
def test_a_response_is_whole_or_an_error(body: bytes, framing: str, step: int, missing: int) -> None:
    header, framed = {
        "length": (b"Content-Length: %d\r\n" % len(body), body),
        "chunks": (b"Transfer-Encoding: chunked\r\n", b"".join(b"1\r\n%c\r\n" % byte for byte in body) + b"0\r\n\r\n"),
        "close": (b"", body + bytes(missing)),
    }[framing]
    data = b"HTTP/1.1 103 Early Hints\r\nlink: x\r\n\r\nHTTP/1.1 200 OK\r\n" + header + b"\r\n" + framed
    data, parser = data[: len(data) - missing], ResponseParser()
    try:
        for at in range(0, len(data), step):
            parser.feed(data[at : at + step])
        if not parser.is_complete:
            parser.feed(b"")
    except ConnectionResetError:
        assert missing > 0
    else:
        assert (parser.head.status, b"".join(parser.pieces), parser.keeps_alive) == (200, body, framing != "close")
        assert missing == 0 or framing == "close"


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


@pytest.mark.parametrize("size", [0, 122, 123, 127, 128, 16_383, 16_384])
def test_sizes_and_numbers_survive_where_they_need_another_byte(size: int) -> None:
    schema = Schema(number=(1, "number"), text=(2, "text"), pairs=(20, "map"))
    message = {"number": size or 2**64 - 1, "text": "x" * size or "é", "pairs": {"k": "v" * size}}
    assert schema.decode(schema.encode(message)) == message
