"""As much of DER (ITU-T X.690) as timestamps need. Reads one level at a time, so input cannot choose the depth."""

from .refusal import VerificationError, refused

BOOLEAN = 0x01
INTEGER = 0x02
OCTETS = 0x04
NULL = 0x05
OID = 0x06
TIME = 0x18
SEQUENCE = 0x30
SET = 0x31
#: Plus n: `[n]` in place of the tag of a plain value.
PRIMITIVE = 0x80
#: Plus n: `[n]` around other elements.
CONSTRUCTED = 0xA0


def malformed(fault: str) -> VerificationError:
    return refused("TIMESTAMP_MALFORMED", f"the timestamp {fault}")


class DerReader:
    """Reads elements that follow each other."""

    def __init__(self, data: bytes) -> None:
        self._rest = data

    def take(self, tag: int) -> bytes:
        """Returns the content of the next element, which must have this tag."""
        rest = self._rest
        if len(rest) < 2:
            raise malformed("is cut short")
        if rest[0] != tag:
            raise malformed("is not laid out as RFC 3161 says")
        is_long = rest[1] >= 0x80
        start = 2 + rest[1] - 0x80 if is_long else 2
        length = int.from_bytes(rest[2:start], "big") if is_long else rest[1]
        if start + length > len(rest):
            raise malformed("is cut short")
        if is_long and (length < 0x80 or rest[2] == 0):
            raise malformed("has a length that is not DER")
        self._rest = rest[start + length :]
        return rest[start : start + length]

    def optional(self, tag: int) -> bytes | None:
        return self.take(tag) if self._rest[:1] == bytes([tag]) else None

    def take_last(self, tag: int) -> bytes:
        content = self.take(tag)
        self.end()
        return content

    def enter(self, tag: int = SEQUENCE) -> DerReader:
        return DerReader(self.take(tag))

    def enter_last(self, tag: int = SEQUENCE) -> DerReader:
        return DerReader(self.take_last(tag))

    def end(self) -> None:
        if self._rest:
            raise malformed("is not laid out as RFC 3161 says")


def small_integer(content: bytes | None) -> int:
    """Returns an integer from 0 to 2^31 - 1; 0 for one that is left out."""
    if content is None:
        return 0
    is_padded = len(content) > 1 and content[0] == 0 and content[1] < 0x80
    if not 1 <= len(content) <= 4 or content[0] >= 0x80 or is_padded:
        raise malformed("has a number that is out of range or not DER")
    return int.from_bytes(content, "big")
