"""Calls of the ledger side by side, with a bound."""

from collections.abc import Awaitable, Callable, Sequence

from .._runtime import gather

_LANES_MAX = 16


async def concurrently[Input, Result](
    inputs: Sequence[Input], call: Callable[[Input], Awaitable[Result]]
) -> list[Result]:
    """Maps with at most 16 calls under way."""
    results: dict[int, Result] = {}
    waiting = enumerate(inputs)

    async def lane() -> None:
        for at, each in waiting:
            results[at] = await call(each)

    await gather(*(lane() for _ in range(min(_LANES_MAX, len(inputs)))))
    return [results[at] for at in range(len(inputs))]
