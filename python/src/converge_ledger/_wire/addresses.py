"""The addresses of one ledger, and the proxies on the way."""

from __future__ import annotations

import base64
import ipaddress
import re
from collections.abc import Sequence
from typing import NamedTuple, Protocol
from urllib.parse import unquote, urlsplit

_EXAMPLE = "give one such as http://127.0.0.1:8080"


class Address(NamedTuple):
    is_tls: bool
    host: str
    port: int
    path: str
    """Empty, or the folder under which a proxy serves the ledger."""

    @property
    def authority(self) -> str:
        return f"[{self.host}]:{self.port}" if ":" in self.host else f"{self.host}:{self.port}"

    @property
    def host_header(self) -> str:
        return self.authority.removesuffix(":443" if self.is_tls else ":80")

    @property
    def url(self) -> str:
        return f"{'https' if self.is_tls else 'http'}://{self.host_header}{self.path}"


class Proxy(NamedTuple):
    host: str
    port: int
    headers: list[tuple[str, str]]


class Servers(Protocol):
    """Chooses the server of each attempt."""

    def __len__(self) -> int: ...

    async def current(self, deadline: float | None) -> tuple[Address, str]:
        """Returns the address, and the token that goes with it unless the client has one."""

    def leave(self, address: Address) -> None:
        """Notes that the server at this address has not answered."""

    def close(self) -> None: ...


class Rotation:
    """Calls go to the first address that answers, and stay with it until it does not."""

    def __init__(self, url: str | Sequence[str]) -> None:
        urls = url if isinstance(url, (list, tuple)) else [url]
        if not urls:
            raise ValueError(f"url has no address; {_EXAMPLE}")
        self._addresses = [parse_address(each) for each in urls]
        self._index = 0

    def __len__(self) -> int:
        return len(self._addresses)

    def __repr__(self) -> str:
        return ", ".join(address.url for address in self._addresses)

    async def current(self, deadline: float | None) -> tuple[Address, str]:
        return self._addresses[self._index], ""

    def leave(self, address: Address) -> None:
        if self._addresses[self._index] == address:
            self._index = (self._index + 1) % len(self._addresses)

    def close(self) -> None:
        pass


def parse_address(url: object) -> Address:
    if not isinstance(url, str):
        raise TypeError(f"url is of type {type(url).__name__}; {_EXAMPLE}")
    text = url.strip()
    if "@" in text or "?" in text:
        raise ValueError("url has a user, a password or a query: leave them out, and give token or headers")
    try:
        parts = urlsplit(text if "://" in text else f"http://{text}")
        host, port = (parts.hostname or "").encode("idna").decode(), parts.port
    except ValueError as error:
        raise ValueError(f"{url!r} is no address of a ledger ({error}); {_EXAMPLE}") from None
    is_plain = host != "" and re.fullmatch(r"[!-~]*", host + parts.path)
    if parts.scheme not in ("http", "https") or not is_plain:
        raise ValueError(f"{url!r} is no address of a ledger; {_EXAMPLE}")
    is_tls = parts.scheme == "https"
    return Address(is_tls, host, port or (443 if is_tls else 80), parts.path.rstrip("/"))


def proxy_for(address: Address) -> Proxy | None:
    """Returns the proxy that HTTP_PROXY, HTTPS_PROXY and NO_PROXY choose. Loopback never has one."""
    if _is_loopback(address.host):
        return None
    import urllib.request  # It takes longer to load than the rest of the client.

    url = urllib.request.getproxies().get("https" if address.is_tls else "http")
    if not url or urllib.request.proxy_bypass(address.authority):
        return None
    parts = urlsplit(url if "://" in url else f"http://{url}")
    if parts.scheme != "http" or not parts.hostname:
        raise ValueError(f"the proxy for {address.url} is not http://HOST:PORT: name such a proxy, or set NO_PROXY")
    login = base64.b64encode(f"{unquote(parts.username or '')}:{unquote(parts.password or '')}".encode()).decode()
    headers = [("proxy-authorization", f"Basic {login}")] if parts.username else []
    return Proxy(parts.hostname, parts.port or 80, headers)


def _is_loopback(host: str) -> bool:
    try:
        ip = ipaddress.ip_address(host)
    except ValueError:
        return host.rstrip(".").rpartition(".")[2] == "localhost"
    return ip.is_loopback or ip.is_unspecified
