"""Tokens and headers, from arguments or the command line's environment variables."""

import functools
import os
import re
from collections.abc import Awaitable, Callable, Mapping
from pathlib import Path

from .._errors import client_error
from .._runtime import resolved

type Token = str | Callable[[], str | Awaitable[str | None] | None]
"""A token, or a function that returns the current one."""

_TOKEN_LENGTH_MAX = 12 * 1024
_OWN_HEADERS = {"host", "content-type", "content-length", "transfer-encoding", "accept-encoding", "connection"}


def checked_token(token: Token | None) -> Token:
    return token if callable(token) else _bearer_text(token)


def environment_token() -> Token:
    if path := os.environ.get("CONVERGE_LEDGER_TOKEN_FILE"):
        return functools.partial(read_token_file, Path(path).absolute())
    return _bearer_text(os.environ.get("CONVERGE_LEDGER_TOKEN"))


def read_token_file(path: Path) -> str:
    data = path.read_bytes()
    return data.decode("utf-16" if data[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig").strip()


async def current_token(token: Token) -> str:
    """Raises UNAUTHENTICATED if the function fails, or returns something that cannot be a token."""
    if isinstance(token, str):
        return token
    try:
        return _bearer_text(await resolved(token()))
    except Exception as error:
        remedy = "check the token function, or CONVERGE_LEDGER_TOKEN_FILE"
        raise client_error("UNAUTHENTICATED", f"the token cannot be read: {error}", remedy) from error


@functools.cache
def user_agent() -> str:
    from importlib import metadata  # It is slow to load.

    try:
        return f"converge-ledger-python/{metadata.version('converge-ledger')}"
    except metadata.PackageNotFoundError:
        return "converge-ledger-python"


def checked_headers(headers: Mapping[str, str]) -> list[tuple[str, str]]:
    for name, value in headers.items():
        if name.lower() in _OWN_HEADERS:
            raise ValueError(f"the client sets the header {name!r} itself: leave it out")
        if not re.fullmatch(r"[\w!#$%&'*+.^`|~-]+", name, re.ASCII) or not re.fullmatch(r"[ -~]*", value):
            raise ValueError(f"the header {name!r} cannot be sent: give one line of ASCII")
    return [(name, value.strip()) for name, value in headers.items()]


def _bearer_text(given: object) -> str:
    """No message repeats the token."""
    if given is None:
        return ""
    if not isinstance(given, str):
        raise TypeError(f"a token is text, and this is of type {type(given).__name__}")
    text = re.sub(r"(?i)^bearer +", "", given.strip())
    if len(text) > _TOKEN_LENGTH_MAX:
        raise ValueError(f"a token has at most {_TOKEN_LENGTH_MAX} characters, and this has {len(text)}")
    if misfit := re.search(r"[^!-~]", text):
        raise ValueError(f"a token is one word of ASCII, and character {misfit.start() + 1} of this does not fit")
    return text
