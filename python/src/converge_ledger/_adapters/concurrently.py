"""Calls of the ledger side by side, with a bound."""

from collections.abc import Awaitable, Callable, Sequence
from typing import TypeVar

from .._runtime import gather

_Input = TypeVar("_Input")
_Result = TypeVar("_Result")
_LANES_MAX = 16


async def concurrently(inputs: Sequence[_Input], call: Callable[[_Input], Awaitable[_Result]]) -> list[_Result]:
    """Maps with at most 16 calls under way."""
    results: dict[int, _Result] = {}
    waiting = enumerate(inputs)

    async def lane() -> None:
        for at, each in waiting:
            results[at] = await call(each)

    await gather(*(lane() for _ in range(min(_LANES_MAX, len(inputs)))))
    return [results[at] for at in range(len(inputs))]
