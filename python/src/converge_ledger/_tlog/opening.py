"""Checks that the parts of evidence fit each other and the given keys. Signatures are returned, not verified."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from hashlib import sha256

from .evidence_file import EvidenceFile
from .keys import VerifierKey, verifier_key
from .merkle import is_included, leaf_hash
from .note import parse_checkpoint, parse_note
from .origin import (
    context_origin,
    hashed_origin,
    ledger_name_of,
    parse_context_origin,
    parse_hashed_origin,
    parse_node_origin,
    split_generation,
)
from .records import ENTRY_HEADER, ContextHead, EntryRecord, parse_entry_record, parse_head_record
from .refusal import VerificationError, cause_of, mismatch, quote
from .timestamp import read_timestamp
from .two_steps import TWO_STEPS_HEADER, TwoSteps, parse_two_steps

_NAMES_SHOWN_MAX = 5


@dataclass(frozen=True)
class Stamp:
    """An RFC 3161 stamp of a checkpoint that covers the entry. The authority's signature is NOT verified."""

    #: Milliseconds since 1970. Anyone can have written this time.
    unverified_time_ms: int
    #: The signed note whose SHA-256 is stamped.
    checkpoint: str
    #: The TimeStampResp, as `openssl ts -verify` takes it.
    response: bytes


@dataclass(frozen=True)
class OpenedEvidence:
    """Evidence without contradictions. It counts once every one of `signatures` is verified."""

    subject: EntryRecord | ContextHead
    generation: int
    leaf_hash: bytes
    leaf_index: int
    #: By the given keys; at least one.
    signatures: dict[VerifierKey, bytes]
    #: The state of the context in the log of logs, if the evidence has one.
    head: ContextHead | None
    stamp: Stamp | None = None


def open_evidence(file: EvidenceFile, keys: Sequence[VerifierKey], payload: bytes | None = None) -> OpenedEvidence:
    """Raises VerificationError for the first contradiction."""
    if file.extra.startswith(TWO_STEPS_HEADER):
        return _open_two_steps(file, keys, payload)
    opened = _open_leaf(file, file.extra, keys)
    _compare_payload(opened.subject, payload)
    return opened


def _open_leaf(file: EvidenceFile, record: bytes, keys: Sequence[VerifierKey]) -> OpenedEvidence:
    index, checkpoint = file.leaf_index, file.checkpoint
    subject = _subject_of(record)
    key_name = _key_name_of(file, keys)
    generation = _generation_of(subject, checkpoint.origin, key_name)
    if isinstance(subject, EntryRecord) and subject.sequence != index + 1:
        raise mismatch("index", f"the record is of entry {subject.sequence}, and the proof is of entry {index + 1}")
    if not is_included(record, index, file.path, checkpoint.size, checkpoint.root):
        raise mismatch(
            "path",
            f"leaf {index} and its {len(file.path)} hashes do not lead to the root {checkpoint.root.hex()} "
            f"of the checkpoint, which has {checkpoint.size} leaves",
        )
    head = subject if isinstance(subject, ContextHead) else None
    return OpenedEvidence(subject, generation, leaf_hash(record), index, _signatures_by(keys, file, key_name), head)


def _open_two_steps(file: EvidenceFile, keys: Sequence[VerifierKey], payload: bytes | None) -> OpenedEvidence:
    steps = parse_two_steps(file.extra)
    head, entry = parse_head_record(steps.head_record), parse_entry_record(steps.entry_record)
    if entry.context != head.context:
        raise mismatch("record", f"the entry is of context {quote(entry.context)}, the head of {quote(head.context)}")
    index = entry.sequence - 1
    if not is_included(steps.entry_record, index, steps.path, head.size, head.root):
        raise mismatch("path", f"the entry and its {len(steps.path)} hashes do not lead to the root of its context")
    opened = _open_leaf(file, steps.head_record, [_as_node_key(key, file.checkpoint.origin, head) for key in keys])
    _compare_payload(entry, payload)
    stamp = _open_stamp(steps, file.leaf_index) if steps.is_stamped else None
    return replace(opened, subject=entry, leaf_hash=leaf_hash(steps.entry_record), leaf_index=index, stamp=stamp)


def _subject_of(record: bytes) -> EntryRecord | ContextHead:
    try:
        return parse_entry_record(record) if record.startswith(ENTRY_HEADER) else parse_head_record(record)
    except VerificationError as error:
        raise mismatch("record", cause_of(error)) from None


def _key_name_of(file: EvidenceFile, keys: Sequence[VerifierKey]) -> str:
    """Keys are named like the origin. A hashed origin is signed under the name of any log of logs of its ledger."""
    origin = file.checkpoint.origin
    ledger = parse_hashed_origin(origin)
    if ledger is None:
        return origin
    signers = (line.signer.partition("+")[0] for line in file.note.signatures)
    names = [name for name in signers if ledger_name_of(name) == ledger.name]
    given = {key.name for key in keys}
    return next((name for name in names if name in given), names[0] if names else origin)


