"""The pieces of values that a saver has read or planned lately."""

import json
from collections.abc import Sequence

from converge_ledger._adapters.erase import ERASURE_KEY

from ._layout import Serialized, Thread, UnreadableThreadError, read_serialized, unreadable
from ._pieces import join_pieces
from ._recent import Recent
from ._serde.message_lists import MessageColumns, Template, templates_of
from ._serde.serializer import LedgerSerializer
from ._shared_budget import WriteBudgets

_CURRENT_BYTES_MAX = 32 * 1024 * 1024
_REPLACED_BYTES_MAX = 4 * 1024 * 1024


class ErasedPieceError(UnreadableThreadError):
    """A value needs an erased entry."""


class Piece:
    __slots__ = ("_count", "columns", "is_list", "templates", "text")

    def __init__(self, text: bytes, templates: list[Template] | None = None, count: int | None = None) -> None:
        """A list of messages has `templates`."""
        self.text = text
        self.is_list = text.startswith(b"[")
        self.templates = templates
        self.columns = MessageColumns.of_templates(templates) if templates else None
        self._count = count

    @property
    def count(self) -> int:
        """The number of items, or 0 if the piece is not a list."""
        if self._count is None:
            self._count = len(self.templates or json.loads(self.text)) if self.is_list else 0
        return self._count


def piece_of(thread: Thread, text: bytes, count: int | None = None) -> Piece:
    serde = thread.serde
    return Piece(text, templates_of(text, serde.allowed) if isinstance(serde, LedgerSerializer) else None, count)


def joined_lists(thread: Thread, pieces: Sequence[Piece]) -> Piece:
    if len(pieces) == 1:
        return pieces[0]
    text = join_pieces([piece.text for piece in pieces])
    if all(piece.templates for piece in pieces):
        return Piece(text, [template for piece in pieces for template in piece.templates or ()])
    return piece_of(thread, text, sum(piece.count for piece in pieces))


class PieceCache:
    """By context and key. No key is used twice, so a piece is never out of date."""

    def __init__(self) -> None:
        self._current = Recent[Piece](_CURRENT_BYTES_MAX, lambda piece: len(piece.text))
        self._replaced = Recent[Piece](_REPLACED_BYTES_MAX, lambda piece: len(piece.text))
        # The sequence of the last erasure record that `forget_erased` has seen.
        self._erasures = Recent[int](10_000)
        self.write_budgets = WriteBudgets()

    def get(self, context: str, key: str) -> Piece | None:
        return self._current.get((context, key)) or self._replaced.get((context, key))

    def add(self, context: str, key: str, piece: Piece) -> None:
        self._current.set((context, key), piece)

    def retire(self, context: str, key: str) -> None:
        """Keeps a replaced piece for a while, since another namespace may still use it."""
        piece = self._current.get((context, key))
        if piece is not None and len(piece.text) <= _REPLACED_BYTES_MAX:
            self._replaced.set((context, key), piece)
            self._current.delete((context, key))

    async def fetch(self, thread: Thread, key: str) -> Piece | Serialized:
        """Reads an entry from the ledger. Only JSON becomes a piece."""
        entries = await thread.ledger.last(thread.context, key=key, limit=1)
        if not entries:
            raise ErasedPieceError(
                f"the checkpoint needs the entry {key} of {thread.context}, which is erased: "
                "call delete_thread to begin the thread again"
            )
        kind, payload = await read_serialized(thread, entries[0])
        if kind != "json":
            return kind, payload
        try:
            piece = piece_of(thread, payload)
        except Exception as cause:
            raise unreadable(thread, key, cause) from cause
        self.add(thread.context, key, piece)
        return piece

    async def forget_erased(self, thread: Thread) -> None:
        """Forgets the pieces of a thread that has had an erasure since the last call."""
        for record in await thread.ledger.last(thread.context, key=ERASURE_KEY, limit=1):
            if self._erasures.get((thread.context,)) != record.sequence:
                self.forget(thread.context)
                self._erasures.set((thread.context,), record.sequence)

    def forget(self, context: str) -> None:
        self._current.delete_context(context)
        self._replaced.delete_context(context)
