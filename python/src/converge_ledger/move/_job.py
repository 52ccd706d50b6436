"""What a framework provides for a move."""

from abc import ABC, abstractmethod
from collections.abc import AsyncGenerator
from typing import Literal

from converge_ledger._errors import client_error

Outcome = Literal["same", "ahead", "deleted"]
"""`ahead`: the target has all of the source, and has gone on. `deleted`: it was deleted in the target."""


class MoveError(Exception):
    """A move cannot begin, or one of its units cannot be copied. The message names the cause and the remedy."""


class DifferenceError(Exception):
    """The two sides differ in one unit. The message says where."""


class Job[Key](ABC):
    """Moves the units of one kind, such as threads. It keeps nothing in memory from one unit to the next."""

    noun: str
    """The units in the plural."""
    concurrency = 1
    """How many units are under way at once."""

    @abstractmethod
    def keys(self) -> AsyncGenerator[Key]:
        """Yields the source's units, read in pages. Is called for the copy, and again for the comparison."""

    @abstractmethod
    async def copy(self, key: Key) -> bool:
        """Writes what the target lacks, unless it has gone on. Returns whether there was anything to write."""

    @abstractmethod
    async def compare(self, key: Key) -> Outcome | None:
        """Reads both sides, and raises DifferenceError. Returns None if the source has no such unit after all."""

    @abstractmethod
    def leftovers(self) -> AsyncGenerator[Key]:
        """Yields the units that were deleted in the source, and that the target still has unchanged."""

    @abstractmethod
    async def delete(self, key: Key) -> None:
        """Deletes a leftover in the target."""

    def name(self, key: Key) -> str:
        return repr(key)


def refuse_unanswered(nodes: list[str]) -> None:
    """For `on_unanswered` of a list: a move must not take a part of the contexts for all."""
    cause = f"{', '.join(nodes)} did not answer, so the list of contexts is incomplete"
    raise client_error("UNAVAILABLE", cause, "run the move again when all nodes are up", transient=True)
