"""The binary form of protobuf, for messages that are dicts with the names of its JSON form."""

from typing import Any, Literal

type Message = dict[str, Any]
"""Defaults may be left out. From JSON, 64-bit numbers are strings and bytes are base64."""

type Kind = Literal["number", "bool", "text", "bytes", "map"] | Schema | list[Schema]
"""A map has texts. A list with one schema stands for a repeated message."""

_VARINT, _FIXED64, _LENGTH, _FIXED32 = 0, 1, 2, 5
_WITH_NUMBER = _VARINT, _LENGTH
_UNKNOWN = "", None
_SHIFTS = tuple(range(7, 70, 7))
_SMALL = [bytes([number]) for number in range(128)]


class Schema:
    """The fields of a message, by name: their numbers and kinds."""

    def __init__(self, **fields: tuple[int, Kind]) -> None:
        tags = {
            name: number << 3 | (_VARINT if kind in ("number", "bool") else _LENGTH)
            for name, (number, kind) in fields.items()
        }
        self._by_name = {name: (_varint(tags[name]), kind) for name, (_, kind) in fields.items()}
        self._by_tag = {tags[name]: (name, kind) for name, (_, kind) in fields.items()}

    def encode(self, message: Message) -> bytes:
        parts: list[bytes] = []
        for name, value in message.items():
            tag, kind = self._by_name[name]
            if type(kind) is Schema:
                parts += _delimited(tag, kind.encode(value))
            elif not value:
                continue
            elif kind in ("text", "bytes"):
                data = value.encode() if kind == "text" else value
                size = len(data)
                parts += tag, _SMALL[size] if size < 128 else _varint(size), data
            elif kind == "map":
                parts += _pairs(tag, value)
            elif isinstance(kind, list):
                for each in value:
                    parts += _delimited(tag, kind[0].encode(each))
            else:
                parts += (tag, _varint(value))
        return b"".join(parts)

    def decode(self, data: bytes) -> Message:
        """Skips unknown fields. Raises ValueError for bytes that are no message."""
        try:
            return self._decode(data, 0, len(data))
        except IndexError:
            raise ValueError("the message ends inside a number") from None

    def _decode(self, data: bytes, at: int, end: int) -> Message:
        message: Message = {}
        while at < end:
            tag = data[at]
            if tag < 128:
                at += 1
            else:
                tag, at = _read_varint(data, at)
            if tag & 7 not in _WITH_NUMBER:
                at += _fixed_size(tag & 7)
                continue
            number = data[at]
            if number < 128:
                at += 1
            else:
                number, at = _read_varint(data, at)
            name, kind = self._by_tag.get(tag, _UNKNOWN)
            if kind == "number":
                message[name] = number
                continue
            start = at
            if tag & 7 == _LENGTH:
                at += number
            if kind is None or at > end:
                continue
            if kind == "text":
                message[name] = data[start:at].decode()
            elif kind == "bool":
                message[name] = number != 0
            elif kind == "bytes":
                message[name] = data[start:at]
            elif isinstance(kind, Schema):
                message[name] = kind._decode(data, start, at)
            elif isinstance(kind, list):
                message.setdefault(name, []).append(kind[0]._decode(data, start, at))
            else:
                pair = _PAIR._decode(data, start, at)
                message.setdefault(name, {})[pair.get("key", "")] = pair.get("value", "")
        if at > end:
            raise ValueError("the message ends inside a field")
        return message


def repeated_field(number: int, messages: list[bytes]) -> bytes:
    """Returns a message whose one field has these encoded messages."""
    tag = _varint(number << 3 | _LENGTH)
    return b"".join(part for each in messages for part in _delimited(tag, each))


def _pairs(tag: bytes, texts: dict[str, str]) -> list[bytes]:
    """Encodes a map. In nearly all pairs, each size takes one byte."""
    parts: list[bytes] = []
    for name, text in texts.items():
        key, value = name.encode(), text.encode()
        size = len(key) + len(value) + 4
        if size < 128:
            parts += tag, _SMALL[size], b"\n", _SMALL[len(key)], key, b"\x12", _SMALL[len(value)], value
        else:
            parts += _delimited(tag, _PAIR.encode({"key": name, "value": text}))
    return parts


def _delimited(tag: bytes, data: bytes) -> tuple[bytes, bytes, bytes]:
    size = len(data)
    return tag, _SMALL[size] if size < 128 else _varint(size), data


def _varint(number: int) -> bytes:
    if number < 128:
        return _SMALL[number]
    if number < 128 * 128:
        return b"%c%c" % (number & 127 | 128, number >> 7)
    digits = bytearray()
    while number > 127:
        digits.append(number & 127 | 128)
        number >>= 7
    digits.append(number)
    return bytes(digits)


def _fixed_size(wire_type: int) -> int:
    if wire_type not in (_FIXED64, _FIXED32):
        raise ValueError(f"a field has the wire type {wire_type}")
    return 8 if wire_type == _FIXED64 else 4


def _read_varint(data: bytes, at: int) -> tuple[int, int]:
    """The first digit is known not to be the last."""
    number = data[at] & 127
    at += 1
    for shift in _SHIFTS:
        digit = data[at]
        at += 1
        number |= (digit & 127) << shift
        if digit < 128:
            return number, at
    raise ValueError("a number has more than 10 bytes")


_PAIR = Schema(key=(1, "text"), value=(2, "text"))
