"""What a search shows."""

from __future__ import annotations

from converge_ledger import Ledger


def excerpts(ledger: Ledger, prefix: str, text: str) -> list[str]:
    """Returns the sorted excerpts of all hits below a prefix."""
    page = ledger.search(text, prefix=prefix, limit=100, near=False)
    assert page.complete, page.gaps
    return sorted(hit.excerpt for hit in page.hits)
