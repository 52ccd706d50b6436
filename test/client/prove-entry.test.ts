import { expect, test } from "bun:test";
import { createLedgerClient } from "../../src/client/index.ts";
import { proveEntry, verifyEvidence } from "../../src/client/verified.ts";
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
    const { text, keys } = await proveEntry(client, entry, { hasher });
    const { subject } = await verifyEvidence(text, { keys, payload, hasher });
    expect(subject.record).toMatchObject({ contextId: "demo", sequence: 1, key: "facts" });
  }

  const replaced = { context: "demo", sequence: 1, contentHash: new Uint8Array(32) };
  await expect(proveEntry(client, replaced, { hasher })).rejects.toMatchObject({ fault: "entry-changed" });
  await expect(proveEntry(client, receipt, { hasher, cosignContext: true })).rejects.toThrow(/witness/);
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
