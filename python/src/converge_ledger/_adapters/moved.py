"""The mark of entries that were copied from a framework's own store."""

MOVED = "moved"
"""The name of the metadata. Its value names the database."""
