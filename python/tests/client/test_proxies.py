"""The choice of a proxy, and the headers that proxies read and write."""

import gzip
import os
import socket
import zlib

import pytest
from hypothesis import given
from hypothesis import strategies as st

from converge_ledger import Ledger, LedgerError
from converge_ledger._wire.addresses import parse_address
from converge_ledger._wire.inflater import Inflater
from converge_ledger._wire.proxies import is_exempt, proxy_for
from support.fake_peer import Request, Response, fake_peer, forward


@pytest.fixture(autouse=True)
def no_proxies(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)


@pytest.mark.parametrize(
    ("rules", "exempt", "proxied"),
    [
        ("a.example, 10.0.0.0/8", "10.1.2.3:8080", "11.1.2.3"),
        ("10.1.2.9/255.255.255.0", "10.1.2.3", "10.1.3.3"),
        ("fd00::1", "[fd00:0::1]:8080", "[fd00::2]"),
        ("fd00::/8", "[fd12::1]", "10.1.2.3"),
        ("[fd00::1]:8080", "[fd00::1]:8080", "[fd00::1]:8081"),
        (".Corp.example", "ledger.corp.example", "mycorp.example"),
        ("corp.example:8080", "corp.example:8080", "corp.example"),
        ("http://corp.example", "corp.example", "ledger.corp.example"),
        ("all://*.corp.example", "ledger.corp.example", "corp.example"),
    ],
)
def test_no_proxy(rules: str, exempt: str, proxied: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HTTP_PROXY", "proxy.example:3128")
    monkeypatch.setenv("NO_PROXY", rules)
    assert [proxy_for(parse_address(url)) is None for url in (exempt, proxied)] == [True, False]


@pytest.mark.parametrize(
    "host", ["127.0.0.1", "127.8.9.10", "127.1", "[::1]", "[::ffff:127.0.0.1]", "0.0.0.0", "LOCALHOST", "a.localhost."]
)
def test_loopback_has_no_proxy(host: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ALL_PROXY", "proxy.example:3128")
    assert proxy_for(parse_address(f"{host}:8080")) is None


@given(st.text("ab1:/[].*,% \n\0é٣"))
def test_no_rule_disturbs_another(noise: str) -> None:
    assert is_exempt(parse_address("10.1.2.3"), f"{noise},10.0.0.0/8")
    assert is_exempt(parse_address("corp.example"), f"{noise},*")


def test_all_proxy_is_the_fallback(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ALL_PROXY", "http://all.example:1")
    monkeypatch.setenv("HTTPS_PROXY", "http://tls.example:1")
    plain, tls = parse_address("http://ledger.example"), parse_address("https://ledger.example")
    assert [proxy_for(plain).host, proxy_for(tls).host] == ["all.example", "tls.example"]


@pytest.mark.parametrize("variable", ["ALL_PROXY", "HTTP_PROXY"])
def test_a_socks_proxy_is_not_bypassed(variable: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(variable, "socks5://127.0.0.1:1")
    remote = parse_address("http://ledger.example")
    with pytest.raises(ValueError, match=f"in {variable}, or add the host to NO_PROXY"):
        proxy_for(remote)
    assert proxy_for(parse_address("localhost:8080")) is None
    monkeypatch.setenv("NO_PROXY", "ledger.example")
    assert proxy_for(remote) is None


@pytest.mark.parametrize("scheme", ["http", "https"])
def test_a_dead_proxy_is_named(scheme: str, monkeypatch: pytest.MonkeyPatch) -> None:
    with socket.socket() as holder:
        holder.bind(("127.0.0.1", 0))
        proxy = f"127.0.0.1:{holder.getsockname()[1]}"
        monkeypatch.setenv("ALL_PROXY", f"http://user:secret@{proxy}")
        with pytest.raises(LedgerError, match=f"the proxy {proxy} does not answer.*ALL_PROXY") as caught:
            Ledger(f"{scheme}://ledger.example", retry_for=0).last("c")
    assert (caught.value.transient, "secret" in str(caught.value)) == (True, False)


def test_the_client_names_itself_and_decodes_answers(url: str, prefix: str) -> None:
    def compress(request: Request) -> Response:
        response = forward(url, request)
        return Response(gzip.compress(response.body), headers={**response.headers, "content-encoding": "gzip"})

    value = bytes(3_000_000)
    with fake_peer(compress) as peer:
        Ledger(peer.url).append(prefix, "k", value)
        assert Ledger(peer.url, headers={"User-Agent": "shop"}).last(prefix)[0].payload == value
        assert [entry.payload for entry in Ledger(peer.url).scan(context=prefix)] == [value]
    assert [
        (each.headers["user-agent"].partition("/")[0], each.headers["accept-encoding"]) for each in peer.requests
    ] == [
        ("converge-ledger-python", "gzip"),
        ("shop", "gzip"),
        ("converge-ledger-python", "identity"),
    ]


@pytest.mark.parametrize(
    ("body", "text"),
    [(gzip.compress(bytes(2**23)), "over 1000 bytes"), (b"plain", "damaged"), (gzip.compress(b"x")[:-4], "broke off")],
    ids=["too long", "damaged", "cut short"],
)
def test_bad_compressed_answers_are_refused(body: bytes, text: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("converge_ledger._wire.transport.MESSAGE_BYTES_MAX", 1000)
    response = Response(body, headers={"content-type": "application/proto", "content-encoding": "gzip"})
    with fake_peer(lambda request: response) as peer, pytest.raises(LedgerError, match=text):
        Ledger(peer.url, retry_for=0).last("c")


@given(st.lists(st.binary(), max_size=3), st.sampled_from([gzip.compress, zlib.compress]), st.integers(1, 40))
def test_a_body_is_decoded_however_it_is_cut(members: list[bytes], compress: object, size: int) -> None:
    body, inflater, decoded = b"".join(map(compress, members)), Inflater(), b""
    for at in range(0, len(body), size):
        inflater.feed(body[at : at + size])
        decoded += b"".join(iter(inflater.take, b""))
    inflater.end()
    assert decoded == b"".join(members)


@pytest.mark.parametrize(
    ("status", "header", "seconds"),
    [(429, "7", 7), (503, "Sat, 01 Jan 2000 00:00:09 GMT", 9), (503, "soon", 0), (503, "-4", 0)],
)
def test_a_proxys_retry_after_is_waited_for(status: int, header: str, seconds: int) -> None:
    def stop(error: LedgerError, delay: float) -> None:
        raise InterruptedError(error.retry_after, delay >= seconds)

    response = Response(status=status, headers={"retry-after": header, "date": "Sat, 01 Jan 2000 00:00:00 GMT"})
    with fake_peer(lambda request: response) as peer, pytest.raises(InterruptedError) as caught:
        Ledger(peer.url, on_retry=stop).last("c")
    assert caught.value.args == (seconds, True)


def test_a_long_retry_after_ends_the_call_unless_there_is_another_node(url: str) -> None:
    with fake_peer(lambda request: Response(status=503, headers={"retry-after": "600"})) as peer:
        with pytest.raises(LedgerError) as caught:
            Ledger(peer.url).last("none")
        assert Ledger([peer.url, url]).last("none") == []
    assert (caught.value.retry_after, len(peer.requests)) == (600, 2)


def test_a_long_retry_after_of_one_node_does_not_end_the_wait_for_another(url: str) -> None:
    def restart(request: Request) -> Response:
        return Response(status=502) if len(other.requests) < 3 else forward(url, request)

    with fake_peer(lambda request: Response(status=503, headers={"retry-after": "600"})) as closed:
        with fake_peer(restart) as other:
            assert Ledger([closed.url, other.url], retry_for=500).last("none") == []
        with pytest.raises(LedgerError) as caught:
            Ledger([closed.url, f"{closed.url}/b"]).last("none")
    assert caught.value.retry_after == 600
