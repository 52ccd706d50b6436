"""Canonical numbers and base64, and the changes that editors make to text files."""

import base64
import re

from .limits import COUNT_MAX

_DECIMAL = re.compile(r"0|[1-9][0-9]{0,15}")


def parse_decimal(text: str) -> int | None:
    """Returns a whole number below 2^53 that is written without leading zeros."""
    return int(text) if _DECIMAL.fullmatch(text) and int(text) <= COUNT_MAX else None


def to_base64(data: bytes) -> str:
    return base64.b64encode(data).decode()


def parse_base64(text: str) -> bytes | None:
    """Returns None unless `text` is the only form of its bytes: padded, with unused bits zero."""
    try:
        data = base64.b64decode(text, validate=True)
    except ValueError:
        return None
    return data if to_base64(data) == text else None


def exceeds_bytes(text: str, limit: int) -> bool:
    return len(text) > limit or len(text.encode("utf-8", "surrogatepass")) > limit


def exceeds_length(text: str, limit: int) -> bool:
    """Counts UTF-16 code units, as the JavaScript verifier does."""
    return len(text) > limit or len(text.encode("utf-16-le", "surrogatepass")) > 2 * limit


def as_written(text: str) -> str:
    """Removes a byte-order mark and carriage returns, which these formats never contain."""
    return text.removeprefix("\ufeff").replace("\r\n", "\n").replace("\r", "\n")


def change_in(text: str) -> str | None:
    """Names the change that a program seems to have made to an unreadable text."""
    if "\0" in text:
        return "has zero bytes, as UTF-16 has when it is read as UTF-8: give the file's bytes, with a byte-order mark"
    if text.startswith("\xef\xbb\xbf") or "\n\xe2\u20ac\u201d " in text or "\n\xe2\x80\x94 " in text:
        return "was decoded with a code page, and is UTF-8: give the file's bytes or its path"
    if " \n" in text or "\t\n" in text:
        return "has blanks at the end of a line, which some program has added"
    if text.endswith("\n\n"):
        return "has empty lines at its end, which some program has added"
    if text and not text.endswith("\n"):
        return "has no line end after its last line: its end was cut off or stripped"
    return None
