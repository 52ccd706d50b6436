"""The framing of Connect's streams: a byte of flags, four bytes of length, and the message."""

import struct

_HEADER = struct.Struct(">BI")
END_OF_STREAM = 2
# The server's largest answer has 64 MiB, and grows as JSON.
MESSAGE_BYTES_MAX = 256 * 2**20


def envelope(message: bytes) -> bytes:
    return _HEADER.pack(0, len(message)) + message


class EnvelopeReader:
    def __init__(self) -> None:
        self._buffer = bytearray()

    def feed(self, data: bytes) -> list[tuple[int, bytes]]:
        """Returns flags and message of each envelope that is complete now. Raises ValueError for other bytes."""
        buffer = self._buffer
        buffer += data
        messages = []
        while len(buffer) >= _HEADER.size:
            flags, length = _HEADER.unpack_from(buffer)
            if flags not in (0, END_OF_STREAM) or length > MESSAGE_BYTES_MAX:
                raise ValueError(f"an envelope has the flags {flags} and the length {length}")
            end = _HEADER.size + length
            if len(buffer) < end:
                break
            messages.append((flags, bytes(buffer[_HEADER.size : end])))
            del buffer[:end]
        return messages
