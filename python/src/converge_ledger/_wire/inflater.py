"""Decodes a compressed body in pieces of bounded size."""

import zlib

ENCODINGS = ("gzip", "x-gzip", "deflate")
_PIECE_BYTES_MAX = 2**20
# Recognises the header of gzip, and that of zlib.
_ANY_HEADER = 32 + zlib.MAX_WBITS


class Inflater:
    """Methods raise ConnectionResetError for a damaged body."""

    def __init__(self) -> None:
        self._stream = zlib.decompressobj(_ANY_HEADER)
        self._input = b""
        self._has_begun = False

    def feed(self, data: bytes) -> None:
        self._input += data
        self._has_begun = True

    def take(self) -> bytes:
        """Returns the next piece, or no bytes if it needs more input."""
        while True:
            if self._stream.eof:
                if not self._input:
                    return b""
                # A gzip body may have several members.
                self._stream = zlib.decompressobj(_ANY_HEADER)
            try:
                piece = self._stream.decompress(self._input, _PIECE_BYTES_MAX)
            except zlib.error as error:
                raise ConnectionResetError(f"the compressed answer is damaged: {error}") from None
            self._input = self._stream.unused_data if self._stream.eof else self._stream.unconsumed_tail
            if piece or not self._input:
                return piece

    def end(self) -> None:
        # Proxies name an encoding for empty bodies too.
        if self._has_begun and not self._stream.eof:
            raise ConnectionResetError("the compressed answer broke off")
