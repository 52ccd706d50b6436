"""Evidence from real servers, compared with the executable's `prove`, `key` and `verify`."""

import base64
import json
import random
import subprocess
from collections.abc import Callable
from pathlib import Path
from typing import Any
from urllib.request import ProxyHandler, build_opener

import pytest

from converge_ledger import AsyncLedger, Cause, Ledger, LedgerError
from converge_ledger._client.prove import prove, verifier_keys
from converge_ledger._runtime import run_blocking
from converge_ledger._wire.transport import Message
from converge_ledger.verify import VerificationError, verify_evidence
from support.server import EXECUTABLE, Server, plain_environment
from verify.cases import ENTRY, verdict


def test_an_entry_may_be_a_receipt_a_hit_or_a_reference(ledger: Ledger, prefix: str) -> None:
    context = f"{prefix}notes"
    receipt = ledger.append(context, "note", "parcel")
    evidence, keys = ledger.prove(context, 1), ledger.keys(context)
    for entry in (receipt, ledger.search("parcel", prefix=prefix)[0], f"{context}@1"):
        assert verify_evidence(ledger.prove(entry), keys=keys, payload="parcel").leaf_hash == receipt.content_hash
    with pytest.raises(VerificationError, match="another entry"):
        ledger.prove(Cause(context, 1, bytes(32)))
    with pytest.raises(VerificationError, match="only by a line break"):
        verify_evidence(evidence, keys=keys, payload="parcel\n")
    with pytest.raises(VerificationError, match="has 6;"):
        verify_evidence(evidence, keys=keys, payload="marcel\n")
    unencoded: Any = {"text": "parcel"}
    with pytest.raises(TypeError, match=r"entry\.payload"):
        verify_evidence(evidence, keys=keys, payload=unencoded)


async def test_evidence_and_keys_are_those_of_the_executable(
    async_ledger: AsyncLedger, server: Server, prefix: str
) -> None:
    context, transport = f"{prefix}é ~@1", async_ledger._transport
    receipts = [await async_ledger.append(context, "facts", {"n": n}, metadata={"run": "7"}) for n in range(3)]
    keys = await verifier_keys(transport, context)
    assert keys == server.run("key", context).split()
    assert await verifier_keys(transport) == server.run("key").split()
    assert await prove(transport, context, 2) == server.run("prove", f"{context}@2")
    for n, receipt in enumerate(receipts):
        proven = verify_evidence(await prove(transport, context, n + 1), keys=keys, payload=f'{{"n":{n}}}')
        assert proven.entry is not None
        assert (proven.context, proven.leaf_hash) == (context, receipt.content_hash)
        assert (proven.entry.json(), proven.entry.time, proven.entry.metadata) == ({"n": n}, receipt.time, {"run": "7"})


async def test_erased_entry_has_only_earlier_evidence(async_ledger: AsyncLedger, prefix: str) -> None:
    context, transport = f"{prefix}erased", async_ledger._transport
    await async_ledger.append(context, "secret", "text")
    earlier, keys = await prove(transport, context, 1), await verifier_keys(transport, context)
    erasure = await async_ledger.erase(context, 1, reason="asked")
    with pytest.raises(LedgerError) as caught:
        await prove(transport, context, 1)
    assert caught.value.reason == "ENTRY_ERASED"
    assert "that the entry was not erased later" in verify_evidence(earlier, keys=keys, payload="text").not_checked
    record = verify_evidence(await prove(transport, context, erasure.record_sequence), keys=keys).entry
    assert record is not None
    assert record.key.startswith("converge-ledger/")


async def test_large_value_is_not_claimed_by_its_list(async_ledger: AsyncLedger, prefix: str) -> None:
    context, transport, value = f"{prefix}large", async_ledger._transport, bytes(4 * 2**20 + 1)
    receipt = await async_ledger.put(context, "file", value)
    evidence, keys = await prove(transport, context, receipt.sequence), await verifier_keys(transport, context)
    assert "the parts of this large value" in str(verify_evidence(evidence, keys=keys).not_checked)
    with pytest.raises(VerificationError, match="list of its parts"):
        verify_evidence(evidence, keys=keys, payload=value)


async def test_entry_that_does_not_exist_is_refused(async_ledger: AsyncLedger, prefix: str) -> None:
    context, transport = f"{prefix}short", async_ledger._transport
    await async_ledger.append(context, "facts", "one")
    with pytest.raises(LedgerError, match="sequence"):
        await prove(transport, context, 2)
    with pytest.raises(ValueError, match="sequence is 0"):
        await prove(transport, context, 0)


