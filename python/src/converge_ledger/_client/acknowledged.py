"""The last acknowledged sequence of each context, so that reads see the client's own appends on any node."""

import os
import threading
from collections import OrderedDict

_CONTEXTS_MAX = 10_000

_lock = threading.Lock()


def _renew_lock() -> None:
    global _lock
    _lock = threading.Lock()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_renew_lock)


class AcknowledgedSequences:
    def __init__(self, is_on: bool) -> None:
        self._is_on = is_on
        self._sequences: OrderedDict[str, int] = OrderedDict()
        self._doubted: set[str] = set()

    def note(self, context: str, sequence: int) -> None:
        if not self._is_on:
            return
        with _lock:
            self._sequences[context] = max(sequence, self._sequences.get(context, 0))
            self._sequences.move_to_end(context)
            if len(self._sequences) > _CONTEXTS_MAX:
                self._doubted.discard(self._sequences.popitem(last=False)[0])

    def lost(self, context: str, sequence: int) -> None:
        """Notes that the entries after `sequence` are gone, as after a restore: no read is to wait for them."""
        with _lock:
            if self.of(context) > sequence:
                self._sequences[context] = sequence

    def set_doubted(self, context: str, is_doubted: bool) -> None:
        """A sequence is in doubt after a read that waited for it has timed out for an unknown reason."""
        with _lock:
            if is_doubted and context in self._sequences:
                self._doubted.add(context)
            else:
                self._doubted.discard(context)

    def is_doubted(self, context: str) -> bool:
        return context in self._doubted

    def of(self, context: str) -> int:
        return self._sequences.get(context, 0)
