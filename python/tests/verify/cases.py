"""The cases of test/vectors/evidence.json, and verdicts in the form of that file."""

import base64
from dataclasses import asdict
from typing import Any

from converge_ledger.verify import ProvenEvidence, VerificationError, verify_evidence
from vectors.files import read_vectors

Case = dict[str, Any]

CASES: dict[str, Case] = {case["name"]: case for case in read_vectors("evidence")["cases"]}
ENTRY = CASES["an entry, written by release 5327396"]
HEAD = CASES["a context in the log of logs, written by release 5327396"]
STAMPED = CASES["cosigned and stamped, written by release 5327396"]


def verify_case(case: Case, **changes: Any) -> ProvenEvidence:
    payload = base64.b64decode(case["payload"]) if "payload" in case else None
    given = {"evidence": case["evidence"], "keys": case.get("keys", ()), "policy": case.get("policy")}
    given["accept_generation"] = case.get("accept_generation")
    given["require_cosigned_context"] = case.get("require_cosigned_context", False)
    return verify_evidence(**{**given, "payload": payload, **changes})


def verdict(case: Case, **changes: Any) -> dict[str, Any]:
    try:
        return {"proven": _facts(verify_case(case, **changes))}
    except VerificationError as error:
        return {"refused": f"{error.reason} {error.field}" if error.reason == "EVIDENCE_MISMATCH" else error.reason}


def _facts(proven: ProvenEvidence) -> dict[str, Any]:
    entry, head = proven.entry, proven.head
    facts = {
        "context": proven.context,
        "generation": proven.generation,
        "head": head and {"size": head.size, "root": head.root.hex()},
        "leaf_hash": proven.leaf_hash.hex(),
        "leaf_index": proven.leaf_index,
        "checkpoint": {**asdict(proven.checkpoint), "root": proven.checkpoint.root.hex()},
        "signers": list(proven.signers),
        "cosigners": [[cosigner.name, cosigner.signer, cosigner.seconds] for cosigner in proven.cosigners],
        "unknown_signers": list(proven.unknown_signers),
        "stamp_time_ms": proven.stamp and proven.stamp.unverified_time_ms,
    }
    if entry is not None:
        facts["entry"] = {
            **{name: getattr(entry, name) for name in ("id", "key", "sequence", "metadata", "payload_bytes")},
            "appended_at_ns": str(entry.appended_at_ns),
            "lamport": str(entry.lamport),
            "payload_sha256": entry.payload_sha256.hex(),
        }
    return {name: value for name, value in facts.items() if value is not None}
