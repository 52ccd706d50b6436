"""Histories as linked messages: each message is an entry that names the message before it.

Histories that begin alike share those entries, so a growing conversation stores each message once.
"""

from collections.abc import Iterable, Mapping, Sequence
from contextlib import aclosing
from typing import Any, NamedTuple

from pydantic_ai.messages import ModelMessage, ModelMessagesTypeAdapter

from converge_ledger import AsyncLedger, Entry, NewEntry
from converge_ledger._adapters.backwards import read_backwards
from converge_ledger._adapters.surrogates import json_value

from ._entries import read_json

_MESSAGE_KEY_PREFIX = "message:"


class ErasedHistoryError(LookupError):
    """A message of a history is erased, so the history cannot be loaded."""

    def __init__(self, context: str) -> None:
        super().__init__(
            f"a history in {context} cannot be loaded, because one of its messages is erased: erase the conversation, "
            "and give the server --retain-idle instead of --retain for these contexts"
        )


class Link(NamedTuple):
    """A message as JSON, with its id and the id of the message before it."""

    id: str
    parent: str | None
    message: Any

    def as_entry(self, metadata: dict[str, str] | None = None) -> NewEntry:
        return NewEntry(message_key(self.id), {"parent": self.parent, "message": self.message}, metadata=metadata)


def message_key(message_id: str) -> str:
    return _MESSAGE_KEY_PREFIX + message_id


def message_id_of(entry: Entry) -> str | None:
    return entry.key.removeprefix(_MESSAGE_KEY_PREFIX) if entry.key.startswith(_MESSAGE_KEY_PREFIX) else None


def dump_messages(messages: Sequence[ModelMessage]) -> list[Any]:
    """Only this adapter writes the bytes that a tool returns as base64."""
    dumped: list[Any] = json_value(ModelMessagesTypeAdapter, list(messages))
    return dumped


def load_messages(links: Iterable[Link]) -> list[ModelMessage]:
    return ModelMessagesTypeAdapter.validate_python([link.message for link in links])


async def read_links(
    ledger: AsyncLedger, context: str, heads: Iterable[str], *, before: int, limit: int | None = None
) -> dict[str, Link]:
    """Reads the messages of the histories that end in `heads`, from the newest back, and at most `limit` of them."""
    links: dict[str, Link] = {}
    wanted = set(heads)
    if not wanted:
        return links
    async with aclosing(read_backwards(ledger, context, before=before)) as entries:
        async for entry in entries:
            message_id = message_id_of(entry)
            if message_id is None or message_id not in wanted:
                continue
            stored = await read_json(ledger, entry)
            link = links[message_id] = Link(message_id, stored["parent"], stored["message"])
            wanted.remove(message_id)
            if link.parent is not None and link.parent not in links:
                wanted.add(link.parent)
            if not wanted or len(links) == limit:
                break
    return links


def history_of(links: Mapping[str, Link], head: str | None, *, limit: int | None = None) -> list[Link] | None:
    """Returns the history that ends in `head`, oldest first, or None if a message is missing."""
    history: list[Link] = []
    while head is not None and len(history) != limit:
        # The second test ends a cycle, which only entries of another program can form.
        if head not in links or len(history) == len(links):
            return None
        history.append(links[head])
        head = links[head].parent
    return history[::-1]
