"""The entries of a thread without their payloads, from which `prune` decides what to erase."""

from collections import defaultdict, deque
from contextlib import suppress
from datetime import datetime
from typing import Literal, NamedTuple

from converge_ledger import Entry, part_list_of
from converge_ledger._adapters.erase import is_erasure_record
from converge_ledger._adapters.names import id_of

from ._checkpoints import WINDOW, id_of_entry
from ._layout import STEP_RECORD_KEY, Thread

Kind = Literal["checkpoint", "id", "value", "write", "parts", "steps", "foreign"]
"""`foreign` for an entry that no saver has written."""


class OutlineEntry(NamedTuple):
    sequence: int
    key: str
    metadata: dict[str, str]
    time: datetime
    kind: Kind
    namespace: str
    """`checkpoint_ns` as a part of keys."""
    checkpoint_id: str
    """The id of a checkpoint, or of the checkpoint of a write."""


class NamespaceOutline:
    def __init__(self) -> None:
        self.checkpoints: dict[str, OutlineEntry] = {}
        """The last entry of each id."""
        self.first_write_ids: dict[str, str] = {}
        """For each channel, the least id of a checkpoint that has a write to it."""
        self._window: deque[OutlineEntry] = deque(maxlen=WINDOW)

    def add(self, entry: OutlineEntry) -> None:
        checkpoint_id = entry.checkpoint_id
        if entry.kind == "checkpoint":
            self.checkpoints[checkpoint_id] = entry
            self._window.append(entry)
        elif entry.kind == "write":
            channel = entry.metadata.get("channel", "")
            self.first_write_ids[channel] = min(checkpoint_id, self.first_write_ids.get(channel, checkpoint_id))

    @property
    def newest_id(self) -> str:
        """The id of the checkpoint that `newest_checkpoint` returns, or empty."""
        named = max((each.metadata.get("newest", each.checkpoint_id) for each in self._window), default="")
        return named if named in self.checkpoints else max((each.checkpoint_id for each in self._window), default="")

    @property
    def last_sequence(self) -> int:
        """The sequence of the checkpoint that was appended last, or 0."""
        return self._window[-1].sequence if self._window else 0


class Outline:
    def __init__(self, thread: Thread) -> None:
        self.thread = thread
        self.entries: list[OutlineEntry] = []
        """In order, without erased entries and erasure records."""
        self.keys: set[str] = set()
        self.namespaces: defaultdict[str, NamespaceOutline] = defaultdict(NamespaceOutline)
        self.part_owners: dict[str, OutlineEntry] = {}
        """The entry of each large value, by the key of its parts."""
        self.end = 0
        """The last sequence that was read."""

    async def read_on(self, before: int | None = None) -> None:
        """Reads the entries that were appended since the last call."""
        async for entry in self.thread.ledger.get(self.thread.context, after=self.end, before=before):
            self.end = entry.sequence
            if entry.erased or is_erasure_record(entry):
                continue
            outlined = _outline_of(entry)
            self.entries.append(outlined)
            self.keys.add(entry.key)
            self.namespaces[outlined.namespace].add(outlined)
            # A foreign entry can have the type of a list of parts and any payload.
            with suppress(ValueError):
                if parts := part_list_of(entry):
                    self.part_owners[parts.parts_key] = outlined


def _outline_of(entry: Entry) -> OutlineEntry:
    kind: Kind = "foreign"
    namespace = checkpoint_id = ""
    match entry.key.split(":"):
        case ["checkpoint", name] if id_of_entry(entry):
            kind, namespace, checkpoint_id = "checkpoint", name, id_of_entry(entry)
        case ["write", name, encoded_id] if "call" in entry.metadata:
            kind, namespace, checkpoint_id = "write", name, id_of(encoded_id) or encoded_id
        case ["id", name, _]:
            kind, namespace = "id", name
        case ["value", name, _, _]:
            kind, namespace = "value", name
        case ["parts", *_] if "part" in entry.metadata:
            kind = "parts"
        case _ if entry.key == STEP_RECORD_KEY:
            kind = "steps"
    return OutlineEntry(entry.sequence, entry.key, entry.metadata, entry.time, kind, namespace, checkpoint_id)
