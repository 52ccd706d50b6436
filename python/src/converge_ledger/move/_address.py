"""The two addresses of the command, and how their passwords are kept out of its output."""

import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Literal
from urllib.parse import unquote

from converge_ledger import AsyncLedger

from ._job import MoveError

_SCHEME = re.compile(r"([a-z][a-z0-9]*)(?:\+\w+)?://", re.IGNORECASE)
_CONSOLE = re.compile(r"/console(?:[/?#]|$)")
_POSTGRES_SETTING = re.compile(r"(?:^|\s)(?:host|hostaddr|dbname|user|service|password)\s*=")
_USER_PASSWORD = re.compile(r"^(?:[^:@/]*://)?[^:@/]*:(?!//)(.*)@", re.DOTALL)
_NAMED_PASSWORD = re.compile(r"(?:password|pwd|token)\s*=\s*(?:'((?:\\.|[^'\\])*)'|([^\s&]+))", re.IGNORECASE)


@dataclass(frozen=True)
class Address:
    kind: Literal["ledger", "postgres", "sqlite", "other"]
    text: str = field(repr=False)
    """As it was given."""
    location: str = field(repr=False)
    """For SQLite the file's path. For PostgreSQL what libpq takes, so without a driver such as `+asyncpg`."""

    def ledger(self) -> AsyncLedger:
        """The token comes from the environment."""
        return AsyncLedger(self.location.split(","), wait_for_rate_limits=True)


def parse_address(text: str) -> Address:
    if not text.strip():
        raise MoveError("an address is empty: give a URL, or the path of a SQLite file")
    scheme = _SCHEME.match(text)
    if scheme is None:
        return Address("postgres" if _POSTGRES_SETTING.search(text) else "sqlite", text, text)
    name, rest = scheme[1].lower(), text[scheme.end() :]
    if name in ("http", "https"):
        if _CONSOLE.search(rest):
            raise MoveError("the ledger's address is that of its console: leave out /console and what follows")
        return Address("ledger", text, text)
    if name in ("postgres", "postgresql"):
        return Address("postgres", text, f"postgresql://{rest}")
    if name == "sqlite":
        # As in SQLAlchemy, an absolute path follows a fourth slash.
        return Address("sqlite", text, rest.removeprefix("/"))
    return Address("other", text, text)


def without_passwords(message: str, arguments: Iterable[str]) -> str:
    """Drivers quote an address that they cannot parse, or the piece of a password that they took for a host."""
    passwords = [each for argument in arguments for each in _USER_PASSWORD.findall(argument)]
    passwords += ["".join(each) for argument in arguments for each in _NAMED_PASSWORD.findall(argument)]
    pieces = {piece for each in passwords for piece in (each, *re.split(r"[@/:?#&,\s]", each))}
    for piece in sorted({form for each in pieces for form in (each, unquote(each)) if form}, key=len, reverse=True):
        message = re.sub(rf"(?<![^\W_]){re.escape(piece)}(?![^\W_])", "***", message)
    return message
