"""The result of a verification."""

import json
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from .._client.entry import time_of
from .._client.new_entry import TYPE_NAME
from .._client.split_value import PART_LIST_TYPE
from .._tlog.note import Checkpoint
from .._tlog.opening import Stamp
from .._tlog.origin import began_again, parse_hashed_origin
from .._tlog.records import ContextHead, EntryRecord

#: The end of the year 9999. A witness may sign a later time than a datetime can hold.
_SECONDS_MAX = 253_402_300_799


@dataclass(frozen=True)
class ProvenEntry(EntryRecord):
    """An entry as the evidence has it."""

    #: Evidence has only the hash of the payload. This is the payload that was given and matched, or None.
    payload: bytes | None = field(repr=False)

    @property
    def time(self) -> datetime:
        """The time of the append by the operator's clock, in UTC."""
        return time_of(self.appended_at_ns)

    def text(self) -> str:
        """Returns the verified payload as text. Raises ValueError if none was given or it is not UTF-8."""
        if self.payload is None:
            raise ValueError("evidence has only the hash of a payload: give the payload to verify_evidence as payload=")
        try:
            return self.payload.decode()
        except UnicodeDecodeError as error:
            raise ValueError(f"entry {self.sequence} is not text in UTF-8: use its payload") from error

    def json(self) -> Any:
        """Returns the verified payload as a JSON value. Raises ValueError if none was given or it is not JSON."""
        text = self.text()
        try:
            return json.loads(text.removeprefix("\ufeff"))
        except (ValueError, RecursionError) as error:
            raise ValueError(f"entry {self.sequence} is not JSON: use text() or its payload") from error


@dataclass(frozen=True)
class Cosigner:
    """A witness whose cosignature was verified."""

    #: Its name in the policy.
    name: str
    #: `<key name>+<key id>`.
    signer: str
    #: The time of the cosignature by the witness's clock, since 1970.
    seconds: int

    @property
    def time(self) -> datetime:
        return time_of(min(self.seconds, _SECONDS_MAX) * 10**9)


@dataclass(frozen=True)
class ProvenEvidence:
    """The facts that evidence proves. Compare `context` and `entry` with the ones that you asked for."""

    context: str
    #: Of the context; above 1 after a restore or a fork.
    generation: int
    #: None for evidence of a context's size and root, as `converge-ledger prove --node` writes it.
    entry: ProvenEntry | None
    #: The state of the context in the log of logs. If set, `checkpoint` is of the log of logs.
    head: ContextHead | None
    #: The entry's content hash, or the hash of the head record.
    leaf_hash: bytes
    leaf_index: int
    checkpoint: Checkpoint
    #: The given keys whose signatures were verified, as `<name>+<key id>`; at least one.
    signers: tuple[str, ...]
    cosigners: tuple[Cosigner, ...]
    #: Signatures by keys that were not given. They count for nothing.
    unknown_signers: tuple[str, ...]
    stamp: Stamp | None = field(repr=False)

    @property
    def _has_hashed_origin(self) -> bool:
        return parse_hashed_origin(self.checkpoint.origin) is not None

    @property
    def checked(self) -> tuple[str, ...]:
        """The statements that were verified, in words."""
        subject = "this size and root of the context" if self.entry is None else "this entry, unchanged, at its place"
        statements = [f"{', '.join(self.signers)} signed a log that has {subject}"]
        if self.entry is not None and self.entry.payload is not None:
            statements.append("the given payload is the entry's")
        if self.cosigners:
            names = ", ".join(cosigner.name for cosigner in self.cosigners)
            statements.append(
                f"no other history of the context was cosigned under this origin by {names}"
                if self._has_hashed_origin
                else f"the log has only grown since it was first shown to {names}"
            )
        return tuple(statements)

    @property
    def not_checked(self) -> tuple[str, ...]:
        """The statements that this verification does not prove, in words."""
        statements = ["that the appended data is true or complete"]
        if self.entry is not None:
            statements += _not_checked_of(self.entry)
        if self.cosigners:
            statements.append("that the witnesses are independent of the operator")
            statements.append(
                "that the context was not changed before the witnesses first cosigned it"
                if self._has_hashed_origin
                else "that the log has no second history of the context: `export --with-node-log` finds one"
            )
            if self._has_hashed_origin:
                statements.append("that the context has not begun again since, under the origin of a later generation")
        else:
            statements.append("that the operator shows others the same history: no witness was checked")
        if self.generation > 1 if self._has_hashed_origin else "@" in self.checkpoint.origin:
            hint = "" if self._has_hashed_origin else ": require_cosigned_context notices those that were cosigned"
            statements.append(
                f"that no entries were lost before this generation of the log began, as in a restore{hint}"
            )
        if began_again(self.generation, self.checkpoint.origin):
            statements.append(
                f"that the context never had other entries: it began again, as generation {self.generation}"
            )
        if self.stamp is not None:
            statements.append(
                "the signature and time of the stamp: `converge-ledger verify --timestamp-ca` checks them"
            )
        statements += [f"the signature of {signer}, whose key was not given" for signer in self.unknown_signers]
        return tuple(statements)


def _not_checked_of(entry: ProvenEntry) -> list[str]:
    statements = ["the time in the entry, which is from the operator's clock", "that the entry was not erased later"]
    if entry.payload is None:
        statements.append("the payload: none was given to compare")
    if entry.metadata.get(TYPE_NAME) == PART_LIST_TYPE:
        statements.append("the parts of this large value: the entry only names them, and each has evidence of its own")
    return statements
