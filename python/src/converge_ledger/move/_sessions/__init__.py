"""Copies the sessions of the OpenAI Agents SDK and of ADK between their SQL tables and the ledger."""
