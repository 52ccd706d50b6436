from types import SimpleNamespace
from typing import Any

from agents import OpenAIResponsesCompactionSession

from converge_ledger import AsyncLedger, Entry
from converge_ledger.openai_agents import LedgerSession

SUMMARY = {"type": "compaction", "id": "cmp_1", "encrypted_content": "opaque"}


def messages(*texts: str) -> list[Any]:
    return [{"role": "user", "content": text} for text in texts]


def numbered(count: int) -> list[Any]:
    return messages(*(f"message {at}" for at in range(count)))


async def entries_of(ledger: AsyncLedger, session: LedgerSession) -> list[Entry]:
    return [entry async for entry in ledger.get(session.context)]


def compacting(session, *, automatic=True, during_request=None):
    async def compact(**_):
        if during_request is not None:
            await during_request()
        return SimpleNamespace(output=[SUMMARY])

    return OpenAIResponsesCompactionSession(
        "garden",
        session,
        client=SimpleNamespace(responses=SimpleNamespace(compact=compact)),
        compaction_mode="input",
        should_trigger_compaction=lambda _: automatic,
    )