@pytest.mark.parametrize(
    ("change_request", "change_answer", "part"),
    [({"sequence": "1"}, {}, "record"), ({}, {"proof": {"leafIndex": "1"}}, "path")],
)
async def test_wrong_answer_is_not_returned(
    async_ledger: AsyncLedger,
    prefix: str,
    monkeypatch: pytest.MonkeyPatch,
    change_request: Message,
    change_answer: Message,
    part: str,
) -> None:
    context, transport = f"{prefix}wrong", async_ledger._transport
    for text in ("one", "two"):
        await async_ledger.append(context, "facts", text)
    call = transport.call

    async def wrong_call(method: str, request: Message) -> Message:
        if not method.endswith("/ProveInclusion"):
            return await call(method, request)
        return await call(method, request | change_request) | change_answer

    monkeypatch.setattr(transport, "call", wrong_call)
    with pytest.raises(VerificationError) as caught:
        await prove(transport, context, 2)
    assert caught.value.field == part


def test_witnessed_evidence(start_server: Callable[..., Server], tmp_path: Path) -> None:
    logs, policy = tmp_path / "logs", tmp_path / "policy"
    server = start_server("--node-name", "first")
    log_key = server.run("key")
    logs.write_text(f"{log_key}contexts {log_key}")
    witness = start_server("--witness-logs", str(logs))
    with build_opener(ProxyHandler({})).open(f"{witness.url}/witness/vkey") as answer:
        witness_key = answer.read().decode().strip()
    policy.write_text(f"log {log_key}witness outsider {witness_key} {witness.url}\nquorum outsider\n")
    server.stop()
    server.flags += ("--witness-policy", str(policy), "--witness-interval-ms", "300")
    server.start()
    with Ledger(server.url) as ledger:
        transport = ledger.aio._transport
        ledger.append("demo", "facts", "hello")
        evidence = run_blocking(prove(transport, "demo", 1))
        proven = verify_evidence(evidence, policy=policy, payload="hello")
        assert [cosigner.name for cosigner in proven.cosigners] == ["outsider"]
        # Each round has a cosignature with another time.
        assert evidence.splitlines()[:-1] == server.run("prove", "demo@1").splitlines()[:-1]

        own = ledger.prove("demo", 1, cosign_context=True)
        assert verify_evidence(own, policy=policy, require_cosigned_context=True).checked[-1].startswith("no other")
        with pytest.raises(LedgerError, match="both set"):
            ledger.prove("demo", 1, cosign_context=True, unwitnessed=True)

        witness.kill()
        ledger.append("demo", "facts", "unseen")
        with pytest.raises(LedgerError) as caught:
            run_blocking(prove(transport, "demo", 2, wait_for_witnesses=0))
        assert caught.value.reason in ("NOT_COSIGNED_YET", "QUORUM_NOT_MET")
        alone = run_blocking(prove(transport, "demo", 2, unwitnessed=True))
        assert verify_evidence(alone, keys=run_blocking(verifier_keys(transport, "demo"))).leaf_index == 1
        with pytest.raises(VerificationError, match="no witness of the policy"):
            verify_evidence(alone, policy=policy)


def changed_files() -> list[bytes]:
    """Returns the file as Windows saves it, and with one changed character in each line."""
    text: str = ENTRY["evidence"]
    chance, files, start = random.Random(1), [text.replace("\n", "\r\n").encode("utf-16")], 0
    for line in text.splitlines(keepends=True):
        offset = start + chance.randrange(len(line))
        files.append((text[:offset] + ("B" if text[offset] == "A" else "A") + text[offset + 1 :]).encode())
        start += len(line)
    return files


@pytest.mark.parametrize("data", changed_files(), ids=lambda _: "file")
def test_executable_gives_the_same_verdict(data: bytes) -> None:
    command = [str(EXECUTABLE), "verify", "-", "--key", ENTRY["keys"][0], "--json"]
    ended = subprocess.run(command, input=data, env=plain_environment(), capture_output=True)
    own: dict[str, Any] = verdict(ENTRY, evidence=data)
    if "proven" in own:
        assert base64.b64decode(json.loads(ended.stdout)["leafHash"]).hex() == own["proven"]["leaf_hash"]
    else:
        assert ended.returncode != 0
        assert own["refused"].split()[0].encode() in ended.stdout + ended.stderr
