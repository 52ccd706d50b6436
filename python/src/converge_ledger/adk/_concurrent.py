import asyncio
from collections.abc import Awaitable, Callable, Sequence
from typing import TypeVar

from .._runtime import gather

_Item = TypeVar("_Item")
_Result = TypeVar("_Result")

_CALLS_MAX = 16


async def map_concurrently(call: Callable[[_Item], Awaitable[_Result]], items: Sequence[_Item]) -> list[_Result]:
    """Returns the results in the order of the items. A limited number of calls run at a time."""
    slots = asyncio.Semaphore(_CALLS_MAX)

    async def limited(item: _Item) -> _Result:
        async with slots:
            return await call(item)

    return await gather(*map(limited, items))
