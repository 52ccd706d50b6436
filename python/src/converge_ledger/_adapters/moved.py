"""The marks of entries that were copied from a framework's own store, or from a dump."""

from converge_ledger import Entry

MOVED = "moved"
"""The name of the metadata. Its value names the database."""


def is_copy(entry: Entry) -> bool:
    return MOVED in entry.metadata or entry.metadata.get("converge-ledger/salt", "").startswith("copy-")
