from typing import Any

from converge_ledger import AsyncLedger, Entry
from converge_ledger.openai_agents import LedgerSession


def messages(*texts: str) -> list[Any]:
    return [{"role": "user", "content": text} for text in texts]


def numbered(count: int) -> list[Any]:
    return messages(*(f"message {at}" for at in range(count)))


async def entries_of(ledger: AsyncLedger, session: LedgerSession) -> list[Entry]:
    return [entry async for entry in ledger.get(session.context)]
