"""A session store for the Claude Agent SDK."""

try:
    import claude_agent_sdk  # noqa: F401
except ImportError as error:
    raise ImportError(
        "converge_ledger.claude_agent needs claude-agent-sdk: install converge-ledger with the extra [claude-agent]"
    ) from error

from ._store import IncompleteTranscriptError, LedgerSessionStore

__all__ = ["IncompleteTranscriptError", "LedgerSessionStore"]
