import { expect, test } from "bun:test";
import { verifyEvidence as verifyBytes } from "../../src/client/evidence.ts";
import { createLedgerClient, type Payload } from "../../src/client/index.ts";
import { proveChain, proveEntry, verifyChain, verifyEvidence } from "../../src/client/verified.ts";
import { referenceHasher as hasher } from "../hash/reference-hasher.ts";
import { workerUrl } from "../store/sample-rows.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { startWitnessedLedger } from "../support/witnessed-ledger.ts";

test("proves a receipt, a hit and a reference, with keys that verify the evidence offline", async () => {
  await using server = await startInProcessServer(workerUrl);
  const client = createLedgerClient({ url: server.url });
  const receipt = await client.append("demo", "facts", "We deploy on Tuesdays.");
  const { hits } = await client.search("deploy");
  const payload = new TextEncoder().encode("We deploy on Tuesdays.");
  expect(hits).toHaveLength(1);
  for (const entry of [receipt, ...hits, "demo@1"]) {
    const { text, keys } = await proveEntry(client, entry);
    const { subject } = await verifyEvidence(text, { keys, payload });
    expect(subject.record).toMatchObject({ contextId: "demo", sequence: 1, key: "facts" });
  }

  const replaced = { context: "demo", sequence: 1, contentHash: new Uint8Array(32) };
  await expect(proveEntry(client, replaced, { hasher })).rejects.toMatchObject({ fault: "entry-changed" });
  await expect(proveEntry(client, receipt, { hasher, cosignContext: true })).rejects.toThrow(/witness/);
});

test("a claimed payload may be text or a JSON value, and a surplus line break is named", async () => {
  await using server = await startInProcessServer(workerUrl);
  const client = createLedgerClient({ url: server.url });
  const receipt = await client.append("demo", "facts", { city: "Malmö" });
  const { text, keys } = await proveEntry(client, receipt);
  const chain = await proveChain(client, receipt);
  const { verifierKeys } = await client.integrity.verifierKeys({ nodeLog: true });
  for (const verify of [
    (payload: Payload) => verifyEvidence(text, { keys, payload }),
    (payload: Payload) => verifyChain(chain.text, { keys: verifierKeys, payload }),
  ]) {
    await verify('{"city":"Malmö"}');
    await verify({ city: "Malmö" });
    await expect(verify("")).rejects.toThrow("has 0 bytes");
    await expect(verify({ city: "Malmä" })).rejects.toThrow("SHA-256");
    await expect(verify('{"city":"Malmö"}\r\n')).rejects.toThrow("only by a line break");
    await expect(verify('{"city":"Malmä"}\n')).rejects.toThrow(/has 17(?!:)/);
  }
  await expect(verifyEvidence(JSON.stringify({ evidence: text }), { keys })).rejects.toThrow("is JSON");
  const untyped = { keys, hasher, payload: "text" as unknown as Uint8Array };
  await expect(verifyBytes(text, untyped)).rejects.toThrow(TypeError);
});

test("waits for the witnesses of a server that has some, unless `unwitnessed` is set", async () => {
  await using ledger = await startWitnessedLedger();
  const client = createLedgerClient({ url: ledger.server.url });
  const receipt = await client.append("demo", "facts", "hello");
  const policy = await Bun.file(`${ledger.folder}/policy`).text();

  const { text, keys } = await proveEntry(client, receipt, { hasher });
  expect((await verifyEvidence(text, { policy, hasher })).cosigners).toMatchObject([{ name: "outsider" }]);
  expect((await verifyEvidence(text, { keys, hasher })).index).toBe(0);
  const alone = await proveEntry(client, receipt, { hasher, unwitnessed: true });
  expect(alone.proven.cosigners).toBeUndefined();
});
