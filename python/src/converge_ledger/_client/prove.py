"""Makes evidence files, and fetches the keys that verify them."""

import time
from base64 import b64decode
from collections.abc import Sequence

from .._errors import LedgerError
from .._runtime import sleep
from .._tlog.evidence_file import format_evidence, parse_evidence
from .._tlog.keys import VerifierKey, parse_verifier_key
from .._tlog.limits import COUNT_MAX
from .._tlog.opening import open_evidence
from .._tlog.policy import parse_policy
from .._tlog.records import EntryRecord
from .._tlog.refusal import mismatch, quote
from .._wire.protobuf import Message
from .._wire.transport import Transport
from .arguments import checked_number, checked_seconds, checked_text

_SERVICE = "/converge.ledger.v1.IntegrityService/"
# Two rounds of the witnesses at their usual interval.
WITNESS_WAIT_SECONDS = 130.0
_WITNESS_POLL_SECONDS = 0.5


async def prove(
    transport: Transport,
    context: str,
    sequence: int,
    *,
    content_hash: bytes = b"",
    unwitnessed: bool = False,
    cosign_context: bool = False,
    wait_for_witnesses: float = WITNESS_WAIT_SECONDS,
) -> str:
    """Returns evidence of an entry, as `converge-ledger prove` writes it. Its hashes are checked, its signatures not.

    On a server with witnesses the call waits until they have cosigned the entry, unless `unwitnessed` is set. After
    `wait_for_witnesses` seconds it raises NOT_COSIGNED_YET. With `cosign_context` the witnesses cosign the context's
    own checkpoint at once, and a server without witnesses raises WITNESSES_OFF.
    """
    request = {
        "contextId": checked_text("context", context),
        "sequence": str(checked_number("sequence", sequence, 1, COUNT_MAX)),
    }
    deadline = time.monotonic() + checked_seconds("wait_for_witnesses", wait_for_witnesses)
    if cosign_context:
        cosigned: Message | None = await with_cosigned_context(transport, {**request, "unwitnessed": unwitnessed})
    else:
        cosigned = None if unwitnessed else await when_cosigned(transport, request, deadline)
    if cosigned is not None:
        text: str = cosigned.get("evidence", "")
        keys = parse_policy(cosigned.get("policy", "")).logs
    else:
        text = _evidence_of(await transport.call(_SERVICE + "ProveInclusion", {**request, "checkpoint": True}))
        keys = [parse_verifier_key(key) for key in await verifier_keys(transport, context)]
    _check(text, keys, context, sequence, content_hash)
    return text


async def verifier_keys(transport: Transport, context: str | None = None) -> list[str]:
    """Returns the verifier keys of a context, or without one of the node's log of logs, newest first."""
    request: Message = {"nodeLog": True} if context is None else {"contextId": checked_text("context", context)}
    return list((await transport.call(_SERVICE + "GetVerifierKeys", request)).get("verifierKeys", ()))


async def with_cosigned_context(transport: Transport, request: Message) -> Message:
    return await transport.call(_SERVICE + "ProveCosigned", {**request, "cosignContext": True})


async def when_cosigned(transport: Transport, request: Message, deadline: float) -> Message | None:
    """Returns None if the server has no witnesses."""
    while True:
        try:
            return await transport.call(_SERVICE + "ProveCosigned", request)
        except LedgerError as error:
            if error.reason == "WITNESSES_OFF":
                return None
            seconds_left = deadline - time.monotonic()
            if error.reason != "NOT_COSIGNED_YET" or seconds_left <= 0:
                raise
        await sleep(min(_WITNESS_POLL_SECONDS, seconds_left))


def _evidence_of(answer: Message) -> str:
    proof = answer.get("proof", {})
    path = map(b64decode, proof.get("hashes", ()))
    record = b64decode(answer.get("record", ""))
    return format_evidence(record, int(proof.get("leafIndex", 0)), path, answer.get("checkpoint", ""))


def _check(text: str, keys: Sequence[VerifierKey], context: str, sequence: int, content_hash: bytes) -> None:
    opened = open_evidence(parse_evidence(text), keys)
    subject = opened.subject
    if not isinstance(subject, EntryRecord) or (subject.context, subject.sequence) != (context, sequence):
        raise mismatch("record", f"the server proved something other than entry {sequence} of {quote(context)}")
    if content_hash and content_hash != opened.leaf_hash:
        raise mismatch("record", f"the server has another entry at {sequence} of {quote(context)}")
