"""Verifies evidence of a chain of causes."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from functools import partial

from .._client.cause import Cause
from .._tlog.chain_file import UnprovenCause, check_bound, parse_chain
from .._tlog.evidence_file import parse_evidence
from .._tlog.limits import CHAIN_BYTES_MAX, CHAIN_ENTRIES_MAX
from .._tlog.open_chain import ContextTree, ErasedCause, open_chain
from .._tlog.records import parse_entry_record
from .._tlog.refusal import VerificationError, mismatch, quote, refused
from .._tlog.two_steps import TWO_STEPS_HEADER, parse_two_steps
from ._evidence import verify_evidence
from ._proven import ProvenEntry, ProvenEvidence
from ._sources import Source, read_payload, read_text

_NAMES_SHOWN_MAX = 10


@dataclass(frozen=True)
class ChainEntry(ProvenEntry):
    """An entry of a chain. It always has its payload."""

    content_hash: bytes
    causes: tuple[Cause, ...]


@dataclass(frozen=True)
class ProvenChain:
    """The facts that evidence of a chain proves. Compare `subject` with the entry that you asked for."""

    #: The subject, then its causes by their distance from it.
    entries: tuple[ChainEntry, ...]
    erased: tuple[ErasedCause, ...]
    unproven: tuple[UnprovenCause, ...]
    #: The verified evidence of each context: its checkpoint, signers, cosigners and generation.
    contexts: tuple[ProvenEvidence, ...]

    @property
    def subject(self) -> ChainEntry:
        return self.entries[0]

    @property
    def complete(self) -> bool:
        return not self.unproven

    @property
    def checked(self) -> tuple[str, ...]:
        """The statements that were verified, in words."""
        statements = [
            "the operator has signed each entry, unchanged, at its place in one history of its context",
            "the author of each entry named these causes, and each proven cause existed before the entry that names it",
        ]
        if self.complete:
            statements.append("no cause that these entries name is left out")
        return tuple(statements)

    @property
    def not_checked(self) -> tuple[str, ...]:
        """The statements that this verification does not prove, in words."""
        statements = ["that the named causes were the true reasons, or the only ones"]
        if self.unproven:
            statements.append("the unproven causes, their own causes, and the prover's reasons for leaving them out")
        if self.erased:
            statements.append("the contents, Lamport times and causes of the erased entries")
        statements.append("the times in the entries, which are from the operator's clock")
        statements.append("that no entry was erased later")
        statements += [text for context in self.contexts for text in replace(context, entry=None).not_checked]
        return tuple(dict.fromkeys(statements))


def verify_chain(
    evidence: Source,
    *,
    keys: Source | Iterable[Source] = (),
    policy: Source | None = None,
    payload: Source | None = None,
    accept_generation: int | Mapping[str, int] | None = None,
    require_cosigned_context: bool = False,
    accept_incomplete: bool = False,
) -> ProvenChain:
    """Returns the facts that a file of `prove --with-causes` proves, or raises VerificationError.

    The arguments are those of `verify_evidence`, and apply to every context.

    Args:
        payload: The claimed payload of the subject.
        accept_generation: A number applies to every context. If only some began again, give generations by context id.
        accept_incomplete: Returns a chain with unproven causes instead of raising CHAIN_INCOMPLETE.
    """
    file = parse_chain(read_text(evidence, "evidence", "EVIDENCE_MALFORMED", CHAIN_BYTES_MAX))
    check_bound(len(file.evidence), CHAIN_ENTRIES_MAX, "contexts")
    # Each erased entry may bring a record of its own.
    check_bound(len(file.entries) + len(file.erased), 2 * CHAIN_ENTRIES_MAX, "entries and records")
    sources = keys if isinstance(keys, Iterable) and not isinstance(keys, str | bytes) else [keys]
    verify = partial(
        verify_evidence,
        keys=[read_text(source, "keys", "VERIFIER_KEY_INVALID") for source in sources],
        policy=None if policy is None else read_text(policy, "policy", "POLICY_INVALID"),
        require_cosigned_context=require_cosigned_context,
        accept_generation=accept_generation,
    )
    contexts = tuple(_verify_context(verify, text) for text in file.evidence)
    chain = open_chain(file, map(_tree_of, contexts))
    if payload is not None and read_payload(payload) != chain.entries[0].payload:
        raise mismatch("payload", "the given payload is not that of the subject")
    if chain.unproven and not accept_incomplete:
        names = ", ".join(quote(str(cause)) for cause in chain.unproven[:_NAMES_SHOWN_MAX])
        more = len(chain.unproven) - _NAMES_SHOWN_MAX
        names += f" and {more} more" if more > 0 else ""
        raise refused("CHAIN_INCOMPLETE", f"the chain is incomplete: it does not prove {names}")
    entries = tuple(
        ChainEntry(
            **vars(each.record), payload=each.payload, content_hash=each.link.content_hash, causes=(*each.causes,)
        )
        for each in chain.entries
    )
    return ProvenChain(entries, tuple(chain.erased), tuple(chain.unproven), contexts)


def _verify_context(verify: Callable[[str], ProvenEvidence], text: str) -> ProvenEvidence:
    try:
        return verify(text)
    except VerificationError as error:
        context = _claimed_context(text)
        if context is None:
            raise
        raise replace(error, message=f"context {quote(context)}: {error.message}") from None


def _claimed_context(text: str) -> str | None:
    try:
        extra = parse_evidence(text).extra
        record = parse_two_steps(extra).entry_record if extra.startswith(TWO_STEPS_HEADER) else extra
        return parse_entry_record(record).context
    except VerificationError:
        return None


def _tree_of(proven: ProvenEvidence) -> ContextTree:
    if proven.entry is None:
        fault = f"the evidence of context {quote(proven.context)} is of no entry"
        raise refused("EVIDENCE_MISMATCH", fault, field="context")
    state = proven.head or proven.checkpoint
    return ContextTree(Cause(proven.context, proven.entry.sequence, proven.leaf_hash), state.size, state.root)
