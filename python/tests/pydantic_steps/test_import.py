import importlib
import sys

import pytest


def test_an_import_without_the_framework_names_the_extra(monkeypatch):
    monkeypatch.setitem(sys.modules, "pydantic_ai_harness", None)
    monkeypatch.delitem(sys.modules, "converge_ledger.pydantic_ai", raising=False)
    with pytest.raises(ImportError, match=r"extra \[pydantic-ai\]"):
        importlib.import_module("converge_ledger.pydantic_ai")
