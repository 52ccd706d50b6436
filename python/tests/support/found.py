"""What a search shows."""

from converge_ledger import Ledger


def excerpts(ledger: Ledger, prefix: str, text: str) -> list[str]:
    """Returns the sorted excerpts of all hits below a prefix."""
    page = ledger.search(text, prefix=prefix, limit=100, near=False)
    assert page.complete, page.gaps
    return sorted(hit.excerpt for hit in page.hits)


def conversations_of(ledger: Ledger, prefix: str, user: object) -> list[str]:
    """Returns the ids of a user's conversations, without the prefix."""
    return sorted(each.id.removeprefix(prefix) for each in ledger.conversations(prefix=prefix, user=str(user)))
