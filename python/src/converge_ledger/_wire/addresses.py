"""The addresses of one ledger."""

import re
from collections.abc import Sequence
from typing import NamedTuple, Protocol
from urllib.parse import urlsplit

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
        self.addresses = tuple(parse_address(each) for each in urls)
        self._index = 0

    def __len__(self) -> int:
        return len(self.addresses)

    def __repr__(self) -> str:
        return ", ".join(address.url for address in self.addresses)

    async def current(self, deadline: float | None) -> tuple[Address, str]:
        return self.addresses[self._index], ""

    def leave(self, address: Address) -> None:
        if self.addresses[self._index] == address:
            self._index = (self._index + 1) % len(self.addresses)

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
