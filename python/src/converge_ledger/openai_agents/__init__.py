"""A session for the OpenAI Agents SDK."""

try:
    from converge_ledger.openai_agents._session import LedgerSession
except ImportError as error:
    if (error.name or "").partition(".")[0] != "agents":
        raise
    raise ImportError(
        "converge_ledger.openai_agents needs openai-agents 0.30 or later: "
        "install this package with its extra [openai-agents]"
    ) from error

__all__ = ["LedgerSession"]
