"""Stores for Pydantic AI: conversations, and the steps of runs."""

from importlib.util import find_spec
from typing import TYPE_CHECKING

try:
    import pydantic_ai_harness  # noqa: F401
except ImportError as error:
    raise ImportError(
        "converge_ledger.pydantic_ai needs pydantic-ai-harness: install converge-ledger with the extra [pydantic-ai]"
    ) from error

from ._histories import ErasedHistoryError
from ._step_store import LedgerStepStore

__all__ = ["ErasedHistoryError", "LedgerStepStore"]

if TYPE_CHECKING or find_spec("pydantic_ai.conversation_store") is not None:
    from ._conversation_store import LedgerConversationStore

    __all__ += ["LedgerConversationStore"]
else:

    def __getattr__(name: str) -> object:
        if name != "LedgerConversationStore":
            raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
        raise ImportError(
            "LedgerConversationStore needs a Pydantic AI with ConversationStore, such as 2.81 on Python 3.11 or later: "
            "upgrade, or keep the history with LedgerStepStore"
        )
