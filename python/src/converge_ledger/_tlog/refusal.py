"""The error for evidence that is refused."""

import json
from typing import Literal

from .._errors import LedgerError

Part = Literal["record", "origin", "index", "path", "key", "payload", "timestamp"]

_KEEP_BYTES = "get the file again, and keep its bytes as they are"
_DISTRUST = "do not trust this evidence; ask for it again"
#: By reason: the code and the usual remedy.
_REASONS = {
    "EVIDENCE_MALFORMED": ("INVALID_ARGUMENT", _KEEP_BYTES),
    "NOTE_MALFORMED": ("INVALID_ARGUMENT", _KEEP_BYTES),
    "CHECKPOINT_MALFORMED": ("INVALID_ARGUMENT", _KEEP_BYTES),
    "RECORD_MALFORMED": ("INVALID_ARGUMENT", _DISTRUST),
    "TIMESTAMP_MALFORMED": ("INVALID_ARGUMENT", _DISTRUST),
    "VERIFIER_KEY_INVALID": ("INVALID_ARGUMENT", "copy the whole line that the signer's `converge-ledger key` prints"),
    "POLICY_INVALID": ("INVALID_ARGUMENT", "correct the policy; https://c2sp.org/tlog-policy has the format"),
    "EVIDENCE_MISMATCH": ("FAILED_PRECONDITION", _DISTRUST),
    "CHAIN_TOO_LARGE": ("INVALID_ARGUMENT", "prove a part of the chain, with depth or limit"),
    "CHAIN_INCOMPLETE": ("FAILED_PRECONDITION", "ask for evidence of these entries, or give accept_incomplete"),
    "SIGNATURE_INVALID": ("FAILED_PRECONDITION", _DISTRUST),
    "GENERATION_NOT_ACCEPTED": (
        "FAILED_PRECONDITION",
        "ask the operator which entries it lost, then give accept_generation; for a chain, as {context: generation}",
    ),
    "CONTEXT_NOT_COSIGNED": ("FAILED_PRECONDITION", "ask for evidence that was made with cosign_context"),
    "QUORUM_NOT_MET": ("FAILED_PRECONDITION", "ask a server whose --witness-policy has these witnesses for evidence"),
}
_REMEDIES_OF_PARTS = {
    "key": "a key carries the name of its log: use the one that `converge-ledger key CTX` prints for this context, "
    "or `converge-ledger key` for a log of logs, and take it only from a source that you trust",
    "payload": "give the bytes of the entry exactly as they are stored, such as entry.payload",
}
_QUOTE_LENGTH_MAX = 64


class VerificationError(LedgerError):
    """Evidence proves nothing. `reason` names the kind of fault; for EVIDENCE_MISMATCH `field` names the part."""


def refused(
    reason: str, message: str, *, field: str | None = None, remedy: str | None = None, limit: int | None = None
) -> VerificationError:
    code, usual_remedy = _REASONS[reason]
    remedy = remedy or usual_remedy
    limit_text = None if limit is None else str(limit)
    return VerificationError(
        f"{message}; {remedy}", code=code, reason=reason, remedy=remedy, field=field, limit=limit_text
    )


def mismatch(part: Part, message: str) -> VerificationError:
    return refused("EVIDENCE_MISMATCH", message, field=part, remedy=_REMEDIES_OF_PARTS.get(part))


def cause_of(error: VerificationError) -> str:
    """Returns the message without its remedy."""
    return error.message.removesuffix(f"; {error.remedy}")


def quote(text: str) -> str:
    """Returns the start of untrusted text in a form that is safe to print."""
    return json.dumps(text if len(text) <= _QUOTE_LENGTH_MAX else text[:_QUOTE_LENGTH_MAX] + "...")
