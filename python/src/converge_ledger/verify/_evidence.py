"""Verifies one evidence file."""

from collections.abc import Iterable, Mapping, Sequence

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
    accept_generation: int | Mapping[str, int] | None = None,
    require_cosigned_context: bool = False,
) -> ProvenEvidence:
    """Returns the facts that evidence proves, or raises VerificationError. Each input is text, bytes or a Path.

    Args:
        evidence: A `.tlog-proof` file, as `prove` makes it.
        keys: The verifier keys that you trust, as `converge-ledger key CTX` prints them. Keys of other logs do no harm.
        policy: A tlog-policy. Its logs are trusted like `keys`, and its quorum of witnesses must have cosigned.
        payload: The claimed payload of the entry, to compare with the hash in the evidence.
        accept_generation: With a policy, a context that began again is refused unless this is its generation. A context
            with an accepted generation passes in no other. A mapping has generations by context id.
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
    if policy is not None:
        context = opened.subject.context
        accepted = accept_generation.get(context) if isinstance(accept_generation, Mapping) else accept_generation
        _check_generation(opened.generation, file.checkpoint.origin, accepted)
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


def _check_generation(generation: int, origin: str, accepted: int | None) -> None:
    """Each value of `accepted` admits one origin at the witnesses, and so one history."""
    if began_again(generation, origin):
        if accepted != generation:
            raise refused("GENERATION_NOT_ACCEPTED", f"the context began again, as generation {generation}")
        return
    # The key of a later generation can sign the superseded history again, but only under the first origin.
    hashed = parse_hashed_origin(origin)
    shown = generation if hashed is None else hashed.generation
    if accepted is not None and accepted != shown:
        message = (
            f"the evidence has the history of generation {shown}, and generation {accepted} is accepted: "
            "it may be a superseded history"
        )
        remedy = "accept a generation only for a context that began again; in a chain, as {context: generation}"
        raise refused("GENERATION_NOT_ACCEPTED", message, remedy=remedy)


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