def _generation_of(subject: EntryRecord | ContextHead, origin: str, key_name: str) -> int:
    if isinstance(subject, ContextHead):
        if parse_node_origin(origin) is None:
            raise mismatch("origin", f"the record is of a log of logs, and {quote(origin)} cannot be one")
        return subject.generation
    ledger = parse_hashed_origin(origin)
    if ledger is not None:
        if origin != hashed_origin(ledger, subject.context):
            fault = f"the record is of context {quote(subject.context)}, and the checkpoint has the hash of another"
            raise mismatch("origin", fault)
        # A context that has lost nothing in a restore keeps its origin, and the name of the key has the generation.
        node = parse_node_origin(key_name)
        return ledger.generation if ledger.generation > 1 or node is None else node.generation
    log = parse_context_origin(origin)
    if log is None or log.name != subject.context:
        raise mismatch(
            "origin", f"the record is of context {quote(subject.context)}, and the checkpoint is of {quote(origin)}"
        )
    return log.generation


def _as_node_key(key: VerifierKey, origin: str, head: ContextHead) -> VerifierKey:
    """A node signs all its logs with one key, so a context's key also verifies that context in the log of logs."""
    node = parse_node_origin(origin)
    # A later generation needs trust of its own.
    if node is None or node.generation > head.generation:
        return key
    is_of_context = key.name == context_origin(node.name, head.context, head.generation)
    return verifier_key(origin, key.public_key) if is_of_context else key


def _signatures_by(keys: Sequence[VerifierKey], file: EvidenceFile, origin: str) -> dict[VerifierKey, bytes]:
    own = {key.signer: key for key in reversed(keys) if key.name == origin}
    if not own:
        raise mismatch("key", f"the checkpoint is of {origin}, and {_given_instead(origin, keys)}")
    signatures: dict[VerifierKey, bytes] = {}
    for line in file.note.signatures:
        key = own.get(line.signer)
        if key in signatures:
            raise mismatch("key", f"{line.signer} signed twice")
        if key is not None:
            signatures[key] = line.signature
    if not signatures:
        signers = _listed([quote(line.signer) for line in file.note.signatures])
        raise mismatch("key", f"the checkpoint is signed by {signers}, and no such key was given")
    return signatures


def _given_instead(origin: str, keys: Sequence[VerifierKey]) -> str:
    if not keys:
        return "no key was given"
    names = list(dict.fromkeys(key.name for key in keys))
    log = split_generation(origin)
    if log is not None and any(name.partition("@")[0] == log.name for name in names):
        return (
            f"the key is of {_listed(names)}, which is named as another generation of the same log. "
            "A name proves nothing: this may be a restore, a fork or a forgery"
        )
    return f"the key is of {_listed(names)}"


def _listed(names: Sequence[str]) -> str:
    more = len(names) - _NAMES_SHOWN_MAX
    return ", ".join(names[:_NAMES_SHOWN_MAX]) + (f" and {more} more" if more > 0 else "")


def _compare_payload(subject: EntryRecord | ContextHead, payload: bytes | None) -> None:
    if payload is None:
        return
    if isinstance(subject, ContextHead):
        raise mismatch("payload", "the evidence is of a context, which has no payload")
    if len(payload) != subject.payload_bytes:
        message = f"the payload has {len(payload)} bytes, the entry's has {subject.payload_bytes}"
        start, surplus = payload[: subject.payload_bytes], payload[subject.payload_bytes :]
        if surplus in (b"\n", b"\r\n") and sha256(start).digest() == subject.payload_sha256:
            message += ": they differ only by a line break at the end, as echo and editors add one"
        raise mismatch("payload", message)
    digest = sha256(payload).digest()
    if digest != subject.payload_sha256:
        raise mismatch(
            "payload", f"the payload has SHA-256 {digest.hex()}, the entry's has {subject.payload_sha256.hex()}"
        )


def _open_stamp(steps: TwoSteps, head_index: int) -> Stamp:
    """Hashes alone lead from the entry to the stamped checkpoint, so its signers do not matter."""
    stamped = parse_checkpoint(parse_note(steps.stamped_checkpoint))
    if not is_included(steps.head_record, head_index, steps.stamp_path, stamped.size, stamped.root):
        raise mismatch("timestamp", "the stamped checkpoint does not have this state of the context")
    timestamp = read_timestamp(steps.stamp_response)
    if timestamp.digest != sha256(steps.stamped_checkpoint.encode()).digest():
        raise mismatch("timestamp", "the stamp is of another checkpoint")
    return Stamp(timestamp.time_ms, steps.stamped_checkpoint, steps.stamp_response)
