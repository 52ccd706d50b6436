"""Verifies one evidence file."""

from collections.abc import Iterable, Sequence

from .._tlog.evidence_file import parse_evidence
from .._tlog.keys import VerifierKey
from .._tlog.opening import open_evidence
from .._tlog.origin import began_again, ledger_name_of, parse_hashed_origin
from .._tlog.policy import Policy, parse_policy
from .._tlog.records import EntryRecord
from .._tlog.refusal import quote, refused
from ._proven import ProvenEntry, ProvenEvidence
from ._signatures import check_quorum, check_signature
from ._sources import Source, read_keys, read_payload, read_text


def verify_evidence(
    evidence: Source,
    *,
    keys: Source | Iterable[Source] = (),
    policy: Source | None = None,
    payload: Source | None = None,
    accept_generation: int | None = None,
    require_cosigned_context: bool = False,
) -> ProvenEvidence:
    """Returns the facts that evidence proves, or raises VerificationError. Each input is text, bytes or a Path.

    Args:
        evidence: A `.tlog-proof` file, as `prove` makes it.
        keys: The verifier keys that you trust, as `converge-ledger key CTX` prints them. Keys of other logs do no harm.
        policy: A tlog-policy. Its logs are trusted like `keys`, and its quorum of witnesses must have cosigned.
        payload: The claimed payload of the entry, to compare with the hash in the evidence.
        accept_generation: With a policy, a context whose generation is above that of its log is refused, unless this
            is that generation.
        require_cosigned_context: Refuses evidence unless the quorum of the policy has cosigned the context's own
            checkpoint, which rules out a second history.
    """
    file = parse_evidence(read_text(evidence, "evidence", "EVIDENCE_MALFORMED"))
    trust = Policy() if policy is None else parse_policy(read_text(policy, "policy", "POLICY_INVALID"))
    trusted_keys = [*read_keys(keys), *trust.logs]
    content = None if payload is None else read_payload(payload)
    cosigners = check_quorum(file.note, trust)
    opened = open_evidence(file, trusted_keys, content)
    for key, signature in opened.signatures.items():
        check_signature(key, file.note.text, signature)
    if require_cosigned_context:
        _check_cosigned_context(file.checkpoint.origin, trust, trusted_keys)
    is_accepted = policy is None or accept_generation == opened.generation
    if not is_accepted and began_again(opened.generation, file.checkpoint.origin):
        raise refused("GENERATION_NOT_ACCEPTED", f"the context began again, as generation {opened.generation}")
    signers = tuple(key.signer for key in opened.signatures)
    verified = {*signers, *(cosigner.signer for cosigner in cosigners)}
    subject = opened.subject
    return ProvenEvidence(
        context=subject.context,
        generation=opened.generation,
        entry=ProvenEntry(**vars(subject), payload=content) if isinstance(subject, EntryRecord) else None,
        head=opened.head,
        leaf_hash=opened.leaf_hash,
        leaf_index=opened.leaf_index,
        checkpoint=file.checkpoint,
        signers=signers,
        cosigners=cosigners,
        unknown_signers=tuple(line.signer for line in file.note.signatures if line.signer not in verified),
        stamp=opened.stamp,
    )


def _check_cosigned_context(origin: str, policy: Policy, keys: Sequence[VerifierKey]) -> None:
    """Raises unless two auditors with this policy and these keys cannot both accept contradicting histories."""
    if policy.can_be_met_twice:
        message = f"the quorum {policy.quorum} can be met for two histories at once"
        remedy = "give a policy whose quorum needs more than half of its witnesses"
        raise refused("POLICY_INVALID", message, field="policy", remedy=remedy)
    first, *others = dict.fromkeys(ledger_name_of(key.name) or key.name for key in keys)
    if others:
        message = f"the keys are of the ledgers {quote(first)} and {quote(others[0])}: each could have its own history"
        remedy = "give only keys of logs of logs that have one --log-name"
        raise refused("POLICY_INVALID", message, field="policy", remedy=remedy)
    if parse_hashed_origin(origin) is None:
        raise refused("CONTEXT_NOT_COSIGNED", "the checkpoint is not one that witnesses keep for this context")
