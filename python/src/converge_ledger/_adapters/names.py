"""Ids of users as parts of context ids and keys. A name is ASCII without `/`, `:`, `@` or `*`."""

import hashlib
import re
from functools import lru_cache
from urllib.parse import unquote

# Three names and a prefix fit in a context id or a key.
_NAME_LENGTH_MAX = 256
_ESCAPED = re.compile(r"\A\.(?=\.?\Z)|[^\w.-]", re.ASCII)
_ESCAPES = re.compile(r"%u([0-9A-F]{4})|(?:%[0-9A-F]{2})+")
# The same few escapes come in most names.
_unquote = lru_cache(256)(unquote)


def encode_name(id: str) -> str:
    """Percent-encodes all but letters, digits, `_`, `.` and `-`. A lone surrogate becomes `%uD800`."""
    if not id.isascii():
        # Two halves of a pair are one character, as in JavaScript.
        return _ESCAPED.sub(_escape, id.encode("utf-16-le", "surrogatepass").decode("utf-16-le", "surrogatepass"))
    return _ESCAPED.sub(_escape, id)


# Each step of a run names the same thread, namespace and channels.
_encode_short_name = lru_cache(1024)(encode_name)


def name_of(id: str, length_max: int = _NAME_LENGTH_MAX) -> str:
    """Like `encode_name`, but a name above `length_max` (at least 65) is cut, and ends with `~` and its SHA-256."""
    name = _encode_short_name(id) if len(id) <= _NAME_LENGTH_MAX else encode_name(id)
    if len(name) <= length_max:
        return name
    end = "~" + hashlib.sha256(name.encode()).hexdigest()
    return name[: length_max - len(end)] + end


def required_name_of(field: str, id: object) -> str:
    """Like `name_of`. Raises an error that names the field if the id is missing or empty."""
    if not isinstance(id, str):
        raise TypeError(f"{field} is of type {type(id).__name__}: give text of at least one character")
    if not id:
        raise ValueError(f"{field} is empty: give text of at least one character")
    return name_of(id)


def id_of(name: str) -> str | None:
    """Returns the id of a name, or None if the name was cut or is not one of ours."""
    decoded = _ESCAPES.sub(lambda match: chr(int(match[1], 16)) if match[1] else _unquote(match[0]), name)
    return decoded if encode_name(decoded) == name else None


def _escape(match: re.Match[str]) -> str:
    return _escaped(match[0])


@lru_cache(256)
def _escaped(character: str) -> str:
    if "\ud800" <= character <= "\udfff":
        return f"%u{ord(character):X}"
    return "".join(f"%{byte:02X}" for byte in character.encode())
