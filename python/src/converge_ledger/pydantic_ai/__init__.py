"""Stores for Pydantic AI: conversations, and the steps of runs."""

try:
    import pydantic_ai_harness  # noqa: F401
except ImportError as error:
    raise ImportError(
        "converge_ledger.pydantic_ai needs pydantic-ai-harness: install converge-ledger with the extra [pydantic-ai]"
    ) from error

from ._conversation_store import LedgerConversationStore
from ._histories import ErasedHistoryError
from ._step_store import LedgerStepStore

__all__ = ["ErasedHistoryError", "LedgerConversationStore", "LedgerStepStore"]
