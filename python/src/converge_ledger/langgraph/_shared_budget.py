"""Bounds the bytes to which many shared values expand together. A piece counts each time that it is named."""

from ._layout import Thread, unreadable
from ._recent import Recent

SHARED_BYTES_MAX = 256 * 1024 * 1024
"""For one value, and for the writes that a saver adds to one checkpoint."""
READ_BYTES_MAX = 4 * SHARED_BYTES_MAX
"""Leaves room for savers that write to one checkpoint at the same time."""


class ReadBudget:
    """For the values of a checkpoint, for its writes, or for a history."""

    def __init__(self) -> None:
        self.spent = 0

    def spend(self, thread: Thread, key: str, size: int) -> None:
        self.spent += size
        if self.spent > READ_BYTES_MAX:
            fault = f"the shared values of one read have more than {READ_BYTES_MAX} bytes of pieces"
            raise unreadable(thread, key, ValueError(f"{fault}: erase the entry, or call delete_thread"))


class WriteBudgets:
    """By context and the key of a checkpoint's writes."""

    def __init__(self) -> None:
        self._spent = Recent[int](10_000)

    def spend(self, context: str, key: str, size: int) -> bool:
        """Returns False if the write has to be stored whole."""
        return self._spent.update((context, key), lambda spent: (spent or 0) + size) <= SHARED_BYTES_MAX

    def note_stored(self, context: str, key: str, size: int) -> None:
        """A resumed run adds to the writes that it has read."""
        self._spent.update((context, key), lambda spent: max(spent or 0, size))
