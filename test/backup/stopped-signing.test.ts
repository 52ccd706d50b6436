import { expect, test } from "bun:test";
import { refused } from "../../src/core/reasons.ts";
import { nodeLogId } from "../../src/record/ledger/store-port.ts";
import { appendMany, factsOf } from "../support/ledger-world.ts";
import { memoryServer } from "./memory-server.ts";

const contradiction = refused("SIGNED_HISTORY_CHANGED", "a witness has another history");

test("while signing is stopped, a backup has all entries under the checkpoint that was signed last", async () => {
  using server = await memoryServer();
  await server.take();
  const before = (await server.open()).manifest.source.checkpoint;
  server.signer.contradiction = contradiction;
  await appendMany(server.ledger, "d", 3);
  await server.clock.advance(1000);
  expect(await factsOf(server.ledger.integrity.checkpoint({ kind: "node" }))).toMatchObject({
    reason: "SIGNED_HISTORY_CHANGED",
  });
  expect(await server.take()).toMatchObject({ added: 3 });
  expect((await server.open()).manifest.source.checkpoint).toBe(before);
});

test.each([1, 9])(
  "a server that lacks the %d leaves that it signed last is backed up under the empty checkpoint",
  async (size) => {
    using server = await memoryServer();
    const signed = { contextId: nodeLogId, generation: 1, size, root: new Uint8Array(32) };
    await server.store.commit({ rows: [], heads: [], signed: [signed] });
    expect(await server.take()).toMatchObject({ added: 2 });
    expect((await server.open()).manifest.checkpoint.size).toBe(0);
  },
);
