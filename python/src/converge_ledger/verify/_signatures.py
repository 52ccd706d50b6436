"""The Ed25519 signatures of logs and witnesses: https://c2sp.org/tlog-cosignature"""

from .._tlog.keys import VerifierKey
from .._tlog.note import Note
from .._tlog.policy import Policy
from .._tlog.refusal import refused
from ._proven import Cosigner

try:
    from cryptography.exceptions import InvalidSignature
    from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
except ImportError as error:
    raise ImportError(
        "converge_ledger.verify needs the package cryptography for Ed25519: "
        "install converge-ledger with the extra `verify`, as converge-ledger[verify]",
        name="cryptography",
    ) from error

_TIME_BYTES = 8


def check_signature(key: VerifierKey, text: str, signature: bytes) -> None:
    try:
        Ed25519PublicKey.from_public_bytes(key.public_key).verify(signature, text.encode())
    except InvalidSignature:
        message = f"the signature of {key.signer} is not over this checkpoint: one of the two was changed"
        raise refused("SIGNATURE_INVALID", message, field="signature") from None


def check_quorum(note: Note, policy: Policy) -> tuple[Cosigner, ...]:
    """Returns the witnesses of the policy that have cosigned. Raises SIGNATURE_INVALID or QUORUM_NOT_MET."""
    cosigners: dict[str, Cosigner] = {}
    for line in note.signatures:
        name = next((name for name, key in policy.witnesses.items() if key.signer == line.signer), None)
        if name is None:
            continue
        seconds = int.from_bytes(line.signature[:_TIME_BYTES], "big")
        signed = f"cosignature/v1\ntime {seconds}\n{note.text}"
        check_signature(policy.witnesses[name], signed, line.signature[_TIME_BYTES:])
        cosigners[name] = Cosigner(name, line.signer, seconds)
    if not policy.is_met_by(cosigners):
        signers = f"only {', '.join(cosigners)}" if cosigners else "no witness of the policy"
        message = f"the checkpoint is cosigned by {signers}, and the quorum is {policy.quorum}"
        raise refused("QUORUM_NOT_MET", message, field="policy")
    return tuple(cosigners.values())
