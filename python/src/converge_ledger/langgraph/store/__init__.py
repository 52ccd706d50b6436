"""LangGraph's memory across threads."""

from ._store import LedgerStore

__all__ = ["LedgerStore"]
