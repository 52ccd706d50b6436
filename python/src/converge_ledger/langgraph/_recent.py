import os
import threading
import weakref
from collections import OrderedDict
from collections.abc import Callable
from typing import Any

Key = tuple[str, ...]
"""Begins with the id of a context."""


class Recent[T]:
    """A map that forgets what was used least recently once the sizes of its values pass a bound. Safe in threads."""

    def __init__(self, size_max: int, size_of: Callable[[T], int] | None = None) -> None:
        """Without `size_of`, each value has the size 1."""
        self._size_max = size_max
        self._size_of = size_of
        self.reset()
        _instances.add(self)

    def reset(self) -> None:
        self._lock = threading.RLock()
        # Each value with its size.
        self._values: OrderedDict[Key, tuple[T, int]] = OrderedDict()
        self._size = 0

    def get(self, key: Key) -> T | None:
        with self._lock:
            found = self._values.get(key)
            if found is None:
                return None
            self._values.move_to_end(key)
            return found[0]

    def set(self, key: Key, value: T) -> None:
        size = 1 if self._size_of is None else self._size_of(value)
        with self._lock:
            if replaced := self._values.pop(key, None):
                self._size -= replaced[1]
            if size > self._size_max:
                return
            self._values[key] = value, size
            self._size += size
            while self._size > self._size_max:
                _, (_, oldest_size) = self._values.popitem(last=False)
                self._size -= oldest_size

    def update(self, key: Key, change: Callable[[T | None], T]) -> T:
        with self._lock:
            value = change(self.get(key))
            self.set(key, value)
            return value

    def pop(self, key: Key) -> T | None:
        with self._lock:
            value, size = self._values.pop(key, (None, 0))
            self._size -= size
            return value

    def delete(self, key: Key) -> None:
        self.pop(key)

    def delete_context(self, context: str) -> None:
        with self._lock:
            for key in [key for key in self._values if key[0] == context]:
                self.delete(key)


_instances: weakref.WeakSet[Recent[Any]] = weakref.WeakSet()


def _reset_all() -> None:
    """Another thread may have held a lock at the moment of the fork."""
    for instance in _instances:
        instance.reset()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_reset_all)
