"""Verifies evidence files with a public key: no server, no network. Needs the extra `verify`.

proven = verify_evidence(Path("demo-1.tlog-proof"), keys=Path("demo.vkey"), payload="hello")
print(proven.context, proven.entry.sequence, proven.not_checked)
"""

from .._tlog.note import Checkpoint
from .._tlog.opening import Stamp
from .._tlog.records import ContextHead
from .._tlog.refusal import VerificationError
from ._evidence import verify_evidence
from ._proven import Cosigner, ProvenEntry, ProvenEvidence

__all__ = [
    "Checkpoint",
    "ContextHead",
    "Cosigner",
    "ProvenEntry",
    "ProvenEvidence",
    "Stamp",
    "VerificationError",
    "verify_evidence",
]
