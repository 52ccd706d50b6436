import importlib
import sys

import pytest


def test_an_import_without_the_framework_names_the_extra(monkeypatch):
    monkeypatch.setitem(sys.modules, "pydantic_ai_harness", None)
    monkeypatch.delitem(sys.modules, "converge_ledger.pydantic_ai", raising=False)
    with pytest.raises(ImportError, match=r"extra \[pydantic-ai\]"):
        importlib.import_module("converge_ledger.pydantic_ai")


def test_an_older_framework_has_only_the_step_store(monkeypatch):
    current = importlib.import_module("converge_ledger.pydantic_ai")
    monkeypatch.setitem(sys.modules, "pydantic_ai.conversation_store", None)
    older = importlib.util.module_from_spec(current.__spec__)
    current.__spec__.loader.exec_module(older)
    assert older.LedgerStepStore is current.LedgerStepStore
    with pytest.raises(ImportError, match="upgrade, or keep the history with LedgerStepStore"):
        older.LedgerConversationStore()
