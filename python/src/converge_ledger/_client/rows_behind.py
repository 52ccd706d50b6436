"""The stored rows that an answer has used although they are not up to date."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class RowsBehind:
    changed: int
    """With `allow_stale`: the contexts whose latest entries the answer may lack."""
    outdated: int
    """The conversations that wait to be read again after an upgrade."""
    notice: str
    """Why the answer may not be exact during an upgrade; empty otherwise."""
