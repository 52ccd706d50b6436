"""Moves what LangGraph has stored into the ledger and back. See docs/moving.md."""
