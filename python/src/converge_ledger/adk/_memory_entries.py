"""The entries of a memory: its JSON, then its plain text, with one key.

Only the text is searched, because names in JSON such as "role" would match every memory. Keys and metadata are hashes,
which match no word.
"""

import hashlib
import json
from collections.abc import Mapping
from datetime import datetime

from google.adk.events import Event
from google.adk.memory.memory_entry import MemoryEntry
from pydantic import TypeAdapter

from .. import Entry, NewEntry
from .._adapters.surrogates import model_json, parse_json, without_surrogates

TEXT_MARK = {"text": "+"}
"""Marks the entries with the plain text. The value has no word, because a search also matches metadata."""

# The ledger searches about as many characters of an entry, and their UTF-8 always fits in one.
_TEXT_CHARACTERS_MAX = 1_000_000

_memory = TypeAdapter(MemoryEntry)


def memory_of(event: Event) -> MemoryEntry | None:
    """Returns None for an event without text."""
    if event.content is None:
        return None
    parts = [part for part in event.content.parts or [] if not part.thought]
    memory = MemoryEntry(
        id=event.id,
        content=event.content.model_copy(update={"parts": parts}),
        author=event.author,
        timestamp=datetime.fromtimestamp(event.timestamp).isoformat(),
    )
    return memory if text_of(memory).strip() else None


def text_of(memory: MemoryEntry) -> str:
    return "\n".join(part.text for part in memory.content.parts or [] if part.text and not part.thought)


def json_of(memory: MemoryEntry) -> str:
    return model_json(memory, exclude_none=True)


def memory_in(payload: bytes) -> MemoryEntry:
    return parse_json(_memory, payload)


def entries_of(memory: MemoryEntry, metadata: Mapping[str, str], identity: str | None) -> list[NewEntry]:
    key, text = digest(memory.id or ""), without_surrogates(text_of(memory)[:_TEXT_CHARACTERS_MAX])
    return [
        NewEntry(key, json_of(memory), metadata=metadata, idempotency_key=identity and f"memory:{identity}"),
        NewEntry(key, text, metadata={**metadata, **TEXT_MARK}, idempotency_key=identity and f"text:{identity}"),
    ]


def is_text(entry: Entry) -> bool:
    return TEXT_MARK.items() <= entry.metadata.items()


def digest(*ids: str) -> str:
    return hashlib.sha256(json.dumps(ids).encode()).hexdigest()[:32]
