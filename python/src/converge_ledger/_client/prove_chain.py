"""Makes evidence of an entry and of all entries that led to it."""

import time
from dataclasses import dataclass, field
from hashlib import sha256

from .._errors import client_error
from .._tlog.chain_file import ChainFile, Claim, EntryLine, ErasedLine, UnprovenCause, format_chain
from .._tlog.evidence_file import parse_evidence
from .._tlog.limits import CHAIN_ENTRIES_MAX
from .._tlog.open_chain import ContextTree, open_chain
from .._tlog.opening import open_evidence
from .._tlog.policy import parse_policy
from .._tlog.records import ENTRY_HEADER
from .._wire.transport import Transport
from .arguments import checked_seconds
from .cause import Cause
from .cause_graph import CauseGraph
from .chain_reader import ChainReader, Place, in_batches
from .entry import Entry
from .prove import when_cosigned, with_cosigned_context
from .reads import Reader
from .why import why

_PROVE_COSIGNED = "/converge.ledger.v1.IntegrityService/ProveCosigned"


@dataclass(frozen=True, slots=True)
class ChainEvidence:
    text: str = field(repr=False)
    """The file, as `converge-ledger prove --with-causes` writes it."""
    unproven: list[UnprovenCause]
    """The causes that the file does not prove. With any, verification needs `accept_incomplete`."""

    @property
    def complete(self) -> bool:
        return not self.unproven


@dataclass
class _Members:
    #: The subject first. Erasure records are among them.
    entries: dict[Place, Entry]
    #: With the sequence of its record.
    erased: dict[Cause, int] = field(default_factory=dict)
    unproven: list[UnprovenCause] = field(default_factory=list)


async def prove_chain(
    transport: Transport,
    reads: Reader,
    start: Cause,
    *,
    depth: int | None,
    limit: int | None,
    unwitnessed: bool,
    cosign_context: bool,
    wait_for_witnesses: float,
) -> ChainEvidence:
    """The hashes of the result are checked, its signatures not."""
    wait_seconds = checked_seconds("wait_for_witnesses", wait_for_witnesses)
    depth, limit = (CHAIN_ENTRIES_MAX if bound is None else bound for bound in (depth, limit))
    walk = await why(transport, start, False, depth, limit)
    reader = ChainReader(transport, reads)
    places = [(each.context, each.sequence) for each in walk if each.state in ("stored", "erased")]
    await reader.read(places + [(each.context, each.erased.record_sequence) for each in walk if each.erased])
    members = await _members_of(_subject(start, reader), walk, reader)
    deadline = time.monotonic() + wait_seconds

    async def prove_context(place: Place) -> tuple[str, ContextTree]:
        """Evidence in two steps also without witnesses, so that one key of each node verifies all contexts."""
        request = {"contextId": place[0], "sequence": str(place[1]), "unwitnessed": unwitnessed}
        if cosign_context:
            answer = await with_cosigned_context(transport, request)
        else:
            cosigned = await when_cosigned(transport, request, deadline)
            answer = cosigned or await transport.call(_PROVE_COSIGNED, {**request, "unwitnessed": True})
        file = parse_evidence(answer["evidence"])
        opened = open_evidence(file, parse_policy(answer["policy"]).logs)
        state = opened.head or file.checkpoint
        return answer["evidence"], ContextTree(Cause(*place, opened.leaf_hash), state.size, state.root)

    # The tree that has a context's newest entry has the others too.
    newest: dict[str, int] = {}
    for context, sequence in members.entries:
        newest[context] = max(sequence, newest.get(context, 0))
    proven = await in_batches([*newest.items()], prove_context)
    erased_places = [(cause.context, cause.sequence) for cause in members.erased]
    paths = await reader.paths(
        [*members.entries, *erased_places], {tree.entry.context: tree.size for _, tree in proven}
    )
    file = ChainFile(
        Cause(start.context, start.sequence),
        [text for text, _ in proven],
        [EntryLine(_record_of(entry), entry.payload, paths[place]) for place, entry in members.entries.items()],
        [ErasedLine(cause, record, paths[cause.context, cause.sequence]) for cause, record in members.erased.items()],
        members.unproven,
    )
    return ChainEvidence(format_chain(file), open_chain(file, (tree for _, tree in proven)).unproven)


def _subject(start: Cause, reader: ChainReader) -> Entry:
    entry = reader.entries.get((start.context, start.sequence))
    if entry is None:
        raise client_error("NOT_FOUND", f"there is no entry {str(start)!r} now", "try again", reason="ENTRY_UNKNOWN")
    if entry.erased is not None:
        fact = f"{str(start)!r} was erased, and its causes with it"
        remedy = f"prove its erasure record, entry {entry.erased.record_sequence}"
        raise client_error("FAILED_PRECONDITION", fact, remedy, reason="ENTRY_ERASED")
    return entry


async def _members_of(subject: Entry, walk: CauseGraph, reader: ChainReader) -> _Members:
    """Follows the links of the entries as they were read: one may have been erased since the walk."""
    claims: dict[Cause, Claim] = {}
    for each in walk:
        claim: Claim = "unavailable" if each.state == "stored" or each.state == "erased" else each.state
        claims[Cause(each.context, each.sequence, each.content_hash)] = claim
    members, seen = _Members({}), set[Cause]()
    entries, records = [subject], list[Entry]()
    for effect in entries:
        for cause in effect.causes:
            if cause in seen:
                continue
            seen.add(cause)
            found = reader.entries.get((cause.context, cause.sequence)) if cause in claims else None
            read = found if found is not None and found.content_hash == cause.content_hash else None
            if read is not None and read.erased is None:
                entries.append(read)
            elif read and read.erased and (record := await reader.erasure_record(read, read.erased.record_sequence)):
                members.erased[cause] = record.sequence
                records.append(record)
            else:
                claim = claims.get(cause, "beyond-bound")
                members.unproven.append(UnprovenCause(cause.context, cause.sequence, cause.content_hash, claim=claim))
    members.entries = {(entry.context, entry.sequence): entry for entry in entries + records}
    return members


def _record_of(entry: Entry) -> bytes:
    """docs/reference/evidence-format.md has the layout."""

    def texts(*values: str) -> bytes:
        return b"".join(len(data).to_bytes(4, "big") + data for data in map(str.encode, values))

    numbers = (entry.sequence, entry.appended_at_ns, entry.lamport)
    parts = [ENTRY_HEADER, texts(entry.context, entry.id, entry.key), *(each.to_bytes(8, "big") for each in numbers)]
    parts += [len(entry.metadata).to_bytes(4, "big"), *(texts(*pair) for pair in sorted(entry.metadata.items()))]
    return b"".join([*parts, len(entry.payload).to_bytes(8, "big"), sha256(entry.payload).digest()])
