import { nodeLogId, StoreError } from "../../../src/record/ledger/store-port.ts";
import { askedGeneration, askForGeneration } from "../../../src/record/proofs/keys/new-generation.ts";
import { NodeSigner } from "../../../src/record/proofs/keys/node-signer.ts";
import { createClusterStore } from "../../cluster/support/shared-world.ts";
import { LedgerClock } from "../../support/ledger-clock.ts";
import { FaultyStore } from "../../support/ledger-store.ts";
import { factsOf, hasher } from "../../support/ledger-world.ts";
import { afterAll, expect, test } from "bun:test";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

const directory = mkdtempSync(join(tmpdir(), "node-signer-"));
afterAll(() => rmSync(directory, { recursive: true }));

test("NodeSigner signs nothing as long as a generation that was asked for is not on disk, and lets all else begin", async () => {
  const shown = new Map<string, string>();
  const start = async (store: FaultyStore): Promise<NodeSigner> => {
    const signer = new NodeSigner({
      ...{ directory, logName: "ledger.example", nodeName: "n1", clock: new LedgerClock(), hasher },
      notices: {
        raise: (name, { detail }) => void shown.set(name, detail),
        clear: (name) => void shown.delete(name),
      },
    });
    await signer.begin(store);
    return signer;
  };
  const store = new FaultyStore(createClusterStore());
  await start(store);
  const generation = askForGeneration(directory, 1, 1_766_289_180_123_000_000n);
  expect(generation).toBe(1_766_289_180_123);

  const { commit } = store;
  store.commit = () => Promise.reject(new StoreError("full", "the disk is full"));
  const full = await start(store);
  expect(await factsOf(full.sign("o", "o\n"))).toMatchObject({ reason: "NEW_GENERATION_FAILED" });
  expect(shown.get("new-generation")).toContain("the disk is full");
  expect(askedGeneration(directory)).toBe(generation);

  store.commit = commit;
  const signer = await start(store);
  expect(await signer.sign("o", "o\n")).toStartWith("o\n\n— o ");
  expect(await store.signedHead(nodeLogId)).toMatchObject({ generation, size: 0 });
  expect(askedGeneration(directory)).toBeUndefined();
});
