"""What a Session object knows of the stored session that it was read from.

ADK keeps the attribute `_storage_update_marker` for the revision of a store, and BufferedSessionService passes it on.
"""

from typing import NamedTuple

from google.adk.sessions import Session

from ._session_log import Position


class Revision(NamedTuple):
    position: Position
    """The newest link."""
    allowance: int
    """The bytes of further links after which a snapshot is due."""
    has_all_events: bool = True


def set_revision(session: Session, context: str, revision: Revision) -> None:
    position, allowance, has_all_events = revision
    parts = (context, allowance, position.sequence, position.content_hash, "all" if has_all_events else "some")
    session._storage_update_marker = "@".join(map(str, parts))


def revision_of(session: Session, context: str) -> Revision | None:
    """Returns None for an object that was not read from this context."""
    match (getattr(session, "_storage_update_marker", None) or "").rsplit("@", 4):
        case [source, allowance, sequence, content_hash, events] if source == context:
            return Revision(Position(int(sequence), content_hash), int(allowance), events == "all")
    return None
