"""Verifies evidence files with a public key: no server, no network. Needs the extra `verify`.

proven = verify_evidence(Path("demo-1.tlog-proof"), keys=Path("demo.vkey"), payload="hello")
print(proven.context, proven.entry.sequence, proven.not_checked)
"""

from .._tlog.chain_file import UnprovenCause
from .._tlog.note import Checkpoint
from .._tlog.open_chain import ErasedCause
from .._tlog.opening import Stamp
from .._tlog.records import ContextHead
from .._tlog.refusal import VerificationError
from ._chain import ChainEntry, ProvenChain, verify_chain
from ._evidence import verify_evidence
from ._proven import Cosigner, ProvenEntry, ProvenEvidence

__all__ = [
    "ChainEntry",
    "Checkpoint",
    "ContextHead",
    "Cosigner",
    "ErasedCause",
    "ProvenChain",
    "ProvenEntry",
    "ProvenEvidence",
    "Stamp",
    "UnprovenCause",
    "VerificationError",
    "verify_chain",
    "verify_evidence",
]
