"""Checks the entries and links of a chain, given the state of each context."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from hashlib import sha256

from .._client.cause import Cause, parse_causes
from .._wire.schemas import CAUSES_NAME
from .chain_file import ChainFile, EntryLine, ErasedLine, UnprovenCause, check_bound
from .erasure_record import recorded_erasure
from .limits import CHAIN_ENTRIES_MAX
from .merkle import has_leaf, leaf_hash
from .records import EntryRecord, parse_entry_record
from .refusal import VerificationError, quote, refused


@dataclass(frozen=True)
class ContextTree:
    """The signed state of a context, and the entry that its evidence is of."""

    entry: Cause
    size: int
    root: bytes


@dataclass(frozen=True)
class OpenedEntry:
    link: Cause
    record: EntryRecord
    payload: bytes
    causes: list[Cause]


@dataclass(frozen=True, slots=True, kw_only=True)
class ErasedCause(Cause):
    """A cause whose hash is at its place in the context, and that a later entry of the context records as erased."""

    record_sequence: int
    erased_at_ns: int
    by: str
    reason: str


@dataclass(frozen=True)
class OpenedChain:
    #: The subject, then its causes by their distance from it.
    entries: list[OpenedEntry]
    erased: list[ErasedCause] = field(default_factory=list)
    unproven: list[UnprovenCause] = field(default_factory=list)


_Member = OpenedEntry | ErasedCause | UnprovenCause


def open_chain(file: ChainFile, trees: Iterable[ContextTree]) -> OpenedChain:
    """Raises VerificationError for the first contradiction."""
    contexts: dict[str, ContextTree] = {}
    for tree in trees:
        if tree.entry.context in contexts:
            raise _mismatch("context", f"the file has evidence of context {quote(tree.entry.context)} twice")
        contexts[tree.entry.context] = tree
    members: dict[Cause, _Member] = {}
    stored: dict[str, OpenedEntry] = {}

    def add(link: Cause, member: _Member) -> None:
        if link in members:
            raise _mismatch("unrelated", f"the file has {_name(link)} twice")
        members[link] = member

    for line in file.entries:
        entry = _open_entry(line)
        _check_path(entry.link, line.path, contexts)
        add(entry.link, entry)
        stored[str(entry.link)] = entry
    for erased in file.erased:
        _check_path(erased.cause, erased.path, contexts)
        add(erased.cause, _erased_cause(erased, stored))
    for cause in file.unproven:
        add(Cause(cause.context, cause.sequence, cause.content_hash), cause)

    subject = stored.get(str(file.subject))
    if subject is None:
        raise _mismatch("link", f"the file lacks its subject {_name(file.subject)}")
    chain, reached = _follow(subject, members)
    reached.update(stored[f"{cause.context}@{cause.record_sequence}"].link for cause in chain.erased)
    for link in members:
        if link not in reached:
            raise _mismatch("unrelated", f"the file has {_name(link)}, which no entry of the chain names as a cause")
    for tree in contexts.values():
        if not isinstance(members.get(tree.entry), OpenedEntry):
            raise _mismatch("unrelated", f"the file has evidence of {_name(tree.entry)}, which is not in the chain")
    return chain


def _open_entry(line: EntryLine) -> OpenedEntry:
    record = parse_entry_record(line.record)
    link = Cause(record.context, record.sequence, leaf_hash(line.record))
    if (len(line.payload), sha256(line.payload).digest()) != (record.payload_bytes, record.payload_sha256):
        raise _mismatch("payload", f"the payload of {_name(link)} is not the one that its record names")
    return OpenedEntry(link, record, line.payload, parse_causes(record.metadata.get(CAUSES_NAME, "")))


def _check_path(link: Cause, path: Sequence[bytes], contexts: Mapping[str, ContextTree]) -> None:
    tree = contexts.get(link.context)
    if tree is None:
        raise _mismatch("context", f"the file has no evidence of the context of {_name(link)}")
    if not has_leaf(link.content_hash, link.sequence - 1, path, tree.size, tree.root):
        raise _mismatch("path", f"{_name(link)} and its hashes do not lead to the signed root of its context")


def _erased_cause(line: ErasedLine, stored: Mapping[str, OpenedEntry]) -> ErasedCause:
    cause = line.cause
    entry = stored.get(f"{cause.context}@{line.record_sequence}")
    erasure = (
        None
        if entry is None
        else recorded_erasure(line.record_sequence, entry.record.key, entry.record.metadata, entry.payload)
    )
    if erasure is None or cause.sequence not in erasure.sequences:
        raise _mismatch("erasure", f"{_name(cause)} is listed as erased, and the file has no record of that erasure")
    return ErasedCause(
        cause.context,
        cause.sequence,
        cause.content_hash,
        record_sequence=line.record_sequence,
        erased_at_ns=erasure.erased_at_ns,
        by=erasure.by,
        reason=erasure.reason,
    )


def _follow(subject: OpenedEntry, members: Mapping[Cause, _Member]) -> tuple[OpenedChain, set[Cause]]:
    """Follows every link from the subject, the nearest first."""
    chain, reached = OpenedChain([subject]), {subject.link}
    for effect in chain.entries:
        for cause in effect.causes:
            member = members.get(cause)
            if member is None:
                fault = f"{_name(effect.link)} names {_name(cause)} as a cause, and the file has no such entry"
                raise _mismatch("link", fault)
            if isinstance(member, OpenedEntry) and member.record.lamport >= effect.record.lamport:
                fault = f"the Lamport time of {_name(cause)} is not below that of its effect {_name(effect.link)}"
                raise _mismatch("lamport", fault)
            if cause in reached:
                continue
            reached.add(cause)
            if isinstance(member, OpenedEntry):
                chain.entries.append(member)
            elif isinstance(member, ErasedCause):
                chain.erased.append(member)
            else:
                chain.unproven.append(member)
            check_bound(len(chain.entries) + len(chain.erased), CHAIN_ENTRIES_MAX, "entries")
    return chain, reached


def _name(cause: Cause) -> str:
    return quote(str(cause))


def _mismatch(part: str, message: str) -> VerificationError:
    return refused("EVIDENCE_MISMATCH", message, field=part)
