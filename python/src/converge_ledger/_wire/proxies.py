"""The proxy that the environment chooses for an address."""

import base64
import ipaddress
import os
import re
import socket
from typing import NamedTuple
from urllib.parse import unquote, urlsplit

from .addresses import Address

_VARIABLES = [name for kind in ("http", "https", "all", "no") for name in (f"{kind}_proxy", f"{kind.upper()}_PROXY")]
_RULE = re.compile(r"(?:(?P<scheme>[a-z]+)://)?(?P<host>\[[^\]]*\]|[^:/]*)(?::(?P<port>[0-9]{1,5}))?/?")


class Proxy(NamedTuple):
    host: str
    port: int
    headers: list[tuple[str, str]]
    variable: str
    """The environment variable that names it."""


def proxy_environment() -> tuple[str | None, ...]:
    return tuple(map(os.environ.get, _VARIABLES))


def proxy_for(address: Address) -> Proxy | None:
    """Returns the proxy that HTTP_PROXY, HTTPS_PROXY, ALL_PROXY and NO_PROXY choose. Loopback never has one."""
    if _is_loopback(address.host):
        return None
    import urllib.request  # It takes longer to load than the rest of the client.

    proxies = urllib.request.getproxies()
    kind = next((kind for kind in ("https" if address.is_tls else "http", "all") if proxies.get(kind)), None)
    rules = os.environ.get("no_proxy") or os.environ.get("NO_PROXY") or ""
    # urllib also knows the exceptions in the settings of macOS and Windows.
    if kind is None or is_exempt(address, rules) or urllib.request.proxy_bypass(address.authority):
        return None
    variable = f"{kind.upper()}_PROXY"
    if (proxy := _parse_proxy(proxies[kind], variable)) is not None:
        return proxy
    remedy = f"name such a proxy in {variable}, or add the host to NO_PROXY"
    raise ValueError(f"the proxy for {address.url} is not http://HOST:PORT: {remedy}")


def is_exempt(address: Address, no_proxy: str) -> bool:
    """Follows every rule that requests or httpx follows, and ranges of IPv6 too."""
    return any(_matches(address, rule.strip()) for rule in no_proxy.lower().split(","))


def _matches(address: Address, rule: str) -> bool:
    if rule == "*" or _is_in_range(address.host, rule):
        return True
    parts = _RULE.fullmatch(rule)
    if parts is None or int(parts["port"] or address.port) != address.port:
        return False
    scheme, host = parts["scheme"], parts["host"]
    if scheme not in (None, "all", "https" if address.is_tls else "http"):
        return False
    if host.startswith("["):
        return _is_in_range(address.host, host[1:-1])
    if scheme is None:
        return f".{address.host}".endswith(f".{host.lstrip('.')}") and host.strip(".") != ""
    # After a scheme, only a star includes subdomains.
    if host.startswith("*."):
        return address.host.endswith(host[1:])
    if host.startswith("*"):
        return host == "*" or f".{address.host}".endswith(f".{host[1:]}")
    return host in ("", address.host)


def _is_in_range(host: str, network: str) -> bool:
    try:
        return ipaddress.ip_address(host) in ipaddress.ip_network(network, strict=False)
    except ValueError:
        return False


def _parse_proxy(url: str, variable: str) -> Proxy | None:
    try:
        parts = urlsplit(url if "://" in url else f"http://{url}")
        port = parts.port or 80
    except ValueError:
        return None
    if parts.scheme != "http" or not parts.hostname:
        return None
    login = base64.b64encode(f"{unquote(parts.username or '')}:{unquote(parts.password or '')}".encode()).decode()
    headers = [("proxy-authorization", f"Basic {login}")] if parts.username else []
    return Proxy(parts.hostname, port, headers, variable)


def _is_loopback(host: str) -> bool:
    try:
        ip = ipaddress.ip_address(host)
    except ValueError:
        try:
            # The system also connects to short forms such as 127.1.
            ip = ipaddress.ip_address(socket.inet_aton(host))
        except OSError:
            return host.rstrip(".").rpartition(".")[2] == "localhost"
    return ip.is_loopback or ip.is_unspecified
