"""Writes and reads the JSON of payloads, without dropping or rounding anything."""

import json
import math
import re
from decimal import Decimal
from typing import Any

_encoder = json.JSONEncoder(ensure_ascii=False, allow_nan=False, separators=(",", ":"))
# What the encoder makes of a key that is a number, a bool or None. Only such a key can collide with another.
_CONVERTED_KEY = re.compile(r'"(?:-?\d[\d.e+-]*+|true|false|null)":')
_DOUBLE_DIGITS = 15


def json_bytes(value: object, subject: str = "value") -> bytes:
    """Returns compact JSON in UTF-8. Lone surrogates are escaped, as JavaScript does.

    Raises TypeError or ValueError with the path of the first value that JSON cannot hold. `subject` begins that path.
    """
    try:
        try:
            text = _encoder.encode(value)
        except TypeError, ValueError:
            _check(value, subject, set())
            raise
        if _CONVERTED_KEY.search(text):
            _check(value, subject, set())
    except RecursionError:
        raise ValueError(f"{subject} cannot be stored, because it is nested too deeply: flatten it") from None
    try:
        return text.encode()
    except UnicodeEncodeError:
        return re.sub("[\ud800-\udfff]", lambda match: f"\\u{ord(match[0]):x}", text).encode()


def parse_json(text: str) -> Any:
    """Like `json.loads`, but a number that a float would round becomes a Decimal."""
    return _decoder.decode(text)


def _check(value: object, path: str, parents: set[int]) -> None:
    if isinstance(value, float) and not math.isfinite(value):
        raise ValueError(_refusal(path, f"is {value}, and JSON has no NaN or infinity", "give None or text")) from None
    if value is None or isinstance(value, (str, int, float)):
        return
    if not isinstance(value, (dict, list, tuple)):
        raise TypeError(_refusal(path, f"is of type {type(value).__name__}", _remedy(value))) from None
    if id(value) in parents:
        raise ValueError(_refusal(path, "contains itself", "JSON has no cycles, so leave it out")) from None
    parents.add(id(value))
    if isinstance(value, dict):
        _check_keys(value, path)
    for key, member in value.items() if isinstance(value, dict) else enumerate(value):
        if not isinstance(member, (str, int)):
            _check(member, f"{path}[{key!r:.66}]", parents)
    parents.remove(id(value))


def _check_keys(members: dict[object, object], path: str) -> None:
    for key in members:
        if isinstance(key, str):
            continue
        if not (key is None or isinstance(key, int) or (isinstance(key, float) and math.isfinite(key))):
            raise TypeError(_refusal(path, f"has a key of type {type(key).__name__}", "give keys as text")) from None
        if (written := json.dumps(key)) in members:
            problem = f"has the keys {key!r} and {written!r}, which are one key in JSON"
            raise ValueError(_refusal(path, problem, "give keys as text")) from None


def _remedy(value: object) -> str:
    if isinstance(value, (set, frozenset)):
        return "give a list"
    if isinstance(value, (bytes, bytearray, memoryview)):
        return "give base64, or store the bytes as a value of their own"
    if isinstance(value, Decimal):
        return "give str(number) or float(number); to copy an entry, append its payload"
    return "give text, bytes or JSON values, such as model.model_dump(mode='json') or time.isoformat()"


def _refusal(path: str, problem: str, remedy: str) -> str:
    return f"the value cannot be stored ({path} {problem}): {remedy}"


def _unrounded(text: str) -> float | Decimal:
    number = float(text)
    if (len(text) <= _DOUBLE_DIGITS and "e" not in text and "E" not in text) or repr(number) == text:
        return number
    exact = Decimal(text)
    # C writes the double 0.1 as 0.10000000000000001.
    return number if exact in (Decimal(repr(number)), Decimal(f"{number:.17g}")) else exact


_decoder = json.JSONDecoder(parse_float=_unrounded)
