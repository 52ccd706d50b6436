"""Waits for conditions. Any statement of a test can be delayed by seconds."""

import asyncio
import time
from collections.abc import Callable

PATIENCE = 90.0


def until(condition: Callable[[], object], description: str) -> None:
    give_up = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < give_up, f"waited in vain until {description}"
        time.sleep(0.02)


async def eventually(condition: Callable[[], object], description: str) -> None:
    await asyncio.to_thread(until, condition, description)
