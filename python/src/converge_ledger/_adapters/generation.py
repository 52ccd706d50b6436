"""Idempotency keys stay used after an erasure, so a context that is stored again needs other ones."""

from converge_ledger import AsyncLedger, LedgerError


async def generation_of(ledger: AsyncLedger, context: str) -> int:
    """Returns a number to put in idempotency keys. It changes when the whole context is erased."""
    try:
        return (await ledger.describe(context)).whole_erasure_sequence or 0
    except LedgerError as error:
        if error.reason == "CONTEXT_NOT_FOUND":
            return 0
        raise
